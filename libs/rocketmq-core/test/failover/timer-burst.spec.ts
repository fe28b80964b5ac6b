import { GetMaxOffset, GetTimerCheckPoint, printProperties } from '../../src/protocol/index.js';
import { SystemClock } from '../../src/runtime/index.js';
import { decodeTimerCheckpoint } from '../../src/store/index.js';
import { TestClient } from '../broker/broker-fixture.js';
import { ReplicaBed } from './replica-bed.js';
import { until } from './set-watch.js';

const BATCH = 256;
const COUNT = 12 * BATCH;

class AheadClock extends SystemClock {
  aheadMs = 0;
  override now(): number {
    return super.now() + this.aheadMs;
  }
}

let bed: ReplicaBed;
let address = '';
const client = new TestClient(() => address, 'campaign', []);
beforeAll(async () => (bed = await ReplicaBed.start()));
afterAll(() => Promise.all([client.close(), bed.stop()]));

const timer = async () => decodeTimerCheckpoint((await client.call(GetTimerCheckPoint, {})).body ?? Buffer.alloc(0));
const delivered = async () => (await client.call(GetMaxOffset, { topic: 'campaign', queueId: 0 })).header.offset ?? 0;

it('the successor of a master that stops in the middle of a burst repeats at most one batch', async () => {
  const clock = new AheadClock();
  const sizes = {
    mappedFileSizeCommitLog: 4_194_304,
    mappedFileSizeConsumeQueue: 200_000,
    mappedFileSizeTimerLog: 520_000,
    maxIndexNum: 20_000,
  };
  const config = { ...sizes, minInSyncReplicas: 1, brokerFastFailureEnable: false };
  const master = await bed.replica('first', config, undefined, { clock });
  await bed.watch.createTopic('campaign');
  const successor = await bed.replica('second', config, undefined, { clock });
  await bed.watch.inSync(2);
  address = master.address;
  const dueMs = clock.now() + 3_600_000;
  const properties = printProperties(new Map([['TIMER_DELIVER_MS', String(dueMs)]]));
  for (let sent = 0; sent < COUNT; sent += BATCH)
    await Promise.all(Array.from({ length: BATCH }, () => client.send('campaign', 'x', { properties })));
  await until('the messages are in the wheel', timer, ({ queueOffset }) => queueOffset === COUNT);
  clock.aheadMs = 3_602_000;
  let count = 0;
  while (count < 3 * BATCH) count = await delivered();
  await master.stop(5000);
  expect(count).toBeLessThan(COUNT);
  address = successor.address;
  await until('the successor has finished the tick', timer, ({ readTimeMs }) => readTimeMs > dueMs);
  expect(await delivered()).toBeGreaterThanOrEqual(COUNT);
  expect(await delivered()).toBeLessThanOrEqual(COUNT + BATCH);
});
