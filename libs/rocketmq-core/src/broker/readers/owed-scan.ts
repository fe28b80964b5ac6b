import { OperationFailed } from '../../base/index.js';
import {
  isDlqTopic,
  TRANS_CHECK_MAX_TIME_TOPIC,
  offsetMessageId,
  PropertyName,
  SCHEDULE_TOPIC,
  TIMER_TOPIC,
  TRANS_HALF_TOPIC,
  type MessageExt,
  type Span,
} from '../../protocol/index.js';
import type { OwedMessage, OwedMessages } from '../../store/index.js';
import type { QueueRead, QueueReader, QueueReadRequest } from './queue-reader.js';

/** A part of the broker that keeps messages in the log until it delivers them. On a slave it knows the progress of the master. */
export interface MessageHolder {
  owed(scan: OwedScan): AsyncIterable<MessageExt>;
}

/** A part of the broker that reads system queues at saved offsets. `Parts.readers` lists them for retention and for changes of role. */
export interface SystemReader extends MessageHolder {
  /**
   * Rewinds offsets that are past the end of their queue, and saves them. Must finish before the queues grow, after which such an offset can
   * no longer be recognised.
   * @throws OperationFailed `io`
   */
  reconcile(): Promise<void>;
}

export async function reconcileAll(readers: readonly SystemReader[]): Promise<void> {
  await Promise.all(readers.map((reader) => reader.reconcile()));
}

const HOUR_MS = 3_600_000;
const READ_MAX = 32;

/** A message that would wait longer is written again in time, so that retention goes on. At least an hour, which limits the copies. */
export const stayMaxMs = ({ fileReservedTime }: { readonly fileReservedTime: number }): number => Math.max(fileReservedTime, 1) * HOUR_MS;

/** One search for the owed messages whose records begin before `physicalEnd`. */
export class OwedScan {
  constructor(
    private readonly reader: Pick<QueueReader, 'read'>,
    readonly physicalEnd: number,
    readonly signal: AbortSignal,
  ) {}

  /** For records that lie anywhere in the log, and name owed messages. */
  get unbounded(): OwedScan {
    return new OwedScan(this.reader, Infinity, this.signal);
  }

  /** @throws OperationFailed `unavailable` when the store is being closed */
  assertActive(): void {
    if (this.signal.aborted)
      throw new OperationFailed('unavailable', 'the scan for undelivered messages was canceled because the store is closing');
  }

  /** @throws OperationFailed */
  read(request: QueueReadRequest): Promise<QueueRead> {
    this.assertActive();
    return this.reader.read(request);
  }

  /** The messages at these offsets of a queue, wherever they lie in the log. @throws OperationFailed */
  async *messagesIn({ topic, queueId }: Pick<QueueReadRequest, 'topic' | 'queueId'>, { from, to }: Span): AsyncGenerator<MessageExt> {
    for (let queueOffset = from; queueOffset < to;) {
      const { messages, nextOffset } = await this.read({ topic, queueId, queueOffset, maxMessages: Math.min(READ_MAX, to - queueOffset) });
      if (nextOffset <= queueOffset) throw new OperationFailed('unavailable', `offset ${queueOffset} of ${topic} cannot be read`);
      yield* messages.filter((message) => message.queueOffset < to);
      queueOffset = nextOffset;
    }
  }

  /** The messages of a queue from an offset on, as far as they concern this search. @throws OperationFailed */
  async *messagesFrom(start: Pick<QueueReadRequest, 'topic' | 'queueId' | 'queueOffset'>): AsyncGenerator<MessageExt> {
    // The first message usually ends the search.
    for (let { queueOffset } = start, maxMessages = 1; ; maxMessages = READ_MAX) {
      const { messages, nextOffset } = await this.read({ ...start, queueOffset, maxMessages });
      for (const message of messages) {
        if (message.physicalOffset >= this.physicalEnd) return;
        yield message;
      }
      if (nextOffset <= queueOffset) return;
      queueOffset = nextOffset;
    }
  }
}

function kindOf({ topic, properties }: MessageExt): OwedMessage['kind'] {
  if (topic === TRANS_HALF_TOPIC) return 'open transaction';
  if (topic === SCHEDULE_TOPIC) return 'message with a delay level';
  if (topic === TRANS_CHECK_MAX_TIME_TOPIC) return 'abandoned transaction';
  if (isDlqTopic(topic)) return 'dead letter';
  if (topic !== TIMER_TOPIC) return 'message in flight';
  return properties.has(PropertyName.TIMER_DEL_UNIQKEY) ? 'recall' : 'timer message';
}

/** What retention has to keep. */
export async function* owedMessages(holders: readonly MessageHolder[], scan: OwedScan): ReturnType<OwedMessages> {
  for (const holder of holders) {
    for await (const message of holder.owed(scan)) {
      const { properties, storeHost, physicalOffset } = message;
      const kind = kindOf(message);
      yield {
        kind,
        topic: kind === 'message in flight' || kind === 'dead letter' ? message.topic : (properties.get(PropertyName.REAL_TOPIC) ?? ''),
        messageId: properties.get(PropertyName.UNIQ_KEY) ?? offsetMessageId(storeHost, physicalOffset),
      };
    }
  }
}
