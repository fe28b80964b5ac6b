// Reads from the text of a statement what it means for the transaction. Only the first words are examined, unless the text holds several statements.

/**
 * - `characteristics` sets the isolation level or the access mode of a transaction.
 * - `cleanup` changes or restores the session. It cannot write, and must run even after the transaction has failed.
 * - `procedure` runs statements that the client does not see.
 * - `committing` makes the server end the transaction, as DDL does in MySQL.
 * - `script` is a list of statements of which one would begin or end a transaction.
 */
export type StatementKind =
  | 'read'
  | 'write'
  | 'begin'
  | 'commit'
  | 'rollback'
  | 'characteristics'
  | 'savepoint'
  | 'release'
  | 'rollback to'
  | 'cleanup'
  | 'procedure'
  | 'committing'
  | 'script';

export interface Statement {
  readonly kind: StatementKind;
  /** The start of the text in upper case, without comments. */
  readonly head: string;
}

/** Stands for `changeUser` and `reset`, which are commands of MySQL's protocol. Both roll the transaction back. */
export const SESSION_RESET = 'RESET CONNECTION';

/** Stands for the command of MySQL's protocol that prepares a statement. It takes its turn as a read does, but reads no rows. */
export const PREPARATION = 'SELECT';

type Rules = readonly (readonly [RegExp, StatementKind])[];

const COMMON: Rules = [
  [/^(SELECT|SHOW|VALUES|TABLE)\b/, 'read'],
  [/^(INSERT|UPDATE|DELETE)\b/, 'write'],
  [/^(BEGIN|START\s+TRANSACTION)\b/, 'begin'],
  [/^ROLLBACK(\s+(WORK|TRANSACTION))?\s+TO\b/, 'rollback to'],
  [/^(ROLLBACK|ABORT)\b/, 'rollback'],
  [/^(COMMIT|END)\b/, 'commit'],
  [/^SAVEPOINT\b/, 'savepoint'],
  [/^RELEASE\b/, 'release'],
  [/^SET\s+TRANSACTION\b/, 'characteristics'],
];

const RULES = {
  postgres: [...COMMON, [/^PREPARE\s+TRANSACTION\b/, 'script']],
  mysql: [
    [/^(DO|SELECT)\s+RELEASE_LOCK\b/, 'cleanup'],
    [/^(CALL|EXECUTE|BEGIN\s+NOT\s+ATOMIC)\b/, 'procedure'],
    ...COMMON,
    [/^SET\s+(SESSION\s+|@@(SESSION\.)?)?AUTOCOMMIT\b/, 'characteristics'],
    [/^SET\s+(?!STATEMENT\b|PASSWORD\b)[^(]*$/, 'cleanup'],
    // "Statements That Cause an Implicit Commit" in the manual of MySQL.
    [/^(CREATE(\s+OR\s+REPLACE)?|DROP)\s+TEMPORARY\b/, 'write'],
    [/^(ALTER|CREATE|DROP|RENAME|TRUNCATE|LOCK|GRANT|REVOKE|FLUSH|OPTIMIZE|REPAIR|RESET|XA)\b|^(ANALYZE|CHECK)\s+TABLE\b/, 'committing'],
  ],
} satisfies Record<string, Rules>;

export type DialectName = keyof typeof RULES;

const HEAD_LENGTH = 120;

/** The starts of literals and comments. The tag of a dollar quote follows the rules of an identifier, but contains no dollar sign. */
const OPENERS = { postgres: /['"]|--|\/\*|(?<![\w$\x80-\uffff])\$(?!\d)[\w\x80-\uffff]*\$/, mysql: /['"`#]|--|\/\*/ };
const CLOSERS: Readonly<Record<string, string>> = { '--': '\n', '#': '\n', '/*': '*/' };

/** @returns the position behind the literal or comment that `opener` begins at `start` */
function endOf(text: string, start: number, opener: string, hasEscapes: boolean): number {
  const closer = CLOSERS[opener] ?? opener;
  for (let at = start + opener.length; at < text.length; at += 1) {
    if (text.startsWith(closer, at)) return at + closer.length;
    if (hasEscapes && text[at] === '\\') at += 1;
  }
  return text.length;
}

/** Finds a pattern outside literals and comments. The pattern's first group is in `match[2]`. */
export function* findInCode(dialect: DialectName, text: string, pattern: string): Generator<RegExpExecArray> {
  const tokens = new RegExp(`(${pattern})|${OPENERS[dialect].source}`, 'gi');
  for (let match = tokens.exec(text); match !== null; match = tokens.exec(text)) {
    const [token, wanted] = match;
    const hasEscapes = dialect === 'mysql' ? `'"`.includes(token) : token === `'` && /e/i.test(text.charAt(match.index - 1));
    if (wanted === undefined) tokens.lastIndex = endOf(text, match.index, token, hasEscapes);
    else yield match;
  }
}

/**
 * The position of the first word. On a long text, an unbounded greedy repetition would overflow the stack of the regular expression engine once V8
 * has stopped optimizing expressions, as it does in a process with much compiled code.
 */
export function startOf(text: string): number {
  const skipped = /[\s(;]{1,1024}|(?:--|#)[^\n]*?(?:\n|$)|\/\*[^]*?\*\//y;
  let start = 0;
  while (skipped.test(text)) start = skipped.lastIndex;
  return start;
}

function parseOne(dialect: DialectName, text: string): Statement {
  const start = startOf(text);
  const head = text.slice(start, start + HEAD_LENGTH).toUpperCase();
  if (/^WITH\b/.test(head) && !/\b(INSERT|UPDATE|DELETE|MERGE|INTO)\b/i.test(text)) return { kind: 'read', head };
  const rules: Rules = RULES[dialect];
  return { kind: rules.find(([pattern]) => pattern.test(head))?.[1] ?? 'write', head };
}

export function statementsOf(dialect: DialectName, text: string): Statement[] {
  const starts = text.includes(';') ? [0, ...Array.from(findInCode(dialect, text, ';'), ({ index }) => index)] : [0];
  return starts.map((start, at) => parseOne(dialect, text.slice(start, starts[at + 1]))).filter(({ head }) => head !== '');
}

export function parseStatement(dialect: DialectName, text: string): Statement {
  const first = parseOne(dialect, text);
  // The bodies of MySQL's routines and of PostgreSQL's BEGIN ATOMIC contain unquoted semicolons.
  if (!text.includes(';') || first.kind === 'committing' || first.kind === 'procedure' || /\bBEGIN\s+ATOMIC\b/i.test(text)) return first;
  const all = statementsOf(dialect, text);
  if (all.length <= 1) return first;
  const has = (...kinds: StatementKind[]) => all.some(({ kind }) => kinds.includes(kind));
  if (has('begin', 'commit', 'rollback', 'committing', 'script')) return { ...first, kind: 'script' };
  // In MySQL, the earlier statements of a list remain when a later one fails, as those of a procedure do.
  return { ...first, kind: dialect === 'mysql' ? 'procedure' : 'write' };
}

const SAVEPOINT_TOKENS = /\/\*[^]*?(?:\*\/|$)|(?:--|#).*|`((?:[^`]|``)+)`|"((?:[^"]|"")+)"|([\w$\u0080-\uffff]+)/g;

/** The name is the last identifier. Tracing libraries append a comment to it, inside which the head may end. */
export const savepointOf = ({ head }: Statement): string =>
  [...head.matchAll(SAVEPOINT_TOKENS)].flatMap(([, backquoted, quoted, plain]) => backquoted ?? quoted ?? plain ?? []).at(-1) ?? '';

/** Named locks, and the variables of MySQL, outlast a rollback. */
export const changesSession = ({ kind, head }: Statement): boolean =>
  (kind === 'cleanup' && head.startsWith('SET')) || /\b(GET_LOCK|PG_(TRY_)?ADVISORY_LOCK(_SHARED)?)\s*\(/.test(head);

export const takesLock = ({ kind }: Statement, text: string): boolean =>
  kind === 'read' &&
  /\bFOR\s+((NO\s+)?KEY\s+)?(UPDATE|SHARE)\b|\bLOCK\s+IN\s+SHARE\b|\bGET_LOCK\b|\bpg_(try_)?advisory_\w*lock/i.test(text);

/** Whether the statement reads rows from the snapshot of its transaction, which it takes if there is none yet. */
export const usesSnapshot = (statement: Statement, text: string): boolean =>
  statement.kind === 'read' && text !== PREPARATION && !takesLock(statement, text);

/** Whether the statement locks rows that other code can already see. */
export function locksRows(statement: Statement, text: string): boolean {
  if (statement.kind === 'read') return takesLock(statement, text);
  return !statement.head.startsWith('INSERT') || /^INSERT\s+IGNORE\b|\bON\s+(CONFLICT|DUPLICATE)\b/i.test(text);
}

/** Keywords, types and common functions of both dialects that change nothing. */
const PURE = new RegExp(
  `^(${[
    'in|and|or|not|on|as|any|all|exists|values|distinct|over|filter|row|array|cast|convert|match|against|(var)?char|numeric|decimal',
    'count|sum|min|max|avg|\\w+_agg|group_concat|row_number|(dense_)?rank|coalesce|nullif|if(null)?|greatest|least|abs|round|floor|ceil',
    'lower|upper|trim|(char_)?length|concat(_ws)?|substr(ing)?|replace|now|extract|year|month|day|date\\w*|current_\\w+|unnest|generate_series',
    '(to|jsonb?|st)_\\w+|(gen_random_)?uuid|rand(om)?|nextval|connection_id|pg_backend_pid',
  ].join('|')})$`,
  'i',
);

/** Whether a statement calls a function that may write. */
export function callsFunction(text: string): boolean {
  for (const [, name = ''] of text.matchAll(/'[^']*'|\b(\w+)"?\(/g)) if (name !== '' && !PURE.test(name)) return true;
  return /\bset_config\s+\(/i.test(text);
}

export const isPlainRead = (statement: Statement, text: string): boolean =>
  statement.kind === 'read' && !takesLock(statement, text) && !callsFunction(text);

/** Stands for tables that a statement may use without naming them. */
export const ANY_TABLE = '*';
const NAME = /(?:["`]?\w+["`]?\.)?["`]?([^\s"`(),;]+)["`]?/.source;
const FIRST_TABLE = `\\b(?:FROM|JOIN|INTO|TABLE|UPDATE)\\s+(?:ONLY\\s+)?(?!SET\\b)${NAME}|(advisory_xact_lock)`;
const NEXT_IN_LIST = `(?:\\s+(?:AS\\s+)?["\`\\w]+)?\\s*,\\s*${NAME}`;

/** The tables that a statement names. All transaction-level advisory locks count as one table. */
export function tablesOf(text: string): string[] {
  const [first, next] = [new RegExp(FIRST_TABLE, 'gi'), new RegExp(NEXT_IN_LIST, 'iy')];
  const tables: string[] = [];
  for (let match = first.exec(text); match !== null; match = next.exec(text) ?? first.exec(text)) {
    tables.push(String(match[1] ?? match[2]).toLowerCase());
    first.lastIndex = next.lastIndex = match.index + match[0].length;
  }
  return tables;
}

const WRITE = /^(INSERT|UPDATE|DELETE|MERGE|REPLACE|CALL)\b|^WITH\b.*?\b(INSERT|DELETE|MERGE|(?<!(FOR|KEY)\s)UPDATE)\b/is;

/** Whether a statement evidently reads or writes rows. A function that writes is not recognized. */
export function dataAccessOf(text: string): 'read' | 'write' | undefined {
  const code = text.slice(startOf(text));
  return WRITE.test(code) ? 'write' : /^(SELECT|WITH)\b(?!\s+set_config)/i.test(code) ? 'read' : undefined;
}
