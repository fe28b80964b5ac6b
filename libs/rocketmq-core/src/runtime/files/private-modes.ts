// What a server writes belongs to its account alone. The exception is a folder with the set-group-ID bit, which is shared with its group on purpose:
// Kubernetes sets that bit on a volume with `fsGroup`, and so does an operator who lets a backup agent read the store.
import { dirname } from 'node:path';

const SET_GROUP_ID = 0o2000;
const GROUP = 0o070;
const OTHERS = 0o007;
const OWNER = { file: 0o600, folder: 0o700 } as const;

/** @returns undefined for a path that is missing or unreachable */
type ModeOf = (path: string) => number | undefined;

/** The permissions of a new file or folder, from which the umask takes more. The nearest existing parent decides. */
export function privateMode(path: string, kind: keyof typeof OWNER, modeOf: ModeOf): number {
  const parent = dirname(path);
  const mode = modeOf(parent);
  if (mode === undefined && parent !== path) return privateMode(parent, kind, modeOf);
  return ((mode ?? 0) & SET_GROUP_ID) === 0 ? OWNER[kind] : OWNER[kind] | (OWNER[kind] >> 3);
}

/** @returns the permissions that close an existing file or folder, or undefined if it is closed to others already */
export function closedMode(path: string, modeOf: ModeOf): number | undefined {
  const mode = modeOf(path) ?? 0;
  if ((mode & OTHERS) === 0) return undefined;
  const isShared = ((mode | (modeOf(dirname(path)) ?? 0)) & SET_GROUP_ID) !== 0;
  return mode & 0o7777 & ~(isShared ? OTHERS : GROUP | OTHERS);
}
