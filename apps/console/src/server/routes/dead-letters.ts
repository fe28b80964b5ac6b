import type { DeadLetter } from 'rocketmq-core/client';
import { DLQ_PREFIX } from 'rocketmq-core/internal/protocol';
import type { DeadLetterRow, ParsedInput } from '../../api/index.js';
import { problemsOf, truncation } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { letterMatcher, patternOf } from '../cluster/letter-filter.js';
import { ttlBySize } from '../cluster/read-cache.js';
import { type Columns, exportCsv, messageColumns } from './csv-export.js';
import type { Handlers } from './handlers.js';
import { messageRow, pageOf } from './message-rows.js';
import { allTopics } from './topics.js';

const TTL_MS_PER_GROUP = 300;
const REASONS_SCAN_MAX = 1000;

const topicOf = ({ originTopic, message }: DeadLetter): string => originTopic ?? message.topic;
const rowOf = (letter: DeadLetter): DeadLetterRow => ({
  ...messageRow(letter.message),
  topic: topicOf(letter),
  reason: letter.reason,
  state: letter.state,
  stateAt: letter.stateAt,
});
const columns = (): Columns<DeadLetter> => ({
  ...messageColumns(({ message }) => message),
  topic: topicOf,
  reason: ({ reason }) => reason,
  state: ({ state }) => state,
});

const search = ({ client }: ClusterView, { group, state, limit, cursor, ...filter }: ParsedInput<'GET dead-letters'>) =>
  client.deadLetters().browse(group, { state, limit, cursor, begin: filter.begin, end: filter.end, select: letterMatcher(filter) });

export async function letterCounts(view: ClusterView) {
  const listed = await allTopics(view);
  const groups = listed.topics.filter(({ kind }) => kind === 'dead-letter').map(({ topic }) => topic.slice(DLQ_PREFIX.length));
  const counts = await view.cache.read(
    'dead letters',
    () => view.client.deadLetters().counts({ groups }),
    ({ items }) => ttlBySize(items.length, TTL_MS_PER_GROUP),
  );
  return { ...counts, failures: [...listed.failures, ...counts.failures] };
}

/** Without a condition, no letter has to be read. */
const selectionOf = ({ places, ignoreCase, ...filter }: Omit<ParsedInput<'POST dead-letters/restore'>, 'group'>) => ({
  places,
  select: Object.keys(filter).length > 0 ? letterMatcher({ ...filter, ignoreCase }) : undefined,
});

export const deadLetterHandlers = {
  async 'GET dead-letter-groups'(_, view) {
    const counts = await letterCounts(view);
    return { groups: counts.items, problems: problemsOf(counts) };
  },

  async 'GET dead-letters/reasons'({ group, state }, { client }) {
    const page = await client.deadLetters().browse(group, { state, limit: REASONS_SCAN_MAX });
    const counts = new Map<string, number>();
    for (const pattern of page.items.flatMap(({ reason }) => (reason ? patternOf(reason) : [])))
      counts.set(pattern, (counts.get(pattern) ?? 0) + 1);
    const reasons = [...counts].map(([pattern, count]) => ({ pattern, count })).sort((a, b) => b.count - a.count);
    const truncated = page.ended !== 'all';
    const cut = truncation(truncated, group, `only the newest ${page.scanned} dead letters were counted`);
    return { reasons, scanned: page.scanned, truncated, problems: [...problemsOf(page), ...cut] };
  },

  async 'GET dead-letters/pending'({ group, ...filter }, { client }) {
    const { count, ends } = await client.deadLetters().countPending(group, selectionOf(filter));
    // The view adds the stopped brokers to every result.
    return { count, ends: [...ends], problems: [] };
  },

  'GET resend/target': async ({ group }, { client }) => ({ to: (await client.deadLetters().needsTopic(group)) ? 'topic' : 'group' }),

  async 'POST dead-letters/dismiss'({ group, counted, ...filter }, { client }) {
    const [letters, selection] = [client.deadLetters(), selectionOf(filter)];
    return { changed: await (counted ? letters.dismissCounted(group, selection, counted) : letters.dismiss(group, selection)) };
  },

  'POST dead-letters/restore': async ({ group, ...filter }, { client }) => ({
    changed: await client.deadLetters().restore(group, selectionOf(filter)),
  }),

  'GET dead-letters': async (query, view) => pageOf(await search(view, query), rowOf),

  'GET dead-letters.csv': ({ spreadsheet, ...query }, view) =>
    exportCsv(view, columns(), (page) => search(view, { ...query, ...page }), spreadsheet),

  'GET resends': (_, { resends }) => ({ jobs: resends.list() }),

  'POST resend': (request, { resends }) => resends.start(request),

  'DELETE resend': ({ id }, { resends }) => resends.stop(id),
} satisfies Partial<Handlers>;
