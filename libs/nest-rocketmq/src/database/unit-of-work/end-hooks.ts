import { Logger } from '@nestjs/common';
import { logText } from '../../common/log-text.js';
import type { Clock } from 'rocketmq-core/client';
import { causeText } from '../../supervision/driver-errors.js';
import { within } from 'rocketmq-core/internal/runtime';

/** Work that waits for the end of a transaction. */
export type EndHook = (isCommitted: boolean) => unknown;

export interface HookParts {
  readonly clock: Clock;
  readonly waitMaxMs: number;
  onError(text: string, error: unknown): void;
}

/** How TypeORM, Sequelize and this package refuse a transaction that has ended. */
const ENDED = /runner (is )?already released|has been called on this transaction|transaction (has already committed|was rolled back)/;
const ENDED_REMEDY = ' (if it takes the ended transaction from your AsyncLocalStorage, wrap its code in storage.run(undefined, …))';
const failureText = (error: unknown) => `an afterCommit or afterCompletion hook failed${ENDED.test(causeText(error)) ? ENDED_REMEDY : ''}`;

export const logHookError = (text: string, error: unknown): void =>
  new Logger('RocketMQDatabaseModule').error(`${text}: ${logText(causeText(error))}`);

/** Runs the hooks one at a time. One that fails or hangs is only reported, because the transaction has ended and a later hook may have to release a lock. */
export async function runEndHooks(hooks: readonly EndHook[], isCommitted: boolean, parts: HookParts): Promise<void> {
  for (const hook of hooks) {
    const done = Promise.resolve(isCommitted)
      .then(hook)
      .catch((error: unknown) => parts.onError(failureText(error), error));
    await within(done, { clock: parts.clock, timeoutMs: parts.waitMaxMs }).catch((error: unknown) =>
      parts.onError('an afterCommit or afterCompletion hook is still running, and is no longer awaited', error),
    );
  }
}
