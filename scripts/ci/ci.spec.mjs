import { execFile, execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { itWith } from '../../libs/rocketmq-core/test/kit/conditions.js';
import { ciSteps, releaseSteps, tooling } from './steps.mjs';

const script = resolve('scripts/ci.mjs');
/** Replaces npm. It fails while the ignored file `red` exists. */
const npm = '#!/bin/sh\necho "ran $3"\n[ ! -e red ]\n';

describe('ci --changed', () => {
  let clone;

  function write(name, text) {
    mkdirSync(dirname(join(clone, name)), { recursive: true });
    writeFileSync(join(clone, name), text, { mode: 0o755 });
  }

  beforeEach(() => {
    clone = mkdtempSync(join(tmpdir(), 'ci-'));
    execFileSync('git', ['init', '--quiet', clone]);
    write('.gitignore', '.cache\nred\n');
    write('bin/npm', npm);
  });
  afterEach(() => rmSync(clone, { recursive: true }));

  /** @returns the scripts that ran, and the exit code */
  function changed(args = ['check', 'planted', 'services']) {
    const options = { cwd: clone, env: { ...process.env, PATH: `${join(clone, 'bin')}:${process.env.PATH}` } };
    return new Promise((done) => {
      execFile(process.execPath, [script, '--changed', ...args], options, (error, output) =>
        done([...(output.match(/(?<=^ran ).*/gm) ?? []).sort(), error?.code ?? 0]),
      );
    });
  }

  itWith('git')('runs a background step that sets variables for its command', async () => {
    expect(await changed(['disks'])).toEqual(['jest:store', 0]);
  });

  itWith('git')('runs the steps that read a changed file, and those that have failed', async () => {
    const all = ['check', 'test:planted', 'test:services'];
    expect(await changed()).toEqual([...all, 0]);
    expect(await changed()).toEqual([0]);
    write('docs/page.md', 'new');
    expect(await changed()).toEqual(['check', 0]);
    write('libs/nest-rocketmq/src/index.ts', 'new');
    expect(await changed()).toEqual(['check', 'test:services', 0]);
    write('libs/rocketmq-core/src/broker/broker.ts', 'new');
    expect(await changed()).toEqual([...all, 0]);
    write('libs/rocketmq-core/src/broker/broker.spec.ts', 'new');
    expect(await changed()).toEqual(['check', 0]);
    write('package-lock.json', '{}');
    write('red', '');
    expect(await changed()).toEqual([...all, 1]);
    rmSync(join(clone, 'red'));
    expect(await changed()).toEqual([...all, 0]);
  });

  itWith('git')('resumes the release check after the steps that have passed, and does not count those of CI', async () => {
    await changed(['services']);
    expect(await changed(['--release', 'disks'])).toEqual(['jest:store', 0]);
    expect(await changed(['--release', 'disks', 'services'])).toEqual(['test:services', 0]);
  });

  itWith('git')('fails the release check before any test if the installation fails', async () => {
    write('red', '');
    expect(await changed(['--release'])).toEqual(['build', 1]);
  });

  itWith('git')('waits for the steps of the second lane, and counts their failures', async () => {
    write('red', '');
    expect(await changed(['--release', 'packages', 'systems'])).toEqual(['build', 'build', 1]);
  });

  itWith('git')('runs only the steps that the changes since a commit affect', async () => {
    const since = ['--since', 'HEAD', 'planted', 'services'];
    const git = (...args) => execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.com', ...args], { cwd: clone });
    write('libs/rocketmq-core/src/index.ts', 'old');
    git('add', '--all');
    git('commit', '--quiet', '--no-gpg-sign', '--message=first');
    expect(await changed(since)).toEqual([0]);
    write('libs/nest-rocketmq/test/services/new.spec.ts', 'new');
    expect(await changed(since)).toEqual(['test:services', 0]);
    rmSync(join(clone, 'libs/rocketmq-core/src/index.ts'));
    expect(await changed(since)).toEqual(['test:planted', 'test:services', 0]);
    expect(await changed(['--since', 'unknown'])).toEqual([64]);
  });
});

it('names only paths that exist as inputs, so that a renamed folder cannot drop out of its steps unnoticed', () => {
  const inputs = [...Object.values(ciSteps), ...Object.values(releaseSteps)].flatMap((step) => step.inputs.flat());
  const paths = [...new Set([...tooling, ...inputs])].filter((path) => !/[*:]/.test(path));
  expect(paths.filter((path) => !existsSync(path))).toEqual([]);
});

it('runs each step in one job of the workflow', () => {
  const [, matrix] = /^ {8}steps:\r?\n((?: {10}- .*\r?\n)+)/m.exec(readFileSync('.github/workflows/ci.yml', 'utf8'));
  expect(['fetch', 'build', ...matrix.match(/\w+/g)].sort()).toEqual(Object.keys(ciSteps).sort());
});
