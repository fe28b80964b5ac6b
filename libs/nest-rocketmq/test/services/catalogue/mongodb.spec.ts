import 'reflect-metadata';
import type { ClientSession } from 'mongodb';
import mongoose, { type Connection } from 'mongoose';
import { mongooseAdapter } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import { MongoWorld } from '../mongodb/mongo-world.js';
import { decline, failing, itGives, stageOf, WITHDRAWN, type Case } from './catalogue.js';

type Work = (session: ClientSession) => Promise<unknown>;

const world = new MongoWorld();
let connection: Connection;
let Order: mongoose.Model<{ total?: number }>;

beforeAll(async () => {
  connection = await mongoose.createConnection(world.server.url).asPromise();
  Order = connection.model('Order', new mongoose.Schema<{ total?: number }>({ total: Number }));
  await Order.init();
});
afterAll(() => connection.close());

const WRITES: Readonly<Record<string, Work>> = {
  save: (session) => new Order().save({ session }),
  create: (session) => Order.create([{}], { session }),
  insertMany: (session) => Order.insertMany([{}, {}], { session }),
  updateOne: (session) => Order.updateOne({}, { total: 1 }, { session }),
  findOneAndUpdate: (session) => Order.findOneAndUpdate({}, { total: 1 }).session(session),
  deleteOne: (session) => Order.deleteOne({}, { session }),
};
const write = WRITES.create as Work;

async function transact(session: ClientSession, work: Work): Promise<void> {
  session.startTransaction();
  try {
    await work(session);
    await session.commitTransaction();
  } catch (error) {
    await session.abortTransaction();
    throw error;
  }
}

async function inSession(work: Work): Promise<void> {
  const session = await connection.startSession();
  await transact(session, work).finally(() => session.endSession());
}

/** The driver's session is not awaited, so this function shares its context with its callers until its first operation has ended. */
async function withDriver(work: () => Promise<unknown>): Promise<void> {
  const orders = connection.getClient().db().collection('orders');
  const session = connection.getClient().startSession();
  session.startTransaction();
  await orders.insertOne({}, { session });
  await orders.insertOne({}, { session });
  await work();
  await session.abortTransaction();
  await session.endSession();
}

const JOBS: Readonly<Record<string, (work: () => Promise<unknown>) => Promise<unknown>>> = {
  Mongoose: (work) => failing(inSession((session) => write(session).then(work).then(decline))),
  'the driver': withDriver,
};

const cases: readonly Case<unknown>[] = [
  ...Object.entries(WRITES).map(([name, operation]): Case<unknown> => [
    `a rollback of an awaited session after ${name}, a hook and a timer`,
    WITHDRAWN,
    async ({ database, timers, topic, send }) => {
      const work: Work = async (session) => {
        await operation(session);
        await send('a');
        await database.afterCommit(() => send('hook'));
        await timers.set('unpaid', topic, 'timer', { delayMs: 3_600_000 });
        await decline();
      };
      await failing(inSession(work));
      expect(await timers.get('unpaid')).toBeUndefined();
    },
  ]),
  ['a commit of an awaited session', { delivered: ['a'] }, ({ send }) => inSession((session) => write(session).then(() => send('a')))],
  [
    'a rollback of an awaited session after a read',
    WITHDRAWN,
    ({ send }) => {
      const work: Work = async (session) => {
        await Order.findOne().session(session);
        await send('a');
        await decline();
      };
      return failing(inSession(work));
    },
  ],
  ...Object.entries(WRITES).map(([name, writeIn]): Case<unknown> => [
    `a rollback after ${name} in a session that a helper has begun and returned`,
    WITHDRAWN,
    async ({ send }) => {
      const begin = async () => {
        const opened = await connection.startSession();
        opened.startTransaction();
        return opened;
      };
      const session = await begin();
      await writeIn(session);
      await send('a');
      await session.abortTransaction();
      await session.endSession();
    },
  ]),
  ['a send before the first operation', { held: ['a'] }, ({ send }) => failing(inSession(() => send('a').then(decline)))],
  [
    'a caller that sends at once after it has passed its session to a job that fails',
    { held: ['a'] },
    async ({ send }) => {
      const session = await connection.startSession();
      const sent = signal<unknown>();
      const job = transact(session, () => Promise.all([write(session), sent.fired]).then(decline));
      sent.fire(send('a'));
      await failing(job);
      await session.endSession();
    },
  ],
  [
    'a caller that has passed its session to a job, and reports its failure',
    { delivered: ['a'] },
    async ({ send }) => {
      const session = await connection.startSession();
      await failing(transact(session, () => write(session).then(decline)));
      await send('a');
      await session.endSession();
    },
  ],
  ...Object.entries(JOBS).map(([name, job]): Case<unknown> => [
    `a request that has started a failing job with ${name}`,
    { delivered: ['a'] },
    async ({ send }) => {
      const written = signal();
      const sent = signal<unknown>();
      const ended = job(() => {
        written.fire();
        return sent.fired;
      });
      await written.fired;
      sent.fire(send('a'));
      await ended;
    },
  ]),
];

describe('the catalogue of sends with MongoDB', () => {
  itGives(cases, async () => {
    const application = await world.start({ adapter: mongooseAdapter(connection) });
    return stageOf(application, world.topic, () => world.published<string>());
  });
});
