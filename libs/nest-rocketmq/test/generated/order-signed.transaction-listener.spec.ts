import { Test } from '@nestjs/testing';
import { RocketMQDatabase } from 'nest-rocketmq';
import { OrderSignedTransactionListener } from './order-signed.transaction-listener.js';

describe('OrderSignedTransactionListener', () => {
  it('writes in the transaction of the message', async () => {
    const written: unknown[] = [];
    const transaction = { query: (_text: string, values: unknown[]) => Promise.resolve(written.push(...values)) };
    const module = await Test.createTestingModule({
      providers: [OrderSignedTransactionListener, { provide: RocketMQDatabase, useValue: { current: () => transaction } }],
    }).compile();

    await module.get(OrderSignedTransactionListener).executeLocalTransaction({ payload: { id: 1 } });
    expect(written).toEqual(['{"id":1}']);
  });
});
