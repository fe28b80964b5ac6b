// `npm run test:long` does not find this file. `bash .ci/run --weekly site` runs its further cases.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { ifLong, itInLongSet } from '../../../libs/rocketmq-core/test/kit/sizes.js';
import { launchBrowser } from '../../peers/browser.mjs';

const PUBLISHED = 'https://team.example/rocketmq/';
const REPOSITORY = { GITHUB_SERVER_URL: 'https://github.example', GITHUB_REPOSITORY: 'team/rocketmq' };
const DESKTOP = { width: 1440, height: 900 };
const PHONE = { width: 390, height: 844 };

let server;
let browser;
let home;
/** The routes of all HTML files that the build has written. */
let routes;
const problems = [];

beforeAll(async () => {
  const args = ['tools/site/main.mjs', '--url', PUBLISHED, '--serve', '--port', '0'];
  server = spawn(process.execPath, args, { env: { ...process.env, ...REPOSITORY }, stdio: ['ignore', 'pipe', 'inherit'] });
  const { value: line } = await createInterface(server.stdout)[Symbol.asyncIterator]().next();
  if (line === undefined) throw new Error('Failed to build the site. The error is above.');
  [home] = /http:.*/.exec(line);
  routes = readdirSync('artifacts/site', { recursive: true })
    .filter((file) => file.endsWith('.html') && file !== '404.html')
    .map((file) => file.replace(/index\.html$/, ''));
  browser = await launchBrowser();
}, 900_000);
afterEach(async () => {
  await Promise.all(browser.contexts().map((context) => context.close()));
  expect(problems.splice(0)).toEqual([]);
});
afterAll(async () => {
  await browser?.close();
  if (server.kill()) await once(server, 'close');
});

/** Every test fails for an error in a page, a missing file, or a request to another host. */
async function newPage(options = {}) {
  const page = await browser.newPage({ viewport: DESKTOP, reducedMotion: 'reduce', ...options });
  page.setDefaultTimeout(60_000);
  page.on('pageerror', ({ message }) => problems.push(`${page.url()}: ${message}`));
  page.on('console', (message) => message.type() === 'error' && problems.push(`${page.url()}: ${message.text()}`));
  page.on('request', (request) => request.url().startsWith(home) || problems.push(`${page.url()} requests ${request.url()}`));
  return page;
}

async function open(page, route) {
  await page.goto(home + route);
  await page.waitForFunction(() => document.querySelector('#app').__vue_app__ !== undefined);
  return page;
}

const heading = (page, name) => page.getByRole('heading', { level: 1, name }).waitFor();
const overflowOf = (page) => page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);

/** @returns the routes of the results, the best first */
async function search(page, query) {
  const input = page.locator('#localsearch-input');
  if (!(await input.isVisible())) await page.locator('.DocSearch-Button').click();
  await input.clear();
  await page.locator('.VPLocalSearchBox .result').first().waitFor({ state: 'detached' });
  await input.fill(query);
  // The terms are marked after the excerpts have loaded.
  await page.locator('.VPLocalSearchBox .result mark').first().waitFor({ state: 'attached' });
  const links = await page.locator('.VPLocalSearchBox .result').evaluateAll((results) => results.map(({ href }) => href));
  return links.map((link) => decodeURI(link.slice(home.length)));
}

it('reaches every page from the home page, and has the target of every link, anchor and image', async () => {
  const page = await open(await newPage(), '');
  const { visited, broken } = await page.evaluate(async (home) => {
    const idsByPage = new Map();
    const referrers = new Map([[home, '']]);
    // The loop also visits the links that it adds.
    for (const link of referrers.keys()) {
      const [url] = link.split('#');
      if (idsByPage.has(url)) continue;
      const response = await fetch(url);
      const html = new DOMParser().parseFromString(
        response.headers.get('content-type').includes('html') ? await response.text() : '',
        'text/html',
      );
      idsByPage.set(url, response.ok && new Set([...html.querySelectorAll('[id]')].map(({ id }) => id)));
      for (const element of html.querySelectorAll('a[href], img[src]')) {
        const target = new URL(element.getAttribute('href') ?? element.getAttribute('src'), url);
        if (target.origin === location.origin || element.tagName === 'IMG') referrers.set(target.href, url);
      }
    }
    const isBroken = ([link]) => {
      const [url, anchor] = link.split('#');
      return !idsByPage.get(url) || (anchor !== undefined && !idsByPage.get(url).has(decodeURIComponent(anchor)));
    };
    return {
      visited: [...idsByPage.keys()],
      broken: [...referrers].filter(isBroken).map(([link, from]) => `${decodeURI(link)} in ${from}`),
    };
  }, home);
  expect(broken).toEqual([]);
  expect(routes.length).toBeGreaterThan(200);
  expect(routes.filter((route) => !visited.includes(home + route))).toEqual([]);
});

itInLongSet('fits every page on a phone', async () => {
  const files = readdirSync('artifacts/site', { recursive: true }).filter((file) => file.endsWith('.md'));
  const page = await open(await newPage({ viewport: PHONE }), 'docs/');
  // All pages have the same style sheet, so it is enough to exchange the content, which is much faster than a navigation.
  const widths = await page.evaluate(
    async (urls) => {
      const result = [];
      for (const url of urls) {
        history.replaceState(null, '', url);
        document.body.innerHTML = /<body>([^]*)<\/body>/.exec(await (await fetch(url)).text())[1];
        await Promise.all([...document.images].map((image) => image.decode()));
        result.push(document.documentElement.scrollWidth);
      }
      return result;
    },
    files.map((file) => home + file.replace(/\.md$/, '.html')),
  );
  expect(files.length).toBeGreaterThan(100);
  expect(files.filter((_, index) => widths[index] !== PHONE.width)).toEqual([]);
});

describe('navigation', () => {
  it('leads from the reasons and the code on the home page to the tutorial, and on through the sidebar', async () => {
    const page = await open(await newPage(), '');
    await heading(page, 'RocketMQ for NestJS');
    expect(await page.locator('.vp-doc > div > div > ul:first-child > li').count()).toBeGreaterThan(2);
    expect(await page.locator('.language-ts').first().innerText()).toContain('@RocketMQListener');
    await page.getByRole('link', { name: 'Get started' }).click();
    await heading(page, 'Tutorial');
    await page.locator('.VPSidebar').getByRole('link', { name: 'Listeners', exact: true }).click();
    await heading(page, 'Listeners');
    const source = await page.getByRole('link', { name: 'View this page in the repository' }).getAttribute('href');
    expect(source).toBe('https://github.example/team/rocketmq/blob/HEAD/docs/nest/listeners.md');
  });

  async function switchTo(page, language) {
    await page.locator('.VPNavBarTranslations button').hover();
    await page.locator('.VPNavBarTranslations').getByRole('link', { name: language }).click();
  }

  it('switches to the same section of a translation', async () => {
    const page = await open(await newPage(), 'docs/reference/nest/listeners.html#rate-limit');
    await switchTo(page, '简体中文');
    await heading(page, '监听器');
    expect(await page.locator(':is(h2, h3):has(#rate-limit)').innerText()).toContain('限流');
    await page.getByText('本页目录').last().waitFor();
  });

  it('shows a page without a translation in English, with a note and the Chinese navigation', async () => {
    const page = await open(await newPage(), 'docs/operations/retention.html');
    await switchTo(page, '简体中文');
    await page.getByText('本页尚无中文译文').waitFor();
    await page.reload();
    await heading(page, 'Retention');
    await page.locator('.VPSidebar').getByRole('link', { name: '入门教程' }).click();
    await heading(page, '入门教程');
  });

  it('answers an unknown address with a page that leads home', async () => {
    const page = await open(await newPage(), 'docs/unknown.html');
    await heading(page, 'Page not found');
    expect(problems.splice(0)).toContainEqual(expect.stringContaining('404'));
  });
});

it.each(['docs/concepts.html', ...ifLong('zh-CN/docs/concepts.html', 'ARCHITECTURE.html')])('draws the diagram of %s', async (route) => {
  const page = await open(await newPage({ viewport: PHONE }), route);
  await page.locator('.diagram svg .node').first().waitFor();
  expect(await overflowOf(page)).toBe(0);
});

describe('search', () => {
  const english = {
    'dead letters': 'docs/nest/dead-letters.html',
    pauseOn: 'docs/nest/outcomes.html',
    '@Idempotent': 'docs/nest/idempotency.html',
    brokerProcesses: 'docs/operations/processes.html',
    RocketMQTemplate: 'api/nest-rocketmq/classes/RocketMQTemplate.html',
  };
  const chinese = {
    死信: 'docs/nest/dead-letters.html',
    如何保证消费幂等: 'docs/nest/idempotency.html',
    pauseOn: 'docs/nest/outcomes.html',
    // This page has no translation.
    brokerProcesses: 'docs/operations/processes.html',
  };

  it.each([
    ['English', '', english],
    ['Chinese', 'zh-CN/', chinese],
  ])('has the page about a term among the first five results in %s', async (_, locale, pagesByQuery) => {
    const page = await open(await newPage(), `${locale}docs/`);
    const found = {};
    for (const query of Object.keys(pagesByQuery)) found[query] = (await search(page, query)).slice(0, 5);
    const expected = Object.entries(pagesByQuery).map(([query, route]) => [
      query,
      expect.arrayContaining([expect.stringContaining(locale + route)]),
    ]);
    expect(found).toEqual(Object.fromEntries(expected));
  });

  it('opens a result at its section', async () => {
    const page = await open(await newPage(), 'zh-CN/');
    const [first] = await search(page, '限流');
    await page.keyboard.press('Enter');
    await page.locator(`[id="${first.split('#')[1]}"]`).waitFor();
    expect(decodeURI(page.url())).toBe(home + first);
  });
});

const textOf = async (route) => {
  const response = await fetch(home + route);
  expect([route, response.status]).toEqual([route, 200]);
  return response.text();
};

it('documents the recommended names, and neither deprecated nor internal ones', async () => {
  const files = readdirSync('artifacts/site/api', { recursive: true }).filter((file) => file.endsWith('.md'));
  const names = (await Promise.all(files.map((file) => textOf(`api/${file}`)))).join('\n').match(/(?<=^#+ \W*)\w+/gm);
  const recommended = ['RocketMQListener', 'Idempotent', 'RetryPolicy', 'sendInTransaction', 'rehearse', 'ClientInstance'];
  const others = ['TopicListener', 'convertAndSend', 'PostgresOutboxStore', 'RequestCode', 'outcomeTable'];
  expect([...recommended, ...others].filter((name) => names.includes(name))).toEqual(recommended);
});

it('lists the Markdown of the manual in llms.txt, and has the pages to which that Markdown links', async () => {
  const text = await textOf('llms.txt');
  expect(text).toMatch(/^# RocketMQ for NestJS\n\n> .+\n(\n## .+\n\n(- \[.+\]\(\S+\.md\).*\n)+)+$/);
  const listed = text.match(/(?<=^- \[.+\]\()[^)]+/gm).map((link) => link.replace(PUBLISHED, ''));
  expect(listed).toEqual(expect.arrayContaining(['docs/nest/listeners.md', 'api/nest-rocketmq/index.md', 'zh-CN/docs/start.md']));
  const linked = new Set();
  for (const route of listed) {
    const markdown = await textOf(route);
    expect(markdown).toMatch(/^# /);
    for (const [, target] of markdown.matchAll(/\]\(([\w./-]+\.(?:md|png|svg))[#)]/g))
      linked.add(new URL(target, home + route).href.slice(home.length));
  }
  for (const route of linked) await textOf(route);
});

describe.each([['phone', PHONE], ...ifLong(['desktop', DESKTOP])])('screenshots on a %s', (device, viewport) => {
  it.each([
    { name: 'home', route: '' },
    { name: 'guide', route: 'docs/nest/idempotency.html' },
    ...ifLong(
      { name: 'home-zh', route: 'zh-CN/' },
      { name: 'tables', route: 'docs/reference/settings.html#broker' },
      { name: 'api', route: 'api/nest-rocketmq/classes/RocketMQTemplate.html' },
      { name: 'untranslated', route: 'zh-CN/docs/operations/retention.html' },
      { name: 'search', route: 'docs/', query: 'pauseOn' },
      { name: 'search-zh', route: 'zh-CN/docs/', query: '重发死信' },
    ),
  ])('$name fits the width', async ({ name, route, query }) => {
    const page = await open(await newPage({ viewport }), route);
    if (query !== undefined) await search(page, query);
    await page.locator('.diagram pre').waitFor({ state: 'detached' });
    await page.screenshot({ path: `artifacts/site-screenshots/${name}-${device}.png` });
    expect(await overflowOf(page)).toBe(0);
  });
});
