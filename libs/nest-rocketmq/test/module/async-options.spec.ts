import 'reflect-metadata';
import { Injectable, Logger, Module, type ConfigurableModuleAsyncOptions, type DynamicModule } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientsModule, type ClientProxy, type ClientsModuleOptionsFactory } from '@nestjs/microservices';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as prometheus from 'prom-client';
import { eventually } from 'rocketmq-core/internal/testing';
import { lastValueFrom } from 'rxjs';
import { EmbeddedRocketMQ, EmbeddedRocketMQModule, type EmbeddedRocketMQOptions } from '../../src/embedded/index.js';
import { RocketMQHealthIndicator, RocketMQHealthModule, type RocketMQHealthOptions } from '../../src/health/index.js';
import { RocketMQMetricsModule, type RocketMQMetricsOptions } from '../../src/metrics/index.js';
import {
  RocketMQClient,
  RocketMQConnection,
  RocketMQListener,
  RocketMQModule,
  RocketMQOutbox,
  RocketMQOutboxModule,
  RocketMQTemplate,
  type OutboxStore,
  type RocketMQConnectionOptions,
  type RocketMQOutboxModuleOptions,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule, type RocketMQTestingOptions } from '../../testing/index.js';
import { signal } from '../kit/listening.js';

type Options<T> = Pick<ConfigurableModuleAsyncOptions<T>, 'imports' | 'inject' | 'useFactory' | 'useClass' | 'useExisting'>;

/** The configuration service of an application. */
@Injectable()
class Settings {
  readonly values = new Map<string, unknown>();
}

describe('options that come from elsewhere', () => {
  let testing: RocketMQTesting;
  let folder: string;
  beforeAll(async () => {
    Logger.overrideLogger(['fatal']);
    [testing, folder] = await Promise.all([RocketMQTesting.start(), mkdtemp(join(tmpdir(), 'async-options-'))]);
  });
  afterAll(async () => {
    await testing.stop();
    await rm(folder, { recursive: true, force: true });
  });

  const forms = ['useFactory', 'useClass', 'useExisting'] as const;

  /** The same options in each form that Nest supports. */
  function given<T>(form: (typeof forms)[number], options: T): Options<T> {
    @Injectable()
    class Factory {
      constructor(private readonly settings: Settings) {}
      create(): T {
        return this.settings.values.get('options') as T;
      }
    }
    const settings = { provide: Settings, useFactory: () => Object.assign(new Settings(), { values: new Map([['options', options]]) }) };
    @Module({ providers: [settings, Factory], exports: [Settings, Factory] })
    class SettingsModule {}
    const imports = [SettingsModule];
    if (form === 'useClass') return { imports, useClass: Factory };
    if (form === 'useExisting') return { imports, useExisting: Factory };
    return { imports, inject: [Settings], useFactory: (from: Settings) => Promise.resolve(from.values.get('options') as T) };
  }

  async function application(imports: DynamicModule[], providers: (new () => object)[] = []) {
    @Module({ imports, providers })
    class App {}
    return NestFactory.createApplicationContext(App, { logger: ['fatal'], abortOnError: false });
  }
  const base = () => RocketMQModule.forRoot(testing.connectionOptions);

  describe.each(forms)('%s', (form) => {
    it('RocketMQModule', async () => {
      const options: RocketMQConnectionOptions = { ...testing.connectionOptions, topics: [form] };
      const app = await application([RocketMQModule.forRootAsync({ ...given(form, options), connection: form })]);
      const connection = app.get<RocketMQConnection>(Symbol.for(`nest-rocketmq:connection:${form}`));
      expect(connection.options).toBe(options);
      await new RocketMQTemplate(connection).send('async-module', form);
      expect((await testing.published('async-module')).map(({ payload }) => payload)).toContain(form);
      await app.close();
    });

    it('RocketMQOutboxModule', async () => {
      const added: unknown[] = [];
      const store = { append: (...parts: unknown[]) => Promise.resolve(void added.push(...parts)) } as unknown as OutboxStore<never>;
      const options: RocketMQOutboxModuleOptions = { store, relay: false };
      const app = await application([base(), RocketMQOutboxModule.forRootAsync(given(form, options))]);
      await app.get(RocketMQOutbox).add('transaction', 'async-outbox', form);
      expect(added).toContain('transaction');
      await app.close();
    });

    it('RocketMQHealthModule', async () => {
      const options: RocketMQHealthOptions = { timeoutMs: 7 };
      const app = await application([base(), RocketMQHealthModule.registerAsync(given(form, options))]);
      app.get(RocketMQConnection).probe = () => new Promise(() => undefined);
      expect(await app.get(RocketMQHealthIndicator).check()).toMatchObject({ rocketmq: { error: 'no response within 7 ms' } });
      await app.close();
    });

    it('RocketMQMetricsModule', async () => {
      const register = new prometheus.Registry();
      const options: RocketMQMetricsOptions<prometheus.Registry> = { prometheus, register, buckets: [42] };
      const handled = signal();
      @Injectable()
      class Listens {
        @RocketMQListener({ topic: 'async-metrics', group: `metrics-${form}`, consumeFrom: 'first' })
        take() {
          handled.fire();
        }
      }
      const metrics = RocketMQMetricsModule.registerAsync({ ...given(form, options), connections: ['default'] });
      const app = await application([base(), metrics], [Listens]);
      await app.get(RocketMQTemplate).send('async-metrics', 1);
      await handled.fired;
      await eventually(
        'the call is counted',
        () => register.metrics(),
        (text) => /duration_seconds_bucket\{le="42",.*\} [1-3]/.test(text),
      );
      await app.close();
    });

    it('EmbeddedRocketMQModule', async () => {
      const options: EmbeddedRocketMQOptions = { dataDir: join(folder, form), namesrvPort: 0, brokerPort: 0, broker: { brokerName: form } };
      const app = await application([EmbeddedRocketMQModule.forRootAsync(given(form, options))]);
      const { namesrvAddr } = app.get(EmbeddedRocketMQ);
      const connection = new RocketMQConnection('beside', { namesrvAddr });
      expect((await new RocketMQTemplate(connection).send('async-embedded', 1)).queue.brokerName).toBe(form);
      await connection.close();
      await app.close();
    });
  });

  it('RocketMQTestingModule', async () => {
    const options: RocketMQTestingOptions = { topics: ['async-testing'] };
    const { imports = [], inject = [], useFactory } = given('useFactory', { ...options, options: { defaultGroup: 'said' } });
    const app = await application([
      RocketMQTestingModule.forRootAsync({ imports, inject, useFactory: useFactory as () => typeof options }),
    ]);
    await app.get(RocketMQTemplate).send('async-testing', 1);
    expect(await app.get(RocketMQTesting).published('async-testing')).toHaveLength(1);
    expect(app.get(RocketMQConnection).options.defaultGroup).toBe('said');
    await app.close();
  });

  it.each(['useFactory', 'useClass', 'useExisting'] as const)('ClientsModule with RocketMQClient: %s', async (form) => {
    const own = { customClass: RocketMQClient, options: testing.connectionOptions };
    @Injectable()
    class Factory implements ClientsModuleOptionsFactory {
      createClientOptions() {
        return own;
      }
    }
    @Module({ providers: [Factory], exports: [Factory] })
    class FactoryModule {}
    const as = { useFactory: { useFactory: () => own }, useClass: { useClass: Factory }, useExisting: { useExisting: Factory } }[form];
    const app = await application([ClientsModule.registerAsync([{ name: 'CLIENT', imports: [FactoryModule], ...as }])]);
    const client = app.get<ClientProxy>('CLIENT');
    expect(client).toBeInstanceOf(RocketMQClient);
    await lastValueFrom(client.emit('async-client', form));
    expect((await testing.published('async-client')).map(({ payload }) => payload)).toContain(form);
    await app.close();
  });
});
