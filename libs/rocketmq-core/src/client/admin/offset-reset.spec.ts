import { type Command, encodeConsumerConnection, GetBrokerConfig, GetConsumerConnectionList } from '../../protocol/index.js';
import type { AdminCall } from './admin-call.js';
import { BrokerScope } from './broker-scope.js';
import { OffsetReset } from './offset-reset.js';
import { resetRequest } from './reset-plan.js';
import type { TopicAdmin } from './topics.js';

/** Resets a broadcasting group at a broker that answers as Apache's do. */
async function resetAtApache(memberCount: number, config: string) {
  const connectionSet = Array.from({ length: memberCount }, (_, at) => ({
    clientId: `c${at}`,
    clientAddr: 'h:2',
    language: 'JAVA' as const,
    version: 1,
  }));
  const members = encodeConsumerConnection({
    connectionSet,
    messageModel: 'BROADCASTING',
    consumeType: 'CONSUME_PASSIVELY',
    consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET',
    subscriptionTable: new Map(),
  });
  const bodies = new Map<Command, Buffer>([
    [GetConsumerConnectionList, members],
    [GetBrokerConfig, Buffer.from(config)],
  ]);
  const broker = (_: string, command: Command) => Promise.resolve({ body: bodies.get(command) ?? Buffer.from('{}'), ext: new Map() });
  const topics = { route: () => Promise.resolve(undefined) };
  const topicScope = () => Promise.resolve(BrokerScope.at('h:1'));
  const call = { broker, topicScope } as unknown as AdminCall;
  const resets = new OffsetReset(call, topics as unknown as TopicAdmin, undefined as never, undefined as never);
  return resets.apply(await resets.check(resetRequest('G', 'T', {})));
}

describe('the reset of a broadcasting group at a broker of Apache', () => {
  it('is refused where it would reach one of several members', async () => {
    await expect(resetAtApache(2, 'useServerSideResetOffset=true')).rejects.toThrow('only one member of the broadcasting group G');
  });

  it.each([
    [1, 'useServerSideResetOffset=true'],
    [2, 'useServerSideResetOffset=false'],
  ])('is made with %i members and %s', async (memberCount, config) => {
    expect(await resetAtApache(memberCount, config)).toEqual([]);
  });
});
