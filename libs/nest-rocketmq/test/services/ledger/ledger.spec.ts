import { BALANCED, LEDGER_TIMEOUT_MS, runLedger } from './run-ledger.js';

it.concurrent.each(['postgres', 'mysql'] as const)(
  'books each transfer once and in order under faults, on %s',
  async (dialect) => {
    expect(await runLedger(dialect)).toEqual(BALANCED);
  },
  LEDGER_TIMEOUT_MS,
);
