import { FakeClock } from '../../../testing/index.js';
import type { MessageExt } from '../../protocol/index.js';
import type { AppendOutcome } from '../../store/index.js';
import type { QueueRead, QueueReadRequest } from '../readers/queue-reader.js';
import { OffsetTable } from '../offsets/offset-table.js';
import { LeaseKeeper } from './lease-keeper.js';

const INVISIBLE_MS = 1000;
const positionOf = (group: string) => ({ group, topic: 'T', queueId: 0 });

function stored({ queueOffset, maxMessages }: QueueReadRequest): QueueRead {
  const messages = Array.from({ length: maxMessages }, (_, at) => ({ queueOffset: queueOffset + at, body: Buffer.alloc(1) }) as MessageExt);
  return { messages, nextOffset: queueOffset + maxMessages, minOffset: 0, maxOffset: 10_000 };
}

describe('a lease that expires', () => {
  let clock: FakeClock;
  let offsets: OffsetTable;
  let keeper: LeaseKeeper;
  let copied: string[];
  let errors: string[];
  let read: (request: QueueReadRequest) => QueueRead;
  let outcome: AppendOutcome;
  let flush: () => Promise<void>;

  beforeEach(() => {
    clock = new FakeClock();
    offsets = new OffsetTable(() => clock.now());
    [copied, errors, read, flush] = [[], [], stored, () => Promise.resolve()];
    outcome = { kind: 'ok' } as AppendOutcome;
    keeper = new LeaseKeeper({
      config: { popInflightMessageThreshold: 10_000, popInflightMessageTotalMax: 200_000 },
      store: { flush: () => flush(), minQueueOffset: () => 0, maxQueueOffset: () => 10_000 },
      reader: { read: (request) => Promise.resolve(request).then(read) },
      copies: {
        targetOf: () => 'retries',
        append: ({ queueOffset }, { group }) => (copied.push(`${group}${queueOffset}`), Promise.resolve(outcome)),
      },
      unsaved: { pendingOf: () => undefined },
      topics: { find: () => undefined },
      logger: { log: (level, message) => void (level === 'error' && errors.push(message)) },
      wake: () => undefined,
      offsets,
      clock,
    });
    keeper.start();
  });
  afterEach(() => keeper.stop());

  function pop(count: number, group = 'G') {
    const row = offsets.popRows.put(positionOf(group), { cursor: 0, leases: [] });
    const terms = { popTime: clock.now(), untilMs: clock.now() + INVISIBLE_MS, isOrdered: false };
    keeper.watch(row.advance(count, [...Array(count).keys()], terms), INVISIBLE_MS);
    return row;
  }

  it('is copied at its deadline, and holds the floor until the copy is flushed', async () => {
    let flushed = () => undefined as void;
    flush = () => new Promise((resolve) => (flushed = resolve));
    const row = pop(1);
    await clock.advance(INVISIBLE_MS - 1);
    expect(copied).toEqual([]);
    await clock.advance(1);
    expect([copied, row.floor]).toEqual([['G0'], 0]);
    flushed();
    await clock.settle();
    expect(row.floor).toBe(1);
  });

  it('is the only one whose message is read, however many wait around it', async () => {
    const readCounts: number[] = [];
    read = (request) => (readCounts.push(request.maxMessages), stored(request));
    const leases = [...pop(5000).leases()];
    keeper.watch(leases, 3_600_000);
    const due = leases.filter(({ queueOffset }) => queueOffset % 250 === 0);
    // Two leases expire in each second.
    for (const [at, lease] of due.entries()) keeper.watch([lease], 1000 * (1 + Math.floor(at / 2)));
    await clock.advance(600_000);
    expect(copied).toEqual(due.map(({ queueOffset }) => `G${queueOffset}`));
    expect(readCounts).toEqual(due.map(() => 1));
  });

  it('holds the floor when the flush fails', async () => {
    flush = () => Promise.reject(new Error('EIO'));
    const row = pop(1);
    await clock.advance(INVISIBLE_MS);
    expect([copied, row.floor]).toEqual([['G0'], 0]);
  });

  it('is due in place and uncounted when the store refuses the copy', async () => {
    outcome = { kind: 'not-writable', reason: 'the disk is full' };
    const row = pop(1);
    await clock.advance(INVISIBLE_MS);
    expect([row.floor, ...Array.from(row.leases(), ({ state, nextCount }) => [state, nextCount])]).toEqual([0, ['due', 0]]);
  });

  it('is read again after an error', async () => {
    read = () => {
      read = stored;
      throw new Error('EIO');
    };
    const row = pop(1);
    await clock.advance(INVISIBLE_MS);
    expect([row.floor, errors]).toEqual([0, ['failed to read an unacknowledged message']]);
    await clock.advance(1000);
    expect([row.floor, copied]).toEqual([1, ['G0']]);
  });

  it('ends with an error in the log when its message is gone, and its neighbours are copied', async () => {
    read = (request) => (request.queueOffset === 0 ? { ...stored(request), messages: [], nextOffset: 1 } : stored(request));
    const row = pop(2);
    await clock.advance(INVISIBLE_MS);
    expect([row.floor, copied, errors]).toEqual([2, ['G1'], [expect.stringContaining('was lost')]]);
  });

  it('is not copied after a reset', async () => {
    pop(1);
    offsets.reset(positionOf('G'), 5);
    await clock.advance(INVISIBLE_MS);
    expect([copied, offsets.query(positionOf('G'))]).toEqual([[], 5]);
  });

  it('does not wait behind the flood of another group', async () => {
    const flood = pop(1000, 'F');
    clock.skip(1);
    pop(1);
    clock.skip(INVISIBLE_MS);
    await clock.advance(0);
    expect([copied.indexOf('G0'), flood.floor]).toEqual([32, 1000]);
  });
});
