// Makes a release as the workflow on GitHub does, and checks its files without installing them.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { manifest } from '../../../scripts/build/tree.mjs';
import { fullTarballName, PARTS } from '../../../scripts/release/full-package.mjs';
import { run } from './projects.mjs';

const GITHUB = { GITHUB_SERVER_URL: 'https://github.example', GITHUB_REPOSITORY: 'owner/name' };
export const REPOSITORY = { type: 'git', url: 'git+https://github.example/owner/name.git' };

export const makeRelease = (release) =>
  run(process.execPath, ['scripts/release.mjs', '--out', release], { env: { ...process.env, ...GITHUB } });

export const tarballName = (project) => `${manifest(project).name}-${manifest(project).version}.tgz`;

async function filesIn(tarball) {
  const paths = (await run('tar', ['-tzf', tarball])).trimEnd().split('\n');
  return paths.map((path) => path.slice('package/'.length)).sort();
}

async function checkFullContent(release) {
  const expected = [];
  for (const [folder, project] of PARTS)
    expected.push(...(await filesIn(join(release, tarballName(project)))).map((path) => posix.join(folder, path)));
  assert.deepEqual(await filesIn(join(release, fullTarballName())), expected.sort(), 'the full package differs from its parts');
}

/** @returns a line for the log */
export async function checkRelease(release) {
  const chart = `rocketmq-${manifest('.').version}.tgz`;
  await run('sha256sum', ['--check', 'SHA256SUMS'], { cwd: release });
  await run('helm', ['lint', chart], { cwd: release });
  await checkFullContent(release);
  for (const name of readdirSync(release).filter((one) => one.endsWith('.tgz') && one !== chart)) {
    const { repository } = JSON.parse(await run('tar', ['-xzOf', name, 'package/package.json'], { cwd: release }));
    assert.deepEqual(repository, REPOSITORY, `${name} does not name the repository`);
  }
  return 'the release has its checksums and its chart, the full package has the files of its parts, and each package names the repository';
}

/** The release packs copies. The pages are not compared, because the work tree has them only after an `npm pack` with scripts. */
export async function compareWithWorkspaces(release, projects) {
  const withoutPages = (paths) => paths.filter((path) => !path.startsWith('docs/')).sort();
  const packed = JSON.parse(await run('npm', ['pack', '--workspaces', '--dry-run', '--ignore-scripts', '--json']));
  for (const project of projects) {
    const { files } = packed.find(({ name }) => name === manifest(project).name);
    assert.deepEqual(withoutPages(await filesIn(join(release, tarballName(project)))), withoutPages(files.map(({ path }) => path)));
  }
  return 'the separate packages have the files that npm packs from the workspaces';
}
