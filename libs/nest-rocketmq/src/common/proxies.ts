// With Nest's option `instrument`, which @nestjs/observe uses, every provider is a proxy, including those of this package. Inside a request, its
// methods get the proxy as `this`, and elsewhere the object itself. An alias of a provider is a second proxy around the first.
import { isProxy } from 'node:util/types';

function receiver(this: unknown): unknown {
  return this;
}

/**
 * Returns the object behind a proxy of @nestjs/observe, and any other value as it is. It works only outside a request. `valueOf` would not do, because
 * Observe does not wrap the functions of another realm, which under Jest include those that an EventEmitter inherits.
 */
export function unproxied<T extends object>(value: T): T {
  const probe = Symbol('probe');
  if (!isProxy(value) || !Reflect.defineProperty(value, probe, { value: receiver, configurable: true })) return value;
  const target = (value as { [probe]?: () => T })[probe]?.();
  Reflect.deleteProperty(value, probe);
  return target ?? value;
}

/** Makes these inherited methods run on the object itself, even if they are called through a proxy. Tracing libraries may still patch the prototype. */
export function bindMethods(target: object, names: readonly string[]): void {
  const inherited = (name: string) => Reflect.get(Reflect.getPrototypeOf(target) as object, name) as (...args: unknown[]) => unknown;
  for (const name of names) {
    const value = (...args: unknown[]) => inherited(name).apply(target, args);
    if (name in target && !Object.hasOwn(target, name)) Reflect.defineProperty(target, name, { value, configurable: true, writable: true });
  }
}

/** Whether a subclass or the object itself replaces a method. Reading the method would return a wrapper if the object is a proxy. */
export function isOverridden(value: object, prototype: object, name: string): boolean {
  const parent = Reflect.getPrototypeOf(value);
  return value !== prototype && (Object.hasOwn(value, name) || parent === null || isOverridden(parent, prototype, name));
}

/** Whether both values stand for the same object. A proxy does not reveal its target, but a property that is defined through it appears there. */
export function isSameObject(first: unknown, second: unknown): boolean {
  if (first === second) return true;
  if (!isProxy(first) && !isProxy(second)) return false;
  const [one, other, probe] = [Object(first) as object, Object(second) as object, Symbol('probe')];
  try {
    Reflect.defineProperty(one, probe, { configurable: true });
    const isShared = Object.hasOwn(other, probe);
    Reflect.deleteProperty(one, probe);
    return isShared;
  } catch {
    // The proxy providers of nestjs-cls throw outside a request.
    return false;
  }
}
