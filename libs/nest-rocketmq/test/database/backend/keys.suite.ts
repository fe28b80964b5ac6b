import { eventually } from 'rocketmq-core/internal/testing';
import type { BatchStore } from '../../../src/receiving/idempotency/batch-store.js';
import { signal } from '../../kit/listening.js';
import type { StartStage } from './stage.js';

export const entryOf = (key: string) => ({ group: 'billing', key, ttlMs: 3_600_000, leaseMs: 3_600_000 });
export const succeed = () => Promise.resolve();
export const decline = () => Promise.reject(new Error('declined'));

/** Starts a call that holds the key until the test ends it. */
export async function hold(store: BatchStore, entry: Parameters<BatchStore['run']>[0]) {
  const [begun, ended] = [signal(), signal<() => Promise<void>>()];
  const result = store.run(entry, async () => {
    begun.fire();
    await ended.fired.then((work) => work());
  });
  expect(await Promise.race([begun.fired, result])).toBeUndefined();
  return (work: () => Promise<void> = succeed) => {
    ended.fire(work);
    return result;
  };
}

export function keysContract(start: StartStage): void {
  describe.each(['a transaction', 'a lease'])('with %s', (mode) => {
    async function stores(): Promise<[own: BatchStore, other: BatchStore]> {
      const { keys } = await start();
      return mode === 'a lease' ? [keys.withoutTransaction()!, keys] : [keys, keys.withoutTransaction()!];
    }

    it('releases the key of a failed call, and remembers that of a finished call in both modes', async () => {
      const [store, other] = await stores();
      const entry = { ...entryOf('7'), fingerprint: 'first' };
      await expect(store.run(entry, decline)).rejects.toThrow('declined');
      expect(await store.run(entry, succeed)).toBe('ran');
      expect([await store.run(entry, decline), await other.run(entry, decline)]).toEqual(['done', 'done']);
      expect(await other.fingerprintOf?.({ ...entry, fingerprint: 'second' })).toBe('first');
      expect(await store.run({ ...entry, group: 'shipping' }, succeed)).toBe('ran');
    });

    it('runs one of many concurrent copies, also of a key that has expired', async () => {
      const [store] = await stores();
      await store.run({ ...entryOf('expired'), ttlMs: -1000 }, succeed);
      const calls: string[] = [];
      const deliver = async (key: string): Promise<void> => {
        const result = await store.run(entryOf(key), () => Promise.resolve(void calls.push(key)));
        if (result !== 'ran' && result !== 'done') await deliver(key);
      };
      await Promise.all(['new', 'expired'].flatMap((key) => Array.from({ length: 4 }, () => deliver(key))));
      expect(calls.sort()).toEqual(['expired', 'new']);
    });

    it('claims the new keys of a batch, and stores them only if the call succeeds', async () => {
      const [store] = await stores();
      const entries = ['1', '2', '3'].map(entryOf);
      const states: string[] = [];
      const claim = (work: () => Promise<void>) =>
        store.claimBatch?.(entries, async (stateOf) => {
          states.push(entries.map(stateOf).join());
          await work();
          return [];
        });
      await store.run(entryOf('2'), succeed);
      await expect(claim(decline)).rejects.toThrow('declined');
      await claim(succeed);
      await claim(succeed);
      expect(states).toEqual(['claimed,done,claimed', 'claimed,done,claimed', 'done,done,done']);
    });

    it('neither leases a key nor reports it as done while its call is running', async () => {
      const [store, other] = await stores();
      const leased = mode === 'a lease' ? store : other;
      const end = await hold(store, entryOf('7'));
      expect(await leased.run(entryOf('7'), decline)).not.toBe('done');
      await expect(end(decline)).rejects.toThrow('declined');
      expect(await leased.run(entryOf('7'), succeed)).toBe('ran');
    });
  });
}

export function leasedCallsContract(start: StartStage): void {
  it.each([
    ['with', String],
    ['without', () => undefined],
  ])('opens no transaction for a message %s a key, so the send of a failed call is kept', async (_, key) => {
    const { template, topic, nextTopic, listen, published } = await start();
    const handler = (value: number) => template.send(topic, value).then(decline);
    await listen({ idempotent: { transaction: false, key }, maxReconsumeTimes: 0, handler });
    await template.send(nextTopic, 1);
    expect(await published()).toEqual([1]);
  });

  it.each([false, true])('handles a message without a spare attempt after a long wait for its key (orderly: %s)', async (orderly) => {
    const { keys, testing, template, topic, nextTopic, listen, published, listenerWarnings } = await start();
    const end = await hold(keys.withoutTransaction()!, { ...entryOf('1'), group: nextTopic });
    let deliveries = 0;
    const key = (value: number) => {
      deliveries += 1;
      return value;
    };
    await listen({
      idempotent: { transaction: false, key },
      orderly,
      maxReconsumeTimes: 0,
      handler: (value) => template.send(topic, value),
    });
    await template.send(nextTopic, 1, { shardingKey: 'order' });
    await eventually(() => testing.advance(1000).then(() => deliveries > 1));
    await expect(end(decline)).rejects.toThrow('declined');
    await eventually(() => testing.advance(1000).then(async () => (await testing.published(topic)).length > 0));
    expect([await published(), listenerWarnings()]).toEqual([[1], []]);
  });

  it('skips the copies that arrive together, without a failed attempt or a warning', async () => {
    const { template, topic, nextTopic, listen, published, listenerWarnings } = await start();
    await listen({
      idempotent: { transaction: false, key: String },
      maxReconsumeTimes: 0,
      handler: (value) => template.send(topic, value),
    });
    await template.sendBatch(nextTopic, [1, 1, 2, 1, 2]);
    expect([(await published()).sort(), listenerWarnings()]).toEqual([[1, 2], []]);
  });
}
