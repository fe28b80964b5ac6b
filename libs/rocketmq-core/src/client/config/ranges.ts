import { inspect } from 'node:util';
import { InvalidInput } from '../errors.js';

/** Options often come from the environment, as text, although their type says otherwise. An empty text is not set, as for the servers. */
export const valueOr = (value: unknown, fallback: unknown): unknown =>
  typeof value === 'string' ? value.trim() || fallback : (value ?? fallback);

const refusal = (field: string, value: unknown, expected: string) =>
  new InvalidInput(field, `${field} is ${inspect(value, { depth: 0 })}, but must be ${expected}`);

/**
 * Reads a number or its digits. @returns `fallback` when `value` is not set
 * @throws InvalidInput when it is not a whole number from `min` to `max`
 */
export function ranged(field: string, value: number | undefined, fallback: number, range: readonly [min: number, max: number]): number {
  const given = valueOr(value, fallback);
  const number = typeof given === 'string' && /^-?\d+$/.test(given) ? Number(given) : given;
  const [min, max] = range;
  if (typeof number === 'number' && Number.isInteger(number) && number >= min && number <= max) return number;
  throw refusal(field, number, `a whole number from ${min} to ${max}`);
}

/**
 * Reads a number or its text, for options that also accept fractions and Infinity. @returns `fallback` when `value` is not set
 * @throws InvalidInput when it is not a number of at least `min`
 */
export function numberOption<Fallback>(field: string, value: number | undefined, fallback: Fallback, min = 1): number | Fallback {
  const given = valueOr(value, undefined);
  if (given === undefined) return fallback;
  const number = typeof given === 'string' ? Number(given) : given;
  if (typeof number === 'number' && number >= min) return number;
  throw refusal(field, value, `a number of at least ${min}`);
}

/** The longest time that a timer of Node can wait. */
const DURATION_MAX_MS = 0x7fffffff;

/** A duration in milliseconds. @throws InvalidInput when it is out of range */
export function duration(field: string, value: number | undefined, fallback: number, min = 1): number {
  return ranged(field, value, fallback, [min, DURATION_MAX_MS]);
}

/** Converts the text of a boolean, 1 or 0, and returns any other value unchanged. It suits options that also accept other values. */
export function parseSwitch<T>(value: T): T | boolean {
  const text = typeof value === 'string' ? value.toLowerCase() : undefined;
  if (text === 'true' || text === '1') return true;
  return text === 'false' || text === '0' ? false : value;
}

/** Applies `parseSwitch` to the named options. */
export function parseSwitches<T extends object>(options: T, names: readonly string[]): T {
  const texts = Object.entries(options).filter(([name, value]) => names.includes(name) && typeof value === 'string');
  return texts.reduce<T>((parsed, [name, value]) => ({ ...parsed, [name]: parseSwitch<unknown>(value) }), options);
}

/** Reads a boolean, 1 or 0, or the text of one: JavaScript takes `'false'` for true. @throws InvalidInput */
export function switchOption(field: string, value: boolean | undefined, fallback: boolean): boolean {
  const parsed = parseSwitch(String(valueOr(value, fallback)));
  if (typeof parsed === 'boolean') return parsed;
  throw refusal(field, value, 'true or false');
}

/** Reads one of several words, in any letter case. @param choices the first one is the default @throws InvalidInput */
export function choiceOption<C extends string>(field: string, value: C | undefined, choices: readonly [C, ...C[]]): C {
  const text = String(valueOr(value, choices[0])).toLowerCase();
  const chosen = choices.find((choice) => choice.toLowerCase() === text);
  if (chosen === undefined) throw refusal(field, value, `one of ${choices.join(', ')}`);
  return chosen;
}
