import { transform } from '@swc/core';
import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compileCore, compileRelease, releasedSources } from '../../../rocketmq-core/test/kit/compiled-core.js';

const library = resolve(import.meta.dirname, '../..');

/**
 * Compiles rocketmq-core, this library and some of its test programs to JavaScript in `folder`, for child processes.
 * @param programs paths below the library, without `.ts`
 * @param release makes today's programs use the libraries of that release
 * @returns the paths of the compiled programs
 */
export async function compileNest(folder: string, programs: readonly string[], release?: string): Promise<readonly string[]> {
  const [core, nest] = [join(folder, 'core'), join(folder, 'nest')];
  await (release === undefined ? compileCore(core) : compileRelease(release, core));
  const root = release === undefined ? library : await releasedSources(release, 'nest-rocketmq', nest);
  const names = await readdir(join(root, 'src'), { recursive: true });
  const sources = names.filter((name) => /\.c?ts$/.test(name) && !name.endsWith('.spec.ts')).map((name) => join('src', name));
  const to = { nest, coreUrl: pathToFileURL(join(core, 'src')).href };
  await Promise.all([...sources.map((name) => compile(root, name, to)), ...programs.map((name) => compile(library, `${name}.ts`, to))]);
  await writeFile(join(nest, 'package.json'), JSON.stringify({ name: 'nest-rocketmq', type: 'module', exports: './src/index.js' }));
  await symlink(resolve(library, '../../node_modules'), join(nest, 'node_modules'), 'junction');
  return programs.map((name) => join(nest, `${name}.js`));
}

async function compile(root: string, name: string, { nest, coreUrl }: { readonly nest: string; readonly coreUrl: string }): Promise<void> {
  const { code } = await transform(await readFile(join(root, name), 'utf8'), {
    swcrc: false,
    jsc: {
      parser: { syntax: 'typescript', decorators: true },
      transform: { legacyDecorator: true, decoratorMetadata: true },
      target: 'es2024',
      keepClassNames: true,
    },
    module: name.endsWith('.cts') ? { type: 'commonjs', exportInteropAnnotation: true } : { type: 'es6' },
  });
  const target = join(nest, name.replace(/ts$/, 'js'));
  await mkdir(dirname(target), { recursive: true });
  await writeFile(target, code.replaceAll(/(['"])rocketmq-core\/(?:internal\/)?([a-z-]+)\1/g, `'${coreUrl}/$2/index.js'`));
}
