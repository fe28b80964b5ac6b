import type { Random } from '../src/runtime/index.js';
import type { FileContent } from './file-content.js';

/**
 * The unsynced operations that survive a power cut:
 *
 * - `nothing`: no operation; `everything`: all operations, as after a killed process
 * - `prefix`: the operations up to a random one; `torn`: also a part of the next one
 * - `scattered`: random sectors of all writes, because the operating system writes pages back in any order
 * - `extended`: as `scattered`, but all files have their new lengths, filled with zeros
 *
 * Changes of names always survive in their order, as in a journal.
 */
export type CrashPolicy = 'nothing' | 'everything' | 'prefix' | 'torn' | 'scattered' | 'extended';
export const crashPolicies: readonly CrashPolicy[] = ['nothing', 'everything', 'prefix', 'torn', 'scattered', 'extended'];

export interface Inode {
  current: FileContent;
  durable: FileContent;
  lockedBy: object | undefined;
  modifiedMs: number;
}

export type DataOperation =
  | { readonly kind: 'write'; readonly inode: Inode; readonly position: number; readonly bytes: Buffer }
  | { readonly kind: 'truncate'; readonly inode: Inode; readonly length: number };
export type NameOperation =
  | { readonly kind: 'link'; readonly path: string; readonly node: Node }
  | { readonly kind: 'unlink'; readonly path: string }
  | { readonly kind: 'rename'; readonly path: string; readonly to: string };
export type Node = Inode | 'folder';
/** `lost`: a sync of the operation has failed. Its data can be read, but no later sync makes it durable. */
export type Pending = (DataOperation | NameOperation) & { lost?: boolean };

export const isData = (operation: Pending): operation is DataOperation & { lost?: boolean } => 'inode' in operation;
const SECTOR = 512;

export function survivorsOf(pending: readonly Pending[], policy: CrashPolicy, random: Random): Pending[] {
  const writable = pending.filter((operation) => operation.lost !== true);
  const cut = random.below(writable.length + 1);
  switch (policy) {
    case 'nothing':
    case 'everything':
      return [];
    case 'prefix':
      return writable.slice(0, cut);
    case 'torn':
      return [...writable.slice(0, cut), ...writable.slice(cut, cut + 1).flatMap((operation) => tornPart(operation, random))];
    case 'scattered':
    case 'extended':
      return scattered(writable, policy === 'extended', random);
  }
}

function tornPart(operation: Pending, random: Random): Pending[] {
  if (operation.kind !== 'write') return [];
  const sectors = Math.ceil(operation.bytes.length / SECTOR);
  const size = random.below(2) === 0 ? random.below(operation.bytes.length + 1) : random.below(sectors + 1) * SECTOR;
  return [{ ...operation, bytes: operation.bytes.subarray(0, size) }];
}

function scattered(pending: readonly Pending[], allLengths: boolean, random: Random): Pending[] {
  const namesKept = random.below(pending.length + 1);
  return pending.flatMap((operation, i): Pending[] => {
    if (!isData(operation)) return i < namesKept ? [operation] : [];
    if (operation.kind === 'truncate') return allLengths || random.below(2) === 0 ? [operation] : [];
    const growth: Pending[] = allLengths ? [growthOf(operation)] : [];
    return [...growth, ...sectorsOf(operation).filter(() => random.below(2) === 0)];
  });
}

function growthOf(write: DataOperation & { kind: 'write' }): Pending {
  return { ...write, position: write.position + write.bytes.length, bytes: Buffer.alloc(0) };
}

/** Splits a write at the sector boundaries of the file. */
function sectorsOf(write: DataOperation & { kind: 'write' }): Pending[] {
  const parts: Pending[] = [];
  for (let at = 0; at < write.bytes.length;) {
    const size = Math.min(SECTOR - ((write.position + at) % SECTOR), write.bytes.length - at);
    parts.push({ ...write, position: write.position + at, bytes: write.bytes.subarray(at, at + size) });
    at += size;
  }
  return parts;
}
