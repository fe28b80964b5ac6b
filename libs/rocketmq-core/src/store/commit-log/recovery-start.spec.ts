import { SlowReadFileSystem } from '../../../testing/slow-read-file-system.js';
import { makeStore, messageDraft } from '../../../testing/store-fixtures.js';
import { decodeRecords } from '../../protocol/index.js';
import type { MessageStore } from '../message-store.js';

const SEGMENT_SIZE = 64 * 1024;
const LOG = '/store/commitlog/00000000000000000000';

describe('where recovery starts to read', () => {
  const append = async (store: MessageStore, from: number, to: number) => {
    let last = 0;
    for (let i = from; i < to; i += 1) {
      const outcome = await store.append(messageDraft({ body: Buffer.from(String(i).padStart(500, '0')) }));
      if ('physicalOffset' in outcome) last = outcome.physicalOffset;
    }
    return last;
  };
  const open = async (files: SlowReadFileSystem) => {
    const store = makeStore(files, { mappedFileSizeCommitLog: SEGMENT_SIZE, mappedFileSizeConsumeQueue: 20 * 1000 });
    await store.open();
    return store;
  };
  const numbersIn = async (store: MessageStore, count: number) => {
    const read: number[] = [];
    for (let queueOffset = 0; queueOffset < count;) {
      const { records, nextBeginOffset } = await store.get({ topic: 'TopicTest', queueId: 0, queueOffset, maxMessages: 32 });
      read.push(...decodeRecords(Buffer.concat([...records])).map(({ body }) => Number(body.toString())));
      queueOffset = nextBeginOffset;
    }
    return read;
  };
  /** Ends a store with `checkpointed` messages in its checkpoint and opens it again. Also returns where recovery began to read the log. */
  const reopened = async (checkpointed: number, count: number, isKilled: boolean) => {
    const files = new SlowReadFileSystem();
    const first = await open(files);
    const checkpoint = await append(first, 0, checkpointed);
    await first.close();
    const checkpointBytes = files.readFileSync('/store/checkpoint') ?? Buffer.alloc(0);
    const second = await open(files);
    await append(second, checkpointed, count);
    await second.close();
    files.openSync('/store/checkpoint', 'write').writeSync(checkpointBytes, 0);
    if (isKilled) files.openSync('/store/abort', 'create').closeSync();
    files.begun.length = 0;
    const store = await open(files);
    const [firstRead] = files.begun.filter(({ path }) => path === LOG);
    return { store, checkpoint, firstRead };
  };

  it.each([
    { where: 'at the start of the segment when the checkpoint is near it', checkpointed: 10, count: 40, isSkipped: false, isKilled: true },
    { where: 'at the checkpoint when that is far', checkpointed: 60, count: 80, isSkipped: true, isKilled: true },
    { where: 'at the checkpoint when nothing was stored since', checkpointed: 60, count: 60, isSkipped: true, isKilled: true },
    { where: 'at the checkpoint after a clean shutdown too', checkpointed: 60, count: 60, isSkipped: true, isKilled: false },
  ])('$where', async ({ checkpointed, count, isSkipped, isKilled }) => {
    const { store, checkpoint, firstRead } = await reopened(checkpointed, count, isKilled);
    expect(firstRead?.position).toBe(isSkipped ? checkpoint : 0);
    expect(await numbersIn(store, count)).toEqual([...Array(count).keys()]);
    const key = { topic: 'TopicTest', key: 'k', type: 'key', maxNum: 200, beginMs: 0, endMs: Number.MAX_SAFE_INTEGER } as const;
    expect((await store.queryByKey(key)).records).toHaveLength(count);
    expect(await append(store, count, count + 1)).toBeGreaterThan(checkpoint);
    expect(await numbersIn(store, count + 1)).toHaveLength(count + 1);
    await store.close();
  });
});
