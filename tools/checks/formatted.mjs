import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../..');

/** Returns a text as `npm run format` would leave it in that file. Unlike the formatter's API, its command reads the settings of the repository. */
export const formatted = (path, text) =>
  execFileSync(process.execPath, ['node_modules/oxfmt/bin/oxfmt', `--stdin-filepath=${path}`], {
    cwd: ROOT,
    input: text,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
