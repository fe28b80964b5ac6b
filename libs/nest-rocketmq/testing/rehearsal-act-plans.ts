// Derives the faults that involve the scenario's own writes, which stand for the requests of users.
import type { Step } from './rehearsal-call.js';
import { isRequest, type Delivery } from './rehearsal-delivery.js';
import { planOf, racePoints, stepsOf, usesAnyOf, withoutRepeats, type Plan, type Fault } from './rehearsal-plans.js';
import { ACT, type Injection, type RehearsalRun } from './rehearsal-run.js';

/** The operation may have begun at any of its writes, of which the first one and this many of the last ones are tried. */
const STARTS_MAX = 3;
const CHANGE = /\b((update|upsert|delete)(One|Many\w*)?|replaceOne|findOneAnd\w+|bulkWrite)\b/i;

const failureAt = (at: Step): Injection => ({ target: ACT, effect: 'fail', at });

/** @param before the steps since the previous send */
function unannouncedWrites(before: readonly Step[]): Step[] {
  // A message in the outbox accounts for all writes up to its commit.
  const enqueued = before.findLast(({ kind }) => kind === 'enqueue');
  const end = before.findLastIndex(
    (step) => step === enqueued || (enqueued && step.kind === 'commit' && step.session === enqueued.session),
  );
  return before.slice(end + 1).filter(({ kind }) => kind === 'write');
}

/** A direct send and the writes since the previous message count as one operation, which must take effect completely or not at all. */
function plansOfSend(send: Step, before: readonly Step[], after: readonly Step[]): Plan[] {
  const writes = unannouncedWrites(before);
  const earlierFailures = [...new Set([...writes.slice(0, 1), ...writes.slice(-STARTS_MAX)])].map(failureAt);
  const plan = (fault: Fault, injection: Injection): Plan => ({
    name: `${ACT}#${send.nth}:${fault}`,
    listener: ACT,
    fault,
    injection,
    deliveries: [],
    earlierFailures: injection.effect === 'fail' ? earlierFailures : [],
  });
  const commit = after.find(({ kind, session }) => kind === 'commit' && writes.some((write) => write.session === session));
  return [
    ...(writes.length > 0 ? [plan('fails-before-send', failureAt(send))] : []),
    ...(commit === undefined ? [] : [plan('fails-at-end', failureAt(commit))]),
    ...(commit !== undefined || after[0]?.kind === 'write' ? [plan('slow-send', { target: ACT, effect: 'hold after', at: send })] : []),
  ];
}

/** A request can change a row between two statements of a listener, and a listener can change it between two statements of a request. */
function racesWith(delivery: Delivery, inPhase: readonly Step[]): Plan[] {
  if (delivery.problem !== undefined || isRequest(delivery.messages)) return [];
  const [steps, first] = [stepsOf(delivery), inPhase.findIndex(({ kind }) => kind === 'send' || kind === 'enqueue')];
  const changes = inPhase.slice(first + 1).filter(({ kind, text }) => kind === 'write' && CHANGE.test(text));
  return withoutRepeats(changes).flatMap((write) => {
    const race = { target: delivery.name, effect: 'race with act', write } as const;
    const isChanged = usesAnyOf([write]);
    const isOverwritten = steps.some(({ kind, tables }) => kind === 'write' && tables.some(isChanged));
    const injections = [...racePoints(steps, [write]).map((at) => ({ ...race, at })), ...(isOverwritten ? [race] : [])];
    return injections.map((injection) => planOf(delivery, 'interleaved', injection));
  });
}

export function plansOfAct({ scenario: { steps }, phaseStarts, deliveries }: RehearsalRun): Plan[] {
  return phaseStarts.flatMap((start, phase) => {
    const inPhase = steps.slice(start, phaseStarts[phase + 1]);
    const sends = [...inPhase.entries()].filter(([, { kind }]) => kind === 'send');
    return [
      ...sends.flatMap(([at, send], number) =>
        send.isDirect === true ? plansOfSend(send, inPhase.slice(sends[number - 1]?.[0] ?? 0, at), inPhase.slice(at + 1)) : [],
      ),
      ...deliveries.filter((delivery) => delivery.phase === phase).flatMap((delivery) => racesWith(delivery, inPhase)),
    ];
  });
}
