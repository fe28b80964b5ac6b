import axe from 'axe-core';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type { Browser, BrowserContext, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { eventually } from 'rocketmq-core/internal/testing';

export const webRoot = fileURLToPath(new URL('../../dist/web', import.meta.url));
const screenshots = fileURLToPath(new URL('../../../../artifacts/console/', import.meta.url));
const timeoutMs = 60_000;
const exact = true;
const defaults = { viewport: { width: 1366, height: 860 }, locale: 'en-US', timezoneId: 'Asia/Shanghai', reducedMotion: 'reduce' } as const;

/** Repeats a read until it returns `expected`. */
export async function expectSoon<T>(read: () => Promise<T>, expected: T): Promise<void> {
  const wanted = JSON.stringify(expected);
  await eventually(wanted, read, (value) => JSON.stringify(value) === wanted, { timeoutMs });
}

/** A browser tab with the console. It finds controls by role and label, as a user does. */
export class Viewer {
  /** Uncaught errors, violations of the content security policy and requests that leave the console's path. */
  readonly errors: string[] = [];
  readonly dialog: Locator;

  private constructor(
    readonly page: Page,
    private readonly url: string,
  ) {
    this.dialog = page.getByRole('dialog');
    page.setDefaultTimeout(timeoutMs);
    page.on('pageerror', (error) => this.errors.push(error.message));
    page.on('request', (request) => request.url().startsWith(url) || this.errors.push(`requested ${request.url()}`));
    page.on('console', (line) => {
      // Chromium also logs the error responses of the API, which the page handles.
      if (line.type() === 'error' && !line.location().url.startsWith(`${url}api/`)) this.errors.push(line.text());
    });
  }

  static async start(browser: Browser, url: string, options: BrowserContextOptions = {}): Promise<Viewer> {
    return new Viewer(await browser.newPage({ ...defaults, ...options }), url);
  }

  /** For several tabs that share their cookies. */
  static newContext(browser: Browser, options: BrowserContextOptions): Promise<BrowserContext> {
    return browser.newContext({ ...defaults, ...options });
  }

  static async inTabOf(context: BrowserContext, url: string): Promise<Viewer> {
    return new Viewer(await context.newPage(), url);
  }

  async open(view: string): Promise<void> {
    await this.page.goto(`${this.url}#/${view}`);
  }

  sees(text: string | RegExp): Promise<void> {
    return this.page.getByText(text).first().waitFor();
  }

  click(name: string, within: Page | Locator = this.page): Promise<void> {
    return within.getByRole('button', { name, exact }).or(within.getByRole('link', { name, exact })).click();
  }

  /** Clicks the label of a radio button or a checkbox. */
  choose(label: string | RegExp): Promise<void> {
    return this.page.locator('label').getByText(label, { exact }).click();
  }

  async fill(fields: Record<string, string>, within: Page | Locator = this.page): Promise<void> {
    for (const [label, value] of Object.entries(fields)) await within.getByLabel(label, { exact }).fill(value);
  }

  /** Completes the open dialog. @throws Error with the text of the dialog when it stays open */
  async submit(fields: Record<string, string> = {}): Promise<void> {
    await this.fill(fields, this.dialog);
    await this.dialog.locator('[type=submit]').click();
    await expectSoon(() => this.dialog.allInnerTexts(), []);
  }

  rows(table: string, hasText?: string | RegExp): Locator {
    return this.page.getByRole('table', { name: table, exact }).locator('tbody tr[aria-rowindex]').filter({ hasText });
  }

  /** Waits until the rendered cells of a column have these texts. */
  seesColumn(table: string, title: string, texts: readonly string[]): Promise<void> {
    return expectSoon<readonly string[]>(async () => {
      const titles = await this.page.getByRole('table', { name: table, exact }).locator('th').allTextContents();
      return this.rows(table)
        .locator(`td:nth-child(${titles.indexOf(title) + 1})`)
        .allTextContents();
    }, texts);
  }

  /** Presses Tab until `target` has the focus. */
  async tabTo(target: Locator): Promise<void> {
    await target.waitFor();
    for (let presses = 0; presses < 60; presses++) {
      if ((await target.and(this.page.locator(':focus')).count()) > 0) return;
      await this.page.keyboard.press('Tab');
    }
    throw new Error('the Tab key does not reach the element');
  }

  async download(name: string): Promise<Buffer> {
    const [download] = await Promise.all([this.page.waitForEvent('download'), this.click(name)]);
    return readFile(await download.path());
  }

  /** Waits for all parts of the page first. */
  async screenshot(name: string): Promise<void> {
    await expectSoon(() => this.page.locator('.loading').count(), 0);
    await this.page.screenshot({ path: `${screenshots}${name}.png`, animations: 'disabled' });
  }

  async accessibilityViolations(): Promise<string[]> {
    if (!(await this.page.evaluate("'axe' in window"))) await this.page.evaluate(axe.source);
    const options: axe.RunOptions = { runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'], resultTypes: ['violations'], preload: false };
    const violations = await this.page.evaluate<axe.Result[]>(`axe.run(${JSON.stringify(options)}).then((all) => all.violations)`);
    return violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`));
  }
}
