import { OperationFailed } from '../../base/index.js';
import type { Clock } from '../../runtime/index.js';
import type { ProducerSettings } from '../config/producer-options.js';
import type { SendProgress } from './send-progress.js';
import type { Room, SendQueue } from './send-queue.js';

/** The send that probes a destination makes an attempt at least this often. */
const PROBE_MS = 250;
/** The other sends try this rarely, in case the probing send fails for a reason of its own. */
const FOLLOW_MS = 10_000;

export interface WaitParts {
  readonly settings: Pick<ProducerSettings, 'sendMsgTimeoutMs'>;
  readonly sendQueue?: Pick<SendQueue, 'park' | 'unpark'> | undefined;
  readonly clock: Clock;
}

/**
 * The waits of a producer's sends under `waitForBrokerMs`. Of the sends that wait for one destination, one probes it and wakes the others when it
 * has succeeded. Thousands of sends that each tried for themselves would keep the process busy for as long as the broker is away.
 */
export class BrokerWaits {
  /** What each waiting send has parked in the send queue. */
  private readonly parked = new Map<SendProgress, Room>();
  /** The destination of each probing send. */
  private readonly probes = new Map<SendProgress, string>();
  private readonly probed = new Set<string>();
  /** The function that wakes each pausing send, in the order of their pauses, with the destination whose probe it follows. */
  private readonly pausing = new Map<() => void, string | undefined>();
  private endsAtMs = Infinity;

  constructor(private readonly parts: WaitParts) {}

  /** Ends all waits, including future ones, when this time has passed. */
  endIn(timeoutMs: number): void {
    this.endsAtMs = Math.min(this.endsAtMs, this.parts.clock.monotonic() + timeoutMs);
    for (const wake of this.pausing.keys()) wake();
  }

  /** Lets other sends use the room of one that may wait for as long as `waitForBrokerMs`. @returns whether the send continues */
  parks(send: SendProgress): boolean {
    if (send.waitEndMs === undefined || this.parked.has(send)) return true;
    const room = send.hints.room ?? { count: 1, bytes: send.payload.body.length };
    const refusal = this.parts.sendQueue?.park(room);
    if (refusal === undefined) this.parked.set(send, room);
    else send.interrupt(refusal);
    return refusal === undefined;
  }

  /** Resolves when the next attempt is due, or early after an interruption. @param destination the topic, and the broker if the send needs that one */
  awaitBroker(send: SendProgress, destination: string, backoffMs: number, leftMs: number): Promise<void> {
    if (this.probes.get(send) !== destination) {
      this.endProbe(send, false);
      if (this.probed.has(destination)) return this.pause(send, Math.min(FOLLOW_MS, leftMs), destination);
      this.probes.set(send, destination);
      this.probed.add(destination);
    }
    return this.pause(send, Math.min(backoffMs, PROBE_MS, leftMs));
  }

  /** Resolves after the delay, or early after an interruption. */
  pause(send: SendProgress, delayMs: number, follows?: string): Promise<void> {
    const { clock } = this.parts;
    if (this.interruption(send) !== undefined) return Promise.resolve();
    return new Promise((resolve) => {
      const wake = () => {
        timer.cancel();
        send.signal?.removeEventListener('abort', wake);
        this.pausing.delete(wake);
        resolve();
      };
      const timer = clock.after(Math.ceil(Math.min(delayMs, this.endsAtMs - clock.monotonic())), wake);
      send.signal?.addEventListener('abort', wake);
      this.pausing.set(wake, follows);
    });
  }

  /** Whether a send continues after a wait. */
  resumes(send: SendProgress): boolean {
    if (send.waitEndMs === undefined) return true;
    const { clock, settings } = this.parts;
    send.noteWait(clock.monotonic(), settings.sendMsgTimeoutMs);
    const interruption = this.interruption(send);
    if (interruption !== undefined) send.interrupt(interruption);
    return interruption === undefined;
  }

  /** Call it when a send ends. */
  leave(send: SendProgress): void {
    // A send parks before it probes, and nearly every send ends while none is waiting.
    const room = this.parked.size === 0 ? undefined : this.parked.get(send);
    if (room === undefined) return;
    this.parked.delete(send);
    this.endProbe(send, send.hasSucceeded);
    this.parts.sendQueue?.unpark(room);
  }

  /** A probe that has failed wakes only its successor. */
  private endProbe(send: SendProgress, hasSucceeded: boolean): void {
    const destination = this.probes.get(send);
    if (destination === undefined) return;
    this.probes.delete(send);
    this.probed.delete(destination);
    for (const [wake, follows] of this.pausing) {
      if (follows !== destination) continue;
      wake();
      if (!hasSucceeded) return;
    }
  }

  /** @returns why the send must not wait any longer, if its caller has aborted it or its producer is shutting down */
  private interruption({ signal }: SendProgress): OperationFailed | undefined {
    if (signal?.aborted === true) return new OperationFailed('aborted', 'waiting for a broker: aborted', { cause: signal.reason });
    if (this.parts.clock.monotonic() < this.endsAtMs) return undefined;
    return new OperationFailed('closed', 'the producer was shut down while the message was waiting for a broker');
  }
}
