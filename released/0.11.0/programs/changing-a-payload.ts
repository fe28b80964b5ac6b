import { Injectable } from '@nestjs/common';
import { defineTopics, RocketMQListener, type ReceivedOf } from 'nest-rocketmq';
import { z } from 'zod';

const current = z.object({ id: z.string(), cents: z.number().int() });
const previous = z.object({ id: z.string(), euros: z.number() }).transform(({ id, euros }) => ({ id, cents: Math.round(euros * 100) }));

export const topics = defineTopics({
  paid: { topic: 'payments', payload: z.union([current, previous]) },
});

@Injectable()
export class Ledger {
  readonly booked = new Map<string, number>();

  @RocketMQListener(topics.paid, { group: 'ledger' })
  book({ id, cents }: ReceivedOf<typeof topics.paid>) {
    this.booked.set(id, cents);
  }
}
