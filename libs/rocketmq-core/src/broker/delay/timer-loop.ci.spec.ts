import { FakeClock } from '../../../testing/fake-clock.js';
import { crashPolicies } from '../../../testing/memory-file-system.js';
import { SeededRandom } from '../../../testing/seeded-random.js';
import { SlowReadFileSystem } from '../../../testing/slow-read-file-system.js';
import { NOW, TimerBed } from '../../../testing/timer-bed.js';
import { PropertyName, TIMER_TOPIC } from '../../protocol/index.js';
import { seed, sizes } from '../../../test/kit/sizes.js';

describe('the timer', () => {
  let bed: TimerBed;
  beforeEach(async () => {
    bed = await new TimerBed().open();
  });
  afterEach(() => bed.close());

  it.each([
    ['TIMER_DELAY_SEC', '3', 3000],
    ['TIMER_DELAY_MS', '2500', 2500],
    ['TIMER_DELAY_MS', '2999', 2999],
    ['TIMER_DELIVER_MS', String(NOW + 4000), 4000],
    ['TIMER_DELIVER_MS', String(NOW + 4001), 4001],
  ])('delivers %s=%s not before %d ms and at most a tick later', async (name, value, dueMs) => {
    await bed.send('a', { [name]: value });
    await bed.clock.advance(dueMs - 1);
    expect(await bed.delivered()).toEqual([]);
    await bed.clock.advance(1000 + 100);
    expect(await bed.delivered()).toEqual(['a']);
  });

  it('lets new messages wait after it has taken over from a master whose clock was ahead', async () => {
    await bed.loop.follow({ readTimeMs: NOW + 8 * 3_600_000, queueOffset: 0 });
    await bed.send('a', { TIMER_DELAY_SEC: '3' });
    await bed.clock.advance(2900);
    expect(await bed.delivered()).toEqual([]);
    await bed.clock.advance(1200);
    expect(await bed.delivered()).toEqual(['a']);
  });

  it('delivers on the tick for whole seconds', async () => {
    await bed.send('a', { TIMER_DELAY_SEC: '3' });
    await bed.clock.advance(3060);
    expect(await bed.delivered()).toEqual(['a']);
  });

  it('prefers a delay in seconds, then one in milliseconds, then a delivery time', async () => {
    await bed.send('a', { TIMER_DELIVER_MS: String(NOW + 1000), TIMER_DELAY_MS: '5000', TIMER_DELAY_SEC: '3' });
    await bed.clock.advance(3060);
    expect(await bed.delivered()).toEqual(['a']);
  });

  it('adds the times of the wait to the properties and keeps the others', async () => {
    await bed.send('a', { TIMER_DELAY_SEC: '2', TAGS: 'x' });
    const [waiting] = await bed.messages(TIMER_TOPIC);
    expect(Object.fromEntries(waiting?.properties ?? [])).toEqual({
      UNIQ_KEY: 'a',
      TIMER_DELAY_SEC: '2',
      TAGS: 'x',
      TIMER_OUT_MS: String(NOW + 1000),
      REAL_TOPIC: 'TopicTest',
      REAL_QID: '0',
    });
    await bed.clock.advance(2100);
    const [message] = await bed.messages();
    expect(message?.properties.get(PropertyName.TIMER_ENQUEUE_MS)).toBe(String(NOW));
    expect(Number(message?.properties.get(PropertyName.TIMER_DEQUEUE_MS))).toBeGreaterThanOrEqual(NOW + 2000);
    expect(message?.properties.get(PropertyName.REAL_TOPIC)).toBe('TopicTest');
  });

  it('stores an overdue message as an ordinary one', async () => {
    await bed.send('a', { TIMER_DELIVER_MS: String(NOW) });
    expect(await bed.delivered()).toEqual(['a']);
    expect(await bed.messages(TIMER_TOPIC)).toEqual([]);
  });

  it.each([
    [{ TIMER_DELAY_SEC: '3601' }, /should not be bigger than the max delay 3600000ms/],
    [{ TIMER_DELAY_MS: 'soon' }, /timer message illegal/],
    [{ TIMER_DELIVER_MS: '99999999999999999999' }, /timer message illegal/],
    [{ TIMER_DELIVER_MS: String(NOW - 1), TIMER_DEL_UNIQKEY: 'x' }, /if set del msg/],
  ])('refuses %j', async (properties, reason) => {
    expect(await bed.send('a', properties)).toMatchObject({ kind: 'message-illegal', reason: expect.stringMatching(reason) as string });
  });

  it('recalls a message for keys of all releases', async () => {
    const time = String(NOW + 5000);
    for (const body of ['a', 'b', 'c']) await bed.send(body, { TIMER_DELIVER_MS: time });
    expect(bed.counts.countOf('TopicTest')).toBe(0);
    await bed.clock.advance(100);
    expect(bed.counts.countOf('TopicTest')).toBe(3);
    await bed.send('r1', { TIMER_DELIVER_MS: time, TIMER_DEL_UNIQKEY: 'a' });
    await bed.send('r2', { TIMER_DELIVER_MS: time, TIMER_DEL_UNIQKEY: 'TopicTest+c' });
    await bed.clock.advance(100);
    expect(bed.counts.countOf('TopicTest')).toBe(1);
    await bed.clock.advance(5000);
    expect(await bed.delivered()).toEqual(['b']);
    expect(bed.counts.countOf('TopicTest')).toBe(0);
  });

  it.each([
    ['a message that waits', 1100],
    ['a message that came in the same moment', 0],
  ])('recalls %s although the broker was down at its delivery time', async (_, betweenMs) => {
    await bed.send('a', { TIMER_DELAY_SEC: '3' });
    await bed.send('b', { TIMER_DELAY_SEC: '3' });
    await bed.clock.advance(betweenMs);
    await bed.send('recall', { TIMER_DELIVER_MS: String(NOW + 2001), TIMER_DEL_UNIQKEY: 'a' });
    bed = await bed.killed();
    await bed.close();
    await bed.clock.advance(10_000);
    bed = await new TimerBed(bed).open();
    await bed.clock.advance(1100);
    expect(await bed.delivered()).toEqual(['b']);
  });

  it('loses no message after a stop of one revolution of the wheel, when a new message needs its slot', async () => {
    await bed.send('old', { TIMER_DELAY_SEC: '100' });
    await bed.clock.advance(1100);
    await bed.close();
    bed.clock.skip(8_000_000);
    bed = await new TimerBed(bed).open();
    await bed.send('new', { TIMER_DELIVER_MS: String(NOW + 8_100_000) });
    await bed.clock.advance(101_000);
    expect(await bed.delivered()).toEqual(['old', 'new']);
  });

  describe('that was down when a message had to roll and when it was due', () => {
    async function recallAndRestart(properties: Record<string, string>, flushDiskType: 'ASYNC_FLUSH' | 'SYNC_FLUSH') {
      for (const body of ['a', 'b']) await bed.send(body, { TIMER_DELAY_SEC: '600' });
      await bed.clock.advance(200_000);
      await bed.send('recall', { TIMER_DELIVER_MS: String(NOW + 599_001), TIMER_DEL_UNIQKEY: 'a', ...properties });
      await bed.close();
      await bed.clock.advance(500_000);
      bed = await new TimerBed(bed, { flushDiskType }).open();
      await bed.pass(100);
    }

    it.each(['ASYNC_FLUSH', 'SYNC_FLUSH'] as const)('recalls it with %s', async (flushDiskType) => {
      await recallAndRestart({}, flushDiskType);
      expect(await bed.delivered()).toEqual(['b']);
    });

    it('writes no copy of a recalled message, which a replica that has passed the recall would deliver', async () => {
      await recallAndRestart({ UNIQ_KEY: 'a' }, 'ASYNC_FLUSH');
      expect((await bed.messages(TIMER_TOPIC)).map(({ body }) => body.toString())).toEqual(['a', 'b', 'recall', 'b']);
      expect(await bed.delivered()).toEqual(['b']);
      expect(bed.counts.countOf('TopicTest')).toBe(0);
    });

    it('delivers it when the recall is for another time', async () => {
      await recallAndRestart({ UNIQ_KEY: 'a', TIMER_DELIVER_MS: String(NOW + 650_001) }, 'ASYNC_FLUSH');
      expect(await bed.delivered()).toEqual(['a', 'b']);
    });
  });

  describe('of a replica', () => {
    const sendRecall = () => void bed.send('recall', { TIMER_DELIVER_MS: String(NOW + 2001), TIMER_DEL_UNIQKEY: 'a' });
    const deliveredOnceConfirmed = async () => {
      bed.store.confirm(Infinity);
      await bed.pass(200);
      return bed.delivered();
    };

    beforeEach(async () => {
      await bed.close();
      bed = await new TimerBed(undefined, { role: 'elected-master' }).open();
      bed.store.confirm(0);
      for (const body of ['a', 'b']) void bed.send(body, { TIMER_DELAY_SEC: '3' });
      await bed.clock.advance(1);
    });

    it('waits for a recall that came in time, but is confirmed late', async () => {
      bed.store.confirm(bed.store.maxPhysicalOffset);
      await bed.clock.advance(1100);
      sendRecall();
      await bed.clock.advance(5000);
      expect(await deliveredOnceConfirmed()).toEqual(['b']);
    });

    it('does not count ticks as delivered whose messages it hides as a slave', async () => {
      sendRecall();
      await bed.clock.advance(1);
      await bed.close();
      // The creation of the timer files was interrupted, so they have no delivery time.
      bed.disk.openSync('/store/timerwheel', 'create').closeSync();
      await bed.clock.advance(5000);
      await (await new TimerBed(bed, { role: 'elected-slave' }).open()).close();
      bed = await new TimerBed(bed, { role: 'elected-master' }).open();
      expect(await deliveredOnceConfirmed()).toEqual(['b']);
    });
  });

  it('delivers overdue messages at once after a restart, each once and in order', async () => {
    const bodies = Array.from({ length: 1500 }, (_, i) => String(i));
    await Promise.all(bodies.map((body) => bed.send(body, { TIMER_DELAY_SEC: '2' })));
    await bed.clock.advance(200);
    bed = await bed.restarted();
    await bed.clock.advance(500);
    expect(await bed.delivered()).toEqual([]);
    await bed.close();
    await bed.clock.advance(1_000_000);
    bed = await new TimerBed(bed).open();
    await bed.pass(100);
    expect(await bed.delivered()).toEqual(bodies);
    bed = await bed.restarted();
    await bed.clock.advance(2000);
    expect(await bed.delivered()).toHaveLength(1500);
  });

  it('continues in the middle of a tick after each of two crashes, and delivers each message once', async () => {
    const bodies = Array.from({ length: 700 }, (_, i) => String(i));
    await Promise.all(bodies.map((body) => bed.send(body, { TIMER_DELAY_SEC: '2' })));
    await bed.send('not 600', { TIMER_DELAY_SEC: '2', TIMER_DEL_UNIQKEY: '600' });
    for (const count of [256, 512]) {
      bed.refuse = ({ body }) => (Number(String(body)) < count ? undefined : { kind: 'not-writable', reason: 'full' });
      for (let i = 0; i < 10; i += 1) await bed.clock.advance(500).then(() => bed.pass(10));
      expect(await bed.delivered()).toHaveLength(count);
      bed = await bed.killed();
    }
    await bed.pass(200);
    expect(await bed.delivered()).toEqual(bodies.filter((body) => body !== '600'));
  });

  it('continues in the middle of a tick of rolls after a crash, and delivers each message once', async () => {
    await bed.close();
    bed = await new TimerBed(undefined, { rollWindowSlots: 6 }).open();
    const passSeconds = async (seconds: number) => {
      for (let i = 0; i < 2 * seconds; i += 1) await bed.clock.advance(490).then(() => bed.pass(10));
    };
    const bodies = Array.from({ length: 300 }, (_, i) => String(i));
    await Promise.all(bodies.map((body) => bed.send(body, { TIMER_DELAY_SEC: '12' })));
    await bed.send('not 7', { TIMER_DELAY_SEC: '12', TIMER_DEL_UNIQKEY: '7' });
    bed.refuse = ({ body }) => (Number(String(body)) < 256 ? undefined : { kind: 'not-writable', reason: 'full' });
    await passSeconds(10);
    expect(await bed.messages(TIMER_TOPIC)).toHaveLength(301 + 256);
    bed = await bed.killed();
    for (let i = 0; i < 100 && bed.loop.progress.readTimeMs <= NOW + 12_000; i += 1) await passSeconds(1);
    expect(await bed.delivered()).toEqual(bodies.filter((body) => body !== '7'));
  });

  it('continues in the middle of a tick after a clean stop, delivers each message once, and recalled ones never', async () => {
    const bodies = Array.from({ length: 1500 }, (_, i) => String(i));
    const time = String(NOW + 3000);
    for (const body of bodies) await bed.send(body, { TIMER_DELIVER_MS: time });
    for (const body of ['1', '1400']) await bed.send(`not ${body}`, { TIMER_DELIVER_MS: time, TIMER_DEL_UNIQKEY: body });
    await bed.clock.advance(200);
    let stopped: Promise<void> | undefined;
    let deliveries = 0;
    bed.refuse = ({ topic }) => {
      deliveries += Number(topic === 'TopicTest');
      if (deliveries === 600) stopped = bed.close();
      return undefined;
    };
    await bed.clock.advance(3000);
    await stopped;
    expect(deliveries).toBeGreaterThanOrEqual(600);
    expect(deliveries).toBeLessThan(1400);
    bed = await new TimerBed(bed).open();
    await bed.pass(100);
    expect(await bed.delivered()).toEqual(bodies.filter((body) => body !== '1' && body !== '1400'));
    bed = await bed.restarted();
    await bed.clock.advance(2000);
    expect(await bed.delivered()).toHaveLength(1498);
  });

  it('reads little from the disk for each message that it delivers, however many wait between them', async () => {
    await bed.close();
    const disk = new SlowReadFileSystem();
    bed = await new TimerBed({ disk, clock: new FakeClock(NOW) }).open();
    for (let at = 0; at < 2000; at += 1) {
      const delaySec = at % 100 === 0 ? 5 + at / 100 : 100 + (at % 300);
      await bed.send(String(at).padEnd(500, '.'), { UNIQ_KEY: String(at), TIMER_DELAY_SEC: String(delaySec) });
    }
    await bed.clock.advance(1100);
    bed = await bed.restarted();
    disk.begun.length = 0;
    const syncReads: typeof disk.begun = [];
    disk.onReadSync = (path, position, length) => void syncReads.push({ path, position, length });
    for (let second = 0; second < 30; second += 1) await bed.clock.advance(990).then(() => bed.pass(10));
    const reads = [...syncReads, ...disk.begun];
    const bytesIn = (folder: string) => reads.reduce((sum, { path, length }) => sum + (path.includes(folder) ? length : 0), 0);
    expect(await bed.delivered()).toHaveLength(20);
    expect(reads.length / 20).toBeLessThan(10);
    expect(bytesIn('/commitlog/') / 20).toBeLessThan(1000);
    // The timer log is read in blocks of 16 KiB.
    expect(bytesIn('/store/') / 20).toBeLessThan(20_000);
  });

  it('reads old messages in the background', async () => {
    await bed.close();
    const disk = new SlowReadFileSystem();
    bed = await new TimerBed({ disk, clock: new FakeClock(NOW) }).open();
    const time = String(NOW + 5000);
    for (const body of ['a', 'b', 'c']) await bed.send(body, { TIMER_DELIVER_MS: time });
    await bed.send('recall', { TIMER_DELIVER_MS: time, TIMER_DEL_UNIQKEY: 'b' });
    await bed.clock.advance(1100);
    bed = await bed.restarted();
    disk.onReadSync = (path) => {
      if (/\/(commitlog|timerlog)\//.test(path)) throw new Error(`${path} was read synchronously`);
    };
    await bed.clock.advance(3800);
    const letGo = disk.holdReads();
    await bed.pass(1000);
    // The newer message is delivered after them, although it needs no read from the disk.
    await bed.send('d', { TIMER_DELAY_SEC: '1' });
    await bed.pass(2000);
    letGo();
    await bed.pass(1000);
    disk.onReadSync = undefined;
    expect(await bed.delivered()).toEqual(['a', 'c', 'd']);
  });

  it('loses nothing when the machine stops during a clean stop in the middle of a tick', async () => {
    const bodies = Array.from({ length: 300 }, (_, i) => String(i));
    const step = sizes.timerStopCutsOneIn;
    let operation = seed % step;
    for (let isCut = true; isCut; operation += step) {
      const cut = await new TimerBed().open();
      await Promise.all(bodies.map((body) => cut.send(body, { TIMER_DELAY_SEC: '2' })));
      let stopped: Promise<void> | undefined;
      isCut = false;
      cut.refuse = ({ topic }) => {
        if (topic !== 'TopicTest' || stopped !== undefined) return undefined;
        const last = cut.disk.operationCount + operation;
        cut.disk.fault = ({ index }) => {
          isCut ||= index === last;
          if (index === last) cut.disk.halt();
          return undefined;
        };
        stopped = cut.loop.stop();
        return undefined;
      };
      await cut.clock.advance(2500);
      await stopped?.catch(() => undefined);
      cut.disk.fault = undefined;
      const disk = cut.disk.crash(
        crashPolicies[(seed + Math.floor(operation / step)) % crashPolicies.length] ?? 'nothing',
        new SeededRandom(operation),
      );
      await cut.store.close().catch(() => undefined);
      const next = await new TimerBed({ disk, clock: cut.clock }).open();
      await next.clock.advance(3000);
      expect(new Set(await next.delivered())).toEqual(new Set(bodies));
      await next.close();
    }
    expect(operation).toBeGreaterThan(Math.max(8, step + (seed % step)));
  });

  it('loses nothing when the process is killed, and delivers nothing before its time', async () => {
    await bed.send('a', { TIMER_DELAY_SEC: '2' });
    await bed.clock.advance(1100);
    await bed.send('b', { TIMER_DELAY_SEC: '2' });
    bed = await bed.killed();
    await bed.send('c', { TIMER_DELAY_SEC: '3' });
    await bed.clock.advance(1000);
    expect(await bed.delivered()).toEqual(['a']);
    bed = await bed.killed();
    await bed.clock.advance(3100);
    // Messages delivered since the last flush may be delivered again.
    expect(new Set(await bed.delivered())).toEqual(new Set(['a', 'b', 'c']));
  });

  it('delivers each message once although its delay exceeds the wheel', async () => {
    await bed.close();
    bed = await new TimerBed(undefined, { rollWindowSlots: 10 }).open();
    await bed.send('a', { TIMER_DELAY_SEC: '35' });
    await bed.clock.advance(34_999);
    expect(await bed.delivered()).toEqual([]);
    await bed.clock.advance(1101);
    expect(await bed.delivered()).toEqual(['a']);
    const [message] = await bed.messages();
    expect(message?.properties.get(PropertyName.TIMER_ROLL_TIMES)).toBe('3');
    expect(bed.counts.countOf('TopicTest')).toBe(0);
  });

  it('repeats only messages that the store refused', async () => {
    let refusals = 5;
    bed.refuse = ({ body }) => (body.toString() === 'b' && refusals-- > 0 ? { kind: 'not-writable', reason: 'full' } : undefined);
    for (const body of ['a', 'b', 'c']) await bed.send(body, { TIMER_DELAY_SEC: '1' });
    await bed.clock.advance(1100);
    expect(await bed.delivered()).toEqual(['a', 'c']);
    await bed.clock.advance(1000);
    expect(await bed.delivered()).toEqual(['a', 'c', 'b']);
  });

  it('counts a recalled message once although the store refuses its batch', async () => {
    let refusals = 5;
    bed.refuse = ({ body }) => (body.toString() === 'b' && refusals-- > 0 ? { kind: 'not-writable', reason: 'full' } : undefined);
    for (const body of ['a', 'b']) await bed.send(body, { TIMER_DELIVER_MS: String(NOW + 1000) });
    await bed.send('later', { TIMER_DELAY_SEC: '60' });
    await bed.send('recall', { TIMER_DELIVER_MS: String(NOW + 1000), TIMER_DEL_UNIQKEY: 'a' });
    await bed.clock.advance(3000);
    expect([await bed.delivered(), bed.counts.countOf('TopicTest')]).toEqual([['b'], 1]);
  });

  it('refuses messages above the limit of a tick', async () => {
    await bed.close();
    bed = await new TimerBed(undefined, { timerCongestNumEachSlot: 10 }).open();
    for (let i = 0; i < 11; i++) {
      expect(await bed.send(`m${i}`, { TIMER_DELIVER_MS: String(NOW + 9000) })).toMatchObject({ kind: 'ok' });
      await bed.clock.advance(100);
    }
    let refused = 0;
    for (let i = 0; i < 60; i++) {
      const { kind } = await bed.send(`n${i}`, { TIMER_DELIVER_MS: String(NOW + 9000) });
      if (kind === 'timer-refused') refused += 1;
      await bed.clock.advance(60);
    }
    expect(refused).toBeGreaterThanOrEqual(51);
    expect(await bed.send('o', { TIMER_DELIVER_MS: String(NOW + 20_000) })).toMatchObject({ kind: 'ok' });
  });

  it('refuses all messages when it is off', async () => {
    const off = await new TimerBed(undefined, { timerWheelEnable: false }).open();
    expect(await off.send('a', { TIMER_DELAY_SEC: '3' })).toEqual({
      kind: 'timer-refused',
      reason: 'accurate timer message is not enabled, timerWheelEnable is false',
    });
    await off.close();
  });

  it('continues with the remaining messages of a damaged commit log', async () => {
    await bed.send('a', { TIMER_DELAY_SEC: '2' });
    await bed.clock.advance(1500);
    const [message] = await bed.messages(TIMER_TOPIC);
    await bed.close();
    const log = bed.disk.openSync('/store/commitlog/00000000000000000000', 'write');
    log.writeSync(Buffer.alloc(message?.storeSize ?? 0), message?.physicalOffset ?? 0);
    bed.disk.openSync('/store/abort', 'create');
    bed = await new TimerBed(bed).open();
    await bed.send('b', { TIMER_DELAY_SEC: '2' });
    await bed.clock.advance(3100);
    expect(await bed.delivered()).toEqual(['b']);
  });
});
