import { Logger } from '@nestjs/common';
import type { ModulesContainer } from '@nestjs/core';
import { ROCKETMQ_TRANSPORT } from '../rocketmq.tokens.js';
import type { RocketMQContext } from './rocketmq.context.js';

type StartHook = (transportId: symbol, context: RocketMQContext, done: () => Promise<void>) => void;
type EndHook = (transportId: symbol, context: RocketMQContext) => void;

/** The hooks that an instrumentation, such as @nestjs/observe, sets on a transport. Nest 10 and the first releases of Nest 11 have none. */
interface ProcessingHooks {
  readonly transportId: symbol;
  readonly start: StartHook | undefined;
  readonly end: EndHook | undefined;
}

/** Runs a call inside the hooks. A hook may ignore what its callback returns, so the result has its own promise. */
export function withHooks(hooks: ProcessingHooks, context: RocketMQContext, run: () => Promise<unknown>): Promise<unknown> {
  const { transportId, start, end } = hooks;
  if (start === undefined) return run();
  return new Promise((resolve) => {
    start(transportId, context, async () => {
      const ended = run();
      resolve(ended);
      await ended.catch(() => undefined);
      try {
        end?.(transportId, context);
      } catch (error) {
        // The start hook may not await this callback, so an error would be an unhandled rejection.
        new Logger('Server').error(`the onProcessingEnd hook failed: ${String(error)}`);
      }
    });
  });
}

const UNTRACED = 'a call of this listener is not traced, because the onProcessingStart hook of an instrumentation has failed';
const UNTRACED_REMEDY = 'With @nestjs/observe, make sure that traceIdGenerator and the rpc options accept a RocketMQContext';

/** Takes the place of a transport for the listeners on providers, which run without one. */
class ProviderTarget implements ProcessingHooks {
  readonly transportId = ROCKETMQ_TRANSPORT;
  start: StartHook | undefined;
  end: EndHook | undefined;
  private hasWarned = false;

  /** The hook may run code that was written for HTTP requests. No application has chosen it for these listeners, so its error must not fail them. */
  setOnProcessingStartHook(hook: StartHook): void {
    this.start = (transportId, context, done) => {
      let call: Promise<void> | undefined;
      const callOnce = () => (call ??= done());
      try {
        hook(transportId, context, callOnce);
      } catch (error) {
        if (!this.hasWarned) new Logger(context.getListener()).warn(`${UNTRACED}: ${String(error)}. ${UNTRACED_REMEDY}`);
        this.hasWarned = true;
        void callOnce();
      }
    };
  }

  setOnProcessingEndHook(hook: EndHook): void {
    this.end = hook;
  }
}

/**
 * Announces the listeners on providers to the instrumentations that have subscribed to Nest's registry of transports.
 * @returns the wrapper for each call, or undefined if no instrumentation has set a hook
 */
export function providerHooks(modules: Partial<ModulesContainer>) {
  const target = new ProviderTarget();
  modules.addRpcTarget?.(target);
  if (target.start === undefined) return undefined;
  return (context: RocketMQContext, run: () => Promise<unknown>) => withHooks(target, context, run);
}
