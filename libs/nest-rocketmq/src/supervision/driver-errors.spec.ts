import { causeText, isOutage } from './driver-errors.js';

const error = (message: string, fields: object = {}) => Object.assign(new Error(message), fields);

const CALL = '\nInvalid `prisma.$queryRawUnsafe()` invocation:\n\n\n';
const QUOTED_SOURCE =
  '\nInvalid `tx.$queryRawUnsafe()` invocation in\n/app/adapters.js:90:12\n\n  87 // The connection is closed after a timeout.\n  88 \n→ 90 tx.$queryRawUnsafe(\n';

const ofPrisma7 = (originalCode: string, originalMessage: string) =>
  error(`${CALL}Raw query failed. Code: \`${originalCode}\`. Message: \`${originalMessage}\``, {
    code: 'P2010',
    meta: { driverAdapterError: error(originalMessage, { cause: { originalCode, originalMessage, kind: 'postgres' } }) },
  });

/** @param cause the message of the error that prevented the connection */
const ofMariadbPool = (cause?: string) => {
  const originalMessage = 'pool failed to retrieve a connection from pool';
  const driverAdapterError = error(originalMessage, { cause: { originalCode: '45028', originalMessage, kind: 'mysql', cause } });
  return error(`Database error. Code: \`45028\`. Message: \`${originalMessage}\``, { code: 'P2039', meta: { driverAdapterError } });
};

describe('isOutage', () => {
  it.each([
    ['a refused connection', error('', { code: 'ECONNREFUSED', errno: -111 })],
    ['a lost connection of pg', error('Connection terminated unexpectedly')],
    ['a standby, through an ORM', error('Failed query', { cause: error('cannot execute INSERT', { code: '25006' }) })],
    ['a lock timeout of PostgreSQL', error('canceling statement due to lock timeout', { code: '55P03' })],
    ['a crashed server behind PgBouncer', error('server conn crashed?', { code: '08P01' })],
    ['a read-only MySQL', error('running with the --read-only option', { code: 'ER_OPTION_PREVENTS_STATEMENT', errno: 1290 })],
    ['a read-only PostgreSQL, through Prisma 7', ofPrisma7('25006', 'cannot execute INSERT in a read-only transaction')],
    ['a read-only MySQL, through Prisma 7', ofPrisma7('1290', 'running with the --read-only option')],
    ['a standby, through Prisma 6', error(`${CALL}Raw query failed.`, { code: 'P2010', meta: { code: '25006', message: 'ERROR' } })],
    ['the exhausted pool of Prisma', error('Transaction API error: Unable to start a transaction in the given time.', { code: 'P2028' })],
    ['an exhausted pool of mariadb', ofMariadbPool()],
    ['a stopped server behind a pool of mariadb', ofMariadbPool('connect ECONNREFUSED 127.0.0.1:3306')],
    ['an unknown host behind a pool of mariadb', ofMariadbPool('getaddrinfo EAI_AGAIN mysql')],
    ['a full server behind a pool of mariadb', ofMariadbPool('(conn:-1, no: 1040, SQLState: HY000) Too many connections')],
    ['a silent server behind a pool of mariadb', ofMariadbPool('(conn:-1, no: 45012, SQLState: 08S01) Connection timeout')],
    ['an offline server behind a pool of mariadb', ofMariadbPool('(conn:8, no: 3032, SQLState: HY000) The server is in offline mode')],
    [
      'a connection that a pool of mariadb loses during the TLS handshake',
      ofMariadbPool('Client network socket disconnected before secure TLS connection was established'),
    ],
    [
      'a connection that a pool of mariadb loses during its initial SQL',
      ofMariadbPool('(conn:8, no: 45030, SQLState: 08S01) Error executing initial sql command: (conn:8, no: 45009, SQLState: 08S01)'),
    ],
    ['a lost connection of mariadb, through Prisma 7', ofPrisma7('45009', 'socket has unexpectedly been closed')],
    ['a pool timeout of mariadb without Prisma', error('pool timeout', { code: 'ER_GET_CONNECTION_TIMEOUT', errno: 45028 })],
    ['a full Redis 7', error("OOM command not allowed when used memory > 'maxmemory'. script: 6b1b, on @user_script:4.")],
    [
      'a full Redis 6',
      error("ERR Error running script (call to f_6b1b): @user_script:4: -OOM command not allowed when used memory > 'maxmemory'."),
    ],
  ])('recognizes %s', (_title, thrown) => expect(isOutage(thrown)).toBe(true));

  it.each([
    ['a missing table of PostgreSQL', error('relation "timeout" does not exist', { code: '42P01' })],
    ['a missing table of MySQL', error("Table 'app.timeout' doesn't exist", { code: 'ER_NO_SUCH_TABLE', errno: 1146 })],
    ['a missing table, through Prisma 7', ofPrisma7('42P01', 'relation "timeout" does not exist')],
    ['an error of Prisma that quotes source code', error(`${QUOTED_SOURCE}The table does not exist.`, { code: 'P2021' })],
    ['a wrong password', error('password authentication failed for user "client error"', { code: '28P01' })],
    ['a wrong password behind a pool of mariadb', ofMariadbPool("(conn:8, no: 1045, SQLState: 28000) Access denied for user 'timeout'")],
    ['a missing key behind a pool of mariadb', ofMariadbPool('(conn:8, no: 45044, SQLState: 08S01) RSA public key is not available')],
    ['a missing permission in Redis', error("NOPERM this user has no permissions to run the 'eval' command")],
    ['a value that is no error', undefined],
  ])('does not take %s for one', (_title, thrown) => expect(isOutage(thrown)).toBe(false));
});

describe('causeText', () => {
  it.each([
    [ofPrisma7('42P01', 'relation "keys" does not exist'), 'relation "keys" does not exist'],
    [error(`${QUOTED_SOURCE}The table does not exist.`), 'The table does not exist.'],
    [error('', { code: 'ECONNREFUSED' }), 'ECONNREFUSED'],
    [ofMariadbPool('connect ECONNREFUSED 127.0.0.1:3306'), 'connect ECONNREFUSED 127.0.0.1:3306'],
    ['text', 'text'],
  ])("returns the driver's own reason (%#)", (thrown, text) => expect(causeText(thrown)).toBe(text));
});
