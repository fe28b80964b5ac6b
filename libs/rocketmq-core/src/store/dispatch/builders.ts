import { javaHashCode, PropertyName, propertyOf, SCHEDULE_TOPIC, transactionType, type InspectedRecord } from '../../protocol/index.js';
import type { ConsumeQueue } from '../consume-queue/consume-queue.js';
import type { QueueTable } from '../consume-queue/queue-table.js';

/** A record of the log as the builders need it. As Java: DispatchRequest. */
export interface DispatchRequest {
  readonly topic: string;
  readonly queueId: number;
  readonly queueOffset: number;
  readonly physicalOffset: number;
  /** Size of the record in bytes. */
  readonly size: number;
  readonly tagsCode: number;
  readonly storeTimestamp: number;
  readonly sysFlag: number;
  /** The property text as stored. */
  readonly properties: string;
}

/**
 * Builds a data structure derived from the log, record by record in log order. After a crash or a failed `add`, a record can be added
 * twice.
 */
export interface Builder {
  readonly name: string;
  /** @throws OperationFailed; the record is then added again later */
  add(request: DispatchRequest): void;
  /**
   * Writes what was added since the last commit. Optional: the message index writes at its own pace, because no consumer waits for it.
   * @throws OperationFailed; the entries are kept, and a later commit writes them
   */
  commit?(): void;
}

/** Prepared and rolled-back transactional messages are in no queue. As Java: CommitLogDispatcherBuildConsumeQueue. */
export function isQueued(sysFlag: number): boolean {
  const type = transactionType(sysFlag);
  return type === 'none' || type === 'commit';
}

/**
 * @returns the tags code of a consume queue entry: the hash of the tags, or the delivery time in the topic of delayed messages. As Java:
 *   CommitLog.checkMessageAndReturnSize
 */
export function queueTagsCode(
  record: { readonly topic: string; readonly properties: string; readonly storeTimestamp: number },
  delays: readonly number[],
): number {
  if (record.topic === SCHEDULE_TOPIC) {
    const level = Math.min(Number(propertyOf(record.properties, PropertyName.DELAY) ?? 0), delays.length);
    const delayMs = delays[level - 1];
    if (delayMs !== undefined) return record.storeTimestamp + delayMs;
  }
  const tags = record.properties === '' ? undefined : propertyOf(record.properties, PropertyName.TAGS);
  return tags === undefined ? 0 : javaHashCode(tags);
}

export function dispatchRequestOf(record: InspectedRecord, delays: readonly number[]): DispatchRequest {
  const { topic, queueId, queueOffset, physicalOffset, size, sysFlag, propertiesText: properties, storeTimestamp } = record;
  const tagsCode = queueTagsCode({ topic, properties, storeTimestamp }, delays);
  return { topic, queueId, queueOffset, physicalOffset, size, tagsCode, storeTimestamp, sysFlag, properties };
}

export class ConsumeQueueBuilder implements Builder {
  readonly name = 'consume queues';
  private touched = new Set<ConsumeQueue>();

  constructor(private readonly queues: QueueTable) {}

  add(request: DispatchRequest): void {
    if (!isQueued(request.sysFlag)) return;
    const queue = this.queues.getOrCreate(request.topic, request.queueId);
    queue.add(request);
    this.touched.add(queue);
  }

  commit(): void {
    const { touched } = this;
    // A new set instead of `clear()`: the tables that a growing set abandons keep each other alive until a full collection.
    this.touched = new Set();
    const refusals: unknown[] = [];
    for (const queue of touched) {
      try {
        queue.commit();
      } catch (error) {
        // The failure may concern a single queue. The messages of the others can still be consumed.
        this.touched.add(queue);
        refusals.push(error);
      }
    }
    if (refusals.length > 0) throw refusals[0];
  }
}
