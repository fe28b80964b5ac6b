import { eventually } from 'rocketmq-core/internal/testing';
import { Reject, Retry, type DatabaseDialect } from '../../../src/index.js';
import { libraries, type Library } from '../database/libraries.js';
import type { Run } from '../database/ordinary-code.js';
import { mikroOrm } from '../database/orms.js';
import { numbers, type Service } from '../database/service.js';
import { World, type DatabaseServer } from '../database/world.js';
import { clsOnPrisma } from './cls-on-prisma.js';

type Method = (work: (run: Run) => Promise<unknown>) => Promise<unknown>;

interface Methods {
  readonly library: Library;
  readonly required: Method;
  readonly requiresNew: Method;
}

function methodsOf(library: Library): Methods {
  const run: Run = (text) => library.ordinary.runIn(library.adapter.current?.())(text);
  return {
    library,
    required: (work) =>
      library.ordinary.transactional!(async () => {
        await work(run);
      }),
    requiresNew: (work) => library.independently!(() => work(run)),
  };
}

async function mikroOrmMethods(dialect: DatabaseDialect, url: string): Promise<Methods> {
  const library = await mikroOrm('orms', dialect, url);
  const method =
    (propagation: string): Method =>
    (work) =>
      library.client.em.transactional((manager) => work((text) => manager.execute(text)), { propagation });
  return { library, required: method('required'), requiresNew: method('requires_new') };
}

const SETUPS: Record<string, (dialect: DatabaseDialect, url: string) => Promise<Methods>> = {
  '@nestjs-cls/transactional with TypeORM': async (dialect, url) => methodsOf(await libraries.nestjsCls(dialect, url)),
  '@nestjs-cls/transactional with Prisma': async (dialect, url) => methodsOf(await clsOnPrisma(dialect, url)),
  'typeorm-transactional': async (dialect, url) => methodsOf(await libraries.typeOrmTransactional(dialect, url)),
  MikroORM: mikroOrmMethods,
};

const CHARGE = 'UPDATE accounts SET charged = charged + 100 WHERE id = 1';
const charge = (run: Run) => Promise.resolve(run(CHARGE));

/** Delivers one message to an idempotent listener, and returns the text of the error with which its call has ended. */
async function callOnce(world: World, work: (service: Service) => Promise<unknown>): Promise<string | undefined> {
  const service = await world.start();
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  await service.listen(world.topic, async () => {
    const failure = await work(service).then(() => undefined, String);
    await service.database.afterCompletion(() => resolve(failure));
    return failure === undefined ? undefined : Reject();
  });
  await service.template.send(world.topic, 1);
  return promise;
}

function directCalls(world: World, methods: () => Methods): void {
  it('charges and sends once if the listener fails after a method with REQUIRES_NEW', async () => {
    const service = await world.start();
    const { promise: committed, resolve } = Promise.withResolvers<void>();
    await service.listen(world.topic, async (_, context) => {
      await methods().requiresNew((run) => charge(run).then(() => service.template.send(world.nextTopic, 'charged')));
      await service.database.afterCommit(() => resolve());
      return context.getMessage().reconsumeTimes === 0 ? Retry({ delayMs: 10 }) : undefined;
    });
    await service.template.send(world.topic, 1);
    await committed;
    await service.outboxSent();
    expect(await world.count('accounts WHERE charged = 100')).toBe(1);
    expect(await world.testing.published(world.nextTopic)).toHaveLength(1);
  });

  it.each<[string, string, string]>([
    ['has changed the same row', CHARGE, CHARGE],
    ['has read the same row', 'SELECT charged FROM accounts WHERE id = 1', CHARGE],
    ['has inserted the row that it refers to', 'INSERT INTO accounts VALUES (2, 0)', 'INSERT INTO audits VALUES (2)'],
  ])('finishes a method with REQUIRES_NEW after another method %s', async (_, first, second) => {
    const failure = await callOnce(world, async () => {
      await methods().required(async (run) => run(first));
      await methods().requiresNew(async (run) => run(second));
    });
    expect(failure).toBeUndefined();
  });

  it('handles a backlog with two nested methods with REQUIRES_NEW on the default pool', async () => {
    const service = await world.start();
    const { requiresNew } = methods();
    await service.template.sendBatch(world.topic, numbers(30));
    await service.listen(world.topic, (value) =>
      requiresNew(() => requiresNew(async (run) => run(`INSERT INTO effects VALUES (${value})`))),
    );
    await eventually(async () => (await world.count('effects')) >= 30);
    expect(await service.effects()).toEqual(numbers(30));
    expect(service.warnings).toEqual([]);
  });

  it.each<[string, (service: Service) => Promise<unknown>]>([
    ['another method', () => methods().required(() => methods().requiresNew(charge))],
    ['database.outside', ({ database }) => database.outside(() => methods().requiresNew(charge))],
  ])("keeps the write of a method with REQUIRES_NEW in %s after the listener's rollback", async (_, call) => {
    await callOnce(world, (service) => call(service).then(() => Promise.reject(new Error('declined'))));
    expect(await world.count('accounts WHERE charged = 100')).toBe(1);
  });
}

function ownLock(world: World, methods: () => Methods): void {
  it("fails a method that waits for its listener's lock, but lets database.outside wait for the same lock", async () => {
    const { library, required, requiresNew } = methods();
    let waiting: Promise<unknown> | undefined;
    const failure = await callOnce(world, async ({ database }) => {
      await required(charge);
      waiting = database.outside(() => charge(library.ordinary.run));
      await required(() => requiresNew(charge));
    });
    await waiting;
    expect(failure).toMatch(/^JoinRefusedError: .* a lock that its own listener holds.* database\.afterCommit/);
    expect(await world.count('accounts WHERE charged = 100')).toBe(1);
  });
}

function furtherCases(world: World, methods: () => Methods): void {
  it("keeps the write of a method with NOT_SUPPORTED after the listener's rollback", async () => {
    const { library } = methods();
    await callOnce(world, () => library.suspend!(() => charge(library.ordinary.run)).then(() => Promise.reject(new Error('declined'))));
    expect(await world.count('accounts WHERE charged = 100')).toBe(1);
  });

  it('fails a method that waits for a connection which only its own callers could free', async () => {
    const nest = (depth: number): Promise<unknown> => methods().requiresNew((run) => (depth === 0 ? charge(run) : nest(depth - 1)));
    const failure = await callOnce(world, () => nest(methods().library.adapter.poolSize ?? 10));
    expect(failure).toMatch(/^JoinRefusedError: .* a database connection.* database\.afterCommit/);
    expect(await world.count('accounts WHERE charged = 0')).toBe(1);
  });
}

export function describePropagation(dialect: DatabaseDialect, start: () => Promise<DatabaseServer>): void {
  let server: DatabaseServer;
  beforeAll(async () => {
    server = await start();
  });
  afterAll(() => server.stop());

  // MariaDB differs only in its locks, so one setup for each of its drivers represents the others there.
  const setups = Object.entries(SETUPS).slice(0, dialect === 'mysql' ? 2 : undefined);
  describe.each(setups)('with %s', (name, open) => {
    let methods: Methods;
    const world = new World(dialect, async () => {
      methods = await open(dialect, server.url);
      return methods.library;
    });
    beforeEach(() =>
      world.execute(
        'DROP TABLE IF EXISTS audits',
        'DROP TABLE IF EXISTS accounts',
        'CREATE TABLE accounts (id int PRIMARY KEY, charged int)',
        'CREATE TABLE audits (account int, FOREIGN KEY (account) REFERENCES accounts (id))',
        'INSERT INTO accounts VALUES (1, 0)',
      ),
    );
    directCalls(world, () => methods);
    ownLock(world, () => methods);
    if (name.endsWith('TypeORM') && dialect === 'postgres') furtherCases(world, () => methods);
  });
}
