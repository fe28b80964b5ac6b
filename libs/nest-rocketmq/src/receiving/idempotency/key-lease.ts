import type { Clock } from 'rocketmq-core/client';
import { sleep } from 'rocketmq-core/internal/runtime';
import { isUnavailable } from '../../supervision/driver-errors.js';
import type { IdempotencyEntry, IdempotencyResult, LeasePolicy } from './idempotency-store.js';

export type LeaseResult = 'acquired' | Exclude<IdempotencyResult, 'ran'>;

/** The lease of one delivery on one key. Each step may be repeated, because its response may have been lost. */
export interface KeyLease {
  /** Takes the key for `leaseMs` from now, unless it is done or another delivery has it. A renewal is the same step. */
  acquire(): Promise<LeaseResult>;
  /** Records the key as done, and ends the lease. */
  finish(): Promise<void>;
  /** Ends the lease, if this delivery still has it. */
  release(): Promise<void>;
}

const RENEWALS_PER_LEASE = 3;
const RETRY_MS = 1000;
const OUTAGE_MAX_MS = 5 * 60_000;

/** @returns false if the signal has ended the pause */
const pause = (clock: Clock, ms: number, signal: AbortSignal) =>
  sleep(clock, ms, signal).then(
    () => true,
    () => false,
  );

/** @returns a function that ends the renewals. It waits for a running one, which could otherwise take the key again after its release */
function renew(lease: KeyLease, { key, leaseMs }: IdempotencyEntry, policy: LeasePolicy, clock: Clock): () => Promise<void> {
  const [periodMs, endMs] = [leaseMs / RENEWALS_PER_LEASE, clock.monotonic() + policy.renewForMs];
  let running: Promise<void> | undefined;
  let hasEnded = policy.shutdown.aborted;
  const schedule = (delayMs: number) =>
    hasEnded || clock.monotonic() + delayMs > endMs ? undefined : clock.after(delayMs, () => void (running = renewOnce()));
  let timer = schedule(periodMs);

  async function renewOnce(): Promise<void> {
    const result = await lease.acquire().catch(() => undefined);
    if (result === 'done' || typeof result === 'object') policy.onLost(key);
    else timer = schedule(result === 'acquired' ? periodMs : Math.min(periodMs, RETRY_MS));
  }

  function end(): void {
    hasEnded = true;
    timer?.cancel();
    policy.shutdown.removeEventListener('abort', end);
  }

  policy.shutdown.addEventListener('abort', end);
  return async () => {
    end();
    await running;
  };
}

/** A short outage of the store must neither make a finished call run again, nor lock a failed call out of its own key. */
async function throughOutage(step: () => Promise<void>, { leasePolicy }: IdempotencyEntry, clock: Clock): Promise<void> {
  const endMs = clock.monotonic() + OUTAGE_MAX_MS;
  for (;;) {
    try {
      return await step();
    } catch (error) {
      const mayWait = leasePolicy !== undefined && isUnavailable(error) && clock.monotonic() < endMs;
      if (!mayWait || !(await pause(clock, RETRY_MS, leasePolicy.shutdown))) throw error;
    }
  }
}

/** Implements `IdempotencyStore.run` for work that does not share a transaction with its key. @param clock runs in real time, like the store */
export async function runLeased(
  lease: KeyLease,
  entry: IdempotencyEntry,
  work: () => Promise<void>,
  clock: Clock,
): Promise<IdempotencyResult> {
  // If a release fails, the lease expires, and the caller needs the first error.
  const result = await lease.acquire().catch(async (error: unknown) => {
    // The store may have granted the lease although its response was lost.
    await lease.release().catch(() => undefined);
    throw error;
  });
  if (result !== 'acquired') return result;
  const endRenewals = entry.leasePolicy && renew(lease, entry, entry.leasePolicy, clock);
  try {
    await work();
  } catch (error) {
    await endRenewals?.();
    await throughOutage(() => lease.release(), entry, clock).catch(() => undefined);
    throw error;
  }
  await endRenewals?.();
  await throughOutage(() => lease.finish(), entry, clock);
  return 'ran';
}
