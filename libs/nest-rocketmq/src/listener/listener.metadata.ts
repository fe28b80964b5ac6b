import { SetMetadata } from '@nestjs/common';
import type { Reflector } from '@nestjs/core';
import { ListenerConfigurationError } from '../common/errors.js';
import type { DeclaredListener } from './listener-options.js';

// Metadata keys of Nest are strings, so a prefix keeps ours distinct.
const LISTENER_METADATA = 'nest-rocketmq:listener';

/** The key in the `extras` of a handler under which RocketMQServer finds the listener options. */
export const LISTENER_EXTRAS = 'rocketmq';

/**
 * Stores the options on the function, like all of Nest's handler metadata, and on its class under the method name. The second entry reveals that
 * another function has replaced the method.
 */
export const markListener =
  (declared: DeclaredListener): MethodDecorator =>
  (prototype, methodName, descriptor) => {
    SetMetadata(LISTENER_METADATA, declared)(prototype, methodName, descriptor);
    Reflect.defineMetadata(LISTENER_METADATA, declared, prototype, methodName);
  };

export const isListener = (method: object): boolean => Reflect.hasMetadata(LISTENER_METADATA, method);

const SERVED_METADATA = 'nest-rocketmq:served';

/** Notes that a server has received the listener. Nest gives a server its handlers before it runs the bootstrap hooks. */
export const markServed = (declared: DeclaredListener): void => Reflect.defineMetadata(SERVED_METADATA, true, declared);

export const isServed = (listener: object): boolean =>
  Reflect.hasMetadata(SERVED_METADATA, Reflect.getMetadata(LISTENER_METADATA, listener) as object);

/** The options that the class declaring this method has stored. A method that overrides a listener is not a listener by itself. */
function declaredAt(prototype: object, methodName: string): DeclaredListener | undefined {
  let owner = prototype;
  while (!Object.hasOwn(owner, methodName)) owner = Object.getPrototypeOf(owner) as object;
  return Reflect.getOwnMetadata(LISTENER_METADATA, owner, methodName) as DeclaredListener | undefined;
}

/** The only reader of these metadata keys. */
export class ListenerMetadata {
  constructor(private readonly reflector: Reflector) {}

  /** @throws ListenerConfigurationError when a function without metadata has replaced the listener, unless it is a test double */
  of(prototype: object, methodName: string): DeclaredListener | undefined {
    const method = (prototype as Record<string, () => unknown>)[methodName];
    if (method === undefined) return undefined;
    const declared = this.reflector.get<DeclaredListener | undefined>(LISTENER_METADATA, method);
    if (declared !== undefined) return declared;
    const replaced = declaredAt(prototype, methodName);
    if (replaced === undefined || isTestDouble(method)) return replaced;
    throw new ListenerConfigurationError(
      `${prototype.constructor.name}.${methodName} would never be called: another decorator has replaced the method without copying its metadata. ` +
        'Put the listener decorator, and any guard decorators, above that decorator',
    );
  }
}

interface Marks {
  readonly mock?: unknown;
  readonly isSinonProxy?: unknown;
}

/** Whether a test has replaced the method. The doubles of jest, vitest and node:test record their calls in `mock`. */
export function isTestDouble(method: object): boolean {
  const { mock, isSinonProxy } = method as Marks;
  return isSinonProxy === true || (typeof mock === 'object' && mock !== null);
}

/** The metadata key of the extras of `@EventPattern` and `@MessagePattern`. The root of @nestjs/microservices does not export it. */
export const PATTERN_EXTRAS = 'microservices:pattern_extras';

/** The key of their patterns. Each of these decorators stores a new array, and a listener decorator applies `@EventPattern` too. */
export const PATTERNS = 'microservices:pattern';
const FIRST_PATTERNS = 'nest-rocketmq:first-patterns';

/** Applies the `@EventPattern` of a listener, and remembers the first patterns that its method had. */
export function addPatterns(method: object, decorate: () => unknown): void {
  const earlier: unknown = Reflect.getMetadata(PATTERNS, method);
  decorate();
  Reflect.defineMetadata(FIRST_PATTERNS, earlier ?? Reflect.getMetadata(PATTERNS, method), method);
}

export function stackedDecorators(name: string, method: object): string | undefined {
  const first: unknown = Reflect.getMetadata(FIRST_PATTERNS, method);
  if (first === undefined || first === Reflect.getMetadata(PATTERNS, method)) return undefined;
  return `${name} has several listener or pattern decorators, which overwrite each other: give each decorator its own method`;
}

/** Marks the extras of an idempotent method, because a transport sees nothing else of it. Other transports ignore a symbol. */
export const IDEMPOTENT_EXTRA = Symbol.for('nest-rocketmq:idempotent');

/** Nest's decorators keep the extras that a method already has, so the order of the decorators does not matter. */
export function markExtrasIdempotent(method: unknown): void {
  if (typeof method !== 'function') return;
  const extras = Reflect.getMetadata(PATTERN_EXTRAS, method) as object | undefined;
  Reflect.defineMetadata(PATTERN_EXTRAS, { ...extras, [IDEMPOTENT_EXTRA]: true }, method);
}
