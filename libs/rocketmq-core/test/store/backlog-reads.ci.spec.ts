import { jest } from '@jest/globals';
import { Worker } from 'node:worker_threads';
import { decodeRecords } from '../../src/protocol/index.js';
import { NodeFileSystem, type FileSystem } from '../../src/runtime/index.js';
import { segmentName, type MessageStore } from '../../src/store/index.js';
import type { GetRequest } from '../../src/store/reading/message-reader.js';
import { writeAt } from '../../testing/disk-pictures.js';
import { eventually } from '../../testing/eventually.js';
import { FakeClock } from '../../testing/fake-clock.js';
import { SlowReadFileSystem } from '../../testing/slow-read-file-system.js';
import { makeStore, messageDraft } from '../../testing/store-fixtures.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const QUEUES = [0, 1, 2, 3];
const config = {
  mappedFileSizeCommitLog: 4 * 1024 * 1024,
  mappedFileSizeConsumeQueue: 200_000,
  scrubBytesPerSecond: 0,
  messageIndexEnable: false,
};
const range = (count: number) => Array.from({ length: count }, (_, i) => i);
/** 48 is the hash of the tag `0`. */
const tagged = { matches: (code: bigint) => code === 48n };
let clock: FakeClock;
let store: MessageStore;

async function open(files: FileSystem, storePathRootDir = '/store') {
  clock = new FakeClock();
  store = makeStore(files, { ...config, storePathRootDir }, { clock });
  await store.open();
}

/** Each queue gets `count` messages of 1 KiB with ten tags in turn. After each `burst` of a queue, another topic writes `gap` bytes. */
async function fill({ count = 200, gap = 0, burst = 1 }) {
  const other = (size: number) => store.append(messageDraft({ topic: 'Other', body: Buffer.alloc(size) }));
  const own = (queueId: number, n: number) =>
    store.append(messageDraft({ queueId, body: Buffer.alloc(1024), properties: `TAGS\u0001${n % 10}\u0002` }));
  for (let first = 0; first < count; first += burst)
    await Promise.all(QUEUES.flatMap((queueId) => [...range(burst).map((n) => own(queueId, first + n)), ...(gap > 0 ? [other(gap)] : [])]));
  // Displaces the tail of the log that the store keeps in memory.
  await other(1024 * 1024);
}

async function pull(queueOffset: number, more: Partial<GetRequest> = {}) {
  const outcome = await store.get({ topic: 'TopicTest', queueId: 0, queueOffset, maxMessages: 32, ...more });
  const offsets = decodeRecords(Buffer.concat(outcome.records)).map((record) => record.queueOffset);
  outcome.release?.();
  return { ...outcome, offsets };
}

/** @returns the queue offsets of the delivered messages */
async function drain(more: Partial<GetRequest> = {}, from = 0): Promise<number[]> {
  const { offsets, nextBeginOffset, maxOffset } = await pull(from, more);
  return nextBeginOffset < maxOffset ? [...offsets, ...(await drain(more, nextBeginOffset))] : offsets;
}

const placeOf = async (from: number) => (await store.entriesOf('TopicTest', 0, { from, countMax: 1 }))[0]?.physicalOffset ?? NaN;

describe('a backlog', () => {
  let files: SlowReadFileSystem;
  const logReads = () => files.begun.splice(0).filter(({ path }) => path.includes('commitlog'));

  beforeEach(() => open((files = new SlowReadFileSystem())));
  afterEach(() => store.close());

  it.each([
    { name: 'a dense topic', layout: { count: 1000 }, reads: 0.02, kib: 1.6 },
    { name: 'one message in ten', layout: { gap: 10_000 }, reads: 1, kib: 1.2 },
    { name: 'one message in fifty', layout: { count: 100, gap: 55_000 }, reads: 1, kib: 1.2 },
    { name: 'distant bursts', layout: { burst: 40, gap: 600_000 }, reads: 0.06, kib: 1.2 },
    { name: 'one tag in ten', layout: { count: 1000 }, filter: tagged, step: 10, reads: 1, kib: 1.2 },
    { name: 'a property filter', layout: { gap: 10_000 }, filter: { matchesProperties: () => true }, reads: 1, kib: 1.2 },
  ])('with $name costs $reads reads and $kib KiB for a message, in the background, also after a restart', async (load) => {
    const { layout, filter, step = 1 } = load;
    await fill(layout);
    const expected = range(layout.count ?? 200).filter((n) => n % step === 0);
    for (const restarts of [false, true]) {
      if (restarts) await store.close().then(() => open(files));
      const onReadSync = (files.onReadSync = jest.fn());
      logReads();
      expect(await Promise.all(QUEUES.map((queueId) => drain({ queueId, ...filter })))).toEqual(QUEUES.map(() => expected));
      const [reads, count] = [logReads(), QUEUES.length * expected.length];
      expect(reads.length / count).toBeLessThanOrEqual(load.reads);
      expect(reads.reduce((sum, { length }) => sum + length, 0) / count / 1024).toBeLessThanOrEqual(load.kib);
      expect(onReadSync).not.toHaveBeenCalled();
    }
  });

  describe('that is scattered', () => {
    beforeEach(() => fill({ gap: 10_000 }));

    it('is read ahead only for a consumer that continues', async () => {
      await pull(0);
      await clock.settle();
      expect(logReads()).toHaveLength(32);
      await pull(32);
      await clock.settle();
      const letGo = files.holdReads();
      expect((await pull(64)).offsets).toEqual(range(96).slice(64));
      letGo();
    });

    it('gives each consumer its own messages when they change their limits and filters', async () => {
      const changing = async (reader: number) => {
        for (let from = 0, turn = reader; from < 200; turn += 1) {
          const isTagged = turn % 7 > 4;
          const { offsets, nextBeginOffset } = await pull(from, { maxMessages: 1 + (turn % 9), ...(isTagged && tagged) });
          expect(offsets).toEqual(range(nextBeginOffset).filter((n) => n >= from && (!isTagged || n % 10 === 0)));
          from = nextBeginOffset;
        }
      };
      await Promise.all(range(12).map(changing));
    });

    it('leaves out a damaged record that was read ahead', async () => {
      writeAt(files, `/store/commitlog/${segmentName(0)}`, (await placeOf(70)) + 500, Buffer.of(1));
      expect(await drain()).toEqual(range(200).filter((n) => n !== 70));
    });

    it('reads a damaged entry again instead of keeping it in a cache', async () => {
      const setFirstByte = (value: number) =>
        writeAt(files, `/store/consumequeue/TopicTest/0/${segmentName(0)}`, 70 * 20, Buffer.of(value));
      await store.close().then(() => open(files));
      setFirstByte(1);
      expect(await drain()).toHaveLength(199);
      setFirstByte(0);
      expect(await drain()).toEqual(range(200));
    });

    it('fails at an unreadable record, and not when that record is read ahead', async () => {
      const from = await placeOf(70);
      files.unreadable = { path: `commitlog/${segmentName(0)}`, from, to: from + 1 };
      for (const offset of range(70)) expect((await pull(offset, { maxMessages: 1 })).offsets).toEqual([offset]);
      await expect(pull(70)).rejects.toThrow('EIO');
    });
  });
});

describe('a scattered backlog in real files', () => {
  let home: ReturnType<typeof temporaryFolder>;
  let requests: jest.SpiedFunction<Worker['postMessage']>;
  const running = () => [...new Set(requests.mock.contexts as Worker[])].filter(({ threadId }) => threadId >= 0);

  beforeEach(async () => {
    home = temporaryFolder('backlog');
    requests = jest.spyOn(Worker.prototype, 'postMessage');
    await open(new NodeFileSystem(), home.folder);
    await fill({ gap: 10_000 });
  });
  afterEach(async () => {
    await store.close();
    requests.mockRestore();
    home.remove();
  });

  it('takes few requests to threads, which end when they are idle and with the store', async () => {
    expect(await drain()).toEqual(range(200));
    expect(requests.mock.calls.length).toBeLessThanOrEqual(6);
    await clock.advance(30_000);
    await eventually(() => running().length === 0);
    expect(await drain()).toEqual(range(200));
    expect(running()).not.toEqual([]);
    await store.close();
    expect(running()).toEqual([]);
  });

  it('is delivered completely when a thread dies during a read', async () => {
    await pull(0);
    requests.mockImplementationOnce(() => void running()[0]?.terminate());
    expect(await drain({}, 32)).toEqual(range(200).slice(32));
  });
});
