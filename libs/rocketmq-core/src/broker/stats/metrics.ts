import { isDlqTopic, isRetryTopic, isSystemGroup, versionName } from '../../protocol/index.js';
import type { LaneFigures } from '../../remoting/index.js';
import { mapInSlices, type Clock } from '../../runtime/index.js';
import type { StoreFigures } from '../../store/index.js';
import type { ConsumerTable } from '../clients/consumer-table.js';
import type { Member, ProducerTable } from '../clients/producer-table.js';
import type { Backlog } from '../retention/backlog-scan.js';
import type { TopicCountTable } from '../tables/topic-count-table.js';
import type { UndecidedTransactions } from '../transactions/undecided-tally.js';
import type { GroupLag } from './group-lags.js';
import type { ReplicationStatus } from './replication-status.js';
import type { StatsTable } from './stats-table.js';

export interface MetricSample {
  readonly labels: ReadonlyMap<string, string>;
  readonly value: number;
}

/** One metric under the name Apache gives it. */
export interface Metric {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge';
  readonly samples: readonly MetricSample[];
}

/** The state of the timer. */
export interface TimerFigures {
  /** Messages that are stored but not yet in the wheel, and how long the first has waited. */
  readonly enqueueLag: number;
  readonly enqueueLatencyMs: number;
  /** Messages that wait for their time, and how far delivery is behind the clock. */
  readonly dequeueLag: number;
  readonly dequeueLatencyMs: number;
  readonly counts: Pick<TopicCountTable, 'snapshot' | 'totals'>;
  /** Messages that are due in each period from now on, by its upper bound in seconds. */
  readonly distribution: readonly (readonly [boundS: number, count: number])[];
}

export interface PopFigures {
  readonly heldCount: number;
  readonly retryCount: number;
  readonly limitedCount: number;
}

export interface MetricsSource {
  readonly cluster: string;
  readonly brokerName: string;
  readonly brokerPermission: number;
  readonly figures: StoreFigures;
  readonly lanes: readonly LaneFigures[];
  readonly topicCount: number;
  readonly groupCount: number;
  readonly stats: StatsTable;
  readonly producers: ProducerTable;
  readonly consumers: ConsumerTable;
  readonly lags: readonly GroupLag[];
  readonly timer: TimerFigures | undefined;
  /** Undefined until a consumer pops. */
  readonly pop: PopFigures | undefined;
  readonly replication: ReplicationStatus | undefined;
  readonly transactions: Pick<TopicCountTable, 'snapshot'> & {
    /** Transactions that ended since the start, by topic. */
    readonly ends: Readonly<Record<'commit' | 'rollback' | 'abandoned', ReadonlyMap<string, number>>>;
  };
  readonly keptBacklogs: readonly Backlog[];
  readonly expiredBacklogs: readonly Backlog[];
  readonly unsubscribedTopics: readonly Backlog[];
  readonly largeHolders: readonly (Backlog & { readonly size: number })[];
  readonly undecidedTransactions: readonly UndecidedTransactions[];
  readonly clock: Pick<Clock, 'now' | 'nextTurn'>;
  /** Bytes in use on the file system of the store. */
  readonly diskUsed: number;
  /** Whether the disk takes messages, or on a slave the bytes of its master. */
  readonly isWritable: boolean;
  readonly isSuspect: boolean;
  readonly clockSkewMs: number;
  /** Folders with records that were moved out of the log. */
  readonly asideCount: number;
  /** Milliseconds since the epoch; undefined without a certificate. */
  readonly certificateEndMs: number | undefined;
  /** When the oldest message was stored, ms since the epoch; -1 without any. */
  readonly logStartMs: number;
  readonly isSystem: (topic: string) => boolean;
}

type Labels = Readonly<Record<string, string>>;
type Draft = readonly [labels: Labels, value: number];

/**
 * Names, units and labels as the Prometheus exporter of Apache 5.5.0 shows them. Totals restart with the process. The lag includes groups without
 * members, which Java omits. As Java: BrokerMetricsManager, DefaultStoreMetricsManager.
 */
export async function brokerMetrics(source: MetricsSource): Promise<Metric[]> {
  const common = Object.entries({ cluster: source.cluster, node_type: 'broker', node_id: source.brokerName });
  const lags = await mapInSlices(source.clock, source.lags, (lag) => [lagLabels(lag, source), lag] as const);
  const shared = new Map<Labels, MetricSample['labels']>();
  const sampleOf = ([own, value]: Draft): MetricSample => {
    const labels = shared.get(own) ?? new Map([...common, ...Object.entries(own)]);
    shared.set(own, labels);
    return { labels, value };
  };
  return mapInSlices(source.clock, metricDrafts(source, lagDrafts(lags, source)), async ({ drafts, ...metric }) => ({
    ...metric,
    samples: await mapInSlices(source.clock, drafts, sampleOf),
  }));
}

/** Drafts that grow with topics and groups are generators, so that they are computed over several turns. */
function metricDrafts(source: MetricsSource, lags: LagDrafts) {
  const metric = (name: string, type: Metric['type'], help: string, drafts: Iterable<Draft>) => ({
    name: `rocketmq_${name}`,
    help,
    type,
    drafts,
  });
  const gauge = (name: string, help: string, value: number) => metric(name, 'gauge', help, [[{}, value]]);
  const unknown = unknownDrafts(source);
  return [
    gauge('broker_permission', 'Permission bits of the broker: 4 for read and 2 for write.', source.brokerPermission),
    gauge('topic_number', 'Number of topics on the broker.', source.topicCount),
    gauge('consumer_group_number', 'Number of consumer groups on the broker.', source.groupCount),
    metric('processor_watermark', 'gauge', 'Requests being handled, by request queue.', laneDrafts(source.lanes)),
    metric('messages_in_total', 'counter', 'Messages stored, excluding retries and dead letters.', inDrafts(source, 'messages')),
    metric('throughput_in_total', 'counter', 'Bytes stored, excluding retries and dead letters.', inDrafts(source, 'bytes')),
    metric('messages_out_total', 'counter', 'Messages delivered.', outDrafts(source, 'messages')),
    metric('throughput_out_total', 'counter', 'Bytes delivered.', outDrafts(source, 'bytes')),
    metric('send_to_dlq_messages_total', 'counter', 'Messages that became dead letters.', deadLetterDrafts(source)),
    metric('producer_connections', 'gauge', 'Open producer connections.', producerDrafts(source.producers)),
    metric('consumer_connections', 'gauge', 'Open consumer connections.', consumerDrafts(source)),
    metric('consumer_lag_messages', 'gauge', 'Messages that a group has not yet consumed.', lags.messages),
    metric('consumer_lag_latency_milliseconds', 'gauge', 'Age of the oldest message that a group has not yet consumed.', lags.latency),
    metric(
      'consumer_inflight_messages',
      'gauge',
      'Messages that a group has pulled but not committed, or received in POP mode but not acknowledged.',
      lags.inflight,
    ),
    metric('consumer_ready_messages', 'gauge', 'Messages that are waiting to be pulled by a group.', lags.ready),
    metric('consumer_queueing_latency_milliseconds', 'gauge', 'Age of the oldest message that a group has not pulled.', lags.queueing),
    ...[...backlogMetrics(source), ...transactionMetrics(source)].map((row) => metric(...row)),
    ...popMetrics(source).map(([name, type, help, value]) => metric(`pop_${name}`, type, help, [[{}, value]])),
    // Apache has no such metric and counts these messages as stored. It therefore appears only when it is not zero.
    ...(unknown.length === 0
      ? []
      : [metric('messages_in_unknown_total', 'counter', 'Messages whose flush to disk timed out or failed.', unknown)]),
    ...certificateMetrics(source).map((row) => gauge(...row)),
    ...storageMetrics(source).map(([name, help, value]) => metric(name, 'gauge', help, value < 0 ? [] : [[STORAGE, value]])),
    ...replicationMetrics(source).map(([name, help, drafts]) => metric(`replication_${name}`, 'gauge', help, drafts)),
    ...timerMetrics(source).map(([name, type, help, drafts]) => metric(name, type, help, withStorageLabels(drafts))),
  ];
}

/** Apache's metrics of POP describe its checkpoints instead. */
function popMetrics({ pop }: MetricsSource): (readonly [name: string, type: Metric['type'], help: string, value: number])[] {
  if (pop === undefined) return [];
  return [
    ['held_requests', 'gauge', 'POP and notification requests that are waiting for a message.', pop.heldCount],
    ['retry_messages_total', 'counter', 'Messages consumed in POP mode that were copied to a retry topic.', pop.retryCount],
    ['limited_total', 'counter', 'Number of times that a queue reached its limit of in-flight messages.', pop.limitedCount],
  ];
}

/** Apache has none of these. A broker without replicas does not show them. */
function replicationMetrics({
  replication,
  asideCount,
  clockSkewMs,
}: MetricsSource): (readonly [name: string, help: string, drafts: readonly Draft[]])[] {
  if (replication === undefined) return [];
  const { role, brokerId, maxOffset, confirmOffset, lagBytes, slaves = [], master } = replication;
  const isCopyFailing = master?.isConnected === true && master.problem !== undefined;
  const only = (value: number): Draft[] => [[{}, value]];
  return [
    ['role', "Always 1; the labels identify the broker's role.", [[{ role, broker_id: String(brokerId) }, 1]]],
    ['max_offset', 'End offset of the commit log.', only(maxOffset)],
    ['confirm_offset', 'End offset of the confirmed part of the commit log.', only(confirmOffset)],
    ['lag_bytes', "Replication lag in bytes of this slave, or of this master's slowest connected slave.", only(lagBytes)],
    [
      'clock_skew_seconds',
      "Time by which this machine's clock is ahead of the rest of the replica set, or 0 if the difference is within 5 s.",
      only(clockSkewMs / 1000),
    ],
    [
      'aside_folders',
      'Number of commit log subfolders in which damaged segments, or messages that the master lacks, have been set aside.',
      only(asideCount),
    ],
    [
      'table_copy_failing',
      "Whether this slave, although it replicates the commit log, cannot copy the master's metadata or has conflicting settings.",
      only(Number(isCopyFailing)),
    ],
    // Only the one of this role: a gauge without samples is printed as 0, which is the value to alert on.
    master === undefined
      ? ['in_sync_slaves', 'Slaves that are connected to this master and in sync.', only(slaves.filter(({ isInSync }) => isInSync).length)]
      : ['master_connected', 'Whether this slave is connected to its master.', only(Number(master.isConnected))],
  ];
}

function certificateMetrics({ certificateEndMs }: MetricsSource): (readonly [name: string, help: string, value: number])[] {
  if (certificateEndMs === undefined) return [];
  return [['tls_certificate_expiry_timestamp_seconds', 'Expiry time of the certificate in tls.server.certPath.', certificateEndMs / 1000]];
}

const STORAGE: Labels = { storage_type: 'local', storage_medium: 'disk' };

function* withStorageLabels(drafts: Iterable<Draft>): Iterable<Draft> {
  for (const [labels, value] of drafts) yield [{ ...STORAGE, ...labels }, value];
}

function storageMetrics(source: MetricsSource): (readonly [name: string, help: string, value: number])[] {
  const { figures, logStartMs, clock, diskUsed, isWritable } = source;
  const { maxPhysicalOffset, flushedPhysicalOffset, dispatchBehindBytes } = figures;
  const reserveMs = logStartMs > 0 ? Math.max(0, clock.now() - logStartMs) : -1;
  return [
    ['storage_size_bytes', 'Bytes in use on the file system that contains the store.', diskUsed],
    ['storage_commit_log_disk_ratio', 'Used fraction of the commit log disk, from 0 to 1.', figures.diskRatio.commitLog],
    ['storage_writable', 'Whether the disk has enough free space for new messages.', Number(isWritable)],
    ['storage_suspect', 'Whether the store is damaged, or its disk is failing or hanging.', Number(source.isSuspect)],
    ['storage_flush_behind_bytes', 'Bytes that have not yet been flushed to disk.', maxPhysicalOffset - flushedPhysicalOffset],
    ['storage_dispatch_behind_bytes', 'Bytes that are stored but not yet visible to consumers.', dispatchBehindBytes],
    ['storage_message_reserve_time_milliseconds', 'Age of the oldest message.', reserveMs],
  ];
}

function timerMetrics({ timer }: MetricsSource): (readonly [name: string, type: Metric['type'], help: string, drafts: readonly Draft[]])[] {
  if (timer === undefined) return [];
  const { counts, distribution } = timer;
  const waiting = [...counts.snapshot().counts].map(([topic, { count }]) => [topic, Math.max(0, count)] as const);
  return [
    ['timer_enqueue_lag', 'gauge', 'Delayed messages that have not yet been added to the timer wheel.', [[{}, timer.enqueueLag]]],
    [
      'timer_enqueue_latency_milliseconds',
      'gauge',
      'Age of the oldest delayed message that has not yet been added to the timer wheel.',
      [[{}, timer.enqueueLatencyMs]],
    ],
    ['timer_dequeue_lag', 'gauge', 'Messages in the timer wheel.', [[{}, timer.dequeueLag]]],
    [
      'timer_dequeue_latency_milliseconds',
      'gauge',
      'How far the delivery of delayed messages is behind schedule.',
      [[{}, timer.dequeueLatencyMs]],
    ],
    ['timing_messages', 'gauge', 'Messages in the timer wheel, by topic.', byTopic(waiting)],
    ['timer_enqueue_total', 'counter', 'Messages added to the timer wheel.', byTopic(counts.totals.added)],
    ['timer_dequeue_total', 'counter', 'Messages removed from the timer wheel.', byTopic(counts.totals.removed)],
    [
      'timer_message_snapshot',
      'gauge',
      'Messages in the timer wheel, by the time until their delivery.',
      distribution.map(([bound, count]) => [{ timer_bound_s: String(bound) }, count]),
    ],
  ];
}

/** Names of Java's processors by lane. */
const PROCESSORS: ReadonlyMap<string, string> = new Map([
  ['litePull', 'lite_pull'],
  ['query', 'query_message'],
  ['clientManage', 'client_manager'],
  ['consumerManage', 'consumer_manager'],
  ['endTransaction', 'transaction'],
]);
/** Lanes of name servers and clients. */
const FOREIGN_LANES = ['route', 'default'];

function laneDrafts(lanes: readonly LaneFigures[]): Draft[] {
  const own = lanes.filter(({ name }) => !FOREIGN_LANES.includes(name));
  return own.map(({ name, size }) => [{ processor: PROCESSORS.get(name) ?? name }, size]);
}

const isRedelivery = (topic: string) => isRetryTopic(topic) || isDlqTopic(topic);

function* inDrafts({ stats, isSystem }: MetricsSource, figure: 'messages' | 'bytes'): Iterable<Draft> {
  for (const { topic, type, [figure]: value } of [...stats.putFlows()])
    if (!isRedelivery(topic)) yield [{ topic, message_type: type, is_system: String(isSystem(topic)) }, value];
}

function unknownDrafts({ stats, isSystem }: MetricsSource): Draft[] {
  return Array.from(stats.unknownPuts(), ([topic, messages]): Draft => [{ topic, is_system: String(isSystem(topic)) }, messages]);
}

const byTopic = (counts: Iterable<readonly [topic: string, count: number]>): Draft[] =>
  Array.from(counts, ([topic, count]): Draft => [{ topic }, count]);

function backlogMetrics({
  keptBacklogs,
  expiredBacklogs,
  unsubscribedTopics,
  largeHolders,
}: MetricsSource): [string, 'gauge', string, Draft[]][] {
  const drafts = (backlogs: readonly Backlog[]) =>
    backlogs.map(({ topic, group, count }): Draft => [{ topic, consumer_group: group }, count]);
  return [
    [
      'kept_backlog_messages',
      'gauge',
      'Unconsumed messages for which the oldest file is kept although it has expired.',
      drafts(keptBacklogs),
    ],
    ['expired_backlog_messages', 'gauge', 'Messages that were recently deleted before a group had consumed them.', drafts(expiredBacklogs)],
    [
      'expired_unsubscribed_messages',
      'gauge',
      'Messages that have expired in a topic to which no group subscribed.',
      byTopic(unsubscribedTopics.map(({ topic, count }) => [topic, count])),
    ],
    [
      'large_pending_bytes',
      'gauge',
      'Size of pending dead letters or abandoned transactions that take much of the disk.',
      byTopic(largeHolders.map(({ topic, size }) => [topic, size])),
    ],
  ];
}

function transactionMetrics({ transactions, undecidedTransactions }: MetricsSource): [string, 'gauge' | 'counter', string, Draft[]][] {
  const open = byTopic([...transactions.snapshot().counts].map(([topic, { count }]) => [topic, count] as const));
  const undecided = undecidedTransactions.map(({ topic, group, count }): Draft => [{ topic, producer_group: group }, count]);
  return [
    ['half_messages', 'gauge', 'Transactions that have not been committed or rolled back yet.', open],
    ['commit_messages_total', 'counter', 'Transactions committed.', byTopic(transactions.ends.commit)],
    ['rollback_messages_total', 'counter', 'Transactions rolled back.', byTopic(transactions.ends.rollback)],
    ['undecided_transactions', 'gauge', 'Transactions that are still undecided ten minutes after their first check was due.', undecided],
    ['abandoned_transactions_total', 'counter', 'Transactions abandoned after their last check.', byTopic(transactions.ends.abandoned)],
  ];
}

function* outDrafts({ stats, isSystem }: MetricsSource, figure: 'messages' | 'bytes'): Iterable<Draft> {
  for (const { topic, group, [figure]: value } of [...stats.getFlows()])
    yield [{ topic, consumer_group: group, is_system: String(isSystem(topic) || isSystemGroup(group)) }, value];
}

function deadLetterDrafts({ stats, isSystem }: MetricsSource): Draft[] {
  return [...stats.deadLetterCounts()].map(({ group, topic, messages }) => [
    { topic, consumer_group: group, is_system: String(isSystem(topic) || isSystemGroup(group)) },
    messages,
  ]);
}

/** Counts members with the same labels in one sample. */
function counted(rows: Iterable<Labels>): Draft[] {
  const counts = new Map<string, [Labels, number]>();
  for (const labels of rows) {
    const key = JSON.stringify(labels);
    const known = counts.get(key);
    if (known === undefined) counts.set(key, [labels, 1]);
    else known[1] += 1;
  }
  return [...counts.values()];
}

const clientLabels = ({ language, version }: Member): Labels => ({
  language: (language ?? 'other').toLowerCase(),
  version: versionName(version).toLowerCase(),
});

/** As Java: ChannelProtocolType. */
const protocolOf = ({ isGrpc }: Member) => (isGrpc === true ? 'grpc_v2' : 'remoting');

function producerDrafts(producers: ProducerTable): Draft[] {
  const members = new Map([...producers.all()].flatMap(([, group]) => group.map((member) => [member.peer.id, member] as const)));
  return counted([...members.values()].map((member) => ({ ...clientLabels(member), protocol_type: protocolOf(member) })));
}

function consumerDrafts({ consumers }: MetricsSource): Draft[] {
  const rows: Labels[] = [];
  for (const group of consumers.all()) {
    const mode = group.consumeType === 'CONSUME_ACTIVELY' ? 'pull' : 'push';
    for (const member of group.members.values()) {
      const labels = { consume_mode: mode, consumer_group: group.name, is_system: String(isSystemGroup(group.name)) };
      rows.push({ ...clientLabels(member), ...labels, protocol_type: protocolOf(member) });
    }
  }
  return counted(rows);
}

type LagDrafts = Readonly<Record<'messages' | 'latency' | 'inflight' | 'ready' | 'queueing', Iterable<Draft>>>;

function lagLabels({ topic, group }: GroupLag, { isSystem }: MetricsSource): Labels {
  return {
    topic,
    consumer_group: group,
    is_retry: String(isRetryTopic(topic)),
    is_system: String(isSystem(topic) || isSystemGroup(group)),
  };
}

function lagDrafts(lags: readonly (readonly [Labels, GroupLag])[], { clock }: MetricsSource): LagDrafts {
  const nowMs = clock.now();
  function* drafts(rows: typeof lags, valueOf: (lag: GroupLag) => number): Iterable<Draft> {
    for (const [labels, lag] of rows) yield [labels, valueOf(lag)];
  }
  const timed = lags.filter(([, lag]) => lag.lacksTimes !== true && !lag.isUnsubscribed);
  return {
    messages: drafts(lags, ({ messages }) => messages),
    latency: drafts(timed, ({ oldestMs = nowMs }) => Math.max(0, nowMs - oldestMs)),
    inflight: drafts(lags, ({ inflight }) => inflight),
    ready: drafts(lags, ({ ready }) => ready),
    queueing: drafts(timed, ({ oldestReadyMs = nowMs }) => Math.max(0, nowMs - oldestReadyMs)),
  };
}
