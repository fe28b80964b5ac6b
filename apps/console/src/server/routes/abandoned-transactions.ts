import { type AdminClient, type ApplicationProblem, isNoPermission, type ResultNotice } from 'rocketmq-core/client';

/** Each examined transaction costs a request. */
const LIMITS = { limit: 200, scanMax: 2000 };

/** One problem for each producer group and topic with abandoned transactions whose checks have not been resumed. */
export async function abandonedTransactions({ transactions }: AdminClient) {
  const { items, failures, scanned, ended } = await transactions.givenUp({ ...LIMITS, pendingOnly: true });
  const counts = new Map<string, number>();
  for (const { producerGroup, topic } of items) {
    const origin = `of the producer group ${producerGroup} on the topic ${topic}`;
    counts.set(origin, (counts.get(origin) ?? 0) + 1);
  }
  const problems = Array.from(counts, ([origin, count]): ApplicationProblem => {
    const amount = `${ended === 'all' ? '' : 'at least '}${count} ${count === 1 ? 'transaction' : 'transactions'}`;
    return {
      kind: 'abandoned-transaction',
      text: `the brokers have abandoned ${amount} ${origin}: repair the transaction check, and choose "Check again" on the console's Waiting page`,
    };
  });
  const source = 'transactions';
  const notices: ResultNotice[] = [];
  // A user who may see only some groups still gets their problems without an error.
  const others = failures.filter(({ error }) => !isNoPermission(error));
  if (others.length < failures.length)
    notices.push({ kind: 'denied', source, message: 'abandoned transactions were left out, because you may not read them' });
  if (ended !== 'all')
    notices.push({ kind: 'truncated', source, message: `only the newest ${scanned} abandoned transactions were examined` });
  return { items: problems, failures: others, notices, scanned };
}
