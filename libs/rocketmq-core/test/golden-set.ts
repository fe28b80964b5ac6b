// Reads the files that tools/capture-golden saved from the Java classes.
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export type Release = '5.5.0' | '5.3.3';

const root = fileURLToPath(new URL('golden/', import.meta.url));

/** The capture cuts very long folder names, because Git for Windows checks out no path of 260 characters. */
const shortened = (name: string) => name.replace(/[^/]{100,}/g, (part) => part.slice(0, 40));

export const goldenBytes = (release: Release, name: string): Buffer => readFileSync(`${root}${release}/${shortened(name)}`);

/** The rows of an index file. The set of 5.3.3 contains only rows that differ. */
export const goldenRows = <T>(release: Release, name: string): T[] => JSON.parse(goldenBytes(release, name).toString()) as T[];

/** The paths of all files below a folder, relative to it. */
export const goldenFiles = (release: Release, folder: string): string[] =>
  readdirSync(`${root}${release}/${folder}`, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => `${entry.parentPath}/${entry.name}`.slice(`${root}${release}/${folder}/`.length).replaceAll('\\', '/'))
    .sort();

export const fromHex = (hex: string): Buffer => Buffer.from(hex, 'hex');
