import { messageOf } from '../../../base/index.js';
import type { MessageQueue } from '../../../protocol/index.js';
import type { Clock, Logger } from '../../../runtime/index.js';
import type { DroppedMessage } from '../../config/broadcast-options.js';
import type { PushConsumerSettings } from '../../config/consumer-options.js';
import type { BrokerCalls } from '../../instance/calls.js';
import type { ReachabilityTable } from '../../instance/reachability-table.js';
import type { RouteFinder } from '../../instance/route-finder.js';
import type { RouteTable } from '../../instance/route-table.js';
import type { BatchListener } from '../../message-types.js';
import type { GroupOffsets } from '../../offsets/group-offsets.js';
import { RemoteOffsets } from '../../offsets/remote-offsets.js';
import { messageIdOf, plainBody } from '../../received-message.js';
import { runningBytesMax } from '../cache-budget.js';
import type { GroupPeers } from '../members/group-peers.js';
import { reportCall } from './delivery/call-report.js';
import type { Callers } from './delivery/callers.js';
import { ConcurrentDelivery } from './delivery/concurrent-delivery.js';
import type { ConsumeFigures } from './delivery/consume-figures.js';
import type { CallTracking, Delivery } from './delivery/delivery.js';
import { DeliveryShares } from './delivery/delivery-shares.js';
import { LockLoop } from './pulling/lock-loop.js';
import { RECONSUME_TIMES } from '../retry-limit.js';
import { OrderlyDelivery, type OrderlyDeliveryParts } from './delivery/orderly-delivery.js';
import type { DeliveryQueue } from './delivery/process-queue.js';
import { QueueOwnership } from './pulling/queue-ownership.js';
import type { FailedMessage, Redelivery } from './delivery/redelivery.js';

export interface ConsumptionParts {
  readonly settings: PushConsumerSettings;
  readonly listener: BatchListener;
  readonly figures: Pick<ConsumeFigures, 'called' | 'noteFailure'>;
  readonly repeats?: OrderlyDeliveryParts['repeats'];
  readonly problems: OrderlyDeliveryParts['problems'];
  readonly clientId: string;
  /** The offsets of a broadcasting consumer, on this host. */
  readonly localOffsets: () => GroupOffsets;
  readonly calls: BrokerCalls;
  readonly table: RouteTable;
  readonly routes: RouteFinder;
  readonly reachability: ReachabilityTable;
  readonly redelivery: Pick<Redelivery, 'handBack' | 'giveUp' | 'delayOf'>;
  readonly progress: (processQueue: DeliveryQueue) => void;
  readonly placeFreed: () => void;
  /** Whether this consumer still has popped or forwarded messages, which need no lock. Undefined for a pulled queue. */
  readonly isLeased: (queue: MessageQueue) => boolean | undefined;
  readonly tracking: CallTracking;
  readonly callers: Callers;
  readonly peers: Pick<GroupPeers, 'at'>;
  /** The lock of a queue is lost. */
  readonly lost: (queue: MessageQueue) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The parts of a push consumer that depend on its message model and on `orderly`. */
export interface Consumption {
  readonly delivery: Delivery;
  readonly offsets: GroupOffsets;
  /** Of an orderly consumer, which locks its queues. */
  readonly locked: { readonly locks: LockLoop; readonly ownership: QueueOwnership } | undefined;
  /** The offset that a pull lets the broker store along the way; undefined when it must not store one. */
  readonly committable: (queue: MessageQueue) => number | undefined;
}

export function consumptionOf(parts: ConsumptionParts): Consumption {
  const { settings } = parts;
  if (settings.messageModel === 'BROADCASTING') return broadcasting(parts);
  return settings.orderly ? orderly(parts) : concurrent(parts);
}

function concurrent(parts: ConsumptionParts): Consumption {
  const offsets = new RemoteOffsets({ ...parts, group: parts.settings.group });
  return {
    delivery: concurrentDelivery(parts, parts.redelivery),
    offsets,
    locked: undefined,
    committable: (queue) => offsets.read(queue),
  };
}

function orderly(parts: ConsumptionParts): Consumption {
  const { group, lockIntervalMs: periodMs, lockMaxLiveTimeMs: lifeMs } = parts.settings;
  const locks: LockLoop = new LockLoop({
    ...parts,
    group,
    periodMs,
    lifeMs,
    // Through another table, because a fetch would replace the offset of this consumer.
    isOvertaken: async (queue) => ((await new RemoteOffsets({ ...parts, group }).fetch(queue)) ?? 0) > (offsets.read(queue) ?? 0),
    // Commits first: the next call may block the process again.
    regained: (queue) => void offsets.commit(queue).then(() => delivery.confirmed()),
  });
  const isLocked = (queue: MessageQueue) => locks.isLocked(queue);
  const offsets = new RemoteOffsets({ ...parts, group, mayCommit: isLocked });
  const mayDeliver = (queue: MessageQueue) => parts.isLeased(queue) ?? isLocked(queue);
  // The next owner of the queue may have another filter, and would skip the message. A popped one comes again whatever the filter is.
  const retrying: OrderlyDeliveryParts['retrying'] = (cached, queue) => {
    if (cached.lease === undefined && parts.peers.at(queue.brokerName).survey.isBrokerAware)
      void reportCall({ step: 'retry' }, queue, [cached], parts.tracking);
  };
  const delivery = orderlyDelivery({ ...parts, retrying }, mayDeliver, (failed) => parts.redelivery.giveUp(failed));
  const ownership = new QueueOwnership(locks, delivery);
  return { delivery, offsets, locked: { locks, ownership }, committable: (queue) => (isLocked(queue) ? offsets.read(queue) : undefined) };
}

function broadcasting(parts: ConsumptionParts): Consumption {
  const { settings, localOffsets } = parts;
  const drop = (failed: Pick<FailedMessage, 'message' | 'queue'>) => Promise.resolve(dropped(parts, failed));
  return {
    delivery: settings.orderly
      ? orderlyDelivery(parts, () => true, drop)
      : concurrentDelivery(parts, { handBack: drop, delayOf: () => Promise.resolve(Infinity) }),
    offsets: localOffsets(),
    locked: undefined,
    committable: () => undefined,
  };
}

function concurrentDelivery(parts: ConsumptionParts, redelivery: Pick<Redelivery, 'handBack' | 'delayOf'>): ConcurrentDelivery {
  const { group, consumeTimeoutMs } = parts.settings;
  return new ConcurrentDelivery({ ...parts, group, redelivery, consumeTimeoutMs, shares: sharesOf(parts) });
}

function orderlyDelivery(
  parts: ConsumptionParts & Pick<OrderlyDeliveryParts, 'retrying'>,
  isLocked: OrderlyDeliveryParts['isLocked'],
  giveUp: (failed: FailedMessage) => Promise<boolean>,
): OrderlyDelivery {
  const { settings } = parts;
  return new OrderlyDelivery({
    ...parts,
    group: settings.group,
    consumeTimeoutMs: settings.consumeTimeoutMs,
    maxReconsumeTimes: settings.maxReconsumeTimes ?? RECONSUME_TIMES,
    shares: sharesOf(parts),
    isByKey: settings.orderBy === 'key',
    suspendMs: settings.suspendCurrentQueueTimeMs,
    consumeContinuouslyMs: settings.maxTimeConsumeContinuouslyMs,
    isLocked,
    giveUp: ({ message, localFailures }, queue, reason) => giveUp({ message, localFailures, queue, reason, isOrdered: true }),
  });
}

const sharesOf = ({ settings: { shares, shareOf, pullThresholdSizeForTopic } }: ConsumptionParts) =>
  new DeliveryShares(shares, shareOf, runningBytesMax(pullThresholdSizeForTopic));

// As Java: ConsumeMessageConcurrentlyService drops failed messages in broadcasting mode. They are not stored anywhere else, so the offset may pass
// them.
function dropped({ settings, logger }: ConsumptionParts, { message, queue }: Pick<FailedMessage, 'message' | 'queue'>): true {
  const about = { group: settings.group, messageId: messageIdOf(message) };
  const { onDropped } = settings;
  if (onDropped === undefined) {
    logger.log('error', 'a broadcast message failed and was dropped', about);
    return true;
  }
  try {
    onDropped({ ...about, queue, queueOffset: message.queueOffset, properties: message.properties, body: readable(message) });
  } catch (error) {
    logger.log('error', 'the onDropped callback failed', { ...about, error: messageOf(error) });
  }
  return true;
}

function readable(message: FailedMessage['message']): DroppedMessage['body'] {
  try {
    return plainBody(message);
  } catch {
    return undefined;
  }
}
