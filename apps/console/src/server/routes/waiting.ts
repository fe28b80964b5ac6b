import type { MessagePage, OpenTransaction } from 'rocketmq-core/client';
import type { ParsedInput, TransactionRow } from '../../api/index.js';
import { problemsOf, truncation } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { ttlBySize } from '../cluster/read-cache.js';
import type { Handlers } from './handlers.js';
import { messageRow } from './message-rows.js';

const ROWS_MAX = 500;
const TTL_MS_PER_MESSAGE = 3;

const ttlOf = ({ scanned }: { readonly scanned: number }) => ttlBySize(scanned, TTL_MS_PER_MESSAGE);

function endOf(source: string, ...pages: readonly MessagePage<unknown>[]) {
  const truncated = pages.some(({ ended }) => ended !== 'all');
  return { truncated, problems: [...problemsOf(...pages), ...truncation(truncated, source, `only the newest ${source} were read`)] };
}

function transactionRow({ message, topic, producerGroup, checks }: OpenTransaction, givenUp: boolean): TransactionRow {
  return { ...messageRow(message), topic, producerGroup, checks, givenUp };
}

export function currentTransactions({ admin, cache }: ClusterView, query: ParsedInput<'GET transactions'>) {
  const load = async () => {
    const options = { ...query, limit: ROWS_MAX };
    const [open, givenUp] = await Promise.all([
      admin.transactions.open(options),
      admin.transactions.givenUp({ ...options, pendingOnly: true }),
    ]);
    return {
      messages: [...open.items.map((one) => transactionRow(one, false)), ...givenUp.items.map((one) => transactionRow(one, true))],
      scanned: open.scanned + givenUp.scanned,
      ...endOf('transactions', open, givenUp),
    };
  };
  return cache.read(`transactions ${query.topic ?? ''}`, load, ttlOf);
}

export const waitingHandlers = {
  'GET delayed'(query, { admin, cache }) {
    const load = async () => {
      const found = await admin.delayed.list({ ...query, limit: ROWS_MAX });
      const messages = found.items.map(({ message, topic, dueAt }) => ({ ...messageRow(message), topic, dueAt }));
      messages.sort((a, b) => a.dueAt - b.dueAt);
      return { messages, scanned: found.scanned, ...endOf('delayed messages', found) };
    };
    return cache.read(`delayed ${query.topic ?? ''}`, load, ttlOf);
  },

  'GET transactions': (query, view) => currentTransactions(view, query),

  async 'POST transaction/check'({ topic, offsetMessageId, brokerName }, { admin }) {
    // The address inside the id comes from the viewer and may be anything.
    await admin.transactions.resumeCheck(topic, offsetMessageId, { address: await admin.cluster.masterOf(brokerName) });
  },
} satisfies Partial<Handlers>;
