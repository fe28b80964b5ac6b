import { isBrokerGroup, TIMER_TOPIC, TRANS_HALF_TOPIC, TRANSACTION_GROUP } from '../../../protocol/index.js';
import type { AdminCallLimits } from '../admin-call.js';
import type { ProcedureParts } from './procedure-parts.js';
import { type ProcedureOptions, ProcedureWait } from './waiting.js';
import { backlogOf } from '../queue-lags.js';

export interface DrainOptions extends ProcedureOptions {
  /** Groups to ignore, for example because they no longer have consumers. */
  readonly leaveOut?: readonly string[];
  /** Whether messages in the timer may stay on the broker. They are delivered after its restart. Default false. */
  readonly leaveTimers?: boolean;
  /** Whether open transactions may stay on the broker. Their producers are asked after its restart. Default false. */
  readonly leaveTransactions?: boolean;
}

interface DrainedBroker {
  readonly brokerName: string;
  readonly address: string;
  readonly options: DrainOptions;
  readonly limits: AdminCallLimits;
}

/** The messages of a broker that consumers do not see yet. */
interface InvisibleMessages {
  /** Descriptions of the messages that the procedure waits for. */
  readonly pending: readonly string[];
  /** Changes with every new message of this kind. */
  readonly ends: string;
}

const LEVEL_PREFIX = 'scheduleMessageOffset_';

/**
 * Empties a broker, so that it can be stopped: producers send to other brokers, and every group consumes the stored messages, including delayed ones.
 * The name servers restore the write permission when a topic of the broker changes, so it is removed again before each check.
 */
export async function drain(parts: ProcedureParts, brokerName: string, options: DrainOptions = {}): Promise<void> {
  const { cluster, clock } = parts;
  const waiting = new ProcedureWait(clock, options);
  const { limits } = waiting;
  const site: DrainedBroker = { brokerName, address: await cluster.masterOf(brokerName, limits), options, limits };
  await cluster.wipeWritePermission(brokerName, limits);
  await waiting.settled();
  await waiting.until(async () => {
    await cluster.wipeWritePermission(brokerName, limits);
    return pendingMessages(parts, site);
  });
}

/**
 * The messages that are not consumed yet. A failed message moves from its group to the delayed messages and back, and could be missed by checking
 * each place once. So both checks of the delayed messages, before and after that of the groups, must find the same ends. The groups are
 * checked twice as well, because a popped message moves from its topic to a retry topic.
 */
async function pendingMessages(parts: ProcedureParts, site: DrainedBroker): Promise<readonly string[]> {
  const before = await invisibleMessages(parts, site);
  const pending = [...before.pending, ...(await groupsBehind(parts, site))];
  if (pending.length > 0) return pending;
  const after = await invisibleMessages(parts, site);
  if (after.ends !== before.ends) return ['messages that were delayed during the check'];
  return [...after.pending, ...(await groupsBehind(parts, site))];
}

async function invisibleMessages(parts: ProcedureParts, site: DrainedBroker): Promise<InvisibleMessages> {
  const { leaveTimers = false, leaveTransactions = false } = site.options;
  const halves = await openHalves(parts, site);
  const { levels, timers, levelEnds } = await delayed(parts, site);
  const timerEnd = await parts.offsets.max({ topic: TIMER_TOPIC, brokerName: site.brokerName, queueId: 0 }, site.limits);
  return {
    pending: [
      ...(halves.open > 0 && !leaveTransactions ? [`${halves.open} open transactions`] : []),
      ...(levels > 0 ? [`${levels} delayed messages`] : []),
      ...(timers > 0 && !leaveTimers ? [`${timers} messages in the timer`] : []),
    ],
    ends: [halves.end, levelEnds, timerEnd].join(),
  };
}

/** Open half messages: those behind the last check of the broker, which runs every `transactionCheckInterval`. */
async function openHalves({ offsets }: ProcedureParts, { brokerName, limits }: DrainedBroker): Promise<{ open: number; end: number }> {
  const queue = { topic: TRANS_HALF_TOPIC, brokerName, queueId: 0 };
  const passed = (await offsets.consumerOffset(TRANSACTION_GROUP, queue, limits)) ?? (await offsets.min(queue, limits));
  const end = await offsets.max(queue, limits);
  return { open: Math.max(0, end - passed), end };
}

/** Delayed messages. Each level reports `delivered,end`. The timer reports the messages that it has not read yet, and those that it contains. */
async function delayed({ cluster }: ProcedureParts, { address, limits }: DrainedBroker) {
  const info = await cluster.runtimeInfo(address, limits);
  const levelRows = [...info].filter(([name]) => name.startsWith(LEVEL_PREFIX));
  let levels = 0;
  for (const [, value] of levelRows) {
    const [delivered = 0, end = 0] = value.split(',').map(Number);
    levels += Math.max(0, end - delivered);
  }
  const timers = Number(info.get('timerOffsetBehind') ?? 0) + Number(info.get('timerCongestNum') ?? 0);
  return { levels, timers, levelEnds: levelRows.map(([name, value]) => `${name}=${value.split(',')[1]}`).join() };
}

async function groupsBehind({ figures }: ProcedureParts, { address, options, limits }: DrainedBroker): Promise<string[]> {
  const { consumeStatsList } = await figures.consumeStats(address, limits);
  const late: string[] = [];
  for (const [group, stats] of consumeStatsList.flatMap((groups) => [...groups])) {
    // The half messages are counted separately, and the reader of Apache's POP records always stays one message behind.
    if (isBrokerGroup(group) || options.leaveOut?.includes(group) === true) continue;
    const rows = stats.flatMap(({ offsetTable }) => offsetTable);
    const lag = rows.reduce((sum, [, offsets]) => sum + backlogOf(offsets).lag, 0);
    if (lag > 0) late.push(`${group}, ${lag} messages behind`);
  }
  return late;
}
