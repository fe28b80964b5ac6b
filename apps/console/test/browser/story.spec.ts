import { jest } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { ifLong } from '../../../../libs/rocketmq-core/test/kit/sizes.js';
import { launchBrowser } from '../../../../tools/peers/browser.mjs';
import { ConsoleFixture } from '../server/console-fixture.js';
import { causedBy, sendMany, sendOne } from '../server/story.suite.js';
import { Traffic } from './traffic.js';
import { Viewer, webRoot } from './viewer.js';

jest.setTimeout(120_000);

const key = '<img/src=x>4711';
const reason = `<b>no such account</b> ${'W'.repeat(50)}`;

let fixture: ConsoleFixture;
let traffic: Traffic;
let browser: Browser;
let url: string;

beforeAll(async () => {
  [fixture, browser] = await Promise.all([ConsoleFixture.start(['broker-a']), launchBrowser()]);
  traffic = await new Traffic(fixture.options.connection).start();
  ({ url } = await fixture.open({ webRoot }));
  const order = await sendOne(traffic, 'orders', key, causedBy('<i>expired</i>'));
  const invoice = await sendOne(traffic, 'invoices', 'invoice-1', causedBy(order, '<i>expired</i>'));
  await sendOne(traffic, 'mails', 'mail-1', causedBy(invoice, '<i>expired</i>'));
  await sendOne(traffic, 'mails', 'reminder-1', { ...causedBy(order, '<i>expired</i>'), delayTimeLevel: 18 });
  // These share the root, so the index cannot return all matches and the page has to report a gap.
  await traffic.createTopic('busy');
  await sendMany(traffic, 'busy', 1000, causedBy('<i>expired</i>'));
  await traffic.consume('billing', { orders: '*' });
  await traffic.consume('ledger', { invoices: '*' }, () => ({ deadLetter: true, reason }));
  await traffic.consume('mailer', { mails: '*' }, () => ({ retry: true, reason }));
  await Promise.all([traffic.hasDeadLetters('ledger', 1), traffic.hasLag('billing', 'orders', 0), traffic.hasLag('mailer', 'mails', 0)]);
});
afterAll(async () => {
  await Promise.all([browser.close(), traffic.client.shutdown()]);
  await fixture.stop();
});

describe('the story in the console', () => {
  const english = { locale: 'en-US', gap: 'Later effects may be missing', show: 'Show the story', all: 'Show all its effects' };
  const chinese = { locale: 'zh-CN', gap: '较晚的下游消息可能缺失', show: '查看消息链路', all: '查看它的全部下游消息' };

  it.each([{ ...english, width: 390 }, ...ifLong({ ...english, width: 1280 }, { ...chinese, width: 390 }, { ...chinese, width: 1280 })])(
    'keeps markup as text, and fits into $width pixels in $locale',
    async ({ locale, width, gap, show, all }) => {
      const viewer = await Viewer.start(browser, url, { locale, viewport: { width, height: width < 500 ? 1600 : 1100 } });
      const { page } = viewer;
      await viewer.open(`messages?find=${encodeURIComponent(key)}`);
      await viewer.sees(gap);
      expect(await page.locator('.story strong').allInnerTexts()).toEqual(['orders', 'invoices', 'mails', 'mails']);
      for (const text of [key, reason]) expect(await page.locator('.story').innerText()).toContain(text);
      expect(await page.locator('.story :is(img, b, i)').count()).toBe(0);
      await viewer.screenshot(`story-${locale}-${width}`);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
      expect(await viewer.accessibilityViolations()).toEqual([]);

      await page.locator('.time-field').fill('2026-01-01T12:00');
      await Promise.all([
        page.waitForResponse((response) => response.url().includes('handledAt=') && response.ok()),
        page.locator('.notice [type=submit]').click(),
      ]);
      await viewer.click('invoices');
      await viewer.click(show);
      await viewer.sees(all);
      expect(viewer.errors).toEqual([]);
      await page.close();
    },
  );
});
