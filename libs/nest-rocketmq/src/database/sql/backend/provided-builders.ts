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

/** Kysely does not reveal its pool, so it has to ask for a connection. @returns whether it uses the pool of an adapter */
async function followProvidedKysely(db: Kysely, own: JoinedPool, limits: Limits): Promise<boolean> {
  const wrapped = kyselyPoolOf(db);
  if (wrapped === own.pool) followKysely(db, own.find, own.watch);
  if (wrapped !== undefined && hasSlots(wrapped)) return true;
  const { promise: seen, resolve: see } = Promise.withResolvers<boolean>();
  const onUse = ({ find, watch }: JoinedPool) => {
    followKysely(db, find, watch);
    see(true);
  };
  const miss = () => see(false);
  probingPool(onUse, async () => db.connection().execute(() => Promise.resolve())).then(miss, miss);
  return within(seen, { ...limits, timeoutMs: PROBE_MS }).catch(() => false);
}

/** Follows the instances among the providers that use an adapter's pool. @returns the names of the Kysely instances that use another pool */
export async function followProvidedBuilders(modules: ModulesContainer, own: JoinedPool, limits: Limits): Promise<string[]> {
  const names = new Map<Kysely, string>();
  for (const { name, module, value } of heldIn(modules)) {
    examine(value, (found) => {
      if ('transactionProvider' in found && isKnex(found)) followProvidedKnex(unproxied(found), own);
      if (!isKysely(found) || found.isTransaction) return;
      const db = unproxied(found);
      if (!names.has(db)) names.set(db, `${name} in ${module} (Kysely)`);
    });
  }
  // Nest keeps an object without fields for a scoped provider, and Kysely's methods throw on it.
  const isAccepted = (db: Kysely) => followProvidedKysely(db, own, limits).catch(() => true);
  const others = await Promise.all(Array.from(names, async ([db, name]) => ((await isAccepted(db)) ? [] : [name])));
  return others.flat();
}
