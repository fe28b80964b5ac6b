// An application that sets up @nestjs/observe as `nest new` does. It sends its URL and its warnings to the parent process.
// Usage: node shop.mjs <an export of clients.mjs> <URL of the collector>
import 'reflect-metadata';
import assert from 'node:assert/strict';
import { Body, ConflictException, Controller, Inject, Injectable, Module, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { createObserveModule } from '@nestjs/observe';
import { Idempotent, RocketMQDatabase, RocketMQDatabaseModule, RocketMQListener, RocketMQModule, RocketMQTemplate } from 'nest-rocketmq';
import * as clients from './clients.mjs';

const [name, endpoint] = process.argv.slice(2);
assert.match(endpoint, /^http:\/\/127\.0\.0\.1:/, 'Observe must report to a collector on this machine');
const library = await clients[name]();
const outOfStock = new ConflictException('out of stock');

class Orders {
  failed = new Set();

  constructor(database, template, ...provided) {
    Object.assign(this, { database, template, client: library.use(...provided) });
  }

  async save(id, tx) {
    await this.client.insert(`order ${id}`, tx);
    // The rollback of a handwritten `BEGIN` does not withdraw a send, as the manual says.
    if (tx === undefined || !library.beginsByHand) await this.template.send('orders', id);
    if (id.endsWith('rolled back')) throw outOfStock;
  }

  async rollBackInner(id) {
    if (library.hasNoSavepoints) return;
    try {
      await this.client.transaction((tx) => this.save(`${id}, inner, rolled back`, tx));
    } catch (error) {
      if (error !== outOfStock) throw error;
    }
  }

  place(id) {
    if (library.sendsFollowApplicationTransaction) return this.client.transaction(() => this.save(id));
    return this.database.transaction(() => this.rollBackInner(id).then(() => this.save(id)));
  }

  async bill(id) {
    await this.client.insert(`charge ${id}`);
    if (id !== 'retried' || this.failed.has(id)) return;
    this.failed.add(id);
    throw new Error('the bank is closed');
  }
}

class OrdersController {
  constructor(orders) {
    this.orders = orders;
  }

  async place({ id }) {
    await this.orders.place(id);
  }

  async placeInApplication({ id }) {
    const { client, template } = this.orders;
    await client.transaction(async (tx) => {
      // Only a statement shows which code belongs to a transaction that was begun by hand.
      if (library.beginsByHand) await client.insert(id, tx);
      await template.send('orders', id);
      if (id === 'rolled back') throw new ConflictException();
    });
  }

  /** Two such requests send one message twice, as a producer does that has lost the broker's answer. */
  async duplicate({ id, messageId }) {
    await this.orders.template.send('orders', id, { messageId });
  }
}

/** Applies decorators as TypeScript does. */
function decorate(type, ofClass, tokens, methods) {
  for (const [method, decorators] of Object.entries(methods)) {
    const descriptor = Object.getOwnPropertyDescriptor(type.prototype, method);
    Object.defineProperty(type.prototype, method, Reflect.decorate(decorators, type.prototype, method, descriptor));
  }
  for (const [at, token] of tokens.entries()) Inject(token)(type, undefined, at);
  ofClass(type);
}

const listener = RocketMQListener({ topic: 'orders', group: 'billing', retry: { backoff: [1000] } });
decorate(Orders, Injectable(), [RocketMQDatabase, RocketMQTemplate, ...library.tokens], { bill: [Idempotent(), listener] });
for (const method of ['place', 'placeInApplication', 'duplicate']) Body()(OrdersController.prototype, method, 0);
decorate(OrdersController, Controller(), [Orders], {
  place: [Post('orders')],
  placeInApplication: [Post('own')],
  duplicate: [Post('duplicates')],
});

const { ObserveModule, ObserveInstrument } = createObserveModule(library.observeOptions);
class AppModule {}
Module({
  imports: [
    ObserveModule.forRoot({ endpoint, appKey: 'key', appSecret: 'secret', serviceId: 'shop', flushInterval: 1000 }),
    RocketMQModule.forRoot({ namesrvAddr: process.env.NAMESRV_ADDR, ensureTopics: 'create' }),
    ...library.imports,
    RocketMQDatabaseModule.forRootAsync({
      inject: library.tokens,
      useFactory: async (...provided) => ({ adapter: await library.use(...provided).adapter(), createTables: true, ...library.options }),
    }),
  ],
  controllers: [OrdersController],
  providers: [Orders],
})(AppModule);

const warn = (text) => process.send({ warning: String(text?.stack ?? text) });
const logger = { log: () => undefined, warn, error: warn };
const app = await NestFactory.create(AppModule, { instrument: ObserveInstrument, logger, abortOnError: false });
process.on('disconnect', () => process.exit());
await app.listen(0, '127.0.0.1');
process.send({ url: await app.getUrl() });
