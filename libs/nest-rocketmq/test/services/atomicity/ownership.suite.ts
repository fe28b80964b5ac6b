import type { Pool as MySqlPool } from 'mysql2';
import type { Pool } from 'pg';
import type { DataSource } from 'typeorm';
import { seedsOf } from '../../../../rocketmq-core/test/kit/seeds.js';
import { SEARCH_TIMEOUT_MS, searches } from '../../../../rocketmq-core/test/kit/sizes.js';
import { inHelper, PROGRAMS, searchOwnership, type Way } from '../../database/backend/ownership-search.js';
import type { Library } from '../database/libraries.js';
import { insert, type Begin } from '../database/ordinary-code.js';
import { select } from '../database/service.js';
import type { World } from '../database/world.js';

/** A savepoint that is set by hand, and a method that joins another, do not show which code belongs to them. */
const wayOf =
  (begin: Begin, isNesting: boolean): Way =>
  (work) =>
    begin((run, nested) => work((id) => run(insert(id)), isNesting && nested !== undefined ? wayOf(nested, true) : undefined));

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
    ...seen.map((begin) => wayOf(begin, isTypeOrm || ordinary.isByHand?.(begin) !== true)),
    ...(ordinary.transactional === undefined ? [] : [wayOf(ordinary.transactional, false)]),
    ...(isTypeOrm ? [withRunner(adapter.pool as DataSource)] : name === 'driver' ? [withClient(connect)] : []),
  ];
}

/**
 * After a rollback to a savepoint, MySQL keeps the gap of each undone row locked. These rows give each program a gap of its own, and the
 * writes on other connections lie after all of them, so that no program waits for itself or deadlocks with another.
 */
const BOUNDARIES = Array.from({ length: PROGRAMS }, (_, name) => insert(`${name}/z`));
const ELSEWHERE = 'z ';

export function ownershipSearch(world: World, rival: () => Library, name: string): void {
  it(
    'delivers the message of a generated program only if its write has committed, and loses none',
    async () => {
      for (const seed of seedsOf(searches.atomicity)) {
        await world.execute('DELETE FROM writes', ...BOUNDARIES);
        const { topic, library } = world;
        const first = await world.start();
        // In a test, nothing waits for another instance to notice that the topic uses the outbox.
        await first.database.transaction(() => first.template.send(topic, 'first', { shardingKey: 'first' }));
        await first.outboxSent();
        const second = await world.start({}, rival());
        const violations = await searchOwnership(
          {
            topic,
            templates: [first.template, second.template],
            outbox: first.outbox,
            ways: waysOf(world, name),
            writeElsewhere: (id) => library.ordinary.run(insert(ELSEWHERE + id)),
            written: async () =>
              (await select<{ id: string }>(library, 'SELECT id FROM writes')).map(({ id }) => id.replace(ELSEWHERE, '')),
            published: () => first.outboxSent().then(() => world.published<string>()),
          },
          seed,
        );
        expect(violations).toEqual([]);
        await world.renew();
      }
    },
    SEARCH_TIMEOUT_MS,
  );
}
