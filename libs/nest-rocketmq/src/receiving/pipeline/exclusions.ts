// `toJSON` can rename or copy a field, so that `@Exclude` no longer finds it. The method therefore runs a second time, on a copy without the
// excluded fields, and a reply keeps only what both results share. A value that depends on an excluded field is omitted, and never changed.
import { isDeepStrictEqual, types } from 'node:util';
import { isLiteral, jsonFormOf } from '../../topics/snapshot.js';
import { isObject, prototypesOf, searchFor, type Fields } from './object-search.js';

/** Calls class-transformer with the groups and the version of the reply. */
export type ToPlain = (value: object, options?: { readonly enableCircularCheck: boolean }) => unknown;

const gettersOf = (object: object): string[] =>
  prototypesOf(object).flatMap((one) => Object.getOwnPropertyNames(one).filter((key) => Reflect.getOwnPropertyDescriptor(one, key)?.get));

/**
 * class-transformer does not export its metadata, so a probe notes which keys it reads. Each field is the probe itself, which the check for cycles
 * skips before a `@Transform` runs. The prototype of an array keeps a discriminator from looking for its subtype.
 */
function keysReadBy(toPlain: ToPlain, type: unknown, keys: readonly string[]): Set<PropertyKey> {
  const read = new Set<PropertyKey>();
  const probe: object = new Proxy(Object.fromEntries(keys.map((key) => [key, true])), {
    getPrototypeOf: () => Array.prototype as object,
    get(_, key) {
      if (key === 'constructor') return type;
      if (key === 'then' || typeof key === 'symbol') return undefined;
      read.add(key);
      return probe;
    },
  });
  try {
    toPlain(probe, { enableCircularCheck: true });
  } catch {
    // The function of a `@Type` may fail on the probe. The remaining keys then count as excluded.
  }
  return read;
}

/** The excluded fields of one reply. */
export class Exclusions {
  private readonly byClass = new Map<unknown, Map<string, string[]>>();
  private readonly copies = new Map<unknown, object>();
  private readonly leadsToExclusion = searchFor((object) => this.excludedKeysOf(object).length > 0);

  constructor(private readonly toPlain: ToPlain) {}

  /**
   * @param form the result of the object's `toJSON`
   * @param isTransformed whether that method calls class-transformer, whose decorators may read an excluded field
   */
  removeFrom(form: unknown, object: Fields, isTransformed: () => boolean): unknown {
    if (!this.leadsToExclusion(object)) return form;
    const other = this.formOfCopy(object);
    if (isTransformed() && isLiteral(form)) return this.shared(form, { ...(other as object), ...(this.toPlain(object) as object) });
    if (!isLiteral(form) || Symbol.iterator in object) return this.shared(form, other);
    // The serializer itself decides about a field that has stayed in its place.
    const unmoved = Object.entries(form as Fields).filter(([key, value]) => Object.hasOwn(object, key) && object[key] === value);
    return this.shared(form, { ...(other as object), ...Object.fromEntries(unmoved) });
  }

  private excludedKeysOf(object: object): string[] {
    if (isLiteral(object) || Array.isArray(object) || ArrayBuffer.isView(object)) return [];
    const byKeys = this.byClass.get(object.constructor) ?? new Map<string, string[]>();
    this.byClass.set(object.constructor, byKeys);
    const shape = JSON.stringify(Object.keys(object));
    const known = byKeys.get(shape);
    if (known !== undefined) return known;
    const keys = [...Object.keys(object), ...gettersOf(object)].filter((key) => !['constructor', '__proto__', 'then'].includes(key));
    const read = keysReadBy(this.toPlain, object.constructor, keys);
    const excluded = keys.filter((key) => !read.has(key));
    byKeys.set(shape, excluded);
    return excluded;
  }

  /** If `toJSON` cannot run on the copy, or may be bound to the original, the fields of the copy take the place of its result. */
  private formOfCopy(object: Fields): unknown {
    const copy = this.copyOf(object);
    if (Object.hasOwn(object, 'toJSON')) return copy;
    try {
      return jsonFormOf(copy);
    } catch {
      return copy;
    }
  }

  private copyOf(value: unknown): unknown {
    if (!isObject(value) || !this.leadsToExclusion(value)) return value;
    return this.copies.get(value) ?? this.newCopyOf(value);
  }

  private newCopyOf(object: Fields): object {
    const copy = Object.setPrototypeOf(emptyLike(object), Reflect.getPrototypeOf(object)) as object;
    this.copies.set(object, copy);
    if (types.isMap(object)) for (const [key, member] of object) Map.prototype.set.call(copy, key, this.copyOf(member));
    if (types.isSet(object)) for (const member of object) Set.prototype.add.call(copy, this.copyOf(member));
    const excluded = this.excludedKeysOf(object);
    for (const key of excluded) Reflect.defineProperty(copy, key, { value: undefined, writable: true });
    for (const key of Reflect.ownKeys(object).filter((one) => !excluded.includes(one as string))) {
      const field = Reflect.getOwnPropertyDescriptor(object, key) ?? {};
      Reflect.defineProperty(copy, key, 'value' in field ? { ...field, value: this.copyOf(field.value) } : field);
    }
    // An exposed getter is public, whichever fields it reads.
    const exposed = keysReadBy(this.toPlain, object.constructor, []);
    for (const key of gettersOf(object).filter((one) => exposed.has(one)))
      Reflect.defineProperty(copy, key, { enumerable: true, get: () => this.copyOf(object[key]) });
    return copy;
  }

  private shared(value: unknown, other: unknown): unknown {
    if (Object.is(value, other)) return value;
    if (!isObject(value) || !isObject(other)) return undefined;
    if (this.copies.get(value) === other) return value;
    if (Array.isArray(value)) return Array.isArray(other) ? this.sharedItems(value, other) : undefined;
    const isWhole = typeof value['toJSON'] === 'function' || types.isMap(value) || types.isSet(value);
    if (isWhole && !isLiteral(value)) return isDeepStrictEqual([value, jsonFormOf(value)], [other, jsonFormOf(other)]) ? value : undefined;
    const common = Object.keys(value).filter((key) => Object.hasOwn(other, key));
    const entries = common.map((key) => [key, this.shared(value[key], other[key])] as const);
    const fields = Object.fromEntries(entries.filter(([, member]) => member !== undefined));
    return Object.setPrototypeOf(fields, Reflect.getPrototypeOf(value));
  }

  /** An instance is found in any position, because an excluded field may have filtered or sorted the list. */
  private sharedItems(items: readonly unknown[], others: readonly unknown[]): unknown[] {
    const present = new Set(others);
    return Array.from(items, (item, at) => (present.has(this.copies.get(item) ?? item) ? item : this.shared(item, others[at])));
  }
}

function emptyLike(object: object): object {
  if (types.isMap(object)) return new Map();
  if (types.isSet(object)) return new Set();
  return Array.isArray(object) ? [] : {};
}
