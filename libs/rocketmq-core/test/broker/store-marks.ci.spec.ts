import type { ClientInstance, PushConsumerOptions } from '../../src/client/index.js';
import type { MemoryFileSystem } from '../../testing/memory-file-system.js';
import { A, network, restartNameServers, scheduler, startBroker, startNameServers } from './named-brokers.js';
import { consume, send, startClient } from './named-clients.js';

type Started = Awaited<ReturnType<typeof startBroker>>;
type Reader = (instance: ClientInstance, received: string[]) => Promise<unknown>;

const push =
  (options: Partial<PushConsumerOptions>): Reader =>
  (instance, received) => {
    const onMessage = ({ body }: { body: Buffer }) => void received.push(String(body));
    const from = { consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET', subscriptions: new Map([['T', '*']]) } as const;
    return instance.pushConsumer({ group: 'G', ...from, onMessage, ...options }).start();
  };

const litePull: Reader = async (instance, received) => {
  const consumer = instance.litePullConsumer({ group: 'G' });
  await consumer.subscribe('T');
  await consumer.start();
  void (async () => {
    for await (const { body } of consumer.messages()) received.push(String(body));
  })();
};

const readers: [string, Reader][] = [
  ['push', push({})],
  ['orderly', push({ orderly: true })],
  ['POP', push({ loadBalancing: 'message' })],
  ['broadcasting', push({ messageModel: 'BROADCASTING', localOffsetStoreDir: '/offsets' })],
  ['lite pull', litePull],
];

/** As with `rocketmq serve`, no name server outlives the broker. @param files an empty store by default */
async function restart({ broker }: Started, files?: MemoryFileSystem): Promise<Started> {
  await scheduler.until(broker.stop(1000));
  await restartNameServers();
  return startBroker(A, {}, files);
}

async function read(reader: Reader) {
  const received: string[] = [];
  const instance = await scheduler.until(startClient());
  await scheduler.until(reader(instance, received));
  await scheduler.advance(30_000);
  return { received, stop: () => scheduler.until(instance.shutdown(1000)) };
}

/** Leaves the group with a committed offset and a backlog, and copies the store before that backlog. */
async function withBacklog() {
  const original = await startBroker(A);
  await scheduler.until(send('early', 5));
  const first = await scheduler.until(consume([]));
  await scheduler.advance(1000);
  await scheduler.until(first.shutdown(1000));
  await scheduler.advance(6000);
  const copy = original.files.picture('everything', network.random);
  return { original, copy, backlog: await scheduler.until(send('backlog', 10)) };
}

beforeEach(startNameServers);

describe.each(readers)('a running %s consumer whose name servers restart with the broker', (_, reader) => {
  it('skips nothing when the original store replaces a standby', async () => {
    const { original, copy, backlog } = await withBacklog();
    const standby = await restart(original, copy);
    const diverted = await scheduler.until(send('diverted', 8));
    const { received, stop } = await read(reader);
    await restart(standby, original.files);
    await scheduler.advance(90_000);
    await stop();
    expect(received).toEqual(expect.arrayContaining([...diverted, ...backlog]));
  });

  it('skips nothing when an outdated copy of the store has grown past its offset', async () => {
    const { original, copy } = await withBacklog();
    const { received, stop } = await read(reader);
    network.cut('10.0.2.1', A);
    await restart(original, copy);
    const later = await scheduler.until(send('later', 20, '10.0.2.2'));
    network.heal();
    await scheduler.advance(90_000);
    await stop();
    expect(received).toEqual(expect.arrayContaining(later));
  });

  it('repeats nothing if the store is the same, and the broker logs no warning', async () => {
    const first = await startBroker(A);
    const early = await scheduler.until(send('early', 5));
    const { received, stop } = await read(reader);
    const third = await restart(await restart(first, first.files), first.files);
    const later = await scheduler.until(send('later', 5));
    await scheduler.advance(90_000);
    await stop();
    expect([received.toSorted(), third.warnings]).toEqual([[...early, ...later], []]);
  });
});

it("keeps the group's offset when a consumer of the standby stops before it has pulled from the original", async () => {
  const { original, copy, backlog } = await withBacklog();
  const standby = await restart(original, copy);
  await scheduler.until(send('diverted', 8));
  const instance = await scheduler.until(startClient());
  const consumer = instance.pushConsumer({ group: 'G', subscriptions: new Map([['T', '*']]), onMessage: () => undefined });
  await scheduler.until(consumer.start());
  await scheduler.advance(1000);
  consumer.pause();
  const { warnings } = await restart(standby, original.files);
  await scheduler.advance(30_000);
  await scheduler.until(instance.shutdown(1000));
  const { received, stop } = await read(push({}));
  await stop();
  expect([received, warnings]).toEqual([backlog, [expect.stringContaining('messages that this store does not contain')]]);
});
