import { type ApplicationProblem, type BrokerNode, isNoPermission } from 'rocketmq-core/client';
import type { Session } from '../definition/session.js';

/** One problem for each promoted slave that is not the master yet. Such a broker registers as a slave. */
export async function waitingSlaves({ admin, output }: Session): Promise<ApplicationProblem[]> {
  const slaves = (await admin.cluster.brokers()).filter(({ role }) => role !== 'master');
  const read = async ({ address }: BrokerNode): Promise<ApplicationProblem[]> => {
    try {
      const reason = (await admin.cluster.runtimeInfo(address)).get('waitingForName');
      return reason === undefined ? [] : [{ kind: 'waiting-for-name', text: `the broker at ${address} waits for its name: ${reason}` }];
    } catch (error) {
      // A user who may see only some groups still gets their problems without a complaint.
      if (!isNoPermission(error)) output.note(`the slave at ${address} was not checked for a pending promotion: ${String(error)}`);
      return [];
    }
  };
  return (await Promise.all(slaves.map(read))).flat();
}
