import type { ApplicationProblem, BrokerNode } from 'rocketmq-core/client';
import { isRetryTopic } from 'rocketmq-core/internal/protocol';
import type { Session } from '../definition/session.js';
import { zonedTime } from '../output/report.js';

/** An entry of the lists about retention in the statistics of our brokers. docs/formats/extensions.md */
interface Backlog {
  readonly kind?: string;
  readonly group: string;
  readonly topic: string;
  readonly count: number;
  readonly atMs: number;
  readonly size: number;
  readonly gaveWay?: boolean;
}

const orGiveUp = ({ group, topic }: Backlog) =>
  isRetryTopic(topic)
    ? 'or delete the group if it is no longer used'
    : `or run "rocketmq group unsubscribe ${group} ${topic}" if the group no longer needs the topic`;

/** Abandoned transactions belong to no consumer group. */
const pendingOf = ({ group, count }: Backlog) =>
  group === ''
    ? { what: `${count} abandoned ${count === 1 ? 'transaction' : 'transactions'}`, remedy: 'resume their checks' }
    : { what: `${count} pending dead ${count === 1 ? 'letter' : 'letters'}`, remedy: 'resend or dismiss them' };

async function problemsAt({ admin }: Session, { brokerName, address }: BrokerNode): Promise<ApplicationProblem[]> {
  const info = await admin.cluster.runtimeInfo(address);
  const problemsIn = (key: string, describe: (backlog: Backlog) => readonly [kind: string, text: string]) =>
    (JSON.parse(info.get(key) ?? '[]') as Backlog[]).map((backlog) => {
      const [kind, text] = describe(backlog);
      return { kind, ...(backlog.group !== '' && { group: backlog.group }), text };
    });
  const messagesOf = ({ count, topic }: Backlog) =>
    `${count} ${count === 1 ? 'message' : 'messages'} of the topic ${topic} on ${brokerName}`;
  return [
    ...problemsIn('keptBacklogs', (backlog) => {
      const cause = `expired files are kept, because the oldest one has ${messagesOf(backlog)} that the group has not consumed`;
      return [
        'kept-backlog',
        `${cause}: start its consumers before the disk usage reaches diskSpaceCleanForciblyRatio, ${orGiveUp(backlog)}`,
      ];
    }),
    ...problemsIn('largeHolders', (holder) => {
      const { what, remedy } = pendingOf(holder);
      const size = `${Math.ceil(holder.size / 2 ** 20)} MiB`;
      return [
        'large-holder',
        `${size} on ${brokerName} are taken by ${what}, and the oldest will be deleted before a send is refused: ${remedy}`,
      ];
    }),
    ...problemsIn('expiredBacklogs', (backlog) => {
      const by = `by ${zonedTime(new Date(backlog.atMs))}, retention had deleted`;
      const keep = `for longer with ${backlog.gaveWay === true ? '' : 'keepUnconsumedMessages=true and '}a larger disk`;
      if (backlog.kind === undefined)
        return [
          'expired-backlog',
          `${by} ${messagesOf(backlog)} that the group had not consumed: keep backlogs ${keep}, ${orGiveUp(backlog)}`,
        ];
      const { what, remedy } = pendingOf(backlog);
      return ['expired-pending', `${by} ${what} of the topic ${backlog.topic} on ${brokerName}: keep them ${keep}, or ${remedy} sooner`];
    }),
    ...problemsIn('unsubscribedTopics', (backlog) => {
      const loss = `since ${zonedTime(new Date(backlog.atMs))}, retention has deleted ${messagesOf(backlog)}, to which no group subscribed`;
      return [
        'unsubscribed-topic',
        `${loss}: check the topic's name and start its consumers. If it needs none, this notice ends after three days`,
      ];
    }),
  ];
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
