import type { DeadLetter } from 'rocketmq-core/client';
import { DLQ_PREFIX } from 'rocketmq-core/protocol';
import type { DeadLetterRow, ParsedInput } from '../../api/index.js';
import { problemsOf } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { letterMatcher } from '../cluster/letter-filter.js';
import { ttlBySize } from '../cluster/read-cache.js';
import { type Columns, exportCsv, messageColumns } from './csv-export.js';
import type { Handlers } from './handlers.js';
import { type Found, messageRow, pageOf } from './message-rows.js';
import { allTopics } from './topics.js';

const TTL_MS_PER_GROUP = 300;
const SCAN_MAX = 10_000;
const PAGES_MAX = 200;

const topicOf = ({ originTopic, message }: DeadLetter): string => originTopic ?? message.topic;
const rowOf = (letter: DeadLetter): DeadLetterRow => ({ ...messageRow(letter.message), topic: topicOf(letter), reason: letter.reason });
const columns = (): Columns<DeadLetter> => ({
  ...messageColumns(({ message }) => message),
  topic: topicOf,
  reason: ({ reason }) => reason,
});

/** The client filters by neither id nor reason, so this function skips the pages that have no match. */
async function search(
  { client }: ClusterView,
  { group, id, reason, ...options }: ParsedInput<'GET dead-letters'>,
): Promise<Found<DeadLetter>> {
  const matches = letterMatcher({ id, reason });
  for (let pages = 1, scanned = 0, { cursor } = options; ; pages++) {
    const found = await client.deadLetters().browse(group, { ...options, cursor });
    const items = found.items.filter(matches);
    scanned += found.scanned;
    cursor = found.cursor;
    const isOver = cursor === undefined || scanned >= SCAN_MAX || pages >= PAGES_MAX || found.failures.length > 0;
    if (items.length > 0 || isOver) return { ...found, items, scanned };
  }
}

export const deadLetterHandlers = {
  async 'GET dead-letter-groups'(_, view) {
    const groups = (await allTopics(view)).filter(({ kind }) => kind === 'dead-letter').map(({ topic }) => topic.slice(DLQ_PREFIX.length));
    const counts = await view.cache.read(
      'dead letters',
      () => view.client.deadLetters().counts({ groups }),
      ({ items }) => ttlBySize(items.length, TTL_MS_PER_GROUP),
    );
    return { groups: counts.items, problems: problemsOf(counts) };
  },

  'GET dead-letters': async (query, view) => pageOf(await search(view, query), rowOf),

  'GET dead-letters.csv': (query, view) => exportCsv(view, columns(), (page) => search(view, { ...query, ...page })),

  'GET resends': (_, { resends }) => ({ jobs: resends.list() }),

  'POST resend': (request, { resends }) => resends.start(request),

  'DELETE resend': ({ id }, { resends }) => resends.stop(id),
} satisfies Partial<Handlers>;
