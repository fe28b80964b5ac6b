import { ResponseCode, UpdateBrokerConfig } from '../../src/protocol/index.js';
import { NodeFileSystem, SystemClock, type FileHandle, type Timer } from '../../src/runtime/index.js';
import { eventually, nextMillisecond } from '../../testing/index.js';
import { makeStore, messageDraft } from '../../testing/store-fixtures.js';
import { BrokerFixture } from './broker-fixture.js';

/** Keeps the periodic runs of retention from happening. */
class WithoutLongTimers extends SystemClock {
  override after(delayMs: number, callback: () => void, kind?: 'timeout'): Timer {
    return delayMs >= 5000 ? { cancel: () => undefined } : super.after(delayMs, callback, kind);
  }
}

let fixture: BrokerFixture;
beforeEach(() => (fixture = new BrokerFixture()));
afterEach(() => fixture.close());

it('a store with more queues than descriptors leaves half of the descriptors to connections', async () => {
  const LIMIT = 40;
  const open = new Set<FileHandle>();
  let openMost = 0;
  class ScarceFiles extends NodeFileSystem {
    override descriptorLimit = () => LIMIT;
    override openSync(...args: Parameters<NodeFileSystem['openSync']>): FileHandle {
      const handle = super.openSync(...args);
      const close = handle.closeSync.bind(handle);
      handle.closeSync = () => {
        open.delete(handle);
        close();
      };
      openMost = Math.max(openMost, open.add(handle).size);
      return handle;
    }
  }
  const store = makeStore(new ScarceFiles(), { storePathRootDir: fixture.root });
  await store.open();
  for (let queueId = 0; queueId <= LIMIT; queueId += 1) expect(await store.append(messageDraft({ queueId }))).toMatchObject({ kind: 'ok' });
  await store.close();
  expect(openMost).toBeLessThanOrEqual(LIMIT / 2);
});

it.each(['a restart', 'a live change'])(
  'a broker with a full disk deletes files at once when %s lowers the retention time',
  async (way) => {
    const config = { mappedFileSizeCommitLog: 65_536, maxMessageSize: 50_000, updateBrokerConfigEnable: true };
    const client = fixture.client();
    await fixture.start(config);
    for (let i = 0; i < 3; i += 1) await client.send('T', 'x'.repeat(40_000));
    await nextMillisecond();
    await fixture.stop();
    const files = new NodeFileSystem();
    const isFull = () => files.existsSync(`${fixture.root}/commitlog/${'0'.repeat(20)}`);
    files.spaceSync = () => ({ total: 100, free: isFull() ? 5 : 50 });
    await fixture.start({ ...config, fileReservedTime: way === 'a restart' ? 0 : 72 }, { files, clock: new WithoutLongTimers() });
    if (way === 'a live change') await client.call(UpdateBrokerConfig, {}, { body: Buffer.from('fileReservedTime=0') });
    await eventually(async () => !isFull() && (await client.send('T', 'next')).code === ResponseCode.SUCCESS);
    expect(isFull()).toBe(false);
  },
);
