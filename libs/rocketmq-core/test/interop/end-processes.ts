import { JavaProcess } from '../kit/java-process.js';

// Runs after the hooks of the spec file. Remaining processes would outlive the run and keep their ports.
afterAll(async () => {
  expect(await JavaProcess.killAll()).toEqual([]);
});
