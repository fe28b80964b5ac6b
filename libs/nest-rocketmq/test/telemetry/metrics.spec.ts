import 'reflect-metadata';
import { Injectable, type INestApplicationContext } from '@nestjs/common';
import { ClientsModule, Payload, type ClientProxy } from '@nestjs/microservices';
import * as api from '@opentelemetry/api';
import type { Histogram } from '@opentelemetry/sdk-metrics';
import * as successor from '@prometheus-io/client';
import * as prometheus from 'prom-client';
import { eventually } from 'rocketmq-core/internal/testing';
import { lastValueFrom } from 'rxjs';
import { type PrometheusClient, RocketMQMetricsModule } from '../../src/metrics/index.js';
import type { MetricRegistry } from '../../src/metrics/prometheus-instruments.js';
import {
  MemoryIdempotencyStore,
  rawCodec,
  Reject,
  Retry,
  RocketMQClient,
  RocketMQConnection,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQTemplate,
  type MetricsApi,
} from '../../src/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';
import { Telemetry } from '../kit/telemetry.js';

const raw = { codec: rawCodec, consumeFrom: 'first' } as const;
const system = { 'messaging.system': 'rocketmq' };
const connection = { 'nest_rocketmq.connection': 'default' };

const sends = (name: string, topic: string, more: object = {}) => ({
  ...system,
  ...connection,
  'messaging.operation.name': name,
  'messaging.operation.type': 'send',
  'messaging.destination.name': topic,
  ...more,
});
const handles = (topic: string, group: string, more: object = {}) => ({
  ...system,
  ...connection,
  'messaging.operation.name': 'process',
  'messaging.operation.type': 'process',
  'messaging.destination.name': topic,
  'messaging.consumer.group.name': group,
  ...more,
});

const metricsIn = <Registry extends MetricRegistry>(client: PrometheusClient<Registry>, register: Registry) => ({
  module: RocketMQMetricsModule.register({ prometheus: client, register }),
  register,
});

/** A listener with its own topic and group. Each message says how its delivery ends, and the listener records its payloads. */
function obedient(topic: string, loadBalancing: 'queue' | 'message' = 'queue') {
  const seen = new Arrivals<string>();
  @Injectable()
  class Listener {
    @RocketMQListener({ ...raw, topic, group: topic, loadBalancing, concurrency: 1, consumer: { persistConsumerOffsetIntervalMs: 50 } })
    take(@Payload() body: Buffer) {
      const said = body.toString();
      seen.add(said);
      if (said === 'fail') throw new TypeError('as requested');
      if (said === 'retry' && seen.items.filter((one) => one === said).length === 1) return Retry({ delayLevel: 1 });
      return said === 'reject' ? Reject() : undefined;
    }
  }
  return { Listener, seen };
}

describe('metrics', () => {
  let cluster: Cluster;
  let telemetry: Telemetry;
  beforeAll(async () => {
    cluster = await Cluster.start({ messageDelayLevel: '1s 1s 1s 1s' });
    telemetry = Telemetry.start();
  });
  afterAll(async () => {
    await telemetry.stop();
    await cluster.stop();
  });

  /** The points of a metric for one topic, or for one group. */
  async function measured(name: string, place: string) {
    const points = await telemetry.measured(name);
    return points.filter(({ attributes }) =>
      [attributes['messaging.destination.name'], attributes['messaging.consumer.group.name']].includes(place),
    );
  }

  /** How many measurements there were, by their attributes. */
  async function counts(name: string, place: string) {
    return (await measured(name, place)).map(({ value, attributes }) => [typeof value === 'number' ? value : value.count, attributes]);
  }

  /** Resolves when every expected call has ended. */
  const calls = (group: string, count: number) =>
    eventually(
      `${count} calls`,
      () => measured('messaging.process.duration', group),
      (points) => points.reduce((sum, { value }) => sum + (value as Histogram).count, 0) === count,
    );

  /** Sends in every way; one send fails. */
  async function sendAll(app: INestApplicationContext, topic: string): Promise<void> {
    const template = app.get(RocketMQTemplate);
    const one = { shardingKey: 'one' };
    for (const body of ['ok', 'retry', 'reject', 'fail']) await template.send(topic, body, one);
    await template.sendBatch(topic, ['ok', 'ok', 'ok'], one);
    await template.sendOneway(topic, 'ok', one);
    await expect(template.send(topic, 'x', { delayLevel: 99, deliverAt: 1 })).rejects.toThrow('not by both');
  }

  it.each(['queue', 'message'] as const)('counts for OpenTelemetry by its conventions (loadBalancing: %s)', async (loadBalancing) => {
    const topic = `metered-${loadBalancing}`;
    await cluster.createTopic(topic, 1);
    const { Listener } = obedient(topic, loadBalancing);
    const options = { metrics: telemetry, codec: rawCodec, retry: { rejectOn: [TypeError] } };
    const app = await cluster.application([Listener], options);
    await sendAll(app, topic);
    await calls(topic, 9);

    const invalid = { 'error.type': 'InvalidInput' };
    expect(await counts('messaging.client.sent.messages', topic)).toEqual([
      [4, sends('send', topic)],
      [3, sends('batch', topic)],
      [1, sends('oneway', topic)],
      [1, sends('send', topic, invalid)],
    ]);
    expect(await counts('messaging.client.operation.duration', topic)).toEqual([
      [4, sends('send', topic)],
      [1, sends('batch', topic)],
      [1, sends('oneway', topic)],
      [1, sends('send', topic, invalid)],
    ]);
    const handled = [
      [6, handles(topic, topic)],
      [1, handles(topic, topic, { 'error.type': 'returned Retry' })],
      [1, handles(topic, topic, { 'error.type': 'returned Reject' })],
      [1, handles(topic, topic, { 'error.type': 'TypeError' })],
    ];
    expect(await counts('messaging.client.consumed.messages', topic)).toEqual(handled);
    expect(await counts('messaging.process.duration', topic)).toEqual(handled);
    const fate = (word: string, end: string) => ({
      'nest_rocketmq.listener': 'Listener.take',
      'nest_rocketmq.fate': word,
      'nest_rocketmq.end': end,
    });
    expect(await counts('nest_rocketmq.listener.messages', topic)).toEqual([
      [6, handles(topic, topic, fate('consumed', 'returned'))],
      [1, handles(topic, topic, { ...fate('retry', 'returned Retry'), 'error.type': 'returned Retry' })],
      [1, handles(topic, topic, { ...fate('dead letter', 'returned Reject'), 'error.type': 'returned Reject' })],
      [1, handles(topic, topic, { ...fate('dead letter', 'threw'), 'error.type': 'TypeError' })],
    ]);
    const boundaries = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10];
    for (const name of ['messaging.client.operation.duration', 'messaging.process.duration']) {
      const [point] = await measured(name, topic);
      expect((point?.value as Histogram).buckets.boundaries).toEqual(boundaries);
    }
    await app.close();
  });

  it.each(['queue', 'message'] as const)(
    'asks for the lag of groups whenever OpenTelemetry collects (loadBalancing: %s)',
    async (loadBalancing) => {
      const topic = `lagging-${loadBalancing}`;
      await cluster.createTopic(topic, 1);
      const { Listener, seen } = obedient(topic, loadBalancing);
      const app = await cluster.application([Listener], { metrics: telemetry, codec: rawCodec });
      const group = { ...system, ...connection, 'messaging.consumer.group.name': topic };
      expect(await measured('nest_rocketmq.group.lag', topic)).toEqual([{ value: 0, attributes: group }]);
      await app.get(RocketMQListenerRegistry).pause(topic);
      for (const body of ['1', '2', '3']) await app.get(RocketMQTemplate).send(topic, body);
      expect(await measured('nest_rocketmq.group.lag', topic)).toEqual([{ value: 3, attributes: group }]);
      expect(await measured('nest_rocketmq.group.running', topic)).toEqual([{ value: 0, attributes: group }]);
      await app.get(RocketMQListenerRegistry).resume(topic);
      await seen.atLeast(3);
      await eventually(
        'no lag',
        () => measured('nest_rocketmq.group.lag', topic),
        ([point]) => point?.value === 0,
      );
      await app.close();
    },
  );

  it('leaves nothing behind in the meter of the process, and asks no broker when it is not to', async () => {
    await cluster.createTopic('leaving', 1);
    const gauges = new Map<string, Set<unknown>>();
    const meter = telemetry.metrics.getMeter('watched');
    const metrics: MetricsApi = {
      lag: false,
      metrics: {
        getMeter: () => ({
          createCounter: (...about) => meter.createCounter(...about),
          createHistogram: (...about) => meter.createHistogram(...about),
          createObservableGauge: (name) => {
            const callbacks = gauges.get(name) ?? new Set();
            gauges.set(name, callbacks);
            return { addCallback: (one) => callbacks.add(one), removeCallback: (one) => callbacks.delete(one) };
          },
        }),
      },
    };
    const watching = () => [...gauges].map(([name, callbacks]) => [name, callbacks.size]);
    const apps = [];
    for (let count = 0; count < 3; count += 1) apps.push(await cluster.application([obedient('leaving').Listener], { metrics }));
    expect(watching()).toEqual([
      ['nest_rocketmq.group.running', 3],
      ['nest_rocketmq.group.paused_listeners', 3],
      ['nest_rocketmq.problems', 3],
    ]);
    for (const app of apps) await app.close();
    expect(watching()).toEqual([
      ['nest_rocketmq.group.running', 0],
      ['nest_rocketmq.group.paused_listeners', 0],
      ['nest_rocketmq.problems', 0],
    ]);
  });

  it('counts what a ClientProxy emits and asks, with its own connection', async () => {
    await cluster.createTopic('proxied', 1);
    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, codec: rawCodec, topic: 'proxied', group: 'proxied', concurrency: 1 })
      take(@Payload() body: Buffer) {
        if (body.toString() === 'fail') throw new TypeError('as requested');
        return 'answer';
      }
    }
    const app = await cluster.application([Listener], { metrics: telemetry });
    const { namesrvAddr } = cluster.embedded;
    const client = new RocketMQClient({ namesrvAddr, metrics: telemetry, codec: rawCodec, producer: { sendMsgTimeoutMs: 20_000 } });
    await lastValueFrom(client.emit('proxied', 'ok'));
    await lastValueFrom(client.send('proxied', 'ok'));
    await expect(lastValueFrom(client.send('proxied', 'fail'))).rejects.toEqual({ status: 'error', message: 'Internal server error' });
    await calls('proxied', 3);
    const own = { 'nest_rocketmq.connection': 'client' };
    const sent = [
      [1, sends('send', 'proxied', own)],
      [2, sends('request', 'proxied', own)],
    ];
    expect(await counts('messaging.client.sent.messages', 'proxied')).toEqual(sent);
    expect(await counts('messaging.client.operation.duration', 'proxied')).toEqual(sent);
    // The request whose handler failed is consumed, because its requester got the error.
    expect(await counts('messaging.client.consumed.messages', 'proxied')).toEqual([
      [2, handles('proxied', 'proxied')],
      [1, handles('proxied', 'proxied', { 'error.type': 'TypeError' })],
    ]);
    await client.close();
    await app.close();
  });

  it('takes the API of OpenTelemetry as it is, and measures nothing without an SDK', async () => {
    await cluster.createTopic('unmetered', 1);
    const metrics: MetricsApi = api;
    const { Listener, seen } = obedient('unmetered');
    const app = await cluster.application([Listener], { metrics, codec: rawCodec });
    await app.get(RocketMQTemplate).send('unmetered', 'ok');
    expect(await seen.atLeast(1)).toEqual(['ok']);
    await app.close();
  });

  it.each([
    ['prom-client', 'counted', () => metricsIn(prometheus, new prometheus.Registry())],
    ['@prometheus-io/client', 'succeeded', () => metricsIn(successor, new successor.Registry())],
  ])('counts for Prometheus with %s', async (_, topic, createMetrics) => {
    await cluster.createTopic(topic, 1);
    const { Listener, seen } = obedient(topic);
    const { module, register } = createMetrics();
    const options = { codec: rawCodec, retry: { rejectOn: [TypeError] } };
    const app = await cluster.application([Listener], options, [
      module,
      ClientsModule.registerAsync([
        {
          name: 'ORDERS',
          inject: [RocketMQConnection],
          useFactory: (to: RocketMQConnection) => ({ customClass: RocketMQClient, options: { connection: to } }),
        },
      ]),
    ]);
    await sendAll(app, topic);
    await lastValueFrom(app.get<ClientProxy>('ORDERS').emit(topic, 'ok'));
    await seen.atLeast(10);
    const labels = `connection="default",group="${topic}",listener="Listener.take"`;
    const lines = (
      await eventually(
        'the last one',
        () => register.metrics(),
        (text) => text.includes(`rocketmq_listener_duration_seconds_count{${labels}} 10`),
      )
    ).split('\n');
    const counted = (end: string, fate: string, count: number) =>
      expect(lines).toContain(`rocketmq_listener_messages_total{${labels},topic="${topic}",fate="${fate}",end="${end}"} ${count}`);
    counted('returned', 'consumed', 7);
    counted('returned Retry', 'retry', 1);
    counted('returned Reject', 'dead letter', 1);
    counted('threw', 'dead letter', 1);
    const sent = (name: string) => lines.filter((line) => line.startsWith(name)).sort();
    const about = (kind: string, result: string) => `{connection="default",topic="${topic}",kind="${kind}",result="${result}"}`;
    expect(sent('rocketmq_sent_messages_total')).toEqual(
      [`${about('send', 'sent')} 5`, `${about('batch', 'sent')} 3`, `${about('oneway', 'sent')} 1`, `${about('send', 'InvalidInput')} 1`]
        .map((line) => `rocketmq_sent_messages_total${line}`)
        .sort(),
    );
    expect(sent('rocketmq_send_duration_seconds_count')).toEqual(
      [`${about('send', 'sent')} 5`, `${about('batch', 'sent')} 1`, `${about('oneway', 'sent')} 1`, `${about('send', 'InvalidInput')} 1`]
        .map((line) => `rocketmq_send_duration_seconds_count${line}`)
        .sort(),
    );
    expect(lines).toContain(`rocketmq_group_running{connection="default",group="${topic}"} 0`);
    expect(lines.some((line) => line.startsWith(`rocketmq_group_lag_messages{connection="default",group="${topic}"} `))).toBe(true);
    await app.close();
    expect(await register.metrics()).toBe('\n');
  });

  it('counts the duplicates that an idempotent listener skips', async () => {
    const topic = 'repeated';
    await cluster.createTopic(topic, 1);
    const register = new prometheus.Registry();
    const app = await cluster.application([], { metrics: telemetry }, [RocketMQMetricsModule.register({ prometheus, register })]);
    const idempotent = { store: new MemoryIdempotencyStore(), key: () => 'order' };
    await app
      .get(RocketMQListenerRegistry)
      .register({ id: topic, topic, group: topic, consumeFrom: 'first', idempotent, handler: () => undefined });
    for (const count of [1, 2, 3]) {
      await app.get(RocketMQTemplate).send(topic, count);
      await calls(topic, count);
    }
    expect(await measured('nest_rocketmq.listener.duplicates', topic)).toMatchObject([{ value: 2 }]);
    expect(await register.metrics()).toMatch(/^rocketmq_listener_duplicates_total\{.*topic="repeated",differs="false"\} 2$/m);
    await app.close();
  });

  it('counts in one application of a process after the other', async () => {
    for (const text of ['first', 'second']) {
      const app = await cluster.application([], {}, [RocketMQMetricsModule.register({ prometheus })]);
      await cluster.createTopic(text);
      await app.get(RocketMQTemplate).send(text, {});
      const counted = await prometheus.register.metrics();
      expect(counted.match(/^rocketmq_sent_messages_total.*/gm)).toEqual([
        `rocketmq_sent_messages_total{connection="default",topic="${text}",kind="send",result="sent"} 1`,
      ]);
      await app.close();
    }
  });
});
