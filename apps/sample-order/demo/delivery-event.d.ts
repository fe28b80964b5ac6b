/** How one call of a listener ended. The service sends these events to its page. */
export interface DeliveryEvent {
  readonly timeMs: number;
  readonly orderId: string;
  /** A transaction listener has neither a group nor an attempt. */
  readonly group?: string;
  /** `Class.method`. */
  readonly listener: string;
  /** 1 for the first delivery. */
  readonly attempt?: number;
  readonly result: 'consumed' | 'duplicate' | 'retry' | 'dead letter' | 'commit' | 'rollback' | 'unknown';
  /** The message of the error that the listener threw. */
  readonly error?: string;
}
