import { topicProblem, TRANSACTION_GROUP } from '../../protocol/index.js';
import { positionsOf, type OffsetSnapshot } from '../tables/offset-table.js';
import { newTopicConfig } from '../tables/topic-table.js';
import type { RoleParts } from './role-parts.js';

type Parts = Pick<RoleParts, 'store' | 'tables' | 'isSystem' | 'logger'>;

/** A slave copies tables and log separately, so either may be ahead when it becomes the master. Makes the tables fit the log. */
export async function fitTablesToLog(parts: Parts): Promise<void> {
  const { topicSaver, offsetSaver } = parts.tables;
  restoreTopics(parts);
  // Saved before the first append, after which an offset that is too high can no longer be recognised.
  if (clampOffsets(parts)) await offsetSaver.save();
  await topicSaver.settled();
}

/** Without its topic, consumers could not read an acknowledged message. */
function restoreTopics({ store, tables: { topics }, isSystem, logger }: Parts): void {
  for (const topic of store.topics()) {
    if (topics.find(topic) !== undefined || isSystem(topic) || topicProblem(topic) !== undefined) continue;
    const queues = store.queueIdsOf(topic).reduce((count, queueId) => Math.max(count, queueId + 1), 1);
    topics.put(newTopicConfig(topic, queues));
    logger.log('warn', 'a topic was restored from its messages: check its number of queues and its attributes', { topic, queues });
  }
}

/** A group with an offset beyond the end of a queue would skip the next messages. @returns whether an offset has changed */
function clampOffsets({ store, tables: { offsets } }: Parts): boolean {
  const { changes } = offsets;
  for (const [position, queueOffset] of positionsOf(offsets.snapshot())) {
    const end = store.maxQueueOffset(position.topic, position.queueId);
    if (queueOffset > end) offsets.commit(position, end);
  }
  return offsets.changes !== changes;
}

/** Takes the progress that groups have made at a slave while this master was away: the larger offsets, unless one side has missed a reset. */
export function mergeOffsets({ store, logger, tables: { offsets, topics } }: Parts, ofSlave: OffsetSnapshot): void {
  const rewoundMs = ofSlave.dataVersion.stateVersion;
  if (rewoundMs < offsets.rewoundMs)
    return logger.log('warn', 'a slave has missed a reset, so its offsets are ignored: groups may get messages again', {});
  const isRewound = rewoundMs > offsets.rewoundMs;
  if (isRewound) offsets.noteRewind(rewoundMs);
  for (const [position, queueOffset] of positionsOf(ofSlave)) {
    if (position.group === TRANSACTION_GROUP || topics.find(position.topic) === undefined) continue;
    const isInQueue = queueOffset <= store.maxQueueOffset(position.topic, position.queueId);
    if (isInQueue && (isRewound || queueOffset > offsets.query(position))) offsets.commit(position, queueOffset);
  }
}
