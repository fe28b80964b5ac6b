import { createHash } from 'node:crypto';
import { areOrdered, isFailure, RehearsalRun, retriesOf, type Delivery, type RehearsalFault } from './rehearsal-run.js';
import { play, type RehearsedApplication, type Scenario } from './rehearsal-stage.js';

/** A scenario, together with the options that select its runs. */
export interface RehearsalOptions<App extends RehearsedApplication> extends Scenario<App> {
  /** The maximum number of runs with a fault. If more are possible, `seed` determines which are selected. Default 50. */
  readonly runsMax?: number;
  /** The seed that selects the runs when there are more than `runsMax`. Default 1. */
  readonly seed?: number;
  /** Performs only the run with this name, such as `Billing.charge#1:redelivered`. */
  readonly only?: string;
  /** Skips the runs for which this function returns true. Use it for faults whose consequences you accept. */
  readonly skip?: (run: { readonly listener: string; readonly fault: RehearsalFault }) => boolean;
}

/** The report of a rehearsal in which all runs had the same result. */
export interface RehearsalReport {
  /** The value that `observe` returned in the first run. Assert on it, because all runs could produce the same wrong result. */
  readonly result: unknown;
  /** The names of the runs with a fault. */
  readonly runs: readonly string[];
  readonly leftOut: readonly { readonly run: string; readonly reason: string }[];
}

interface Plan {
  readonly name: string;
  readonly delivery: Delivery;
  readonly fault: RehearsalFault;
}

const RUNS_MAX = 50;
const DIFFERENT_LINES_MAX = 10;
const BODY_LENGTH_MAX = 200;

const NO_NEXT_MESSAGE =
  'this message cannot be handled at the same time as the next one, because the scenario sends the next message only after this one has been handled';
const ATOMIC = "Add @Idempotent() and set defaults: '0.6', so that a failure rolls back the writes and the sends";
const FAULTS: Readonly<Record<RehearsalFault, { readonly event: string; readonly remedy: string }>> = {
  redelivered: {
    event: 'was redelivered after the listener had succeeded',
    remedy: 'Add @Idempotent(), or check the current state before applying the change',
  },
  'fails-before-send': {
    event: 'was retried, because a send in the listener failed',
    remedy: `${ATOMIC}. Let the error of a failed send propagate out of the listener, so that the message is retried`,
  },
  'fails-after-send': {
    event: 'was retried, because the listener failed after a send',
    remedy: `${ATOMIC}. Alternatively, make the listeners that receive the sent message deduplicate it by a business key`,
  },
  'fails-at-end': { event: 'was retried, because the listener failed just before returning', remedy: ATOMIC },
  concurrent: {
    event: 'was delivered twice at the same time',
    remedy: 'A check followed by a write is not atomic. Add @Idempotent(), a unique constraint, or a condition in the write itself',
  },
  interleaved: {
    event: 'was handled at the same time as the next message',
    remedy:
      'Reading a value and then saving it is not atomic, even with @Idempotent(). Update it in a single statement, lock its row, or send the messages with a shardingKey to an @OrderlyListener',
  },
  overtaken: {
    event: 'was overtaken by later messages',
    remedy:
      'Send the messages with a shardingKey to a single @OrderlyListener, check the current state before applying the change, or throw an error until the change can be applied',
  },
};

/** The faults that the guarantees of the listener leave possible. */
function faultsOf(delivery: Delivery, later: readonly Delivery[]): RehearsalFault[] {
  const { listener, hasSent, messages } = delivery;
  // A request is answered once, also with an error, and its sender decides whether to ask again.
  if (messages[0].properties.has('REPLY_TO_CLIENT')) return [];
  const isRetried = retriesOf(delivery) > 0;
  const isPossible: Record<RehearsalFault, boolean> = {
    redelivered: true,
    'fails-before-send': isRetried && hasSent,
    'fails-after-send': isRetried && hasSent,
    'fails-at-end': isRetried,
    concurrent: listener.broadcasting !== true && !listener.orderly,
    interleaved: later.some((other) => other.listener.id === listener.id && !areOrdered(delivery, other)),
    // An orderly listener holds its queue meanwhile, so only the messages of other queues and listeners pass.
    overtaken: true,
  };
  return (Object.keys(FAULTS) as RehearsalFault[]).filter((fault) => isPossible[fault]);
}

function differenceOf(expected: string, actual: string): string {
  const [before, after] = [expected.split('\n'), actual.split('\n')];
  let [start, end] = [0, 0];
  while (start < before.length && before[start] === after[start]) start += 1;
  while (end < Math.min(before.length, after.length) - start && before.at(-1 - end) === after.at(-1 - end)) end += 1;
  const shown = (lines: string[], sign: string) =>
    lines.slice(start, Math.min(lines.length - end, start + DIFFERENT_LINES_MAX)).map((line) => `  ${sign} ${line.trim()}`);
  return [...shown(before, '-'), ...shown(after, '+')].join('\n');
}

function failureText({ name, fault }: Plan, { listener, messages: [message] }: Delivery, difference: string): string {
  const destination = [message.topic, message.tags].filter(Boolean).join(':');
  return [
    `${listener.name}: the message ${destination} ${message.body.toString('utf8', 0, BODY_LENGTH_MAX)} ${FAULTS[fault].event}, and the result changed:`,
    difference,
    `${FAULTS[fault].remedy}.`,
    `Repeat this run with only: '${name}'`,
  ].join('\n');
}

function choose<App extends RehearsedApplication>(all: readonly Plan[], options: RehearsalOptions<App>) {
  const { only, skip, seed = 1, runsMax = RUNS_MAX } = options;
  if (only !== undefined && !all.some(({ name }) => name === only))
    throw new Error(`the scenario has no run named '${only}'. Available runs: ${all.map(({ name }) => name).join(', ')}`);
  const reasonOf = ({ name, delivery, fault }: Plan) => {
    if (delivery.problem !== undefined) return `the listener fails even without an injected fault (${delivery.problem})`;
    if (only !== undefined) return name === only ? undefined : 'the `only` option selects another run';
    if (delivery.keepsWrites && isFailure(fault)) return "the stand-in database cannot roll back the listener's writes";
    return skip?.({ listener: delivery.listener.name, fault }) === true ? 'skip() returned true' : undefined;
  };
  const rankOf = ({ name }: Plan) => createHash('sha256').update(`${seed} ${name}`).digest().readUInt32BE();
  const allowed = all.filter((plan) => reasonOf(plan) === undefined).sort((a, b) => rankOf(a) - rankOf(b));
  const chosen = new Set(allowed.slice(0, runsMax));
  const leftOut = all.flatMap((plan) => (chosen.has(plan) ? [] : [{ run: plan.name, reason: reasonOf(plan) ?? 'runsMax was reached' }]));
  return { chosen: all.filter((plan) => chosen.has(plan)), leftOut };
}

async function assertStable<App extends RehearsedApplication>(scenario: Scenario<App>, expected: string): Promise<void> {
  const { text: again } = await play(scenario, new RehearsalRun());
  if (again !== expected)
    throw new Error(
      `two runs without an injected fault gave different results:\n${differenceOf(expected, again)}\n` +
        'Start each run with an empty database, and leave generated ids and times out of the result. If the results still differ, the scenario itself has a race condition.',
    );
}

/** @returns every fault that is possible in these deliveries */
function plansOf(deliveries: readonly Delivery[]): Plan[] {
  const [first] = deliveries;
  if (first === undefined)
    throw new Error(
      'no listener was called in the scenario, so there is nothing to rehearse. ' +
        'Call init() in app(), and await every send in act(). For delayed messages, also call testing.advance() in act()',
    );
  if (deliveries.every(({ problem }) => problem !== undefined))
    throw new Error(
      `no listener succeeded in the run without an injected fault, so there is nothing to rehearse. ${first.listener.name}: ${first.problem}`,
    );
  return deliveries.flatMap((delivery, at) =>
    faultsOf(delivery, deliveries.slice(at + 1)).map((fault) => ({ name: `${delivery.name}:${fault}`, delivery, fault })),
  );
}

/**
 * Runs a scenario without faults, and then repeats it for each combination of a delivery and a fault that can occur in production. All runs
 * must have the same result.
 * @throws Error that describes each run with a different result, and how to repeat that run
 */
export async function rehearse<App extends RehearsedApplication>(options: RehearsalOptions<App>): Promise<RehearsalReport> {
  const { runsMax = RUNS_MAX } = options;
  if (!(runsMax >= 1)) throw new RangeError(`runsMax is ${runsMax}, but must be at least 1`);
  const clean = new RehearsalRun();
  const { result, text: expected } = await play(options, clean);
  const { chosen, leftOut } = choose(plansOf(clean.deliveries), options);
  await assertStable(options, expected);
  const [runs, failures]: [string[], string[]] = [[], []];
  for (const plan of chosen) {
    const run = new RehearsalRun({ delivery: plan.delivery.name, fault: plan.fault });
    const { text } = await play(options, run).catch((error: unknown) => ({ text: `the scenario failed: ${String(error)}` }));
    // Without a next message, `interleaved` was only a delay, which `overtaken` reports.
    const isOnlyDelayed = plan.fault === 'interleaved' && run.hit === undefined;
    if (text !== expected && !isOnlyDelayed) failures.push(failureText(plan, run.hit ?? plan.delivery, differenceOf(expected, text)));
    if (run.hit !== undefined) runs.push(plan.name);
    else
      leftOut.push({
        run: plan.name,
        reason: isOnlyDelayed ? NO_NEXT_MESSAGE : 'the fault was not injected, because the targeted delivery did not occur in this run',
      });
  }
  if (failures.length === 0) return { result, runs, leftOut };
  // A result that drifts slowly, such as a time in seconds, passes the first comparison. No listener may be blamed for it.
  await assertStable(options, expected);
  const summary = `${failures.length} of ${chosen.length} runs with an injected fault gave a different result, and ${leftOut.length} runs were skipped.`;
  throw new Error([summary, ...failures].join('\n\n'));
}
