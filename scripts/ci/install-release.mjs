// Installs the servers, runtimes and libraries of the release check, so that no test spends its time limit on a download.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { furtherApplications, TUTORIAL_PNPM } from '../checks/packages/combinations.mjs';
import { environmentWith } from '../checks/packages/toolchain.mjs';
import { alpine } from '../checks/systems/runtimes.mjs';
import { releaseStacks } from './stacks.mjs';

const tool = (...args) => execFileSync(process.execPath, args, { stdio: 'inherit' });
const stacks = Object.values(releaseStacks);

tool('tools/apache/fetch.mjs');
for (const server of [['mysql'], ['mongodb'], ...stacks.flatMap(({ servers }) => Object.entries(servers))])
  tool('tools/install-server.mjs', ...server);
for (const name of readdirSync('tools'))
  if (name !== 'site' && existsSync(`tools/${name}/package-lock.json`)) tool('tools/install-locked.mjs', name);
for (const row of [...stacks, ...furtherApplications, { manager: TUTORIAL_PNPM }]) await environmentWith(row);
alpine();
