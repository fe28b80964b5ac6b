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

const GAP = 'continues behind a gap, so it handles these messages after later ones';

/** What the letters mean for the group as it runs now, and the command that returns them. */
async function resendAdvice(session: Session, group: string): Promise<string> {
  const resend = `rocketmq dlq resend ${group}`;
  const { items: members } = await session.admin.members.ofGroup(group);
  const reports = members.flatMap(({ report }) => report ?? []);
  const alone = `run "${resend}", which sends its pending letters to this group alone`;
  const gap = `The group consumes in order and ${GAP}`;
  const toTopic = `"${resend} --to topic --allowAged" sends them to all groups of their topic`;
  if (reports.length === 0 && (await isOrderedBySetting(session, group)))
    return `${gap}. Start its consumers, and ${alone}. That is refused for gRPC and simple consumers, for which ${toTopic}`;
  if (reports.length === 0) return `If the group consumes in order, it ${GAP}. Start its consumers, and ${alone}`;
  if (!reports.some(({ isOrderly }) => isOrderly)) return `To deliver them, ${alone}`;
  await session.client.start();
  const letters = session.client.deadLetters();
  // The resend itself reports a broker that fails.
  if (!(await letters.needsTopic(group).catch(() => false))) return `${gap}. To deliver them, ${alone}, in their order`;
  return `${gap}. It cannot take them back alone at present, but ${toTopic}`;
}

async function isOrderedBySetting({ admin }: Session, group: string): Promise<boolean> {
  const { items } = await admin.catalog.groups();
  return items.some((one) => one.group === group && one.brokers.some(({ config }) => config.consumeMessageOrderly));
}

async function convertedBacklogs(session: Session, brokerName: string, listed = '[]'): Promise<ApplicationProblem[]> {
  const problems: ApplicationProblem[] = [];
  for (const [group, backlogs] of Map.groupBy(JSON.parse(listed) as Backlog[], (backlog) => backlog.group)) {
    const messages = backlogs.map(({ count, topic }) => `${count} ${count === 1 ? 'message' : 'messages'} of the topic ${topic}`);
    const cause = `the disk of ${brokerName} was nearly full, so retention has made dead letters of ${messages.join(' and ')} that the group had not consumed`;
    problems.push({ kind: 'converted-backlog', group, text: `${cause}. ${await resendAdvice(session, group)}` });
  }
  return problems;
}

async function problemsAt(session: Session, { brokerName, address }: BrokerNode): Promise<ApplicationProblem[]> {
  const info = await session.admin.cluster.runtimeInfo(address);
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
    ...(await convertedBacklogs(session, brokerName, info.get('convertedBacklogs'))),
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

/** One problem for each group, topic and broker with messages that have expired while they were waiting, whether they are kept, dead letters or deleted. */
export async function expiredBacklogs(session: Session, group: string | undefined): Promise<ApplicationProblem[]> {
  const masters = (await session.admin.cluster.brokers()).filter(({ role }) => role === 'master');
  const read = (node: BrokerNode) =>
    problemsAt(session, node).catch((error: unknown) => {
      session.omit(error, node.brokerName, `${node.brokerName} was not checked for expired backlogs: ${String(error)}`);
      return [];
    });
  return (await Promise.all(masters.map(read))).flat().filter((problem) => group === undefined || problem.group === group);
}
