import type { ApplicationProblem, BrokerNode } from 'rocketmq-core/client';
import type { Session } from '../definition/session.js';

const HOUR_MS = 3_600_000;

async function logOf({ admin }: Session, node: BrokerNode) {
  const { all, earliestMessageAt = Infinity } = await admin.cluster.figures(node.address);
  const settings = await admin.cluster.settings(node.address);
  const minOffset = Number(all.get('commitLogMinOffset'));
  // A new slave does not know yet where its log will start, and a learner is never elected.
  if (Number(all.get('commitLogMaxOffset')) === 0 || settings.get('asyncLearner') === 'true') return [];
  const ageMs = Number(all.get('machineTimestamp') ?? Date.now()) - earliestMessageAt;
  return [{ ...node, minOffset, startsLate: ageMs < Number(settings.get('fileReservedTime')) * HOUR_MS }];
}

/** One problem for each replica that lacks unexpired messages at the start of its log, which another replica of its set still has. */
export async function incompleteReplicas(session: Session): Promise<ApplicationProblem[]> {
  const nodes = await session.admin.cluster.brokers();
  const replicas = nodes.filter((node) => nodes.some((other) => other !== node && other.brokerName === node.brokerName));
  const read = (node: BrokerNode) =>
    logOf(session, node).catch((error: unknown) => {
      session.omit(error, node.brokerName, `the log of the replica at ${node.address} was not checked: ${String(error)}`);
      return [];
    });
  const logs = (await Promise.all(replicas.map(read))).flat();
  return logs.flatMap(({ brokerName, address, role, minOffset, startsLate }) => {
    const fuller = logs.find((other) => other.brokerName === brokerName && other.minOffset < minOffset);
    if (!startsLate || fuller === undefined) return [];
    const remedy =
      role === 'master' ? 'make that replica the master' : 'restart the slave with an empty store and without syncFromLastFile';
    const text = `the ${role} of ${brokerName} at ${address} lacks the messages before commit log offset ${minOffset}, which ${fuller.address} still has: ${remedy}`;
    return [{ kind: 'incomplete-replica', text }];
  });
}
