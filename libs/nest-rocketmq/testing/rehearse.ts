import type { INestApplicationContext } from '@nestjs/common';
import { InvalidInput } from '../src/instrumentation.js';
import { plansOfAct } from './rehearsal-act-plans.js';
import { changeWithoutTransactions, listenersWithTransaction } from './rehearsal-comparison.js';
import type { Delivery } from './rehearsal-delivery.js';
import { startModule, type RehearsedModule } from './rehearsal-module.js';
import { blindSpots, uncalledListeners } from './rehearsal-notes.js';
import { byCoverage } from './rehearsal-order.js';
import { familyOf, plansOfDeliveries, type Plan, type RehearsalFault } from './rehearsal-plans.js';
import { assertNoRejection, diagnosisOf, omissionsText } from './rehearsal-report.js';
import { RehearsalRun } from './rehearsal-run.js';
import { play, type RehearsedApplication, type Scenario } from './rehearsal-stage.js';
import { Trials, type Verdict } from './rehearsal-trials.js';
import { differenceOf, type Snapshot } from './result-snapshot.js';

/** A scenario, together with the options that select its runs. */
export interface RehearsalOptions<App extends RehearsedApplication, Result = unknown> extends Scenario<App, Result> {
  /** The maximum number of runs with a fault. If more are possible, each fault of each listener is tried before any is repeated. Default 50. */
  readonly runsMax?: number;
  /** The seed that selects the runs when there are more than `runsMax`. Default 1. */
  readonly seed?: number;
  /** Performs only the run with this name, such as `Billing.charge#1:redelivered`. */
  readonly only?: string;
  /** Skips the runs for which this function returns true. Use it for faults whose consequences you accept. */
  readonly skip?: (run: { readonly listener: string; readonly fault: RehearsalFault; readonly name: string }) => boolean;
  /** The listeners that are meant to fail for every message of the scenario, such as `Audit.record`. Any other such listener fails the rehearsal. */
  readonly failingListeners?: readonly string[];
  /**
   * Also runs the scenario once as if every idempotent listener had `transaction: false`, and fails if the result differs. Use it when you add
   * `@Idempotent` to existing code. Default false, because code may rely on the rollback.
   */
  readonly compareWithoutTransaction?: boolean;
  /** Receives the list of what was not rehearsed, unless that list is empty. Default `console.info`. */
  readonly log?: (text: string) => void;
}

/** The options of a rehearsal that starts the application's root module itself. */
export interface ModuleRehearsalOptions<Result = unknown>
  extends RehearsedModule, Omit<RehearsalOptions<INestApplicationContext, Result>, 'app'> {}

/** The report of a rehearsal in which all runs had the same result. */
export interface RehearsalReport<Result = unknown> {
  /** The value that `observe` returned in the first run. Assert on it, because all runs could produce the same wrong result. */
  readonly result: Result;
  /** The names of the runs with a fault, and `without-transaction` for the run of `compareWithoutTransaction`. */
  readonly runs: readonly string[];
  readonly leftOut: readonly { readonly run: string; readonly reason: string }[];
  /** The listeners that the scenario never called, such as one whose message was still delayed at its end. No run has tested them. */
  readonly uncalledListeners?: readonly string[];
}

type Selection = Pick<RehearsalOptions<never>, 'only' | 'skip' | 'seed' | 'runsMax' | 'compareWithoutTransaction'>;

interface Outcome extends Verdict {
  readonly run: string;
  /** Undefined if the run was not performed. */
  readonly plan?: Plan | undefined;
}

const COMPARISON = 'without-transaction';
const RUNS_MAX = 50;
const NOT_SELECTED = 'the `only` option selects another run';

async function assertStable(play: () => Promise<Snapshot>, expected: Snapshot): Promise<void> {
  const again = await play();
  if (again.text !== expected.text)
    throw new Error(
      `two runs without an injected fault gave different results:\n${differenceOf(expected, again)}\n` +
        'Start each run with an empty database, and leave generated ids and times out of the result. If the results still differ, the scenario itself has a race condition.',
    );
}

function assertListenersWork(deliveries: readonly Delivery[], failingListeners: readonly string[] = []): void {
  const [first] = deliveries;
  if (first === undefined)
    throw new Error(
      'no listener was called in the scenario, so there is nothing to rehearse. ' +
        'Call init() in app(), and await every send in act(). For delayed messages, also call testing.advance() in act(). ' +
        'A listener on a controller also needs connectMicroservice() and startAllMicroservices() in app()',
    );
  if (deliveries.every(({ problem }) => problem !== undefined))
    throw new Error(
      `no listener succeeded in the run without an injected fault, so there is nothing to rehearse. ${first.listener.name}: ${first.problem}`,
    );
  const failing = new Map(
    deliveries.map(({ listener, problem }) => [listener.name, problem ?? 'it threw an error, although its message was acknowledged']),
  );
  for (const { listener, hasSucceeded } of deliveries) if (hasSucceeded) failing.delete(listener.name);
  for (const name of failingListeners)
    if (!failing.has(name)) throw new Error(`failingListeners names ${name}, but that listener succeeded or was not called`);
  for (const [name, problem] of failing)
    if (!failingListeners.includes(name))
      throw new Error(
        `${name} never succeeded, even without an injected fault (${problem}). If the test expects that, set failingListeners: ['${name}']`,
      );
}

/** @throws Error if the transactions change the result */
async function compare(clean: RehearsalRun, expected: Snapshot, replay: (run?: RehearsalRun) => Promise<Snapshot>): Promise<Outcome> {
  if (listenersWithTransaction(clean).length === 0)
    return { run: COMPARISON, reason: 'no listener ran in the transaction of a real database' };
  const change = await changeWithoutTransactions(clean, expected, replay);
  if (change === undefined) return { run: COMPARISON };
  await assertStable(replay, expected);
  throw new Error(change);
}

function reasonToOmit({ name, listener, fault, obstacle }: Plan, { only, skip }: Selection): string | undefined {
  if (only !== undefined) return name === only ? obstacle : NOT_SELECTED;
  return obstacle ?? (skip?.({ listener, fault: familyOf(fault), name }) === true ? 'skip() returned true' : undefined);
}

function assertKnownRun(plans: readonly Plan[], { only, compareWithoutTransaction }: Selection): void {
  const names = new Set(plans.map(({ name }) => name));
  if (compareWithoutTransaction === true) names.add(COMPARISON);
  if (only !== undefined && !names.has(only))
    throw new Error(`the scenario has no run named '${only}'. Available runs: ${[...names].join(', ')}`);
}

/** Stops at the first finding for each name. @returns the verdicts in the order of the plans */
async function tryPlans(plans: readonly Plan[], trials: Trials, selection: Selection): Promise<Outcome[]> {
  const { seed = 1, runsMax = RUNS_MAX } = selection;
  assertKnownRun(plans, selection);
  const verdicts = new Map<Plan, Verdict>(plans.map((plan) => [plan, { reason: reasonToOmit(plan, selection) }]));
  const failed = new Set<string>();
  const performed = new Set<Plan>();
  for (const plan of byCoverage(
    plans.filter((one) => verdicts.get(one)?.reason === undefined),
    seed,
  )) {
    if (failed.has(plan.name)) continue;
    const reason = trials.obstacleTo(plan) ?? (performed.size < runsMax ? undefined : 'runsMax was reached');
    const verdict: Verdict = reason === undefined ? await trials.judge(plan) : { reason };
    verdicts.set(plan, verdict);
    if (verdict.reason === undefined) performed.add(plan);
    if (verdict.finding !== undefined) failed.add(plan.name);
  }
  return [...verdicts].map(([plan, verdict]) => ({ run: plan.name, plan: performed.has(plan) ? plan : undefined, ...verdict }));
}

/**
 * Runs a scenario without faults, and then repeats it with each fault that production can cause, such as a duplicate, a failed statement or a
 * race between two calls. All runs must have the same result.
 * @throws Error that describes each run with a different result, and how to repeat that run
 */
export function rehearse<Result>(options: ModuleRehearsalOptions<Result>): Promise<RehearsalReport<Awaited<Result>>>;
/** Rehearses an application that the test starts itself, for example to override providers or to connect a microservice. */
export function rehearse<App extends RehearsedApplication, Result>(
  options: RehearsalOptions<App, Result>,
): Promise<RehearsalReport<Awaited<Result>>>;
/** If you specify only the type of the application, the result is `unknown`. */
export function rehearse<App extends RehearsedApplication>(options: RehearsalOptions<App>): Promise<RehearsalReport>;
export async function rehearse(options: ModuleRehearsalOptions | RehearsalOptions<INestApplicationContext>): Promise<RehearsalReport> {
  if ('app' in options) return rehearseScenario(options);
  if ((options as Partial<RehearsedModule>).module === undefined)
    throw new InvalidInput('module', 'rehearse needs an application: pass your root module as module, or a function that starts it as app');
  return rehearseScenario({ ...options, app: (testing) => startModule(options, testing) });
}

async function rehearseScenario(options: RehearsalOptions<INestApplicationContext>): Promise<RehearsalReport> {
  const { runsMax = RUNS_MAX, skip, only = COMPARISON, log = console.info } = options;
  if (!(runsMax >= 1)) throw new RangeError(`runsMax is ${runsMax}, but must be at least 1`);
  const clean = new RehearsalRun();
  const { result, snapshot: expected, setup } = await play(options, clean);
  const replay = async (run = new RehearsalRun(clean)) => {
    const { snapshot } = await play(options, run);
    if (run.injection === undefined) assertNoRejection(run);
    return snapshot;
  };
  assertNoRejection(clean);
  // The comparison comes first, because it also applies to a listener that fails, and may explain why it does.
  const compared = options.compareWithoutTransaction === true && only === COMPARISON ? [await compare(clean, expected, replay)] : [];
  assertListenersWork(clean.deliveries, options.failingListeners);
  await assertStable(replay, expected);
  const acceptsDelay = ({ listener, name }: Delivery) =>
    skip?.({ listener: listener.name, fault: 'overtaken', name: `${name}:overtaken` }) === true;
  const trials = new Trials({ clean, expected, play: replay, acceptsDelay });
  const verdicts = compared.concat(await tryPlans([...plansOfAct(clean), ...plansOfDeliveries(clean.deliveries)], trials, options));
  const runs = [...new Set(verdicts.flatMap(({ run, reason }) => (reason === undefined ? run : [])))];
  const leftOut = [
    ...new Map(verdicts.flatMap(({ run, reason }) => (reason === undefined ? [] : [[run + reason, { run, reason }] as const]))).values(),
  ];
  const findings = verdicts.flatMap(({ finding }) => finding ?? []);
  const performed = verdicts.flatMap(({ plan }) => plan ?? []);
  const omissions = omissionsText([...blindSpots(clean.deliveries, setup, performed), ...leftOut]);
  if (omissions !== undefined) log(omissions);
  if (findings.length > 0) {
    // A result that drifts slowly, such as a time in seconds, passes the first comparison. No listener may be blamed for it.
    await assertStable(replay, expected);
    const summary = `${findings.length} of ${runs.length} runs with an injected fault gave a different result.`;
    throw new Error([summary, ...diagnosisOf(findings, setup)].join('\n\n'));
  }
  return { result, runs, leftOut, uncalledListeners: uncalledListeners(clean.deliveries, setup) };
}
