// Measures the first view of the console, and what watching a large cluster costs: see README.md.
// Usage: npm run bench:console -- [--minutes 3] [--rounds 3] [--topics 10000] [--groups 1000] [--save]
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { launchBrowser } from '../tools/browser.mjs';
import { populate } from './console/populate.mjs';
import { choosePorts, contestants, root, usual } from './contestants.mjs';
import { cpuSeconds, launch, watchMemory } from './processes.mjs';
import { hardware, inRounds, whole } from './report.mjs';
import { save } from './results.mjs';

const { values: flags } = parseArgs({
  options: {
    minutes: { type: 'string', default: '3' },
    rounds: { type: 'string', default: '3' },
    topics: { type: 'string', default: '10000' },
    groups: { type: 'string', default: '1000' },
    save: { type: 'boolean', default: false },
  },
});
const [minutes, topics, groups] = [flags.minutes, flags.topics, flags.groups].map(Number);
/** The broker flushes the new queues and tables during this time. */
const SETTLE_SECONDS = 65;
const IDLE_SECONDS = 60;
/** The further pages that stay open, each with a text that shows when it has loaded. */
const watchedPages = { '#/topics': 'topic-0', '#/groups': 'group-0', '#/groups?group=group-0': 'topic-0' };
/** Requests of the pages: those served in this round, and those that failed in any. */
const counts = { served: 0, failed: 0 };

if (!(minutes > 0 && topics > 0 && groups > 0)) throw new Error('bench: --minutes, --topics and --groups take positive numbers');
if (!existsSync(join(root, 'apps/console/dist/web'))) throw new Error('bench: build first (npm run build)');

/** The processor seconds of each process during the next `seconds`. */
async function cpuDuring(seconds, pids) {
  const before = pids.map((pid) => cpuSeconds([pid]));
  await sleep(seconds * 1000);
  return pids.map((pid, at) => cpuSeconds([pid]) - before[at]);
}

/** Opens a page with an empty cache, and counts its requests from then on. */
async function open(browser, url, text) {
  const page = await browser.newPage({ locale: 'en-US' });
  const startedMs = performance.now();
  await page.goto(url);
  await page.getByText(text, { exact: true }).first().waitFor();
  const ms = performance.now() - startedMs;
  await page.waitForLoadState('networkidle');
  const bytes = await page.evaluate(() => performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0));
  page.on('response', (response) => (counts[response.ok() ? 'served' : 'failed'] += 1));
  page.on('requestfailed', () => (counts.failed += 1));
  return { ms, bytes };
}

async function watch(servers, host, browser) {
  const ended = host.exited.then(() => Promise.reject(new Error(`bench: the console has ended\n${host.output()}`)));
  const reply = async () => (await Promise.race([once(host.child, 'message'), ended]))[0];
  const clusterRequests = () => host.child.send('count') && reply();
  const url = await reply();
  const stopMemory = watchMemory([host.pid]);
  const views = [await open(browser, url, 'broker-a')];
  for (const [route, text] of Object.entries(watchedPages)) views.push(await open(browser, url + route, text));
  counts.served = 0;
  const requestsBefore = await clusterRequests();
  const cpu = await cpuDuring(minutes * 60, [...servers.pids, host.pid]);
  return { views, cpu, served: counts.served, requests: (await clusterRequests()) - requestsBefore, memory: stopMemory() };
}

async function round(servers) {
  console.error(`bench: watching for ${minutes} min`);
  const browser = await launchBrowser();
  const stdio = ['pipe', 'pipe', 'pipe', 'ipc'];
  const host = launch('console', process.execPath, [join(root, 'bench/console/host.mjs'), servers.nameServer], { stdio });
  return watch(servers, host, browser).finally(() => Promise.all([browser.close(), host.kill()]));
}

async function measure() {
  const folder = mkdtempSync(join(tmpdir(), 'rocketmq-bench-console-'));
  const servers = contestants.ours.start(usual, { folder, flush: 'ASYNC_FLUSH', ports: await choosePorts() });
  try {
    console.error(`bench: creating ${topics} topics and ${groups} groups`);
    await populate(servers.nameServer, { topics, groups });
    console.error('bench: the idle broker');
    await sleep(SETTLE_SECONDS * 1000);
    const [idle] = await cpuDuring(IDLE_SECONDS, servers.pids);
    return { idle: (idle / IDLE_SECONDS) * minutes * 60, ...(await inRounds(flags.rounds, () => round(servers))) };
  } finally {
    await Promise.all(servers.processes.map((server) => server.kill()));
    rmSync(folder, { recursive: true, force: true });
  }
}

const { views, cpu, idle, served, requests, memory } = await measure();
const [broker, nameServer, host] = cpu;
const share = (seconds) => `${seconds.toFixed(2)} s, ${((100 * seconds) / (minutes * 60)).toFixed(2)} %`;
const rows = [
  ['First view with its data, transferred', `${whole(views[0].bytes / 1000)} KB`, 'under 300 KB'],
  ['First view, until the broker shows', `${whole(views[0].ms)} ms`],
  ['List of topics, until its rows show', `${whole(views[1].ms)} ms`],
  ['Memory of the console, peak', `${whole(memory.all)} MiB`],
  ['Requests of the pages, per minute', whole(served / minutes)],
  ['Failed requests of the pages', whole(counts.failed), '0'],
  ['Requests to the cluster, per minute', whole(requests / minutes)],
  ['CPU of the console', share(host)],
  ['CPU of the name server', share(nameServer)],
  ['CPU of the broker, watched', share(broker)],
  [`CPU of the broker, idle (scaled from ${IDLE_SECONDS} s)`, share(idle)],
  ['Cost of watching to the broker', share(broker - idle), 'under 1 %'],
];
const report = [
  '# Console',
  '',
  `${hardware()}. ${whole(topics)} topics, ${whole(groups)} groups, ${views.length} pages open for ${minutes} min; medians of ${flags.rounds} rounds. Percent of one core.`,
  '',
  '| | Measured | Goal |',
  '| --- | ---: | --- |',
  ...rows.map(([title, value, goal = '']) => `| ${title} | ${value} | ${goal} |`),
].join('\n');
console.log(report);
if (flags.save) await save('console', report);
