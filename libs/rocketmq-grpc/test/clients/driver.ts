import { delimiter, join } from 'node:path';
import type { Credentials } from 'rocketmq-core/client';
import { apacheClassPath } from '../../../rocketmq-core/test/kit/java-artifacts.js';
import { Program, quickJvm } from '../kit/programs.js';
import { RawClient } from '../kit/raw-client.js';

/** Filled by tools/peers/published-clients.mjs. */
const installed = join(import.meta.dirname, '../../../../.cache/clients');
export const python = (script: string) => [join(installed, 'python/bin/python'), join(import.meta.dirname, 'python/loopback.py'), script];

const java = (version: string) => (home: string) => {
  const classPath = [join(installed, 'java'), apacheClassPath('client-java', version)].join(delimiter);
  return ['java', ...quickJvm(home), '-Dfile.encoding=UTF-8', '-cp', classPath, 'Driver'];
};

export type Kind = 'NORMAL' | 'FIFO' | 'DELAY' | 'TRANSACTION' | 'PRIORITY';

export interface PublishedClient {
  readonly name: string;
  readonly command: (home: string) => string[];
  readonly isRemoting?: boolean;
  readonly lacks?: Kind;
}

export const clients: readonly PublishedClient[] = [
  { name: 'rocketmq-client-go', command: () => [join(installed, 'go-driver'), 'remoting'], isRemoting: true, lacks: 'PRIORITY' },
  { name: 'go-sdk', command: () => [join(installed, 'go-driver'), 'sdk'] },
  { name: 'python-sdk', command: () => python(join(import.meta.dirname, 'python/driver.py')) },
  { name: 'old-java-sdk', command: java('5.0.4'), lacks: 'PRIORITY' },
  { name: 'java-sdk', command: java('5.2.2') },
];

/** The first connection loads the gateway and makes its certificate. On a busy machine that takes more than the 5 s that the Go SDK waits. */
export async function warmUp(grpcEndpoint: string): Promise<void> {
  const client = new RawClient(`https://${grpcEndpoint}`, {}, { rejectUnauthorized: false });
  await client.call('Heartbeat', {});
  await client.close();
}

/** A process with a published client. It reads one command from each line, and answers with `result ok` or `result <error>`. */
export class Driver extends Program {
  private commandCount = 0;

  constructor(client: PublishedClient, address: string, { accessKey, secretKey }: Credentials, home: string) {
    const [program = '', ...args] = client.command(home);
    super(program, [...args, address, accessKey, secretKey], { HOME: home, LANG: 'C.UTF-8', ROCKETMQ_GO_LOG_LEVEL: 'error' });
  }

  /** With the tag `A`, the key `key` and the colour `红`. The bodies `commit` and `rollback` end a transaction; any other waits for its check. */
  async send(topic: string, kind: Kind, ...bodies: string[]): Promise<void> {
    for (const body of bodies) await this.run('send', topic, kind, body);
  }

  /** Starts a push consumer in the group with the name of the topic. It fails for the bodies `fail-once` and `fail-always`. */
  consume(topic: string, mode: 'TAG' | 'SQL' | 'FIFO' = 'TAG', expression = '*'): Promise<void> {
    return this.run('consume', topic, mode, expression);
  }

  /** Shuts the newest consumer down. */
  leave(): Promise<void> {
    return this.run('leave');
  }

  /** Waits for that many deliveries, each as `body tag keys colour`. */
  async received(topic: string, count: number): Promise<string[]> {
    await this.until(() => this.after(topic).length >= count);
    return this.after(topic);
  }

  private async run(...words: string[]): Promise<void> {
    const at = this.commandCount++;
    this.child.stdin.write(`${words.join(' ')}\n`);
    const result = (await this.received('result', at + 1))[at];
    if (result !== 'ok') throw new Error(`${words.join(' ')}: ${result}`);
  }
}
