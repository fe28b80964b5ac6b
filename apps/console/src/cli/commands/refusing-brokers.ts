import type { ApplicationProblem } from 'rocketmq-core/client';
import type { Session } from '../definition/session.js';

/** A broker program exits after a failed sync, so it cannot report that cause itself. */
async function absentMasters({ admin }: Session): Promise<string[]> {
  const { absent, stopped, isEmpty } = await admin.cluster.scope();
  // A name server keeps no record of a broker that was the only one.
  if (isEmpty) return ['no broker is registered with the name servers. Start a broker, or find the cause in its log'];
  return absent.map((set) =>
    stopped.includes(set)
      ? `${set.brokerName} is not running. Find the cause in its log and start it, or run "rocketmq broker remove ${set.brokerName} --gone" if it will not return`
      : `${set.brokerName} has no master. Find the cause in the log of its last master, and start that broker or promote a slave`,
  );
}

/** The kinds of problems by their keys in the statistics of our brokers. docs/formats/extensions.md */
const DISK_PROBLEMS = { foreignUsage: 'foreign-usage', slaveDiskReserve: 'slave-disk' };

async function problemsOfRunning(session: Session): Promise<ApplicationProblem[]> {
  const { items, failures } = await session.admin.cluster.status();
  for (const { brokerName, error } of failures)
    session.omit(error, brokerName, `${brokerName} was not checked for refusing messages: ${String(error)}`);
  return items.flatMap(({ role, brokerName, address, refusal, all }) => {
    const broker = `the ${role} of ${brokerName} at ${address}`;
    const disk = Object.entries(DISK_PROBLEMS).flatMap(([key, kind]) => {
      const text = all.get(key);
      return text === undefined ? [] : { kind, text: `${broker} reports: ${text}` };
    });
    return refusal === undefined ? disk : [{ kind: 'not-accepting', text: `${broker} refuses messages: ${refusal}` }, ...disk];
  });
}

/** One problem for each broker that accepts no messages, or whose disk will soon prevent that. */
export async function refusingBrokers(session: Session): Promise<ApplicationProblem[]> {
  return [...(await absentMasters(session)).map((text) => ({ kind: 'not-accepting', text })), ...(await problemsOfRunning(session))];
}
