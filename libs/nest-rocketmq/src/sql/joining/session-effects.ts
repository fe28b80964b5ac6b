// Reads from the text of a statement how it changes its session.
import type { Access } from './submitted-statement.js';
import { statementsOf, type DialectName } from '../base/statement-classifier.js';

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
const LITERALS = { postgres: /\bE'(?:[^'\\]|\\[^])*'|'[^']*'|"[^"]*"/, mysql: /'(?:[^'\\]|\\[^])*'|"(?:[^"\\]|\\[^])*"/ };
const COMMENTS = /--.*|\/\*[^]*?\*\//;

/** @param start the position behind the opening parenthesis */
function argumentsAt(text: string, start: number): string[] {
  const args = [''];
  let depth = 0;
  for (const [token] of text.slice(start).matchAll(/'[^']*'|[(),]|[^'(),]+/g)) {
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

/** Finds the calls of the functions that concern the session, outside literals and comments. */
export function callsOf(dialect: DialectName, { text, values }: Pick<Access, 'text' | 'values'>): Call[] {
  if (!FUNCTIONS[dialect].test(text)) return [];
  const tokens = new RegExp([LITERALS[dialect], COMMENTS, FUNCTIONS[dialect]].map(({ source }) => source).join('|'), 'gi');
  return [...text.matchAll(tokens)].flatMap(({ 0: token, 1: name, index }) => {
    if (name === undefined) return [];
    const given = argumentsAt(text, index + token.length);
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
