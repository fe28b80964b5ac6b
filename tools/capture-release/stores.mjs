// Has the servers of a release write two stores, of which one is closed in order and one killed, and a backup and an export. Reads them with the release.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { FIRST_USER, LOGIN, ROOT, startClient } from './cluster.mjs';
import { changeTables, fillRecreatedTopic, fillStore, fillTables, fillUsers } from './fill.mjs';
import { packFolder, unpackFolder } from './folder-image.mjs';
import { fillLeases, fillLetterStates } from './format-3.mjs';
import { connectMembers } from './format-5.mjs';
import { fillRoots } from './format-6.mjs';
import { observeBackup, observeImport } from './observe-backup.mjs';
import { observeStore, STORE_SIZES } from './observe.mjs';
import { coreOf, startProgram } from './programs.mjs';

const FORMAT = 6;
const SHORT_PAUSES = { flushConsumerOffsetInterval: 100, flushDelayOffsetInterval: 100, timerFlushIntervalMs: 100 };
export const BROKER = { listenPort: 0, managementPort: -1, ...LOGIN, ...FIRST_USER, ...STORE_SIZES, ...SHORT_PAUSES };
/** By then a broker with these pauses has saved its offsets, and its slaves have copied its tables. */
export const SAVED_AFTER_MS = 2000;

/**
 * `write(folder, signal)` fills the folder, ends its servers with the signal, and returns what `observe` needs to know.
 * @returns for a stop and for a kill the image of the folder, and what the release finds in it
 */
export async function imagesOf(core, write, observe) {
  const files = new Map();
  for (const [name, signal] of Object.entries({ stopped: 'SIGTERM', killed: 'SIGKILL' })) {
    const folder = mkdtempSync(join(tmpdir(), 'capture-'));
    const record = { ...(await write(folder, signal)), writtenAt: Date.now(), credentials: ROOT };
    const image = packFolder(folder);
    rmSync(folder, { recursive: true });
    unpackFolder(image, folder);
    files.set(`${name}.image`, image);
    files.set(`${name}.json`, JSON.stringify({ ...record, found: await observe(core, folder, record) }));
    rmSync(folder, { recursive: true });
  }
  return files;
}

async function startFilled(clone, core, folder) {
  const nameServer = await startProgram(clone, 'namesrv', { listenPort: 0, managementPort: -1, kvConfigPath: '' });
  const connection = { namesrvAddr: nameServer.address, credentials: ROOT };
  const broker = await startProgram(clone, 'broker', { ...BROKER, namesrvAddr: nameServer.address, storePathRootDir: folder });
  const instance = await startClient(core, connection);
  await fillStore(core, connection);
  await fillUsers(instance.admin());
  await fillLeases(instance);
  await fillLetterStates(core, instance);
  await fillRecreatedTopic(instance);
  await fillRoots(instance);
  return { nameServer, broker, instance };
}

const TIMER_LOG_END_AT = 464;

/** Since format 9, the files of both kinds of delay record the end of the commit log, by which a broker recognizes a copy of a running store. */
function assertHasLogEnds(folder) {
  const read = (name) => readFileSync(join(folder, 'config', name));
  assert.ok(read('timercheck').readBigInt64BE(TIMER_LOG_END_AT) > 0n, 'timercheck lacks commitLogEnd');
  assert.match(read('delayOffset.json').toString(), /"commitLogEnd": ?[1-9]/);
}

/** @returns the text or bytes of each file to keep, by its name */
export async function storesOf(clone) {
  const core = await coreOf(clone);
  const write = async (folder, signal) => {
    const { nameServer, broker, instance } = await startFilled(clone, core, folder);
    const members = await connectMembers(core, { namesrvAddr: nameServer.address, credentials: ROOT }, folder);
    await fillTables(instance.admin());
    await sleep(SAVED_AFTER_MS);
    // The broker folds its journals into the tables every 5 s, so the time just after that is the safest for the last changes.
    const journals = () => ['topics', 'subscriptionGroup'].filter((table) => existsSync(join(folder, `config/${table}.json.journal`)));
    await instance.admin().groups.createOrUpdate({ groupName: 'journaled' });
    while (journals().length > 0) await sleep(20);
    await changeTables(instance.admin());
    await broker.end(signal);
    if (signal === 'SIGKILL' && journals().length < 2)
      throw new Error('the killed store lacks a journal: capture again on an idle machine');
    assertHasLogEnds(folder);
    assert.ok(existsSync(join(folder, 'storeId')), 'the store lacks the id that format 10 has added');
    for (const client of [instance, ...members]) await client.shutdown(0);
    await nameServer.end();
    return { format: FORMAT, hasMembers: true };
  };
  return imagesOf(core, write, observeStore);
}

/** @returns what `rocketmq backup` and `rocketmq export` write, and what the release makes of both */
export async function backupsOf(clone) {
  const core = await coreOf(clone);
  const folder = mkdtempSync(join(tmpdir(), 'capture-'));
  const { nameServer, broker, instance } = await startFilled(clone, core, join(folder, 'store'));
  await sleep(SAVED_AFTER_MS);
  const env = { NAMESRV_ADDR: nameServer.address, ROCKETMQ_ACCESS_KEY: ROOT.accessKey, ROCKETMQ_SECRET_KEY: ROOT.secretKey };
  const outputOf = (command) => {
    const path = join(folder, `output-of-${command}`);
    execFileSync(process.execPath, [join(clone, 'apps/console/dist/cli/main.js'), command, '--to', path], { env });
    return path;
  };
  const [image, exported] = [packFolder(outputOf('backup')), readFileSync(outputOf('export'), 'utf8')];
  const record = { format: FORMAT, writtenAt: Date.now(), credentials: ROOT };
  await instance.shutdown(0);
  await broker.end();
  await nameServer.end();
  const found = await observeBackup(core, folder, image, record);
  const imported = await observeImport(core, folder, core.protocol.MetadataExport.decode(exported), record);
  rmSync(folder, { recursive: true });
  return new Map([
    ['backup.image', image],
    ['export.json', exported],
    ['record.json', JSON.stringify({ ...record, found, imported })],
  ]);
}
