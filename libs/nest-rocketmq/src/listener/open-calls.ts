import { HighChurnMap } from 'rocketmq-core/internal/base';
import type { Clock } from 'rocketmq-core/client';
import type { CallState } from './call-state.js';
import type { EndpointCall, Stall, StallRule } from './listener-endpoint.js';

// A class for the reason that `young` explains.
class OpenCall {
  /** The same time on the wall clock. It is computed only once, so that the text of a problem stays the same. */
  since?: Date;

  constructor(
    readonly startedMs: number,
    public context: { readonly callState: CallState },
  ) {}
}

/** Tracks the running calls of a listener. It needs no timer, because a stall is determined when someone asks for the problems. @internal */
export class OpenCalls {
  private readonly calls = new HighChurnMap<EndpointCall | undefined, OpenCall>();
  private finishedMs = -Infinity;

  constructor(private readonly clock: Clock) {}

  begin(context: OpenCall['context'], startedMs: number): void {
    this.calls.set(context.callState.call, new OpenCall(startedMs, context));
  }

  /** An idempotent batch runs its transactions in contexts of their own. */
  continueIn<Context extends OpenCall['context']>(context: Context): Context {
    const open = this.calls.get(context.callState.call);
    if (open !== undefined) open.context = context;
    return context;
  }

  /** @param isFinished false if the messages were only put back, which is no progress */
  end({ callState }: OpenCall['context'], isFinished: boolean): void {
    this.calls.delete(callState.call);
    // Only a call that is still open can be measured against this time.
    if (isFinished && this.calls.size > 0) this.finishedMs = this.clock.monotonic();
  }

  stall({ afterMs, isOrderly, isFull }: StallRule): Stall | undefined {
    const { clock } = this;
    const nowMs = clock.monotonic();
    // A test can advance its clock by hours during one call.
    if (clock.timeline !== undefined || (!isOrderly && nowMs - this.finishedMs < afterMs)) return undefined;
    // The message of an aborted call is delivered again, so that call matters only if it keeps others from starting.
    const late = [...this.calls.values()].filter(
      ({ startedMs, context: { callState } }) =>
        nowMs - startedMs >= afterMs &&
        callState.response?.isStreaming !== true &&
        (isOrderly || isFull || callState.call?.isAborted !== true),
    );
    const [oldest] = late;
    if (oldest === undefined) return undefined;
    oldest.since ??= new Date(clock.now() - (nowMs - oldest.startedMs));
    return { since: oldest.since, waitsFor: late.map(({ context }) => context.callState.transaction?.waitsFor).find(Boolean) };
  }
}
