import { writeAt } from '../../testing/disk-pictures.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import { storeFindings } from '../../testing/store-findings.js';
import { makeStore, messageDraft } from '../../testing/store-fixtures.js';

const QUEUES = '/store/consumequeue';
const LOG = '/store/commitlog/00000000000000000000';
const FIRST = '00000000000000000000';
const SECOND = '00000000000000000320';

const findings = (files: MemoryFileSystem) => storeFindings('/store', files, { slotCount: 16, entryCount: 32 });
const indexFiles = (files: MemoryFileSystem) => files.listSync('/store/index').map((name) => `/store/index/${name}`);

type Sent = readonly [topic: string, count: number, queueId?: number];

/** Opens the store, appends the given number of messages to each topic in turn, and closes it. @returns their queue offsets */
async function run(files: MemoryFileSystem, ...sent: readonly Sent[]): Promise<number[]> {
  const store = makeStore(files);
  await store.open();
  const queueOffsets: number[] = [];
  for (const [topic, count, queueId = 0] of sent) {
    for (let i = 0; i < count; i += 1) {
      const outcome = await store.append(messageDraft({ topic, queueId }));
      if (outcome.kind !== 'ok') throw new Error(JSON.stringify(outcome));
      queueOffsets.push(outcome.queueOffset);
    }
  }
  await store.close();
  return queueOffsets;
}

async function diskWith(...sent: readonly Sent[]): Promise<MemoryFileSystem> {
  const files = new MemoryFileSystem();
  await run(files, ...sent);
  expect(findings(files)).toEqual([]);
  return files;
}

function saveTopics(files: MemoryFileSystem, ...names: readonly string[]): void {
  const topicConfigTable = Object.fromEntries(names.map((topicName) => [topicName, { topicName }]));
  files.makeFolderSync('/store/config');
  writeAt(files, '/store/config/topics.json', 0, Buffer.from(JSON.stringify({ dataVersion: {}, topicConfigTable })));
}

describe('a queue that lacks', () => {
  it('its first file is found', async () => {
    const files = await diskWith(['A', 40]);
    files.removeSync(`${QUEUES}/A/0/${FIRST}`);
    expect(findings(files)).toEqual([
      `${QUEUES}/A/0/${SECOND} at 0: the consume queue has no entry 0 for the message at offset 0 (followed by 15 more of the same kind)`,
    ]);
  });

  it('all of its entries is found', async () => {
    const files = await diskWith(['A', 3]);
    writeAt(files, `${QUEUES}/A/0/${FIRST}`, 0, Buffer.alloc(60));
    expect(findings(files)).toEqual([
      `${QUEUES}/A/0/${FIRST} at 0: the consume queue has no entry 0 for the message at offset 0 (followed by 2 more of the same kind)`,
    ]);
  });

  it('its folder is found, whether the settings know the topic or not', async () => {
    const files = await diskWith(['A', 3], ['B', 3]);
    files.removeFolderSync(`${QUEUES}/A`);
    saveTopics(files, 'B');
    expect(findings(files)).toEqual([`${LOG} at 0: this message belongs to queue 0 of A, but that queue has no files`]);
  });
});

describe('queue offsets that were given out twice are found', () => {
  /** As in a store of Apache. With the count, a start rebuilds the queue instead. */
  const forgetEntryCount = (files: MemoryFileSystem) => writeAt(files, '/store/checkpoint', 496, Buffer.alloc(16));

  it('after a topic had lost its folder', async () => {
    const files = await diskWith(['A', 10], ['B', 60]);
    files.removeFolderSync(`${QUEUES}/A`);
    forgetEntryCount(files);
    expect(await run(files, ['A', 2])).toEqual([0, 1]);
    expect(findings(files)).toEqual([
      expect.stringMatching(
        /A\/0\/0+ at 0: the consume queue has no entry 0 for the message at offset 0: the entry at that position points to offset \d+ \(followed by 9 more of the same kind\)$/,
      ),
    ]);
  });

  it('after a queue had lost its last file', async () => {
    const files = await diskWith(['A', 20], ['B', 60]);
    files.removeSync(`${QUEUES}/A/0/${SECOND}`);
    forgetEntryCount(files);
    expect(await run(files, ['A', 6])).toEqual([16, 17, 18, 19, 20, 21]);
    expect(findings(files)).toEqual([
      expect.stringMatching(
        /A\/0\/0+320 at 0: the consume queue has no entry 16 for the message at offset \d+: the entry at that position points to offset \d+ \(followed by 3 more of the same kind\)$/,
      ),
    ]);
  });
});

describe('an index that lacks', () => {
  it('its first file is found', async () => {
    const files = await diskWith(['A', 70]);
    const [first = '', second = ''] = indexFiles(files);
    files.removeSync(first);
    expect(findings(files)).toEqual([
      `${second} at 124: the index is missing 1 of the keys of the message at offset 0 (followed by 30 more of the same kind)`,
    ]);
  });

  it('its only file is found', async () => {
    const files = await diskWith(['A', 3]);
    for (const path of indexFiles(files)) files.removeSync(path);
    expect(findings(files)).toEqual([
      '/store/index at 0: the index is missing 1 of the keys of the message at offset 0 (followed by 2 more of the same kind)',
    ]);
  });

  it('everything is none', async () => {
    const files = await diskWith(['A', 3]);
    files.removeFolderSync('/store/index');
    expect(findings(files)).toEqual([]);
  });
});

describe('a topic that Apache has deleted', () => {
  /** Deletes topics as this broker does, but without the note. */
  async function deletedDisk(...sentAfter: readonly Sent[]): Promise<MemoryFileSystem> {
    const files = await diskWith(['A', 5], ['A', 5, 1], ['B', 3]);
    const store = makeStore(files);
    await store.open();
    await store.deleteTopics(['A']);
    await store.close();
    await run(files, ...sentAfter);
    expect(findings(files)).toEqual([]);
    for (const name of ['deletedTopics.json', 'deletedTopics.json.bak']) files.removeSync(`/store/${name}`);
    saveTopics(files, 'B', ...sentAfter.map(([topic]) => topic));
    return files;
  }

  it.each([
    ['not used again', []],
    ['used again', [['A', 2] as const]],
  ])('may be %s', async (_, sentAfter) => {
    const files = await deletedDisk(...sentAfter);
    expect(findings(files)).not.toEqual([]);
    writeAt(files, '/store/abort.bak', 0, Buffer.alloc(0));
    expect(findings(files)).toEqual([]);
  });

  it('excuses no queue that is lost while others of the topic are older', async () => {
    const files = await diskWith(['A', 5], ['A', 5, 1], ['B', 3]);
    writeAt(files, '/store/abort.bak', 0, Buffer.alloc(0));
    files.removeFolderSync(`${QUEUES}/A/1`);
    expect(findings(files)).toEqual([expect.stringContaining('this message belongs to queue 1 of A, but that queue has no files')]);
  });
});
