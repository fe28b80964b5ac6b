import { types } from 'node:util';

export type Fields = Record<PropertyKey, unknown>;

export const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

/** The prototypes of an object, without that of `Object`. */
export function prototypesOf(object: object): object[] {
  const prototype = Reflect.getPrototypeOf(object);
  return prototype === null || Reflect.getPrototypeOf(prototype) === null ? [] : [prototype, ...prototypesOf(prototype)];
}

function membersOf(object: object): unknown[] {
  if (ArrayBuffer.isView(object)) return [];
  if (types.isMap(object) || types.isSet(object)) return [...object.values()];
  return Object.keys(object).map((key): unknown => Reflect.getOwnPropertyDescriptor(object, key)?.value);
}

/** Returns a search for a match on or below an object. It calls no getter, and remembers the objects that lead to no match. */
export function searchFor(isMatch: (object: object) => boolean): (root: object) => boolean {
  const cleared = new Set<object>();
  return (root) => {
    const reached = new Set([root]);
    for (const object of reached) {
      if (cleared.has(object)) continue;
      if (isMatch(object)) return true;
      for (const member of membersOf(object).filter(isObject)) reached.add(member);
    }
    for (const object of reached) cleared.add(object);
    return false;
  };
}
