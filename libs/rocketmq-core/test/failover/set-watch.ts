import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ClientInstance, type ClientOptions } from '../../src/client/index.js';
import { silentLogger } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { Auditor } from '../faults/auditor.js';

export type Login = Pick<ClientOptions, 'credentials' | 'tls' | 'addressMap'>;

export const SET = { clusterName: 'DefaultCluster', brokerName: 'broker-a' };

/** Waits for a state of the set, and gives up before the test does. */
export const until = <T>(what: string, ask: () => T | Promise<T>, isExpected: (answer: T) => boolean = () => true): Promise<T> =>
  eventually(what, async () => ask(), isExpected, { pauseMs: 100 });

function logDigest(store: string, end: number): string {
  const folder = join(store, 'commitlog');
  const hash = createHash('sha1');
  const segments = readdirSync(folder).filter((name) => Number(name) < end);
  for (const name of segments.sort()) hash.update(readFileSync(join(folder, name)).subarray(0, end - Number(name)));
  return hash.digest('hex');
}

/** A set in controller mode as an operator and a producer see it. */
export class SetWatch {
  private constructor(
    readonly client: ClientInstance,
    private readonly controllerAddr: string,
  ) {}

  static async start(
    { namesrvAddr, controllerAddr }: { namesrvAddr: string; controllerAddr: string },
    login: Login = {},
  ): Promise<SetWatch> {
    const client = new ClientInstance({ logger: silentLogger, namesrvAddr, ...login });
    await client.start();
    return new SetWatch(client, controllerAddr);
  }

  async state() {
    const set = (await this.client.admin().replication.syncStateSets(this.controllerAddr, [SET.brokerName])).get(SET.brokerName);
    if (set === undefined) throw new Error('the controller does not know the set');
    return { ...set, masterAddress: set.masterAddress ?? '' };
  }

  /** Waits until controller and master agree that `count` replicas are in sync. */
  async inSync(count: number) {
    const ask = async () => {
      const set = await this.state();
      const { haConnectionInfo } = await this.client.admin().replication.haStatus(set.masterAddress);
      return { ...set, connected: haConnectionInfo.filter(({ inSync }) => inSync).length + 1 };
    };
    return until(`${count} replicas in sync`, ask, (set) => set.inSyncReplicas.length === count && set.connected === count);
  }

  async elect(address: string): Promise<void> {
    const ask = async () => {
      const { masterAddress, inSyncReplicas } = await this.state();
      const brokerId = inSyncReplicas.find(({ brokerAddress }) => brokerAddress === address)?.brokerId;
      if (masterAddress !== address && brokerId !== undefined)
        await this.client.admin().replication.electMaster(this.controllerAddr, { ...SET, brokerId });
      return masterAddress;
    };
    await until(`${address} is elected`, ask, (master) => master === address);
  }

  async createTopic(topic: string, queues = 1): Promise<void> {
    const { topics } = this.client.admin();
    await until(`topic ${topic}`, () => topics.createOrUpdate({ topic, readQueueNums: queues, writeQueueNums: queues }));
  }

  /** Repeats the send until it is acknowledged. */
  async send(topic: string, body: string): Promise<void> {
    const producer = this.client.producer({ group: 'watch' });
    await producer.start();
    await until(
      `${body} is acknowledged`,
      () => producer.send({ topic, body: Buffer.from(body) }),
      ({ status }) => status === 'SEND_OK',
    );
    await producer.shutdown(0);
  }

  /** Waits until the first queue at a broker has exactly these bodies, apart from repetitions. */
  async shows(address: string, topic: string, expected: readonly string[]): Promise<void> {
    const auditor = new Auditor(address);
    const read = async () => {
      const bodies = new Set<string>();
      await auditor.read({ topic, queueId: 0 }, 0, ({ body }) => bodies.add(body.toString()));
      return [...bodies].join();
    };
    await until(`${address} shows ${expected.join()}`, read, (bodies) => bodies === expected.join()).finally(() => auditor.close());
  }

  /** Waits until the stores have the whole log of the master, byte for byte. */
  async equalLogs(stores: readonly string[]): Promise<void> {
    const digests = async () => {
      const { maxOffset } = await this.client.admin().replication.epochs((await this.state()).masterAddress);
      return maxOffset === 0 ? [] : stores.map((store) => logDigest(store, maxOffset));
    };
    await until('equal logs', digests, (all) => new Set(all).size === 1);
  }

  async stop(): Promise<void> {
    await this.client.shutdown(0);
  }
}
