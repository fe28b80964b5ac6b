import { FakeClock } from '../../../testing/fake-clock.js';
import { MemoryFileSystem } from '../../../testing/memory-file-system.js';
import { makeStore, messageDraft } from '../../../testing/store-fixtures.js';
import { printProperties, PropertyName, SCHEDULE_TOPIC, type MessageExt } from '../../protocol/index.js';
import { silentLogger, type LogLevel } from '../../runtime/index.js';
import type { AppendOutcome, MessageDraft, MessageStore } from '../../store/index.js';
import { MessageWriter } from '../sending/message-writer.js';
import { QueueReader, type QueueReadRequest } from '../readers/queue-reader.js';
import { LevelLoop } from './level-loop.js';
import { levelRedirect } from './level-redirect.js';
import { LevelTable } from './level-table.js';

const delaysMs = [1000, 5000, 60_000];
const withDelay = (level: number, more: Record<string, string> = {}) =>
  printProperties(new Map(Object.entries({ [PropertyName.DELAY]: String(level), ...more })));

describe('delay levels', () => {
  let files: MemoryFileSystem;
  let clock: FakeClock;
  let store: MessageStore;
  let writer: MessageWriter;
  let levels: LevelTable;
  let loop: LevelLoop;
  let counted: string[];
  let logged: [LogLevel, string][];
  let readCount: number;
  let refuse: ((draft: MessageDraft) => AppendOutcome | undefined) | undefined;

  const newLoop = () => {
    const append = (draft: MessageDraft) => Promise.resolve(refuse?.(draft) ?? writer.append(draft));
    const stats = { countPut: (topic: string) => void counted.push(topic) };
    const logger = { log: (level: LogLevel, text: string) => void logged.push([level, text]) };
    const read = async (request: QueueReadRequest) => {
      const result = await new QueueReader(store, silentLogger).read(request);
      readCount += result.messages.length;
      return result;
    };
    const reader = { read };
    return new LevelLoop({ levels, delaysMs, store, reader, writer: { append }, stats, clock, logger });
  };

  beforeEach(async () => {
    files = new MemoryFileSystem();
    clock = new FakeClock();
    store = makeStore(files, { mappedFileSizeCommitLog: 1024 * 1024 }, { clock });
    await store.open();
    writer = new MessageWriter(store, [levelRedirect(delaysMs.length)]);
    levels = new LevelTable(() => clock.now());
    counted = [];
    logged = [];
    readCount = 0;
    refuse = undefined;
    loop = newLoop();
    loop.start();
  });
  afterEach(async () => {
    await loop.stop();
    await store.close();
  });

  const send = (body: string, level: number, more: Partial<MessageDraft> = {}) =>
    writer.write(messageDraft({ body: Buffer.from(body), properties: withDelay(level), ...more }));
  const messages = async (topic = 'TopicTest', queueId = 0): Promise<readonly MessageExt[]> =>
    (await new QueueReader(store, silentLogger).read({ topic, queueId, queueOffset: 0, maxMessages: 1000 })).messages;
  const delivered = async () => (await messages()).map((message) => message.body.toString());

  it('reads few messages for each one that it delivers, however many wait behind it', async () => {
    for (let at = 0; at < 300; at += 1) {
      await send(String(at), 3);
      await clock.advance(100);
    }
    await clock.advance(60_000);
    expect(await delivered()).toHaveLength(300);
    expect(readCount / 300).toBeLessThan(5);
  });

  it('delivers soon after the delay of the level, never before', async () => {
    await send('a', 1);
    await send('b', 2);
    await clock.advance(999);
    expect(await delivered()).toEqual([]);
    await clock.advance(101);
    expect(await delivered()).toEqual(['a']);
    await clock.advance(3899);
    expect(await delivered()).toEqual(['a']);
    await clock.advance(101);
    expect(await delivered()).toEqual(['a', 'b']);
    expect(counted).toEqual(['TopicTest', 'TopicTest']);
  });

  it('keeps the fields of the sender and the stored properties of the waiting message', async () => {
    const bornTimestamp = clock.now() - 5;
    await send('a', 1, { queueId: 2, bornTimestamp, reconsumeTimes: 2, flag: 9, properties: withDelay(1, { TAGS: 'x' }) });
    await clock.advance(1100);
    const [message] = await messages('TopicTest', 2);
    expect(message).toMatchObject({ queueId: 2, bornTimestamp, reconsumeTimes: 2, flag: 9 });
    expect(Object.fromEntries(message?.properties ?? [])).toEqual({ DELAY: '1', TAGS: 'x', REAL_TOPIC: 'TopicTest', REAL_QID: '2' });
  });

  it('stores a message in the queue of its level, or of the highest level', async () => {
    await send('a', 2);
    await send('b', 99);
    expect(await messages(SCHEDULE_TOPIC, 1)).toHaveLength(1);
    const [highest] = await messages(SCHEDULE_TOPIC, 2);
    expect(highest?.properties.get('DELAY')).toBe('3');
  });

  it('prefers a level over a delivery time, and removes the time', async () => {
    await send('a', 1, { properties: withDelay(1, { TIMER_DELAY_SEC: '9', TIMER_DELAY_MS: '9', TIMER_DELIVER_MS: '9' }) });
    const [message] = await messages(SCHEDULE_TOPIC, 0);
    expect([...(message?.properties.keys() ?? [])]).toEqual(['DELAY', 'REAL_TOPIC', 'REAL_QID']);
  });

  it.each(['0', '-1'])('stores a message of level %s without a delay', async (level) => {
    await writer.write(messageDraft({ properties: printProperties(new Map([['DELAY', level]])) }));
    expect(await messages()).toHaveLength(1);
  });

  it('refuses an invalid level', async () => {
    const outcome = await writer.write(messageDraft({ properties: printProperties(new Map([['DELAY', 'soon']])) }));
    expect(outcome).toMatchObject({ kind: 'message-illegal' });
  });

  it('continues at its offset after a restart, and delivers overdue messages at once and in order', async () => {
    await Promise.all(Array.from({ length: 3 }, (_, i) => send(`early ${i}`, 1)));
    await clock.advance(1100);
    await Promise.all(Array.from({ length: 700 }, (_, i) => send(String(i), 1)));
    await loop.stop();
    const saved = levels.snapshot();
    await clock.advance(3_600_000);
    levels = new LevelTable(() => clock.now());
    levels.restore(saved);
    loop = newLoop();
    loop.start();
    await clock.advance(100);
    expect((await delivered()).slice(3)).toEqual(Array.from({ length: 700 }, (_, i) => String(i)));
    expect(levels.offsetOf(1)).toBe(703);
  });

  it('repeats only messages that the store refused', async () => {
    let refusals = 3;
    refuse = (draft) => (draft.body.toString() === 'b' && refusals-- > 0 ? { kind: 'not-writable', reason: 'full' } : undefined);
    await Promise.all(['a', 'b', 'c'].map((body) => send(body, 1)));
    await clock.advance(1100);
    expect(await delivered()).toEqual(['a', 'c']);
    expect(levels.offsetOf(1)).toBe(1);
    await clock.advance(1000);
    expect(await delivered()).toEqual(['a', 'c', 'b']);
    expect(levels.offsetOf(1)).toBe(3);
  });

  it('skips a message that can never be stored', async () => {
    refuse = (draft) => (draft.body.toString() === 'a' ? { kind: 'message-illegal', reason: 'too long' } : undefined);
    await send('a', 1);
    await send('b', 1);
    await clock.advance(1100);
    expect(await delivered()).toEqual(['b']);
    expect(logged).toEqual([['error', 'failed to deliver a delayed message']]);
  });

  it.each([
    ['behind', 7],
    ['before', -1],
  ])('goes to the start of its queue from an offset %s it', async (_, wrong) => {
    await loop.stop();
    await Promise.all(['a', 'b', 'c'].map((body) => send(body, 3)));
    levels.moveTo(3, wrong);
    loop = newLoop();
    loop.start();
    expect(levels.offsetOf(3)).toBe(0);
    expect(logged).toHaveLength(1);
  });

  it('is never early and never stops when the wall clock is set back', async () => {
    await send('a', 2);
    await send('b', 2);
    clock.jump(-7_200_000);
    await clock.advance(4950);
    expect(await delivered()).toEqual([]);
    await clock.advance(200);
    expect(await delivered()).toEqual(['a', 'b']);
  });

  it('is not early when the wall clock is set back again', async () => {
    await send('a', 2);
    clock.jump(-7_200_000);
    await clock.advance(5200);
    expect(await delivered()).toEqual(['a']);
    await send('b', 2);
    clock.jump(-100);
    await clock.advance(4950);
    expect(await delivered()).toEqual(['a']);
    await clock.advance(200);
    expect(await delivered()).toEqual(['a', 'b']);
  });

  it('does not stop when the wall clock is set back after the level has read its first message', async () => {
    await send('a', 2);
    await clock.advance(1000);
    clock.jump(-7_200_000);
    await clock.advance(3950);
    expect(await delivered()).toEqual([]);
    await clock.advance(1250);
    expect(await delivered()).toEqual(['a']);
  });

  it('delivers messages that become due when the wall clock is set forward', async () => {
    await send('a', 3);
    clock.jump(60_000);
    await clock.advance(100);
    expect(await delivered()).toEqual(['a']);
  });
});

describe('LevelTable', () => {
  it('changes its version every 200 offsets', () => {
    const table = new LevelTable(() => 5);
    for (let i = 1; i <= 200; i++) table.moveTo(1, i);
    expect(table.snapshot()).toEqual({ dataVersion: { stateVersion: 0, timestamp: 5, counter: 1 }, offsets: new Map([[1, 200]]) });
    table.moveTo(1, 200);
    expect(table.changes).toBe(200);
  });
});
