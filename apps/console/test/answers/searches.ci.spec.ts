import { randomBytes } from 'node:crypto';
import { eventually } from 'rocketmq-core/internal/testing';
import type { Row } from '../cli/terminal.js';
import { AnswerBed, group, HOUR_MS, queue, support, topic } from './answer-bed.js';

const bed = new AnswerBed();

beforeAll(async () => {
  await bed.start();
  await bed.consume();
});
afterAll(() => bed.stop());

const find = async (idOrKey: string, user?: typeof support) =>
  JSON.parse((await bed.run(`find ${idOrKey} --json`, user)).stdout || '[]') as Row[];

describe('a delayed message', () => {
  it.each([{ delayMs: HOUR_MS }, { delayTimeLevel: 18 }])('with %j is found by its key and its id', async (delay) => {
    const key = Object.keys(delay).join();
    const { messageId } = await bed.producer.send({ topic, body: 'job', keys: [key], ...delay });
    await eventually(async () => (await find(key)).length > 0);
    const api = await bed.logIn();
    for (const idOrKey of [key, messageId]) {
      expect(await find(idOrKey)).toMatchObject([{ messageId, state: 'delayed', destination: topic, body: 'job' }]);
      expect(await api.call('GET messages/find', { idOrKey })).toMatchObject({ messages: [{ messageId, topic, delay: {} }], problems: [] });
      expect(await find(idOrKey, support)).toEqual([]);
    }
  });

  it('is found once after its delivery, and not at all after its recall', async () => {
    await bed.producer.send({ topic, body: 'due', keys: ['job'], delayTimeLevel: 1 });
    const { recallHandle = '' } = await bed.producer.send({ topic, body: 'recalled', keys: ['job'], delayMs: HOUR_MS });
    await bed.producer.recall(topic, recallHandle);
    await eventually(async () => (await bed.admin.messages.byKey(topic, 'job')).items.length === 1);
    expect(await find('job')).toMatchObject([{ topic, body: 'due' }]);
  });

  it('of another user neither hides a match nor shows in a notice', async () => {
    await bed.producer.send({ topic: 'public', body: 'mine', keys: ['shared'], delayMs: HOUR_MS });
    for (const body of ['one', 'two', 'three']) await bed.producer.send({ topic, body, keys: ['shared'], delayMs: HOUR_MS });
    await eventually(async () => (await find('shared')).length === 4);
    const found = await (await bed.clientOf(support)).admin().messages.find('shared', ['public'], { limit: 1, withDelayed: true });
    expect([found.items.map(({ body }) => body.toString()), found.notices]).toEqual([['mine'], undefined]);
  });
});

describe('a search by key', () => {
  const kindsOf = async (key: string, limit?: number) =>
    (await bed.admin.messages.byKey('public', key, { limit })).notices?.map(({ kind }) => kind);

  it('has a notice only if there are more matches than its limit', async () => {
    for (const body of ['one', 'two']) await bed.producer.send({ topic: 'public', body, keys: ['pair'] });
    await eventually(async () => (await bed.admin.messages.byKey('public', 'pair')).items.length === 2);
    expect([await kindsOf('pair', 1), await kindsOf('pair', 2)]).toEqual([['truncated'], undefined]);
  });

  it('in all topics has no notice for more matches than a search by id returns', async () => {
    await Promise.all(Array.from({ length: 40 }, () => bed.producer.send({ topic: 'public', body: 'one of many', keys: ['many'] })));
    await eventually(async () => (await bed.admin.messages.byKey('public', 'many')).items.length === 40);
    const { items, notices } = await bed.admin.messages.find('many', ['public']);
    expect([items.length, notices]).toEqual([40, undefined]);
    expect((await bed.admin.messages.find('many', ['public'], { limit: 39 })).notices).toMatchObject([{ kind: 'truncated' }]);
  });

  it('finds the rest or says that it is cut off when the response is full', async () => {
    // Random bodies are not compressed, so three of these fill the 12 MiB of a response.
    for (let sent = 0; sent < 4; sent++) await bed.producer.send({ topic: 'public', body: randomBytes(3_500_000), keys: ['large'] });
    expect(await eventually('the index', () => kindsOf('large'), Boolean)).toEqual(['truncated']);
    const { code, stdout, stderr } = await bed.run('queryMsgByKey -t public -k large --json');
    expect([code, (JSON.parse(stdout) as Row[]).length]).toEqual([0, 3]);
    expect(JSON.parse(stderr.trim().split('\n').at(-1)!)).toMatchObject({ problems: [{ code: 'truncated' }] });
    const search = { topic: 'public', key: 'large' };
    const all = await (await bed.logIn()).call('GET messages', search);
    expect([all.messages.length, all.problems]).toEqual([4, []]);
    // This user may query the index, but may not read the queues.
    const api = await bed.logIn(support);
    expect((await api.call('GET messages.csv', search)).slice(-500)).toContain('The export may be incomplete');
    const indexed = await api.call('GET messages', search);
    expect([indexed.messages.length, indexed.problems]).toMatchObject([3, [{ code: 'truncated' }]]);
  });
});

it('scans the large messages of many queues in order, although it cannot hold one of each', async () => {
  await bed.createTopic('wide', 12);
  const body = randomBytes(3_500_000);
  const sent: string[] = [];
  for (let queueId = 0; queueId < 12; queueId++)
    sent.unshift((await bed.producer.send({ topic: 'wide', body }, { queue: { ...queue, topic: 'wide', queueId } })).messageId);
  await eventually(async () => (await bed.admin.catalog.queues('wide')).items.every(({ maxOffset }) => maxOffset === 1));
  const first = await bed.admin.messages.browse('wide', { limit: 2 });
  const second = await bed.admin.messages.browse('wide', { cursor: first.cursor });
  expect([...first.items, ...second.items].map(({ messageId }) => messageId)).toEqual(sent);
  await bed.admin.topics.delete('wide');
});

it('counts the topics that a user may not read without naming them, and keeps the exit code', async () => {
  const { code, stderr } = await bed.run('find order-7', support);
  expect([code, stderr]).toEqual([3, expect.stringContaining('2 topics were left out, because you may not read them')]);
  expect(stderr).not.toMatch(/orders|billing/);
});

it('says which groups and states it could not read', async () => {
  await bed.admin.acls.put('support', [
    { resource: 'Topic:orders', actions: ['Get'], decision: 'Allow' },
    { resource: 'Group:audit', actions: ['Get'], decision: 'Allow' },
  ]);
  await bed.admin.groups.createOrUpdate({ groupName: 'audit' });
  await bed.admin.offsets.commit('audit', queue, 0);
  const client = await bed.clientOf(support);
  const tracks = await client.admin().messages.consumption((await bed.admin.messages.at(queue, 0))!);
  expect([tracks.map((track) => track.group), tracks.notices]).toMatchObject([['audit'], [{ kind: 'denied', source: 'groups' }]]);
  await bed.client.deadLetters().dismiss(group);
  await bed.admin.acls.put('support', [{ resource: 'Group:billing*', actions: ['Get'], decision: 'Allow' }]);
  expect(await client.deadLetters().counts({ groups: [group] })).toMatchObject({ failures: [], notices: [{ kind: 'assumed' }] });
});

it('names a broker without an index, and one that is stopped', async () => {
  await bed.startBroker('b', { messageIndexEnable: false });
  await eventually(async () => (await bed.admin.cluster.brokers()).length === 2);
  expect((await bed.run('find nothing')).stderr).toContain('messageIndexEnable=false');
  await bed.createTopic('mixed');
  await eventually(async () => (await bed.admin.catalog.queues('mixed')).items.length === 2);
  const sendTo = (brokerName: string) =>
    bed.producer.send({ topic: 'mixed', body: brokerName, keys: ['both'] }, { queue: { ...queue, topic: 'mixed', brokerName } });
  await sendTo('a');
  await eventually(async () => (await bed.admin.messages.byKey('mixed', 'both')).items.length === 1);
  await sendTo('b');
  await eventually(async () => (await bed.admin.messages.browse('mixed')).items.length === 2);
  expect((await (await bed.logIn()).call('GET messages', { topic: 'mixed', key: 'both' })).messages).toHaveLength(2);
  await bed.fixture.cluster.stopBroker('b');
  expect(await bed.admin.catalog.groups()).toMatchObject({ failures: [], notices: [{ kind: 'stopped', source: 'b' }] });
  expect((await bed.admin.topics.list()).notices).toMatchObject([{ kind: 'stopped', source: 'b' }]);
  const { code, stdout } = await bed.run(`consumerProgress -g ${group} --json`);
  expect([code, JSON.parse(stdout)]).toMatchObject([0, { problems: [{ source: 'b', code: 'broker-unreachable' }] }]);
});
