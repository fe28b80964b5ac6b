import { RequestCode } from 'rocketmq-core/internal/protocol';
import type { OutboxRow } from '../../api/index.js';
import { isGranted } from '../access/viewer-rights.js';
import { ApiError } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import type { MountedOutbox } from '../mounted-outbox.js';
import type { Handlers } from './handlers.js';

const PAGE_SIZE = 100;

/** The users of this cluster have no rights to the messages for another one. */
const ofCluster = (outboxes: readonly MountedOutbox[], { client }: ClusterView) =>
  outboxes.filter((outbox) => outbox.sendsTo(client.namesrvAddresses));

function refuse(error: unknown): never {
  throw new ApiError(
    'outbox-unreachable',
    `failed to access the outbox table: ${error instanceof Error ? error.message : 'unknown error'}`,
  );
}

async function readable(rows: readonly OutboxRow[], view: ClusterView): Promise<OutboxRow[]> {
  const topics = [...new Set(rows.map(({ topic }) => topic))];
  const granted = await Promise.all(topics.map((name) => isGranted(view, { code: RequestCode.QUERY_MESSAGE, type: 'Topic', name })));
  return rows.filter(({ topic }) => granted[topics.indexOf(topic)]);
}

/** A cursor consists of the number of an outbox and a position in it. */
async function readPage(outboxes: readonly MountedOutbox[], cursor: string): Promise<{ rows: OutboxRow[]; next?: string }> {
  const [first = 0, after] = cursor.split(':').map(Number);
  const rows: OutboxRow[] = [];
  for (const [number, outbox] of [...outboxes.entries()].slice(first)) {
    if (rows.length === PAGE_SIZE) return { rows, next: String(number) };
    const { messages, next } = await outbox.list(PAGE_SIZE - rows.length, number === first ? after : undefined).catch(refuse);
    for (const { id, topic, shardingKey, attributes, error, failedAt, isDoubtful } of messages) {
      const keys = [...new Set([attributes.keys ?? [], shardingKey ?? []].flat())];
      rows.push({ id, topic, keys, error, failedAt: failedAt.getTime(), ...(isDoubtful === true && { isDoubtful }) });
    }
    if (next !== undefined) return { rows, next: `${number}:${next}` };
  }
  return { rows };
}

const resolving =
  (action: 'retry' | 'discard'): Handlers['POST outbox/retry'] =>
  async ({ topic, ids }, view, mounted) => {
    const outboxes = ofCluster(mounted(), view);
    if (outboxes.length === 0)
      throw new ApiError('unsupported', 'this console is not mounted in an application that has an outbox for this cluster');
    if (!(await isGranted(view, { code: RequestCode.SEND_MESSAGE_V2, type: 'Topic', name: topic })))
      throw new ApiError('no-permission', `the brokers did not confirm that you have the Pub permission on the topic ${topic}`);
    let changed = 0;
    for (const outbox of outboxes) changed += await outbox.resolve(action, topic, ids).catch(refuse);
    if (changed === 0)
      throw new ApiError('not-found', 'the outbox contains no such failed message; it may already have been retried or discarded');
    return { changed };
  };

export const outboxHandlers = {
  async 'GET outbox'({ cursor = '0' }, view, mounted) {
    const outboxes = ofCluster(mounted(), view);
    const { rows, next } = await readPage(outboxes, cursor);
    // A notice of withheld rows would reveal that other teams have failed messages.
    return { messages: await readable(rows, view), next };
  },
  'POST outbox/retry': resolving('retry'),
  'POST outbox/discard': resolving('discard'),
} satisfies Partial<Handlers>;
