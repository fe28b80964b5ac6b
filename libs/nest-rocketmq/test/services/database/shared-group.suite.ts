// Two services have the same producer group, but each has its own transaction log.
import type { ReceivedMessage } from 'rocketmq-core/client';
import { transactionLogToken } from '../../../src/rocketmq.tokens.js';
import type { LoggedSends } from '../../../src/sending/transactional-messages/logged-sends.js';
import type { Service } from './service.js';
import type { World } from './world.js';

export function sharedProducerGroup(world: World): void {
  const startOther = () => world.start({ tables: { transactions: 'other_log' }, createTables: true, relay: false });

  /** Commits a message, and returns what a check of it contains. */
  async function send({ database }: Service, value: number): Promise<ReceivedMessage> {
    const { topic, testing } = world;
    await database.sendInTransaction({ destination: topic, payload: value }, () => Promise.resolve());
    const { messageId, properties } = await testing.waitFor(topic, ({ payload }) => payload === value);
    return { messageId, topic, properties, bornTimestamp: testing.now() } as ReceivedMessage;
  }

  /** Returns the answers for the message, and for one like it whose transaction never began. */
  async function answers({ app }: Service, half: ReceivedMessage): Promise<string[]> {
    const log = app.get<LoggedSends>(transactionLogToken('default'));
    return [await log.checkLocalTransaction(half), await log.checkLocalTransaction({ ...half, messageId: 'never-begun' })];
  }

  it('leaves the transactions of another sender on its topic to that service, which settles them after a restart', async () => {
    const [owner, other] = [await world.start(), await startOther()];
    const half = await send(owner, 1);
    await send(other, 2);
    await owner.app.close();
    expect(await answers(other, half)).toEqual(['unknown', 'unknown']);
    expect(other.warnings.filter((text) => text.includes('its own producer.group'))).toHaveLength(1);
    const restarted = await world.start();
    expect(await answers(restarted, half)).toEqual(['commit', 'rollback']);
    await world.execute(`DELETE FROM rocketmq_transactions WHERE id LIKE 'owner-%'`);
    expect(await answers(restarted, half)).toEqual(['commit', 'unknown']);
  });

  it('rolls back a message without an owner only in a service that sends to its topic', async () => {
    const [owner, other] = [await world.start(), await startOther()];
    const half = await send(owner, 1);
    const ownerless = { ...half, properties: new Map([...half.properties].filter(([name]) => name !== 'NEST_TX_OWNER')) };
    for (const message of [half, ownerless]) expect(await answers(other, message)).toEqual(['unknown', 'unknown']);
    expect(await answers(owner, ownerless)).toEqual(['commit', 'rollback']);
  });
}
