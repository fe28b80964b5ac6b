import { TransactionRunner } from '../runner/transaction-runner.js';
import { LeasedKeys } from './leased-keys.js';

describe('LeasedKeys', () => {
  it('fails a batch without an unhandled rejection when the lease of its first key fails', async () => {
    const error = new Error('permission denied for the table');
    const fail = (): Promise<never> => Promise.reject(error);
    const runner = new TransactionRunner<unknown>({ dialect: 'postgres', transaction: fail, query: fail });
    const keys = new LeasedKeys(runner, runner.dialect.keys('idempotency_keys'));
    const entries = ['a', 'b', 'c'].map((key) => ({ group: 'billing', key, ttlMs: 60_000, leaseMs: 30_000 }));

    await expect(keys.claimBatch(entries, () => Promise.resolve([]))).rejects.toBe(error);
    // Jest fails the test for a rejection that is still unhandled at the end of the turn.
    await new Promise(setImmediate);
  });
});
