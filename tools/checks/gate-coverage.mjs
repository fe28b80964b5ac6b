// The rules by which the name of a spec selects its gate.

/** A call of Jest in a step: its variables, and its arguments up to the next command or the end of a nested script. */
const JEST_CALL = /((?:\w+=\S+ )*)npm (?:test|run --silent jest --( [^&"]*))/g;

/** @returns a command for each call of Jest in the step, which prints the files of that call instead of running them */
export const listingsOf = (command) =>
  [...command.matchAll(JEST_CALL)].map(
    ([, variables, args]) => `${variables}npm run --silent ${args === undefined ? 'test --' : `jest --${args.trimEnd()}`} --listTests`,
  );

/** The steps `packages` and `sample` copy these folders into an application, and run their specs with that application's own runner. */
const COPIED = ['tools/installs/packages/shop/', 'apps/sample-order/mysql/'];
const isCopied = (path) => COPIED.some((folder) => path.startsWith(folder));

const gateOf = (path) => (path.endsWith('.long.spec.ts') ? 'weekly' : path.endsWith('.release.spec.ts') ? 'release' : 'ci');

/** @param listed the set of files that each gate runs */
export const gateViolations = (specs, listed) =>
  specs
    .filter((path) => !isCopied(path) && !listed[gateOf(path)].has(path))
    .map((path) => `${path} is named for the gate "${gateOf(path)}", but no step of that gate in tools/ci/steps.mjs runs it`);
