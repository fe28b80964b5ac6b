import { jest } from '@jest/globals';
import { StatsTable } from '../../src/broker/stats/stats-table.js';
import { GetMaxOffset, GetTimerCheckPoint, printProperties } from '../../src/protocol/index.js';
import { decodeTimerCheckpoint } from '../../src/store/index.js';
import { TestClient } from '../broker/broker-fixture.js';
import { ReplicaBed } from './replica-bed.js';
import { until } from './set-watch.js';

const BATCH = 256;
const COUNT = 8 * BATCH;

let bed: ReplicaBed;
let address = '';
const client = new TestClient(() => address, 'campaign', []);
beforeAll(async () => (bed = await ReplicaBed.start()));
afterAll(() => Promise.all([client.close(), bed.stop()]));

const timer = async () => decodeTimerCheckpoint((await client.call(GetTimerCheckPoint, {})).body ?? Buffer.alloc(0));
const delivered = async () => (await client.call(GetMaxOffset, { topic: 'campaign', queueId: 0 })).header.offset ?? 0;

it('the successor of a master that stops in the middle of a burst repeats at most one batch', async () => {
  const sizes = {
    mappedFileSizeCommitLog: 4_194_304,
    mappedFileSizeConsumeQueue: 200_000,
    mappedFileSizeTimerLog: 520_000,
    maxIndexNum: 20_000,
  };
  const config = { ...sizes, minInSyncReplicas: 1, brokerFastFailureEnable: false };
  const master = await bed.replica('first', config);
  await bed.watch.createTopic('campaign');
  const successor = await bed.replica('second', config);
  await bed.watch.inSync(2);
  address = master.address;
  const dueMs = Date.now() + 5000;
  const properties = printProperties(new Map([['TIMER_DELIVER_MS', String(dueMs)]]));
  for (let sent = 0; sent < COUNT; sent += BATCH)
    await Promise.all(Array.from({ length: BATCH }, () => client.send('campaign', 'x', { properties })));
  await until('the messages are in the wheel', timer, ({ queueOffset }) => queueOffset === COUNT);
  // The stop begins at a batch, and not at a time, so that it always interrupts the burst.
  const counted = jest.spyOn(StatsTable.prototype, 'countPut');
  const begun = new Promise<void>((resolve) =>
    counted.mockImplementation(() => (counted.mock.calls.length === 3 * BATCH ? resolve() : undefined)),
  );
  await begun;
  counted.mockRestore();
  await master.stop(5000);
  address = successor.address;
  await until('the successor has finished the tick', timer, ({ readTimeMs }) => readTimeMs > dueMs);
  expect(await delivered()).toBeGreaterThanOrEqual(COUNT);
  expect(await delivered()).toBeLessThanOrEqual(COUNT + BATCH);
});
