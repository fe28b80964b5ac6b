// Builds the last release from the history of the repository, for `--other last`.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './contestants.mjs';

/** @returns the folder of a built clone, which later calls use again */
export function buildLastRelease() {
  const versions = readdirSync(join(root, 'released')).filter((name) => /^\d/.test(name));
  const version = versions.sort(new Intl.Collator('en', { numeric: true }).compare).at(-1);
  const { commit } = JSON.parse(readFileSync(join(root, 'released', version, 'release.json'), 'utf8'));
  const clone = join(root, '.cache', `release-${version}`);
  // The standard output is kept for the report.
  const run = (cwd, command, ...args) => execFileSync(command, args, { cwd, stdio: ['ignore', process.stderr, process.stderr] });
  if (!existsSync(clone)) run(root, 'git', 'clone', '--quiet', '--no-checkout', root, clone);
  run(clone, 'git', 'checkout', '--quiet', '--detach', commit);
  run(clone, 'npm', 'run', '--silent', 'build');
  return clone;
}
