// `promtool test rules` for each alert. A series has a sample every minute, in promtool's notation, and is judged after 30 minutes.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { run } from '../root/system.js';
import { chart } from './manifests.js';

type Scene = Readonly<Record<string, string>>;

interface Cases {
  readonly fires: readonly Scene[];
  readonly silent: readonly Scene[];
}

const file = join(chart, 'monitoring/alerts.yaml');
const { groups } = parse(readFileSync(file, 'utf8')) as { groups: { rules: { alert: string; annotations: Record<string, string> }[] }[] };
const rules = groups.flatMap((group) => group.rules);

/** Fires while a gauge stays bad, but not when it is good, has only just turned bad, or has recovered. */
const lasting = (series: string, good: number, bad: number, beside: Scene = {}): Cases => ({
  fires: [{ ...beside, [series]: `${bad}x30` }],
  silent: [`${good}x30`, `${good}x29 ${bad}`, `${bad}x29 ${good}`].map((values) => ({ ...beside, [series]: values })),
});

/** A controller that is cut off reports the opposite of the leader. */
function ofLeader(metric: string, good: number, bad: number): Cases {
  const roles = { 'rocketmq_controller_role{instance="a"}': '3x30', 'rocketmq_controller_role{instance="b"}': '1x30' };
  const withStale = (value: number) =>
    lasting(`${metric}{instance="a"}`, good, bad, { ...roles, [`${metric}{instance="b"}`]: `${value}x30` });
  return { fires: withStale(good).fires, silent: withStale(bad).silent };
}

/** Of 1000 a minute. One burst of failures, as in a fail-over, is silent. */
const failing = (good: string, bad: string, limit: number): Cases => ({
  fires: [{ [good]: '0+1000x30', [bad]: `0+${2 * limit}x30` }, { [bad]: '0+1x30' }],
  silent: [`0+${limit / 2}x30`, '0x25 5000x4']
    .map((values): Scene => ({ [good]: '0+1000x30', [bad]: values }))
    .concat({ [good]: '7x30', [bad]: '7x30' }),
});

const backlog = (messages: string, ageMs: string): Scene => ({
  'rocketmq_consumer_lag_messages{is_system="false"}': messages,
  'rocketmq_consumer_lag_latency_milliseconds{is_system="false"}': ageMs,
});

const problem = (kind: string, instance = 'a') => `rocketmq_application_problems{kind="${kind}", instance="${instance}"}`;

/** Also fires when the problem has just moved to another process. */
const reported = (kind: string): Cases => ({
  fires: [{ [problem(kind)]: '1x30' }, { [problem(kind)]: '1x28 stale', [problem(kind, 'b')]: '_x29 1 1' }],
  silent: [{ [problem(kind)]: '0x29 1' }, { [problem(kind)]: '1x27 0x2' }, { [problem('outbox-failed')]: '1x30' }],
});

/** For ten minutes, brokers restart and processes with new listeners replace the old ones. The relay is away for two of those minutes. */
const deployment: Scene = {
  'up{job="rocketmq", instance="a"}': '1x5 0 0 1x22',
  'up{job="rocketmq", instance="b"}': '1x10 0 0 1x17',
  'up{job="shop"}': '1x14 0 stale',
  rocketmq_child_process_up: '1x5 stale _ 1x22',
  [problem('subscriptions')]: '0x4 1x9 stale',
  [problem('subscriptions', 'b')]: '_x5 1x10 0x14',
  [problem('connection')]: '0x4 1x9 stale',
  [problem('database', 'b')]: '_x5 1 0x24',
  [problem('outbox-waiting')]: '0x6 1 0x22',
  rocketmq_outbox_age_seconds: '0x5 60 120 0x22',
};

const DAY = 86_400;
const epoch = 'rocketmq_controller_master_epoch';
const deadLetters = 'rocketmq_send_to_dlq_messages_total{is_system="false"}';
const kept = 'rocketmq_kept_backlog_messages{topic="orders",consumer_group="billing"}';
const expired = 'rocketmq_expired_backlog_messages{topic="orders",consumer_group="billing"}';
const undecided = 'rocketmq_undecided_transactions{topic="refunds",producer_group="shop"}';
const abandoned = 'rocketmq_abandoned_transactions_total{topic="refunds"}';
const cases: Readonly<Record<string, Cases>> = {
  RocketMQServerDown: lasting('up{job="shop/mq-rocketmq"}', 1, 0, { 'up{job="postgres"}': '0x30' }),
  RocketMQClusterDown: lasting('up{job="rocketmq", instance="a"}', 1, 0, { 'up{job="rocketmq", instance="b"}': '0x30' }),
  RocketMQClusterMissing: {
    fires: [
      { 'up{job="rocketmq"}': '1x20 stale' },
      { 'up{job="a-rocketmq"}': '1x20 stale', 'up{job="b-rocketmq"}': '1x30' },
      { 'up{job="postgres"}': '1x30' },
    ],
    silent: [
      { 'up{job="rocketmq"}': '1x28 stale' },
      { 'up{job="rocketmq", instance="a"}': '1x20 stale', 'up{job="rocketmq", instance="b"}': '0x30' },
    ],
  },
  RocketMQChildProcessDown: lasting('rocketmq_child_process_up', 1, 0),
  RocketMQDiskFilling: lasting('rocketmq_storage_commit_log_disk_ratio', 0.79, 0.81),
  RocketMQStoreNotWritable: lasting('rocketmq_storage_writable', 1, 0),
  RocketMQStoreSuspect: { fires: [{ rocketmq_storage_suspect: '0x28 1 0' }], silent: [{ rocketmq_storage_suspect: '1x10 0x19' }] },
  RocketMQCertificateExpiring: lasting('rocketmq_tls_certificate_expiry_timestamp_seconds', 15 * DAY, 13 * DAY),
  RocketMQDelayedMessagesLate: lasting('rocketmq_timer_dequeue_latency_milliseconds{instance="a"}', 1000, 61_000, {
    'rocketmq_timer_dequeue_latency_milliseconds{instance="b"}': '90000x30',
    'rocketmq_replication_role{instance="b", role="slave"}': '1x30',
  }),
  RocketMQNoMaster: ofLeader('rocketmq_controller_master_id', 2, 0),
  RocketMQNoSlaveInSync: lasting('rocketmq_replication_in_sync_slaves', 1, 0),
  RocketMQSetDegraded: ofLeader('rocketmq_controller_in_sync_broker_num', 3, 2),
  RocketMQControllerWithoutLeader: lasting('rocketmq_controller_role', 2, 1),
  RocketMQFrequentElections: { fires: [{ [epoch]: '1+1x10 11x19' }], silent: [{ [epoch]: '50x30' }, { [epoch]: '1+1x9 10x20' }] },
  RocketMQSlaveDisconnected: lasting('rocketmq_replication_master_connected', 1, 0),
  RocketMQTablesNotCopied: lasting('rocketmq_replication_table_copy_failing', 0, 1),
  RocketMQClockWrong: lasting('rocketmq_replication_clock_skew_seconds', 0, 3600),
  RocketMQLogMovedAside: {
    fires: [{ rocketmq_replication_aside_folders: '0x29 1' }],
    silent: [{ rocketmq_replication_aside_folders: '1x29 0' }],
  },
  RocketMQGroupBehind: lasting('rocketmq_consumer_lag_latency_milliseconds{is_system="false"}', 290_000, 310_000, {
    'rocketmq_consumer_lag_latency_milliseconds{is_system="true"}': '900000x30',
    'rocketmq_consumer_lag_latency_milliseconds{is_system="false", topic="%DLQ%billing", consumer_group="billing_redrive"}': '900000x30',
  }),
  RocketMQTopicNoLongerRead: {
    fires: [backlog('25x30', '0x9 stale')],
    // The topic is still read, has no backlog, was left only a moment ago, or was left long ago.
    silent: [backlog('25x30', '0x30'), backlog('0x30', '0x9 stale'), backlog('25x30', '0x25 stale'), backlog('25x30', '_x30')],
  },
  RocketMQDeadLetters: {
    fires: [{ [deadLetters]: '4x27 5x2' }, { [deadLetters]: '_x28 1x2' }],
    // Old letters, a failed scrape, and the sample of a broker without any letters.
    silent: [{ [deadLetters]: '4x30' }, { [deadLetters]: '4x19 stale 4x9' }, { rocketmq_send_to_dlq_messages_total: '_x28 0x2' }],
  },
  RocketMQBacklogKept: {
    fires: [{ [kept]: '_x28 20x2' }],
    // A backlog that has been consumed, and the sample of a broker without any.
    silent: [{ [kept]: '20x19 stale' }, { rocketmq_kept_backlog_messages: '0x30' }],
  },
  RocketMQBacklogDeleted: {
    fires: [{ [expired]: '4x27 5x2' }, { [expired]: '_x28 1x2' }],
    silent: [{ [expired]: '4x30' }, { [expired]: '4x19 stale 4x9' }, { rocketmq_expired_backlog_messages: '_x28 0x2' }],
  },
  RocketMQPendingMessagesLarge: {
    fires: [{ 'rocketmq_large_pending_bytes{topic="%DLQ%billing"}': '_x28 20x2' }],
    silent: [{ 'rocketmq_large_pending_bytes{topic="%DLQ%billing"}': '20x19 stale' }, { rocketmq_large_pending_bytes: '0x30' }],
  },
  RocketMQTransactionUndecided: {
    fires: [{ [undecided]: '_x28 1x2' }],
    // Transactions that a check has decided, and the sample of a broker without any.
    silent: [{ [undecided]: '1x19 stale' }, { rocketmq_undecided_transactions: '0x30' }],
  },
  RocketMQTransactionAbandoned: {
    fires: [{ [abandoned]: '4x27 5x2' }, { [abandoned]: '_x28 1x2' }],
    silent: [{ [abandoned]: '4x30' }, { [abandoned]: '4x19 stale 4x9' }, { rocketmq_abandoned_transactions_total: '_x28 0x2' }],
  },
  RocketMQListenerFailing: failing(
    'rocketmq_listener_messages_total{fate="consumed"}',
    'rocketmq_listener_messages_total{fate="retry"}',
    100,
  ),
  RocketMQSendsFailing: failing('rocketmq_sent_messages_total{result="sent"}', 'rocketmq_sent_messages_total{result="SendFailed"}', 10),
  RocketMQListenerPaused: reported('paused'),
  RocketMQListenerStalled: reported('stalled'),
  RocketMQKeyBlocked: reported('blocked'),
  RocketMQMessageKeepsFailing: reported('retrying'),
  RocketMQDatabaseUnavailable: reported('database'),
  RocketMQSubscriptionsDiffer: reported('subscriptions'),
  RocketMQOutboxRejected: lasting('rocketmq_outbox_failed_messages', 0, 1),
  RocketMQOutboxNotRelayed: {
    fires: [{ rocketmq_outbox_age_seconds: '0+60x30' }, { rocketmq_outbox_age_seconds: '0x30', rocketmq_outbox_stranded_messages: '1x30' }],
    silent: [{ rocketmq_outbox_age_seconds: '5x30', rocketmq_outbox_stranded_messages: '0x30' }],
  },
  RocketMQApplicationProblem: reported('of-a-later-release'),
};

function testOf(alert: string, scene: Scene, count: number, range = '30s') {
  const expr = `count(last_over_time(ALERTS{alertname="${alert}", alertstate="firing"}[${range}])) or vector(0)`;
  return {
    name: JSON.stringify(scene),
    interval: '1m',
    input_series: Object.entries(scene).map(([series, values]) => ({ series, values })),
    promql_expr_test: [{ expr, eval_time: '30m', exp_samples: [{ labels: '{}', value: count }] }],
  };
}

describe('the alert rules', () => {
  it('all have cases, a summary and an action', () => {
    expect(rules.map(({ alert }) => alert)).toEqual(Object.keys(cases));
    for (const { annotations } of rules) expect(Object.keys(annotations)).toEqual(['summary', 'action', 'runbook_url']);
  });

  it('each link to the section of the manual that names them', () => {
    const sections = readFileSync(join(chart, '../docs/alerts.md'), 'utf8').split('\n## ');
    for (const { alert, annotations } of rules) {
      const [title = ''] = sections.find((section) => section.includes(`\`${alert}\``))?.split('\n') ?? [];
      expect(annotations).toHaveProperty('runbook_url', `docs/alerts.md#${title.toLowerCase().replaceAll(' ', '-')}`);
    }
  });

  it('fire once in each bad case, and are silent in the others and throughout a rolling deployment', async () => {
    const { folder, remove } = temporaryFolder('alerts');
    const write = (name: string, content: object) => {
      writeFileSync(join(folder, name), stringify(content));
      return join(folder, name);
    };
    // A file for each rule, because promtool evaluates all rules of a file in every case.
    const files = Object.entries(cases).map(([alert, { fires, silent }]) => {
      const tests = [
        ...fires.map((scene) => testOf(alert, scene, 1)),
        ...silent.map((scene) => testOf(alert, scene, 0)),
        testOf(alert, deployment, 0, '30m'),
      ];
      const ruleFile = write(`${alert}.yaml`, { groups: [{ name: alert, rules: rules.filter((rule) => rule.alert === alert) }] });
      return write(`${alert}.test.yaml`, { rule_files: [ruleFile], evaluation_interval: '1m', tests });
    });
    expect(await run('promtool', ['test', 'rules', ...files]).finally(remove)).toContain('SUCCESS');
  });
});
