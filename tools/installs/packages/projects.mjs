// Creates projects as users have them, with packages from npm, and runs programs in them.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { manifest } from '../../../scripts/build/tree.mjs';

const started = promisify(execFile);
/** Ends a program that hangs. The longest one installs from git, which takes minutes on a busy machine. */
const TIMEOUT_MS = 900_000;

const { devDependencies } = manifest('.');

/** @returns the output of the command @throws Error with both outputs when it fails or takes too long */
export async function run(command, args, { cwd = '.', env = process.env } = {}) {
  try {
    const { stdout } = await started(command, args, { cwd, env, timeout: TIMEOUT_MS, maxBuffer: 1 << 26 });
    return stdout;
  } catch (error) {
    throw new Error(`${command} ${args.join(' ')} in ${cwd} failed:\n${error.stdout ?? ''}${error.stderr ?? error}`, { cause: error });
  }
}

/** Starts a program and calls `use` at its first output. @returns the exit code or the signal, and the standard error */
export async function whileRunning([command, ...args], options, use) {
  const child = spawn(command, args, { ...options, timeout: TIMEOUT_MS, killSignal: 'SIGKILL' });
  let stderr = '';
  child.stderr.on('data', (text) => (stderr += text));
  const closed = once(child, 'close');
  try {
    const [output] = await Promise.race([once(child.stdout, 'data'), closed.then(() => [])]);
    assert.ok(output, `${command} ${args.join(' ')} printed nothing: ${stderr}`);
    await use(child, String(output));
    const [code, signal] = await closed;
    return { end: signal ?? code, stderr };
  } finally {
    child.kill('SIGKILL');
  }
}

/** On a busy machine Nest 10 warns that hashing a module took long. */
export const withoutSlowStart = (log) => log.replaceAll(/^.*\[ModuleTokenFactory\].*\n/gm, '');

const nestPackages = ['common', 'core', 'microservices', 'platform-express'].map((name) => `@nestjs/${name}`);

/** The packages of Nest. @param range default: the releases in package.json */
export function nestOf(range) {
  const names = nestPackages.map((name) => [name, range ?? devDependencies[name]]);
  const { 'reflect-metadata': reflectMetadata, rxjs } = devDependencies;
  return { ...Object.fromEntries(names), 'reflect-metadata': reflectMetadata, rxjs };
}

/** Creates a project without installing anything. @returns its folder */
export function emptyProject(path, { dependencies, type = 'module' }) {
  mkdirSync(path);
  writeFileSync(join(path, 'package.json'), JSON.stringify({ name: 'project', private: true, type, dependencies }));
  return path;
}

/** Creates a project and installs the tarballs into it. @returns its folder */
export async function project(path, settings, tarballs = []) {
  emptyProject(path, settings);
  await run('npm', ['install', '--loglevel=error', '--no-audit', '--no-fund', '--prefer-offline', ...tarballs], { cwd: path });
  return path;
}

/** Compiles against the installed declarations, not those of the work tree. The faster TypeScript 7 lacks the older resolutions. */
export async function compile(path, files, { resolution, types = ['node'] } = {}) {
  const older = { module: 'commonjs', moduleResolution: resolution, ignoreDeprecations: '6.0' };
  const compilerOptions = {
    ...(resolution === undefined ? { module: 'nodenext' } : older),
    target: 'es2024',
    lib: ['es2024'],
    strict: true,
    skipLibCheck: true,
    esModuleInterop: true,
    rootDir: '.',
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
    types,
    typeRoots: [resolve('node_modules/@types')],
  };
  writeFileSync(join(path, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }));
  const compiler = resolve(resolution === undefined ? 'scripts/build' : '.', 'node_modules/typescript/bin/tsc');
  await run(process.execPath, [compiler], { cwd: path });
}

const SPECS = 'libs/nest-rocketmq/test/contract';
/** The only file of this repository that the specs import from outside their folder. */
const FREE_PORTS = 'libs/rocketmq-core/testing/free-ports.ts';

/** Transforms packages for Jest. @param scope of the packages, which are ES modules but loaded by `require` */
function compiledToCommonjs(scope) {
  const options = { swcrc: false, jsc: { target: 'es2024' }, module: { type: 'commonjs' } };
  return {
    transform: { [`/node_modules/${scope}/.+\\.js$`]: [resolve('node_modules/@swc/jest'), options] },
    transformIgnorePatterns: [`/node_modules/(?!${scope}/)`],
  };
}

const runners = {
  jest: (path, { form, compiled }) => {
    const config = {
      testEnvironment: 'node',
      testMatch: ['**/*.spec.js'],
      testTimeout: 180_000,
      ...(compiled === undefined ? { transform: {} } : compiledToCommonjs(compiled)),
    };
    writeFileSync(join(path, 'jest.config.json'), JSON.stringify(config));
    const flags = form === 'module' ? ['--experimental-vm-modules', '--disable-warning=ExperimentalWarning'] : [];
    return [...flags, resolve('node_modules/jest/bin/jest.js'), '--rootDir', path, '--config', join(path, 'jest.config.json')];
  },
  vitest: (path, _, vitest) => {
    const test = { globals: true, testTimeout: 180_000, hookTimeout: 180_000, include: [`${SPECS}/*.spec.js`] };
    writeFileSync(join(path, 'vitest.config.mjs'), `export default { test: ${JSON.stringify(test)} };\n`);
    return [join(vitest, 'node_modules/vitest/vitest.mjs'), 'run', '--root', path];
  },
};

/** Runs the contract specs in a project. @returns a line for the log */
export async function runContract(path, combination, { tarball, vitest }) {
  const { nest, form, runner, resolution, compiled, peers, without = [] } = combination;
  await project(path, { dependencies: { ...nestOf(nest), '@nestjs/testing': nest, ...peers }, type: form }, [tarball]);
  const names = readdirSync(SPECS).filter((name) => !without.includes(name));
  const files = [FREE_PORTS, ...names.map((name) => `${SPECS}/${name}`)];
  for (const file of files) cpSync(file, join(path, file));
  await compile(path, files, { resolution, types: ['node', 'jest'] });
  await run(process.execPath, runners[runner](path, combination, vitest), { cwd: path, env: { ...process.env, FORCE_COLOR: '0' } });
  const installed = manifest(join(path, 'node_modules/@nestjs/core')).version;
  const more = [...(resolution === undefined ? [] : [resolution]), ...(compiled === undefined ? [] : [`${compiled} compiled to CommonJS`])];
  return `the contract holds with Nest ${[installed, form, runner, ...more].join(', ')}`;
}
