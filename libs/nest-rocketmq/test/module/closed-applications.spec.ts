import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { RocketMQDatabase, RocketMQListenerRegistry, RocketMQTemplate, TransactionEndedError, currentDelivery } from '../../src/index.js';
import { TransactionRunner } from '../../src/database/sql/runner/transaction-runner.js';
import { RocketMQTesting } from '../../testing/index.js';
import { signal } from '../kit/listening.js';
import { standInApplication } from '../kit/stand-in-application.js';

const done = () => Promise.resolve();
const newRunner = () => new TransactionRunner<void>({ dialect: 'postgres', transaction: (work) => work(), query: done });

describe('the asynchronous context', () => {
  beforeEach(() => void Logger.overrideLogger(false));

  it('remains for a running listener when another application closes', async () => {
    const testing = await RocketMQTesting.start({ topics: ['orders'] });
    const [first, last] = [await standInApplication(testing), await standInApplication(testing)];
    const found = signal<string | undefined>();
    const handler = () => first.close().then(() => found.fire(currentDelivery()?.getTopic()));
    await first.get<RocketMQDatabase<unknown>>(RocketMQDatabase).transaction(done);
    await last
      .get(RocketMQListenerRegistry)
      .register({ id: 'a', topic: 'orders', group: 'a', consumeFrom: 'first', idempotent: {}, handler });
    await last.get(RocketMQTemplate).send('orders', 1);
    const topic = await found.fired;
    await last.close();
    await testing.stop();
    expect(topic).toBe('orders');
  });

  it('remains for the late work of a failed transaction, so that this work is refused', async () => {
    const [runner, ended] = [newRunner(), signal()];
    let late: Promise<unknown> | undefined;
    const failing = () => {
      late = ended.fired.then(() => runner.run(done));
      return Promise.reject(new Error('out of stock'));
    };
    await expect(runner.run(failing)).rejects.toThrow('out of stock');
    await newRunner().run(done).then(ended.fire);
    await expect(late).rejects.toThrow(TransactionEndedError);
  });
});
