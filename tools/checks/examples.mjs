// Type-checks the TypeScript examples (```ts) of the README files and the pages under docs/ against the built declarations of the packages.
// An example need not import what the main entry points export, nor declare the names of tools/checks/example-names.d.ts.
// An example whose first line is a comment such as `// src/main.ts` can be imported under that name by the other examples of its page.
// Usage: node tools/checks/examples.mjs [checkout with the pages]      prints each error with page and line; exit code 1 when there is one
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import ts from 'typescript';

// Examples are resolved as if they stood here, where every optional dependency is installed.
const PLACE = resolve('libs/nest-rocketmq/examples');
// The first entry point that exports a name provides it.
const ENTRY_POINTS = ['nest-rocketmq', 'rocketmq-core/client', '@nestjs/common', '@nestjs/core', '@nestjs/microservices'];
const [checkout = '.'] = process.argv.slice(2);
const DECLARATIONS = [resolve('tools/checks/example-names.d.ts')];

/** Pages that people write: in the root, beside each package, and below docs/, where docs/api is generated. Translations repeat the English code. */
function writtenPages() {
  const pathsIn = (folder, recursive = false) => readdirSync(join(checkout, folder), { recursive }).map((name) => join(folder, name));
  const packages = ['libs', 'apps'].flatMap((folder) => pathsIn(folder));
  const beside = ['.', ...packages].flatMap((folder) => pathsIn(folder));
  const below = pathsIn('docs', true);
  return [...beside, ...below].filter((path) => path.endsWith('.md') && !path.includes('zh-CN') && !path.startsWith(join('docs', 'api')));
}

const { options } = ts.parseJsonConfigFileContent(ts.readConfigFile('tsconfig.dev.json', ts.sys.readFile).config, ts.sys, '.');
// With isolated modules a type in a decorated signature has to come from `import type`, which examples leave out.
Object.assign(options, { isolatedModules: false, declaration: false, paths: undefined });

const examples = new Map();
const host = ts.createCompilerHost(options, true);
const { readFile, fileExists, getSourceFile } = host;
const parsed = new Map();
host.fileExists = (path) => examples.has(path) || fileExists(path);
host.directoryExists = (path) => path.startsWith(PLACE) || ts.sys.directoryExists(path);
host.readFile = (path) => examples.get(path) ?? readFile(path);
host.getSourceFile = (path, ...more) => {
  if (!parsed.has(path)) parsed.set(path, getSourceFile(path, ...more));
  return parsed.get(path);
};

/** Each name that an entry point exports, with that entry point. */
function exportedNames() {
  const probe = join(PLACE, 'entry-points.mts');
  examples.set(probe, ENTRY_POINTS.map((name) => `import '${name}';`).join('\n'));
  const program = ts.createProgram([probe], options, host);
  const checker = program.getTypeChecker();
  const names = new Map();
  for (const { moduleSpecifier } of program.getSourceFile(probe).statements) {
    for (const { name } of checker.getExportsOfModule(checker.getSymbolAtLocation(moduleSpecifier)))
      if (!names.has(name)) names.set(name, moduleSpecifier.text);
  }
  return names;
}

function namesIn(code) {
  const used = new Set();
  const declared = new Set();
  const visit = (node) => {
    if (ts.isIdentifier(node)) used.add(node.text);
    ts.forEachChild(node, visit);
  };
  const file = ts.createSourceFile('example.mts', code, ts.ScriptTarget.Latest);
  for (const statement of file.statements) {
    if (ts.isImportDeclaration(statement)) ts.forEachChild(statement, (clause) => void collect(clause, declared));
    else if (statement.name !== undefined) declared.add(statement.name.text);
    else if (ts.isVariableStatement(statement)) for (const { name } of statement.declarationList.declarations) collect(name, declared);
    visit(statement);
  }
  return [...used].filter((name) => !declared.has(name));
}

function collect(node, names) {
  if (ts.isIdentifier(node)) names.add(node.text);
  ts.forEachChild(node, (child) => collect(child, names));
}

const exported = exportedNames();
for (const page of writtenPages()) {
  const text = readFileSync(join(checkout, page), 'utf8');
  // `nest new` writes this file, so the tutorial shows only its changes.
  if (page === join('docs', 'start.md')) examples.set(join(PLACE, page, 'app.module.ts'), 'export class AppModule {}');
  for (const { 1: code, index } of text.matchAll(/^```ts\n([\s\S]*?)^```$/gm)) {
    const imports = namesIn(code)
      .filter((name) => exported.has(name))
      .map((name) => `import { ${name} } from '${exported.get(name)}';`);
    const line = text.slice(0, index).split('\n').length;
    if (page.startsWith('docs') && /['"]rocketmq-core\//.test(code)) {
      console.error(`${page}:${line}: import from nest-rocketmq/core, because the package file does not install the name rocketmq-core`);
      process.exitCode = 1;
    }
    // The example keeps its line, so that an error names the line of the page.
    examples.set(join(PLACE, page, `${line}.mts`), `${imports.join(' ')} export {};${'\n'.repeat(line)}${code}`);
    const name = /^\/\/ src\/(\S+\.ts)\n/.exec(code)?.[1];
    if (name !== undefined) examples.set(join(PLACE, page, name), `export * from './${line}.mjs';`);
  }
}

const roots = [...examples.keys()].filter((path) => /\.md\/\d+\.mts$/.test(path));
const program = ts.createProgram([...DECLARATIONS, ...roots], options, host);
const errors = [...DECLARATIONS, ...roots].flatMap((path) => {
  const file = program.getSourceFile(path);
  return [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)];
});
for (const { file, start, messageText } of errors) {
  const line = file.getLineAndCharacterOfPosition(start).line + 1;
  console.error(
    `${file.fileName.replace(`${PLACE}/`, '').replace(/\/\d+\.mts$/, '')}:${line}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`,
  );
}
if (errors.length > 0) process.exitCode = 1;
else console.log(`${roots.length} examples compile`);
