import { describe, expect, it } from '@jest/globals';
import ts from 'typescript';
import { TypeComparison } from './compare-types.mjs';

/** [what changes, declaration of the release, declaration of today, what is reported]; every declaration exports `X`. */
const breaks = [
  ['a member goes', 'interface X { a: string; b?: number }', 'interface X { a: string }', 'X.b is gone'],
  ['a result gets narrower', 'function X(): { a: string }', 'function X(): { a?: string }', 'X().a is optional now'],
  ['a result gets other values', 'function X(): 1 | 2', 'function X(): 1 | 2 | 3', 'X() can now be 3'],
  ['a parameter goes', 'function X(a: string, b?: string): void', 'function X(a: string): void', 'X has lost the parameter b'],
  ['a parameter becomes required', 'function X(a?: string): void', 'function X(a: string): void', 'X requires the parameter a now'],
  ['a parameter takes less', 'function X(a: "b" | "c"): void', 'function X(a: "b"): void', 'X(a) does not take "c" any more'],
  ['an option becomes required', 'function X(a: { b?: 1 }): void', 'function X(a: { b: 1 }): void', 'X(a).b is required now'],
  ['an option is new and required', 'class X { m(a: {}): void }', 'class X { m(a: { b: 1 }): void }', 'X.m(a).b is new and required'],
  [
    'an option joins by intersection',
    'function X(a: { b: 1 }): void',
    'function X(a: { b: 1 } & { c: 1 }): void',
    'X(a).c is new and required',
  ],
  [
    'a form of an option loses a member',
    'function X(a: { b: 1; c?: 1 } | { d: 1 }): void',
    'function X(a: { b: 1 } | { d: 1 }): void',
    'X(a).c is gone',
  ],
  [
    'a listener gets less',
    'function X(f: (m: { a: 1; b: 2 }) => void): void',
    'function X(f: (m: { a: 1 }) => void): void',
    'X(f)(m).b is gone',
  ],
  ['a listener must return more', 'function X(f: () => void): void', 'function X(f: () => 1): void', 'X(f)() was void and is 1'],
  ['the content of a promise changes', 'const X: Promise<{ a: 1 }>', 'const X: Promise<{ a: 2 }>', 'X.a was 1 and is 2'],
  ['a list becomes read-only', 'function X(): 1[]', 'function X(): readonly 1[]', 'X() was 1[] and is readonly 1[]'],
  ['a constructor changes', 'class X { constructor(a: 1) }', 'class X { constructor(a: 2) }', 'new X(a) was 1 and is 2'],
  ['a class becomes an interface', 'class X {}', 'interface X {}', 'X is only a type now'],
  ['a field becomes read-only', 'class X { a: 1 }', 'class X { readonly a: 1 }', 'X.a is read-only now'],
  ['a type parameter comes', 'interface X<T> { a: T }', 'interface X<T, U> { a: T; b: U }', 'X has other type parameters'],
];
const additions = [
  ['a member comes', 'interface X { a: 1 }', 'interface X { a: 1; b: 2 }'],
  ['an option comes', 'function X(a: { b: 1 }): void', 'function X(a: { b: 1; c?: 1 }): void'],
  ['a parameter comes', 'function X(): void', 'function X(a?: 1): void'],
  ['a parameter takes more', 'function X(a: string): void', 'function X(a: string | number): void'],
  [
    'a list stands beside bytes',
    'function X(a: Uint8Array | readonly { b: 1 }[]): void',
    'function X(a: Uint8Array | readonly { b: 1; c?: 1 }[]): void',
  ],
  ['a listener gets more', 'function X(f: (m: { a: 1 }) => void): void', 'function X(f: (m: { a: 1; b: 2 }) => void): void'],
  ['a class that programs hand back gets a member', 'class X { m(a: X): void }', 'class X { m(a: X): void; n(): void }'],
  ['the capture has left out the type of a member', 'class X { a: never }', 'class X { a: { b: 1 } }'],
  ['a private member changes', 'class X { a: 1 }', 'class X { a: 1; private b: 2; #c: 3 }'],
  ['a type parameter with a default comes', 'interface X<T> { a: T }', 'interface X<T, U = 1> { a: T; b?: U }'],
];

const sources = new Map();
for (const [index, [, was, is]] of [...breaks, ...additions].entries())
  for (const [side, text] of [
    ['was', was],
    ['is', is],
  ])
    sources.set(`/${side}-${index}.d.ts`, `export ${text.replace(/^(class|function|const)/, 'declare $1')};`);

const options = { strict: true, target: ts.ScriptTarget.ES2024, types: [] };
const host = ts.createCompilerHost(options);
const program = ts.createProgram([...sources.keys()], options, {
  ...host,
  fileExists: (file) => sources.has(file) || host.fileExists(file),
  getSourceFile: (file, target) =>
    sources.has(file) ? ts.createSourceFile(file, sources.get(file), target) : host.getSourceFile(file, target),
});
const checker = program.getTypeChecker();
const exportOf = (file) => checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))[0];
const compared = (index) => new TypeComparison(checker).exports('X', exportOf(`/was-${index}.d.ts`), exportOf(`/is-${index}.d.ts`));

describe('the comparison of exported types', () => {
  it.each(breaks.map(([name, , , text], index) => [name, index, text]))('reports when %s', (_name, index, text) => {
    expect(compared(index)).toEqual([text]);
  });

  it.each(additions.map(([name], index) => [name, index + breaks.length]))('accepts when %s', (_name, index) => {
    expect(compared(index)).toEqual([]);
  });
});
