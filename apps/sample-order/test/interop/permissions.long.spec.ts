import 'reflect-metadata';
import { RocketMQConnection } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import { rm } from 'node:fs/promises';
import { startSecuredCluster, users } from '../../../../libs/rocketmq-core/test/kit/java-secured-cluster.js';
import { eventually } from '../../../../libs/rocketmq-core/testing/eventually.js';
import { plannedShop, shopDay } from './shop-day.js';

const noAutoCreation = { autoCreateTopicEnable: false, autoCreateSubscriptionGroup: false };

async function startOurs() {
  const access = {
    authenticationEnabled: true,
    authorizationEnabled: true,
    innerClientAuthenticationCredentials: JSON.stringify(users.admin),
  };
  const testing = await RocketMQTesting.start({ broker: { ...noAutoCreation, ...access }, credentials: users.admin });
  return { nameServers: testing.namesrvAddr, stop: () => testing.stop() };
}

describe.each([
  // Here the permission for a group also covers its dead letters, for which Apache needs one of their own.
  ['our broker', startOurs, { 'Sub Topic:%DLQ%order-shipping': 'works' }],
  ['Apache’s broker 5.5.1', () => startSecuredCluster('5.5.1', { ...noAutoCreation, timerWheelEnable: true }), {}],
])('the order service at %s', (_, start, implied) => {
  it('works with exactly the permissions of its plan, and not without one of them that the others do not imply', async () => {
    const [cluster, { plan, dataDir }] = await Promise.all([start(), plannedShop()]);
    const client = { credentials: users.admin };
    const administrator = new RocketMQConnection('administrator', { namesrvAddr: cluster.nameServers, client });
    const admin = (await administrator.start()).admin();
    const planned = plan.permissions.flatMap(({ resource, actions }) => actions.map((action) => ({ resource, action })));
    // The others are for an audit, which is not part of a day in the shop.
    const grants = planned.filter(({ resource, action }) => action !== 'Get' && resource !== 'Group:TOOLS_CONSUMER');
    const outcomes: Record<string, string> = {};
    try {
      for (const [at, without] of [undefined, ...grants].entries()) {
        const [username, password] = [`planned-${at}`, `secret-of-planned-${at}`];
        await admin.users.create({ username, password });
        await admin.metadata.import(admin.metadata.parse(plan.toImportFile(without === undefined ? username : undefined)));
        for (const { topic } of plan.topics) await eventually(`a route to ${topic}`, () => admin.topics.route(topic), Boolean);
        const policies = plan.permissions
          .map(({ resource, actions }) => ({
            resource,
            actions: actions.filter((one) => resource !== without?.resource || one !== without.action),
            decision: 'Allow' as const,
          }))
          .filter(({ actions }) => actions.length > 0);
        if (without !== undefined) await admin.acls.put(username, policies);
        const keys = { ROCKETMQ_ACCESS_KEY: username, ROCKETMQ_SECRET_KEY: password };
        const name = without === undefined ? 'all' : `${without.action} ${without.resource}`;
        outcomes[name] = await shopDay({ ...keys, NAMESRV_ADDR: cluster.nameServers, DATA_DIR: dataDir });
      }
    } finally {
      await administrator.close();
      await Promise.all([cluster.stop(), rm(dataDir, { recursive: true, force: true })]);
    }
    expect([grants.length, planned.length]).toEqual([17, 29]);
    expect(outcomes).toEqual({
      all: 'works',
      ...Object.fromEntries(grants.map(({ action, resource }) => [`${action} ${resource}`, 'refused'])),
      ...implied,
    });
  }, 900_000);
});
