import 'reflect-metadata';
import { Injectable, Logger } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Test } from '@nestjs/testing';
import { OrderlyListener, RocketMQListener, RocketMQTemplate } from '../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from './index.js';

const IDS = [1, 2, 3, 4];
const orders = { topic: 'orders', group: 'billing' };
const withTag = (tag: string) => RocketMQListener({ ...orders, selector: { tag } });
const cleanups: (() => Promise<void>)[] = [];

/** Starts one application for each listener, and rebalances their group during each send. */
async function sendWhileRebalancing(queues: number, ...listeners: MethodDecorator[]) {
  const problems: unknown[] = [];
  const billed = new Set<number>();
  Logger.overrideLogger(false);
  const testing = await RocketMQTesting.start({ broker: { enablePropertyFilter: true } });
  cleanups.push(() => testing.stop());
  await testing.createTopic('orders', queues);
  const templates: RocketMQTemplate[] = [];
  for (const listener of listeners) {
    @Injectable()
    class Billing {
      @listener
      bill(@Payload() id: number) {
        billed.add(id);
      }
    }
    const app = await Test.createTestingModule({ imports: [RocketMQTestingModule.forRoot({ testing })], providers: [Billing] }).compile();
    Logger.overrideLogger({ log: () => undefined, warn: (text) => problems.push(text), error: (text) => problems.push(text) });
    cleanups.push(() => app.close());
    templates.push((await app.init()).get(RocketMQTemplate));
  }
  for (const id of IDS)
    await Promise.all([testing.rebalance('billing'), templates[0]!.send('orders:placed', id, { shardingKey: `${id}` })]);
  await testing.drain();
  return { billed: [...billed].sort(), problems };
}

afterEach(async () => {
  Logger.overrideLogger(false);
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

describe('rebalance', () => {
  it.each<[string, number, MethodDecorator]>([
    ['all messages', 4, RocketMQListener(orders)],
    ['a tag', 4, withTag('placed')],
    ['an SQL expression', 4, RocketMQListener({ ...orders, selector: { sql: "TAGS = 'placed'" } })],
    ['the messages of a single queue in order', 1, OrderlyListener(orders)],
  ])('logs no problem and loses nothing in a group that takes %s', async (_name, queues, listener) => {
    expect(await sendWhileRebalancing(queues, listener)).toEqual({ billed: IDS, problems: [] });
  });

  it('takes queues from a group whose newest member selects fewer messages than the other', async () => {
    const { billed } = await sendWhileRebalancing(4, withTag('placed || paid'), withTag('paid'));
    expect(billed).toEqual(IDS);
  });
});
