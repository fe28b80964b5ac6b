import 'reflect-metadata';
import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import * as api from '@opentelemetry/api';
import type { ReadableSpan } from '@opentelemetry/sdk-trace';
import { isInvalidInput, type ReceivedMessage } from 'rocketmq-core/client';
import { lastValueFrom } from 'rxjs';
import {
  Ack,
  Message,
  MessageProperties,
  rawCodec,
  Reject,
  RocketMQClient,
  RocketMQConnection,
  RocketMQListener,
  RocketMQTemplate,
  TransactionListener,
  type RocketMQTransactionListener,
  type TracingApi,
} from '../../src/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';
import { Telemetry } from '../kit/telemetry.js';

const first = { consumeFrom: 'first' } as const;
const raw = { ...first, codec: rawCodec } as const;
const tracing: TracingApi = api;

/** Like a message from a client in another language. */
const FOREIGN = { traceId: '4bf92f3577b34da6a3ce929d0e0e4736', spanId: '00f067aa0ba902b7' };
const foreign = { traceparent: `00-${FOREIGN.traceId}-${FOREIGN.spanId}-01`, tracestate: 'vendor=kept' };

const linkedTo = ({ links }: ReadableSpan) => links.map(({ context }) => context.spanId);

it('takes the API of OpenTelemetry as it is, and records nothing without an SDK', async () => {
  const cluster = await Cluster.start();
  await cluster.createTopic('untraced');
  const seen = new Arrivals<string | undefined>();
  @Injectable()
  class Listener {
    @RocketMQListener({ ...raw, topic: 'untraced', group: 'untraced' })
    take(@MessageProperties('traceparent') trace: string | undefined) {
      seen.add(trace);
    }
  }
  const app = await cluster.application([Listener], { tracing, codec: rawCodec });
  await app.get(RocketMQTemplate).send('untraced', 'x');
  expect(await seen.atLeast(1)).toEqual([undefined]);
  await app.close();
  await cluster.stop();
});

describe('traces, with the SDK of OpenTelemetry', () => {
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

  it.each(['queue', 'message'] as const)('continues the trace of the sender in the listener (loadBalancing: %s)', async (loadBalancing) => {
    const topic = `traced-${loadBalancing}`;
    await cluster.createTopic(topic, 1);
    const seen = new Arrivals<ReceivedMessage>();
    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic, loadBalancing, group: topic })
      take(@Message() message: ReceivedMessage) {
        return telemetry.inSpan('work', () => Promise.resolve(seen.add(message)));
      }
    }
    const app = await cluster.application([Listener], { tracing, codec: rawCodec });
    const result = await telemetry.inSpan('request', () =>
      app.get(RocketMQTemplate).send(topic, 'good', { tag: 't', shardingKey: 'order-7', keys: ['k', 'l'], properties: { own: '1' } }),
    );
    const [request, send, process, work] = [
      await telemetry.span('request'),
      await telemetry.span(`send ${topic}`),
      await telemetry.span(`process ${topic}`),
      await telemetry.span('work'),
    ];
    const [message] = (await seen.atLeast(1)) as [ReceivedMessage];
    const { traceId, spanId } = send.spanContext();
    expect(send.parentSpanContext).toEqual(request.spanContext());
    expect(Object.fromEntries(message.properties)).toMatchObject({ traceparent: `00-${traceId}-${spanId}-01`, own: '1' });
    expect(process.parentSpanContext).toMatchObject({ traceId, spanId, isRemote: true });
    expect(linkedTo(process)).toEqual([spanId]);
    expect(process.spanContext().traceId).toBe(traceId);
    expect(work.parentSpanContext).toEqual(process.spanContext());
    expect([send.kind, process.kind]).toEqual([api.SpanKind.PRODUCER, api.SpanKind.CONSUMER]);
    const [address, port] = message.storeHost.split(':');
    const about = {
      'server.address': address,
      'server.port': Number(port),
      'messaging.rocketmq.message.group': 'order-7',
      'messaging.system': 'rocketmq',
      'messaging.rocketmq.namespace': '',
      'messaging.destination.name': topic,
      'messaging.message.id': result.messageId,
      'messaging.rocketmq.message.tag': 't',
      'messaging.rocketmq.message.keys': ['k', 'l'],
      'messaging.destination.partition.id': `${result.queue.brokerName}:0`,
    };
    expect(send.attributes).toEqual({
      ...about,
      'messaging.rocketmq.message.type': 'fifo',
      'messaging.operation.name': 'send',
      'messaging.operation.type': 'send',
    });
    expect(process.attributes).toEqual({
      ...about,
      'messaging.operation.name': 'process',
      'messaging.operation.type': 'process',
      'messaging.consumer.group.name': topic,
    });
    expect([send.status, process.status]).toEqual([{ code: api.SpanStatusCode.UNSET }, { code: api.SpanStatusCode.UNSET }]);
    await app.close();
  });

  it('continues what another language has begun, and hands state and baggage on', async () => {
    await cluster.createTopic('foreign', 1);
    const seen = new Arrivals<string | undefined>();
    @Injectable()
    class Listener {
      constructor(private readonly template: RocketMQTemplate) {}
      @RocketMQListener({ ...raw, topic: 'foreign', group: 'foreign', concurrency: 1 })
      async take(@Payload() body: Buffer, @MessageProperties() properties: Record<string, string>) {
        seen.add(properties.tracestate);
        seen.add(properties.baggage);
        seen.add(api.propagation.getActiveBaggage()?.getEntry('tenant')?.value);
        if (body.toString() === 'first') await this.template.send('foreign', 'second');
      }
    }
    const app = await cluster.application([Listener], { tracing, codec: rawCodec });
    await cluster.send('foreign', ['first'], { properties: { ...foreign, baggage: 'tenant=acme' } });
    expect(await seen.atLeast(6)).toEqual(['vendor=kept', 'tenant=acme', 'acme', 'vendor=kept', 'tenant=acme', 'acme']);
    const [one, other] = (await telemetry.spansOf('process foreign', 2)) as [ReadableSpan, ReadableSpan];
    const send = await telemetry.span('send foreign');
    expect(one.parentSpanContext).toMatchObject({ ...FOREIGN, isRemote: true });
    expect(send.parentSpanContext).toEqual(one.spanContext());
    expect(other.parentSpanContext).toMatchObject({ traceId: FOREIGN.traceId, spanId: send.spanContext().spanId, isRemote: true });
    await app.close();
  });

  it('leaves a context alone that a message brings, and is linked to it', async () => {
    await cluster.createTopic('brought', 1);
    const seen = new Arrivals<string | undefined>();
    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic: 'brought', group: 'brought' })
      take(@MessageProperties('traceparent') trace: string | undefined) {
        seen.add(trace);
      }
    }
    const app = await cluster.application([Listener], { tracing, codec: rawCodec });
    await app.get(RocketMQTemplate).send('brought', 'x', { properties: foreign });
    expect(await seen.atLeast(1)).toEqual([foreign.traceparent]);
    const send = await telemetry.span('send brought');
    expect(send.kind).toBe(api.SpanKind.CLIENT);
    expect(linkedTo(send)).toEqual([FOREIGN.spanId]);
    expect((await telemetry.span('process brought')).parentSpanContext).toMatchObject(FOREIGN);
    await app.close();
  });

  it('begins a trace for an untraced message, whatever was active when the consumer was started', async () => {
    await cluster.createTopic('rootless', 1);
    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic: 'rootless', group: 'rootless' })
      take() {
        return undefined;
      }
    }
    const app = await telemetry.inSpan('start', () => cluster.application([Listener], { tracing }));
    await cluster.send('rootless', ['x']);
    const process = await telemetry.span('process rootless');
    expect(process.parentSpanContext).toBeUndefined();
    expect(process.links).toEqual([]);
    await app.close();
  });

  it('records what went wrong in a listener, and nothing that the policy takes for success', async () => {
    await cluster.createTopic('wrong', 1);
    class OutOfStock extends Error {}
    class Known extends Error {}
    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic: 'wrong', group: 'wrong', concurrency: 1 })
      take(@Payload() body: Buffer) {
        if (body.toString() === 'rejected') return Reject('no');
        throw body.toString() === 'known' ? new Known('known') : new OutOfStock('none left');
      }
    }
    const retry = { ackOn: [Known], rejectOn: [OutOfStock] };
    const app = await cluster.application([Listener], { tracing, codec: rawCodec, retry });
    for (const body of ['thrown', 'rejected', 'known']) await app.get(RocketMQTemplate).send('wrong', body, { shardingKey: 'one' });
    const spans = await telemetry.spansOf('process wrong', 3);
    const recorded = spans.map(({ status, attributes, events }) => ({
      status,
      type: attributes['error.type'],
      events: events.map(({ name, attributes: about }) => [name, about?.['exception.message']]),
    }));
    expect(recorded).toEqual([
      { status: { code: api.SpanStatusCode.ERROR, message: 'none left' }, type: 'OutOfStock', events: [['exception', 'none left']] },
      { status: { code: api.SpanStatusCode.ERROR, message: 'returned Reject' }, type: 'returned Reject', events: [] },
      { status: { code: api.SpanStatusCode.UNSET }, type: undefined, events: [['exception', 'known']] },
    ]);
    await app.close();
  });

  it('records what went wrong with a send', async () => {
    const app = await cluster.application([], { tracing, codec: rawCodec });
    const error: unknown = await app
      .get(RocketMQTemplate)
      .send('not a topic', 'x')
      .catch((thrown: unknown) => thrown);
    expect(isInvalidInput(error)).toBe(true);
    const span = await telemetry.span('send not a topic');
    expect(span.status).toEqual({ code: api.SpanStatusCode.ERROR, message: (error as Error).message });
    expect(span.attributes['error.type']).toBe('InvalidInput');
    expect(span.events.map(({ name }) => name)).toEqual(['exception']);
    await app.close();
  });

  it('records a send whose cluster is not there', async () => {
    const client = { mqClientApiTimeoutMs: 300 };
    const connection = new RocketMQConnection('lost', { namesrvAddr: '127.0.0.1:1', client, tracing });
    const error: unknown = await new RocketMQTemplate(connection).send('lost', 1).catch((thrown: unknown) => thrown);
    const span = await telemetry.span('send lost');
    expect(span.status).toEqual({ code: api.SpanStatusCode.ERROR, message: (error as Error).message });
    expect(span.attributes['error.type']).toBe((error as Error).name);
    await connection.close();
  });

  it('links a batch to all that sent its messages', async () => {
    await cluster.createTopic('batched', 1);
    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic: 'batched', group: 'batched', batch: { size: 10 } })
      take(@Payload() bodies: readonly Buffer[]) {
        return bodies.map((body) => (body.toString() === 'b' ? Reject('b') : Ack));
      }
    }
    const sender = await cluster.application([], { tracing, codec: rawCodec });
    await sender.get(RocketMQTemplate).send('batched', 'a');
    await sender.get(RocketMQTemplate).sendBatch('batched', ['b', 'c']);
    await sender.close();
    const app = await cluster.application([Listener], { tracing });
    const send = await telemetry.span('send batched');
    const batch = await telemetry.span('batch batched');
    const process = await telemetry.span('process batched');
    expect(linkedTo(process)).toEqual([send, batch, batch].map((span) => span.spanContext().spanId));
    expect(process.parentSpanContext).toBeUndefined();
    const about = { 'messaging.system': 'rocketmq', 'messaging.rocketmq.namespace': '', 'messaging.destination.name': 'batched' };
    expect(batch.attributes).toEqual({
      ...about,
      'messaging.operation.name': 'batch',
      'messaging.operation.type': 'send',
      'messaging.batch.message_count': 2,
    });
    expect(process.attributes).toEqual({
      ...about,
      'messaging.operation.name': 'process',
      'messaging.operation.type': 'process',
      'messaging.consumer.group.name': 'batched',
      'messaging.batch.message_count': 3,
      'error.type': 'returned Reject',
    });
    await app.close();
  });

  it('says of a send what kind it is', async () => {
    for (const topic of ['one-way', 'levelled', 'dated', 'dealt']) await cluster.createTopic(topic, 1);
    @TransactionListener({ topic: 'dealt' })
    @Injectable()
    class Deals implements RocketMQTransactionListener {
      executeLocalTransaction() {
        return 'commit' as const;
      }
      checkLocalTransaction() {
        return 'commit' as const;
      }
    }
    const app = await cluster.application([Deals], { tracing, producer: { group: 'deals' }, codec: rawCodec });
    const template = app.get(RocketMQTemplate);
    const deliverAt = Date.now() + 60_000;
    await template.sendOneway('one-way', 'x');
    await template.send('levelled', 'x', { delayLevel: 2 });
    await template.send('dated', 'x', { deliverAt });
    const { messageId } = await template.sendInTransaction({ destination: 'dealt', payload: 'x' });
    const kinds = ['oneway one-way', 'send levelled', 'send dated', 'transaction dealt'];
    const [oneway, levelled, dated, dealt] = await Promise.all(kinds.map((name) => telemetry.span(name)));
    const type = 'messaging.rocketmq.message.type';
    expect(oneway?.attributes).toEqual({
      'messaging.system': 'rocketmq',
      'messaging.rocketmq.namespace': '',
      'messaging.destination.name': 'one-way',
      'messaging.operation.name': 'oneway',
      'messaging.operation.type': 'send',
    });
    expect(levelled?.attributes).toMatchObject({ [type]: 'delay', 'messaging.rocketmq.message.delay_time_level': 2 });
    expect(dated?.attributes).toMatchObject({ [type]: 'delay', 'messaging.rocketmq.message.delivery_timestamp': deliverAt });
    expect(dealt?.attributes).toMatchObject({ [type]: 'transaction', 'messaging.message.id': messageId });
    await app.close();
  });

  it('goes with what a ClientProxy emits and asks, and with what is wrong with the answer', async () => {
    await cluster.createTopic('emitted', 1);
    await cluster.createTopic('asked', 1);
    @Injectable()
    class Listener {
      @RocketMQListener({ ...first, topic: 'emitted', group: 'emitted' })
      take() {
        return undefined;
      }
      @RocketMQListener({ ...first, topic: 'asked', group: 'asked', concurrency: 1 })
      answer(id: number) {
        if (id < 0) throw new RangeError('below zero');
        return id + 1;
      }
    }
    const app = await cluster.application([Listener], { tracing });
    const { namesrvAddr } = cluster.embedded;
    const client = new RocketMQClient({ namesrvAddr, tracing, producer: { sendMsgTimeoutMs: 20_000 } });
    const request = await telemetry.inSpan('asks', async (span) => {
      await lastValueFrom(client.emit('emitted', 1));
      expect(await lastValueFrom(client.send('asked', 1))).toBe(2);
      await expect(lastValueFrom(client.send('asked', -1))).rejects.toEqual({ status: 'error', message: 'Internal server error' });
      return span;
    });
    const emitted = await telemetry.span('send emitted');
    const taken = await telemetry.span('process emitted');
    expect(taken.parentSpanContext).toMatchObject({ spanId: emitted.spanContext().spanId, isRemote: true });
    const asked = await telemetry.spansOf('request asked', 2);
    const answered = await telemetry.spansOf('process asked', 2);
    const own = request.spanContext();
    expect([emitted, ...asked].map(({ parentSpanContext }) => parentSpanContext)).toEqual([own, own, own]);
    expect(answered.map(({ parentSpanContext }) => parentSpanContext?.spanId)).toEqual(asked.map((span) => span.spanContext().spanId));
    const conversations = (spans: readonly ReadableSpan[]) =>
      spans.map(({ attributes }) => attributes['messaging.message.conversation_id']);
    expect(conversations(asked)).toEqual([expect.any(String), expect.any(String)]);
    expect(conversations(answered)).toEqual(conversations(asked));
    expect(asked.map(({ status }) => status.code)).toEqual([api.SpanStatusCode.UNSET, api.SpanStatusCode.UNSET]);
    expect(answered.map(({ status }) => status)).toEqual([
      { code: api.SpanStatusCode.UNSET },
      { code: api.SpanStatusCode.ERROR, message: 'below zero' },
    ]);
    await client.close();
    await app.close();
  });

  it('sends a message in a trace whose caller has passed an invalid tracestate', async () => {
    await cluster.createTopic('stateless', 1);
    const app = await cluster.application([], { tracing });
    const context = api.propagation.extract(api.ROOT_CONTEXT, { ...foreign, tracestate: 'Vendor=uppercase' });
    const sent = api.context.with(context, () => app.get(RocketMQTemplate).send('stateless', 1));
    await expect(sent.finally(() => app.close())).resolves.toMatchObject({ status: 'SEND_OK' });
  });
});
