import type { Route } from 'rocketmq-core/internal/remoting';
import { AckMessage, ResponseCode, SendMessageV2, UnregisterBroker } from 'rocketmq-core/internal/protocol';
import { Bed, owner, root, secured } from './kit/bed.js';
import { bodiesOf, handleOf, message, type RawClient, seconds, signed } from './kit/raw-client.js';

describe('a gateway in a cluster of two brokers', () => {
  const options = { broker: { ...secured, innerClientAuthenticationCredentials: JSON.stringify(root) }, users: [owner('ada')] };
  const keys = signed('ada', 'secret of ada');
  let bed: Bed;
  let second: Awaited<ReturnType<Bed['addBroker']>>;
  let client: RawClient;
  let atSecond: RawClient;

  beforeAll(async () => {
    bed = await Bed.start(options);
    second = await bed.addBroker('broker-b', options);
    [client, atSecond] = [bed.client(undefined, keys), bed.client(second.gateway.endpoint, keys)];
    await bed.createTopic('ada');
  });
  afterAll(() => bed.stop());

  it('spreads messages over all queues, and one receive waits at both brokers', async () => {
    const places = new Set<string>();
    for (let sent = 0; sent < 8; sent++) {
      const waiting = client.take(1, 'ada', 'ada');
      await client.poll('ada', 'ada');
      await client.send('ada');
      const handle = handleOf((await waiting)[0]);
      places.add(handle.split(' ').slice(5, 7).join());
      expect((await atSecond.ack('ada', 'ada', handle)).code).toBe('OK');
    }
    expect(places.size).toBe(8);
    expect(await bed.admin.groups.lag('ada')).toBe(0);
  });

  it.each(['ada-1', 'ada-2', 'ada-3'])(
    'keeps a message group in one queue from the first message of the new topic %s on',
    async (topic) => {
      for (const [at, sender] of [client, atSecond, client, atSecond].entries())
        await sender.send(topic, String(at), { messageGroup: 'c' });
      expect(await client.take(4, 'ada', topic)).toMatchObject(
        [0, 1, 2, 3].map((queueOffset) => ({ systemProperties: { queueId: 2, queueOffset } })),
      );
    },
  );

  it('reads the type of a topic that only the other broker has', async () => {
    await bed.admin.topics.createOrUpdate(
      { topic: 'ada-far', attributes: new Map([['+message.type', 'FIFO']]) },
      { address: second.broker.address },
    );
    expect((await client.send('ada-far')).code).toBe('MESSAGE_PROPERTY_CONFLICT_WITH_TYPE');
    await client.send('ada-far', 'far', { messageGroup: 'g' });
    expect(bodiesOf(await client.take(1, 'ada-new', 'ada-far'))).toEqual(['far']);
  });

  it('fails no send and no receive when the other broker stops', async () => {
    await second.broker.stop(0);
    for (let sent = 0; sent < 8; sent++) expect((await client.send('ada')).code).toBe('OK');
    expect(await client.take(8, 'ada', 'ada')).toHaveLength(8);
  });

  it('serves a broker without name servers', async () => {
    const alone = bed.client((await bed.addBroker('alone', { broker: { namesrvAddr: '' } })).gateway.endpoint);
    await alone.send('own', 'own');
    expect(bodiesOf(await alone.take(1, 'g', 'own'))).toEqual(['own']);
  });
});

describe('a gateway whose master fails', () => {
  let bed: Bed;
  afterEach(() => bed.stop());

  it('takes a send from a frozen master to its successor', async () => {
    const arrived = Promise.withResolvers<void>();
    const frozen = () => new Promise<never>(() => arrived.resolve());
    bed = await Bed.start({ intercept: (route) => (route.command.code === SendMessageV2.code ? { ...route, handler: frozen } : route) });
    const sent = bed.client().send('t');
    await arrived.promise;
    // Only its sends are frozen, and the name server does not replace a master that responds.
    const master = { clusterName: 'DefaultCluster', brokerName: 'broker-a', brokerId: 0, brokerAddr: bed.broker.address };
    await bed.broker.gatewayHost.nameServers?.invoke(UnregisterBroker, master, { timeoutMs: 10_000 });
    await bed.addBroker('successor', { broker: { brokerName: 'broker-a' } });
    await bed.clock.skip(1000);
    expect((await sent).code).toBe('OK');
  });

  it('does not repeat a cancelled send behind the later messages of its group', async () => {
    const refused = Promise.withResolvers<void>();
    let refusalsLeft = 4;
    bed = await Bed.start({
      intercept: (route) => ({
        ...route,
        handler(request) {
          if (route.command.code !== SendMessageV2.code || refusalsLeft === 0) return route.handler(request);
          if (--refusalsLeft === 0) refused.resolve();
          return { code: ResponseCode.SYSTEM_BUSY };
        },
      }),
    });
    const client = bed.client();
    const cancelled = client.begin('SendMessage', { messages: [message('t', 'first', { messageGroup: 'k' })] });
    await refused.promise;
    await client.call('Heartbeat', {});
    cancelled.stream.close(8);
    for (const body of ['first', 'second']) await client.send('t', body, { messageGroup: 'k' });
    const stored = await client.take(2, 'g', 't');
    const late = await client.receive('g', 't', { longPollingTimeout: seconds(1) });
    expect(bodiesOf([...stored, ...late.messages]).at(-1)).toBe('second');
  });

  it('does not store the rest of a cancelled batch behind the later messages of its group', async () => {
    const [stored, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    let sendCount = 0;
    const stallFirst = (handler: Route['handler']) => async (request: Parameters<Route['handler']>[0]) => {
      const reply = await handler(request);
      stored.resolve();
      if (++sendCount === 1) await released.promise;
      return reply as { code: number };
    };
    bed = await Bed.start({
      intercept: (route) => (route.command.code === SendMessageV2.code ? { ...route, handler: stallFirst(route.handler) } : route),
    });
    const client = bed.client();
    const batchOf = (...bodies: string[]) => ({ messages: bodies.map((body) => message('t', body, { messageGroup: 'k' })) });
    const cancelled = client.begin('SendMessage', batchOf('a', 'b'));
    await stored.promise;
    cancelled.stream.close(8);
    await client.call('SendMessage', batchOf('a', 'b', 'c'));
    released.resolve();
    await client.call('SendMessage', batchOf('d', 'e'));
    expect(bodiesOf(await client.take(6, 'g', 't')).join('')).toBe('aabcde');
  });

  it('does not end the transaction that has taken the offsets of a lost half message', async () => {
    bed = await Bed.start();
    const halfAt = async (client: RawClient, digit: string) =>
      (await client.send('t', 'body', { messageType: 'TRANSACTION', messageId: digit.repeat(34) })).first.entries?.[0];
    const lost = await halfAt(bed.client(), 'A');
    await bed.broker.stop(1000);
    const client = bed.client((await bed.addBroker('successor', { broker: { brokerName: 'broker-a' } })).gateway.endpoint);
    const other = await halfAt(client, 'B');
    const topic = { name: 't' };
    await client.call('EndTransaction', { ...lost, topic, resolution: 'ROLLBACK' });
    expect((await client.call('EndTransaction', { ...other, topic, resolution: 'COMMIT' })).code).toBe('OK');
    expect(await client.take(1, 'g', 't')).toHaveLength(1);
  });

  it('repeats an acknowledgement that the master has lost, so that its ordered queue goes on', async () => {
    let connection: { close(reason: string): void } | undefined;
    bed = await Bed.start({
      intercept: (route) => ({
        ...route,
        handler(request) {
          if (route.command !== AckMessage || connection !== undefined) return route.handler(request);
          connection = request.peer;
          return { code: 0 };
        },
      }),
    });
    const client = bed.client();
    await bed.admin.groups.createOrUpdate({ groupName: 'g', consumeMessageOrderly: true });
    for (const body of ['first', 'second']) await client.send('t', body, { messageGroup: 'k' });
    await client.ack('g', 't', handleOf((await client.take(1, 'g', 't', { batchSize: 1 }))[0]));
    expect(await client.poll('g', 't')).toEqual([]);
    connection?.close('lost');
    expect(bodiesOf(await client.take(1, 'g', 't'))).toEqual(['second']);
  });
});
