import 'reflect-metadata';
import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { eventually } from 'rocketmq-core/internal/testing';
import {
  DeadLetterListener,
  defineTopics,
  InjectRocketMQDeadLetters,
  OrderlyListener,
  payloadOf,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQTemplate,
  rawCodec,
  Reject,
  type RocketMQDeadLetter,
} from '../../src/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';

interface Order {
  readonly id: number;
}

describe('dead letters of an application', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start({ messageDelayLevel: '1s 1s 1s 1s' });
  });
  afterAll(() => cluster.stop());

  it('are listed, looked at with their payload and reason, and redriven by what the payload says', async () => {
    await cluster.createTopic('letters', 1);
    await cluster.createTopic('raw-letters', 1);
    const state = { open: false };
    const billed = new Arrivals<number>();

    @Injectable()
    class Billing {
      constructor(@InjectRocketMQDeadLetters() readonly letters: RocketMQDeadLetters) {}

      @RocketMQListener({ topic: 'letters', group: 'billing', consumeFrom: 'first' })
      bill(order: Order) {
        if (!state.open) return order.id === 2 ? Reject('closed on sundays') : Promise.reject(new TypeError('no till'));
        billed.add(order.id);
        return undefined;
      }

      @RocketMQListener({ topic: 'raw-letters', group: 'raw', consumeFrom: 'first', codec: rawCodec })
      refuse(@Payload() body: Buffer) {
        return Reject(`not ${body.toString()}`);
      }
    }
    const app = await cluster.application([Billing], { retry: { rejectOn: [TypeError] } });
    const { letters } = app.get(Billing);
    expect(app.get(RocketMQDeadLetters)).toBe(letters);
    expect(await letters.list()).toMatchObject([
      { group: 'billing', messages: 0 },
      { group: 'raw', messages: 0 },
    ]);
    const template = app.get(RocketMQTemplate);
    for (const id of [1, 2, 3]) await template.send('letters:placed', { id }, { keys: [`order-${id}`], shardingKey: 'one' });
    await cluster.send('letters', ['{no json']);
    await cluster.send('raw-letters', ['bytes']);
    const died = async () => (await letters.list({ groups: 'all' })).map(({ group, messages }) => `${group} ${messages}`).join();
    await eventually('all dead', died, (text) => text === 'billing 4,raw 1');

    const { letters: all, next } = await letters.peek<Order>('billing');
    const byKey = new Map(all.map((letter) => [letter.keys[0] ?? 'none', letter]));
    expect(next).toBeUndefined();
    expect(byKey.get('order-1')).toMatchObject({
      topic: 'letters',
      tag: 'placed',
      payload: { id: 1 },
      failures: 1,
      reason: 'threw: no till',
    });
    expect(byKey.get('order-2')).toMatchObject({ payload: { id: 2 }, reason: 'returned Reject: closed on sundays' });
    expect(byKey.get('none')).toMatchObject({ payload: undefined, undecodable: expect.any(Error) as unknown });
    expect(byKey.get('none')?.reason).toMatch(/^decode failed: the body of/);
    expect(byKey.get('none')?.body.toString()).toBe('{no json');
    expect((await letters.peek<Buffer>('raw')).letters[0]?.payload?.toString()).toBe('bytes');

    state.open = true;
    const select = (letter: RocketMQDeadLetter<Order>) => (letter.payload?.id ?? 0) > 1;
    expect(await letters.redrive<Order>('billing', { select, dryRun: true })).toMatchObject({ seen: 4, redriven: 2, left: 2 });
    const fates = new Map<string, string>();
    const onEach = ({ keys }: RocketMQDeadLetter<Order>, fate: string) => void fates.set(keys[0] ?? 'none', fate);
    expect(await letters.redrive<Order>('billing', { select, onEach, ratePerSecond: 1000 })).toMatchObject({
      redriven: 2,
      left: 2,
      ended: 'all',
    });
    expect(Object.fromEntries(fates)).toEqual({ 'order-1': 'left', 'order-2': 'redriven', 'order-3': 'redriven', none: 'left' });
    expect([...(await billed.atLeast(2))].sort()).toEqual([2, 3]);
    expect(await letters.redrive('billing')).toMatchObject({ seen: 0, ended: 'all' });
    await app.close();
  });

  it('that died again are read by the codec of the listener that gave them up, and go back to their first topic', async () => {
    await cluster.createTopic('twice', 1);
    const state = { open: false };
    const handled = new Arrivals<string>();

    @Injectable()
    class Twice {
      @RocketMQListener({ topic: 'twice', group: 'twice', consumeFrom: 'first', codec: rawCodec })
      handle(@Payload() body: Buffer) {
        if (!state.open) return Reject('closed');
        handled.add(body.toString());
        return undefined;
      }

      @DeadLetterListener({ of: 'twice', codec: rawCodec })
      repair() {
        return Reject('no tools');
      }
    }
    const app = await cluster.application([Twice]);
    const letters = app.get(RocketMQDeadLetters);
    await cluster.send('twice', ['no json']);
    const again = () => letters.peek<Buffer>('twice-dead-letters').then((page) => page.letters);
    const [letter] = await eventually('dead again', again, ({ length }) => length === 1);
    expect(letter).toMatchObject({ topic: 'twice', payload: Buffer.from('no json'), reason: 'returned Reject: no tools' });
    state.open = true;
    expect(await letters.redrive('twice-dead-letters', { to: 'topic' })).toMatchObject({ redriven: 1 });
    expect(await handled.atLeast(1)).toEqual(['no json']);
    await app.close();
  });

  it('are read by the codec of the listener for their tag', async () => {
    await cluster.createTopic('tagged', 1);
    const options = { topic: 'tagged', group: 'tagged', consumeFrom: 'first' } as const;
    @Injectable()
    class Tagged {
      @RocketMQListener({ ...options, selector: { tag: 'scanned' }, codec: rawCodec })
      scanned() {
        return Reject();
      }
      @RocketMQListener({ ...options, selector: { tag: 'placed || paid' } })
      placed() {
        return Reject();
      }
    }
    const app = await cluster.application([Tagged]);
    for (const tags of ['scanned', 'paid']) await cluster.send('tagged', ['5'], { tags });
    const peek = async () => (await app.get(RocketMQDeadLetters).peek('tagged')).letters;
    const letters = await eventually('both dead', peek, ({ length }) => length === 2);
    expect(Object.fromEntries(letters.map(({ tag, payload }) => [tag, payload]))).toEqual({ scanned: Buffer.from('5'), paid: 5 });
    await app.close();
  });

  it('reach a listener with a typed topic only when they were sent to that topic and tag', async () => {
    const topics = defineTopics({
      placed: { topic: 'typed-orders', tag: 'placed', payload: payloadOf<Buffer>(), codec: rawCodec },
      paid: { topic: 'typed-orders', tag: 'paid', payload: payloadOf<Order>() },
      refund: { topic: 'typed-refunds', tag: 'placed', payload: payloadOf<Order>() },
    });
    for (const topic of ['typed-orders', 'typed-refunds']) await cluster.createTopic(topic, 1);
    const [rejected, single, batched] = [new Arrivals<unknown>(), new Arrivals<string>(), new Arrivals<string>()];
    const group = { group: 'typed', consumeFrom: 'first' } as const;

    @Injectable()
    class Typed {
      @OrderlyListener(topics.placed, group)
      placed(body: Buffer) {
        rejected.add(body);
        return Reject('closed');
      }

      @OrderlyListener(topics.paid, group)
      paid() {
        return Reject('closed');
      }

      @OrderlyListener(topics.refund, group)
      refund() {
        return Reject('closed');
      }

      @DeadLetterListener(topics.placed, { of: 'typed', concurrency: 1 })
      one(body: Buffer) {
        single.add(String(body));
      }

      @DeadLetterListener(topics.placed, { of: 'typed', group: 'typed-batches', batch: { size: 10 }, concurrency: 1 })
      many(bodies: Buffer[]) {
        for (const body of bodies) batched.add(String(body));
      }
    }
    const app = await cluster.application([Typed], { client: { pollNameServerIntervalMs: 100 } });
    const template = app.get(RocketMQTemplate);
    await template.send(topics.refund, { id: 1 });
    await template.send(topics.paid, { id: 2 });
    const count = () => app.get(RocketMQDeadLetters).list({ groups: ['typed'] });
    await eventually('two dead letters', count, ([row]) => row?.messages === 2);
    await template.send(topics.placed, Buffer.from('no json'));

    expect(await single.atLeast(1)).toEqual(['no json']);
    expect(await batched.atLeast(1)).toEqual(['no json']);
    expect(rejected.items).toEqual([Buffer.from('no json')]);
    expect(await count()).toMatchObject([{ pending: 3 }]);
    await app.close();
  });
});
