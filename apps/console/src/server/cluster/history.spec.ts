import { History, HISTORY_MS } from './history.js';

describe('History', () => {
  it('keeps one hour, with gaps where a key has no value', () => {
    const history = new History();
    history.add(0, new Map([['old', 1]]));
    history.add(1, new Map([['a', 2]]));
    history.add(1, new Map([['a', 9]]));
    history.add(HISTORY_MS, new Map([['b', 3]]));
    expect(history.at).toEqual([1, HISTORY_MS]);
    expect(history.valuesOf('old')).toEqual([null, null]);
    expect(history.valuesOf('a')).toEqual([2, null]);
    expect(history.valuesOf('b')).toEqual([null, 3]);
  });
});
