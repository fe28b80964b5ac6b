// What `rocketmq` and the console of a release take, and what they answer.
import { setTimeout as sleep } from 'node:timers/promises';
import { calls } from './console-calls.mjs';
import { ConsoleCluster } from './console-cluster.mjs';
import { commandLinesOf, routesOf, withoutSharedOptions } from './console-inputs.mjs';
import { coreOf, load } from './programs.mjs';

/** Lets the cluster finish what the last call began, so that the next answer has all its fields. */
const PAUSE_MS = 300;

/** `rocketmq console` only starts the other program, and `rocketmq dev` and `rocketmq serve` start servers. */
function assertAllCalled({ commands }, { inputs }) {
  const called = new Set(['console', 'dev', 'serve', ...calls.map(([{ line, route }]) => route ?? line.split(' ')[1])]);
  const missing = [...Object.keys(commands), ...Object.keys(inputs)].filter((name) => !called.has(name));
  if (missing.length > 0) throw new Error(`console-calls.mjs has no call of ${missing.join(', ')}`);
}

async function answersOf(cluster) {
  const answers = [];
  for (const [call, expected] of calls) {
    await sleep(PAUSE_MS);
    await cluster.advance();
    const answer = await cluster.answerTo(call);
    if ((answer.exitCode ?? answer.status) !== expected)
      throw new Error(`${JSON.stringify(call)} was answered with ${JSON.stringify(answer)}, not with ${expected}`);
    answers.push({ call, answer });
  }
  return answers;
}

/** @returns the text of each file to keep, by its name */
export async function consoleOf(clone) {
  const modules = ['cli/run-cli', 'program', 'index', 'connection/connection-options', 'api/index'];
  const [{ runCli }, { runConsole }, { startConsole }, { clientOptionsOf }, api] = await Promise.all(
    modules.map((path) => load(clone, `apps/console/dist/${path}.js`)),
  );
  const programs = { runCli, runConsole, startConsole, clientOptionsOf, api };
  const [commandLines, routes] = [await commandLinesOf(programs), routesOf(programs)];
  assertAllCalled(commandLines, routes);
  const cluster = new ConsoleCluster(await coreOf(clone), programs);
  await cluster.start();
  const answers = await answersOf(cluster).finally(() => cluster.stop());
  return new Map([
    ['command-lines.json', JSON.stringify(withoutSharedOptions(commandLines))],
    ['routes.json', JSON.stringify(routes)],
    ['answers.json', JSON.stringify(answers)],
  ]);
}
