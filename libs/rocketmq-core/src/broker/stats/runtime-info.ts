import { VERSION, versionName } from '../../protocol/index.js';
import type { LaneFigures } from '../../remoting/index.js';
import type { StoreFigures, StoreSuspicion } from '../../store/index.js';
import type { BrokerRates, RateWindow } from './sample-loop.js';
import type { StatsTable } from './stats-table.js';

/** The version of the broker in clusterList and brokerStatus of mqadmin. */
const VERSION_DESC = 'rocketmq-core-0.14.0';

export interface RuntimeInfoSource {
  /** Delay levels and timer; clusterList requires the keys of the timer. */
  readonly delayRows: readonly (readonly [name: string, value: string])[];
  readonly keptBacklogs: readonly object[];
  readonly expiredBacklogs: readonly object[];
  readonly unsubscribedTopics: readonly object[];
  readonly largeHolders: readonly object[];
  readonly convertedBacklogs: readonly object[];
  readonly undecidedTransactions: readonly object[];
  readonly figures: StoreFigures;
  /** When the oldest message was stored, ms since the epoch; -1 without any. */
  readonly logStartMs: number;
  readonly rates: BrokerRates;
  readonly stats: StatsTable;
  readonly lanes: readonly LaneFigures[];
  /** Milliseconds since the epoch. */
  readonly bootTimestamp: number;
  readonly nowMs: number;
  readonly clockSkewMs: number;
  readonly suspicion: Pick<StoreSuspicion, 'reason' | 'damage'>;
  /** By the key under which each one is listed. */
  readonly diskProblems: Readonly<Record<string, string | undefined>>;
  /** Why the broker accepts no messages, with the remedy. */
  readonly refusal?: string | undefined;
  /** Why a promoted slave is not the master yet. */
  readonly waitingForName?: string | undefined;
  readonly active: boolean;
  readonly startAcceptSendRequestTimeStamp: number;
  readonly commitLogPath: string;
  readonly disk: { readonly total: number; readonly free: number };
}

const DAY_MS = 86_400_000;

/** The format of Java's `String.valueOf(double)` for ordinary values. */
const decimal = (value: number) => (Number.isInteger(value) ? `${value}.0` : String(value));
const listRow = (name: string, list: readonly object[]) => (list.length > 0 ? [[name, JSON.stringify(list)] as const] : []);
const tenSixtySixHundred = (rate: (seconds: number) => number) => [10, 60, 600].map((seconds) => decimal(rate(seconds))).join(' ');
const rateText = (window: RateWindow) => tenSixtySixHundred((seconds) => window.perSecond(seconds));

function runtimeText(elapsedMs: number): string {
  const days = Math.floor(elapsedMs / DAY_MS);
  const [hours, minutes, seconds] = [3600, 60, 1].map((unit, i) => Math.floor((elapsedMs % DAY_MS) / 1000 / unit) % (i === 0 ? 24 : 60));
  return `[ ${days} days, ${hours} hours, ${minutes} minutes, ${seconds} seconds ]`;
}

function sizeText(bytes: number): string {
  if (bytes < 1024) return `${bytes} B`;
  const exponent = Math.min(6, Math.floor(Math.log2(bytes) / 10));
  return `${(bytes / 1024 ** exponent).toFixed(1)} ${'KMGTPE'.charAt(exponent - 1)}iB`;
}

/** Name of a lane -> the name Java gives the queue of that thread pool. */
const queueNames: readonly (readonly [lane: string, prefix: string])[] = [
  ['send', 'sendThreadPool'],
  ['pull', 'pullThreadPool'],
  ['litePull', 'litePullThreadPool'],
  ['query', 'queryThreadPool'],
  ['ack', 'ackThreadPool'],
];

function laneRows(lanes: readonly LaneFigures[]): [string, string][] {
  const rows: [string, string][] = [];
  for (const [name, prefix] of queueNames) {
    const lane = lanes.find((one) => one.name === name);
    rows.push([`${prefix}QueueSize`, String(lane?.size ?? 0)], [`${prefix}QueueCapacity`, String(lane?.capacity ?? 0)]);
    rows.push([`${prefix}QueueHeadWaitTimeMills`, String(Math.floor(lane?.headWaitMs ?? 0))]);
  }
  const ends = lanes.find((one) => one.name === 'endTransaction');
  return [
    ...rows,
    ['EndTransactionQueueSize', String(ends?.size ?? 0)],
    ['EndTransactionThreadPoolQueueCapacity', String(ends?.capacity ?? 0)],
  ];
}

function storeRows({ figures, logStartMs, rates, commitLogPath }: RuntimeInfoSource): [string, string][] {
  const { putTimes, putSize } = figures;
  return [
    ['putMessageTimesTotal', String(putTimes)],
    ['putMessageFailedTimes', String(figures.putFailedTimes)],
    ['putMessageSizeTotal', String(putSize)],
    ['putMessageDistributeTime', figures.putDistribution.map(([name, count]) => `${name}:${count} `).join('')],
    ['putMessageAverageSize', decimal(putTimes === 0 ? 0 : putSize / putTimes)],
    ['putMessageEntireTimeMax', String(Math.round(figures.putTimeMaxMs))],
    ['getMessageEntireTimeMax', String(Math.round(figures.getTimeMaxMs))],
    ['putLatency99', rates.putLatencies.percentile(0.99).toFixed(2)],
    ['putLatency999', rates.putLatencies.percentile(0.999).toFixed(2)],
    ['dispatchBehindBytes', String(figures.dispatchBehindBytes)],
    ['commitLogMinOffset', String(figures.minPhysicalOffset)],
    ['commitLogMaxOffset', String(figures.maxPhysicalOffset)],
    ['commitLogDiskRatio', String(figures.diskRatio.commitLog)],
    [`commitLogDiskRatio_${commitLogPath}`, String(figures.diskRatio.commitLog)],
    ['consumeQueueDiskRatio', String(figures.diskRatio.consumeQueue)],
    ['earliestMessageTimeStamp', String(logStartMs)],
    ['remainHowManyDataToFlush', sizeText(figures.maxPhysicalOffset - figures.flushedPhysicalOffset)],
    // This store has no lock around the log and no buffer pool.
    ['pageCacheLockTimeMills', '0'],
    ['remainTransientStoreBufferNumbs', '0'],
    ['dispatchMaxBuffer', '0'],
  ];
}

function rateRows({ rates, stats }: RuntimeInfoSource): [string, string][] {
  const { getFound, getMiss } = rates;
  return [
    ['putTps', rateText(rates.put)],
    ['getFoundTps', rateText(getFound)],
    ['getMissTps', rateText(getMiss)],
    ['getTotalTps', tenSixtySixHundred((seconds) => getFound.perSecond(seconds) + getMiss.perSecond(seconds))],
    ['getTransferredTps', rateText(rates.transferred)],
    // The misspelled name of releases before 5.0, whose tools read only this one.
    ['getTransferedTps', rateText(rates.transferred)],
    ['msgPutTotalYesterdayMorning', String(rates.putDays.yesterdayMorning)],
    ['msgPutTotalTodayMorning', String(rates.putDays.todayMorning)],
    ['msgPutTotalTodayNow', String(stats.putTotal)],
    ['msgGetTotalYesterdayMorning', String(rates.getDays.yesterdayMorning)],
    ['msgGetTotalTodayMorning', String(rates.getDays.todayMorning)],
    ['msgGetTotalTodayNow', String(stats.getTotal)],
  ];
}

/** The answer for `brokerStatus` and `clusterList` of mqadmin. As Java: AdminBrokerProcessor.prepareRuntimeInfo. */
export function runtimeInfo(source: RuntimeInfoSource): Map<string, string> {
  const { total, free } = source.disk;
  return new Map([
    ['brokerVersionDesc', VERSION_DESC],
    ['brokerVersion', String(VERSION)],
    ['compatibleVersionDesc', versionName(VERSION)],
    ['brokerActive', String(source.active)],
    ['bootTimestamp', String(source.bootTimestamp)],
    ['runtime', runtimeText(source.nowMs - source.bootTimestamp)],
    ...storeRows(source),
    ...rateRows(source),
    ...laneRows(source.lanes),
    ['startAcceptSendRequestTimeStamp', String(source.startAcceptSendRequestTimeStamp)],
    ['commitLogDirCapacity', `Total : ${sizeText(total)}, Free : ${sizeText(free)}.`],
    ...source.delayRows,
    // Not in Java. The other replicas and the console read these.
    ['storeSuspect', source.suspicion.reason ?? ''],
    ['storeDamaged', String(source.suspicion.damage !== undefined)],
    ['machineTimestamp', String(source.nowMs + source.clockSkewMs)],
    ...(source.refusal === undefined ? [] : [['messageRefusal', source.refusal] as const]),
    ...(source.waitingForName === undefined ? [] : [['waitingForName', source.waitingForName] as const]),
    ...Object.entries(source.diskProblems).flatMap(([key, text]) => (text === undefined ? [] : [[key, text] as const])),
    ...listRow('keptBacklogs', source.keptBacklogs),
    ...listRow('expiredBacklogs', source.expiredBacklogs),
    ...listRow('unsubscribedTopics', source.unsubscribedTopics),
    ...listRow('largeHolders', source.largeHolders),
    ...listRow('convertedBacklogs', source.convertedBacklogs),
    ...listRow('undecidedTransactions', source.undecidedTransactions),
  ]);
}
