// Renders the chart, and derives containers from its manifests as a kubelet does.
import { get as getPlain } from 'node:http';
import { get as getSecure } from 'node:https';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { run } from '../root/system.js';
import { type ContainerSpec, image, repository } from './containers.js';

export const chart = join(repository, 'chart');

export interface SecretKey {
  readonly name: string;
  readonly key: string;
}

interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string; readonly scheme?: string };
}

interface PodContainer extends Partial<Record<'startupProbe' | 'livenessProbe' | 'readinessProbe', Probe>> {
  readonly args: string[];
  readonly env?: { name: string; value?: string; valueFrom?: { fieldRef?: { fieldPath: string }; secretKeyRef?: SecretKey } }[];
  readonly ports: { name: string; containerPort: number }[];
  readonly volumeMounts?: { name: string; mountPath: string }[];
}

interface Pod {
  readonly securityContext: { runAsUser: number };
  readonly containers: [PodContainer];
  readonly volumes?: { name: string; secret: { secretName: string; items?: { key: string; path: string }[] } }[];
}

interface Manifest<Spec> {
  readonly kind: string;
  readonly metadata: { name: string; namespace: string };
  readonly data?: Record<string, string>;
  readonly spec: Spec;
}

export type Workload = Manifest<{
  replicas: number;
  serviceName?: string;
  template: { metadata: { labels: object }; spec: Pod };
  volumeClaimTemplates?: { metadata: { name: string } }[];
}>;

function found<T>(value: T | undefined, what: string): T {
  if (value === undefined) throw new Error(`the manifests lack ${what}`);
  return value;
}

export class Manifests {
  private constructor(readonly all: readonly Manifest<unknown>[]) {}

  /** @param values by their paths, such as `tls.enabled` */
  static async render(values: Readonly<Record<string, unknown>> = {}): Promise<Manifests> {
    const flags = Object.entries(values).map(([path, value]) => `--set-json=${path}=${JSON.stringify(value)}`);
    const text = await run('helm', ['template', 'mq', chart, '--namespace=shop', '--kube-version=1.28.0', ...flags]);
    return new Manifests(parseAllDocuments(text).map((document) => document.toJS() as Manifest<unknown>));
  }

  get<Spec = Workload['spec']>(kind: string, name?: string): Manifest<Spec> {
    const manifest = this.all.find((one) => one.kind === kind && (name === undefined || one.metadata.name === name));
    return found(manifest, `${kind} ${name ?? ''}`) as Manifest<Spec>;
  }

  secret({ name, key }: SecretKey): string {
    return Buffer.from(found(this.get('Secret', name).data?.[key], `${key} in ${name}`), 'base64').toString();
  }

  podsOf({ metadata, spec }: Workload): ContainerSpec[] {
    const pod = spec.template.spec;
    const [container] = pod.containers;
    const domain = spec.serviceName === undefined ? '' : `.${spec.serviceName}.${metadata.namespace}.svc.cluster.local`;
    const claimed = container.volumeMounts?.filter(({ name }) => spec.volumeClaimTemplates?.some((claim) => claim.metadata.name === name));
    return Array.from({ length: spec.replicas }, (_, index) => {
      const name = `${metadata.name}-${index}`;
      return {
        hostName: name + domain,
        command: [...image.entrypoint, ...container.args],
        env: this.envOf(container, { 'metadata.name': name, "metadata.labels['apps.kubernetes.io/pod-index']": String(index) }),
        files: this.filesOf(pod),
        volumes: claimed?.map(({ mountPath }) => mountPath) ?? [],
        user: pod.securityContext.runAsUser,
      };
    });
  }

  /** A value can refer only to earlier variables. */
  private envOf(container: PodContainer, fields: Readonly<Record<string, string>>): Record<string, string> {
    const env: Record<string, string> = {};
    for (const { name, value = '', valueFrom: { fieldRef, secretKeyRef } = {} } of container.env ?? []) {
      if (secretKeyRef !== undefined) env[name] = this.secret(secretKeyRef);
      else if (fieldRef !== undefined) env[name] = found(fields[fieldRef.fieldPath], fieldRef.fieldPath);
      else env[name] = value.replaceAll(/\$\((\w+)\)/g, (_, earlier: string) => found(env[earlier], `${earlier} before ${name}`));
    }
    return env;
  }

  private filesOf({ volumes = [], containers: [{ volumeMounts = [] }] }: Pod): Record<string, string> {
    const files = volumes.flatMap(({ name, secret: { secretName, items } }) => {
      const mount = volumeMounts.find((one) => one.name === name);
      const { mountPath } = found(mount, `a mount of ${name}`);
      const keys = items ?? Object.keys(this.get('Secret', secretName).data ?? {}).map((key) => ({ key, path: key }));
      return keys.map(({ key, path }) => [join(mountPath, path), this.secret({ name: secretName, key })] as const);
    });
    return Object.fromEntries(files);
  }
}

export function portOf({ spec }: Workload, name: string): number {
  const port = spec.template.spec.containers[0].ports.find((one) => one.name === name);
  return found(port, `the port ${name}`).containerPort;
}

/** Like a kubelet, it neither logs in nor verifies the certificate. @returns the status */
export function probe(workload: Workload, kind: 'startup' | 'liveness' | 'readiness', host: string): Promise<number | undefined> {
  const { path, port, scheme } = found(workload.spec.template.spec.containers[0][`${kind}Probe`], `a ${kind} probe`).httpGet;
  const get = scheme === 'HTTPS' ? getSecure : getPlain;
  const options = { host, path, port: portOf(workload, port), agent: false, rejectUnauthorized: false };
  return new Promise((resolve, reject) => get(options, (answer) => resolve(answer.resume().statusCode)).on('error', reject));
}
