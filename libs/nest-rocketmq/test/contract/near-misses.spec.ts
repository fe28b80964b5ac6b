// A listener that is almost right does what its author meant. Runs with several versions of Nest.
import 'reflect-metadata';
import { Controller, Injectable, Logger, Module, Scope, UsePipes } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  Ack,
  isRocketMQContext,
  Reject,
  RejectException,
  Retry,
  RocketMQListener,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  type DeliveryReport,
} from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';

let testing: RocketMQTesting;
beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
});
afterAll(() => testing.stop());

const throwing = (value: unknown) => () => {
  throw value;
};

const cases: readonly (readonly [act: () => unknown, end: string])[] = [
  [() => Retry, 'returned Retry'],
  [() => Reject, 'returned Reject'],
  [() => new RejectException('closed'), 'returned Reject'],
  [throwing(Reject('closed')), 'threw RejectException'],
  [throwing(Retry), 'threw RetryException'],
  [throwing(Ack), 'threw'],
];

const toCase = { transform: (index: number) => cases[index]?.[0] ?? throwing(new Error('no such case'))() };

it.each(['provider', 'scoped', 'controller'])('pipes an undecorated payload, and understands misplaced outcomes (%s)', async (host) => {
  const contexts = new Set<boolean>();
  class Listener {
    @UsePipes(toCase)
    @RocketMQListener({ topic: host, group: host, consumeFrom: 'first', maxReconsumeTimes: 0 })
    take(act: () => unknown, ...[context]: unknown[]) {
      contexts.add(isRocketMQContext(context));
      return act();
    }
  }
  const isController = host === 'controller';
  (isController ? Controller() : Injectable({ scope: host === 'scoped' ? Scope.REQUEST : Scope.DEFAULT }))(Listener);
  let onEnd: (end: string) => void = () => undefined;
  const observers = [{ ended: ({ end }: DeliveryReport) => onEnd(end) }];
  @Module({
    imports: [RocketMQModule.forRoot({ ...testing.connectionOptions, observers })],
    [isController ? 'controllers' : 'providers']: [Listener],
  })
  class App {}
  await testing.createTopic(host, 1);
  const app = await NestFactory.create(App, { logger: false, abortOnError: false });
  try {
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    await app.init();
    for (const [index, end] of [...cases.map((one) => one[1]), 'validation failed'].entries()) {
      const ended = new Promise<string>((resolve) => (onEnd = resolve));
      await app.get(RocketMQTemplate).send(host, index);
      expect(await ended).toBe(end);
    }
    expect([...contexts]).toEqual([!isController]);
  } finally {
    await app.close();
  }
});
