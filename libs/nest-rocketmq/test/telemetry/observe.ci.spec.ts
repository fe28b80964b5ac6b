/** @jest-environment <rootDir>/tools/jest/environment.mjs */
// Runs the real @nestjs/observe, which `nest new` sets up. It reports to a collector that this test starts.
import 'reflect-metadata';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { Controller, ForbiddenException, Inject, Injectable, Module, Post, Scope, UseGuards, type ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { createObserveModule, TracerService, type ObserveOptions } from '@nestjs/observe';
import { MongoClient } from 'mongodb';
import mysql from 'mysql2/promise';
import pg from 'pg';
import { lastValueFrom, throwError } from 'rxjs';
import {
  Idempotent,
  MemoryIdempotencyStore,
  MessageId,
  OrderlyListener,
  RocketMQClient,
  RocketMQListener,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  type DeliveryReport,
  type RocketMQContext,
} from '../../src/index.js';
import { Arrivals, Cluster, signal } from '../kit/listening.js';
import { rpc } from '../recipes/observe.js';

const on = (topic: string) => ({ topic, group: topic, consumeFrom: 'first', retry: { rejectOn: [Error] } }) as const;
const fail = (name: string) => Promise.reject(new Error(`${name} has failed`));

@Injectable()
class Plain {
  readonly #name = 'plain';
  @RocketMQListener(on('plain'))
  plain() {
    return fail(this.#name);
  }
}

@Injectable()
class Kinds {
  @RocketMQListener(on('piped'))
  piped(@microservices.Payload() _payload: unknown, @MessageId() _id: string) {
    return fail('piped');
  }
  @UseGuards({ canActivate: () => true })
  @OrderlyListener(on('orderly'))
  orderly() {
    return fail('orderly');
  }
  @RocketMQListener({ ...on('batch'), batch: { size: 1 } })
  batch() {
    return fail('batch');
  }
  @Idempotent({ store: new MemoryIdempotencyStore() })
  @RocketMQListener({ ...on('idempotent'), handlerTimeoutMs: 60_000 })
  idempotent() {
    return fail('idempotent');
  }
}

@Injectable({ scope: Scope.REQUEST })
class Scoped {
  @RocketMQListener(on('scoped'))
  scoped() {
    return fail('scoped');
  }
}

class Made {
  @RocketMQListener(on('made'))
  made() {
    return fail('made');
  }
}

@Controller()
class Served {
  @RocketMQListener(on('served'))
  served() {
    return fail('served');
  }
}

/** Observe abbreviates the operation, the trace id, the user and the error of a trace. */
interface Snapshot {
  readonly op: string;
  readonly ti: string;
  readonly u?: string;
  readonly e?: { readonly message: string };
}

const topics = ['batch', 'idempotent', 'made', 'orderly', 'piped', 'plain', 'scoped', 'served'];

interface Setup extends Pick<ModuleMetadata, 'imports' | 'providers' | 'controllers'> {
  readonly traceIdGenerator?: (request: unknown) => string;
  readonly rpc?: ObserveOptions['rpc'];
  /** A testing module usually lacks Nest's option `instrument`. */
  readonly isInstrumented?: boolean;
  /** Uses `RocketMQServer.standalone` instead of RocketMQModule. */
  readonly isStandalone?: boolean;
}

async function startCollector() {
  const snapshots = new Arrivals<Snapshot>();
  const collector = createServer((request, response) => {
    void buffer(request).then((body) => {
      const report = JSON.parse(gunzipSync(body).toString()) as { snapshots?: Snapshot[] };
      for (const snapshot of report.snapshots ?? []) snapshots.add(snapshot);
      response.end('{}');
    });
  });
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  cleanups.push(() => collector.close());
  return { snapshots, endpoint: `http://127.0.0.1:${(collector.address() as AddressInfo).port}` };
}

/** Starts an application with Observe. */
async function start({ traceIdGenerator, rpc, isInstrumented = true, isStandalone = false, imports = [], ...parts }: Setup) {
  const { snapshots, endpoint } = await startCollector();
  const { ObserveModule, ObserveInstrument } = createObserveModule({ traceIdGenerator });
  const reports = new Arrivals<DeliveryReport>();
  const { namesrvAddr } = cluster.embedded;
  const options = { namesrvAddr, ensureTopics: 'create', observers: [{ ended: (report: DeliveryReport) => reports.add(report) }] } as const;
  @Module({
    imports: [
      ObserveModule.forRoot({ endpoint, appKey: 'test', appSecret: 'test', serviceId: 'shop', flushInterval: 1000, rpc }),
      ...(isStandalone ? [] : [RocketMQModule.forRoot(options)]),
      ...imports,
    ],
    ...parts,
  })
  class App {}
  const warnings: string[] = [];
  const complaints: string[] = [];
  const note = (text: unknown, ...more: unknown[]) =>
    (/Observe|Trace|Server$/.test(String(more.at(-1))) ? complaints : warnings).push(String(text));
  const logger = { log: () => undefined, error: note, warn: note };
  const app = await NestFactory.create(App, { logger, abortOnError: false, instrument: isInstrumented ? ObserveInstrument : undefined });
  cleanups.push(() => app.close());
  if (parts.controllers !== undefined)
    app.connectMicroservice({ strategy: isStandalone ? RocketMQServer.standalone(options) : app.get(RocketMQServer) });
  await app.startAllMicroservices();
  await app.listen(0, '127.0.0.1');
  // Observe has warned about the optional packages that it could not load under Jest.
  complaints.length = 0;
  const endsOf = async (count: number) =>
    (await reports.atLeast(count)).map(({ end, error }) => (error === undefined ? end : `${end}: ${error.message}`)).toSorted();
  return { app, snapshots, warnings, complaints, endsOf };
}

/** Starts an application with Observe, and sends one message to each topic. */
async function observed(setup: Setup, sent: readonly string[]) {
  const started = await start(setup);
  // In two queues, a duplicate could meet its original in progress, and would be delivered once more.
  const optionsOf = (topic: string) => (topic.endsWith('duplicate') ? { shardingKey: 'one' } : {});
  for (const topic of sent) await started.app.get(RocketMQTemplate).send(topic, 1, optionsOf(topic));
  return { ...started, ends: await started.endsOf(sent.length) };
}

const tracesIn = async (snapshots: Arrivals<Snapshot>, count: number) =>
  (await snapshots.atLeast(count)).map(({ op, e }) => (e === undefined ? op : `${op}: ${e.message}`)).toSorted();

let cluster: Cluster;
const cleanups: (() => unknown)[] = [];

beforeAll(async () => void (cluster = await Cluster.start()));
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});
afterAll(() => cluster.stop());

it('reports each call of a listener to Observe once, with its error', async () => {
  const providers = [Plain, Kinds, Scoped, { provide: Made, useFactory: () => new Made() }, { provide: 'alias', useExisting: Plain }];
  const { ends, snapshots } = await observed({ providers, controllers: [Served] }, topics);
  expect(ends).toEqual(topics.map((topic) => `threw: ${topic} has failed`));
  const traces = (await snapshots.atLeast(topics.length)).map(({ op, e }) => `${op}: ${e?.message}`);
  expect(traces.toSorted()).toEqual(topics.map((topic) => `${topic}: ${topic} has failed`));
});

it('lets a listener use the provided pools and clients of drivers, although no adapter knows them', async () => {
  // A pool that has ended answers without a server, and a MongoClient connects only for an operation.
  const [pgPool, mysqlPool, mongo] = [new pg.Pool(), mysql.createPool({}), new MongoClient('mongodb://127.0.0.1')];
  await Promise.all([pgPool.end(), mysqlPool.end()]);
  @Injectable()
  class Worker {
    constructor(
      @Inject('pg') private readonly pgPool: pg.Pool,
      @Inject('mysql') private readonly mysqlPool: mysql.Pool,
      @Inject('mongo') private readonly mongo: MongoClient,
    ) {}
    @RocketMQListener(on('drivers'))
    async work() {
      await expect(this.pgPool.query('SELECT 1')).rejects.toThrow('Cannot use a pool after calling end');
      await expect(this.mysqlPool.execute('SELECT 1')).rejects.toThrow('Pool is closed');
      // The driver makes this comparison before each operation in a session.
      expect(this.mongo.db('shop').client === mongo).toBe(true);
    }
  }
  const drivers = Object.entries({ pg: pgPool, mysql: mysqlPool, mongo }).map(([provide, value]) => ({ provide, useFactory: () => value }));
  expect((await observed({ providers: [Worker, ...drivers] }, ['drivers'])).ends).toEqual(['returned']);
});

it('runs a listener on a provider, and warns once, if the generator of trace ids accepts only HTTP requests', async () => {
  @Injectable()
  class Worker {
    @RocketMQListener(on('untraced'))
    work() {}
  }
  const traceIdGenerator = (request: unknown) => String((request as IncomingMessage).headers['x-correlation-id']);
  const { ends, warnings } = await observed({ providers: [Worker], traceIdGenerator }, ['untraced', 'untraced']);
  expect(ends).toEqual(['returned', 'returned']);
  expect(warnings.filter((text) => text.includes('traceIdGenerator'))).toEqual([expect.stringContaining('is not traced')]);
});

it('calls the generator of trace ids once for each call, and reports the call under that id', async () => {
  const seen: string[] = [];
  @Injectable()
  class Worker {
    constructor(@Inject(TracerService) private readonly tracer: TracerService) {}
    @RocketMQListener(on('counted'))
    work() {
      seen.push(String(this.tracer.currentTraceId()));
    }
  }
  let count = 0;
  const traceIdGenerator = () => String((count += 1));
  const { snapshots, complaints } = await observed({ providers: [Worker], traceIdGenerator }, ['counted', 'counted']);
  expect((await snapshots.atLeast(2)).map(({ ti }) => ti).toSorted()).toEqual(['1', '2']);
  expect([seen, complaints]).toEqual([['1', '2'], []]);
});

it('reports a request and all local listeners of its event, under the id of the request', async () => {
  const [begun, answered] = [new Arrivals<string | undefined>(), signal()];
  const inGroup = (group: string) => RocketMQListener({ ...on('placed'), group });
  class Working {
    constructor(private readonly tracer: TracerService) {}
    protected async work(name: string) {
      begun.add(this.tracer.currentTraceId() ?? undefined);
      await answered.fired;
      return fail(name);
    }
  }
  Inject(TracerService)(Working, undefined, 0);
  @Injectable()
  class Billing extends Working {
    @inGroup('billing')
    bill() {
      return this.work('billing');
    }
    @inGroup('mail')
    mail() {
      return this.work('mail');
    }
  }
  @Controller()
  class Shipping extends Working {
    @inGroup('shipping')
    ship() {
      return this.work('shipping');
    }
  }
  @Controller()
  class Orders {
    constructor(@Inject('bus') private readonly bus: RocketMQClient) {}
    @Post()
    async place() {
      await lastValueFrom(this.bus.emit('placed', 1));
      await begun.atLeast(3);
    }
  }
  const options = { namesrvAddr: cluster.embedded.namesrvAddr };
  const imports = [microservices.ClientsModule.register([{ name: 'bus', customClass: RocketMQClient, options }])];
  const { app, snapshots, complaints } = await start({ imports, providers: [Billing], controllers: [Shipping, Orders] });
  await (await fetch(await app.getUrl(), { method: 'POST', headers: { 'x-request-id': 'request-1', connection: 'close' } })).text();
  answered.fire();
  const errors = ['billing', 'mail', 'shipping'].map((name) => `placed: ${name} has failed`);
  expect(await tracesIn(snapshots, 4)).toEqual(['/', ...errors]);
  expect([...snapshots.items.map(({ ti }) => ti), ...begun.items]).toEqual(Array.from({ length: 7 }, () => 'request-1'));
  expect(complaints).toEqual([]);
});

it('keeps calls apart on a standalone server, although the generator gives them the id of their message', async () => {
  const begun = new Arrivals<string>();
  const work = async (context: RocketMQContext) => {
    begun.add(context.getMessage().messageId);
    await begun.atLeast(2);
    return fail(context.getGroup());
  };
  @Controller()
  class Alone {
    @RocketMQListener({ ...on('alone'), group: 'first' })
    first(@microservices.Ctx() context: RocketMQContext) {
      return work(context);
    }
    @RocketMQListener({ ...on('alone'), group: 'second' })
    second(@microservices.Ctx() context: RocketMQContext) {
      return work(context);
    }
  }
  const traceIdGenerator = (context: unknown) => (context as RocketMQContext).getMessage().messageId;
  const { snapshots, complaints } = await start({ controllers: [Alone], isStandalone: true, traceIdGenerator });
  await cluster.send('alone', ['1']);
  expect(await tracesIn(snapshots, 2)).toEqual(['alone: first has failed', 'alone: second has failed']);
  expect(snapshots.items.map(({ ti }) => ti)).toEqual(begun.items);
  expect(complaints).toEqual([]);
});

/** Listeners whose calls end before their method, or fail outside of it. Each one gets the same message twice. */
function unusualListeners(prefix: string) {
  const at = (topic: string) => on(`${prefix}-${topic}`);
  const once = () => Idempotent({ store: new MemoryIdempotencyStore(), key: () => 'same' });
  class Unusual {
    @UseGuards({ canActivate: () => Promise.reject(new ForbiddenException('denied')) })
    @RocketMQListener(at('denied'))
    denied() {}
    @RocketMQListener(at('invalid'))
    invalid(@microservices.Payload({ transform: () => fail('the pipe') }) _payload: unknown) {}
    @once()
    @OrderlyListener(at('duplicate'))
    duplicate() {}
    @once()
    @UseGuards({ canActivate: () => Promise.reject(new ForbiddenException('denied')) })
    @RocketMQListener({ ...at('batch'), batch: { size: 1 }, concurrency: 1 })
    batch() {}
    @RocketMQListener(at('stream'))
    stream() {
      return throwError(() => new Error('the stream has failed'));
    }
  }
  const errors = {
    batch: ': denied',
    denied: ': denied',
    duplicate: '',
    invalid: ': the pipe has failed',
    stream: ': the stream has failed',
  };
  const twice = [...Object.entries(errors), ...Object.entries(errors)];
  return { Unusual, sent: twice.map(([topic]) => `${prefix}-${topic}`), traces: twice.map((parts) => `${prefix}-${parts.join('')}`) };
}

async function observedUnusual(prefix: string, isInstrumented: boolean) {
  const [ofProvider, ofController] = [unusualListeners(`${prefix}-provider`), unusualListeners(`${prefix}-controller`)];
  Injectable()(ofProvider.Unusual);
  Controller()(ofController.Unusual);
  const setup = { providers: [ofProvider.Unusual], controllers: [ofController.Unusual], isInstrumented };
  const started = await observed(setup, [...ofProvider.sent, ...ofController.sent]);
  return { ...started, expected: [...ofProvider.traces, ...ofController.traces].toSorted() };
}

it('reports denials, invalid payloads, skipped duplicates and failed streams without a complaint', async () => {
  const { snapshots, complaints, expected } = await observedUnusual('unusual', true);
  expect(await tracesIn(snapshots, expected.length)).toEqual(expected);
  expect(complaints).toEqual([]);
});

it('does not complain about any call if the application lacks the option instrument', async () => {
  const { app, complaints } = await observedUnusual('bare', false);
  // Observe complains in a timer without a delay, so it has finished when the consumers have stopped and a later timer has fired.
  await app.close();
  await setTimeout(0);
  expect(complaints).toEqual([]);
});

it('reports each attempt of a message, and keeps the trace open for a method that outlasts its timeout', async () => {
  const retried = signal();
  @Injectable()
  class Slow {
    @RocketMQListener({ topic: 'slow', group: 'slow', consumeFrom: 'first', handlerTimeoutMs: 50, retry: { backoff: [1] } })
    async work(@microservices.Ctx() context: RocketMQContext) {
      if (context.getAttempt() === 1) await retried.fired;
    }
  }
  const { snapshots, complaints } = await observed({ providers: [Slow] }, ['slow']);
  expect(await tracesIn(snapshots, 1)).toEqual(['slow']);
  retried.fire();
  expect(await tracesIn(snapshots, 2)).toEqual(['slow', expect.stringMatching(/^slow: Slow.work .*50 ms/)]);
  expect(complaints).toEqual([]);
});

it('survives a getUserId that fails for a message, warns once, and reports the user of other messages', async () => {
  @Injectable()
  class Worker {
    @RocketMQListener(on('anonymous'))
    anonymous() {}
    @RocketMQListener(on('known'))
    known() {}
  }
  const getUserId = (_: unknown, context: unknown) =>
    (context as RocketMQContext).getTopic() === 'known'
      ? 'ada'
      : String((context as microservices.TcpContext).getSocketRef().socket.remoteAddress);
  const { snapshots, warnings } = await observed({ providers: [Worker], rpc: { getUserId } }, ['anonymous', 'anonymous', 'known']);
  expect((await snapshots.atLeast(1)).map(({ op, u }) => `${op}: ${u}`)).toEqual(['known: ada']);
  expect(warnings.filter((text) => text.includes('getSocketRef'))).toEqual([expect.stringContaining('is not traced')]);
});

it('lets a listener use a provider that fails behind a proxy, with the option of the troubleshooting page', async () => {
  // A proxy is not a key of this map, just as it has no private fields.
  const limits = new WeakMap<object, number>();
  class Limiter {
    admit() {
      if (!limits.has(this)) throw new Error('this is a proxy');
    }
  }
  const limiter = new Limiter();
  limits.set(limiter, 1);
  const mailer = (topic: string) => {
    @Injectable()
    class Mailer {
      constructor(@Inject(Limiter) private readonly limiter: Limiter) {}
      @RocketMQListener(on(topic))
      mail() {
        this.limiter.admit();
      }
    }
    return [Mailer, { provide: Limiter, useFactory: () => limiter }];
  };
  expect((await observed({ providers: mailer('traced') }, ['traced'])).ends).toEqual(['threw: this is a proxy']);
  const { ends, complaints } = await observed({ providers: mailer('ignored'), rpc }, ['ignored']);
  expect([ends, complaints]).toEqual([['returned'], []]);
});
