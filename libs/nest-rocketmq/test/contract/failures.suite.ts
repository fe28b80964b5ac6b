// Crosses the ways in which a call can fail with the kinds of messages, and states what the database and the caller see.
import 'reflect-metadata';
import {
  Controller,
  Injectable,
  Module,
  UseFilters,
  UseInterceptors,
  type CallHandler,
  type ExecutionContext,
  type INestApplication,
  type ModuleMetadata,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  Idempotent,
  RocketMQClient,
  RocketMQConnection,
  RocketMQListener,
  RocketMQServer,
  RocketMQTemplate,
  type RocketMQConnectionOptions,
} from 'nest-rocketmq';
import { catchError, concat, concatWith, defer, filter, firstValueFrom, of, ReplaySubject, takeUntil } from 'rxjs';

export interface FailureDatabase {
  imports(options: RocketMQConnectionOptions): NonNullable<ModuleMetadata['imports']>;
  write(app: INestApplication, id: string): Promise<unknown>;
  has(id: string): Promise<boolean>;
}

type Kind = 'event' | 'request' | 'stream';
/** The fate of an event, or what a caller receives, and whether the work of the call is stored. */
type Cell = `${string}; ${'kept' | 'undone'}`;
type Row = readonly [event: Cell, request: Cell, stream: Cell];

interface Way {
  /** The result of the method after its work. A stream emits 1 before it. */
  readonly end: (hang: () => Promise<void>) => unknown;
  readonly enhancer?: MethodDecorator;
  readonly handlerTimeoutMs?: number;
  readonly inTransaction: Row;
  readonly withoutTransaction: Row;
}

const fail = (): never => {
  throw new Error('the work failed');
};
const FAILED = {
  inTransaction: ['retry; undone', 'error; undone', 'error; undone'],
  withoutTransaction: ['retry; kept', 'error; kept', '1, error; kept'],
} as const;
const REPLACED = {
  inTransaction: ['retry; undone', 'fallback; undone', 'fallback; undone'],
  withoutTransaction: ['retry; kept', 'fallback; kept', '1, fallback; kept'],
} as const;

/** Has the id of each call that has begun to hang. */
const hanging = new ReplaySubject<string>();
const givingUp = (host: ExecutionContext, next: CallHandler) =>
  next.handle().pipe(takeUntil(hanging.pipe(filter((id) => id === host.getArgByIndex(0)))), concatWith(of('fallback')));

const WAYS: Readonly<Record<string, Way>> = {
  throw: { end: fail, ...FAILED },
  return: { end: () => new Error('the work failed'), ...FAILED },
  interceptor: {
    end: fail,
    enhancer: UseInterceptors({ intercept: (_: unknown, next: CallHandler) => next.handle().pipe(catchError(() => of('fallback'))) }),
    ...REPLACED,
  },
  'logging-filter': { end: fail, enhancer: UseFilters({ catch: () => undefined }), ...FAILED },
  'handling-filter': {
    end: fail,
    enhancer: UseFilters({ catch: () => of('fallback') }),
    inTransaction: ['consumed; undone', 'fallback; undone', 'fallback; undone'],
    withoutTransaction: ['consumed; kept', 'fallback; kept', '1, fallback; kept'],
  },
  timeout: { end: (hang) => hang(), handlerTimeoutMs: 1500, ...FAILED },
  'timeout-with-fallback': { end: (hang) => hang(), enhancer: UseInterceptors({ intercept: givingUp }), ...REPLACED },
  'unencodable-reply': {
    end: () => ({ id: 1n }),
    inTransaction: ['consumed; kept', 'error; undone', 'error; undone'],
    withoutTransaction: ['consumed; kept', 'work done; kept', '1, work done; kept'],
  },
  NaN: {
    end: () => NaN,
    inTransaction: ['consumed; kept', 'null; kept', '1, null; kept'],
    withoutTransaction: ['consumed; kept', 'null; kept', '1, null; kept'],
  },
};

const KINDS: readonly Kind[] = ['event', 'request', 'stream'];

function errorText({ name, message }: Error): string {
  if (name === 'AlreadyHandledError') return 'work done';
  return message === 'Internal server error' ? 'error' : message;
}

export function failuresSuite(database: FailureDatabase): void {
  describe.each(['provider', 'controller'])('a failed call on a %s', (place) => {
    it.each([true, false])(
      'is what the database and the caller see, with transaction: %s',
      async (transaction) => {
        const [fates, released] = [new ReplaySubject<readonly [string, string]>(), new ReplaySubject<void>()];
        const topicOf = (way: string) => `${place}-${transaction}-${way}`;
        const listeners = Object.entries(WAYS).map(([name, { end, enhancer = UseInterceptors(), handlerTimeoutMs }]) => {
          const options = { topic: topicOf(name), group: topicOf(name), retry: { backoff: [3_600_000] } };
          class Listener {
            @enhancer
            @Idempotent({ transaction })
            @RocketMQListener({ ...options, ...(handlerTimeoutMs && { handlerTimeoutMs }) })
            async take(id: string) {
              await database.write(app, id);
              const result = () => end(() => (hanging.next(id), firstValueFrom(released)));
              const last = defer(() => Promise.resolve().then(result));
              // A value that cannot be sent ends a stream that is still open, so this one has completed by then.
              if (id.endsWith('stream')) return name === 'unencodable-reply' ? of(1, result()) : concat(of(1), last);
              return result();
            }
          }
          (place === 'provider' ? Injectable() : Controller())(Object.defineProperty(Listener, 'name', { value: name }));
          return Listener;
        });
        @Module({
          imports: database.imports({
            ensureTopics: 'create',
            observers: [{ ended: ({ context, fate }) => fates.next([JSON.parse(String(context.getMessage().body)) as string, fate]) }],
          }),
          [`${place}s`]: listeners,
        })
        class App {}
        const app: INestApplication = await NestFactory.create(App, { logger: false, abortOnError: false });
        app.connectMicroservice({ strategy: app.get(RocketMQServer) });
        await app.startAllMicroservices();
        await app.init();
        const [template, client] = [app.get(RocketMQTemplate), new RocketMQClient({ connection: app.get(RocketMQConnection) })];

        async function seenBy(kind: Kind, topic: string, id: string): Promise<string> {
          const seen: string[] = [];
          const [see, seeError] = [(value: unknown) => void seen.push(String(value)), (error: Error) => seen.push(errorText(error))];
          if (kind === 'event') await template.send(topic, id);
          else if (kind === 'request') await template.sendAndReceive(topic, id, { timeoutMs: 30_000 }).then(see, seeError);
          else await client.send(topic, id).forEach(see).catch(seeError);
          const [, fate] = await firstValueFrom(fates.pipe(filter(([ended]) => ended === id)));
          return kind === 'event' ? fate : seen.join(', ');
        }

        try {
          const cells = Object.keys(WAYS).flatMap((way) => KINDS.map((kind) => ({ way, kind, id: `${topicOf(way)} ${kind}` })));
          const seen: string[] = [];
          // One way at a time, so that no call with a time limit waits for a transaction.
          for (const way of Object.keys(WAYS))
            seen.push(...(await Promise.all(KINDS.map((kind) => seenBy(kind, topicOf(way), `${topicOf(way)} ${kind}`)))));
          released.next();
          const actual: Record<string, string[]> = {};
          for (const [at, { way, id }] of cells.entries())
            (actual[way] ??= []).push(`${seen[at]}; ${(await database.has(id)) ? 'kept' : 'undone'}`);
          const rows = Object.entries(WAYS).map(([name, way]) => [name, transaction ? way.inTransaction : way.withoutTransaction]);
          expect(actual).toEqual(Object.fromEntries(rows));
        } finally {
          released.next();
          await app.close();
        }
      },
      60_000,
    );
  });
}
