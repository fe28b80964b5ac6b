// Starts the server and the two applications of a contestant, and measures their turns.
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { argsOf } from '../kit/contestants.mjs';
import { cpuSeconds, watchMemory } from '../kit/processes.mjs';
import { startApplication } from './children.mjs';

const HERE = import.meta.dirname;

function temporaryFolder(parent, cleanUps) {
  const folder = mkdtempSync(join(parent, 'bench-nest-'));
  cleanUps.push(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Copies the libraries of a build beside the peers, because in place they would load the Nest of their clone. Returns their entry. */
function copyLibraries(clone, cleanUps) {
  const folder = join(temporaryFolder(join(HERE, 'node_modules'), cleanUps), 'node_modules');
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

/** @param cleanUps receives the functions that stop the processes and delete their files */
export async function deploy(name, stack, cleanUps, execArgv) {
  const { address, client, processes, stop } = await stack.server(temporaryFolder(tmpdir(), cleanUps), stack);
  cleanUps.push(stop ?? (() => Promise.all(processes.map((server) => server.kill()))));
  const settings = {
    name,
    address,
    listener: stack.listener,
    ...(stack.clone && { library: copyLibraries(stack.clone, cleanUps), buildOptions: { client } }),
  };
  const consumer = await startApplication(stack.program, { ...settings, role: 'consumer' }, cleanUps, execArgv);
  const producer = await startApplication(stack.program, { ...settings, role: 'producer' }, cleanUps, execArgv);
  const roles = { producer: [producer.pid], consumer: [consumer.pid], server: processes.flatMap(({ pid }) => family(pid)) };
  return { ...stack, name, consumer, producer, roles, pids: roles.server };
}

/** @returns a function that ends the measurement, and returns the CPU time and the highest memory of the role's processes */
function watch([role, pids]) {
  const [endWatch, before] = [watchMemory(pids), cpuSeconds(pids)];
  return () => ({ [`${role}Us`]: (cpuSeconds(pids) - before) * 1e6, [`${role}Mib`]: endWatch().all });
}

/** Adds the duration of a turn to its result, and the CPU time and the memory of each role. */
export async function measured({ roles }, turn) {
  const [watches, beganMs] = [Object.entries(roles).map(watch), performance.now()];
  const result = await turn();
  return Object.assign(result, { seconds: (performance.now() - beganMs) / 1000 }, ...watches.map((end) => end()));
}

/** @param only the names of the contestants, separated by commas. Default: all */
export function chosenNames(stacks, only) {
  const names = only?.split(',') ?? Object.keys(stacks);
  const unknown = names.filter((name) => !Object.hasOwn(stacks, name));
  if (unknown.length > 0) throw new Error(`there is no ${unknown.join()}; there are ${Object.keys(stacks).join()}`);
  return names;
}
