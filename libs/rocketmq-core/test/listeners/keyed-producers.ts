import { isOperationFailed } from '../../src/base/index.js';
import type { ClientInstance, Producer } from '../../src/client/index.js';
import { pick } from '../simulation/faults.js';
import type { Stage } from './events.js';
import { type BrokerSite, clientOf, runtimeOf, SingleBroker } from './servers.js';
import { keys } from './shop.js';

const TOPIC = 'parcels';
const LATECOMERS_MAX = 3;
const RETURN_MS = 20_000;

/** Producers of a topic on two brokers. One runs all the time, and others start while a broker is away. No key may ever change its queue. */
export class KeyedProducers {
  private readonly clients: ClientInstance[] = [];
  private readonly producers: Producer[] = [];
  private readonly queues = new Map<string, string>();
  private sites: readonly BrokerSite[] = [];
  private isRunning = true;

  constructor(private readonly stage: Stage) {}

  /** The topic has its own second broker, because the events add brokers and queues to the other topic, which moves keys on purpose. */
  async start(): Promise<void> {
    const { brokers, world, shop, when } = this.stage;
    this.sites = [...brokers, new SingleBroker('broker-parcels', '10.0.8.1', world)];
    await when(() => this.areAllReady);
    await shop.client.admin().topics.createOrUpdate({ topic: TOPIC, readQueueNums: 2, writeQueueNums: 2 });
    await this.sendAll(await this.addProducer());
    void this.sendSteadily();
    void this.startDuringAbsences();
  }

  /** Once the brokers are back, every producer must reach every queue again. */
  async finish(): Promise<void> {
    this.isRunning = false;
    for (const producer of this.producers)
      if ((await this.sendAll(producer, RETURN_MS)).includes(false))
        this.stage.world.fail('a key cannot be sent although its broker is back');
    for (const client of this.clients) await client.shutdown();
  }

  private get areAllReady(): boolean {
    return this.sites.every(({ isReady }) => isReady);
  }

  private async sendSteadily(): Promise<void> {
    const { random } = this.stage.world.network;
    while (this.isRunning) {
      void this.send(pick(random, this.producers), pick(random, keys));
      await this.stage.pause(random.below(2000));
    }
  }

  private async startDuringAbsences(): Promise<void> {
    const { when, pause, world } = this.stage;
    for (let count = 0; count < LATECOMERS_MAX; count += 1) {
      await when(() => !this.isRunning || !this.areAllReady);
      await pause(world.network.random.below(500));
      if (!this.isRunning) return;
      await this.sendAll(await this.addProducer());
      await when(() => this.areAllReady);
    }
  }

  private async addProducer(): Promise<Producer> {
    const host = `10.0.9.${this.clients.length + 1}`;
    const pollNameServerIntervalMs = this.clients.length === 0 ? 3000 : 30_000;
    const client = clientOf(runtimeOf(this.stage.world, host), host, { pollNameServerIntervalMs });
    this.clients.push(client);
    await client.start();
    const producer = client.producer({ group: 'parcels' });
    await producer.start();
    this.producers.push(producer);
    return producer;
  }

  private sendAll(producer: Producer, timeoutMs?: number): Promise<boolean[]> {
    return Promise.all(keys.map((key) => this.send(producer, key, timeoutMs)));
  }

  private async send(producer: Producer, shardingKey: string, timeoutMs = 3000): Promise<boolean> {
    const { note, fail } = this.stage.world;
    try {
      const { queue } = await producer.send({ topic: TOPIC, body: 'scanned' }, { shardingKey, timeoutMs });
      const now = `${queue.brokerName}:${queue.queueId}`;
      const before = this.queues.get(shardingKey) ?? now;
      if (before !== now) fail(`${shardingKey} has changed its queue from ${before} to ${now}`);
      this.queues.set(shardingKey, now);
      return true;
    } catch (error) {
      if (!isOperationFailed(error)) throw error;
      note(`failed to send a parcel with ${shardingKey}: ${error.message}`);
      return false;
    }
  }
}
