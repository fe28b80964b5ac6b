import type { ClientInstance } from '../../src/client/index.js';
import { SystemClock } from '../../src/runtime/index.js';
import { Cluster, Inbox } from './cluster.js';
import { describeWaitingMessages } from './waiting-messages.suite.js';

let cluster: Cluster;
let client: ClientInstance;

beforeEach(async () => {
  cluster = await Cluster.start(['broker-a'], { recallMessageEnable: true });
  client = await cluster.client();
});
afterEach(() => cluster.stop());

describeWaitingMessages(() => client);

it.each([
  ['recreated-timer', { delaySec: 5 }],
  ['recreated-level', { delayTimeLevel: 2 }],
])('the topic %s does not receive the delayed messages of its deleted predecessor', async (topic, delay) => {
  const { topics } = client.admin();
  const producer = client.producer({ group: topic });
  await producer.start();
  for (const body of ['old', 'new']) {
    await topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
    await producer.send({ topic, body, ...delay });
    if (body === 'old') await topics.delete(topic, 'all', { force: true });
  }
  const inbox = new Inbox<string>();
  await client
    .pushConsumer({ group: topic, subscriptions: new Map([[topic, '*']]), onMessage: ({ body }) => inbox.add(String(body)) })
    .start();
  expect(await inbox.until(1)).toEqual(['new']);
});

describe('a broker that leaves the route during a procedure', () => {
  it.each([
    ['shrink', 'still waiting for a stopped broker of Wide to return'],
    ['doubleQueues', 'call doubleQueues again when it has returned'],
  ] as const)('keeps %s from finishing', async (procedure, text) => {
    await client.admin().topics.createOrUpdate({ topic: 'Wide' });
    const settleMs = 123;
    /** Replaces the name server by one that has no routes yet, while the procedure waits for the producers. */
    class RestartingClock extends SystemClock {
      override after(delayMs: number, callback: () => void, kind?: 'timeout') {
        return super.after(delayMs, delayMs === settleMs ? () => void cluster.restartNameServer().then(callback) : callback, kind);
      }
    }
    const { procedures } = (await cluster.client({ clock: new RestartingClock() })).admin();
    const ending = new AbortController();
    const onWait = (what: string) => (what.includes('to return') ? ending.abort() : undefined);
    await expect(procedures[procedure]('Wide', { queues: 1, settleMs, signal: ending.signal, onWait })).rejects.toThrow(text);
  });
});
