import { jest } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { launchBrowser } from '../../../../tools/peers/browser.mjs';
import { AnswerBed, support, topic } from '../answers/answer-bed.js';
import { root } from '../server/console-fixture.js';
import { Viewer, webRoot } from './viewer.js';

jest.setTimeout(120_000);

const bed = new AnswerBed();
let browser: Browser;
let url: string;

beforeAll(async () => {
  [browser] = await Promise.all([launchBrowser(), bed.start()]);
  await bed.consume();
  await Promise.all(Array.from({ length: 65 }, () => bed.producer.send({ topic, body: 'frequent', keys: ['frequent'] })));
  ({ url } = await bed.fixture.open({ webRoot }));
});
afterAll(async () => {
  await browser.close();
  await bed.stop();
});

async function search(user: typeof root, idOrKey: string): Promise<Viewer> {
  const viewer = await Viewer.start(browser, url);
  await viewer.open(`messages?find=${idOrKey}`);
  await viewer.fill({ Username: user.username, Password: user.password });
  await viewer.page.locator('[type=submit]').click();
  return viewer;
}

describe('the search box', () => {
  it('finds a delayed message without a notice, and says when it has more matches than it shows', async () => {
    const viewer = await search(root, 'later');
    await viewer.rows('Messages', /Delayed.*orders/).waitFor();
    expect(await viewer.page.getByText('Some data could not be loaded').count()).toBe(0);
    await viewer.screenshot('found-delayed');
    await viewer.open('messages?find=frequent');
    await viewer.sees(/The search ended early.*more matches/);
    await viewer.screenshot('found-truncated');
    expect(viewer.errors).toEqual([]);
  });

  it('does not claim that there is no message in topics that the user may not read', async () => {
    const viewer = await search(support, 'order-7');
    await viewer.sees('There may be entries that the console could not read.');
    await viewer.page.locator('summary').click();
    await viewer.sees('2 topics were left out');
    await viewer.screenshot('found-denied');
    expect(viewer.errors).toEqual([]);
  });
});
