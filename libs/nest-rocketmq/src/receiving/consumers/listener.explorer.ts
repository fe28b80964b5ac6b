import { isProxy } from 'node:util/types';
import { Logger } from '@nestjs/common';
import { MetadataScanner, type DiscoveryService } from '@nestjs/core';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { directCall, isEnhanced } from '../pipeline/direct-call.js';
import { followingDoubles } from '../pipeline/late-doubles.js';
import { Endpoint, type EndpointParts } from '../delivery/endpoint.js';
import { globalKindsOf } from '../pipeline/global-enhancers.js';
import { isSingleton, type Wrapper } from '../pipeline/message-scope.js';
import { methodOf } from '../pipeline/method-recorder.js';
import type { ProviderHandlers } from '../pipeline/provider-handler.js';
import { ListenerConfigurationError } from '../../common/errors.js';
import { idempotentCallOf } from '../idempotency/idempotent-call.js';
import type { ListenerEndpoint } from '../../listener/listener-endpoint.js';
import type { DeclaredListener } from '../../listener/listener-options.js';
import { refuseGenerator } from '../../listener/listener-warnings.js';
import { isTestDouble, type ListenerMetadata } from '../../listener/listener.metadata.js';
import { listenerMethods } from '../../listener/missing-module.js';
import { belongsToConnection, resolveDeclared, type SettingSources } from '../../listener/resolve-listener.js';
import { startMistakes, startWarnings, type ClassMethod } from './start-checks.js';
import { isSameObject } from '../../common/proxies.js';

type Method = (...args: unknown[]) => unknown;
type Around = EndpointParts['around'];

interface ExplorerParts {
  readonly discovery: DiscoveryService;
  readonly metadata: ListenerMetadata;
  readonly handlers: ProviderHandlers;
  readonly sources: SettingSources;
}

interface FoundListener {
  readonly method: Method;
  readonly methodName: string;
  readonly declared: DeclaredListener;
}

/** Finds the methods with a listener decorator. Does not start consumers. */
export class ListenerExplorer {
  private readonly logger = new Logger(ListenerExplorer.name);
  private readonly scanner = new MetadataScanner();

  constructor(private readonly parts: ExplorerParts) {}

  /**
   * The listeners of this connection on providers.
   * @param around wraps each call of a listener
   * @throws ListenerConfigurationError
   */
  providerListeners(connection: RocketMQConnection, around?: Around): ListenerEndpoint[] {
    this.checkControllers(connection.name);
    return withoutAliases(this.parts.discovery.getProviders()).flatMap((wrapper) =>
      this.listenersOf(wrapper, connection.name).flatMap((listener) => this.endpointOf(wrapper, listener, connection, around)),
    );
  }

  /** The names of the listeners of a connection on controllers. RocketMQServer runs them. */
  controllerListeners(connection: string): string[] {
    return this.parts.discovery
      .getControllers()
      .flatMap((wrapper) =>
        this.listenersOf(wrapper, connection).flatMap(({ methodName, method }) =>
          isTestDouble(method) ? [] : [`${wrapper.name}.${methodName}`],
        ),
      );
  }

  /** The names of the listeners of a connection, on providers and controllers. */
  declaredListeners(connection: string): string[] {
    const { discovery } = this.parts;
    return [...withoutAliases(discovery.getProviders()), ...discovery.getControllers()].flatMap((wrapper) =>
      this.listenersOf(wrapper, connection).map(({ methodName }) => `${prototypeOf(wrapper)?.constructor.name}.${methodName}`),
    );
  }

  /** The options of the listeners of a connection, on providers and controllers. */
  declarations(connection: string): DeclaredListener[] {
    const { discovery } = this.parts;
    const wrappers = [...withoutAliases(discovery.getProviders()), ...discovery.getControllers()];
    return wrappers.flatMap((wrapper) => this.listenersOf(wrapper, connection).map(({ declared }) => declared));
  }

  /** The number of providers and controllers. It grows when a module is loaded lazily. */
  get classCount(): number {
    return this.parts.discovery.getProviders().length + this.parts.discovery.getControllers().length;
  }

  /** The mistakes in the declarations of listeners, of all connections, that prevent the start. @param connections the names of these */
  mistakes(connections: readonly string[]): readonly string[] {
    const ofFactories = factoryProblems(this.parts.discovery.getProviders()).filter(({ neverRuns }) => neverRuns);
    return [...startMistakes(this.classMethods([]), connections), ...ofFactories.map(({ text }) => text)];
  }

  /** The doubtful declarations that remain when there is no such mistake. */
  warnings(connections: readonly string[], patternHandlers: readonly string[]): readonly string[] {
    const { discovery, handlers } = this.parts;
    const ofMethods = startWarnings(this.classMethods(patternHandlers), handlers.hasGlobalPipes, connections);
    return [...ofMethods, ...factoryProblems(discovery.getProviders()).map(({ text }) => text)];
  }

  private classMethods(patternHandlers: readonly string[]): readonly ClassMethod[] {
    const { discovery, metadata } = this.parts;
    const methodsOf = (wrapper: Wrapper, isOnController: boolean): readonly ClassMethod[] => {
      const prototype = prototypeOf(wrapper) as Record<string, Method> | undefined;
      if (prototype === undefined) return [];
      return this.scanner.getAllMethodNames(prototype).map((methodName) => {
        const method = prototype[methodName] as Method;
        const name = `${prototype.constructor.name}.${methodName}`;
        const isPatternHandler = patternHandlers.includes(name);
        return { name, prototype, methodName, method, isOnController, isPatternHandler, declared: metadata.of(prototype, methodName) };
      });
    };
    const onProviders = withoutAliases(discovery.getProviders()).flatMap((wrapper) => methodsOf(wrapper, false));
    const onControllers = discovery.getControllers().flatMap((wrapper) => methodsOf(wrapper, true));
    return [...onProviders, ...onControllers];
  }

  private endpointOf(wrapper: Wrapper, listener: FoundListener, connection: RocketMQConnection, around: Around): readonly Endpoint[] {
    const { sources } = this.parts;
    const { methodName, method, declared } = listener;
    // The name of the provided class: the method may be inherited from another one.
    const name = `${wrapper.isNotMetatype ? prototypeOf(wrapper)?.constructor.name : wrapper.name}.${methodName}`;
    const settings = resolveDeclared({ ...declared, name }, sources);
    if (settings === undefined) return [];
    refuseGenerator(name, method);
    // Nest collected the enhancer classes from the methods that it found before the test replaced them.
    if (isTestDouble(method) && declared.method !== undefined && isEnhanced(declared.method))
      this.logger.warn(`${name} is a test double, so the method's guards, interceptors, pipes and filters will not run`);
    const idempotent = idempotentCallOf(declared.place, settings, sources.source);
    const direct = this.directHandler(wrapper, listener);
    const create = () => this.directHandler(wrapper, listener) ?? this.pipelineHandler(wrapper, listener);
    const following = (make: typeof create) =>
      isSingleton(wrapper) ? followingDoubles(wrapper.instance as object, methodName, make) : make();
    const serializing = () => this.parts.handlers.createSerializing(wrapper, { method, methodName }, globalKindsOf(declared));
    const [handler, requestHandler] = [following(create), serializing() && following(() => serializing() ?? create())];
    const parts = { settings, connection, handler, requestHandler, idempotent, around };
    return [new Endpoint({ ...parts, replies: declared.replies, isDirect: direct !== undefined })];
  }

  // A transport gets the handlers of controllers without their classes, so these checks are made here.
  private checkControllers(connection: string): void {
    for (const wrapper of this.parts.discovery.getControllers()) {
      const listeners = this.listenersOf(wrapper, connection);
      const doubles = this.parts.sources.configured.areRequired ? listeners.filter(({ method }) => isTestDouble(method)) : [];
      for (const { methodName } of doubles)
        this.logger.warn(`${wrapper.name}.${methodName} is a test double, so RocketMQServer will not call it`);
      const [listener] = listeners;
      if (listener === undefined || isSingleton(wrapper) || !wrapper.isDependencyTreeStatic()) continue;
      throw new ListenerConfigurationError(
        `${wrapper.name}.${listener.methodName} is a listener on a transient controller, which Nest never instantiates: ` +
          'make the controller a singleton or request-scoped',
      );
    }
  }

  /** Calls the method without Nest's pipeline. Undefined when the pipeline has enhancers to run or an instance to create. */
  private directHandler(wrapper: Wrapper, { method, methodName, declared }: FoundListener) {
    if (globalKindsOf(declared).length > 0 || !isSingleton(wrapper)) return undefined;
    const instance = wrapper.instance as object;
    return directCall(instance, methodOf(instance, methodName, method), methodName);
  }

  private pipelineHandler(wrapper: Wrapper, { method, methodName, declared }: FoundListener) {
    // Nest collects enhancers only from classes that it instantiates, so the guards of this one would not run.
    if (wrapper.isNotMetatype)
      throw new ListenerConfigurationError(
        `${String(wrapper.name)} is provided with useFactory or useValue, so Nest cannot run the guards, interceptors, pipes and filters of its ` +
          `listener ${methodName}: register the class itself as the provider`,
      );
    const { handlers } = this.parts;
    return handlers.create(wrapper, { method, methodName }, globalKindsOf(declared));
  }

  private listenersOf(wrapper: Wrapper, connection: string): FoundListener[] {
    const prototype = prototypeOf(wrapper) as Record<string, Method> | undefined;
    if (prototype === undefined) return [];
    return this.scanner.getAllMethodNames(prototype).flatMap((methodName) => {
      const method = prototype[methodName];
      const declared = this.parts.metadata.of(prototype, methodName);
      return method && declared && belongsToConnection(declared, connection, this.parts.sources) ? [{ methodName, method, declared }] : [];
    });
  }
}

/** The prototype of what a factory or value provider holds; undefined for plain objects and primitives. */
function instancePrototype({ instance }: Wrapper): object | undefined {
  const provided: unknown = instance;
  if (typeof provided !== 'object' || provided === null) return undefined;
  const prototype = Object.getPrototypeOf(provided) as object | null;
  return prototype === null || prototype === Object.prototype ? undefined : prototype;
}

/** The prototype with the methods of a provider; undefined for a provider without a class. */
function prototypeOf(wrapper: Wrapper): object | undefined {
  return wrapper.isNotMetatype
    ? instancePrototype(wrapper)
    : ((wrapper.metatype as { readonly prototype?: object }).prototype ?? undefined);
}

/** Without factories and values that return the instance of another provider, directly or wrapped: its listeners are found on that provider. */
function withoutAliases(wrappers: readonly Wrapper[]): readonly Wrapper[] {
  const provided = new Set(wrappers.flatMap((wrapper) => (wrapper.isNotMetatype ? [] : prototypeOf(wrapper))));
  const seen = new Map<object | undefined, unknown[]>();
  return wrappers.filter((wrapper) => {
    if (!wrapper.isNotMetatype) return true;
    const prototype = prototypeOf(wrapper);
    // Each provider may hold its own proxy of the instance. Only objects with listeners are examined that closely.
    const isSame = listenerMethods(prototype?.constructor).length === 0 ? Object.is : isSameObject;
    const others = seen.get(prototype) ?? [];
    seen.set(prototype, [...others, wrapper.instance]);
    return !provided.has(prototype) && !others.some((other) => isSame(other, wrapper.instance));
  });
}

/** Names the listeners of factories and values that get no messages. A scoped factory has no instance yet, so only its token can show its class. */
function factoryProblems(wrappers: readonly Wrapper[]): { readonly text: string; readonly neverRuns: boolean }[] {
  return wrappers.flatMap((wrapper) => {
    if (!wrapper.isNotMetatype || wrapper.isAlias) return [];
    const isScoped = !isSingleton(wrapper) && prototypeOf(wrapper) === undefined;
    const type = isScoped ? wrapper.token : prototypeOf(wrapper)?.constructor;
    const names = listenerMethods(type).map(({ name }) => name);
    if (names.length === 0) return [];
    const classes = wrappers.filter(({ metatype }) => metatype === type);
    if (classes.some(({ instance, token }) => isSameObject(instance, wrapper.instance) || wrapper.inject?.includes(token) === true))
      return [];
    const subject = `${names.join(', ')} will not consume messages in the provider ${String(wrapper.name)}`;
    if (!isScoped && (classes.length === 0 || isProxy(wrapper.instance))) return [];
    const reason = isScoped
      ? 'its factory is request-scoped or transient: register the class itself as the provider'
      : 'the class is also a provider, whose instance gets them all: move the listener to a class that is provided once';
    const isElsewhere = wrappers.some((other) => prototypeOf(other)?.constructor === type);
    return { text: `${subject}, because ${reason}`, neverRuns: !isElsewhere };
  });
}
