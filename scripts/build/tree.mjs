// Lists projects and files. It runs before anything is installed, so it imports only Node's modules.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const namesIn = (folder) => (existsSync(folder) ? readdirSync(folder) : []);

/** The folders of the libraries and applications. */
export const projects = () => Object.values(JSON.parse(readFileSync('nest-cli.json', 'utf8')).projects).map(({ root }) => root);

export const manifest = (path) => JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'));

export const isSource = (file) => /\.c?ts$/.test(file) && !/\.(spec|d)\.c?ts$/.test(file);

export function filesUnder(folder) {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => name !== 'node_modules')
    .flatMap((entry) => (entry.isDirectory() ? filesUnder(join(folder, entry.name)) : [join(folder, entry.name)]));
}
