import type { DeliveryEnd, Fate, RequestEnd } from '../../listener/outcome-table.js';
import type { Outcome } from '../../listener/outcome.js';

/** How the delivery of one message ended. */
export interface DeliveryResult {
  readonly outcome: Outcome;
  readonly end: DeliveryEnd;
  readonly fate: Fate;
  readonly isFateAssumed?: true;
  readonly requestEnd?: RequestEnd;
  readonly error?: Error;
  /** What the handler returned: the reply to a request. */
  readonly value?: unknown;
  /** The failure has paused the listener. */
  readonly isPaused?: boolean;
  /** The message waits for the idempotency store. Observers are not told, because its delivery has not begun. */
  readonly isPostponed?: boolean;
}
