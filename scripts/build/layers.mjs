// Joins the compiled modules of each layer of rocketmq-core into one file, such as `store/store.js`, which its `index.js` re-exports.
// Node needs more time to find and link hundreds of small modules than to run them. Each class still exists once, functions keep their names for
// stack traces, and dependencies stay in their packages.
import { rmSync } from 'node:fs';
import { isAbsolute, relative, resolve, sep } from 'node:path';
import { build } from 'rolldown';
import { filesUnder } from './tree.mjs';

/** The entries of each layer, and the defaults that `tools/capture-release` reads. */
const ENTRY = /^((src\/[^/]+|testing)\/(index|public)|src\/client\/config\/(client|producer)-options)\.js$/;

export async function joinLayers(dist) {
  const nameOf = (file) => relative(dist, file).replaceAll(sep, '/');
  const modules = filesUnder(resolve(dist)).filter((file) => file.endsWith('.js'));
  const entries = modules.filter((file) => ENTRY.test(nameOf(file)));
  const layerFileOf = (file) => {
    const [, layer] = /^src\/([^/]+)\/(?!(?:index|public)\.js)/.exec(nameOf(file)) ?? [];
    return layer && `src/${layer}/${layer}`;
  };
  const { output } = await build({
    cwd: resolve(dist),
    input: Object.fromEntries(entries.map((file) => [nameOf(file).slice(0, -'.js'.length), file])),
    platform: 'node',
    tsconfig: false,
    external: (id) => id.endsWith('.cjs') || !(id.startsWith('.') || isAbsolute(id)),
    preserveEntrySignatures: 'allow-extension',
    // The CommonJS form has a file for each module, so dynamic imports within a layer still pay there.
    checks: { ineffectiveDynamicImport: false, pluginTimings: false },
    output: {
      dir: '.',
      chunkFileNames: '[name].js',
      codeSplitting: { groups: [{ debugName: 'layers', name: layerFileOf }], includeDependenciesRecursively: false },
      minify: false,
      minifyInternalExports: false,
      // V8 keeps the text of a module in memory. The comment that names the source of each part stays.
      comments: false,
    },
  });
  const written = new Set(output.map(({ fileName }) => fileName));
  for (const file of modules) if (!written.has(nameOf(file))) rmSync(file);
}
