// Programs that were written for a release must compile today. Compares what the packages export with the declarations of the newest release, which
// cover the earlier ones, and compiles the programs of all releases with and without `exactOptionalPropertyTypes`. A new export must be listed.
// Usage: node tools/checks/exports.mjs
import { readdirSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import ts from 'typescript';
import { releasedJson, releasedPath, releases } from '../capture-release/releases.mjs';
import { compareEntries } from './compare-types.mjs';
import { publicEntries, unlistedNames } from './public-names.mjs';

const config = ts.getParsedCommandLineOfConfigFile(
  'tsconfig.dev.json',
  {},
  { ...ts.sys, onUnRecoverableConfigFileDiagnostic: console.error },
);

const sources = new Map(publicEntries(resolve('.')).map(({ name, source }) => [name, source]));
const newest = releases().at(-1);
const entries = readdirSync(releasedPath(newest, 'types'))
  .filter((file) => file !== 'declarations.d.ts')
  .map((file) => {
    const name = file.replace('.d.ts', '').replace('.', '/');
    return { name, was: releasedPath(newest, 'types', file), is: sources.get(name) };
  });
const programs = releases().flatMap((release) =>
  readdirSync(releasedPath(release, 'programs')).map((file) => releasedPath(release, 'programs', file)),
);
const files = [...entries.map(({ was }) => was), ...sources.values(), ...programs];
const program = ts.createProgram(files, config.options);
const { count, breaks } = compareEntries(program, entries);

const checker = program.getTypeChecker();
const namesIn = (file) => checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file))).map(({ name }) => name);
const unlisted = unlistedNames({
  exported: Object.fromEntries([...sources].map(([name, source]) => [name, namesIn(source)])),
  released: Object.fromEntries(entries.map(({ name, was }) => [name, namesIn(was)])),
  next: releasedJson('next.json'),
});

const errors = new Set();
const parsedOnce = { ...ts.createCompilerHost(config.options), getSourceFile: (path) => program.getSourceFile(path) };
const exact = ts.createProgram(programs, { ...config.options, exactOptionalPropertyTypes: true }, parsedOnce);
for (const compiled of [program, exact])
  for (const file of programs)
    for (const { messageText, start } of compiled.getSemanticDiagnostics(compiled.getSourceFile(file))) {
      const line = compiled.getSourceFile(file).getLineAndCharacterOfPosition(start).line + 1;
      errors.add(`${relative('.', file)}:${line}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`);
    }

const problems = [...breaks, ...unlisted, ...errors];
for (const text of problems) console.error(text);
console.log(
  `${count} exports of ${newest} compared, ${programs.length} programs of ${releases().join(', ')} compiled, ${problems.length} problems`,
);
process.exitCode = problems.length === 0 && count > 0 ? 0 : 1;
