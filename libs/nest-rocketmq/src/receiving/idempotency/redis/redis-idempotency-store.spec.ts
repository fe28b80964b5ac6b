// These tests check how the store acts on the replies of Redis. `test/services/redis-idempotency.spec.ts` runs its scripts on a real server.
import { RedisIdempotencyStore } from './redis-idempotency-store.js';

const entry = { group: 'billing', key: '7', ttlMs: 60_000, leaseMs: 1000 };
const keys = ['rocketmq:idempotency:billing:7'];
const fail = () => Promise.reject(new Error('the handler failed'));

function storeThatReplies(toClaim: unknown) {
  const calls: { script: string; keys: string[]; arguments: string[] }[] = [];
  const evaluate = (script: string, options: { keys: string[]; arguments: string[] }) =>
    Promise.resolve(calls.push({ script, ...options }) === 1 ? toClaim : 1);
  return { calls, store: new RedisIdempotencyStore({ client: { isOpen: true, eval: evaluate } }) };
}

describe('RedisIdempotencyStore', () => {
  it('leases the key before the handler runs, and marks it as done afterwards', async () => {
    const { store, calls } = storeThatReplies(0);
    expect(await store.run(entry, () => Promise.resolve(expect(calls).toHaveLength(1)))).toBe('ran');
    const token = calls[0]?.arguments[0];
    expect(calls).toMatchObject(['1000', '60000'].map((ms) => ({ keys, arguments: [token, 'done', ms] })));
  });

  it.each([
    [0, '1'],
    [-5, '1'],
    [Infinity, '9007199254740991'],
  ])('turns a ttlMs of %d into a time that Redis accepts', async (ttlMs, expected) => {
    const { store, calls } = storeThatReplies(0);
    await store.run({ ...entry, ttlMs }, () => Promise.resolve());
    expect(calls[1]?.arguments[2]).toBe(expected);
  });

  it('releases its own lease when the handler fails', async () => {
    const { store, calls } = storeThatReplies(0);
    await expect(store.run(entry, fail)).rejects.toThrow('the handler failed');
    expect(calls[1]).toMatchObject({ keys, arguments: [calls[0]?.arguments[0]] });
    expect(calls[1]?.script).toContain(`'del'`);
  });

  it.each([undefined, null, 'QUEUED', -2, {}])('neither calls the handler nor skips the message after the reply %p', async (reply) => {
    await expect(storeThatReplies(reply).store.run(entry, fail)).rejects.toThrow('did not return the reply of Redis');
  });

  it.each([
    ['has been handled', -1, 'done'],
    ['is leased by another delivery', 400, { leaseLeftMs: 400 }],
  ])('does not call the handler for a message that %s', async (_, reply, result) => {
    expect(await storeThatReplies(reply).store.run(entry, fail)).toEqual(result);
  });
});
