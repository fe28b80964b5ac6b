import { jsonRows } from '../cli/terminal.js';
import { ConsoleFixture } from './console-fixture.js';

let fixture: ConsoleFixture;
afterEach(() => fixture.stop());

it('reports a transaction that has been undecided for ten minutes until a check commits it, and no younger one', async () => {
  fixture = await ConsoleFixture.start(['broker-a'], { transactionCheckInterval: 50, transactionTimeOut: 1 });
  const client = await fixture.cluster.client();
  await client.admin().topics.createOrUpdate({ topic: 'orders' });
  let state: 'unknown' | 'commit' = 'unknown';
  const listeners = { default: { executeLocalTransaction: () => state, checkLocalTransaction: () => state } };
  const producer = client.transactionProducer({ group: 'shop', listeners });
  await producer.start();
  for (const minutes of [9, 11]) {
    // The broker counts the age from this property, which it writes on the copies of a half message.
    const properties = { TRAN_FIRST_STORE_TIME: String(Date.now() - minutes * 60_000) };
    await producer.sendInTransaction({ topic: 'orders', body: 'half', properties }, undefined);
  }
  const env = { NAMESRV_ADDR: client.namesrvAddresses.join(';') };
  const problems = async () => [(await (await fixture.open()).call('GET failures')).reported, await jsonRows('problems', { env })];
  const counted = async () => {
    const metric = (await fixture.cluster.broker().metrics()).find(({ name }) => name === 'rocketmq_undecided_transactions');
    return metric?.samples.find(({ labels }) => labels.get('producer_group') === 'shop')?.value;
  };
  expect(await fixture.until(counted, (count) => count !== undefined)).toBe(1);
  const problem = {
    kind: 'undecided-transaction',
    text: expect.stringContaining('1 transaction of the producer group shop on the topic orders'),
  };
  expect(await problems()).toMatchObject([[problem], [problem]]);
  state = 'commit';
  await fixture.until(counted, (count) => count === undefined);
  expect(await problems()).toEqual([undefined, []]);
});
