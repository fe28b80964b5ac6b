import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { jest } from '@jest/globals';
import { TableCopyLoop } from '../../src/broker/roles/sync/table-copy-loop.js';
import * as protocol from '../../src/protocol/index.js';
import { decodeTimerCheckpoint } from '../../src/store/index.js';
import { ClassicSet, settled, type Member } from './classic-set.js';
import { LogRelay } from './log-relay.js';

const HOUR_MS = 3_600_000;
const PREPARED = 4;

describe('the store of a slave that becomes the master', () => {
  let set: ClassicSet;
  let relay: LogRelay;
  let master: Member;

  beforeEach(async () => {
    const checks = { transactionCheckInterval: 50, transactionOpBatchInterval: 10, flushIntervalCommitLog: 20 };
    set = await ClassicSet.start({ messageDelayLevel: '1h 9h', timerRollWindowSlot: 2 * 3600, ...checks });
    relay = new LogRelay();
    master = await set.add('ASYNC_MASTER');
  });
  afterEach(async () => {
    relay.close();
    await set.close();
  });

  const send = (body: string, properties: Record<string, string>, sysFlag = 0) =>
    master.caller.send('T', body, {
      sysFlag,
      bornTimestamp: set.clock.now(),
      properties: protocol.printProperties(new Map(Object.entries(properties))),
    });
  const sendTimed = (body: string, hours: number) => send(body, { TIMER_DELAY_MS: String(hours * HOUR_MS) });
  const timerOf = async ({ caller }: Member) =>
    decodeTimerCheckpoint((await caller.call(protocol.GetTimerCheckPoint, {})).body ?? Buffer.alloc(0));
  const holds = (member: Member, bodies: readonly string[]) =>
    settled(async () => expect((await member.bodies('T')).sort()).toEqual(bodies));

  /** Resolves when the timer has delivered all that is due, and has read the messages that it rolled. */
  async function passTo(hours: number, member: Member): Promise<void> {
    set.clock.aheadMs = hours * HOUR_MS;
    const dueMs = set.clock.now() - 2000;
    await settled(async () => {
      const { readTimeMs, queueOffset } = await timerOf(member);
      expect(readTimeMs).toBeGreaterThan(dueMs);
      expect((await member.caller.call(protocol.GetMaxOffset, { topic: protocol.TIMER_TOPIC, queueId: 0 })).header.offset).toBe(
        queueOffset,
      );
    });
  }

  async function promote(slave: Member): Promise<void> {
    await master.stop();
    await slave.runAs('ASYNC_MASTER');
  }

  /** Resolves after a whole round of copies that began after the call. */
  async function tablesCopied(slave: Member): Promise<void> {
    for (const offset of [101, 102]) {
      await master.commit('T', offset);
      await settled(async () => expect(await slave.offset('T')).toBe(offset));
    }
  }

  it.each(['before', 'after'])('delivers each delayed message once, when it joined %s the first were delivered', async (when) => {
    const early = when === 'before' ? await set.addSlave(master) : undefined;
    await send('level 1', { DELAY: '1' });
    await send('level 2', { DELAY: '2' });
    await sendTimed('timer 1', 1);
    await sendTimed('timer rolled', 9);
    // Without a slave to wait for, the time of the roll may pass before the master has put the message into its wheel.
    if (early !== undefined) await settled(async () => expect((await timerOf(early)).queueOffset).toBe(2));
    await passTo(3, master);
    await holds(master, ['level 1', 'timer 1']);
    const slave = early ?? (await set.addSlave(master));
    await holds(slave, ['level 1', 'timer 1']);
    await tablesCopied(slave);
    await promote(slave);
    await passTo(10, slave);
    await holds(slave, ['level 1', 'level 2', 'timer 1', 'timer rolled']);
  });

  it('repeats nothing of a timer that was empty when it joined', async () => {
    await sendTimed('timer', 1);
    await passTo(2, master);
    const slave = await set.addSlave(master);
    await passTo(2, slave);
    await promote(slave);
    await passTo(3, slave);
    expect(await slave.bodies('T')).toEqual(['timer']);
  });

  it('delivers and checks again what the master completed beyond its log, and no group skips a message', async () => {
    const prepare = async (body: string) => (await send(body, { TRAN_MSG: 'true', PGROUP: 'P' }, PREPARED)).header;
    const commit = ({ queueOffset = -1, msgId = '' }) =>
      master.endTransaction(queueOffset, protocol.parseOffsetMessageId(msgId)?.physicalOffset);
    const halves = { consumerGroup: protocol.TRANSACTION_GROUP, topic: protocol.TRANS_HALF_TOPIC, queueId: 0 };
    const checkedUpTo = ({ caller }: Member, offset: number) =>
      settled(async () => expect((await caller.call(protocol.QueryConsumerOffset, halves)).header.offset).toBe(offset));

    await commit(await prepare('committed'));
    const open = await prepare('open');
    await send('level', { DELAY: '1' });
    await sendTimed('timer', 1);
    const slave = await set.addSlave(master, { haMasterAddress: await relay.to(master) });
    await checkedUpTo(slave, 1);
    relay.stall();
    await commit(open);
    await passTo(2, master);
    await holds(master, ['committed', 'level', 'open', 'timer']);
    await checkedUpTo(master, 2);
    await tablesCopied(slave);
    await promote(slave);
    expect(await slave.offset('T')).toBe(1);

    await slave.connectProducer();
    await holds(slave, ['committed', 'level', 'open', 'timer']);
  });

  it('lets no group skip messages of a topic that was deleted and used again, although only the log has arrived', async () => {
    const slave = await set.addSlave(master);
    for (const body of ['old 1', 'old 2']) await master.caller.send('T', body);
    await master.commit('T', 2);
    await settled(async () => expect([await slave.offset('T'), await slave.bodies('T')]).toEqual([2, ['old 1', 'old 2']]));
    await slave.runAs('SLAVE', { brokerName: 'unknown', haMasterAddress: await relay.to(master) });
    await master.caller.call(protocol.DeleteTopicInBroker, { topic: 'T' });
    for (const body of ['a', 'b', 'c']) await master.caller.send('T', body);
    await holds(slave, ['a', 'b', 'c']);
    const saved = protocol.ConsumerOffsetSerializeWrapper.decode(readFileSync(join(slave.root, 'config/consumerOffset.json')));
    expect(saved.offsetTable.get('T@G')?.get(0)).toBe(0);
    await promote(slave);
    expect(await slave.offset('T')).toBe(0);
  });

  it('delivers a delayed message of a topic that was created again while the slave was deleting it', async () => {
    await master.caller.send('T', 'old');
    const slave = await set.addSlave(master);
    await holds(slave, ['old']);
    // The slave waits for its disk in this step.
    const slowStep = jest.spyOn(TableCopyLoop.prototype, 'beforeDeletion').mockImplementationOnce(async () => {
      await send('owed', { DELAY: '1' });
      await settled(() => expect(master.replication?.slaves).toMatchObject([{ lagBytes: 0 }]));
    });
    await master.caller.call(protocol.DeleteTopicInBroker, { topic: 'T' });
    await settled(async () => expect((await slave.caller.call(protocol.GetMaxOffset, { topic: 'T', queueId: 0 })).header.offset).toBe(0));
    slowStep.mockRestore();
    await promote(slave);
    await slave.caller.send('T', 'new');
    set.clock.aheadMs = HOUR_MS;
    await holds(slave, ['new', 'owed']);
  });

  it('restores a topic of which only messages have arrived', async () => {
    await master.caller.send('T', 'first');
    await master.caller.send('T', 'second', { queueId: 2 });
    // Under another name the slave finds no master to copy tables from.
    const slave = await set.addSlave(master, { brokerName: 'unknown', haMasterAddress: await relay.to(master) });
    expect((await slave.caller.pull('T', 0)).code).toBe(protocol.ResponseCode.TOPIC_NOT_EXIST);
    await promote(slave);
    expect(await slave.bodies('T')).toEqual(['first']);
    expect((await slave.caller.pull('T', 0, { queueId: 2 })).code).toBe(protocol.ResponseCode.SUCCESS);
  });
});
