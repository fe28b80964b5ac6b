import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readPlainAclFiles } from 'rocketmq-server/internal/plain-acl';
import { Permissions, policiesOf } from '../../../libs/rocketmq-core/src/auth/index.js';

const texts = [undefined, 'DENY', 'PUB', 'SUB', 'PUB|SUB'] as const;
type Text = (typeof texts)[number];

let home: string;
beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), 'migrated-'));
  mkdirSync(join(home, 'conf'));
});
afterAll(() => rmSync(home, { recursive: true }));

function migrated(fields: Readonly<Record<string, unknown>>) {
  const account = JSON.stringify({ accessKey: 'shop', secretKey: 'secret', ...fields });
  writeFileSync(join(home, 'conf/plain_acl.yml'), `accounts:\n- ${account}`);
  const { userType, policies = [] } = readPlainAclFiles(home, { log: () => undefined })[0] ?? {};
  const permissions = new Permissions(policiesOf({ policies }));
  return (action: 'Pub' | 'Sub' | 'Get' | 'Create' | 'Update', type: 'Topic' | 'Group' | 'Cluster', name: string) =>
    userType === 'Super' || permissions.decide({ type, name, actions: [action] }, Buffer.alloc(4)) === 'Allow';
}

/** As Java 4.9: PlainPermissionManager.checkPerm. */
const allowedIn4 = (action: 'PUB' | 'SUB', listed: Text, others: Text) => (listed ?? others ?? 'DENY').includes(action);

describe('a migrated account', () => {
  it.each([false, true])('sends and consumes exactly where it could in 4.x, with admin: %s', (admin) => {
    for (const [listed, defaultTopicPerm, defaultGroupPerm] of texts.flatMap((a) => texts.flatMap((b) => texts.map((c) => [a, b, c])))) {
      const lines = (...names: string[]) => (listed === undefined ? [] : names.map((name) => `${name}=${listed}`));
      const account = {
        admin,
        defaultTopicPerm,
        defaultGroupPerm,
        topicPerms: ['x=SUB', ...lines('orders', '%DLQ%mail')],
        groupPerms: lines('billing'),
      };
      const may = migrated(account);
      const topics = [
        ['orders', listed],
        ['%DLQ%mail', listed],
        ['refunds', undefined],
        ['%DLQ%billing', undefined],
      ] as const;
      // Get on a topic shows its messages, for which 4.x asks SUB.
      const actual = topics.map(([name]) => [may('Pub', 'Topic', name), may('Sub', 'Topic', name), may('Get', 'Topic', name)]);
      const expected = topics.map(([, own]) => (['PUB', 'SUB', 'SUB'] as const).map((action) => allowedIn4(action, own, defaultTopicPerm)));
      actual.push([may('Sub', 'Group', 'billing'), may('Sub', 'Group', 'mail')]);
      expected.push([allowedIn4('SUB', listed, defaultGroupPerm), allowedIn4('SUB', undefined, defaultGroupPerm)]);
      actual.push([may('Create', 'Topic', 'orders'), may('Create', 'Group', 'new'), may('Update', 'Cluster', 'C')]);
      expected.push([admin, admin, admin]);
      expect([account, actual]).toEqual([account, expected]);
    }
  });

  it('has the last permission of a name, and a retry topic among its topics is a group', () => {
    const may = migrated({
      topicPerms: ['orders=PUB', 'orders=SUB', '%RETRY%billing=DENY'],
      groupPerms: ['billing=SUB', '%RETRY%mail=SUB'],
    });
    expect([may('Pub', 'Topic', 'orders'), may('Sub', 'Topic', 'orders')]).toEqual([false, true]);
    expect([may('Sub', 'Group', 'billing'), may('Sub', 'Group', 'mail')]).toEqual([false, false]);
  });

  it('writes traces, and does not read them', () => {
    const may = migrated({ defaultTopicPerm: 'DENY' });
    expect([may('Pub', 'Topic', 'RMQ_SYS_TRACE_TOPIC'), may('Sub', 'Topic', 'RMQ_SYS_TRACE_TOPIC')]).toEqual([true, false]);
  });
});
