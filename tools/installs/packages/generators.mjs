// Runs the generators of the installed package in an application from `nest new`, and then the application's own build and tests.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from './projects.mjs';
import { TIMEOUT_MS } from './terminal.mjs';
import { typedWith } from './tutorial.mjs';

const read = (name) => JSON.parse(readFileSync(join('libs/nest-rocketmq/schematics', name), 'utf8'));

/** Each generator with each value of `--type`. */
export const generators = Object.entries(read('collection.json').schematics).flatMap(([name, { schema }]) =>
  read(schema).properties.type.enum.map((type) => ({ name, type })),
);

/** @param chosen some of `generators` @returns a line for the log */
export async function runGenerators(application, chosen, { manager, env }) {
  const shell = (command) => run('sh', ['-c', typedWith(manager, command)], { cwd: application, env });
  for (const { name, type } of chosen) await shell(`npx --no-install nest g -c nest-rocketmq ${name} made-${type}-${name} --type ${type}`);
  const imports = readFileSync(join(application, 'src/app.module.ts'), 'utf8').match(/Listener \} from '\.\/made-/g) ?? [];
  assert.equal(imports.length, chosen.length, 'the module does not import each generated class');
  await shell('npm run build');
  const output = await shell(`npm test made- -- --testTimeout ${TIMEOUT_MS}`);
  assert.match(output, new RegExp(`Tests +${chosen.length} passed \\(${chosen.length}\\)`));
  return `generated code compiles and passes its specs: ${chosen.map(({ name, type }) => `${name} --type ${type}`).join(', ')}`;
}
