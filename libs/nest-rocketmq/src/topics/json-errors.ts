// JSON would write the enumerable fields of an error. They lack its message, but may hold a statement with its parameters, or a request with its token.
import { types } from 'node:util';
import { withoutPasswords } from 'rocketmq-core/internal/base';
import { isError } from '../common/errors.js';
import { queryErrorText, withQueryCause } from '../common/query-errors.js';

/** Axios and gaxios have `config`, got has `options` and `timings`, and ky and Octokit have `request`. */
export const isOfHttpClient = (error: Error): boolean => 'config' in error || 'request' in error || 'timings' in error;

export function plainErrorOf(error: Error & { readonly code?: unknown }): object {
  const { name, code } = error;
  const message = withoutPasswords(queryErrorText(error) ?? withQueryCause(typeof error.message === 'string' ? error.message : '', error));
  return { name, message, ...((typeof code === 'string' || typeof code === 'number') && { code }) };
}

/** An error of the application may choose its own form with `toJSON`. */
export const needsPlainForm = (value: unknown): value is Error =>
  isError(value) && (!('toJSON' in value) || isOfHttpClient(value) || queryErrorText(value) !== undefined);

/** A replacer for `JSON.stringify`, which has applied `toJSON` to the value already. */
export function withPlainErrors(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  const error = [this[key], value].find(needsPlainForm);
  return error === undefined ? value : plainErrorOf(error);
}

/** Bounds the recursion, because entities can refer to each other through fields that are never written. */
const DEPTH_MAX = 100;

/** Replaces the errors in a value with their plain form. Only the objects that lead to an error are copied, and they keep their classes. */
export function copyWithPlainErrors(root: unknown): unknown {
  const copies = new Map<object, unknown>();
  const copyOf = (value: unknown, depth: number): unknown => {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || depth > DEPTH_MAX) return value;
    if (needsPlainForm(value)) return plainErrorOf(value);
    if (!copies.has(value)) {
      // The first entry ends a cycle.
      copies.set(value, value);
      copies.set(
        value,
        withMembers(value, (member) => copyOf(member, depth + 1)),
      );
    }
    return copies.get(value);
  };
  return copyOf(root, 0);
}

/** Calls no getter, which could load a lazy relation. @returns the object itself if no member changes */
function withMembers(object: object, change: (member: unknown) => unknown): object {
  if (Array.isArray(object) || types.isSet(object) || types.isMap(object)) {
    const members: unknown[] = [...(object as Iterable<unknown>)];
    const changed = members.map(change);
    if (changed.every((member, at) => Object.is(member, members[at]))) return object;
    return types.isMap(object) ? new Map(changed as [unknown, unknown][]) : changed;
  }
  const fields = Object.getOwnPropertyDescriptors(object);
  let hasChanged = false;
  for (const field of Object.values<PropertyDescriptor>(fields)) {
    const value: unknown = field.enumerable === true ? change(field.value) : field.value;
    if (Object.is(value, field.value)) continue;
    field.value = value;
    hasChanged = true;
  }
  return hasChanged ? (Object.create(Object.getPrototypeOf(object) as object | null, fields) as object) : object;
}
