// Collects the statistics and the metrics of a broker from its parts.
import { storePaths } from '../store/index.js';
import { isMaster } from './config/broker-config.js';
import type { Parts } from './parts.js';
import { largest } from './retention/expired-backlogs.js';
import { asideCount } from './stats/aside-count.js';
import { certificateEndMs } from './stats/certificate-end.js';
import { brokerMetrics, type Metric } from './stats/metrics.js';
import { standingRefusal } from './sending/standing-refusal.js';
import { runtimeInfo } from './stats/runtime-info.js';

export type { Metric };

/** A broker with an unreadable log must still report its state. */
function logStartTime(parts: Parts): Promise<number> {
  return parts.store.logStartTime().catch(() => -1);
}

export async function runtimeInfoOf(parts: Parts): Promise<Map<string, string>> {
  const { clock, files } = parts.runtime;
  const logStartMs = await logStartTime(parts);
  return runtimeInfo({
    logStartMs,
    figures: parts.store.figures(),
    suspicion: parts.suspicion,
    clockSkewMs: parts.assignment?.clockSkewMs?.() ?? 0,
    keptBacklogs: parts.waiting.kept,
    expiredBacklogs: parts.waiting.expired.list(),
    unsubscribedTopics: parts.waiting.expired.unsubscribed(true),
    largeHolders: parts.waiting.pending.large,
    convertedBacklogs: largest(parts.waiting.pending.converted.all),
    undecidedTransactions: parts.transactions.undecided,
    refusal: standingRefusal(parts),
    diskProblems: parts.store.diskProblems,
    waitingForName: parts.succession?.reason,
    delayRows: parts.delays.runtimeRows(),
    rates: parts.rates,
    stats: parts.stats,
    lanes: parts.lanes.figures(),
    bootTimestamp: parts.bootTimestamp,
    nowMs: clock.now(),
    active: parts.store.status.kind === 'running',
    startAcceptSendRequestTimeStamp: parts.config.startAcceptSendRequestTimeStamp,
    disk: files.spaceSync(parts.root),
    commitLogPath: storePaths(parts.config).commitLog,
  });
}

export async function metricsOf(parts: Parts): Promise<Metric[]> {
  const lags = await parts.lags.collect();
  const logStartMs = await logStartTime(parts);
  const timer = await parts.delays.timerFigures();
  const { config, tables, stats, producers, consumers, isSystem } = parts;
  const { clock, files } = parts.runtime;
  const disk = files.spaceSync(parts.root);
  return brokerMetrics({
    stats,
    producers,
    consumers,
    isSystem,
    lags,
    timer,
    logStartMs,
    replication: parts.replication(),
    transactions: parts.transactions.counts,
    undecidedTransactions: parts.transactions.undecided,
    keptBacklogs: parts.waiting.kept,
    expiredBacklogs: isMaster(config) ? parts.waiting.expired.list() : [],
    unsubscribedTopics: isMaster(config) ? parts.waiting.expired.unsubscribed(false) : [],
    largeHolders: parts.waiting.pending.large,
    pop: parts.pop.figures(),
    cluster: config.brokerClusterName,
    brokerName: config.brokerName,
    brokerPermission: config.brokerPermission,
    figures: parts.store.figures(),
    lanes: parts.lanes.figures(),
    topicCount: tables.topics.size,
    groupCount: tables.groups.size,
    clock,
    diskUsed: disk.total - disk.free,
    isWritable: parts.store.writeProblem === undefined,
    isSuspect: parts.suspicion.reason !== undefined,
    clockSkewMs: parts.assignment?.clockSkewMs?.() ?? 0,
    asideCount: asideCount(files, storePaths(config).commitLog),
    certificateEndMs: certificateEndMs(config, parts.runtime),
  });
}
