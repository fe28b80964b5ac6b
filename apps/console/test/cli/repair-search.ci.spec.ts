import 'reflect-metadata';
import { readFileSync } from 'node:fs';
import { Logger } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { RocketMQTesting, RocketMQTestingModule } from 'nest-rocketmq/testing';
import { chosenOr, seedsOf } from '../../../../libs/rocketmq-core/test/kit/seeds.js';
import { SEARCH_TIMEOUT_MS, searches } from '../../../../libs/rocketmq-core/test/kit/sizes.js';
import { type Repair, RepairHistory } from './repair-history.js';
import { jsonRows } from './terminal.js';

type Edit = (text: string) => string;
type Program = new (...parts: string[]) => (...values: unknown[]) => Promise<void>;

const page = readFileSync(new URL('../../../../docs/operations/audit.md', import.meta.url), 'utf8');
const AsyncFunction = (async () => {}).constructor as Program;

/** Runs the code on the page of the audit. */
const byPage =
  (edit: Edit): Repair =>
  ({ registry }, report) =>
    new AsyncFunction('registry', 'report', edit(/## Repairing a loss.*?```js\n(.*?)```/s.exec(page)![1]!))(registry, report);

/** Runs the command that the problem of the group names. */
const byProblem =
  (edit: Edit): Repair =>
  async ({ connection }) => {
    const { text } = (await connection.problems.read()).problems.find(({ kind }) => kind === 'no-effect')!;
    const env = { NAMESRV_ADDR: connection.unwrap().namesrvAddresses.join(';') };
    await jsonRows(edit(/"rocketmq (.+)"/.exec(text)![1]!), { env });
  };

async function play(seed: number, repair: Repair): Promise<void> {
  const testing = await RocketMQTesting.start();
  const app = await NestFactory.createApplicationContext(RocketMQTestingModule.forRoot({ testing }), {
    logger: false,
    abortOnError: false,
  });
  try {
    await new RepairHistory(app, testing, seed, String(seed)).play(repair);
  } catch (error) {
    (error as Error).message = `SEED=${seed}: ${(error as Error).message}`;
    throw error;
  } finally {
    await app.close();
    await testing.stop();
  }
}

beforeAll(() => void Logger.overrideLogger(false));

it(
  'ends with every effect exactly once after the printed repairs',
  async () => {
    const repairs = [byPage((code) => code), byProblem((line) => line)];
    for (const seed of seedsOf(chosenOr(searches.repairs))) {
      let count = seed;
      await play(seed, (history, report) => repairs[(count += 1) % 2]!(history, report));
    }
  },
  SEARCH_TIMEOUT_MS,
);

it.each([
  ['page', 2, byPage],
  ['problem', 3, byProblem],
])('finds a repair of the %s that also moves queues forward', async (_, seed, by) => {
  const planted = by((text) => text.replace('backward', 'both'));
  await expect(play(seed, planted)).rejects.toThrow('went missing');
});
