// Copies the pages that the README of a package names (`docs/…`), and the generated API pages if they exist, into the package under the same paths,
// because users install the package and not the repository. Links between the pages keep working; a link to a file that is not packed becomes plain text.
// Usage: node ../../scripts/release/copy-docs.mjs      in the folder of a package; npm does so before it packs one
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, normalize, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
// The script deletes the existing copies first. In the root of the repository these are the original pages.
if (relative(root, process.cwd()) === '') throw new Error('copy-docs.mjs runs in the folder of a package, not in that of the repository');

function pagesUnder(path) {
  if (!statSync(join(root, path)).isDirectory()) return path.endsWith('.md') ? [path] : [];
  return readdirSync(join(root, path)).flatMap((name) => pagesUnder(join(path, name)));
}

const named = [...readFileSync('README.md', 'utf8').matchAll(/`(docs\/[\w./-]*)`/g)].map(([, path]) => normalize(path));
const { name } = JSON.parse(readFileSync('package.json', 'utf8'));
// Written by `npm run docs:api`, for releases.
const generated = [`docs/api/${name}.md`, `docs/api/${name}`].filter((path) => existsSync(join(root, path)));
const pages = new Set([...named, ...generated].flatMap(pagesUnder));
rmSync('docs', { recursive: true, force: true });
for (const page of pages) {
  const text = readFileSync(join(root, page), 'utf8').replaceAll(/\[([^\]]+)\]\((?!https?:|#)([^)#\s]+)[^)]*\)/g, (link, label, target) =>
    pages.has(join(dirname(page), target)) ? link : label,
  );
  mkdirSync(dirname(page), { recursive: true });
  writeFileSync(page, text);
}
