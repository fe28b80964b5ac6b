/** @jest-environment <rootDir>/tools/jest/environment.mjs */
import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Test } from '@nestjs/testing';
import { RocketMQListener, RocketMQModule, RocketMQTemplate } from '../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from './index.js';

class Billing {
  readonly seen: unknown[] = [];

  @RocketMQListener({ topic: 'orders', group: 'billing' })
  bill(order: unknown) {
    this.seen.push(order);
  }
}

async function start() {
  const imports = [RocketMQModule.forRoot({}), RocketMQTestingModule.override()];
  const app = await (await Test.createTestingModule({ imports, providers: [Billing] }).compile()).init();
  return { app, testing: app.get<RocketMQTesting>(RocketMQTesting), template: app.get(RocketMQTemplate) };
}

describe('a test with fake timers', () => {
  afterEach(() => void jest.useRealTimers());

  it('can send while they stand still, and names the setting when it starts or waits for a broker', async () => {
    const { app, testing, template } = await start();
    jest.useFakeTimers();
    await template.send('orders', 1);
    const waits = [start(), testing.waitFor('missing'), testing.advance(1000)];
    await Promise.all(waits.map((wait) => expect(wait).rejects.toThrow('advanceTimers: true')));
    jest.useRealTimers();
    await app.close();
  });

  it('can rebalance after they were removed during an advance', async () => {
    const { app, testing } = await start();
    await testing.drain();
    jest.useFakeTimers({ advanceTimers: true });
    void testing.advance(60_000);
    // The first step has been taken, and the advance is waiting for fake turns of the event loop.
    await new Promise((resolve) => setTimeout(resolve, 100));
    jest.useRealTimers();
    await expect(testing.rebalance('billing')).resolves.toBeUndefined();
    await app.close();
  });

  it.each(['before', 'after'])('works if they advance, and are installed %s startup', async (when) => {
    if (when === 'before') jest.useFakeTimers({ advanceTimers: true });
    const { app, testing, template } = await start();
    if (when === 'after') jest.useFakeTimers({ advanceTimers: true });
    await template.send('invoices', 1);
    await template.send('orders', 1, { delayMs: 1000 });
    await testing.advance(2000);
    await testing.waitFor('orders');
    await testing.drain();
    expect(app.get(Billing).seen).toEqual([1]);
    await app.close();
  });
});
