// Knex and Kysely may use the pool of an adapter without having been given to it.
import type { ModulesContainer } from '@nestjs/core';
import type { Clock } from 'rocketmq-core/client';
import { within } from 'rocketmq-core/internal/runtime';
import { unproxied } from '../../../common/proxies.js';
import { hasSlots } from '../../unit-of-work/transaction-slots.js';
import { adaptedPoolOf, examine, heldIn } from '../../unit-of-work/unjoined-clients.js';
import { followSibling, sharedPoolOf } from '../adapters/knex.js';
import { followKnex, isKnex, isFollowedKnex, type Client, type Knex } from '../adapters/knex-transactions.js';
import { kyselyPoolOf } from '../adapters/kysely.js';
import { followKysely, isKysely, type Kysely } from '../adapters/kysely-transactions.js';
import { probingPool, type JoinedPool } from '../joining/pool-probe.js';

/** Kysely asks its pool at once, unless a function of the application has yet to create that pool. */
const PROBE_MS = 10_000;

interface Limits {
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

function followProvidedKnex(knex: Knex, { pool, find, watch }: JoinedPool): void {
  const shared = sharedPoolOf(knex);
  if (shared !== undefined && adaptedPoolOf(shared) === pool) followKnex(knex, find, watch);
  // MikroORM 6 has a pool of Knex too, but its adapter follows the transactions on it.
  else if (isFollowedKnex(pool) && knex.client.pool === (pool as Client).pool) followSibling(knex, pool as Client, find, watch);
}

/** @returns whether the instance has been given to an adapter */
function followAdaptedKysely(db: Kysely, own: JoinedPool): boolean {
  const wrapped = kyselyPoolOf(db);
  if (wrapped === own.pool) followKysely(db, own.find, own.watch);
  return wrapped !== undefined && hasSlots(wrapped);
}

/** Kysely does not reveal its pool, so it has to ask for a connection. @returns whether it uses the pool of an adapter, or no database at all */
function probeKysely(db: Kysely, limits: Limits): Promise<boolean> {
  const { promise: seen, resolve: see } = Promise.withResolvers<boolean>();
  const onUse = ({ find, watch }: JoinedPool) => {
    followKysely(db, find, watch);
    see(true);
  };
  // An instance with Kysely's DummyDriver only compiles queries.
  const isDummy = (connection: object) => Promise.resolve(connection.constructor.name === 'DummyConnection');
  probingPool(onUse, async () => db.getExecutor().provideConnection(isDummy)).then(see, () => see(false));
  return within(seen, { ...limits, timeoutMs: PROBE_MS }).catch(() => false);
}

/** Follows the instances among the providers that are known to use an adapter's pool. @returns the other Kysely instances, with their names */
export function followProvidedBuilders(modules: ModulesContainer, own: JoinedPool): ReadonlyMap<Kysely, string> {
  const names = new Map<Kysely, string>();
  for (const { name, module, value } of heldIn(modules)) {
    examine(value, (found) => {
      if ('transactionProvider' in found && isKnex(found)) followProvidedKnex(unproxied(found), own);
      if (!isKysely(found) || found.isTransaction) return;
      const db = unproxied(found);
      // Nest keeps an object without fields for a scoped provider. Kysely's methods throw on it, so `examine` skips it.
      if (!names.has(db) && !followAdaptedKysely(db, own)) names.set(db, `${name} in ${module} (Kysely)`);
    });
  }
  return names;
}

/** Follows those of the instances that turn out to use an adapter's pool. @returns the names of those that use another pool */
export async function probeBuilders(names: ReadonlyMap<Kysely, string>, limits: Limits): Promise<string[]> {
  const others = await Promise.all(Array.from(names, async ([db, name]) => ((await probeKysely(db, limits)) ? [] : [name])));
  return others.flat();
}
