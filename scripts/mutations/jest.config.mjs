// The projects of `npm test`, with a probe in each central function.
import { join } from 'node:path';
import base from '../../jest.config.mjs';

const here = (name) => join(import.meta.dirname, name);
const rootDir = here('../..');
const withProbes = (project) => ({
  ...project,
  rootDir,
  transform: Object.fromEntries(
    Object.entries(project.transform).map(([files, [, options]]) => [files, [here('transformer.cjs'), options]]),
  ),
  setupFilesAfterEnv: [here('probe.cjs')],
});

export default {
  ...base,
  rootDir,
  reporters: ['default', here('first-failure.cjs')],
  projects: base.projects.filter(({ displayName }) => ['unit', 'suites'].includes(displayName)).map(withProbes),
};
