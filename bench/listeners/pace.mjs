// The pace of Nest listeners whose handlers wait 20 ms, with each kind of order and load balancing, and with a rate limit.
// Usage: node bench/listeners/pace.mjs [--seconds 2] [--rounds 3] [--save <name>]
import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import { RocketMQListenerRegistry, RocketMQModule, RocketMQTemplate } from 'nest-rocketmq';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { choosePorts, contestants, requireBuilds } from '../kit/contestants.mjs';
import { createTopic } from '../kit/nest-topic.mjs';
import { cpuSeconds } from '../kit/processes.mjs';
import { hardware, median, ranged, table, whole } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

const [TOPIC, QUEUES, KEYS] = ['pace', 4, 1000];
const [HANDLER_MS, CONCURRENCY, LIMIT_PER_SECOND] = [20, 200, 1000];
const SETTLE_MS = 500;
const START_MS = 30_000;
const { values } = parseArgs({
  options: { seconds: { type: 'string', default: '2' }, rounds: { type: 'string', default: '3' }, save: { type: 'string' } },
});
const [seconds, rounds] = [values.seconds, values.rounds].map(Number);

const rateLimit = { messages: LIMIT_PER_SECOND, perMs: 1000 };
const listeners = {
  unordered: {},
  'ordered by queue': { orderly: true },
  'ordered by key': { orderly: true, orderBy: 'key' },
  '`message` mode': { loadBalancing: 'message' },
  'rate limit': { rateLimit },
  'rate limit in `message` mode': { rateLimit, loadBalancing: 'message' },
};
const goals = [
  { name: 'ordered by key', base: 'ordered by queue', least: 25 },
  { name: 'ordered by key', base: 'unordered', least: 0.8 },
  { name: '`message` mode', base: 'unordered', least: 0.8 },
  { name: 'rate limit', least: 0.95, most: 1.05 },
  { name: 'rate limit in `message` mode', least: 0.95, most: 1.05 },
];

/** Stores more than the fastest listener can take in one turn. */
async function fill(template) {
  const steps = ((seconds + 2) * CONCURRENCY * 1000) / HANDLER_MS / KEYS;
  const send = (key, step) =>
    template.send(TOPIC, { key, step, text: 'x'.repeat(200) }, { shardingKey: `key-${key}`, timeoutMs: START_MS });
  for (let step = 0; step < steps; step++) await Promise.all(Array.from({ length: KEYS }, (_, key) => send(key, step)));
}

/** A new group reads the backlog. @returns its rate, and the CPU time for a message in both processes */
async function turn(registry, group, options, pids) {
  const nextSteps = new Array(KEYS).fill(0);
  let [count, disordered] = [0, 0];
  const handler = async ({ key, step }) => {
    if (options.orderly && step !== nextSteps[key]) disordered += 1;
    await sleep(HANDLER_MS);
    nextSteps[key] = step + 1;
    count += 1;
  };
  const read = () => ({ count, ms: performance.now(), listener: cpuSeconds([process.pid]), broker: cpuSeconds(pids) });
  await registry.register({ id: group, topic: TOPIC, group, consumeFrom: 'first', concurrency: CONCURRENCY, handler, ...options });
  await sleep(SETTLE_MS);
  const before = read();
  await sleep(seconds * 1000);
  const after = read();
  await registry.unregister(group);
  if (disordered > 0) throw new Error(`${disordered} messages came out of order with ${JSON.stringify(options)}`);
  const perMessage = (figure) => (after[figure] - before[figure]) / (after.count - before.count);
  return { rate: 1000 / perMessage('ms'), listenerUs: perMessage('listener') * 1e6, brokerUs: perMessage('broker') * 1e6 };
}

async function measure({ nameServer: namesrvAddr, pids }) {
  const app = await NestFactory.createApplicationContext(RocketMQModule.forRoot({ namesrvAddr }), { logger: ['error'] });
  try {
    await createTopic(app, TOPIC, QUEUES);
    await fill(app.get(RocketMQTemplate));
    const results = Array.from({ length: rounds + 1 }, () => ({}));
    for (const [round, result] of results.entries())
      for (const [at, [name, options]] of Object.entries(listeners).entries())
        result[name] = await turn(app.get(RocketMQListenerRegistry), `pace-${round}-${at}`, options, pids);
    // The first round warms up.
    return results.slice(1);
  } finally {
    await app.close();
  }
}

const ratiosOf = (results, { name, base }) => results.map((round) => round[name].rate / (round[base]?.rate ?? LIMIT_PER_SECOND));
const titleOf = ({ name, base = 'its limit' }) => `${name} to ${base}`;

function report(results) {
  const valuesOf = (name, figure) => results.map((round) => round[name][figure]);
  const figuresOf = (name) => ['rate', 'listenerUs', 'brokerUs'].map((figure) => ranged(valuesOf(name, figure), whole));
  const rates = Object.keys(listeners).map((name) => [name, ...figuresOf(name)]);
  const ratios = goals.map((goal) => [titleOf(goal), ranged(ratiosOf(results, goal))]);
  return [
    '# Pace of listeners\n',
    `${hardware('ASYNC_FLUSH')}. Handlers of ${HANDLER_MS} ms, ${QUEUES} queues, ${KEYS} keys, concurrency ${CONCURRENCY}; ${rounds} rounds.\n`,
    ...table(['Listener', 'Messages/s', 'Listener CPU µs each', 'Broker CPU µs each'], rates),
    '',
    ...table(['Rates', 'Ratio'], ratios),
  ].join('\n');
}

requireBuilds(['embedded']);
const folder = mkdtempSync(join(tmpdir(), 'bench-pace-'));
const server = contestants.embedded.start({ nodeArgs: [] }, { folder, flush: 'ASYNC_FLUSH', ports: await choosePorts() });
try {
  const results = await measure(server);
  console.log(`${report(results)}\n`);
  for (const { least, most = Infinity, ...goal } of goals) {
    const ratio = median(ratiosOf(results, goal));
    console.log(`${ratio >= least && ratio <= most ? '✓' : '✗'} ${titleOf(goal)}: ${least} ${most < Infinity ? `to ${most}` : 'or more'}`);
  }
  if (values.save !== undefined) save(values.save, report(results));
} finally {
  await Promise.all(server.processes.map((one) => one.kill()));
  rmSync(folder, { recursive: true, force: true });
}
