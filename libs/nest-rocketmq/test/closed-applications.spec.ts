import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { AsyncLocalStorage } from 'node:async_hooks';
import { RocketMQDatabase, RocketMQListenerRegistry, RocketMQTemplate, TransactionEndedError, currentDelivery } from '../src/index.js';
import { TransactionRunner } from '../src/sql/runner/transaction-runner.js';
import { RocketMQTesting } from '../testing/index.js';
import { signal } from './listening.js';
import { standInApplication } from './stand-in-application.js';

const USERS = Symbol.for('nest-rocketmq.storage-users');
const done = () => Promise.resolve();
const newRunner = () => new TransactionRunner<void>({ dialect: 'postgres', transaction: (work) => work(), query: done });

/** @returns a function that counts the storages that have been used since this call, and have not been disabled afterwards */
function watchStorages(): () => number {
  const [run, disable] = [jest.spyOn(AsyncLocalStorage.prototype, 'run'), jest.spyOn(AsyncLocalStorage.prototype, 'disable')];
  const last = ({ mock }: typeof run | typeof disable, storage: unknown) =>
    mock.invocationCallOrder[mock.contexts.lastIndexOf(storage)] ?? 0;
  return () => [...new Set(run.mock.contexts)].filter((storage) => last(run, storage) > last(disable, storage)).length;
}

describe('the asynchronous storages', () => {
  // Other test files share this process, and may have left users behind.
  let others: { add(user: object): void; delete(user: object): void } | undefined;
  beforeEach(() => {
    Logger.overrideLogger(false);
    others = Reflect.get(globalThis, USERS) as typeof others;
    others?.add(done);
    Reflect.set(globalThis, USERS, undefined);
  });
  afterEach(() => {
    jest.restoreAllMocks();
    // The temporary count must never reach zero while later tests are running.
    (Reflect.get(globalThis, USERS) as typeof others)?.add(globalThis);
    Reflect.set(globalThis, USERS, others);
    others?.delete(done);
  });

  it('stay enabled for a running listener when another application closes, and are disabled when the last one closes', async () => {
    const testing = await RocketMQTesting.start({ topics: ['orders'] });
    const countEnabled = watchStorages();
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
    const enabled = countEnabled();
    await testing.stop();
    expect([topic, enabled]).toEqual(['orders', 0]);
  });

  it('are shared by the transactions of all pools, and disabled after the last commit', async () => {
    const countEnabled = watchStorages();
    const during = await newRunner().run(() => newRunner().run(done).then(countEnabled));
    expect([during, countEnabled()]).toEqual([1, 0]);
  });

  it('stay enabled for the late work of a failed transaction, so that this work is refused', async () => {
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
