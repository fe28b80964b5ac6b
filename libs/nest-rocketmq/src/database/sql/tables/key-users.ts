import { isRetryTopic, RETRY_PREFIX, retryTopic } from 'rocketmq-core/internal/protocol';
import { WITHOUT_BACKLOG } from '../../../supervision/supervised-store.js';
import type { TopicMarks } from '../../outbox/ordered-topics.js';

const NAMES_PREFIX = '%KEYS%';

/** For each consumer group, the group names under which it stores keys, or undefined if they are unknown. */
export type KeyUsers = ReadonlyMap<string, ReadonlySet<string> | undefined>;

const namesMarkOf = (group: string, names: ReadonlySet<string>) => NAMES_PREFIX + JSON.stringify([group, ...[...names].sort()]);

function usersIn(marks: ReadonlySet<string>): KeyUsers {
  const users = new Map<string, ReadonlySet<string> | undefined>();
  for (const mark of marks) if (isRetryTopic(mark)) users.set(mark.slice(RETRY_PREFIX.length), undefined);
  for (const mark of marks) {
    if (!mark.startsWith(NAMES_PREFIX)) continue;
    const [group, ...names] = JSON.parse(mark.slice(NAMES_PREFIX.length)) as [string, ...string[]];
    users.set(group, new Set([...(users.get(group) ?? []), ...names]));
  }
  return users;
}

/**
 * Returns the groups of all processes that use the table, including stopped ones. Each is marked for good under the name of its retry topic,
 * which no application sends to.
 * @param marksNames whether a second mark lists the names under which a group stores its keys
 */
export async function shareKeyUsers(log: TopicMarks, own: KeyUsers, marksNames: boolean): Promise<KeyUsers> {
  const marks = new Set(await log.markedTopics());
  const wanted: string[] = [];
  for (const [group, names] of own) {
    if (marksNames && names !== undefined) wanted.push(namesMarkOf(group, names));
    if (group !== WITHOUT_BACKLOG) wanted.push(retryTopic(group));
  }
  for (const mark of wanted) {
    if (!marks.has(mark)) await log.mark(mark);
    marks.add(mark);
  }
  return usersIn(marks);
}
