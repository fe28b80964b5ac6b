import { backendContract } from '../../backend/backend.suite.js';
import { MongoWorld } from './mongo-world.js';

describe('the MongoDB backend', () => {
  const world = new MongoWorld();
  // This relay never polls during a test, so each commit has to wake it.
  backendContract((rocketmq) => world.start({ rocketmq, relay: { pollIntervalMs: 86_400_000 } }));
});
