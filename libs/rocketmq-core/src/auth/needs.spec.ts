import {
  commandByCode,
  encodeHeartbeatData,
  RequestCode,
  type AccessRule,
  type HeartbeatData,
  type SubscriptionData,
} from '../protocol/index.js';
import { needsOf } from './needs.js';

function needs(code: number, header: Readonly<Record<string, unknown>>, body?: Buffer): string[] {
  const rule = commandByCode(code)?.accessRule as AccessRule;
  return needsOf(rule, header, body, 'C1').map(({ type, name, actions }) => `${actions.join('|')} ${type}:${name}`);
}

describe('the needs of a request', () => {
  it('are its actions on each name in the header', () => {
    expect(needs(RequestCode.PULL_MESSAGE, { consumerGroup: 'G', topic: 'T' })).toEqual(['Sub Group:G', 'Sub Topic:T']);
    expect(needs(RequestCode.QUERY_CORRECTION_OFFSET, { compareGroup: 'G', topic: 'T', filterGroups: 'A,B' })).toEqual([
      'Get Group:A',
      'Get Group:B',
      'Get Group:G',
      'Get Topic:T',
    ]);
  });

  it('treat a retry topic as its group, whose consumers may send there, and a dead-letter topic as a topic', () => {
    expect(needs(RequestCode.SEND_MESSAGE_V2, { topic: '%RETRY%G' })).toEqual(['Sub Group:G']);
    expect(needs(RequestCode.PULL_MESSAGE, { consumerGroup: 'mine', topic: '%DLQ%other' })).toEqual([
      'Sub Group:mine',
      'Sub Topic:%DLQ%other',
    ]);
  });

  it('treat a POP retry topic as the popped topic in an acknowledgement of its group, and nowhere else', () => {
    for (const code of [RequestCode.ACK_MESSAGE, RequestCode.CHANGE_MESSAGE_INVISIBLETIME])
      for (const topic of ['%RETRY%G_T', '%RETRY%G+T'])
        expect(needs(code, { consumerGroup: 'G', topic })).toEqual(['Sub Group:G', 'Sub Topic:T']);
    expect(needs(RequestCode.ACK_MESSAGE, { consumerGroup: 'mine', topic: '%RETRY%G+T' })).toEqual(['Sub Group:mine', 'Sub Group:G']);
    expect(needs(RequestCode.PULL_MESSAGE, { consumerGroup: 'G', topic: '%RETRY%G_T' })).toEqual(['Sub Group:G', 'Sub Group:G_T']);
  });

  it('are on the cluster when the request names nothing', () => {
    expect(needs(RequestCode.GET_BROKER_CONFIG, {})).toEqual(['Get Cluster:C1']);
    expect(needs(RequestCode.RESUME_CHECK_HALF_MESSAGE, { topic: '' })).toEqual(['Update Cluster:C1']);
    expect(needs(RequestCode.REGISTER_BROKER, { clusterName: 'C2' })).toEqual(['Update Cluster:C2']);
  });

  it('are in the body of a heartbeat; a producer needs none', () => {
    const subscription = { topic: 'T' } as SubscriptionData;
    const consumer = { groupName: 'G', subscriptionDataSet: [subscription, { ...subscription, topic: '%RETRY%G' }] };
    const heartbeat = { clientID: 'c', producerDataSet: [{ groupName: 'P' }] } as unknown as HeartbeatData;
    const body = (consumers: readonly unknown[]) => encodeHeartbeatData({ ...heartbeat, consumerDataSet: consumers } as HeartbeatData);
    expect(needs(RequestCode.HEART_BEAT, {}, body([]))).toEqual([]);
    expect(needs(RequestCode.HEART_BEAT, {}, body([consumer]))).toEqual(['Sub Topic:T', 'Sub Group:G', 'Sub Group:G']);
  });

  it('cannot be left out by leaving out the name', () => {
    expect(() => needs(RequestCode.SEND_MESSAGE_V2, {})).toThrow('missing header field topic');
    expect(() => needs(RequestCode.LOCK_BATCH_MQ, {}, Buffer.from('{'))).toThrow('JSON at character 1');
  });
});
