import 'reflect-metadata';
import { Injectable, Logger, Module, type DynamicModule, type LoggerService, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { isNoPermission, type Credentials, type CredentialsSource } from 'rocketmq-core/client';
import { SIGNATURE, signatureOf } from 'rocketmq-core/internal/protocol';
import { eventually } from 'rocketmq-core/internal/testing';
import { firstValueFrom } from 'rxjs';
import { inspect } from 'node:util';
import type { EmbeddedRocketMQOptions } from '../../src/embedded/index.js';
import { RocketMQHealthIndicator } from '../../src/health/index.js';
import {
  RocketMQClient,
  RocketMQConnection,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQTemplate,
  templateToken,
  type RocketMQModuleOptions,
} from '../../src/index.js';
import { Cluster } from '../kit/cluster.js';

const shop: Credentials = { accessKey: 'shop', secretKey: 'secret-of-the-shop' };
const wrong: Credentials = { accessKey: 'shop', secretKey: 'secret-of-yesterday' };

describe('credentials of an application', () => {
  let cluster: Cluster;
  let checks = false;
  const signatures = new Set<string>();
  const lines: string[] = [];
  const write = (...parts: unknown[]) => void lines.push(parts.map((part) => (typeof part === 'string' ? part : inspect(part))).join(' '));
  const logger: LoggerService = { log: write, warn: write, error: write, debug: write };

  /** Lets the broker refuse what the shop has not signed. */
  const intercept: EmbeddedRocketMQOptions['intercept'] = (route) => ({
    ...route,
    handler: (request) => {
      const { ext, body } = request;
      signatures.add(ext.get(SIGNATURE) ?? 'none');
      const isRight = ext.get(SIGNATURE) === signatureOf(ext, body === undefined ? [] : [body], shop.secretKey);
      return isRight || !checks ? route.handler(request) : { code: 16, remark: 'check signature failed.' };
    },
  });

  beforeAll(async () => {
    Logger.overrideLogger(['warn']);
    cluster = await Cluster.start({ intercept });
    await cluster.createTopic('secured');
    await cluster.beside.close();
    checks = true;
  });
  afterAll(() => cluster.stop());
  beforeEach(() => {
    lines.length = 0;
    Logger.overrideLogger(logger);
  });

  const optionsWith = (credentials: CredentialsSource): RocketMQModuleOptions => ({
    namesrvAddr: cluster.namesrvAddr,
    client: { credentials },
  });

  function start(imports: readonly DynamicModule[], providers: readonly Type[] = []) {
    @Module({ imports: [...imports], providers: [...providers] })
    class App {}
    return NestFactory.createApplicationContext(App, { logger, abortOnError: false });
  }

  /** Prints everything, with the log, and looks for what must not be there. */
  function expectNothingSecret(...things: readonly unknown[]): void {
    const printed = [...lines, ...things.flatMap((one) => [inspect(one, { depth: 5 }), String(one)])].join('\n');
    for (const secret of [shop.secretKey, wrong.secretKey, ...signatures]) expect(printed).not.toContain(secret);
  }

  it('log in each of its connections and its ClientProxy', async () => {
    const received: string[] = [];
    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 'secured', group: 'secured', consumeFrom: 'first' })
      take(text: string) {
        received.push(text);
      }
    }
    const billing = RocketMQModule.forRootAsync({ connection: 'billing', useFactory: () => optionsWith(() => shop) });
    const app = await start([RocketMQModule.forRoot(optionsWith(shop)), billing], [Listener]);
    const proxy = new RocketMQClient(optionsWith(shop));
    await app.get(RocketMQTemplate).send('secured', 'default');
    await app.get<RocketMQTemplate>(templateToken('billing')).send('secured', 'billing');
    await firstValueFrom(proxy.emit('secured', 'proxy'));
    await eventually(
      'three messages',
      () => Promise.resolve(received.length),
      (count) => count === 3,
    );
    expect(received.toSorted()).toEqual(['billing', 'default', 'proxy']);
    const connection = app.get(RocketMQConnection);
    const health = await new RocketMQHealthIndicator(connection, app.get(RocketMQListenerRegistry)).check();
    expect(health.rocketmq.status).toBe('up');
    expectNothingSecret(connection, app.get(RocketMQTemplate), proxy, JSON.stringify([connection.options, health]));
    await proxy.close();
    await app.close();
  });

  it('fail the start when the cluster refuses them, also of an application that only sends', async () => {
    const refusal = await start([RocketMQModule.forRoot(optionsWith(wrong))]).catch((error: unknown) => error);
    expect(isNoPermission(refusal)).toBe(true);
    expect(refusal).toMatchObject({ responseCode: 16, remark: 'check signature failed.' });
    const proxy = new RocketMQClient(optionsWith(wrong));
    const another = await proxy.connect().catch((error: unknown) => error);
    expect(isNoPermission(another)).toBe(true);
    expectNothingSecret(refusal, another, proxy);
    await proxy.close();
  });

  it('may become right later when the connection starts in the background', async () => {
    let current = wrong;
    const app = await start([RocketMQModule.forRoot({ ...optionsWith(() => current), startup: 'background' })]);
    const connection = app.get(RocketMQConnection);
    const indicator = new RocketMQHealthIndicator(connection, app.get(RocketMQListenerRegistry));
    const refused = await eventually(
      'the reason',
      () => indicator.check(),
      ({ rocketmq }) => 'error' in rocketmq,
    );
    expect(refused.rocketmq).toMatchObject({ status: 'down', error: expect.stringContaining('code 16: check signature failed.') });
    expect(lines.filter((line) => line.startsWith('connection default failed to start'))).toHaveLength(1);
    expectNothingSecret(connection, JSON.stringify(refused));
    current = shop;
    await eventually(
      'health',
      () => indicator.check(),
      ({ rocketmq }) => rocketmq.status === 'up',
    );
    await app.close();
  });

  it.each([{ credentials: shop }, { tls: true }])(
    'are refused beside the option client instead of in it, as is tls (%#)',
    async (misplaced) => {
      const module = RocketMQModule.forRootAsync({ useFactory: () => ({ namesrvAddr: cluster.namesrvAddr, ...misplaced }) });
      await expect(start([module])).rejects.toThrow('is a client option: set it as client: {');
    },
  );
});
