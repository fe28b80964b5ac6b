// What an audit accepts as proof that a group had started.
import { eventually } from 'rocketmq-core/internal/testing';
import type { RocketMQTesting } from '../../../testing/index.js';
import { idsOf, type Order } from './billing.js';
import type { OpenBilling } from './fates.suite.js';

export function groupStartSuite(open: OpenBilling, testing: () => RocketMQTesting): void {
  it.each(['a business key', 'the id of a resent message'])('does not take %s for proof that the group had started', async (kind) => {
    const billing = await open(kind === 'a business key' ? { idempotent: { key: ({ id }: Order) => id } } : {});
    const producer = await billing.connection.producer();
    const sendRecurring = () => producer.send({ topic: billing.topic, body: '{"id":"recurring"}' }, { messageId: 'CD'.repeat(16) });
    await sendRecurring();
    await billing.send(idsOf('before', 4));
    await testing().advance(1000);
    await billing.deploy({ consumeFrom: { timestamp: new Date(testing().now()) } });
    await sendRecurring();
    await eventually(() => billing.charges.length === 1);
    await billing.passed();
    await billing.skip(['skipped']);
    expect(await billing.audit()).toMatchObject({ complete: true, limitedBy: 'group-start', handled: 1, missing: [{ keys: ['skipped'] }] });
  });

  it('does not conclude that a group has received old messages from the fact that a new group would', async () => {
    const billing = await open({ consumeFrom: 'last' });
    const { admin, group, topic } = billing;
    await billing.send(idsOf('before', 4));
    // The group starts at the end, as it does while the first message is not in the memory of the broker.
    await admin.groups.createOrUpdate({ groupName: group });
    await admin.offsets.reset(group, topic);
    await testing().advance(1000);
    await billing.deploy();
    expect(await billing.audit()).toMatchObject({ complete: true, limitedBy: 'group-start', missing: [] });
  });

  it('is not shortened by a restart of a group that has lost all its keys', async () => {
    const billing = await (await open()).deploy();
    await billing.skip(['skipped']);
    await testing().advance(1000);
    await billing.deploy();
    expect(await billing.audit()).toMatchObject({ limitedBy: undefined, missingCount: 1 });
  });
}
