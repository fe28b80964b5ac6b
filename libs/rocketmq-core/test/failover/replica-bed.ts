import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { STORE_SIZES } from '../../../../tools/capture-release/observe.mjs';
import { Broker, Replica, type BrokerOptions, type BrokerConfig } from '../../src/broker/index.js';
import { NameServer, type NamesrvConfig } from '../../src/namesrv/index.js';
import { systemNetwork } from '../../src/remoting/index.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { disposableStore } from '../../testing/store-fixtures.js';
import { type Login, SET, SetWatch, until } from './set-watch.js';

interface Addresses {
  readonly namesrvAddr: string;
  readonly controllerAddr: string;
}

/** Replicas in this process. Each name has a store and a port, which it keeps over restarts. */
export class ReplicaBed {
  private readonly ports = new Map<string, number>();
  private readonly brokers: (Broker | Replica)[] = [];

  private constructor(
    private readonly folder: string,
    readonly addresses: Addresses,
    readonly watch: SetWatch,
    readonly nameServer: NameServer | undefined,
  ) {}

  /** @param external default: one name server of ours with a controller */
  static async start(external?: Addresses, secured?: { config: Partial<NamesrvConfig>; login: Login }): Promise<ReplicaBed> {
    const folder = mkdtempSync(join(tmpdir(), 'rocketmq-replicas-'));
    if (external !== undefined) return new ReplicaBed(folder, external, await SetWatch.start(external), undefined);
    const controllerAddr = `127.0.0.1:${await freeListenPort()}`;
    const controller = { controllerDLegerPeers: `n0-${controllerAddr}`, controllerDLegerSelfId: 'n0', controllerStorePath: folder };
    const nameServer = new NameServer({ config: { listenPort: 0, enableControllerInNamesrv: true, ...controller, ...secured?.config } });
    await nameServer.start();
    const addresses = { namesrvAddr: nameServer.address, controllerAddr };
    return new ReplicaBed(folder, addresses, await SetWatch.start(addresses, secured?.login), nameServer);
  }

  store(name: string): string {
    return join(this.folder, name);
  }

  async replica(name: string, config: Partial<BrokerConfig> = {}, network = systemNetwork, more: BrokerOptions = {}): Promise<Replica> {
    return this.run(new Replica({ ...more, config: await this.configOf(name, config), network }));
  }

  /** A broker without controller mode. */
  async single(name: string, config: Partial<BrokerConfig>, more: BrokerOptions = {}): Promise<Broker> {
    return this.run(new Broker({ ...more, config: await this.configOf(name, config) }));
  }

  /** Resolves when the controller has saved the end of the log of `master` in this field of its set. */
  async saved(field: 'confirmOffset' | 'loneEnd', master: Replica): Promise<void> {
    const { maxOffset } = await this.watch.client.admin().replication.epochs(master.address);
    const state = () => readFileSync(join(this.folder, 'n0.state'), 'utf8');
    await until(`the controller has saved ${field}`, state, (text) => new RegExp(`"${field}":${maxOffset}\\b`).test(text));
  }

  async stop(): Promise<void> {
    await this.watch.stop();
    await Promise.all(this.brokers.map((broker) => broker.stop(200)));
    await this.nameServer?.stop(200);
    rmSync(this.folder, { recursive: true, force: true });
  }

  private async configOf(name: string, config: Partial<BrokerConfig>): Promise<Partial<BrokerConfig>> {
    const listenPort = this.ports.get(name) ?? (await freeListenPort());
    this.ports.set(name, listenPort);
    const place = { brokerName: SET.brokerName, listenPort, storePathRootDir: this.store(name), fileReservedTime: 1_000_000 };
    return { ...disposableStore, ...STORE_SIZES, ...this.addresses, ...place, ...config };
  }

  private async run<B extends Broker | Replica>(broker: B): Promise<B> {
    this.brokers.push(broker);
    await broker.start();
    return broker;
  }
}
