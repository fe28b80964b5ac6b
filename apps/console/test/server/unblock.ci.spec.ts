import type { ClientInstance } from 'rocketmq-core/client';
import type { ApiClient } from './api-client.js';
import { ConsoleFixture } from './console-fixture.js';
import { unblockingTests } from './unblock.suite.js';

let fixture: ConsoleFixture;
let client: ClientInstance;
let api: ApiClient;

beforeAll(async () => {
  fixture = await ConsoleFixture.start(['broker-a']);
  [client, api] = await Promise.all([fixture.cluster.client(), fixture.open()]);
});
afterAll(() => fixture.stop());

describe('a message that blocks an ordered key', () => unblockingTests(() => ({ client, api, until: fixture.until.bind(fixture) })));
