// Derives the faults that production could cause from what the listeners did in the run without a fault.
import { ANY_TABLE, CAUSE_ID } from '../src/instrumentation.js';
import type { Point, Step } from './rehearsal-call.js';
import { areOrdered, isRequest, retriesOf, type Delivery } from './rehearsal-delivery.js';
import type { Injection } from './rehearsal-run.js';

/** What production may do to one delivery, or to a send of the scenario. */
export type RehearsalFault =
  | 'redelivered'
  | 'fails-before-send'
  | 'fails-after-send'
  | 'fails-at-end'
  | 'concurrent'
  | 'interleaved'
  | 'overtaken';

export type Fault = RehearsalFault | 'fails-at-statement' | 'slow-send';

/** `skip` receives only the documented faults, so each other one counts as the fault that has the same consequences. */
export function familyOf(fault: Fault): RehearsalFault {
  if (fault === 'fails-at-statement') return 'fails-at-end';
  return fault === 'slow-send' ? 'interleaved' : fault;
}

/** One run with a fault. A fault that can occur at several steps, or with several rivals, has several plans with the same name. */
export interface Plan {
  readonly name: string;
  /** `Class.method`, or `act`. */
  readonly listener: string;
  readonly fault: Fault;
  readonly injection: Injection;
  /** The target and the rival in the run without a fault. */
  readonly deliveries: readonly Delivery[];
  /** Why the fault cannot be rehearsed. */
  readonly obstacle?: string | undefined;
  /** For a failure in `act`: the failures that would have kept its operation from taking any effect. */
  readonly earlierFailures?: readonly Injection[];
}

export const NO_OVERLAP =
  'the message cannot be handled at the same time as another message or a write of act(), which comes only after this one has been handled';
const NO_ROLLBACK = "the stand-in database cannot roll back the listener's writes";
const END: Point = { kind: 'end', nth: 1 };
const START: Point = { kind: 'start', nth: 1 };
/** A delivery is paired with this many earlier and later ones, so that the number of plans grows only in proportion to the scenario. */
const RIVALS_MAX = 30;

const isStatement = ({ kind }: Step) => kind === 'read' || kind === 'write';
export const isRehearsedRequest = ({ calls }: Delivery): boolean => calls.at(-1)?.isRepeatableRequest === true;
export const stepsOf = ({ calls }: Delivery): readonly Step[] => calls.at(-1)?.steps ?? [];

/** The first and the last round of a loop stand for all. */
export function withoutRepeats(steps: readonly Step[]): Step[] {
  const [first, last] = [steps.toReversed(), steps].map((list) => new Map(list.map((step) => [step.text, step])));
  return steps.filter((step) => first?.get(step.text) === step || last?.get(step.text) === step);
}

export function usesAnyOf(steps: readonly Step[]): (table: string) => boolean {
  const used = new Set(steps.filter(isStatement).flatMap(({ tables }) => tables));
  return (table) => used.has(table) || used.has(ANY_TABLE) || (table === ANY_TABLE && used.size > 0);
}

/** The end of a call has a statement only if the call runs in a real transaction. */
const isCommit = ({ kind, text }: Step): boolean => kind === 'commit' || (kind === 'end' && text !== '');

/**
 * The steps before which a rival can make a difference. They lie between two uses of a table that both calls use and one of them writes, or between such a
 * use and the commit. Writes come first, because most races are found there. A view, a function or a trigger can use a table that no statement names, so a commit is
 * tried even if the calls seem to have nothing in common.
 */
export function racePoints(steps: readonly Step[], ofRival: readonly Step[]): Point[] {
  const [isShared, isWritten] = [usesAnyOf(ofRival), usesAnyOf([...steps, ...ofRival].filter(({ kind }) => kind === 'write'))];
  const conflicts = (step: Step) => isStatement(step) && step.tables.some((table) => isShared(table) && isWritten(table));
  const first = steps.findIndex(conflicts);
  const commitsFrom = (start: number) => (start < 0 ? [] : withoutRepeats(steps.slice(start).filter(isCommit)));
  if (first < 0)
    return ofRival.some(isStatement) ? commitsFrom(steps.findIndex(isStatement)).map((step) => ({ ...step, isUnlikely: true })) : [];
  const [later, commits] = [withoutRepeats(steps.slice(first + 1)), commitsFrom(first)];
  const ofKind = (kind: Step['kind']) => later.filter((step) => step.kind === kind && conflicts(step));
  // A call that found nothing to do may write if it reads before its rival.
  const isIdle = steps[first]?.kind === 'read' && ofKind('write').length === 0;
  const nth = steps.slice(0, first).filter(({ kind }) => kind === 'write').length + 1;
  return [...(isIdle ? [{ kind: 'write', nth, isHypothetical: true } as const] : ofKind('write')), ...commits, ...ofKind('read')];
}

export function planOf(delivery: Delivery, fault: Fault, injection: Injection, obstacle?: string): Plan {
  return { name: `${delivery.name}:${fault}`, listener: delivery.listener.name, fault, injection, deliveries: [delivery], obstacle };
}

function failuresOf(delivery: Delivery): Plan[] {
  const [steps, transaction, isRetried] = [withoutRepeats(stepsOf(delivery)), delivery.calls.at(-1)?.transaction, retriesOf(delivery) > 0];
  const plan = (fault: Fault, effect: 'fail' | 'fail after' | 'crash') => (at: Point) => {
    const noRetry = isRetried || effect === 'crash' ? undefined : 'the listener has no retries, so it would give up its message';
    const obstacle = transaction === 'stand-in' ? NO_ROLLBACK : noRetry;
    return planOf(delivery, fault, { target: delivery.name, effect, at }, obstacle);
  };
  const sends = steps.filter(({ kind }) => kind === 'send');
  // Without retries only a crash repeats a call. In a transaction, a crash at the end stands for all earlier ones.
  const effect = isRetried || transaction !== 'none' ? 'fail' : 'crash';
  return [
    // The later a statement fails, the more work is half done.
    ...steps
      .filter((step) => isStatement(step) || (step.kind === 'enqueue' && step.text !== '' && sends.length === 0))
      .reverse()
      .map(plan('fails-at-statement', effect)),
    ...sends.map(plan('fails-before-send', effect)),
    ...sends.map(plan('fails-after-send', 'fail after')),
    ...(isRetried ? [plan('fails-at-end', 'fail')(END)] : []),
    plan('fails-at-end', 'crash')(END),
  ];
}

/** The listeners of a message can run before the writes that follow its send. */
function slowSendsOf(delivery: Delivery): Plan[] {
  const steps = stepsOf(delivery);
  const lastWrite = steps.findLastIndex((step) => step.kind === 'write' || isCommit(step));
  return withoutRepeats(steps.filter(({ isDirect }, at) => isDirect === true && at < lastWrite)).map((at) =>
    planOf(delivery, 'slow-send', { target: delivery.name, effect: 'hold after', at }),
  );
}

function duplicatesOf(delivery: Delivery): Plan[] {
  const { name, listener, idempotency } = delivery;
  if (listener.broadcasting === true || listener.orderly) return [];
  // The duplicate of an idempotent call waits for the key, wherever the first call is held.
  const points = idempotency === undefined ? racePoints(stepsOf(delivery), stepsOf(delivery)) : [];
  return [...points, START].map((at) => planOf(delivery, 'concurrent', { target: name, effect: 'race', rival: name, at }));
}

/** Maps each delivery to the one that has sent its message, unless several listeners may have sent it. */
function sendersIn(all: readonly Delivery[]): Map<Delivery, Delivery | undefined> {
  const receivers = new Map<string | undefined, Delivery[]>();
  for (const delivery of all)
    for (const { messageId } of delivery.messages) receivers.set(messageId, [...(receivers.get(messageId) ?? []), delivery]);
  const senderOf = ({ messages: [{ properties }] }: Delivery) => {
    const candidates = receivers.get(properties.get(CAUSE_ID)) ?? [];
    return candidates.length === 1 ? candidates[0] : undefined;
  };
  return new Map(all.map((delivery) => [delivery, senderOf(delivery)]));
}

function racesOf(delivery: Delivery, position: number, all: readonly Delivery[], senders: ReturnType<typeof sendersIn>): Plan[] {
  const follows = (effect: Delivery | undefined, cause: Delivery): boolean =>
    effect === cause || (effect !== undefined && follows(senders.get(effect), cause));
  const canOverlap = (other: Delivery) =>
    other.problem === undefined &&
    !isRequest(other.messages) &&
    !areOrdered(delivery, other) &&
    !follows(delivery, other) &&
    !follows(other, delivery);
  const later = all.slice(position + 1, position + 1 + RIVALS_MAX).filter(canOverlap);
  const earlier = all.slice(Math.max(0, position - RIVALS_MAX), position).filter(canOverlap);
  const isOpaque = (one: Delivery) => !stepsOf(one).some(isStatement);
  const beginsTogether = (rival: Delivery) =>
    rival === later.find(({ listener }) => listener.id === rival.listener.id) &&
    (rival.listener.id === delivery.listener.id || (isOpaque(delivery) && isOpaque(rival)));
  return [...later, ...earlier].flatMap((rival) =>
    [...racePoints(stepsOf(delivery), stepsOf(rival)), ...(beginsTogether(rival) ? [START] : [])].map((at) => ({
      ...planOf(delivery, 'interleaved', { target: delivery.name, effect: 'race', rival: rival.name, at }),
      deliveries: [delivery, rival],
      obstacle: rival.phase === delivery.phase ? undefined : NO_OVERLAP,
    })),
  );
}

/** A failure would only be sent to the caller, who decides whether to ask again. A crash, however, repeats the request while its caller waits. */
function plansOfRequest(delivery: Delivery): Plan[] {
  const { name: target, calls } = delivery;
  if (!isRehearsedRequest(delivery) || calls.at(-1)?.has('end') !== true) return [];
  const obstacle = calls.at(-1)?.transaction === 'stand-in' ? NO_ROLLBACK : undefined;
  const crash = (fault: Fault) => (at: Point) => planOf(delivery, fault, { target, effect: 'crash', at }, obstacle);
  const steps = withoutRepeats(stepsOf(delivery));
  return [
    planOf(delivery, 'redelivered', { target, effect: 'redeliver' }),
    planOf(delivery, 'concurrent', { target, effect: 'race', rival: target }),
    ...steps.filter(isStatement).reverse().map(crash('fails-at-statement')),
    ...steps.filter(({ kind }) => kind === 'send').map(crash('fails-before-send')),
    crash('fails-at-end')(END),
  ];
}

/** @returns every fault that the guarantees of the listeners leave possible */
export function plansOfDeliveries(all: readonly Delivery[]): Plan[] {
  const senders = sendersIn(all);
  return all.flatMap((delivery, position) => {
    const { name: target, messages, problem } = delivery;
    if (isRequest(messages)) return plansOfRequest(delivery);
    const plans = [
      planOf(delivery, 'redelivered', { target, effect: 'redeliver' }),
      ...failuresOf(delivery),
      ...slowSendsOf(delivery),
      ...duplicatesOf(delivery),
      ...racesOf(delivery, position, all, senders),
      // An orderly listener holds its queue meanwhile, so only the messages of other queues and listeners pass.
      planOf(delivery, 'overtaken', { target, effect: 'delay' }),
    ];
    const obstacle = `the listener fails even without an injected fault (${problem})`;
    return problem === undefined ? plans : plans.map((plan) => ({ ...plan, obstacle }));
  });
}
