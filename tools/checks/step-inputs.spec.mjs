import { helpers, pages, testsIn } from '../ci/inputs.mjs';
import { filesNamedIn, inputViolations } from './step-inputs.mjs';

const SPEC = 'libs/a/test/root/cuts.spec.ts';
const KIT = 'libs/a/test/kit/disks.ts';
const TOOL = 'tools/checks/formatted.mjs';
const files = new Set([SPEC, KIT, TOOL, 'docs/README.md']);

it.each([
  ["import { mount } from '../kit/disks.js';", [KIT]],
  ["compile(['test/kit/disks']);", [KIT]],
  [`spawn('node', ['${TOOL}']);`, [TOOL]],
  ["readFileSync(join(root, 'docs', name));", ['docs/README.md']],
  [`// See '${TOOL}' and 'start.md'.`, []],
])('finds the files that are named in %s', (code, named) => {
  expect(filesNamedIn(SPEC, code, files)).toEqual(named);
});

it('reports a spec, and a file that it reaches through a helper, unless the step declares them', () => {
  const named = { [SPEC]: [KIT], [KIT]: ['docs/README.md', SPEC] };
  const violationsWith = (uses) => inputViolations('root', { uses }, [SPEC], (path) => named[path] ?? []);
  expect(violationsWith([])).toEqual([expect.stringContaining(`reaches ${SPEC} through its command`)]);
  expect(violationsWith([testsIn('root'), helpers])).toEqual([expect.stringContaining(`reaches docs/README.md through ${KIT}`)]);
  expect(violationsWith([testsIn('root'), helpers, pages])).toEqual([]);
  expect(violationsWith(undefined)).toEqual([]);
});
