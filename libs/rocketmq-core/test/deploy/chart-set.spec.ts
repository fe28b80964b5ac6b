// The tests of this file are one story, and each begins where the last has ended.
import { X509Certificate } from 'node:crypto';
import { type Container, Containers } from './containers.js';
import { Manifests, portOf, probe, type Workload } from './manifests.js';
import { addPrometheus, query } from './prometheus.js';
import { addApplication, expectConsole, expectGrpc, goesOn, masterOf, settingWarnings, storedOrders } from './users.js';

interface Dashboard {
  readonly panels: { targets?: { expr: string; legendFormat: string }[] }[];
  readonly templating: { list: { name: string; type: string; query: string; allValue?: string }[] };
}

const login = { username: 'prometheus', password: 'secret-of-prometheus' };
const containers = new Containers();
const replicas: Container[] = [];
let manifests: Manifests;
let set: Workload;
let password: string;
let consolePod: Container;
let application: Container;
let prometheus: Container;
let backupJob: Container;
let ordersBeforeBackup: number;

const probed = (pod: Container, kind: Parameters<typeof probe>[1], status = 200, workload = set) =>
  pod.until(
    `its ${kind} probe gets ${status}`,
    () => probe(workload, kind, pod.ip),
    (answer) => answer === status,
  );
const seriesOf = (expression: string) =>
  prometheus.until(
    expression,
    () => query(prometheus, expression),
    (series) => series.length > 0,
  );
const tlsFile = (key: string) => manifests.secret({ name: 'mq-rocketmq-tls', key });

beforeAll(async () => {
  manifests = await Manifests.render({
    backup: { existingClaim: 'backups' },
    monitoring: { podMonitor: { enabled: true, loginSecret: 'login' }, rules: { enabled: true }, dashboard: { enabled: true } },
  });
  set = manifests.get('StatefulSet');
  password = manifests.secret({ name: 'mq-rocketmq-users', key: 'admin-password' });
  for (const pod of manifests.podsOf(set)) replicas.push(await containers.add(pod));
  for (const pod of manifests.podsOf(manifests.get('Deployment'))) consolePod = await containers.add(pod);
  backupJob = await containers.add(manifests.jobPod('monday'));
  const NAMESRV_ADDR = replicas.map(({ spec }) => `${spec.hostName}:${portOf(set, 'namesrv')}`).join(';');
  application = await addApplication(containers, { NAMESRV_ADDR, PASSWORD: password, CA: tlsFile('ca.crt') });
  prometheus = await addPrometheus(containers, manifests, { replicas, application, login });
});
afterAll(() => containers.remove());

describe('the pods of the chart', () => {
  it('keep a console alive, but not ready, while its cluster has not started', async () => {
    consolePod.start();
    await probed(consolePod, 'liveness', 200, manifests.get('Deployment'));
    await probed(consolePod, 'readiness', 403, manifests.get('Deployment'));
  });

  it('pass their probes, without a warning about their settings', async () => {
    for (const container of [...replicas, prometheus]) container.start();
    for (const pod of replicas) for (const kind of ['startup', 'liveness', 'readiness'] as const) await probed(pod, kind);
    for (const kind of ['liveness', 'readiness'] as const) await probed(consolePod, kind, 200, manifests.get('Deployment'));
    expect(replicas.flatMap(settingWarnings)).toEqual([]);
  });

  it('serve the command line, an application, the console and gRPC', async () => {
    const rocketmq = (line: string) => masterOf(replicas).exec('rocketmq', ...line.split(' '), '-c', 'DefaultCluster');
    await rocketmq('updateTopic -t orders');
    application.start();
    await rocketmq(`createUser -u ${login.username} -p ${login.password}`);
    await rocketmq(`createAcl -s User:${login.username} -r Cluster:DefaultCluster -a Get -d Allow`);
    await goesOn(application);
    await expectConsole(consolePod, portOf(manifests.get('Deployment'), 'http'), password);
    const tls = { ca: tlsFile('ca.crt'), servername: 'mq-rocketmq-grpc.shop.svc' };
    for (const { ip } of replicas) await expectGrpc(`${ip}:${portOf(set, 'grpc')}`, tls);
  });

  it('give data to every query of the dashboard, with the labels of its legend', async () => {
    const { panels, templating } = JSON.parse(manifests.get('ConfigMap').data?.['rocketmq.json'] ?? '') as Dashboard;
    const values = new Map(templating.list.map(({ name, allValue }) => [name, allValue])).set('__rate_interval', '1m');
    const ofVariables = templating.list.flatMap(({ type, query: text }) => {
      const [, expr = '', label = ''] = /^label_values\((.*), (\w+)\)$/.exec(text) ?? [];
      return type === 'query' ? [{ expr, legendFormat: `{{${label}}}` }] : [];
    });
    const targets = [...ofVariables, ...panels.flatMap((panel) => panel.targets ?? [])];
    expect(targets.length).toBeGreaterThan(20);
    for (const { expr, legendFormat } of targets) {
      const series = await seriesOf(expr.replaceAll(/\$(\w+)/g, (text, name: string) => values.get(name) ?? text));
      for (const label of legendFormat.match(/(?<={{)\w+/g) ?? []) for (const { labels } of series) expect(labels).toHaveProperty(label);
    }
  });

  it('have the metrics of every rule, and raise alerts for dead letters and for a log that was moved aside', async () => {
    const rules = JSON.stringify(manifests.get('PrometheusRule').spec);
    // Replicas have no child processes, so the broker's test of its processes checks that gauge.
    for (const name of new Set(rules.match(/rocketmq_\w+/g))) if (name !== 'rocketmq_child_process_up') await seriesOf(name);
    const [expiry] = await seriesOf('rocketmq_tls_certificate_expiry_timestamp_seconds * 1000');
    expect(expiry?.value).toBe(Date.parse(new X509Certificate(tlsFile('tls.crt')).validTo));
    await seriesOf('min(rocketmq_storage_writable) == 1 and max(rocketmq_replication_table_copy_failing) == 0');
    replicas[0]?.write('/data/store/commitlog/aside-1/00000000000000000000', '');
    for (const name of ['DeadLetters', 'LogMovedAside']) expect(await seriesOf(`ALERTS{alertname="RocketMQ${name}"}`)).toHaveLength(1);
  });

  it('are backed up by a job while the application sends', async () => {
    ordersBeforeBackup = (await goesOn(application)).acknowledged;
    await backupJob.exec(...backupJob.spec.command);
    expect(await backupJob.exec('ls', '/backups')).toBe('monday-0\n');
  });

  it('give an export to a user whom only the brokers know', async () => {
    const asUser = ['env', `ROCKETMQ_ACCESS_KEY=${login.username}`, `ROCKETMQ_SECRET_KEY=${login.password}`];
    const pod = masterOf(replicas);
    await pod.exec(...asUser, 'rocketmq', 'export', '--only', 'topics', '--to', '/data/cluster.json');
    expect(await pod.exec('cat', '/data/cluster.json')).toContain('"orders"');
  });

  it('lose no message with their master, and Prometheus notices the loss', async () => {
    const master = masterOf(replicas);
    await master.end('SIGKILL');
    await goesOn(application);
    await seriesOf(`ALERTS{alertname="RocketMQServerDown", instance="${master.ip}:10915"}`);
    await seriesOf('ALERTS{alertname="RocketMQSetDegraded"}');
    const alerts = await (await fetch(`http://${prometheus.ip}:9090/api/v1/alerts`)).json();
    const [, advice = ''] = /`(rocketmq .*?)`/.exec(JSON.stringify(alerts)) ?? [];
    const command = advice.replace('<controllerAddr>', '"$ROCKETMQ_CONTROLLER_ADDR"');
    expect(await masterOf(replicas).exec('sh', '-c', command)).toContain(master.spec.hostName);
  });

  it('stay alive but not ready when only one is left', async () => {
    const master = masterOf(replicas);
    await Promise.all(replicas.filter((pod) => pod !== master).map((pod) => pod.end('SIGKILL')));
    await probed(master, 'readiness', 503);
    expect(await probe(set, 'liveness', master.ip)).toBe(200);
  });

  it('restore that backup on empty volumes, also after a killed attempt, and only once', async () => {
    const restoring = await Manifests.render({ backup: { existingClaim: 'backups', restoreFrom: 'monday-0' } });
    const [init] = restoring.podsOf(restoring.get('StatefulSet'), 'initContainers');
    expect(init?.volumes).toEqual(['/data', '/backups']);
    const restore = (pod: Container) => pod.exec(...(init?.command ?? []));
    await Promise.all([application, ...replicas].map((pod) => pod.lose()));
    for (const pod of replicas) {
      await backupJob.share('/backups', pod);
      await pod.exec('install', '-D', '/dev/null', '/data/restoring/incomplete');
      await restore(pod);
      expect(await restore(pod)).toContain('nothing is restored');
      pod.start();
    }
    for (const pod of replicas) await probed(pod, 'readiness');
    expect(await storedOrders(backupJob)).toBeGreaterThanOrEqual(ordersBeforeBackup);
    expect(await backupJob.exec('rocketmq', 'listUser', '-c', 'DefaultCluster')).toContain(login.username);
  });
});
