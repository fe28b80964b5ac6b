// Prisma 7 prepares every raw statement, and MySQL 8 cannot prepare a SAVEPOINT, so only Prisma's engine can set one there. The engine merely counts
// its levels: one release too many is the real COMMIT, and one too few leaves the real transaction open.
import { randomBytes } from 'node:crypto';
import type { Participant, SavepointDriver } from '../base/interception.js';
import { ignore } from './pools.js';

export interface Engine {
  transaction(action: 'start' | 'commit' | 'rollback', headers: object, about: object): Promise<unknown>;
}

export function engineSavepoints(engine: Engine, id: unknown): SavepointDriver {
  const names: string[] = [];
  let isClosed = false;
  let tail: Promise<unknown> = Promise.resolve();
  const inOrder = (work: () => Promise<unknown>) => (tail = tail.catch(ignore).then(work));
  // The engine leaves a level even if its statement fails.
  const leave = (action: 'commit' | 'rollback') => (names.pop(), engine.transaction(action, {}, { id }));
  const leaveUpTo = (action: 'commit' | 'rollback') => (name: string) =>
    inOrder(async () => {
      while (names.includes(name)) await leave(action);
    });
  return {
    set: (name) =>
      inOrder(async () => {
        // The engine requires both limits, but ignores them for a nested transaction.
        if (!isClosed) await engine.transaction('start', {}, { newTxId: id, maxWait: 1, timeout: 1 }).then(() => names.push(name));
      }),
    release: leaveUpTo('commit'),
    rollBack: leaveUpTo('rollback'),
    close: () =>
      inOrder(async () => {
        isClosed = true;
        while (names.length > 0) await leave('commit').catch(ignore);
      }),
  };
}

/** Replaces Prisma's nested transaction, whose statements would bypass the gate. */
export async function runNested(participant: Participant, savepoints: SavepointDriver, work: () => Promise<unknown>): Promise<unknown> {
  const name = `prisma_${randomBytes(8).toString('hex')}`;
  await participant.run(`SAVEPOINT ${name}`, () => savepoints.set(name));
  try {
    const result = await work();
    await participant.run(`RELEASE ${name}`, () => savepoints.release(name));
    return result;
  } catch (error) {
    await participant.run(`ROLLBACK TO ${name}`, () => savepoints.rollBack(name));
    // The driver has already released the savepoint.
    await participant.run(`RELEASE ${name}`, () => Promise.resolve()).catch(ignore);
    throw error;
  }
}
