import { X509Certificate } from 'node:crypto';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { lastRelease, releasedPath } from '../../../../tools/capture-release/releases.mjs';
import { unannouncedBreaks } from '../../../../tools/capture-release/upgrade-steps.mjs';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { run } from '../root/system.js';
import { image, repository } from './containers.js';
import { chart, Manifests, portOf } from './manifests.js';

interface Service {
  readonly selector: object;
  readonly ports: { port: number; targetPort: string }[];
}

const withoutTls = { 'tls.enabled': false, 'broker.config.haAllowedAddresses': '10.244.0.0/16' };
const envOf = (manifests: Manifests) => manifests.podsOf(manifests.get('StatefulSet'))[0]?.env;

/** Renders an upgrade. Without an API server, a copy of the chart looks the pods up in its values. */
function upgradeWith(readiness: readonly string[], ...flags: string[]): Promise<string> {
  const { folder, remove } = temporaryFolder('chart');
  cpSync(chart, folder, { recursive: true });
  const helpers = join(folder, 'templates/_helpers.tpl');
  writeFileSync(helpers, readFileSync(helpers, 'utf8').replace('lookup "v1" "Pod" $.Release.Namespace', 'get $.Values.global'));
  const pods = readiness.map((status, at) => {
    const pod = status === 'missing' ? {} : { metadata: {}, status: { conditions: [{ type: 'Ready', status }] } };
    return `--set-json=global.mq-rocketmq-${at}=${JSON.stringify(pod)}`;
  });
  const common = ['--is-upgrade', '--kube-version=1.28.0', '--set=tls.existingSecret=tls'];
  return run('helm', ['template', 'mq', folder, ...common, ...pods, ...flags]).finally(remove);
}

describe('the chart', () => {
  it('refuses only an upgrade that would restart a ready pod before an unready one', async () => {
    await expect(upgradeWith(['False', 'True', 'True'])).rejects.toThrow('mq-rocketmq-0 is not ready');
    await expect(upgradeWith(['True', 'missing', 'True'])).rejects.toThrow('mq-rocketmq-1 is not ready');
    expect(await upgradeWith(['False', 'True', 'True'], '--set=broker.updateStrategy=OnDelete')).toContain('type: OnDelete');
    for (const pods of ['True True True', 'True True False', 'False False False'])
      expect(await upgradeWith(pods.split(' '))).toContain('type: RollingUpdate');
  });

  it('passes helm lint, and has the version of the packages', async () => {
    expect(await run('helm', ['lint', '--strict', '--kube-version=1.28.0', chart])).toContain('0 chart(s) failed');
    const { version } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8')) as { version: string };
    expect(parse(readFileSync(join(chart, 'Chart.yaml'), 'utf8'))).toMatchObject({ version, appVersion: version });
  });

  it('has the values of the last release with their defaults, and renders with that file', async () => {
    const values = parse(readFileSync(releasedPath(lastRelease(), 'chart/values.yaml'), 'utf8')) as Record<string, unknown>;
    expect(unannouncedBreaks(values, parse(readFileSync(join(chart, 'values.yaml'), 'utf8')))).toEqual([]);
    expect((await Manifests.render(values)).get('StatefulSet').spec.replicas).toBe(3);
  });

  it('leads its services and its budget to the right pods and ports', async () => {
    const manifests = await Manifests.render(withoutTls);
    const [set, page] = [manifests.get('StatefulSet'), manifests.get('Deployment')];
    for (const [name, workload] of Object.entries({ 'mq-rocketmq': set, 'mq-rocketmq-grpc': set, 'mq-rocketmq-console': page })) {
      const { selector, ports } = manifests.get<Service>('Service', name).spec;
      expect(selector).toEqual(workload.spec.template.metadata.labels);
      for (const { port, targetPort } of ports) expect(portOf(workload, targetPort)).toBe(port);
      expect(workload.spec.template.spec.securityContext.runAsUser).toBe(image.user);
    }
    expect(manifests.get('Service', set.spec.serviceName).spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
    expect(manifests.get('PodDisruptionBudget').spec).toEqual({
      maxUnavailable: 1,
      selector: { matchLabels: set.spec.template.metadata.labels },
    });
  });

  it('passes settings of any type on to both servers', async () => {
    const manifests = await Manifests.render({
      ...withoutTls,
      'broker.config.mappedFileSizeCommitLog': 2 ** 30,
      'broker.config.autoCreateTopicEnable': false,
      'broker.namesrvConfig': { 'tls.protocols': 'TLSv1.3' },
    });
    expect(envOf(manifests)).toMatchObject({
      ROCKETMQ_MAPPED_FILE_SIZE_COMMIT_LOG: '1073741824',
      ROCKETMQ_AUTO_CREATE_TOPIC_ENABLE: 'false',
      ROCKETMQ_INNER_NAMESRV_TLS_PROTOCOLS: 'TLSv1.3',
    });
  });

  it('keeps the flush and the checksums of the broker, unless the values turn them off', async () => {
    const names = Object.keys(envOf(await Manifests.render(withoutTls)) ?? {});
    expect(names).toContain('ROCKETMQ_STORE_PATH_ROOT_DIR');
    expect(names.filter((name) => /FLUSH_DISK_TYPE|PROP_CRC/.test(name))).toEqual([]);
    const off = await Manifests.render({ ...withoutTls, 'broker.config.enabledAppendPropCRC': false });
    expect(envOf(off)).toMatchObject({ ROCKETMQ_ENABLED_APPEND_PROP_CRC: 'false' });
  });

  it('restarts the pods for each step of a rotation, and keeps the secrets out of their manifest', async () => {
    const step = (clusterSecret: string, alternateClusterSecret: string) =>
      Manifests.render({ ...withoutTls, auth: { clusterSecret, alternateClusterSecret } });
    const [first, second] = await Promise.all([step('former-key', 'later-key'), step('later-key', 'former-key')]);
    expect(envOf(second)).toMatchObject({
      ROCKETMQ_INNER_CLIENT_AUTHENTICATION_CREDENTIALS: '{"accessKey":"cluster","secretKey":"later-key"}',
      ROCKETMQ_INNER_CLIENT_ALTERNATE_SECRET_KEY: 'former-key',
    });
    expect(second.get('StatefulSet').spec.template).not.toEqual(first.get('StatefulSet').spec.template);
    expect(JSON.stringify(second.get('StatefulSet'))).not.toMatch(/(former|later)-key/);
  });

  it('leaves out what exists already or is switched off', async () => {
    const off = { enabled: false };
    const manifests = await Manifests.render({
      'auth.existingSecret': 'our-users',
      'tls.existingSecret': 'our-tls',
      console: off,
      grpc: off,
      networkPolicy: off,
    });
    expect(manifests.all.map(({ kind }) => kind).sort()).toEqual(['PodDisruptionBudget', 'Service', 'StatefulSet']);
    expect(JSON.stringify(manifests.get('StatefulSet'))).toMatch(/our-users.*GRPC_SERVER_PORT","value":"-1".*our-tls/);
  });

  it('writes names, labels and annotations as strings, also as the dependency of another chart', async () => {
    const given = { flag: true, count: 10_000_000 };
    const manifests = await Manifests.render({
      enabled: true,
      'auth.existingSecret': '2024',
      'tls.existingSecret': '2024',
      'backup.existingClaim': '2024',
      broker: { podAnnotations: given, nodeSelector: given },
      'console.nodeSelector': given,
      'grpc.serviceAnnotations': given,
      monitoring: { labels: given, podMonitor: { enabled: true, loginSecret: '2024' }, rules: { enabled: true } },
    });
    const text = JSON.stringify(manifests.all);
    expect(text.match(/"count":"10000000","flag":"true"/g)).toHaveLength(7);
    expect(text).not.toContain(':2024');
  });

  it('adapts to IPv6, an assigned user, a load balancer and a time zone', async () => {
    const manifests = await Manifests.render({
      bindAddress: '::',
      platformAssignsUser: true,
      'tls.extraHosts': ['mq.example.com'],
      'grpc.sessionAffinity': 'None',
      backup: { existingClaim: 'backups', timeZone: 'Asia/Shanghai' },
    });
    expect(JSON.stringify(manifests.all)).not.toMatch(/0\.0\.0\.0|:10001|ClientIP/);
    expect(new X509Certificate(manifests.secret({ name: 'mq-rocketmq-tls', key: 'tls.crt' })).checkHost('mq.example.com')).toBeDefined();
    expect(manifests.get('CronJob').spec).toMatchObject({
      timeZone: 'Asia/Shanghai',
      jobTemplate: { spec: { activeDeadlineSeconds: 43_200 } },
    });
  });

  it.each(['1mq', 'mq.prod'])('refuses the release name %s, which no Service can have', (name) =>
    expect(run('helm', ['template', name, chart, '--kube-version=1.28.0'])).rejects.toThrow('is not a valid Service name'),
  );

  it.each([
    [{ 'tls.enabled': false }, 'set broker.config.haAllowedAddresses'],
    [{ 'broker.config.listenPort': 1 }, 'listenPort is managed by the chart'],
    [{ ...withoutTls, 'backup.schedule': '@daily' }, 'backup.existingClaim is required'],
    [{ ...withoutTls, 'backup.restoreFrom': 'monday' }, 'backup.existingClaim is required'],
    [{ 'broker.config.brokerProcesses': 2 }, 'brokerProcesses does not support replication'],
    [{ 'broker.replicas': 5 }, /additional propert.*replicas/i],
    [{ 'auth.adminPassword': 'a"b' }, /adminPassword.*match pattern/],
    [{ ...withoutTls, 'monitoring.podMonitor.enabled': true }, 'loginSecret is required'],
  ])('refuses %j', (values, reason) => expect(Manifests.render(values)).rejects.toThrow(reason));
});
