// Installs the packages with the commands of the manual, into applications outside of this clone.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { commitCopy } from '../ci/work-tree.mjs';
import { PNPM } from './combinations.mjs';
import { emptyProject, run } from './projects.mjs';

const commands = [...readFileSync('docs/install.md', 'utf8').matchAll(/^```sh\n(.*)\n```$/gm)].map(([, line]) => line);
const [git, oneTarball, tarballs, pnpm, folders, ...unknown] = commands;
assert.deepEqual(unknown, [], 'docs/install.md has a command that is not checked');
assert.ok(readFileSync('README.md', 'utf8').includes(`\n${git}`), `the README lacks the command ${git}`);

export const ways = { git, oneTarball, tarballs, pnpm, folders };

/** @returns the folder of an application that lacks, as after `nest new`, Nest's transports: the command has to bring the @nestjs/microservices that fits */
export function bareApplication(path, dependencies) {
  mkdirSync(path);
  return emptyProject(join(path, 'application'), { dependencies: { ...dependencies, '@nestjs/microservices': undefined } });
}

/** @returns the folder of an application that the Nest CLI has made */
export async function newApplication(path) {
  mkdirSync(path);
  const cli = resolve('node_modules/@nestjs/cli/bin/nest.js');
  await run(process.execPath, [cli, 'new', 'shop', '--skip-install', '--skip-git', '--package-manager', 'npm'], { cwd: path });
  return join(path, 'shop');
}

/** Runs a command of the manual in an application, beside which this clone is `../rocketmq`. */
export async function install(application, command) {
  symlinkSync(resolve('.'), join(application, '../rocketmq'));
  const env = { ...process.env, npm_config_prefer_offline: 'true', npm_config_audit: 'false', npm_config_fund: 'false' };
  const gitUrl = () => `git+file://${commitCopy(join(application, '../repository'))}`;
  const typed = command.replace('<git URL>', gitUrl).replace('pnpm ', `npx --yes pnpm@${PNPM} `);
  await run('sh', ['-c', typed], { cwd: application, env });
  // A later install must neither add packages nor replace one by a link, through which it would find the Nest of the clone.
  if (command !== pnpm) assert.doesNotMatch(await run('npm', ['install'], { cwd: application, env }), /added|changed/, `after: ${command}`);
  const nestOfPackage = (path) => createRequire(realpathSync(join(path, 'package.json'))).resolve('@nestjs/core');
  assert.equal(
    nestOfPackage(join(application, 'node_modules/nest-rocketmq')),
    nestOfPackage(application),
    `two copies of Nest: ${command}`,
  );
}
