// class-transformer copies the own fields of every object and ignores `toJSON`, so it would expose the internals of a document or a decimal.
// Calling `toJSON` first is not enough: the result has lost its class, and with it `@Exclude`, and a `@Transform` expects the original value.
// A serializer therefore gets views, which have the class and the methods of an object, but the fields of its JSON form.
// The reads that this relies on are those of `TransformOperationExecutor.transform` in class-transformer 0.5.
import { getCallSites, types } from 'node:util';
import { isPromise } from 'rocketmq-core/internal/base';
import { isOutcome } from '../../listener/outcome.js';
import { needsPlainForm, plainErrorOf } from '../../topics/json-errors.js';
import { isLiteral, jsonFormOf } from '../../topics/snapshot.js';
import type { Exclusions } from './exclusions.js';
import { isObject, prototypesOf, searchFor, type Fields } from './object-search.js';

type Read = (key: PropertyKey) => unknown;

const ORIGINAL = Symbol('original');

/** @returns the object behind a view, or else the value itself */
const originalOf = (value: unknown): unknown => (Object(value) === value ? ((value as Fields)[ORIGINAL] ?? value) : value);

const isOpaque = (value: unknown): value is () => unknown => typeof value === 'function' && originalOf(value) !== value;

const staysAsItIs = (value: object): boolean => types.isDate(value) || ArrayBuffer.isView(value) || isOutcome(value);

/** class-transformer reads these through their own methods, which would bypass the fields of a view. */
const hasBuiltInContent = (value: object): boolean => staysAsItIs(value) || types.isMap(value) || types.isSet(value) || isPromise(value);

/** Whether an object has more than data: a method such as `toJSON`, or a getter, which may return a document. */
function hasBehavior(object: object): boolean {
  if (staysAsItIs(object)) return false;
  const isData = (field: PropertyDescriptor) => 'value' in field && typeof field.value !== 'function';
  if (!Object.values(Object.getOwnPropertyDescriptors(object)).every(isData)) return true;
  if (Array.isArray(object)) return 'toJSON' in object;
  return prototypesOf(object).some((prototype) => Reflect.ownKeys(prototype).some((key) => key !== 'constructor'));
}

const FRAMES_MAX = 40;

/** class-transformer passes a `@Transform` the same object from which it copies fields, so only the caller tells the two reads apart. */
function isReadByTransform(): boolean {
  const callers = getCallSites(FRAMES_MAX).map((site) => site.functionName);
  return callers.find((name) => name === 'transform' || name === 'applyCustomTransformations') === 'applyCustomTransformations';
}

/** Recognizes `toJSON() { return instanceToPlain(this); }`, whose decorators must not apply twice. class-transformer first asks for `then`. */
function isTransformedByToJson(object: Fields): boolean {
  let isAsked = false;
  const get = () => {
    isAsked = true;
    throw new Error('the probe has its answer');
  };
  try {
    jsonFormOf(Object.create(object, { then: { get } }));
  } catch {
    // A method that reads a private field fails on the probe too.
  }
  return isAsked;
}

/** The target is empty, because a proxy could not replace the fields of a frozen object. It receives what class-transformer assigns. */
function proxyOf(original: object, keys: readonly string[], read: Read, target: object = {}): object {
  const prototype = Reflect.getPrototypeOf(original);
  const listed = new Set<PropertyKey>(keys);
  const get = (assigned: Fields, key: PropertyKey) => {
    if (key === ORIGINAL) return original;
    if (Object.hasOwn(assigned, key)) return assigned[key];
    return key === 'constructor' ? (prototype?.constructor ?? Object) : read(key);
  };
  return new Proxy(target as Fields, {
    get,
    set: (assigned, key, value) => Reflect.set(assigned, key, value),
    deleteProperty: (assigned, key) => {
      listed.delete(key);
      return Reflect.set(assigned, key, undefined);
    },
    has: (_, key) => listed.has(key) || (prototype !== null && key in prototype),
    getPrototypeOf: () => prototype,
    ownKeys: (assigned) => [...new Set([...listed, ...Object.keys(assigned).filter((key) => assigned[key] !== undefined)])] as string[],
    getOwnPropertyDescriptor: (assigned, key) =>
      listed.has(key)
        ? { enumerable: true, configurable: true, get: () => get(assigned, key) }
        : Reflect.getOwnPropertyDescriptor(assigned, key),
  });
}

/** The views of one reply. They are lazy, so that a field which the serializer omits is never read. */
export class JsonViews {
  /** class-transformer compares objects by their identity. The second map has the views that a decorator may receive. */
  private readonly views = [new Map<object, unknown>(), new Map<object, unknown>()] as const;
  private readonly converted = new Map<object, unknown>();
  /** Mere data gets no view, because `structuredClone` refuses a proxy. */
  private readonly needsView = searchFor(hasBehavior);

  /** @param hasDecorators false if the serializer may first convert the reply to another class, so that the decorators of its own classes do not apply */
  constructor(
    private readonly hasDecorators: boolean,
    private readonly exclusions?: Exclusions,
  ) {}

  /** @param isInspected whether a decorator of the reply's own classes or a schema may receive the value */
  of(value: unknown, isInspected: boolean): unknown {
    if (!isObject(value) || staysAsItIs(value) || originalOf(value) !== value) return value;
    const views = this.views[isInspected ? 1 : 0];
    if (!views.has(value)) {
      // The first entry ends the cycle of an array that contains itself.
      views.set(value, value);
      views.set(value, this.create(value, isInspected));
    }
    return views.get(value);
  }

  private create(object: Fields, isInspected: boolean): unknown {
    if (needsPlainForm(object)) return plainErrorOf(object);
    if (!this.needsView(object)) return object;
    const form = this.formOf(object);
    if (form === object) return this.ofFields(object, isInspected);
    if (Array.isArray(form)) return this.ofCollection(object, form, isInspected);
    if (!isObject(form) || staysAsItIs(form)) return isInspected ? this.ofScalar(object, form) : this.ofOpaque(object, form);
    if (types.isMap(form) || needsPlainForm(form) || isTransformedByToJson(object)) return this.of(form, false);
    return this.ofForm(object, form);
  }

  private formOf(object: Fields): unknown {
    const form = jsonFormOf(object);
    if (form === object || this.exclusions === undefined) return form;
    return this.exclusions.removeFrom(form, object, () => isTransformedByToJson(object));
  }

  private ofFields(object: Fields, isInspected: boolean): unknown {
    const view = (member: unknown) => this.of(member, isInspected);
    if (Array.isArray(object)) return Array.from(object, view);
    if (types.isSet(object)) return new Set(Array.from(object, view));
    if (types.isMap(object)) return new Map(Array.from(object, ([key, member]) => [key, view(member)]));
    if (isPromise(object)) {
      const then = (resolve: (value: unknown) => void, reject: () => void) => object.then((value) => resolve(view(value)), reject);
      return proxyOf(object, [], (key) => (key === 'then' ? then : this.member(object, key, true)));
    }
    const areInspected = isInspected || (this.hasDecorators && !isLiteral(object));
    return proxyOf(object, Object.keys(object), (key) => this.member(object, key, areInspected));
  }

  /** A field that `toJSON` omits is undefined, because `@Expose` would read it even if it is not listed. A `@Transform` sees the real field. */
  private ofForm(object: Fields, form: Fields): unknown {
    if (hasBuiltInContent(object)) return this.of(form, false);
    const keys = Object.keys(form).filter((key) => typeof form[key] !== 'function');
    return proxyOf(object, keys, (key) => {
      const isField = Object.prototype.propertyIsEnumerable.call(object, key) && typeof object[key] !== 'function';
      if (isField && form[key] !== object[key] && isReadByTransform()) return this.member(object, key, this.hasDecorators);
      if (!keys.includes(key as string)) return isField ? undefined : this.member(object, key, this.hasDecorators);
      if (isField && form[key] === object[key]) return this.of(form[key], this.hasDecorators);
      return isContainer(form[key]) ? this.ofConverted(object[key], form[key]) : this.of(form[key], false);
    });
  }

  /** The `toJSON` of an entity may convert its relations to plain data as well. They get their classes back, so that `@Exclude` applies. */
  private ofConverted(source: unknown, form: unknown): unknown {
    if (!isObject(source) || !isContainer(form) || source === form || isTransformedByToJson(source)) return this.of(form, false);
    if (!this.converted.has(form))
      this.converted.set(form, Array.isArray(form) ? this.ofConvertedItems(source, form) : this.ofForm(source, form));
    return this.converted.get(form);
  }

  private ofConvertedItems(source: Fields, form: readonly unknown[]): unknown[] {
    const sources = Symbol.iterator in source ? [...(source as unknown as Iterable<unknown>)] : [];
    const [first] = sources;
    if (sources.length === form.length || !isObject(first)) return form.map((item, at) => this.ofConverted(sources[at], item));
    // The list was filtered, so only the class of its items is known.
    const withClass = (item: Fields) => Object.setPrototypeOf({ ...item }, Reflect.getPrototypeOf(first)) as Fields;
    return form.map((item) => this.ofConverted(isContainer(item) ? withClass(item) : undefined, item));
  }

  private ofCollection(object: Fields, form: readonly unknown[], isInspected: boolean): unknown[] {
    const items = Symbol.iterator in object ? this.ofConvertedItems(object, form) : Array.from(form, (item) => this.of(item, isInspected));
    return new Proxy(items, { get: (_, key): unknown => (key in items ? Reflect.get(items, key) : this.member(object, key, true)) });
  }

  /** Only through a promise does class-transformer let an object become a string or a number, whatever its strategy is. */
  private ofScalar(object: Fields, form: unknown): object {
    const then = (resolve: (value: unknown) => void) => resolve(form);
    return proxyOf(object, [], (key) => (key === 'then' ? then : this.member(object, key, true)));
  }

  /**
   * A conversion to another class would pass that promise to `@Transform`, but leaves a function as it is. This one has the class and the methods of
   * the object, and returns its JSON form.
   */
  private ofOpaque(object: Fields, form: unknown): object {
    const target = () => form;
    for (const key of Reflect.ownKeys(target)) Reflect.deleteProperty(target, key);
    return proxyOf(object, [], (key) => this.member(object, key, false), target);
  }

  /** Getters and methods run on the original, which has the private fields. */
  private member(object: Fields, key: PropertyKey, isInspected: boolean): unknown {
    const member = object[key];
    if (typeof member !== 'function') return this.of(member, isInspected);
    return (...args: unknown[]) => this.of(Reflect.apply(member, object, args.map(originalOf)), false);
  }
}

/** Bounds the recursion, because a serializer may pass on entities that refer to each other. */
const DEPTH_MAX = 100;

/** Whether a serializer may have built the value. */
const isContainer = (value: unknown): value is Fields =>
  isObject(value) && originalOf(value) === value && (Array.isArray(value) || isLiteral(value));

/** Whether the result of a serializer still contains a view, or a promise that it has made of one. */
export function hasViews(root: unknown): boolean {
  const reached = new Set([root]);
  for (const value of reached) {
    if (originalOf(value) !== value || types.isPromise(value)) return true;
    if (isContainer(value)) for (const member of Object.values(value).filter((one) => Object(one) === one)) reached.add(member);
  }
  return false;
}

/** Replaces those views with their objects, and those promises with their values. */
export async function withoutViews(value: unknown, depth = 0): Promise<unknown> {
  if (types.isPromise(value)) return withoutViews(await value, depth + 1);
  if (isOpaque(value)) return value();
  if (!isContainer(value) || depth > DEPTH_MAX) return originalOf(value);
  const entries = Object.entries(value);
  const members = await Promise.all(entries.map(([, member]) => (hasViews(member) ? withoutViews(member, depth + 1) : member)));
  return Array.isArray(value) ? members : Object.fromEntries(entries.map(([key], at) => [key, members[at]]));
}
