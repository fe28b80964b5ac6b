import { PropertyName } from 'rocketmq-core/internal/protocol';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';
import type { IdempotentReply } from './idempotency-store.js';

/** Carries the reply to one request between its listener and the store. */
export class RequestReply implements IdempotentReply {
  produced: string | undefined;
  stored: string | undefined;

  constructor(
    private readonly context: RocketMQContext,
    readonly isWanted: boolean,
    readonly warn: (text: string) => void,
  ) {}

  get timeoutMs(): number {
    return Number(this.context.getMessage().properties.get(PropertyName.TTL)) || 0;
  }

  get signal(): AbortSignal {
    return this.context.peekSignal();
  }
}
