// The releases that are kept in `released`.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const RELEASED = resolve(import.meta.dirname, '../../released');

const compareVersions = (a, b) => a.localeCompare(b, 'en', { numeric: true });

export const releasedPath = (release, ...path) => join(RELEASED, release, ...path);

export const releasedJson = (release, ...path) => JSON.parse(readFileSync(releasedPath(release, ...path), 'utf8'));

/** The versions, the oldest first. */
export const releases = () =>
  readdirSync(RELEASED)
    .filter((name) => /^\d/.test(name))
    .sort(compareVersions);

/** The only release whose programs, commands and settings are promised. Stored data is promised for all of them. */
export const lastRelease = () => releases().at(-1);

export const isSince = (release, first) => compareVersions(release, first) >= 0;

/** The first release that has a part, and all later ones. A later release that lacks the part then fails its tests instead of skipping them. */
export function releasesSince(part) {
  const all = releases();
  const first = all.findIndex((release) => existsSync(releasedPath(release, part)));
  if (first === -1) throw new Error(`no release in ${RELEASED} has ${part}`);
  return all.slice(first);
}
