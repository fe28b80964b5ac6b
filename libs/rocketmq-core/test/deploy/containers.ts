// Stands in for a container engine. A container is a process with a network namespace, the user of the image, and a root folder that has only the
// system's programs and what the Dockerfile copies. It can write only to its volumes.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { messageOf } from '../../src/base/index.js';
import { eventually } from '../../testing/eventually.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import type { Attachment } from '../failover/wiring.js';
import { NamespaceWiring } from '../root/namespace-wiring.js';

export const repository = resolve(import.meta.dirname, '../../../..');

type Texts = Readonly<Record<string, string>>;

export interface ContainerSpec {
  /** Other containers find it under this name. */
  readonly hostName: string;
  readonly command: readonly string[];
  readonly env: Texts;
  /** Contents by path. */
  readonly files?: Texts;
  readonly volumes?: readonly string[];
  /** Default: that of the image. */
  readonly user?: number;
  /** Paths of this machine by their paths in the container. Default: the image. */
  readonly mounts?: Texts;
}

const PATH = '/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const SYSTEM = ['/bin', '/lib', '/lib64', '/usr/bin', '/usr/lib', '/usr/lib64', '/usr/share', '/proc', '/dev/null'];

/** The last stage of the Dockerfile, whose build stage is this tree. */
function readImage() {
  const lines =
    readFileSync(join(repository, 'Dockerfile'), 'utf8')
      .split(/^FROM /m)
      .at(-1)
      ?.split('\n') ?? [];
  const wordsOf = (instruction: string) =>
    lines.filter((line) => line.startsWith(`${instruction} `)).map((line) => line.split(' ').slice(1));
  const textOf = (instruction: string) => wordsOf(instruction).flat().join(' ');
  const mounts = wordsOf('COPY').flatMap((words) => {
    const target = words.at(-1) ?? '';
    const sources = words.slice(0, -1).filter((word) => !word.startsWith('--'));
    const placeOf = (source: string) => resolve(textOf('WORKDIR'), target, target.endsWith('/') ? basename(source) : '');
    return sources.map((source) => [placeOf(source), join(repository, source.replace(/^\/src\//, ''))] as const);
  });
  return {
    mounts: Object.fromEntries(mounts),
    env: Object.fromEntries(wordsOf('ENV').flatMap((pairs) => pairs.map((pair) => pair.split('=') as [string, string]))),
    user: Number(textOf('USER')),
    entrypoint: JSON.parse(textOf('ENTRYPOINT')) as string[],
  };
}

export const image = readImage();

export class Container {
  /** Of all its runs. */
  log = '';
  private running: { readonly child: ChildProcess; readonly closed: Promise<unknown> } | undefined;

  constructor(
    readonly spec: ContainerSpec,
    readonly root: string,
    private readonly network: Attachment,
  ) {
    const { files = {}, volumes = [], user = image.user } = spec;
    const system = SYSTEM.filter((path) => existsSync(path)).map((path) => [path, path] as const);
    const mounts = [...system, ...Object.entries({ '/usr/local/bin/node': process.execPath, ...(spec.mounts ?? image.mounts) })];
    for (const [target, source] of mounts) {
      if (statSync(source).isDirectory()) mkdirSync(join(root, target), { recursive: true });
      else this.write(target, '');
    }
    this.write('/etc/fstab', mounts.map(([target, source]) => `${source} ${join(root, target)} none bind,ro\n`).join(''));
    this.write('/etc/nsswitch.conf', 'hosts: files\n');
    for (const [path, content] of Object.entries(files)) this.write(path, content);
    for (const path of volumes) {
      mkdirSync(join(root, path), { recursive: true });
      chownSync(join(root, path), user, user);
    }
  }

  get ip(): string {
    return this.network.host;
  }

  write(path: string, content: string): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), content);
  }

  start(): void {
    const child = spawn(...this.invocation(this.spec.command));
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text: string) => (this.log += text));
    this.running = { child, closed: once(child, 'close') };
  }

  /** As `docker exec`. @returns the output; rejects unless the exit code is 0 */
  async exec(...command: readonly string[]): Promise<string> {
    return (await promisify(execFile)(...this.invocation(command))).stdout;
  }

  /** Copies a folder with its owners to the same path of another container, in place of a shared volume. */
  async share(path: string, other: Container): Promise<void> {
    await promisify(execFile)('cp', ['-aT', join(this.root, path), join(other.root, path)]);
  }

  /** Kills it and empties its volumes. */
  async lose(): Promise<void> {
    await this.end('SIGKILL');
    for (const path of this.spec.volumes ?? []) await promisify(execFile)('find', [join(this.root, path), '-mindepth', '1', '-delete']);
  }

  /** @returns the exit code */
  async end(signal: NodeJS.Signals): Promise<number | null | undefined> {
    this.running?.child.kill(signal);
    await this.running?.closed;
    return this.running?.child.exitCode;
  }

  /** Waits for a state of this container. The error has the end of its log. */
  until<T>(what: string, ask: () => Promise<T>, isExpected: (answer: T) => boolean = () => true): Promise<T> {
    return eventually(what, ask, isExpected, { pauseMs: 200, timeoutMs: 60_000 }).catch((cause: unknown) => {
      throw new Error(`${this.spec.hostName}: ${messageOf(cause)}\n${this.log.slice(-4000)}`, { cause });
    });
  }

  private invocation(command: readonly string[]) {
    const { user = image.user, env } = this.spec;
    const enter = ['sh', join(import.meta.dirname, 'enter.sh'), this.root, String(user)];
    const args = ['--mount', ...this.network.launcher, ...enter, ...command];
    return ['unshare', args, { env: { PATH, ...image.env, ...env } }] as const;
  }
}

/** Containers in one network, which has no way out. */
export class Containers {
  private readonly all: Container[] = [];
  private readonly home = temporaryFolder('rocketmq-containers');
  private readonly wiring = new NamespaceWiring();

  /** The address of the test process in that network. */
  hostIp(): Promise<string> {
    return this.wiring.ownAddress();
  }

  /** Does not start it. */
  async add(spec: ContainerSpec): Promise<Container> {
    const container = new Container(spec, join(this.home.folder, spec.hostName), await this.wiring.attach());
    this.all.push(container);
    const hosts = this.all.map((one) => `${one.ip} ${one.spec.hostName}\n`).join('');
    for (const one of this.all) one.write('/etc/hosts', hosts);
    return container;
  }

  async remove(): Promise<void> {
    await Promise.all(this.all.map((one) => one.end('SIGKILL')));
    await this.wiring.close();
    this.home.remove();
  }
}
