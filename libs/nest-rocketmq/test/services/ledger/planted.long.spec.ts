import { runLedger } from './run-ledger.js';

describe('the ledger finds', () => {
  it.concurrent('transactions that take the whole pool', async () => {
    const planted = {
      file: 'unit-of-work/transaction-slots.js',
      right: /this\.open >= this\.limit/,
      wrong: 'false',
      fault: 'stall',
    } as const;
    await expect(runLedger('postgres', { planted })).rejects.toThrow(/stuck.*the pool is exhausted/s);
  });

  it.concurrent('a relay that gives each copy a new message id', async () => {
    const planted = { file: 'outbox/row-sender.js', right: /messageIdOf\(id\)/, wrong: 'undefined', fault: 'killRelay' } as const;
    expect((await runLedger('postgres', { planted })).duplicates).toBeGreaterThan(0);
  });

  it.concurrent('a check that only reads', async () => {
    const wrong = `return runner.maintain(async (query) => (await sql.stateOf(query, id)) ?? 'rollback'); $&`;
    const planted = { file: 'sql/tables/transaction-log.js', right: /return runner\.run\(/, wrong, fault: 'stall' } as const;
    await expect(runLedger('postgres', { planted })).rejects.toThrow(/stuck.*100 debits, \d\d credits/);
  });
});
