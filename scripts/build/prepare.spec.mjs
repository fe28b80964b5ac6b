import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { itOnPosix } from '../../libs/rocketmq-core/test/kit/conditions.js';

const script = resolve('scripts/prepare.mjs');
const packages = {
  'libs/one': { dependencies: { runs: '1' } },
  'apps/console/web': { dependencies: { '@page/draws': '1' } },
  'node_modules/runs': { version: '1', integrity: 'a' },
  'node_modules/@page/draws': { version: '1', integrity: 'b' },
  'node_modules/lints': { name: 'aliased', version: '1', integrity: 'c', dev: true },
};
const registries = { registry: 'https://all.example/npm/', '@page:registry': 'https://page.example' };
const record = (paths) => JSON.stringify({ packages: Object.fromEntries(paths.map((path) => [path, packages[path]])) });
/** Replaces npm, and prints what it was asked for. An install waits while the file `gate` exists, and finds no tarballs with the file `other-layout`. */
const npm = `const fs = require('node:fs');
const size = process.argv.includes('--omit=dev') ? 'small' : 'all';
function install() {
  if (fs.existsSync('gate')) setTimeout(install, 10);
  else fs.cpSync(size + '.json', 'node_modules/.package-lock.json');
}
if (process.argv[2] === 'config') console.log('${JSON.stringify(registries)}');
else fs.promises.readFile('package-lock.json', 'utf8').then((lock) => {
  console.log('npm', process.argv[2], size);
  for (const { resolved } of Object.values(JSON.parse(lock).packages)) console.log(resolved);
  if (lock.includes('resolved') && fs.existsSync('other-layout')) process.exitCode = 1;
  else install();
});`;
const files = {
  'bin/npm': `#!/usr/bin/env node\n${npm}`,
  'bin/npm.cmd': '@node "%~dp0npm" %*',
  'package-lock.json': JSON.stringify({ packages }),
  'all.json': record(Object.keys(packages)),
  'small.json': record(['node_modules/runs']),
  'nest-cli.json': JSON.stringify({ projects: { one: { root: 'libs/one' } } }),
  'libs/one/src/index.ts': '',
  'scripts/build/modules.mjs': `import fs from 'node:fs';
fs.mkdirSync('libs/one/dist', { recursive: true });
console.log('compiled');
process.exitCode = fs.existsSync('broken') ? 1 : 0;`,
};

describe('prepare', () => {
  let clone;
  const children = [];

  function write(name, text) {
    mkdirSync(dirname(join(clone, name)), { recursive: true });
    writeFileSync(join(clone, name), text, { mode: 0o755 });
  }

  beforeEach(() => {
    clone = mkdtempSync(join(tmpdir(), 'prepare-'));
    for (const [name, text] of Object.entries(files)) write(name, text);
  });
  afterEach(() => {
    for (const child of children.splice(0)) child.kill('SIGKILL');
    rmSync(clone, { recursive: true });
  });

  function start(goal, flags = [], options = {}) {
    const env = { ...process.env, PATH: `${join(clone, 'bin')}${delimiter}${process.env.PATH}` };
    const child = spawn(process.execPath, [...flags, script, goal], { cwd: clone, env, stdio: ['ignore', 'ignore', 'pipe'], ...options });
    children.push(child);
    const run = { child, output: '', closed: once(child, 'close'), said: once(child.stderr, 'data') };
    child.stderr.on('data', (text) => (run.output += text));
    return run;
  }

  /** @returns what the replaced programs have printed, and the exit code */
  async function workOf(run) {
    const [code] = await run.closed;
    return [...(run.output.match(/^(npm .*|compiled)$/gm) ?? []), code];
  }
  const prepare = (goal) => workOf(start(goal));

  it('installs the tools only when they are needed, and then neither removes them nor builds again', async () => {
    expect(await prepare('servers')).toEqual(['npm ci small', 'compiled', 0]);
    expect(await prepare('install')).toEqual(['npm install all', 0]);
    expect(await prepare('servers')).toEqual([0]);
    write('package-lock.json', JSON.stringify({ packages: { ...packages, 'node_modules/runs': { version: '2' } } }));
    expect(await prepare('servers')).toEqual(['npm install all', 'compiled', 0]);
  });

  it("derives the addresses of the tarballs from the user's registries, and leaves the lock file unchanged", async () => {
    const run = start('install');
    await run.closed;
    expect(run.output.match(/^https:.*/gm)).toEqual([
      'https://all.example/npm/runs/-/runs-1.tgz',
      'https://page.example/@page/draws/-/draws-1.tgz',
      'https://all.example/npm/aliased/-/aliased-1.tgz',
    ]);
    expect(readFileSync(join(clone, 'package-lock.json'), 'utf8')).toBe(files['package-lock.json']);
  });

  it('installs without those addresses when the registry keeps its tarballs elsewhere', async () => {
    write('other-layout', '');
    expect(await prepare('install')).toEqual(['npm ci all', 'npm ci all', 0]);
  });

  it('removes a package that an interrupted install has left incomplete, and keeps the others', async () => {
    write('node_modules/.package-lock.json', files['small.json']);
    for (const name of ['runs', 'lints']) write(`node_modules/${name}/package.json`, '{}');
    await prepare('install');
    expect(['runs', 'lints'].filter((name) => existsSync(join(clone, 'node_modules', name)))).toEqual(['runs']);
  });

  itOnPosix('ends a running install and removes its incomplete packages when the shop that has started it is gone', async () => {
    write('gate', '');
    const run = start('page', [], { detached: true, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
    while (!run.output.includes('npm ci')) await once(run.child.stderr, 'data');
    write('node_modules/@page/draws/package.json', '{}');
    run.child.disconnect();
    // npm has inherited the pipe, so it closes only when npm has ended too.
    await Promise.all([once(run.child, 'exit'), once(run.child.stderr, 'close')]);
    expect(existsSync(join(clone, 'node_modules/@page/draws'))).toBe(false);
  });

  it('installs again when a killed npm has truncated its record', async () => {
    write('node_modules/.package-lock.json', '{"packages":');
    expect(await prepare('install')).toEqual(['npm ci all', 0]);
  });

  it('restores the link to a workspace that a killed npm has removed', async () => {
    const withLink = JSON.stringify({ packages: { ...packages, 'node_modules/one': { link: true } } });
    for (const file of ['package-lock.json', 'node_modules/.package-lock.json']) write(file, withLink);
    expect(await prepare('install')).toEqual(['npm install all', 0]);
  });

  it('installs everything again when the packages are those of another system', async () => {
    write('node_modules/.package-lock.json', JSON.stringify({ packages: { ...packages, 'node_modules/binary': { os: ['aix'] } } }));
    expect(await prepare('install')).toEqual(['npm ci all', 0]);
  });

  it('builds again after a change of a source, a failure or the loss of the output, but not for a spec', async () => {
    await prepare('servers');
    write('libs/one/src/index.spec.ts', '');
    expect(await prepare('servers')).toEqual([0]);
    rmSync(join(clone, 'libs/one/dist'), { recursive: true });
    write('broken', '');
    expect(await prepare('servers')).toEqual(['compiled', 1]);
    rmSync(join(clone, 'broken'));
    expect(await prepare('servers')).toEqual(['compiled', 0]);
    write('libs/one/src/index.ts', 'changed');
    expect(await prepare('servers')).toEqual(['compiled', 0]);
  });

  it('installs and builds once when two begin together: the second waits, and says for whom', async () => {
    write('gate', '');
    const first = start('servers');
    await first.said;
    const second = start('servers');
    await second.said;
    expect(second.output).toContain(`waiting for process ${first.child.pid}`);
    rmSync(join(clone, 'gate'));
    expect(await Promise.all([first, second].map(workOf))).toEqual([['npm ci small', 'compiled', 0], [0]]);
    expect(readdirSync(join(clone, '.cache'))).toEqual(['modules.stamp']);
  });

  it.each(['18.20.8', '20.18.3', '21.7.3', '22.11.0'])(
    'says in one line that Node %s is too old, and installs nothing',
    async (version) => {
      write('old.cjs', `Object.defineProperty(process.versions, 'node', { value: '${version}' });`);
      const run = start('servers', ['--require', './old.cjs']);
      expect(await workOf(run)).toEqual([1]);
      expect(run.output).toMatch(new RegExp(`^Node ${version} is too old.*\n$`));
    },
  );

  it('does not wait for a process that has ended', async () => {
    const ended = spawn(process.execPath, ['--version']);
    await once(ended, 'close');
    write(`.cache/prepare.lock.${ended.pid}`, '');
    expect(await prepare('servers')).toEqual(['npm ci small', 'compiled', 0]);
    expect(readdirSync(join(clone, '.cache'))).toEqual(['modules.stamp']);
  });
});
