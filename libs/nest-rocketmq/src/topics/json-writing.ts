// Writes a payload as JSON, and refuses the values that JSON would silently replace with `{}` or `null`.
import { types } from 'node:util';
import { InvalidInput, isInvalidInput } from 'rocketmq-core/client';
import { isPromise } from 'rocketmq-core/internal/base';
import { needsPlainForm, withPlainErrors } from './json-errors.js';
import { hasLongDigits, isUnsafe } from './json-reading.js';
import { noteLargeNumbers } from './number-mark.js';

const FIELD = 'payload';

interface Loss {
  readonly what: string;
  readonly remedy: string;
  /** The keys that lead to the value, from the innermost outwards. */
  readonly steps: (string | number)[];
}

interface Inspected {
  readonly [Symbol.toStringTag]?: unknown;
  readonly toJSON?: unknown;
  readonly size?: unknown;
  readonly [key: string]: unknown;
}

/** What a search for losses accepts, and what else it has found. */
interface Search {
  readonly acceptsNonFinite: boolean;
  hasNonFinite: boolean;
  hasError: boolean;
  hasLargeNumber: boolean;
  /** Whether the application has written the digits of a large integer itself, with `JSON.rawJSON`. */
  hasRawLong: boolean;
}

const newSearch = (acceptsNonFinite: boolean): Search => ({
  acceptsNonFinite,
  hasNonFinite: false,
  hasError: false,
  hasLargeNumber: false,
  hasRawLong: false,
});

const loss = (what: string, remedy: string): Loss => ({ what, remedy, steps: [] });

/** Follows the same members as `JSON.stringify`, which has already shown that they form no cycle. */
function lossIn(value: unknown, key: string | number, search: Search): Loss | undefined {
  if (typeof value === 'number') return lossInNumber(value, search);
  // An application may have given BigInt a `toJSON` method.
  if (typeof value === 'bigint') return lossIn((value as unknown as { toJSON?(): unknown }).toJSON?.(), key, search);
  return typeof value === 'object' && value !== null ? lossInObject(value, key, search) : undefined;
}

function lossInObject(value: object, key: string | number, search: Search): Loss | undefined {
  const { toJSON } = value as Inspected;
  if (typeof toJSON !== 'function') return lossInMembers(value, search);
  if (types.isDate(value)) return Number.isNaN(value.getTime()) ? loss('an invalid Date', 'send a valid date or null') : undefined;
  if (Buffer.isBuffer(value) || notesError(value, search)) return undefined;
  const json: unknown = toJSON.call(value, String(key));
  return typeof json === 'object' && json !== null ? lossInMembers(json, search) : lossIn(json, key, search);
}

function lossInNumber(value: number, search: Search): Loss | undefined {
  if (Number.isFinite(value)) {
    search.hasLargeNumber ||= isUnsafe(value);
    return undefined;
  }
  search.hasNonFinite = true;
  return search.acceptsNonFinite ? undefined : loss('not a finite number', 'send a finite number or null');
}

function notesError(value: object, search: Search): boolean {
  // The exact test is a native call, which only an object from another realm needs.
  const isFound = (value instanceof Error || !(value instanceof Object)) && needsPlainForm(value);
  search.hasError ||= isFound;
  return isFound;
}

function lossInMembers(value: object, search: Search): Loss | undefined {
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index += 1) {
      const found = lossIn(value[index], index, search);
      if (found !== undefined) return within(index, found);
    }
    return undefined;
  }
  if (notesError(value, search)) return undefined;
  const object = value as Inspected;
  let isEmpty = true;
  // V8 runs this form of the loop without allocating a list of the keys.
  for (const key in object) {
    if (!Object.prototype.hasOwnProperty.call(object, key)) continue;
    isEmpty = false;
    if (key === 'rawJSON') search.hasRawLong ||= Object.getPrototypeOf(object) === null && isUnsafe(Number(object[key]));
    const found = lossIn(object[key], key, search);
    if (found !== undefined) return within(key, found);
  }
  return isEmpty ? lostContent(object) : undefined;
}

function lostContent(object: Inspected): Loss | undefined {
  const { [Symbol.toStringTag]: type, size } = object;
  if (type === 'Promise') return loss('a promise', 'await it first');
  if (types.isRegExp(object)) return loss('a RegExp', 'send its source');
  if (type === 'Map' && size !== 0) return loss('a Map', 'convert it with Object.fromEntries()');
  if (type === 'Set' && size !== 0) return loss('a Set', 'convert it to an array');
  // Built-in classes such as ArrayBuffer, Headers and the iterators have a tag, and keep their content in no property.
  const isOpaque = typeof type === 'string' && size !== 0 && !ArrayBuffer.isView(object);
  return isOpaque ? loss(`an object of the type ${type}`, 'convert it to plain data') : undefined;
}

function within(key: string | number, found: Loss): Loss {
  found.steps.push(key);
  return found;
}

function withErrorsStringified(payload: unknown): string {
  try {
    return JSON.stringify(payload, withPlainErrors);
  } catch (cause) {
    if (!String(cause).includes('serialize a BigInt')) throw cause;
    throw new TypeError('the payload contains a BigInt, which JSON cannot represent: convert it to a string, or use another codec', {
      cause,
    });
  }
}

/** A replacer makes JSON several times slower, so it is used only when it is needed. The cycle may be inside an error. */
function stringified(payload: unknown): string {
  try {
    return JSON.stringify(payload);
  } catch {
    return withErrorsStringified(payload);
  }
}

function bodyOf(text: string, { hasLargeNumber, hasRawLong, hasError }: Search): Buffer {
  const body = Buffer.from(text);
  // The search does not look into errors.
  if (!hasRawLong && (hasLargeNumber || (hasError && hasLongDigits(text)))) noteLargeNumbers(body);
  return body;
}

/** @throws InvalidInput, which names the path of a value that would be lost; TypeError for a BigInt or a cycle */
export function jsonBytes(payload: unknown): Buffer {
  const text = stringified(payload ?? null);
  const search = newSearch(false);
  const found = lossIn(payload, '', search);
  if (found === undefined) return bodyOf(search.hasError ? withErrorsStringified(payload) : text, search);
  const subject = found.steps.length === 0 ? 'the payload' : `the field ${found.steps.reverse().join('.')} of the payload`;
  throw new InvalidInput(FIELD, `${subject} is ${found.what}, which JSON would lose: ${found.remedy}, or use another codec`);
}

/**
 * Encodes a payload for an application that accepts what JSON loses. A codec of the application may wrap a JSON codec without passing anything
 * else to it, so a refused payload is encoded again in the form that JSON gives it.
 */
export function encodedDespiteLoss<T>(payload: unknown, encode: (payload: unknown) => T | Promise<T>): T | Promise<T> {
  return encodedAgainIf((error) => isInvalidInput(error) && error.field === FIELD, payload, encode);
}

/** Encodes a reply. If that fails, the numbers that are not finite become `null`, as in Nest's transports, unless JSON would lose more. */
export function encodedWithNulls<T>(reply: unknown, encode: (payload: unknown) => T | Promise<T>): T | Promise<T> {
  const losesOnlyNumbers = () => {
    // This throws for a cycle, in which the search would not end.
    stringified(reply);
    const search = newSearch(true);
    return lossIn(reply, '', search) === undefined && search.hasNonFinite;
  };
  return encodedAgainIf(losesOnlyNumbers, reply, encode);
}

function encodedAgainIf<T>(
  mayHelp: (error: unknown) => boolean,
  payload: unknown,
  encode: (payload: unknown) => T | Promise<T>,
): T | Promise<T> {
  const again = (error: unknown) => {
    if (!mayHelp(error)) throw error;
    return encode(JSON.parse(withErrorsStringified(payload)));
  };
  try {
    const encoded = encode(payload);
    return isPromise(encoded) ? Promise.resolve<T>(encoded).catch(again) : encoded;
  } catch (error) {
    return again(error);
  }
}
