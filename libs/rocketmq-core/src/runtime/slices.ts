// A server has one thread, so work that grows with its contents runs in slices, between which it serves requests. Slices are counted in items
// and not in time, so that a simulation takes the same course on every machine.
import type { Clock } from './clock.js';

export type TurnClock = Pick<Clock, 'nextTurn'>;

/** Suits items that take at most about 0.1 ms each. */
const SLICE_SIZE = 100;

export const nextTurn = (clock: TurnClock): Promise<void> => new Promise((resolve) => clock.nextTurn(resolve));

/** Visits one item after the other. The first slice begins at once, and anything may change before each further one. */
export async function forEachInSlices<T>(
  clock: TurnClock,
  items: Iterable<T>,
  visit: (item: T) => unknown,
  sliceSize = SLICE_SIZE,
): Promise<void> {
  let count = 0;
  for (const item of items) {
    if (count > 0 && count % sliceSize === 0) await nextTurn(clock);
    count += 1;
    const result = visit(item);
    if (result instanceof Promise) await result;
  }
}

export async function mapInSlices<T, R>(
  clock: TurnClock,
  items: Iterable<T>,
  map: (item: T) => R | Promise<R>,
  sliceSize = SLICE_SIZE,
): Promise<R[]> {
  const results: R[] = [];
  const keep = (result: R) => results.push(result);
  const visit = (item: T) => {
    const result = map(item);
    return result instanceof Promise ? result.then(keep) : keep(result);
  };
  await forEachInSlices(clock, items, visit, sliceSize);
  return results;
}

/** Joins the pieces of a text that is encoded while it is read. Each piece is one slice. */
export async function joinInSlices(clock: TurnClock, pieces: Iterable<Buffer>): Promise<Buffer> {
  return Buffer.concat(await mapInSlices(clock, pieces, (piece) => piece, 1));
}
