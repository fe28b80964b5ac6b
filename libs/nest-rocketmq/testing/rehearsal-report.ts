import { types } from 'node:util';
import { adviceFor, LATE_WORK } from './rehearsal-advice.js';
import type { Call, Step } from './rehearsal-call.js';
import type { Delivery } from './rehearsal-delivery.js';
import type { Plan, Fault } from './rehearsal-plans.js';
import type { RehearsalRun } from './rehearsal-run.js';
import type { Setup } from './rehearsal-stage.js';
import { oneLine, shortened } from './result-snapshot.js';

/** A run with a wrong result. */
export interface Finding {
  readonly plan: Plan;
  readonly run: RehearsalRun;
  readonly difference: string;
  /** Whether the calls of a race give the same result when one of them simply follows the other. */
  readonly isReordering?: boolean;
}

export interface Omission {
  readonly run: string;
  readonly reason: string;
}

const STEPS_MAX = 24;
const NAMES_MAX = 6;

const EVENTS: Readonly<Record<Fault, string>> = {
  redelivered: 'was redelivered after the listener had succeeded',
  'fails-at-statement': 'met a statement that failed once',
  'fails-before-send': 'met a send that failed once',
  'fails-after-send': 'met a send that failed although its message was stored',
  'fails-at-end': 'was retried, because the listener failed just before returning',
  'slow-send': 'caused a message that was handled before its send had returned',
  concurrent: 'was delivered twice at the same time',
  interleaved: 'was handled at the same time as',
  overtaken: 'was overtaken by later messages',
};

const messageOf = ({ messages: [{ topic, tags, body }] }: Delivery) =>
  `the message ${[topic, tags].filter(Boolean).join(':')} ${shortened(body.toString('utf8', 0, 1000))}`;

function eventOf({ plan: { fault, injection, deliveries }, run, isReordering }: Finding): string {
  if (run.target === undefined) {
    if (fault === 'slow-send') return 'a message was handled before its send had returned';
    return `${fault === 'fails-at-end' ? 'a commit failed after a send' : 'a send failed after a write'}, so the operation took effect only in part`;
  }
  if (injection.effect === 'race with act') return `${messageOf(run.target)} (A) ${EVENTS[fault]} a write of act() (B)`;
  const rival = run.deliveries.find(({ name }) => name === deliveries[1]?.name);
  if (rival === undefined)
    return `${messageOf(run.target)} ${injection.effect === 'crash' ? 'was redelivered after a crash' : EVENTS[fault]}`;
  const other = `${messageOf(rival)} in ${rival.listener.name}`;
  return isReordering === true
    ? `${messageOf(run.target)} and ${other} were handled out of order`
    : `${messageOf(run.target)} (A) ${EVENTS[fault]} ${other} (B)`;
}

function lineOf({ text, values, remark }: Step): string {
  // The column lists of an ORM would hide the table and the condition. A SELECT without FROM matches too, so that the text is scanned only once.
  const statement = text
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/\bSELECT (.*?)( FROM |$)/gi, (whole, columns: string, from: string) =>
      from !== '' && columns.length > 40 ? 'SELECT … FROM ' : whole,
    );
  const shownValues = Object.keys(values ?? {}).length > 0 && shortened(oneLine(values));
  return [shortened(statement), shownValues, remark && `<- ${remark}`].filter(Boolean).join('  ');
}

/** Shows the steps around the fault in the order in which they began. */
function timelineOf({ run: { race, targetCall }, isReordering }: Finding): string[] {
  const hit = targetCall?.hit ?? race?.rival.hit;
  if (targetCall === undefined || hit === undefined || isReordering === true) return [];
  const labelled = (label: string, { steps }: Call) =>
    steps
      .filter((step) => step === hit || step.kind !== 'enqueue')
      .flatMap((step) => (step.text === '' ? [] : { step, label, order: step.order ?? Infinity }));
  const all = race === undefined ? labelled('', targetCall) : [...labelled('A: ', race.held), ...labelled('B: ', race.rival)];
  all.sort((a, b) => a.order - b.order);
  const end = Math.max(STEPS_MAX, all.findLastIndex(({ order }) => order <= Number(hit.order)) + STEPS_MAX / 4);
  const lines = all.slice(end - STEPS_MAX, end).map(({ step, label }) => `  ${label}${lineOf(step)}`);
  return lines.length === 0
    ? []
    : ['The steps ran in this order:', ...(end > STEPS_MAX ? ['  …'] : []), ...lines, ...(end < all.length ? ['  …'] : [])];
}

/** @returns undefined if the run had no unhandled rejection */
export function rejectionText({ tracer: { lateWork } }: RehearsalRun): string | undefined {
  if (lateWork.rejection === undefined) return undefined;
  const { listener, reason } = lateWork.rejection;
  const cause = shortened(types.isNativeError(reason) ? String(reason) : oneLine(reason));
  return `work that ${listener} did not await caused an unhandled rejection, which would end the process (${cause})`;
}

/** Checks a run without a fault. */
export function assertNoRejection(run: RehearsalRun): void {
  const text = rejectionText(run);
  if (text !== undefined)
    throw new Error(`even without an injected fault, ${text}. ${LATE_WORK}.`, { cause: run.tracer.lateWork.rejection?.reason });
}

/** Describes each finding. One mistake usually shows in several runs, so a repeated diagnosis is shortened. */
export function diagnosisOf(findings: readonly Finding[], setup: Setup): string[] {
  const diagnoses = new Map<string, string[]>();
  for (const finding of findings) {
    const { plan, run, difference, isReordering } = finding;
    const advice = adviceFor(isReordering === true ? 'overtaken' : plan.fault, run, setup);
    const [key, repeat] = [`${plan.listener} ${advice}`, `Repeat this run with only: '${plan.name}'`];
    const headline = `${plan.listener}: ${eventOf(finding)}, and the result changed:`;
    const earlier = diagnoses.get(key);
    if (earlier === undefined) diagnoses.set(key, [headline, difference, ...timelineOf(finding), `${advice}.`, repeat]);
    else earlier.push(`The result also changed when ${eventOf(finding)}. ${repeat}`);
  }
  return [...diagnoses.values()].map((lines) => lines.join('\n'));
}

/** @returns undefined if everything was rehearsed */
export function omissionsText(omissions: readonly Omission[]): string | undefined {
  const lines = [...new Set(omissions.map(({ reason }) => reason))].map((reason) => {
    const names = omissions.flatMap((omission) => (omission.reason === reason ? omission.run : []));
    const rest = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
    return `- ${names.slice(0, NAMES_MAX).join(', ')}${rest}: ${reason}.`;
  });
  return lines.length === 0 ? undefined : ['The rehearsal left out the following, wholly or in part:', ...lines].join('\n');
}
