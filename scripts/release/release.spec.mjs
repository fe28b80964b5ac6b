// The refusals. tools/installs/packages.mjs makes a whole release and installs its files.
import { expect, it } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

it.each([
  [{ tag: 'v1.2.4' }, 'the tag is v1.2.4, but package.json has the version 1.2.3'],
  [{ appVersion: '1.2.2' }, 'chart/Chart.yaml lacks the line "appVersion: 1.2.3"'],
  [{ heading: '1.2.3, unreleased' }, 'CHANGELOG.md begins with "1.2.3, unreleased" instead of "1.2.3"'],
])('makes no release 1.2.3 with %j', ({ tag = 'v1.2.3', appVersion = '1.2.3', heading = '1.2.3' }, message) => {
  const cwd = mkdtempSync(join(tmpdir(), 'release-'));
  try {
    mkdirSync(join(cwd, 'chart'));
    writeFileSync(join(cwd, 'chart/Chart.yaml'), `version: 1.2.3\nappVersion: ${appVersion}\n`);
    writeFileSync(join(cwd, 'package.json'), '{ "version": "1.2.3" }');
    writeFileSync(join(cwd, 'CHANGELOG.md'), `# Changelog\n\n## ${heading}\n`);
    const { status, stderr } = spawnSync(process.execPath, [join(import.meta.dirname, '../release.mjs'), '--tag', tag], { cwd });
    expect([status, String(stderr).trim()]).toEqual([1, message]);
    expect(existsSync(join(cwd, 'artifacts'))).toBe(false);
  } finally {
    rmSync(cwd, { recursive: true });
  }
});
