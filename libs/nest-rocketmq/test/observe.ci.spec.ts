/** @jest-environment <rootDir>/tools/jest/environment.mjs */
// Runs the real @nestjs/observe, which `nest new` sets up. It reports to a collector that this test starts.
import 'reflect-metadata';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { Controller, Inject, Injectable, Module, Scope, UseGuards, type ModuleMetadata } from '@nestjs/common';
import { ModulesContainer, NestFactory } from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { createObserveModule } from '@nestjs/observe';
import { MongoClient } from 'mongodb';
import mysql from 'mysql2/promise';
import pg from 'pg';
import {
  Idempotent,
  MemoryIdempotencyStore,
  MessageId,
  OrderlyListener,
  RocketMQListener,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  type DeliveryReport,
} from '../src/index.js';
import { Arrivals, Cluster } from './listening.js';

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

/** Observe abbreviates the operation and the error of a trace. */
interface Snapshot {
  readonly op: string;
  readonly e?: { readonly message: string };
}

const topics = ['batch', 'idempotent', 'made', 'orderly', 'piped', 'plain', 'scoped', 'served'];

type Parts = Pick<ModuleMetadata, 'providers' | 'controllers'>;

/** Starts an application with Observe, and sends one message to each topic. */
async function observed(parts: Parts, sent: readonly string[], options: Parameters<typeof createObserveModule>[0] = {}) {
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
  const endpoint = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`;
  const { ObserveModule, ObserveInstrument: instrument } = createObserveModule(options);
  const reports = new Arrivals<DeliveryReport>();
  const { namesrvAddr } = cluster.embedded;
  @Module({
    imports: [
      ObserveModule.forRoot({ endpoint, appKey: 'test', appSecret: 'test', serviceId: 'shop', flushInterval: 1000 }),
      RocketMQModule.forRoot({ namesrvAddr, ensureTopics: 'create', observers: [{ ended: (report) => reports.add(report) }] }),
    ],
    ...parts,
  })
  class App {}
  const warnings: string[] = [];
  const logger = { log: () => undefined, error: () => undefined, warn: (text: unknown) => warnings.push(String(text)) };
  const app = await NestFactory.create(App, { logger, abortOnError: false, instrument });
  cleanups.push(() => app.close());
  // Observe loads this package with `require`, which Jest does not allow for an ES module before Node 24.9.
  const providers = [...app.get(ModulesContainer).values()].flatMap((module) => [...module.providers.values()]);
  const agent = providers.find(({ name }) => name === 'RpcObserveAgentService')?.instance as object;
  Object.assign(agent, { loadMicroservices: () => ({ ...microservices }) });
  if (parts.controllers !== undefined) app.connectMicroservice({ strategy: app.get(RocketMQServer) });
  await app.startAllMicroservices();
  await app.init();
  for (const topic of sent) await app.get(RocketMQTemplate).send(topic, 1);
  const ends = (await reports.atLeast(sent.length)).map(({ end, error }) => (error === undefined ? end : `${end}: ${error.message}`));
  return { ends: ends.toSorted(), snapshots, warnings };
}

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
  const { ends, warnings } = await observed({ providers: [Worker] }, ['untraced', 'untraced'], { traceIdGenerator });
  expect(ends).toEqual(['returned', 'returned']);
  expect(warnings.filter((text) => text.includes('traceIdGenerator'))).toEqual([expect.stringContaining('is not traced')]);
});
