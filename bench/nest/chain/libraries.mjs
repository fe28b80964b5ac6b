// The database libraries through which all contestants write their rows.
//
// `write` uses the pool or the repository that a provider would inject, and so relies on our module to join the transaction.
// The other contestants call `begin`, and run their own statements on the `client` of its result.
import pg from 'pg';

const insertInto = (target) => (step, payloads) =>
  target.query(`INSERT INTO effects (step, id) VALUES ${payloads.map((_, at) => `($1, $${at + 2})`).join()}`, [
    step,
    ...payloads.map(({ id }) => id),
  ]);

function openPool(poolOptions) {
  const pool = new pg.Pool(poolOptions);
  return {
    pool,
    adapterOf: (nest) => nest.pgAdapter(pool),
    write: insertInto(pool),
    async begin() {
      const client = await pool.connect();
      await client.query('BEGIN');
      return { client, write: insertInto(client), commit: () => client.query('COMMIT').then(() => client.release()) };
    },
  };
}

async function openTypeOrm(poolOptions, method) {
  const { DataSource, EntitySchema } = await import('typeorm');
  // With a key that the application assigns, `save` would turn a repeated effect into an update, and hide it.
  const columns = { position: { type: 'int', primary: true, generated: true }, step: { type: 'text' }, id: { type: 'int' } };
  const Effect = new EntitySchema({ name: 'effects', columns });
  const source = await new DataSource({ type: 'postgres', driver: pg, entities: [Effect], extra: poolOptions }).initialize();
  const writeTo = (repository) => (step, payloads) => repository[method](payloads.map(({ id }) => ({ step, id })));
  return {
    pool: source.driver.master,
    adapterOf: (nest) => nest.typeOrmAdapter(source),
    write: writeTo(source.getRepository(Effect)),
    async begin() {
      const runner = source.createQueryRunner();
      await runner.startTransaction();
      return {
        client: await runner.connect(),
        write: writeTo(runner.manager.getRepository(Effect)),
        commit: () => runner.commitTransaction().then(() => runner.release()),
      };
    },
  };
}

export const libraries = {
  pg: { title: 'a `pg` pool', open: openPool },
  typeorm: { title: '`insert` of a TypeORM repository', open: (poolOptions) => openTypeOrm(poolOptions, 'insert') },
  save: { title: '`save` of a TypeORM repository', open: (poolOptions) => openTypeOrm(poolOptions, 'save') },
};
