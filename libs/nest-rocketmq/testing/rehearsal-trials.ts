import { lacksReply } from './rehearsal-advice.js';
import type { Delivery } from './rehearsal-delivery.js';
import { NO_OVERLAP, type Plan } from './rehearsal-plans.js';
import { rejectionText, type Finding } from './rehearsal-report.js';
import { RehearsalRun, type Injection } from './rehearsal-run.js';
import { differenceOf, type Snapshot } from './result-snapshot.js';

/** A run has passed, has found a mistake, or has shown nothing for the given reason. */
export interface Verdict {
  readonly finding?: Finding;
  readonly reason?: string | undefined;
}

interface TrialParts {
  readonly clean: RehearsalRun;
  readonly expected: Snapshot;
  readonly play: (run: RehearsalRun) => Promise<Snapshot>;
  /** Whether the test accepts the consequences of a delivery that is overtaken. */
  readonly acceptsDelay: (delivery: Delivery) => boolean;
}

interface Trial {
  readonly run: RehearsalRun;
  readonly snapshot: Snapshot;
  readonly hasFailed: boolean;
}

const ONE_TRANSACTION = 'the database pool allows only one transaction at a time, so the calls cannot overlap';

const needsTwoTransactions = ({ deliveries }: Plan) =>
  deliveries.length === 2 && deliveries.every(({ calls }) => calls.at(-1)?.transaction === 'real');

/** @returns why the run has not met its fault */
function missOf(plan: Plan, { race, targetCall }: RehearsalRun): string | undefined {
  if (targetCall === undefined) return 'the fault was not injected, because the targeted delivery did not occur in this run';
  if (plan.fault === 'interleaved' && race === undefined) return NO_OVERLAP;
  if ('at' in plan.injection && plan.injection.at?.isHypothetical !== true && targetCall.hit === undefined)
    return 'the call ran other statements than in the run without a fault, for example because of a changed order, so the fault did not apply';
  return race?.hasOverlapped === false && needsTwoTransactions(plan) ? ONE_TRANSACTION : undefined;
}

/** @returns how the calls for one request have disagreed about its reply */
function replyDifference({ fault }: Plan, run: RehearsalRun): string | undefined {
  if (fault !== 'redelivered' && fault !== 'concurrent') return undefined;
  if (lacksReply(run)) return '  the duplicate of the request got AlreadyHandledError instead of the reply';
  const replies = new Set(run.target?.calls.flatMap(({ replies }) => replies.slice(-1)));
  return replies.size > 1 ? '  the duplicate of the request got another reply than the first call had produced' : undefined;
}

/** Performs the runs with a fault, and judges their results. It remembers which calls have turned out to be unable to overlap. */
export class Trials {
  private readonly successors = new Map<string, readonly string[]>();
  private allowsOneTransaction = false;

  constructor(private readonly parts: TrialParts) {}

  /** @returns why an earlier run has ruled the plan out */
  obstacleTo(plan: Plan): string | undefined {
    const [one = '', other = ''] = plan.deliveries.map(({ name }) => name);
    if (this.successors.get(one)?.includes(other) === true || this.successors.get(other)?.includes(one) === true) return NO_OVERLAP;
    return this.allowsOneTransaction && needsTwoTransactions(plan) ? ONE_TRANSACTION : undefined;
  }

  async judge(plan: Plan): Promise<Verdict> {
    let trial = await this.perform(plan.injection);
    // The scenario may use a pause or a time limit to wait for the delayed message.
    if (trial.hasFailed && plan.fault === 'overtaken') trial = await this.perform(plan.injection, false);
    const { run, snapshot } = trial;
    const reason = missOf(plan, run);
    if (run.successors !== undefined) this.successors.set(run.successors.cause, run.successors.names);
    this.allowsOneTransaction ||= reason === ONE_TRANSACTION;
    const rejection = rejectionText(run);
    if (rejection !== undefined) return { finding: { plan, run, difference: `  ${rejection}` } };
    if (reason !== undefined) return { reason };
    if (run.targetCall?.hasLeaked === true) return { finding: { plan, run, difference: '  a database connection was not released' } };
    const difference = replyDifference(plan, run);
    if (difference !== undefined) return { finding: { plan, run, difference } };
    if (snapshot.text === this.parts.expected.text) return {};
    return this.judgeChange(plan, trial);
  }

  private async judgeChange(plan: Plan, trial: Trial): Promise<Verdict> {
    const { expected, acceptsDelay } = this.parts;
    const { fault, injection, earlierFailures = [] } = plan;
    const finding = { plan, run: trial.run, difference: trial.hasFailed ? trial.snapshot.text : differenceOf(expected, trial.snapshot) };
    if (earlierFailures.length > 0) return this.judgeAct(finding, trial, earlierFailures);
    if (injection.effect === 'race with act') return this.judgeRaceWithAct(finding, trial);
    if (injection.effect !== 'race' || fault !== 'interleaved') return { finding };
    const { target, rival, effect } = injection;
    const serialRuns = [
      { effect, target: rival, rival: target },
      { effect, target, rival },
    ];
    if (!(await this.resembles(trial, serialRuns))) return { finding };
    return plan.deliveries.some(acceptsDelay) ? {} : { finding: { ...finding, isReordering: true } };
  }

  /** The bounds of a request are unknown, so there are no serial runs with which the result could be compared. */
  private judgeRaceWithAct(finding: Finding, { hasFailed }: Trial): Verdict {
    if (hasFailed) return { reason: 'act() throws when it races with the listener, so the result could not be compared' };
    return finding.plan.deliveries.some(this.parts.acceptsDelay)
      ? { reason: 'skip() accepts that the result depends on the order' }
      : { finding };
  }

  private async judgeAct(finding: Finding, trial: Trial, earlierFailures: readonly Injection[]): Promise<Verdict> {
    if (!(await this.resembles(trial, earlierFailures))) return { finding };
    return trial.hasFailed ? { reason: 'observe() throws after act() has failed, so the result could not be compared' } : {};
  }

  private async resembles({ snapshot }: Trial, injections: readonly Injection[]): Promise<boolean> {
    for (const injection of injections) if ((await this.perform(injection)).snapshot.text === snapshot.text) return true;
    return false;
  }

  private async perform(injection: Injection, isPatient = true): Promise<Trial> {
    const run = new RehearsalRun(this.parts.clean, injection, isPatient);
    try {
      return { run, snapshot: await this.parts.play(run), hasFailed: false };
    } catch (error) {
      // No fault can explain that the application did not start.
      if (run.phaseStarts.length === 0) throw error;
      return { run, snapshot: { text: `  the scenario failed: ${String(error)}` }, hasFailed: true };
    }
  }
}
