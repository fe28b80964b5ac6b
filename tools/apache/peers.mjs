// Compiles the Java programs of the interoperability tests against Apache's artifacts. Jest calls the default export before the project `interop`.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';

const here = import.meta.dirname;
const cache = join(here, '../../.cache/apache');
const sources = join(here, '../../libs/rocketmq-core/test/interop/java');

/** Each folder of sources, with the artifacts against which it runs. */
const peers = {
  driver: ['client-5.5.1', 'client-5.3.3', 'client-4.9.8'],
  tools: ['tools-5.5.1', 'tools-5.3.3', 'tools-4.9.8'],
  tables: ['tools-5.5.1'],
  limits: ['broker-5.5.1'],
  filters: ['broker-5.5.1', 'broker-5.3.3'],
  settings: ['broker-5.5.1'],
  example: ['example-5.5.0'],
  exchange: ['client-3.2.6', 'client-4.0.0-incubating'],
  grpc: ['client-java-5.2.2'],
  shop: ['spring-boot-starter-2.3.6'],
  scrape: ['tools-4.9.8'],
};
/** The starter brings Spring 5.3, which scans class files itself and cannot read those of Java 25. */
const compilerOptions = { shop: ['--release', '17'] };

const filesIn = (folder) => readdirSync(folder).map((name) => join(folder, name));

/** Before 4.0 the packages had another name. @returns the sources to compile; copies in `folder` when they differ */
function sourcesFor(program, artifact, folder) {
  const files = filesIn(join(sources, program));
  if (!artifact.startsWith('client-3.')) return files;
  return files.map((file) => {
    const copy = join(folder, basename(file));
    writeFileSync(copy, readFileSync(file, 'utf8').replaceAll('org.apache.rocketmq', 'com.alibaba.rocketmq'));
    return copy;
  });
}

/** Prepares the folder for the classes. @returns the arguments of javac, as one argument of Compile.java */
function compilation(program, artifact, folder) {
  mkdirSync(folder, { recursive: true });
  // A file for the class path, which is too long for the command lines of some systems.
  const classPath = join(folder, 'class-path');
  writeFileSync(classPath, `-cp ${JSON.stringify(filesIn(join(cache, artifact, 'lib')).join(delimiter))}`);
  const options = ['-proc:none', '-encoding', 'UTF-8', ...(compilerOptions[program] ?? [])];
  return [...options, '-d', folder, `@${classPath}`, ...sourcesFor(program, artifact, folder)].join('\n');
}

/**
 * Fetches and compiles what is missing.
 * @returns a folder with a subfolder `<program>-<artifact>` for each peer. Its name contains a digest of the sources.
 * @throws Error with the output of Maven or of the compiler
 */
export default function compiledPeers() {
  const digest = createHash('sha1').update(JSON.stringify([peers, compilerOptions]));
  for (const program of Object.keys(peers)) for (const file of filesIn(join(sources, program))) digest.update(readFileSync(file));
  const target = join(cache, `peers-${digest.digest('hex').slice(0, 12)}`);
  if (existsSync(target)) return target;
  execFileSync(process.execPath, [join(here, 'fetch.mjs')], { stdio: ['ignore', 2, 'pipe'] });
  const partial = `${target}.${process.pid}`;
  try {
    const runs = Object.entries(peers).flatMap(([program, artifacts]) =>
      artifacts.map((artifact) => compilation(program, artifact, join(partial, `${program}-${artifact}`))),
    );
    execFileSync('java', ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', join(here, 'Compile.java'), ...runs], { stdio: 'pipe' });
    if (!existsSync(target)) renameSync(partial, target);
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
  return target;
}
