import type { Connection } from 'mongoose';
import { mongooseAdapter } from '../../../src/index.js';
import { backendContract } from '../../database/backend/backend.suite.js';
import { MongoWorld } from './mongo-world.js';
import { mongoose8, mongooseCode } from './mongoose.suite.js';

describe('the MongoDB backend on Mongoose 8', () => {
  let connection: Connection;
  afterAll(() => connection.close());
  const world = new MongoWorld();
  beforeAll(async () => void (connection = (await mongoose8()).createConnection(world.server.url)));
  backendContract((rocketmq) => world.start({ rocketmq, adapter: mongooseAdapter(connection) }));
  describe('with ordinary models', () => mongooseCode(world, mongoose8));
});
