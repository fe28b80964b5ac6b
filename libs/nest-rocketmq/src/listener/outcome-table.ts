/** How the delivery of a message can end. */
export type DeliveryEnd =
  | 'returned'
  | 'returned Ack'
  | 'returned Retry'
  | 'returned Reject'
  | 'threw RetryException'
  | 'threw RejectException'
  | 'decode failed'
  | 'validation failed'
  | 'guard denied'
  | 'timed out'
  | 'threw'
  | 'no listener';

/** How the delivery of a request can end when no caller is waiting for its response. */
export type RequestEnd = 'request expired' | 'request unwanted' | 'stream abandoned';

/** What happens to the message then: it is consumed, delivered again, or becomes a dead letter. */
export type Fate = 'consumed' | 'retry' | 'dead letter';

export interface OutcomeRow {
  readonly fate: Fate;
  /** Whether the `retry` policy of the listener or the connection can change the fate. */
  readonly policyAsked: boolean;
  readonly logged: 'no' | 'warn' | 'error';
  readonly means: string;
}

/**
 * What happens to a message, for each way in which its delivery can end. Three things change the fate afterwards: a `retry` policy where the row allows
 * it, the limit of attempts, which turns a retry into a dead letter, and a request, whose requester gets the error as the reply.
 */
export const outcomeTable: Readonly<Record<DeliveryEnd, OutcomeRow>> = {
  returned: {
    fate: 'consumed',
    policyAsked: false,
    logged: 'no',
    means:
      'The handler returned a value other than an error, `Ack`, `Retry` or `Reject`, and any promise or stream that it returned completed.',
  },
  'returned Ack': { fate: 'consumed', policyAsked: false, logged: 'no', means: 'The handler acknowledged the message explicitly.' },
  'returned Retry': {
    fate: 'retry',
    policyAsked: false,
    logged: 'warn',
    means: "The retry is delayed by `delayMs` or `delayLevel`, or else by the broker's default delay.",
  },
  'returned Reject': {
    fate: 'dead letter',
    policyAsked: false,
    logged: 'error',
    means: 'The message is not retried, even if it has attempts left.',
  },
  'threw RetryException': {
    fate: 'retry',
    policyAsked: false,
    logged: 'warn',
    means: "Any part of the pipeline can throw it. Unlike `Retry`, it uses the policy's `backoff` if it has no delay of its own.",
  },
  'threw RejectException': {
    fate: 'dead letter',
    policyAsked: false,
    logged: 'error',
    means: 'Any part of the pipeline can throw it, with the same effect as returning `Reject`.',
  },
  'decode failed': {
    fate: 'dead letter',
    policyAsked: true,
    logged: 'error',
    means: 'The codec failed to decode the body, so the handler was not called.',
  },
  'validation failed': {
    fate: 'dead letter',
    policyAsked: true,
    logged: 'error',
    means:
      'A pipe or a parameter decorator threw an error, so the handler was not called. This excludes an HttpException with a status of 500 or above.',
  },
  'guard denied': {
    fate: 'dead letter',
    policyAsked: true,
    logged: 'error',
    means: 'A guard returned false or threw a ForbiddenException.',
  },
  'timed out': { fate: 'retry', policyAsked: true, logged: 'warn', means: 'The handler did not finish within `handlerTimeoutMs`.' },
  threw: {
    fate: 'retry',
    policyAsked: true,
    logged: 'warn',
    means: 'The handler, a decorator around it, or a guard, interceptor or filter threw any other error, or the handler returned one.',
  },
  'no listener': {
    fate: 'dead letter',
    policyAsked: false,
    logged: 'error',
    means: 'No listener in the group matches the message. This happens to retries that are left over from an earlier subscription.',
  },
};
