import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Controller, Injectable, Logger, Module, Scope, UseGuards, type CanActivate, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { mock } from 'node:test';
import { RocketMQListener, RocketMQTemplate, type RocketMQModuleOptions } from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { Arrivals } from '../kit/listening.js';

const OnOrder = RocketMQListener({ topic: 'orders', group: 'orders', consumeFrom: 'first' });

interface Taking {
  take: (payload: unknown) => void;
}

class Allows implements CanActivate {
  static asked = 0;
  canActivate() {
    Allows.asked += 1;
    return true;
  }
}

describe('a test double in place of a listener', () => {
  let testing: RocketMQTesting;
  const warnings: string[] = [];

  beforeAll(async () => {
    const nothing = () => undefined;
    Logger.overrideLogger({ log: nothing, error: nothing, warn: (text: string) => void warnings.push(text) });
    testing = await RocketMQTesting.start({ topics: ['orders'] });
  });
  afterAll(() => testing.stop());
  beforeEach(() => {
    warnings.length = 0;
    Allows.asked = 0;
  });

  function start(classes: { readonly providers?: Type[]; readonly controllers?: Type[] }, options: RocketMQModuleOptions = {}) {
    @Module({ imports: [RocketMQTestingModule.forRoot({ testing, options })], ...classes })
    class App {}
    return NestFactory.createApplicationContext(App, { abortOnError: false });
  }

  /** The payloads of two calls, the first of which failed. */
  async function callsOf(listener: Type, calls: Arrivals<unknown>): Promise<readonly unknown[]> {
    const app = await start({ providers: [listener] });
    await app.get(RocketMQTemplate).send('orders', listener.name);
    await calls.atLeast(1);
    await testing.drain();
    await testing.advance(11_000);
    const seen = await calls.atLeast(2);
    await testing.drain();
    await app.close();
    return seen;
  }

  const failsOnce = (calls: Arrivals<unknown>) => (payload: unknown) => {
    calls.add(payload);
    if (calls.items.length === 1) throw new Error('once');
  };

  it.each([0, 1])('is called if it is installed after startup, until it is restored (%d guards)', async (guards) => {
    const real: unknown[] = [];
    class Late {
      @UseGuards(...[Allows].slice(0, guards))
      @RocketMQListener({ topic: `late-${guards}`, group: `late-${guards}`, consumeFrom: 'first' })
      take(payload: unknown) {
        real.push(payload);
      }
    }
    await testing.createTopic(`late-${guards}`);
    const app = await start({ providers: [Late] });
    const deliver = (payload: string) =>
      app
        .get(RocketMQTemplate)
        .send(`late-${guards}`, payload)
        .then(() => testing.drain());
    for (const target of [app.get(Late), Late.prototype]) {
      const spy = jest.spyOn(target, 'take').mockImplementationOnce(() => undefined);
      for (const payload of ['faked', 'spied']) await deliver(payload);
      expect(spy.mock.calls.map(([payload]) => payload)).toEqual(['faked', 'spied']);
      spy.mockRestore();
    }
    await deliver('restored');
    await app.close();
    expect([real, Allows.asked]).toEqual([['spied', 'spied', 'restored'], guards * 5]);
  });

  it.each<[string, (prototype: Taking, fake: Taking['take']) => unknown]>([
    ['jest', (prototype, fake) => jest.spyOn(prototype, 'take').mockImplementation(fake)],
    ['node:test', (prototype, fake) => mock.method(prototype, 'take', fake)],
  ])('is called for each message, and fails as the method would: %s', async (_framework, replace) => {
    @Injectable()
    class Plain {
      @OnOrder
      take(payload: unknown) {
        return payload;
      }
    }
    const calls = new Arrivals<unknown>();
    replace(Plain.prototype, failsOnce(calls));
    expect(await callsOf(Plain, calls)).toEqual(['Plain', 'Plain']);
    expect(warnings.filter((line) => line.includes('test double'))).toEqual([]);
  });

  it.each([
    ['a plain provider', Scope.DEFAULT, []],
    ['a provider with a guard', Scope.DEFAULT, [Allows]],
    ['a request-scoped provider with a guard', Scope.REQUEST, [Allows]],
  ])('may also be a wrapper that the constructor installs in %s', async (_, scope, guards) => {
    const calls = new Arrivals<unknown>();
    @Injectable({ scope })
    class Wrapped {
      constructor() {
        const take = this.take.bind(this);
        this.take = (payload) => (failsOnce(calls)(payload), take(payload));
      }
      @OnOrder
      @UseGuards(...guards)
      take(payload: unknown) {
        return payload;
      }
    }
    expect(await callsOf(Wrapped, calls)).toEqual(['Wrapped', 'Wrapped']);
    expect(Allows.asked).toBe(2 * guards.length);
  });

  it('calls the method when it only looks on', async () => {
    const calls = new Arrivals<unknown>();
    @Injectable()
    class Watched {
      @OnOrder
      take(payload: unknown) {
        failsOnce(calls)(payload);
      }
    }
    const spy = jest.spyOn(Watched.prototype, 'take');
    expect(await callsOf(Watched, calls)).toEqual(['Watched', 'Watched']);
    expect(spy).toHaveBeenCalledTimes(2);
  });

  it.each([
    ['singleton', Scope.DEFAULT],
    ['request-scoped', Scope.REQUEST],
  ])('stands behind the guards of its class, and says that those of the method are not asked: %s', async (_scope, scope) => {
    @Injectable({ scope })
    @UseGuards(Allows)
    class Guarded {
      @OnOrder
      @UseGuards(Allows)
      take(payload: unknown) {
        return payload;
      }
    }
    const calls = new Arrivals<unknown>();
    jest.spyOn(Guarded.prototype, 'take').mockImplementation(failsOnce(calls));
    expect(await callsOf(Guarded, calls)).toEqual(['Guarded', 'Guarded']);
    expect(Allows.asked).toBe(2);
    expect(warnings).toContain("Guarded.take is a test double, so the method's guards, interceptors, pipes and filters will not run");
  });

  it.each<[string, RocketMQModuleOptions, readonly string[]]>([
    ['says so', {}, ['Web.take is a test double, so RocketMQServer will not call it']],
    ['needs not say so in a process without listeners', { listeners: false }, []],
  ])('keeps no application from its start on a controller, and %s', async (_what, options, said) => {
    @Controller()
    class Web {
      @OnOrder
      take(payload: unknown) {
        return payload;
      }
    }
    jest.spyOn(Web.prototype, 'take');
    const app = await start({ controllers: [Web] }, options);
    await app.close();
    expect(warnings).toEqual(said);
  });
});
