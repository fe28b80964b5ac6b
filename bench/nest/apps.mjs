// The two applications on our transport and on those of Nest 12. run.mjs forks it, with the settings as JSON.
import 'reflect-metadata';
import { Controller, Injectable, Module, UseInterceptors } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientsModule, Ctx, EventPattern, NatsRecordBuilder, Payload, RmqRecord } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';
import { consumer, decorate, headersOf, producer, serve } from './load.mjs';
import { clientOptions, PREFETCH, serverOptions, TOPIC } from './transports.mjs';

const { name, role, address, listener, library, buildOptions } = JSON.parse(process.argv[2]);
const quiet = { logger: ['error', 'warn'], abortOnError: false };

async function officialConsumer() {
  const load = consumer();
  const isRabbit = name === 'rabbitmq';
  class Listens {
    async take(payload, context) {
      await load.handle(payload);
      if (isRabbit) context.getChannelRef().ack(context.getMessage());
    }
  }
  Controller()(Listens);
  decorate(Listens, 'take', EventPattern(TOPIC));
  Payload()(Listens.prototype, 'take', 0);
  Ctx()(Listens.prototype, 'take', 1);
  class App {}
  Module({ controllers: [Listens] })(App);
  const app = await NestFactory.createMicroservice(App, { ...quiet, ...serverOptions(name, address) });
  await app.listen();
  return { app, load };
}

/** Returns the function that joins a payload and its labels for the transport. */
async function recordMaker() {
  if (name === 'kafka') return (value, { keys, tag, properties }) => ({ key: keys, value, headers: { tag, ...properties } });
  if (name === 'rabbitmq') return (payload, labels) => new RmqRecord(payload, { headers: headersOf(labels) });
  const nats = await import('@nats-io/transport-node');
  return (payload, labels) => {
    const headers = nats.headers();
    for (const [header, value] of Object.entries(headersOf(labels))) headers.set(header, value);
    return new NatsRecordBuilder(payload).setHeaders(headers).build();
  };
}

async function officialProducer() {
  const recordOf = await recordMaker();
  class App {}
  Module({ imports: [ClientsModule.register([{ name: 'CLIENT', ...clientOptions(name, address) }])] })(App);
  const app = await NestFactory.createApplicationContext(App, quiet);
  const client = app.get('CLIENT');
  await client.connect();
  return { app, send: (payload, labels) => lastValueFrom(client.emit(TOPIC, recordOf(payload, labels)), { defaultValue: undefined }) };
}

async function ourConsumer() {
  const { RocketMQListener, RocketMQModule } = await import(library);
  const load = consumer();
  class Listens {
    take(payload) {
      return load.handle(payload);
    }
  }
  Injectable()(Listens);
  if (name === 'interceptor') UseInterceptors({ intercept: (_, next) => next.handle() })(Listens);
  // `consumeMessageBatchMaxSize` stays 1: each message has its own call.
  decorate(Listens, 'take', RocketMQListener({ topic: TOPIC, group: 'bench', consumeFrom: 'first', concurrency: PREFETCH, ...listener }));
  class App {}
  Module({ imports: [RocketMQModule.forRoot({ ...buildOptions, namesrvAddr: address })], providers: [Listens] })(App);
  return { app: await NestFactory.createApplicationContext(App, quiet), load };
}

async function ourProducer() {
  const { RocketMQModule, RocketMQTemplate } = await import(library);
  class App {}
  Module({
    imports: [RocketMQModule.forRoot({ ...buildOptions, namesrvAddr: address, producer: name === 'autoBatch' ? { autoBatch: true } : {} })],
  })(App);
  const app = await NestFactory.createApplicationContext(App, quiet);
  const template = app.get(RocketMQTemplate);
  return { app, send: (payload, labels) => template.send(TOPIC, payload, labels) };
}

const bullmq = () => Promise.all([import('@nestjs/bullmq'), import('bullmq')]);
const redis = () => {
  const [host, port] = address.split(':');
  return { connection: { host, port: Number(port) }, defaultJobOptions: { removeOnComplete: true } };
};

async function bullConsumer() {
  const [{ BullModule, Processor, WorkerHost }] = await bullmq();
  const load = consumer();
  class Listens extends WorkerHost {
    process(job) {
      return load.handle(job.data.payload);
    }
  }
  Processor(TOPIC, { concurrency: PREFETCH })(Listens);
  class App {}
  Module({ imports: [BullModule.forRoot(redis()), BullModule.registerQueue({ name: TOPIC })], providers: [Listens] })(App);
  return { app: await NestFactory.createApplicationContext(App, quiet), load };
}

async function bullProducer() {
  const [{ BullModule, getQueueToken }] = await bullmq();
  class App {}
  Module({ imports: [BullModule.forRoot(redis()), BullModule.registerQueue({ name: TOPIC })] })(App);
  const app = await NestFactory.createApplicationContext(App, quiet);
  const queue = app.get(getQueueToken(TOPIC));
  await queue.waitUntilReady();
  // A job has no headers.
  return { app, send: (payload, labels) => queue.add('message', { payload, headers: headersOf(labels) }) };
}

const roles = {
  rocketmq: { consumer: ourConsumer, producer: ourProducer },
  bullmq: { consumer: bullConsumer, producer: bullProducer },
};
const applications = roles[library === undefined ? name : 'rocketmq'] ?? { consumer: officialConsumer, producer: officialProducer };
const { app, load, send } = await applications[role]();
serve(app, load ?? producer(send));
