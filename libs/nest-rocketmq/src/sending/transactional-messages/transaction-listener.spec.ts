import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

const example = `
@TransactionListener() class Refunds {
  executeLocalTransaction() { return 'commit'; }
  checkLocalTransaction() { return 'commit'; }
}`;

it('names the return type when the compiler has widened the result of a transaction listener to string', () => {
  // Resolving the imports would compile the whole client.
  const source = readFileSync(join(import.meta.dirname, 'transaction-listener.ts'), 'utf8').replace(
    /import type \{ TransactionState \}.*/,
    "type TransactionState = 'commit' | 'rollback' | 'unknown';",
  );
  const options = { strict: true, experimentalDecorators: true, noResolve: true, lib: ['lib.es5.d.ts'], types: [] };
  const host = ts.createCompilerHost(options);
  host.readFile = (name) => (name === 'example.ts' ? source + example : ts.sys.readFile(name));
  const program = ts.createProgram(['example.ts'], options, host);
  const errors = program.getSemanticDiagnostics(program.getSourceFile('example.ts')).filter(({ start = 0 }) => start >= source.length);
  expect(ts.formatDiagnostics(errors, host)).toContain("Type 'string' is not assignable to type 'TransactionState");
});
