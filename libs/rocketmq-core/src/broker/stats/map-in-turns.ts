import type { Clock } from '../../runtime/index.js';

const ITEMS_PER_TURN = 100;

/** As `map`, but lets the broker serve requests in between. */
export async function mapInTurns<T, R>(clock: Pick<Clock, 'nextTurn'>, items: Iterable<T>, map: (item: T) => R | Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (const item of items) {
    const result = map(item);
    results.push(result instanceof Promise ? await result : result);
    if (results.length % ITEMS_PER_TURN === 0) await new Promise<void>((resolve) => clock.nextTurn(resolve));
  }
  return results;
}
