// Instrumentations of database drivers work without the option `tracing`, so this uses the registry that all copies of OpenTelemetry's API share.
const API = Symbol.for('opentelemetry.js.api.1');
const SPAN = Symbol.for('OpenTelemetry Context Key SPAN');
const SUPPRESS_TRACING = Symbol.for('OpenTelemetry SDK Context Key SUPPRESS_TRACING');

interface Context {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): Context;
}

interface ContextManager {
  active(): Context;
  with<T>(context: Context, work: () => T): T;
}

/**
 * Keeps background statements from starting traces of their own. Inside an existing trace, they remain visible.
 * @param work gets a function that runs other work, such as a send, in the context of the caller
 */
export function untraced<T>(work: (traced: <R>(other: () => R) => R) => T): T {
  const manager = (globalThis as { [API]?: { context?: ContextManager } })[API]?.context;
  if (manager === undefined || manager.active().getValue(SPAN) !== undefined) return work((other) => other());
  const context = manager.active();
  return manager.with(context.setValue(SUPPRESS_TRACING, true), () => work((other) => manager.with(context, other)));
}
