// Reasons, logs and traces are read by people who have no permission to read the messages. A failed query is therefore always shown as the database's
// own message, without the statement and without the values that the message quotes. The error itself is never changed.

interface QueryError {
  readonly name?: unknown;
  readonly message: string;
  readonly code?: unknown;
  readonly cause?: unknown;
  readonly errors?: unknown;
  /** Set by Sequelize, instead of `cause`. */
  readonly original?: unknown;
  /** Set by drizzle. */
  readonly params?: unknown;
  /** Set by the PostgreSQL drivers. TypeORM copies the fields of a driver's error, and Knex changes only its message. */
  readonly severity?: unknown;
  /** Set by the MySQL drivers. */
  readonly sqlMessage?: unknown;
  /** Set by Mongoose. */
  readonly path?: unknown;
  readonly kind?: unknown;
  /** Set by Prisma. */
  readonly meta?: {
    readonly driverAdapterError?: { readonly cause?: { readonly originalCode?: string; readonly originalMessage?: string } };
    readonly code?: unknown;
    readonly message?: string;
  };
}

const CLOSERS: Readonly<Record<string, string>> = { "'": "'", '"': '"', '`': '`', '/*': '*/', '--': '\n' };
const LINKS_MAX = 16;
const HIDDEN = '***';

/** Prisma begins its message with the call that failed, which may be several numbered lines of the application's source code. */
export const PRISMA_CALL = /^\s*Invalid `[^\n]*` invocation(:| in\n[^\n]*)\n([ →]*(\d+( [^\n]*)?)?\n)*/;

/** Knex puts the statement and a hyphen before the message. With MySQL or MikroORM 6, that statement contains the values. */
const KNEX_STATEMENT = /^[\s(]*(\/\*|--|(select|insert|update|delete|with|merge|replace|call|set)\b)/i;
/** A lost connection may have no code. These beginnings tell its error from a sentence of the application. */
const CERTAIN_STATEMENT =
  /^(insert into \S+ (\(|values)|update \S+ (as \S+ )?set |delete from \S+ (where|as) |select (distinct )?(["`*]|count\())/i;
/** MikroORM appends these fields of a PostgreSQL error, which quote rows and keys. */
const MIKRO_ORM_DETAILS = /\n - (detail|hint): .*/s;

/**
 * Each pattern captures the text before a value. Servers do not escape the values that they quote, so a value extends to the last possible end, or to
 * the end of a truncated message. The patterns also work if the application has copied a message into its own error.
 */
const QUOTED_VALUES = [
  // drizzle and the `mariadb` connector
  /(\nparams: | - parameters:(?=[[{])).*/s,
  // MySQL and MariaDB
  /(Duplicate entry ')(?=.{0,1000}' for key ).*(?=' for key )/s,
  /([Ii]ncorrect (?:[A-Z][\w()]{1,20}|integer|decimal|double|string|date|datetime|time|timestamp|year|uuid|inet[46]) value: '|syntax to use near '|value is out of range in ')(.*(?=' (for (key|column|function)|at line) )|.*(?='$)|.*)/s,
  // PostgreSQL
  /((?:invalid input (?:syntax|value) for [^:\n]{1,140}|malformed \w+ literal|value out of range|in ts(?:query|vector)): \\?")(.*(?="$)|.*)/s,
  /(value ").{0,1000}(?=" (is out of range for type|for "\w+"))/s,
  // MongoDB
  /( dup key: )\{.*/s,
  // Prisma's query engine includes the details of PostgreSQL's errors.
  /(Failing row contains \(|Key \([^=\n]{1,500}\)=\()(.*(?=\) (already exists|is not present|is still referenced))|.*(?=\)\.$)|.*)/s,
];

/** Hides the values in a text that may quote the message of a failed query. */
export const withoutQuotedValues = (text: string): string =>
  QUOTED_VALUES.reduce((rest, value) => rest.replace(value, `$1${HIDDEN}`), text);

const hasMessage = (value: unknown): value is QueryError => typeof (value as Partial<QueryError> | null | undefined)?.message === 'string';

const isOfSequelize = ({ name, original }: Partial<QueryError>) =>
  original !== undefined && typeof name === 'string' && name.startsWith('Sequelize');

/** Returns the error that this one wraps. */
export const causeOf = (error: Partial<QueryError>): object | undefined =>
  [isOfSequelize(error) ? error.original : error.cause].find(hasMessage);

/** The statement may subtract, and any value may contain a hyphen. The separator is the last one outside quotes, before the message's first colon. */
function withoutStatement(message: string): string {
  if (!KNEX_STATEMENT.test(message)) return message;
  let start = 0;
  let closer: string | undefined;
  for (const { 0: token, index } of message.matchAll(/\\.|['"`]|\/\*|\*\/|--|\n( - (?=detail: |hint: ))?| - |: /gs)) {
    if (closer !== undefined) closer = token === closer ? undefined : closer;
    else if (token === ' - ') start = index + token.length;
    else if (token === ': ' || token === '\n - ') return message.slice(start);
    else closer = CLOSERS[token];
  }
  // The quotes of a statement with a syntax error may be unbalanced.
  return start === 0 ? (message.replace(MIKRO_ORM_DETAILS, '').split(' - ').at(-1) ?? '') : message.slice(start);
}

/** Returns an error with its causes and members, the outermost first. */
function linksOf(thrown: unknown): QueryError[] {
  const links = new Set([thrown].filter(hasMessage));
  for (const link of links)
    for (const inner of [causeOf(link) ?? link.cause, link.errors].flat())
      if (hasMessage(inner) && links.size < LINKS_MAX) links.add(inner);
  return [...links];
}

function prismaMessage({ name, message, meta }: QueryError): string {
  // A validation error prints all arguments of the call, and then the reason.
  if (name === 'PrismaClientValidationError') return message.trim().split('\n').at(-1) ?? '';
  return (meta?.driverAdapterError?.cause?.originalMessage ?? meta?.message ?? message).replace(PRISMA_CALL, '').trim();
}

/** MongoDB quotes values in too many ways to list, and so do the validators of Mongoose, whose errors name the path and the rule instead. */
function mongoMessage({ name, message, code, errors, path, kind }: QueryError): string | undefined {
  // OperationNotSupportedInTransaction quotes only the name of a collection or a command.
  if (code === 263) return undefined;
  if (/^(Mongo(Server|(Client)?BulkWrite)|DocumentNotFound)Error$/.test(String(name))) return message.replace(/([{"]|\B').*/s, HIDDEN);
  if (typeof path === 'string' && typeof kind === 'string' && /^(Cast|Validator)Error$/.test(String(name)))
    return `${path} is not valid (${kind})`;
  const members = name === 'ValidationError' ? Object.values(Object(errors) as object).filter(hasMessage) : [];
  const reasons = members.flatMap(
    (member) => mongoMessage({ ...member, name: member.name, message: member.message, errors: undefined }) ?? [],
  );
  return reasons.length > 0 ? `validation failed: ${reasons.join(', ')}` : undefined;
}

function serverMessage(error: QueryError): string | undefined {
  const { name, message, code, severity, sqlMessage } = error;
  if (typeof sqlMessage === 'string' && sqlMessage !== '') return sqlMessage;
  if (typeof name === 'string' && name.startsWith('PrismaClient')) return prismaMessage(error);
  if (typeof code === 'string' && typeof severity === 'string' && /^[\dA-Z]{5}$/.test(code))
    return withoutStatement(message).replace(MIKRO_ORM_DETAILS, '');
  // Sequelize adds these fields to any error of a statement, and MikroORM's exceptions have `errmsg`.
  if ('sql' in error && 'parameters' in error) return message;
  return knexMessage(error);
}

/** Knex also quotes the statement if its connection fails. */
function knexMessage(error: QueryError): string | undefined {
  const { message, code } = error;
  const statement =
    'errmsg' in error ? KNEX_STATEMENT : typeof code === 'string' ? /^(select|insert|update|delete|with) /i : CERTAIN_STATEMENT;
  return statement.test(message) && message.includes(' - ') ? withoutStatement(message) : undefined;
}

/** In PostgreSQL's class 22, the data exceptions, any quoted text may be a value. The quotation marks depend on the server's language. */
function isDataException({ code, meta }: QueryError): boolean {
  const ofPrisma = meta?.driverAdapterError?.cause?.originalCode ?? meta?.code;
  return [code, ofPrisma].some((one) => typeof one === 'string' && /^22\w{3}$/.test(one));
}

/** Returns the database's reason for a failed query without any values, or undefined for any other error. */
export function queryErrorText(thrown: unknown): string | undefined {
  if (!hasMessage(thrown)) return undefined;
  const isWrapper = isOfSequelize(thrown) || (Array.isArray(thrown.params) && thrown.message.startsWith('Failed query: '));
  const error = ((isWrapper ? causeOf(thrown) : undefined) ?? thrown) as QueryError;
  const message = serverMessage(error) ?? mongoMessage(error) ?? (isWrapper ? error.message || String(error.code) : undefined);
  if (message === undefined) return undefined;
  return withoutQuotedValues(isDataException(error) ? message.replace(/["«»].*["«»]/s, `"${HIDDEN}"`) : message);
}

/** Rewrites a text that describes an error, so that it names the reason of a failed query among the causes, and none of its values. */
export function withQueryCause(text: string, thrown: unknown): string {
  let shown = text;
  let cause: string | undefined;
  for (const link of linksOf(thrown)) {
    const reason = queryErrorText(link);
    if (reason !== undefined && link.message !== '') shown = shown.replaceAll(link.message, () => reason);
    cause ??= reason;
  }
  return cause === undefined || shown.includes(cause) ? withoutQuotedValues(shown) : `${withoutQuotedValues(shown)}: ${cause}`;
}

/** Returns the error to pass to a logger or a tracer. For a failed query, this is a copy that has only the name, code, reason and stack frames. */
export function shownError(error: Error): Error {
  if (!hasMessage(error)) return error;
  const message = withQueryCause(error.message, error);
  if (message === error.message && linksOf(error).every((link) => queryErrorText(link) === undefined)) return error;
  const frames = error.stack?.replace(error.message, '').match(/^ {4}at .*/gm) ?? [];
  const { name, code } = error as Error & QueryError;
  return Object.assign(new Error(message), { name, code, stack: [`${name}: ${message}`, ...frames].join('\n') });
}
