// The stores that `brokerProcesses` has written in every release that is kept in `released`: today's program finds what the release found.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import * as broker from 'rocketmq-core/broker';
import * as client from 'rocketmq-core/client';
import * as namesrv from 'rocketmq-core/namesrv';
import * as testing from 'rocketmq-core/internal/testing';
import { tethered } from '../../../../libs/rocketmq-core/test/kit/tethered.js';
import { unpackFolder } from '../../../../tools/capture-release/folder-image.mjs';
import { observeProcesses, type ProcessesRecord } from '../../../../tools/capture-release/observe-processes.mjs';
import { startProgram, type Settings } from '../../../../tools/capture-release/programs.mjs';
import { releasedJson, releasedPath, releasesSince } from '../../../../tools/capture-release/releases.mjs';

const repository = resolve(import.meta.dirname, '../../../..');
const images = releasesSince('processes').flatMap((release) => ['stopped', 'killed'].map((end) => ({ release, end })));
const start = (settings: Settings) => startProgram(repository, 'broker', settings, tethered);
let folder: string;

beforeAll(() => void execFileSync(process.execPath, ['scripts/prepare.mjs', 'servers'], { cwd: repository, stdio: 'pipe' }));
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'released-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

describe.each(images)('a program of $release with three brokers that was $end', ({ release, end }) => {
  it('has the messages, offsets and users of each broker, and adds the broker that was not yet added', async () => {
    unpackFolder(readFileSync(releasedPath(release, 'processes', `${end}.image`)), folder);
    const record = releasedJson<ProcessesRecord>(release, 'processes', `${end}.json`);
    expect(await observeProcesses({ client, broker, namesrv, testing }, start, folder, record)).toEqual(record.found);
  });
});
