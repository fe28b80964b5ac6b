// Reads from the text of a statement how it changes its session.
import type { Access } from './submitted-statement.js';
import { findInCode, statementsOf, type DialectName } from '../base/statement-classifier.js';

export interface Setting {
  /** Undefined when the server computes the name, or whether the setting is local. */
  readonly name: string | undefined;
  readonly isLocal: boolean;
}

interface Call {
  /** In lower case. */
  readonly name: string;
  /** The value of each constant and parameter, and undefined for any other expression. */
  readonly args: readonly (string | undefined)[];
  /** Equal for calls with the same arguments. */
  readonly key: string;
}

const FUNCTIONS = {
  postgres: /\b(set_config|lastval|currval|pg_(?:try_)?advisory_\w+)\s*\(/i,
  mysql: /\b(get_lock|last_insert_id|found_rows|row_count)\s*\(/i,
};
/** The arguments of a call are read only up to this many further calls, so that nested calls take linear time. */
const NESTED_CALLS_MAX = 8;

function argumentsIn(text: string): string[] {
  const args = [''];
  let depth = 0;
  for (const [token] of text.matchAll(/'[^']*'|[(),]|[^'(),]+/g)) {
    depth += Number(token === '(') - Number(token === ')');
    if (depth < 0) break;
    args.push(token === ',' && depth === 0 ? '' : `${args.pop()}${token}`);
  }
  return args.map((arg) => arg.trim());
}

function constantOf(arg: string, values: readonly unknown[]): string | undefined {
  const [, parameter, quoted, word] = /^(?:\$(\d+)|'([^']*)'|(true|false|-?\d+))(?:\s*::\s*\w+)?$/i.exec(arg) ?? [];
  return parameter === undefined ? (quoted ?? word) : (values[Number(parameter) - 1] as string | boolean | undefined)?.toString();
}

/** False for a statement in which neither `callsOf` nor `settingsOf` would find anything, and which creates no table. */
export const mayConcernSession = (dialect: DialectName, { head, text }: Pick<Access, 'text' | 'head'>): boolean =>
  head.startsWith('SET') || head.startsWith('CREATE') || text.includes(';') || FUNCTIONS[dialect].test(text);

/** Finds the calls of the functions that concern the session, outside literals and comments. */
export function callsOf(dialect: DialectName, { text, values }: Pick<Access, 'text' | 'values'>): Call[] {
  if (!FUNCTIONS[dialect].test(text)) return [];
  // Matching each dollar sign keeps it from opening a quote, because the calls in the body of a DO statement count too.
  const found = [...findInCode(dialect, text, `${FUNCTIONS[dialect].source}|\\$`)].filter(([token]) => token !== '$');
  return found.map(({ 0: token, 2: name = '', index }, position) => {
    const given = argumentsIn(text.slice(index + token.length, found[position + NESTED_CALLS_MAX]?.index));
    const args = given.map((arg) => constantOf(arg, values));
    const key = given.map((arg, at) => args[at] ?? arg.replace(/\$\d+/g, (parameter) => `'${constantOf(parameter, values)}'`)).join();
    return { name: name.toLowerCase(), args, key };
  });
}

/** The special forms of PostgreSQL's SET. */
const SPELLED: Readonly<Record<string, string>> = {
  TIME: 'timezone',
  SCHEMA: 'search_path',
  NAMES: 'client_encoding',
  SESSION: 'session_authorization',
  XML: 'xmloption',
};

export function settingsOf(dialect: DialectName, access: Pick<Access, 'text' | 'head'>, calls: readonly Call[]): Setting[] {
  const statements = access.text.includes(';') ? statementsOf(dialect, access.text) : [access];
  const ofStatements = statements.flatMap(({ head }) => {
    const [, scope, name] = /^SET\s+(?!CONSTRAINTS\b|TRANSACTION\b|STATEMENT\b)(?:(LOCAL|SESSION)\s+)?([@\w."$]+)/.exec(head) ?? [];
    if (name === undefined) return [];
    return { name: SPELLED[name] ?? name.replaceAll('"', '').toLowerCase(), isLocal: dialect === 'postgres' && scope === 'LOCAL' };
  });
  const ofCalls = calls.flatMap(({ name, args: [setting, , isLocal] }) => {
    if (name !== 'set_config') return [];
    return { name: isLocal === undefined ? undefined : setting?.toLowerCase(), isLocal: !/^(f|n|of|0)/i.test(isLocal ?? '') };
  });
  return [...ofStatements, ...ofCalls];
}

/** A timeout or a memory limit can make a statement fail, but cannot change its result. */
export const affectsResults = ({ name = '' }: Setting): boolean => !/^(@@(session\.)?)?\w+_(timeout|mem)$/.test(name);
