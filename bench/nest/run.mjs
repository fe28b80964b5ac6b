// Runs the same two Nest applications on our transport and on others, with their real servers. ../README.md lists requirements and method.
// Usage: node bench/nest/run.mjs [--other <built clone>] [--only rocketmq,golevelup] [--quick] [--rounds n] [--warm-up turns]
//   [--seconds <per turn>] [--node-args '…'] [--save <name>]
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { optionsForBuild } from '../kit/build-options.mjs';
import { argsOf } from '../kit/contestants.mjs';
import { inRotation, methodFlags, methodOf, methodText, V8_FLAGS, warmUpAll } from '../kit/method.mjs';
import { cpuSeconds, watchMemory } from '../kit/processes.mjs';
import { save } from '../results.mjs';
import { install, startApplication } from './children.mjs';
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

function temporaryFolder(parent) {
  const folder = mkdtempSync(join(parent, 'bench-nest-'));
  cleanUps.push(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Copies the libraries of a build beside the peers, because in place they would load the Nest of their clone. Returns their entry. */
function copyLibraries(clone) {
  const folder = join(temporaryFolder(join(HERE, 'node_modules')), 'node_modules');
  for (const library of ['rocketmq-core', 'nest-rocketmq'])
    for (const part of ['package.json', 'dist'])
      cpSync(join(clone, 'libs', library, part), join(folder, library, part), { recursive: true });
  return join(folder, 'nest-rocketmq/dist/src/index.js');
}

/** A process and its descendants. */
function family(pid) {
  const children = readdirSync(`/proc/${pid}/task`).flatMap((task) => argsOf(readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8')));
  return [pid, ...children.flatMap(family)];
}

/** Starts the server and both applications. */
async function start(name, stack) {
  const { address, processes, stop } = await stack.server(temporaryFolder(tmpdir()), stack);
  cleanUps.push(stop ?? (() => Promise.all(processes.map((server) => server.kill()))));
  const settings = {
    name,
    address,
    listener: stack.listener,
    ...(stack.clone && { library: copyLibraries(stack.clone), buildOptions: optionsForBuild(stack.clone) }),
  };
  const consumer = await startApplication(stack.program, { ...settings, role: 'consumer' }, cleanUps, execArgv);
  const producer = await startApplication(stack.program, { ...settings, role: 'producer' }, cleanUps, execArgv);
  const transfer = async (turn) => {
    const sent = await producer.ask(turn);
    return { ...sent, ...(await consumer.ask(sent)) };
  };
  // The first messages create the topic, which the consumer has to find before a backlog grows.
  await transfer({ seconds: seconds / 2, perSecond: RATE });
  const roles = { producer: [producer.pid], consumer: [consumer.pid], server: processes.flatMap(({ pid }) => family(pid)) };
  return { ...stack, name, transfer, roles, pids: roles.server };
}

/** @returns a function that ends the measurement, and returns the CPU time and the highest memory of the role's processes */
function watch([role, pids]) {
  const [endWatch, before] = [watchMemory(pids), cpuSeconds(pids)];
  return () => ({ [`${role}Us`]: (cpuSeconds(pids) - before) * 1e6, [`${role}Mib`]: endWatch().all });
}

/** Without `perSecond`, the turn runs at full load. */
async function takeTurn({ transfer, roles }, perSecond) {
  const [watches, beganMs] = [Object.entries(roles).map(watch), performance.now()];
  const result = await transfer({ seconds, perSecond });
  return Object.assign(result, { seconds: (performance.now() - beganMs) / 1000 }, ...watches.map((end) => end()));
}

for (const cwd of PACKAGES) install(cwd);
const names = values.only?.split(',') ?? Object.keys(stacks);
const unknown = names.filter((name) => !Object.hasOwn(stacks, name));
if (unknown.length > 0) throw new Error(`there is no ${unknown.join()}; there are ${Object.keys(stacks).join()}`);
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
