// A name is public only if the manual names it, or if it is a type in the signature of such a name.
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import ts from 'typescript';
import { isPart } from '../../scripts/build/parts.mjs';
import { manifest } from '../../scripts/build/tree.mjs';

const PACKAGES = ['libs/rocketmq-core', 'libs/nest-rocketmq', 'libs/rocketmq-grpc', 'libs/rocketmq-server', 'apps/console'];
/** The translation repeats the English pages, and the other folders are generated or meant for contributors. */
const NOT_FOR_USERS = ['zh-CN', 'api', 'internals', 'formats'];

/** The entry points of a checkout, each with the name that a program imports, its built declarations and its source. */
export function publicEntries(root) {
  return PACKAGES.flatMap((folder) => {
    const { name, exports } = manifest(join(root, folder));
    return Object.entries(exports)
      .filter(([path, target]) => !/^\.\/(internal\/|package\.json)/.test(path) && !isPart(target))
      .map(
        ([
          path,
          {
            import: { types },
          },
        ]) => {
          const source = types.replace('./dist/', folder.startsWith('apps/') ? 'src/' : '').replace('.d.ts', '.ts');
          return { name: name + path.slice(1), types: join(root, folder, types), source: join(root, folder, source) };
        },
      );
  });
}

/** Compiles declaration files as a strict project with TypeScript's default for `skipLibCheck` does. */
export const declarationsProgram = (root, files) =>
  ts.createProgram(files, {
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2024,
    lib: ['lib.es2024.d.ts'],
    strict: true,
    types: ['node'],
    typeRoots: [join(root, 'node_modules/@types')],
  });

/** The text of the pages for users, including the README of each package. */
export function manualOf(root) {
  const pages = readdirSync(join(root, 'docs'), { recursive: true })
    .filter((path) => path.endsWith('.md') && !NOT_FOR_USERS.includes(path.split(sep)[0]))
    .map((path) => join('docs', path));
  return [...pages, ...['.', ...PACKAGES].map((folder) => join(folder, 'README.md'))]
    .map((path) => readFileSync(join(root, path), 'utf8'))
    .join('\n');
}

/** In prose, only a word with a capital inside it is certain to be a name. */
function namesIn(manual) {
  const code = manual.match(/```[^]*?```|`[^`\n]+`/g) ?? [];
  return new Set([...code.flatMap((text) => text.match(/[\w$]+/g) ?? []), ...(manual.match(/\w*[a-z][A-Z]\w*/g) ?? [])]);
}

const resolved = (checker, symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);

/** @returns the given symbols, and every declaration that their signatures lead to */
function withSignatures(checker, symbols) {
  // The loop also visits the symbols that it adds.
  const found = new Set(symbols.map((symbol) => resolved(checker, symbol)));
  const visit = (node) => {
    const name = node.typeName ?? node.exprName ?? node.qualifier ?? (ts.isExpressionWithTypeArguments(node) ? node.expression : undefined);
    const symbol = name && checker.getSymbolAtLocation(name);
    if (symbol !== undefined) found.add(resolved(checker, symbol));
    ts.forEachChild(node, visit);
  };
  for (const { declarations = [] } of found)
    for (const node of declarations) {
      // The type of a destructured constant is written after the whole pattern.
      const typed = ts.isBindingElement(node) ? ts.walkUpBindingElementsAndPatterns(node) : node;
      if (!node.getSourceFile().fileName.includes('/node_modules/')) visit(typed);
    }
  return found;
}

/**
 * @param program has the declarations of the entries
 * @returns a sentence for each entry point and each export that is public without being documented
 */
export function undocumented(program, entries, manual) {
  const checker = program.getTypeChecker();
  const exportsOf = ({ types }) => checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(types)));
  const names = namesIn(manual);
  const isNamed = ({ name }) => names.has(name);
  const inSignatures = withSignatures(checker, entries.flatMap(exportsOf).filter(isNamed));
  const isInSignature = (target) => (target.flags & ts.SymbolFlags.Type) !== 0 && inSignatures.has(target);
  const isPublic = (symbol) => isNamed(symbol) || isInSignature(resolved(checker, symbol));
  const isOnPage = (name) => new RegExp(`['\`](${name}|${name.replace(/^rocketmq-/, 'nest-rocketmq/')})['\`]`).test(manual);
  return entries.flatMap((entry) => [
    ...(isOnPage(entry.name) ? [] : [`no page names the entry point ${entry.name}: document it, or move it below internal`]),
    ...exportsOf(entry)
      .filter((symbol) => !isPublic(symbol))
      .map(({ name }) => `no page names ${name} of ${entry.name}, and no documented signature has it: document it, or keep it private`),
  ]);
}
