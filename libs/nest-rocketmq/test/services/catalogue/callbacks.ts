// Sends in and around the callback of a transaction.
import { EventEmitter } from 'node:events';
import { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import { CommandBus, EventBus } from '@nestjs/cqrs';
import { concatMap, defer, lastValueFrom, of, retry, Subject } from 'rxjs';
import type { EntitySubscriberInterface } from 'typeorm';
import { RocketMQListenerRegistry } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import { Write } from '../database/libraries.js';
import { decline, failing, KEY, WITHDRAWN, type Case, type Stage } from './catalogue.js';
import { read, Task, write, type Sql } from './sql-stage.js';

type Work = () => Promise<unknown>;

/** Starts the work without giving its promise to the starter, and waits for it all the same. */
function detachedBy(start: (work: Work) => unknown, work: Work): Promise<unknown> {
  return new Promise((resolve, reject) => void start(() => work().then(resolve, reject)));
}

/** Runs one task at a time, as a limiter does. The task that ends starts the next one. */
function limiter(): (work: Work) => Promise<unknown> {
  const tasks = new Subject<Work>();
  tasks.pipe(concatMap((task) => task())).subscribe();
  return (work) => detachedBy((task) => tasks.next(task), work);
}

function failingOnce(work: Work): Work {
  const attempts = [decline, work];
  return () => (attempts.shift() as Work)();
}

/** What a compiler makes of `await` for old targets. */
async function drive(steps: Generator<Promise<unknown>>): Promise<unknown> {
  const step = steps.next();
  return step.done === true ? undefined : step.value.then(() => drive(steps));
}

/** The ways in which the code of a callback reaches a service. The service is the transaction's own, so each send is withdrawn. */
const PATHS: Readonly<Record<string, (service: Work, stage: Stage) => Promise<unknown>>> = {
  'an awaited call': (service) => service(),
  'a call after a pause': (service) => setImmediate().then(service),
  'Promise.all': (service) => Promise.all([service(), setImmediate()]),
  'Promise.allSettled': (service) => Promise.allSettled([service()]),
  'Promise.race': (service) => Promise.race([service(), signal().fired]),
  'a promise with a second listener': (service) => {
    const done = service();
    done.catch(() => undefined);
    return done;
  },
  'a limiter of its own': (service) => {
    const limit = limiter();
    return Promise.all([limit(setImmediate), limit(service)]);
  },
  'an EventEmitter': (service) => detachedBy((work) => new EventEmitter().on('placed', () => void work()).emit('placed'), service),
  'an emitter that awaits its listeners': (service) => Promise.all([service].map((listener) => listener())),
  "Nest's CommandBus": (service, { app }) => app.get(CommandBus).execute(new Task(service)),
  "Nest's EventBus": (service, { app }) => detachedBy((work) => app.get(EventBus).publish(new Task(work)), service),
  concatMap: (service) => lastValueFrom(of(1).pipe(concatMap(service))),
  'a call that is not awaited': (service) => detachedBy((work) => work(), service),
  'a retry after a failure': (service) => lastValueFrom(defer(failingOnce(service)).pipe(retry({ count: 1, delay: () => setImmediate() }))),
  'a retry from setTimeout': (service) => detachedBy((work) => setTimeout(() => void work()), service),
  'a pipeline into a Writable': (service) =>
    pipeline(Readable.from([1]), new Writable({ objectMode: true, write: (_, __, done) => void service().then(() => done(), done) })),
  'code that is compiled to generators': (service) =>
    drive(
      (function* () {
        yield setImmediate();
        yield service();
      })(),
    ),
};

const pathCases = Object.entries(PATHS).flatMap(([name, path]) =>
  [false, true].map((awaitsFirst): Case<Sql> => [
    `a rollback after ${name}, whose service ${awaitsFirst ? 'awaits first' : 'sends at once'}`,
    WITHDRAWN,
    (stage) =>
      stage.rolledBack((manager) => path(() => (awaitsFirst ? read(manager).then(() => stage.send('a')) : stage.send('a')), stage)),
  ]),
);

const subscriberCases = [false, true].map((awaitsFirst): Case<Sql> => [
  `a rollback after a subscriber that ${awaitsFirst ? 'awaits first' : 'sends at once'}`,
  WITHDRAWN,
  async ({ source, rolledBack, send }) => {
    const afterInsert: EntitySubscriberInterface['afterInsert'] = ({ manager }) =>
      awaitsFirst ? read(manager).then(() => send('a')) : send('a');
    source.subscribers.push({ afterInsert });
    await rolledBack((manager) => manager.insert(Write, { id: 'subscribed' })).finally(() => source.subscribers.pop());
  },
]);

export const callbackCases: readonly Case<Sql>[] = [
  ...pathCases,
  ...subscriberCases,
  ['a commit', { delivered: ['a'] }, ({ source, send }) => source.transaction((manager) => write(manager).then(() => send('a')))],
  [
    'a commit after an unawaited send',
    { delivered: ['a'] },
    ({ source, send }) => source.transaction(() => Promise.resolve(void send('a'))),
  ],
  [
    'a commit of a send beside a write',
    { delivered: ['a'] },
    ({ source, send }) => source.transaction((manager) => Promise.all([write(manager), send('a')])),
  ],
  ['a rollback after an unawaited send', WITHDRAWN, ({ rolledBack, send }) => rolledBack(() => void send('a'))],
  [
    'a rollback after a send before the first statement',
    WITHDRAWN,
    ({ source, send }) => failing(source.transaction(() => send('a').then(decline))),
  ],
  ['a report of a failure inside the callback', WITHDRAWN, ({ rolledBack, send }) => rolledBack(() => send('a'))],
  [
    'a report of a failure in database.outside',
    { delivered: ['a'] },
    ({ rolledBack, database, send }) => rolledBack(() => database.outside(() => send('a'))),
  ],
  [
    'a rollback of a transaction that an interceptor has opened',
    WITHDRAWN,
    ({ rolledBack, send }) => {
      const handle = defer(() => setImmediate().then(() => send('a')));
      return lastValueFrom(defer(() => rolledBack(() => lastValueFrom(handle))));
    },
  ],
  [
    'a rollback to a savepoint',
    { delivered: ['kept'] },
    ({ source, send }) =>
      source.transaction(async (manager) => {
        await send('kept');
        await failing(manager.transaction(() => send('undone').then(decline)));
      }),
  ],
  [
    'a send of the outer transaction while the savepoint of other code fails',
    { delivered: ['a'] },
    ({ source, send }) =>
      source.transaction(async (manager) => {
        const opened = signal();
        const sent = opened.fired.then(() => send('a'));
        const optionalStep = async () => {
          opened.fire();
          await sent;
          await decline();
        };
        await failing(manager.transaction(optionalStep));
      }),
  ],
  [
    'a rollback around an independent transaction that only sends',
    { delivered: ['inner'] },
    ({ source, rolledBack, send }) => rolledBack(() => source.transaction(() => send('inner')).then(() => send('outer'))),
  ],
  [
    'a task that sends after the commit',
    { delivered: ['a'] },
    async ({ source, send }) => {
      const ended = signal();
      const [task] = await source.transaction(() => Promise.resolve([ended.fired.then(() => send('a'))]));
      ended.fire();
      await task;
    },
  ],
  [
    'a task that sends after the rollback',
    { held: ['a'] },
    async ({ rolledBack, send }) => {
      const ended = signal();
      const sent = signal<unknown>();
      await rolledBack(() => void ended.fired.then(() => sent.fire(send('a'))));
      ended.fire();
      await sent.fired;
    },
  ],
  [
    'a request inside a transaction',
    { delivered: ['price'] },
    async ({ app, world, source, template, send }) => {
      const { nextTopic: topic } = world;
      await app.get(RocketMQListenerRegistry).register({ id: topic, topic, group: topic, handler: () => 'price' });
      const reply = await source.transaction(() => template.sendAndReceive(topic, 1, { timeoutMs: 60_000 }));
      await send(String(reply));
    },
  ],
  [
    'a job under a lock, whose rows commit on other connections',
    { held: ['a'] },
    ({ source, rolledBack, send }) => rolledBack(() => write(source).then(() => send('a'))),
  ],
  [
    'a job under a lock in database.outside',
    { delivered: ['a'] },
    ({ source, database, rolledBack, send }) => rolledBack(() => database.outside(() => write(source).then(() => send('a')))),
  ],
  [
    'a commit of a transaction that logs its attempt elsewhere, sends, and then writes',
    { delivered: ['a'] },
    ({ source, send }) =>
      source.transaction(async (manager) => {
        await write(source);
        await send('a');
        await write(manager);
      }),
  ],
  [
    'two transactions that take a key and a row in opposite orders',
    { delivered: ['first', 'second'] },
    async ({ world, source, send }) => {
      await world.execute('DELETE FROM locks', 'INSERT INTO locks VALUES (1, 0)');
      const update = 'UPDATE locks SET count = count + 1';
      const sent = signal();
      const locked = signal();
      const second = source.transaction(async (manager) => {
        await send('second', KEY);
        sent.fire();
        await locked.fired;
        await manager.query(update);
      });
      await source.transaction(async (manager) => {
        await sent.fired;
        await manager.query(update);
        locked.fire();
        await send('first', KEY);
      });
      await second;
    },
  ],
];

/** Shares work with another request, which owns the message. `start` runs in the transaction that fails. */
type Sharing = (send: Work) => { start(): unknown; join(): Promise<unknown> };

function sharedTimer(flush: (send: Work) => Promise<unknown>): Sharing {
  return (send) => {
    const joined = signal();
    const flushed = signal<unknown>();
    const start = () => void setTimeout(() => flushed.fire(joined.fired.then(() => flush(send))));
    const join = () => {
      joined.fire();
      return flushed.fired;
    };
    return { start, join };
  };
}

/** The task of the first request waits for the second request, and then runs what that one has left. */
function drainedBy(isAwaited: boolean): Sharing {
  return (send) => {
    const left = signal<Work>();
    const drained = signal<unknown>();
    const start = () => {
      drained.fire(left.fired.then((work) => work()));
      return isAwaited ? drained.fired : undefined;
    };
    const join = () => {
      left.fire(send);
      return drained.fired;
    };
    return { start, join };
  };
}

const SHARINGS: Readonly<Record<string, Sharing>> = {
  'a timer that sends at once': sharedTimer((send) => send()),
  'a timer that awaits first': sharedTimer((send) => setImmediate().then(send)),
  'a delayed flush': drainedBy(false),
  'a queue or a buffer that the first request drains': drainedBy(true),
  'a queue of RxJS': (send) => {
    const limit = limiter();
    const joined = signal();
    const join = () => {
      const sent = limit(send);
      joined.fire();
      return sent;
    };
    return { start: () => limit(() => joined.fired), join };
  },
};

/** The first limit in the guide: shared work belongs to the transaction that has started it, unless it is started in `database.outside`. */
export const sharedWorkCases = Object.entries(SHARINGS).flatMap(([name, sharing]) =>
  [false, true].map((isOutside): Case<Sql> => [
    `${name}, which a failing request has started ${isOutside ? 'in database.outside' : 'in its transaction'}`,
    isOutside ? { delivered: ['a'] } : WITHDRAWN,
    async ({ database, rolledBack, send }) => {
      const shared = sharing(() => send('a'));
      const started = signal();
      const joined = signal();
      const start = async () => {
        const work = shared.start();
        started.fire();
        await work;
      };
      const first = rolledBack(() => (isOutside ? database.outside(start) : start()).then(() => joined.fired));
      await started.fired;
      await shared.join();
      joined.fire();
      await first;
    },
  ]),
);
