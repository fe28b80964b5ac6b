import { version as swcVersion, transform } from '@swc/core';
import { execFile } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { mkdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';

const core = resolve(import.meta.dirname, '../..');
const repository = resolve(core, '../..');
const CACHE = join(repository, '.cache/compiled-core');
const run = promisify(execFile);

type NamedText = readonly [name: string, text: string];

/**
 * Compiles the sources of this package to JavaScript in `folder`, without a type check, in a fraction of the time of a build.
 * @param more further folders of the package to compile
 */
export async function compileCore(folder: string, more: readonly string[] = []): Promise<void> {
  await compileFrom(core, folder, ['src', ...more]);
}

/** Takes the sources of a release in `released/` from the history of the repository, which a shallow clone lacks. @returns the folder that has `src` */
export async function releasedSources(version: string, library: string, folder: string): Promise<string> {
  const { commit } = JSON.parse(await readFile(join(repository, 'released', version, 'release.json'), 'utf8')) as { commit: string };
  const archive = await made(join(folder, 'sources', `${library}.tar`));
  await run('git', ['archive', '--output', archive, `${commit}:libs/${library}`, 'src'], { cwd: repository });
  await run('tar', ['-xf', archive], { cwd: dirname(archive) });
  return dirname(archive);
}

/** Compiles the sources that this package had in a release. */
export async function compileRelease(version: string, folder: string): Promise<void> {
  await compileFrom(await releasedSources(version, 'rocketmq-core', folder), folder, ['src'], version);
}

async function compileFrom(root: string, folder: string, parts: readonly string[], version = 'current'): Promise<void> {
  await writeFile(await made(join(folder, 'package.json')), '{"type":"module"}');
  await symlink(join(repository, 'node_modules'), join(folder, 'node_modules'), 'junction');
  for (const part of parts) {
    const files = await compiledOnce(sourcesIn(root, part), join(CACHE, `${version}-${part.replaceAll('/', '-')}.json`));
    for (const path of new Set(files.map(([name]) => dirname(name)))) mkdirSync(join(folder, path), { recursive: true });
    // Each test gets its own copy, because some of them plant faults in it.
    for (const [name, code] of files) writeFileSync(join(folder, name), code);
  }
}

function sourcesIn(root: string, part: string): NamedText[] {
  return readdirSync(join(root, part), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.c?ts$/.test(name) && !/\.(spec|d)\.ts$/.test(name))
    .map((name) => [join(part, name), readFileSync(join(root, part, name), 'utf8')]);
}

/** Dozens of specs need the same output, so it is kept in a file until a source, the compiler or this module changes. */
async function compiledOnce(sources: readonly NamedText[], cacheFile: string): Promise<NamedText[]> {
  const inputs = [swcVersion, readFileSync(join(import.meta.dirname, 'compiled-core.ts')), ...sources.flat()];
  const digest = inputs.reduce((hash, input) => hash.update(input), createHash('sha1')).digest('hex');
  if (existsSync(cacheFile)) {
    const cached = JSON.parse(readFileSync(cacheFile, 'utf8')) as { digest: string; files: NamedText[] };
    if (cached.digest === digest) return cached.files;
  }
  const files = await Promise.all(sources.map(compile));
  const draft = await made(`${cacheFile}.${randomUUID()}`);
  await writeFile(draft, JSON.stringify({ digest, files }));
  // Windows refuses to replace a file that another worker is reading.
  await rename(draft, cacheFile).catch(() => rm(draft));
  return files;
}

async function compile([name, source]: NamedText): Promise<NamedText> {
  const { code } = await transform(source, {
    swcrc: false,
    jsc: { parser: { syntax: 'typescript' }, target: 'es2024' },
    module: name.endsWith('.cts') ? { type: 'commonjs', exportInteropAnnotation: true } : { type: 'es6' },
  });
  return [name.replace(/ts$/, 'js'), code];
}

async function made(path: string): Promise<string> {
  await mkdir(dirname(path), { recursive: true });
  return path;
}
