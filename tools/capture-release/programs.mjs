// Loads the modules of a built clone, and runs its server programs.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';

export const load = (clone, path) => import(pathToFileURL(join(clone, path)).href);

/** Loads an entry point such as `nest-rocketmq/testing` as an ES module. Packages resolve their own names, so the clone's manifest decides. */
export function loadEntry(clone, specifier) {
  const [name] = specifier.split('/');
  const commonjs = createRequire(join(clone, 'libs', name, 'package.json')).resolve(specifier);
  return import(pathToFileURL(commonjs.replace('/dist/cjs/', '/dist/')).href);
}

/** The entry points of rocketmq-core, as `core.d.mts` describes them. */
export async function coreOf(clone) {
  const [client, broker, namesrv, protocol, testing] = await Promise.all(
    ['client', 'broker', 'namesrv', 'internal/protocol', 'internal/testing'].map((name) => loadEntry(clone, `rocketmq-core/${name}`)),
  );
  return { client, broker, namesrv, protocol, testing };
}

/** Runs a program that ends by itself. @returns its exit code and what it printed */
export async function runProgram(clone, name, argv) {
  const child = spawn(process.execPath, [join(clone, 'apps', name, 'dist/main.js'), ...argv], { stdio: ['ignore', 'pipe', 'ignore'] });
  let text = '';
  child.stdout.on('data', (part) => (text += part));
  const [code] = await once(child, 'close');
  return { code, text: text.replaceAll(homedir(), '~') };
}

/**
 * Starts a server.
 * @param wrap may put another command in front of the server's
 * @returns what it logged as `ready`, and what ends it
 */
export async function startProgram(clone, name, settings, wrap = (...command) => command) {
  const flags = Object.entries(settings).map(([key, value]) => `--${key}=${value}`);
  const command = wrap(process.execPath, [join(clone, 'apps', name, 'dist/main.js'), ...flags]);
  const child = spawn(...command, { stdio: ['ignore', 'pipe', 'inherit'] });
  // The child processes of a broker share its output, so this also waits for them.
  const ended = once(child, 'close');
  // A capture that fails must not leave its servers behind.
  const kill = () => child.kill('SIGKILL');
  process.once('exit', kill);
  const end = async (signal = 'SIGTERM') => {
    process.off('exit', kill);
    child.kill(signal);
    const [code] = await ended;
    return code;
  };
  for await (const text of createInterface({ input: child.stdout })) {
    const line = JSON.parse(text);
    if (line.msg !== 'ready') continue;
    child.stdout.resume();
    return { address: line.address, management: line.management, end, freeze: () => child.kill('SIGSTOP') };
  }
  throw new Error(`${name} has ended with ${await end()}`);
}
