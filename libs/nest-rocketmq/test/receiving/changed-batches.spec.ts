import 'reflect-metadata';
import { Injectable } from '@nestjs/common';
import type { ReceivedMessage } from 'rocketmq-core/client';
import { Messages, RocketMQListener } from '../../src/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';

describe('a batch listener that empties its array of messages and then throws', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start({ messageDelayLevel: '1s 1s 1s 1s' });
    await cluster.createTopic('rows', 1);
    await cluster.send('rows', ['1', '2']);
  });
  afterAll(() => cluster.stop());

  function save(messages: ReceivedMessage[], saved: Arrivals<string>): void {
    for (const { body, reconsumeTimes } of messages.splice(0)) {
      if (reconsumeTimes === 0) throw new Error('the database is down');
      saved.add(body.toString());
    }
  }

  it('receives the messages again through @Messages()', async () => {
    const saved = new Arrivals<string>();
    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 'rows', group: 'nest', consumeFrom: 'first', batch: { size: 2 } })
      take(@Messages() messages: ReceivedMessage[]) {
        save(messages, saved);
      }
    }
    const app = await cluster.application([Listener]);
    expect((await saved.atLeast(2)).toSorted()).toEqual(['1', '2']);
    await app.close();
  });

  it('receives the messages again through onBatch', async () => {
    const saved = new Arrivals<string>();
    const consumer = cluster.beside.unwrap().pushConsumer({
      group: 'core',
      subscriptions: new Map([['rows', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onBatch: (messages) => save(messages as ReceivedMessage[], saved),
    });
    await consumer.start();
    expect((await saved.atLeast(2)).toSorted()).toEqual(['1', '2']);
  });
});
