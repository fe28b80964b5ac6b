import 'reflect-metadata';
import { setTimeout as pause } from 'node:timers/promises';
import { Module, type INestApplicationContext, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { TypeOrmModule } from '@nestjs/typeorm';
import { DataSource } from 'typeorm';
import type { Load } from '../../../../rocketmq-core/test/failover/fault-run.js';
import { until } from '../../../../rocketmq-core/test/failover/set-watch.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { RocketMQListenerRegistry, RocketMQModule } from '../../../src/index.js';

export interface CheckoutClasses extends Record<'CheckoutModule' | 'Order' | 'Charge', Type> {
  readonly Checkout: Type<{ place(order: object): Promise<void> }>;
}

const ORDER_PERIOD_MS = 200;
const WRONG_ORDERS = `SELECT o.id, count(c.id) AS charges FROM "order" o LEFT JOIN charge c ON c."orderId" = o.id GROUP BY o.id HAVING count(c.id) <> 1`;

/** The checkout of the README, which keeps placing orders. It has a database and a namespace of its own. */
export class CheckoutLoad implements Load {
  private server: Postgres | undefined;
  private app: INestApplicationContext | undefined;
  private placing: Promise<void> | undefined;
  private isEnding = false;
  /** When each order was placed. The index is its id and its total. */
  private readonly placedMs: number[] = [];
  private lastCharged = -1;

  constructor(
    private readonly classes: CheckoutClasses,
    private readonly namesrvAddr: string,
    private readonly sendMsgTimeoutMs: number,
  ) {}

  async start(): Promise<void> {
    const { classes, namesrvAddr, sendMsgTimeoutMs } = this;
    this.server = await Postgres.start();
    const connection = { namesrvAddr, client: { namespace: `shop${sendMsgTimeoutMs}` }, producer: { group: 'shop', sendMsgTimeoutMs } };
    @Module({
      imports: [
        RocketMQModule.forRoot({ ensureTopics: 'create', ...connection }),
        TypeOrmModule.forRoot({ type: 'postgres', url: this.server.url, entities: [classes.Order, classes.Charge], synchronize: true }),
        classes.CheckoutModule,
      ],
    })
    class Shop {}
    this.app = await NestFactory.createApplicationContext(Shop, { logger: false, abortOnError: false });
    this.placing = this.placeOrders(this.app);
  }

  goesOnSince(timeMs: number): boolean {
    return (this.placedMs[this.lastCharged] ?? -Infinity) > timeMs;
  }

  async verify(): Promise<number> {
    this.isEnding = true;
    await this.placing;
    const untilEmpty = (what: string, text: string) =>
      until(
        what,
        () => this.app?.get(DataSource).query<unknown[]>(text),
        (rows) => rows?.length === 0,
      );
    await untilEmpty('the outbox is empty', 'SELECT id FROM rocketmq_outbox');
    // A duplicate that has not been consumed yet could still cause a second charge.
    await until(
      'all messages are consumed',
      () => this.app?.get(RocketMQListenerRegistry).lag('billing'),
      (lag) => lag === 0,
    );
    await untilEmpty(`every order has one charge with a send timeout of ${this.sendMsgTimeoutMs} ms`, WRONG_ORDERS);
    return this.placedMs.length;
  }

  async stop(): Promise<void> {
    this.isEnding = true;
    await Promise.allSettled([this.placing]);
    await this.app?.close();
    await this.server?.stop();
  }

  private async placeOrders(app: INestApplicationContext): Promise<void> {
    while (!this.isEnding) {
      const total = this.placedMs.push(performance.now()) - 1;
      await app.get(this.classes.Checkout).place({ id: String(total), total });
      await pause(ORDER_PERIOD_MS);
      const [last] = await app.get(DataSource).query<{ max: number | null }[]>('SELECT max(amount) FROM charge');
      this.lastCharged = last?.max ?? -1;
    }
  }
}
