import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 200;

/**
 * Resolves when this process has the lock, which it keeps until it ends. A process creates `<file>.<pid>`, and has the lock if it then finds no
 * such file of another live process. This needs no links, which Windows reserves for administrators and exFAT lacks.
 * @param onWait called with the pid of each process that this one waits for
 */
export async function lock(file, onWait) {
  mkdirSync(dirname(file), { recursive: true });
  const claim = `${file}.${process.pid}`;
  process.once('exit', () => rmSync(claim, { force: true }));
  let reportedOwner;
  for (;;) {
    writeFileSync(claim, '');
    const rivals = rivalsFor(file);
    if (rivals.length === 0) return;
    rmSync(claim);
    if (!rivals.includes(reportedOwner)) onWait((reportedOwner = rivals[0]));
    // Random, so that two processes that have both stepped back do not meet again.
    await sleep(POLL_MS * (0.5 + Math.random()));
  }
}

/** The pids of the other claims. Removes those of processes that were killed. */
function rivalsFor(file) {
  const prefix = `${basename(file)}.`;
  const pids = readdirSync(dirname(file)).flatMap((name) => (name.startsWith(prefix) ? [Number(name.slice(prefix.length))] : []));
  const dead = pids.filter((pid) => !isAlive(pid));
  for (const pid of dead) rmSync(`${file}.${pid}`, { force: true });
  return pids.filter((pid) => pid !== process.pid && !dead.includes(pid));
}

function isAlive(pid) {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error.code === 'EPERM';
  }
}
