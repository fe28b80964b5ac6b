import {
  KnownProperty,
  SCHEDULE_TOPIC,
  transactionType,
  type InspectedRecord,
  type PropertyBytes,
  type PropertyReader,
} from '../../protocol/index.js';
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
  readonly propertyBytes: PropertyBytes;
  /** The same as text, which is made at the first use. */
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
  { topic, propertyBytes, storeTimestamp }: Pick<DispatchRequest, 'topic' | 'propertyBytes' | 'storeTimestamp'>,
  delays: readonly number[],
): number {
  const { DELAY, TAGS } = KnownProperty;
  if (topic === SCHEDULE_TOPIC) {
    const level = Math.min(Number(propertyBytes.get(DELAY) ?? 0), delays.length);
    const delayMs = delays[level - 1];
    if (delayMs !== undefined) return storeTimestamp + delayMs;
  }
  return propertyBytes.hashOn(0, propertyBytes.startOf(TAGS), propertyBytes.endOf(TAGS));
}

/** The request for a record that was appended, copied from a master or found by recovery. */
export class LoggedRecord implements DispatchRequest {
  readonly topic: string;
  readonly queueId: number;
  readonly sysFlag: number;
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly size: number;
  readonly storeTimestamp: number;
  readonly tagsCode: number;

  constructor(
    message: Pick<DispatchRequest, 'topic' | 'queueId' | 'sysFlag'>,
    place: Pick<DispatchRequest, 'queueOffset' | 'physicalOffset' | 'size' | 'storeTimestamp'>,
    readonly propertyBytes: PropertyBytes,
    delays: readonly number[],
  ) {
    this.topic = message.topic;
    this.queueId = message.queueId;
    this.sysFlag = message.sysFlag;
    this.queueOffset = place.queueOffset;
    this.physicalOffset = place.physicalOffset;
    this.size = place.size;
    this.storeTimestamp = place.storeTimestamp;
    this.tagsCode = queueTagsCode(this, delays);
  }

  get properties(): string {
    return this.propertyBytes.text;
  }
}

export function dispatchRequestOf(record: InspectedRecord, reader: PropertyReader, delays: readonly number[]): DispatchRequest {
  return new LoggedRecord(record, record, record.scanProperties(reader), delays);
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
