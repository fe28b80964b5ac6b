import { ClientInstance, type Producer } from '../../src/client/index.js';
import { silentLogger } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';

const KEYS = ['a', 'b', 'c'];
/** The sends of one key that are in flight together. */
const WINDOW = 4;

/** Sends bodies such as `a 17` until it is stopped. Those of `plain` have no sharding key. */
class Load {
  readonly acknowledged: string[] = [];
  readonly failures: string[] = [];
  private isStopped = false;
  private readonly ended: Promise<unknown>;

  constructor(
    private readonly producer: Producer,
    private readonly topic: string,
  ) {
    this.ended = Promise.all([...KEYS, 'plain'].map((key) => this.run(key)));
  }

  async progress(): Promise<void> {
    const count = this.acknowledged.length + 100;
    await eventually(() => this.acknowledged.length >= count || this.failures.length > 0);
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.ended;
  }

  async sendTogether(key: string, first: number, length: number): Promise<void> {
    const options = key === 'plain' ? {} : { shardingKey: key };
    const send = (body: string) =>
      this.producer.send({ topic: this.topic, body }, options).then(
        () => this.acknowledged.push(body),
        (error: Error) => this.failures.push(error.message),
      );
    await Promise.all(Array.from({ length }, (_, at) => send(`${key} ${first + at}`)));
  }

  private async run(key: string): Promise<void> {
    for (let first = 0; !this.isStopped && this.failures.length === 0; first += WINDOW) await this.sendTogether(key, first, WINDOW);
  }
}

interface Servers {
  readonly namesrvAddr: string;
  /** Whether the broker stores the requests of a connection in their order. Apache's handles them on several threads. */
  readonly keepsPipelineOrder: boolean;
  stop(): Promise<unknown>;
  start(): Promise<void>;
}

/** Restarts the servers while sends are in flight, and expects that none fails, is lost or overtakes another of its key. */
export async function expectSendsToOutlast(servers: Servers, topic: string): Promise<void> {
  const client = new ClientInstance({ logger: silentLogger, namesrvAddr: servers.namesrvAddr });
  try {
    await client.start();
    await client.admin().topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
    await eventually(async () => (await client.admin().topics.route(topic)) !== undefined);
    const producer = client.producer({ group: 'shop', waitForBrokerMs: 200_000 });
    await producer.start();
    const load = new Load(producer, topic);
    try {
      await load.progress();
      await servers.stop();
      await Promise.all([load.sendTogether('waiting', 0, 50), servers.start()]);
      await load.progress();
    } finally {
      await load.stop();
    }
    expect(load.failures).toEqual([]);

    // A second copy has the id of the first, so a consumer that drops duplicates sees this sequence.
    const bodies = new Map<string, string>();
    const consumer = client.pushConsumer({
      group: topic,
      subscriptions: new Map([[topic, '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      concurrency: 1,
      onMessage: ({ messageId, body }) => void bodies.set(messageId, body.toString()),
    });
    await consumer.start();
    await eventually(() => bodies.size >= load.acknowledged.length);
    expect([...bodies.values()].sort()).toEqual(load.acknowledged.toSorted());
    for (const key of [...KEYS, 'waiting']) {
      const own = [...bodies.values()].filter((body) => body.startsWith(`${key} `));
      const step = servers.keepsPipelineOrder || key === 'waiting' ? 1 : WINDOW;
      const places = own.map((body) => Math.floor(Number(body.split(' ')[1]) / step));
      expect(places).toEqual(places.toSorted((a, b) => a - b));
    }
  } finally {
    await client.shutdown(1000);
  }
}
