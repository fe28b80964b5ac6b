// The files of the work tree as git sees them: committed or not, but without the ignored ones.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const isExclusion = (path) => path.startsWith(':!');

/** @param inputs pathspecs, and lists of pathspecs. An exclusion applies only within its own list */
function listed(command, inputs) {
  const list = (paths) =>
    paths.length === 0 ? [] : (String(execFileSync('git', [...command, '-z', '--', ...paths])).match(/[^\0]+/g) ?? []);
  // Git cannot apply the exclusions itself: `ls-files` 2.39 lists nothing when they are combined with a single nested folder.
  const select = (paths) => {
    const excluded = new Set(list(paths.filter(isExclusion).map((path) => path.slice(':!'.length))));
    return list(paths.filter((path) => !isExclusion(path))).filter((path) => !excluded.has(path));
  };
  return [...new Set(inputs.flatMap((input) => select([input].flat())))].sort();
}

const UNTRACKED = ['ls-files', '--others', '--exclude-standard'];
const filesOf = (inputs) => listed([...UNTRACKED, '--cached'], inputs).filter(existsSync);

/** @returns a text that changes with the name or the content of any file that the inputs select */
export function digestOf(inputs) {
  const hash = createHash('sha256');
  for (const path of filesOf(inputs)) hash.update(`\0${path}\0`).update(readFileSync(path));
  return hash.digest('hex');
}

export const isCommit = (name) => spawnSync('git', ['rev-parse', '--verify', '--end-of-options', `${name}^{commit}`]).status === 0;

/** Whether one of the inputs has been added, changed or deleted since the commit. */
export const differsFrom = (commit, inputs) =>
  [['diff', '--name-only', commit], UNTRACKED].some((command) => listed(command, inputs).length > 0);

/** Makes a repository whose only commit has the work tree, so that a check of a fresh clone sees changes before they are committed. */
export function commitCopy(target) {
  for (const path of filesOf(['.'])) cpSync(path, join(target, path));
  const settings = ['user.name=check', 'user.email=check@example.com', 'commit.gpgsign=false'].flatMap((one) => ['-c', one]);
  for (const command of ['init', 'add --all', 'commit --no-verify --message=copy'])
    execFileSync('git', [...settings, ...command.split(' ')], { cwd: target, stdio: 'pipe' });
  return target;
}
