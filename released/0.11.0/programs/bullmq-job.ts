// src/bullmq-job.ts
import { createParamDecorator, Logger, type ExecutionContext } from '@nestjs/common';
import type { RocketMQContext } from 'nest-rocketmq';

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- as in BullMQ
export interface Job<Data = any, _Result = unknown, Name = string> {
  readonly id?: string;
  readonly name: Name;
  readonly data: Data;
  readonly attemptsMade: number;
  readonly opts: { readonly attempts?: number };
  log(text: string): Promise<unknown>;
  updateProgress(progress: unknown): Promise<void>;
}

export class UnrecoverableError extends Error {}

export const jobId = (context: RocketMQContext) => context.getKeys().join(' ') || context.getMessage().messageId;

/** Asks the consumer, because its limit may come from the configuration. */
function attemptsOf({ redelivery }: RocketMQContext): number {
  for (let attempt = 1; attempt <= 1000; attempt += 1) if (redelivery?.(attempt, {}).kind !== 'retry') return attempt;
  return Infinity;
}

export const CurrentJob = createParamDecorator((_: unknown, execution: ExecutionContext): Job => {
  const rpc = execution.switchToRpc();
  const context = rpc.getContext<RocketMQContext>();
  const logger = new Logger(`Job ${jobId(context)}`);
  return {
    id: jobId(context),
    name: context.getTag() ?? '',
    data: rpc.getData<unknown>(),
    attemptsMade: context.getAttempt() - 1,
    opts: { attempts: attemptsOf(context) },
    log: (text) => Promise.resolve(logger.log(text)),
    updateProgress: (progress) => Promise.resolve(logger.debug(progress)),
  };
});
