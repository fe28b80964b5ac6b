import type { PGlite } from '@electric-sql/pglite';
import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/pglite';
import { drizzleAdapter } from '../../../src/index.js';
import type { Library } from './libraries.js';

export const nothing = () => Promise.resolve();

export function pgliteLibrary(client: PGlite): Library {
  const db = drizzle(client);
  const adapter: Library['adapter'] = drizzleAdapter(db, sql);
  return {
    adapter,
    client: db,
    write: (tx, text) => adapter.query(tx, text, []),
    read: nothing,
    ordinary: { run: nothing, runIn: () => nothing, session: nothing, inserts: [], transactions: [], serializable: nothing },
    close: () => client.close(),
  };
}
