// Records that resemble the proof of a loss.
import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { eventually } from 'rocketmq-core/internal/testing';
import { Reject, Retry, type RocketMQContext } from '../../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../../testing/index.js';
import { Billing, idsOf, type Order } from './billing.js';
import { auditConf } from './fates.suite.js';

const cleanups: (() => Promise<unknown>)[] = [];
beforeAll(() => void Logger.overrideLogger(false));
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function open(messageIndexEnable: boolean) {
  const testing = await RocketMQTesting.start({ broker: { ...auditConf, messageIndexEnable } });
  cleanups.push(() => testing.stop());
  const root = RocketMQTestingModule.forRoot({ testing, standInDatabase: true });
  const app = await NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
  cleanups.push(() => app.close());
  const billing = new Billing(app, 'orders');
  await testing.createTopic(billing.topic);
  return { testing, billing, producer: await billing.connection.producer() };
}

describe('an audit', () => {
  it('is incomplete, and calls no skipped history missing, if only the index could tell where the group started', async () => {
    const { testing, billing, producer } = await open(false);
    const sendRecurring = () => producer.send({ topic: billing.topic, body: '{"id":"recurring"}' }, { messageId: 'CD'.repeat(16) });
    await sendRecurring();
    await billing.send(idsOf('before', 4));
    await testing.advance(1000);
    await billing.deploy({ consumeFrom: { timestamp: new Date(testing.now()) } });
    await sendRecurring();
    await eventually(() => billing.charges.length === 1);
    await billing.passed();
    const failures = [expect.stringContaining('messageIndexEnable=false') as string];
    expect(await billing.audit()).toMatchObject({ complete: false, failures, missing: [] });
  });

  it("does not take a dead letter for resent because a retry names the same place among another group's letters", async () => {
    const { testing, billing, producer } = await open(true);
    const handler = ({ id }: Order, context: RocketMQContext) => {
      if (id === 'dead') return Reject('no card');
      return context.getAttempt() === 1 ? Retry() : Reject('no card either');
    };
    await billing.deploy({ handler });
    await billing.send(['dead']);
    await testing.drain();
    const { queue } = await producer.send({ topic: 'other', body: 'names the broker' });
    const properties = { redrivenFrom: `%DLQ%shipping@${queue.brokerName}:0:0` };
    await producer.send({ topic: billing.topic, body: '{"id":"copy"}', properties });
    await testing.drain();
    const isSettled = ({ checked, waiting, retrying }: { checked: number; waiting: number; retrying: number }) =>
      checked === 2 && waiting + retrying === 0;
    expect(await eventually('both letters', () => billing.audit(), isSettled)).toMatchObject({ dead: 2, missing: [] });
  });
});
