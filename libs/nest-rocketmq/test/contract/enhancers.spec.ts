// Listeners on providers get the scopes and global enhancers that Nest gives to controllers. Runs with several versions of Nest.
import 'reflect-metadata';
import { Catch, Controller, Inject, Injectable, Logger, Module, Scope, type CallHandler, type Provider, type Type } from '@nestjs/common';
import { APP_FILTER, APP_GUARD, APP_INTERCEPTOR, APP_PIPE, ContextIdFactory, NestFactory, REQUEST, type ContextId } from '@nestjs/core';
import { Payload, type RequestContext } from '@nestjs/microservices';
import {
  Ack,
  RocketMQListener,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  type DeliveryReport,
  type RocketMQListenerOptions,
} from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import { EMPTY, firstValueFrom, of, throwError } from 'rxjs';

type Host = 'provider' | 'controller';

interface Scene {
  readonly providers: Provider[];
  readonly payloads: readonly string[];
  readonly options?: Pick<RocketMQListenerOptions, 'globalEnhancers' | 'batch'>;
  /** Provides the dependency `store` of the listener. */
  readonly store?: Provider;
}

let testing: RocketMQTesting;
let seen: string[];
let listenerCount: number;
let sceneCount = 0;

beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
});
afterAll(() => testing.stop());
afterEach(() => ContextIdFactory.apply(undefined as never));

function listenerClass(topic: string, options: Scene['options']): Type {
  class Listener {
    constructor(@Inject('store') readonly store: unknown) {
      listenerCount += 1;
    }

    @RocketMQListener({ topic, group: topic, consumeFrom: 'first', globalEnhancers: true, ...options })
    take(@Payload() payload: string | string[]) {
      throw new Error(String(payload));
    }
  }
  return Listener;
}

/** Delivers the payloads one by one to a listener that throws each as an error. @returns the fate and the error of each */
async function deliver(host: Host, { providers, payloads, options, store = { provide: 'store', useValue: {} } }: Scene): Promise<string[]> {
  [seen, listenerCount] = [[], 0];
  const topic = `scene-${++sceneCount}`;
  await testing.createTopic(topic, 1);
  const Listener = listenerClass(topic, options);
  (host === 'provider' ? Injectable() : Controller())(Listener);
  let report: (report: DeliveryReport) => void;
  const ended = (one: DeliveryReport) => (one.context.getAttempt() === 1 ? report(one) : undefined);
  @Module({
    imports: [RocketMQModule.forRoot({ ...testing.connectionOptions, observers: [{ ended }] })],
    providers: [...providers, store, ...(host === 'provider' ? [Listener] : [])],
    controllers: host === 'controller' ? [Listener] : [],
  })
  class App {}
  const app = await NestFactory.create(App, { logger: false, abortOnError: false });
  try {
    app.connectMicroservice({ strategy: app.get(RocketMQServer) }, { inheritAppConfig: true });
    await app.startAllMicroservices();
    await app.init();
    const fates: string[] = [];
    for (const payload of payloads) {
      const reported = new Promise<DeliveryReport>((resolve) => (report = resolve));
      await app.get(RocketMQTemplate).send(topic, payload);
      const { fate, error } = await reported;
      fates.push(error === undefined ? fate : `${fate}: ${error.message}`);
    }
    return fates;
  } finally {
    await app.close();
  }
}

/** A global enhancer of each kind. Each records its calls, with the payload of its REQUEST if it has one. */
function globals(scope: Scope): Provider[] {
  @Injectable({ scope })
  @Catch()
  class Enhancer {
    constructor(@Inject(scope === Scope.REQUEST ? REQUEST : 'store') private readonly request: Partial<RequestContext<string>>) {}

    canActivate() {
      return this.record('guard', true);
    }
    intercept(_execution: unknown, next: CallHandler) {
      return this.record('interceptor', next.handle());
    }
    transform(value: unknown) {
      return this.record('pipe', value);
    }
    catch() {
      return this.record('filter', EMPTY);
    }
    private record<T>(kind: string, result: T): T {
      seen.push(`${kind} ${this.request.data ?? ''}`.trim());
      return result;
    }
  }
  return [APP_GUARD, APP_INTERCEPTOR, APP_PIPE, APP_FILTER].map((provide) => ({ provide, scope, useClass: Enhancer }));
}

const kinds = ['guard', 'interceptor', 'pipe', 'filter'];

const tenantPool = {
  provide: 'store',
  scope: Scope.REQUEST,
  durable: true,
  inject: [REQUEST],
  useFactory: ({ tenant }: { tenant?: string }) => seen.push(`pool of ${tenant}`),
};

/** A global filter that answers each error by its message. */
function filterWith(answers: Record<string, (error: Error) => unknown>): Scene {
  const filter = { catch: (error: Error) => answers[error.message]?.(error) };
  return { providers: [{ provide: APP_FILTER, useValue: filter }], payloads: Object.keys(answers) };
}

const accidents = filterWith({
  nothing: () => undefined,
  'async nothing': () => Promise.resolve(),
  'the error': (error) => error,
  'async error': (error) => Promise.resolve(error),
  'async failing stream': (error) => Promise.resolve(throwError(() => error)),
  'an HTTP body': () => ({ statusCode: 500 }),
  'async HTTP body': () => Promise.resolve({ statusCode: 500 }),
});

describe.each(['provider', 'controller'] as const)('a listener on a %s', (host) => {
  it('runs request-scoped global enhancers with the REQUEST of each message', async () => {
    await deliver(host, { providers: globals(Scope.REQUEST), payloads: ['a', 'b'] });
    expect(seen).toEqual(['a', 'b'].flatMap((payload) => kinds.map((kind) => `${kind} ${payload}`)));
    expect(listenerCount).toBe(host === 'provider' ? 1 : 2);
  });

  it('shares a durable provider among the messages of a tenant', async () => {
    const scopes: Record<string, ContextId> = { acme: ContextIdFactory.create(), zenith: ContextIdFactory.create() };
    ContextIdFactory.apply({
      attach: (own, { data: tenant }: RequestContext<string>) => ({
        resolve: ({ isTreeDurable }) => (isTreeDurable ? (scopes[tenant] ?? own) : own),
        payload: { tenant },
      }),
    });
    await deliver(host, { providers: [], store: tenantPool, payloads: ['acme', 'zenith', 'acme'] });
    expect(seen).toEqual(['pool of acme', 'pool of zenith']);
  });

  it.each([{}, { batch: { size: 1 } }])('keeps a failure that a filter does not end, with %j', async (options) => {
    expect(await deliver(host, { ...accidents, options })).toEqual(accidents.payloads.map((name) => `retry: ${name}`));
  });

  it('consumes a message whose filter completes a stream or gives Ack', async () => {
    const scene = filterWith({
      empty: () => EMPTY,
      value: () => of(null),
      late: () => Promise.resolve(EMPTY),
      ack: () => Promise.resolve(Ack),
    });
    expect(await deliver(host, scene)).toEqual(scene.payloads.map(() => 'consumed'));
  });

  it('retries when a guard fails on an empty stream', async () => {
    const providers = [{ provide: APP_GUARD, useValue: { canActivate: () => firstValueFrom(EMPTY) } }];
    expect(await deliver(host, { providers, payloads: ['a'] })).toEqual(['retry: no elements in sequence']);
  });
});

describe('only on a provider, a listener', () => {
  it.each([Scope.DEFAULT, Scope.TRANSIENT, Scope.REQUEST])('chooses global enhancers of scope %d by kind', async (scope) => {
    const options = { globalEnhancers: ['pipes', 'guards'] } as const;
    expect(await deliver('provider', { providers: globals(scope), payloads: ['a'], options })).toEqual(['retry: a']);
    expect(seen).toEqual(scope === Scope.REQUEST ? ['guard a', 'pipe a'] : ['guard', 'pipe']);
  });

  it('refuses an unknown kind', async () => {
    const scene = { providers: [], payloads: [], options: { globalEnhancers: ['guard' as never] } };
    await expect(deliver('provider', scene)).rejects.toThrow("Listener.take: globalEnhancers is [ 'guard' ]");
  });

  it.each([
    [true, 'retry: no headers'],
    [false, 'retry: a'],
  ])('needs a strategy that can read messages only for durable providers (%s)', async (durable, fate) => {
    ContextIdFactory.apply({
      attach() {
        throw new Error('no headers');
      },
    });
    expect(await deliver('provider', { providers: [], store: { ...tenantPool, durable }, payloads: ['a'] })).toEqual([fate]);
  });
});
