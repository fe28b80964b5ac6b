import { rowsOf, type Query } from '../base/database-adapter.js';
import type { TableSql } from '../base/dialect.js';

const LOOK_UP = `SELECT to_regclass($1::text)::oid::text AS own, to_regclass($2::text)::oid::text AS plain,
  coalesce(has_table_privilege(to_regclass($2::text)::oid, 'DELETE'), false) AS usable`;

/**
 * Finds a table of PostgreSQL whose adapter has a schema. New tables belong into that schema. Release 0.4.0 ignored it, so a table that exists only
 * in the default schema stays in use: it has the rows, and processes of that release may still work on it.
 */
export class TablePlace {
  /** Where the table is, or else where it is to be created. */
  name: string;
  /** Whether the table exists only in the default schema. */
  isOutsideSchema = false;
  /** Whether the default schema has a second table of this name that the user may change. */
  hasTwin = false;
  private isFound: boolean;

  constructor(
    readonly givenName: string,
    schema: string | undefined,
  ) {
    this.isFound = schema === undefined || schema === '' || givenName.includes('.');
    this.name = this.isFound ? givenName : `"${schema?.replaceAll('"', '""')}".${givenName}`;
  }

  /** Looks until the table exists, because the database may be down at startup, and a migration may run in any start hook. */
  async locate(query: Query): Promise<void> {
    if (this.isFound) return;
    const result = await query(LOOK_UP, [this.name, this.givenName]);
    const [{ own = null, plain = null, usable = false } = {}] = rowsOf<{ own?: string | null; plain?: string | null; usable?: boolean }>(
      result,
    );
    this.settle(own, plain, usable);
  }

  private settle(own: string | null, plain: string | null, isUsable: boolean): void {
    if (this.isFound || (own === null && !isUsable)) return;
    this.isFound = true;
    this.isOutsideSchema = own === null;
    this.hasTwin = own !== null && own !== plain && isUsable;
    // The name is part of the advisory locks, so it stays as release 0.4.0 spelled it.
    if (own === null || own === plain) this.name = this.givenName;
  }
}

/** The statements of a table. Every method takes a `Query` first, with which it finds the table if necessary. */
export function sqlAt<Sql extends TableSql>(table: string | TablePlace, sqlOf: (table: string) => Sql): Sql {
  if (typeof table === 'string') return sqlOf(table);
  if (table.name === table.givenName) return sqlOf(table.name);
  const [inSchema, plain] = [sqlOf(table.name), sqlOf(table.givenName)];
  const memberOf = (name: PropertyKey): unknown => Reflect.get(table.name === table.givenName ? plain : inSchema, name);
  return new Proxy(inSchema, {
    get: (_, name) =>
      typeof memberOf(name) === 'function'
        ? async (query: Query, ...rest: unknown[]) => {
            await table.locate(query);
            return (memberOf(name) as (...values: unknown[]) => unknown)(query, ...rest);
          }
        : memberOf(name),
  });
}
