import { OperationFailed } from './errors.js';
import type { NoInfer } from './no-infer.js';

/** Traits of a setting. `changeable`: a running process accepts a new value. */
export interface SettingTraits {
  readonly changeable?: boolean;
  readonly unit?: string;
  /** Never shown: `print` hides the value, and messages leave it out. */
  readonly secret?: boolean;
  /** Why a value does not do what it says. A start only warns, so that a working settings file stays valid. A change at run time is refused. */
  readonly doubt?: (text: string) => string | undefined;
}

export interface Setting<T> extends SettingTraits {
  readonly fallback: T;
  /** For a default that follows the memory of the machine: the default for a process that may use this many bytes. @internal */
  readonly fallbackWithin?: (memory: number) => T;
  readonly doc: string;
  /** Describes what `parse` accepts, for messages and docs. */
  readonly accepts: string;
  /** @returns undefined when the text is not acceptable */
  parse(text: string): T | undefined;
  print(value: T): string;
}

export interface IntTraits extends SettingTraits {
  readonly min?: number;
  readonly max?: number;
  /** Changes a number before it is compared with the range, for settings where Apache accepts every number and uses another one. */
  readonly correct?: (value: number) => number;
}

/** For `correct`: the nearest number of a range. */
export const clampedTo =
  (min: number, max = Number.MAX_SAFE_INTEGER) =>
  (value: number): number =>
    Math.min(Math.max(value, min), max);

const toSafeInteger = clampedTo(Number.MIN_SAFE_INTEGER);

export function int(fallback: number, doc: string, traits: IntTraits = {}): Setting<number> {
  const { min = Number.MIN_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER, correct = (value) => value } = traits;
  const parse = (text: string) => {
    if (!/^[+-]?\d+$/.test(text)) return undefined;
    // Java's Long.MAX_VALUE stands for "no limit".
    const value = correct(toSafeInteger(Number(text)));
    return value >= min && value <= max ? value : undefined;
  };
  const range = traits.min === undefined && traits.max === undefined ? '' : ` from ${min} to ${max}`;
  return { ...traits, fallback, doc, accepts: `a whole number${range}`, parse, print: String };
}

export function bool(fallback: boolean, doc: string, traits: SettingTraits = {}): Setting<boolean> {
  const parse = (text: string) => (/^(true|false)$/i.test(text) ? text.toLowerCase() === 'true' : undefined);
  return { ...traits, fallback, doc, accepts: 'true or false', parse, print: String };
}

export function text(fallback: string, doc: string, traits: SettingTraits = {}): Setting<string> {
  return { ...traits, fallback, doc, accepts: 'text', parse: (value) => value, print: (value) => value };
}

export function choice<const C extends string>(
  choices: readonly C[],
  fallback: NoInfer<C>,
  doc: string,
  traits: SettingTraits = {},
): Setting<C> {
  const parse = (value: string) => choices.find((one) => one === value);
  return { ...traits, fallback, doc, accepts: `one of ${choices.join(', ')}`, parse, print: (value) => value };
}

/** For a setting whose omission means something else than each of its values. */
export function unlessSet<T>(row: Setting<T>): Setting<T | undefined> {
  return { ...row, fallback: undefined, print: (value) => (value === undefined ? '' : row.print(value)) };
}

// The rows have different value types. SettingsOf recovers the type of each.
// eslint-disable-next-line @typescript-eslint/no-explicit-any
export type SettingTable = Readonly<Record<string, Setting<any>>>;
export type SettingsOf<T extends SettingTable> = { -readonly [K in keyof T]: T[K] extends Setting<infer V> ? V : never };

export interface ParsedSettings<T extends SettingTable> {
  readonly values: SettingsOf<T>;
  /** Keys without a row. They are reported and never fatal, because Apache's files contain settings that do not exist here. */
  readonly unknown: readonly string[];
  /** One sentence for each value that its row does not accept. */
  readonly problems: readonly string[];
}

export function defaultsOf<T extends SettingTable>(table: T): SettingsOf<T> {
  return Object.fromEntries(Object.entries(table).map(([key, row]) => [key, row.fallback as unknown])) as SettingsOf<T>;
}

/** @param placeOf where a value was set, as a suffix of its problem */
export function parseSettings<T extends SettingTable>(
  table: T,
  source: ReadonlyMap<string, string>,
  placeOf: (key: string) => string = () => '',
): ParsedSettings<T> {
  const values = defaultsOf(table) as Record<string, unknown>;
  const unknown: string[] = [];
  const problems: string[] = [];
  for (const [key, raw] of source) {
    const row = Object.hasOwn(table, key) ? table[key] : undefined;
    if (row === undefined) {
      unknown.push(key);
      continue;
    }
    const value = row.parse(raw.trim()) as unknown;
    if (value === undefined)
      problems.push(`${row.secret === true ? key : `${key}=${raw}`} is invalid: expected ${row.accepts}${placeOf(key)}`);
    else values[key] = value;
  }
  return { values: values as SettingsOf<T>, unknown, problems };
}

/**
 * The settings that code gives to a server, with the defaults of the others. Texts are read as in a file, because they often come from the environment;
 * `undefined`, and an empty text where the setting needs a value, are not set.
 * @throws OperationFailed `refused` for a text that its row does not accept
 */
export function withDefaults<T extends SettingTable>(table: T, given: Partial<SettingsOf<T>> = {}): SettingsOf<T> {
  const texts = new Map<string, string>();
  const others: Record<string, unknown> = {};
  for (const [key, raw] of Object.entries<unknown>(given)) {
    const row = Object.hasOwn(table, key) ? table[key] : undefined;
    const value = numberAsText(key, raw, row);
    if (value === undefined) continue;
    if (row === undefined || typeof value !== 'string') others[key] = value;
    else if (value.trim() !== '' || row.parse('') !== undefined) texts.set(key, value);
  }
  const { values, problems } = parseSettings(table, texts);
  if (problems.length > 0) throw new OperationFailed('refused', problems.join('; '));
  return { ...values, ...others };
}

/** YAML and JSON turn a text of digits into a number. For a secret that is an error, because leading zeros may be lost. */
function numberAsText(key: string, value: unknown, row: SettingTable[string] | undefined): unknown {
  if (typeof value !== 'number' || typeof row?.fallback !== 'string') return value;
  if (row.secret === true) throw new OperationFailed('refused', `${key} must be a string, not a number`);
  return String(value);
}

/** The settings as `key=value` rows, in the order of the table. */
export function printSettings<T extends SettingTable>(table: T, values: SettingsOf<T>): [string, string][] {
  return Object.entries(table).map(([key, row]) => [key, row.print((values as Record<string, unknown>)[key])]);
}
