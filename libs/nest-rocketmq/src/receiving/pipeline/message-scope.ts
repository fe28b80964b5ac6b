import { ContextIdFactory, type ContextId, type DiscoveryService, type ModuleRef } from '@nestjs/core';
import { REQUEST_CONTEXT_ID } from '@nestjs/core/router/request/request-constants.js';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';

/** Nest's record of a provider, controller or enhancer. */
export type Wrapper = ReturnType<DiscoveryService['getProviders']>[number];

/** False for request-scoped and transient classes. Of a transient provider Nest holds only an object whose constructor never ran. */
export const isSingleton = (wrapper: Wrapper): boolean => wrapper.isDependencyTreeStatic() && !wrapper.isTransient;

/** The injectable `REQUEST` of a message, as Nest's own transports provide it. */
function requestOf(data: unknown, context: RocketMQContext) {
  const pattern = context.getPattern();
  return { pattern, data, context, getPattern: () => pattern, getData: () => data, getContext: () => context };
}

function dependOnDurable(roots: readonly Wrapper[]): boolean {
  const reached = new Set<Wrapper | undefined>(roots);
  for (const wrapper of reached) {
    if (wrapper === undefined) continue;
    if (wrapper.durable === true) return true;
    // Contrary to Nest's types, each of these lists may be undefined.
    const injected = wrapper.getPropertiesMetadata() as readonly { readonly wrapper: Wrapper }[] | undefined;
    const properties = injected?.map((property) => property.wrapper);
    for (const next of [wrapper.getCtorMetadata(), wrapper.getEnhancersMetadata(), properties].flat()) reached.add(next);
  }
  return false;
}

/** Opens the request scope of each message for one listener, as Nest's ListenersController does for a controller. */
export class MessageScopes {
  private readonly isAllDurable: boolean;
  private readonly needsStrategy: boolean;

  /** @param roots the provider of the listener and its scoped global enhancers */
  constructor(
    private readonly moduleRef: ModuleRef,
    roots: readonly Wrapper[],
  ) {
    this.needsStrategy = dependOnDurable(roots);
    this.isAllDurable = roots.every((root) => root.isDependencyTreeStatic() || root.isDependencyTreeDurable());
  }

  open(payload: unknown, context: RocketMQContext): ContextId {
    const request = requestOf(payload, context);
    const contextId = this.contextIdOf(request);
    // With this, `ContextIdFactory.getByRequest` in the application finds the same scope.
    Object.defineProperty(request, REQUEST_CONTEXT_ID, { value: contextId });
    // Durable instances outlive the message, so they get the payload of the strategy instead.
    const injected = this.isAllDurable ? (contextId.payload ?? request) : Object.assign(request, contextId.payload);
    this.moduleRef.registerRequestByContextId(injected, contextId);
    return contextId;
  }

  private contextIdOf(request: ReturnType<typeof requestOf>): ContextId {
    try {
      return ContextIdFactory.getByRequest(request);
    } catch (error) {
      // A process has one ContextIdStrategy, and many read HTTP headers. That must not fail listeners without durable providers.
      if (this.needsStrategy) throw error;
      return ContextIdFactory.create();
    }
  }
}
