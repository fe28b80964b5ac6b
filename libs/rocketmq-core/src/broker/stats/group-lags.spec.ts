import { SlowReadFileSystem } from '../../../testing/slow-read-file-system.js';
import { makeStore, messageDraft } from '../../../testing/store-fixtures.js';
import type { TopicConfig } from '../../protocol/index.js';
import { SystemClock } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import { OffsetTable } from '../offsets/offset-table.js';
import { doneCountOf, GroupLags } from './group-lags.js';

const QUEUES = 40;
const nextTurn = (callback: () => void) => new SystemClock().nextTurn(callback);
const tablesWith = (find: () => TopicConfig) => ({
  topics: { find },
  groups: { find: () => ({}) as never },
  consumers: { hasUnsubscribed: () => false, find: () => undefined },
});

describe('GroupLags', () => {
  const files = new SlowReadFileSystem();
  const offsets = new OffsetTable(() => 0);
  let store: MessageStore;
  let lags: GroupLags;

  const open = async () => {
    store = makeStore(files, { mappedFileSizeCommitLog: 64 * 1024 });
    await store.open();
    lags = new GroupLags(
      offsets,
      store,
      tablesWith(() => ({ readQueueNums: QUEUES }) as TopicConfig),
      { monotonic: () => 0, nextTurn },
    );
  };
  afterEach(() => store.close());

  it('does not read recent messages from the disk, reads old ones one at a time, and shares the result among parallel calls', async () => {
    await open();
    for (let queueId = 0; queueId < QUEUES; queueId += 1) {
      for (let i = 0; i < 3; i += 1) await store.append(messageDraft({ queueId }));
      offsets.commit({ group: 'G', topic: 'TopicTest', queueId }, 1);
    }
    const oldestMs = await store.storeTimeAt('TopicTest', 0, 1);
    const waiting = { inflight: 0, ready: 2 * QUEUES, oldestReadyMs: oldestMs };
    const expected = [{ group: 'G', topic: 'TopicTest', messages: 2 * QUEUES, oldestMs, isUnsubscribed: false, ...waiting }];
    expect(await lags.collect()).toEqual(expected);
    expect(files.begun).toEqual([]);
    await store.close();
    await open();
    files.begun.length = 0;
    const both = await Promise.all([lags.collect(), lags.collect()]);
    expect(both).toEqual([expected, expected]);
    expect(files.runningMost).toBe(1);
    // For each queue one read of the entry and one of the record's head.
    expect(files.begun).toHaveLength(2 * QUEUES);
  });

  it('spreads slow reads over several computations, and repeats them only for a new topic', async () => {
    await open();
    const table = new OffsetTable(() => 0);
    for (const offset of [0, 1, 2]) table.commit({ group: `G${offset}`, topic: 'T', queueId: 0 }, offset);
    let reads = 0;
    let row = { readQueueNums: 1 } as TopicConfig;
    const disk = { minQueueOffset: () => 0, maxQueueOffset: () => 9, storeTimeAt: () => Promise.resolve(++reads) };
    const slow = new GroupLags(
      table,
      disk,
      tablesWith(() => row),
      { monotonic: () => reads * 1000, nextTurn },
    );
    const unread = async () => (await slow.collect()).flatMap(({ group, lacksTimes }) => (lacksTimes ? group : []));
    expect([await unread(), await unread(), await unread(), reads]).toEqual([['G2'], [], [], 3]);
    row = { ...row };
    expect(await unread()).toEqual(['G1']);
  });

  it('counts a queue without an offset, and nothing that retention has removed', async () => {
    await open();
    await store.append(messageDraft({ topic: 'Grown', queueId: 1 }));
    const position = { group: 'R', topic: 'Grown', queueId: 0 };
    offsets.commit(position, 2);
    expect((await lags.collect()).find(({ group }) => group === 'R')).toMatchObject({ messages: 1 });
    expect([0, 2, 7].map((first) => doneCountOf(position, offsets, { minQueueOffset: () => first }))).toEqual([0, 0, 5]);
  });

  it('tells delivered messages from those that wait', async () => {
    await open();
    for (let i = 0; i < 5; i += 1) await store.append(messageDraft({ topic: 'Waiting', queueId: 0 }));
    const position = { group: 'W', topic: 'Waiting', queueId: 0 };
    offsets.commit(position, 1);
    offsets.notePulled(position, 3);
    const oldestReadyMs = await store.storeTimeAt('Waiting', 0, 3);
    expect((await lags.collect()).find(({ group }) => group === 'W')).toMatchObject({ messages: 4, inflight: 2, ready: 2, oldestReadyMs });
  });
});

it('omits the lag of a schedule that has no consumers', async () => {
  const offsets = new OffsetTable(() => 0);
  for (const group of ['G', 'shop%nest-scheduled-sweep']) offsets.commit({ group, topic: 'TopicTest', queueId: 0 }, 0);
  const store = { minQueueOffset: () => 0, maxQueueOffset: () => 1, storeTimeAt: () => Promise.resolve(1) };
  const tables = tablesWith(() => ({ readQueueNums: 1 }) as TopicConfig);
  expect(await new GroupLags(offsets, store, tables, { monotonic: () => 0, nextTurn }).collect()).toMatchObject([{ group: 'G' }]);
});
