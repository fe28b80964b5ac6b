// Runs a command in a copy of the work tree that has the packages which a new user gets today, instead of the locked ones.
// Usage: node tools/installs/newest.mjs '<shell command>'
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { manifest } from '../../scripts/build/tree.mjs';
import { commitCopy } from '../ci/work-tree.mjs';

/** The packages whose versions users choose. The tools that build and test the project keep their exact versions. */
const CHOSEN_BY_USERS =
  /^(@(nestjs|nestjs-cls|opentelemetry|prisma|mikro-orm|redis)\/|(nestjs|class|typeorm|sequelize|kysely)\b|(rxjs|reflect-metadata|pg|mysql2|drizzle-orm|prisma|mongodb|mongoose|ioredis|knex|postgres)$)/;
/** The folders that have a lock file, with the operator of their new ranges. Each folder of `tools` tests one major version of its libraries. */
const PROJECTS = {
  '.': '>=',
  'tools/versions/prisma': '^',
  'tools/versions/prisma-8': '^',
  'tools/versions/mikro-orm-7': '^',
  'tools/versions/query-builders': '^',
  'tools/versions/orms': '^',
};
const { peerDependencies } = manifest('libs/nest-rocketmq');

/** @returns the names of the packages that now have a range, including our own dependencies */
function unpin(folder, operator) {
  const content = manifest(folder);
  const lists = [content.dependencies, content.devDependencies].filter(Boolean);
  for (const list of lists)
    for (const [name, version] of Object.entries(list)) {
      if (!CHOSEN_BY_USERS.test(name)) continue;
      // The companions of Nest raise their major versions together with it, and our ranges end at its current one.
      list[name] = peerDependencies[name] ?? `${name.startsWith('@nestjs/') ? '^' : operator}${version}`;
    }
  writeFileSync(join(folder, 'package.json'), JSON.stringify(content, undefined, 2));
  return lists.flatMap((list) => Object.keys(list).filter((name) => /^[\^>]/.test(list[name])));
}

/** Replaces the lock file, from which the tests then install as usual, and prints the versions. */
function lockNewest(cwd, names) {
  const file = join(cwd, 'package-lock.json');
  const versions = () => {
    const { packages } = JSON.parse(readFileSync(file, 'utf8'));
    return names.map((name) => packages[`node_modules/${name}`].version);
  };
  const locked = versions();
  rmSync(file);
  execSync('npm install --package-lock-only --ignore-scripts --no-audit --no-fund --loglevel=error', { cwd, stdio: 'inherit' });
  for (const [at, version] of versions().entries())
    console.log(`${names[at]} ${version}${version === locked[at] ? '' : ` (locked: ${locked[at]})`}`);
}

const [command] = process.argv.slice(2);
assert.ok(command, "usage: node tools/installs/newest.mjs '<shell command>'");
const copy = commitCopy(mkdtempSync(join(tmpdir(), 'newest-')));
console.log(`the copy is in ${copy}, where it stays after a failure`);
for (const folder of ['.cache/systems', join(copy, '.cache')]) mkdirSync(folder, { recursive: true });
symlinkSync(resolve('.cache/systems'), join(copy, '.cache/systems'));
// No user combines all of these libraries, so their peer ranges need not agree with each other.
process.env.npm_config_legacy_peer_deps = 'true';
unpin(join(copy, 'apps/sample-order'), PROJECTS['.']);
for (const [folder, operator] of Object.entries(PROJECTS)) lockNewest(join(copy, folder), unpin(join(copy, folder), operator));
execSync(command, { cwd: copy, stdio: 'inherit' });
rmSync(copy, { recursive: true });
