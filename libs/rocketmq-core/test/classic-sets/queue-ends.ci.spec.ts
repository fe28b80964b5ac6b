import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as protocol from '../../src/protocol/index.js';
import { decodeTimerCheckpoint } from '../../src/store/index.js';
import { storeFindings } from '../../testing/store-findings.js';
import { ClassicSet, settled, type Member } from './classic-set.js';

const { SCHEDULE_TOPIC, TIMER_TOPIC } = protocol;
const HOUR_MS = 3_600_000;
const QUIET_QUEUES = [
  ['T', 0],
  ['T', 3],
  [TIMER_TOPIC, 0],
  [SCHEDULE_TOPIC, 0],
] as const;

describe('queues whose messages precede the log of a slave', () => {
  let set: ClassicSet;
  let master: Member;

  const send = (body: string, properties: Record<string, string> = {}, queueId = 0) =>
    master.caller.send('T', body, { queueId, properties: protocol.printProperties(new Map(Object.entries(properties))) });
  const endOf = async ({ caller }: Member, topic: string, queueId: number) =>
    (await caller.call(protocol.GetMaxOffset, { topic, queueId })).header.offset;
  const endsOf = (member: Member) => Promise.all(QUIET_QUEUES.map(([topic, queueId]) => endOf(member, topic, queueId)));
  const timerOffsetOf = async ({ caller }: Member) =>
    decodeTimerCheckpoint((await caller.call(protocol.GetTimerCheckPoint, {})).body ?? Buffer.alloc(0)).queueOffset;

  async function sendDelayed(name: string, count: number): Promise<void> {
    for (let n = 0; n < count; n += 1) {
      await send(`${name} timer ${n}`, { TIMER_DELAY_MS: String(HOUR_MS) });
      await send(`${name} level ${n}`, { DELAY: '1' });
    }
  }

  async function fillSegment(): Promise<void> {
    for (let n = 0; n < 3; n += 1) await master.caller.send('busy', 'x'.repeat(30_000));
  }

  /** Removes the first segment of the log, as retention does. */
  async function expire(member: Member, ...folders: string[]): Promise<void> {
    await member.stop();
    const [first = ''] = readdirSync(join(member.root, 'commitlog')).sort();
    for (const path of [join('commitlog', first), ...folders]) rmSync(join(member.root, path), { recursive: true });
  }

  beforeEach(async () => {
    set = await ClassicSet.start({ messageDelayLevel: '1h' });
    master = await set.add('ASYNC_MASTER');
    await send('in a queue that is closed later', {}, 3);
    await sendDelayed('old', 3);
    set.clock.aheadMs += 1.1 * HOUR_MS;
    await settled(async () => expect(await endsOf(master)).toEqual([6, 1, 3, 3]));
    const topic = { topic: 'T', defaultTopic: 'TBW102', perm: 6, topicFilterType: 'SINGLE_TAG', order: false };
    await master.caller.call(protocol.UpdateAndCreateTopic, { ...topic, readQueueNums: 1, writeQueueNums: 1 });
    await fillSegment();
  });
  afterEach(() => set.close());

  it.each([
    ['they have expired at the master', false],
    ['the slave starts with the last file', true],
  ])('continue at their offsets after a promotion when %s', async (_, syncFromLastFile) => {
    if (syncFromLastFile) await send('in the last file');
    else await expire(master);
    await master.runAs('ASYNC_MASTER', { syncFromLastFile });
    const ends = await endsOf(master);
    const slave = await set.addSlave(master);
    await settled(async () => expect(await endsOf(slave)).toEqual(ends));
    await master.stop();
    master = await slave.runAs('ASYNC_MASTER');
    expect((await send('new')).header.queueOffset).toBe(ends[0]);
    expect((await master.caller.pull('T', 0)).header).toMatchObject({ nextBeginOffset: 6 });
    await master.stop();
    expect(storeFindings(master.root, undefined, { slotCount: 100, entryCount: 10_000 })).toEqual([]);
  });

  it('lose no delayed message when a master without their ends has started them again at 0', async () => {
    const slave = await set.addSlave(master);
    await settled(async () => expect(await timerOffsetOf(slave)).toBe(3));
    // The state of a replaced replica of Apache.
    await expire(master, 'consumequeue');
    await master.runAs('ASYNC_MASTER');
    await sendDelayed('new', 4);
    await settled(async () => expect(await endsOf(slave)).toMatchObject({ 2: 4, 3: 4 }));
    await master.stop();
    await slave.runAs('ASYNC_MASTER');
    set.clock.aheadMs += 1.1 * HOUR_MS;
    await settled(async () => expect(new Set((await slave.bodies('T')).filter((body) => body.startsWith('new'))).size).toBe(8));
  });
});
