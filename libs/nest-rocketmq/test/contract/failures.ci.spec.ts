// The stand-in undoes no writes, so the work here is a message in its outbox. `test/services/failures.spec.ts` has a real database.
import { Logger } from '@nestjs/common';
import { RocketMQTemplate } from 'nest-rocketmq';
import { RocketMQTesting, RocketMQTestingModule } from 'nest-rocketmq/testing';
import { failuresSuite } from './failures.suite.js';

let testing: RocketMQTesting;
beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start({ topics: ['work'] });
});
afterAll(() => testing.stop());

failuresSuite({
  imports: (options) => [RocketMQTestingModule.forRoot({ testing, standInDatabase: true, options })],
  write: (app, id) => app.get(RocketMQTemplate).send('work', id),
  has: async (id) => (await testing.published('work')).some(({ payload }) => payload === id),
});
