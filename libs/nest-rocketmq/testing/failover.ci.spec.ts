import 'reflect-metadata';
import { Injectable, Logger } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Test } from '@nestjs/testing';
import { eventually } from 'rocketmq-core/internal/testing';
import { OrderlyListener, RocketMQListener, RocketMQTemplate, TransactionListener } from '../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from './index.js';

const patiently = { timeoutMs: 60_000 };

@Injectable()
class Shop {
  readonly steps = new Set<number>();
  failures = 0;

  @OrderlyListener({ topic: 'steps', group: 'steps', consumeFrom: 'first' })
  step(@Payload('n') n: number) {
    this.steps.add(n);
  }

  @RocketMQListener({ topic: 'poison', group: 'poison', maxReconsumeTimes: 1, consumeFrom: 'first' })
  fail() {
    this.failures += 1;
    throw new Error('never works');
  }
}

@TransactionListener({ topic: 'payments' })
@Injectable()
class Payments {
  isDecided = false;

  executeLocalTransaction() {
    return 'unknown' as const;
  }

  checkLocalTransaction() {
    return this.isDecided ? ('commit' as const) : ('unknown' as const);
  }
}

describe('RocketMQTesting with replicas', () => {
  const ends: (() => Promise<void>)[] = [];
  beforeAll(() => void Logger.overrideLogger(false));
  afterEach(() => Promise.all(ends.splice(0).map((end) => end())));

  it('keeps order, timers, transactions, retries and dead letters going when masters are taken away', async () => {
    const imports = [
      RocketMQTestingModule.forRoot({
        replicas: 3,
        topics: ['steps', 'poison', 'payments', 'reminders'],
        options: { producer: { group: 'shop' } },
      }),
    ];
    const app = await Test.createTestingModule({ imports, providers: [Shop, Payments] }).compile();
    app.useLogger(false);
    ends.push(() => app.close());
    await app.init();
    const [testing, template, shop] = [app.get<RocketMQTesting>(RocketMQTesting), app.get(RocketMQTemplate), app.get(Shop)];
    const step = (n: number) => template.send('steps', { n }, { shardingKey: 'order' });

    await step(1);
    await template.send('reminders', {}, { delayMs: 40_000 });
    await template.sendInTransaction({ destination: 'payments', payload: {} }, undefined);
    await template.send('poison', {});
    await eventually(() => shop.failures > 0);

    await testing.stopMaster();
    await step(2);
    await testing.restartReplicas();
    await testing.stopMaster();
    await testing.waitForMaster(patiently);
    await step(3);
    await eventually(() => shop.steps.size === 3);
    expect([...shop.steps]).toEqual([1, 2, 3]);

    app.get(Payments).isDecided = true;
    await testing.advance(65_000);
    for (const topic of ['reminders', 'payments', '%DLQ%poison']) await testing.waitFor(topic, undefined, patiently);
    await testing.drain(patiently);
    expect(await testing.published('steps')).toHaveLength(3);
  });

  it('names the option that a fail-over needs', async () => {
    await expect(RocketMQTesting.start({ replicas: 2 })).rejects.toThrow('1, 3, 4, 5, not 2');
    const single = await RocketMQTesting.start();
    ends.push(() => single.stop());
    await expect(single.stopMaster()).rejects.toThrow('start with replicas: 3');
  });
});
