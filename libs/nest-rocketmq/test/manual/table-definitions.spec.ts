import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tableDefinitions } from './table-definitions.js';

const folder = join(import.meta.dirname, '../../schemas');

// UPDATE_DOCS=1 writes the files.
it('ships the definitions that follow from the statements of databaseSchema', () => {
  const expected = tableDefinitions();
  if (process.env.UPDATE_DOCS === '1') for (const [name, text] of Object.entries(expected)) writeFileSync(join(folder, name), text);
  expect(Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]))).toEqual(expected);
});
