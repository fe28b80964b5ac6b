// Lists what the runs of a rehearsal could not check.
import { ANY_TABLE } from '../src/instrumentation.js';
import { isRequest, type Delivery } from './rehearsal-delivery.js';
import { stepsOf, type Plan } from './rehearsal-plans.js';
import type { Omission } from './rehearsal-report.js';
import type { Setup } from './rehearsal-stage.js';

const UNTESTED_READ =
  'the listener reads after it has written, and cannot see the uncommitted writes of concurrent calls. No run has tested that race. ' +
  'If the listener decides from the result, for example whether it has handled the last part of an order, send two such parts in act()';

/** The tables are not compared, because a view or a function can read any of them. */
function readsAfterWrite(delivery: Delivery): boolean {
  const steps = stepsOf(delivery);
  const [write, end] = [steps.findIndex(({ kind }) => kind === 'write'), steps.findLastIndex(({ kind }) => kind === 'end')];
  if (delivery.calls.at(-1)?.transaction !== 'real' || write < 0 || end < 0) return false;
  return steps.slice(write + 1, end).some(({ kind, tables }) => kind === 'read' || tables.includes(ANY_TABLE));
}

function untestedReads(all: readonly Delivery[], performed: readonly Plan[]): Omission[] {
  const names = new Set(all.filter(readsAfterWrite).map(({ listener }) => listener.name));
  for (const { injection, deliveries } of performed)
    if (injection.effect === 'race' && injection.at?.kind === 'end' && deliveries.every(readsAfterWrite))
      for (const { listener } of deliveries) names.delete(listener.name);
  return [...names].map((run) => ({ run, reason: UNTESTED_READ }));
}

/** @param performed the plans whose runs have met their fault */
export function blindSpots(deliveries: readonly Delivery[], { listeners, untraced }: Setup, performed: readonly Plan[]): Omission[] {
  const idle = listeners.filter((name) => !deliveries.some(({ listener }) => listener.name === name));
  return [
    ...idle.map((run) => ({ run, reason: 'the scenario never called the listener' })),
    ...deliveries.flatMap(({ name, messages }) =>
      isRequest(messages) ? { run: name, reason: 'faults are not injected into requests' } : [],
    ),
    ...untraced.map((run) => ({ run, reason: 'the statements of this client cannot be held or made to fail' })),
    ...untestedReads(deliveries, performed),
  ];
}
