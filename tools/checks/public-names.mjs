// Publishing a name is a promise, so it takes an entry in a committed list: the declarations of the newest release, or `released/next.json`.
import { join } from 'node:path';
import { manifest } from '../../scripts/build/tree.mjs';

const PACKAGES = ['libs/rocketmq-core', 'libs/nest-rocketmq', 'libs/rocketmq-grpc', 'libs/rocketmq-server', 'apps/console'];
/** Only the packages of this project use these entry points. */
const PRIVATE = ['./internal', './base', './launch', './gateway'];

/** The entry points of a checkout, each with the name that a program imports, its built declarations and its source. */
export function publicEntries(root) {
  return PACKAGES.flatMap((folder) => {
    const { name, exports } = manifest(join(root, folder));
    return Object.entries(exports)
      .filter(([path, target]) => !PRIVATE.includes(path) && target.import?.types !== undefined)
      .map(([path, target]) => {
        const { types } = target.import;
        const source = types.replace('./dist/', folder.startsWith('apps/') ? 'src/' : '').replace('.d.ts', '.ts');
        return { name: name + path.slice(1), types: join(root, folder, types), source: join(root, folder, source) };
      });
  });
}

/** Each argument has the names by entry point. @returns a sentence for each new name that `next` lacks, and for each that it has in vain */
export function unlistedNames({ exported, released, next }) {
  return Object.keys({ ...exported, ...next }).flatMap((entry) => {
    const added = (exported[entry] ?? []).filter((name) => !released[entry]?.includes(name));
    const listed = next[entry] ?? [];
    return [
      ...added
        .filter((name) => !listed.includes(name))
        .map((name) => `${entry}: ${name} is new; list it in released/next.json, or keep it private`),
      ...listed
        .filter((name) => !added.includes(name))
        .map((name) => `${entry}: ${name} is no new export; remove it from released/next.json`),
    ];
  });
}
