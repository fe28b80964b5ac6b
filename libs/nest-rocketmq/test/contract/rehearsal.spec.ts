// Runs with several versions of Nest and with several test runners.
import 'reflect-metadata';
import { Injectable, Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Idempotent, RocketMQListener, RocketMQTemplate } from 'nest-rocketmq';
import { rehearse, RocketMQTestingModule } from 'nest-rocketmq/testing';

describe('a rehearsal', () => {
  beforeEach(() => void Logger.overrideLogger(['warn', 'error']));

  it('reports the listener that counts a message twice, and not the idempotent one', async () => {
    @Injectable()
    class Counters {
      readonly counts = { plain: 0, once: 0 };

      @RocketMQListener({ topic: 'orders', group: 'plain' })
      plain() {
        this.counts.plain += 1;
      }

      @Idempotent()
      @RocketMQListener({ topic: 'orders', group: 'once' })
      once() {
        this.counts.once += 1;
      }
    }
    const logged: string[] = [];
    const rehearsal = rehearse({
      broker: { topics: ['orders'] },
      app: (testing) => {
        @Module({ imports: [RocketMQTestingModule.forRoot({ testing, standInDatabase: true })], providers: [Counters] })
        class App {}
        return NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
      },
      act: (app) => app.get(RocketMQTemplate).send('orders', 1),
      observe: (app) => app.get(Counters).counts,
      skip: ({ fault }) => fault !== 'redelivered',
      log: (text) => void logged.push(text),
    });
    await expect(rehearsal).rejects.toThrow(
      /^1 of 2 runs with an injected fault gave a different result.*only: 'Counters.plain#1:redelivered'$/s,
    );
    expect(logged).toEqual([expect.stringContaining('The rehearsal left out the following')]);
  });

  it('reports an unhandled rejection of late work, which the test runner does not see', async () => {
    @Injectable()
    class Mailer {
      @RocketMQListener({ topic: 'orders', group: 'mailer' })
      confirm() {
        setTimeout(() => void Promise.reject(new Error('the mail server is down')), 1);
      }
    }
    const rehearsal = rehearse({
      broker: { topics: ['orders'] },
      app: (testing) => {
        @Module({ imports: [RocketMQTestingModule.forRoot({ testing })], providers: [Mailer] })
        class App {}
        return NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
      },
      act: (app) => app.get(RocketMQTemplate).send('orders', 1),
      observe: () => 0,
    });
    await expect(rehearsal).rejects.toThrow(
      /work that Mailer.confirm did not await caused an unhandled rejection.*the mail server is down/,
    );
  });
});
