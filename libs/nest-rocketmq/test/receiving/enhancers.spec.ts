import { Controller, ForbiddenException, HttpException, Injectable } from '@nestjs/common';
import { APP_GUARD, ApplicationConfig, DiscoveryModule, DiscoveryService, ModulesContainer, ModuleRef, Reflector } from '@nestjs/core';
import { RpcException } from '@nestjs/microservices';
import { Test } from '@nestjs/testing';
import { EmptyError } from 'rxjs';
import { RocketMQConnection } from '../../src/connection/rocketmq.connection.js';
import type { ListenerEndpoint } from '../../src/listener/listener-endpoint.js';
import type { ConsumerOrchestrator } from '../../src/receiving/consumers/consumer.orchestrator.js';
import { ListenerExplorer } from '../../src/receiving/consumers/listener.explorer.js';
import { ConfiguredListeners } from '../../src/listener/resolve-listener.js';
import { emptySource } from '../../src/listener/setting.js';
import type { DeliveryReport } from '../../src/telemetry/delivery-observer.js';
import { ListenerMetadata } from '../../src/listener/listener.metadata.js';
import { ReadyGate } from '../../src/receiving/consumers/ready-gate.js';
import { ProviderHandlers } from '../../src/receiving/pipeline/provider-handler.js';
import { DecodeError, deliveryLogFields, RocketMQListener, RocketMQServer } from '../../src/index.js';
import type { ConsumeResult, ReceivedMessage } from 'rocketmq-core/client';
import { Denied, Listeners, seen } from '../kit/enhanced-listeners.js';
import { receivedMessage } from '../kit/message.js';

import 'reflect-metadata';

// Nest logs the errors that these tests throw on purpose.
const quiet = { log: () => undefined, warn: () => undefined, error: () => undefined };

@Controller()
class ListenerController extends Listeners {}

@Injectable()
class ListenerProvider extends Listeners {}

@Injectable()
class EagerProvider {
  @RocketMQListener({ topic: 'eager', group: 'g', globalEnhancers: true })
  eager(): void {
    seen.push('must not run');
  }
}

const connection = new RocketMQConnection('default', { namesrvAddr: '127.0.0.1:9' });
const reports: DeliveryReport[] = [];
connection.observers.add({ ended: (report) => void reports.push(report) });
const sources = { configured: new ConfiguredListeners(), source: emptySource };

async function controllerEndpoints(): Promise<ListenerEndpoint[]> {
  const collected: ListenerEndpoint[] = [];
  const orchestrator = {
    add: (endpoints: ListenerEndpoint[]) => Promise.resolve(void collected.push(...endpoints)),
    start: () => Promise.resolve(),
    drain: () => Promise.resolve(),
  } as unknown as ConsumerOrchestrator;
  const gate = ReadyGate.alreadyOpen();
  const moduleRef = await Test.createTestingModule({ controllers: [ListenerController] })
    .setLogger(quiet)
    .compile();
  const app = moduleRef.createNestMicroservice({
    logger: false,
    strategy: new RocketMQServer({ connection, orchestrator, gate, sources }),
  } as never);
  await app.listen();
  return collected;
}

async function providerEndpoints(): Promise<ListenerEndpoint[]> {
  const moduleRef = await Test.createTestingModule({
    imports: [DiscoveryModule],
    providers: [ListenerProvider, EagerProvider, { provide: APP_GUARD, useClass: Denied }],
  })
    .setLogger(quiet)
    .compile();
  await moduleRef.init();
  const handlers = new ProviderHandlers(moduleRef.get(ModulesContainer), moduleRef.get(ApplicationConfig), moduleRef.get(ModuleRef));
  const parts = {
    discovery: moduleRef.get(DiscoveryService),
    metadata: new ListenerMetadata(moduleRef.get(Reflector)),
    handlers,
    sources,
  };
  return new ListenerExplorer(parts).providerListeners(connection);
}

describe.each([
  ['controller', controllerEndpoints],
  ['provider', providerEndpoints],
])('a listener on a %s', (kind, endpointsOf) => {
  let endpoints: ListenerEndpoint[];

  beforeAll(async () => {
    endpoints = await endpointsOf();
  });
  beforeEach(() => {
    seen.length = 0;
    reports.length = 0;
  });

  const handle = async (topic: string, message: ReceivedMessage) => {
    const endpoint = endpoints.find((one) => one.settings.topics.includes(topic));
    if (!endpoint) throw new Error(`no endpoint for ${topic}`);
    const results = await endpoint.handle([message], { signal: new AbortController().signal });
    expect(results).toHaveLength(1);
    return results[0];
  };
  /** Throws the error that the policies get. */
  const deliver = async (topic: string, payload?: unknown) => {
    reports.length = 0;
    const result = await handle(topic, receivedMessage({ topic, payload }));
    const [report] = reports;
    expect(reports).toHaveLength(1);
    if (report?.error !== undefined) throw report.error;
    expect(result).toBeUndefined();
  };

  it('gets the decoded payload and the context', async () => {
    await deliver('plain', { id: 7 });
    expect(seen).toEqual([{ id: 7 }, 'plain', 3, { traceparent: '00-1' }, 'g']);
  });

  it('gets the payload when its parameters have no decorators', async () => {
    await deliver('bare', { id: 8 });
    expect(seen).toEqual([{ id: 8 }]);
  });

  it('gets what its parameter decorators and pipes make of them', async () => {
    await deliver('params', { id: '42' });
    expect(seen).toEqual([42, 'params']);
  });

  it('has its own codec', async () => {
    await deliver('raw');
    expect(seen).toEqual([true]);
  });

  it('is done when a stream or an empty stream completes', async () => {
    await deliver('stream');
    await deliver('silent');
    expect(seen).toEqual([]);
  });

  it.each([
    ['fails', TypeError, 'the cause'],
    ['fails-http', HttpException, 'teapot'],
    ['fails-stream', RpcException, 'from a stream'],
    ['passed-on', SyntaxError, 'passed on'],
    ['interceptor-fails-above', URIError, 'the lock server does not answer'],
    ['filtered-above', URIError, 'the lock server does not answer'],
    ['empty-error', EmptyError, 'no elements in sequence'],
  ])('rejects with the original error: %s', async (topic, type, message) => {
    const error: unknown = await deliver(topic).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(type);
    expect((error as Error).message).toBe(message);
  });

  it('rejects when a pipe refuses the payload, with the original error', async () => {
    await expect(deliver('params', { id: 'no number' })).rejects.toThrow('Validation failed (numeric string is expected)');
  });

  it('is not called when the body cannot be decoded', async () => {
    expect(await handle('plain', { ...receivedMessage(), body: Buffer.from('{') })).toMatchObject({ deadLetter: true });
    expect(reports[0]?.error).toBeInstanceOf(DecodeError);
    expect(reports[0]?.error?.cause).toBeInstanceOf(SyntaxError);
    expect(seen).toEqual([]);
  });

  it.each<[string, object | undefined, DeliveryReport['end'], ConsumeResult]>([
    ['plain', { id: 1 }, 'returned', undefined],
    ['says', 'ack', 'returned Ack', undefined],
    ['says', 'retry', 'returned Retry', { retry: true, delayMs: 70 }],
    ['says', 'reject', 'returned Reject', { deadLetter: true, reason: 'returned Reject: no' }],
    ['says-mapped', 'retry', 'returned Retry', { retry: true, delayMs: 70 }],
    ['mapped-above', 'retry', 'returned Retry', { retry: true, delayMs: 70 }],
    ['interceptor-fails', {}, 'threw', { retry: true, reason: 'threw: the lock server does not answer' }],
    ['interceptor-fails-above', {}, 'threw', { retry: true, reason: 'threw: the lock server does not answer' }],
    ['filtered-above', {}, 'threw', { retry: true, reason: 'threw: the lock server does not answer' }],
    ['says', 'throw retry', 'threw RetryException', { retry: true, delayLevel: 4, reason: 'threw RetryException: later' }],
    ['says', 'throw reject', 'threw RejectException', { deadLetter: true, reason: 'threw RejectException: never' }],
    ['fails', {}, 'threw', { retry: true, reason: 'threw: the cause' }],
    ['fails-http', {}, 'threw', { retry: true, reason: 'threw: teapot' }],
    [
      'params',
      { id: 'no number' },
      'validation failed',
      { deadLetter: true, reason: 'validation failed: Validation failed (numeric string is expected)' },
    ],
    ['overloaded', {}, 'threw', { retry: true, reason: 'threw: Service Unavailable' }],
    ['guarded', {}, 'guard denied', { deadLetter: true, reason: 'guard denied: Forbidden resource' }],
    ['postponed', {}, 'threw RetryException', { retry: true, delayMs: 30, reason: 'threw RetryException: not yet' }],
    ['policy', { id: 1 }, 'threw', { retry: true, delayMs: 300, reason: 'threw: seen by the policy' }],
  ] as never)('goes by the outcome table: %s %j %s', async (topic, payload, end, result) => {
    expect(await handle(topic, receivedMessage({ topic, payload }))).toEqual(result);
    expect(reports.map((report) => report.end)).toEqual([end]);
  });

  it('gets the parts of the message that it asks for', async () => {
    await deliver('parts', { id: 1 });
    await deliver('properties');
    await deliver('others');
    expect(seen).toEqual([
      ...['parts', 3, 'AC11000100002A9F0000000000000001', '{"id":1}'],
      ...['00-1', { traceparent: '00-1' }, []],
      ...[undefined, 0, 1, false],
    ]);
  });

  it('finds its delivery wherever it is', async () => {
    await deliver('correlated');
    expect(seen).toEqual([
      expect.objectContaining({ topic: 'correlated', group: 'g', attempt: 3, listener: expect.stringMatching(/Listener.*\.correlated/) }),
    ]);
    expect(deliveryLogFields()).toBeUndefined();
  });

  it('rejects when a guard denies, and the guard sees an rpc context', async () => {
    await expect(deliver('guarded')).rejects.toThrow('Forbidden resource');
    expect(seen).toEqual([['guard', 'rpc', true]]);
  });

  it('runs inside its interceptors', async () => {
    await deliver('around');
    expect(seen).toEqual(['before', 'handler']);
  });

  it('is done when a filter handles the error', async () => {
    await deliver('filtered');
    expect(seen).toEqual([['filter', 'swallowed']]);
  });

  if (kind === 'provider') {
    it('meets global guards only when it asks for them', async () => {
      await expect(deliver('eager')).rejects.toThrow(ForbiddenException);
      expect(seen).toEqual([['guard', 'rpc', true]]);
    });
  }
});
