import type { ClientSession } from 'mongodb';
import mongoose, { type Connection } from 'mongoose';
import { mongodbAdapter, mongooseAdapter } from '../../../src/index.js';
import { unjoinedSends, type OwnTransaction } from '../../backend/unjoined-sends.suite.js';
import { instrumented } from '../../instrumented.js';
import type { MongoWorld } from './mongo-world.js';

const declined = new Error('declined');

export function ownSessions(world: MongoWorld): void {
  let connection: Connection;
  beforeAll(async () => {
    connection = await mongoose.createConnection(world.server.url).asPromise();
  });
  afterAll(() => connection.close());

  unjoinedSends(async ({ defaults }) => {
    const service = await world.start({ adapter: mongooseAdapter(connection), rocketmq: { defaults } });
    // Without the option `defaults`, startup lists its risks.
    if (defaults === undefined) service.warnings.length = 0;
    const ways: OwnTransaction[] = [
      { isManual: false, begin: (work) => connection.transaction(work) },
      { isManual: false, begin: (work) => connection.getClient().withSession((session) => session.withTransaction(work)) },
    ];
    return { ...service, ways, published: () => world.published() };
  });

  it('logs no warning after the callback of withTransaction has ended its transaction', async () => {
    const { template, warnings } = await world.start();
    for (const end of ['commitTransaction', 'abortTransaction'] as const)
      await world.client.withSession((session) =>
        session.withTransaction(async () => {
          await world.client.db().collection('orders').findOne({}, { session });
          await session[end]();
          await template.send(world.topic, 1);
        }),
      );
    expect([await world.published(), warnings]).toEqual([[1, 1], []]);
  });

  it('sends through outbox.add only after the commit of the session, and logs no warning', async () => {
    const { outbox, warnings } = await world.start();
    const inSession = (work: (session: ClientSession) => Promise<unknown>) =>
      world.client.withSession((session) => session.withTransaction(work));
    await expect(inSession((session) => outbox.add(session, world.topic, 1).then(() => Promise.reject(declined)))).rejects.toBe(declined);
    await inSession((session) => outbox.add(session, world.topic, 2));
    expect([await world.published(), warnings]).toEqual([[2], []]);
  });

  it('joins the operations of a client that @nestjs/observe has put behind a proxy', async () => {
    const { proxyOf, inRequest } = instrumented();
    const client = proxyOf(world.client);
    const { database, warnings } = await world.start({ adapter: mongodbAdapter(client) });
    const insert = (n: number) => inRequest(() => client.db().collection('orders').insertOne({ n }));
    await expect(database.transaction(() => insert(1).then(() => Promise.reject(declined)))).rejects.toBe(declined);
    await database.transaction(() => insert(2));
    expect([await world.db.collection('orders').distinct('n'), warnings]).toEqual([[2], []]);
  });
}
