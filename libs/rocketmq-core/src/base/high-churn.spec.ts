import { HighChurnMap } from './high-churn.js';

describe('HighChurnMap', () => {
  it('keeps the entries and the order of a Map while many entries come and go', () => {
    const [map, model] = [new HighChurnMap<number, number>(), new Map<number, number>()];
    for (let step = 0; step < 200; step++) {
      const [added, deleted] = [step % 13, (step * 5) % 11];
      map.set(added, step);
      model.set(added, step);
      expect(map.delete(deleted)).toBe(model.delete(deleted));
      expect([map.size, map.get(added), ...map.values()]).toEqual([model.size, model.get(added), ...model.values()]);
    }
  });
});
