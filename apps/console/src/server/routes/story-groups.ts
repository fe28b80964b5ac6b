import type { GroupMember, MessageConsumption, ReceivedMessage } from 'rocketmq-core/client';
import { deadLetterOf } from 'rocketmq-core/internal/client';
import {
  dlqTopic,
  isDlqTopic,
  popRetryTopics,
  PropertyName,
  RETRY_REASON,
  retryTopic,
  topicOfPopRetry,
} from 'rocketmq-core/internal/protocol';
import type { StoryGroup } from '../../api/index.js';
import { problemsOfMember } from './reported-problems.js';
import { delayTopics, inBatches, oldestFirst, once, type StoryLookups } from './story-lookups.js';

/** A frozen consumer must not hold up the story for long. */
const MEMBER_LIMITS = { timeoutMs: 2000 };

interface Outcome {
  readonly row: StoryGroup;
  /** The copies through which the group or a dead-letter listener has received the message again, oldest first. */
  readonly redeliveries: readonly ReceivedMessage[];
}

const failureTopics = (group: string, topic: string) => [dlqTopic(group), retryTopic(group), ...popRetryTopics(group, topic)];
const hasFailed = ({ state }: MessageConsumption) => state === 'retried' || state === 'dead-letter';
const isDelayed = ({ queue }: ReceivedMessage) => delayTopics.includes(queue.topic);
const isLetter = ({ queue }: ReceivedMessage) => isDlqTopic(queue.topic);

/** Finds out how far each group has come with the messages of a story. */
export class StoryGroups {
  private readonly members = new Map<string, Promise<readonly GroupMember[]>>();
  private readonly readable = new Map<string, Promise<boolean>>();

  /** @param topics all topics that exist */
  constructor(
    private readonly lookups: StoryLookups,
    private readonly topics: ReadonlySet<string>,
  ) {}

  /** @param topic the topic that the message was sent to. If `message` is a copy in another topic, only the groups that have failed are known */
  async of(message: ReceivedMessage, topic: string): Promise<readonly Outcome[] | undefined> {
    const { lookups } = this;
    const { messageId, queue } = message;
    const all = await lookups.attempt(topic, () => lookups.admin.messages.consumption({ ...message, queue: { ...queue, topic } }));
    lookups.note(all ?? {});
    const known = all?.filter((one) => queue.topic === topic || hasFailed(one));
    return (
      known &&
      inBatches(known, async (one): Promise<Outcome> => {
        const outcome = await this.outcomeOf(messageId, topic, one);
        const isProven = outcome.row.state !== 'consumed' || (await this.seesFailures(message, one.group, topic));
        return isProven ? outcome : { ...outcome, row: { ...outcome.row, state: 'unknown' } };
      })
    );
  }

  private async outcomeOf(id: string, topic: string, consumption: MessageConsumption): Promise<Outcome> {
    const { group, state, isOnline } = consumption;
    if (state === 'retried' || state === 'dead-letter') return this.afterFailure(id, topic, consumption);
    if (state === 'pending' && isOnline) return { row: await this.pendingRow(id, group), redeliveries: [] };
    return { row: { group, state: state === 'pending' ? 'offline' : state }, redeliveries: [] };
  }

  /** Only the consumers know of an outage, and of the failures of an ordered message. */
  private async pendingRow(id: string, group: string): Promise<StoryGroup> {
    const { lookups } = this;
    const members = await once(this.members, group, () => lookups.items(group, () => lookups.admin.members.ofGroup(group, MEMBER_LIMITS)));
    const problems = members.flatMap((member) => problemsOfMember(group, member));
    const failure = [...problems, ...members.map(({ report }) => report?.lastFailure)].find((one) => one?.messageId === id);
    if (failure !== undefined) return { group, state: 'retrying', reason: failure.reason };
    const obstacle = problems.find(({ kind }) => ['paused', 'stalled', 'not-receiving', 'not-responding'].includes(kind));
    return { group, state: 'waiting', ...(obstacle && { reason: obstacle.text }) };
  }

  /** An offset also passes a message that has failed, so it proves success only if a retry or a dead letter would have been found. */
  private async seesFailures({ messageId, queue: { brokerName } }: ReceivedMessage, group: string, topic: string): Promise<boolean> {
    const { lookups } = this;
    const isReadable = async (name: string) => {
      const found = await lookups.attempt(name, () => lookups.admin.messages.byKey(name, messageId, { limit: 1 }));
      lookups.itemsOf(found, name);
      return found?.failures.every((failure) => failure.brokerName !== brokerName) === true;
    };
    const names = [...failureTopics(group, topic), ...delayTopics].filter((name) => this.topics.has(name));
    return (await inBatches(names, (name) => once(this.readable, `${brokerName} ${name}`, () => isReadable(name)))).every(Boolean);
  }

  /** Every failure and every resend stores a copy of the message, so the newest copy determines the state. */
  private async afterFailure(id: string, topic: string, { group, state }: MessageConsumption): Promise<Outcome> {
    const { lookups } = this;
    const own = failureTopics(group, topic);
    const stored = await lookups.copies(
      id,
      [...own, ...delayTopics].filter((name) => this.topics.has(name)),
    );
    const copies = stored.filter((copy) => !isDelayed(copy) || own.includes(copy.properties.get(PropertyName.REAL_TOPIC) ?? ''));
    const lastLetter = copies.findLast(isLetter);
    const dead = lastLetter && (await this.letterRow(group, lastLetter));
    if (dead?.letter?.state === 'resent') copies.push(...(await lookups.copies(id, [topic])).slice(1));
    const newest = copies.sort(oldestFirst).at(-1);
    const redeliveries = copies.filter((copy) => !isDelayed(copy));
    if (newest === undefined) return { row: { group, state: state === 'dead-letter' ? state : 'unknown' }, redeliveries };
    if (dead !== undefined && newest === lastLetter) return { row: dead, redeliveries };
    const reason = newest.properties.get(RETRY_REASON) ?? dead?.reason;
    return { row: { group, state: await this.stateOf(group, newest), reason }, redeliveries };
  }

  private async letterRow(group: string, copy: ReceivedMessage): Promise<StoryGroup> {
    const { queue, queueOffset } = copy;
    const place = { ...queue, queueOffset };
    const letter = await this.lookups.attempt(queue.topic, () => this.lookups.client.deadLetters().at(group, place));
    return {
      group,
      state: 'dead-letter',
      reason: (letter ?? deadLetterOf(group, copy)).reason,
      letter: { place, state: letter?.state, stateAt: letter?.stateAt },
    };
  }

  private async stateOf(group: string, copy: ReceivedMessage): Promise<StoryGroup['state']> {
    if (isDelayed(copy)) return 'retrying';
    const { lookups } = this;
    const { topic, brokerName, queueId } = copy.queue;
    const rows = await lookups.items(group, () => lookups.admin.catalog.progress(group, { topic, withLeases: true }));
    const row = rows.find(({ queue }) => queue.topic === topic && queue.brokerName === brokerName && queue.queueId === queueId);
    if (row === undefined) return 'unknown';
    const { consumerOffset, pullOffset, leases, leaseCount } = row.offsets;
    if (leases !== undefined && leases.length === leaseCount)
      return copy.queueOffset >= pullOffset || leases.some(({ queueOffset }) => queueOffset === copy.queueOffset) ? 'retrying' : 'consumed';
    if (consumerOffset <= copy.queueOffset) return 'retrying';
    // Apache's offset passes a message when it is popped, whatever becomes of it.
    return leases === undefined && topicOfPopRetry(group, topic) !== undefined ? 'unknown' : 'consumed';
  }
}
