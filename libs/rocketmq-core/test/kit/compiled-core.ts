import { transform } from '@swc/core';
import { execFile } from 'node:child_process';
import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';

const core = resolve(import.meta.dirname, '../..');
const repository = resolve(core, '../..');
const parallel = 16;
const run = promisify(execFile);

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
  await compileFrom(await releasedSources(version, 'rocketmq-core', folder), folder, ['src']);
}

async function compileFrom(root: string, folder: string, parts: readonly string[]): Promise<void> {
  const files = (await Promise.all(parts.map((part) => sourcesIn(root, part)))).flat();
  await writeFile(await made(join(folder, 'package.json')), '{"type":"module"}');
  await symlink(join(repository, 'node_modules'), join(folder, 'node_modules'), 'junction');
  const compileNext = async (): Promise<void> => {
    for (let name = files.pop(); name !== undefined; name = files.pop()) await compile(root, name, folder);
  };
  await Promise.all(Array.from({ length: parallel }, compileNext));
}

async function sourcesIn(root: string, part: string): Promise<string[]> {
  const names = await readdir(join(root, part), { recursive: true });
  return names.filter((name) => /\.c?ts$/.test(name) && !/\.(spec|d)\.ts$/.test(name)).map((name) => join(part, name));
}

async function compile(root: string, name: string, folder: string): Promise<void> {
  const source = await readFile(join(root, name), 'utf8');
  const { code } = await transform(source, {
    swcrc: false,
    jsc: { parser: { syntax: 'typescript' }, target: 'es2023' },
    module: name.endsWith('.cts') ? { type: 'commonjs', exportInteropAnnotation: true } : { type: 'es6' },
  });
  await writeFile(await made(join(folder, name.replace(/ts$/, 'js'))), code);
}

async function made(path: string): Promise<string> {
  await mkdir(dirname(path), { recursive: true });
  return path;
}
