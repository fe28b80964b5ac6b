import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import compiledPeers from '../../../../tools/apache/peers.mjs';

/** The artifacts of `tools/apache/fetch.mjs`. */
export type ApacheArtifact = 'namesrv' | 'broker' | 'client' | 'client-java' | 'tools' | 'example' | 'proxy' | 'spring-boot-starter';

const root = resolve(import.meta.dirname, '../../../..');

/**
 * Class path of one Apache artifact with its dependencies. The first call fetches them with Maven.
 * @throws Error with Maven's output when it cannot be fetched.
 */
export function apacheClassPath(kind: ApacheArtifact, version: string): string {
  const folder = join(root, '.cache/apache', `${kind}-${version}`);
  if (!existsSync(join(folder, 'complete'))) {
    const fetched = spawnSync(process.execPath, [join(root, 'tools/apache/fetch.mjs'), `${kind}-${version}`], { encoding: 'utf8' });
    if (fetched.status !== 0) throw new Error(fetched.stderr);
  }
  return join(folder, 'lib', '*');
}

/** The classes of a folder below `test/interop/java`, compiled against an Apache artifact. */
export function compiledClasses(program: string, kind: ApacheArtifact, version: string): string {
  const folder = join(compiledPeers(), `${program}-${kind}-${version}`);
  if (!existsSync(folder)) throw new Error(`tools/apache/peers.mjs does not list ${program} with ${kind}-${version}`);
  return folder;
}

/** The manual's table of tested versions comes from the same file. */
export const { apache: apacheVersions } = JSON.parse(readFileSync(join(root, 'tools/versions/versions.json'), 'utf8')) as {
  apache: { servers: { broker: string; client: string }[]; oldClients: string[]; spring: string };
};
