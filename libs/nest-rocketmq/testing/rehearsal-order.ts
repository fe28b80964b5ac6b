import { createHash } from 'node:crypto';
import type { Plan } from './rehearsal-plans.js';

const BODY_LENGTH_MAX = 1000;

/** Messages that share an id are likely to concern the same row. */
function sharedWords({ deliveries }: Plan): number {
  const [own = [], rival = []] = deliveries.map(({ messages: [{ body }] }) =>
    body.toString('utf8', 0, BODY_LENGTH_MAX).split(/[\s",:{}[\]]+/),
  );
  const words = new Set(rival);
  return own.filter((word) => words.has(word)).length;
}

/** Such races grow with the square of the number of listeners, and must not displace the other runs of their round. */
const isUnlikely = ({ injection }: Plan) => 'at' in injection && injection.at?.isUnlikely === true;

/** @returns a function that tells how often it has been given a key before */
function counter(): (key: string) => number {
  const counts = new Map<string, number>();
  return (key) => {
    const count = counts.get(key) ?? 0;
    counts.set(key, count + 1);
    return count;
  };
}

/** Orders the plans so that `runsMax` first covers each fault of each listener, then each place in its code, and only then its other messages. */
export function byCoverage(plans: readonly Plan[], seed: number): Plan[] {
  const [placeOf, roundOf] = [counter(), counter()];
  return plans
    .map((plan) => ({
      plan,
      place: isUnlikely(plan) ? plans.length : placeOf(`${plan.name} ${plan.deliveries[1]?.name}`),
      affinity: sharedWords(plan),
      lot: createHash('sha256').update(`${seed} ${plan.name}`).digest().readUInt32BE(),
    }))
    .sort((a, b) => b.affinity - a.affinity || a.lot - b.lot)
    .map(({ plan, place, lot }) => {
      const code = plan.deliveries.map(({ listener }) => listener.id).join() || plan.name;
      return { plan, place, lot, round: roundOf(`${code} ${plan.fault} ${place}`) };
    })
    .sort((a, b) => a.round - b.round || a.place - b.place || a.lot - b.lot)
    .map(({ plan }) => plan);
}
