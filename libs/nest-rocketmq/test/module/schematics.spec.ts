import { jest } from '@jest/globals';
import { readFile, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { listener, orderlyListener } from '../../schematics/listener.js';
import { transactionListener } from '../../schematics/transaction-listener.js';
import type { Tree } from '../../schematics/tree.js';
import { OrderSignedTransactionStore } from '../generated/order-signed.transaction-store.js';

const tests = join(import.meta.dirname, '..');

/** The files of a project, as the devkit's Tree shows them. */
function project(files: Record<string, string>): Tree & { readonly files: Map<string, string> } {
  const absolute = (path: string) => posix.join('/', path);
  const all = new Map(Object.entries(files).map(([path, text]) => [absolute(path), text]));
  return {
    files: all,
    exists: (path) => all.has(absolute(path)),
    read: (path) => Buffer.from(all.get(absolute(path)) ?? ''),
    create: (path, text) => void all.set(absolute(path), text),
    overwrite: (path, text) => void all.set(absolute(path), text),
    getDir: (path) => ({
      subfiles: [...all.keys()].filter((file) => posix.dirname(file) === absolute(path)).map((file) => posix.basename(file)),
    }),
  };
}

const esm = { 'package.json': '{ "type": "module" }' };

describe('the schematics', () => {
  it('generates a transaction store that refuses to start outside tests', () => {
    const replaced = jest.replaceProperty(process, 'env', { ...process.env, NODE_ENV: 'production' });
    try {
      expect(() => new OrderSignedTransactionStore()).toThrow('keeps its results in memory');
    } finally {
      replaced.restore();
    }
  });

  // The generated files are in test/generated, where they are compiled, linted and run like any spec.
  it.each([
    ['listener', listener({ name: 'orderPlaced', sourceRoot: '', flat: true })],
    ['listener of a controller', listener({ name: 'order-paid', sourceRoot: '', flat: true, type: 'controller' })],
    ['orderly listener', orderlyListener({ name: 'Order shipped', sourceRoot: '', flat: true })],
    ['transaction listener', transactionListener({ name: 'order_signed', sourceRoot: '', flat: true })],
  ])('generate a %s that is kept and run here', async (what, rule) => {
    const tree = project(esm);
    rule(tree);
    const generated = [...tree.files].filter(([path]) => path !== '/package.json');
    expect(generated).toHaveLength(what === 'transaction listener' ? 3 : 2);
    for (const [path, text] of generated) {
      const kept = join(tests, 'generated', path);
      if (process.env.UPDATE_DOCS === '1') await writeFile(kept, text);
      expect(await readFile(kept, 'utf8')).toBe(text);
    }
  });

  it.each([
    ['@shop/billing', 'src', 'shop-billing-paid'],
    ['shop', 'apps/mail/src', 'shop-mail-paid'],
  ])('name the group after the package %s and the application in %s', (name, sourceRoot, group) => {
    const tree = project({ 'package.json': JSON.stringify({ name }) });
    listener({ name: 'paid', sourceRoot, skipImport: true })(tree);
    expect(tree.files.get(`/${sourceRoot}/paid/paid.listener.ts`)).toContain(`group: '${group}'`);
  });

  it('put a class into a module that has one whose name ends like it', () => {
    const module = '@Module({ providers: [OrderPaidListener] })\nexport class AppModule {}\n';
    const tree = project({ 'src/app.module.ts': module });
    listener({ name: 'paid' })(tree);
    expect(tree.files.get('/src/app.module.ts')).toContain('providers: [OrderPaidListener, PaidListener]');
  });

  it('put the class into the nearest module', () => {
    const module = `import { Module } from '@nestjs/common';
import {
  A,
  B,
} from './a';

@Module({
  providers: [
    A,
    { provide: B, useFactory: (a: A[]) => a[0], inject: [A] },
  ],
})
export class OrdersModule {}
`;
    const tree = project({ 'src/app.module.ts': '@Module({})\nexport class AppModule {}\n', 'src/orders/orders.module.ts': module });
    listener({ name: 'placed', path: 'orders' })(tree);
    listener({ name: 'orders/paid', type: 'controller' })(tree);
    transactionListener({ name: 'tx' })(tree);
    expect([...tree.files.keys()].sort()).toEqual([
      '/src/app.module.ts',
      '/src/orders/orders.module.ts',
      '/src/orders/paid/paid.listener.spec.ts',
      '/src/orders/paid/paid.listener.ts',
      '/src/orders/placed/placed.listener.spec.ts',
      '/src/orders/placed/placed.listener.ts',
      '/src/tx/tx.transaction-listener.spec.ts',
      '/src/tx/tx.transaction-listener.ts',
      '/src/tx/tx.transaction-store.ts',
    ]);
    expect(tree.files.get('/src/orders/orders.module.ts')).toBe(`import { Module } from '@nestjs/common';
import {
  A,
  B,
} from './a';
import { PlacedListener } from './placed/placed.listener';
import { PaidListener } from './paid/paid.listener';

@Module({
  controllers: [PaidListener],
  providers: [
    A,
    { provide: B, useFactory: (a: A[]) => a[0], inject: [A] },
    PlacedListener,
  ],
})
export class OrdersModule {}
`);
    expect(tree.files.get('/src/app.module.ts')).toBe(`import { TxTransactionListener } from './tx/tx.transaction-listener';
import { TxTransactionStore } from './tx/tx.transaction-store';

@Module({
  providers: [TxTransactionListener, TxTransactionStore],
})
export class AppModule {}
`);
  });

  it('leave out what is not wanted, and refuse an invalid name', () => {
    const tree = project({ 'src/app.module.ts': '@Module({})' });
    listener({ name: 'a', spec: false, skipImport: true })(tree);
    const other = project({});
    listener({ name: 'b', specFileSuffix: 'test' })(other);
    expect([...other.files.keys()]).toContain('/src/b/b.listener.test.ts');
    expect([...tree.files]).toEqual([
      ['/src/app.module.ts', '@Module({})'],
      ['/src/a/a.listener.ts', expect.stringContaining('class AListener') as unknown],
    ]);
    for (const name of ['', '1', '../../']) expect(() => listener({ name })(project({}))).toThrow('is not a valid name for a listener');
  });
});
