import type { FailingGroup } from '../../api/index.js';
import { noticedProblems, problemsOf, truncation } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { ttlBySize } from '../cluster/read-cache.js';
import { abandonedTransactions } from './abandoned-transactions.js';
import { consumerFailures } from './consumer-failures.js';
import { letterCounts } from './dead-letters.js';
import { liveFirst } from './group-survey.js';
import type { Handlers } from './handlers.js';
import { merged } from './reported-problems.js';
import { currentRetries } from './retries.js';
import { undecidedTransactions } from './undecided-transactions.js';

const ROWS_MAX = 500;
/** As many as the overview shows. */
const EXPLAINED_GROUPS_MAX = 10;
const REASON_TTL_MS = 15_000;
const TTL_MS_PER_TRANSACTION = 100;

const retriesCut = (isCut: boolean) => truncation(isCut, 'retries', 'only the newest retries were read');

/** Such a group has no count, but a whole queue waits for each of its failures. */
const isBlocked = ({ inConsumers }: FailingGroup): boolean => inConsumers?.isOrderly === true;

function newestReason({ cache, client }: ClusterView, group: string): Promise<string | undefined> {
  const load = async () => (await client.deadLetters().browse(group, { state: 'pending', limit: 1 })).items[0]?.reason;
  return cache.read(`reason ${group}`, load, () => REASON_TTL_MS);
}

/** The brokers that do not respond are already named by the scan of retries. */
async function transactionProblems({ admin, cache }: ClusterView) {
  const load = () => abandonedTransactions(admin);
  const results = await Promise.all([
    cache.read('undecided transactions', () => undecidedTransactions(admin)),
    cache.read('abandoned transactions', load, ({ scanned }) => ttlBySize(scanned, TTL_MS_PER_TRANSACTION)),
  ]);
  return {
    items: results.flatMap(({ items }) => items).map((problem) => ({ ...problem, clientIds: [] })),
    notices: results.flatMap(({ notices }) => notices),
  };
}

export const failureHandlers = {
  async 'GET failures'(_, view) {
    const [retries, letters, reported, transactions] = await Promise.all([
      currentRetries(view),
      letterCounts(view),
      consumerFailures(view),
      transactionProblems(view),
    ]);
    const pending = new Map(letters.items.map((count) => [count.group, count.pending]));
    const total = ({ retrying, deadLetters }: FailingGroup) => retrying + deadLetters;
    const ownProblem = (group: string) => reported.get(group)?.problems.find((problem) => problem.group === group);
    const failing = [...new Set([...retries.counts.keys(), ...pending.keys(), ...reported.keys()])]
      .map((group) => ({
        group,
        retrying: retries.counts.get(group) ?? 0,
        deadLetters: pending.get(group) ?? 0,
        retriedAt: retries.retriedAt.get(group),
        inConsumers: reported.get(group)?.inConsumers,
        lastFailure: reported.get(group)?.lastFailure,
      }))
      .filter((row) => total(row) > 0 || (row.retriedAt ?? row.inConsumers ?? ownProblem(row.group)) !== undefined)
      .sort((a, b) => Number(isBlocked(b)) - Number(isBlocked(a)) || total(b) - total(a));
    const explained = async (row: FailingGroup, index: number) => {
      if (row.lastFailure?.reason !== undefined) return { ...row, lastError: row.lastFailure.reason };
      const problem = ownProblem(row.group);
      if (problem !== undefined) return { ...row, lastError: problem.reason ?? problem.text };
      if (index >= EXPLAINED_GROUPS_MAX) return row;
      const ofRetry = retries.rows.find(({ group, reason }) => group === row.group && reason !== undefined)?.reason;
      return { ...row, lastError: ofRetry ?? (await newestReason(view, row.group)) };
    };
    return {
      groups: await Promise.all((await liveFirst(view, failing, EXPLAINED_GROUPS_MAX)).map(explained)),
      reported: merged([...reported.values()].flatMap(({ problems }) => problems).concat(transactions.items)),
      truncated: retries.truncated,
      problems: [...retries.problems, ...problemsOf(letters), ...noticedProblems(transactions), ...retriesCut(retries.truncated)],
    };
  },

  async 'GET retries'({ group, topic }, view) {
    const { rows, counts, truncated, problems } = await currentRetries(view);
    const ofGroup = rows.filter((row) => group === undefined || row.group === group);
    const counted = group === undefined ? [...counts.values()].reduce((sum, count) => sum + count, 0) : (counts.get(group) ?? 0);
    const messages = ofGroup.filter((row) => topic === undefined || row.topic === topic);
    const isCut = truncated || counted > ofGroup.length || messages.length > ROWS_MAX;
    return { messages: messages.slice(0, ROWS_MAX), truncated: isCut, problems: [...problems, ...retriesCut(isCut)] };
  },
} satisfies Partial<Handlers>;
