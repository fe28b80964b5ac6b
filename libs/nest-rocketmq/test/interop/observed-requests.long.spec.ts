// Event handlers learn from the caller which groups have no value for it. That must also work through Apache's broker, and with a released caller.
import 'reflect-metadata';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Controller } from '@nestjs/common';
import { ClientInstance } from 'rocketmq-core/client';
import { compileRelease } from '../../../rocketmq-core/test/kit/compiled-core.js';
import type { FeatureCluster } from '../features/feature-world.js';
import { Arrivals } from '../listening.js';
import { onEvent, onRequest, PatternApps } from '../pattern-apps.js';
import { startApache } from './apache-cluster.js';

const TIMEOUT_MS = 60_000;

describe('two event handlers that return nothing, on Apache 5.5.1', () => {
  const apps = new PatternApps();
  const callers = new Map<string, ClientInstance>();
  let cluster: FeatureCluster;
  let folder: string;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'rocketmq-observed-'));
    [cluster] = await Promise.all([startApache({}), compileRelease('0.6.0', folder)]);
    // Jest maps the imports of the core to TypeScript files, so it cannot load the compiled form.
    const released = (await import(join(folder, 'sources/src/client/index.ts'))) as { ClientInstance: typeof ClientInstance };
    const options = { namesrvAddr: cluster.namesrvAddr, mqClientApiTimeoutMs: TIMEOUT_MS };
    callers.set('current', new ClientInstance(options)).set('released', new released.ClientInstance(options));
    for (const caller of callers.values()) await caller.start();
  }, 480_000);

  afterAll(async () => {
    for (const caller of callers.values()) await caller.shutdown();
    await Promise.all([cluster.stop(), rm(folder, { recursive: true })]);
  });

  it.each(['current', 'released'])('reply to the %s client only if no request handler receives its request', async (name) => {
    const topic = `orders-${name}`;
    const ends = new Arrivals<string>();
    @Controller()
    class Services {
      @onEvent(topic, { group: `audit-${name}` })
      audit() {}
      @onEvent(topic, { group: `mail-${name}` })
      mail() {}
      @onRequest(`${topic}:create`)
      create() {
        return ends.atLeast(2).then(() => 300);
      }
    }
    const { connection } = await apps.started(
      { controllers: [Services] },
      { defaults: '0.6', namesrvAddr: cluster.namesrvAddr, client: { mqClientApiTimeoutMs: TIMEOUT_MS } },
    );
    connection.observers.add({ ended: ({ end }) => ends.add(end) });
    const producer = callers.get(name)!.producer({ group: name, sendMsgTimeoutMs: TIMEOUT_MS });
    await producer.start();
    const replyTo = async (tags: string) => (await producer.request({ topic, tags, body: '1' })).body.toString();
    expect([await replyTo('create'), await replyTo('note')]).toEqual(['300', 'null']);
  });
});
