import { OperationFailed } from '../../base/index.js';
import type { Random } from '../../runtime/index.js';
import type { BrokerCalls } from './calls.js';
import type { ConsumerMembership } from './membership.js';
import type { RouteTable } from './route-table.js';

export interface GroupMembersParts {
  readonly group: string;
  readonly table: Pick<RouteTable, 'brokersOf'>;
  readonly calls: Pick<BrokerCalls, 'consumerIds'>;
  readonly membership: Pick<ConsumerMembership, 'knownAt'>;
  readonly random: Pick<Random, 'below'>;
  readonly timeoutMs: number;
}

/**
 * The client ids of a group. Any broker of a topic knows all of them, because each member sends heartbeats to every broker.
 * @throws OperationFailed when no broker of the topic answers
 */
export async function groupMembers(
  topic: string,
  { group, table, calls, membership, random, timeoutMs }: GroupMembersParts,
): Promise<readonly string[]> {
  const addresses = table.brokersOf(topic);
  const start = random.below(Math.max(1, addresses.length));
  let failure: unknown = new OperationFailed('unavailable', `no broker of topic ${topic} is known`, { retriable: true });
  for (const address of [...addresses.slice(start), ...addresses.slice(0, start)]) {
    try {
      // A broker that was met with a new topic refuses this question until it has got a heartbeat.
      await membership.knownAt(address);
      return await calls.consumerIds(address, group, { timeoutMs });
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}
