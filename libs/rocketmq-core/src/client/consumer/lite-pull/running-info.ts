import { MIB } from '../../../base/index.js';
import type { ConsumerRunningInfo, ProcessQueueInfo } from '../../../protocol/index.js';
import type { LitePullSettings } from '../../config/lite-pull-options.js';
import { subscriptionData } from '../../instance/group-table.js';
import type { AssignedQueue } from './assigned-queue.js';
import { clientProperties } from '../client-properties.js';
import type { Subscription } from '../subscription-table.js';

export interface LitePullInfoSources {
  readonly settings: LitePullSettings;
  readonly nameServers: readonly string[];
  /** Milliseconds since the epoch. */
  readonly startedAt: number;
  readonly subscribed: readonly Subscription[];
  readonly queues: readonly AssignedQueue[];
  readonly committed: (assigned: AssignedQueue) => number | undefined;
}

/** The report that `mqadmin consumerStatus` shows. As Java: DefaultLitePullConsumerImpl.consumerRunningInfo. */
export function litePullRunningInfo({
  settings,
  nameServers,
  startedAt,
  subscribed,
  queues,
  committed,
}: LitePullInfoSources): ConsumerRunningInfo {
  return {
    jstack: '',
    properties: new Map([
      ['consumerGroup', settings.group],
      ...clientProperties({ nameServers, consumeType: 'CONSUME_ACTIVELY', startedAt }),
      ['PROP_CONSUMEORDERLY', 'false'],
      ['PROP_THREADPOOL_CORE_SIZE', '1'],
    ]),
    subscriptionSet: subscribed.map(subscriptionData),
    mqTable: queues.map((assigned) => [assigned.queue, queueInfo(assigned, committed(assigned))]),
    mqPopTable: [],
    statusTable: new Map(),
    userConsumerInfo: new Map(),
  };
}

function queueInfo(assigned: AssignedQueue, committed: number | undefined): ProcessQueueInfo {
  return {
    cachedMsgCount: assigned.count,
    cachedMsgSizeInMiB: Math.floor(assigned.bytes / MIB),
    cachedMsgMinOffset: assigned.firstOffset ?? 0,
    cachedMsgMaxOffset: assigned.lastOffset ?? 0,
    commitOffset: committed ?? -1,
    droped: assigned.dropped,
    lastConsumeTimestamp: 0,
    lastLockTimestamp: 0,
    lastPullTimestamp: 0,
    locked: false,
    transactionMsgCount: 0,
    transactionMsgMaxOffset: 0,
    transactionMsgMinOffset: 0,
    tryUnlockTimes: 0,
  };
}
