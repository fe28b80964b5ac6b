// Holds the tables of docs/operations/metrics.md equal to the metrics of broker and controller. Set UPDATE_DOCS=1 to write the page.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatted } from '../../../tools/checks/formatted.mjs';
import { brokerMetrics, type Metric, type MetricsSource } from '../src/broker/stats/metrics.js';
import { controllerMetrics } from '../src/controller/index.js';

const page = join(import.meta.dirname, '../../../docs/operations/metrics.md');
const TABLE = /(<!-- metrics: (\w+) -->)[^]*?(<!-- end of metrics -->)/g;

/** A broker with one of everything, so that each metric appears and has a sample with its labels. */
function busyBroker(replication: Partial<MetricsSource['replication']>): MetricsSource {
  const flows = () => [{ topic: 'T', group: 'G', type: 'normal' }];
  const byTopic = new Map([['T', 1]]);
  const counts = { snapshot: () => ({ counts: new Map([['T', { count: 1 }]]) }), totals: { added: byTopic, removed: byTopic } };
  const members = [{ peer: { id: 1 }, version: 0 }];
  return {
    replication,
    figures: { diskRatio: {} },
    certificateEndMs: 1,
    lanes: [{ name: 'send' }],
    stats: { putFlows: flows, getFlows: flows, deadLetterCounts: flows, unknownPuts: () => byTopic },
    producers: { all: () => [['G', members]] },
    consumers: { all: () => [{ name: 'G', members }] },
    lags: flows(),
    timer: { counts, distribution: [[5, 1]] },
    pop: { heldCount: 0, retryCount: 0, limitedCount: 0 },
    transactions: { ...counts, ends: { commit: byTopic, rollback: byTopic, abandoned: byTopic } },
    keptBacklogs: [{ topic: 'T', group: 'G', count: 1 }],
    expiredBacklogs: [{ topic: 'T', group: 'G', count: 1 }],
    unsubscribedTopics: [{ topic: 'T', group: '', count: 1 }],
    largeHolders: [{ topic: '%DLQ%G', group: 'G', count: 1, size: 1 }],
    undecidedTransactions: [{ topic: 'T', group: 'G', count: 1, sinceMs: 0 }],
    clock: { now: () => 1 },
    logStartMs: 1,
    isSystem: () => false,
  } as unknown as MetricsSource;
}

async function allMetrics(): Promise<Metric[]> {
  const set = { cluster: 'C', brokerName: 'B', masterId: 1, masterEpoch: 1, inSync: [1], alive: [1] };
  const all = [
    ...(await brokerMetrics(busyBroker({ role: 'master' }))),
    ...(await brokerMetrics(busyBroker({ role: 'slave', master: { address: '', isConnected: true, problem: undefined } }))),
    ...controllerMetrics({ id: 'n0', role: 'leader', leaderId: 'n0', term: 1, problem: undefined, elections: 1, sets: [set] }),
  ];
  return [...new Map(all.map((metric) => [metric.name, metric])).values()];
}

function labelsOf({ name, samples: [sample] }: Metric): string[] {
  if (sample === undefined) throw new Error(`${name} has no sample that shows its labels: extend busyBroker`);
  return [...sample.labels.keys()];
}

const tableOf = (metric: Metric): string =>
  /^rocketmq_(replication|controller)_/.exec(metric.name)?.[1] ?? (labelsOf(metric).includes('storage_type') ? 'store' : 'broker');

/** Leaves out the labels that the text of the page gives for a whole table. */
function rowOf(metric: Metric): string {
  const common = tableOf(metric) === 'controller' ? [] : ['cluster', 'node_type', 'node_id', 'storage_type', 'storage_medium'];
  const labels = labelsOf(metric).filter((label) => !common.includes(label));
  return `| \`${metric.name}\` | ${metric.type} | ${labels.map((label) => `\`${label}\``).join(', ')} | ${metric.help} |`;
}

it('docs/operations/metrics.md lists every metric of broker and controller', async () => {
  const metrics = await allMetrics();
  const made = readFileSync(page, 'utf8').replace(TABLE, (_, begin: string, table: string, end: string) => {
    const rows = metrics.filter((metric) => tableOf(metric) === table).map(rowOf);
    return [begin, '', '| Metric | Type | Labels | Meaning |', '| - | - | - | - |', ...rows, '', end].join('\n');
  });
  expect(metrics.map(({ name }) => name).filter((name) => !made.includes(`| \`${name}\` |`))).toEqual([]);
  const expected = formatted(page, made);
  if (process.env.UPDATE_DOCS === '1') writeFileSync(page, expected);
  expect(readFileSync(page, 'utf8')).toBe(expected);
});
