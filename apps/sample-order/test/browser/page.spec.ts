import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { SchedulerRegistry } from '@nestjs/schedule';
import axe from 'axe-core';
import { RocketMQListenerRegistry, RocketMQTemplate } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import { randomUUID } from 'node:crypto';
import type { Browser, Locator, Page } from 'playwright-core';
import { Postgres } from '../../../../libs/rocketmq-core/test/kit/postgres.js';
import { launchBrowser } from '../../../../tools/peers/browser.mjs';
import { topics } from '../../src/orders/order-messages.js';
import { startShop, type Shop } from '../shop.js';
import { refundAndKill } from './killed-refund.js';

describe('the page of the order service', () => {
  let testing: RocketMQTesting;
  let postgres: Postgres;
  let service: Shop;
  let browser: Browser;
  let page: Page;
  const errors: string[] = [];

  beforeAll(async () => {
    // PostgreSQL, because the embedded database needs ten times as long to start.
    [testing, postgres] = await Promise.all([RocketMQTesting.start(), Postgres.start()]);
    [browser, service] = await Promise.all([launchBrowser(), startShop({ NAMESRV_ADDR: testing.namesrvAddr, DATABASE_URL: postgres.url })]);
    Logger.overrideLogger(false);
    page = await browser.newPage();
    page.on('pageerror', ({ message }) => errors.push(message));
    await page.goto(await service.app.getUrl());
    await page.getByRole('status').getByText('live').waitFor();
  });
  afterEach(() => expect(errors).toEqual([]));
  afterAll(async () => {
    await browser.close();
    await service.stop();
    await Promise.all([testing.stop(), postgres.stop()]);
  });

  async function place(customer: string) {
    await page.getByLabel('Customer').fill(customer);
    await page.keyboard.press('Enter');
    const card = page.locator('#orders li', { hasText: `for ${customer}` });
    await card.getByText('confirmed').waitFor();
    await card.locator('.points', { hasText: '10' }).waitFor();
    const events = page.locator('#events li', { hasText: await card.locator('.id').innerText() });
    const press = (name: string) => card.getByRole('button', { name, exact: true }).click();
    return { card, press, event: (hasText: string) => events.filter({ hasText }) };
  }

  /** Moves the clock of the broker until the page shows the result of its check. */
  async function checked(event: Locator): Promise<void> {
    while ((await event.count()) === 0) await testing.advance(1000);
  }

  it('shows how both kinds of idempotent consumption suppress a duplicate', async () => {
    const { card, press, event } = await place('ada');
    await press('Send a duplicate');
    await event('unique key (strong)').waitFor();
    await event('expiring key (weak)').waitFor();
    await page.reload();
    await card.waitFor();
    expect(await card.locator('.figure').allInnerTexts()).toEqual(['1', '10']);
  });

  it('shows the audit of each group, on its schedule and on request', async () => {
    const audit = (group: string) => page.locator('#audits li', { hasText: group });
    await service.app.get(SchedulerRegistry).getCronJob('audit').fireOnTick();
    await page.reload();
    await audit('order-confirmation').getByText('verified').waitFor();
    expect(await audit('order-points').innerText()).toContain('its idempotency keys are in memory');
    const registry = service.app.get(RocketMQListenerRegistry);
    await registry.stop('order-shipping');
    await service.app.get(RocketMQTemplate).send(topics.shipment, { orderId: randomUUID() });
    await testing.advance(1000);
    await registry.reset('order-shipping', 'last');
    await registry.start('order-shipping');
    await testing.drain({ timeoutMs: 30_000 });
    await page.getByRole('button', { name: 'Audit now' }).click();
    await audit('order-shipping').getByText('1 without effect').waitFor();
  });

  it('shows a retry, and the second attempt', async () => {
    const { press, event } = await place('grace');
    await press('Pay, carrier is down');
    expect(await event('the carrier is down').locator('.badge').innerText()).toBe('retry');
    await testing.drain({ timeoutMs: 30_000 });
    await testing.advance(11_000);
    expect(await event('Shipment handled').innerText()).toContain('attempt 2');
  });

  it('shows a dead letter, with a link to the console', async () => {
    const { press, event } = await place('linus');
    await press('Pay, carrier refuses');
    expect(await event('Shipping failed permanently').getByRole('link').getAttribute('href')).toBe(
      'console/#/dead-letters?group=order-shipping',
    );
    await testing.waitFor('%DLQ%order-shipping');
  });

  it('links an order to its story', async () => {
    const { card, press, event } = await place('barbara');
    await press('Pay, carrier refuses');
    await event('Shipping failed permanently').waitFor();
    await card.locator('.badge', { hasText: 'refused' }).waitFor();
    await testing.drain({ timeoutMs: 30_000 });
    const link = await card.getByRole('link', { name: 'Story in the console' }).getAttribute('href');
    const tab = await browser.newPage({ viewport: { width: 1366, height: 860 } });
    await tab.goto(new URL(link ?? '', page.url()).href);
    await tab.getByText('the carrier rejected order').waitFor();
    expect((await tab.locator('.story li li strong').allInnerTexts()).sort()).toEqual(['order-events', 'order-reminders']);
    await tab.screenshot({ path: 'artifacts/sample-order/story.png' });
    await tab.close();
  });

  it('places one order for a double click or a request whose response is lost, and another one for a later click', async () => {
    const button = page.getByRole('button', { name: 'Place order' });
    const stored = async () => ((await (await page.request.get(`${page.url()}demo/orders`)).json()) as string[]).length;
    const before = await stored();
    await page.getByLabel('Customer').fill('twice');
    await button.dblclick({ delay: 70 });
    await page.locator('#orders li', { hasText: 'for twice' }).getByText('confirmed').waitFor();
    await button.waitFor();
    expect(await stored()).toBe(before + 1);

    await page.route('**/orders', (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await button.click();
    await page.getByRole('alert').getByText('The request failed').waitFor();
    await Promise.all([page.waitForResponse('**/orders'), button.click()]);
    expect(await stored()).toBe(before + 2);
  });

  it('speaks Chinese to a Chinese browser, and switches to English on request', async () => {
    const tab = await browser.newPage({ locale: 'zh-CN', viewport: { width: 1280, height: 900 } });
    await tab.goto(page.url());
    await tab.locator('#orders li', { hasText: '客户：ada' }).getByText('已确认').waitFor();
    await tab.screenshot({ path: 'artifacts/sample-order/chinese.png' });
    const texts = await tab.locator('h1, h2, header p, label, button, dl, .story, .badge, #events .summary').allInnerTexts();
    expect(texts.filter((text) => !/\p{Script=Han}/u.test(text))).toEqual([]);
    await tab.getByRole('link', { name: 'English' }).click();
    await tab.getByRole('button', { name: 'Place order' }).waitFor();
    await tab.close();
  });

  it('keeps what users type as text', async () => {
    const customer = `<img src=x onerror=alert(1)>&?#/${'W'.repeat(60)}`;
    const { card, press, event } = await place(customer);
    await press('Pay');
    await event('Shipment handled').waitFor();
    expect(await card.getByRole('heading').innerText()).toBe(`1 × book for ${customer}`);
    expect(await page.locator('img').count()).toBe(0);
  });

  it('shows how the check of the broker cancels a refund whose request is lost, and completes one whose result is lost', async () => {
    const { card, press, event } = await place('edsger');
    await press('Pay');
    await press('Refund, request is lost');
    await event('has no result').waitFor();
    await checked(event('check cancelled the refund'));
    expect(await card.locator('.badge').innerText()).toBe('shipped');
    await press('Refund, result is lost');
    await event('has no result').nth(1).waitFor();
    await checked(event('check found the refund'));
    await card.locator('.badge', { hasText: 'refunded' }).waitFor();
    expect(await testing.published('refunds')).toHaveLength(1);
  });

  it.each([
    ['light', 1280],
    ['dark', 360],
  ] as const)('is accessible in %s colours, and fits into %d pixels', async (colorScheme, width) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 1100 });
    await page.screenshot({ path: `artifacts/sample-order/${colorScheme}.png` });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
    await page.evaluate(axe.source);
    expect(await page.evaluate('axe.run().then(({ violations }) => violations)')).toEqual([]);
  });

  it('does not hold up a shutdown, and says that the service is gone', async () => {
    await service.stop();
    await page.getByRole('status').getByText('reconnecting').waitFor();
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByRole('alert').getByText('The request failed').waitFor();
  });

  it('completes a refund after kill -9 between the local transaction and its result', async () => {
    const card = page.locator('#orders li', { hasText: 'for grace' });
    const orderId = (await card.getAttribute('id'))?.replace('order-', '') ?? '';
    const messages = async () => (await testing.published('refunds')).filter(({ keys }) => keys.includes(orderId));
    const servers = { NAMESRV_ADDR: testing.namesrvAddr, DATABASE_URL: postgres.url };
    await refundAndKill(orderId, servers);
    expect(await messages()).toEqual([]);
    service = await startShop(servers);
    await page.goto(await service.app.getUrl());
    await checked(page.getByText('check found the refund'));
    await card.locator('.badge', { hasText: 'refunded' }).waitFor();
    expect(await messages()).toHaveLength(1);
  });

  it('shows the stored orders after the restart, newest first', async () => {
    await page.locator('#orders li').nth(7).waitFor();
    const titles = await page.locator('#orders h3').allInnerTexts();
    expect([titles.length, titles[0], titles.at(-1)]).toEqual([8, '1 × book for edsger', '1 × book for ada']);
  });
});
