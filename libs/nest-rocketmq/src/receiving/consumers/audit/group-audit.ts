import { inspect } from 'node:util';
import { InvalidInput } from 'rocketmq-core/client';
import { withoutPasswords } from 'rocketmq-core/internal/base';
import type { RocketMQConnection } from '../../../connection/rocketmq.connection.js';
import type { GroupRunner } from '../group-runner.js';
import { AuditFindings } from './audit-findings.js';
import type { AuditOptions, AuditReport, MissingMessage } from './audit-report.js';
import { AuditedListeners } from './audited-listeners.js';
import { type AuditRun, TopicAudit } from './topic-audit.js';

const LISTED = 1000;
const LISTED_MAX = 100_000;

function timeOf(field: string, date: Date | undefined): number {
  // A Date from another realm, as in Jest, fails `instanceof`.
  const timeMs = typeof date?.getTime === 'function' ? date.getTime() : NaN;
  if (Number.isNaN(timeMs)) throw new InvalidInput(field, `${field} is ${inspect(date)}, but must be a valid Date`);
  return Math.max(0, timeMs);
}

/** @throws InvalidInput */
function checkedOptions(options: Partial<AuditOptions> | undefined, nowMs: number) {
  const { since, until, limit = LISTED, signal, onProgress } = options ?? {};
  const [sinceMs, untilMs] = [timeOf('since', since), Math.min(until === undefined ? nowMs : timeOf('until', until), nowMs)];
  if (sinceMs > untilMs) throw new InvalidInput('since', 'since must not be later than until, or lie in the future');
  if (!Number.isInteger(limit) || limit < 0 || limit > LISTED_MAX)
    throw new InvalidInput('limit', `limit is ${inspect(limit)}, but must be a whole number from 0 to ${LISTED_MAX}`);
  if (signal !== undefined && !(signal instanceof AbortSignal))
    throw new InvalidInput('signal', `signal is ${inspect(signal)}, but must be an AbortSignal`);
  if (onProgress !== undefined && typeof onProgress !== 'function')
    throw new InvalidInput('onProgress', `onProgress is ${inspect(onProgress)}, but must be a function`);
  return { sinceMs, untilMs, limit, signal, onProgress };
}

/** Returns the earliest of two lists of messages. The first list is sorted. */
function earliest(sorted: readonly MissingMessage[], more: readonly MissingMessage[], limit: number): readonly MissingMessage[] {
  const lastMs = sorted[limit - 1]?.storedAt.getTime() ?? Infinity;
  const earlier = more.filter(({ storedAt }) => storedAt.getTime() < lastMs);
  return [...sorted, ...earlier].sort((a, b) => a.storedAt.getTime() - b.storedAt.getTime()).slice(0, limit);
}

/**
 * Compares the messages that a group has passed with the keys that its listeners have stored, and updates the problems of the group.
 * @param name the group, or the id of one of its listeners
 */
export async function auditGroup(
  connection: RocketMQConnection,
  runner: GroupRunner,
  name: string,
  given: AuditOptions,
): Promise<AuditReport> {
  const { clock, stores } = connection;
  const { group } = runner;
  const { sinceMs, untilMs, limit, signal: ownSignal, onProgress } = checkedOptions(given, clock.now());
  const listeners = new AuditedListeners(connection, runner, name);
  const signal = ownSignal === undefined ? stores.shutdown : AbortSignal.any([ownSignal, stores.shutdown]);
  const topics = new Set(listeners.chosen.flatMap((listener) => listener.topics));
  const subscriptions = new Map([...runner.plan.subscriptions].filter(([topic]) => topics.has(topic)));
  const client = await connection.start();
  const admin = client.admin();
  const pops = runner.sharesMessages && runner.endpoints.every(({ settings }) => !settings.orderly);
  const snapshot = admin.groupSnapshot({ group, subscriptions, pops, signal });

  const counts = { checked: 0, handled: 0, waiting: 0, retrying: 0, dead: 0, exempt: 0, failedRequests: 0, undecided: 0, missingCount: 0 };
  const [found, failed] = [new AuditFindings(), new Map<string, string>()];
  let missing: readonly MissingMessage[] = [];
  const run: AuditRun = {
    snapshot,
    listeners,
    clock,
    counts,
    untilMs,
    proceed: () => {
      signal.throwIfAborted();
      onProgress?.({ checked: counts.checked });
    },
    addMissing: (more) => {
      counts.missingCount += more.length;
      missing = earliest(missing, more, limit);
      for (const message of more) found.add(message);
    },
    addFailure: (kind, text) => failed.set(kind, failed.get(kind) ?? text),
  };
  const audits = [...topics].map((topic) => new TopicAudit(topic, sinceMs, run));
  await performAll(audits, run, runner).finally(() => signal.throwIfAborted());

  const forgotten = snapshot.knowsStoppedBrokers ? [] : client.unreachableBrokers;
  const silences = forgotten.map(({ address, reason }) => `broker ${address} is not responding: ${reason}`);
  const failures = [...snapshot.failures, ...silences, ...failed.values()].map(withoutPasswords);
  const complete = failures.length === 0;
  const ids = listeners.chosen.map(({ id }) => id);
  runner.auditFindings.update(found, { complete, untilMs, listeners: ids, topics: audits });
  const shortest = audits.reduce((latest, audit) => (audit.sinceMs > latest.sinceMs ? audit : latest));
  const period = { since: new Date(Math.min(shortest.sinceMs, untilMs)), until: new Date(untilMs), limitedBy: shortest.limitedBy };
  return { group, listeners: ids, unaudited: listeners.leftOut, ...period, complete, failures, ...counts, missing };
}

async function performAll(audits: readonly TopicAudit[], { snapshot }: AuditRun, runner: GroupRunner): Promise<void> {
  await snapshot.take();
  const consumeFrom = runner.endpoints.map(({ settings }) => settings.consumeFrom).find(Boolean);
  for (const audit of audits) await audit.perform({ consumeFrom, subscribedAtMs: runner.subscribedAtMs.get(audit.topic) });
}
