import 'reflect-metadata';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClientInstance } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { RocketMQTesting } from '../../testing/index.js';
import { compileNest } from '../kit/compiled-nest.js';

const ends: (() => unknown)[] = [];
afterAll(async () => {
  for (const end of ends.reverse()) await end();
});

/** In a process, so that nestjs-cls loads the ES modules of Nest with Node's own `require`. @returns the URL of the application */
async function startRecipe(namesrvAddr: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'request-context-'));
  ends.push(() => rm(folder, { recursive: true }));
  const [program = ''] = await compileNest(folder, ['test/services/request-context-child', 'test/recipes/request-context']);
  const child = fork(program, { env: { ...process.env, NAMESRV_ADDR: namesrvAddr }, execArgv: [] });
  const exited = once(child, 'exit');
  ends.push(() => child.kill() && exited);
  return String((await Promise.race([once(child, 'message'), exited]))[0]);
}

it('the recipe for nestjs-cls gives each listener call the context of its sender', async () => {
  const testing = await RocketMQTesting.start({ topics: ['orders', 'invoices', 'archived'] });
  ends.push(() => testing.stop());
  const url = await startRecipe(testing.namesrvAddr);
  const ids = ['1', '2', '3', '4'];
  const post = (id: string) => {
    const headers = { 'content-type': 'application/json', 'x-tenant': `t${id}`, 'x-request-id': `r${id}` };
    return fetch(`${url}/orders`, { method: 'POST', headers, body: JSON.stringify({ id }) });
  };
  await Promise.all(ids.map(post));
  const client = new ClientInstance({ namesrvAddr: testing.namesrvAddr });
  ends.push(() => client.shutdown(0));
  await client.start();
  const producer = client.producer({ group: 'without-context' });
  await producer.start();
  const { messageId } = await producer.send({ topic: 'orders', body: '{"id":"5"}' });

  const invoices = await eventually(
    'the invoices',
    () => testing.published('invoices'),
    ({ length }) => length === 5,
  );
  const seen = invoices.map(({ payload, properties }) => [payload, properties.get('tenant'), properties.get('requestId')]);
  const ofRequests = ids.map((id) => [{ orderId: id, account: `t${id}` }, `t${id}`, `r${id}`]);
  expect(new Set(seen)).toEqual(new Set([...ofRequests, [{ orderId: '5' }, undefined, messageId]]));

  await producer.sendBatch(['6', '7'].map((id) => ({ topic: 'orders', body: JSON.stringify({ id }), properties: { tenant: `t${id}` } })));
  const archived = await eventually(
    'the messages of the batch listener',
    () => testing.published('archived'),
    ({ length }) => length === 7,
  );
  const tenants = archived.map(({ payload, properties }) => [payload, properties.get('tenant')]);
  expect(new Set(tenants)).toEqual(new Set([...[...ids, '6', '7'].map((id) => [{ id }, `t${id}`]), [{ id: '5' }, undefined]]));
}, 120_000);
