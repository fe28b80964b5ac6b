import { PropertyName, TIMER_TOPIC, type MessageExt } from '../../protocol/index.js';
import { nextTurn, type TurnClock } from '../../runtime/index.js';
import type { MessageStore, TimerEntry } from '../../store/index.js';
import { indexedRecords } from '../readers/indexed-records.js';
import type { QueueReader } from '../readers/queue-reader.js';
import { isOfDeletedTopic } from './delivery.js';
import { entryOf, outMsOfMessage, realTopicOf } from './timer-entry.js';

interface Parts {
  readonly store: Pick<MessageStore, 'maxQueueOffset' | 'queryByKey' | 'deletedBefore'>;
  readonly reader: Pick<QueueReader, 'read'>;
  readonly clock: TurnClock;
}

interface ExpectedRoll {
  readonly id: string;
  readonly uniqueKey: string | undefined;
  readonly entry: TimerEntry;
}

const BATCH_MESSAGES = 256;

/** The same for all records of a message. */
function idOf(message: MessageExt): string {
  const keys = [PropertyName.UNIQ_KEY, PropertyName.TIMER_DEL_UNIQKEY, PropertyName.REAL_QID].map((name) => message.properties.get(name));
  return [...keys, realTopicOf(message), message.bornTimestamp, message.bodyCrc, outMsOfMessage(message)].join();
}

const rollsOf = ({ properties }: MessageExt): number => Number(properties.get(PropertyName.TIMER_ROLL_TIMES) ?? 0);

/** Whether the index shows that the message has entered the timer again. @throws OperationFailed `io` */
export async function hasRolled(message: MessageExt, store: Pick<MessageStore, 'queryByKey'>): Promise<boolean> {
  const uniqueKey = message.properties.get(PropertyName.UNIQ_KEY);
  const records = uniqueKey === undefined ? [] : await indexedRecords(TIMER_TOPIC, uniqueKey, store);
  const later = records.filter(({ physicalOffset }) => physicalOffset > message.physicalOffset);
  return later.some((record) => rollsOf(record) > rollsOf(message) && idOf(record) === idOf(message));
}

/**
 * Messages that a slave would have rolled by now. The master may have filed them with another `timerRollWindowSlot` or `timerPrecisionMs`, so
 * the slave gives one up only when the log has its copy.
 */
export class ExpectedRolls {
  /** By the number of rolls and the id of the copy. */
  private readonly byCopy = new Map<string, ExpectedRoll[]>();

  /** @param readTimeMs the master has delivered the messages that were due before this time */
  constructor(
    private readonly parts: Parts,
    private readonly readTimeMs: number,
  ) {}

  add(message: MessageExt): void {
    if (outMsOfMessage(message) < this.readTimeMs || isOfDeletedTopic(message, this.parts.store)) return;
    const id = idOf(message);
    const key = `${rollsOf(message) + 1} ${id}`;
    const rolls = this.byCopy.get(key) ?? [];
    rolls.push({ id, uniqueKey: message.properties.get(PropertyName.UNIQ_KEY), entry: entryOf(message, this.readTimeMs) });
    this.byCopy.set(key, rolls);
  }

  /**
   * Searches the timer's queue from an offset on, and then the index, which also has the copies of a master that rolls earlier.
   * @param isExpected selects further messages from the queue
   * @returns new entries for the messages without a copy
   * @throws OperationFailed `io`
   */
  async withoutCopy(queueOffset: number, isExpected?: (message: MessageExt) => boolean): Promise<TimerEntry[]> {
    const end = this.parts.store.maxQueueOffset(TIMER_TOPIC, 0);
    for (let from = queueOffset; from < end && (isExpected !== undefined || this.byCopy.size > 0);) {
      const read = await this.parts.reader.read({ topic: TIMER_TOPIC, queueId: 0, queueOffset: from, maxMessages: BATCH_MESSAGES });
      if (read.nextOffset <= from) break;
      from = read.nextOffset;
      for (const message of read.messages) {
        this.removeOriginalOf(message);
        if (isExpected?.(message) === true) this.add(message);
      }
      await nextTurn(this.parts.clock);
    }
    const entries: TimerEntry[] = [];
    for (const roll of [...this.byCopy.values()].flat()) if (!(await this.hasIndexedCopy(roll))) entries.push(roll.entry);
    return entries;
  }

  private removeOriginalOf(copy: MessageExt): void {
    const key = `${rollsOf(copy)} ${idOf(copy)}`;
    const rolls = this.byCopy.get(key);
    rolls?.shift();
    if (rolls?.length === 0) this.byCopy.delete(key);
  }

  private async hasIndexedCopy({ id, uniqueKey, entry }: ExpectedRoll): Promise<boolean> {
    const records = uniqueKey === undefined ? [] : await indexedRecords(TIMER_TOPIC, uniqueKey, this.parts.store);
    return records.some((record) => record.physicalOffset > entry.physicalOffset && idOf(record) === id);
  }
}
