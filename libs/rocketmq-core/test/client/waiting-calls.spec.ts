import type { ClientInstance, Producer } from '../../src/client/index.js';
import { eventually } from '../../testing/index.js';
import { Cluster } from './cluster.js';

let cluster: Cluster;
let client: ClientInstance;
let producer: Producer;

beforeEach(async () => {
  cluster = await Cluster.start(['broker-a']);
  client = await cluster.client();
  await client.admin().topics.createOrUpdate({ topic: 'orders', readQueueNums: 1, writeQueueNums: 1 });
  producer = (await cluster.client()).producer({ group: 'senders' });
  await producer.start();
});
afterEach(() => cluster.stop());

const stored = async () => (await client.admin().messages.browse('orders')).items.map(({ body }) => body.toString()).sort();

/** As a computation does: the time passes without a turn of the event loop, and then the due timers run. */
function block(ms: number): void {
  (setTimeout as unknown as { clock: { jump(ms: number): void } }).clock.jump(ms);
}

describe('a send that is open while the event loop is blocked beyond its time limit', () => {
  it.each([0, 1, 2])('succeeds when the block begins after %d turns', async (turns) => {
    // The first send also has to connect and to find the route.
    for (const body of ['first', 'second']) {
      const sending = producer.send({ topic: 'orders', body }, { timeoutMs: 3000 });
      for (let turn = 0; turn < turns; turn += 1) await new Promise(setImmediate);
      block(3500);
      expect(await sending).toMatchObject({ status: 'SEND_OK' });
    }
    expect(await stored()).toEqual(['first', 'second']);
  });
});

it('sends the bytes that a buffer had at the call', async () => {
  const message = { topic: 'orders', body: Buffer.alloc(1) };
  const calls = [
    () => producer.send(message),
    () => producer.sendOneway(message),
    () => producer.sendBatch([message]),
    () => expect(producer.request(message, { timeoutMs: 500 })).rejects.toThrow('no reply'),
  ];
  const sends = calls.map((call, index) => (message.body.write(String(index)), call()));
  message.body.write('x');
  await Promise.all(sends);
  expect(await stored()).toEqual(['0', '1', '2', '3']);
});

it('fails a search and a lag while no broker is registered, but not for an unknown topic', async () => {
  const { messages, groups, topics } = client.admin();
  expect(await messages.byKey('unknown', 'k')).toEqual({ items: [], failures: [] });
  await cluster.stopBroker('broker-a');
  await eventually(async () => (await topics.route('orders')) === undefined);
  for (const call of [() => messages.byKey('orders', 'k'), () => messages.find('k', []), () => groups.lag('billing', 'orders')])
    await expect(call()).rejects.toThrow('no broker is registered');
});
