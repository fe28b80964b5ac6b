import { RecentChanges } from './recent-changes.js';

const versionOf = (counter: number) => ({ counter, stateVersion: 0, timestamp: 1 });

it('names each row once that has changed since a version, until 5,000 later changes have replaced it', () => {
  const recent = new RecentChanges();
  recent.add(versionOf(0), ['a']);
  recent.add(versionOf(1), ['b', 'c']);
  recent.add(versionOf(2), ['b']);
  expect([0, 1, 2, 3].map((counter) => recent.since(versionOf(counter)))).toEqual([['a', 'b', 'c'], ['b', 'c'], ['b'], undefined]);
  for (let counter = 3; counter < 5000; counter += 1) recent.add(versionOf(counter), ['d']);
  expect([0, 1].map((counter) => recent.since(versionOf(counter)))).toEqual([undefined, ['b', 'c', 'd']]);
});
