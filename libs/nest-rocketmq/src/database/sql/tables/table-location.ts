import { StoreConfigurationError } from '../../../common/errors.js';
import { causeText } from '../../../supervision/driver-errors.js';
import { rowsOf, type DatabaseAdapter, type Query } from '../base/database-adapter.js';
import { sentTableOf, type SearchPath, type TableSql } from '../base/dialect.js';

const schemaOf = (table: string) => `(SELECT nspname::text FROM pg_class JOIN pg_namespace AS space ON space.oid = relnamespace
  WHERE pg_class.oid = to_regclass(${table}::text))`;
const LOOK_UP = `SELECT ${schemaOf('$1')} AS own, ${schemaOf('$2')} AS plain, ${schemaOf('$3')} AS sent,
  coalesce(has_table_privilege(to_regclass($2::text)::oid, 'DELETE'), false) AS usable,
  (SELECT count(*) > 1 FROM pg_class WHERE relname = lower($2::text)::name) AS several`;

type Schemas = Readonly<Record<'own' | 'plain' | 'sent', string | null> & Record<'usable' | 'several', boolean>>;

const inSchema = (schema: string, table: string) => `"${schema.replaceAll('"', '""')}".${table}`;

/**
 * Finds the schema of a table in PostgreSQL, so that later statements do not depend on the application's `search_path`.
 * If the adapter has a schema, new tables belong there. A table that exists only in the default schema stays in use, because it has the rows.
 */
export class TablePlace {
  /** Where the table is, or else where it is to be created. */
  name: string;
  /** The name in the advisory locks. All processes must spell it alike, so it does not follow the schema that was found. */
  lockName: string;
  /** The table of an outbox's sent messages, if it has been found in the search path. */
  sentName: string | undefined;
  /** Whether the table exists only in the default schema. */
  isOutsideSchema = false;
  /** Whether the default schema has a second table of this name that the user may change. */
  hasTwin = false;
  isFound: boolean;
  searchPath: SearchPath | undefined;

  /**
   * A custom adapter may choose the tables of a tenant through the search path, so its names stay as they are unless it states a schema.
   * @param mayBePerTenant whether the search path also decides if several schemas have the table. Equal keys of two tenants are not duplicates
   */
  constructor(
    readonly givenName: string,
    { dialect, schema, guard }: Pick<DatabaseAdapter<unknown>, 'dialect' | 'schema' | 'guard'>,
    private readonly mayBePerTenant = false,
  ) {
    this.isFound = dialect !== 'postgres' || givenName.includes('.') || (!schema && guard === undefined);
    this.name = this.lockName = this.isFound || !schema ? givenName : inSchema(schema, givenName);
  }

  /** Looks until the table exists, because the database may be down at startup, and a migration may run in any start hook. */
  async locate(query: Query): Promise<void> {
    if (this.isFound) return;
    const [found] = rowsOf<Schemas>(await query(LOOK_UP, [this.name, this.givenName, sentTableOf(this.givenName)]));
    if (found !== undefined) this.settle(found);
  }

  private settle({ own, plain, sent, usable, several }: Schemas): void {
    const schema = own ?? (usable ? plain : null);
    if (this.isFound || schema === null) return;
    this.isFound = true;
    this.isOutsideSchema = own === null;
    this.hasTwin = schema !== plain && usable;
    this.name = inSchema(schema, this.givenName);
    if (schema !== plain) return;
    this.lockName = this.givenName;
    const follow = () => void ([this.name, this.searchPath] = [this.givenName, undefined]);
    if (this.mayBePerTenant) this.searchPath = { name: this.givenName, follow };
    if (several) this.searchPath?.follow();
    if (sent !== null) this.sentName = inSchema(sent, sentTableOf(this.givenName));
  }
}

/** Startup checks the privileges of the login, but the application may switch to another role. Reports show only root causes, so the error has none. */
function nameMissingGrant(error: unknown): never {
  const [denial, kind = '', name] = /permission denied for (table|sequence|schema) ([^\s`]+)/.exec(causeText(error)) ?? [];
  if (denial === undefined) throw error;
  const grant = `GRANT ${kind === 'table' ? 'SELECT, INSERT, UPDATE, DELETE' : 'USAGE'} ON ${kind.toUpperCase()} ${name}`;
  throw Object.assign(new StoreConfigurationError(`${denial}. Run ${grant} TO the role that the transaction uses`), { code: '42501' });
}

/** The statements of a table. A method that takes a `Query` first finds the table with it if necessary. */
export function sqlAt<Sql extends TableSql>(
  table: string | TablePlace,
  sqlOf: (table: string, lockName: string, searchPath?: SearchPath) => Sql,
): Sql {
  if (typeof table === 'string') return sqlOf(table, table);
  const build = () => sqlOf(table.name, table.lockName, table.searchPath);
  const found = new Map<string, Sql>();
  const current = () => {
    if (table.isFound && !found.has(table.name)) found.set(table.name, build());
    return (found.get(table.name) ?? build()) as Record<PropertyKey, unknown>;
  };
  const call = (name: PropertyKey, args: unknown[]) => {
    const run = () => (current()[name] as (...values: unknown[]) => unknown)(...args);
    if (typeof args[0] !== 'function') return run();
    return Promise.resolve(table.isFound ? run() : table.locate(args[0] as Query).then(run)).catch(nameMissingGrant);
  };
  return new Proxy({} as Sql, {
    get: (_, name) => (typeof current()[name] === 'function' ? (...args: unknown[]) => call(name, args) : current()[name]),
  });
}
