import 'reflect-metadata';
import type { INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { lastValueFrom } from 'rxjs';
import { RocketMQClient, RocketMQConnection, RocketMQListenerRegistry, RocketMQTemplate, type RocketMQContext } from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';

describe('the cause of a message', () => {
  let app: INestApplicationContext;
  let template: RocketMQTemplate;
  beforeEach(async () => {
    const root = RocketMQTestingModule.forRoot({
      standInDatabase: true,
      topics: ['first', 'second', 'third'],
    });
    app = await NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
    template = app.get(RocketMQTemplate);
  });
  afterEach(() => app.close());

  const listen = <T>(topic: string, handler: (payload: T, context: RocketMQContext) => unknown, more = {}) =>
    app.get(RocketMQListenerRegistry).register({ id: topic, group: topic, topic, consumeFrom: 'first', handler, ...more });

  async function linksIn(topic: string) {
    await app.get(RocketMQTesting).drain();
    const messages = await app.get(RocketMQTesting).published(topic);
    return messages.map(({ properties, keys }) => [properties.get('NEST_CAUSE_ID'), properties.get('NEST_ROOT_ID'), ...keys]);
  }

  it.each([
    ['directly', {}],
    ['through the outbox', { idempotent: {} }],
  ])('and the first message of its chain travel with every kind of send %s', async (_name, more) => {
    const client = new RocketMQClient({ connection: app.get(RocketMQConnection) });
    let second = '';
    await listen('third', () => 1);
    await listen('first', async () => void (second = (await template.send('second', 1, { keys: 'order-7' })).messageId), more);
    const sendAll = async () => {
      await template.sendOneway('third', 1);
      await template.send('third', 1, { properties: { NEST_CAUSE_ID: 'forwarded' } });
      await template.sendBatch('third', [1]);
      await lastValueFrom(client.emit('third', 1));
      await template.sendAndReceive('third', 1);
    };
    await listen('second', sendAll, more);
    const { messageId: first } = await template.send('first', 1);
    expect(await linksIn('first')).toEqual([[undefined, undefined]]);
    expect(await linksIn('second')).toEqual([[first, first, 'order-7']]);
    expect(await linksIn('third')).toEqual(Array.from({ length: 5 }, () => [second, first]));
    await client.close();
  });

  it('travels with a reply', async () => {
    await listen('first', (_: unknown, context) => context.getMessage().messageId);
    const producer = await app.get(RocketMQConnection).producer();
    const { body, properties } = await producer.request({ topic: 'first', body: '1' });
    expect(properties.get('NEST_CAUSE_ID')).toBe(JSON.parse(body.toString()));
  });

  it('is the message of a batch that the send names, or else the first one', async () => {
    const ordered = { shardingKey: 'k' };
    const ids: string[] = [];
    for (const value of [1, 2]) ids.push((await template.send('first', value, ordered)).messageId);
    const sendAll = async (values: number[]) => {
      for (const cause of [...values, undefined]) await template.send('second', 2, { ...ordered, cause });
    };
    await listen('first', sendAll, { batch: { size: 2 } });
    expect((await linksIn('second')).map(([cause]) => cause)).toEqual([...ids, ids[0]]);
  });
});
