import type { Pool as MySqlPool } from 'mysql2';
import type { Pool } from 'pg';
import type { DataSource } from 'typeorm';
import { seedsOf } from '../../../../rocketmq-core/test/kit/seeds.js';
import { SEARCH_TIMEOUT_MS, searches } from '../../../../rocketmq-core/test/kit/sizes.js';
import { inHelper, PROGRAMS, searchOwnership, type Open, type OwnershipStage, type Way } from '../../database/backend/ownership-search.js';
import type { Library } from '../database/libraries.js';
import { insert, type Begin } from '../database/ordinary-code.js';
import { select } from '../database/service.js';
import type { World } from '../database/world.js';

/** A savepoint that is set by hand, and a method that joins another, do not show which code belongs to them. */
const openOf =
  (begin: Begin, isNesting: boolean): Open =>
  (work) =>
    begin((run, nested) => work((id) => run(insert(id)), isNesting && nested !== undefined ? openOf(nested, true) : undefined));

const withRunner = (source: DataSource) =>
  inHelper(async () => {
    const runner = source.createQueryRunner();
    await runner.connect();
    await runner.startTransaction();
    const end = (isCommit: boolean) => (isCommit ? runner.commitTransaction() : runner.rollbackTransaction()).then(() => runner.release());
    return { write: (id) => runner.query(insert(id)), end };
  });

const withClient = (connect: () => Promise<{ query(text: string): Promise<unknown>; release(): void }>) =>
  inHelper(async () => {
    const client = await connect();
    await client.query('BEGIN');
    return {
      write: (id) => client.query(insert(id)),
      end: (isCommit) => client.query(isCommit ? 'COMMIT' : 'ROLLBACK').then(() => client.release()),
    };
  });

function waysOf({ library, dialect }: World, name: string): Way[] {
  const { ordinary, adapter } = library;
  const isTypeOrm = 'createQueryRunner' in Object(adapter.pool);
  const seen = ordinary.transactions.filter((begin) => ordinary.isByHandUnseen !== true || ordinary.isByHand?.(begin) !== true);
  const connect = () => (dialect === 'mysql' ? (adapter.pool as MySqlPool).promise().getConnection() : (adapter.pool as Pool).connect());
  return [
    ...seen.map((begin): Way => {
      const isByHand = ordinary.isByHand?.(begin) === true;
      const isNesting = (isTypeOrm || !isByHand) && ordinary.setsSavepointsByHand !== true;
      return { open: openOf(begin, isNesting), kind: isByHand ? 'by hand' : 'callback' };
    }),
    ...(ordinary.transactional === undefined ? [] : [{ open: openOf(ordinary.transactional, false), kind: 'callback' as const }]),
    ...(isTypeOrm ? [withRunner(adapter.pool as DataSource)] : name === 'driver' ? [withClient(connect)] : []),
  ];
}

/**
 * After a rollback to a savepoint, MySQL keeps the gap of each undone row locked. These rows give each program a gap of its own, and the
 * writes on other connections lie after all of them, so that no program waits for itself or deadlocks with another.
 */
const BOUNDARIES = Array.from({ length: PROGRAMS }, (_, name) => insert(`${name}/z`));
const ELSEWHERE = 'z ';

/** @returns the violations */
export async function searchOwnershipIn(world: World, rival: Library, name: string, seed: number): Promise<string[]> {
  await world.execute('DELETE FROM writes', ...BOUNDARIES);
  const { topic, library } = world;
  const first = await world.start();
  // In a test, nothing waits for another instance to notice that the topic uses the outbox.
  await first.database.transaction(() => first.template.send(topic, 'first', { shardingKey: 'first' }));
  await first.outboxSent();
  const second = await world.start({}, rival);
  const stage: OwnershipStage = {
    topic,
    templates: [first.template, second.template],
    outbox: first.outbox,
    ways: waysOf(world, name),
    writeElsewhere: (id) => library.ordinary.run(insert(ELSEWHERE + id)),
    written: async () => (await select<{ id: string }>(library, 'SELECT id FROM writes')).map(({ id }) => id.replace(ELSEWHERE, '')),
    published: () => first.outboxSent().then(() => world.published<string>()),
  };
  return searchOwnership(stage, seed);
}

export function ownershipSearch(world: World, rival: () => Library, name: string): void {
  it(
    'delivers the message of a generated program only if its write has committed, and loses none',
    async () => {
      for (const seed of seedsOf(searches.atomicity)) {
        expect(await searchOwnershipIn(world, rival(), name, seed)).toEqual([]);
        await world.renew();
      }
    },
    SEARCH_TIMEOUT_MS,
  );
}
