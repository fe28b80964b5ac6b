import { InvalidInput } from '../errors.js';
import { groupName } from '../input-text.js';
import type { AllocateStrategy } from '../rebalance/allocate.js';
import { type BroadcastOptions, broadcastSettings } from './broadcast-options.js';
import { checkedStrategy, type ConsumeFromWhere, startSettings } from './consumer-options.js';
import { duration, ranged, switchOption } from './ranges.js';

/** Settings of a lite pull consumer. Settings that Java's DefaultLitePullConsumer also has keep its defaults, except `consumeFromWhere`. */
export interface LitePullConsumerOptions extends Pick<BroadcastOptions, 'messageModel' | 'localOffsetStoreDir'> {
  /** Consumer group: 1 to 120 characters of `%|a-zA-Z0-9_-`. */
  readonly group: string;
  /** Where a new group starts; default `CONSUME_FROM_FIRST_OFFSET`, or `CONSUME_FROM_LAST_OFFSET` when broadcasting. */
  readonly consumeFromWhere?: ConsumeFromWhere;
  /** The start time for `CONSUME_FROM_TIMESTAMP`, milliseconds since the epoch; default 30 minutes before the start. */
  readonly consumeTimestamp?: number;
  /** How the members of a group share subscribed queues; default `AVG`. All members of a group must use the same strategy. */
  readonly allocateMessageQueueStrategy?: AllocateStrategy;
  /** Most messages in one pull, and in the result of one poll, 1 to 1024; default 10. */
  readonly pullBatchSize?: number;
  /** Pulling pauses when all queues together have more waiting messages, 1 to 6553500; default 10000. */
  readonly pullThresholdForAll?: number;
  /** Pulling pauses when one queue has more waiting messages, 1 to 65535; default 1000. */
  readonly pullThresholdForQueue?: number;
  /** Pulling pauses when one queue has larger waiting bodies, MiB, 1 to 1024; default 100. */
  readonly pullThresholdSizeForQueue?: number;
  /** Pulling pauses when the first and the last waiting offset of one queue are further apart, 1 to 65535; default 2000. */
  readonly consumeMaxSpan?: number;
  /** Whether a poll commits the messages of earlier polls; default true. */
  readonly autoCommit?: boolean;
  /** Time between two automatic commits, ms; default 5000. */
  readonly autoCommitIntervalMs?: number;
  /** How long a poll waits when it has no `timeoutMs`, ms; default 5000. */
  readonly pollTimeoutMs?: number;
  /** How long a broker may hold a pull for which it has no message, ms; default 20000. */
  readonly brokerSuspendMaxTimeMs?: number;
  /** How long the client waits for the answer to a pull, ms; not less than `brokerSuspendMaxTimeMs`; default 30000. */
  readonly consumerTimeoutMsWhenSuspend?: number;
  /** Time between two regular rebalances, ms; default 20000. Changes of members and queues start one at once. */
  readonly rebalanceIntervalMs?: number;
  /** Pause after a pull that failed, ms; default 1000. */
  readonly pullTimeDelayMsWhenException?: number;
}

export interface LitePullSettings extends Readonly<Required<Omit<LitePullConsumerOptions, 'consumeTimestamp'>>> {
  readonly consumeTimestamp: number | undefined;
}

/** @throws InvalidInput */
export function resolveLitePullOptions(options: LitePullConsumerOptions): LitePullSettings {
  return {
    group: groupName(options.group),
    ...modelOf(options),
    ...startSettings(options),
    allocateMessageQueueStrategy: checkedStrategy(options.allocateMessageQueueStrategy),
    pullBatchSize: ranged('pullBatchSize', options.pullBatchSize, 10, [1, 1024]),
    pullThresholdForAll: ranged('pullThresholdForAll', options.pullThresholdForAll, 10_000, [1, 6_553_500]),
    pullThresholdForQueue: ranged('pullThresholdForQueue', options.pullThresholdForQueue, 1000, [1, 65_535]),
    pullThresholdSizeForQueue: ranged('pullThresholdSizeForQueue', options.pullThresholdSizeForQueue, 100, [1, 1024]),
    consumeMaxSpan: ranged('consumeMaxSpan', options.consumeMaxSpan, 2000, [1, 65_535]),
    autoCommit: switchOption('autoCommit', options.autoCommit, true),
    autoCommitIntervalMs: duration('autoCommitIntervalMs', options.autoCommitIntervalMs, 5000, 10),
    ...times(options),
  };
}

function modelOf(options: LitePullConsumerOptions) {
  const { messageModel, localOffsetStoreDir } = broadcastSettings(options);
  return { messageModel, localOffsetStoreDir };
}

function times(options: LitePullConsumerOptions) {
  const brokerSuspendMaxTimeMs = duration('brokerSuspendMaxTimeMs', options.brokerSuspendMaxTimeMs, 20_000);
  const consumerTimeoutMsWhenSuspend = duration('consumerTimeoutMsWhenSuspend', options.consumerTimeoutMsWhenSuspend, 30_000);
  if (consumerTimeoutMsWhenSuspend < brokerSuspendMaxTimeMs) {
    throw new InvalidInput('consumerTimeoutMsWhenSuspend', 'consumerTimeoutMsWhenSuspend must not be less than brokerSuspendMaxTimeMs');
  }
  return {
    pollTimeoutMs: duration('pollTimeoutMs', options.pollTimeoutMs, 5000, 0),
    brokerSuspendMaxTimeMs,
    consumerTimeoutMsWhenSuspend,
    rebalanceIntervalMs: duration('rebalanceIntervalMs', options.rebalanceIntervalMs, 20_000, 10),
    pullTimeDelayMsWhenException: duration('pullTimeDelayMsWhenException', options.pullTimeDelayMsWhenException, 1000),
  };
}
