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

/** Takes the place of a transport for the listeners on providers, which run without one. */
class ProviderTarget implements ProcessingHooks {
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
 * @returns the wrapper for each call, or undefined if no instrumentation has set a hook
 */
export function providerHooks(modules: Partial<ModulesContainer>) {
  const target = new ProviderTarget();
  modules.addRpcTarget?.(target);
  if (target.start === undefined) return undefined;
  return (context: RocketMQContext, run: () => Promise<unknown>) => withHooks(target, context, run);
}
