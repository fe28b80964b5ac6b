import { SeededRandom } from 'rocketmq-core/internal/testing';
import {
  isPlainRead,
  locksRows,
  parseStatement,
  savepointOf,
  statementsOf,
  tablesOf,
  type DialectName,
} from '../base/statement-classifier.js';
import { callsOf, settingsOf } from './session-effects.js';

const FRAGMENTS = [
  ...[' ', '\n', ';', ',', '(', ')', "'", '"', '`', '\\', "E'", '$', '$$', '$1', '$a1$', '--', '#', '/*', '*/', '\0', '订', '\ud800'],
  ...['; COMMIT', 'SELECT ', 'WITH ', 'SET ', ' FROM a,', ' FOR ', 'set_config(', 'get_lock(', 'pg_advisory_'],
];
const SEEDS = Array.from({ length: 300 }, (_, at) => at + 1);

/** Each function turns any text into one literal or comment. */
const QUOTINGS: Record<DialectName, ((text: string) => string)[]> = {
  postgres: [
    (text) => `'${text.replaceAll("'", "''")}'`,
    (text) => `E'${text.replace(/['\\]/g, '\\$&')}'`,
    (text) => `"${text.replaceAll('"', '""')}"`,
    (text) => `$t_42订$${text}$t_42订$`,
    (text) => `-- ${text.replaceAll('\n', ' ')}\n`,
  ],
  mysql: [
    (text) => `'${text.replace(/['\\]/g, '\\$&')}'`,
    (text) => `"${text.replace(/["\\]/g, '\\$&')}"`,
    (text) => `\`${text.replaceAll('`', '``')}\``,
    (text) => `/* ${text.replaceAll('*/', '* /')} */`,
    (text) => `# ${text.replaceAll('\n', ' ')}\n`,
  ],
};

function oddText(seed: number, countMax: number): string {
  const random = new SeededRandom(seed);
  return Array.from({ length: 1 + random.below(countMax) }, () => FRAGMENTS[random.below(FRAGMENTS.length)]).join('');
}

/** @returns the total length of everything that is extracted from the text */
function examine(dialect: DialectName, text: string): number {
  const statement = parseStatement(dialect, text);
  const calls = callsOf(dialect, { text, values: [] });
  const settings = settingsOf(dialect, { ...statement, text }, calls).map(({ name }) => name);
  expect(isPlainRead(statement, text) && locksRows(statement, text)).toBe(false);
  return [savepointOf(statement), tablesOf(text), calls.map(({ key }) => key), settings].join().length;
}

describe.each(['postgres', 'mysql'] as const)('the examination of odd %s statements', (dialect) => {
  it('ignores the content of any literal or comment, and finds the statement that follows it', () => {
    for (const seed of SEEDS)
      for (const quote of QUOTINGS[dialect]) {
        const text = `SELECT ${quote(oddText(seed, 40))}; ROLLBACK`;
        expect([seed, text, statementsOf(dialect, text).map(({ kind }) => kind)]).toEqual([seed, text, ['read', 'rollback']]);
      }
  });

  it('extracts no more than a fixed multiple of any repetitive text', () => {
    for (const unit of [...FRAGMENTS, ...SEEDS.slice(0, 60).map((seed) => oddText(seed, 4))]) {
      const text = `SELECT ${unit.repeat(1000)}`;
      expect([unit, examine(dialect, text) < 10 * text.length]).toEqual([unit, true]);
    }
  });

  it('does not overflow the stack on 10 MB of spaces, or on a comment or a literal of 10 MB', () => {
    const spaces = ' '.repeat(10_000_000);
    expect(parseStatement(dialect, `${spaces}COMMIT`).kind).toBe('commit');
    expect(parseStatement(dialect, `--${spaces}\nCOMMIT`).kind).toBe('commit');
    expect(callsOf(dialect, { text: `SELECT E'${spaces}', lastval(), row_count()`, values: [] })).toHaveLength(1);
  });
});
