// Renews the README's screenshots of the overview and the dead letters. Run `npm run build` first. The third one, of a story, is a copy of
// artifacts/sample-order/story.png, which the browser test of the sample writes.
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { startConsole } from 'rocketmq-console';
import { Broker } from 'rocketmq-core/broker';
import { ClientInstance } from 'rocketmq-core/client';
import { NameServer } from 'rocketmq-core/namesrv';
import { MemoryFileSystem } from 'rocketmq-core/internal/testing';
import { launchBrowser } from '../peers/browser.mjs';

/** The charts of the overview show a minute. */
const TRAFFIC_SECONDS = 65;

const listeners = {
  billing(order) {
    if (order % 53 === 0) return { deadLetter: true, reason: `card declined for order ${order}` };
    return order % 137 === 0 ? { deadLetter: true, reason: `customer c-${order * 7} has no billing address` } : undefined;
  },
  shipping: (order, { reconsumeTimes }) =>
    order === 1038
      ? { retry: true, delayMs: reconsumeTimes < 2 ? 1000 : 600_000, reason: 'the carrier responded with status 503' }
      : undefined,
  analytics: () => undefined,
};

async function consume(client) {
  for (const [group, listener] of Object.entries(listeners)) {
    const onMessage = (message) => listener(JSON.parse(message.body).order, message);
    const options = { consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET', persistConsumerOffsetIntervalMs: 500 };
    await client.pushConsumer({ ...options, group, subscriptions: new Map([['orders', '*']]), onMessage }).start();
  }
}

async function produce(client) {
  const producer = client.producer({ group: 'checkout' });
  await producer.start();
  for (let second = 0, next = 1000; second < TRAFFIC_SECONDS; second++) {
    const orders = Array.from({ length: Math.round(30 + 10 * Math.sin(second / 8)) }, () => next++);
    const sends = orders.map((order) => producer.send({ topic: 'orders', keys: `order-${order}`, body: JSON.stringify({ order }) }));
    await Promise.all([...sends, sleep(1000)]);
  }
}

async function photograph(browser, url) {
  const page = await browser.newPage({
    viewport: { width: 1366, height: 860 },
    locale: 'en-US',
    timezoneId: 'UTC',
    reducedMotion: 'reduce',
  });
  const save = async (name) => {
    await page.waitForFunction("!document.querySelector('.loading')");
    await page.screenshot({
      path: fileURLToPath(new URL(`../../docs/images/console-${name}.png`, import.meta.url)),
      animations: 'disabled',
    });
  };
  await page.goto(url);
  await page.getByText('A message keeps failing').waitFor();
  await save('overview');
  await page.goto(`${url}#/dead-letters?group=billing`);
  for (const row of [0, 1]) await page.locator('tbody').getByRole('checkbox').nth(row).check();
  await page.getByText(/× card declined/).waitFor();
  await save('dead-letters');
}

const browser = await launchBrowser();
const nameServer = new NameServer({ config: { listenPort: 0 }, files: new MemoryFileSystem() });
await nameServer.start();
const namesrvAddr = nameServer.address;
const broker = new Broker({ config: { namesrvAddr, listenPort: 0, storePathRootDir: '/store' }, files: new MemoryFileSystem() });
await broker.start();
const client = new ClientInstance({ namesrvAddr, clientIP: '127.0.0.1' });
const running = await startConsole({ connection: { namesrvAddr }, port: 0 });
try {
  await client.start();
  await client.admin().topics.createOrUpdate({ topic: 'orders' });
  await consume(client);
  await produce(client);
  await photograph(browser, running.url);
} finally {
  await Promise.all([browser.close(), running.close(), client.shutdown()]);
  await broker.stop(1000);
  await nameServer.stop(0);
}
