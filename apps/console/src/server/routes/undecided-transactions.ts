import { type AdminClient, type ApplicationProblem, isNoPermission, type ResultNotice } from 'rocketmq-core/client';
import { acrossBrokers } from 'rocketmq-core/internal/client';

/** An entry of `undecidedTransactions` in the statistics of our brokers. */
interface Undecided {
  readonly group: string;
  readonly topic: string;
  readonly count: number;
  readonly sinceMs: number;
}

function problemOf({ group, topic, count, sinceMs }: Undecided, brokerName: string): ApplicationProblem {
  const subject = `${count} ${count === 1 ? 'transaction' : 'transactions'} of the producer group ${group} on the topic ${topic}`;
  const since = `the oldest since ${new Date(sinceMs).toISOString()}`;
  const remedy = 'start a producer of this group, or look in its log for the reason why its transaction check fails';
  return { kind: 'undecided-transaction', text: `${brokerName} is waiting for the outcome of ${subject}, ${since}: ${remedy}` };
}

/** One problem for each broker, producer group and topic with transactions that have been undecided for ten minutes. */
export async function undecidedTransactions({ cluster }: AdminClient) {
  const masters = (await cluster.brokers()).filter(({ role }) => role === 'master');
  const { items, failures } = await acrossBrokers(masters, async ({ brokerName, address }) => {
    const rows = JSON.parse((await cluster.runtimeInfo(address)).get('undecidedTransactions') ?? '[]') as Undecided[];
    return rows.map((row) => problemOf(row, brokerName));
  });
  // A user who may see only some groups still gets their problems without an error.
  const others = failures.filter(({ error }) => !isNoPermission(error));
  const message = 'undecided transactions were left out, because you may not read the statistics of the brokers';
  const notices: ResultNotice[] = others.length < failures.length ? [{ kind: 'denied', source: 'transactions', message }] : [];
  return { items, failures: others, notices };
}
