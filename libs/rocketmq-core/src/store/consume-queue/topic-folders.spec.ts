import { MemoryFileSystem } from '../../../testing/memory-file-system.js';
import { SeededRandom } from '../../../testing/seeded-random.js';
import { storeFindings } from '../../../testing/store-findings.js';
import { makeStore, messageDraft } from '../../../testing/store-fixtures.js';
import { decodeRecords } from '../../protocol/index.js';
import type { MessageStore } from '../message-store.js';

const TOPICS = ['Orders', 'orders', 'ORDERS', '%RETRY%g', '%RETRY%G', 'eu|orders', 'con', 'NUL', 'Com1', 'dot.', '@orders'];

async function open(files: MemoryFileSystem, topics: readonly string[] = []): Promise<MessageStore> {
  const store = makeStore(files, { messageIndexEnable: false });
  await store.open();
  for (const topic of topics) expect(await store.append(messageDraft({ topic, body: Buffer.from(topic) }))).toMatchObject({ kind: 'ok' });
  await store.flush();
  return store;
}

async function bodiesOf(store: MessageStore, topic: string): Promise<string[]> {
  const { records } = await store.get({ topic, queueId: 0, queueOffset: 0, maxMessages: 32 });
  return decodeRecords(Buffer.concat([...records])).map(({ body }) => body.toString());
}

describe.each(['linux', 'macos', 'windows'])('the folders of topics on %s', (system) => {
  it('keep all topics apart, through a power cut and a restart', async () => {
    let files = new MemoryFileSystem(system);
    await open(files, TOPICS);
    files = files.crash('nothing', new SeededRandom(1));
    await (await open(files, TOPICS.toReversed())).close();
    expect(storeFindings('/store', files)).toEqual([]);
    const store = await open(files);
    for (const topic of TOPICS) expect(await bodiesOf(store, topic)).toEqual([topic, topic]);
    await store.close();
  });

  it.each([
    ['Orders', 'orders'],
    ['orders', 'Orders'],
  ])('delete %s and keep %s', async (deleted, kept) => {
    const files = new MemoryFileSystem(system);
    const first = await open(files, ['Orders', 'orders']);
    await first.deleteTopics([deleted]);
    await first.close();
    const store = await open(files, [kept, deleted]);
    expect([await bodiesOf(store, deleted), await bodiesOf(store, kept)]).toEqual([[deleted], [kept, kept]]);
    await store.close();
  });

  it("have Apache's names where the disk allows them", async () => {
    const files = new MemoryFileSystem(system);
    await (await open(files, ['Orders', 'orders', 'a|b'])).close();
    const names = system === 'linux' ? ['Orders', 'a|b', 'orders'] : ['@a+007cb', '@orders', 'Orders'];
    expect(files.listSync('/store/consumequeue')).toEqual(names);
  });

  it('refuse a message if the escaped name is too long', async () => {
    const store = await open(new MemoryFileSystem(system));
    const { kind } = await store.append(messageDraft({ topic: '|'.repeat(60) }));
    expect(kind).toBe(system === 'linux' ? 'ok' : 'message-illegal');
    await store.close();
  });
});
