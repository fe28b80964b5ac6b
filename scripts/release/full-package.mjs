// Packs `nest-rocketmq` together with the packages that an application uses beside it, and with the servers. pnpm lets an application import only its direct dependencies, and
// links only their commands, so the others become entry points of this one: `rocketmq-core/client` turns into `nest-rocketmq/core/client`.
// They lie in plain folders, because the package managers do not agree on `bundleDependencies`.
// Usage: npm run package [-- <folder>]      the default folder is artifacts/release
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import { filesUnder, manifest } from '../build/tree.mjs';
import { ALWAYS_PACKED, copyPackage, packCopies, withStaging } from './staging.mjs';

const MAIN = 'libs/nest-rocketmq';
/** The included packages by their folders in the full one. */
const INCLUDED = {
  core: 'libs/rocketmq-core',
  console: 'apps/console',
  grpc: 'libs/rocketmq-grpc',
  server: 'libs/rocketmq-server',
  broker: 'apps/broker',
  namesrv: 'apps/namesrv',
};
/** The folder in the full package and the project of each part. */
export const PARTS = [['', MAIN], ...Object.entries(INCLUDED)];
/** Stands in for the `exports` of a server, which has none. */
const ALL_FILES = { './*': './*' };
const SPECIFIER = new RegExp(
  String.raw`(?<=\b(?:from |import |import\(|require\(|require\.resolve\()['"])rocketmq-(?=(?:${Object.keys(INCLUDED).join('|')})[/'"])`,
  'g',
);

export const fullTarballName = () => `nest-rocketmq-full-${manifest(MAIN).version}.tgz`;

/** @returns the source code with each import of an included package replaced by its entry point in the full package */
export const withFullImports = (code) => code.replaceAll(SPECIFIER, 'nest-rocketmq/');

/** Moves the paths in a value of `exports` or `bin` into a folder. */
function under(folder, target) {
  if (typeof target === 'string') return `./${folder}/${target.replace(/^\.\//, '')}`;
  return Object.fromEntries(Object.entries(target).map(([key, value]) => [key, under(folder, value)]));
}

export function fullManifest() {
  const main = manifest(MAIN);
  const parts = Object.entries(INCLUDED).map(([folder, project]) => ({ ...manifest(project), folder }));
  const merged = (field) => Object.assign({}, ...[main, ...parts].map((one) => one[field]));
  const dependencies = merged('dependencies');
  const peers = Object.entries(merged('peerDependencies')).filter(
    ([name]) => !(name in dependencies) && !parts.some((part) => part.name === name),
  );
  const isOptional = (name) =>
    [main, ...parts].every((one) => one.peerDependencies?.[name] === undefined || one.peerDependenciesMeta?.[name]?.optional);
  const entries = parts.flatMap(({ folder, exports = ALL_FILES }) =>
    Object.entries(under(folder, exports)).map(([path, target]) => [folder + path.slice(1), target]),
  );
  // For the module resolution `node10`, which ignores `exports`.
  const types = parts.flatMap(({ folder, types, typesVersions }) =>
    Object.entries({ ...(types && { '': [types] }), ...typesVersions?.['*'] }).map(([path, [file]]) => [
      posix.join(folder, path),
      [under(folder, file)],
    ]),
  );
  // The full package contains whatever its parts contain.
  const files = parts.flatMap(({ folder, files }) => [...ALWAYS_PACKED, ...files].map((pattern) => pattern.replace(/^!?/, `$&${folder}/`)));
  return {
    ...main,
    exports: { ...main.exports, ...Object.fromEntries(entries.map(([path, target]) => [`./${path}`, target])) },
    typesVersions: { '*': { ...main.typesVersions['*'], ...Object.fromEntries(types) } },
    bin: Object.assign({}, ...parts.map(({ folder, bin = {} }) => under(folder, bin))),
    files: [...main.files, ...files],
    dependencies,
    peerDependencies: Object.fromEntries(peers),
    peerDependenciesMeta: Object.fromEntries(peers.filter(([name]) => isOptional(name)).map(([name]) => [name, { optional: true }])),
  };
}

function rewriteImports(folder) {
  for (const file of filesUnder(folder).filter((path) => /\.c?[jt]s$/.test(path))) {
    const code = readFileSync(file, 'utf8');
    if (code.includes('rocketmq-')) writeFileSync(file, withFullImports(code));
  }
}

/** Builds what is outdated, and writes the tarball into a folder. @param fields are added to its manifest @returns its path */
export const packFull = (folder, fields = {}) =>
  withStaging((staging) => {
    for (const [part, project] of PARTS) {
      // The resolution `node10` finds `nest-rocketmq/console` by the `main` and `types` of that folder. The servers print their `description` in the help.
      const { name, version, description, type, sideEffects, main, types } = manifest(project);
      const own = project === MAIN ? { ...fullManifest(), ...fields } : { name, version, description, type, sideEffects, main, types };
      copyPackage(project, join(staging, part), own);
    }
    rewriteImports(staging);
    packCopies(staging, ['.'], staging);
    // The name that npm gives the file belongs to the separate package.
    const { name, version } = manifest(MAIN);
    const tarball = join(folder, fullTarballName());
    cpSync(join(staging, `${name}-${version}.tgz`), tarball);
    return tarball;
  });

if (process.argv[1] === import.meta.filename) {
  const [folder] = process.argv.slice(2);
  console.log(packFull(folder === undefined ? 'artifacts/release' : resolve(process.env.INIT_CWD ?? '.', folder)));
}
