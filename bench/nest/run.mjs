// Runs the same two Nest applications on our transport and on others, with their real servers. ../README.md lists requirements and method.
// Usage: node bench/nest/run.mjs [--other <built clone>] [--only rocketmq,golevelup] [--quick] [--rounds n] [--warm-up turns]
//   [--seconds <per turn>] [--node-args '…'] [--save <name>]
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { argsOf } from '../kit/contestants.mjs';
import { inRotation, methodFlags, methodOf, methodText, V8_FLAGS, warmUpAll } from '../kit/method.mjs';
import { save } from '../results/save.mjs';
import { install } from './children.mjs';
import { chosenNames, deploy, measured } from './deployment.mjs';
import { report } from './report.mjs';
import { otherBuild, stacks } from './servers.mjs';

const HERE = import.meta.dirname;
const PACKAGES = [HERE, join(HERE, 'nest-11')];
const RATE = 1000;
const text = (fallback) => ({ type: 'string', default: fallback });
const { values } = parseArgs({
  options: { ...methodFlags, only: text(), seconds: text('1'), 'node-args': text(''), save: text() },
});
const method = methodOf(values, { rounds: 16, warmUpTurns: 8 });
const execArgv = [...V8_FLAGS, ...argsOf(values['node-args'])];
const seconds = Number(values.seconds);
const cleanUps = [];

async function start(name, stack) {
  const contestant = await deploy(name, stack, cleanUps, execArgv);
  // The first messages create the topic, which the consumer has to find before a backlog grows.
  await transfer(contestant, { seconds: seconds / 2, perSecond: RATE });
  return contestant;
}

async function transfer({ producer, consumer }, turn) {
  const sent = await producer.ask(turn);
  return { ...sent, ...(await consumer.ask(sent)) };
}

/** Without `perSecond`, the turn runs at full load. */
const takeTurn = (contestant, perSecond) => measured(contestant, () => transfer(contestant, { seconds, perSecond }));

for (const cwd of PACKAGES) install(cwd);
const names = chosenNames(stacks, values.only);
const contestants = [];
try {
  if (values.other !== undefined) contestants.push(await start('other', otherBuild(resolve(values.other))));
  for (const name of names) contestants.push(await start(name, stacks[name]));
  await warmUpAll(contestants, method, takeTurn);
  const full = await inRotation(contestants, method.rounds, takeTurn);
  const steady = await inRotation(contestants, method.fewRounds, (one) => takeTurn(one, RATE));
  for (const one of contestants) Object.assign(one, { full: full[one.name], steady: steady[one.name] });
} finally {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
}
const nestIn = (folder) => JSON.parse(readFileSync(join(folder, 'node_modules/@nestjs/core/package.json'), 'utf8')).version;
const summary = report(
  contestants,
  `${methodText(method)} A turn sends for ${seconds} s, at full load or at ${RATE}/s. The applications use Nest ${PACKAGES.map(nestIn).join(', and golevelup uses ')}. ` +
    `They were started as \`${['node', ...execArgv].join(' ')}\`. Sums are producer + consumer + server.`,
);
console.log(summary);
if (values.save !== undefined) save(values.save, summary);
