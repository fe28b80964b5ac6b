import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { optionalSettings } from '../../src/listener/listener-values.js';

const pages = ['nest/listeners.md', 'reference/nest/listeners.md'];
const manual = pages.map((page) => readFileSync(join(import.meta.dirname, '../../../../docs', page), 'utf8')).join('\n');

it('describes every option of a listener in the manual', () => {
  expect(optionalSettings.filter((name) => !new RegExp(`\`${name}[\`:]`).test(manual))).toEqual([]);
});
