import { isDeepStrictEqual, types } from 'node:util';

/** Instances of classes are shared, because a copy would lack their private fields. */
function copyOf(value: unknown, copies: Map<unknown, object>): unknown {
  if (!Array.isArray(value) && !isLiteral(value)) return value;
  if (copies.has(value)) return copies.get(value);
  const copy = (Array.isArray(value) ? value.slice() : { ...(value as object) }) as Record<string, unknown>;
  copies.set(value, copy);
  for (const [key, member] of Object.entries(copy)) copy[key] = copyOf(member, copies);
  return Object.setPrototypeOf(copy, Reflect.getPrototypeOf(value as object));
}

// The name also matches the objects of another realm, such as Jest's sandbox.
export const isLiteral = (value: unknown): boolean =>
  (value as { constructor?: { name: string } } | undefined)?.constructor?.name === 'Object';

/** The result of a value's `toJSON`, or the value itself. Dates and Buffers stay as they are, because they have no fields. */
export function jsonFormOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const { toJSON } = value as { readonly toJSON?: unknown };
  return typeof toJSON !== 'function' || types.isDate(value) || ArrayBuffer.isView(value) ? value : toJSON.call(value, '');
}

/** Copies the fields that JSON would write, including those of class instances. */
export function fieldsOf(value: unknown, copies = new Map<unknown, object>()): unknown {
  if (copies.has(value)) return copies.get(value);
  const form = jsonFormOf(value);
  if (!Array.isArray(form) && Object.prototype.toString.call(form) !== '[object Object]') return value;
  const copy = (Array.isArray(form) ? form.slice() : { ...(form as object) }) as Record<string, unknown>;
  copies.set(value, copy);
  for (const [key, member] of Object.entries(copy)) copy[key] = fieldsOf(member, copies);
  return copy;
}

/** `original` returns the value itself, or the copy of its present state if it has changed by then. */
export function snapshotOf(value: unknown): { readonly copy: unknown; readonly original: () => unknown } {
  const copy = copyOf(value, new Map());
  return { copy, original: () => (isDeepStrictEqual(copy, value) ? value : copy) };
}
