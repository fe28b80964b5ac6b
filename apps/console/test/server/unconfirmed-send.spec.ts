import { Broker } from 'rocketmq-core/broker';
import { MemoryFileSystem } from 'rocketmq-core/internal/testing';
import { ConsoleFixture } from './console-fixture.js';

it('responds with the status of a message that the broker has stored but not confirmed', async () => {
  const fixture = await ConsoleFixture.start([]);
  const { namesrvAddr } = fixture.cluster;
  const files = new MemoryFileSystem();
  const small = { mappedFileSizeCommitLog: 1 << 16, maxHashSlotNum: 100, maxIndexNum: 1000, timerWheelEnable: false };
  const flush = { flushDiskType: 'SYNC_FLUSH', syncFlushTimeout: 100 } as const;
  const broker = new Broker({ config: { ...small, ...flush, listenPort: 0, storePathRootDir: '/store', namesrvAddr }, files });
  let release: (() => void) | undefined;
  try {
    await broker.start();
    const api = await fixture.open();
    await api.call('POST topic', { topic: 'orders', readQueueNums: 1, writeQueueNums: 1 });
    release = files.holdSyncs();
    expect(await api.call('POST message', { topic: 'orders', body: 'order' })).toMatchObject({ status: 'FLUSH_DISK_TIMEOUT' });
  } finally {
    release?.();
    await broker.stop(0);
    await fixture.stop();
  }
});
