import 'reflect-metadata';
import type { INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { RocketMQConnection, RocketMQListenerRegistry, RocketMQTemplate } from 'nest-rocketmq';
import { RocketMQTestingModule } from 'nest-rocketmq/testing';
import { eventually } from 'rocketmq-core/internal/testing';
import { startConsole } from '../../src/index.js';
import { ApiClient } from '../server/api-client.js';
import { jsonRows } from './terminal.js';

const [topic, group] = ['orders', 'billing'];

let app: INestApplicationContext;
let namesrvAddr: string;

beforeAll(async () => {
  const root = RocketMQTestingModule.forRoot({ topics: [topic], standInDatabase: true });
  app = await NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
  namesrvAddr = app.get(RocketMQConnection).unwrap().namesrvAddresses.join(';');
});
afterAll(() => app.close());

/** Starts a console for each read, because a console caches its responses. */
async function problemsInConsole() {
  const running = await startConsole({ connection: { namesrvAddr }, port: 0, logger: { log: () => undefined } });
  const { reported = [] } = await new ApiClient(running.url).call('GET failures').finally(() => running.close());
  return reported;
}

it('shows the finding of an audit in the command and the console, until the repair that it names has been run and audited', async () => {
  const [registry, env] = [app.get(RocketMQListenerRegistry), { NAMESRV_ADDR: namesrvAddr }];
  const audit = () => registry.audit(group, { since: new Date(0) });
  const problems = async () => [await jsonRows('problems', { env }), await problemsInConsole()];
  const charges: string[] = [];
  const handler = ({ id }: { id: string }) => void charges.push(id);
  await registry.register({ id: 'bill', topic, group, idempotent: {}, handler });
  await registry.stop(group);
  const { messageId } = await app.get(RocketMQTemplate).send(topic, { id: 'order-1' }, { keys: ['order-1'] });
  await eventually(async () => (await registry.lag('bill')) === 1);
  await registry.reset(group, 'last');
  await registry.start(group);
  expect(await problems()).toEqual([[], []]);

  await audit();
  const finding = { kind: 'no-effect', group, key: 'order-1', text: expect.stringContaining(messageId) as unknown };
  expect(await problems()).toMatchObject([[finding], [{ ...finding, messageId }]]);

  const [row] = await jsonRows('problems', { env });
  await jsonRows(/"rocketmq (.+)"/.exec(String(row?.text))![1]!, { env });
  await eventually('the repair', audit, ({ handled }) => handled === 1);
  expect([charges, ...(await problems())]).toEqual([['order-1'], [], []]);
});
