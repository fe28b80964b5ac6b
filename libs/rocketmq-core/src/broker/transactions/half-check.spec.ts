import { jest } from '@jest/globals';
import { SeededRandom } from '../../../testing/seeded-random.js';
import { TransactionFixture, type Question } from '../../../testing/transaction-fixture.js';
import {
  PropertyName,
  TRANS_CHECK_MAX_TIME_TOPIC,
  TRANS_HALF_TOPIC,
  TRANS_OP_HALF_TOPIC,
  TRANSACTION_GROUP,
} from '../../protocol/index.js';
import type { QueueRead } from '../readers/queue-reader.js';

const SECOND = 1000;
const ROUND = 30 * SECOND;

const halfQueue = { group: TRANSACTION_GROUP, topic: TRANS_HALF_TOPIC, queueId: 0 };
const opQueue = { ...halfQueue, topic: TRANS_OP_HALF_TOPIC };

describe('the check of half messages', () => {
  let fixture: TransactionFixture;
  const open = async (...args: Parameters<typeof TransactionFixture.open>) => (fixture = await TransactionFixture.open(...args));
  const rounds = (count: number) => fixture.clock.advance(count * ROUND);
  const asked = () => fixture.questions.map(({ transactionId }) => transactionId);
  const question = (at: number): Question => fixture.questions[at] ?? fail(`there is no question ${at}`);
  const fail = (text: string): never => {
    throw new Error(text);
  };
  const readUpTo = (of: typeof halfQueue) => fixture.offsets.query(of);

  afterEach(() => fixture.close());

  it('does not ask about a half message younger than transactionTimeOut, and asks in the next round', async () => {
    await open();
    fixture.connect();
    await fixture.clock.advance(ROUND - 6 * SECOND);
    await fixture.half('a');
    // The half message is exactly transactionTimeOut old, so it waits for one more round.
    await fixture.clock.advance(6 * SECOND);
    expect(asked()).toEqual([]);
    expect(readUpTo(halfQueue)).toBe(0);
    await rounds(1);
    expect(asked()).toEqual(['a']);
  });

  it.each([-3_600_000, 3_600_000])(
    'measures the age of a transaction itself when the clock of its producer is off by %i ms',
    async (skewMs) => {
      await open({ transactionCheckInterval: SECOND });
      fixture.connect();
      const draft = { bornTimestamp: fixture.clock.now() + skewMs };
      await fixture.half('a', { draft });
      const immune = await fixture.half('b', { draft, properties: { CHECK_IMMUNITY_TIME_IN_SECONDS: '20' } });
      await fixture.clock.advance(6 * SECOND);
      expect(asked()).toEqual([]);
      await fixture.clock.advance(2 * SECOND);
      expect(asked()).toEqual(['a', 'a']);
      await fixture.end(immune, 'commit');
      expect(await fixture.visible()).toEqual(['b']);
    },
  );

  it('checks the transactions from before and after the clock is set back', async () => {
    await open();
    fixture.connect();
    fixture.clock.jump(3_600_000);
    await fixture.half('before');
    const running = await fixture.half('running');
    fixture.clock.jump(-3_600_000);
    await fixture.half('after');
    await rounds(1);
    expect(asked()).toEqual(['after']);
    await fixture.end(running, 'commit');
    await rounds(1);
    expect(new Set(asked())).toEqual(new Set(['before', 'after']));
    expect(await fixture.visible()).toEqual(['running']);
  });

  it('sends the producer the original message with the offsets of the newest copy', async () => {
    await open();
    fixture.connect();
    const { queueOffset } = await fixture.half('a');
    await rounds(1);
    const { message, ...place } = question(0);
    expect(message).toMatchObject({ topic: 'T', queueId: 2, queueOffset: queueOffset + 1, body: Buffer.from('a') });
    expect(message.properties.get(PropertyName.TRANSACTION_CHECK_TIMES)).toBe('1');
    expect(place.queueOffset).toBe(1);
    expect(await fixture.transactions.messageAt(place.physicalOffset)).toMatchObject({ topic: TRANS_HALF_TOPIC, queueOffset: 1 });
  });

  it('accepts an immunity time per message, shorter or longer than the default', async () => {
    await open({ transactionCheckInterval: SECOND });
    fixture.connect();
    await fixture.half('short', { properties: { CHECK_IMMUNITY_TIME_IN_SECONDS: '2' } });
    await fixture.half('long', { properties: { CHECK_IMMUNITY_TIME_IN_SECONDS: '20' } });
    await fixture.half('default', { properties: { CHECK_IMMUNITY_TIME_IN_SECONDS: 'nonsense' } });
    await fixture.clock.advance(2 * SECOND);
    expect(asked()).toEqual([]);
    await fixture.clock.advance(1 * SECOND);
    expect(asked()).toEqual(['short']);
    await fixture.clock.advance(4 * SECOND);
    expect(new Set(asked())).toEqual(new Set(['short', 'default']));
    await fixture.clock.advance(12 * SECOND);
    expect(asked()).not.toContain('long');
    await fixture.clock.advance(3 * SECOND);
    expect(asked()).toContain('long');
  });

  it('counts no checks during the immunity time, so that all checks of the limit take place', async () => {
    await open({ transactionCheckInterval: SECOND, transactionCheckMax: 3 });
    fixture.connect();
    await fixture.half('a', { properties: { CHECK_IMMUNITY_TIME_IN_SECONDS: '30' } });
    await fixture.clock.advance(29 * SECOND);
    expect(asked()).toEqual([]);
    await fixture.clock.advance(10 * SECOND);
    expect(asked()).toEqual(['a', 'a', 'a']);
    expect((await fixture.messages(TRANS_CHECK_MAX_TIME_TOPIC)).map(({ body }) => body.toString())).toEqual(['a']);
  });

  it('reads only the half messages that are due, however many wait for the end of their immunity time', async () => {
    await open({ flushDiskType: 'ASYNC_FLUSH' });
    fixture.connect();
    const draft = { body: Buffer.alloc(1000) };
    const properties = { CHECK_IMMUNITY_TIME_IN_SECONDS: '3600' };
    for (let at = 0; at < 500; at += 1) await fixture.half(`waiting-${at}`, { draft, properties });
    await rounds(1);
    const read = jest.spyOn(fixture.reader, 'read');
    for (let at = 0; at < 10; at += 1) {
      await fixture.half(`due-${at}`, { draft });
      await rounds(1);
      await fixture.answer(question(at), 'commit');
    }
    const reads = await Promise.all(read.mock.results.map(({ value }) => value as Promise<QueueRead>));
    const bytes = reads.flatMap(({ messages }) => messages).reduce((sum, { storeSize }) => sum + storeSize, 0);
    expect(asked()).toHaveLength(10);
    expect(reads.length / 10).toBeLessThan(6);
    expect(bytes / 10).toBeLessThan(5000);
    await fixture.clock.advance(3600 * SECOND - 10 * ROUND);
    expect(asked()).toHaveLength(510);
  });

  it.each<[string, () => unknown]>([
    ['is as old as the retention time', () => rounds(121)],
    ['lies in the future because the clock was set back', () => fixture.clock.jump(-3_600_000)],
    ['has too many others behind it', () => Promise.all(['b', 'c', 'd'].map((name) => fixture.half(name)))],
  ])('writes a half message again during its immunity time when it %s', async (_, change) => {
    await open({ fileReservedTime: 1 }, { stayDistanceMax: 3 });
    await fixture.half('a', { properties: { CHECK_IMMUNITY_TIME_IN_SECONDS: '86400' } });
    await rounds(2);
    await change();
    await rounds(1);
    expect((await fixture.messages(TRANS_HALF_TOPIC)).filter(({ body }) => body.toString() === 'a')).toHaveLength(2);
  });

  it('gives a half message up after transactionCheckMax checks', async () => {
    await open({ transactionCheckMax: 2 });
    fixture.connect();
    await fixture.half('a');
    await rounds(6);
    expect(asked()).toEqual(['a', 'a']);
    expect(await fixture.messages(TRANS_CHECK_MAX_TIME_TOPIC)).toHaveLength(1);
    expect(fixture.topics.find(TRANS_CHECK_MAX_TIME_TOPIC)).toMatchObject({ readQueueNums: 1, perm: 6 });
    expect(await fixture.visible()).toEqual([]);
    expect(fixture.transactions.counts.snapshot().counts.get('T')?.count).toBe(0);
    expect(readUpTo(halfQueue)).toBe(3);
    // The transaction was given up, so a late answer changes nothing.
    await expect(fixture.answer(question(1), 'commit')).rejects.toMatchObject({ code: 1 });
    expect(await fixture.visible()).toEqual([]);
  });

  it('waits for a producer without counting checks, and writes a half message again only when it is as old as the retention time', async () => {
    await open({ fileReservedTime: 2 });
    await fixture.half('a');
    await rounds(200);
    expect(await fixture.messages(TRANS_HALF_TOPIC)).toHaveLength(1);
    fixture.connect();
    await rounds(1);
    expect(asked()).toEqual(['a']);
    await fixture.half('b', { properties: { PGROUP: 'Q' } });
    await rounds(242);
    const copiesIn = async (topic: string) => (await fixture.messages(topic)).filter(({ body }) => body.toString() === 'b');
    expect(await copiesIn(TRANS_HALF_TOPIC)).toHaveLength(2);
    expect(await copiesIn(TRANS_CHECK_MAX_TIME_TOPIC)).toEqual([]);
  });

  it('asks once per round about half messages that follow one that has to stay', async () => {
    await open();
    fixture.connect();
    await fixture.half('nobody', { properties: { PGROUP: 'Q' } });
    await fixture.half('a');
    await fixture.half('b');
    await rounds(2);
    expect(asked().sort()).toEqual(['a', 'a', 'b', 'b']);
    expect(readUpTo(halfQueue)).toBe(0);
    fixture = await fixture.restarted();
    fixture.connect();
    await rounds(1);
    // The op messages contain the offsets of the old copies.
    expect(asked().sort()).toEqual(['a', 'b']);
    for (const one of fixture.questions) await fixture.answer(one, 'commit');
    await rounds(2);
    expect((await fixture.visible()).sort()).toEqual(['a', 'b']);
    expect(asked()).toHaveLength(2);
    fixture.connect('Q');
    await rounds(1);
    expect(asked()).toHaveLength(3);
    await fixture.end(question(2), 'rollback', { producerGroup: 'Q', fromTransactionCheck: true });
    await rounds(2);
    expect(readUpTo(halfQueue)).toBe((await fixture.messages(TRANS_HALF_TOPIC)).length);
    expect(readUpTo(opQueue)).toBe((await fixture.messages(TRANS_OP_HALF_TOPIC)).length);
  });

  it('moves past ended transactions, also after a restart', async () => {
    await open();
    const a = await fixture.half('a');
    const b = await fixture.half('b');
    await fixture.end(a, 'commit');
    await fixture.end(b, 'rollback');
    await fixture.clock.advance(3 * SECOND);
    fixture = await fixture.restarted();
    fixture.connect();
    await rounds(2);
    expect(asked()).toEqual([]);
    expect(readUpTo(halfQueue)).toBe(2);
    expect(readUpTo(opQueue)).toBe(1);
  });

  it('asks again about ended transactions whose op messages were lost in a crash', async () => {
    const { files } = await open({ transactionOpBatchInterval: 60 * SECOND });
    const a = await fixture.half('a');
    await fixture.end(a, 'rollback');
    const crashed = fixture;
    fixture = await TransactionFixture.open({}, { files: files.crash('everything', new SeededRandom(1)) });
    // The machine lost its memory, so the regular stop fails.
    await expect(crashed.close()).rejects.toMatchObject({ reason: 'io' });
    fixture.connect();
    await rounds(1);
    expect(asked()).toEqual(['a']);
    await fixture.answer(question(0), 'rollback');
    await rounds(1);
    expect(asked()).toEqual(['a']);
    expect(await fixture.visible()).toEqual([]);
  });

  it('distributes the checks among the producers of a group', async () => {
    await open();
    const busy = new Map<string, number>();
    for (const name of ['one', 'two']) {
      const peer = fixture.connect();
      Object.assign(peer, { oneway: () => Boolean(busy.set(name, (busy.get(name) ?? 0) + 1)) });
    }
    for (let i = 0; i < 10; i += 1) await fixture.half(`t${i}`);
    await rounds(1);
    expect([...busy.values()]).toEqual([5, 5]);
  });

  it('asks each producer in turn about a transaction that stays open', async () => {
    await open();
    const seen = [0, 1].map(() => {
      const ids: string[] = [];
      Object.assign(fixture.connect(), { oneway: (_: unknown, { msgId }: { msgId: string }) => ids.push(msgId) > 0 });
      return ids;
    });
    for (const name of ['a', 'b']) await fixture.half(name);
    await rounds(2);
    expect(seen.map((ids) => ids.sort().join())).toEqual(['a,b', 'a,b']);
  });

  it('asks another producer when a connection is full', async () => {
    await open();
    Object.assign(fixture.connect(), { oneway: () => false });
    fixture.connect();
    for (const name of ['a', 'b', 'c']) await fixture.half(name);
    await rounds(1);
    expect(asked()).toEqual(['a', 'b', 'c']);
  });

  it('gives up a half message that no transaction can end, and continues', async () => {
    await open();
    fixture.connect();
    const { queueOffset } = await fixture.half('broken');
    const broken = (await fixture.messages(TRANS_HALF_TOPIC))[queueOffset];
    await fixture.end({ queueOffset, physicalOffset: broken?.physicalOffset ?? 0 }, 'rollback');
    await fixture.writer.append({
      ...(broken ?? fail('nothing stored')),
      properties: 'PGROUP\u0001P\u0002REAL_QID\u0001x\u0002',
      waitForStore: true,
    });
    await fixture.half('good');
    await rounds(1);
    expect(asked()).toEqual(['good']);
    expect(await fixture.messages(TRANS_CHECK_MAX_TIME_TOPIC)).toHaveLength(1);
    expect(readUpTo(halfQueue)).toBe(3);
  });

  it('keeps half messages in their place when the store refuses their copies, and warns once a round', async () => {
    const lines: unknown[] = [];
    await open({}, { logger: { log: (...line) => void lines.push(line) } });
    fixture.connect();
    await fixture.half('a');
    await fixture.half('b');
    const append = fixture.writer.append.bind(fixture.writer);
    fixture.writer.append = () => Promise.resolve({ kind: 'not-writable', reason: 'full' });
    await rounds(3);
    expect(asked()).toEqual([]);
    expect(readUpTo(halfQueue)).toBe(0);
    expect(lines).toEqual(
      Array(3).fill(['warn', 'transaction checks are paused until the store accepts writes again', { reason: 'full' }]),
    );
    fixture.writer.append = append;
    await rounds(1);
    expect(asked()).toEqual(['a', 'b']);
  });

  it('keeps a half message when the store refuses to give it up', async () => {
    await open({ transactionCheckMax: 1 });
    fixture.connect();
    await fixture.half('a');
    await rounds(1);
    const append = fixture.writer.append.bind(fixture.writer);
    fixture.writer.append = () => Promise.reject(new Error('broken'));
    await rounds(2);
    fixture.writer.append = append;
    await rounds(1);
    expect(await fixture.messages(TRANS_CHECK_MAX_TIME_TOPIC)).toHaveLength(1);
  });

  it('does not ask when the producer ends the transaction while the copy is being written', async () => {
    await open();
    fixture.connect();
    const a = await fixture.half('a');
    const append = fixture.writer.append.bind(fixture.writer);
    fixture.writer.append = async (draft) => {
      fixture.writer.append = append;
      await fixture.end(a, 'commit');
      return append(draft);
    };
    await rounds(3);
    expect(asked()).toEqual([]);
    expect(await fixture.visible()).toEqual(['a']);
  });

  it('moves an offset only after the flush of the log, without asking a producer twice', async () => {
    await open({ flushDiskType: 'ASYNC_FLUSH', flushIntervalCommitLog: 50 * SECOND, transactionCheckMax: 1 });
    fixture.connect();
    await fixture.half('a');
    await rounds(1);
    expect(asked()).toEqual(['a']);
    expect(readUpTo(halfQueue)).toBe(-1);
    await fixture.clock.advance(20 * SECOND);
    expect(readUpTo(halfQueue)).toBe(-1);
    // The log is flushed after 50 s. The round at 60 s passes the first copy, and the round at 120 s the second, which was given up.
    await rounds(3);
    expect(asked()).toEqual(['a']);
    expect(readUpTo(halfQueue)).toBe(2);
  });

  it('skips no new message after a power failure left the offset beyond the end of the queue', async () => {
    await open();
    const a = await fixture.half('a');
    await fixture.end(a, 'rollback');
    for (const queue of [halfQueue, opQueue]) fixture.offsets.commit(queue, 77);
    fixture = await fixture.restarted();
    fixture.connect();
    const b = await fixture.half('b');
    await fixture.half('c');
    await fixture.end(b, 'commit');
    expect(await fixture.visible()).toEqual(['b']);
    await rounds(1);
    expect(asked()).toEqual(['c']);
    expect(readUpTo(halfQueue)).toBe(3);
  });

  it('accepts copies that Apache wrote during the immunity time, although the producer names the first one', async () => {
    await open();
    fixture.connect();
    const first = await fixture.half('a');
    const [half] = await fixture.messages(TRANS_HALF_TOPIC);
    const properties = `PGROUP\u0001P\u0002REAL_TOPIC\u0001T\u0002REAL_QID\u00012\u0002TRAN_PREPARED_QUEUE_OFFSET\u0001${first.queueOffset}\u0002`;
    await fixture.writer.append({ ...(half ?? fail('nothing stored')), properties, waitForStore: true });
    await fixture.end(first, 'commit');
    await fixture.clock.advance(4 * SECOND);
    fixture = await fixture.restarted();
    fixture.connect();
    await rounds(2);
    expect(asked()).toEqual([]);
    expect(await fixture.visible()).toEqual(['a']);
  });

  it('moves a half message that blocks the offset, and does not take its copy for ended after a restart', async () => {
    await open({ enabledAppendPropCRC: false }, { stayDistanceMax: 10 });
    const first = await fixture.half('nobody', { properties: { PGROUP: 'Q' } });
    for (let i = 0; i < 20; i += 1) await fixture.end(await fixture.half(`t${i}`), 'rollback');
    await rounds(2);
    const halves = await fixture.messages(TRANS_HALF_TOPIC);
    expect(halves).toHaveLength(22);
    expect(new Map(halves[21]?.properties)).toEqual(
      new Map(halves[0]?.properties).set('TRAN_FIRST_STORE_TIME', String(first.storeTimestamp)),
    );
    expect(readUpTo(halfQueue)).toBe(21);
    fixture = await fixture.restarted();
    fixture.connect('Q');
    await expect(fixture.end(first, 'commit', { producerGroup: 'Q' })).rejects.toMatchObject({ code: 1 });
    await rounds(2);
    expect(new Set(asked())).toEqual(new Set(['nobody']));
  });
});
