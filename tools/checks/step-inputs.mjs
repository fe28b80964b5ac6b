// Finds the files that a step reaches although its `uses` leave them out. With such a file, `--resume` would keep an outdated result.
import { posix } from 'node:path';
import { isUsedBy } from '../ci/inputs.mjs';

const COMMENT_LINE = /^\s*(\/\/|\/?\*).*$/gm;
const QUOTED_PATH = /['"`]([\w./-]+)['"`]/g;
/** The path of a page is often joined from parts, so any mention of one stands for the whole manual. */
const PAGE_MENTION = /\.md['"`]|['"`/]docs['"`/]/;
const ANY_PAGE = 'docs/README.md';

/** @returns the files whose paths the code contains, relative to itself, its package or the root */
export function filesNamedIn(path, text, files) {
  if (!/\.[cm]?[jt]s$/.test(path)) return [];
  const code = text.replaceAll(COMMENT_LINE, '');
  const names = [...code.matchAll(QUOTED_PATH)].map(([, name]) => name);
  const bases = [posix.dirname(path), path.split('/', 2).join('/'), '.'];
  const paths = names.flatMap((name) => bases.map((base) => posix.join(base, name)));
  const candidates = paths.flatMap((named) => [named, named.replace(/\.js$/, '.ts'), `${named}.ts`]);
  if (PAGE_MENTION.test(code)) candidates.push(ANY_PAGE);
  return [...new Set(candidates)].filter((candidate) => files.has(candidate));
}

/**
 * @param entries the specs and programs that the step runs
 * @param namedBy returns the files that a file names
 */
export function inputViolations(name, step, entries, namedBy) {
  const violations = [];
  const origins = new Map(entries.map((path) => [path, 'its command']));
  for (const [path, origin] of origins) {
    if (!isUsedBy(step, path)) {
      violations.push(`the step "${name}" reaches ${path} through ${origin}, but its "uses" in tools/ci/steps.mjs leave that file out`);
      continue;
    }
    for (const named of namedBy(path)) if (!origins.has(named)) origins.set(named, path);
  }
  return violations;
}
