import { Injectable } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import {
  Idempotent,
  Reject,
  RocketMQListener,
  RocketMQTemplate,
} from 'nest-rocketmq';

@Injectable()
class Receipts {
  constructor(private readonly template: RocketMQTemplate) {}

  @Idempotent()
  @RocketMQListener({ topic: 'payments', group: 'receipts' })
  async issue({ id, cents }: { id: string; cents: number }) {
    if (cents <= 0) return Reject('nothing was paid');
    return this.template.send('receipts', { id });
  }
}

describe('Receipts', () => {
  let receipts: Receipts;
  let sent: unknown[][];

  beforeEach(async () => {
    sent = [];
    const send = (...args: unknown[]) => sent.push(args);
    const app = await Test.createTestingModule({
      providers: [Receipts, { provide: RocketMQTemplate, useValue: { send } }],
    }).compile();
    receipts = app.get(Receipts);
  });

  it('sends a receipt for a payment', async () => {
    await receipts.issue({ id: 'p1', cents: 100 });
    expect(sent).toEqual([['receipts', { id: 'p1' }]]);
  });

  it('rejects an empty payment', async () => {
    const outcome = await receipts.issue({ id: 'p2', cents: 0 });
    expect(outcome).toEqual(Reject('nothing was paid'));
    expect(sent).toEqual([]);
  });
});
