import { copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createRequire } from 'node:module';
import ts from 'typescript';

const tests = join(import.meta.dirname, '..');

describe('the schematics', () => {
  it('run with `nest g`', async () => {
    const root = await mkdtemp(join(tmpdir(), 'nest-g-'));
    const library = join(root, 'node_modules/nest-rocketmq');
    const compiled = join(library, 'dist/cjs/schematics');
    await mkdir(compiled, { recursive: true });
    const source = join(tests, '../schematics');
    const manifest = JSON.parse(await readFile(join(tests, '../package.json'), 'utf8')) as { readonly schematics: string };
    await writeFile(
      join(library, 'package.json'),
      JSON.stringify({ name: 'nest-rocketmq', version: '0.0.0', schematics: manifest.schematics }),
    );
    await mkdir(join(library, 'schematics'));
    for (const name of ['collection.json', 'schema.json']) await copyFile(join(source, name), join(library, 'schematics', name));
    await writeFile(join(library, 'dist/cjs/package.json'), '{ "type": "commonjs" }');
    for (const name of ['listener', 'transaction-listener', 'module-declaration', 'options', 'tree']) {
      const text = await readFile(join(source, `${name}.ts`), 'utf8');
      const { outputText } = ts.transpileModule(text, {
        compilerOptions: { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 },
      });
      await writeFile(join(compiled, `${name}.js`), outputText);
    }
    await mkdir(join(root, 'src'));
    // The CLI generates specs only for a project that can run them.
    await writeFile(join(root, 'package.json'), JSON.stringify({ devDependencies: { '@nestjs/testing': '*' } }));
    await writeFile(join(root, 'nest-cli.json'), '{ "sourceRoot": "src" }');
    await writeFile(
      join(root, 'src/app.module.ts'),
      "import { Module } from '@nestjs/common';\n\n@Module({\n  providers: [],\n})\nexport class AppModule {}\n",
    );

    const cli = join(dirname(createRequire(import.meta.url).resolve('@nestjs/cli/package.json')), 'bin/nest.js');
    const generate = (...rest: string[]) =>
      spawnSync(process.execPath, [cli, 'g', '-c', 'nest-rocketmq', ...rest], { cwd: root, encoding: 'utf8' });
    const made = generate('listener', 'orders', '--no-spec');
    expect(made.stdout).toContain(' src/orders/orders.listener.ts');
    const second = generate('transaction-listener', 'pay', '--type', 'provider');
    expect(`${second.stdout}${second.stderr}`).toContain(' src/pay/pay.transaction-listener.spec.ts');
    expect(await readFile(join(root, 'src/app.module.ts'), 'utf8')).toContain(
      'providers: [OrdersListener, PayTransactionListener, PayTransactionStore],',
    );
    await rm(root, { recursive: true, force: true });
  });
});
