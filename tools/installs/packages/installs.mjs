// Installs the packages with the commands of the manual, into applications outside of this clone.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { manifest } from '../../../scripts/build/tree.mjs';
import { commitCopy } from '../../ci/work-tree.mjs';
import { fullTarballName } from '../../../scripts/release/full-package.mjs';
import { run } from './projects.mjs';

const page = ['docs/install.md', 'docs/reference/installation.md'].map((path) => readFileSync(path, 'utf8')).join('\n');
const commands = [...page.matchAll(/^```sh\n(.*)\n```$/gm)].map(([, line]) => line);
const [microservices, npm, pnpm, yarn, tarballs, git, ...unknown] = commands;
assert.deepEqual(unknown, [], 'a page on installing has a command that is not checked');
assert.ok(readFileSync('README.md', 'utf8').includes(`\n${microservices}\n${npm}`), 'the README has other commands than docs/install.md');

/** The command that precedes each of the `ways`. */
export const firstStep = (manager, nest) => microservices.replace('npm', manager).replace('VERSION', nest);
export const [, pnpmSettings] = /^```yaml\n([^]*?)^```$/m.exec(page);

const { version } = manifest('.');
const separate = ['rocketmq-core', 'nest-rocketmq', 'rocketmq-console'].map((name) => `./${name}-${version}.tgz`).join(' ');
/** The commands of earlier manuals, which must keep working. */
const earlierWays = {
  rootTarball: `npm install ./rocketmq-nest-${version}.tgz`,
  pnpmSeparate: `pnpm add ${separate}`,
  folders:
    'npm config set install-links true --location project && npm install ../rocketmq/libs/rocketmq-core ../rocketmq/libs/nest-rocketmq ../rocketmq/apps/console',
};
export const ways = { npm, pnpm, yarn, git, ...earlierWays };
export const serversWay = tarballs;
export const installsFullPackage = (way) => ways[way].includes(fullTarballName());

/** Runs a command of the manual in an application, beside which this clone is `../rocketmq`. */
export async function install(application, command, env) {
  symlinkSync(resolve('.'), join(application, '../rocketmq'));
  const gitUrl = () => `git+file://${commitCopy(join(application, '../repository'))}`;
  const typed = command.replace('<git URL>', gitUrl);
  await run('sh', ['-c', typed], { cwd: application, env });
  // A later install must neither add packages nor replace one by a link, through which it would find the Nest of the clone.
  if (command.startsWith('npm ')) {
    const locked = () =>
      Object.entries(JSON.parse(readFileSync(join(application, 'package-lock.json'), 'utf8')).packages).map(([path, { link }]) =>
        link ? `${path} (link)` : path,
      );
    if (command === git) appendFileSync(join(application, '.npmrc'), 'allow-git=root\n');
    const before = locked();
    await run('npm', ['ci', '--dry-run'], { cwd: application, env });
    await run('npm', ['install'], { cwd: application, env });
    // It may remove some, because npm prunes optional peers.
    const added = locked().filter((path) => !before.includes(path));
    assert.deepEqual(added, []);
  }
  const nestOfPackage = (path) => createRequire(realpathSync(join(path, 'package.json'))).resolve('@nestjs/core');
  assert.equal(
    nestOfPackage(join(application, 'node_modules/nest-rocketmq')),
    nestOfPackage(application),
    `two copies of Nest: ${command}`,
  );
}
