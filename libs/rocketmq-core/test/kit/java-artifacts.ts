import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** The artifacts of `tools/apache/fetch.mjs`. */
export type ApacheArtifact = 'namesrv' | 'broker' | 'client' | 'tools' | 'example' | 'proxy' | 'spring-boot-starter';

/** The root of the work tree. The artifacts are in its cache, outside the packages. */
function repositoryRoot(): string {
  for (let folder = process.cwd(); ; folder = dirname(folder)) {
    if (existsSync(join(folder, 'tools/apache/fetch.mjs'))) return folder;
    if (folder === dirname(folder))
      throw new Error('the suites against Apache RocketMQ run inside the work tree: no tools/apache/fetch.mjs above ' + process.cwd());
  }
}

/**
 * Class path of one Apache artifact with its dependencies. The first call fetches them with Maven.
 * @throws Error with Maven's output when it cannot be fetched.
 */
export function apacheClassPath(kind: ApacheArtifact, version: string): string {
  const root = repositoryRoot();
  const folder = join(root, '.cache/apache', `${kind}-${version}`);
  if (!existsSync(join(folder, 'complete'))) {
    const fetched = spawnSync(process.execPath, [join(root, 'tools/apache/fetch.mjs'), `${kind}-${version}`], { encoding: 'utf8' });
    if (fetched.status !== 0) throw new Error(fetched.stderr);
  }
  return join(folder, 'lib', '*');
}

/** Before 4.0 the packages had another name. @returns the sources to compile; copies in `folder` when they differ */
function sourcesFor(version: string, files: readonly string[], folder: string): readonly string[] {
  if (!version.startsWith('3.')) return files;
  return files.map((file) => {
    const copy = join(folder, basename(file));
    writeFileSync(copy, readFileSync(file, 'utf8').replaceAll('org.apache.rocketmq', 'com.alibaba.rocketmq'));
    return copy;
  });
}

/**
 * Compiles the Java programs below `test/interop/java` against an Apache artifact. The name of the returned folder contains a digest of the sources.
 * @throws Error with the compiler's output.
 */
export function compiledClasses(
  program: 'driver' | 'tools' | 'tables' | 'limits' | 'filters' | 'settings' | 'example' | 'exchange' | 'shop' | 'scrape',
  kind: ApacheArtifact,
  version: string,
): string {
  const root = repositoryRoot();
  const sources = join(root, 'libs/rocketmq-core/test/interop/java', program);
  const files = readdirSync(sources).map((name) => join(sources, name));
  const digest = createHash('sha1');
  for (const file of files) digest.update(readFileSync(file));
  const target = join(root, '.cache/apache', `our-${program}-${version}-${digest.digest('hex').slice(0, 12)}`);
  if (existsSync(target)) return target;
  const partial = `${target}.${process.pid}`;
  mkdirSync(partial, { recursive: true });
  const quickStart = ['-J-XX:TieredStopAtLevel=1', '-J-XX:+UseSerialGC', '-proc:none'];
  const options = [...quickStart, '-nowarn', '-encoding', 'UTF-8', '-d', partial, '-cp', apacheClassPath(kind, version)];
  const compiled = spawnSync('javac', [...options, ...sourcesFor(version, files, partial)], { encoding: 'utf8' });
  if (compiled.status !== 0)
    throw new Error(`javac failed for ${program} with ${kind} ${version}: ${compiled.error?.message ?? compiled.stderr}`);
  if (existsSync(target)) rmSync(partial, { recursive: true });
  else renameSync(partial, target);
  return target;
}
