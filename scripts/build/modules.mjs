// Compiles every library and application to ES modules in its `dist`.
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { compile } from './compile.mjs';
import { joinCommands, joinEntries, joinLayers } from './layers.mjs';
import { filesUnder, isSource, namesIn, projects } from './tree.mjs';

/** [source, target] of the files that `tsconfig.build.json` of a project names. */
function filesOf(project) {
  const { compilerOptions, include, exclude } = JSON.parse(readFileSync(join(project, 'tsconfig.build.json'), 'utf8'));
  const [root, dist] = [compilerOptions.rootDir, compilerOptions.outDir].map((folder) => join(project, folder));
  return include
    .flatMap((folder) => filesUnder(join(project, folder)))
    .filter((file) => isSource(file) && !exclude.some((folder) => file.startsWith(join(project, folder, '/'))))
    .map((file) => [file, join(dist, relative(root, file)).replace(/ts$/, 'js')]);
}

// The output of a deleted source must not stay. The pages in `web` are built apart.
for (const dist of projects().map((project) => join(project, 'dist')))
  for (const name of namesIn(dist)) if (name !== 'web') rmSync(join(dist, name), { recursive: true });
const samplePage = ['page', 'audits', 'deliveries', 'elements', 'language'].map((name) => [
  `apps/sample-order/web/${name}.ts`,
  `apps/sample-order/dist/web/${name}.js`,
]);
const files = [...projects().flatMap(filesOf), ...samplePage];
await Promise.all(files.map(([source, target]) => compile(source, target)));
// The sample looks for its migrations beside its `src`, which is compiled to `dist/src` here.
cpSync('apps/sample-order/migrations', 'apps/sample-order/dist/migrations', { recursive: true });
await joinLayers('libs/rocketmq-core');
await joinCommands('apps/console');
// A joined file loads all its packages before it runs, but this check has to run before @nestjs/microservices is loaded.
await joinEntries('libs/nest-rocketmq', ['src/compat/check-at-import.js']);
