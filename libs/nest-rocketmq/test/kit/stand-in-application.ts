import { Logger, Module, type INestApplicationContext, type Provider } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { MemoryIdempotencyStore, type DeliveryObserver, type DeliveryReport, type IdempotencyStore } from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';

export function standInApplication(testing: RocketMQTesting, providers: Provider[] = [], observers: DeliveryObserver[] = []) {
  @Module({ imports: [RocketMQTestingModule.forRoot({ testing, standInDatabase: true, options: { observers } })], providers })
  class App {}
  return NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
}

/** Starts one application for a `describe` block. @returns a function that makes a scene whose effects are kept in an array */
export function useMemoryScenes() {
  let running: { app: INestApplicationContext; testing: RocketMQTesting };
  let [count, reports] = [0, [] as DeliveryReport[]];
  beforeAll(async () => {
    Logger.overrideLogger(false);
    const testing = await RocketMQTesting.start();
    running = { testing, app: await standInApplication(testing, [], [{ ended: (report) => reports.push(report) }]) };
  });
  afterAll(() => running.app.close().then(() => running.testing.stop()));
  return (store: IdempotencyStore = new MemoryIdempotencyStore()) => {
    const written: number[] = [];
    [count, reports] = [count + 1, []];
    const write = (value: number) => written.push(value);
    return Promise.resolve({ ...running, store, reports, name: String(count), write, effects: () => written.sort() });
  };
}
