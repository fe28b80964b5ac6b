import react from '@vitejs/plugin-react';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, constants, gzip } from 'node:zlib';
import { defineConfig, type Plugin } from 'vite';

// Vite takes React's build from NODE_ENV, and `npm start` builds the page with `development`. That build is larger and sends its first requests twice.
process.env.NODE_ENV = 'production';

const outDir = join(import.meta.dirname, '../dist/web');

async function compress(file: string): Promise<void> {
  const content = await readFile(file);
  // The page is built at the first start. Brotli's default quality of 11 would add seconds to it.
  await writeFile(`${file}.br`, await promisify(brotliCompress)(content, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }));
  await writeFile(`${file}.gz`, await promisify(gzip)(content, { level: 9 }));
}

/** The server sends these files as they are, so a host application spends no time on compression. */
const precompress: Plugin = {
  name: 'precompress',
  async writeBundle({ dir = outDir }, bundle) {
    const names = Object.keys(bundle).filter((name) => /\.(js|css)$/.test(name));
    await Promise.all(names.map((name) => compress(join(dir, name))));
  },
};

export default defineConfig({
  // Relative URLs let an application mount the console under any path.
  base: './',
  plugins: [react(), precompress],
  build: { outDir, emptyOutDir: true, license: { fileName: 'licenses.md' }, reportCompressedSize: false },
});
