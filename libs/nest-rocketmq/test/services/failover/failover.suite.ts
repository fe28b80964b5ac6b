// Services with default pool settings lose their database at each point of a transaction, and must recover without a restart.
import { writeFile } from 'node:fs/promises';
import { eventually } from 'rocketmq-core/internal/testing';
import { isLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import {
  databaseSchema,
  RocketMQListenerRegistry,
  type DatabaseDialect,
  type RocketMQContext,
  type SendInterceptor,
} from '../../../src/index.js';
import { dialectOf } from '../../../src/database/sql/dialects/schema.js';
import { Arrivals, signal } from '../../kit/listening.js';
import { driver, type Library, type OpenLibrary } from '../database/libraries.js';
import { testedLibraries } from '../database/matrix.js';
import { execute, numbers, select, Service } from '../database/service.js';
import { usesOrms } from '../database/versions.js';
import { World, type DatabaseServer } from '../database/world.js';
import { PgBouncer } from '../pgbouncer.js';
import { CuttingProxy } from './cutting-proxy.js';
import { remediesOn } from './remedies.js';

const FAULTS = ['silent', 'reset', 'read-only', 'refused'] as const;
const POINTS = ['before BEGIN', 'during a call', 'at COMMIT', 'in the relay'] as const;
type Cell = [fault: (typeof FAULTS)[number], point: (typeof POINTS)[number]];

const IN_CI: Cell[] = [
  ['silent', 'during a call'],
  ['reset', 'in the relay'],
  ['read-only', 'before BEGIN'],
  ['refused', 'at COMMIT'],
];
const CELLS = isLong ? FAULTS.flatMap((fault) => POINTS.map((point): Cell => [fault, point])) : IN_CI;
const ORDERS = 4;

/** The remedies join the shorter list of libraries, so that the pools together stay below the server's limit. */
const rowsOn = ({ dialect }: World) => [...testedLibraries, ...(usesOrms ? remediesOn(dialect) : [])];

/** The statements that begin and end a fault. Both affect only new sessions, so a session that has become read-only stays so. */
const SWITCHES: Record<DatabaseDialect, Partial<Record<Cell[0], [on: string, off: string]>>> = {
  postgres: {
    'read-only': ['ALTER USER shop SET default_transaction_read_only = on', 'ALTER USER shop RESET ALL'],
    refused: [`ALTER USER shop PASSWORD 'second'`, `ALTER USER shop PASSWORD 'first'`],
  },
  mysql: {
    'read-only': [`SET GLOBAL init_connect = 'SET SESSION TRANSACTION READ ONLY'`, `SET GLOBAL init_connect = ''`],
    refused: [`ALTER USER shop IDENTIFIED BY 'second'`, `ALTER USER shop IDENTIFIED BY 'first'`],
  },
};

const until = (what: string, holds: () => boolean | Promise<boolean>) =>
  eventually(what, async () => holds(), Boolean, { timeoutMs: 100_000, pauseMs: 200 });

/** Without TLS, MySQL 8 accepts a password from the other clients only while it has that password cached. `ALTER USER` removes it from the cache. */
function cachePassword(url: string): Promise<void> {
  const first = driver('mysql', `${url.replace('root', 'shop:first')}?allowPublicKeyRetrieval=true`);
  return execute(first, 'SELECT 1').finally(() => first.close());
}

async function createUser(world: World, url: string): Promise<void> {
  const outboxes = rowsOn(world).flatMap((_, at) => databaseSchema(world.dialect, { outbox: `outbox_${at}` }));
  if (world.dialect === 'mysql') {
    await world.execute(...outboxes, `CREATE USER shop IDENTIFIED BY 'first'`, 'GRANT ALL ON app.* TO shop');
    return cachePassword(url);
  }
  const [rules] = await select<{ hba_file: string }>(world.library, 'SHOW hba_file');
  await writeFile(rules!.hba_file, 'host all shop 127.0.0.1/32 password\nhost all all 127.0.0.1/32 trust\n');
  const grants = ['TABLES', 'SEQUENCES'].map((kind) => `GRANT ALL ON ALL ${kind} IN SCHEMA public TO shop`);
  await world.execute(...outboxes, `CREATE USER shop PASSWORD 'first'`, ...grants, 'SELECT pg_reload_conf()');
}

/** A service on one library, with its own proxy, topics and outbox. Its listener has one spare attempt, for the call that is cut off. */
class Shop {
  readonly calls = new Arrivals<RocketMQContext>();
  private readonly orders: number[];
  private readonly topic: string;
  private proxy!: CuttingProxy;
  private library!: Library;
  private service!: Service;
  private onRelay: (() => void) | undefined;

  constructor(
    private readonly world: World,
    private readonly name: string,
    private readonly open: OpenLibrary,
    private readonly at: number,
  ) {
    this.orders = numbers(ORDERS).map((order) => at * ORDERS + order);
    this.topic = `${world.topic}-${name}`;
  }

  async start(url: string, fault: Cell[0]): Promise<void> {
    const { world, name, topic } = this;
    const search = name.startsWith('prisma') && world.dialect === 'mysql' ? 'allowPublicKeyRetrieval=true' : '';
    this.proxy = new CuttingProxy(
      Object.assign(new URL(url), { username: 'shop', password: 'first', search }),
      fault === 'silent' ? fault : 'reset',
    );
    const library = (this.library = await this.open(world.dialect, await this.proxy.start()));
    for (const created of [topic, `${topic}-paid`]) await world.testing.createTopic(created, 1);
    const intercept: SendInterceptor = ({ messages }, next) => {
      if (messages[0]?.topic !== topic) this.onRelay?.();
      return next();
    };
    const options = { isolationLevel: 'READ COMMITTED', tables: { outbox: `outbox_${this.at}` } } as const;
    const service = (this.service = await Service.start(world.testing, library, {
      ...options,
      rocketmq: { sendInterceptors: [intercept] },
    }));
    const charge = async (order: number, context: RocketMQContext) => {
      this.calls.add(context);
      await library.ordinary.run(`INSERT INTO effects VALUES (${order})`);
      await service.outbox.add(service.database.current(), `${topic}-paid`, order, { shardingKey: topic });
    };
    await service.listen(topic, charge, { orderly: true, maxReconsumeTimes: 1 });
    await Promise.all(numbers(10).map(() => execute(library, 'SELECT 1')));
  }

  async place(point?: Cell[1]): Promise<void> {
    const { proxy, orders } = this;
    if (point === 'before BEGIN') proxy.cut();
    if (point === 'during a call') proxy.cutAfter(/INTO effects/);
    if (point === 'at COMMIT') proxy.cutAfter(/INTO effects/, /commit\b/i);
    if (point === 'in the relay') this.onRelay = () => proxy.cut();
    const send = (some: number[]) => this.service.template.sendBatch(this.topic, some, { shardingKey: 'customer' });
    await send(orders.slice(0, 2));
    if (point !== undefined) await until(`the cut of ${this.name}`, () => proxy.hasCut);
    await send(orders.slice(2));
  }

  async paused(): Promise<void> {
    const registry = this.service.app.get(RocketMQListenerRegistry);
    await until(`the pause of ${this.name}`, () => /read.only|password|pool timeout/i.test(registry.list()[0]?.outage?.cause ?? ''));
  }

  async finished(): Promise<void> {
    const paid = async () => new Set((await this.world.testing.published(`${this.topic}-paid`)).map(({ payload }) => payload));
    await until(`the payments of ${this.name}`, async () => (await paid()).size === ORDERS);
    await until(`the empty outbox of ${this.name}`, async () => (await this.world.count(`outbox_${this.at}`)) === 0);
    expect([...(await paid())]).toEqual(this.orders);
  }

  async stop(): Promise<void> {
    await this.service.app.close();
    await Promise.all([this.library.close().catch(() => undefined), this.proxy.stop()]);
  }
}

interface Setting {
  readonly url: string;
  readonly rows?: typeof testedLibraries;
}

/** Runs the scene with every library at once, because most of its time is waiting. Each order must take effect once and in order. */
async function withShops(
  world: World,
  { url, rows = testedLibraries }: Setting,
  fault: Cell[0],
  scene: (shops: Shop[]) => Promise<unknown>,
): Promise<void> {
  const shops = rows.map(([name, open], at) => new Shop(world, name, open, at));
  await Promise.all(shops.map((shop) => shop.start(url, fault)));
  try {
    await scene(shops);
    await Promise.all(shops.map((shop) => shop.finished()));
    const effects = await select<{ value: number }>(world.library, 'SELECT value FROM effects ORDER BY value');
    expect(effects.map(({ value }) => value)).toEqual(numbers(shops.length * ORDERS));
  } finally {
    await Promise.all(shops.map((shop) => shop.stop()));
  }
}

function underLock(world: World, url: string): Promise<void> {
  return withShops(world, { url }, 'silent', async (shops) => {
    const { adapter } = world.library;
    await adapter.transaction(async (tx) => {
      await adapter.query(tx, world.dialect === 'mysql' ? 'LOCK TABLE effects WRITE' : 'LOCK TABLE effects', []);
      await Promise.all(shops.map((shop) => shop.place()));
      await until('the named locks', () =>
        shops.every(({ calls }) => calls.items[0]?.callState.transaction?.waitsFor === 'a database lock'),
      );
      if (world.dialect === 'mysql') await adapter.query(tx, 'UNLOCK TABLES', []);
    });
    await Promise.all(shops.map((shop) => shop.finished()));
    expect(shops.map(({ calls }) => calls.items.length)).toEqual(shops.map(() => ORDERS));
  });
}

function sessionProofs(world: World, server: () => DatabaseServer): void {
  const { sessions } = dialectOf(world.dialect);
  const identify = (library: Library) => sessions.identify((text) => select(library, text));

  it('does not end a borrowed session that has begun another transaction', async () => {
    const client = driver(world.dialect, server().url);
    const [orphan, begun, ended] = [await identify(client), signal(), signal()];
    const next = client.adapter.transaction(async (tx) => {
      begun.fire();
      await ended.fired;
      return sessions.identify((text) => client.adapter.query(tx, text, []));
    });
    await begun.fired;
    await sessions.end((text) => select(world.library, text), { ...orphan, isBorrowed: true, lostForMs: 0 });
    ended.fire();
    expect(await next).toMatchObject({ id: orphan.id, server: orphan.server });
    await client.close();
  });

  it('takes a restarted server for another one, because it reuses the ids of sessions', async () => {
    const before = await identify(world.library);
    await server().restart();
    expect((await identify(world.library)).server).not.toBe(before.server);
  });
}

export function describeFailover(dialect: DatabaseDialect, start: () => Promise<DatabaseServer>): void {
  let server: DatabaseServer;
  beforeAll(async () => void (server = await start()));
  const world = new World(dialect, () => driver(dialect, server.url));
  beforeAll(() => createUser(world, server.url));
  // Loading one library blocks the event loop, so the login of another could time out meanwhile.
  beforeAll(async () => {
    for (const [, open] of usesOrms ? rowsOn(world) : []) await (await open(dialect, server.url)).close();
  });
  afterAll(() => server.stop());

  it.each(CELLS)('handles each order once with every library when the connections are %s %s', (fault, point) =>
    withShops(world, { url: server.url, rows: rowsOn(world) }, fault, async (shops) => {
      const [on, off] = SWITCHES[dialect][fault] ?? [];
      if (on !== undefined) await world.execute(on);
      try {
        await Promise.all(shops.map((shop) => shop.place(point)));
        if (on !== undefined) await Promise.all(shops.map((shop) => shop.paused()));
      } finally {
        if (off !== undefined) await world.execute(off);
        if (dialect === 'mysql' && fault === 'refused') await cachePassword(server.url);
      }
    }),
  );

  it('keeps the connection of a statement that waits for a lock, and names the wait', () => underLock(world, server.url));

  if (dialect === 'postgres' && isLong)
    it.each(POINTS)('handles each order once when the connections to PgBouncer go silent %s', async (point) => {
      const pooler = await PgBouncer.start(server.url);
      await withShops(world, pooler, 'silent', (shops) => Promise.all(shops.map((shop) => shop.place(point)))).finally(() => pooler.stop());
    });

  sessionProofs(world, () => server);
}
