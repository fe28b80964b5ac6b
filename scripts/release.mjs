// Makes the files of a release: the full package, a tarball of each package, the Helm chart, their checksums, and the notes from the changelog.
// Usage: node scripts/release.mjs [--out artifacts/release] [--tag v1.2.3] [--no-chart]
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { manifest, projects } from './build/tree.mjs';
import { fullTarballName, packFull } from './release/full-package.mjs';
import { copyPackage, packCopies, withStaging } from './release/staging.mjs';

/** npm's trusted publishing requires that a manifest names the repository whose workflow publishes it. Outside GitHub Actions, the repository is unknown. */
function repositoryField({ GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name }) {
  return server && name ? { repository: { type: 'git', url: `git+${server}/${name}.git` } } : {};
}

const packSeparately = (packages, out, fields) =>
  withStaging((staging) => {
    for (const project of packages) copyPackage(project, join(staging, project), { ...manifest(project), ...fields });
    packCopies(staging, packages, out);
  });

/** @returns the section of the changelog @throws Error when tag, chart or changelog name another version than the packages */
function checkedNotes(version, tag) {
  if (tag !== undefined && tag !== `v${version}`) throw new Error(`the tag is ${tag}, but package.json has the version ${version}`);
  const chart = readFileSync('chart/Chart.yaml', 'utf8').split(/\r?\n/);
  for (const line of [`version: ${version}`, `appVersion: ${version}`])
    if (!chart.includes(line)) throw new Error(`chart/Chart.yaml lacks the line "${line}"`);
  const [heading, ...notes] = readFileSync('CHANGELOG.md', 'utf8').split(/^## /m)[1].split(/\r?\n/);
  if (tag !== undefined && heading !== version) throw new Error(`CHANGELOG.md begins with "${heading}" instead of "${version}"`);
  return `${notes.join('\n').trim()}\n`;
}

function release({ out, tag, 'no-chart': withoutChart }) {
  const { version } = manifest('.');
  const notes = checkedNotes(version, tag);
  mkdirSync(out, { recursive: true });
  if (!withoutChart) execFileSync('helm', ['package', 'chart', '--destination', out], { stdio: ['ignore', 'ignore', 'inherit'] });
  const packages = projects().filter((project) => !manifest(project).private);
  const fields = repositoryField(process.env);
  packSeparately(packages, out, fields);
  packFull(out, fields);
  const names = [...packages.map((path) => manifest(path).name), ...(withoutChart ? [] : ['rocketmq'])];
  const files = [fullTarballName(), ...names.map((name) => `${name}-${version}.tgz`)];
  const checksumOf = (file) =>
    createHash('sha256')
      .update(readFileSync(join(out, file)))
      .digest('hex');
  writeFileSync(join(out, 'SHA256SUMS'), files.map((file) => `${checksumOf(file)}  ${file}\n`).join(''));
  writeFileSync(join(out, 'NOTES.md'), notes);
  for (const file of files) console.log(join(out, file));
}

try {
  const options = { out: { type: 'string', default: 'artifacts/release' }, tag: { type: 'string' }, 'no-chart': { type: 'boolean' } };
  release(parseArgs({ options }).values);
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
