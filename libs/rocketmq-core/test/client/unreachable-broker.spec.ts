import type { PushConsumer, PushConsumerOptions, ReceivedMessage } from '../../src/client/index.js';
import { SimulatedCluster } from './simulated-cluster.js';

let cluster: SimulatedCluster;
afterEach(() => cluster.stop());

const queueCountOf = (consumer: PushConsumer) =>
  consumer.figures().filter(({ queue }) => queue.topic === 'orders' && queue.brokerName === 'broker-a').length;

describe('a consumer that starts while one of its brokers is unreachable', () => {
  it('hands ordered queues over during the minute in which it skips nothing', async () => {
    cluster = await SimulatedCluster.start(8);
    const { scheduler } = cluster;
    await cluster.send(40);
    await cluster.addUnreachableBroker();
    // No message has this tag, so every pull waits for the list of the other broker.
    const options = { orderly: true, subscriptions: new Map([['orders', 'paid']]), onMessage: () => undefined };
    const start = () => scheduler.until(cluster.service().consume(options));
    const first = await start();
    const endMs = scheduler.nowMs + 55_000;
    const reaches = (isReached: () => boolean) => scheduler.advance(endMs - scheduler.nowMs, isReached);
    expect(await reaches(() => queueCountOf(first) === 8)).toBe(true);
    const second = await start();
    expect(await reaches(() => queueCountOf(first) < 8 && queueCountOf(second) > 0)).toBe(true);
  });
});

/** The timeout of one request, and a second for everything else. */
const ONE_TIMEOUT_MS = 4000;
const OTHER_QUEUE = { topic: 'orders', brokerName: 'broker-b', queueId: 0 };
const modes: Readonly<Record<string, Partial<PushConsumerOptions>>> = {
  concurrent: {},
  orderly: { orderly: true },
  popping: { loadBalancing: 'message' },
  broadcasting: { messageModel: 'BROADCASTING' },
};

describe('a silent broker', () => {
  it.each(['frozen', 'unreachable'])('that is %s delays the start of many groups by one timeout', async (fault) => {
    cluster = await SimulatedCluster.start(1);
    const { scheduler } = cluster;
    await cluster.send(1);
    if (fault === 'frozen') (await cluster.addBroker(1)).pause();
    else await cluster.addUnreachableBroker();
    const service = cluster.service();
    const endMs = scheduler.nowMs + ONE_TIMEOUT_MS;
    const served = new Set<string>();
    const groups = Object.entries(modes).flatMap(([name, mode]) => [1, 2].map((number) => ({ ...mode, group: `${name}-${number}` })));
    for (const one of groups) await scheduler.until(service.consume({ ...one, onMessage: () => void served.add(one.group) }));
    await scheduler.advance(ONE_TIMEOUT_MS, () => served.size === groups.length);
    expect(scheduler.nowMs).toBeLessThan(endMs);
  });

  it('lets running members take over the queues of other brokers after one timeout', async () => {
    cluster = await SimulatedCluster.start(4);
    const { scheduler } = cluster;
    const other = await cluster.addBroker(4);
    const services = [cluster.service(), cluster.service()];
    const groups = ['a', 'b', 'c', 'd', 'e', 'f'];
    const starts = services.map(({ consume }) => Promise.all(groups.map((group) => consume({ group, onMessage: () => undefined }))));
    const members = (await scheduler.until(Promise.all(starts))).flat();
    await scheduler.advance(5000);
    const staying = members.filter((member) => queueCountOf(member) === 0);
    expect(staying).toHaveLength(groups.length);
    other.pause();
    for (const member of members) if (!staying.includes(member)) void member.shutdown();
    expect(await scheduler.advance(ONE_TIMEOUT_MS, () => staying.every((member) => queueCountOf(member) === 4))).toBe(true);
  });

  it.each(Object.entries(modes))('delivers its messages to a new %s consumer when it responds again', async (_, mode) => {
    cluster = await SimulatedCluster.start(1);
    const { scheduler } = cluster;
    const other = await cluster.addBroker(1);
    other.pause();
    const bodies = new Set<string>();
    const onMessage = ({ body }: ReceivedMessage) => void bodies.add(body.toString());
    await scheduler.until(cluster.service().consume({ ...mode, consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET', onMessage }));
    other.resume();
    await cluster.send(10);
    await scheduler.advance(10_000, () => bodies.size === 10);
    expect(bodies.size).toBe(10);
  });

  it('does not replay its older messages to a new broadcasting consumer', async () => {
    cluster = await SimulatedCluster.start(1);
    const { scheduler } = cluster;
    const other = await cluster.addBroker(1);
    await cluster.send(10);
    await scheduler.advance(15_000);
    other.pause();
    const bodies: string[] = [];
    const onMessage = ({ body }: ReceivedMessage) => void bodies.push(body.toString());
    await scheduler.until(cluster.service().consume({ ...modes.broadcasting, consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET', onMessage }));
    other.resume();
    await scheduler.advance(10_000);
    expect(bodies).toEqual([]);
  });

  it('gets the last commit of a consumer that shuts down just after its return', async () => {
    cluster = await SimulatedCluster.start(1);
    const { scheduler } = cluster;
    const other = await cluster.addBroker(1);
    await cluster.send(10);
    const { client, consume, wait } = cluster.service();
    const consumer = await scheduler.until(consume({ onMessage: () => wait(1000) }));
    await scheduler.advance(500);
    other.pause();
    const { offsets } = client.admin();
    await expect(scheduler.until(offsets.max(OTHER_QUEUE, { timeoutMs: 2000 }))).rejects.toThrow('no response after 2000 ms');
    other.resume();
    await scheduler.advance(200);
    await scheduler.until(consumer.shutdown());
    expect(await scheduler.until(offsets.consumerOffset('billing', OTHER_QUEUE))).toBe(await scheduler.until(offsets.max(OTHER_QUEUE)));
  });

  it('takes an acknowledgement if it returns within the timeout of that request', async () => {
    cluster = await SimulatedCluster.start(1);
    const { scheduler } = cluster;
    const other = await cluster.addBroker(1);
    const { client, clock } = cluster.service();
    const producer = client.producer({ group: 'shop' });
    const consumer = client.simpleConsumer({ group: 'billing', subscriptions: new Map([['orders', '*']]) });
    await scheduler.until(client.start().then(() => Promise.all([producer.start(), consumer.start()])));
    const send = () => scheduler.until(producer.send({ topic: 'orders', body: 'placed' }, { queue: OTHER_QUEUE }));
    await send();
    const messages = await scheduler.until(consumer.receive());
    await scheduler.advance(100);
    other.pause();
    await expect(send()).rejects.toThrow('no response after 3000 ms');
    clock.after(500, () => other.resume());
    expect(await scheduler.until(Promise.all(messages.map((message) => consumer.ack(message))))).toHaveLength(1);
  });
});
