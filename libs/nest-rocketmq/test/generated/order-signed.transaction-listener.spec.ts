import { Test } from '@nestjs/testing';
import { RocketMQTemplate } from 'nest-rocketmq';
import { RocketMQTesting, RocketMQTestingModule } from 'nest-rocketmq/testing';
import { OrderSignedStore, OrderSignedTransactionListener } from './order-signed.transaction-listener.js';

describe('OrderSignedTransactionListener', () => {
  it('publishes a message after the store has committed', async () => {
    const saved: unknown[] = [];
    const store: OrderSignedStore = {
      commit: (_id, payload) => {
        saved.push(payload);
        return Promise.resolve('commit');
      },
      abort: () => Promise.resolve('rollback'),
    };
    const module = await Test.createTestingModule({
      imports: [
        RocketMQTestingModule.forRoot({ topics: ['order-signed'], options: { defaults: '0.6', producer: { group: 'order-signed' } } }),
      ],
      providers: [OrderSignedTransactionListener, { provide: OrderSignedStore, useValue: store }],
    }).compile();
    const app = await module.init();

    await app.get(RocketMQTemplate).sendInTransaction({ destination: 'order-signed', payload: { id: 1 } });
    const { payload } = await app.get<RocketMQTesting>(RocketMQTesting).waitFor('order-signed');
    expect([saved, payload]).toEqual([[{ id: 1 }], { id: 1 }]);

    await app.close();
  });
});
