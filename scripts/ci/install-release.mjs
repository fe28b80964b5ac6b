// Installs the servers, runtimes and libraries of the release check, so that no test spends its time limit on a download.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { furtherApplications, TUTORIAL_PNPM } from '../checks/packages/combinations.mjs';
import { VERDACCIO } from '../checks/packages/registry.mjs';
import { environmentWith, toolFolder } from '../checks/packages/toolchain.mjs';
import { alpine, windows } from '../checks/systems/runtimes.mjs';
import { releaseStacks } from './stacks.mjs';

const stacks = Object.values(releaseStacks);
const locked = readdirSync('tools').filter((name) => name !== 'site' && existsSync(`tools/${name}/package-lock.json`));

// Downloads from different registries run side by side.
const commands = ['node tools/apache/fetch.mjs', locked.map((name) => `node tools/install-locked.mjs ${name}`).join(' && ')];
const exits = commands.map((command) => once(spawn(command, { shell: true, stdio: 'inherit' }), 'exit'));

for (const server of [['mysql'], ['mongodb'], ...stacks.flatMap(({ servers }) => Object.entries(servers))])
  execFileSync(process.execPath, ['tools/install-server.mjs', ...server], { stdio: 'inherit' });
for (const row of [...stacks, ...furtherApplications, { manager: TUTORIAL_PNPM }]) await environmentWith(row);
await toolFolder(VERDACCIO);
alpine();
windows();
for (const [at, [code]] of (await Promise.all(exits)).entries()) assert.equal(code, 0, `${commands[at]} failed`);
