import { retryTopic } from 'rocketmq-core/internal/protocol';
import { messageOf } from 'rocketmq-core/internal/base';
import type { Session } from '../definition/session.js';

/** The search for delayed retries has a limit, and a broker may not answer. */
async function countFailed({ admin, client }: Session, group: string, topic: string) {
  // A retry moves from its delay to the retry topic, and may then become a dead letter. In this order, the counts cannot miss it.
  const delayed = await admin.delayed.retries({ limit: 1024 });
  const waiting = delayed.items.filter((retry) => retry.topic === retryTopic(group)).length;
  const due = (await admin.groups.lag(group, retryTopic(group))) + (await admin.groups.retryLag(group, topic));
  const [letters] = await client.deadLetters().list([group]);
  return { retries: waiting + due, letters: letters?.pending ?? 0, isComplete: delayed.ended === 'all' && delayed.failures.length === 0 };
}

/** Reports the failed messages of a group. Its offsets have already passed them, so a group that starts from these offsets never gets them. */
export async function noteLeftBehind(session: Session, group: string, topic: string): Promise<void> {
  const advice = `Let ${group} finish its retries, and move its dead letters with "rocketmq dlq move"`;
  const note = (detail: string) => session.output.note(`the retries and dead letters of ${group} are not copied (${detail}). ${advice}`);
  try {
    const { retries, letters, isComplete } = await countFailed(session, group, topic);
    if (retries + letters > 0 || !isComplete) note(`retries: ${retries}${isComplete ? '' : ' or more'}, dead letters: ${letters}`);
  } catch (error) {
    // A user may be allowed to copy offsets, but not to read messages.
    note(`they could not be counted: ${messageOf(error)}`);
  }
}
