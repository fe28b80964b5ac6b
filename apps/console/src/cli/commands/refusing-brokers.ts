import { type ApplicationProblem, isNoPermission } from 'rocketmq-core/client';
import type { Session } from '../definition/session.js';

/** One problem for each broker that accepts no messages. */
export async function refusingBrokers({ admin, output }: Session): Promise<ApplicationProblem[]> {
  const { items, failures } = await admin.cluster.status();
  // A user who may see only some groups still gets their problems without a complaint.
  for (const { brokerName, error } of failures)
    if (!isNoPermission(error)) output.note(`${brokerName} was not checked for refusing messages: ${String(error)}`);
  return items.flatMap(({ role, brokerName, address, refusal }) =>
    refusal === undefined
      ? []
      : [{ kind: 'not-accepting', text: `the ${role} of ${brokerName} at ${address} refuses messages: ${refusal}` }],
  );
}
