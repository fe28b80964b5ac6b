import { defaultsOf } from '../../src/base/index.js';
import { decodeRecords } from '../../src/protocol/index.js';
import { tlsSettings, type ByteStream } from '../../src/remoting/index.js';
import {
  EpochFile,
  HaFollower,
  HaMaster,
  type HaConfig,
  type HaFollowerOptions,
  type HaMasterOptions,
} from '../../src/replication/index.js';
import type { Logger } from '../../src/runtime/index.js';
import type { AppendOutcome, MessageDraft, MessageStore, StoreConfig, StoreRole } from '../../src/store/index.js';
import { MemoryFileSystem, type CrashPolicy } from '../../testing/memory-file-system.js';
import { MemoryNetwork } from '../../testing/memory-network.js';
import { Scheduler, SimulatedProcess } from '../../testing/scheduler.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { storeFindings } from '../../testing/store-findings.js';
import { makeStore, messageDraft } from '../../testing/store-fixtures.js';

const HA_PORT = 10912;
const EPOCH_PATH = '/store/epochFileCheckpoint';

export const haConfig = (changes: Partial<HaConfig> = {}): HaConfig => ({
  ...defaultsOf(tlsSettings),
  bindAddress: '127.0.0.1',
  haAllowedAddresses: '',
  haTlsEnable: false,
  haSendHeartbeatInterval: 5000,
  haHousekeepingInterval: 20_000,
  haTransferBatchSize: 700,
  haFlowControlEnable: false,
  maxHaTransferByteInSecond: 0,
  haMaxGapNotInSync: 1 << 28,
  inSyncReplicas: 2,
  syncFromLastFile: false,
  asyncLearner: false,
  ...changes,
});

/** Seven of these messages fill a segment. */
export const names = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, i) => `${prefix}${i}`);
const BODY_SIZE = 450;

type Settings = Partial<HaConfig & StoreConfig>;

/** Stores with their HA links, without brokers, in simulated time. */
export class LinkBed {
  readonly scheduler = new Scheduler();
  readonly random = new SeededRandom(1);
  readonly network = new MemoryNetwork(this.scheduler, this.random);
  private count = 0;

  node(settings: Settings = {}): StoreNode {
    this.count += 1;
    return new StoreNode(this, this.count, settings);
  }

  async run(ms = 500): Promise<void> {
    await this.scheduler.advance(ms);
  }

  /** Connects a peer that the test plays. */
  async dial({ host }: StoreNode, from = '10.0.0.99'): Promise<RawPeer> {
    const clock = new SimulatedProcess(this.scheduler);
    const options = { timeoutMs: 1000, clock, signal: new AbortController().signal, tls: undefined };
    return new RawPeer(this, await this.scheduler.until(this.network.attach(from, clock).dial({ host, port: HA_PORT }, options)));
  }

  /** A master that the test plays. @returns its address, and a function that waits for its next connection */
  async listen(): Promise<{ host: string; accept: () => Promise<RawPeer> }> {
    const host = '10.0.0.98';
    const clock = new SimulatedProcess(this.scheduler);
    const peers: RawPeer[] = [];
    const onStream = (stream: ByteStream) => peers.push(new RawPeer(this, stream));
    await this.network.attach(host, clock).listen({ host, port: HA_PORT }, { onStream, onError: () => undefined, clock, tls: undefined });
    const accept = async () => {
      await this.scheduler.advance(5000, () => peers.length > 0);
      const peer = peers.shift();
      if (peer === undefined) throw new Error('no slave has connected');
      return peer;
    };
    return { host, accept };
  }
}

class RawPeer {
  isClosed = false;
  private readonly received: Buffer[] = [];

  constructor(
    private readonly bed: LinkBed,
    readonly stream: ByteStream,
  ) {
    stream.attach({ data: (chunk) => this.received.push(chunk), drained: () => undefined, closed: () => (this.isClosed = true) });
  }

  /** Sends bytes. @returns what has arrived up to a moment later. Both are hexadecimal */
  async exchange(hex = ''): Promise<string> {
    if (hex !== '') this.stream.write([Buffer.from(hex.replaceAll(' ', ''), 'hex')]);
    await this.bed.run(40);
    return Buffer.concat(this.received.splice(0)).toString('hex');
  }
}

export class StoreNode {
  readonly host: string;
  readonly logs: string[] = [];
  files = new MemoryFileSystem();
  process!: SimulatedProcess;
  store!: MessageStore;
  epochs!: EpochFile;
  master: HaMaster | undefined;
  follower: HaFollower | undefined;
  private isOpen = false;
  private readonly logger: Logger = { log: (level, message, fields) => this.logs.push(`${level} ${message} ${JSON.stringify(fields)}`) };

  constructor(
    private readonly bed: LinkBed,
    readonly id: number,
    private readonly settings: Settings,
  ) {
    this.host = `10.0.0.${id}`;
  }

  async open(role?: StoreRole): Promise<this> {
    await this.stop();
    const { files, logger, bed } = this;
    const clock = (this.process = new SimulatedProcess(bed.scheduler));
    files.latency = () => new Promise((resolve) => clock.nextTurn(resolve));
    this.store = makeStore(files, this.settings, { clock, logger, replication: role && { role, config: { slaveTimeout: 3000 } } });
    this.epochs = new EpochFile(files, EPOCH_PATH);
    this.epochs.load();
    await bed.scheduler.until(this.store.open());
    this.isOpen = true;
    return this;
  }

  private get ports() {
    const { store, process: clock, files, logger } = this;
    return { store, clock, files, logger, config: haConfig(this.settings), network: this.bed.network.attach(this.host, clock) };
  }

  async lead(role?: 'sync-master'): Promise<this> {
    await this.open(role);
    this.master = new HaMaster(this.ports);
    await this.master.start(HA_PORT);
    return this;
  }

  /** The master confirms alone, until the test calls `store.confirm`. */
  async leadEpoch(epoch: number, more: Partial<HaMasterOptions> = {}): Promise<this> {
    await this.open('elected-master');
    await this.bed.scheduler.until(this.epochs.begin(epoch, this.store));
    this.store.confirm(Infinity);
    this.master = new HaMaster({ ...this.ports, epochs: this.epochs, ...more });
    await this.master.start(HA_PORT);
    return this;
  }

  /** @param epoch selects the auto-switch wire */
  async follow({ host }: { host: string }, epoch?: number, more: Partial<HaFollowerOptions> = {}): Promise<this> {
    await this.open(epoch === undefined ? 'slave' : 'elected-slave');
    const autoSwitch = epoch === undefined ? undefined : { epochs: this.epochs, brokerId: this.id };
    this.follower = new HaFollower({ ...this.ports, autoSwitch, ...more });
    this.follower.follow(`${host}:${HA_PORT}`, epoch);
    return this;
  }

  async stop(): Promise<void> {
    if (this.isOpen)
      await this.bed.scheduler.until(Promise.all([this.master?.stop(), this.follower?.stop()]).then(() => this.store.close()));
    this.forget();
  }

  crash(policy: CrashPolicy): void {
    this.bed.network.kill(this.host, this.process);
    this.files = this.files.crash(policy, this.bed.random);
    this.forget();
  }

  private forget(): void {
    this.isOpen = false;
    this.master = this.follower = undefined;
  }

  /** @returns a list that gets the outcomes as they come */
  async send(bodies: readonly string[], changes: Partial<MessageDraft> = {}): Promise<AppendOutcome['kind'][]> {
    const kinds: AppendOutcome['kind'][] = [];
    for (const body of bodies)
      this.store.appendThen(messageDraft({ body: Buffer.from(body.padEnd(BODY_SIZE)), ...changes }), ({ kind }) => kinds.push(kind));
    await this.bed.run();
    return kinds;
  }

  /** What a consumer can read. */
  async bodies(queueId = 0, topic = 'TopicTest'): Promise<string[]> {
    const request = { topic, queueId, queueOffset: this.store.minQueueOffset(topic, queueId), maxMessages: 1000, isInternal: true };
    const { records } = await this.bed.scheduler.until(Promise.resolve(this.store.get(request)));
    return decodeRecords(Buffer.concat(records)).map(({ body }) => body.toString().trimEnd());
  }

  /** Hexadecimal. */
  async log(from = this.store.minPhysicalOffset, to = this.store.maxPhysicalOffset): Promise<string> {
    return (await this.bed.scheduler.until(Promise.resolve(this.store.readLog(from, to)))).toString('hex');
  }

  /** Removes the oldest segments, as retention does. */
  async expire(count: number): Promise<void> {
    await this.stop();
    for (const name of this.files.listSync('/store/commitlog').slice(0, count)) this.files.removeSync(`/store/commitlog/${name}`);
  }

  get segmentsAside(): string[] {
    const folders = this.files.listSync('/store/commitlog').filter((name) => name.startsWith('aside-'));
    return folders.flatMap((name) => this.files.listSync(`/store/commitlog/${name}`));
  }

  /** Stops the store and verifies its files. */
  async findings(): Promise<string[]> {
    await this.stop();
    return storeFindings('/store', this.files, { slotCount: 16, entryCount: 32 });
  }
}

export const int32 = (value: number): string => value.toString(16).padStart(8, '0');
export const int64 = (value: number): string => value.toString(16).padStart(16, '0');
