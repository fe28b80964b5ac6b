import { jest } from '@jest/globals';
import { ClientInstance, type Producer, type PushConsumerOptions, type ReceivedMessage } from '../../src/client/index.js';
import { SystemClock } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { apache, type Cluster } from './clusters.js';
import { createTopic } from './our-clients.js';

const DAY_MS = 86_400_000;

describe.each([apache('5.5.1'), apache('4.9.7')])('a new group at $title', (server) => {
  const clients: ClientInstance[] = [];
  let cluster: Cluster;
  let producer: Producer;

  async function startClient(options = {}): Promise<ClientInstance> {
    const client = new ClientInstance({ namesrvAddr: cluster.nameServers, ...options });
    clients.push(client);
    await client.start();
    return client;
  }

  async function send(topic: string, body: string): Promise<void> {
    for (let count = 0; count < 8; count += 1) await producer.send({ topic, body });
  }

  /** Resolves when the broker has entered 8 messages into the queues of a new topic. */
  async function fill(client: ClientInstance, topic: string): Promise<void> {
    await createTopic(cluster.nameServers, topic);
    await send(topic, 'old');
    await eventually(async () => (await client.admin().offsets.previewReset('nobody', topic)).skipped === 8);
  }

  beforeAll(async () => {
    cluster = await server.start();
    producer = (await startClient()).producer({ group: 'shop', sendMsgTimeoutMs: 20_000 });
    await producer.start();
  }, 240_000);

  afterAll(async () => {
    await Promise.all(clients.splice(0).map((client) => client.shutdown(1000)));
    await cluster.stop();
  }, 240_000);

  const modes = Object.entries<Partial<PushConsumerOptions>>({
    concurrent: {},
    orderly: { orderly: true },
    ...(server.title === 'Apache 5.5.1' && { popping: { loadBalancing: 'message' } }),
  });

  it.each(modes)('receives what is sent after its %s consumer has started and stopped at once', async (name, mode) => {
    const client = await startClient();
    await fill(client, name);
    const bodies: string[] = [];
    const onMessage = ({ body }: ReceivedMessage) => void bodies.push(body.toString());
    const options = { ...mode, group: name, subscriptions: new Map([[name, '*']]), onMessage };
    const create = () => client.pushConsumer({ ...options, consumeFromWhere: 'CONSUME_FROM_TIMESTAMP', consumeTimestamp: Date.now() });
    const first = create();
    await first.start();
    await first.shutdown();
    await send(name, 'new');
    await create().start();
    await eventually(() => bodies.filter((body) => body === 'new').length === 8);
  });

  // Brokers of 4.x give a new group offset 0 as if it were committed, so a consumer cannot tell that the group is new.
  if (server.title === 'Apache 5.5.1')
    it('warns when it starts with messages that are older than 72 hours', async () => {
      await fill(await startClient(), 'quiet');
      const clock = new SystemClock();
      jest.spyOn(clock, 'now').mockImplementation(() => Date.now() + 90 * DAY_MS);
      const warnings: string[] = [];
      const client = await startClient({
        clock,
        logger: { log: (level: string, text: string) => level === 'warn' && warnings.push(text) },
      });
      const options = { group: 'mail', subscriptions: new Map([['quiet', '*']]), onMessage: () => undefined };
      await client.pushConsumer({ ...options, consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET' }).start();
      expect(warnings).toEqual([expect.stringContaining('8 messages from more than 72 h ago, the oldest from 90 days ago')]);
    });
});
