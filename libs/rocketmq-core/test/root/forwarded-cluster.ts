import { ClientInstance, type ClientOptions } from '../../src/client/index.js';
import { until } from '../failover/set-watch.js';
import { MortalProcess } from '../faults/mortal-process.js';
import type { NamespaceWiring } from './namespace-wiring.js';

export const TOPIC = 'orders';

/** A cluster that the test process can reach only through the forwarded ports of a further machine. */
export class ForwardedCluster {
  private readonly clients: ClientInstance[] = [];

  private constructor(
    readonly addressMap: Readonly<Record<string, string>>,
    private readonly forwarder: MortalProcess,
  ) {}

  static async start(wiring: NamespaceWiring, addresses: readonly string[]): Promise<ForwardedCluster> {
    await wiring.hideMachines();
    const { host, launcher } = await wiring.attach();
    const addressMap = Object.fromEntries(addresses.map((address, index) => [address, `${host}:${20_000 + index}`]));
    const forwarder = new MortalProcess('forwarder-child.mjs', addressMap, () => undefined, launcher);
    if ((await forwarder.ready()) === undefined) throw new Error(`the forwarder did not start: ${forwarder.complaints}`);
    return new ForwardedCluster(addressMap, forwarder);
  }

  async client(options: ClientOptions): Promise<ClientInstance> {
    const client = new ClientInstance({ addressMap: this.addressMap, ...options });
    this.clients.push(client);
    await client.start();
    return client;
  }

  async stop(): Promise<void> {
    await Promise.all(this.clients.map((client) => client.shutdown(0)));
    this.forwarder.signal('SIGKILL');
    await this.forwarder.died;
  }
}

/** Starts a producer and a consumer. @returns a function that sends a message, waits for its delivery, and returns its offset id */
export async function startRoundTrips(client: ClientInstance): Promise<(body: string) => Promise<string>> {
  const { topics } = client.admin();
  await until('the topic is created', () => topics.createOrUpdate({ topic: TOPIC, readQueueNums: 1, writeQueueNums: 1 }));
  const received = new Set<string>();
  const producer = client.producer({ group: 'shop' });
  const consumer = client.pushConsumer({
    group: 'billing',
    subscriptions: new Map([[TOPIC, '*']]),
    consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
    onMessage: ({ body }) => void received.add(String(body)),
  });
  await Promise.all([producer.start(), consumer.start()]);
  return async (body) => {
    const send = () => producer.send({ topic: TOPIC, body });
    const { offsetMessageId } = await until(`${body} is acknowledged`, send, ({ status }) => status === 'SEND_OK');
    await until(`${body} is delivered`, () => received.has(body), Boolean);
    return offsetMessageId;
  };
}

export async function bodiesWithId(client: ClientInstance, id: string): Promise<string[]> {
  const { items } = await client.admin().messages.byId(id, { topic: TOPIC });
  return items.map(({ body }) => String(body));
}
