// The hooks of @nestjs/observe 0.3 assume that no two open calls share a trace id, and that an instrumented provider runs in each call. Neither holds
// for messages: every group gets the id of the request that has sent the message, and a call may end before its method. Observe has solved both
// for its own queue jobs, and this file gives a listener's call the same treatment, in the registry of Observe's RPC agent.
import type { AsyncLocalStorage } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import { isProxy } from 'node:util/types';
import type { RocketMQContext } from './rocketmq.context.js';

/** Observe's `TRACE_REGISTRY_KEY`. Spans go to the trace with this key, while reports, logs and further sends keep the trace id. */
const REGISTRY_KEY = '#registryKey';

/** The class and the method of the span that stands for a call in which no instrumented provider has run or failed. */
const [SPAN_CLASS, SPAN_METHOD] = ['RocketMQ', 'deliver'];

interface Snapshot {
  /** The root spans. */
  readonly traces: readonly { readonly error?: unknown }[];
}

interface Registry {
  traceSnapshots: Map<unknown, Snapshot>;
  internalStartTraceStep(key: string, className: string, method: string): string | undefined;
  internalEndTraceStep(...step: [key: string, label: string, className: string, method: string, id: unknown, error: unknown]): void;
  abandonTrace(key: string): void;
}

interface Agent {
  readonly asyncLocalStorage: AsyncLocalStorage<Map<string, unknown>>;
  readonly operationTraceRegistry: Registry;
  readonly options: {
    readonly traceIdKey: string;
    readonly rpc?: { getUserId?(transportId: symbol, context: RocketMQContext): unknown };
  };
}

const REGISTRY_MEMBERS = ['traceSnapshots', 'internalStartTraceStep', 'internalEndTraceStep', 'abandonTrace'] as const;

function isAgent(instance: unknown): instance is Agent {
  const { asyncLocalStorage, operationTraceRegistry: registry, options } = Object(instance) as Partial<Agent>;
  const hasRegistry = registry !== undefined && REGISTRY_MEMBERS.every((name) => name in registry);
  return hasRegistry && asyncLocalStorage !== undefined && options?.traceIdKey !== undefined;
}

/** The open traces of an application that uses @nestjs/observe. */
export class ObserveTraces {
  private constructor(private readonly agent: Agent) {}

  /** @returns undefined without Observe, or with a release whose agent has other parts. Its hooks are then called like any others. */
  static among(providers: readonly { readonly name: unknown; readonly instance: unknown }[]): ObserveTraces | undefined {
    const agent = providers.find(({ name }) => name === 'RpcObserveAgentService')?.instance;
    return isAgent(agent) ? new ObserveTraces(agent) : undefined;
  }

  /**
   * Calls the start hook, and moves the trace that it opens to a key of its own. The hook would overwrite an open trace with the same id, so it sees
   * an empty registry until it calls back, which it does synchronously.
   * @param run gets the key, or undefined if the hook is not Observe's
   */
  open(start: (done: () => Promise<void>) => void, run: (key: string | undefined) => Promise<void>): void {
    const registry = this.agent.operationTraceRegistry;
    const [all, opened] = [registry.traceSnapshots, new Map<unknown, Snapshot>()];
    registry.traceSnapshots = opened;
    try {
      start(() => {
        registry.traceSnapshots = all;
        return run(this.adoptCurrentTrace(opened));
      });
    } finally {
      registry.traceSnapshots = all;
    }
  }

  /**
   * Calls `rpc.getUserId` where its error can be caught. Observe calls it in a timer, in which an error would end the process.
   * @throws that error, after discarding the trace
   */
  checkUserId(key: string, transportId: symbol, context: RocketMQContext): void {
    const { operationTraceRegistry: registry, options } = this.agent;
    try {
      if (registry.traceSnapshots.has(key)) options.rpc?.getUserId?.(transportId, context);
    } catch (error) {
      registry.abandonTrace(key);
      throw error;
    }
  }

  /** Adds what the spans of the providers do not show, and calls the end hook. */
  close(key: string, error: Error | undefined, end: () => void): void {
    const { asyncLocalStorage: storage, operationTraceRegistry: registry, options } = this.agent;
    // Without Nest's option `instrument`, as in most tests, no provider is a proxy, and the application reports no requests either.
    if (registry.traceSnapshots.get(key)?.traces.length === 0 && !isProxy(this.agent)) registry.abandonTrace(key);
    // `rpc.ignore` and the sampler leave no trace either. The end hook does nothing without an id.
    const spans = registry.traceSnapshots.get(key)?.traces;
    if (spans === undefined) return storage.run(new Map(), end);
    // Observe takes a trace without spans for a mistake in the setup, and reports only the error of a root span.
    if (spans.length === 0 || (error !== undefined && spans.every((span) => span.error === undefined))) {
      const id = registry.internalStartTraceStep(key, SPAN_CLASS, SPAN_METHOD);
      registry.internalEndTraceStep(key, `${SPAN_CLASS}#${SPAN_METHOD}`, SPAN_CLASS, SPAN_METHOD, id, error);
    }
    // The end hook looks the trace up by its id alone.
    storage.run(new Map(storage.getStore()).set(options.traceIdKey, key), end);
  }

  private adoptCurrentTrace(opened: ReadonlyMap<unknown, Snapshot>): string | undefined {
    const { asyncLocalStorage, operationTraceRegistry: registry, options } = this.agent;
    const store = asyncLocalStorage.getStore();
    if (store === undefined) return undefined;
    const [id, key] = [store.get(options.traceIdKey), randomUUID()];
    const snapshot = opened.get(id);
    // A generator that was written for HTTP requests may find no id, and Observe records nothing without one.
    if (snapshot !== undefined && Boolean(id)) registry.traceSnapshots.set(key, snapshot);
    store.set(REGISTRY_KEY, key);
    return key;
  }
}
