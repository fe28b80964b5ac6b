import 'reflect-metadata';
import { Injectable } from '@nestjs/common';
import * as api from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { TracerProvider, NoopSpanProcessor } from '@opentelemetry/sdk-trace';
import {
  DatabaseUnavailableError,
  Idempotent,
  OrderlyListener,
  RocketMQTemplate,
  type IdempotencyStore,
  type Observer,
  type TracingApi,
} from '../../src/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';
import { Telemetry } from '../kit/telemetry.js';

const first = { consumeFrom: 'first' } as const;
const tracing: TracingApi = api;

describe('traces, when a hook or a store fails', () => {
  let cluster: Cluster;
  let telemetry: Telemetry;
  beforeAll(async () => {
    cluster = await Cluster.start({ messageDelayLevel: '1s 1s 1s 1s' });
  });
  afterAll(() => cluster.stop());
  beforeEach(() => {
    telemetry = Telemetry.start();
  });
  afterEach(() => telemetry.stop());

  it.each(['onStart', 'onEnd', 'inject', 'extract', 'sent', 'ended'])(
    'sends and consumes each message once although the hook %s throws',
    async (hook) => {
      const broken = {
        [hook]: () => {
          throw new Error('a bug in the hook');
        },
      };
      api.propagation.disable();
      api.propagation.setGlobalPropagator(Object.assign(new W3CTraceContextPropagator(), broken));
      api.trace.disable();
      api.trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [Object.assign(new NoopSpanProcessor(), broken)] }));
      await cluster.createTopic(hook, 1);
      const seen = new Arrivals<number>();
      @Injectable()
      class Listener {
        @OrderlyListener({ ...first, topic: hook, group: hook })
        take(payload: number) {
          seen.add(payload);
        }
      }
      const app = await cluster.application([Listener], { tracing, observers: [broken] });
      try {
        for (const payload of [1, 2]) await app.get(RocketMQTemplate).send(hook, payload, { shardingKey: 'one' });
        expect(await seen.atLeast(2)).toEqual([1, 2]);
      } finally {
        await app.close();
      }
    },
  );

  it.each(['postponed', 'refused'])('ends the span of a call that is %s before it reaches the listener', async (topic) => {
    await cluster.createTopic(topic, 1);
    let calls = 0;
    const fates: string[] = [];
    const observer: Observer = {
      ended: ({ fate }) => void fates.push(fate),
      around(_context, run) {
        if (++calls === 1 && topic === 'refused') throw new Error('the tenant is not known yet');
        return run();
      },
    };
    const store: IdempotencyStore = {
      run: (_entry, work) => (calls === 1 ? Promise.reject(new DatabaseUnavailableError('down')) : work().then(() => 'ran' as const)),
    };
    const seen = new Arrivals<number>();
    @Injectable()
    class Listener {
      @OrderlyListener({ ...first, topic, group: topic })
      @Idempotent({ store })
      take(payload: number) {
        seen.add(payload);
      }
    }
    const app = await cluster.application([Listener], { tracing, observers: [observer] });
    await app.get(RocketMQTemplate).send(topic, 1, { shardingKey: 'one' });
    await seen.atLeast(1);
    await app.close();
    expect(fates).toEqual(['consumed']);
    expect(telemetry.spans.items.filter(({ name }) => name === `process ${topic}`)).toHaveLength(2);
  });
});
