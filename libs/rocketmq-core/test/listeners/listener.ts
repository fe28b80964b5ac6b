import type { ConsumeContext, PushConsumerOptions, ReceivedMessage } from '../../src/client/index.js';
import { sleep } from '../../src/runtime/index.js';
import type { SimulatedProcess } from '../../testing/scheduler.js';
import type { Entry } from './entry.js';
import type { Ledger } from './ledger.js';
import { type Plan, type Release, RETRIES_MAX } from './plan.js';
import type { World } from './servers.js';

const FLAKY_FAILURES = 2;
const OUTAGE = { cause: 'ECONNREFUSED', timeoutMs: 3_600_000 };

export const idOf = (body: Buffer | undefined): number => Number(body?.toString());

interface ListenerParts {
  readonly name: string;
  readonly plan: Plan;
  readonly release: Release;
  readonly ledger: Ledger;
  readonly world: World;
  readonly clock: SimulatedProcess;
  readonly isDependencyDown: () => boolean;
  readonly crash: () => void;
}

const succeeds = ({ sent: { nature }, failureCount }: Entry) =>
  nature === 'flaky' ? failureCount >= FLAKY_FAILURES : nature !== 'failing' && nature !== 'poisonous';

function useAttempt({ ledger, plan, release }: ListenerParts, message: ReceivedMessage): void {
  const entry = ledger.entry(idOf(message.body));
  entry.failureCount += 1;
  // broadcasting.md: "Broadcasting has no locks, retries or dead letters."
  const attemptsMax = plan.isBroadcasting && release.options.orderly !== true ? 1 : RETRIES_MAX + 1;
  // load-balancing.md: an expiry of the invisible time "increases the attempt number".
  entry.hasUsedAttempts ||= Math.max(entry.failureCount, message.reconsumeTimes + 1) >= attemptsMax;
}

/** The listener of one process. It writes each call into the ledger. */
export function listenerOf(parts: ListenerParts): NonNullable<PushConsumerOptions['onBatch']> {
  const { name, plan, release, ledger, world, clock } = parts;
  const begunMs: number[] = [];

  const begin = (message: ReceivedMessage) => {
    const entry = ledger.entry(idOf(message.body));
    const { rateLimit } = plan;
    const nowMs = clock.monotonic();
    entry.callsMs.push(nowMs);
    entry.messageIds.add(message.messageId);
    entry.queueOffset ??= message.queueOffset;
    if (entry.isOwed && !release.tags.includes(entry.sent.tag)) world.fail(`message ${entry.sent.id} reaches ${name} without its listener`);
    begunMs.push(nowMs);
    if (rateLimit !== undefined && nowMs - (begunMs.at(-1 - rateLimit.messages) ?? -Infinity) < rateLimit.perMs)
      world.fail(`${name} exceeds its rate limit`);
    return entry;
  };

  /** An ordered batch reports the messages behind a failed one as failed too, which uses their attempts. */
  const handle = (message: ReceivedMessage, context: ConsumeContext, isBehindFailure: boolean) => {
    const entry = ledger.entry(idOf(message.body));
    const { nature, tag } = entry.sent;
    // As Nest does with the retry of a tag whose last subscriber has left.
    if (!release.tags.includes(tag)) return { deadLetter: true, reason: 'no listener' } as const;
    if (nature === 'rejected' && !message.properties.has('redrivenFrom')) return { deadLetter: true, reason: 'rejected' } as const;
    if (parts.isDependencyDown()) {
      if (context.reportOutage?.(message, OUTAGE) === true) return { retry: true } as const;
    } else if (!isBehindFailure && succeeds(entry)) {
      entry.successesMs.push(clock.monotonic());
      if (context.isAborted === true) entry.lateCount += 1;
      return undefined;
    }
    useAttempt(parts, message);
    return { retry: true, delayMs: plan.retryDelayMs } as const;
  };

  return async (messages, context) => {
    const entries = messages.map(begin);
    const ids = entries.map(({ sent }) => sent.id).join();
    world.note(`${name} begins ${ids}, attempt ${context.attempt}`);
    const call = { host: name, process: clock, entries, context };
    ledger.order.begin(call);
    const isSlow = entries.some(({ sent, callsMs }) => sent.nature === 'slow' && callsMs.length === 1);
    // redelivery.md: a message whose listener "has not finished after `consumeTimeoutMs`" has failed.
    if (isSlow && release.options.consumeTimeoutMs !== undefined) for (const message of messages) useAttempt(parts, message);
    const signal = plan.heedsSignal ? context.signal : undefined;
    await sleep(clock, isSlow ? plan.slowCallMs : plan.callMs, signal).catch(() => undefined);
    ledger.order.end(call);
    if (signal?.aborted === true) return world.note(`${name} returns from ${ids} on its signal`);
    if (entries.some(({ sent }) => sent.nature === 'poisonous')) {
      parts.crash();
      return new Promise<never>(() => undefined);
    }
    let hasStopped = false;
    const results = messages.map((message) => {
      const result = handle(message, context, hasStopped);
      hasStopped ||= result !== undefined && 'retry' in result && release.options.orderly === true;
      return result;
    });
    if (results.some(Boolean)) world.note(`${name} fails with ${entries.flatMap(({ sent }, at) => (results[at] ? [sent.id] : [])).join()}`);
    return results;
  };
}
