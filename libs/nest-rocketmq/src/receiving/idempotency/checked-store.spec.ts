import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { CheckedStore } from './checked-store.js';
import type { IdempotencyStore } from './idempotency-store.js';

const entry = { group: 'billing', key: '7', ttlMs: 60_000, leaseMs: 1000 };
const decline = () => Promise.reject(new Error('declined'));

describe('a custom idempotency store', () => {
  it.each<[string, (work: () => Promise<void>) => unknown, string]>([
    ['reports work that it has not called', () => 'ran', 'must call the work'],
    ['returns nothing', () => undefined, 'must call the work'],
    ['returns an unknown result', () => ({ value: 'done' }), 'must call the work'],
    ['catches the error of the work', (work) => work().catch(() => 'ran'), 'declined'],
    ['takes the error of the work for a duplicate key', (work) => work().catch(() => 'done'), 'declined'],
    ['does not await the work', (work) => (void work(), 'ran'), 'declined'],
  ])('fails the delivery if it %s', async (_, run, text) => {
    const store = { run: (_entry, work) => Promise.resolve(run(work)) } as IdempotencyStore;
    await expect(new CheckedStore(store, { name: 'billing' }, {} as RocketMQConnection).run(entry, decline)).rejects.toThrow(text);
  });
});
