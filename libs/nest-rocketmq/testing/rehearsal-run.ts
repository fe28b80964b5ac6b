import type { FaultInjector, ListenerEndpoint, Messages } from '../src/instrumentation.js';
import { Call, type Point, type Script } from './rehearsal-call.js';
import {
  areOrdered,
  DeliveryNames,
  isRequest,
  needsRetry,
  problemOf,
  retriesOf,
  type Delivery,
  type Handle,
  type Results,
} from './rehearsal-delivery.js';
import { QUIET_MS, Scheduler } from './rehearsal-scheduler.js';
import { Tracer } from './rehearsal-tracer.js';

export const ACT = 'act';

/** What a run does to its `target`, which is the name of a delivery or `act`. */
export type Injection = { readonly target: string } & (
  | { readonly effect: 'redeliver' | 'delay' }
  | { readonly effect: 'fail' | 'fail after' | 'crash' | 'hold after'; readonly at: Point }
  // The target is held at the point while its rival runs. Without a point, the rival runs after the target.
  | { readonly effect: 'race'; readonly rival: string; readonly at?: Point }
  // The scenario is held before its write while the target runs up to the point, or to its end.
  | { readonly effect: 'race with act'; readonly write: Point; readonly at?: Point }
);

type Race = Extract<Injection, { effect: 'race' }>;

/** A delayed message comes before the retries, because the failed calls may be waiting for its effect. */
const LULL_RANK = { delayed: 0, scenario: 1, held: 2, retry: 3 };
const PATIENCE_MAX_MS = 3000;
const NEXT_TURN = -1;

function signal() {
  let resolve: () => void = () => undefined;
  return { promise: new Promise<void>((given) => (resolve = given)), resolve };
}

/** Records the deliveries of one run, and injects at most one fault. It repeats calls itself, so that no run has to wait for the broker's delays. */
export class RehearsalRun implements FaultInjector {
  readonly deliveries: Delivery[] = [];
  readonly tracer = new Tracer();
  readonly scheduler: Scheduler;
  readonly scenario: Call;
  /** The number of steps that the scenario had taken at its start, and at each `settle`. */
  readonly phaseStarts: number[] = [];
  /** The two calls of a race. `hasOverlapped` is false if the rival could not even begin its transaction. */
  race: { readonly held: Call; readonly rival: Call; readonly hasOverlapped: boolean } | undefined;
  /** The deliveries that did not occur while `cause` was delayed, and that can therefore only follow it. */
  successors: { readonly cause: string; readonly names: readonly string[] } | undefined;
  /** Grows with every delivery and every send. */
  activity = 0;
  isSettling = false;
  withoutTransactions = false;
  hasOutboxWork = () => Promise.resolve(false);
  /** The longest call of each listener, and the longest pauses before a step of the scenario and before a delivery. */
  private readonly pace = { callMs: new Map<string, number>(), stepMs: 0, arrivalMs: 0 };
  private readonly names: DeliveryNames;
  private readonly meeting = new AbortController();
  private firstOfRace: { readonly delivery: Delivery; results?: Promise<Results> } | undefined;
  private lastStepMs = 0;
  private isOver = false;

  /**
   * @param clean the first run, which had no fault
   * @param isPatient whether a delayed message waits through the pauses of the scenario
   */
  constructor(
    private readonly clean?: RehearsalRun,
    readonly injection?: Injection,
    private readonly isPatient = true,
  ) {
    this.names = new DeliveryNames(clean?.deliveries ?? []);
    this.scheduler = new Scheduler({
      countLockWaits: () => this.tracer.countLockWaits(),
      hasOutboxWork: () => this.hasOutboxWork(),
      usualMs: (listener) => clean?.pace.callMs.get(listener) ?? 0,
    });
    this.scenario = new Call({ notice: (call) => this.noticeScenario(call) }, ACT, this.scriptFor(ACT));
    // Between its steps the scenario does not count as running, because it may be waiting for a listener.
    this.scenario.hasEnded = true;
  }

  get target(): Delivery | undefined {
    return this.deliveries.find(({ name }) => name === this.injection?.target);
  }

  /** The call that the fault was meant for. */
  get targetCall(): Call | undefined {
    return this.injection?.target === ACT ? this.scenario : this.target?.calls[0];
  }

  async deliver({ settings: listener, idempotency }: ListenerEndpoint, messages: Messages, handle: Handle): Promise<Results> {
    const { scheduler, pace } = this;
    pace.arrivalMs = Math.max(pace.arrivalMs, scheduler.quietForMs);
    this.activity += 1;
    scheduler.notice();
    // The sender of a request is waiting for it, and may have the turn.
    if (!isRequest(messages)) await scheduler.turn(messages[0].physicalOffset, listener.name);
    const [name, phase] = [this.names.nameOf(listener.name, messages), this.phaseStarts.length - 1];
    const delivery: Delivery = { name, listener, idempotency, messages, handle, phase, calls: [], problem: undefined, hasSucceeded: false };
    this.deliveries.push(delivery);
    const isRepeated = this.injection?.target === name && isRequest(messages);
    const results = await this.retried(delivery, await (isRepeated ? this.repeatRequest(delivery) : this.firstAttempt(delivery)));
    delivery.problem = problemOf(results);
    return results;
  }

  readonly aroundMethod: FaultInjector['aroundMethod'] = (context, method) => this.tracer.aroundMethod(context, method);

  readonly beginRequest = this.tracer.beginRequest;

  readonly aroundSend: FaultInjector['aroundSend'] = (about, send) =>
    this.tracer.aroundSend(about, send).finally(() => {
      this.activity += 1;
      this.scheduler.notice();
    });

  beginPhase(): void {
    this.phaseStarts.push(this.scenario.steps.length);
    this.lastStepMs = performance.now();
    this.scheduler.notice();
  }

  /** A consumer whose offset was lost also repeats the later messages of an ordered queue. @returns whether this run redelivers a message */
  async redeliver(): Promise<boolean> {
    const { target, deliveries } = this;
    if (target === undefined || this.injection?.effect !== 'redeliver' || isRequest(target.messages)) return false;
    const repeated = deliveries.slice(deliveries.indexOf(target)).filter((later) => later === target || areOrdered(target, later));
    for (const delivery of repeated) await this.retried(delivery, await this.attempt(delivery).results);
    return true;
  }

  end(): void {
    this.isOver = true;
    this.scheduler.end();
  }

  private noticeScenario(call: Call): number {
    const { pace, lastStepMs } = this;
    this.lastStepMs = performance.now();
    pace.stepMs = Math.max(pace.stepMs, this.lastStepMs - lastStepMs);
    return this.scheduler.notice(call);
  }

  private scriptFor(name: string): Script | undefined {
    const { injection } = this;
    if (injection?.effect === 'race with act') return name === ACT ? this.holding('hold', injection.write, LULL_RANK.scenario) : undefined;
    if (injection?.target !== name || injection.effect === 'race' || !('at' in injection)) return undefined;
    const { effect, at } = injection;
    return effect === 'hold after' ? this.holding(effect, at, LULL_RANK.held) : { effect, at };
  }

  private holding(effect: 'hold' | 'hold after', at: Point, rank: number): Script {
    return { effect, at, until: () => this.scheduler.lull(rank, () => QUIET_MS) };
  }

  private async firstAttempt(delivery: Delivery): Promise<Results> {
    const { injection } = this;
    if (injection?.effect === 'race' && [injection.target, injection.rival].includes(delivery.name)) return this.meet(delivery, injection);
    if (injection?.target !== delivery.name) return this.attempt(delivery).results;
    if (injection.effect === 'race with act') return this.meetScenario(delivery, injection.at);
    if (injection.effect === 'delay') await this.delay(delivery);
    const script = this.scriptFor(delivery.name);
    const { call, results } = this.attempt(delivery, script);
    await results;
    await call.reclaimConnections();
    // A crashed process reports nothing, so the message returns without having used an attempt.
    return script?.effect === 'crash' && call.hit !== undefined ? this.attempt(delivery).results : results;
  }

  /** The caller is waiting, so the second call follows at once. Only that call replies. */
  private async repeatRequest(delivery: Delivery): Promise<Results> {
    const first = this.attempt(delivery, this.scriptFor(delivery.name), 0, true);
    if (this.injection?.effect !== 'race') await first.results.then(() => first.call.reclaimConnections());
    const [, results] = await Promise.all([first.results, this.attempt(delivery).results]);
    return results;
  }

  /** Waits until everything has happened that does not depend on the delivery, or until its rival has arrived. */
  private async delay({ name }: Delivery): Promise<void> {
    const { names, meeting } = this;
    await this.scheduler.lull(LULL_RANK.delayed, () => this.patienceMs, meeting.signal);
    if (!meeting.signal.aborted) this.successors = { cause: name, names: names.outstanding.map((later) => later.name) };
  }

  /** How long a delayed message waits for the next event. */
  private get patienceMs(): number {
    const { clean, scenario } = this;
    if (clean === undefined || !this.isPatient || scenario.isHeld) return QUIET_MS;
    const arrivalMs = this.names.outstanding.length > 0 ? clean.pace.arrivalMs : 0;
    const stepMs = !this.isSettling && scenario.steps.length < clean.scenario.steps.length ? clean.pace.stepMs : 0;
    return Math.min(PATIENCE_MAX_MS, QUIET_MS + 2 * Math.max(arrivalMs, stepMs));
  }

  private async meetScenario(delivery: Delivery, at: Point | undefined): Promise<Results> {
    const { scenario } = this;
    await this.scheduler.lull(LULL_RANK.delayed, () => this.patienceMs);
    if (!scenario.isHeld) return this.attempt(delivery).results;
    const { call, results } = this.attempt(delivery, at && this.holding('hold', at, LULL_RANK.held));
    this.race = { held: call, rival: scenario, hasOverlapped: true };
    return results;
  }

  /** The delivery that arrives first waits for the other one. */
  private async meet(delivery: Delivery, { target, rival, at }: Race): Promise<Results> {
    if (target === rival) {
      // Only the consumer that still owns the queue reports its result, and it may be either one.
      const [one, other] = await this.overlap(delivery, delivery, at);
      return problemOf(one) === undefined ? other : one;
    }
    const first = (this.firstOfRace ??= { delivery });
    if (first.delivery === delivery) await this.delay(delivery);
    if (this.successors !== undefined) return this.attempt(delivery).results;
    if (first.results !== undefined) return first.results;
    const isTarget = delivery.name === target;
    const both = isTarget ? this.overlap(delivery, first.delivery, at) : this.overlap(first.delivery, delivery, at);
    first.results = both.then((results) => results[isTarget ? 1 : 0]);
    this.meeting.abort();
    return (await both)[isTarget ? 0 : 1];
  }

  /** Runs one call up to the point, then its rival as far as that can get, and then one after the other to their end. */
  private async overlap(target: Delivery, other: Delivery, at: Point | undefined): Promise<[Results, Results]> {
    const { scheduler } = this;
    const release = signal();
    const held = this.attempt(target, at && { effect: 'hold', at, until: () => release.promise });
    await scheduler.turn(NEXT_TURN);
    // State in memory has no statements at which a call could be held. Two methods that begin together still overlap at each `await`.
    const together = () => (release.resolve(), release.promise);
    const { call: rival, results } = this.attempt(other, at?.kind === 'start' ? { effect: 'hold', at, until: together } : undefined);
    await scheduler.turn(NEXT_TURN);
    const last = rival.steps.at(-1);
    if (last !== undefined && rival.pending > 0) last.remark = 'waits for a lock';
    this.race = { held: held.call, rival, hasOverlapped: last !== undefined || rival.hasEnded || rival.pending > 0 };
    if (!rival.hasEnded) void rival.hold(scheduler.turn(NEXT_TURN));
    scheduler.resumeAll();
    release.resolve();
    return Promise.all([held.results, results]);
  }

  private async retried(delivery: Delivery, first: Results): Promise<Results> {
    const results = [...first];
    for (let retry = 1; retry <= retriesOf(delivery) && !this.isOver; retry += 1) {
      const failed = results.flatMap((result, at) => (needsRetry(result) ? [at] : []));
      const [head, ...rest] = delivery.messages.filter((_, at) => failed.includes(at));
      if (head === undefined) break;
      // An injected failure is retried at once, so that it is not combined with a delay.
      if (delivery.calls.at(-1)?.hit?.remark !== 'fails') {
        await this.scheduler.lull(LULL_RANK.retry, () => QUIET_MS * (this.isSettling ? 1 : retry));
        await this.scheduler.turn(head.physicalOffset, delivery.listener.name);
      }
      const again = await this.attempt({ ...delivery, messages: [head, ...rest] }, undefined, retry).results;
      failed.forEach((at, index) => (results[at] = again[index]));
    }
    delivery.hasSucceeded ||= results.includes(undefined) && (results.length > 1 || delivery.calls.at(-1)?.hasThrown === false);
    return results;
  }

  private attempt({ listener: { name }, messages, calls, handle }: Delivery, script?: Script, retry = 0, losesReply = false) {
    const { scheduler, pace } = this;
    const [call, startMs] = [new Call(scheduler, name, script), performance.now()];
    const copyOf = (message: Messages[0]) =>
      Object.create(message, { reconsumeTimes: { value: message.reconsumeTimes + retry } }) as Messages[0];
    call.losesReply = losesReply;
    calls.push(call);
    scheduler.notice(call);
    const results = this.tracer
      .inCall(call, () => handle([copyOf(messages[0]), ...messages.slice(1).map(copyOf)]))
      .finally(() => {
        pace.callMs.set(name, Math.max(pace.callMs.get(name) ?? 0, performance.now() - startMs));
        call.hasEnded = true;
        this.activity += 1;
        scheduler.notice(call);
        scheduler.resumeAll();
      });
    return { call, results };
  }
}
