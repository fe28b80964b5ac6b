import { createHook } from 'node:async_hooks';
import { runInThisContext } from 'node:vm';
import { hasMethods, override } from '../src/instrumentation.js';
import type { Call } from './rehearsal-call.js';

/** Node has no public way to read the delay of a timer. It sets the delay to -1 when the timer is cleared. */
type Timer = NodeJS.Timeout & { readonly _idleTimeout: number };
type Emit = (event: string, ...args: unknown[]) => boolean;

export interface Rejection {
  readonly listener: string;
  readonly reason: unknown;
}

/** Longer timers are mostly time limits, and waiting for them would slow down every run. */
const DELAY_MAX_MS = 1000;

/** Watches the work that listener methods start without awaiting it: its timers, and the rejections that nothing handles. */
export class LateWork {
  /** The first unhandled rejection, which would have ended the process. */
  rejection: Rejection | undefined;
  private readonly timers: { readonly timer: Timer; readonly startMs: number }[] = [];

  /** @param currentCall returns the call whose method has started the running code */
  constructor(private readonly currentCall: () => Call | undefined) {}

  /** An interval counts only until it is due for the first time. */
  get hasTimers(): boolean {
    const nowMs = performance.now();
    return this.timers.some(
      ({ timer, startMs }) => timer.hasRef() && timer._idleTimeout <= DELAY_MAX_MS && nowMs < startMs + timer._idleTimeout,
    );
  }

  /** @returns a function that ends the watch */
  watch(): () => void {
    const hook = createHook({
      init: (_id, type, _trigger, timer) => {
        // Other code, such as a fake clock, can give its resources the same type.
        if (type === 'Timeout' && hasMethods(timer, 'hasRef') && this.currentCall() !== undefined)
          this.timers.push({ timer: timer as Timer, startMs: performance.now() });
      },
    }).enable();
    // Jest gives each test file a copy of `process`, which receives no events.
    const realProcess = runInThisContext('process') as { emit: Emit };
    const original = realProcess.emit;
    // An event listener could not keep the test framework from failing the test before the rehearsal has named the run.
    const emit: Emit = (event, ...args) =>
      (event === 'unhandledRejection' && this.claim(args[0])) || original.call(realProcess, event, ...args);
    override(realProcess, 'emit', emit);
    return () => {
      hook.disable();
      // If other code has wrapped the method meanwhile, this wrapper has to stay. It claims nothing once its run has no calls.
      if (realProcess.emit === emit) override(realProcess, 'emit', original);
    };
  }

  /** Node emits the event in the asynchronous context of the promise. @returns whether the rejection belongs to this run */
  private claim(reason: unknown): boolean {
    const call = this.currentCall();
    // After a real crash, no late work would have run.
    if (call?.hasCrashed === false) this.rejection ??= { listener: call.owner, reason };
    return call !== undefined;
  }
}
