// Builds the last release from the history of the repository.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { lastRelease, releasedJson } from './releases.mjs';

const root = resolve(import.meta.dirname, '../..');

/** @returns the folder of a built clone, which later calls use again */
export async function buildLastRelease() {
  const version = lastRelease();
  const { commit } = releasedJson(version, 'release.json');
  const clone = join(root, '.cache', `release-${version}`);
  // The standard output is kept for the report.
  const run = async (cwd, command, ...args) => {
    const [code] = await once(spawn(command, args, { cwd, stdio: ['ignore', process.stderr, process.stderr] }), 'exit');
    if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed in ${cwd}`);
  };
  if (!existsSync(clone)) await run(root, 'git', 'clone', '--quiet', '--no-checkout', root, clone);
  await run(clone, 'git', 'checkout', '--quiet', '--detach', commit);
  await run(clone, 'npm', 'run', '--silent', 'build');
  return clone;
}
