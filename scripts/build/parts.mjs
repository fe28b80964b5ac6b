// The manual imports the other packages through entry points of the Nest package, such as `nest-rocketmq/core/client`. The full package contains
// those packages. With every other way to install, these entry points re-export the separate ones.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { manifest } from './tree.mjs';

export const isPart = (target) => target.import?.default?.startsWith('./dist/parts/') === true;

/** @returns each such entry point of a project, with the specifier that it re-exports */
export const partsOf = (project) =>
  Object.entries(manifest(project).exports ?? {})
    .filter(([, target]) => isPart(target))
    .map(([path, target]) => ({ target, specifier: `rocketmq-${path.slice('./'.length)}` }));

export function writeParts(project) {
  for (const { target, specifier } of partsOf(project))
    for (const file of [target.import, target.require].flatMap(Object.values)) {
      const code = file === target.require.default ? `module.exports = require('${specifier}');` : `export * from '${specifier}';`;
      mkdirSync(dirname(join(project, file)), { recursive: true });
      writeFileSync(join(project, file), `${code}\n`);
    }
}
