import { isProtocolViolation } from '../../base/index.js';
import {
  decodeReviveRecord,
  PropertyName,
  REVIVE_GROUP,
  REVIVE_TOPIC_PREFIX,
  type MessageExt,
  type ReviveCheckpoint,
} from '../../protocol/index.js';
import type { MessageStore } from '../../store/index.js';
import type { DelayedDelivery } from '../delay/delayed-delivery.js';
import type { OwedScan } from '../readers/owed-scan.js';
import { positionKey } from '../offsets/queue-position.js';
import type { SavedTables } from '../tables/saved-tables.js';

interface Parts {
  readonly store: Pick<MessageStore, 'queueIdsOf'>;
  readonly tables: Pick<SavedTables, 'topics' | 'offsets'>;
  readonly delays: Pick<DelayedDelivery, 'waitingFor'>;
}

/** The name ends with that of the cluster, which may have been another one at Apache. */
export const reviveTopicsOf = (topics: SavedTables['topics']): string[] =>
  [...topics.all()].map(({ topicName }) => topicName).filter((topic) => topic.startsWith(REVIVE_TOPIC_PREFIX));

/**
 * The messages that Apache's unfinished checkpoints name, also if an acknowledgement follows. A checkpoint comes later in the log than its
 * messages, so it stays with them.
 */
export async function* checkpointedMessages(parts: Parts, scan: OwedScan): AsyncGenerator<MessageExt> {
  /** By group and queue: the messages from this offset on lie beyond the search. */
  const ends = new Map<string, number>();
  for await (const record of unfinishedRecords(parts, scan.unbounded)) {
    const checkpoint = checkpointIn(record);
    if (checkpoint === undefined) continue;
    const { topic, queueId, queueOffsets } = checkpoint;
    for (const queueOffset of queueOffsets) {
      if (queueOffset >= (ends.get(positionKey(checkpoint)) ?? Infinity)) continue;
      const [message] = (await scan.read({ topic, queueId, queueOffset, maxMessages: 1 })).messages;
      if (message === undefined) continue;
      if (message.physicalOffset < scan.physicalEnd) yield message;
      else ends.set(positionKey(checkpoint), queueOffset);
    }
  }
}

async function* unfinishedRecords({ store, tables, delays }: Parts, scan: OwedScan): AsyncGenerator<MessageExt> {
  const topics = reviveTopicsOf(tables.topics);
  // The timer comes first, because its records move to the queues meanwhile.
  yield* delays.waitingFor(topics, scan);
  for (const topic of topics)
    for (const queueId of store.queueIdsOf(topic))
      yield* scan.messagesFrom({ topic, queueId, queueOffset: tables.offsets.query({ group: REVIVE_GROUP, topic, queueId }) + 1 });
}

function checkpointIn({ properties, body }: MessageExt): ReviveCheckpoint | undefined {
  try {
    const record = decodeReviveRecord(properties.get(PropertyName.TAGS), body);
    return record?.kind === 'ack' ? undefined : record;
  } catch (error) {
    // The revive loop logs it.
    if (isProtocolViolation(error)) return undefined;
    throw error;
  }
}
