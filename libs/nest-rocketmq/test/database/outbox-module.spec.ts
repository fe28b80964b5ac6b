import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { RocketMQOutbox, RocketMQOutboxModule, type OutboxMessage, type OutboxStore } from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';

/** A transaction is a list of messages, which `commit` moves into the table. */
class ListStore implements OutboxStore<OutboxMessage[]> {
  rows: OutboxMessage[] = [];
  isLeased = false;
  private wake: (() => void) | undefined;

  commit(transaction: readonly OutboxMessage[]): void {
    this.rows.push(...transaction);
    this.wake?.();
  }

  append(transaction: OutboxMessage[], messages: readonly OutboxMessage[]) {
    return Promise.resolve(void transaction.push(...messages));
  }

  lease(onWake: () => void) {
    [this.isLeased, this.wake] = [true, onWake];
    return Promise.resolve({
      lost: false,
      due: (limit: number) => Promise.resolve(this.rows.slice(0, limit)),
      sent: (ids: readonly string[]) => Promise.resolve(void (this.rows = this.rows.filter(({ id }) => !ids.includes(id)))),
      failed: () => Promise.resolve(),
      release: () => Promise.resolve(void (this.isLeased = false)),
    });
  }
}

it('sends what a custom store has committed, deletes it there, and releases the lease at the shutdown', async () => {
  Logger.overrideLogger(['warn']);
  const [store, testing] = [new ListStore(), await RocketMQTesting.start({ topics: ['orders'] })];
  const imports = [RocketMQTestingModule.forRoot({ testing }), RocketMQOutboxModule.forRoot({ store })];
  const app = await NestFactory.createApplicationContext({ module: class App {}, imports }, { logger: false, abortOnError: false });
  try {
    const outbox = app.get<RocketMQOutbox<OutboxMessage[]>>(RocketMQOutbox);
    const transaction: OutboxMessage[] = [];
    await outbox.add([], 'orders:placed', 'rolled back');
    const id = await outbox.add(transaction, 'orders:placed', { id: 2 }, { keys: 'order-2', properties: { p: 'v' } });
    store.commit(transaction);
    const { properties } = await testing.waitFor('orders');
    expect([properties.get('p'), properties.get('NEST_OUTBOX_ID'), store.isLeased]).toEqual(['v', id, true]);
    expect(await testing.published('orders')).toMatchObject([{ payload: { id: 2 }, tag: 'placed', keys: ['order-2'] }]);
  } finally {
    await app.close();
    await testing.stop();
  }
  expect(store).toMatchObject({ rows: [], isLeased: false });
});
