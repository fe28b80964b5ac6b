// Jest runs this file before each spec. The probe records which central functions the spec calls, and throws in the one that MUTATED_FILE selects.
const { appendFileSync } = require('node:fs');

const called = new Set();
const { MUTATION_CALLS, MUTATED_FILE } = process.env;

globalThis.mutationProbe = (file) => {
  if (!called.has(file)) appendFileSync(MUTATION_CALLS, `${JSON.stringify([file, globalThis.expect.getState().testPath])}\n`);
  called.add(file);
  if (file === MUTATED_FILE) throw new Error(`the central function of ${file} has been broken on purpose`);
};
