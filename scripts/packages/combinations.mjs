// The projects in which the contract specs run: lowest and newest release of each Nest that the libraries accept, as ES modules and as CommonJS, with
// Jest and with Vitest: 16 combinations in all.
// Vitest itself is an ES module, but it runs test files that are CommonJS, and leaves their `require` of what is installed to Node.
// Nest 12 consists of ES modules. Before Node 24.9 Jest cannot load them by `require`, so a transform compiles Nest to CommonJS.

// Nest 11.0.0 does not support transports from a factory.
const lowest = { nest: '11.0.0', without: ['factory.spec.ts'] };

/** `node10` is the module resolution of projects from before Nest 11.1. It ignores `exports`. */
export const combinations = [
  { ...lowest, form: 'commonjs', runner: 'jest', resolution: 'node10' },
  { nest: '^11', form: 'module', runner: 'vitest' },
  { nest: '^12', form: 'module', runner: 'jest' },
];

/** The other combinations, for the long run. `compiled`: packages that are compiled to CommonJS for Jest. */
export const furtherCombinations = [
  { nest: '^11', form: 'commonjs', runner: 'jest' },
  { nest: '12.0.1', form: 'module', runner: 'vitest' },
  { nest: '^12', form: 'module', runner: 'vitest' },
  { ...lowest, form: 'module', runner: 'vitest' },
  { ...lowest, form: 'module', runner: 'jest' },
  { ...lowest, form: 'commonjs', runner: 'vitest' },
  { nest: '^11', form: 'module', runner: 'jest' },
  { nest: '^11', form: 'commonjs', runner: 'vitest' },
  { nest: '12.0.1', form: 'module', runner: 'jest' },
  { nest: '12.0.1', form: 'commonjs', runner: 'vitest' },
  { nest: '12.0.1', form: 'commonjs', runner: 'jest', compiled: '@nestjs' },
  { nest: '^12', form: 'commonjs', runner: 'vitest' },
  { nest: '^12', form: 'commonjs', runner: 'jest', compiled: '@nestjs' },
];

/** What the application has in which each command of docs/install.md runs. With Terminus it also checks the health indicator. */
export const installs = {
  oneTarball: { nest: '^11', terminus: '^11' },
  tarballs: { nest: '^11' },
  pnpm: { nest: '^12' },
  folders: { nest: '^12', terminus: '^12' },
};

/** Terminus 11 requires Nest 11; Terminus 12 accepts Nest 11 and 12. */
export const furtherHealthChecks = [
  { nest: '11.0.0', terminus: '11.0.0' },
  { nest: '^11', terminus: '^12' },
  { nest: '12.0.1', terminus: '12.0.0' },
];

// These are used only here; the repository itself uses Jest and npm.
export const VITEST = '4.1.12';
export const PNPM = '10';
