import { Logger } from '@nestjs/common';
import type { ModulesContainer } from '@nestjs/core';
import { isPromise } from 'rocketmq-core/internal/base';
import { ROCKETMQ_TRANSPORT } from '../rocketmq.tokens.js';
import { ObserveTraces } from './observe-traces.js';
import type { RocketMQContext } from './rocketmq.context.js';
import { logText } from '../common/log-text.js';

type StartHook = (transportId: symbol, context: RocketMQContext, done: () => Promise<void>) => unknown;
type EndHook = (transportId: symbol, context: RocketMQContext) => void;

/** The hooks that an instrumentation, such as @nestjs/observe, sets on a transport. Nest 10 and the first releases of Nest 11 have none. */
interface Hooks {
  readonly transportId: symbol;
  readonly start: StartHook | undefined;
  readonly end: EndHook | undefined;
}

/** One call of a listener. */
export interface HookedCall<T> {
  readonly context: RocketMQContext;
  run(): Promise<T>;
  /** Resolves to the original error of the call, if it had one, as soon as a method that has outlasted its timeout has ended too. */
  errorOf(ended: Promise<T>): Promise<Error | undefined>;
}

/** Wraps each call of a listener, and settles like the call. */
export type AroundCall = <T>(call: HookedCall<T>) => Promise<T>;

const UNTRACED = 'a call of this listener is not traced, because a processing hook of an instrumentation has failed';
const UNTRACED_REMEDY = 'With @nestjs/observe, make sure that traceIdGenerator and the rpc options accept a RocketMQContext';

/** Runs calls inside the processing hooks. */
export class HookRunner {
  private hasWarned = false;

  /** @param survivesStartError whether a call runs untraced, instead of failing, if the start hook throws or rejects */
  constructor(
    private readonly traces: ObserveTraces | undefined,
    private readonly survivesStartError = false,
  ) {}

  /** A hook may ignore what its callback returns, so the result has its own promise. */
  run<T>(hooks: Hooks, call: HookedCall<T>): Promise<T> {
    const { transportId, start } = hooks;
    const { context } = call;
    if (start === undefined) return call.run();
    return new Promise((resolve, reject) => {
      let finished: Promise<void> | undefined;
      const runToEnd = async (key: string | undefined) => {
        const ended = call.run();
        resolve(ended);
        await ended.catch(() => undefined);
        try {
          if (key === undefined) hooks.end?.(transportId, context);
          else await this.closeTrace(key, hooks, call, ended);
        } catch (error) {
          // The start hook may not await this callback, so an error would be an unhandled rejection.
          new Logger('Server').error(`the onProcessingEnd hook failed: ${logText(String(error))}`);
        }
      };
      const runOnce = (key?: string) => (finished ??= runToEnd(key));
      const onStartError = (error: Error) => {
        if (!this.survivesStartError) return reject(error);
        this.warnUntraced(context, error);
        void runOnce();
      };
      const begin = (done: () => Promise<void>) => {
        const started = start(transportId, context, done);
        if (isPromise(started)) started.then(undefined, onStartError);
      };
      try {
        if (this.traces === undefined) begin(() => runOnce());
        else this.traces.open(begin, runOnce);
      } catch (error) {
        onStartError(error as Error);
      }
    });
  }

  private async closeTrace<T>(key: string, { transportId, end }: Hooks, call: HookedCall<T>, ended: Promise<T>): Promise<void> {
    const failure = await call.errorOf(ended);
    try {
      this.traces?.checkUserId(key, transportId, call.context);
    } catch (error) {
      this.warnUntraced(call.context, error);
    }
    this.traces?.close(key, failure, () => end?.(transportId, call.context));
  }

  private warnUntraced(context: RocketMQContext, error: unknown): void {
    if (!this.hasWarned) new Logger(context.getListener()).warn(`${UNTRACED}: ${String(error)}. ${UNTRACED_REMEDY}`);
    this.hasWarned = true;
  }
}

/** Takes the place of a transport for the listeners on providers, which run without one. */
class ProviderTarget implements Hooks {
  readonly transportId = ROCKETMQ_TRANSPORT;
  start: StartHook | undefined;
  end: EndHook | undefined;

  setOnProcessingStartHook(hook: StartHook): void {
    this.start = hook;
  }

  setOnProcessingEndHook(hook: EndHook): void {
    this.end = hook;
  }
}

/**
 * Announces the listeners on providers to the instrumentations that have subscribed to Nest's registry of transports.
 * @returns undefined if no instrumentation has set a hook
 */
export function providerHooks(modules: ModulesContainer): AroundCall | undefined {
  const target = new ProviderTarget();
  (modules as Partial<ModulesContainer>).addRpcTarget?.(target);
  if (target.start === undefined) return undefined;
  // The hook may run code that was written for HTTP requests. No application has chosen it for these listeners, so its error must not fail them.
  const runner = new HookRunner(ObserveTraces.among(providersOf(modules)), true);
  return (call) => runner.run(target, call);
}

export const providersOf = (modules: ModulesContainer) => [...modules.values()].flatMap(({ providers }) => [...providers.values()]);

/** The key of the method through which a transport without a module of this package learns about the modules of its application. */
export const ADOPT_MODULES = Symbol.for('nest-rocketmq.adopt-modules');

/** Nest tells a transport nothing about its application, but lists the application's transports. */
export function offerModules(modules: ModulesContainer): void {
  type Target = { [ADOPT_MODULES]?: (modules: ModulesContainer) => void };
  (modules as Partial<ModulesContainer>).getRpcTargetRegistry?.<Target>().subscribe((target) => target[ADOPT_MODULES]?.(modules));
}
