import {
  AUTO_CREATE_TOPIC,
  DLQ_PREFIX,
  dlqTopic,
  firstRecordOf,
  isDlqTopic,
  lengthOf,
  type MessageExt,
  printProperties,
  PropertyName,
  RETRY_REASON,
  SendMessage,
  stateMessage,
  topicOfPopRetry,
} from '../../../../protocol/index.js';
import { COMPRESSION_FLAGS, deliveryProperties } from '../../../consumer/push/delivery/redelivery.js';
import { INNER_PRODUCER_GROUP } from '../../../reserved-names.js';
import type { AdminCallLimits } from '../../admin-call.js';
import type { BrokerAddress } from '../../cluster-result.js';
import type { QueueRange } from '../../store-reader.js';
import type { BrokerTools } from './broker-tools.js';
import type { BrokerChangeOptions } from './carry-over.js';
import { pendingLetters } from './remaining-messages.js';

/** Property of a copy: the broker, the physical offset and the store time of the letter's first record. */
const MOVED_LETTER = 'movedLetter';
/** Letters that are dismissed together. */
const BATCH_SIZE = 256;
const HEADER = { producerGroup: INNER_PRODUCER_GROUP, defaultTopic: AUTO_CREATE_TOPIC, defaultTopicQueueNums: 1, queueId: 0 };

/** The dead-letter topic of a group on one broker. The name of the group is that in the cluster. */
interface Letters extends BrokerAddress {
  readonly group: string;
}

type Move = Record<'source' | 'target', Letters>;
type MoveOptions = AdminCallLimits & Pick<BrokerChangeOptions, 'progress'>;

/** Moves the pending dead letters of all groups to another broker. @returns their number */
export async function moveDeadLetters(
  tools: BrokerTools,
  source: BrokerAddress,
  target: BrokerAddress,
  options: MoveOptions,
): Promise<number> {
  let count = 0;
  for (const topic of (await tools.topics.configs(source.address, options)).keys()) {
    const group = topic.slice(DLQ_PREFIX.length);
    if (isDlqTopic(topic)) count += await moveLetters(tools, { source: { ...source, group }, target: { ...target, group } }, options);
  }
  return count;
}

/** Copies pending dead letters to another broker or another group, and dismisses the originals. @returns their number */
export async function moveLetters(tools: BrokerTools, move: Move, options: MoveOptions): Promise<number> {
  const { topics, store } = tools;
  const { source, target } = move;
  const [from, topicName] = [dlqTopic(source.group), dlqTopic(target.group)];
  const pending = await pendingLetters(tools, await store.ranges(source.address, from, options), options);
  const config = pending.length === 0 ? undefined : await topics.config(from, source.address, options);
  if (config === undefined) return 0;
  if ((await topics.config(topicName, target.address, options)) === undefined)
    await topics.put({ ...config, topicName }, target.address, options);
  const advance = options.progress?.(`dead letters of ${source.group}`, lengthOf(pending));
  let count = 0;
  for (const batch of pending.flatMap(batchesOf)) {
    const places = [];
    let isConfirmed = true;
    for await (const letter of store.read(batch, options)) {
      isConfirmed = await copyOnce(tools, letter, move, options);
      places.push({ ...batch.queue, queueOffset: letter.queueOffset });
      advance?.();
    }
    if (!isConfirmed) await confirmLog(tools, target, options);
    count += await tools.letters.dismiss(source.group, { places });
  }
  return count;
}

function batchesOf(range: QueueRange): QueueRange[] {
  const batches = [];
  for (let { from } = range; from < range.to; from += BATCH_SIZE)
    batches.push({ ...range, from, to: Math.min(range.to, from + BATCH_SIZE) });
  return batches;
}

/**
 * The copies of an earlier run may have had a timeout status. A log is flushed and replicated in order, so any later write confirms them.
 * This one is a state record for no queue, because one for the queue of the copies would make readers trust a stale redrive offset.
 */
async function confirmLog({ call }: BrokerTools, target: Letters, limits: AdminCallLimits): Promise<void> {
  const { body, ...message } = stateMessage(target.group, { queueId: -1, isSnapshot: false, marks: [] });
  await call.broker(target.address, SendMessage, { ...HEADER, ...message, bornTimestamp: call.clock.now() }, { ...limits, body });
}

/** The index of the target shows whether an interrupted run has made the copy. @returns whether this run has made it */
async function copyOnce(
  { call, store }: BrokerTools,
  letter: MessageExt,
  { source, target }: Move,
  limits: AdminCallLimits,
): Promise<boolean> {
  const { flag, bornTimestamp, reconsumeTimes, body } = letter;
  const topic = dlqTopic(target.group);
  const first = firstRecordOf(letter);
  const origin = [source.brokerName, first.physicalOffset, first.storeTimestamp].join(':');
  const id = letter.properties.get(PropertyName.UNIQ_KEY);
  const copies = id === undefined ? [] : await store.withId(target.address, topic, id, limits);
  if (copies.some((copy) => copy.properties.get(MOVED_LETTER) === origin)) return false;
  const properties = new Map(letter.properties).set(MOVED_LETTER, origin);
  // The reason of the last retry is the only one that a letter has when it has used up its attempts.
  for (const name of deliveryProperties) if (name !== RETRY_REASON) properties.delete(name);
  // These properties name the group that has failed, or its POP retry topic.
  for (const name of source.group === target.group ? [] : [PropertyName.RETRY_TOPIC, PropertyName.DLQ_ORIGIN_TOPIC]) {
    const failedTopic = topicOfPopRetry(source.group, properties.get(name) ?? '');
    if (failedTopic !== undefined) properties.set(name, failedTopic);
  }
  if (properties.get(PropertyName.ORIGIN_GROUP) === source.group) properties.set(PropertyName.ORIGIN_GROUP, target.group);
  const header = {
    ...HEADER,
    topic,
    sysFlag: letter.sysFlag & COMPRESSION_FLAGS,
    flag,
    bornTimestamp,
    reconsumeTimes,
    properties: printProperties(properties),
  };
  await call.broker(target.address, SendMessage, header, { ...limits, body });
  return true;
}
