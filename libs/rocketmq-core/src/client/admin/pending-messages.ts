import { isOperationFailed } from '../../base/index.js';
import { isDlqTopic, isRetryTopic, isSystemGroup, lengthOf } from '../../protocol/index.js';
import { InvalidInput, isCallRefused } from '../errors.js';
import type { AdminCallLimits } from './admin-call.js';
import type { DeletionGuard, DoomedTopic } from './deletion-guard.js';
import { DelayedAdmin } from './delayed.js';
import type { BrokerTools } from './procedures/brokers/broker-tools.js';
import { lagIn, pendingLetters } from './procedures/brokers/remaining-messages.js';
import type { QueueRange } from './store-reader.js';
import { TransactionAdmin } from './transactions.js';

/** A count, and what it counts in the singular and in the plural. */
type Pending = readonly [count: number, one: string, many: string];

const FORCE = 'force the deletion (--force, or the option force)';

/** Finds the pending messages in the topics that a deletion would destroy. */
export class PendingMessages implements DeletionGuard {
  constructor(private readonly tools: () => BrokerTools) {}

  async assertNothingPending(subject: string, find: () => Promise<readonly DoomedTopic[]>, limits: AdminCallLimits): Promise<void> {
    const pending = await find()
      .then((doomed) => this.pendingIn(doomed, limits))
      .catch((error: unknown) => {
        // Only a refusal lasts. After any other failure, the deletion can simply be repeated.
        if (!isCallRefused(error) || error.retriable) throw error;
        const cause = `its pending messages could not be counted (${error.message})`;
        throw new InvalidInput('force', `${subject} was not deleted, because ${cause}: to delete it anyway, ${FORCE}`);
      });
    const sums = new Map<string, Pending>();
    for (const [count, one, many] of pending) if (count > 0) sums.set(one, [count + (sums.get(one)?.[0] ?? 0), one, many]);
    if (sums.size === 0) return;
    const list = Array.from(sums.values(), ([count, one, many]) => `${count} ${count === 1 ? one : many}`).join(', ');
    const remedy = `wait until all messages are consumed, and resend or dismiss any dead letters. To delete these too, ${FORCE}`;
    throw new InvalidInput('force', `${subject} was not deleted, because it has ${list}: ${remedy}`);
  }

  private async pendingIn(doomed: readonly DoomedTopic[], limits: AdminCallLimits): Promise<Pending[]> {
    const tools = this.tools();
    const pending: Pending[] = [];
    for (const one of doomed) {
      const [first, ...others] = await tools.store.ranges(one.address, one.topic, limits);
      if (first === undefined) continue;
      const ranges = [first, ...others] as const;
      if (isDlqTopic(one.topic))
        pending.push([lengthOf(await pendingLetters(tools, ranges, limits)), 'pending dead letter', 'pending dead letters']);
      else pending.push(...(await backlogs(tools, one, ranges, limits)), ...(await heldBack(tools, one, limits)));
    }
    return pending;
  }
}

async function backlogs(
  tools: BrokerTools,
  { address, topic, reader }: DoomedTopic,
  ranges: readonly [QueueRange, ...QueueRange[]],
  limits: AdminCallLimits,
): Promise<Pending[]> {
  if (lengthOf(ranges) === 0) return [];
  if (reader !== undefined) return [[(await lagIn(tools, reader, ranges, limits)).lag, 'waiting retry', 'waiting retries']];
  const behind: (readonly [group: string, lag: number])[] = [];
  for (const group of await tools.topics.groupsAt(topic, address, limits)) {
    const lag = isSystemGroup(group) ? 0 : (await lagIn(tools, group, ranges, limits)).lag;
    // The members of a broadcasting group keep their offsets themselves.
    if (lag > 0 && (await tools.groups.connections(group, address, limits))?.messageModel !== 'BROADCASTING') behind.push([group, lag]);
  }
  // The offsets of a deleted group can remain.
  const groups = behind.length === 0 ? undefined : await tools.groups.configs(address, limits);
  return behind
    .filter(([group]) => groups?.has(group))
    .map(([group, lag]) => [lag, `message that group ${group} has not consumed`, `messages that group ${group} has not consumed`]);
}

/** The messages that the broker keeps in its own topics until they are due or committed. */
async function heldBack(
  { call, store, cluster }: BrokerTools,
  { address, topic }: DoomedTopic,
  limits: AdminCallLimits,
): Promise<Pending[]> {
  const delayed = await new DelayedAdmin(call, store, cluster).countFor(topic, address, limits);
  if (isRetryTopic(topic)) return [[delayed, 'waiting retry', 'waiting retries']];
  const open = await new TransactionAdmin(call, store, cluster).countFor(topic, address, limits).catch((error: unknown) => {
    // Apache's broker may keep them where no client can count them.
    if (isOperationFailed(error) && error.reason === 'refused' && !isCallRefused(error)) return 0;
    throw error;
  });
  return [
    [delayed, 'delayed message', 'delayed messages'],
    [open, 'undecided transaction', 'undecided transactions'],
  ];
}
