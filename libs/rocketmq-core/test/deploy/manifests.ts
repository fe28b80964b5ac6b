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
  readonly command?: string[];
  readonly args: string[];
  readonly env?: { name: string; value?: string; valueFrom?: { fieldRef?: { fieldPath: string }; secretKeyRef?: SecretKey } }[];
  readonly ports: { name: string; containerPort: number }[];
  readonly volumeMounts?: { name: string; mountPath: string }[];
}

interface Volume {
  readonly name: string;
  readonly secret?: { secretName: string; items?: { key: string; path: string }[] };
}

interface Pod {
  readonly securityContext: { runAsUser: number };
  readonly containers: [PodContainer];
  readonly initContainers?: [PodContainer];
  readonly volumes?: Volume[] | null;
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

const expand = (text: string, env: Readonly<Record<string, string>>) =>
  text.replaceAll(/\$\((\w+)\)/g, (_, name: string) => found(env[name], `${name} before ${text}`));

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

  podsOf({ metadata, spec }: Workload, kind: 'containers' | 'initContainers' = 'containers'): ContainerSpec[] {
    const pod = spec.template.spec;
    const [container] = found(pod[kind], kind);
    const domain = spec.serviceName === undefined ? '' : `.${spec.serviceName}.${metadata.namespace}.svc.cluster.local`;
    const volumes: Volume[] = [...(pod.volumes ?? []), ...(spec.volumeClaimTemplates ?? []).map((claim) => claim.metadata)];
    const volumeOf = (name: string) => volumes.find((volume) => volume.name === name);
    const mounts = (container.volumeMounts ?? []).map(({ name, mountPath }) => ({ ...found(volumeOf(name), name), mountPath }));
    return Array.from({ length: spec.replicas }, (_, index) => {
      const name = `${metadata.name}-${index}`;
      const env = this.envOf(container, { 'metadata.name': name, "metadata.labels['apps.kubernetes.io/pod-index']": String(index) });
      return {
        hostName: name + domain,
        command: [...(container.command ?? image.entrypoint), ...container.args].map((word) => expand(word, env)),
        env,
        files: Object.fromEntries(mounts.flatMap((mount) => this.filesOf(mount, mount.mountPath))),
        volumes: mounts.filter(({ secret }) => secret === undefined).map(({ mountPath }) => mountPath),
        user: pod.securityContext.runAsUser,
      };
    });
  }

  /** As `kubectl create job <name> --from=cronjob/...`. Its pod is `<name>-0`. */
  jobPod(name: string): ContainerSpec {
    const { metadata, spec } = this.get<{ jobTemplate: Workload }>('CronJob');
    const [pod] = this.podsOf({ kind: 'Job', metadata: { ...metadata, name }, spec: { ...spec.jobTemplate.spec, replicas: 1 } });
    return found(pod, 'the pod of a job');
  }

  /** A value can refer only to earlier variables. */
  private envOf(container: PodContainer, fields: Readonly<Record<string, string>>): Record<string, string> {
    const env: Record<string, string> = {};
    for (const { name, value = '', valueFrom: { fieldRef, secretKeyRef } = {} } of container.env ?? []) {
      if (secretKeyRef !== undefined) env[name] = this.secret(secretKeyRef);
      else if (fieldRef !== undefined) env[name] = found(fields[fieldRef.fieldPath], fieldRef.fieldPath);
      else env[name] = expand(value, env);
    }
    return env;
  }

  private filesOf({ secret }: Volume, mountPath: string): [path: string, content: string][] {
    if (secret === undefined) return [];
    const { secretName: name, items } = secret;
    const keys = items ?? Object.keys(this.get('Secret', name).data ?? {}).map((key) => ({ key, path: key }));
    return keys.map(({ key, path }) => [join(mountPath, path), this.secret({ name, key })]);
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
