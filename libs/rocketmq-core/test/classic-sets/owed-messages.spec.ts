import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as protocol from '../../src/protocol/index.js';
import { decodeTimerCheckpoint } from '../../src/store/index.js';
import { PLAIN_POP } from '../../testing/popped.js';
import { ClassicSet, settled, type Member } from './classic-set.js';

const HOUR_MS = 3_600_000;
const PREPARED = protocol.SysFlag.TRANSACTION_PREPARED;
const KEPT = 'an expired commit log file and all later files are being retained';
const LOST = 'undelivered messages were lost';

/** The messages that a broker owes for at least an hour. */
const kinds = [
  ['timer message', { TIMER_DELAY_SEC: '3600' }, 0],
  ['message with a delay level', { DELAY: '1' }, 0],
  ['open transaction', { TRAN_MSG: 'true', PGROUP: 'P' }, PREPARED],
] as const;

describe('retention of messages that the broker owes', () => {
  let set: ClassicSet;
  let master: Member;

  beforeEach(async () => {
    set = await ClassicSet.start({
      fileReservedTime: 0,
      deleteWhen: '',
      cleanResourceInterval: 100,
      flushConsumeQueueThoroughInterval: 100,
      flushIntervalConsumeQueue: 100,
      flushIntervalCommitLog: 20,
      transactionCheckInterval: 100,
      transactionOpBatchInterval: 10,
      messageDelayLevel: '1h 365d',
      timerRollWindowSlot: 2 * 3600,
      timerMaxDelaySec: 400 * 24 * 3600,
    });
    set.timerWheelSlots = 10_000;
    master = await set.add('ASYNC_MASTER');
  });
  afterEach(() => set.close());

  async function send(body: string, properties: Record<string, string>, sysFlag = 0): Promise<void> {
    const text = protocol.printProperties(new Map(Object.entries({ UNIQ_KEY: `id of ${body}`, ...properties })));
    expect((await master.caller.send('T', body, { sysFlag, bornTimestamp: set.clock.now(), properties: text })).code).toBe(0);
  }

  /** Begins a new file of the log. */
  async function fill(): Promise<void> {
    for (let i = 0; i < 2; i += 1) expect((await master.caller.send('Traffic', 'x'.repeat(40_000))).code).toBe(0);
  }

  const firstOffset = ({ root }: Member) => Math.min(...readdirSync(join(root, 'commitlog')).map(Number));
  const logged = ({ logs }: Member, text: string) => logs.filter((line) => line.startsWith(text));
  const expireUntil = (member: Member, assertions: () => unknown) =>
    settled(async () => {
      await member.caller.call(protocol.DeleteExpiredCommitlog, {});
      await assertions();
    });
  const keeps = (member: Member) => expireUntil(member, () => expect(logged(member, KEPT)).not.toEqual([]));
  const deletesFirstFile = (member: Member) => expireUntil(member, () => expect(firstOffset(member)).toBeGreaterThan(0));
  const delivers = (member: Member, ...bodies: string[]) => settled(async () => expect((await member.bodies('T')).sort()).toEqual(bodies));

  it.each(kinds)('keeps the file of one %s on master and slave, until it is delivered', async (kind, properties, sysFlag) => {
    const slave = await set.addSlave(master);
    await send('a', properties, sysFlag);
    await fill();
    for (const member of [master, slave]) {
      await keeps(member);
      expect(logged(member, KEPT)).toEqual([expect.stringContaining(`"kind":"${kind}","topic":"T","messageId":"id of a"`)]);
      expect(firstOffset(member)).toBe(0);
    }
    set.clock.aheadMs = HOUR_MS;
    await master.connectProducer();
    for (const member of [master, slave]) {
      await delivers(member, 'a');
      await deletesFirstFile(member);
    }
  });

  it('keeps the file of a timer message that a slave with a shorter window has filed again, after newer ones', async () => {
    const config = { timerRollWindowSlot: 3600 };
    const slave = await set.addSlave(master, config);
    const follows = (queueOffset: number, nowMs = set.clock.now()) =>
      settled(async () => {
        const timer = decodeTimerCheckpoint((await slave.caller.call(protocol.GetTimerCheckPoint, {})).body ?? Buffer.alloc(0));
        expect([timer.queueOffset, timer.readTimeMs > nowMs - 2000]).toEqual([queueOffset, true]);
      });
    await send('a', { TIMER_DELAY_SEC: '36000' });
    await fill();
    set.clock.aheadMs = 0.9 * HOUR_MS;
    await send('b', { TIMER_DELAY_SEC: '3000' });
    await follows(2);
    set.clock.aheadMs = 1.1 * HOUR_MS;
    await follows(2);
    await slave.caller.call(protocol.DeleteExpiredCommitlog, {});
    slave.logs.length = 0;
    await slave.runAs('SLAVE', config);
    await keeps(slave);
    expect(firstOffset(slave)).toBe(0);
  });

  it('keeps the file of a popped message while it is invisible, also without keepUnconsumedMessages', async () => {
    await master.runAs('ASYNC_MASTER', { keepUnconsumedMessages: false });
    await send('a', {});
    await master.caller.call(protocol.PopMessage, { ...PLAIN_POP, consumerGroup: 'G', topic: 'T', invisibleTime: 2000 });
    await fill();
    await keeps(master);
    await deletesFirstFile(master);
    expect(await master.bodies('%RETRY%G_T')).toEqual(['a']);
  });

  it("keeps the file of a message that one of Apache's checkpoints names, on master and slave, until its retry is stored", async () => {
    const slave = await set.addSlave(master);
    await send('a', {});
    await fill();
    const checkpoint = JSON.stringify({ c: 'G', t: 'T', q: 0, so: 0, n: 1, pt: set.clock.now(), it: HOUR_MS });
    const properties = protocol.printProperties(new Map(Object.entries({ TAGS: 'ck', TIMER_DELAY_SEC: '3599' })));
    expect((await master.caller.send('rmq_sys_REVIVE_LOG_C', checkpoint, { properties })).code).toBe(0);
    await settled(() => expect(slave.replication?.maxOffset).toBe(master.replication?.maxOffset));
    for (const member of [master, slave]) {
      await keeps(member);
      expect(logged(member, KEPT)).toEqual([expect.stringContaining('"kind":"message in flight","topic":"T","messageId":"id of a"')]);
    }
    set.clock.aheadMs = HOUR_MS;
    for (const member of [master, slave]) {
      await deletesFirstFile(member);
      await settled(async () => expect(await member.bodies('%RETRY%G_T')).toEqual(['a']));
    }
  });

  it('lets a slave deliver them that becomes the master after a month', async () => {
    const slave = await set.addSlave(master);
    for (const [kind, properties, sysFlag] of kinds) await send(kind, properties, sysFlag);
    await fill();
    await keeps(slave);
    await settled(async () => expect((await slave.caller.pull('T', 0)).code).toBe(protocol.ResponseCode.PULL_NOT_FOUND));
    await Promise.all([master.stop(), slave.stop()]);
    set.clock.aheadMs = 30 * 24 * HOUR_MS;
    await slave.runAs('ASYNC_MASTER');
    await deletesFirstFile(slave);
    await slave.connectProducer();
    await delivers(slave, ...kinds.map(([kind]) => kind).sort());
  });

  it.each([
    ['a timer message', { TIMER_DELAY_SEC: String(365 * 24 * 3600) }, 0],
    ['a delay level', { DELAY: '2' }, 0],
    ['an open transaction', { TRAN_MSG: 'true', PGROUP: 'P' }, PREPARED],
  ])('is not held up for a year by %s', async (_, properties, sysFlag) => {
    await send('a', properties, sysFlag);
    await fill();
    await keeps(master);
    set.clock.aheadMs = 2 * HOUR_MS;
    await deletesFirstFile(master);
    expect(await master.bodies('T')).toEqual([]);
    set.clock.aheadMs = 365 * 24 * HOUR_MS;
    await master.connectProducer();
    await delivers(master, 'a');
  });

  it('is not held up by a delay level that was removed from the settings', async () => {
    await master.runAs('ASYNC_MASTER', { messageDelayLevel: '1h 90m' });
    await send('a', { DELAY: '2' });
    await fill();
    await master.runAs('ASYNC_MASTER', { messageDelayLevel: '1h' });
    await keeps(master);
    set.clock.aheadMs = HOUR_MS;
    await delivers(master, 'a');
    await deletesFirstFile(master);
  });

  it('promotes a slave that has joined after the timer delivered its last message and was switched off', async () => {
    await send('a', { TIMER_DELAY_SEC: '60' });
    set.clock.aheadMs = 61_000;
    await delivers(master, 'a');
    await master.runAs('ASYNC_MASTER', { timerWheelEnable: false });
    const slave = await set.addSlave(master, { timerWheelEnable: false });
    await master.stop();
    await delivers(await slave.runAs('ASYNC_MASTER', { timerWheelEnable: false, brokerId: 0 }), 'a');
  });

  describe('on a full disk', () => {
    it('refuses sends, but delivers and replicates what it owes, which makes room', async () => {
      const slave = await set.addSlave(master);
      await send('a', { TIMER_DELAY_SEC: '3600' });
      await fill();
      await settled(() => expect(slave.replication?.maxOffset).toBe(master.replication?.maxOffset));
      set.files.usedShare = 0.92;
      for (const member of [master, slave]) await keeps(member);
      expect((await master.caller.send('T', 'new')).remark).toContain('full');
      set.clock.aheadMs = HOUR_MS;
      for (const member of [master, slave]) {
        await delivers(member, 'a');
        await deletesFirstFile(member);
      }
    });

    it('loses them only with cleanFileForciblyEnable and at the limit of sends, and names them', async () => {
      await master.runAs('ASYNC_MASTER', { cleanFileForciblyEnable: true, fileReservedTime: 72 });
      for (const [kind, properties, sysFlag] of kinds) await send(kind, properties, sysFlag);
      await send('another', { TIMER_DELAY_SEC: '60' });
      await fill();
      set.files.usedShare = 0.87;
      await keeps(master);
      set.files.usedShare = 0.92;
      await deletesFirstFile(master);
      expect(logged(master, LOST).map((line) => JSON.parse(line.slice(line.indexOf('{'))) as unknown)).toMatchObject([
        { kind: 'message with a delay level', topic: 'T', count: 1, messageIds: ['id of message with a delay level'] },
        { kind: 'timer message', topic: 'T', count: 2, messageIds: ['id of timer message', 'id of another'] },
        { kind: 'open transaction', topic: 'T', count: 1, messageIds: ['id of open transaction'] },
      ]);
    });
  });
});
