import type { ApplicationProblem, BrokerNode } from 'rocketmq-core/client';
import type { Session } from '../definition/session.js';

/** One problem for each promoted slave that is not the master yet. Such a broker registers as a slave. */
export async function waitingSlaves(session: Session): Promise<ApplicationProblem[]> {
  const { admin } = session;
  const slaves = (await admin.cluster.brokers()).filter(({ role }) => role !== 'master');
  const read = async ({ brokerName, address }: BrokerNode): Promise<ApplicationProblem[]> => {
    try {
      const reason = (await admin.cluster.runtimeInfo(address)).get('waitingForName');
      return reason === undefined ? [] : [{ kind: 'waiting-for-name', text: `the broker at ${address} waits for its name: ${reason}` }];
    } catch (error) {
      session.omit(error, brokerName, `the slave at ${address} was not checked for a pending promotion: ${String(error)}`);
      return [];
    }
  };
  return (await Promise.all(slaves.map(read))).flat();
}
