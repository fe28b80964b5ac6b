/** @jest-environment <rootDir>/scripts/jest/environment.mjs */
// Runs the real @nestjs/observe, which `nest new` sets up. It reports to a collector that this test starts.
import 'reflect-metadata';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { Controller, Injectable, Module, Scope, UseGuards } from '@nestjs/common';
import { ModulesContainer, NestFactory } from '@nestjs/core';
import * as microservices from '@nestjs/microservices';
import { createObserveModule } from '@nestjs/observe';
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

it('reports each call of a listener to Observe once, with its error', async () => {
  const snapshots = new Arrivals<Snapshot>();
  const collector = createServer((request, response) => {
    void buffer(request).then((body) => {
      const report = JSON.parse(gunzipSync(body).toString()) as { snapshots?: Snapshot[] };
      for (const snapshot of report.snapshots ?? []) snapshots.add(snapshot);
      response.end('{}');
    });
  });
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`;
  const cluster = await Cluster.start();
  const { ObserveModule, ObserveInstrument: instrument } = createObserveModule();
  const reports = new Arrivals<DeliveryReport>();
  const { namesrvAddr } = cluster.embedded;
  @Module({
    imports: [
      ObserveModule.forRoot({ endpoint, appKey: 'test', appSecret: 'test', serviceId: 'shop', flushInterval: 1000 }),
      RocketMQModule.forRoot({ namesrvAddr, ensureTopics: 'create', observers: [{ ended: (report) => reports.add(report) }] }),
    ],
    providers: [Plain, Kinds, Scoped, { provide: Made, useFactory: () => new Made() }, { provide: 'alias', useExisting: Plain }],
    controllers: [Served],
  })
  class App {}
  const app = await NestFactory.create(App, { logger: false, abortOnError: false, instrument });
  try {
    // Observe loads this package with `require`, which Jest does not allow for an ES module before Node 24.9.
    const providers = [...app.get(ModulesContainer).values()].flatMap((module) => [...module.providers.values()]);
    const agent = providers.find(({ name }) => name === 'RpcObserveAgentService')?.instance as object;
    Object.assign(agent, { loadMicroservices: () => ({ ...microservices }) });
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    await app.init();
    for (const topic of topics) await app.get(RocketMQTemplate).send(topic, 1);
    const ends = (await reports.atLeast(topics.length)).map(({ end, error }) => `${end}: ${error?.message}`);
    expect(ends.toSorted()).toEqual(topics.map((topic) => `threw: ${topic} has failed`));
    const traces = (await snapshots.atLeast(topics.length)).map(({ op, e }) => `${op}: ${e?.message}`);
    expect(traces.toSorted()).toEqual(topics.map((topic) => `${topic}: ${topic} has failed`));
  } finally {
    await app.close();
    await cluster.stop();
    collector.close();
  }
});
