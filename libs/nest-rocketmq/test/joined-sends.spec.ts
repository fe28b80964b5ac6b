import 'reflect-metadata';
import type { INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { RocketMQDatabase, type RocketMQConnectionOptions } from '../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../testing/index.js';
import { joinedSendsContract } from './joined-sends.suite.js';

describe('sends in a transaction of the stand-in database', () => {
  let app: INestApplicationContext;
  afterEach(() => app.close());

  async function start(options: RocketMQConnectionOptions) {
    const warnings: string[] = [];
    const warn = (text: unknown) => warnings.push(JSON.stringify(text));
    const root = RocketMQTestingModule.forRoot({ options, standInDatabase: true, topics: ['first', 'next'] });
    app = await NestFactory.createApplicationContext(root, { logger: { log: () => undefined, warn, error: warn }, abortOnError: false });
    return { app, warnings, testing: app.get(RocketMQTesting), topic: 'first', nextTopic: 'next' };
  }

  const place = () => app.get(RocketMQDatabase).sendInTransaction({ destination: 'first', payload: 1 }, () => Promise.resolve());

  joinedSendsContract(start);

  it('requires a producer group for a transactional send, as the application does', async () => {
    await start({ defaults: '0.6' });
    await expect(place()).rejects.toThrow('requires producer.group');
  });

  it('only warns about the producer group in a test without the option', async () => {
    const { warnings } = await start({});
    await Promise.all([place(), place()]);
    expect(warnings.filter((text) => text.includes('the transaction log requires producer.group'))).toHaveLength(1);
  });
});
