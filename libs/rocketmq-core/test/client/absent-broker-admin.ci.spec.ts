import type { AdminClient, ClientInstance } from '../../src/client/index.js';
import { NameServer, type NameServerOptions } from '../../src/namesrv/index.js';
import { BROKER_RECORDS_NAMESPACE, dlqTopic } from '../../src/protocol/index.js';
import { MemoryFileSystem } from '../../testing/index.js';
import { Cluster } from './cluster.js';

const topic = 'orders';
const group = 'billing';
const missesB = { reason: 'unavailable', message: expect.stringMatching(/^broker b is not running.*rocketmq broker remove b --gone/) };
const queueOn = (brokerName: string, name = topic) => ({ topic: name, brokerName, queueId: 0 });

let cluster: Cluster;
let client: ClientInstance;
let admin: AdminClient;
let warnings: string[];
afterEach(() => cluster.stop());

/** Each broker has one order and one dead letter. */
async function start(options?: NameServerOptions): Promise<void> {
  cluster = await Cluster.start([]);
  await cluster.restartNameServer(options);
  for (const brokerName of ['a', 'b']) await cluster.startBroker({ brokerName });
  warnings = [];
  client = await cluster.client({ logger: { log: (_, text, fields) => void (fields?.absentBroker && warnings.push(text)) } });
  admin = client.admin();
  await admin.groups.createOrUpdate({ groupName: group });
  const producer = client.producer({ group: 'shop' });
  await producer.start();
  for (const name of [topic, dlqTopic(group)]) {
    await admin.topics.createOrUpdate({ topic: name, readQueueNums: 1, writeQueueNums: 1 });
    for (const brokerName of ['a', 'b']) await producer.send({ topic: name, body: 'x' }, { queue: queueOn(brokerName, name) });
  }
}

it('resets the running brokers, names the stopped one, and can later reset that one alone', async () => {
  await start();
  await cluster.stopBroker('b');
  await expect(admin.offsets.reset(group, topic)).rejects.toMatchObject(missesB);
  expect(await admin.offsets.consumerOffset(group, queueOn('a'))).toBe(1);
  await expect(admin.offsets.reset(group, topic, { brokerNames: ['b'] })).rejects.toMatchObject(missesB);
  await expect(admin.offsets.reset(group, topic, { brokerNames: ['c'] })).rejects.toThrow('broker c is not registered');
  await cluster.startBroker({ brokerName: 'b' });
  expect(await admin.offsets.reset(group, topic, { brokerNames: ['b'] })).toEqual([[queueOn('b'), 1]]);
});

it('fails every change that misses a broker, even if that broker was read-only', async () => {
  await start();
  const exported = await admin.metadata.export();
  await admin.cluster.wipeWritePermission('b');
  await cluster.stopBroker('b');
  const letters = client.deadLetters();
  expect(await letters.redrive(group)).toMatchObject({ seen: 1, ended: 'failed', error: missesB });
  for (const change of [
    () => letters.dismiss(group),
    () => letters.restore(group),
    () => admin.offsets.clone(group, 'audit'),
    () => admin.groups.setMayRead(group, topic, false),
    () => admin.groups.setConsumeMode(group, topic, 'POP'),
    () => admin.groups.createOrUpdate({ groupName: group, consumeEnable: false }),
    () => admin.topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1, perm: 4 }),
    () => admin.metadata.export(),
    () => admin.metadata.import(exported),
    () => admin.procedures.shrink(topic, { queues: 1 }),
    () => admin.procedures.doubleQueues(topic),
    () => admin.groups.delete(group),
    () => admin.topics.delete(topic),
    () => admin.offsets.reset(group, topic),
  ])
    await expect(change()).rejects.toMatchObject(missesB);
  expect(await admin.topics.route(topic)).toBeUndefined();
  await expect(admin.groups.lag(group, topic)).rejects.toMatchObject(missesB);
});

it('does not import the export of a stopped broker into the only running one', async () => {
  await start();
  await admin.topics.createOrUpdate({ topic: 'parcels' }, { brokerName: 'b' });
  const exported = await admin.metadata.export({ brokerName: 'b' });
  await cluster.stopBroker('b');
  await expect(admin.metadata.import(exported)).rejects.toMatchObject(missesB);
  expect(await admin.topics.route('parcels')).toBeUndefined();
});

it('only warns when it creates or lists, and makes the changes that do not concern the stopped broker', async () => {
  await start();
  await cluster.startBroker({ brokerName: 'c', brokerClusterName: 'west' });
  await cluster.stopBroker('b');
  await admin.topics.createOrUpdate({ topic: 'parcels' }, { cluster: 'DefaultCluster' });
  await admin.offsets.reset(group, 'parcels');
  await admin.topics.createOrUpdate({ topic: 'parcels', perm: 4 }, { cluster: 'DefaultCluster' });
  await admin.topics.delete('parcels');
  await admin.groups.delete(group, { target: { cluster: 'west' } });
  expect(await client.deadLetters().dismiss(group, { places: [{ ...queueOn('a'), queueOffset: 0 }] })).toBe(1);
  for (const again of [admin, client.admin()]) expect((await again.catalog.queues(topic)).items).toHaveLength(1);
  expect(warnings).toEqual([
    expect.stringContaining('b is not running, so topic parcels was not created'),
    expect.stringContaining('b is not running, so topic parcels was not created'),
    expect.stringContaining('b is not running, so lists and counts'),
  ]);
});

it('changes the other brokers when a registered one does not answer', async () => {
  await start();
  const { address } = cluster.broker('a');
  const closed = await cluster.startBroker({ brokerName: 'closed', namesrvAddr: '' }).then((broker) => broker.address);
  await cluster.stopBroker('closed');
  const cutOff = await cluster.client({ addressMap: (wanted) => (wanted === address ? closed : wanted) });
  await expect(cutOff.admin().groups.delete(group)).rejects.toThrow(/broker a did not answer.*reached only b/);
  expect(await admin.groups.config(group, cluster.broker('b').address)).toBeUndefined();
});

it.each(['removed', 'declared gone'])('does not miss a broker that has been %s until it is in service again', async (how) => {
  await start();
  if (how === 'removed') {
    await admin.procedures.removeBroker('b', { leaveUnread: true, leaveDeadLetters: true, settleMs: 0 });
    await cluster.stopBroker('b');
    await cluster.startBroker({ brokerName: 'b' });
  }
  await cluster.stopBroker('b');
  if (how !== 'removed') await admin.procedures.forgetBroker('b');
  expect(await admin.offsets.reset(group, topic)).toHaveLength(1);
  await cluster.startBroker({ brokerName: 'b' });
  if (how === 'removed') await admin.procedures.addBroker('b');
  await cluster.stopBroker('b');
  await expect(admin.offsets.reset(group, topic)).rejects.toMatchObject(missesB);
});

it('learns of a stopped broker from a restarted name server and from its new peer, despite a malformed record', async () => {
  const options = { queueRecordsPath: '/queues.json', files: new MemoryFileSystem() };
  await start(options);
  await admin.cluster.putKv({ namespace: BROKER_RECORDS_NAMESPACE, key: 'c', value: 'nonsense' });
  await cluster.stopBroker('b');
  await cluster.restartNameServer(options);
  const peer = new NameServer({ config: { listenPort: 0, namesrvPeers: cluster.namesrvAddr } });
  await peer.start();
  const { groups } = (await cluster.client({ namesrvAddr: peer.address })).admin();
  await expect(groups.delete(group, { target: { brokerName: 'b' } }).finally(() => peer.stop(0))).rejects.toMatchObject(missesB);
});

it('misses no broker in a reset if one of the name servers is new and another one is down', async () => {
  await start();
  await cluster.stopBroker('b');
  const [fresh, down] = [new NameServer({ config: { listenPort: 0 } }), new NameServer({ config: { listenPort: 0 } })];
  await Promise.all([fresh.start(), down.start()]);
  try {
    await cluster.stopBroker('a');
    await cluster.startBroker({ brokerName: 'a', namesrvAddr: `${fresh.address};${cluster.namesrvAddr}` });
    await down.stop(0);
    const caller = await cluster.client({ namesrvAddr: `${fresh.address};${cluster.namesrvAddr};${down.address}` });
    for (let turn = 0; turn < 3; turn += 1) {
      await expect(caller.admin().offsets.reset(group, topic)).rejects.toMatchObject(missesB);
      caller['nameServers'].rotate();
    }
  } finally {
    await fresh.stop(0);
  }
});

it('does not claim that nothing was done if a broker stops during its removal', async () => {
  await start();
  let stopping: Promise<void> | undefined;
  const onWait = () => void (stopping ??= cluster.stopBroker('b'));
  await expect(admin.procedures.removeBroker('b', { settleMs: 5000, onWait })).rejects.toThrow(
    'broker b is not running, so the operation cannot be completed',
  );
  await stopping;
});
