import { SetMetadata } from '@nestjs/common';
import { MetadataScanner, type DiscoveryService } from '@nestjs/core';
import type { Wrapper } from '../pipeline/message-scope.js';
import { MethodRecorder, recordMethod } from '../pipeline/method-recorder.js';
import type { DeclaredListener, MethodRef, RocketMQListenerOptions } from '../../listener/listener-options.js';
import { LISTENER_EXTRAS, PATTERN_EXTRAS, PATTERNS } from '../../listener/listener.metadata.js';
import { mapPattern, type MappedPattern } from '../../sending/pattern.js';

// Handlers with `@EventPattern` and `@MessagePattern` of @nestjs/microservices instead of a decorator of this package.

/** The listener options that `@EventPattern` and `@MessagePattern` accept in their extras. */
export interface RocketMQPatternExtras extends Omit<RocketMQListenerOptions, 'topic' | 'selector' | 'listener' | 'globalEnhancers'> {
  /** Whether messages of a queue are handled one after the other, as with `@OrderlyListener`. Default false. */
  readonly orderly?: boolean;
}

/** Undefined for a value that is not a pattern. Such a handler may be meant for another transport, so the server reports it when it gets the handler. */
function mappedOrNone(pattern: unknown): MappedPattern | undefined {
  try {
    return mapPattern(pattern);
  } catch {
    return undefined;
  }
}

/**
 * The listener that a pattern and its extras describe.
 * @returns undefined when the pattern is not valid, or when neither the extras nor the connection name a group
 */
export function patternListener(
  pattern: unknown,
  extras: RocketMQPatternExtras,
  defaultGroup: string | undefined,
): DeclaredListener | undefined {
  const mapped = mappedOrNone(pattern);
  const group = extras.group ?? defaultGroup;
  if (mapped === undefined || group === undefined) return undefined;
  const { kind, topic, tag, text, typed } = mapped;
  const address = tag === undefined ? topic : `${topic}:${tag}`;
  return {
    ...extras,
    ...(typed && { topicType: typed.type }),
    name: kind === 'annotated' || text === '' ? address : text,
    topic,
    group,
    ...(tag === undefined ? {} : { selector: { tag } }),
  };
}

// The metadata keys of `@EventPattern` and `@MessagePattern`. The root of @nestjs/microservices does not export them.
const TRANSPORT = 'microservices:transport';
const HANDLER_TYPE = 'microservices:handler_type';
/** PatternHandler.MESSAGE. */
const MESSAGE_HANDLER = 1;

export interface NestHandler {
  /** `Class.method`. */
  readonly name: string;
  readonly prototype: object;
  readonly methodName: string;
  readonly method: object;
  readonly patterns: readonly unknown[];
  /** When undefined, every transport of the application calls the handler. */
  readonly transport: unknown;
  readonly extras: RocketMQPatternExtras;
}

/** All controller methods with one of Nest's decorators. */
export const nestHandlers = (discovery: Pick<DiscoveryService, 'getControllers'>): readonly NestHandler[] =>
  handlersOf(discovery.getControllers()).filter(hasNestDecorator);

const hasNestDecorator = ({ extras }: NestHandler): boolean => !(LISTENER_EXTRAS in extras);

/** The methods with one of Nest's decorators that only providers have. A class may be both a provider and a controller, or the base of one. */
export function handlersOnProviders(discovery: DiscoveryService): readonly NestHandler[] {
  const served = new Set(nestHandlers(discovery).map(({ extras }) => extras));
  const classes = discovery.getProviders().filter(({ isNotMetatype }) => !isNotMetatype);
  return handlersOf(classes).filter((handler) => hasNestDecorator(handler) && !served.has(handler.extras));
}

/** The listeners that controllers declare with the decorators of this package. */
export const controllerDeclarations = (discovery: DiscoveryService): DeclaredListener[] =>
  handlersOf(discovery.getControllers()).flatMap(
    ({ extras }) => (Reflect.get(extras, LISTENER_EXTRAS) as DeclaredListener | undefined) ?? [],
  );

function handlersOf(wrappers: readonly Wrapper[]): readonly NestHandler[] {
  const scanner = new MetadataScanner();
  return wrappers.flatMap(({ metatype }) => {
    const prototype = typeof metatype === 'function' ? (metatype.prototype as Record<string, object> | undefined) : undefined;
    if (prototype === undefined) return [];
    return scanner.getAllMethodNames(prototype).flatMap((methodName) => {
      const method = prototype[methodName] as object;
      const patterns = Reflect.getMetadata(PATTERNS, method) as readonly unknown[] | undefined;
      const extras = (Reflect.getMetadata(PATTERN_EXTRAS, method) ?? {}) as RocketMQPatternExtras;
      if (patterns === undefined) return [];
      const transport: unknown = Reflect.getMetadata(TRANSPORT, method);
      return [{ name: `${metatype?.name}.${methodName}`, prototype, methodName, method, patterns, transport, extras }];
    });
  });
}

/** The listeners that the handlers with Nest's decorators are for a server with this transport id. */
export function patternListeners(discovery: DiscoveryService, defaultGroup: string | undefined, transportId: unknown): DeclaredListener[] {
  return nestHandlers(discovery).flatMap(({ patterns, transport = transportId, extras, method }) => {
    if (transport !== transportId) return [];
    const replies = Reflect.getMetadata(HANDLER_TYPE, method) === MESSAGE_HANDLER;
    return patterns
      .flatMap((pattern) => patternListener(pattern, extras, defaultGroup) ?? [])
      .map((declared) => ({ ...declared, replies }));
  });
}

const WRAPPED = 'nest-rocketmq:wrapped';

/**
 * Makes retry policies see the original errors of the handlers that a server runs. Nest builds its pipeline around a method when a microservice registers
 * its handlers, so call this before. Each method is wrapped once, even when several applications of the process use its class.
 */
export function wrapNestHandlers(discovery: DiscoveryService, defaultGroup: string | undefined, transportId: unknown): void {
  for (const handler of nestHandlers(discovery)) {
    const { patterns, transport, extras } = handler;
    const isForServer = transport === undefined || transport === transportId;
    if (isForServer && patterns.some((pattern) => patternListener(pattern, extras, defaultGroup) !== undefined)) wrapMethod(handler);
  }
}

function wrapMethod({ prototype, methodName, method }: NestHandler): void {
  const [owner, descriptor] = declarationOf(prototype, methodName);
  if (descriptor === undefined || Reflect.hasMetadata(WRAPPED, method)) return;
  recordMethod(owner, methodName, descriptor, new MethodRecorder());
  SetMetadata(WRAPPED, true)(owner, methodName, descriptor);
  Object.defineProperty(owner, methodName, descriptor);
}

/** Where the other decorators of a handler have stored their metadata. */
export const placeOf = ({ prototype, methodName }: NestHandler): MethodRef => ({
  prototype: declarationOf(prototype, methodName)[0],
  methodName,
});

type MethodDescriptor = TypedPropertyDescriptor<(...args: unknown[]) => unknown>;

/** The prototype that declares the method, which the class may inherit, and its descriptor. */
function declarationOf(prototype: object, name: string): [owner: object, descriptor: MethodDescriptor | undefined] {
  for (let owner: object | null = prototype; owner !== null; owner = Object.getPrototypeOf(owner) as object | null) {
    const descriptor = Object.getOwnPropertyDescriptor(owner, name);
    if (descriptor !== undefined) return [owner, typeof descriptor.value === 'function' ? descriptor : undefined];
  }
  return [prototype, undefined];
}
