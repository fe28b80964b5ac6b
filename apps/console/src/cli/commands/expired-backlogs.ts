import type { ApplicationProblem, BrokerNode } from 'rocketmq-core/client';
import type { Session } from '../definition/session.js';
import { zonedTime } from '../output/report.js';

/** An entry of `expiredBacklogs` in the statistics of our brokers. */
interface ExpiredBacklog {
  readonly group: string;
  readonly topic: string;
  readonly count: number;
  readonly atMs: number;
}

async function problemsAt({ admin }: Session, { brokerName, address }: BrokerNode): Promise<ApplicationProblem[]> {
  const backlogs = JSON.parse((await admin.cluster.runtimeInfo(address)).get('expiredBacklogs') ?? '[]') as ExpiredBacklog[];
  return backlogs.map(({ group, topic, count, atMs }) => {
    const messages = `${count} ${count === 1 ? 'message' : 'messages'} of the topic ${topic} on ${brokerName}`;
    const remedy = 'raise fileReservedTime to keep messages for longer, or delete the group if it is no longer used';
    const text = `by ${zonedTime(new Date(atMs))}, retention had deleted ${messages} that the group had not consumed: ${remedy}`;
    return { kind: 'expired-backlog', group, text };
  });
}

/** One problem for each group, topic and broker in which retention has deleted messages that were still waiting. */
export async function expiredBacklogs(session: Session, group: string | undefined): Promise<ApplicationProblem[]> {
  const masters = (await session.admin.cluster.brokers()).filter(({ role }) => role === 'master');
  const read = (node: BrokerNode) =>
    problemsAt(session, node).catch((error: unknown) => {
      session.omit(error, node.brokerName, `${node.brokerName} was not checked for expired backlogs: ${String(error)}`);
      return [];
    });
  return (await Promise.all(masters.map(read))).flat().filter((problem) => group === undefined || problem.group === group);
}
