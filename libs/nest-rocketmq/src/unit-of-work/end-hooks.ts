import type { Clock } from 'rocketmq-core/client';
import { within } from '../within.js';

/** Work that waits for the end of a transaction. */
export type EndHook = (isCommitted: boolean) => unknown;

export interface HookParts {
  readonly clock: Clock;
  readonly waitMaxMs: number;
  onError(text: string, error: unknown): void;
}

/** Runs the hooks one at a time. One that fails or hangs is only reported, because the transaction has ended and a later hook may have to release a lock. */
export async function runEndHooks(hooks: readonly EndHook[], isCommitted: boolean, parts: HookParts): Promise<void> {
  for (const hook of hooks) {
    const done = Promise.resolve(isCommitted)
      .then(hook)
      .catch((error: unknown) => parts.onError('an afterCommit or afterCompletion hook failed', error));
    await within(parts.clock, parts.waitMaxMs, done).catch((error: unknown) =>
      parts.onError('an afterCommit or afterCompletion hook is still running, and is no longer awaited', error),
    );
  }
}
