import type { SeededRandom } from '../../testing/index.js';
import { sampleOf, sizes } from '../kit/sizes.js';
import type { DeadlyPoint } from './mortal-process.js';

/** Names of the operations of a process. It dies before and after each. */
export interface Deeds {
  /** Operations that run once for each message. */
  readonly often?: readonly string[];
  /** Operations that run for some messages, or a few times a second. */
  readonly seldom?: readonly string[];
  /** Full names of points that each message passes once. */
  readonly points?: readonly string[];
}

const OFTEN = 100;
const SELDOM = 4;

/** Returns each point of the sample `rounds` times in random order, each with a random number of passes before the kill. */
export function deadlyPoints({ often = [], seldom = [], points = [] }: Deeds, rounds: number, random: SeededRandom): DeadlyPoint[] {
  const around = (deeds: readonly string[]) => deeds.flatMap((deed) => [`before ${deed}`, `after ${deed}`]);
  const once = () => [
    ...[...around(often), ...points].map((point) => ({ point, count: 1 + random.below(OFTEN) })),
    ...around(seldom).map((point) => ({ point, count: 1 + random.below(SELDOM) })),
  ];
  return shuffled(Array.from({ length: rounds }, () => sampleOf(once(), sizes.deadlyPointsOneIn)).flat(), random);
}

function shuffled<T>(list: readonly T[], random: SeededRandom): T[] {
  const rest = [...list];
  return Array.from(list, () => rest.splice(random.below(rest.length), 1)[0] as T);
}
