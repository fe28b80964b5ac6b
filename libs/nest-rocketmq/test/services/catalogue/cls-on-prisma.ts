import type * as Transactional from '@nestjs-cls/transactional';
import type * as Core from '@nestjs/core';
import type * as Cls from 'nestjs-cls';
import { nestjsClsAdapter } from '../../../src/index.js';
import { prisma, type OpenLibrary } from '../database/libraries.js';
import { nodeRequire } from '../../kit/node-require.js';
import type { Begin } from '../database/ordinary-code.js';

interface Client {
  $transaction(work: (tx: unknown) => Promise<unknown>, options: object): Promise<unknown>;
}

/** A `TransactionHost` on Prisma. Its adapter only opens an interactive transaction, and hands the transaction's client to the host. */
export const clsOnPrisma: OpenLibrary = async (dialect, url) => {
  const library = await prisma(dialect, url);
  const client = (library.client ?? library.adapter.pool) as Client;
  const load = nodeRequire(import.meta.url);
  const { NestFactory } = load('@nestjs/core') as typeof Core;
  const { ClsModule } = load('nestjs-cls') as typeof Cls;
  const { ClsPluginTransactional, Propagation, TransactionHost } = load('@nestjs-cls/transactional') as typeof Transactional;
  const wrapWithTransaction = (_: unknown, work: () => Promise<unknown>, setClient: (tx: unknown) => void) => {
    const run = (tx: unknown) => {
      setClient(tx);
      return work();
    };
    return client.$transaction(run, { maxWait: 120_000, timeout: 120_000 });
  };
  const adapter = { connection: client, optionsFactory: () => ({ wrapWithTransaction, getFallbackInstance: () => client }) };
  const root = ClsModule.forRoot({ plugins: [new ClsPluginTransactional({ adapter })] });
  const app = await NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
  const host = app.get<Transactional.TransactionHost>(TransactionHost);
  const transactional: Begin = (work) => host.withTransaction(() => work(library.ordinary.runIn(host.tx), transactional));
  return {
    ...library,
    adapter: nestjsClsAdapter(library.adapter, host),
    ordinary: { ...library.ordinary, transactional },
    independently: (work) => host.withTransaction(Propagation.RequiresNew, work),
  };
};
