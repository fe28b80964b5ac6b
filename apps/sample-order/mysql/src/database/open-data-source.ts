import { DataSource, type DataSourceOptions } from 'typeorm';

const LOCK_TIMEOUT_S = 600;

/** TypeORM has to know whether the server is MariaDB. Otherwise, each generated migration would change every nullable column again. */
export async function createDataSource(options: DataSourceOptions): Promise<DataSource> {
  const probe = await new DataSource(options).initialize();
  const [server] = await probe.query<{ version: string }[]>('SELECT VERSION() AS version').finally(() => probe.destroy());
  return new DataSource(options.type === 'mysql' && server?.version.includes('MariaDB') ? { ...options, type: 'mariadb' } : options);
}

/** Connects to the database and runs the new migrations. */
export async function openDataSource(options: DataSourceOptions): Promise<DataSource> {
  const dataSource = await (await createDataSource(options)).initialize();
  try {
    await migrate(dataSource);
    return dataSource;
  } catch (error) {
    await dataSource.destroy();
    throw error;
  }
}

/** Unlike TypeORM's `migrationsRun`, this lets processes that start together take turns. */
async function migrate(dataSource: DataSource): Promise<void> {
  const runner = dataSource.createQueryRunner();
  try {
    const [lock] = await runner.manager.query<{ taken: unknown }[]>(`SELECT GET_LOCK('migrations', ?) AS taken`, [LOCK_TIMEOUT_S]);
    if (Number(lock?.taken) !== 1) throw new Error(`failed to migrate: another process has held the lock for ${LOCK_TIMEOUT_S} s`);
    await dataSource.runMigrations().finally(() => runner.query(`SELECT RELEASE_LOCK('migrations')`));
  } finally {
    await runner.release();
  }
}
