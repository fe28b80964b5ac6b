import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BrokerConfig } from '../../src/broker/index.js';
import * as protocol from '../../src/protocol/index.js';
import { inner } from '../access/secured-settings.js';
import { ClassicSet, settled, type Member } from './classic-set.js';
import { LogRelay } from './log-relay.js';

const { ResponseCode } = protocol;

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

async function pair(config: Partial<BrokerConfig> = {}) {
  const master = await set.add('SYNC_MASTER', config);
  const slave = await set.addSlave(master, config);
  await settled(() => expect(slave.replication?.master).toMatchObject({ address: master.broker.address, isConnected: true }));
  return { master, slave };
}

const saved = ({ root }: Member, file: string) => readFileSync(join(root, 'config', file), 'utf8');
const usual = { defaultTopic: 'TBW102', readQueueNums: 1, writeQueueNums: 1, perm: 6, topicFilterType: 'SINGLE_TAG', order: false };
const createTopic = ({ caller }: Member, topic: string) => caller.call(protocol.UpdateAndCreateTopic, { ...usual, topic });

describe('when a SYNC_MASTER answers a change, its slave has saved', () => {
  it('a topic, a group, its mode and their deletion', async () => {
    const { master, slave } = await pair();
    const { topics, groups } = (await set.client()).admin();
    await topics.createOrUpdate({ topic: 'orders' });
    expect(saved(slave, 'topics.json')).toContain('orders');
    await groups.createOrUpdate({ groupName: 'billing' });
    expect(saved(slave, 'subscriptionGroup.json')).toContain('billing');
    await master.caller.call(protocol.UpdateAndGetGroupForbidden, { group: 'billing', topic: 'secret', readable: false });
    expect(saved(slave, 'subscriptionGroup.json')).toContain('secret');
    await groups.setConsumeMode('billing', 'orders', 'POP');
    expect(saved(slave, 'messageRequestMode.json')).toContain('POP');
    await master.caller.call(protocol.UpdateConsumerOffset, { consumerGroup: 'billing', topic: 'orders', queueId: 0, commitOffset: 0 });
    await master.caller.call(protocol.CloneGroupOffset, { srcGroup: 'billing', destGroup: 'copy', topic: 'orders', offline: true });
    expect(saved(slave, 'consumerOffset.json')).toContain('orders@copy');
    await master.caller.call(protocol.DeleteSubscriptiongroup, { groupName: 'billing', cleanOffset: true });
    expect(saved(slave, 'subscriptionGroup.json') + saved(slave, 'consumerOffset.json')).not.toContain('billing');
    await master.caller.call(protocol.DeleteTopicInBroker, { topic: 'orders' });
    expect(saved(slave, 'topics.json') + saved(slave, 'consumerOffset.json')).not.toContain('orders');
  });

  it('a user, its password, its policy and its deletion', async () => {
    const { master, slave } = await pair({
      authenticationEnabled: true,
      authorizationEnabled: true,
      innerClientAuthenticationCredentials: JSON.stringify(inner),
    });
    const { users, acls } = (await set.client({ credentials: inner })).admin();
    const atMaster = { address: master.broker.address };
    await users.create({ username: 'shop', password: 'first-password' }, atMaster);
    expect(saved(slave, 'auth.json')).toContain('first-password');
    await users.update({ username: 'shop', password: 'second-password' }, atMaster);
    expect(saved(slave, 'auth.json')).toContain('second-password');
    await acls.put('shop', [{ resource: 'Topic:orders', actions: ['Pub'], decision: 'Allow' }], atMaster);
    expect(saved(slave, 'auth.json')).toContain('Topic:orders');
    await users.delete('shop', atMaster);
    expect(saved(slave, 'auth.json')).not.toContain('shop');

    // The slave can no longer log in, and must not hold up the log for that.
    await users.update({ username: inner.accessKey, password: 'rotated' }, atMaster);
    expect(slave.replication?.maxOffset).toBe(master.replication?.maxOffset);
    await settled(() => expect(slave.replication?.master?.problem).toContain('innerClientAuthenticationCredentials'));
  });

  it('a reset, which reaches a busy consumer after the promotion', async () => {
    const { master, slave } = await pair();
    for (const body of ['a', 'b', 'c']) await master.caller.send('T', body);
    await master.commit('T', 3);
    const reset = { group: 'G', topic: 'T', queueId: 0, offset: 1, timestamp: -1, isForce: true };
    await master.caller.call(protocol.InvokeBrokerToResetOffset, reset);
    expect([await slave.offset('T'), (await slave.caller.pull('T', 2)).code]).toEqual([1, ResponseCode.SUCCESS]);
    await master.stop();
    await slave.runAs('ASYNC_MASTER');
    await slave.caller.call(protocol.UpdateConsumerOffset, { consumerGroup: 'G', topic: 'T', queueId: 0, commitOffset: 3 });
    expect([await slave.offset('T'), (await slave.caller.pull('T', 3)).header.nextBeginOffset]).toEqual([1, 1]);
    await slave.caller.pull('T', 1);
    await slave.runAs('ASYNC_MASTER');
    expect((await slave.caller.pull('T', 3)).header.nextBeginOffset).toBe(3);
  });

  it('a reset, which a commit at the slave does not undo while the master is away', async () => {
    const { master, slave } = await pair();
    for (const body of ['a', 'b', 'c']) await master.caller.send('T', body);
    await master.commit('T', 3);
    await master.caller.call(protocol.InvokeBrokerToResetOffset, { group: 'G', topic: 'T', timestamp: 0, isForce: true });
    await master.stop();
    await slave.commit('T', 3);
    await master.runAs('SYNC_MASTER');
    expect(await master.offset('T')).toBe(0);
  });

  it('each of many topics that are created at once', async () => {
    const { master, slave } = await pair();
    const names = Array.from({ length: 40 }, (_, i) => `topic-${i}-`);
    const isSaved = async (name: string) => (await createTopic(master, name)).code === 0 && saved(slave, 'topics.json').includes(name);
    expect(await Promise.all(names.map(isSaved))).not.toContain(false);
  });
});

it('a slave that catches up deletes the messages of a topic that was deleted and made again meanwhile', async () => {
  const { master, slave } = await pair({ inSyncReplicas: 1 });
  await master.caller.send('T', 'old');
  await settled(async () => expect(await slave.bodies('T')).toEqual(['old']));
  await slave.stop();
  await master.caller.call(protocol.DeleteTopicInBroker, { topic: 'T' });
  await master.caller.send('T', 'new', { queueId: 1 });
  await slave.runAs('SLAVE');
  await settled(async () => expect((await slave.caller.pull('T', 0, { queueId: 1 })).code).toBe(ResponseCode.SUCCESS));
  expect(await slave.bodies('T')).toEqual([]);
});

it('a master sends a slave only the rows that have changed since its version', async () => {
  const master = await set.add('ASYNC_MASTER');
  const ask = (dataVersion: protocol.DataVersion) =>
    master.caller.call(protocol.GetAllTopicConfig, { dataVersion: protocol.encodeDataVersion(dataVersion).toString(), changesOnly: true });
  await createTopic(master, 'leaving');
  const { dataVersion } = protocol.TopicConfigSerializeWrapper.decode((await master.caller.call(protocol.GetAllTopicConfig, {})).body);
  await createTopic(master, 'joining');
  await master.caller.call(protocol.DeleteTopicInBroker, { topic: 'leaving' });
  const { changed, topicConfigTable } = protocol.TopicChanges.decode((await ask(dataVersion)).body);
  expect([changed, [...topicConfigTable.keys()]]).toEqual([['joining', 'leaving'], ['joining']]);
  expect((await ask({ ...dataVersion, timestamp: 1 })).header.changesOnly).toBeUndefined();
  expect(master.broker.health()).not.toHaveProperty('replication');
  expect(protocol.decodeHARuntimeInfo((await master.caller.call(protocol.GetBrokerHaStatus, {})).body).masterCommitLogMaxOffset).toBe(0);
});

it("a SYNC_MASTER logs an administrator's commit that is in effect, although its slave has not confirmed it", async () => {
  const master = await set.add('SYNC_MASTER', { slaveTimeout: 50 });
  await set.addSlave(master, { haMasterAddress: await relay.to(master) });
  await master.caller.send('T', 'a');
  await master.commit('T', 1);
  // A commit that follows a reset is a reset too, and waits for the slave.
  await master.caller.call(protocol.InvokeBrokerToResetOffset, { group: 'G', topic: 'T', timestamp: -1, isForce: true });
  relay.stall();
  const commit = { consumerGroup: 'G', topic: 'T', queueId: 0, commitOffset: 0 };
  const { remark } = await master.caller.call(protocol.UpdateConsumerOffset, commit, { ext: new Map([[protocol.FROM_ADMIN, 'true']]) });
  expect([remark, await master.offset('T')]).toEqual([expect.stringContaining('have not confirmed it'), 0]);
  expect(master.logs.filter((line) => line.startsWith('a consumer offset was set'))).toEqual([expect.stringContaining('"commitOffset":0')]);
});

it('a SYNC_MASTER takes changes before its first slave, doubts them while that stalls, and refuses them without it', async () => {
  const master = await set.add('SYNC_MASTER', { slaveTimeout: 50 });
  expect((await createTopic(master, 'early')).code).toBe(ResponseCode.SUCCESS);
  const slave = await set.addSlave(master, { haMasterAddress: await relay.to(master) });
  relay.stall();
  const { topics } = (await set.client()).admin();
  const create = (topic: string) => topics.createOrUpdate({ topic }, { address: master.broker.address });
  const retriable = (text: string) => ({ responseCode: 14, retriable: true, remark: expect.stringContaining(text) });
  await expect(create('doubted')).rejects.toMatchObject(retriable('repeat the request'));
  await slave.stop();
  relay.close();
  await settled(() => expect(master.replication?.slaves).toEqual([]));
  await expect(create('refused')).rejects.toMatchObject(retriable('nothing was changed'));
  expect(saved(master, 'topics.json')).not.toContain('refused');
});
