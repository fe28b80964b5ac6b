import { afterAll, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ts from 'typescript';
import { undocumented } from './public-names.mjs';

const DECLARATIONS = `
export declare function sendOrder(options: Options): void;
export interface Options extends Limits { readonly table: typeof table }
export interface Limits { readonly timeoutMs: number }
export declare const table: { readonly size: number };
export declare function helper(): Unused;
export interface Unused { readonly size: number }
`;
const folder = mkdtempSync(join(tmpdir(), 'public-names-'));
const types = join(folder, 'index.d.ts');
writeFileSync(types, DECLARATIONS);
const program = ts.createProgram([types], { noLib: true, types: [] });
afterAll(() => rmSync(folder, { recursive: true }));

const reported = (manual) =>
  undocumented(program, [{ name: 'rocketmq-core/shop', types }], manual).map(
    (text) => /names (?:the entry point )?([\w/-]+)/.exec(text)[1],
  );

it('accepts the types in the signature of a documented name, but not the values that they mention', () => {
  expect(reported('Import `sendOrder` from `rocketmq-core/shop`.')).toEqual(['helper', 'table', 'Unused']);
});

it('accepts a name in prose, unless it is an ordinary word', () => {
  expect(reported('The helper sendOrder of `nest-rocketmq/core/shop` fills a table.')).toEqual(['helper', 'table', 'Unused']);
});

it('refuses an entry point that no page names', () => {
  expect(reported('```ts\nsendOrder({ table }), helper();\n```')).toEqual(['rocketmq-core/shop']);
});
