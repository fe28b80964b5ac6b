// Removes each safeguard of the order service in turn, and expects its rehearsal to fail.
import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Logger, type Type } from '@nestjs/common';
import { rehearse } from 'nest-rocketmq/testing';
import { Postgres } from '../../../../libs/rocketmq-core/test/kit/postgres.js';
import { AppModule } from '../../src/app.module.js';
import { OrderConfirmationListener } from '../../src/orders/order-confirmation.listener.js';
import { OrderShippingListener } from '../../src/orders/order-shipping.listener.js';
import type { OrderStatus } from '../../src/orders/order.js';
import { OrdersRepository } from '../../src/orders/orders.repository.js';
import { expectedResult, paidAndUnpaid, scenarioSettings } from '../rehearsal-scenario.js';
import { withSettings } from '../shop.js';
import { empty } from '../test-database.js';

const IDEMPOTENT = 'nest-rocketmq:idempotent';
const TIMEOUT_MS = 900_000;
/** Trying every fault takes many minutes. `npm run test:long` does not find this file, so run it with `TEST_SIZE=long TEST_BREADTH=release`. */
const isLong = process.env.TEST_SIZE === 'long';

let postgres: Postgres;

/** Injects faults only into the given listener, which saves time. */
const rehearseAt = (name?: string, selection: { only?: string } = {}) =>
  withSettings({ ...scenarioSettings, DATABASE_URL: postgres.url }, () =>
    rehearse({
      ...paidAndUnpaid(),
      module: AppModule,
      reset: empty,
      runsMax: Infinity,
      skip: ({ listener }) => name !== undefined && listener !== name,
      ...selection,
    }),
  );

function removeCondition(status: OrderStatus): void {
  const original = Reflect.get(OrdersRepository.prototype, 'changeStatus');
  jest.spyOn(OrdersRepository.prototype, 'changeStatus').mockImplementation(function (this: OrdersRepository, id, from, to) {
    return original.call(this, id, to === status ? ['PLACED', 'CONFIRMED', 'PAID', 'CANCELLED'] : from, to);
  });
}

beforeAll(async () => {
  Logger.overrideLogger(false);
  postgres = await Postgres.start();
});
afterEach(() => void jest.restoreAllMocks());
afterAll(() => postgres.stop());

describe('the rehearsal of the order service', () => {
  if (isLong)
    it(
      'passes with every fault while the service is intact',
      async () => {
        expect((await rehearseAt()).result).toEqual(expectedResult);
      },
      TIMEOUT_MS,
    );

  it.each<[string, Type]>([
    ['confirm', OrderConfirmationListener],
    ['ship', OrderShippingListener],
  ])(
    'reports %s without @Idempotent',
    async (method, listener) => {
      const prototype = listener.prototype as object;
      const options: unknown = Reflect.getOwnMetadata(IDEMPOTENT, prototype, method);
      expect(Reflect.deleteMetadata(IDEMPOTENT, prototype, method)).toBe(true);
      const name = `${listener.name}.${method}`;
      const only = `${name}#1:concurrent`;
      try {
        await expect(rehearseAt(name, isLong ? {} : { only })).rejects.toThrow(`Repeat this run with only: '${only}'`);
      } finally {
        Reflect.defineMetadata(IDEMPOTENT, options, prototype, method);
      }
    },
    TIMEOUT_MS,
  );

  if (isLong)
    it(
      'reports a confirmation without its condition on the status',
      async () => {
        removeCondition('CONFIRMED');
        // The payment can overtake the confirmation even without a fault. If it does so in every run, the result is wrong each time.
        const rehearsal = rehearseAt('OrderConfirmationListener.confirm').then(({ result }) => expect(result).toEqual(expectedResult));
        await expect(rehearsal).rejects.toThrow(/cancelled|can be refunded only|declined the refund|late payment/i);
      },
      TIMEOUT_MS,
    );

  it(
    'reports a cancellation without its condition on the status',
    async () => {
      removeCondition('CANCELLED');
      // The reminder then cancels the paid order, which can no longer be refunded.
      await expect(rehearseAt('OrderConfirmationListener.cancelUnpaid')).rejects.toThrow('declined the refund');
    },
    TIMEOUT_MS,
  );

  // No listener pays, so this removal already fails the run without a fault.
  it(
    'reports a payment without its condition on the status',
    async () => {
      removeCondition('PAID');
      await expect(rehearseAt()).rejects.toThrow('the late payment was accepted');
    },
    TIMEOUT_MS,
  );
});
