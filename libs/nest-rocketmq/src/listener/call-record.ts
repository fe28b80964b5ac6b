import { young } from 'rocketmq-core/internal/base';
import type { Outcome } from './outcome.js';

/** The facts about one call of a handler. The recorders of the pipeline write them, and `resultOf` derives from them how the call has ended. */
export abstract class CallRecord {
  /** Defined for a request. */
  abstract readonly response: unknown;
  /**
   * How far the call has come in Nest's pipeline. It is `pipes` only after a pipe or a parameter decorator has failed, and `unknown` behind the
   * guards of a handler whose method this package could not reach.
   */
  stage: 'guards' | 'interceptors' | 'pipes' | 'method' | 'unknown' | undefined;
  /** Each `Retry` and `Reject`, or list with one for a batch, that a stage has emitted since the method was last called. */
  refusals: unknown[] = young([]);
  /** The error that is on its way out through the interceptors. An outcome or another call of the method ends it, but a plain value does not. */
  passing: { readonly error: unknown } | undefined;
  /** The original error of the handler or a pipe. Nest's filters replace it before a transport sees it. */
  failure: { readonly error: unknown } | undefined;
  /** The first error that reached Nest's filters, including those of guards and interceptors. */
  caught: { readonly error: unknown } | undefined;
  /** What an exception filter has returned. */
  filterResult?: unknown;
  /** What the filters have made of the error. `isEmitted`: it ended a stream, so Nest's transports would send it as it is. */
  mappedError?: { readonly error: unknown; readonly isEmitted: boolean };
  /** The outcome that the handler returned, before interceptors could replace it. */
  outcome: Outcome | readonly unknown[] | undefined;
  /** What the method returned inside Nest's pipeline, before interceptors could wrap it. */
  methodValue?: unknown;
  /** Whether the handler method was called. */
  entered = false;
  /** Whether the pipeline has asked for the method's result, and has received neither that nor an outcome. @internal */
  isResultPending?: boolean;
  /** The payloads of a batch in the order of its messages. This is a copy, because the handler may sort its array. */
  payloads?: readonly unknown[];
  /** Whether the last call of the method has thrown, or was abandoned by an interceptor while it ran in a transaction. */
  hasMethodFailed?: boolean;

  /** Whether the method or an enhancer has failed, even if a filter or an interceptor has ended that failure. */
  get hasFailed(): boolean {
    return this.hasMethodFailed === true || this.caught !== undefined || this.passing !== undefined;
  }

  /** An interceptor may repeat the call of the method, which then decides anew. */
  beginMethod(): void {
    this.stage = 'method';
    this.isResultPending = true;
    this.refusals = young([]);
    this.passing = undefined;
  }

  /** Early releases of Nest 10 repeat the method without its interceptors, so `beginMethod` may not have cleared an earlier error. */
  settleMethod(): void {
    this.isResultPending = false;
    this.passing = undefined;
  }
}
