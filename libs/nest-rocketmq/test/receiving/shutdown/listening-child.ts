// An application that a signal ends. Arguments: its form, name servers, topic (also the group), how handlers end, drainTimeoutMs. It prints what
// happens to each message, the drain, and the end of the handler's class.
import 'reflect-metadata';
import { Controller, Injectable, Module, type OnModuleDestroy } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Payload, type MicroserviceOptions } from '@nestjs/microservices';
import { once } from 'node:events';
import type { Observable } from 'rxjs';
import {
  MessageSignal,
  RocketMQConnection,
  RocketMQHandlersModule,
  RocketMQListener,
  RocketMQModule,
  RocketMQServer,
} from '../../../src/index.js';

const [form, namesrvAddr = '', topic = '', handlers, drainTimeoutMs] = process.argv.slice(2);
const say = (line: string) => process.stdout.write(`${line}\n`);
// No request may time out because the process of the test, which has the broker, is slow.
const options = { namesrvAddr, drainTimeoutMs: Number(drainTimeoutMs), client: { mqClientApiTimeoutMs: 600_000 } };
const quiet = { logger: ['error' as const, 'warn' as const] };

class Listens implements OnModuleDestroy {
  onModuleDestroy() {
    say('destroyed');
  }
  @RocketMQListener({ topic, group: topic, concurrency: 1, consumeFrom: 'first' })
  async take(@Payload() payload: number, @MessageSignal() signal: AbortSignal) {
    signal.addEventListener('abort', () => say(`aborted ${payload}`));
    say(`handling ${payload}`);
    if (handlers === 'endless') await new Promise(() => undefined);
    if (handlers === 'told') await once(process.stdin, 'data');
    say(`handled ${payload}`);
  }
}

@Controller()
class ListensOnController extends Listens {}
@Injectable()
class ListensOnProvider extends Listens {}

function watch(states: Observable<string>) {
  states.subscribe((state) => {
    if (state === 'draining') say('draining');
  });
}

const starts: Record<string, () => Promise<void>> = {
  context: async () => {
    @Module({ imports: [RocketMQModule.forRoot(options)], providers: [ListensOnProvider] })
    class App {}
    const app = await NestFactory.createApplicationContext(App, quiet);
    watch(app.get(RocketMQConnection).status.changes);
    app.enableShutdownHooks();
  },
  hybrid: async () => {
    @Module({ imports: [RocketMQModule.forRoot(options)], controllers: [ListensOnController] })
    class App {}
    const app = await NestFactory.create(App, quiet);
    watch(app.get(RocketMQConnection).status.changes);
    app.enableShutdownHooks();
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    await app.listen(0, '127.0.0.1');
  },
  microservice: async () => {
    const strategy = RocketMQServer.standalone(options);
    @Module({ imports: [RocketMQHandlersModule.forRoot({ strategy })], controllers: [ListensOnController] })
    class App {}
    watch(strategy.status);
    const app = await NestFactory.createMicroservice<MicroserviceOptions>(App, { ...quiet, strategy });
    app.enableShutdownHooks();
    await app.listen();
  },
};

void starts[form ?? '']?.();
