// Event handlers learn from the caller which groups have no value for it. That must also work through Apache's broker.
import 'reflect-metadata';
import { Controller } from '@nestjs/common';
import { ClientInstance } from 'rocketmq-core/client';
import type { FeatureCluster } from '../features/feature-world.js';
import { Arrivals } from '../kit/listening.js';
import { onEvent, onRequest, PatternApps } from '../kit/pattern-apps.js';
import { startApache } from './apache-cluster.js';

const TIMEOUT_MS = 60_000;

describe('two event handlers that return nothing, on Apache 5.5.1', () => {
  const apps = new PatternApps();
  let cluster: FeatureCluster;
  let caller: ClientInstance;

  beforeAll(async () => {
    cluster = await startApache({});
    caller = new ClientInstance({ namesrvAddr: cluster.namesrvAddr, mqClientApiTimeoutMs: TIMEOUT_MS });
    await caller.start();
  }, 480_000);

  afterAll(async () => {
    await caller.shutdown();
    await cluster.stop();
  });

  it('reply only if no request handler receives the request', async () => {
    const topic = 'orders';
    const ends = new Arrivals<string>();
    @Controller()
    class Services {
      @onEvent(topic, { group: 'audit' })
      audit() {}
      @onEvent(topic, { group: 'mail' })
      mail() {}
      @onRequest(`${topic}:create`)
      create() {
        return ends.atLeast(2).then(() => 300);
      }
    }
    const { connection } = await apps.started(
      { controllers: [Services] },
      { namesrvAddr: cluster.namesrvAddr, client: { mqClientApiTimeoutMs: TIMEOUT_MS } },
    );
    connection.observers.add({ ended: ({ end }) => ends.add(end) });
    const producer = caller.producer({ group: 'caller', sendMsgTimeoutMs: TIMEOUT_MS });
    await producer.start();
    const replyTo = async (tags: string) => (await producer.request({ topic, tags, body: '1' })).body.toString();
    expect([await replyTo('create'), await replyTo('note')]).toEqual(['300', 'null']);
  });
});
