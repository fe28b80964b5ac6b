import * as protocol from '../../src/protocol/index.js';
import { subscriptionTo } from '../broker/broker-fixture.js';
import { ClassicSet, settled, type Member } from './classic-set.js';

const { ResponseCode } = protocol;

let set: ClassicSet;
let a: Member;
let b: Member;
beforeEach(async () => {
  set = await ClassicSet.start({ timerWheelEnable: false });
  [a, b] = [await set.add('ASYNC_MASTER', { brokerName: 'a' }), await set.add('ASYNC_MASTER', { brokerName: 'b' })];
  await (await set.client()).admin().topics.createOrUpdate({ topic: 'T', readQueueNums: 2, writeQueueNums: 2 });
  await join();
});
afterEach(() => set.close());

const join = () => Promise.all(['one', 'two', 'two2'].map((clientId) => a.client(clientId).subscribe('G', subscriptionTo('T'))));

/** `broker:queue:mode` for each assignment; undefined when the answer has no list. */
async function assigned(clientId: string, more: Partial<protocol.QueryAssignmentRequestBody> = {}): Promise<string[] | undefined> {
  const query = { topic: 'T', consumerGroup: 'G', clientId, strategyName: 'AVG', messageModel: 'CLUSTERING', ...more } as const;
  const { body } = await a.caller.call(protocol.QueryAssignment, {}, { body: protocol.encodeQueryAssignmentRequestBody(query) });
  if (body?.toString() === '{}') return undefined;
  const { messageQueueAssignments } = protocol.decodeQueryAssignmentResponseBody(body);
  return messageQueueAssignments.map(({ messageQueue, mode }) => `${messageQueue?.brokerName}:${messageQueue?.queueId}:${mode}`);
}

async function setMode({ caller }: Member, topic: string, consumerGroup: string): Promise<number> {
  const body = protocol.encodeSetMessageRequestModeRequestBody({ topic, consumerGroup, mode: 'POP', popShareQueueNum: 0 });
  return (await caller.call(protocol.SetMessageRequestMode, {}, { body })).code;
}

describe('assignment by the broker', () => {
  it('shares the queues of all brokers by the strategy of the client, also while no name server answers', async () => {
    expect([await assigned('one'), await assigned('two'), await assigned('stranger')]).toEqual([
      ['a:0:PULL', 'a:1:PULL'],
      ['b:0:PULL'],
      [],
    ]);
    expect(await assigned('one', { messageModel: 'BROADCASTING' })).toHaveLength(4);
    for (const unknown of [{ topic: 'other' }, { consumerGroup: 'other' }, { strategyName: 'MACHINE_ROOM' }])
      expect(await assigned('one', unknown)).toBeUndefined();
    await set.nameServer.stop(0);
    expect(await assigned('one', { strategyName: 'AVG_BY_CIRCLE' })).toEqual(['a:0:PULL', 'b:1:PULL']);
  });

  it('gives each member every broker after setConsumeMode, also after a restart', async () => {
    const { groups } = (await set.client()).admin();
    expect(await groups.consumeMode('G', 'T', b.broker.address)).toBeUndefined();
    await groups.setConsumeMode('G', 'T', 'POP');
    expect(await groups.consumeMode('G', 'T', b.broker.address)).toBe('POP');
    await a.runAs('ASYNC_MASTER', { brokerName: 'a' });
    await join();
    expect(await assigned('two')).toEqual(['a:-1:POP', 'b:-1:POP']);
  });

  it('follows defaultMessageRequestMode, except for the retry topic', async () => {
    await a.runAs('ASYNC_MASTER', { brokerName: 'a', defaultMessageRequestMode: 'POP' });
    await join();
    expect(await assigned('one')).toEqual(['a:-1:POP', 'b:-1:POP']);
    await settled(async () => expect(await assigned('one', { topic: '%RETRY%G' })).toEqual(['a:0:PULL']));
  });

  it('refuses a mode for a retry topic, an unknown topic, an unknown group and at a slave', async () => {
    await b.runAs('ASYNC_MASTER', { brokerName: 'b', autoCreateSubscriptionGroup: false });
    const slave = await set.add('SLAVE', { brokerName: 'a' });
    expect([
      await setMode(a, '%RETRY%G', 'G'),
      await setMode(a, 'other', 'G'),
      await setMode(b, 'T', 'G'),
      await setMode(slave, 'T', 'G'),
    ]).toEqual([
      ResponseCode.NO_PERMISSION,
      ResponseCode.TOPIC_NOT_EXIST,
      ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
      ResponseCode.SYSTEM_ERROR,
    ]);
    const { groups } = (await set.client()).admin();
    await expect(groups.setConsumeMode('G', 'other', 'POP')).rejects.toMatchObject({ responseCode: ResponseCode.TOPIC_NOT_EXIST });
    await expect(groups.setConsumeMode('G', 'T', 'pop' as 'POP')).rejects.toMatchObject({ field: 'mode' });
  });

  it('names topic and group within the namespace of the administrator', async () => {
    const { topics, groups } = (await set.client({ namespace: 'dev' })).admin();
    await topics.createOrUpdate({ topic: 'T' });
    await groups.setConsumeMode('G', 'T', 'POP');
    expect(await groups.consumeMode('G', 'T', a.broker.address)).toBe('POP');
    expect(await assigned('one')).toEqual(['a:0:PULL', 'a:1:PULL']);
  });
});
