import { transform } from '@swc/core';
import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compileCore } from '../../../rocketmq-core/test/kit/compiled-core.js';

const library = resolve(import.meta.dirname, '../..');

/**
 * Compiles rocketmq-core, this library and some of its test programs to JavaScript in `folder`, for child processes.
 * @param programs paths below the library, without `.ts`
 * @returns the paths of the compiled programs
 */
export async function compileNest(folder: string, programs: readonly string[]): Promise<readonly string[]> {
  const [core, nest] = [join(folder, 'core'), join(folder, 'nest')];
  await compileCore(core);
  const names = await readdir(join(library, 'src'), { recursive: true });
  const sources = names.filter((name) => /\.c?ts$/.test(name) && !name.endsWith('.spec.ts')).map((name) => join('src', name));
  const to = { nest, coreUrl: pathToFileURL(join(core, 'src')).href };
  await Promise.all([...sources, ...programs.map((name) => `${name}.ts`)].map((name) => compile(name, to)));
  await writeFile(join(nest, 'package.json'), JSON.stringify({ name: 'nest-rocketmq', type: 'module', exports: './src/index.js' }));
  await symlink(resolve(library, '../../node_modules'), join(nest, 'node_modules'), 'junction');
  return programs.map((name) => join(nest, `${name}.js`));
}

async function compile(name: string, { nest, coreUrl }: { readonly nest: string; readonly coreUrl: string }): Promise<void> {
  const { code } = await transform(await readFile(join(library, name), 'utf8'), {
    swcrc: false,
    jsc: {
      parser: { syntax: 'typescript', decorators: true },
      transform: { legacyDecorator: true, decoratorMetadata: true },
      target: 'es2023',
      keepClassNames: true,
    },
    module: name.endsWith('.cts') ? { type: 'commonjs', exportInteropAnnotation: true } : { type: 'es6' },
  });
  const target = join(nest, name.replace(/ts$/, 'js'));
  await mkdir(dirname(target), { recursive: true });
  await writeFile(target, code.replaceAll(/(['"])rocketmq-core\/([a-z-]+)\1/g, `'${coreUrl}/$2/index.js'`));
}
