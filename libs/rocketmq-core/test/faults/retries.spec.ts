import { jest } from '@jest/globals';
import { SeededRandom } from '../../testing/index.js';
import { SEARCH_TIMEOUT_MS, seed, sizes } from '../kit/sizes.js';
import { nothingFound } from '../checkers/checkers.js';
import { deadlyPoints } from './deadly-points.js';
import { testFolder } from '../kit/test-folder.js';
import { PopRun } from './pop-run.js';
import { RetryRun } from './retry-run.js';

const MESSAGES = sizes.messagesBetweenKills;
const ROUNDS = sizes.killRounds;

/** Points that are reached once for each message, and points that are reached a few times a second. */
const brokerPoints = {
  often: ['a retry is stored', 'a retry is delivered', 'a dead letter is stored'],
  seldom: ['offsets of levels are saved', 'offsets of groups are saved'],
};
const consumerPoints = { often: ['a message is sent back'], seldom: ['an offset is committed'], points: ['in the listener'] };

/** The run reports its state before Jest ends it. */
const limitMs = SEARCH_TIMEOUT_MS / 4;

jest.setTimeout(SEARCH_TIMEOUT_MS);

describe('kill -9 between a failure and the dead letter', () => {
  const folder = testFolder('retries');
  const random = new SeededRandom(seed);

  it('loses no message, changes none, and counts its failures right', async () => {
    const points = { broker: deadlyPoints(brokerPoints, ROUNDS, random), consumer: deadlyPoints(consumerPoints, ROUNDS, random) };
    const run = new RetryRun({
      compiled: folder.compiled,
      storePathRootDir: await folder.of('store'),
      random,
      messageCount: MESSAGES,
      limitMs,
      brokerPoints: points.broker,
      consumerPoints: points.consumer,
    });
    await run.run();
    expect({ seed, faults: run.faults.slice(0, 20), findings: run.history.findings() }).toEqual({
      seed,
      faults: [],
      findings: nothingFound,
    });
    expect([...run.deaths].sort()).toEqual([...points.broker, ...points.consumer].map(({ point }) => point).sort());
    expect(run.history.countOf('acknowledged')).toBeGreaterThanOrEqual(MESSAGES);
    const { sentCount, duplicates } = run.history;
    expect(duplicates).toBeLessThanOrEqual(run.duplicatesMax);
    console.info(
      `${sentCount} sent, ${run.history.countOf('acknowledged')} acknowledged, ${run.deaths.length} kills, ${duplicates} duplicates of ${run.duplicatesMax}`,
    );
  });

  it('loses no popped message, and skips none in order', async () => {
    const deeds = { often: ['a retry is delivered', 'a dead letter is stored'], seldom: ['offsets of groups are saved'] };
    const points = deadlyPoints(deeds, ROUNDS, random);
    const run = new PopRun({ compiled: folder.compiled, storePathRootDir: await folder.of('pop'), random, limitMs, brokerPoints: points });
    await run.run();
    const findings = Object.values(run.histories).map((history) => history.findings());
    expect({ seed, faults: run.faults.slice(0, 20), findings }).toEqual({ seed, faults: [], findings: [nothingFound, nothingFound] });
    expect(run.deaths).toEqual(points.map(({ point }) => point));
    expect(run.deadLetterCount).toBeGreaterThan(0);
  });

  it('is a run that finds a message that is passed and never stored', async () => {
    const run = new RetryRun({
      compiled: folder.compiled,
      storePathRootDir: await folder.of('canary'),
      random,
      messageCount: 100,
      limitMs,
      brokerPoints: [],
      consumerPoints: [],
      forgottenKey: 'm-7',
    });
    await run.run(1);
    expect({ faults: run.faults, ...run.history.findings() }).toEqual({ faults: [], ...nothingFound, lost: ['m-7'] });
  });
});
