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

async function refusals(session: Session): Promise<string[]> {
  const { items, failures } = await session.admin.cluster.status();
  for (const { brokerName, error } of failures)
    session.omit(error, brokerName, `${brokerName} was not checked for refusing messages: ${String(error)}`);
  return items.flatMap(({ role, brokerName, address, refusal }) =>
    refusal === undefined ? [] : `the ${role} of ${brokerName} at ${address} refuses messages: ${refusal}`,
  );
}

/** One problem for each broker that accepts no messages. */
export async function refusingBrokers(session: Session): Promise<ApplicationProblem[]> {
  return [...(await absentMasters(session)), ...(await refusals(session))].map((text) => ({ kind: 'not-accepting', text }));
}
