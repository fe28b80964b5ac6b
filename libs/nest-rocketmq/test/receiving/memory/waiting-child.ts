// An application whose calls all wait. It reports each literal of which at least one object for each call survives a garbage collection.
// Arguments: the name servers, and a `Scenario` as JSON. It needs --expose-gc, and libraries that pass their literals to `noteLiteral`.
import 'reflect-metadata';
import { Module, UseInterceptors, type NestInterceptor } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Payload } from '@nestjs/microservices';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  Idempotent,
  MemoryIdempotencyStore,
  OrderlyListener,
  RocketMQListener,
  RocketMQModule,
  type RocketMQListenerOptions,
} from '../../../src/index.js';

export interface Scenario {
  readonly options: RocketMQListenerOptions & { readonly concurrency: number };
  readonly isOrderly?: boolean;
  readonly isIntercepted?: boolean;
  readonly isIdempotent?: boolean;
}

const [namesrvAddr = '', scenario = ''] = process.argv.slice(2);
const { options, isOrderly, isIntercepted, isIdempotent } = JSON.parse(scenario) as Scenario;
const created = new Map<string, WeakRef<object>[]>();

function noteLiteral(place: string, literal: object): object {
  if (!created.has(place)) created.set(place, []);
  created.get(place)?.push(new WeakRef(literal));
  return literal;
}

Object.assign(globalThis, { noteLiteral });

async function report(): Promise<void> {
  // A WeakRef keeps its target until the end of the turn.
  await nextTurn();
  (globalThis.gc as () => void)();
  const survivors = (place: string) => created.get(place)?.filter((literal) => literal.deref() !== undefined).length ?? 0;
  const places = [...created.keys()].filter((place) => survivors(place) >= options.concurrency);
  process.send?.(places);
}

const passing: NestInterceptor = { intercept: (_, next) => next.handle() };
const none: MethodDecorator = () => undefined;

class Listener {
  private readonly waiting: object[] = [];

  @(isOrderly === true ? OrderlyListener(options) : RocketMQListener(options))
  @(isIdempotent === true ? Idempotent({ store: new MemoryIdempotencyStore() }) : none)
  @(isIntercepted === true ? UseInterceptors(passing, { ...passing }) : none)
  take(@Payload() _payload: unknown): Promise<unknown> {
    return new Promise((resolve) => {
      if (this.waiting.push(noteLiteral('the listener', { resolve })) === options.concurrency) void report();
    });
  }
}

@Module({ imports: [RocketMQModule.forRoot({ namesrvAddr })], providers: [Listener] })
class App {}

void NestFactory.createApplicationContext(App, { logger: ['error'] });
