import { MIB } from '../../../base/index.js';
import {
  type ConsumerRunningInfo,
  type ConsumeStatus,
  type ConsumeType,
  FORWARD_POLLING,
  type MessageQueue,
  NO_REPLIES_PROPERTY,
  ORDERS_RESENT_LETTERS,
  type ProcessQueueInfo,
} from '../../../protocol/index.js';
import type { PushConsumerSettings } from '../../config/consumer-options.js';
import { subscriptionData } from '../../instance/group-table.js';
import { failureProperties, type LastFailure } from '../../last-failure.js';
import type { QueueFigures } from './pulling/assignment.js';
import type { QueueTimes } from './delivery/consume-figures.js';
import type { LeasedQueue } from './popping/leased-queue.js';
import { clientProperties } from '../client-properties.js';
import type { Subscription } from '../subscription-table.js';

export interface RunningInfoSources {
  readonly settings: PushConsumerSettings;
  readonly nameServers: readonly string[];
  /** Milliseconds since the epoch. */
  readonly startedAt: number;
  readonly concurrency: number;
  readonly subscribed: readonly Subscription[];
  readonly queues: readonly QueueFigures[];
  readonly leasedQueues: readonly LeasedQueue[];
  readonly timesOf: (queue: MessageQueue) => QueueTimes;
  readonly statusOf: (topic: string) => ConsumeStatus;
  readonly lastFailure: LastFailure | undefined;
  readonly noReplies?: readonly string[];
}

export const consumeTypeOf = ({ loadBalancing }: PushConsumerSettings): ConsumeType =>
  loadBalancing === 'message' ? 'CONSUME_POP' : 'CONSUME_PASSIVELY';

/** The report that `mqadmin consumerStatus` shows. As Java: DefaultMQPushConsumerImpl.consumerRunningInfo. */
export function runningInfo(sources: RunningInfoSources): ConsumerRunningInfo {
  const { settings, subscribed, queues, leasedQueues, timesOf, statusOf, lastFailure, noReplies = [] } = sources;
  const properties = new Map([...propertiesOf(settings), ...identityOf(sources), ...(lastFailure ? failureProperties(lastFailure) : [])]);
  if (settings.orderly) properties.set(ORDERS_RESENT_LETTERS, 'true');
  if (noReplies.length > 0) properties.set(NO_REPLIES_PROPERTY, noReplies.join('\n'));
  return {
    // Node has one thread, so a stack trace shows nothing. The queue table says which calls run.
    jstack: '',
    properties,
    subscriptionSet: subscribed.map(subscriptionData),
    mqTable: queues.map((figures) => [figures.queue, processQueueInfo(figures, timesOf(figures.queue))]),
    mqPopTable: leasedQueues.map(({ queue, count, ackingCount }) => [
      queue,
      { waitAckCount: count + ackingCount, droped: false, lastPopTimestamp: timesOf(queue).lastPull },
    ]),
    statusTable: new Map(subscribed.map(({ topic }) => [topic, statusOf(topic)])),
    userConsumerInfo: new Map(),
  };
}

/** Properties with the names that Java's tools read. */
function identityOf({ settings, nameServers, concurrency, startedAt }: RunningInfoSources): [string, string][] {
  return [
    ...clientProperties({ nameServers, consumeType: consumeTypeOf(settings), startedAt }),
    ['PROP_CONSUMEORDERLY', String(settings.orderly)],
    ['PROP_THREADPOOL_CORE_SIZE', String(concurrency)],
  ];
}

function propertiesOf(settings: PushConsumerSettings): [string, string][] {
  const plain = [
    'messageModel',
    'consumeFromWhere',
    'consumeConcurrentlyMaxSpan',
    'maxReconsumeTimes',
    'pullBatchSize',
    'pullBatchSizeInBytes',
    'pullThresholdForQueue',
    'pullThresholdSizeForQueue',
  ] as const;
  const batchSizeMax = Math.max(...settings.shares.map((share) => share.batchSizeMax));
  return [
    ['consumerGroup', settings.group],
    [FORWARD_POLLING, 'true'],
    ['consumeMessageBatchMaxSize', String(batchSizeMax)],
    ...plain.map((name): [string, string] => [name, String(settings[name] ?? -1)]),
  ];
}

function processQueueInfo({ heldCount, heldBytes, heldFrom, heldTo, commitOffset }: QueueFigures, times: QueueTimes): ProcessQueueInfo {
  return {
    cachedMsgCount: heldCount,
    cachedMsgSizeInMiB: Math.floor(heldBytes / MIB),
    cachedMsgMinOffset: heldFrom ?? 0,
    cachedMsgMaxOffset: heldTo ?? 0,
    commitOffset: commitOffset ?? -1,
    droped: false,
    lastConsumeTimestamp: times.lastConsume,
    lastLockTimestamp: 0,
    lastPullTimestamp: times.lastPull,
    locked: false,
    transactionMsgCount: 0,
    transactionMsgMaxOffset: 0,
    transactionMsgMinOffset: 0,
    tryUnlockTimes: 0,
  };
}
