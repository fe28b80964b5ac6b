import { Broker, type BrokerConfig } from '../../src/broker/index.js';
import { type AdminClient, ClientInstance, type PushConsumer, type PushConsumerOptions } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import type { Network } from '../../src/remoting/index.js';
import { type Logger, silentLogger, sleep, type Timer } from '../../src/runtime/index.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import { calmNetwork, MemoryNetwork } from '../../testing/memory-network.js';
import { Scheduler, SimulatedProcess } from '../../testing/scheduler.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { disposableStore } from '../../testing/store-fixtures.js';

const TOPIC = 'orders';
const GROUP = 'billing';
const HOST = '10.0.0.1';
const OTHER_HOST = '10.0.0.2';
const REMOTE_HOST = '10.0.0.3';
export const BROKER = `${HOST}:10911`;
const NAMESRV = `${HOST}:9876`;
/** Between a remote client and the servers. */
export const ROUND_TRIP_MS = 2;
const LEVELS = '10s';
const POLL_MIN_MS = 2000;

/** Lets the loops of a server poll rarely, because idle runs would take most of the time of a test. Work wakes a loop in any case. */
class IdleServer extends SimulatedProcess {
  override after(delayMs: number, callback: () => void): Timer {
    return super.after(delayMs > 0 ? Math.max(delayMs, POLL_MIN_MS) : 0, callback);
  }
}

/** A process with one client. */
export interface Service {
  readonly client: ClientInstance;
  readonly clock: SimulatedProcess;
  /** Never resolves once the process is dead. */
  readonly wait: (ms: number) => Promise<void>;
  readonly kill: () => void;
  /** Breaks the connection to the first broker. */
  readonly disconnect: () => void;
  readonly consume: (options: Partial<PushConsumerOptions>) => Promise<PushConsumer>;
}

/** A name server, a broker and clients in simulated time, for scenes that last hours or kill many processes. */
export class SimulatedCluster {
  readonly scheduler = new Scheduler();
  private readonly random = new SeededRandom(1);
  private readonly network = new MemoryNetwork(this.scheduler, this.random);
  private readonly services: Service[] = [];
  private readonly operator = this.service();

  private constructor(private readonly config: Partial<BrokerConfig>) {}

  /** @param config further settings of every broker */
  static async start(queueCount: number, config: Partial<BrokerConfig> = {}): Promise<SimulatedCluster> {
    const cluster = new SimulatedCluster(config);
    await cluster.scheduler.until(cluster.boot(queueCount));
    return cluster;
  }

  service(logger: Logger = silentLogger): Service {
    const runtime = this.runtime();
    const { clock } = runtime;
    const client = new ClientInstance({ ...runtime, logger, namesrvAddr: NAMESRV, clientIP: HOST });
    const service: Service = {
      client,
      clock,
      wait: (ms) => sleep(clock, ms),
      disconnect: () => client['remoting'].disconnect(BROKER, 'the connection was reset'),
      kill: () => {
        this.network.kill(HOST, clock);
        // The signal listeners of a simulated process belong to the real one.
        const { stopSignals } = client['sharedParts'];
        stopSignals['observers'].clear();
        stopSignals['stopIfUnused']();
      },
      consume: async (options) => {
        await client.start();
        const consumer = client.pushConsumer({
          group: GROUP,
          subscriptions: new Map([[TOPIC, '*']]),
          consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
          messageDelayLevel: LEVELS,
          lockIntervalMs: 2000,
          lockMaxLiveTimeMs: 3000,
          rebalanceIntervalMs: 2000,
          ...options,
        });
        await consumer.start();
        return consumer;
      },
    };
    this.services.push(service);
    return service;
  }

  /**
   * The options of a client on a machine of its own, whose round trips all take ROUND_TRIP_MS.
   * @param sent receives the code of each request that the client writes
   */
  remote(sent: (code: number) => void) {
    this.network.conditions = { ...calmNetwork, latencyMaxMs: ROUND_TRIP_MS / 2 };
    const { network, ...runtime } = this.runtime(undefined, REMOTE_HOST);
    const dial: Network['dial'] = async (...target) => {
      const stream = await network.dial(...target);
      const write = stream.write.bind(stream);
      stream.write = (buffers, written) => {
        const text = Buffer.concat(buffers).toString('latin1');
        for (const [, code] of text.matchAll(/\{"code":([1-9]\d*)/g)) sent(Number(code));
        write(buffers, written);
      };
      return stream;
    };
    return { namesrvAddr: NAMESRV, client: { ...runtime, clientIP: REMOTE_HOST, network: { ...network, dial } } };
  }

  /** @returns a function that lets the remote clients reach the servers again */
  cutOffRemote(): () => void {
    this.network.cut(REMOTE_HOST, HOST);
    return () => this.network.heal();
  }

  get admin(): AdminClient {
    return this.operator.client.admin();
  }

  /** Sends the numbers from `first` on. By default each is its own sharding key. */
  async send(count: number, { first = 0, keyOf = (id: number) => id } = {}): Promise<void> {
    const producer = this.operator.client.producer({ group: 'shop' });
    await this.scheduler.until(producer.start());
    const send = (id: number) => producer.send({ topic: TOPIC, body: String(id) }, { shardingKey: String(keyOf(id)) });
    // The first send fetches the route. The others then reach the broker in the order of the calls.
    await this.scheduler.until(send(first));
    await this.scheduler.until(Promise.all(Array.from({ length: count - 1 }, (_, at) => send(first + 1 + at))));
    await this.scheduler.until(producer.shutdown());
  }

  async deadLetters(): Promise<number[]> {
    const { letters } = await this.scheduler.until(this.operator.client.deadLetters().peek(GROUP));
    return letters.map(({ message }) => Number(message.body.toString()));
  }

  /** @returns the process of a second broker, which a test can pause */
  addBroker(queueCount: number): Promise<SimulatedProcess> {
    return this.scheduler.until(this.startBroker('broker-b', OTHER_HOST, queueCount));
  }

  /** Adds a broker that is in the route of the topic, but that no client can reach. */
  async addUnreachableBroker(): Promise<void> {
    await this.addBroker(1);
    this.network.cut(HOST, OTHER_HOST);
  }

  stop(): void {
    for (const service of this.services) service.kill();
  }

  private runtime(clock = new SimulatedProcess(this.scheduler), host = HOST) {
    const files = new MemoryFileSystem();
    files.latency = () => new Promise((resolve) => clock.after(0, resolve));
    return { clock, files, random: this.random, logger: silentLogger, network: this.network.attach(host, clock) };
  }

  private async boot(queueCount: number): Promise<void> {
    const open = { bindAddress: HOST, allowAnonymous: true };
    await new NameServer({ ...this.runtime(new IdleServer(this.scheduler)), config: { ...open, listenPort: 9876 } }).start();
    await this.operator.client.start();
    await this.startBroker('broker-a', HOST, queueCount);
  }

  private async startBroker(brokerName: string, host: string, queueCount: number): Promise<SimulatedProcess> {
    const config = {
      bindAddress: host,
      allowAnonymous: true,
      brokerName,
      namesrvAddr: NAMESRV,
      storePathRootDir: '/store',
      ...disposableStore,
      mappedFileSizeCommitLog: 64 * 1024,
      mappedFileSizeConsumeQueue: 20 * 1024,
      maxHashSlotNum: 16,
      maxIndexNum: 4096,
      timerWheelEnable: false,
      messageDelayLevel: LEVELS,
      rebalanceLockMaxLiveTime: 4000,
      scrubBytesPerSecond: 0,
      ...this.config,
    };
    const process = new IdleServer(this.scheduler);
    await new Broker({ ...this.runtime(process, host), config }).start();
    const { topics } = this.operator.client.admin();
    await topics.createOrUpdate({ topic: TOPIC, readQueueNums: queueCount, writeQueueNums: queueCount }, { brokerName });
    return process;
  }
}
