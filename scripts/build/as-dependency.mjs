// The root's `prepare` script. It builds the packages when npm turns this repository into one: for `npm install <git URL>` and for `npm pack`.
// npm runs the same script after each install in a clone, where every command builds for itself what it needs.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';

const node = (args, cwd) => execFileSync(process.execPath, args, { cwd, stdio: ['ignore', 2, 2] });

// pacote sets this variable when it packs a folder, and only then: `DirFetcher` in its lib/dir.js.
if (process.env.npm_package_resolved) {
  node(['scripts/prepare.mjs', 'build']);
  const { dependencies } = JSON.parse(readFileSync('package.json', 'utf8'));
  for (const spec of Object.values(dependencies).filter((one) => one.startsWith('file:')))
    node([resolve('scripts/release/copy-docs.mjs')], spec.slice('file:'.length));
}
