import { mkdirSync, readlinkSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 200;

/**
 * Resolves when this process has the lock, which it keeps until it ends.
 * @param file a symbolic link to the pid of its owner, because a link is created together with its content in one atomic step
 * @param onWait called with the pid of each process that this one waits for
 */
export async function lock(file, onWait) {
  mkdirSync(dirname(file), { recursive: true });
  let reportedOwner;
  while (unless('EEXIST', () => symlinkSync(String(process.pid), file)) === undefined) {
    const owner = unless('ENOENT', () => readlinkSync(file))?.value;
    if (owner === undefined) continue;
    if (!isAlive(Number(owner))) {
      takeAway(file, owner);
      continue;
    }
    if (owner !== reportedOwner) onWait(owner);
    reportedOwner = owner;
    await sleep(POLL_MS);
  }
  process.once('exit', () => rmSync(file, { force: true }));
}

/** @returns undefined when the work fails with this code */
function unless(code, work) {
  try {
    return { value: work() };
  } catch (error) {
    if (error.code === code) return undefined;
    throw error;
  }
}

function isAlive(pid) {
  // A restarted container may give this process the pid of the former owner.
  if (pid === process.pid) return false;
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error.code === 'EPERM';
  }
}

function takeAway(file, owner) {
  const aside = `${file}.${process.pid}`;
  if (unless('ENOENT', () => renameSync(file, aside)) === undefined) return;
  // Another process may have taken the lock in the meantime.
  if (readlinkSync(aside) === owner) rmSync(aside);
  else renameSync(aside, file);
}
