// Joins the declarations that the entry points of the packages lead to into one module, sorted by name, so that two releases can be compared as text.
// Comments and private members are left out; names that two modules declare get a number.
import { existsSync, realpathSync } from 'node:fs';
import ts from 'typescript';
import { declarationsProgram, publicEntries } from '../checks/public-names.mjs';

const isHidden = (member) =>
  ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Private && !ts.isConstructorDeclaration(member)
    ? true
    : member.name !== undefined && ts.isPrivateIdentifier(member.name);

/** The statement that a declaration stands in. */
const statementOf = (declaration) => (ts.isVariableDeclaration(declaration) ? declaration.parent.parent : declaration);

/** Names for symbols, in the order in which they are asked for. */
class Names {
  #given = new Map();
  #taken = new Set();

  reserve(name) {
    this.#taken.add(name);
  }

  of(key, wanted) {
    const known = this.#given.get(key);
    if (known !== undefined) return known;
    let name = wanted;
    for (let number = 2; this.#taken.has(name); number++) name = `${wanted}_${number}`;
    this.#taken.add(name);
    this.#given.set(key, name);
    return name;
  }
}

class Collector {
  /** What the entry points export. */
  exported = new Set();
  #names = new Names();
  #imports = new Map();
  #statements = new Map();
  #waiting = [];

  constructor(checker, clone) {
    this.checker = checker;
    this.clone = realpathSync(clone);
  }

  #isOurFile(file) {
    const path = realpathSync(file.fileName);
    return path.startsWith(`${this.clone}/`) && !path.includes('/node_modules/');
  }

  #isOurs(symbol) {
    const file = symbol.declarations?.[0]?.getSourceFile();
    return file !== undefined && this.#isOurFile(file);
  }

  /** @returns the name of a symbol in the joined module; undefined for what a program has without an import */
  nameOf(symbol) {
    const target = symbol.flags & ts.SymbolFlags.Alias ? this.checker.getAliasedSymbol(symbol) : symbol;
    if (this.#isOurs(target)) return this.#nameOfOurs(target);
    const specifier = symbol.declarations?.[0];
    if (specifier === undefined || !ts.isImportSpecifier(specifier)) return undefined;
    const from = this.#packageOf(specifier.parent.parent.parent.moduleSpecifier, symbol);
    const imported = (specifier.propertyName ?? specifier.name).text;
    const name = this.#names.of(`${from} ${imported}`, imported);
    this.#imports.set(name, { from, imported });
    return name;
  }

  /** A file of ours may pass on the export of a package, whose root then stands for it in the joined module. */
  #packageOf({ text }, symbol) {
    if (!text.startsWith('.')) return text;
    const [passedOn] = this.checker.getImmediateAliasedSymbol(symbol).declarations;
    return /^(@[^/]+\/)?[^/]+/.exec(passedOn.parent.parent.moduleSpecifier.text)[0];
  }

  #nameOfOurs(symbol) {
    // A constant and an exported type of one name are two symbols, and the first has the declarations of both.
    const declarations = symbol.declarations.filter((one) => one.symbol === symbol && ts.isSourceFile(statementOf(one).parent));
    if (declarations.length === 0) return undefined;
    const name = this.#names.of(symbol, symbol.name);
    if (!this.#statements.has(name)) {
      this.#statements.set(name, []);
      this.#waiting.push([name, declarations]);
    }
    return name;
  }

  /** Whether a program can write a value of this type: whether no class in it is one that only the library can make. */
  #isWritable(type, seen = new Set()) {
    let isWritable = true;
    const visit = (node) => {
      const symbol = ts.isIdentifier(node) ? this.checker.getSymbolAtLocation(node) : undefined;
      const target = symbol !== undefined && symbol.flags & ts.SymbolFlags.Alias ? this.checker.getAliasedSymbol(symbol) : symbol;
      if (target !== undefined && this.#isOurs(target) && !this.exported.has(target) && !seen.has(target)) {
        seen.add(target);
        if (target.flags & ts.SymbolFlags.Class) isWritable = false;
        else if (target.flags & ts.SymbolFlags.Type) isWritable &&= target.declarations.every((one) => this.#isWritable(one, seen));
      }
      if (isWritable) ts.forEachChild(node, visit);
    };
    visit(type);
    return isWritable;
  }

  /** Reserves the names of global types that the declarations use. */
  reserveGlobals(files) {
    const visit = (node) => {
      if (ts.isIdentifier(node) && ts.isTypeReferenceNode(node.parent)) {
        const symbol = this.checker.getSymbolAtLocation(node);
        if (symbol !== undefined && !(symbol.flags & ts.SymbolFlags.Alias) && !this.#isOurs(symbol)) this.#names.reserve(node.text);
      }
      ts.forEachChild(node, visit);
    };
    for (const file of files) if (this.#isOurFile(file)) visit(file);
  }

  finish() {
    for (let next = this.#waiting.pop(); next !== undefined; next = this.#waiting.pop()) {
      const [name, declarations] = next;
      for (const declaration of declarations) this.#statements.get(name).push(this.#print(declaration));
    }
    const byName = ([a], [b]) => (a < b ? -1 : 1);
    const imports = [...this.#imports]
      .sort(byName)
      .map(([name, { from, imported }]) => `import type { ${name === imported ? name : `${imported} as ${name}`} } from '${from}';`);
    return [...imports, '', ...[...this.#statements].sort(byName).flatMap(([, texts]) => texts)].join('\n');
  }

  #print(declaration) {
    const statement = statementOf(declaration);
    const transformed = ts.transform(statement, [(context) => (node) => this.#rewrite(node, context, declaration)]).transformed[0];
    const printer = ts.createPrinter({ removeComments: true });
    const text = printer.printNode(ts.EmitHint.Unspecified, transformed, statement.getSourceFile());
    return `export ${text.replace(/^(export )?(declare )?/, ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement) ? '' : 'declare ')}`;
  }

  #rewrite(root, context, declaration) {
    const { factory } = context;
    const visit = (node) => {
      if (ts.isClassElement(node) && isHidden(node)) return undefined;
      // A program only hands this from a broker to a gateway. Its members are private.
      if (ts.isTypeReferenceNode(node) && node.typeName.text === 'GatewayHost')
        return factory.createKeywordTypeNode(ts.SyntaxKind.NeverKeyword);
      if (ts.isConstructorDeclaration(node)) return this.#rewriteConstructor(ts.visitEachChild(node, visit, context), node, factory);
      if (ts.isVariableDeclaration(node) && node !== declaration && ts.isSourceFile(statementOf(node).parent)) return undefined;
      if (ts.isImportTypeNode(node)) return this.#rewriteImportType(node, factory, visit) ?? ts.visitEachChild(node, visit, context);
      if (ts.isIdentifier(node)) return this.#rewriteIdentifier(node, factory);
      return ts.visitEachChild(node, visit, context);
    };
    return visit(root);
  }

  /** Leaves out parameters that no program can fill. A constructor that requires one is the library's own and is kept as `protected`. */
  #rewriteConstructor(rewritten, { parameters }, factory) {
    const writable = parameters.findIndex((parameter) => !this.#isWritable(parameter));
    if (writable === -1) return rewritten;
    if (parameters[writable].questionToken === undefined)
      return factory.createConstructorDeclaration([factory.createModifier(ts.SyntaxKind.ProtectedKeyword)], [], undefined);
    return factory.createConstructorDeclaration(rewritten.modifiers, rewritten.parameters.slice(0, writable), undefined);
  }

  #rewriteIdentifier(node, factory) {
    const { parent } = node;
    const isMemberName = 'name' in parent && parent.name === node && !ts.isSourceFile(statementOf(parent).parent ?? parent);
    const isRightSide =
      (ts.isQualifiedName(parent) && parent.right === node) || (ts.isPropertyAccessExpression(parent) && parent.name === node);
    if (isMemberName || isRightSide) return node;
    const symbol = this.checker.getSymbolAtLocation(node);
    const name = symbol === undefined ? undefined : this.nameOf(symbol);
    return name === undefined || name === node.text ? node : factory.createIdentifier(name);
  }

  /** `import('./clock.js').Clock` becomes `Clock`. */
  #rewriteImportType(node, factory, visit) {
    if (node.qualifier === undefined || !ts.isIdentifier(node.qualifier)) return undefined;
    const symbol = this.checker.getSymbolAtLocation(node.qualifier);
    const name = symbol === undefined ? undefined : this.nameOf(symbol);
    if (name === undefined) return undefined;
    if (node.isTypeOf) return factory.createTypeQueryNode(factory.createIdentifier(name));
    return factory.createTypeReferenceNode(
      name,
      node.typeArguments?.map((argument) => ts.visitNode(argument, visit)),
    );
  }
}

/** @returns the text of each declaration file to keep, by its name */
export function declarationsOf(clone) {
  const entries = publicEntries(clone).map(({ name, types }) => [name, types]);
  const missing = entries.filter(([, file]) => !existsSync(file));
  if (missing.length > 0) throw new Error(`${clone} is not built: ${missing[0][1]} is missing`);
  const program = declarationsProgram(
    clone,
    entries.map(([, file]) => file),
  );
  const checker = program.getTypeChecker();
  const collector = new Collector(checker, clone);
  collector.reserveGlobals(program.getSourceFiles());
  const exportsOf = (file) => checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
  for (const symbol of entries.flatMap(([, file]) => exportsOf(file)))
    collector.exported.add(symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);
  const files = new Map();
  for (const [entry, file] of entries) {
    const names = exportsOf(file).map((symbol) => {
      const name = collector.nameOf(symbol);
      return name === symbol.name ? name : `${name} as ${symbol.name}`;
    });
    files.set(
      `${entry.replace('/', '.')}.d.ts`,
      `export {\n${names
        .sort()
        .map((name) => `  ${name},\n`)
        .join('')}} from './declarations.js';\n`,
    );
  }
  files.set('declarations.d.ts', collector.finish());
  return files;
}
