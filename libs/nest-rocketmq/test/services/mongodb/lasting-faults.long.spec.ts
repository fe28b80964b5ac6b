// The relay runs on the real clock here, because it keeps no floor under the clock of the testing module.
import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { MongoClient } from 'mongodb';
import { eventually } from 'rocketmq-core/internal/testing';
import { MongoDb } from '../../../../rocketmq-core/test/kit/mongodb.js';
import { mongodbAdapter, RocketMQDatabase, RocketMQDatabaseModule, RocketMQModule, RocketMQTemplate } from '../../../src/index.js';
import { RocketMQTesting } from '../../../testing/index.js';

const WAITING = 3000;
const HOUR_MS = 3_600_000;
const numbers = (length: number) => Array.from({ length }, (_, at) => at);

describe('the relay on MongoDB during a lasting fault', () => {
  let server: MongoDb;
  let client: MongoClient;
  let healthy: RocketMQTesting;
  let app: TestingModule;

  beforeAll(async () => {
    Logger.overrideLogger(false);
    server = await MongoDb.start();
    client = await MongoClient.connect(server.url);
  });
  beforeEach(async () => {
    await client.db().dropDatabase();
    healthy = await RocketMQTesting.start({ broker: { autoCreateTopicEnable: false }, topics: ['healthy'] });
    app = await Test.createTestingModule({
      imports: [
        RocketMQModule.forRoot({ namesrvAddr: healthy.namesrvAddr }),
        RocketMQDatabaseModule.forRoot({ adapter: mongodbAdapter(client), createTables: true, relay: { backoffMaxMs: 5000 } }),
      ],
    }).compile();
    app.useLogger(false);
    await app.init();
  });
  afterEach(() => app.close().finally(() => healthy.stop()));
  afterAll(() => client.close().finally(() => server.stop()));

  const add = (topic: string, values: number[], shardingKey: string) =>
    app.get(RocketMQDatabase).transaction(() => app.get(RocketMQTemplate).sendBatch(topic, values, { shardingKey }));
  const firstCopies = async (topic: string) => [...new Set((await healthy.published<number>(topic)).map(({ payload }) => payload))];
  const outbox = () => client.db().collection('rocketmq_outbox');
  // Unlike a query, the estimate examines no documents.
  const untilLeft = (count: number) =>
    eventually(
      `${count} documents`,
      () => outbox().estimatedDocumentCount(),
      (left) => left === count,
    );
  const untilTried = () =>
    eventually('a failed send', () => outbox().findOne({ lastError: { $type: 'string' } }), Boolean, { pauseMs: 500 });

  async function examined(): Promise<number> {
    const { metrics } = (await client.db().admin().serverStatus()) as {
      metrics: { queryExecutor: Record<'scanned' | 'scannedObjects', number> };
    };
    return metrics.queryExecutor.scanned + metrics.queryExecutor.scannedObjects;
  }

  /** @returns how many documents and index keys the server examines for a healthy message. The median leaves out the sweeps, which depend on time */
  async function costOf(sent: number[], waiting: number): Promise<number> {
    const costs: number[] = [];
    while (costs.length < 9) {
      const before = await examined();
      await add('healthy', [sent.length], 'healthy');
      sent.push(sent.length);
      await untilLeft(waiting);
      costs.push((await examined()) - before);
    }
    return Number(costs.sort((a, b) => a - b)[costs.length >> 1]);
  }

  it('sends healthy messages at the usual cost beside many for a missing topic, and sends those once it exists', async () => {
    const values: number[] = [];
    const alone = await costOf(values, 0);
    await add('missing', numbers(WAITING), 'missing');
    await untilTried();
    // The floor rises only after the relay has asked for the open transactions.
    await eventually(
      'the usual cost',
      () => costOf(values, WAITING),
      (cost) => cost < 3 * alone,
    );
    expect([await firstCopies('healthy'), await outbox().countDocuments({ isFailed: false })]).toEqual([values, WAITING]);
    await healthy.createTopic('missing');
    await untilLeft(0);
    expect(await firstCopies('missing')).toEqual(numbers(WAITING));
  });

  it('sends the keys of a healthy broker beside a silent one, and the others in order once it answers', async () => {
    const silent = await RocketMQTesting.start({ broker: { brokerName: 'silent', namesrvAddr: healthy.namesrvAddr } });
    try {
      await healthy.createTopic('shared', 1);
      const keys = numbers(6);
      const valuesOf = (key: number) => numbers(61).map((at) => key * 100 + at);
      const delayed: number[] = [];
      for (const key of keys) {
        const { queue } = await app.get(RocketMQTemplate).send('shared', key * 100, { shardingKey: String(key) });
        if (queue.brokerName === 'silent') delayed.push(key);
      }
      expect(delayed).toHaveLength(3);
      silent.faults.slow(HOUR_MS);
      for (const key of keys) await add('shared', valuesOf(key).slice(1), String(key));
      await untilTried();
      await add('healthy', [1, 2], 'healthy');
      await untilLeft(delayed.length * 60);
      expect([await firstCopies('healthy'), await outbox().distinct('orderingKey')]).toEqual([[1, 2], delayed.map(String)]);
      silent.faults.clear();
      await untilLeft(0);
      const sent = await firstCopies('shared');
      expect(keys.map((key) => sent.filter((value) => Math.floor(value / 100) === key))).toEqual(keys.map(valuesOf));
    } finally {
      await silent.stop();
    }
  });
});
