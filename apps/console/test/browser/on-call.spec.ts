import 'reflect-metadata';
import { jest } from '@jest/globals';
import type { INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import {
  pgAdapter,
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQTemplate,
} from 'nest-rocketmq';
import { RocketMQHealthIndicator } from 'nest-rocketmq/health';
import { RocketMQMetricsModule } from 'nest-rocketmq/metrics';
import pg from 'pg';
import type { Browser } from 'playwright-core';
import * as prometheus from 'prom-client';
import { ClientInstance } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { Postgres } from '../../../../libs/rocketmq-core/test/kit/postgres.js';
import { ifLong, itInLongSet } from '../../../../libs/rocketmq-core/test/kit/sizes.js';
import { launchBrowser } from '../../../../tools/peers/browser.mjs';
import { LoopbackGuard, RocketMQConsoleModule, type RocketMQConsoleOptions } from '../../src/nest/index.js';
import { jsonRows, runLine } from '../cli/terminal.js';
import { ApiClient } from '../server/api-client.js';
import { ConsoleFixture, root, withLogin } from '../server/console-fixture.js';
import { expectSoon, Viewer, webRoot } from './viewer.js';

jest.setTimeout(120_000);

const key = '<img/src=x>4711';
const reason = '<b>no such account</b>';
const credentials = { accessKey: root.username, secretKey: root.password };
const kinds = ['blocked', 'outbox-failed', 'outbox-waiting', 'paused', 'retrying'];
const register = new prometheus.Registry();
const booked: string[] = [];

let fixture: ConsoleFixture;
let postgres: Postgres;
let pool: pg.Pool;
let browser: Browser;
let app: INestApplication;
let url: string;

const measuredKinds = async () => (await register.metrics()).match(/(?<=^rocketmq_application_problems.*kind=")[^"]+(?=.* 1$)/gm)?.sort();
const health = async () =>
  (await new RocketMQHealthIndicator(app.get(RocketMQConnection), app.get(RocketMQListenerRegistry), { timeoutMs: 20_000 }).check())
    .rocketmq;
const rowStates = async () =>
  (await pool.query<{ failed: boolean }>('SELECT failed_at IS NOT NULL AS failed FROM rocketmq_outbox ORDER BY position')).rows.map(
    ({ failed }) => failed,
  );

async function startShop(): Promise<void> {
  const { namesrvAddr } = fixture.cluster;
  const mount = (path: string, options?: Partial<RocketMQConsoleOptions>) =>
    RocketMQConsoleModule.forRoot({
      path,
      webRoot,
      guard: LoopbackGuard,
      logger: fixture.options.logger,
      connection: { namesrvAddr, credentials },
      ...options,
    });
  const imports = [
    RocketMQModule.forRoot({ namesrvAddr, client: { credentials } }),
    RocketMQDatabaseModule.forRoot({ adapter: pgAdapter(pool), createTables: true, relay: false }),
    RocketMQMetricsModule.register({ prometheus, register, lag: false }),
    mount('console'),
    mount('read-only', { readOnly: true }),
    mount('login', { connection: { namesrvAddr } }),
  ];
  app = await NestFactory.create({ module: class Shop {}, imports }, new ExpressAdapter(), {
    logger: false,
    abortOnError: false,
    forceCloseConnections: true,
  });
  await app.listen(0, '127.0.0.1');
  url = await app.getUrl();
}

async function causeIncidents(): Promise<void> {
  const [registry, template] = [app.get(RocketMQListenerRegistry), app.get(RocketMQTemplate)];
  await new ApiClient(`${url}/console/`).call('POST topic', { topic: 'orders', readQueueNums: 1, writeQueueNums: 1 });
  for (const step of ['placed', 'broken', 'paid']) await template.send('orders', { step }, { keys: key, shardingKey: key });
  const listener = (group: string) => ({
    id: group,
    group,
    topic: 'orders',
    consumeFrom: 'first' as const,
    handler: ({ step }: { step: string }) => {
      if (step === 'broken' || group === 'carrier') throw new Error(group === 'carrier' ? 'the carrier responded with 503' : reason);
      if (group === 'ledger') booked.push(step);
    },
  });
  const retry = { backoff: [10, 10, 600_000] };
  await registry.register({ ...listener('ledger'), orderly: true, retry });
  await registry.register({ ...listener('billing'), retry });
  await registry.register({ ...listener('carrier'), retry: { pauseOn: [Error] } });
  for (const id of [1, 2, 3]) await app.get(RocketMQDatabase).transaction(() => template.send('orders', { id }, { keys: `${key}-${id}` }));
  await pool.query("UPDATE rocketmq_outbox SET added_at = now() - interval '1 hour'");
  await pool.query(
    "UPDATE rocketmq_outbox SET failed_at = now(), last_error = '<i>too large</i>' WHERE position < (SELECT max(position) FROM rocketmq_outbox)",
  );
}

beforeAll(async () => {
  [fixture, postgres, browser] = await Promise.all([ConsoleFixture.start(['broker-a'], withLogin), Postgres.start(), launchBrowser()]);
  pool = new pg.Pool({ connectionString: postgres.url }).on('error', () => undefined);
  await startShop();
  await causeIncidents();
  await expectSoon<string[] | undefined>(measuredKinds, kinds);
});

afterAll(async () => {
  await browser.close();
  await app.close();
  await pool.end();
  await Promise.all([fixture.stop(), postgres.stop()]);
});

describe('the problems of an application', () => {
  it('are the same for the metrics, the command and the health check, which omits keys and the errors of messages', async () => {
    const env = { NAMESRV_ADDR: fixture.cluster.namesrvAddr, ROCKETMQ_ACCESS_KEY: root.username, ROCKETMQ_SECRET_KEY: root.password };
    const rows = await jsonRows('problems', { env });
    expect(rows.map(({ kind }) => String(kind)).sort()).toEqual(kinds);
    const result = await health();
    expect(result.status).toBe('degraded');
    for (const { text } of rows) expect(JSON.stringify(result)).toContain(text);
    expect(JSON.stringify(result)).not.toContain('<');
  });

  it.each([
    { width: 390, locale: 'zh-CN' },
    ...ifLong({ width: 390, locale: 'en-US' }, { width: 1280, locale: 'en-US' }, { width: 1280, locale: 'zh-CN' }),
  ])('appear as text at $width px in $locale', async ({ width, locale }) => {
    const viewer = await Viewer.start(browser, `${url}/console/`, { locale, viewport: { width, height: 1500 } });
    const views = {
      overview: [key, reason, 'responded with 503', '<i>too large</i>', /Discard|丢\s?弃/],
      groups: [/^(Problem|异常)$/, ...(width < 600 ? [reason, 'responded with 503'] : [])],
      'groups?group=ledger': [key, /Move to dead letters|移入死信/],
    };
    for (const [view, texts] of Object.entries(views)) {
      await viewer.open(view);
      for (const text of texts) await viewer.sees(text);
      await viewer.screenshot(`on-call-${width}-${locale}-${view.replace(/\W+/g, '-')}`);
      expect(await viewer.page.evaluate('document.documentElement.scrollWidth')).toBe(width);
      expect(await viewer.accessibilityViolations()).toEqual([]);
    }
    expect(viewer.errors).toEqual([]);
    await viewer.page.close();
  });
});

describe('the repairs', () => {
  it('are refused by a read-only console, and to a user who lacks the permissions', async () => {
    const [operator, guest] = [new ApiClient(`${url}/console/`), new ApiClient(`${url}/login/`)];
    const user = { username: 'guest', password: 'secret-of-guest' };
    await operator.call('POST user', user);
    await operator.call('PUT policy', { username: 'guest', resource: 'Topic:other', actions: ['Pub'], decision: 'Allow' });
    await guest.call('POST session', user);
    expect(await guest.call('GET outbox')).toEqual({ messages: [] });
    await operator.call('PUT policy', { username: 'guest', resource: '*', actions: ['Get'], decision: 'Allow' });
    const ids = (await guest.call('GET outbox')).messages.map(({ id }) => id);
    const { messageId = '', offsetMessageId = '' } = (await guest.call('GET group', { group: 'ledger' })).reported?.[0] ?? {};
    for (const [api, code] of [
      [guest, 'no-permission'],
      [new ApiClient(`${url}/read-only/`), 'read-only'],
    ] as const) {
      await expect(api.call('POST outbox/retry', { topic: 'orders', ids })).rejects.toMatchObject({ code });
      await expect(api.call('POST outbox/discard', { topic: 'orders', ids })).rejects.toMatchObject({ code });
      await expect(api.call('POST group/unblock', { group: 'ledger', messageId, offsetMessageId })).rejects.toMatchObject({ code });
    }
    await expect(guest.call('POST outbox/discard', { topic: 'other', ids })).rejects.toMatchObject({ code: 'not-found' });
    expect((await guest.call('GET permissions', { group: 'ledger' })).forbidden).toContain('unblock');
    expect([await rowStates(), booked]).toEqual([[true, true, false], ['placed']]);
  });

  it('work from the overview, are logged, and end their problems', async () => {
    fixture.logs.length = 0;
    const viewer = await Viewer.start(browser, `${url}/console/`);
    const entry = (hasText: string) => viewer.page.getByRole('listitem').filter({ hasText });
    await viewer.open('overview');
    await viewer.click('Retry', entry(`${key}-1`));
    await viewer.submit();
    await viewer.click('Discard', entry(`${key}-2`));
    await viewer.submit();
    expect(await rowStates()).toEqual([false, false]);
    await viewer.click('ledger', entry('An ordered key is blocked'));
    await viewer.click('Move to dead letters');
    await viewer.submit();
    await eventually(() => booked.length > 1);
    expect(booked).toEqual(['placed', 'paid']);
    expect(await measuredKinds()).toEqual(['outbox-waiting', 'paused', 'retrying']);
    expect(fixture.logs.join('\n')).toMatch(/outbox\/retry.*"ids".*\n.*outbox\/discard.*"ids".*\n.*group\/unblock.*"messageId"/);
    expect(viewer.errors).toEqual([]);
  });

  it('reach every page of a long list of failed messages', async () => {
    await pool.query(`INSERT INTO rocketmq_outbox (id, topic, body, attributes, failed_at)
      SELECT gen_random_uuid(), topic, body, attributes, now() FROM (TABLE rocketmq_outbox LIMIT 1) AS one, generate_series(1, 101)`);
    const api = new ApiClient(`${url}/console/`);
    const { messages, next: cursor } = await api.call('GET outbox');
    expect((await api.call('GET outbox', { cursor })).messages).toHaveLength(1);
    expect(await api.call('POST outbox/retry', { topic: 'orders', ids: messages.map(({ id }) => id) })).toEqual({ changed: 100 });
  });
});

describe('an outbox that cannot be measured', () => {
  it('is a problem itself, because its gauges no longer raise alerts', async () => {
    await pool.query('ALTER TABLE rocketmq_outbox RENAME TO moved');
    try {
      expect(await measuredKinds()).toContain('outbox-unknown');
      expect(await health()).toMatchObject({ unknownOutbox: expect.any(String), error: expect.not.stringContaining('outbox') });
    } finally {
      await pool.query('ALTER TABLE moved RENAME TO rocketmq_outbox');
    }
    expect(await measuredKinds()).not.toContain('outbox-unknown');
  });
});

describe('a member that does not respond', () => {
  it('fails the command, and is named on the overview, which shows no troubled group in green', async () => {
    const { namesrvAddr } = fixture.cluster;
    const env = { NAMESRV_ADDR: namesrvAddr, ROCKETMQ_ACCESS_KEY: root.username, ROCKETMQ_SECRET_KEY: root.password };
    const client = new ClientInstance({ namesrvAddr, credentials });
    const consumer = client.pushConsumer({ group: 'frozen', subscriptions: new Map([['orders', '*']]), onMessage: () => undefined });
    let thaw = (): void => undefined;
    const report = new Promise<[]>((resolve) => (thaw = () => resolve([])));
    consumer.reportedProblems = () => report;
    try {
      await client.start();
      await consumer.start();
      const [result, viewer] = await Promise.all([runLine('problems', { env }), Viewer.start(browser, `${url}/read-only/`)]);
      expect(result).toMatchObject({ code: 1, stdout: expect.stringMatching(/not-responding +frozen/) });
      await viewer.open('overview');
      for (const text of ['A consumer is not responding', 'Reported by: billing, carrier, ledger (1 process)', '1 online'])
        await viewer.sees(text);
      await viewer.screenshot('on-call-not-responding');
      expect(await viewer.page.locator('.badge.good', { hasText: '1 online' }).count()).toBe(0);
      await viewer.page.close();
    } finally {
      thaw();
      await client.shutdown();
    }
    await app.get(RocketMQTemplate).send('orders', { step: 'shipped' });
    expect(await runLine('problems -g frozen', { env })).toMatchObject({ code: 0, stderr: expect.stringContaining('no consumer to ask') });
  });
});

describe('an application whose pool is exhausted', () => {
  itInLongSet('still reports that problem and a member with other subscriptions', async () => {
    const held = await Promise.all(Array.from({ length: 10 }, () => pool.connect()));
    const waiting = app
      .get(RocketMQDatabase)
      .transaction(() => Promise.resolve())
      .catch(() => undefined);
    const other = new ClientInstance({ namesrvAddr: fixture.cluster.namesrvAddr, credentials });
    const api = new ApiClient(`${url}/console/`);
    const shownKinds = async () => (await api.call('GET failures')).reported?.map(({ kind }) => kind);
    const hasBoth = (found: readonly string[] = []) => found.includes('database') && found.includes('subscriptions');
    try {
      await other.start();
      await other.pushConsumer({ group: 'billing', subscriptions: new Map([['orders', 'refunded']]), onMessage: () => undefined }).start();
      await eventually('the console', shownKinds, hasBoth);
      await eventually('the metrics', measuredKinds, hasBoth);
    } finally {
      for (const client of held) client.release();
      await Promise.all([waiting, other.shutdown()]);
    }
  });
});
