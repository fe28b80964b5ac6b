import { once } from 'node:events';
import { MongoClient } from 'mongodb';
import mongoose from 'mongoose';
import { eventually } from 'rocketmq-core/internal/testing';
import { mongodbAdapter, RocketMQDatabaseModule } from '../../../src/index.js';
import { backendContract } from '../../database/backend/backend.suite.js';
import { orderedSends } from '../../database/backend/ordered-sends.suite.js';
import { lostLeaseContract } from '../../database/backend/replies.suite.js';
import { stageOf } from '../../database/backend/stage.js';
import { clientOptions } from './client-options.suite.js';
import { MongoWorld } from './mongo-world.js';
import { mongooseCode } from './mongoose.suite.js';
import { mongoOutbox } from './outbox.suite.js';
import { applicationSessions } from './application-sessions.suite.js';
import { mongoTransactions } from './transactions.suite.js';

describe('the MongoDB backend', () => {
  const world = new MongoWorld();
  // This relay never polls during a test, so each commit has to wake it.
  backendContract((rocketmq) => world.start({ rocketmq, relay: { pollIntervalMs: 86_400_000 } }));
  describe('with a lost lease', () => lostLeaseContract(() => stageOf((rocketmq) => world.start({ rocketmq }))));
  describe('with Mongoose 9', () => mongooseCode(world, () => Promise.resolve(mongoose)));
  describe('with data of the application', () => mongoTransactions(world));
  describe('with messages in its outbox', () => mongoOutbox(world));
  describe('with sessions of the application', () => applicationSessions(world));
  describe('with options on its client', () => clientOptions(world));
  describe('with a client that gives up on a server after five seconds', () => {
    // With the driver's 30 seconds, the first failure would come so late that a slow restart outlasts the minute for which an event waits.
    let client: MongoClient;
    beforeAll(async () => (client = await MongoClient.connect(world.server.url, { serverSelectionTimeoutMS: 5000 })));
    afterAll(() => client.close());
    orderedSends(world, {
      module: (relay) => RocketMQDatabaseModule.forRoot({ adapter: mongodbAdapter(client), createTables: true, relay }),
      inApplicationTransaction: (work) => client.withSession((session) => session.withTransaction(work)),
      deleteMarks: () => world.db.collection('rocketmq_transactions').deleteMany({}),
      whileDown: async (work) => {
        // The driver can wait forever for the `drain` of a socket that closes during a write (`writeCommand` in cmap/connection.js). While the
        // server is down, the watchdog needs more than the event's minute to end that wait, so the work begins when the old connections are gone.
        const cleared = once(client, 'connectionPoolCleared');
        await world.server.restart(() => cleared.then(work));
        await eventually('the client finds the server', () => client.db().command({ ping: 1 }), Boolean);
      },
    });
  });
});
