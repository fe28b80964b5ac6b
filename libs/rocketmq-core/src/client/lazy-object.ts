interface Lazy {
  /** All fields, as a plain object. */
  toJSON(): object;
}

/** Replaces the internals of `target` by its fields. Its getters with a symbol as key, and `toJSON`, stay as hidden properties. */
function makePlain(target: Lazy): Lazy {
  const prototype = Reflect.getPrototypeOf(target);
  if (prototype === Object.prototype || prototype === null) return target;
  const fields = target.toJSON();
  for (const key of Object.getOwnPropertySymbols(prototype)) {
    const value: unknown = Reflect.get(target, key);
    if (typeof value !== 'function') Reflect.defineProperty(target, key, { value });
  }
  for (const key of Object.keys(target)) Reflect.deleteProperty(target, key);
  Reflect.setPrototypeOf(target, Object.prototype);
  Reflect.defineProperty(target, 'toJSON', { value: () => ({ ...target }) });
  return Object.assign(target, fields);
}

const handler: ProxyHandler<Lazy> = {
  // Getters get the target as `this`, so that their own reads bypass the proxy.
  get: (target, key): unknown => (target as unknown as Record<PropertyKey, unknown>)[key],
  ownKeys: (target) => Reflect.ownKeys(makePlain(target)),
  getOwnPropertyDescriptor: (target, key) => Reflect.getOwnPropertyDescriptor(makePlain(target), key),
  getPrototypeOf: (target) => Reflect.getPrototypeOf(makePlain(target)),
  defineProperty: (target, key, descriptor) => Reflect.defineProperty(makePlain(target), key, descriptor),
  preventExtensions: (target) => Reflect.preventExtensions(makePlain(target)),
};

/**
 * Lets an instance whose fields are getters pass for a plain object. A read computes one field; a spread, `Object.keys` and the like compute all.
 * Defining the getters on each instance would do the same, but costs several times as much as the reads through a proxy.
 */
export const lazyObject = <T extends Lazy>(target: T): T => new Proxy<T>(target, handler);
