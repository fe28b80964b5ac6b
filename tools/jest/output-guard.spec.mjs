import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const WRITERS = `
it('logs', () => console.error(new Error('logged')));
it('writes to stdout', () => void process.stdout.write('printed'));
it('writes to stderr', () => void require('node:process').stderr.write(Buffer.from('complained')));
it('captures its output', () => {
  const log = jest.spyOn(console, 'log').mockImplementation(() => undefined);
  const write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  console.log('expected');
  process.stdout.write('expected');
  expect([log.mock.calls, write.mock.calls]).toEqual([[['expected']], [['expected']]]);
});
`;
const SILENT = `it('is silent', () => expect(console.log).not.toHaveProperty('mock'));`;
/** Jest runs them in this order, so those that follow a silent file inherit its context. */
const FILES = {
  '1-silent': SILENT,
  '2-writers': WRITERS,
  '3-silent': SILENT,
  '4-before': `beforeAll(() => console.warn('early'));\n${SILENT}`,
  '5-after': `afterAll(() => console.warn('late'));\n${SILENT}`,
  '6-apart': `/** @jest-environment ${resolve('tools/jest/environment.mjs')} */\nit('logs', () => console.info('apart'));`,
};
const BY_NAME = 'export default class { sort = (tests) => tests.toSorted((a, b) => a.path.localeCompare(b.path)); cacheResults() {} }';

describe('the guard against output', () => {
  let results;
  let printed;

  beforeAll(() => {
    const rootDir = mkdtempSync(join(tmpdir(), 'jest-output-'));
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(rootDir, `${name}.spec.js`), text);
    writeFileSync(join(rootDir, 'by-name.mjs'), BY_NAME);
    const config = JSON.stringify({
      rootDir,
      transform: {},
      testSequencer: join(rootDir, 'by-name.mjs'),
      testEnvironment: resolve('tools/jest/shared-environment.mjs'),
      runtime: resolve('tools/jest/shared-runtime.cjs'),
      testEnvironmentOptions: { quiet: true },
    });
    const command = ['node_modules/jest/bin/jest.js', '--json', '--runInBand', '--no-colors', '--config', config];
    const { stdout, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' });
    rmSync(rootDir, { recursive: true });
    results = JSON.parse(stdout).testResults;
    printed = stderr;
  });

  it('fails exactly the files that write, whichever file ran before them', () => {
    expect(results.map(({ status }) => status)).toEqual(['passed', 'failed', 'passed', 'failed', 'failed', 'failed']);
  });

  it('fails each test that writes with its own output and the remedy, and passes one that captures it', () => {
    expect(results[1].assertionResults.map(({ failureMessages }) => failureMessages)).toEqual([
      [expect.stringMatching(/the test wrote to the console:\n\n> Error: logged\n> +at .*capture it/s)],
      [expect.stringContaining(':\n\n> printed\n\n')],
      [expect.stringContaining(':\n\n> complained\n\n')],
      [],
    ]);
  });

  it.each(['early', 'late'])('shows what a hook of the file wrote %s', (text) => {
    expect(printed).toMatch(new RegExp(`the file, outside its tests, wrote to the console:\\s+> ${text}`));
  });
});
