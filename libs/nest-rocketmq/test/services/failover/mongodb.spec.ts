// Services with the driver's default settings lose MongoDB at each point of a transaction, and must recover without a restart.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import mongoose from 'mongoose';
import { eventually } from 'rocketmq-core/internal/testing';
import { ifLong, itInLongSet } from '../../../../rocketmq-core/test/kit/sizes.js';
import { mongooseAdapter, RocketMQListenerRegistry, type RocketMQContext, type SendInterceptor } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import { MongoWorld } from '../mongodb/mongo-world.js';
import { mongoose8 } from '../mongodb/mongoose.suite.js';
import { CuttingProxy } from './cutting-proxy.js';

const POINTS = ['before the transaction', 'during a call', 'before the commit', 'after the commit', 'in the relay'] as const;
type Point = (typeof POINTS)[number];
type Fault = 'silent' | 'reset' | 'not primary' | 'refused';

const ORDERS = [0, 1, 2, 3];
/** The commands that begin and end a fault. A step-down leaves the connections open, and a password is checked only on new ones. */
const SWITCHES: Partial<Record<Fault, [on: object, off: object]>> = {
  'not primary': [{ replSetStepDown: 3600, secondaryCatchUpPeriodSecs: 0, force: true }, { replSetFreeze: 0 }],
  refused: [
    { updateUser: 'shop', pwd: 'second' },
    { updateUser: 'shop', pwd: 'first' },
  ],
};

const urlOf = ({ server }: MongoWorld, database: string) =>
  new URL(`mongodb://shop:first@127.0.0.1:${server.ports[0]}/${database}?directConnection=true&authSource=admin`);

const until = (what: string, holds: () => boolean | Promise<boolean>) =>
  eventually(what, async () => holds(), Boolean, { timeoutMs: 100_000, pauseMs: 500 });

const ended = (socket: Socket) => new Promise((resolve) => socket.once('end', resolve).once('close', resolve));

/** A service with its own proxy, topics and database, which waits at its point until the fault has begun. Its messages have no spare attempt. */
class Shop {
  readonly reached = signal();
  readonly released = signal();
  private readonly name: string;
  private readonly topic: string;
  private readonly proxy: CuttingProxy;
  private connection!: mongoose.Connection;
  private service!: Awaited<ReturnType<MongoWorld['start']>>;

  constructor(
    private readonly world: MongoWorld,
    private readonly fault: Fault,
    private readonly point: Point,
  ) {
    this.name = point.replaceAll(' ', '-');
    this.topic = `${world.topic}-${this.name}`;
    this.proxy = new CuttingProxy(urlOf(world, this.name), fault === 'silent' ? fault : 'reset');
  }

  async start(library: typeof mongoose): Promise<void> {
    const { world, topic } = this;
    const connection = (this.connection = await library.createConnection(await this.proxy.start()).asPromise());
    const effects = connection.model('Effect', new library.Schema({ topic: String, order: Number, isPaid: Boolean }));
    await effects.init();
    for (const created of [topic, `${topic}-paid`]) await world.testing.createTopic(created, 1);
    const intercept: SendInterceptor = ({ messages }, next) =>
      messages[0]?.topic === topic ? next() : this.pass('in the relay').then(() => next());
    this.service = await world.start({ adapter: mongooseAdapter(connection), rocketmq: { sendInterceptors: [intercept] } });
    const { database, template, listen } = this.service;
    const charge = async (order: number) => {
      const effect = await effects.create({ topic, order });
      await this.pass('during a call');
      await effect.set({ isPaid: true }).save();
      await template.send(`${topic}-paid`, order, { shardingKey: topic });
      const session = database.current();
      const commit = session.commitTransaction.bind(session);
      session.commitTransaction = (options) => this.pass('before the commit', 'after the commit').then(() => commit(options));
    };
    await listen(charge, { topic, group: topic, orderly: true });
    await Promise.all(ORDERS.map(() => database.transaction(() => effects.findOne())));
  }

  async place(): Promise<void> {
    const send = (some: number[]) => this.service.template.sendBatch(this.topic, some, { shardingKey: 'customer' });
    await this.pass('before the transaction');
    await send(ORDERS.slice(0, 2));
    await this.released.fired;
    await send(ORDERS.slice(2));
  }

  paused(): Promise<unknown> {
    const registry = this.service.app.get(RocketMQListenerRegistry);
    return until(`the pause ${this.point}`, () => /primary|authentication/i.test(registry.list()[0]?.outage?.cause ?? ''));
  }

  async finished(): Promise<void> {
    const { world, topic, point } = this;
    const db = world.client.db(this.name);
    const paid = async () => new Set((await world.testing.published(`${topic}-paid`)).map(({ payload }) => payload));
    await until(`the last payment ${point}`, async () => (await paid()).has(ORDERS.at(-1)));
    await until(`the empty outbox ${point}`, async () => (await db.collection('rocketmq_outbox').countDocuments()) === 0);
    expect([point, ...(await paid())]).toEqual([point, ...ORDERS]);
    expect(await db.collection('effects').find({ topic }).toArray()).toMatchObject(ORDERS.map((order) => ({ order, isPaid: true })));
    expect(await world.testing.published(`%DLQ%${topic}`)).toEqual([]);
    expect(this.proxy.hasCut).toBe(this.fault !== 'not primary');
  }

  async stop(): Promise<void> {
    await this.service.app.close();
    await this.connection.close();
    await this.proxy.stop();
  }

  private async pass(...points: Point[]): Promise<void> {
    if (!points.includes(this.point)) return;
    this.reached.fire();
    await this.released.fired;
    if (this.fault === 'not primary') return;
    if (this.point === 'after the commit') this.proxy.cutAfter(/commitTransaction/);
    else this.proxy.cut();
  }
}

describe('a database failover on MongoDB', () => {
  const world = new MongoWorld();
  const command = (document: object) => world.db.admin().command(document, { readPreference: 'primaryPreferred' });
  beforeAll(async () => {
    // The server would otherwise end an orphaned transaction, which the module has to do.
    await command({ setParameter: 1, transactionLifetimeLimitSeconds: 3600 });
    await command({ createUser: 'shop', pwd: 'first', roles: ['readWriteAnyDatabase'] });
  });

  const lasting = [9, 8].flatMap((version) =>
    (['silent', 'reset', 'not primary', 'refused'] as const).map((fault) => ({ fault, version, where: 'at any point' })),
  );

  // All points run at once, because most of their time is waiting.
  it.each([{ fault: 'refused' as const, version: 9, where: 'during a call' }, ...ifLong(...lasting)])(
    'handles each order once and in order with Mongoose $version when the connections are $fault $where',
    async ({ fault, version, where }) => {
      const library = version === 8 ? await mongoose8() : mongoose;
      const shops = POINTS.filter((point) => [point, 'at any point'].includes(where)).map((point) => new Shop(world, fault, point));
      const all = (step: (shop: Shop) => unknown) => Promise.all(shops.map(step));
      const [on, off] = SWITCHES[fault] ?? [];
      for (const shop of shops) await shop.start(library);
      try {
        const placed = all((shop) => shop.place());
        await all(({ reached }) => reached.fired);
        if (on !== undefined) await command(on);
        await all(({ released }) => released.fire());
        await placed;
        if (off !== undefined) await all((shop) => shop.paused()).finally(() => command(off));
        await all((shop) => shop.finished());
      } finally {
        await all((shop) => shop.stop());
      }
    },
    300_000,
  );

  it('does not repeat a committed transaction whose response is lost while the password is refused', async () => {
    const proxy = new CuttingProxy(urlOf(world, 'app'), 'reset');
    const connection = await mongoose.createConnection(await proxy.start()).asPromise();
    const { app, database } = await world.start({ adapter: mongooseAdapter(connection), relay: false });
    try {
      await database.transaction(async (session) => {
        await connection.collection('deposits').insertOne({});
        if (proxy.hasCut) return;
        await command({ updateUser: 'shop', pwd: 'second' });
        proxy.cutAfter(/commitTransaction/);
        const commit = session.commitTransaction.bind(session);
        session.commitTransaction = (options) => commit(options).finally(() => command({ updateUser: 'shop', pwd: 'first' }));
      });
      expect([proxy.hasCut, await world.db.collection('deposits').countDocuments()]).toEqual([true, 1]);
    } finally {
      await app.close();
      await connection.close();
      await proxy.stop();
    }
  });

  // The driver notices only the `close` event of a socket, so it still writes to one that has just emitted `end`.
  it.each<[string, (rows: mongoose.Collection) => Promise<unknown>]>([
    ['a query', (rows) => rows.findOne()],
    ['a bulk write', (rows) => rows.bulkWrite([{ deleteOne: { filter: { order: 0 } } }])],
  ])('uses no attempt when %s is sent on a connection that the server has just ended', async (_, operate) => {
    const sockets: Socket[] = [];
    const collect = (event: unknown) => void sockets.push((event as { socket: Socket }).socket);
    subscribe('net.client.socket', collect);
    const proxy = new CuttingProxy(urlOf(world, 'app'), 'end');
    const connection = await mongoose.createConnection(await proxy.start()).asPromise();
    // A relay could open a new connection during the cut, which the operation would then use.
    const { app, template, listen, testing, nextTopic } = await world.start({ adapter: mongooseAdapter(connection), relay: false });
    const rows = connection.collection('deposits');
    try {
      await listen(async (order) => {
        await rows.insertOne({ order });
        if (!proxy.hasCut) {
          proxy.cut();
          await Promise.all(sockets.filter((one) => one.readable && one.remotePort === connection.port).map(ended));
        }
        await operate(rows);
      });
      await template.send(nextTopic, 1);
      await testing.drain({ timeoutMs: 60_000 });
      expect([await testing.published(`%DLQ%${nextTopic}`), await rows.countDocuments()]).toEqual([[], 1]);
    } finally {
      unsubscribe('net.client.socket', collect);
      await app.close();
      await connection.close();
      await proxy.stop();
    }
  });

  it.each([
    ['a shutdown', 11600],
    ['a write conflict', 112],
  ])("uses no attempt when the client's bulk write meets %s", async (_, errorCode) => {
    const { template, listen, testing, nextTopic } = await world.start({ relay: false });
    await listen((order) => world.client.bulkWrite([{ namespace: 'app.deposits', name: 'insertOne', document: { order } }]));
    await world.failCommands({ times: 1 }, { failCommands: ['bulkWrite'], errorCode });
    await template.send(nextTopic, 1);
    await testing.drain({ timeoutMs: 60_000 });
    expect([await testing.published(`%DLQ%${nextTopic}`), await world.db.collection('deposits').countDocuments()]).toEqual([[], 1]);
  });

  itInLongSet('asks the server nothing about a slow operation with watchdog: false', async () => {
    const { database } = await world.start({ watchdog: false, relay: false });
    const commands: string[] = [];
    const note = ({ command: sent }: { command: object }) => commands.push(JSON.stringify(sent));
    await world.failCommands({ times: 1 }, { failCommands: ['distinct'], blockConnection: true, blockTimeMS: 6000 });
    world.client.on('commandStarted', note);
    await database.transaction(() => world.db.collection('tests').distinct('_id'));
    world.client.off('commandStarted', note);
    expect(commands.join().match(/distinct|currentOp/g)).toEqual(['distinct']);
  });

  itInLongSet('keeps the connection of a slow operation, and names the wait', async () => {
    const { template, listen } = await world.start();
    const calls: RocketMQContext[] = [];
    await listen(async (order, context) => {
      calls.push(context);
      await world.db.collection('tests').distinct('_id');
      await template.send(world.topic, order);
    });
    // A silent connection would be given up in less time.
    await world.failCommands({ times: 1 }, { failCommands: ['distinct'], blockConnection: true, blockTimeMS: 15_000 });
    await template.send(world.nextTopic, 1);
    await until('the named wait', () => calls[0]?.callState.transaction?.waitsFor === 'a database statement');
    expect([await world.published(), calls.length]).toEqual([[1], 1]);
  });
});
