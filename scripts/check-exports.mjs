// Programs that were written for a release must compile today. Compares what the packages export with the declarations of the newest release, which
// cover the earlier ones, and compiles the programs of all releases with and without `exactOptionalPropertyTypes`.
// Usage: node scripts/check-exports.mjs
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import ts from 'typescript';
import { releasedPath, releases } from '../tools/capture-release/releases.mjs';
import { compareEntries } from './compare-types.mjs';

const config = ts.getParsedCommandLineOfConfigFile(
  'tsconfig.dev.json',
  {},
  { ...ts.sys, onUnRecoverableConfigFileDiagnostic: console.error },
);

/** The source of an entry point, by the `exports` of its package. Undefined when the package has it no more. */
function sourceOf(entry) {
  const [, name, path = ''] = /^([^/]+)(\/.+)?$/.exec(entry);
  const isConsole = name === 'rocketmq-console';
  const folder = isConsole ? 'apps/console' : join('libs', name);
  const types = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).exports[`.${path}`]?.import?.types;
  return types === undefined ? undefined : resolve(folder, types.replace('./dist/', isConsole ? 'src/' : '').replace('.d.ts', '.ts'));
}

const newest = releases().at(-1);
const entries = readdirSync(releasedPath(newest, 'types'))
  .filter((file) => file !== 'declarations.d.ts')
  .map((file) => {
    const name = file.replace('.d.ts', '').replace('.', '/');
    return { name, was: releasedPath(newest, 'types', file), is: sourceOf(name) };
  });
const programs = releases().flatMap((release) =>
  readdirSync(releasedPath(release, 'programs')).map((file) => releasedPath(release, 'programs', file)),
);
const files = [...entries.flatMap(({ was, is }) => [was, is]), ...programs].filter((file) => file !== undefined);
const program = ts.createProgram(files, config.options);
const { count, breaks } = compareEntries(program, entries);

const errors = new Set();
const exact = ts.createProgram(programs, { ...config.options, exactOptionalPropertyTypes: true });
for (const compiled of [program, exact])
  for (const file of programs)
    for (const { messageText, start } of compiled.getSemanticDiagnostics(compiled.getSourceFile(file))) {
      const line = compiled.getSourceFile(file).getLineAndCharacterOfPosition(start).line + 1;
      errors.add(`${relative('.', file)}:${line}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`);
    }

const problems = [...breaks, ...errors];
for (const text of problems) console.error(text);
console.log(
  `${count} exports of ${newest} compared, ${programs.length} programs of ${releases().join(', ')} compiled, ${problems.length} differences that break programs`,
);
process.exitCode = problems.length === 0 && count > 0 ? 0 : 1;
