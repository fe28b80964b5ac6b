import { jest } from '@jest/globals';
import { ConflictException, type INestApplicationContext } from '@nestjs/common';
import { RocketMQDeadLetters, RocketMQTemplate } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import { createHash, randomUUID } from 'node:crypto';
import { Carrier } from '../src/orders/carrier.js';
import { topics } from '../src/orders/order-messages.js';
import { OrdersService } from '../src/orders/orders.service.js';
import { POINTS_PER_ITEM } from '../src/points/points.listener.js';
import { PointsService } from '../src/points/points.service.js';
import { PaymentProvider } from '../src/refunds/payment-provider.js';
import { RefundsService } from '../src/refunds/refunds.service.js';

const CARRIERS = ['accepted', 'refused', 'down', 'accepted during a refund'] as const;
const REFUNDS = ['made', 'request lost', 'result lost'] as const;

/** The service may refuse a request that comes at the wrong time. */
function unlessConflict(error: unknown): void {
  if (!(error instanceof ConflictException)) throw error;
}

/** Causes the events in the life of a shop, and records what the carrier and the payment provider do for each order. */
export class ShopEvents {
  private readonly request = { customer: randomUUID(), sku: 'book', quantity: 1 };
  private readonly effects = new Map<string, ('parcel' | 'refund')[]>();
  private readonly paid = new Set<string>();
  private readonly lostRefunds = new Map<string, (typeof REFUNDS)[number]>();
  private readonly orders: OrdersService;
  private readonly testing: RocketMQTesting;
  private carrier: (typeof CARRIERS)[number] = 'accepted';

  constructor(private readonly app: INestApplicationContext) {
    this.orders = app.get(OrdersService);
    this.testing = app.get(RocketMQTesting);
    jest.spyOn(app.get(Carrier), 'ship').mockImplementation((id) => this.ship(id));
    const provider = app.get(PaymentProvider);
    jest.spyOn(provider, 'refund').mockImplementation(async (requestId, id, signal) => {
      const fault = this.lostRefunds.get(id);
      if (fault === 'request lost') throw new Error('the request was lost');
      const result = await PaymentProvider.prototype.refund.call(provider, requestId, id, signal);
      if (result === 'refunded') this.effects.get(id)?.push('refund');
      if (fault === 'result lost') throw new Error('the result was lost');
      return result;
    });
  }

  async place(): Promise<string> {
    const { id } = await this.orders.place(this.request, randomUUID());
    this.effects.set(id, []);
    return id;
  }

  async pay(id: string, carrier: (typeof CARRIERS)[number]): Promise<void> {
    this.carrier = carrier;
    await this.orders.pay(id).then(() => this.paid.add(id), unlessConflict);
  }

  async refund(id: string, how: (typeof REFUNDS)[number]): Promise<void> {
    this.lostRefunds.set(id, how);
    await this.app.get(RefundsService).refund(id).catch(unlessConflict);
  }

  async resendDeadLetters(carrier: (typeof CARRIERS)[number]): Promise<void> {
    this.carrier = carrier;
    await this.app.get(RocketMQDeadLetters).redrive('order-shipping', { from: 'pending' });
  }

  /** Lets retries, transaction checks and the cancellations of unpaid orders become due. */
  async wait(ms: number): Promise<void> {
    await this.testing.drain();
    await this.testing.advance(ms);
    await this.testing.drain();
  }

  /** The seed chooses the events. Listeners keep running between most of them, so their timing can still vary. */
  async mix(seed: string, count: number): Promise<void> {
    let draws = 0;
    const pick = <T>(list: readonly T[]) =>
      list.at(createHash('sha256').update(`${seed} ${draws++}`).digest().readUInt32BE() % list.length) as T;
    const events: ((id: string) => Promise<unknown>)[] = [
      (id) => this.pay(id, pick(CARRIERS)),
      (id) => this.pay(id, 'refused').then(() => this.wait(6000)),
      (id) => this.refund(id, pick(REFUNDS)),
      (id) => Promise.all([this.refund(id, pick(REFUNDS)), this.resendDeadLetters(pick(CARRIERS))]),
      (id) => this.duplicate(id),
      () => this.wait(pick([0, 11_000, 61_000])),
    ];
    for (let step = 0; step < count; step += 1) {
      if (step % 5 === 0) await this.place();
      await pick(events)(pick([...this.effects.keys()].slice(-3)));
    }
  }

  /** Lets the shop finish its work with a working carrier, and checks its invariants. @returns the effects of each order */
  async finish(): Promise<string[][]> {
    for (let minute = 0; minute < 30; minute += 1) {
      await this.resendDeadLetters('accepted');
      await this.wait(62_000);
      if (await this.isFinished()) break;
    }
    await this.testing.drain();
    for (const [id, effects] of this.effects) await this.check(id, effects);
    const kept = [...this.paid].filter((id) => !this.effects.get(id)?.includes('refund'));
    expect(await this.app.get(PointsService).balance(this.request.customer)).toBe(kept.length * POINTS_PER_ITEM);
    return [...this.effects.values()];
  }

  private async isFinished(): Promise<boolean> {
    const orders = await Promise.all([...this.effects.keys()].map((id) => this.orders.find(id)));
    return orders.every(({ id, status, shipping }) =>
      this.effects.get(id)?.includes('refund') ? status === 'REFUNDED' : status === 'CANCELLED' || shipping === 'SHIPPED',
    );
  }

  private async check(id: string, effects: string[]): Promise<void> {
    const isPaid = this.paid.has(id);
    // A customer who has paid gets the parcel or the money, each at most once, and never the parcel after the money.
    expect(isPaid ? [['parcel'], ['refund'], ['parcel', 'refund']] : [[]]).toContainEqual(effects);
    const changes = isPaid ? ['paid', ...effects.map((effect) => (effect === 'parcel' ? 'shipped' : 'refunded'))] : ['cancelled'];
    expect(await this.orders.history(id)).toEqual(['confirmed', ...changes]);
    const { status, shipping } = await this.orders.find(id);
    expect([status.toLowerCase(), shipping === 'SHIPPED']).toEqual([
      changes.findLast((change) => change !== 'shipped'),
      effects.includes('parcel'),
    ]);
  }

  private async duplicate(orderId: string): Promise<void> {
    const template = this.app.get(RocketMQTemplate);
    await template.send(topics.placed, { orderId, ...this.request });
    if (this.paid.has(orderId)) await template.send(topics.shipment, { orderId });
    const change = (await this.testing.published(topics.changed)).findLast(({ payload }) => payload.orderId === orderId);
    if (change) await template.send(topics.changed, change.payload, { shardingKey: orderId });
  }

  private async ship(id: string): Promise<'accepted' | 'refused'> {
    if (this.carrier === 'down') throw new Error('the carrier is down');
    if (this.carrier === 'refused') return 'refused';
    if (this.carrier === 'accepted during a refund') await this.refund(id, 'made');
    this.effects.get(id)?.push('parcel');
    return 'accepted';
  }
}
