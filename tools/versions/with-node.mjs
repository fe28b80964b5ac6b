// Runs a command with another major version of Node and its npm, which micromamba installs into .cache/systems.
// Usage: node tools/versions/with-node.mjs 24 npm test
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { condaNode } from '../installs/systems/runtimes.mjs';

const [major, command, ...args] = process.argv.slice(2);
assert(/^\d+$/.test(major) && command !== undefined, 'usage: node tools/versions/with-node.mjs <major version> <command ...>');
const env = { ...process.env, PATH: `${join(condaNode('linux-64', major), 'bin')}${delimiter}${process.env.PATH}` };
const version = execFileSync('node', ['--version'], { env, encoding: 'utf8' }).trim();
assert(version.startsWith(`v${major}.`), `expected Node ${major}, but found ${version}`);
console.log(`Node ${version}`);
const { status, error } = spawnSync(command, args, { env, stdio: 'inherit' });
assert.ifError(error);
process.exitCode = status ?? 1;
