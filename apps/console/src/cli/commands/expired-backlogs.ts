import type { ApplicationProblem, BrokerNode } from 'rocketmq-core/client';
import type { Session } from '../definition/session.js';
import { zonedTime } from '../output/report.js';

/** An entry of `keptBacklogs` or `expiredBacklogs` in the statistics of our brokers. Only the latter has a time. */
interface Backlog {
  readonly group: string;
  readonly topic: string;
  readonly count: number;
  readonly atMs: number;
}

const OR_DELETE = 'or delete the group if it is no longer used';

async function problemsAt({ admin }: Session, { brokerName, address }: BrokerNode): Promise<ApplicationProblem[]> {
  const info = await admin.cluster.runtimeInfo(address);
  const backlogsIn = (key: string) => JSON.parse(info.get(key) ?? '[]') as Backlog[];
  const messagesOf = ({ count, topic }: Backlog) =>
    `${count} ${count === 1 ? 'message' : 'messages'} of the topic ${topic} on ${brokerName}`;
  const kept = backlogsIn('keptBacklogs').map((backlog) => {
    const cause = `expired files are kept, because the oldest one has ${messagesOf(backlog)} that the group has not consumed`;
    const remedy = `start its consumers before the disk usage reaches diskSpaceCleanForciblyRatio, ${OR_DELETE}`;
    return { kind: 'kept-backlog', group: backlog.group, text: `${cause}: ${remedy}` };
  });
  const expired = backlogsIn('expiredBacklogs').map((backlog) => {
    const loss = `by ${zonedTime(new Date(backlog.atMs))}, retention had deleted ${messagesOf(backlog)} that the group had not consumed`;
    const remedy = `keep backlogs for longer with keepUnconsumedMessages=true and a larger disk, ${OR_DELETE}`;
    return { kind: 'expired-backlog', group: backlog.group, text: `${loss}: ${remedy}` };
  });
  return [...kept, ...expired];
}

/** One problem for each group, topic and broker with messages that have expired while they were waiting, whether they are kept or deleted. */
export async function expiredBacklogs(session: Session, group: string | undefined): Promise<ApplicationProblem[]> {
  const masters = (await session.admin.cluster.brokers()).filter(({ role }) => role === 'master');
  const read = (node: BrokerNode) =>
    problemsAt(session, node).catch((error: unknown) => {
      session.omit(error, node.brokerName, `${node.brokerName} was not checked for expired backlogs: ${String(error)}`);
      return [];
    });
  return (await Promise.all(masters.map(read))).flat().filter((problem) => group === undefined || problem.group === group);
}
