import type { ResetOptions, ResetPreview } from 'rocketmq-core/client';
import { acrossBrokers } from 'rocketmq-core/internal/client';
import { defineCommand, flag, optional, required, unsupported, type ValuesOf } from '../definition/command.js';
import { UsageError } from '../definition/errors.js';
import type { Session } from '../definition/session.js';
import { address, boolean, integer, name, oneOf, time } from '../definition/values.js';
import { zonedTime } from '../output/report.js';
import { brokerNameOption, namesOf, onlyAbsent, reportAbsent } from './absent-brokers.js';
import { assertGroup, clusterOption, findBrokers, findQueues, findRoute, findScope, groupOption, topicOption } from './lookups.js';
import { noteLeftBehind } from './left-behind.js';
import { placeOf, sortedByQueue } from './rows.js';

const resetOptions = {
  group: groupOption,
  topic: topicOption,
  direction: optional(
    '',
    oneOf('backward', 'forward', 'both'),
    'backward only repeats messages, and forward only skips them (required if the reset would do both)',
  ),
  force: optional('f', boolean, "mqadmin's form of --direction: false means backward, and true means both"),
  cluster: clusterOption,
  brokerName: brokerNameOption,
  dryRun: flag('', 'show the new offsets without applying them'),
};

function timeNote(timeMs: number): string {
  const date = new Date(timeMs);
  // Java's maximum is beyond the range of a Date.
  const text = `the time of the reset is ${Number.isNaN(date.getTime()) ? 'the latest possible one' : zonedTime(date)}`;
  return timeMs > Date.now() ? `${text}, which is in the future, so the group skips its whole backlog` : text;
}

function noteTime({ output }: Session, { to, offset }: ResetOptions, expiredBefore: number | undefined): void {
  if (typeof to === 'number' && offset === undefined) output.note(timeNote(to));
  if (expiredBefore === undefined) return;
  const gap = `retention has deleted the messages from before ${zonedTime(new Date(expiredBefore))}`;
  output.note(`that time lies before the oldest message: ${gap}, so the group cannot receive them again`);
}

function noteRetries({ output }: Session, group: string, { waitingRetries }: ResetPreview): void {
  if (waitingRetries === 'unknown') output.note(`a reset does not skip waiting retries, and those of ${group} could not be counted`);
  else if (waitingRetries > 0) output.note(`a reset does not skip waiting retries, so ${group} still receives ${waitingRetries} of them`);
}

const mayGoBothWays = ({ direction, force, to, offset }: ResetOptions): boolean =>
  (direction ?? force ?? offset) === undefined && typeof to === 'number' && to > 0;

/** Each broker gets its own call, so the direction is checked here for all of them. */
function checkDirection({ output }: Session, group: string, preview: ResetPreview, { dryRun = false, isPartial = false }): void {
  const { needsDirection, repeated, skipped } = preview;
  if (!needsDirection && !(isPartial && skipped > 0)) return;
  const replay = needsDirection
    ? `would repeat ${repeated} ${repeated === 1 ? 'message' : 'messages'} and`
    : 'may repeat messages at an absent broker, and would';
  const effect = `the reset ${replay} skip ${skipped} that ${group} has not finished`;
  const remedy = 'add --direction backward to only repeat, --direction forward to only skip, or --direction both';
  if (!dryRun) throw new Error(`no offsets were reset, because ${effect}: ${remedy}`);
  output.note(`${effect}: ${remedy}`);
}

/** The queues of an absent broker may all be lagging, so the command that finishes a replay there must not skip messages. */
function directionFlag({ direction, force, to }: ResetOptions, { repeated, skipped }: ResetPreview): string {
  if (direction !== undefined) return ` --direction ${direction}`;
  if (force !== undefined) return ` -f ${force}`;
  return repeated > 0 && skipped === 0 && to !== 0 ? ' --direction backward' : '';
}

/** The rows have the previous offsets, with which a mistaken reset can be undone. */
async function reset(session: Session, values: ValuesOf<typeof resetOptions>, position: ResetOptions) {
  const { group, topic, direction, force, cluster, brokerName, dryRun } = values;
  const { offsets } = session.admin;
  await findRoute(session, topic);
  if (position.queue === undefined) await assertGroup(session, group, brokerName);
  const scope = await findScope(session, { clusterName: cluster, brokerName: position.queue?.brokerName ?? brokerName }, topic);
  const options = { ...position, direction, force, brokerNames: namesOf(dryRun ? scope.readers : scope.masters) };
  const preview = await offsets.previewReset(group, topic, options);
  const planned = sortedByQueue(session.itemsOf(preview));
  noteTime(session, position, preview.expiredBefore);
  checkDirection(session, group, preview, { dryRun, isPartial: scope.absent.length > 0 && mayGoBothWays(options) });
  noteRetries(session, group, preview);
  if (dryRun) return planned.map(({ queue, current, target }) => ({ ...placeOf(queue), offset: current, plannedOffset: target }));
  if (session.hasFailures)
    throw new Error('no offsets were reset because a broker could not be queried; to reset the others, select each with --brokerName');
  // A relative time would mean another position by the time that the broker is back.
  const to = typeof position.to === 'number' ? position.to : Date.now();
  const checked = { ...options, force: force ?? true };
  const resetAt = (master: string) => offsets.reset(group, topic, { ...checked, brokerNames: [master] });
  const done = (await session.each('brokers', checked.brokerNames, resetAt)).flat();
  const finish = `run "rocketmq resetOffsetByTime -g ${group} -t ${topic} -s ${to}${directionFlag(options, preview)} ${onlyAbsent(scope)}"`;
  reportAbsent(session, scope, position.queue === undefined ? finish : 'repeat the command');
  return sortedByQueue(done.map(([queue, offset]) => ({ queue, offset }))).map(({ queue, offset }) => {
    const before = planned.find((row) => row.queue.brokerName === queue.brokerName && row.queue.queueId === queue.queueId);
    return { ...placeOf(queue), offset, previousOffset: before?.current };
  });
}

const resetOffsetByTime = defineCommand({
  name: 'resetOffsetByTime',
  summary: "Reset a group's consumer offsets to a point in time or a specific offset",
  options: {
    ...resetOptions,
    timestamp: optional(
      's',
      time,
      'the time to reset to: now, a Unix time in seconds or milliseconds, yyyy-MM-dd#HH:mm:ss:SSS or ISO 8601 (required unless -o is given)',
    ),
    broker: optional('b', address, 'the address of the broker that hosts the queue to reset (requires -q)'),
    queue: optional('q', integer(), 'reset only the queue with this id (requires -b)'),
    offset: optional('o', integer(), 'reset the queue to this offset instead of a point in time (requires -b and -q)'),
    cplus: unsupported('', 'the legacy C++ client'),
  },
  async run({ timestamp: to, broker, queue: queueId, offset, ...choice }, session) {
    if ((to ?? offset) === undefined) throw new UsageError('specify a time with -s, or an offset with -b, -q and -o');
    if ((broker ?? queueId ?? offset) === undefined) return reset(session, choice, { to });
    // mqadmin resets all queues in this case.
    if (broker === undefined || queueId === undefined) throw new UsageError('to reset a single queue, specify both -b and -q');
    const [{ brokerName }] = await findBrokers(session, { brokerAddr: broker });
    const [{ queue }] = await findQueues(session, { topic: choice.topic, brokerName, queueId });
    return reset(session, choice, { to, queue, offset });
  },
});

const skipAccumulatedMessage = defineCommand({
  name: 'skipAccumulatedMessage',
  summary: "Skip a group's entire backlog in a topic",
  options: resetOptions,
  run(choice, session) {
    if (choice.force === false || choice.direction === 'backward')
      throw new UsageError('-f false and --direction backward never skip a message: remove the option');
    return reset(session, choice, { to: 'last' });
  },
});

const cloneGroupOffset = defineCommand({
  name: 'cloneGroupOffset',
  summary: "Copy a group's offsets for a topic to another group",
  options: {
    srcGroup: required('s', name, 'the group to copy from'),
    destGroup: required('d', name, 'the group to copy to'),
    topic: topicOption,
    brokerName: brokerNameOption,
    offline: optional('o', boolean, 'ignored; accepted for compatibility with mqadmin'),
  },
  async run({ srcGroup, destGroup, topic, brokerName }, session) {
    await findRoute(session, topic);
    // Brokers report offset 0 for an unknown group, so a typing error would rewind the destination.
    await assertGroup(session, srcGroup, brokerName);
    const scope = await findScope(session, { brokerName }, topic);
    const progress = session.itemsOf(
      await acrossBrokers(scope.masters, (master) => session.admin.groups.progressAt(master.address, srcGroup, topic)),
    );
    await noteLeftBehind(session, srcGroup, topic);
    // Apache can acknowledge and then lose concurrent commits of a group that has no offset in the topic yet (ConsumerOffsetManager.commitOffset).
    // The first commit at each broker therefore goes ahead.
    const firstCommits = new Map<string, Promise<void>>();
    const rows = await session.each('queues', sortedByQueue(progress), async ({ queue, offsets }) => {
      const commit = () => session.admin.offsets.commit(destGroup, queue, offsets.consumerOffset);
      const first = firstCommits.get(queue.brokerName);
      const stored = first?.then(commit, commit) ?? commit();
      firstCommits.set(queue.brokerName, first ?? stored);
      await stored;
      return { ...placeOf(queue), offset: offsets.consumerOffset };
    });
    reportAbsent(session, scope);
    return rows;
  },
});

export const offsetCommands = [resetOffsetByTime, skipAccumulatedMessage, cloneGroupOffset];
