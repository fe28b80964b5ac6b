import 'reflect-metadata';
import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Broker } from 'rocketmq-core/broker';
import { MemoryFileSystem, nextMillisecond } from 'rocketmq-core/internal/testing';
import { rawCodec, RocketMQConnection, RocketMQListener, RocketMQListenerRegistry } from '../../src/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';

describe('the position of a group', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start();
  });
  afterAll(() => cluster.stop());

  it('starts at the configured position, and goes back to a time and to the first message', async () => {
    await cluster.createTopic('history', 1);
    await cluster.send('history', ['old']);
    const old = new Date();
    // Messages are found by the millisecond in which they were stored.
    await nextMillisecond();
    await cluster.send('history', ['new']);
    const between = new Date(old.getTime() + 1);

    const seen = new Arrivals<string>();
    @Injectable()
    class Reader {
      @RocketMQListener({ topic: 'history', group: 'reader', codec: rawCodec, consumeFrom: 'first' })
      read(@Payload() body: Buffer) {
        seen.add(body.toString());
      }
    }
    const app = await cluster.application([Reader]);
    expect(await seen.atLeast(2)).toEqual(['old', 'new']);
    const registry = app.get(RocketMQListenerRegistry);
    await registry.reset('reader', between);
    expect((await seen.atLeast(3)).slice(2)).toEqual(['new']);
    await registry.reset('Reader.read', 'first');
    expect((await seen.atLeast(5)).slice(3)).toEqual(['old', 'new']);
    await registry.stop('reader');
    await cluster.send('history', ['skipped']);
    await registry.reset('reader', 'last');
    await registry.start('reader');
    await cluster.send('history', ['after']);
    expect((await seen.atLeast(6)).at(-1)).toBe('after');
    await app.close();
  });

  it('is not moved back in one topic and forward in another without a direction', async () => {
    for (const topic of ['charges', 'refunds']) await cluster.createTopic(topic, 1);
    const seen = new Arrivals<string>();
    @Injectable()
    class Billing {
      @RocketMQListener({ topic: ['charges', 'refunds'], group: 'billing', codec: rawCodec, consumeFrom: 'first' })
      read(@Payload() body: Buffer) {
        seen.add(body.toString());
      }
    }
    const app = await cluster.application([Billing]);
    const registry = app.get(RocketMQListenerRegistry);
    await registry.stop('billing');
    await cluster.send('refunds', ['refund']);
    const since = new Date(Date.now() + 1);
    while (Date.now() < since.getTime()) await new Promise((resolve) => setImmediate(resolve));
    await cluster.send('charges', ['charge']);
    const { offsets } = app.get(RocketMQConnection).unwrap().admin();
    await offsets.reset('billing', 'charges');

    await expect(registry.reset('billing', since)).rejects.toMatchObject({ name: 'InvalidInput', field: 'direction' });
    expect(await registry.lag('billing')).toBe(1);
    await registry.reset('billing', since, { direction: 'backward' });
    await registry.start('billing');
    expect((await seen.atLeast(2)).toSorted()).toEqual(['charge', 'refund']);
    await app.close();
  });

  it('is reset in every topic on the running broker before a stopped one is reported', async () => {
    const config = { brokerName: 'away', listenPort: 0, storePathRootDir: '/store', mappedFileSizeCommitLog: 1 << 23 };
    const away = new Broker({ config: { ...config, namesrvAddr: cluster.embedded.namesrvAddr }, files: new MemoryFileSystem() });
    const topics = ['paid', 'shipped'];
    await away.start();
    for (const topic of topics) await cluster.createTopic(topic, 1);
    await away.stop(0);
    for (const topic of topics) await (await cluster.beside.producer()).send({ topic, body: topic });

    const seen = new Arrivals<string>();
    @Injectable()
    class Auditor {
      @RocketMQListener({ topic: topics, group: 'audit', codec: rawCodec, consumeFrom: 'first' })
      read(@Payload() body: Buffer) {
        seen.add(body.toString());
      }
    }
    const app = await cluster.application([Auditor]);
    await seen.atLeast(2);
    const registry = app.get(RocketMQListenerRegistry);
    await expect(registry.reset('audit', 'first')).rejects.toThrow('away is not running, so the operation reached only');
    expect((await seen.atLeast(4)).slice(2).sort()).toEqual(topics);
    await expect(registry.reset('audit', 'first', { brokerNames: ['away'] })).rejects.toThrow('nothing was done');
    await app.close();
  });
});
