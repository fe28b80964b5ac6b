// Jest replaces the file that loads the decoder, so only a separate process shows that the real one works.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { testFolder } from './kit/test-folder.js';

const folder = testFolder('decode-text');

function decodedInProcess(input: Buffer, ...flags: string[]): string {
  const url = pathToFileURL(join(folder.compiled, 'src/runtime/files/decode-text.js')).href;
  const program = `import(process.argv[1]).then(({ decodeText }) => process.stdout.write(decodeText(require('node:fs').readFileSync(0))))`;
  return execFileSync(process.execPath, [...flags, '-e', program, url], { input, encoding: 'utf8' });
}

it('loads the decoder for a file in another encoding than UTF-8', () => {
  expect(decodedInProcess(Buffer.from('# coding: gbk\n\xb6\xa9\xb5\xa5', 'latin1'))).toBe('# coding: gbk\n订单');
});

it('reads UTF-8 in a process that cannot require an ES module', () => {
  expect(decodedInProcess(Buffer.from('\uFEFF订单'), '--no-experimental-require-module')).toBe('订单');
});
