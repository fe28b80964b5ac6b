// Fails if the latest major version of a library that the README names is neither tested nor listed as unsupported in docs/reference/versions.md.
// The step `newest` keeps several libraries within one major version, so its tests alone would not notice the next one.
// Usage: node tools/versions/latest-majors.mjs
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

const PAGE = 'docs/reference/versions.md';

/** `name` is the package whose tag `latest` decides what a new user installs, and `rows` matches its rows in the table of tested versions. */
export const LIBRARIES = {
  Nest: { name: '@nestjs/core', rows: /^Nest$/ },
  TypeORM: { name: 'typeorm', rows: /^typeorm$/ },
  // The client has had other names in other major versions, unlike the command line.
  Prisma: { name: 'prisma', rows: /^@prisma\// },
  Sequelize: { name: 'sequelize', rows: /^sequelize$/ },
  MikroORM: { name: '@mikro-orm/core', rows: /^@mikro-orm\/core$/ },
  drizzle: { name: 'drizzle-orm', rows: /^drizzle-orm$/ },
  Knex: { name: 'knex', rows: /^knex$/ },
  Kysely: { name: 'kysely', rows: /^kysely$/ },
  Mongoose: { name: 'mongoose', rows: /^mongoose$/ },
  ioredis: { name: 'ioredis', rows: /^ioredis$/ },
  Jest: { name: 'jest', rows: /^Jest$/ },
  Vitest: { name: 'vitest', rows: /^Vitest$/ },
};

const majorOf = (version) => Number.parseInt(version);

/** A release candidate in the table does not count, because the final release may differ from it. */
function testedMajors(page, rows) {
  const table = [...page.matchAll(/^\| `?(.+?)`? +\| (.+?) +\|$/gm)];
  const versions = table.flatMap(([, title, list]) => (rows.test(title) ? list.split(', ') : []));
  return versions.filter((version) => !version.includes('-')).map(majorOf);
}

/** @param latestOf returns the latest version of a package */
export function majorViolations(page, latestOf) {
  return Object.entries(LIBRARIES).flatMap(([title, { name, rows }]) => {
    const major = majorOf(latestOf(name));
    const unsupported = `${title} ${major} is not supported`;
    if (testedMajors(page, rows).includes(major) || page.includes(unsupported)) return [];
    return [`${title} ${major} is the latest version, but is not tested. Test it, or write "${unsupported}" in ${PAGE}`];
  });
}

if (process.argv[1] === import.meta.filename) {
  const latestOf = (name) => execFileSync('npm', ['view', `${name}@latest`, 'version'], { encoding: 'utf8' });
  const violations = majorViolations(readFileSync(PAGE, 'utf8'), latestOf);
  console.log(violations.join('\n') || 'the latest major version of each library is tested or listed as unsupported');
  if (violations.length > 0) process.exitCode = 1;
}
