import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

const script = resolve('scripts/prepare.mjs');
const packages = { 'node_modules/runs': { version: '1' }, 'node_modules/lints': { version: '1', dev: true } };
const record = (paths) => JSON.stringify({ packages: Object.fromEntries(paths.map((path) => [path, packages[path]])) });
/** Replaces npm, and prints what it was asked for. While there is a gate, an installation ends when the test writes to it. */
const npm = `#!/bin/sh
case "$*" in *--omit=dev*) set -- "$1" small ;; *) set -- "$1" all ;; esac
echo "npm $1 $2"
[ -p gate ] && read -r _ <gate
mkdir -p node_modules && cp "$2.json" node_modules/.package-lock.json
`;
const files = {
  'bin/npm': npm,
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
    for (const child of children.splice(0)) if (child.exitCode === null) process.kill(-child.pid, 'SIGKILL');
    rmSync(clone, { recursive: true });
  });

  function start(goal) {
    const env = { ...process.env, PATH: `${join(clone, 'bin')}:${process.env.PATH}` };
    const child = spawn(process.execPath, [script, goal], { cwd: clone, env, stdio: ['ignore', 'ignore', 'pipe'], detached: true });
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
    execFileSync('mkfifo', [join(clone, 'gate')]);
    const first = start('servers');
    await first.said;
    const second = start('servers');
    await second.said;
    expect(second.output).toContain(`waiting for process ${first.child.pid}`);
    await writeFile(join(clone, 'gate'), '\n');
    expect(await Promise.all([first, second].map(workOf))).toEqual([['npm ci small', 'compiled', 0], [0]]);
    expect(readdirSync(join(clone, '.cache'))).not.toContain('prepare.lock');
  });

  it('does not wait for a process that has ended', async () => {
    const ended = spawn('true');
    await once(ended, 'close');
    mkdirSync(join(clone, '.cache'));
    symlinkSync(String(ended.pid), join(clone, '.cache/prepare.lock'));
    expect(await prepare('servers')).toEqual(['npm ci small', 'compiled', 0]);
    expect(readdirSync(join(clone, '.cache'))).not.toContain('prepare.lock');
  });
});
