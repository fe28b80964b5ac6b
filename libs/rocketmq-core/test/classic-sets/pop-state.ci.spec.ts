import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as protocol from '../../src/protocol/index.js';
import { NodeFileSystem } from '../../src/runtime/index.js';
import { printStoreFile } from '../../src/store/index.js';
import { withoutChecksum } from '../../testing/disk-pictures.js';
import { PLAIN_POP, poppedIn, type Popped, type PopHeader } from '../../testing/popped.js';
import { itFinds } from '../broker/pop-faults.js';
import { ClassicSet, settled, type Member } from './classic-set.js';
import { LogRelay } from './log-relay.js';

const RETRY = '%RETRY%G_T';

let set: ClassicSet;
let relay: LogRelay;
beforeEach(async () => {
  set = await ClassicSet.start({ timerWheelEnable: false });
  relay = new LogRelay();
});
afterEach(async () => {
  relay.close();
  await set.close();
});

const bodiesOf = (batch: readonly Popped[]) => batch.map(({ message }) => message.body.toString()).sort();
const offsetFile = ({ root }: Member) => join(root, 'config', 'consumerOffset.json');

async function send({ caller }: Member, ...bodies: string[]): Promise<void> {
  for (const body of bodies) expect((await caller.send('T', body)).code).toBe(0);
}

async function pop({ caller }: Member, more: Partial<PopHeader> = {}): Promise<Popped[]> {
  return poppedIn(await caller.call(protocol.PopMessage, { ...PLAIN_POP, consumerGroup: 'G', topic: 'T', ...more }), 'G');
}

/** Sends a, b and c, pops them, and acknowledges b. */
async function withGap(master: Member): Promise<[a: Popped, c: Popped]> {
  await send(master, 'a', 'b', 'c');
  const [a, b, c] = (await pop(master)) as [Popped, Popped, Popped];
  await master.caller.call(protocol.AckMessage, b.receipt);
  return [a, c];
}

/** Ends the invisible time of a message. */
async function fail({ caller }: Member, { receipt }: Popped): Promise<number> {
  return (await caller.call(protocol.ChangeMessageInvisibletime, { ...receipt, invisibleTime: 0 })).code;
}

/** The cursor and the leased offsets of queue 0, as the broker would save them. */
async function rowAt({ caller }: Member): Promise<[cursor: number, leased: number[]] | undefined> {
  const { popTable } = protocol.decodeConsumerOffsetSerializeWrapper((await caller.call(protocol.GetAllConsumerOffset, {})).body);
  const row = (popTable && protocol.decodePopTable(popTable))?.entries.find(({ topic, queueId }) => topic === 'T' && queueId === 0);
  return row && [row.cursor, row.leases.map(({ queueOffset }) => queueOffset)];
}

/** @returns what puts the log and the queues back to this moment, and leaves the tables alone */
function backUpLog(member: Member): () => void {
  const names = ['commitlog', 'consumequeue', 'index', 'checkpoint'];
  cpSync(member.root, `${member.root}-old`, { recursive: true });
  return () => {
    for (const name of names) rmSync(join(member.root, name), { recursive: true, force: true });
    cpSync(`${member.root}-old`, member.root, { recursive: true, filter: (path) => !path.endsWith('config') });
    rmSync(`${member.root}-old`, { recursive: true });
  };
}

describe('messages in flight at a single broker', () => {
  itFinds('rows are saved without their leases')('stay invisible over a restart, and their handles get time to answer', async () => {
    const master = await set.add('ASYNC_MASTER');
    const [a, c] = await withGap(master);
    await master.stop();
    const indexSizes = { slotCount: 1, entryCount: 1 };
    const printed = [...printStoreFile({ files: new NodeFileSystem(), path: offsetFile(master), indexSizes })];
    expect(printed).toContain('topic=T group=G queueId=0 floor=0 cursor=3 leases=2');
    set.clock.aheadMs = 3_600_000;
    await master.runAs('ASYNC_MASTER');
    expect([await pop(master), await fail(master, c)]).toEqual([[], 0]);
    await master.caller.call(protocol.AckMessage, a.receipt);
    expect(bodiesOf(await pop(master, { pollTime: 5000 }))).toEqual(['c']);
    await settled(async () => expect(await master.offset('T')).toBe(3));
  });

  it('come again from the offset after a program that drops the rows, and after an edit of the offset', async () => {
    const master = await set.add('ASYNC_MASTER');
    const restartWith = async (edit: (text: string) => string) => {
      await master.stop();
      writeFileSync(offsetFile(master), edit(withoutChecksum(readFileSync(offsetFile(master), 'utf8'))));
      await master.runAs('ASYNC_MASTER');
      return bodiesOf(await pop(master));
    };
    await withGap(master);
    expect(await restartWith((text) => text.replace('popTable', 'unknown'))).toEqual(['a', 'b', 'c']);
    expect(await restartWith((text) => text.replace(/\b0:0/, '0:1'))).toEqual(['b', 'c']);
  });

  itFinds('rows are not fitted to the log', 'fitted rows are not saved before the first append')(
    'are cut to a log that has lost its end, in the file too, before other messages take their offsets',
    async () => {
      const master = await set.add('ASYNC_MASTER');
      await send(master, 'first');
      await master.stop();
      const loseEnd = backUpLog(master);
      await withGap(await master.runAs('ASYNC_MASTER'));
      await master.stop();
      loseEnd();
      await master.runAs('ASYNC_MASTER');
      const { popTable = Buffer.alloc(0) } = protocol.decodeConsumerOffsetSerializeWrapper(readFileSync(offsetFile(master)));
      expect(protocol.decodePopTable(popTable)?.entries).toContainEqual(expect.objectContaining({ queueId: 0, cursor: 1 }));
      await send(master, 'x', 'y', 'z');
      expect(bodiesOf(await pop(master))).toEqual(['x', 'y', 'z']);
    },
  );

  it('come again from a backup whose offsets have passed them, and whose log lacks their retry', async () => {
    const master = await set.add('ASYNC_MASTER');
    const [a, c] = await withGap(master);
    await fail(master, a);
    await settled(async () => expect(await master.offset('T')).toBe(2));
    await master.stop();
    const loseEnd = backUpLog(master);
    await fail(await master.runAs('ASYNC_MASTER'), c);
    await settled(async () => expect(await master.offset('T')).toBe(3));
    await master.stop();
    loseEnd();
    await master.runAs('ASYNC_MASTER');
    expect([await master.bodies(RETRY), bodiesOf(await pop(master))]).toEqual([['a'], ['a', 'c']]);
  });

  itFinds('only the newest handle counts')('are acknowledged by the handle from before a renewal', async () => {
    const master = await set.add('ASYNC_MASTER');
    const [a] = await withGap(master);
    set.clock.aheadMs = 1000;
    await master.caller.call(protocol.ChangeMessageInvisibletime, { ...a.receipt, invisibleTime: 60_000 });
    await master.caller.call(protocol.AckMessage, a.receipt);
    expect(await master.offset('T')).toBe(2);
  });

  itFinds('a new row is not saved before its first answer')('have a saved offset when their group begins at the end', async () => {
    const master = await set.add('ASYNC_MASTER', { initPopOffsetByCheckMsgInMem: false });
    await send(master, 'old', 'last');
    expect(bodiesOf(await pop(master, { initMode: 1 }))).toEqual(['last']);
    const saved = existsSync(offsetFile(master)) ? readFileSync(offsetFile(master)) : '{}';
    expect(protocol.decodeConsumerOffsetSerializeWrapper(saved).offsetTable.get('T@G')?.get(0)).toBe(1);
  });

  it('end with their group, which goes on at its offset when it returns', async () => {
    const master = await set.add('ASYNC_MASTER');
    await withGap(master);
    await master.caller.call(protocol.DeleteSubscriptiongroup, { groupName: 'G' });
    expect([await rowAt(master), bodiesOf(await pop(master))]).toEqual([undefined, ['a', 'b', 'c']]);
  });

  it('do not take the retry topic of the group G_T along when their topic is deleted', async () => {
    const master = await set.add('ASYNC_MASTER');
    await withGap(master);
    await master.caller.subscribe('G_T');
    await master.caller.send(RETRY, 'of the other group');
    await master.caller.call(protocol.DeleteTopicInBroker, { topic: 'T' });
    expect([await rowAt(master), await master.bodies(RETRY)]).toEqual([undefined, ['of the other group']]);
  });
});

describe('messages in flight in a set', () => {
  it('keep their leases at a promoted slave, and the returning master takes them back', async () => {
    const master = await set.add('SYNC_MASTER');
    const slave = await set.addSlave(master);
    await send(master, 'first');
    await master.commit('T', 1);
    await master.stop();
    const saved = readFileSync(offsetFile(master));
    await master.runAs('SYNC_MASTER');
    await settled(() => expect(master.replication?.slaves).toMatchObject([{ isInSync: true }]));
    const [a, c] = await withGap(master);
    await master.caller.call(protocol.AckMessage, a.receipt);
    await settled(async () => expect(await rowAt(slave)).toEqual([4, [3]]));
    await master.stop();
    writeFileSync(offsetFile(master), saved);
    await master.runAs('SYNC_MASTER');
    expect(await rowAt(master)).toEqual([4, [3]]);
    await master.stop();
    await slave.runAs('ASYNC_MASTER');
    expect([await pop(slave), await fail(slave, c)]).toEqual([[], 0]);
    expect(bodiesOf(await pop(slave, { pollTime: 5000 }))).toEqual(['c']);
  });

  itFinds('a slave applies rows that are ahead of its log')(
    'come again at a promoted slave that has their row but not their retry',
    async () => {
      const master = await set.add('ASYNC_MASTER');
      const slave = await set.addSlave(master, { haMasterAddress: await relay.to(master) });
      const [a, c] = await withGap(master);
      await settled(async () => expect(await rowAt(slave)).toEqual([3, [0, 2]]));
      relay.stall();
      await Promise.all([fail(master, a), fail(master, c)]);
      await settled(async () => expect(await master.offset('T')).toBe(3));
      // The offset of a group that pulls shows that the slave has read the table since.
      await master.caller.send('Other', 'x');
      await master.commit('Other', 1);
      await settled(async () => expect(await slave.offset('Other')).toBe(1));
      expect([await slave.offset('T'), await rowAt(slave)]).toEqual([0, [3, [0, 2]]]);
      await master.stop();
      await slave.runAs('ASYNC_MASTER');
      await Promise.all([fail(slave, a), fail(slave, c)]);
      await settled(async () => expect((await slave.bodies(RETRY)).sort()).toEqual(['a', 'c']));
    },
  );

  it('are not passed at a SYNC_MASTER before the slave has their retry, which a slave of Apache would not check', async () => {
    const master = await set.add('SYNC_MASTER', { slaveTimeout: 1000 });
    await set.addSlave(master, { haMasterAddress: await relay.to(master) });
    const [a] = await withGap(master);
    relay.stall();
    await fail(master, a);
    await settled(() => expect(master.logs.join()).toContain('failed to write to the retry topic'));
    expect(await master.offset('T')).toBe(0);
  });

  it('are not passed in the offsets that an ASYNC_MASTER shows to slaves of Apache, until the log has their retry', async () => {
    const master = await set.add('ASYNC_MASTER');
    await set.addSlave(master, { haMasterAddress: await relay.to(master) });
    const shown = async () => {
      const { body } = await master.caller.call(protocol.GetAllConsumerOffset, {});
      return protocol.decodeConsumerOffsetSerializeWrapper(body).offsetTable.get('T@G')?.get(0);
    };
    const [a, c] = await withGap(master);
    await fail(master, a);
    await settled(async () => expect(await shown()).toBe(2));
    relay.stall();
    await fail(master, c);
    await settled(async () => expect(await master.offset('T')).toBe(3));
    expect(await shown()).toBe(2);
  });

  it('are not passed by a master that returns with a log that lacks their retry', async () => {
    const master = await set.add('ASYNC_MASTER');
    const slave = await set.addSlave(master);
    const [a, c] = await withGap(master);
    await master.stop();
    const [loseEnd, saved] = [backUpLog(master), readFileSync(offsetFile(master))];
    await master.runAs('ASYNC_MASTER');
    await Promise.all([fail(master, a), fail(master, c)]);
    await settled(async () => expect(await slave.offset('T')).toBe(3));
    await master.stop();
    loseEnd();
    writeFileSync(offsetFile(master), saved);
    await master.runAs('ASYNC_MASTER');
    expect(await rowAt(master)).toEqual([3, [0, 2]]);
  });

  it('leave no retries at the slave when a deletion of their topic is confirmed', async () => {
    const master = await set.add('SYNC_MASTER');
    const slave = await set.addSlave(master);
    await fail(master, (await withGap(master))[0]);
    await settled(async () => expect(await slave.bodies(RETRY)).toEqual(['a']));
    await master.caller.call(protocol.DeleteTopicInBroker, { topic: 'T' });
    const { header } = await slave.caller.call(protocol.GetMaxOffset, { topic: RETRY, queueId: 0 });
    expect([header.offset, await rowAt(slave)]).toEqual([0, undefined]);
  });
});

describe('messages that were in flight at Apache', () => {
  const REVIVE = 'rmq_sys_REVIVE_LOG_C';
  const revivePosition = { consumerGroup: protocol.REVIVE_GROUP, topic: REVIVE, queueId: 0, setZeroIfNotFound: false };
  const revivedOffset = async ({ caller }: Member) => (await caller.call(protocol.QueryConsumerOffset, revivePosition)).header.offset;

  /** As Apache's timer writes it when it is due. */
  async function record({ caller }: Member, tag: string, fields: object | string): Promise<void> {
    const body = typeof fields === 'string' ? fields : JSON.stringify({ c: 'G', t: 'T', q: 0, so: 0, pt: 1000, it: 1000, ...fields });
    expect((await caller.send(REVIVE, body, { properties: protocol.printProperties(new Map([['TAGS', tag]])) })).code).toBe(0);
  }

  it('come again once, also after a promotion, and records without a message hold nothing up', async () => {
    const master = await set.add('ASYNC_MASTER');
    const slave = await set.addSlave(master);
    await send(master, 'open', 'handed back');
    await master.commit('T', 2);
    await record(master, 'ck', { so: 1, n: 1, sp: true });
    await record(master, 'ck', 'not JSON');
    await record(master, 'ck', { t: 'deleted', n: 1 });
    await record(master, 'ck', { so: 99, n: 1 });
    await record(master, 'ack', { so: 50, ao: 50 });
    await record(master, 'ck', { n: 1, d: [0] });
    await settled(async () => expect(await revivedOffset(slave)).toBe(5));
    const retries = (await pop(master)).map(({ message }) => `${message.body.toString()} ${message.reconsumeTimes}`);
    expect(retries.sort()).toEqual(['handed back 0', 'open 1']);
    await master.stop();
    await slave.runAs('ASYNC_MASTER');
    await record(slave, 'ack', { ao: 0 });
    await settled(async () => expect(await revivedOffset(slave)).toBe(6));
    expect(await slave.bodies(RETRY)).toHaveLength(2);
  });

  it('are not passed at a slave that lacks their checkpoint', async () => {
    const master = await set.add('ASYNC_MASTER');
    const slave = await set.addSlave(master, { haMasterAddress: await relay.to(master) });
    await send(master, 'acknowledged', 'open');
    await master.caller.send('Other', 'x');
    await record(master, 'ack', { ao: 0 });
    await settled(async () => expect(await revivedOffset(slave)).toBe(0));
    await Promise.all([master.commit('T', 1), master.commit('Other', 1)]);
    await settled(async () => expect([await slave.offset('T'), await slave.offset('Other')]).toEqual([1, 1]));
    relay.stall();
    await record(master, 'ck', { so: 1, n: 1 });
    await master.commit('T', 2);
    // An offset that goes back applies at once, and shows that the slave has read the table since.
    await master.commit('Other', 0);
    await settled(async () => expect(await slave.offset('Other')).toBe(0));
    expect(await slave.offset('T')).toBe(1);
  });

  it('are read from the start of a revive queue whose end has gone back', async () => {
    const master = await set.add('ASYNC_MASTER');
    await send(master, 'open');
    await master.commit('T', 1);
    await master.stop();
    const text = withoutChecksum(readFileSync(offsetFile(master), 'utf8'));
    writeFileSync(offsetFile(master), text.replace('"T@G"', `"${REVIVE}@${protocol.REVIVE_GROUP}":{0:0},"T@G"`));
    await record(await master.runAs('ASYNC_MASTER'), 'ck', { n: 1 });
    expect(bodiesOf(await pop(master, { pollTime: 9000 }))).toEqual(['open']);
  });

  it('are named in a warning when they may be in RocksDB', async () => {
    const master = await set.add('ASYNC_MASTER');
    expect(master.logs.join()).not.toContain('exportPopRecord');
    mkdirSync(join(master.root, 'kvStore'));
    await master.runAs('ASYNC_MASTER');
    expect(master.logs.join()).toContain('exportPopRecord');
  });
});
