// Shows what the transaction of `@Idempotent` changes in code that was written without it.
import { RehearsalRun } from './rehearsal-run.js';
import { differenceOf, type Snapshot } from './result-snapshot.js';

const ADVICE = `These are common causes:
- In PostgreSQL, now() does not advance during a transaction, and neither do @CreateDateColumn and @UpdateDateColumn. Set the time in your code.
- A failed call is rolled back together with any record of its failure. Write that record in database.afterCompletion().
- Other connections and MySQL's FULLTEXT searches do not see uncommitted rows. Send a message, and continue in its listener.
To keep the code as it is, use @Idempotent({ transaction: false }), with which a failed call keeps its writes and runs again.
If the code relies on the transaction, remove compareWithoutTransaction.`;

export const listenersWithTransaction = ({ deliveries }: RehearsalRun): string[] => [
  ...new Set(deliveries.flatMap(({ listener, calls }) => (calls.some(({ transaction }) => transaction === 'real') ? listener.name : []))),
];

const problemsOf = ({ deliveries }: RehearsalRun, mode: string): string[] => [
  ...new Set(
    deliveries.flatMap(({ listener, problem }) =>
      problem === undefined ? [] : `${listener.name} failed ${mode} its transaction (${problem}).`,
    ),
  ),
];

/** @returns the report, or undefined if the scenario has the same result without the transactions */
export async function changeWithoutTransactions(
  clean: RehearsalRun,
  expected: Snapshot,
  play: (run: RehearsalRun) => Promise<Snapshot>,
): Promise<string | undefined> {
  const run = new RehearsalRun(clean);
  run.withoutTransactions = true;
  const difference = await play(run).then(
    (snapshot) => differenceOf(expected, snapshot),
    (error: unknown) => {
      // The mode cannot explain that the application did not start.
      if (run.phaseStarts.length === 0) throw error;
      return `  the scenario failed: ${String(error)}`;
    },
  );
  if (difference === '') return undefined;
  const headline = `the result changed when ${listenersWithTransaction(clean).join(', ')} ran without a transaction:`;
  return [headline, difference, ...problemsOf(clean, 'in'), ...problemsOf(run, 'without'), ADVICE].join('\n');
}
