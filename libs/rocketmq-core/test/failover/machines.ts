import { join } from 'node:path';
import type { ReplicaConfig } from '../../src/broker/index.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { MortalProcess } from '../faults/mortal-process.js';
import { Relay } from './relay.js';
import { SET } from './set-watch.js';

export interface MachinesOptions {
  /** Folder of the compiled core. */
  readonly compiled: string;
  /** One for each machine. */
  readonly folders: readonly string[];
  readonly settings?: Partial<ReplicaConfig>;
}

type Ports = Readonly<Record<'broker' | 'nameServer' | 'controller', number>>;

const LOG_LINES_MAX = 300;
const addressOf = (port: number) => `127.0.0.1:${port}`;

/** Small files and short waits for messages. The times of the fail-over keep their defaults. */
const brokerSettings: Partial<ReplicaConfig> = {
  brokerName: SET.brokerName,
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
  /** To and from the other machines. Clients connect directly. */
  readonly relays: Relay[] = [];
  readonly relayPorts: Record<number, number> = {};
  /** Raise it after a power cut. */
  boots = 0;
  private process: MortalProcess | undefined;

  constructor(
    readonly name: string,
    readonly folder: string,
    readonly ports: Ports,
    private readonly spawn: (machine: Machine) => MortalProcess,
  ) {}

  get address(): string {
    return addressOf(this.ports.broker);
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

  constructor(private readonly options: MachinesOptions) {}

  get addresses() {
    const listOf = (kind: keyof Ports) => this.all.map(({ ports }) => addressOf(ports[kind])).join(';');
    return { namesrvAddr: listOf('nameServer'), controllerAddr: listOf('controller') };
  }

  async start(): Promise<void> {
    for (const [index, folder] of this.options.folders.entries()) {
      const ports = { broker: await freeListenPort(), nameServer: await freeListenPort(), controller: await freeListenPort() };
      this.all.push(new Machine(`n${index}`, folder, ports, (machine) => this.spawn(machine)));
    }
    for (const from of this.all) for (const to of this.all) if (from !== to) await link(from, to);
    await Promise.all(this.all.map((machine) => machine.start()));
  }

  async stop(): Promise<void> {
    await Promise.all(this.all.map((machine) => machine.end()));
    for (const relay of new Set(this.all.flatMap(({ relays }) => relays))) relay.close();
  }

  note(line: string): void {
    if (this.log.push(`${new Date().toISOString().slice(14, 23)} ${line}`) > LOG_LINES_MAX) this.log.shift();
  }

  private spawn({ name, folder, store, ports, boots, relayPorts: relays }: Machine): MortalProcess {
    const nameServer = {
      listenPort: ports.nameServer,
      enableControllerInNamesrv: true,
      controllerDLegerPeers: this.all.map((one) => `${one.name}-${addressOf(one.ports.controller)}`).join(';'),
      controllerDLegerSelfId: name,
      controllerStorePath: join(folder, 'controller'),
    };
    const broker = { ...brokerSettings, ...this.addresses, listenPort: ports.broker, storePathRootDir: store, ...this.options.settings };
    const argument = { folder: this.options.compiled, nameServer, broker, bootId: String(boots), relays };
    const child = new MortalProcess('machine-child.mjs', argument, (line) => this.note(`${name} ${line}`));
    void child.died.then((cause) => this.note(`${name} ended with ${cause} ${child.complaints}`));
    return child;
  }
}

async function link(from: Machine, to: Machine): Promise<void> {
  const relay = new Relay();
  from.relays.push(relay);
  to.relays.push(relay);
  const haPort = to.ports.broker + 1;
  for (const port of [...Object.values(to.ports), haPort]) from.relayPorts[port] = await relay.open(port);
}
