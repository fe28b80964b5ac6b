import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as protocol from '../../src/protocol/index.js';
import { decodeTimerCheckpoint } from '../../src/store/index.js';
import { eventually } from '../../testing/eventually.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { startJavaBroker, type JavaConf, type JavaServer } from '../kit/java-cluster.js';
import { JavaDriver } from '../kit/java-driver.js';
import { JavaTools } from '../kit/java-tools.js';
import { itInLongSet } from '../kit/sizes.js';
import { TestClient } from '../broker/broker-fixture.js';
import { PopClient } from '../broker/pop-client.js';
import { ClassicSet, logDigests, settled, type Member } from '../classic-sets/classic-set.js';
import { tablesOf } from './broker-tables.js';

const version = '5.5.1';
const TIMEOUT_MS = 240_000;
/** An Apache slave makes its first copy of the tables a minute after its start. */
const COPY_MS = 150_000;
const common = { brokerClusterName: 'C', mappedFileSizeCommitLog: 256 * 1024, maxMessageSize: 128 * 1024 };

const endOf = async (master: TestClient) =>
  protocol.decodeHARuntimeInfo((await master.call(protocol.GetBrokerHaStatus, {})).body).masterCommitLogMaxOffset;

describe('a classic set with Apache', () => {
  let set: ClassicSet;
  let driver: JavaDriver;
  let tools: JavaTools;
  let folder: string;
  const started: { readonly server: JavaServer; readonly caller: TestClient }[] = [];

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rocketmq-set-'));
    set = await ClassicSet.start(common);
    [driver, tools] = await Promise.all([
      JavaDriver.start(version, set.nameServer.address),
      JavaTools.start(version, set.nameServer.address),
    ]);
    await driver.producer({ name: 'p', timeoutMs: 30_000 });
  }, TIMEOUT_MS);

  afterAll(async () => {
    await Promise.all([driver.stop(), tools.stop(), ...started.flatMap(({ server, caller }) => [server.kill(), caller.close()])]);
    await set.close();
    rmSync(folder, { recursive: true, force: true });
  }, TIMEOUT_MS);

  async function startApache(brokerName: string, conf: JavaConf, storeFolder = join(folder, brokerName)) {
    const nameServers = set.nameServer.address;
    const server = await startJavaBroker({ version, nameServers, storeFolder, conf: { ...common, brokerName, ...conf } });
    const caller = new TestClient(() => server.address, 'test');
    started.push({ server, caller });
    return { server, caller, storeFolder };
  }

  /** The topic has one queue. The group of the same name has consumed its first two messages, of which one was delayed. */
  async function begin(master: TestClient, topic: string): Promise<void> {
    const send = (properties: string) =>
      master.send(topic, 'consumed', { defaultTopicQueueNums: 1, properties: `WAIT\x01false\x02${properties}` });
    await send('');
    await send('DELAY\x011\x02');
    await settled(async () => expect((await master.pull(topic, 0, { consumerGroup: topic })).header.maxOffset).toBe(2));
    await master.call(protocol.UpdateConsumerOffset, { consumerGroup: topic, topic, queueId: 0, commitOffset: 2 });
  }

  /** Pops three messages for an hour, and leaves the second one unacknowledged. */
  async function leaveInFlight(master: TestClient): Promise<void> {
    const consumer = new PopClient(master, 'popped');
    await consumer.createTopic(1);
    for (const text of ['acknowledged', 'in flight', 'acknowledged']) {
      await consumer.send([text], { properties: 'WAIT\x01false\x02' });
      const [message] = await eventually(
        text,
        () => consumer.pop({ invisibleTime: 3_600_000 }),
        ({ length }) => length > 0,
      );
      if (message?.text === 'acknowledged') await consumer.ack(message);
    }
  }

  async function sendSegments(topic: string): Promise<void> {
    await driver.routed(topic);
    const { results } = await driver.send({ name: 'p', topic, prefix: 'm', count: 200, size: 3000 });
    expect(results.filter(({ status }) => status === 'SEND_OK')).toHaveLength(200);
  }

  async function carriesOn(topic: string): Promise<void> {
    await driver.consumer({ name: topic, group: topic, topic, from: 'first' });
    await driver.until('the rest of the queue', () => driver.received(topic).length >= 200);
    const offsets = driver.received(topic).map(({ queueOffset }) => queueOffset);
    expect(offsets.sort((a, b) => a - b)).toEqual(Array.from({ length: 200 }, (_, i) => i + 2));
    await driver.stopConsumer(topic);
  }

  itInLongSet(
    'as slave: copies our log and tables, and serves the consumers',
    async () => {
      const master = await set.add('SYNC_MASTER', { brokerName: 'ours-leads', listenPort: await freeListenPort(), slaveTimeout: 20_000 });
      await begin(master.caller, 'first');
      await leaveInFlight(master.caller);
      const slave = await startApache('ours-leads', {
        brokerRole: 'SLAVE',
        brokerId: 1,
        slaveReadEnable: true,
        haSendHeartbeatInterval: 200,
      });
      await settled(() => expect(master.replication?.slaves).toMatchObject([{ isInSync: true }]), COPY_MS);
      // Apache's slave confirms the marker of this change like any record, and keeps it out of its queues.
      await (await set.client()).admin().topics.createOrUpdate({ topic: 'marked' }, { address: master.broker.address });
      await sendSegments('first');
      const end = await endOf(master.caller);
      expect(logDigests(slave.storeFolder, end)).toEqual(logDigests(master.root, end));
      expect(await tools.run('haStatus', '-b', master.broker.address)).toMatch(new RegExp(`#InSyncSlaveNum\\s+1[^]*\\s${end}\\s+0\\s.*OK`));
      const hasCopy = async () => expect(await tablesOf(slave.caller, 'first')).toEqual(await tablesOf(master.caller, 'first'));
      await eventually('the copy of the tables', hasCopy, () => true, { timeoutMs: COPY_MS, pauseMs: 1000 });
      const popped = await slave.caller.call(protocol.QueryConsumerOffset, { consumerGroup: 'G', topic: 'popped', queueId: 0 });
      expect(popped.header.offset).toBe(1);
      await master.stop();
      await carriesOn('first');
      await slave.server.kill();
    },
    TIMEOUT_MS,
  );

  it(
    'as master: ours copies log and tables, serves the consumers, and continues the timer as the new master',
    async () => {
      const brokerName = 'apache-leads';
      const master = await startApache(brokerName, {
        brokerRole: 'SYNC_MASTER',
        // The slave learns the timer's progress from the checkpoint.
        timerFlushIntervalMs: 1000,
        inSyncReplicas: 2,
        totalReplicas: 2,
        slaveTimeout: 20_000,
      });
      const slave = await set.add('SLAVE', { brokerName });
      await begin(master.caller, 'second');
      await settled(() => expect(slave.replication?.maxOffset).toBeGreaterThan(0));
      await master.caller.send('timed', 'soon', { properties: 'TIMER_DELAY_SEC\x011\x02' });
      await master.caller.send('timed', 'late', { properties: 'TIMER_DELAY_SEC\x013600\x02' });
      await sendSegments('second');
      await settled(async () => expect(await slave.bodies('timed')).toEqual(['soon']));
      const deliveredMs = Date.now();
      const end = await endOf(master.caller);
      expect(logDigests(slave.root, end)).toEqual(logDigests(master.storeFolder, end));
      expect(await tools.run('haStatus', '-b', slave.broker.address)).toMatch(new RegExp(`#CommitLogMaxOffset\\s+${end}`));
      await settled(async () => {
        expect(await tablesOf(slave.caller, 'second')).toEqual(await tablesOf(master.caller, 'second'));
        const { body = Buffer.alloc(0) } = await slave.caller.call(protocol.GetTimerCheckPoint, {});
        expect(decodeTimerCheckpoint(body).queueOffset).toBe(2);
        expect(decodeTimerCheckpoint(body).readTimeMs).toBeGreaterThan(deliveredMs - 1000);
      });
      expect(slave.logs.filter((line) => line.startsWith('a setting of this slave differs'))).toEqual([]);
      await leaveInFlight(master.caller);
      await settled(async () =>
        expect([await slave.offset('popped'), slave.replication?.maxOffset]).toEqual([3, await endOf(master.caller)]),
      );
      await master.server.kill();
      await carriesOn('second');
      set.clock.aheadMs = 2 * 3_600_000;
      await slave.runAs('ASYNC_MASTER', { brokerName });
      await settled(async () => expect(await slave.bodies('timed')).toEqual(['soon', 'late']));
      await settled(async () => expect(await slave.bodies('%RETRY%G_popped')).toEqual(['in flight']));
    },
    TIMEOUT_MS,
  );

  itInLongSet(
    'as successor of our slave: continues a queue whose messages that slave never had, and hands its end on',
    async () => {
      const brokerName = 'quiet';
      const master = await set.add('ASYNC_MASTER', { brokerName, syncFromLastFile: true });
      for (const body of ['a', 'b']) await master.caller.send('quiet', body);
      for (let n = 0; n < 3; n += 1) await master.caller.send('busy', 'x'.repeat(100_000));
      const hasEnd = ({ caller }: Member, offset: number) =>
        settled(async () => expect((await caller.call(protocol.GetMaxOffset, { topic: 'quiet', queueId: 0 })).header).toEqual({ offset }));
      const slave = await set.addSlave(master, { brokerName });
      await hasEnd(slave, 2);
      await settled(async () => expect((await slave.caller.pull('busy', 2)).code).toBe(protocol.ResponseCode.SUCCESS));
      await Promise.all([master.stop(), slave.stop()]);
      const sizes = { mappedFileSizeConsumeQueue: 20_000, maxHashSlotNum: 100, maxIndexNum: 10_000 };
      const apache = await startApache(brokerName, sizes, slave.root);
      await hasEnd(await set.add('SLAVE', { brokerName }), 2);
      expect((await apache.caller.send('quiet', 'c')).header.queueOffset).toBe(2);
      await settled(async () => expect((await apache.caller.pull('quiet', 2)).header).toMatchObject({ minOffset: 2, nextBeginOffset: 3 }));
      await apache.server.kill();
    },
    TIMEOUT_MS,
  );

  it('as producer: leaves a SYNC_MASTER that has no slave for another master', async () => {
    const topic = 'two-masters';
    const alone = await set.add('SYNC_MASTER', { brokerName: 'alone' });
    const other = await set.add('ASYNC_MASTER', { brokerName: 'other' });
    const { topics } = (await set.client()).admin();
    for (const { broker } of [alone, other])
      await topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 }, { address: broker.address });
    await settled(async () => expect(await driver.queues(topic)).toHaveLength(2));
    const { failures } = await driver.send({ name: 'p', topic, prefix: 'm', count: 4 });
    expect([failures, await other.bodies(topic), await endOf(alone.caller)]).toEqual([[], ['m-0', 'm-1', 'm-2', 'm-3'], 0]);
    expect(alone.logs.join()).toContain('too few slaves');
  });
});
