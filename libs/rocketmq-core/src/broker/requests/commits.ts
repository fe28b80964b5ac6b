import { RequestRejected } from '../../base/index.js';
import { isDlqTopic, isRetryTopic, REDRIVE_SUFFIX, ResponseCode, type UpdateConsumerOffset } from '../../protocol/index.js';
import type { Peer, Reply, Request } from '../../remoting/index.js';
import { waitAtMost } from '../../runtime/index.js';
import type { QueuePosition } from '../offsets/offset-table.js';
import type { RequestParts } from './serve.js';
import { changeAndConfirm } from './served-by.js';

type Commit = Request<typeof UpdateConsumerOffset>;
type Parts = Pick<RequestParts, 'clock' | 'config' | 'consumers' | 'offsets' | 'offsetsSaved' | 'resets' | 'role' | 'store'>;

/** Well below the five seconds that clients wait for a commit. */
const SAVE_WAIT_MS = 2000;

const subjectOf = (previousOffset: number, queueOffset: number) => (previousOffset === queueOffset ? 'unchanged' : { previousOffset });

/** A pull consumer may record its own progress through its admin client, and must not be sent back to that offset. */
export function needsReset(
  peer: Peer,
  position: QueuePosition,
  queueOffset: number,
  { config, consumers, offsets, resets }: Parts,
): boolean {
  if (!config.useServerSideResetOffset || !resets.isNeeded(position)) return false;
  const isPullConsumer = consumers.find(position.group)?.consumeTypes.get(peer.id) === 'CONSUME_ACTIVELY';
  const isProgress = queueOffset >= offsets.query(position) && queueOffset <= offsets.queryPulled(position);
  return offsets.isReset(position) || !(isPullConsumer && isProgress);
}

/**
 * Applies an administrator's commit that a consumer would otherwise overwrite. It needs only the permissions of a commit.
 * @throws RequestRejected for an offset beyond the end, which would send the consumer to the start of the queue
 */
export function commitAsReset(request: Commit, position: QueuePosition, queueOffset: number, parts: Parts): Promise<Reply> {
  const { store, offsets, resets, offsetsSaved, role } = parts;
  const { topic, queueId } = position;
  const end = store.maxQueueOffset(topic, queueId);
  if (queueOffset > end + 1)
    throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `offset ${queueOffset} is beyond the end of the queue, which is ${end}`);
  const apply = async (): Promise<Reply> => {
    request.subject = { previousOffset: offsets.query(position) };
    // As in a reset, an offset that is one beyond the end means the end.
    resets.reset(position, Math.max(store.minQueueOffset(topic, queueId), Math.min(queueOffset, end)));
    await offsetsSaved();
    return { code: ResponseCode.SUCCESS };
  };
  return changeAndConfirm(apply, () => ({ tables: ['offsets'] }), role);
}

/**
 * If a crash undid a group's first offset or a step back, the group could skip messages, so these are saved before the answer. Losing a step forward only
 * repeats messages, and tools record their progress with many such steps.
 * @throws RequestRejected when the offsets could not be saved
 */
export async function commitForAdmin(
  request: Commit,
  position: QueuePosition,
  queueOffset: number,
  { offsets, offsetsSaved }: Parts,
): Promise<Reply> {
  const previous = offsets.query(position);
  request.subject = subjectOf(previous, queueOffset);
  offsets.commit(position, queueOffset);
  if (previous < 0 || queueOffset < previous) await offsetsSaved();
  return { code: ResponseCode.SUCCESS };
}

/**
 * A group that loses its first offset in a crash starts at a later end of the queue, so that offset is saved before the answer. A retry topic is
 * always read from its start.
 */
export function commitForConsumer(
  request: Commit,
  position: QueuePosition,
  queueOffset: number,
  { clock, offsets, offsetsSaved }: Parts,
): Reply | Promise<Reply> {
  const previous = offsets.query(position);
  // Those who resend or dismiss dead letters commit as a consumer does, but are administrators.
  if (isDlqTopic(position.topic) && position.group.endsWith(REDRIVE_SUFFIX)) request.subject = subjectOf(previous, queueOffset);
  const isStart = previous < 0 && !isRetryTopic(position.topic);
  offsets.commit(position, queueOffset);
  const reply = { code: ResponseCode.SUCCESS };
  if (!isStart) return reply;
  // The saver logs a failure. The messages of a broker with a full or stalled disk must still be consumed.
  const saved = offsetsSaved().catch(() => undefined);
  return waitAtMost(clock, SAVE_WAIT_MS, saved).then(() => reply);
}
