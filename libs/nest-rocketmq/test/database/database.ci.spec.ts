/** @jest-environment <rootDir>/tools/jest/environment.mjs */
// Runs each database feature once on an embedded PostgreSQL. `test/services` has the full contract, for every library and server.
import 'reflect-metadata';
import { PGlite } from '@electric-sql/pglite';
import { SqlIdempotencyStore } from '../../src/database/sql/second-database/index.js';
import { idempotencyContract, sendingContract, startupContract } from '../services/database/adapter.suite.js';
import { pgliteLibrary } from '../services/database/pglite.js';
import { World } from '../services/database/world.js';

describe('the database contract on PGlite', () => {
  const world = new World('postgres', async () => pgliteLibrary(await PGlite.create()));
  for (const contract of [idempotencyContract, sendingContract, startupContract]) contract(world);

  it('commits the key of SqlIdempotencyStore together with the writes of the handler', async () => {
    const store = new SqlIdempotencyStore({ adapter: world.library.adapter });
    const entry = { group: 'billing', key: '7', ttlMs: 3_600_000, leaseMs: 1000 };
    const write = async () => void (await world.library.write(store.transaction(), 'INSERT INTO effects VALUES (7)'));
    await expect(store.run(entry, () => write().then(() => Promise.reject(new Error('declined'))))).rejects.toThrow('declined');
    expect([await store.run(entry, write), await store.run(entry, write)]).toEqual(['ran', 'done']);
    expect(await world.count('effects')).toBe(1);
  });
});
