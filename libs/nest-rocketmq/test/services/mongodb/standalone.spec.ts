import { runInNewContext } from 'node:vm';
import { Injectable } from '@nestjs/common';
import { MongoClient } from 'mongodb';
import { MongoDb } from '../../../../rocketmq-core/test/kit/mongodb.js';
import { Idempotent, mongodbAdapter, mongooseAdapter, RocketMQListener } from '../../../src/index.js';
import { MongoWorld } from './mongo-world.js';

const STEPS = /--replSet rs0.*rs\.initiate\(\)/;

describe('a standalone MongoDB server', () => {
  const world = new MongoWorld('standalone');

  it('names the commands that create missing collections, and starts once they have run', async () => {
    const options = { createTables: false, keepSentMs: 1, tables: { idempotency: 'handled' } };
    const [, commands = ''] = (await world.start(options).then(String, String)).split('in a migration: ');
    const db = { getCollection: (name: string) => world.db.collection(name) };
    for (const command of commands.split('; ')) await runInNewContext(command, { db });
    expect(await (await world.start(options)).health()).toMatchObject({ status: 'up' });
    expect(await world.db.collection('handled').indexes()).toMatchObject([{}, { key: { expiresAt: 1 }, expireAfterSeconds: 0 }]);
  });

  it('skips duplicates with transaction: false, and logs no warning', async () => {
    const { template, listen, warnings } = await world.start();
    await listen((value) => template.send(world.topic, value), { idempotent: { transaction: false, key: String } });
    await template.sendBatch(world.nextTopic, [1, 1]);
    expect([await world.published(), warnings]).toEqual([[1], []]);
  });

  it.each([true, false])('refuses to start a transactional listener (createTables: %s)', async (createTables) => {
    @Injectable()
    class Billing {
      @Idempotent()
      @RocketMQListener({ topic: world.topic, group: world.topic })
      charge(): void {}
    }
    await world.start();
    await expect(world.start({ createTables, providers: [Billing] })).rejects.toThrow(STEPS);
  });

  it('refuses each transaction before its work runs', async () => {
    const { database, outbox, topic } = await world.start();
    const work = () => Promise.reject(new Error('the work has run'));
    await expect(database.transaction(work)).rejects.toThrow(STEPS);
    await expect(database.sendInTransaction({ destination: topic, payload: 1 }, work)).rejects.toThrow(STEPS);
    await expect(world.client.withSession((session) => outbox.add(session, topic, 1))).rejects.toThrow(STEPS);
  });

  it('names rs.initiate() if the conversion has stopped before that step, and works once it has run', async () => {
    const server = await MongoDb.startUninitiated();
    const client = await MongoClient.connect(server.directUrl);
    try {
      const { app, database, warnings } = await world.start({ adapter: mongodbAdapter(client) });
      expect(warnings.join()).toContain('run rs.initiate()');
      await server.initiate();
      const insert = () => client.db().collection('orders').insertOne({});
      expect(await database.transaction(insert)).toMatchObject({ acknowledged: true });
      await app.close();
    } finally {
      await client.close();
      await server.stop();
    }
  });

  it('refuses a wrong client and wrong options', async () => {
    expect(() => mongooseAdapter(world.client as never)).toThrow('getConnectionToken');
    expect(() => mongodbAdapter(world.db as never)).toThrow('requires a MongoClient');
    await expect(world.start({ joinTransactions: false })).rejects.toThrow('always join');
    await expect(world.start({ tables: { outbox: '$cmd' } })).rejects.toThrow('not a valid collection name');
  });
});
