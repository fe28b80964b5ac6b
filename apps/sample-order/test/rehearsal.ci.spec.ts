import { rehearse } from 'nest-rocketmq/testing';
import { AppModule } from '../src/app.module.js';
import { expectedResult, paidAndUnpaid, scenarioSettings } from './rehearsal-scenario.js';
import { createTestDatabase } from './test-database.js';

// Each fault takes one run of the application. Set REHEARSAL_RUNS to try only some of them while you work.
const runsMax = Number(process.env.REHEARSAL_RUNS || Infinity);

it('ships and refunds the paid order and cancels the unpaid one, whatever production does to their messages', async () => {
  const database = await createTestDatabase();
  const original = process.env;
  // The rehearsal replaces only the broker. It empties the database, which therefore must not be the one in `.env` or in the shell.
  process.env = { ...original, ...database.env, ...scenarioSettings };
  try {
    const { result, runs } = await rehearse({ module: AppModule, reset: database.empty, ...paidAndUnpaid(), runsMax });
    expect(result).toEqual(expectedResult);
    expect(runs).not.toEqual([]);
  } finally {
    process.env = original;
    await database.remove();
  }
}, 1_800_000);
