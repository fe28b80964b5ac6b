import { setImmediate as turn } from 'node:timers/promises';
import { OperationFailed } from '../../base/index.js';
import type { ConsumerRunningInfo } from '../../protocol/index.js';
import type { LogLevel } from '../../runtime/index.js';
import { CallRefused } from '../errors.js';
import { subscriptionData } from '../instance/group-table.js';
import { SubscriptionCheck } from './subscription-check.js';
import { subscribe } from './subscription-table.js';

/** A member of the group with its tags of topic T; an Error is the answer of the broker that asks it. */
type Members = Record<string, string | Error>;

function create(clientId: string, members: Members) {
  const asked: string[] = [];
  const errors: Record<string, unknown>[] = [];
  const warnings: string[] = [];
  const group = { tags: 'x' };
  const subscribed = (tags: string) => [subscribe('T', tags, 1), subscribe('%RETRY%G', '*', 1)];
  const check = new SubscriptionCheck({
    group: 'G',
    clientId,
    subscribed: () => subscribed(String(members[clientId])),
    table: { brokersOf: () => ['h:1'] },
    calls: {
      runningInfo: (_address, _group, other) => {
        asked.push(other);
        const tags = members[other] ?? '*';
        if (tags instanceof Error) return Promise.reject(tags);
        return Promise.resolve({ subscriptionSet: subscribed(tags).map(subscriptionData) } as unknown as ConsumerRunningInfo);
      },
      groupSubscriptions: () => Promise.resolve(subscribed(group.tags).map(subscriptionData)),
    },
    timeoutMs: 1000,
    logger: {
      log: (level: LogLevel, text, fields = {}) => {
        if (level === 'error') errors.push({ ...fields });
        if (level === 'warn') warnings.push(text);
      },
    },
  });
  const observe = async () => {
    check.observe('T', Object.keys(members));
    await turn();
  };
  return { asked, errors, warnings, group, check, observe };
}

describe('SubscriptionCheck', () => {
  it('reports a member with other tags once, with both client ids', async () => {
    const members: Members = { a: 'x', b: 'y' };
    const { asked, errors, check, observe } = create('a', members);
    await observe();
    await observe();
    expect([asked, errors]).toEqual([
      ['b'],
      [{ group: 'G', clientId: 'a', otherClientId: 'b', subscriptions: 'T: x', otherSubscriptions: 'T: y' }],
    ]);
    expect(check.conflictingMember).toBe('b');
    delete members.b;
    await observe();
    expect([check.conflictingMember, errors.length]).toEqual([undefined, 1]);
  });

  it('compares each member with the next one, so that one request for each member is enough', async () => {
    const members: Members = { a: 'x', b: 'x', c: 'y' };
    const found = ['a', 'b', 'c'].map((clientId) => create(clientId, members));
    for (const { observe } of found) await observe();
    expect(found.map(({ asked }) => asked)).toEqual([['b'], ['c'], ['a']]);
    expect(found.map(({ errors }) => errors.length)).toEqual([0, 1, 1]);
  });

  it('takes the same tags in another order for equal', async () => {
    const { asked, errors, observe } = create('a', { a: 'x || y', b: 'y||x' });
    await observe();
    expect([asked, errors]).toEqual([['b'], []]);
  });

  it('asks again when the broker did not answer', async () => {
    const members: Members = { a: 'x', b: new OperationFailed('timeout', 'late') };
    const { errors, observe } = create('a', members);
    await observe();
    members.b = 'y';
    await observe();
    expect(errors).toHaveLength(1);
  });

  it('compares with the subscriptions of the group behind a proxy, which cannot ask a member', async () => {
    const { errors, group, observe } = create('a', { a: 'x', b: new CallRefused('R', 'h:1', { code: 3, remark: 'not supported' }) });
    await observe();
    group.tags = 'of the group';
    await observe();
    expect(errors).toMatchObject([{ subscriptions: 'T: x', otherSubscriptions: 'T: of the group' }]);
  });

  it('says once that it lacks the permission', async () => {
    const refusal = new CallRefused('R', 'h:1', { code: 16, remark: 'no' });
    const members: Members = { a: 'x', c: refusal };
    const { asked, warnings, observe } = create('a', members);
    await observe();
    members.b = refusal;
    await observe();
    expect([asked, warnings]).toEqual([['c', 'b'], [expect.stringContaining('Get on the group')]]);
  });
});
