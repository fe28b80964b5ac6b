// The carrier and the payment provider are HTTP servers here, which keep their own records.
import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { RocketMQDeadLetters } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import request from 'supertest';
import { Postgres } from '../../../../libs/rocketmq-core/test/kit/postgres.js';
import { Carrier } from '../../src/orders/carrier.js';
import { REMOTE_TIMEOUT_MS } from '../../src/orders/order.js';
import { OrdersService } from '../../src/orders/orders.service.js';
import { PointsService } from '../../src/points/points.service.js';
import { PaymentProvider } from '../../src/refunds/payment-provider.js';
import { nextDelivery, startOrderService, type OrderService } from '../order-service.js';

const FAULTS = ['fails', 'fails after its work', 'hangs', 'hangs after its work'] as const;
type Behaviour = 'works' | 'refuses' | (typeof FAULTS)[number];

/** A server that emits `hanging` for a request that it will never answer. */
class Remote<Result extends string> extends EventEmitter {
  /** How it treats the next request whose path ends in this id. */
  readonly next = new Map<string, Behaviour>();
  private readonly server = createServer(({ url = '' }, response) => {
    const id = url.split('/').at(-1) ?? '';
    const behaviour = this.next.get(id) ?? 'works';
    this.next.delete(id);
    const result = behaviour === 'fails' || behaviour === 'hangs' ? '' : this.work(url.slice(1).split('/'), behaviour === 'refuses');
    if (behaviour.startsWith('hangs')) this.emit('hanging');
    else response.writeHead(behaviour.startsWith('fails') ? 500 : 200, { Connection: 'close' }).end(result);
  }).listen(0, '127.0.0.1');

  constructor(private readonly work: (path: string[], refuses: boolean) => Result) {
    super();
  }

  async call(path: string, signal: AbortSignal): Promise<Result> {
    const response = await fetch(`http://127.0.0.1:${(this.server.address() as AddressInfo).port}/${path}`, { method: 'POST', signal });
    const text = await response.text();
    if (!response.ok) throw new Error(`the remote service responded with ${response.status}`);
    return text as Result;
  }

  async stop(): Promise<void> {
    this.server.close().closeAllConnections();
    await once(this.server, 'close');
  }
}

describe('the order service with a remote carrier and payment provider', () => {
  const parcels = new Set<string>();
  /** The order that each request has refunded, or '' if it has refunded none. */
  const requests = new Map<string, string>();
  const refundsOf = (id: string) => [...requests.values()].filter((orderId) => orderId === id).length;
  let carrier: Remote<'accepted' | 'refused'>;
  let provider: Remote<'refunded' | 'declined'>;
  let postgres: Postgres;
  let testing: RocketMQTesting;
  let service: OrderService;

  /** Lets a deadline of the service expire when a server hangs, and never otherwise, so that the test neither waits nor races. */
  function controlDeadlines(): void {
    const timeout = AbortSignal.timeout.bind(AbortSignal);
    const deadlines: AbortController[] = [];
    jest.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
      if (ms !== REMOTE_TIMEOUT_MS) return timeout(ms);
      const deadline = new AbortController();
      deadlines.push(deadline);
      return deadline.signal;
    });
    for (const remote of [carrier, provider]) remote.on('hanging', () => deadlines.splice(0).forEach((deadline) => deadline.abort()));
  }

  beforeAll(async () => {
    carrier = new Remote(([id = ''], refuses) => {
      if (!refuses) parcels.add(id);
      return parcels.has(id) ? 'accepted' : 'refused';
    });
    // This provider would refund an order twice, so the service has to prevent that.
    provider = new Remote(([requestId = '', orderId = ''], refuses) => {
      if (!requests.has(requestId)) requests.set(requestId, refuses ? '' : orderId);
      return requests.get(requestId) === '' ? 'declined' : 'refunded';
    });
    // The broker checks a transaction only when a test moves its clock.
    [testing, postgres] = await Promise.all([RocketMQTesting.start({ broker: { transactionTimeOut: 90_000 } }), Postgres.start()]);
    service = await startOrderService(testing, { DATABASE_URL: postgres.url });
    Logger.overrideLogger(false);
    controlDeadlines();
    jest.spyOn(service.app.get(Carrier), 'ship').mockImplementation((id, signal) => carrier.call(id, signal));
    const client = service.app.get(PaymentProvider);
    jest.spyOn(client, 'refund').mockImplementation((requestId, id, signal) => provider.call(`${requestId}/${id}`, signal));
    jest.spyOn(client, 'cancel').mockImplementation((requestId, signal) => provider.call(requestId, signal));
  });
  afterAll(async () => {
    await service.stop();
    await Promise.all([testing.stop(), postgres.stop(), carrier.stop(), provider.stop()]);
    jest.restoreAllMocks();
  });

  const orders = () => service.app.get(OrdersService);
  const refund = (id: string) => request(service.app.getHttpServer() as Parameters<typeof request>[0]).post(`/orders/${id}/refund`);

  async function paid(behaviour: Behaviour): Promise<string> {
    const { id } = await orders().place({ customer: randomUUID(), sku: 'book', quantity: 1 }, randomUUID());
    carrier.next.set(id, behaviour);
    await Promise.all([nextDelivery(service, 'order-shipping', id), orders().pay(id)]);
    return id;
  }

  /** Moves the clock of the broker, so that retries and checks become due. */
  async function advanceUntil(isDone: () => boolean | Promise<boolean>): Promise<void> {
    while (!(await isDone())) await testing.advance(30_000);
  }

  async function outcomeOf(id: string) {
    await testing.drain({ timeoutMs: 30_000 });
    const { status, shipping, customer } = await orders().find(id);
    return {
      status,
      shipping,
      parcel: parcels.has(id),
      refunds: refundsOf(id),
      points: await service.app.get(PointsService).balance(customer),
    };
  }
  const shipped = { status: 'PAID', shipping: 'SHIPPED', parcel: true, refunds: 0, points: 10 };
  const refunded = { ...shipped, status: 'REFUNDED', refunds: 1, points: 0 };

  it.each(FAULTS)('reports no shipment while the carrier %s, and ships with the retry', async (fault) => {
    const id = await paid(fault);
    expect(await orders().find(id)).toMatchObject({ shipping: null });
    await advanceUntil(async () => (await orders().find(id)).shipping !== null);
    expect(await outcomeOf(id)).toEqual(shipped);
  });

  it('refuses the refund of a refused order while the result of its resent shipment is unknown', async () => {
    const id = await paid('refuses');
    await testing.waitFor('%DLQ%order-shipping');
    expect(await outcomeOf(id)).toEqual({ ...shipped, shipping: 'REFUSED', parcel: false });
    carrier.next.set(id, 'hangs after its work');
    await Promise.all([nextDelivery(service, 'order-shipping', id), service.app.get(RocketMQDeadLetters).redrive('order-shipping')]);
    await refund(id).expect(409, /is being shipped/);
    await advanceUntil(async () => (await orders().find(id)).shipping === 'SHIPPED');
    expect(await outcomeOf(id)).toEqual(shipped);
  });

  it('reports a declined refund, and accepts another request', async () => {
    const id = await paid('works');
    provider.next.set(id, 'refuses');
    await refund(id).expect(409, /declined/);
    expect(await outcomeOf(id)).toEqual(shipped);
    await Promise.all([nextDelivery(service, 'order-refunds', id), refund(id).expect(202, { result: 'refunded' })]);
    expect(await outcomeOf(id)).toEqual(refunded);
  });

  it.each(FAULTS)('refunds once for two requests if the provider %s', async (fault) => {
    const id = await paid('works');
    provider.next.set(id, fault);
    await refund(id).expect(202, { result: 'pending' });
    await refund(id).expect(202, { result: fault.endsWith('work') ? 'pending' : 'refunded' });
    await advanceUntil(async () => (await orders().find(id)).status === 'REFUNDED');
    expect(await outcomeOf(id)).toEqual(refunded);
  });

  it('completes a refund although the provider also hangs in the first check', async () => {
    const id = await paid('works');
    provider.next.set(id, 'hangs after its work');
    await refund(id).expect(202, { result: 'pending' });
    provider.next.set([...requests].find(([, orderId]) => orderId === id)?.[0] ?? '', 'hangs');
    await advanceUntil(async () => (await orders().find(id)).status === 'REFUNDED');
    expect([provider.next.size, await outcomeOf(id)]).toEqual([0, refunded]);
  });
});
