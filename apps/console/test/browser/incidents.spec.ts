import { jest } from '@jest/globals';
import type { Browser, Locator } from 'playwright-core';
import { Broker } from 'rocketmq-core/broker';
import { NameServer } from 'rocketmq-core/namesrv';
import { freeListenPort, MemoryFileSystem } from 'rocketmq-core/internal/testing';
import { ourConf } from '../../../../libs/rocketmq-core/test/interop/clusters.js';
import { launchBrowser } from '../../../../tools/peers/browser.mjs';
import { type RunningConsole, startConsole } from '../../src/index.js';
import { numbered, Traffic } from './traffic.js';
import { expectSoon, Viewer, webRoot } from './viewer.js';

jest.setTimeout(240_000);

const files = new MemoryFileSystem();
const nameServer = new NameServer({ config: { listenPort: 0 }, files: new MemoryFileSystem() });
let browser: Browser;
let broker: Broker;
let traffic: Traffic;
let running: RunningConsole;
let viewer: Viewer;

async function open(width: number, height: number): Promise<void> {
  viewer = await Viewer.start(browser, running.url, { viewport: { width, height } });
}

beforeAll(async () => {
  [browser] = await Promise.all([launchBrowser(), nameServer.start()]);
  const namesrvAddr = nameServer.address;
  broker = new Broker({ config: ourConf('/store', { namesrvAddr, listenPort: await freeListenPort() }), files });
  await broker.start();
  traffic = await new Traffic({ namesrvAddr }).start();
  running = await startConsole({ connection: { namesrvAddr, mqClientApiTimeoutMs: 30_000 }, port: 0, webRoot });
});
afterEach(async () => {
  await viewer.page.close();
  expect(viewer.errors).toEqual([]);
});
afterAll(async () => {
  await Promise.all([browser.close(), running.close(), traffic.client.shutdown()]);
  await broker.stop(1000);
  await nameServer.stop(0);
});

describe('the console in an incident', () => {
  it('removes the subscription to a topic that a group no longer reads', async () => {
    await traffic.createTopic('returns');
    await (await traffic.consume('claims', { returns: '*' })).shutdown();
    await traffic.send('returns', numbered('return', 2));
    await open(1280, 1100);
    await viewer.open('groups?group=claims');
    await viewer.rows('Topics without a consumer', /returns2/).waitFor();
    await viewer.click('Unsubscribe');
    await viewer.sees('Unconsumed messages: 2');
    await viewer.screenshot('unsubscribe');
    await viewer.submit();
    expect((await traffic.admin.subscriptions.list({ group: 'claims' })).items).toEqual([]);
  });

  it('shows a dropped topic in the list of groups, and keeps the refusal of its removal on a phone after its consumer has returned', async () => {
    for (const topic of ['quotes', 'offers']) await traffic.createTopic(topic);
    await (await traffic.consume('sales', { quotes: '*' })).shutdown();
    await traffic.send('quotes', numbered('quote', 8));
    const withoutQuotes = await traffic.consume('sales', { offers: '*' });
    await open(1280, 800);
    await viewer.open('groups');
    await viewer.rows('Groups', /sales.*8 in dropped topic quotes/).waitFor();
    await viewer.screenshot('dropped-subscription');
    await viewer.page.setViewportSize({ width: 390, height: 760 });
    await viewer.open('groups?group=sales');
    const button = await viewer.page.getByRole('button', { name: 'Unsubscribe' }).boundingBox();
    expect(button!.x + button!.width).toBeLessThan(390);
    await viewer.click('Unsubscribe');
    await withoutQuotes.shutdown();
    const returned = await traffic.consume('sales', { quotes: '*' });
    await viewer.page.waitForResponse(
      async (response) => response.url().includes('idle-subscriptions') && !(await response.text()).includes('quotes'),
    );
    await viewer.dialog.locator('[type=submit]').click();
    await viewer.dialog.filter({ hasText: 'stop it first' }).waitFor();
    await returned.shutdown();
  });

  it('counts again when a deletion is refused, shows what would survive, and names an internal group', async () => {
    await traffic.createTopic('coupons');
    await traffic.send('coupons', ['expired']);
    const consumer = await traffic.consume('discounts', { coupons: '*' }, () => ({ deadLetter: true }));
    await traffic.hasDeadLetters('discounts', 1);
    await consumer.shutdown();
    await open(1280, 900);
    await viewer.open('topics?topic=coupons');
    await viewer.click('Delete');
    await viewer.sees('Pending dead letters (discounts): 1');
    const force = viewer.dialog.getByRole('checkbox');
    expect(await force.count()).toBe(0);
    await traffic.send('coupons', numbered('coupon', 5));
    await viewer.fill({ 'Type the name to confirm': 'coupons' }, viewer.dialog);
    await viewer.dialog.locator('[type=submit]').click();
    await viewer.sees('Messages in coupons that discounts has not consumed: 5');
    await force.waitFor();
    await viewer.screenshot('refused-deletion');
    await viewer.click('Cancel', viewer.dialog);
    await viewer.open('groups?group=TOOLS_CONSUMER');
    await viewer.page.getByRole('heading', { name: 'TOOLS_CONSUMER' }).waitFor();
    await viewer.click('Delete');
    await viewer.sees('This is an internal group');
  });

  it('shows a blocking message once, with the limit of its listener and the whole member, at the width of a laptop', async () => {
    await traffic.createTopic('parcels');
    await traffic.send('parcels', numbered('parcel', 2));
    const consumer = traffic.client.pushConsumer({
      group: 'tracking',
      subscriptions: new Map([['parcels', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      orderly: true,
      maxReconsumeTimes: 500,
      suspendCurrentQueueTimeMs: 10,
      onMessage: () => ({ retry: true, reason: 'unknown status' }),
    });
    await consumer.start();
    await traffic.consume('billing', { parcels: '*' });
    await open(1280, 1100);
    const figure = (name: string) => viewer.page.locator('.figures > div', { hasText: name }).locator('dd').innerText();
    await viewer.open('groups?group=tracking');
    await viewer.sees('An ordered key is blocked');
    await expectSoon(() => figure('Retrying'), '?');
    expect([await viewer.page.getByText('unknown status').count(), await viewer.page.locator('.notice').count()]).toEqual([1, 0]);
    expect(await figure('Max retries')).toBe('500\nset by the listener');
    const member = viewer.rows('Queues', 'parcels').getByText(/@.*#/).first();
    const isWhole = (box: Record<`${'scroll' | 'client'}${'Width' | 'Height'}`, number>) =>
      box.scrollWidth <= box.clientWidth && box.scrollHeight <= box.clientHeight;
    for (const box of [viewer.page.getByRole('group', { name: 'Queues' }), member]) expect(await box.evaluate(isWhole)).toBe(true);
    await viewer.screenshot('blocked-group');

    await viewer.open('groups?group=billing');
    await expectSoon(() => figure('Max retries'), '16');
    await consumer.shutdown();
    await viewer.open('groups?group=tracking');
    await expectSoon(() => figure('Max retries'), '16\nunless the listener sets it');
  });

  it('shows a refusing broker with its remedy on the first screen of a phone until the cause ends, and always the current tab', async () => {
    files.space = { total: 100, free: 7 };
    await open(390, 664);
    const isOnScreen = async (element: Locator) => {
      const { x, y, width, height } = (await element.boundingBox())!;
      return x >= 0 && x + width <= 390 && y + height <= 664;
    };
    await viewer.open('overview');
    expect(await isOnScreen(viewer.page.getByRole('alert').filter({ hasText: /is refusing messages.*is full.*Free some space/ }))).toBe(
      true,
    );
    await viewer.seesColumn('Brokers', 'State', ['Refusing']);
    await viewer.screenshot('phone/full-disk');
    files.space = { total: 100, free: 50 };
    await viewer.seesColumn('Brokers', 'State', ['Up']);
    expect(await viewer.page.getByText('refusing').count()).toBe(0);

    for (const view of ['dead-letters', 'users', 'overview']) {
      await viewer.open(view);
      await expectSoon(() => isOnScreen(viewer.page.locator(`nav [aria-current][href$="${view}"]`)), true);
    }
  });
});
