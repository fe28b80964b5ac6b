import { gateViolations, listingsOf } from './gate-coverage.mjs';

it('turns each call of Jest in a step into a listing with the same variables and arguments', () => {
  const step = `npm run --silent build && A=1 B=x:y npm run --silent jest -- --selectProjects services '/(a|b)' && node newest.mjs "C=2 npm test"`;
  expect(listingsOf(step)).toEqual([
    `A=1 B=x:y npm run --silent jest -- --selectProjects services '/(a|b)' --listTests`,
    'C=2 npm run --silent test -- --listTests',
  ]);
});

it('reports a spec that no gate runs, and one that only another gate runs', () => {
  const listed = { ci: new Set(['a.spec.ts', 'b.ci.spec.ts']), release: new Set(['c.release.spec.ts', 'e.spec.ts']), weekly: new Set() };
  const specs = ['a.spec.ts', 'b.ci.spec.ts', 'c.release.spec.ts', 'd.long.spec.ts', 'e.spec.ts'];
  expect(gateViolations(specs, listed)).toEqual([
    expect.stringContaining('d.long.spec.ts is named for the gate "weekly"'),
    expect.stringContaining('e.spec.ts is named for the gate "ci"'),
  ]);
});
