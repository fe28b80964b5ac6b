import { join } from 'node:path';
import type { BrokerConfig } from '../../src/broker/index.js';
import type { TlsSettings } from '../../src/remoting/index.js';
import { disposableStore } from '../../testing/store-fixtures.js';
import { MortalProcess } from '../faults/mortal-process.js';
import { RelayWiring } from './relay-wiring.js';
import { SET } from './set-watch.js';
import type { Attachment, Ports, Wiring } from './wiring.js';

export interface MachinesOptions {
  /** Folder of the compiled core. */
  readonly compiled: string;
  /** One for each machine. */
  readonly folders: readonly string[];
  readonly settings?: Partial<BrokerConfig>;
  /** Applies to name servers, controllers and brokers. */
  readonly tls?: Partial<TlsSettings>;
  /** Default: relays on loopback. It is closed with the machines. */
  readonly wiring?: Wiring;
}

const LOG_LINES_MAX = 300;
const addressOf = ({ host, ports }: Attachment, kind: keyof Ports) => `${host}:${ports[kind]}`;

/** Small files and short waits for messages. The times of the fail-over keep their defaults. */
const brokerSettings: Partial<BrokerConfig> = {
  brokerName: SET.brokerName,
  ...disposableStore,
  mappedFileSizeCommitLog: 1024 * 1024,
  maxMessageSize: 64 * 1024,
  mappedFileSizeConsumeQueue: 20 * 1000,
  mappedFileSizeTimerLog: 52 * 10_000,
  maxHashSlotNum: 1000,
  maxIndexNum: 100_000,
  messageDelayLevel: Array.from({ length: 18 }, () => '1s').join(' '),
  transactionCheckMax: 10_000,
  transactionTimeOut: 1000,
  transactionCheckInterval: 500,
};

/** One process with name server, controller and replica. */
export class Machine {
  /** Raise it after a power cut. */
  boots = 0;
  /** Folder of another compiled core for its next start. */
  compiled: string | undefined;
  private process: MortalProcess | undefined;

  constructor(
    readonly name: string,
    readonly folder: string,
    readonly network: Attachment,
    private readonly spawn: (machine: Machine) => MortalProcess,
  ) {}

  get address(): string {
    return addressOf(this.network, 'broker');
  }

  get store(): string {
    return join(this.folder, 'store');
  }

  async start(): Promise<void> {
    this.process = this.spawn(this);
    if ((await this.process.ready()) === undefined) throw new Error(`${this.name} did not start: ${this.process.complaints}`);
  }

  signal(name: NodeJS.Signals): void {
    this.process?.signal(name);
  }

  async end(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.signal(signal);
    await this.process?.died;
  }
}

/** A whole cluster. */
export class Machines {
  readonly all: Machine[] = [];
  /** The last lines of all logs. */
  readonly log: string[] = [];
  private readonly wiring: Wiring;

  constructor(private readonly options: MachinesOptions) {
    this.wiring = options.wiring ?? new RelayWiring();
  }

  get addresses() {
    const listOf = (kind: keyof Ports) => this.all.map(({ network }) => addressOf(network, kind)).join(';');
    return { namesrvAddr: listOf('nameServer'), controllerAddr: listOf('controller') };
  }

  async start(): Promise<void> {
    for (const [index, folder] of this.options.folders.entries()) {
      this.all.push(new Machine(`n${index}`, folder, await this.wiring.attach(), (machine) => this.spawn(machine)));
    }
    await Promise.all(this.all.map((machine) => machine.start()));
  }

  async stop(): Promise<void> {
    await Promise.all(this.all.map((machine) => machine.end()));
    await this.wiring.close();
  }

  note(line: string): void {
    if (this.log.push(`${new Date().toISOString().slice(14, 23)} ${line}`) > LOG_LINES_MAX) this.log.shift();
  }

  private spawn({ name, folder, store, network, boots, compiled = this.options.compiled }: Machine): MortalProcess {
    const { host, ports, launcher, relayPorts: relays } = network;
    const binding = { bindAddress: host, allowAnonymous: true, ...this.options.tls };
    const nameServer = {
      ...binding,
      listenPort: ports.nameServer,
      enableControllerInNamesrv: true,
      controllerDLegerPeers: this.all.map((one) => `${one.name}-${addressOf(one.network, 'controller')}`).join(';'),
      controllerDLegerSelfId: name,
      controllerStorePath: join(folder, 'controller'),
    };
    const haAllowedAddresses = this.all.map((one) => one.network.host).join();
    const place = { ...binding, brokerIP1: host, haAllowedAddresses, listenPort: ports.broker, storePathRootDir: store };
    const broker = { ...brokerSettings, ...this.addresses, ...place, ...this.options.settings };
    const argument = { folder: compiled, nameServer, broker, bootId: String(boots), relays };
    const child = new MortalProcess('machine-child.mjs', argument, (line) => this.note(`${name} ${line}`), launcher);
    void child.died.then((cause) => this.note(`${name} ended with ${cause} ${child.complaints}`));
    return child;
  }
}
