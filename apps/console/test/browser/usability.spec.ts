import { jest } from '@jest/globals';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, BrowserContextOptions, Locator, Request } from 'playwright-core';
import { Broker, type BrokerConfig } from 'rocketmq-core/broker';
import { NameServer } from 'rocketmq-core/namesrv';
import { freeListenPort } from 'rocketmq-core/internal/testing';
import { type Cluster, ourConf, servers } from '../../../../libs/rocketmq-core/test/interop/clusters.js';
import { launchBrowser } from '../../../../tools/peers/browser.mjs';
import { createConsole, startConsole } from '../../src/index.js';
import { numbered, Traffic } from './traffic.js';
import { expectSoon, Viewer, webRoot } from './viewer.js';
import { itInLongSet } from '../../../../libs/rocketmq-core/test/kit/sizes.js';

jest.setTimeout(240_000);

/** Each view with a text that it shows once it has loaded, in English and in Chinese. */
const views = [
  ['overview', 'Greatest lag', '堆积最多的消费者组'],
  ['topics', 'Show internal', '显示内部资源'],
  ['topics?topic=orders', 'Min offset', '最小位点'],
  ['groups', '1 online', '1 个在线'],
  ['groups?group=billing', 'Lag over time', '堆积趋势'],
  ['messages?topic=orders', '3 shown', '显示 3 条'],
  ['messages?topic=orders&message=orders.0.0.broker-a', 'Properties', '消息属性'],
  ['dead-letters', 'Newest', '最新死信时间'],
  ['dead-letters?group=billing', '3 × card declined', '3 × card declined'],
  ['messages?find=order-1&message=%25DLQ%25billing.0.0.broker-a', 'Original topic', '原主题'],
  ['waiting', 'No delayed messages', '没有等待投递的延时消息'],
  ['settings?search=flush', 'flushDiskType', '配置项'],
  ['users', 'Access control is not enabled', '未启用访问控制'],
] as const;
const fileName = (view: string) => view.replace(/\W+/g, '-');

let browser: Browser;
let cluster: Cluster;
let traffic: Traffic;
let viewer: Viewer;
const cleanups: (() => unknown)[] = [];

async function start({ namesrvAddr = cluster.nameServers, readOnly = false } = {}, context: BrowserContextOptions = {}) {
  const running = await startConsole({ connection: { namesrvAddr, mqClientApiTimeoutMs: 30_000 }, port: 0, readOnly, webRoot });
  cleanups.push(() => running.close());
  viewer = await Viewer.start(browser, running.url, context);
  return running;
}

async function startNameServer(listenPort = 0): Promise<string> {
  const nameServer = new NameServer({ config: { listenPort } });
  await nameServer.start();
  cleanups.push(() => nameServer.stop(0));
  return nameServer.address;
}

async function startBroker(namesrvAddr: string, topics: readonly string[] = [], config: Partial<BrokerConfig> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'rocketmq-store-'));
  cleanups.push(() => rmSync(folder, { recursive: true }));
  const configs = topics.map((topicName) => [topicName, { topicName, readQueueNums: 1, writeQueueNums: 1, perm: 6 }] as const);
  mkdirSync(join(folder, 'config'));
  writeFileSync(join(folder, 'config/topics.json'), JSON.stringify({ topicConfigTable: Object.fromEntries(configs) }));
  const broker = new Broker({ config: { ...ourConf(folder, { namesrvAddr, listenPort: await freeListenPort() }), ...config } });
  await broker.start();
  cleanups.push(() => broker.stop(1000));
  return broker;
}

beforeAll(async () => {
  browser = await launchBrowser();
  cluster = await servers[0]!.start();
  traffic = await new Traffic({ namesrvAddr: cluster.nameServers }).start();
  await traffic.createTopic('orders');
  await traffic.send('orders', numbered('order', 3), { tags: 'placed' });
  await traffic.consume('billing', { orders: '*' }, () => ({ deadLetter: true, reason: 'card declined' }));
  await traffic.hasDeadLetters('billing', 3);
});
afterEach(async () => {
  await viewer.page.close();
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  expect(viewer.errors).toEqual([]);
});
afterAll(async () => {
  await browser.close();
  await traffic.client.shutdown();
  await cluster.stop();
});

describe('the page of the console', () => {
  it('transfers less than 300 KB for the first view', async () => {
    await start();
    const requests: Request[] = [];
    viewer.page.on('request', (request) => requests.push(request));
    await viewer.open('overview');
    await viewer.sees('billing');
    const sizes = await Promise.all(requests.map((request) => request.sizes()));
    const bytes = sizes.reduce((sum, size) => sum + size.responseHeadersSize + size.responseBodySize, 0);
    process.stdout.write(`first view of the console: ${bytes} bytes in ${sizes.length} requests\n`);
    expect(bytes).toBeGreaterThan(50_000);
    expect(bytes).toBeLessThan(300_000);
  });

  it('passes the WCAG AA checks of axe, and offers no change when it is read-only', async () => {
    await start({ readOnly: true });
    const changes = viewer.page.getByRole('button', { name: /^(Create|Send|Edit|Delete|Reset|Resend|Dismiss)/ });
    for (const [view, text] of views) {
      await viewer.open(view);
      await viewer.sees(text);
      await viewer.screenshot(`read-only/${fileName(view)}`);
      expect([view, await changes.allTextContents(), await viewer.accessibilityViolations()]).toEqual([view, [], []]);
    }
    await viewer.sees('Read-only');
  });

  itInLongSet('follows a dark, Chinese browser on a narrow screen, and remembers other choices', async () => {
    await start({}, { locale: 'zh-CN', colorScheme: 'dark', viewport: { width: 375, height: 760 } });
    for (const [view, , text] of views) {
      await viewer.open(view);
      await viewer.sees(text);
      await viewer.screenshot(`narrow/${fileName(view)}`);
      const width = await viewer.page.evaluate('document.documentElement.scrollWidth');
      expect([view, width, await viewer.accessibilityViolations()]).toEqual([view, 375, []]);
    }
    await viewer.click('浅色');
    await viewer.click('English');
    await viewer.page.reload();
    await viewer.sees('Access control is not enabled');
    expect(await viewer.page.evaluate('getComputedStyle(document.body).colorScheme')).toBe('light');
  });

  it('shows what fails, why, and Resend on the first screen of a phone', async () => {
    const viewport = { width: 390, height: 664 };
    await start({}, { viewport });
    const expectOnScreen = async (parts: readonly Locator[]) => {
      for (const part of parts) {
        const { x, y, width, height } = (await part.boundingBox())!;
        const isOnScreen = x >= 0 && y >= 0 && x + width <= viewport.width && y + height <= viewport.height;
        expect([await part.innerText(), isOnScreen]).toEqual([expect.any(String), true]);
      }
    };
    await viewer.open('overview');
    const group = viewer.rows('Failing groups', 'billing');
    const count = group.getByRole('link', { name: '3', exact: true });
    await count.waitFor();
    await viewer.screenshot('phone/overview');
    await expectOnScreen([group.getByText('billing'), group.getByText('card declined'), count]);

    await count.click();
    await viewer.sees('3 × card declined');
    const letter = viewer.rows('Dead letters').first();
    await viewer.screenshot('phone/dead-letters');
    await expectOnScreen([
      letter.getByText(/^order-\d$/),
      letter.getByText('card declined'),
      letter.getByRole('button', { name: 'Resend' }),
    ]);
  });

  it('shows the key and the body of each message within the width of a phone', async () => {
    await start({}, { viewport: { width: 390, height: 844 } });
    for (const view of ['messages?topic=orders', 'messages?find=order-1']) {
      await viewer.open(view);
      const row = viewer.rows('Messages', 'order-1').first();
      for (const part of [row.getByText('order-1', { exact: true }), row.getByText('{"id":"order-1"}')]) {
        const { x, width } = (await part.boundingBox())!;
        expect(x + width).toBeLessThanOrEqual(390);
      }
      await viewer.screenshot(`phone/${fileName(view)}`);
    }
  });

  it('finds a pasted key within one day, and exports numeric keys as text', async () => {
    await traffic.createTopic('parcels');
    await traffic.send('parcels', ['1874512345678901249', '000123', '42']);
    const { storeTimestamp } = (await traffic.admin.messages.browse('parcels')).items.at(-1)!;
    const day = new Date(storeTimestamp).toISOString().slice(0, 10);
    const { url } = await start({}, { timezoneId: 'UTC' });
    await viewer.open('messages?topic=parcels');
    const csv = String(await viewer.download('Export CSV'));
    for (const cell of ["'1874512345678901249", "'000123", '42']) expect(csv).toContain(`,"${cell}",`);
    expect(await (await fetch(`${url}api/messages.csv?topic=parcels`)).text()).toContain(',"000123",');
    await viewer.fill({ Key: '1874512345678901249 ', From: day, Until: day });
    await viewer.click('Search');
    await viewer.seesColumn('Messages', 'Keys', ['1874512345678901249']);
  });

  it('sends one message when its dialog is submitted twice without a pause', async () => {
    await traffic.createTopic('receipts');
    await start();
    await viewer.open('topics?topic=receipts');
    await viewer.click('Send message');
    await viewer.fill({ Body: 'once' }, viewer.dialog);
    const posts: string[] = [];
    viewer.page.on('request', (request) => request.method() === 'POST' && posts.push(request.url()));
    // The second click comes when the first has sent its request, and before the page is rendered again.
    await viewer.page.evaluate(`{
      const click = () => document.querySelector('[role=dialog] [type=submit]').click();
      const send = fetch;
      window.fetch = (url, init) => {
        if (init?.method === 'POST') (window.fetch = send), queueMicrotask(click);
        return send(url, init);
      };
      click();
    }`);
    await viewer.dialog.waitFor({ state: 'hidden' });
    expect(posts).toHaveLength(1);
    expect((await traffic.admin.messages.browse('receipts')).items).toHaveLength(1);
  });

  it('submits a dialog again after its request has failed', async () => {
    await traffic.createTopic('vouchers');
    await start();
    await viewer.open('topics?topic=vouchers');
    await viewer.click('Send message');
    await viewer.fill({ Body: 'again' }, viewer.dialog);
    await viewer.page.route('**/api/message', (route) => route.abort(), { times: 1 });
    await viewer.click('Send', viewer.dialog);
    await viewer.dialog.getByText('The console is not responding').waitFor();
    await viewer.submit();
    expect((await traffic.admin.messages.browse('vouchers')).items).toHaveLength(1);
  });

  it('adds the final slash behind a proxy that maps its path, and offers no setting that the broker would refuse', async () => {
    const mounted = createConsole({ connection: { namesrvAddr: cluster.nameServers }, guarded: true, webRoot });
    const proxy = createServer((request, response) => {
      request.url = request.url?.replace('/tools/mq', '/api/rocketmq');
      void mounted.handle(request, response, { basePath: '/api/rocketmq' });
    });
    cleanups.push(
      () => mounted.close(),
      () => proxy.close().closeAllConnections(),
    );
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    viewer = await Viewer.start(browser, `http://127.0.0.1:${(proxy.address() as AddressInfo).port}/tools/mq`);
    await viewer.open('settings');
    await viewer.sees('start the broker with updateBrokerConfigEnable=true');
    expect([viewer.page.url(), await viewer.page.getByRole('button', { name: 'Edit' }).count()]).toEqual([
      expect.stringContaining('/tools/mq/#/'),
      0,
    ]);
  });

  itInLongSet('works with the keyboard alone', async () => {
    await start({}, { reducedMotion: 'no-preference' });
    const { page, dialog } = viewer;
    const enter = async (role: 'link' | 'button' | 'textbox', name: string | RegExp, text = '') => {
      await viewer.tabTo(page.getByRole(role, { name, exact: true }));
      await page.keyboard.type(text);
      await page.keyboard.press('Enter');
    };
    await viewer.open('overview');
    await enter('link', 'Topics');
    await enter('button', 'Create topic');
    await enter('textbox', 'Name', 'typed');
    await enter('button', 'Send message');
    await enter('textbox', 'Body', 'no mouse');
    await enter('button', 'Send');
    await dialog.waitFor({ state: 'hidden' });
    await enter('link', 'Browse');
    await enter('link', /^\d{4}-/);
    await dialog.getByText('no mouse').waitFor();
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'hidden' });
    await viewer.rows('Messages').locator('a:focus').waitFor();
  });

  it('updates figures in place, and sends no request while its tab is hidden', async () => {
    await start();
    const { page } = viewer;
    await traffic.createTopic('growing');
    await page.clock.install();
    await viewer.open('topics?topic=growing');
    const row = await viewer.rows('Queues').elementHandle();
    await viewer.rows('Producers').first().waitFor();
    const setVisibility = (state: string) =>
      page.evaluate(`
        Object.defineProperty(document, 'visibilityState', { value: '${state}', configurable: true });
        document.dispatchEvent(new Event('visibilitychange', { bubbles: true }));`);

    await setVisibility('hidden');
    await page.evaluate('{ const send = fetch; window.sent = 0; window.fetch = (...args) => (sent++, send(...args)); null }');
    await traffic.send('growing', ['one']);
    await page.clock.runFor(60_000);
    expect(await page.evaluate('sent')).toBe(0);

    await setVisibility('visible');
    await viewer.seesColumn('Queues', 'Messages', ['1']);
    expect(await page.evaluate('sent')).toBeGreaterThan(0);
    expect(await row.isVisible()).toBe(true);
  });

  itInLongSet('scrolls, sorts and searches 10,000 topics with at most 50 rows in the document', async () => {
    const namesrvAddr = await startNameServer();
    await startBroker(namesrvAddr, numbered('tenant', 10_000));
    await start({ namesrvAddr });
    await viewer.open('topics');
    await viewer.sees('10,000 of 10,000');
    await viewer.click('Topic');
    await viewer.seesColumn('Topics', 'Topic', numbered('tenant', 50));
    await viewer.page.getByRole('group', { name: 'Topics' }).press('End');
    await viewer.rows('Topics', 'tenant-9999').waitFor();
    expect(await viewer.rows('Topics').count()).toBeLessThanOrEqual(50);
    await viewer.page.getByRole('searchbox').pressSequentially('ANT-4711');
    await viewer.seesColumn('Topics', 'Topic', ['tenant-4711']);

    await viewer.open('messages');
    await viewer.page.getByRole('combobox').fill('tenant-8123');
    await viewer.page.getByTitle('tenant-8123').click();
    await viewer.sees('This topic has no messages yet');
  });

  it('leads from the overview to the message that holds up an ordered group', async () => {
    await traffic.createTopic('entries');
    await traffic.send('entries', numbered('entry', 3));
    const consumer = traffic.client.pushConsumer({
      group: 'ledger',
      subscriptions: new Map([['entries', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      persistConsumerOffsetIntervalMs: 100,
      orderly: true,
      // The message has failed too seldom to be reported as a problem.
      suspendCurrentQueueTimeMs: 30_000,
      onMessage: ({ keys }) => (keys[0] === 'entry-1' ? { retry: true, reason: 'the account is <closed>' } : undefined),
    });
    cleanups.push(() => consumer.shutdown());
    await consumer.start();
    await traffic.hasLag('ledger', 'entries', 2);
    await start();
    await viewer.open('overview');
    await viewer.click('?', viewer.rows('Failing groups', /ledger.*the account is <closed>/));
    await viewer.sees('a failing message blocks its queue');
    await viewer.sees('Last failure: attempt');
    expect(await viewer.page.locator('.notice').count()).toBe(1);
    await viewer.screenshot('ordered-failure');
    await viewer.click('1', viewer.rows('Queues', 'entries'));
    await viewer.dialog.getByText('entry-1', { exact: true }).waitFor();
  });

  it('says what it cannot see or change while a broker is stopped', async () => {
    const namesrvAddr = await startNameServer();
    await startBroker(namesrvAddr, ['orders']);
    await (await startBroker(namesrvAddr, ['orders'], { brokerName: 'broker-b' })).stop(1000);
    await start({ namesrvAddr });
    await viewer.open('overview');
    await viewer.seesColumn('Brokers', 'State', ['Up', 'Down']);
    await viewer.open('waiting');
    await expectSoon(
      () => viewer.page.locator('.empty').allTextContents(),
      Array<string>(3).fill('There may be entries that the console could not read.'),
    );
    await viewer.open('topics?topic=orders');
    await viewer.click('Delete');
    await viewer.sees('This change will not reach broker-b');
    await viewer.screenshot('partial-change');
  });

  it('shows a typed time as it has understood it, and refuses other text', async () => {
    await start();
    await viewer.open('messages?topic=orders');
    await viewer.fill({ From: '2026-03-01T00:30Z', Until: 'yesterday' });
    await viewer.click('Search');
    await viewer.sees('Enter a time such as');
    expect(await viewer.page.getByLabel('From', { exact: true }).inputValue()).toBe('2026-03-01 08:30:00.000 +08:00');
  });

  itInLongSet('does not report a set as down when only a replica is', async () => {
    const namesrvAddr = await startNameServer();
    const master = await startBroker(namesrvAddr);
    const slave = await startBroker(namesrvAddr, [], { brokerId: 1, brokerRole: 'SLAVE' });
    await start({ namesrvAddr });
    await viewer.open('overview');
    await viewer.seesColumn('Brokers', 'State', ['Up', 'Up']);
    const [lost, promoted] = [master.address, slave.address];
    await Promise.all([master.stop(1000), slave.stop(1000)]);
    await startBroker(namesrvAddr, [], { listenPort: Number(promoted.split(':')[1]) });
    await viewer.sees(`The replica at ${lost} is down`);
    await viewer.sees(`The master at ${promoted} is up`);
    await expectSoon(() => viewer.page.getByText('is not responding').count(), 0);
    await viewer.screenshot('fail-over');
  });

  itInLongSet('says what to do while a part of the cluster is missing, and recovers without a reload', async () => {
    const port = await freeListenPort();
    const namesrvAddr = `127.0.0.1:${port}`;
    const running = await start({ namesrvAddr });
    await viewer.open('overview');
    await viewer.sees(`Start a name server at ${namesrvAddr}`);
    await viewer.screenshot('no-name-server');
    await startNameServer(port);
    await viewer.sees(`npx --no-install rocketmq-broker -n "${namesrvAddr}"`);
    await viewer.screenshot('no-broker');
    await startBroker(namesrvAddr);
    await viewer.seesColumn('Brokers', 'State', ['Up']);
    await viewer.sees('There are no groups yet');

    await running.close();
    await viewer.sees('The console is not responding');
    await viewer.sees('The data below was last updated at');
    await expectSoon(() => viewer.rows('Brokers').count(), 1);
  });
});
