import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BrokerConfig } from 'rocketmq-core/broker';
import type { NamesrvConfig } from 'rocketmq-core/namesrv';
import { RegisterBroker } from 'rocketmq-core/internal/protocol';
import { eventually, FakeClock } from 'rocketmq-core/internal/testing';
import { TestClient } from '../../../../libs/rocketmq-core/test/broker/broker-fixture.js';
import { Cluster } from '../../../../libs/rocketmq-core/test/client/cluster.js';
import { type ConsoleOptions, type RunningConsole, startConsole, type StartOptions } from '../../src/index.js';
import { ApiClient } from './api-client.js';

export const root = { username: 'root', password: 'secret-of-root' };
export const withLogin = { authenticationEnabled: true, authorizationEnabled: true, initAuthenticationUser: JSON.stringify(root) };

/** A cluster and its consoles. Only the consoles run on the fake clock. Each file of their page contains its name. */
export class ConsoleFixture {
  readonly clock = new FakeClock();
  readonly logs: string[] = [];
  private readonly consoles: RunningConsole[] = [];
  private readonly peers: { close(): unknown }[] = [];
  private readonly folder = mkdtempSync(join(tmpdir(), 'rocketmq-console-'));

  private constructor(readonly cluster: Cluster) {
    mkdirSync(join(this.folder, 'web', 'assets'), { recursive: true });
    for (const name of ['index.html', 'assets/a.js', 'assets/a.js.br', 'assets/a.js.gz', '../outside.txt'])
      writeFileSync(join(this.folder, 'web', name), name);
  }

  static async start(brokers?: string[], config?: Partial<BrokerConfig>, namesrv?: Partial<NamesrvConfig>): Promise<ConsoleFixture> {
    return new ConsoleFixture(await Cluster.start(brokers, config, namesrv));
  }

  get options(): ConsoleOptions {
    const logger = { log: (...line: unknown[]) => this.logs.push(JSON.stringify(line)) };
    return { connection: { namesrvAddr: this.cluster.namesrvAddr }, clock: this.clock, webRoot: join(this.folder, 'web'), logger };
  }

  async open(options: Partial<StartOptions> = {}): Promise<ApiClient> {
    const running = await startConsole({ ...this.options, port: 0, ...options });
    this.consoles.push(running);
    return new ApiClient(running.url);
  }

  /** Registers a server that closes every connection. */
  async registerBrokenBroker(brokerName: string, topicName: string): Promise<void> {
    const server = createServer((socket) => socket.destroy());
    const registrar = new TestClient(() => this.cluster.namesrvAddr, brokerName);
    this.peers.push(server, registrar);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const brokerAddr = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    // A name server takes a table with one topic for an update.
    const topicConfigTable = { [topicName]: { topicName }, [brokerName]: { topicName: brokerName } };
    const body = Buffer.from(JSON.stringify({ topicConfigSerializeWrapper: { topicConfigTable } }));
    await registrar.call(
      RegisterBroker,
      { brokerName, brokerAddr, haServerAddr: '', clusterName: 'DefaultCluster', brokerId: 0 },
      { body },
    );
  }

  /** Moves the time of the consoles, which ends their caches, until the answer is the expected one. */
  until<T>(ask: () => Promise<T>, isExpected: (answer: T) => boolean): Promise<T> {
    return eventually('the answer of the console', () => this.clock.advance(5000).then(ask), isExpected, { pauseMs: 200 });
  }

  async closeConsoles(): Promise<void> {
    await Promise.all(this.consoles.map((running) => running.close()));
  }

  async stop(): Promise<void> {
    await this.closeConsoles();
    await Promise.all(this.peers.map((peer) => peer.close()));
    await this.cluster.stop();
    rmSync(this.folder, { recursive: true });
  }
}
