import { TransactionFixture } from '../../../testing/transaction-fixture.js';
import { TRANS_CHECK_MAX_TIME_TOPIC, TRANS_HALF_TOPIC, TRANSACTION_GROUP } from '../../protocol/index.js';

const ROUND = 30_000;
const HOUR = 3_600_000;

describe('the checks of undecided transactions', () => {
  let fixture: TransactionFixture;
  const open = async (...args: Parameters<typeof TransactionFixture.open>) => (fixture = await TransactionFixture.open(...args));
  const rounds = (count: number) => fixture.clock.advance(count * ROUND);
  const asked = () => fixture.questions.map(({ transactionId }) => transactionId);
  const copiesOf = async (name: string) => (await fixture.messages(TRANS_HALF_TOPIC)).filter(({ body }) => body.toString() === name);
  const pausesOf = (times: readonly number[]) => times.slice(1).map((time, at) => time - (times[at] ?? 0));
  const askedAt = (name: string) =>
    fixture.questions.filter((one) => one.transactionId === name).map(({ message }) => message.storeTimestamp);

  afterEach(() => fixture.close());

  it('checks for three days with pauses that grow to an hour, and stops before the transaction log of Nest can no longer roll back', async () => {
    await open();
    fixture.connect('P', 'unknown');
    const { storeTimestamp } = await fixture.half('a');
    await fixture.clock.advance(71 * HOUR);
    expect(await fixture.messages(TRANS_CHECK_MAX_TIME_TOPIC)).toEqual([]);
    await fixture.clock.advance(5 * HOUR);
    expect(await fixture.messages(TRANS_CHECK_MAX_TIME_TOPIC)).toHaveLength(1);
    const pauses = pausesOf(askedAt('a'));
    expect(pauses.slice(0, 14)).toEqual(Array(14).fill(ROUND));
    expect(pauses).toEqual(pauses.toSorted((a, b) => a - b));
    expect(pauses.at(-1)).toBe(HOUR + ROUND);
    expect((askedAt('a').at(-1) ?? 0) - storeTimestamp).toBeGreaterThan(72 * HOUR);
    expect(await copiesOf('a')).toHaveLength(pauses.length + 2);
  });

  it('repeats an unanswered check in every round without a copy, and pauses again after an answer', async () => {
    await open();
    fixture.connect();
    await fixture.half('a', { properties: { TRANSACTION_CHECK_TIMES: '25' } });
    await rounds(15);
    const { length } = asked();
    await rounds(3);
    expect([asked().length - length, (await copiesOf('a')).length]).toEqual([3, 2]);
    for (const one of fixture.questions.splice(0)) await fixture.answer(one, 'unknown');
    await rounds(3);
    expect(asked()).toEqual([]);
  });

  it('leaves a group no more checks to answer than its producers hold, and sends the next one after each answer', async () => {
    await open();
    fixture.connect();
    fixture.connect('Q');
    await Promise.all(Array.from({ length: 1002 }, (_, at) => fixture.half(`t${at}`)));
    await fixture.half('other', { properties: { PGROUP: 'Q' } });
    await rounds(1);
    expect([asked().length, asked().at(-1)]).toEqual([1001, 'other']);
    for (const one of fixture.questions.splice(0).slice(0, 5)) await fixture.answer(one, 'commit');
    await fixture.clock.settle();
    expect(asked()).toEqual(['t1000', 't1001']);
  });

  it('does not let the pauses grow when transactionCheckMax is set', async () => {
    await open({ transactionCheckMax: 40 });
    fixture.connect('P', 'unknown');
    await fixture.half('a');
    await rounds(41);
    expect(pausesOf(askedAt('a'))).toEqual(Array(39).fill(ROUND));
    expect(await fixture.messages(TRANS_CHECK_MAX_TIME_TOPIC)).toHaveLength(1);
  });

  it('checks other transactions in every round during a long pause, and holds no record that is older than that pause', async () => {
    await open();
    fixture.connect('P', 'unknown');
    await fixture.half('old');
    await fixture.clock.advance(6 * HOUR);
    await fixture.half('new');
    await rounds(3);
    expect(pausesOf(askedAt('new'))).toEqual([ROUND, ROUND]);
    const first = (await fixture.messages(TRANS_HALF_TOPIC))[
      fixture.offsets.query({ group: TRANSACTION_GROUP, topic: TRANS_HALF_TOPIC, queueId: 0 })
    ];
    expect(fixture.clock.now() - (first?.storeTimestamp ?? 0)).toBeLessThanOrEqual(HOUR + 2 * ROUND);
  });

  it('keeps the pause of a half message that other transactions push along the queue, also over a restart', async () => {
    await open({}, { stayDistanceMax: 3 });
    fixture.connect('P', 'unknown');
    await fixture.half('a', { properties: { TRANSACTION_CHECK_TIMES: '25' } });
    const busyRounds = async (count: number) => {
      for (let round = 0; round < count; round += 1) {
        for (let at = 0; at < 4; at += 1) await fixture.end(await fixture.half('other'), 'rollback');
        await rounds(1);
      }
    };
    // The pause after 25 checks lasts 349 s.
    await busyRounds(10);
    expect(asked()).toEqual([]);
    expect(await copiesOf('a')).toHaveLength(11);
    fixture = await fixture.restarted();
    fixture.connect('P', 'unknown');
    await busyRounds(3);
    expect(asked()).toEqual(['a']);
    for (const one of fixture.questions) await fixture.answer(one, 'commit');
    expect(await fixture.visible()).toEqual(['a']);
  });

  it('does not copy paused half messages again and again because there are many of them', async () => {
    await open({}, { stayDistanceMax: 3 });
    fixture.connect('P', 'unknown');
    for (let at = 0; at < 10; at += 1) await fixture.half(`t${at}`, { properties: { TRANSACTION_CHECK_TIMES: '50' } });
    await rounds(2);
    const { length } = await fixture.messages(TRANS_HALF_TOPIC);
    await rounds(20);
    expect(await fixture.messages(TRANS_HALF_TOPIC)).toHaveLength(length);
  });

  it('reports transactions ten minutes after their first check was due, with or without a producer, until they end', async () => {
    await open();
    fixture.connect('P', 'unknown');
    const { storeTimestamp: sinceMs } = await fixture.half('a');
    await fixture.half('b');
    await fixture.half('nobody', { properties: { PGROUP: 'Q' } });
    await fixture.half('patient', { properties: { CHECK_IMMUNITY_TIME_IN_SECONDS: '3600' } });
    await rounds(20);
    expect(fixture.transactions.undecided).toEqual([]);
    await rounds(1);
    const ofNobody = { group: 'Q', topic: 'T', count: 1, sinceMs };
    expect(new Set(fixture.transactions.undecided)).toEqual(new Set([{ group: 'P', topic: 'T', count: 2, sinceMs }, ofNobody]));
    for (const one of fixture.questions.slice(-2)) await fixture.answer(one, 'commit');
    await rounds(1);
    expect(fixture.transactions.undecided).toEqual([ofNobody]);
  });
});
