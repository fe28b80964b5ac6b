import { isOperationFailed } from '../../base/index.js';
import { dlqTopic, isDlqTopic, isRetryTopic, isSystemGroup, lengthOf } from '../../protocol/index.js';
import { InvalidInput, isCallRefused } from '../errors.js';
import type { AdminCallLimits } from './admin-call.js';
import type { DeletionGuard, DoomedTopic, PendingCount } from './deletion-guard.js';
import { DelayedAdmin } from './delayed.js';
import type { BrokerTools } from './procedures/brokers/broker-tools.js';
import { lagIn, pendingLetters } from './procedures/brokers/remaining-messages.js';
import type { QueueRange } from './store-reader.js';
import { TransactionAdmin } from './transactions.js';

const FORCE = 'force the deletion (--force, or the option force)';
const REMEDY = 'wait until all messages are consumed, resend or dismiss any dead letters, and remove the subscriptions that are obsolete';

const NOUNS = {
  retries: ['waiting retry', 'waiting retries'],
  delayed: ['delayed message', 'delayed messages'],
  transactions: ['undecided transaction', 'undecided transactions'],
  deadLetters: ['pending dead letter', 'pending dead letters'],
  backlog: ['message', 'messages'],
} as const;

const detailOf = (pending: PendingCount) =>
  pending.kind === 'backlog' ? ` that group ${pending.group} has not consumed in ${pending.topic}` : '';

/** Finds the pending messages that a deletion would destroy. The admin client, the command and the console all ask here. */
export class PendingMessages implements DeletionGuard {
  constructor(private readonly tools: () => BrokerTools) {}

  async count(doomed: readonly DoomedTopic[], limits: AdminCallLimits): Promise<readonly PendingCount[]> {
    const tools = this.tools();
    const sums = new Map<string, PendingCount>();
    for (const one of doomed)
      for (const pending of await pendingIn(tools, one, limits)) {
        const key = pending.kind + detailOf(pending);
        if (pending.count > 0) sums.set(key, { ...pending, count: pending.count + (sums.get(key)?.count ?? 0) });
      }
    return [...sums.values()];
  }

  async assertNone(subject: string, counting: Promise<readonly PendingCount[]>): Promise<void> {
    const pending = await counting.catch((error: unknown) => {
      // Only a refusal lasts. After any other failure, the deletion can simply be repeated.
      if (!isCallRefused(error) || error.retriable) throw error;
      const cause = `its pending messages could not be counted (${error.message})`;
      throw new InvalidInput('force', `${subject} was not deleted, because ${cause}: to delete it anyway, ${FORCE}`);
    });
    if (pending.length === 0) return;
    const list = pending.map((one) => `${one.count} ${NOUNS[one.kind][one.count === 1 ? 0 : 1]}${detailOf(one)}`).join(', ');
    throw new InvalidInput('force', `${subject} was not deleted, because it has ${list}: ${REMEDY}. To delete these too, ${FORCE}`);
  }
}

async function pendingIn(tools: BrokerTools, doomed: DoomedTopic, limits: AdminCallLimits): Promise<PendingCount[]> {
  const { address, topic, reader } = doomed;
  const [first, ...others] = await tools.store.ranges(address, topic, limits);
  if (first === undefined) return [];
  const ranges = [first, ...others] as const;
  if (isDlqTopic(topic) && (reader === undefined || topic === dlqTopic(reader)))
    return [{ kind: 'deadLetters', count: lengthOf(await pendingLetters(tools, ranges, limits)) }];
  const stored = await backlogs(tools, doomed, ranges, limits);
  // A topic that a deleted group has consumed stays, and so do the messages that are on their way to it.
  return reader === undefined || isRetryTopic(topic) ? [...stored, ...(await heldBack(tools, doomed, limits))] : stored;
}

async function backlogs(
  tools: BrokerTools,
  { address, topic, reader }: DoomedTopic,
  ranges: readonly [QueueRange, ...QueueRange[]],
  limits: AdminCallLimits,
): Promise<PendingCount[]> {
  if (lengthOf(ranges) === 0) return [];
  if (reader !== undefined && isRetryTopic(topic)) return [{ kind: 'retries', count: (await lagIn(tools, reader, ranges, limits)).lag }];
  const behind: (readonly [group: string, lag: number])[] = [];
  for (const group of reader === undefined ? await readersOf(tools, { address, topic }, limits) : [reader]) {
    const lag = isSystemGroup(group) ? 0 : (await lagIn(tools, group, ranges, limits)).lag;
    // The members of a broadcasting group keep their offsets themselves.
    if (lag > 0 && (await tools.groups.connections(group, address, limits))?.messageModel !== 'BROADCASTING') behind.push([group, lag]);
  }
  // The offsets of a deleted group can remain.
  const groups = behind.length === 0 ? undefined : await tools.groups.configs(address, limits);
  return behind.filter(([group]) => groups?.has(group)).map(([group, count]) => ({ kind: 'backlog', count, group, topic }));
}

async function readersOf({ topics, groups }: BrokerTools, { address, topic }: DoomedTopic, limits: AdminCallLimits): Promise<Set<string>> {
  const subscribers = (await groups.laggingAt(address, undefined, limits)).filter((one) => one.topic === topic).map(({ group }) => group);
  return new Set([...(await topics.groupsAt(topic, address, limits)), ...subscribers]);
}

/** The messages that the broker keeps in its own topics until they are due or committed. */
async function heldBack(
  { call, store, cluster }: BrokerTools,
  { address, topic }: DoomedTopic,
  limits: AdminCallLimits,
): Promise<PendingCount[]> {
  const delayed = await new DelayedAdmin(call, store, cluster).countFor(topic, address, limits);
  if (isRetryTopic(topic)) return [{ kind: 'retries', count: delayed }];
  const open = await new TransactionAdmin(call, store, cluster).countFor(topic, address, limits).catch((error: unknown) => {
    // Apache's broker may keep them where no client can count them.
    if (isOperationFailed(error) && error.reason === 'refused' && !isCallRefused(error)) return 0;
    throw error;
  });
  return [
    { kind: 'delayed', count: delayed },
    { kind: 'transactions', count: open },
  ];
}
