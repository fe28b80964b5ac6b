import { isOperationFailed } from '../../base/index.js';
import { isDlqTopic, isRetryTopic, isSystemGroup, lengthOf, REDRIVE_SUFFIX, retryTopic, stateTopicOf } from '../../protocol/index.js';
import { InvalidInput, isCallRefused } from '../errors.js';
import type { AdminCallLimits } from './admin-call.js';
import {
  type DeletionGuard,
  type DoomedTopic,
  isLastingRefusal,
  type OrphanedCount,
  type PendingCount,
  type PendingReport,
} from './deletion-guard.js';
import { DelayedAdmin } from './delayed.js';
import { orphanedMessages, readersOf } from './orphaned-messages.js';
import type { BrokerTools } from './procedures/brokers/broker-tools.js';
import { lagIn, pendingLetters } from './procedures/brokers/remaining-messages.js';
import type { QueueRange } from './store-reader.js';
import { TransactionAdmin } from './transactions.js';

type Kind = PendingCount['kind'];
type Ranges = readonly [QueueRange, ...QueueRange[]];

const FORCE = 'force the deletion (--force, or the option force)';
const REMEDY = 'wait until all messages are consumed, resend or dismiss any dead letters, and remove the subscriptions that are obsolete';

const NOUNS = {
  retries: ['waiting retry', 'waiting retries'],
  delayed: ['delayed message', 'delayed messages'],
  transactions: ['undecided transaction', 'undecided transactions'],
  deadLetters: ['pending dead letter', 'pending dead letters'],
  letterStates: ['record of resent or dismissed dead letters', 'records of resent or dismissed dead letters'],
  backlog: ['message', 'messages'],
} as const;

const detailOf = (pending: PendingCount) =>
  pending.kind === 'backlog' ? ` that group ${pending.group} has not consumed in ${pending.topic}` : '';

/** Finds the pending messages that a deletion would destroy. The admin client, the command and the console all ask here. */
export class PendingMessages implements DeletionGuard {
  constructor(private readonly tools: () => BrokerTools) {}

  async count(doomed: readonly DoomedTopic[], limits: AdminCallLimits): Promise<PendingReport> {
    const tally = new Tally(this.tools(), limits);
    for (const one of doomed) await tally.addTopic(one);
    return tally.report;
  }

  orphaned(doomed: readonly DoomedTopic[], limits: AdminCallLimits): Promise<readonly OrphanedCount[]> {
    return orphanedMessages(this.tools(), doomed, limits);
  }

  async assertNone(subject: string, report: Promise<PendingReport>): Promise<void> {
    const { pending, uncounted } = await report;
    const counts = pending.map((one) => `${one.count} ${NOUNS[one.kind][one.count === 1 ? 0 : 1]}${detailOf(one)}`).join(', ');
    const missing = uncounted.map(({ kind }) => (kind === 'backlog' ? 'unconsumed messages' : NOUNS[kind][1])).join(', ');
    const unknown = uncounted[0] === undefined ? [] : [`its ${missing} could not be counted (${uncounted[0].reason})`];
    const causes = [...(pending.length > 0 ? [`it has ${counts}`] : []), ...unknown];
    if (causes.length === 0) return;
    const remedy = pending.length > 0 ? `${REMEDY}. To delete these too` : 'to delete it anyway';
    throw new InvalidInput('force', `${subject} was not deleted, because ${causes.join(', and ')}: ${remedy}, ${FORCE}`);
  }
}

/** The counts of one deletion. A refusal concerns only the kinds for which it was asked. */
class Tally {
  private readonly sums = new Map<string, PendingCount>();
  private readonly refusals = new Map<Kind, string>();
  private readonly seen = new Set<string>();

  constructor(
    private readonly tools: BrokerTools,
    private readonly limits: AdminCallLimits,
  ) {}

  get report(): PendingReport {
    return { pending: [...this.sums.values()], uncounted: Array.from(this.refusals, ([kind, reason]) => ({ kind, reason })) };
  }

  async addTopic(doomed: DoomedTopic): Promise<void> {
    const { tools, limits } = this;
    const { address, topic, reader, stays } = doomed;
    if (this.seen.has(`${address} ${topic}`)) return;
    this.seen.add(`${address} ${topic}`);
    const kinds = kindsIn(doomed);
    // The states of a group's letters go with those letters.
    if (kinds.length === 0) return;
    const [first, ...others] = (await this.unlessRefused(kinds, () => tools.store.ranges(address, topic, limits))) ?? [];
    if (first === undefined) return;
    for (const kind of kinds) await this.unlessRefused([kind], () => this.addKind(kind, doomed, [first, ...others]));
    if (stays === true || (reader !== undefined && isRetryTopic(topic))) return;
    const retryTopics = await this.unlessRefused(['retries'], () => tools.topics.deletedWith(topic, address, limits));
    for (const one of retryTopics ?? []) await this.addTopic(one);
  }

  private async addKind(kind: Kind, doomed: DoomedTopic, ranges: Ranges): Promise<void> {
    const { tools, limits } = this;
    const { address, topic, reader } = doomed;
    if (kind === 'backlog') return this.addBacklogs(doomed, ranges);
    if (kind === 'deadLetters') return this.add({ kind, count: lengthOf(await pendingLetters(tools, ranges, limits)) });
    if (kind === 'letterStates') return this.add({ kind, count: lengthOf(ranges) });
    if (kind === 'transactions') return this.add({ kind, count: await undecidedCount(tools, doomed, limits) });
    if (reader !== undefined && lengthOf(ranges) > 0) this.add({ kind, count: (await lagIn(tools, reader, ranges, limits)).lag });
    this.add({ kind, count: await new DelayedAdmin(tools.call, tools.store, tools.cluster).countFor(topic, address, limits) });
  }

  private async addBacklogs(doomed: DoomedTopic, ranges: Ranges): Promise<void> {
    const { tools, limits } = this;
    const { address, topic, reader, stays } = doomed;
    if (lengthOf(ranges) === 0) return;
    for (const group of stays === true && reader !== undefined ? [reader] : await readersOf(tools, doomed, limits))
      await this.unlessRefused(['backlog'], async () => {
        const count = isSystemGroup(group) ? 0 : (await lagIn(tools, group, ranges, limits)).lag;
        if (count > 0 && (await this.waits(group, address, topic))) this.add({ kind: 'backlog', count, group, topic });
      });
  }

  /** Whether the offsets of a group stand for consumers that wait for the rest. */
  private async waits(group: string, address: string, topic: string): Promise<boolean> {
    const { groups, topics } = this.tools;
    const { limits } = this;
    // A redrive stores its progress as the offset of a group, which has no consumers and therefore no retries.
    if (isDlqTopic(topic) && (group.endsWith(REDRIVE_SUFFIX) || !(await topics.config(retryTopic(group), address, limits)))) return false;
    // The members of a broadcasting group keep their offsets themselves.
    if ((await groups.connections(group, address, limits))?.messageModel === 'BROADCASTING') return false;
    // The offsets of a deleted group can remain. For a user who may not list the groups, it may exist.
    const configs = await groups.configs(address, limits).catch((error: unknown) => {
      if (!isLastingRefusal(error)) throw error;
    });
    return configs?.has(group) !== false;
  }

  private add(pending: PendingCount): void {
    const key = pending.kind + detailOf(pending);
    if (pending.count > 0) this.sums.set(key, { ...pending, count: pending.count + (this.sums.get(key)?.count ?? 0) });
  }

  private async unlessRefused<T>(kinds: readonly Kind[], ask: () => Promise<T>): Promise<T | undefined> {
    try {
      return await ask();
    } catch (error) {
      if (!isLastingRefusal(error)) throw error;
      for (const kind of kinds) if (!this.refusals.has(kind)) this.refusals.set(kind, error.message);
      return undefined;
    }
  }
}

/** The kinds of messages that can wait in a topic, or for it. */
function kindsIn({ topic, reader, stays }: DoomedTopic): readonly Kind[] {
  // A topic that a deleted group has consumed stays, and so do the messages that are on their way to it.
  if (stays === true) return ['backlog'];
  if (isDlqTopic(topic)) return ['deadLetters', 'backlog'];
  if (!isRetryTopic(topic)) return ['backlog', 'delayed', 'transactions'];
  if (reader === undefined) return ['backlog', 'retries'];
  if (topic === stateTopicOf(reader)) return [];
  return topic === retryTopic(reader) && reader.endsWith(REDRIVE_SUFFIX) ? ['letterStates'] : ['retries'];
}

function undecidedCount({ call, store, cluster }: BrokerTools, { address, topic }: DoomedTopic, limits: AdminCallLimits): Promise<number> {
  return new TransactionAdmin(call, store, cluster).countFor(topic, address, limits).catch((error: unknown) => {
    // Apache's broker may keep them where no client can count them.
    if (isOperationFailed(error) && error.reason === 'refused' && !isCallRefused(error)) return 0;
    throw error;
  });
}
