import { silentLogger } from '../../src/runtime/index.js';
import { TimerFiles, type MessageStore, type StoreConfig } from '../../src/store/index.js';
import { FakeClock } from '../../testing/fake-clock.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { SlowReadFileSystem } from '../../testing/slow-read-file-system.js';
import { storeFindings } from '../../testing/store-findings.js';
import { makeStore, messageDraft } from '../../testing/store-fixtures.js';

const HOUR = 3_600_000;
const MINUTE = 60_000;
const TOPIC = 'TopicTest';
const SEGMENT = 4096;
const indexSizes = { slotCount: 16, entryCount: 32 };
/** One hour before the default `deleteWhen`, in any time zone. */
const startMs = new Date(2024, 0, 1, 3, 0, 0).getTime();

interface Opened {
  readonly files: MemoryFileSystem;
  readonly clock: FakeClock;
  readonly store: MessageStore;
}

async function open(config: Partial<StoreConfig> = {}, files = new MemoryFileSystem(), clock = new FakeClock(startMs)): Promise<Opened> {
  const store = makeStore(files, { mappedFileSizeConsumeQueue: 20 * 4, flushConsumeQueueThoroughInterval: 1000, ...config }, { clock });
  await store.open();
  return { files, clock, store };
}

/** Messages of half a kilobyte for queue 0, seven in each segment; one message for queue 1 at the start. */
async function fill(opened: Opened, count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) {
    const draft = messageDraft({ body: Buffer.alloc(400, 'x'), properties: `KEYS\u0001k${i} all\u0002` });
    expect(await opened.store.append(draft)).toMatchObject({ kind: 'ok' });
  }
  // Waits until the checkpoint has moved.
  await pass(opened, 2500);
}

/** Lets the loops run. Besides time, they wait for turns of the event loop. */
async function pass({ clock }: Opened, ms: number): Promise<void> {
  for (let done = 0; done < ms; done += 100) {
    await clock.advance(100);
    await clock.settle();
  }
}

const log = ({ files }: Opened) => files.listSync('/store/commitlog').map(Number);
const queue = ({ files }: Opened) => files.listSync(`/store/consumequeue/${TOPIC}/0`).map((name) => Number(name) / 20);
const full = (files: MemoryFileSystem, usedShare: number) => (files.space = { total: 1000, free: 1000 * (1 - usedShare) });

describe('expired files', () => {
  it('go in the hour for it, with what of queues and index belongs to them', async () => {
    const opened = await open();
    await opened.store.append(messageDraft({ queueId: 1 }));
    await fill(opened, 40);
    const indexFiles = opened.files.listSync('/store/index').length;
    opened.clock.skip(71 * HOUR);
    await fill(opened, 1);
    opened.clock.skip(2 * HOUR);
    await pass(opened, 70_000);
    // The last file contains a single message that has not expired. The next one is empty.
    expect(log(opened)).toEqual([5 * SEGMENT, 6 * SEGMENT]);
    const min = opened.store.minQueueOffset(TOPIC, 0);
    expect(opened.store.minPhysicalOffset).toBe(log(opened)[0]);
    expect(min).toBeGreaterThan(30);
    expect(queue(opened)[0]).toBeLessThanOrEqual(min);
    expect(queue(opened)[0]).toBeGreaterThan(min - 4);
    expect(opened.files.listSync('/store/index').length).toBeLessThan(indexFiles);
    expect(await opened.store.get({ topic: TOPIC, queueId: 0, queueOffset: min, maxMessages: 1 })).toMatchObject({
      status: 'found',
      minOffset: min,
    });
    expect(await opened.store.get({ topic: TOPIC, queueId: 0, queueOffset: 0, maxMessages: 1 })).toMatchObject({
      status: 'offset-too-small',
      nextBeginOffset: min,
    });
    // All messages of queue 1 have expired. Its offsets continue.
    expect([opened.store.minQueueOffset(TOPIC, 1), opened.store.maxQueueOffset(TOPIC, 1)]).toEqual([1, 1]);
    expect(await opened.store.append(messageDraft({ queueId: 1 }))).toMatchObject({ kind: 'ok', queueOffset: 1 });
    await opened.store.close();
    expect(storeFindings('/store', opened.files, indexSizes)).toEqual([]);
  });

  it('stay while one of their messages has not expired, and outside the hour', async () => {
    const opened = await open();
    await fill(opened, 40);
    const before = log(opened);
    opened.clock.skip(49 * HOUR);
    await pass(opened, 70_000);
    expect(log(opened)).toEqual(before);
    opened.clock.skip(26 * HOUR);
    await pass(opened, 20_000);
    expect(log(opened)).toEqual(before);
    await opened.store.close();
  });

  it('do not seem to be older than they are because the clock was behind for a while', async () => {
    const opened = await open();
    await fill(opened, 5);
    const wrongByMs = 4 * 365 * 24 * HOUR;
    opened.clock.jump(-wrongByMs);
    await fill(opened, 20);
    opened.clock.jump(wrongByMs);
    await fill(opened, 12);
    const before = log(opened);
    opened.clock.skip(HOUR);
    await pass(opened, 70_000);
    expect(log(opened)).toEqual(before);
    opened.clock.skip(72 * HOUR);
    await pass(opened, 20_000);
    expect(log(opened)).toHaveLength(1);
    await opened.store.close();
  });

  it('do not seem to be older than they are because the clock was behind from the start', async () => {
    const opened = await open({ deleteWhen: '' }, new MemoryFileSystem(), new FakeClock(Date.UTC(2000, 0, 1)));
    await fill(opened, 20);
    opened.clock.jump(24 * 365 * 24 * HOUR);
    await fill(opened, 12);
    const before = log(opened);
    opened.store.expireNow();
    await pass(opened, 70_000);
    opened.clock.skip(71 * HOUR);
    await pass(opened, 20_000);
    expect(log(opened)).toEqual(before);
    opened.clock.skip(HOUR);
    opened.store.expireNow();
    await pass(opened, 20_000);
    expect(log(opened)).toHaveLength(1);
    await opened.store.close();
  });

  it('go although the clock was ahead when they were begun', async () => {
    const opened = await open();
    const wrongByMs = 4 * 365 * 24 * HOUR;
    opened.clock.jump(wrongByMs);
    await fill(opened, 3);
    opened.clock.jump(-wrongByMs);
    await fill(opened, 20);
    opened.clock.skip(73 * HOUR);
    await pass(opened, 70_000);
    expect(log(opened)).toHaveLength(1);
    await opened.store.close();
  });

  it('go at any hour when the disk fills up, ten at a time', async () => {
    const opened = await open({ fileReservedTime: 1, deleteWhen: '' });
    await fill(opened, 110);
    const before = log(opened);
    opened.clock.skip(2 * HOUR);
    await pass(opened, 70_000);
    expect(log(opened)).toEqual(before);
    full(opened.files, 0.76);
    for (let i = 0; i < 200 && log(opened).length > before.length - 10; i += 1) await pass(opened, 100);
    await pass(opened, 5000);
    expect(log(opened)).toEqual(before.slice(10));
    await pass(opened, 20_000);
    expect(log(opened)).toHaveLength(1);
    await opened.store.close();
  });

  it('go on request', async () => {
    const opened = await open({ fileReservedTime: 1, deleteWhen: '' });
    await fill(opened, 40);
    opened.clock.skip(2 * HOUR);
    opened.store.expireNow();
    await pass(opened, 2000);
    expect(log(opened)).toHaveLength(1);
    await opened.store.close();
  });

  it('go although the beginning of one cannot be read', async () => {
    const files = new SlowReadFileSystem();
    const first = await open({}, files);
    await fill(first, 40);
    await first.store.close();
    const opened = await open({}, files, new FakeClock(startMs + 73 * HOUR));
    files.unreadable = { path: `/commitlog/0000000000000000${SEGMENT}`, from: 0, to: 1 };
    await pass(opened, 70_000);
    expect(log(opened).length).toBeLessThanOrEqual(2);
    await opened.store.close();
  });

  it('are followed by queues before anybody has looked for their files', async () => {
    const opened = await open({ fileReservedTime: 1, deleteWhen: '' });
    await fill(opened, 40);
    opened.clock.skip(2 * HOUR);
    opened.store.expireNow();
    for (let i = 0; i < 1000 && opened.store.minPhysicalOffset === 0; i += 1) await Promise.resolve();
    expect(opened.store.minPhysicalOffset).toBe(SEGMENT);
    const min = opened.store.minQueueOffset(TOPIC, 0);
    expect(min).toBeGreaterThan(0);
    expect(queue(opened)[0]).toBe(0);
    expect(await opened.store.storeTimeAt(TOPIC, 0, min)).toBe(startMs);
    expect(await opened.store.queueOffsetByTime(TOPIC, 0, 0, 'LOWER')).toBe(min);
    await opened.store.close();
  });

  it('are not missed by a reader that had begun', async () => {
    const first = await open({ fileReservedTime: 1, deleteWhen: '' });
    await fill(first, 40);
    await first.store.close();
    // Entries from before the start are read in the background.
    const opened = await open({ fileReservedTime: 1, deleteWhen: '' }, first.files, first.clock);
    opened.clock.skip(2 * HOUR);
    const reads = Array.from({ length: 40 }, async (_, queueOffset) =>
      opened.store.get({ topic: TOPIC, queueId: 0, queueOffset, maxMessages: 4 }),
    );
    const query = opened.store.queryByKey({ topic: TOPIC, key: 'all', type: 'key', maxNum: 100, beginMs: 0, endMs: Infinity });
    opened.store.expireNow();
    await pass(opened, 2000);
    const outcomes = await Promise.all(reads);
    expect(log(opened).length).toBe(1);
    const missed = outcomes.filter(({ status }) => status !== 'found' && status !== 'message-was-removing');
    // The file with the entry has expired too, so the answer contains the first offset of the queue.
    const minOffset = opened.store.minQueueOffset(TOPIC, 0);
    for (const outcome of missed) expect(outcome).toMatchObject({ status: 'offset-too-small', nextBeginOffset: minOffset });
    expect(outcomes.filter(({ status }) => status === 'found').length).toBeGreaterThan(0);
    expect((await query).records.length).toBeGreaterThan(0);
    await opened.store.close();
  });

  it('that cannot be deleted hold up the ones after them, and are tried again', async () => {
    const opened = await open({ fileReservedTime: 1, deleteWhen: '' });
    await fill(opened, 40);
    const before = log(opened);
    opened.clock.skip(2 * HOUR);
    opened.files.fault = ({ kind, path }) => (kind === 'remove' && path.endsWith('/00000000000000004096') ? 'EBUSY' : undefined);
    opened.store.expireNow();
    await pass(opened, MINUTE);
    expect(log(opened)).toEqual(before.slice(1));
    opened.files.fault = undefined;
    await pass(opened, MINUTE);
    expect(log(opened)).toEqual(before.slice(1));
    await pass(opened, MINUTE);
    expect(log(opened).length).toBe(1);
    await opened.store.close();
  });

  it('that cannot be deleted leave no gap in a queue', async () => {
    const opened = await open({ fileReservedTime: 1, deleteWhen: '' });
    await fill(opened, 40);
    opened.clock.skip(2 * HOUR);
    const path = `/store/consumequeue/${TOPIC}/0/${String(4 * 20).padStart(20, '0')}`;
    opened.files.fault = (operation) => (operation.kind === 'remove' && operation.path === path ? 'EBUSY' : undefined);
    opened.store.expireNow();
    await pass(opened, MINUTE);
    expect(queue(opened)).toEqual([4, 8, 12, 16, 20, 24, 28, 32, 36]);
    opened.files.fault = undefined;
    await pass(opened, 3 * MINUTE);
    expect(queue(opened)).toEqual([32, 36]);
    await opened.store.close();
  });

  it('that cannot be deleted leave the queue alone that takes their place after its topic was deleted', async () => {
    const opened = await open({ fileReservedTime: 1, deleteWhen: '' });
    await fill(opened, 40);
    opened.clock.skip(2 * HOUR);
    const path = `/store/consumequeue/${TOPIC}/0/00000000000000000000`;
    opened.files.fault = (operation) => (operation.kind === 'remove' && operation.path === path ? 'EBUSY' : undefined);
    opened.store.expireNow();
    await pass(opened, MINUTE);
    expect(queue(opened)[0]).toBe(0);
    opened.files.fault = undefined;
    await opened.store.deleteTopics([TOPIC]);
    await fill(opened, 1);
    await pass(opened, 3 * MINUTE);
    expect(opened.files.existsSync(path)).toBe(true);
    await opened.store.close();
  });

  it('leave a store that opens again, whatever a power cut leaves of their going', async () => {
    for (const policy of ['nothing', 'scattered', 'everything'] as const) {
      for (let operation = 0; operation < 8; operation += 1) {
        const opened = await open({ fileReservedTime: 1, deleteWhen: '', flushDiskType: 'SYNC_FLUSH' });
        await fill(opened, 40);
        opened.clock.skip(2 * HOUR);
        const start = opened.files.operationCount;
        opened.files.fault = ({ index }) => void (index === start + operation && opened.files.halt());
        opened.store.expireNow();
        await pass(opened, 2000);
        const after = await open(
          { flushDiskType: 'SYNC_FLUSH' },
          opened.files.crash(policy, new SeededRandom(operation + 1)),
          opened.clock,
        );
        const min = after.store.minQueueOffset(TOPIC, 0);
        expect(after.store.maxQueueOffset(TOPIC, 0)).toBe(40);
        expect(await after.store.get({ topic: TOPIC, queueId: 0, queueOffset: min, maxMessages: 1 })).toMatchObject({ status: 'found' });
        expect(await after.store.append(messageDraft())).toMatchObject({ kind: 'ok', queueOffset: 40 });
        await after.store.close();
        expect(storeFindings('/store', after.files, indexSizes)).toEqual([]);
      }
    }
  });
});

describe('a full disk', () => {
  it('takes no messages, serves the ones it has, deletes none that has not expired, and takes messages again by itself', async () => {
    const opened = await open();
    await fill(opened, 40);
    const before = log(opened);
    full(opened.files, 0.91);
    await pass(opened, 10_000);
    expect(await opened.store.append(messageDraft())).toMatchObject({
      kind: 'not-writable',
      reason: expect.stringContaining('91.0 % used') as string,
    });
    expect(await opened.store.get({ topic: TOPIC, queueId: 0, queueOffset: 39, maxMessages: 1 })).toMatchObject({ status: 'found' });
    opened.clock.skip(49 * HOUR);
    await pass(opened, 20_000);
    expect(log(opened)).toEqual(before);
    full(opened.files, 0.89);
    await pass(opened, 10_000);
    expect(await opened.store.append(messageDraft())).toMatchObject({ kind: 'ok', queueOffset: 40 });
    await opened.store.close();
  });

  it('is full only above a raised limit, and loses no message below one', async () => {
    const opened = await open({ diskSpaceWarningLevelRatio: 98, diskSpaceCleanForciblyRatio: 96, cleanFileForciblyEnable: true });
    await fill(opened, 20);
    full(opened.files, 0.95);
    opened.store.expireNow();
    await pass(opened, 5100);
    expect(await opened.store.append(messageDraft())).toMatchObject({ kind: 'ok' });
    expect(log(opened)[0]).toBe(0);
    full(opened.files, 0.99);
    await pass(opened, 5100);
    expect(await opened.store.append(messageDraft())).toMatchObject({ kind: 'not-writable' });
  });

  it('is not full while it has diskSpaceAmpleSize free, and loses no message then', async () => {
    const opened = await open({ diskSpaceAmpleSize: 40, cleanFileForciblyEnable: true });
    await fill(opened, 40);
    const before = log(opened);
    opened.files.space = { total: 1000, free: 40 };
    await pass(opened, 70_000);
    expect(log(opened)).toEqual(before);
    expect(await opened.store.append(messageDraft())).toMatchObject({ kind: 'ok', queueOffset: 40 });
    opened.files.space = { total: 1000, free: 39 };
    await pass(opened, 10_000);
    expect(await opened.store.append(messageDraft())).toMatchObject({ kind: 'not-writable' });
    await opened.store.close();
  });

  it('loses the oldest messages where that is allowed', async () => {
    const opened = await open({ cleanFileForciblyEnable: true });
    await fill(opened, 40);
    full(opened.files, 0.86);
    await pass(opened, 70_000);
    expect(log(opened).length).toBe(1);
    await opened.store.close();
  });

  it('refuses what does not fit, and goes on with zeros ahead when it does again', async () => {
    const files = new MemoryFileSystem();
    const size = 1024 * 1024;
    const allocated = () => files.statSync('/store/commitlog/00000000000000000000')?.allocated;
    files.fault = ({ kind, path }) => (kind === 'write' && path.includes('commitlog') ? 'ENOSPC' : undefined);
    const opened = await open({ mappedFileSizeCommitLog: size, flushDiskType: 'SYNC_FLUSH' }, files);
    expect(await opened.store.append(messageDraft())).toMatchObject({ kind: 'not-writable' });
    await pass(opened, 1000);
    files.fault = undefined;
    await pass(opened, 5000);
    expect(allocated()).toBeLessThan(size / 2);
    expect(await opened.store.append(messageDraft())).toMatchObject({ kind: 'ok', queueOffset: 0 });
    await pass(opened, 1000);
    expect(allocated()).toBeGreaterThan(size / 2);
    await opened.store.close();
  });
});

describe('the log of the timer', () => {
  it('loses its files when all of their messages have expired', async () => {
    const files = new MemoryFileSystem();
    const makeTimer = () =>
      new TimerFiles({
        clock: { nextTurn: setImmediate },
        files,
        logger: silentLogger,
        root: '/store',
        precisionMs: 1000,
        logFileSize: 52 * 3,
        rollWindowSlots: 3600,
        slotsTotal: 3600,
      });
    const timer = makeTimer();
    timer.open(() => undefined);
    for (let i = 0; i < 6; i += 1) {
      timer.add({
        outMs: startMs + 5000 + i * 1000,
        writeTimeMs: startMs,
        isDelete: false,
        physicalOffset: i * 100,
        size: 100,
        topicHash: 1,
      });
    }
    await timer.flush({ readTimeMs: startMs, queueOffset: 6 }, () => Promise.resolve(), startMs);
    const names = () => files.listSync('/store/timerlog').map(Number);
    expect(names()).toEqual([0, 156, 312]);
    await timer.removeExpired(100);
    expect(names()).toEqual([0, 156, 312]);
    await timer.removeExpired(200);
    expect(names()).toEqual([156, 312]);
    await timer.removeExpired(600);
    expect(names()).toEqual([312]);
    expect(await timer.chain(startMs + 5000, timer.lastPositionAt(startMs + 5000), 10)).toEqual({ units: [], next: -1 });
    timer.close();
    const again = makeTimer();
    again.open(() => undefined);
    expect((await again.chain(startMs + 10_000, again.lastPositionAt(startMs + 10_000), 10)).units).toHaveLength(1);
    again.close();
  });
});
