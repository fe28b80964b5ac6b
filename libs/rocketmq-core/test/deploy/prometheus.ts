import { stringify } from 'yaml';
import type { Container, Containers } from './containers.js';
import { type Manifests, portOf, type SecretKey } from './manifests.js';
import { APPLICATION_PORT } from './users.js';

interface PodMonitor {
  readonly podMetricsEndpoints: [{ port: string; scheme: string; tlsConfig: { serverName: string; ca: { secret: SecretKey } } }];
}

export interface Targets {
  readonly replicas: readonly Container[];
  readonly application: Container;
  readonly login: { readonly username: string; readonly password: string };
}

/** A Prometheus with the configuration that its operator derives from the PodMonitor and the PrometheusRule, at a faster pace. */
export function addPrometheus(containers: Containers, manifests: Manifests, { replicas, application, login }: Targets): Promise<Container> {
  const { metadata, spec } = manifests.get<PodMonitor>('PodMonitor');
  const [{ port, scheme, tlsConfig }] = spec.podMetricsEndpoints;
  const ofBrokers = {
    job_name: `${metadata.namespace}/${metadata.name}`,
    scheme,
    basic_auth: login,
    tls_config: { server_name: tlsConfig.serverName, ca_file: '/ca.crt' },
    static_configs: [{ targets: replicas.map(({ ip }) => `${ip}:${portOf(manifests.get('StatefulSet'), port)}`) }],
  };
  const config = {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: ['/rules.yaml'],
    scrape_configs: [ofBrokers, { job_name: 'shop', static_configs: [{ targets: [`${application.ip}:${APPLICATION_PORT}`] }] }],
  };
  const files = {
    '/prometheus.yaml': stringify(config),
    '/rules.yaml': stringify(manifests.get('PrometheusRule').spec),
    '/ca.crt': manifests.secret(tlsConfig.ca.secret),
  };
  const command = ['prometheus', '--config.file=/prometheus.yaml', '--storage.tsdb.path=/data'];
  return containers.add({ hostName: 'prometheus', command, env: {}, files, volumes: ['/data'], mounts: {} });
}

/** @returns the series whose value is a number */
export async function query({ ip }: Container, expression: string): Promise<{ labels: Record<string, string>; value: number }[]> {
  const answer = await fetch(`http://${ip}:9090/api/v1/query?query=${encodeURIComponent(expression)}`);
  if (!answer.ok) throw new Error(await answer.text());
  const { data } = (await answer.json()) as { data: { result: { metric: Record<string, string>; value: [number, string] }[] } };
  return data.result
    .map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }))
    .filter(({ value }) => Number.isFinite(value));
}
