import { ifLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import { BALANCED, LEDGER_TIMEOUT_MS, runLedger } from './run-ledger.js';

const longRuns = [
  ['postgres', 'ledger-child'],
  ['mysql', 'ledger-child'],
  ['postgres', 'ledger-typeorm-child'],
] as const;
const runs = [['mysql', 'ledger-typeorm-child'] as const, ...ifLong<(typeof longRuns)[number]>(...longRuns)];

it.concurrent.each(runs)(
  'books each transfer once and in order under faults, and audits without a false alarm, on %s with %s',
  async (dialect, child) => {
    expect(await runLedger(dialect, { child })).toEqual(BALANCED);
  },
  LEDGER_TIMEOUT_MS,
);
