import { InvalidInput } from 'rocketmq-core/client';

/** An isolation level of the SQL standard. */
export type IsolationLevel = 'READ UNCOMMITTED' | 'READ COMMITTED' | 'REPEATABLE READ' | 'SERIALIZABLE';

/** From the weakest to the strictest. */
export const ISOLATION_LEVELS: readonly IsolationLevel[] = ['READ UNCOMMITTED', 'READ COMMITTED', 'REPEATABLE READ', 'SERIALIZABLE'];

const lettersOf = (text: string) => text.toUpperCase().replace(/[\s_-]/g, '');

/** Also reads the spellings of databases and libraries, such as `REPEATABLE-READ` and `ReadCommitted`. */
export function isolationLevelIn(text: string): IsolationLevel | undefined {
  const letters = lettersOf(text);
  return ISOLATION_LEVELS.find((level) => letters.includes(lettersOf(level)));
}

/** The level becomes part of a statement, so only the four names pass. @throws InvalidInput */
export function checkedIsolationLevel(given: string | undefined): IsolationLevel | undefined {
  if (given === undefined) return undefined;
  const level = ISOLATION_LEVELS.find((name) => lettersOf(name) === lettersOf(String(given)));
  if (level === undefined) throw new InvalidInput('isolationLevel', `isolationLevel must be one of ${ISOLATION_LEVELS.join(', ')}`);
  return level;
}

export const isStrict = (level: IsolationLevel | undefined): boolean => level === 'REPEATABLE READ' || level === 'SERIALIZABLE';
