import { isOutage } from '../../../supervision/driver-errors.js';

/**
 * What a failed statement has left behind:
 * - `unknown`: the client has given up or lost its connection, so the statement may still be running.
 * - `ended`: the server has rolled the transaction back.
 * - `intact`: only the statement has failed.
 * - `uncertain`: the server has to be asked.
 */
export type Aftermath = 'unknown' | 'ended' | 'intact' | 'uncertain';

interface DriverError {
  readonly name?: unknown;
  readonly code?: unknown;
  /** Set by `pg` for an error of the server. */
  readonly severity?: unknown;
  /** Set by `mysql` and `mysql2` for an error of the server. */
  readonly sqlState?: unknown;
}

/** Prisma's errors about values, constraints and missing records. P2010 stands for any error of a raw statement. */
const PRISMA_STATEMENT_ERROR = /^P20(0\d|1[1-9]|2[0-35])$/;
/** The classes of SQLSTATE for cardinality, data, constraints, syntax and rights, and for SIGNAL. */
const STATEMENT_STATE = /^(2[123]|42|45)/;

export function aftermathOf(thrown: unknown): Aftermath {
  const { name, code, severity, sqlState } = Object(thrown) as DriverError;
  if (sqlState === '40001' || code === 'P2034') return 'ended';
  if (STATEMENT_STATE.test(String(sqlState)) || PRISMA_STATEMENT_ERROR.test(String(code)) || name === 'PrismaClientValidationError')
    return 'intact';
  const isFromServer = severity !== undefined || sqlState !== undefined || code === 'P2010';
  return !isFromServer && isOutage(thrown) ? 'unknown' : 'uncertain';
}
