// Joins compiled modules into a few files, because Node needs more time to find and link hundreds of small modules than to run them.
// Each class still exists once, classes and functions keep their names for stack traces, and dependencies stay in their packages.
import { cpSync, rmSync } from 'node:fs';
import { isAbsolute, join, relative, resolve, sep } from 'node:path';
import { build } from 'rolldown';
import { isPart } from './parts.mjs';
import { filesUnder, manifest } from './tree.mjs';

/** The entries of each layer, and the defaults that `tools/capture-release` reads. */
const LAYER_ENTRY = /^((src\/[^/]+|testing)\/(index|public)|src\/client\/config\/(client|producer)-options)\.js$/;

const nameOf = (project, file) => relative(join(project, 'dist'), file).replaceAll(sep, '/');
const filesOf = (project, extension) => filesUnder(resolve(project, 'dist')).filter((file) => file.endsWith(extension));

/** The ES modules that a project exports. A pattern stands for each file that matches it. */
const exportedBy = (project) =>
  Object.values(manifest(project).exports)
    .filter((target) => target.import !== undefined && !isPart(target))
    .flatMap((target) => {
      const [start, end] = resolve(project, target.import.default ?? target.import).split('*');
      return end === undefined ? [start] : filesOf(project, end).filter((file) => file.startsWith(start));
    });

function bundle(project, entries, { moduleSideEffects = () => true, isOutside = () => false, ...output }) {
  return build({
    cwd: resolve(project, 'dist'),
    input: Object.fromEntries(entries.map((file) => [nameOf(project, file).slice(0, -'.js'.length), file])),
    platform: 'node',
    tsconfig: false,
    // The manifests say `sideEffects: false`, which would remove the check of Nest that runs at import.
    treeshake: { moduleSideEffects },
    external: (id) => isOutside(id) || id.endsWith('.cjs') || !(id.startsWith('.') || isAbsolute(id)),
    // Rolldown requires the second value for groups that leave out their dependencies.
    preserveEntrySignatures: output.codeSplitting?.includeDependenciesRecursively === false ? 'allow-extension' : 'strict',
    // The sources import some modules of the same layer on demand, which shortens the start of the tests.
    checks: { ineffectiveDynamicImport: false, pluginTimings: false },
    // V8 keeps the text of a module in memory, so comments are removed. The one that names the source of each part stays.
    output: { dir: '.', minify: false, minifyInternalExports: false, keepNames: true, comments: false, ...output },
  });
}

async function replaceModules(project, entries, options) {
  const modules = filesOf(project, '.js').filter((file) => options.isOutside?.(file) !== true);
  const { output } = await bundle(project, entries, options);
  const written = new Set(output.map(({ fileName }) => fileName));
  for (const file of modules) if (!written.has(nameOf(project, file))) rmSync(file);
}

/** Makes one file of each layer, such as `store/store.js`, which its `index.js` re-exports. */
export function joinLayers(project) {
  const layerFileOf = (file) => {
    const [, layer] = /^src\/([^/]+)\/(?!(?:index|public)\.js)/.exec(nameOf(project, file)) ?? [];
    return layer && `src/${layer}/${layer}`;
  };
  const entries = filesOf(project, '.js').filter((file) => LAYER_ENTRY.test(nameOf(project, file)));
  return replaceModules(project, entries, {
    // These files only re-export, so a layer can import the file of another layer without loading them.
    moduleSideEffects: (file) => !/^src\/[^/]+\/(index|public)\.js$/.test(nameOf(project, file)),
    chunkFileNames: '[name].js',
    codeSplitting: { groups: [{ debugName: 'layers', name: layerFileOf }], includeDependenciesRecursively: false },
  });
}

/** The module itself, and the modules and packages that it imports directly or indirectly. */
function loadedBy(id, graph) {
  const loaded = new Set([id]);
  for (const one of loaded) for (const imported of graph.getModuleInfo(one)?.importedIds ?? []) loaded.add(imported);
  return loaded;
}

/**
 * Makes one file of the modules that the same entry points need, so that no entry point loads the optional peers of another. Those modules of
 * the first entry point that need no package but the core share one file, because they would otherwise form ten small ones.
 */
export function joinEntries(project, separateFiles) {
  const entries = [...exportedBy(project), ...separateFiles.map((name) => resolve(project, 'dist', name))];
  const isPlain = (id) => (id.endsWith('.js') ? isAbsolute(id) : id.startsWith('node:') || id.startsWith('rocketmq-core/'));
  const name = (id, graph) => (loadedBy(entries[0], graph).has(id) && [...loadedBy(id, graph)].every(isPlain) ? 'plain' : undefined);
  return replaceModules(project, entries, {
    chunkFileNames: 'src/shared-[hash].js',
    codeSplitting: { groups: [{ debugName: 'plain', name }] },
  });
}

/** Joins the modules of the command `rocketmq`. They stay in their folder, because some of them find files relative to themselves. */
export function joinCommands(project) {
  const folder = resolve(project, 'dist/cli') + sep;
  return replaceModules(project, [`${folder}main.js`], {
    isOutside: (id) => isAbsolute(id) && !id.startsWith(folder),
    chunkFileNames: 'cli/[name].js',
    // Rolldown expects these paths to be relative to `dist`.
    paths: (id) => (isAbsolute(id) ? `./${nameOf(project, id)}` : id),
  });
}

/** Writes the CommonJS form of the entry points into `dist/cjs`, with a file for each ES module. */
export async function writeCommonjs(project) {
  rmSync(join(project, 'dist/cjs'), { recursive: true, force: true });
  for (const file of filesOf(project, '.cjs')) cpSync(file, join(project, 'dist/cjs', nameOf(project, file)));
  await bundle(project, exportedBy(project), {
    dir: 'cjs',
    format: 'cjs',
    preserveModules: true,
    preserveModulesRoot: resolve(project, 'dist'),
    // Jest supports `import()` only with a flag.
    dynamicImportInCjs: false,
    esModule: true,
    strict: true,
  });
}
