import { rowsOf, type Query } from '../base/database-adapter.js';
import { topicsOfLog, textOf, type Decision, type Dialect, type LogSql, type Right } from '../base/dialect.js';
import { keys } from './mysql-keys.js';
import { outbox, sent } from './mysql-outbox.js';
import { sessions } from './mysql-sessions.js';
import { timers } from './mysql-timers.js';
import { asciiOf, expiringTable, hasInserted, IN_MICROS, limitIdleTime, micros, NOW, purgeOf } from './mysql-sql.js';

function log(table: string): LogSql {
  const stateOf = async (query: Query, id: string) => {
    const [row] = rowsOf<{ state: string }>(await query(`SELECT state FROM ${table} WHERE id = ? LOCK IN SHARE MODE`, [Buffer.from(id)]));
    return row && (asciiOf(row.state) as Decision);
  };
  const insert = `INSERT IGNORE INTO ${table} (id, topic, state, expires_at) VALUES (?, ?, ?, ${IN_MICROS})`;
  return {
    schema: [
      expiringTable(
        table,
        'id varbinary(64) PRIMARY KEY',
        'topic varchar(255) CHARACTER SET ascii NOT NULL',
        'state varchar(8) CHARACTER SET ascii NOT NULL',
      ),
    ],
    probe: `SELECT id, topic, state, expires_at FROM ${table} LIMIT 0`,
    purge: purgeOf(table),
    decide: async (query, { id, topic, state, ttlMs }) =>
      hasInserted(await query(insert, [Buffer.from(id), Buffer.from(topic), state, micros(ttlMs)])) ? state : stateOf(query, id),
    stateOf,
    ...topicsOfLog(table, NOW),
  };
}

/** SKIP LOCKED came with MySQL 8.0 and MariaDB 10.6. */
async function checkServer(query: Query): Promise<void> {
  const version = textOf(rowsOf<{ version: string }>(await query('SELECT VERSION() AS version'))[0]?.version ?? '');
  const [major = Infinity, minor = 0] =
    /(\d+)\.(\d+)/
      .exec(version.replace(/^5\.5\.5-/, ''))
      ?.slice(1)
      .map(Number) ?? [];
  const isMariaDb = /mariadb/i.test(version);
  if (isMariaDb ? major * 100 + minor < 1006 : major < 8)
    throw new Error(`${isMariaDb ? 'MariaDB' : 'MySQL'} ${version} is not supported. Upgrade to at least MySQL 8 or MariaDB 10.6`);
}

const ENGINE_WITHOUT_TRANSACTIONS = `SELECT engine AS name FROM information_schema.tables JOIN information_schema.engines USING (engine)
  WHERE table_schema = IFNULL(?, DATABASE()) AND table_name = ? AND transactions <> 'YES'`;

/** Rights may come from roles, patterns and several levels, so only the server can tell: it checks them even for a statement that finds no row. */
async function checkTable(query: Query, table: string, rights: readonly Right[], key = 'id'): Promise<void> {
  const [name, schema = null] = table.split('.').reverse();
  const [engine] = rowsOf<{ name: string }>(await query(ENGINE_WITHOUT_TRANSACTIONS, [schema, name]));
  if (engine !== undefined)
    throw new Error(
      `${table} uses the ${textOf(engine.name)} engine, which does not support transactions. Run ALTER TABLE ${table} ENGINE = InnoDB`,
    );
  const statements = {
    INSERT: `INSERT INTO ${table} SELECT * FROM ${table}`,
    UPDATE: `UPDATE ${table} SET ${key} = ${key}`,
    DELETE: `DELETE FROM ${table}`,
  };
  for (const right of rights) await query(`${statements[right]} WHERE false LIMIT 1`);
}

export const mysql: Dialect = {
  keys,
  log,
  outbox,
  sent,
  timers,
  sessions,
  checkServer,
  checkTable,
  limitIdleTime,
  connectionId: 'SELECT CAST(CONNECTION_ID() AS CHAR) AS id',
};
