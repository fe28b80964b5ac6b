import { eventually } from 'rocketmq-core/internal/testing';
import { of } from 'rxjs';
import { AlreadyHandledError, RequestConflictError, RocketMQClient, RocketMQConnection } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import { seen } from '../../kit/pattern-apps.js';
import { decline, entryOf, succeed } from './keys.suite.js';
import type { StartStage } from './stage.js';

const PATIENT = { timeoutMs: 60_000 };

const requestOf = (key: string, produced?: string) => ({
  ...entryOf(key),
  reply: { produced, stored: undefined as string | undefined },
});

/** For a backend whose leases can expire while their calls run, which those of the stand-in cannot. */
export function lostLeaseContract(start: StartStage): void {
  it.each(['late', undefined])('keeps the reply of the winner when a call that has lost its lease ends with %s', async (late) => {
    const store = (await start()).keys.withoutTransaction()!;
    await store.run({ ...requestOf('lost', late), leaseMs: 1 }, async () => {
      await eventually(async () => (await store.run(requestOf('lost', 'winner'), succeed)) === 'ran');
    });
    const duplicate = requestOf('lost');
    expect([await store.run(duplicate, decline), duplicate.reply.stored]).toEqual(['done', 'winner']);
  });
}

export function repliesContract(start: StartStage): void {
  it('prolongs a reply together with its key', async () => {
    const { keys } = await start();
    await keys.run({ ...requestOf('prolonged', 'a reply'), fingerprint: 'first', ttlMs: 3000 }, succeed);
    expect(await keys.fingerprintOf({ ...entryOf('prolonged'), fingerprint: 'second' })).toBe('first');
    await keys.run({ ...entryOf('witness'), ttlMs: 3000 }, succeed);
    await eventually(async () => (await keys.run(entryOf('witness'), succeed)) === 'ran');
    const duplicate = requestOf('prolonged');
    expect([await keys.run(duplicate, decline), duplicate.reply.stored]).toEqual(['done', 'a reply']);
  });

  describe.each([true, false])('with transaction: %s', (transaction) => {
    it('gives a repeated request the first reply, and callers that arrive together the same one', async () => {
      const { template, nextTopic, listen, listenerWarnings } = await start();
      const allArrived = signal();
      let [arrivals, receipt] = [0, 0];
      const key = (value: number) => {
        if ((arrivals += 1) === 3) allArrived.fire();
        return value;
      };
      await listen({
        idempotent: { transaction, key },
        handler: () => allArrived.fired.then(() => ({ receipt: (receipt += 1), text: '😀 \0 $1' })),
      });
      const ask = (value: number) => template.sendAndReceive(nextTopic, value, PATIENT);
      const replies = [...(await Promise.all([1, 1, 1].map(ask))), await ask(2), await ask(1)];
      expect(replies).toEqual([1, 1, 1, 2, 1].map((number) => ({ receipt: number, text: '😀 \0 $1' })));
      expect(listenerWarnings()).toEqual([]);
    });

    it('refuses another request with the same key', async () => {
      const { template, nextTopic, listen } = await start();
      await listen({ idempotent: { transaction, key: () => 'order' }, handler: (cents) => cents });
      const ask = (cents: number) => template.sendAndReceive(nextTopic, cents, PATIENT).catch((error: unknown) => error);
      expect([await ask(5), await ask(99), await ask(5)]).toEqual([5, expect.any(RequestConflictError), 5]);
    });

    it('repeats a whole stream, or its last value for a caller that expects one', async () => {
      const { app, template, nextTopic, listen } = await start();
      const client = new RocketMQClient({ connection: app.get(RocketMQConnection) });
      let calls = 0;
      await listen({ idempotent: { transaction, key: String }, handler: () => of('first', undefined, (calls += 1)) });
      const stream = { values: ['first', undefined, 1] };
      expect([await seen(client.send(nextTopic, 1)), await seen(client.send(nextTopic, 1))]).toEqual([stream, stream]);
      expect(await template.sendAndReceive(nextTopic, 1, PATIENT)).toBe(1);
    });

    it('tells the caller that the work is done if an event has stored the key', async () => {
      const { template, nextTopic, listen, testing } = await start();
      await listen({ idempotent: { transaction, key: String }, handler: () => 'done' });
      await template.send(nextTopic, 1).then(() => testing.drain({ timeoutMs: 60_000 }));
      await expect(template.sendAndReceive(nextTopic, 1, PATIENT)).rejects.toThrow(AlreadyHandledError);
    });

    it('shares a reply with the other mode, and keeps none of a failed call or of an expired key', async () => {
      const { keys } = await start();
      const [store, other] = transaction ? [keys, keys.withoutTransaction()!] : [keys.withoutTransaction()!, keys];
      const storedOf = async (key: string) => {
        const duplicate = requestOf(key);
        expect(await other.run(duplicate, decline)).toBe('done');
        return duplicate.reply.stored;
      };
      const large = 'é'.repeat(200_000);
      await store.run(requestOf('large', large), succeed);
      await expect(store.run(requestOf('failed', 'rolled back'), decline)).rejects.toThrow('declined');
      await store.run({ ...requestOf('expired', 'outdated'), ttlMs: -1000 }, succeed);
      for (const key of ['failed', 'expired']) await store.run(entryOf(key), succeed);
      expect([(await storedOf('large')) === large, await storedOf('failed'), await storedOf('expired')]).toEqual([
        true,
        undefined,
        undefined,
      ]);
    });
  });
}
