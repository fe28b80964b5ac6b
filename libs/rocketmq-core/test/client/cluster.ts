import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Broker, type BrokerConfig } from '../../src/broker/index.js';
import { ClientInstance, type ClientOptions } from '../../src/client/index.js';
import { NameServer, type NameServerOptions, type NamesrvConfig } from '../../src/namesrv/index.js';
import { silentLogger } from '../../src/runtime/index.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { disposableStore } from '../../testing/store-fixtures.js';

const SEGMENT_SIZE = 4 * 1024 * 1024;

/** A name server, brokers and clients in this process; `stop` ends all of them. */
export class Cluster {
  private readonly clients: ClientInstance[] = [];
  private readonly brokers = new Map<string, Broker>();
  private readonly folder = mkdtempSync(join(tmpdir(), 'rocketmq-client-'));

  private constructor(public nameServer: NameServer) {}

  static async start(
    brokerNames: readonly string[] = ['broker-a'],
    config: Partial<BrokerConfig> = {},
    namesrv: Partial<NamesrvConfig> = {},
  ): Promise<Cluster> {
    const nameServer = new NameServer({ config: { listenPort: 0, ...namesrv } });
    await nameServer.start();
    const cluster = new Cluster(nameServer);
    for (const brokerName of brokerNames) await cluster.startBroker({ brokerName, ...config });
    return cluster;
  }

  /** A broker that returns on its port also needs the VIP port below it, which an outgoing connection may hold if the system has chosen the port. */
  static async withFixedPort(brokerName = 'broker-a', config: Partial<BrokerConfig> = {}): Promise<Cluster> {
    return Cluster.start([brokerName], { listenPort: await freeListenPort(), ...config });
  }

  get namesrvAddr(): string {
    return this.nameServer.address;
  }

  broker(name = 'broker-a'): Broker {
    const broker = this.brokers.get(name);
    if (broker === undefined) throw new Error(`no broker is called ${name}`);
    return broker;
  }

  async startBroker(config: Partial<BrokerConfig> & { brokerName: string }): Promise<Broker> {
    const broker = new Broker({
      config: {
        listenPort: 0,
        namesrvAddr: this.namesrvAddr,
        storePathRootDir: join(this.folder, config.brokerName),
        ...disposableStore,
        mappedFileSizeCommitLog: SEGMENT_SIZE,
        ...config,
      },
    });
    await broker.start();
    this.brokers.set(config.brokerName, broker);
    return broker;
  }

  /** Replaces the name server by a new one on the same port. */
  async restartNameServer(options: NameServerOptions = {}): Promise<void> {
    const listenPort = this.nameServer.port;
    await this.nameServer.stop(1000);
    this.nameServer = new NameServer({ ...options, config: { ...options.config, listenPort } });
    await this.nameServer.start();
  }

  async stopBroker(name = 'broker-a'): Promise<void> {
    await this.broker(name).stop(1000);
    this.brokers.delete(name);
  }

  async client(options: Partial<ClientOptions> = {}): Promise<ClientInstance> {
    const client = new ClientInstance({ logger: silentLogger, namesrvAddr: this.namesrvAddr, ...options });
    this.clients.push(client);
    await client.start();
    return client;
  }

  async stop(): Promise<void> {
    await Promise.all(this.clients.map((client) => client.shutdown(1000)));
    await Promise.all([...this.brokers.values()].map((broker) => broker.stop(1000)));
    await this.nameServer.stop(1000);
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Collects received messages, and resolves when there are enough. */
export class Inbox<T> {
  readonly items: T[] = [];
  private waiting: { readonly count: number; readonly resolve: () => void }[] = [];

  add(item: T): void {
    this.items.push(item);
    const ready = this.waiting.filter(({ count }) => this.items.length >= count);
    this.waiting = this.waiting.filter(({ count }) => this.items.length < count);
    for (const { resolve } of ready) resolve();
  }

  async until(count: number): Promise<readonly T[]> {
    if (this.items.length < count) await new Promise<void>((resolve) => this.waiting.push({ count, resolve }));
    return this.items;
  }
}
