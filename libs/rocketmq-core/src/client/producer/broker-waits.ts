import { OperationFailed } from '../../base/index.js';
import type { Clock } from '../../runtime/index.js';

/** The send that probes a destination makes an attempt at least this often. */
const PROBE_MS = 250;
/** The other sends try this rarely, in case the probing send fails for a reason of its own. */
const FOLLOW_MS = 10_000;

/** The part of a send that its pauses need. */
export interface WaitingSend {
  readonly signal: AbortSignal | undefined;
  /** The destination that this send probes. */
  probes: string | undefined;
}

/**
 * The pauses of a producer's sends under `waitForBrokerMs`. Of the sends that wait for one destination, one probes it and wakes the others when it
 * has succeeded. Thousands of sends that each tried for themselves would keep the process busy for as long as the broker is away.
 */
export class BrokerWaits {
  /** The function that wakes each pausing send, in the order of their pauses, with the destination whose probe it follows. */
  private readonly pausing = new Map<() => void, string | undefined>();
  private readonly probed = new Set<string>();
  private endsAtMs = Infinity;

  constructor(private readonly clock: Clock) {}

  /** Ends all waits, including future ones, when this time has passed. */
  endIn(timeoutMs: number): void {
    this.endsAtMs = Math.min(this.endsAtMs, this.clock.monotonic() + timeoutMs);
    for (const wake of this.pausing.keys()) wake();
  }

  /** @returns why the send must not wait any longer, if its caller has aborted it or its producer is shutting down */
  interruption({ signal }: WaitingSend): OperationFailed | undefined {
    if (signal?.aborted === true) return new OperationFailed('aborted', 'waiting for a broker: aborted', { cause: signal.reason });
    if (this.clock.monotonic() < this.endsAtMs) return undefined;
    return new OperationFailed('closed', 'the producer was shut down while the message was waiting for a broker');
  }

  /** Resolves when the next attempt is due, or early after an interruption. @param destination the topic, and the broker if the send needs that one */
  awaitBroker(send: WaitingSend, destination: string, backoffMs: number, leftMs: number): Promise<void> {
    if (send.probes !== destination) {
      this.leave(send, false);
      if (this.probed.has(destination)) return this.pause(send, Math.min(FOLLOW_MS, leftMs), destination);
      this.probed.add((send.probes = destination));
    }
    return this.pause(send, Math.min(backoffMs, PROBE_MS, leftMs));
  }

  /** Resolves after the delay, or early after an interruption. */
  pause(send: WaitingSend, delayMs: number, follows?: string): Promise<void> {
    const { clock, pausing } = this;
    if (this.interruption(send) !== undefined) return Promise.resolve();
    return new Promise((resolve) => {
      const wake = () => {
        timer.cancel();
        send.signal?.removeEventListener('abort', wake);
        pausing.delete(wake);
        resolve();
      };
      const timer = clock.after(Math.ceil(Math.min(delayMs, this.endsAtMs - clock.monotonic())), wake);
      send.signal?.addEventListener('abort', wake);
      pausing.set(wake, follows);
    });
  }

  /** Call it when a send ends. A probe that has failed wakes only its successor. */
  leave(send: WaitingSend, hasSucceeded: boolean): void {
    const { probes } = send;
    if (probes === undefined) return;
    send.probes = undefined;
    this.probed.delete(probes);
    for (const [wake, follows] of this.pausing) {
      if (follows !== probes) continue;
      wake();
      if (!hasSucceeded) return;
    }
  }
}
