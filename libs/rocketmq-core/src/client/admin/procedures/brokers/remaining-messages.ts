import {
  isDlqTopic,
  DLQ_PREFIX,
  lengthOf,
  TIMER_TOPIC,
  TRANS_CHECK_MAX_TIME_TOPIC,
  TRANS_HALF_TOPIC,
  TRANSACTION_GROUP,
} from '../../../../protocol/index.js';
import { messageIdOf } from '../../../received-message.js';
import type { AdminCallLimits } from '../../admin-call.js';
import { topicKind } from '../../catalog.js';
import { type BrokerAddress, mapConcurrently } from '../../cluster-result.js';
import type { GroupProgress } from '../../groups.js';
import { OffsetAdmin } from '../../offsets.js';
import { backlogOf } from '../../queue-lags.js';
import { committedProgress } from '../../queue-progress.js';
import { groupedBy, sumOf } from '../../rows.js';
import type { QueueRange } from '../../store-reader.js';
import { isPendingAbandoned } from '../../transactions.js';
import { unsubscribedAdvice } from '../lagging-groups.js';
import type { ProcedureOptions } from '../waiting.js';
import type { BrokerTools } from './broker-tools.js';
import { TopicReaders } from './topic-readers.js';

export interface DrainOptions extends ProcedureOptions {
  /** Groups to ignore, for example because they no longer have consumers. */
  readonly leaveOut?: readonly string[];
  /** Whether messages in the timer may stay on the broker. They are delivered after its restart. Default false. */
  readonly leaveTimers?: boolean;
  /** Whether open and given-up transactions may stay on the broker. It checks the open ones after its restart. Default false. */
  readonly leaveTransactions?: boolean;
  /** Whether pending dead letters may stay on the broker. Default false. */
  readonly leaveDeadLetters?: boolean;
  /** Whether the messages of topics without a group may stay on the broker. Default false. */
  readonly leaveUnread?: boolean;
}

interface Count {
  /** One description for each kind of message, group or topic. */
  readonly remaining: readonly string[];
  /** Changes with every new message. */
  readonly ends: string;
}

const LEVEL_PREFIX = 'scheduleMessageOffset_';
const PENDING_QUERIES_MAX = 100;

const quantity = (count: number, noun: string) => `${count} ${noun}${count === 1 ? '' : 's'}`;
const counted = (count: number, noun: string, detail = '') => (count > 0 ? [quantity(count, noun) + detail] : []);

/** The messages that would be lost with the broker, except for those that the options leave behind. */
export async function remainingMessages(tools: BrokerTools, broker: BrokerAddress, options: DrainOptions): Promise<Count> {
  const counts = [
    ...(options.leaveTransactions === true ? [] : [await transactions(tools, broker, options)]),
    await delayed(tools, broker, options),
    await inTopics(tools, broker, options),
  ];
  return { remaining: counts.flatMap(({ remaining }) => remaining), ends: counts.map(({ ends }) => ends).join() };
}

/** The stored parts of the queues of a dead-letter topic whose letters are neither resent nor dismissed. */
export async function pendingLetters(tools: BrokerTools, queues: readonly QueueRange[], limits: AdminCallLimits): Promise<QueueRange[]> {
  const pendingIn = async (queue: QueueRange) =>
    (await tools.letters.pendingIn(tools, queue, limits)).map((span) => ({ ...queue, ...span }));
  return (await mapConcurrently(queues, pendingIn)).flat();
}

/** Half messages count as open until the check of the broker has passed them, which runs every `transactionCheckInterval`. */
async function transactions(
  { call, topics, groups, store }: BrokerTools,
  { brokerName, address }: BrokerAddress,
  limits: AdminCallLimits,
): Promise<Count> {
  const offsets = new OffsetAdmin(call, topics, groups, store);
  const queue = { topic: TRANS_HALF_TOPIC, brokerName, queueId: 0 };
  const passed = (await offsets.consumerOffset(TRANSACTION_GROUP, queue, limits)) ?? (await offsets.min(queue, limits));
  const givenUp = await abandonedCount(store, address, limits);
  // The end is read last, so that a transaction that is resumed meanwhile counts as open.
  const end = await offsets.max(queue, limits);
  return { remaining: [...counted(end - passed, 'open transaction'), ...counted(givenUp, 'abandoned transaction')], ends: String(end) };
}

/** A transaction that was resumed or copied forward keeps its record. Each record costs a query, so after many pending ones the rest count as pending too. */
async function abandonedCount(store: BrokerTools['store'], address: string, limits: AdminCallLimits): Promise<number> {
  const ranges = await store.ranges(address, TRANS_CHECK_MAX_TIME_TOPIC, limits);
  let [replaced, pending] = [0, 0];
  for (const range of ranges)
    for await (const record of store.read(range, limits)) {
      if (await isPendingAbandoned(store, { address, messageId: messageIdOf(record), physicalOffset: record.physicalOffset }, limits))
        pending += 1;
      else replaced += 1;
      if (pending >= PENDING_QUERIES_MAX) break;
    }
  return lengthOf(ranges) - replaced;
}

/** Each level reports `delivered,end`. The timer reports the messages that it has not read yet, and those that it contains. */
async function delayed(tools: BrokerTools, { address }: BrokerAddress, options: DrainOptions): Promise<Count> {
  const info = await tools.cluster.runtimeInfo(address, options);
  const levels = [...info].flatMap(([name, value]) => (name.startsWith(LEVEL_PREFIX) ? [value.split(',').map(Number)] : []));
  const inLevels = sumOf(levels, ([delivered = 0, end = 0]) => Math.max(0, end - delivered));
  const [timerQueue] = await tools.store.ranges(address, TIMER_TOPIC, options);
  const inTimer = options.leaveTimers === true ? 0 : await timerCount(tools, { address, info, queueEnd: timerQueue?.to }, options);
  return {
    remaining: [...counted(inLevels, 'delayed message'), ...counted(inTimer, 'timer message')],
    ends: [sumOf(levels, ([, end = 0]) => end), timerQueue?.to].join(),
  };
}

/** Brokers subtract every recall, even one that is repeated or matches nothing. If recalls may be waiting, a count of 0 is therefore verified. */
async function timerCount(
  { cluster, delayedCount }: BrokerTools,
  { address, info, queueEnd }: { address: string; info: ReadonlyMap<string, string>; queueEnd: number | undefined },
  limits: AdminCallLimits,
): Promise<number> {
  const reported = sumOf(['timerOffsetBehind', 'timerCongestNum'], (name) => Math.max(0, Number(info.get(name) ?? 0)));
  if (reported > 0) return reported;
  // Apache's brokers do not report their slots.
  const usedSlots = info.get('timerUsedSlots');
  const mayHaveRecalls =
    usedSlots === undefined ? (await cluster.settings(address, limits)).get('recallMessageEnable') === 'true' : usedSlots !== '0';
  return mayHaveRecalls ? delayedCount.at(address, { ...limits, withLevels: false, queueEnd }) : 0;
}

/** Starts from the stored messages, because a group that has never run at this broker has no offsets there. */
async function inTopics(tools: BrokerTools, { address }: BrokerAddress, options: DrainOptions): Promise<Count> {
  const { leaveOut = [], leaveUnread = false, leaveDeadLetters = false } = options;
  const sets = [...(await tools.cluster.info(options)).brokerAddrTable.values()];
  const names = [...(await tools.topics.configs(address, options)).keys()].filter((topic) => topicKind(topic, sets) !== 'system');
  const queues = (await mapConcurrently(names, (topic) => tools.store.ranges(address, topic, options))).flat();
  const filled = groupedBy(
    queues.filter(({ from, to }) => to > from),
    ({ queue }) => queue.topic,
  );
  const readers = await TopicReaders.read(tools, options);
  const rows = await mapConcurrently(filled, async ([topic, ranges]) => {
    const { groups, isBroadcast } = await readers.at(address, topic);
    const lags = [];
    for (const group of groups) if (!leaveOut.includes(group)) lags.push({ group, ...(await lagIn(tools, group, ranges, options)) });
    if (isDlqTopic(topic)) {
      const group = topic.slice(DLQ_PREFIX.length);
      const letters = leaveDeadLetters || leaveOut.includes(group) ? [] : await pendingLetters(tools, ranges, options);
      return { lags, others: counted(lengthOf(letters), 'dead letter', ` of ${group}`) };
    }
    const isUnread = topicKind(topic) === 'normal' && groups.length === 0 && !isBroadcast;
    return { lags, others: isUnread && !leaveUnread ? counted(lengthOf(ranges), 'message', ` in ${topic} that no group consumes`) : [] };
  });
  const behind = groupedBy(
    rows.flatMap(({ lags }) => lags).filter(({ lag }) => lag > 0),
    ({ group }) => group,
  ).map(([group, lags]) => ({ group, count: sumOf(lags, ({ lag }) => lag), advice: lags.map(({ advice }) => advice).join('') }));
  const unconsumed = behind.map(
    ({ group, count, advice }) => `${quantity(count, 'message')} that group ${group} has not consumed${advice}`,
  );
  return { remaining: [...unconsumed, ...rows.flatMap(({ others }) => others)], ends: String(sumOf(queues, ({ to }) => to)) };
}

/** Apache's lag includes messages that have expired, so the stored ones limit it. */
export async function lagIn(
  { call, groups }: BrokerTools,
  group: string,
  ranges: readonly [QueueRange, ...QueueRange[]],
  limits: AdminCallLimits,
): Promise<{ lag: number; advice: string }> {
  const [{ address }, { topic }] = [ranges[0], ranges[0].queue];
  const stored = new Map(ranges.map(({ queue, from, to }) => [queue.queueId, to - from]));
  const lagOf = (rows: readonly GroupProgress[]) =>
    sumOf(rows, ({ queue, offsets }) => Math.min(backlogOf(offsets).lag, stored.get(queue.queueId) ?? 0));
  const rows = await groups.backlogAt(address, group, topic, limits);
  if (rows[0]?.isUnsubscribed === true) return { lag: lagOf(rows), advice: ` (${unsubscribedAdvice(group, topic)})` };
  // Brokers report only the read queues, but a topic may have more write queues.
  const firstQueueId = Math.max(-1, ...rows.map(({ queue }) => queue.queueId)) + 1;
  const isComplete = ranges.every(({ queue }) => queue.queueId < firstQueueId);
  const hidden = isComplete ? 0 : lagOf(await committedProgress(call, group, { address, topic, firstQueueId }, limits));
  return { lag: lagOf(rows) + hidden, advice: hidden > 0 ? ` (give ${topic} as many read queues as write queues)` : '' };
}
