// Runs generated programs side by side in one application, and compares what the database and the broker have with what each attempt was told.
import {
  Catch,
  Injectable,
  UseFilters,
  UseInterceptors,
  type CallHandler,
  type ExecutionContext,
  type NestInterceptor,
} from '@nestjs/common';
import { eventually } from 'rocketmq-core/internal/testing';
import { catchError, EMPTY, from, NEVER, of, retry, takeUntil, tap, type Observable } from 'rxjs';
import { currentDelivery, Idempotent, RocketMQListener, type RocketMQContext } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import type { Library } from '../database/libraries.js';
import { execute, numbers, select, type Service } from '../database/service.js';
import type { World } from '../database/world.js';
import { Attempt } from './attempt.js';
import { ENTRIES, programsOf, type Entry, type Program } from './programs.js';

const TIMEOUT_MS = 60_000;
/** For `database.transaction`, whose time the test cannot move. An attempt that is merely slow times out too, and is repeated. */
const REAL_TIMEOUT_MS = 1000;

interface Case extends Program {
  readonly attempts: Attempt[];
  readonly stuck: ReturnType<typeof signal<Attempt>>;
  isDone: boolean;
}

@Catch()
class Swallow {
  catch(): Observable<never> {
    return EMPTY;
  }
}

const intercepting = (intercept: (next: CallHandler, at: number) => Observable<unknown>): MethodDecorator => {
  const interceptor: NestInterceptor = {
    intercept: (context: ExecutionContext, next) => intercept(next, context.getArgByIndex<number>(0)),
  };
  return UseInterceptors(interceptor);
};

export class Search {
  private cases: Case[] = [];
  /** The attempts that are neither stuck nor over. */
  private readonly running = new Set<Attempt>();
  private readonly deliveries = new WeakMap<RocketMQContext, Attempt[]>();
  private service!: Service;

  constructor(
    private readonly world: World,
    private readonly rival: Library,
    private readonly options: { readonly seed: number; readonly count: number; readonly joinTransactions: boolean },
  ) {}

  /** @returns the violations */
  async run(): Promise<string[]> {
    const programs = await programsOf(this.options.seed, this.options.count);
    this.cases = programs.map((program) => ({ ...program, attempts: [], stuck: signal(), isDone: false }));
    const { world, cases } = this;
    await this.reset();
    const ended = ({ context, fate }: { context: RocketMQContext; fate: string }) => {
      for (const attempt of this.deliveries.get(context) ?? []) this.release(attempt, fate === 'retry');
      if (fate !== 'retry') this.caseAt(Number(context.getMessage().body)).isDone = true;
    };
    const providers = ENTRIES.slice(0, -2).map((entry, at) => this.listener(entry, `entry${at}`));
    this.service = await world.start({ joinTransactions: this.options.joinTransactions, rocketmq: { observers: [{ ended }] }, providers });
    const calls = Promise.all(cases.map(({ entry }, at) => this.enter(entry, at)));
    await eventually(async () => {
      // Time moves when every running attempt is stuck, or when the failed ones wait for their next delivery.
      if (this.running.size === 0) await world.testing.advance(TIMEOUT_MS);
      return cases.every(({ isDone }) => isDone);
    });
    await calls;
    await Promise.all(cases.flatMap(({ attempts }) => attempts.map((attempt) => attempt.ended())));
    await this.service.outboxSent();
    return [...(await this.compare()), ...(await this.checkPool())];
  }

  private caseAt(at: number): Case {
    return this.cases[at] as Case;
  }

  private reset(): Promise<void> {
    const rows = numbers(2 * this.cases.length).map((id) => `(${id}, 0)`);
    // At SERIALIZABLE, MySQL locks the gap of a missing row. Each program gets its own gap, so that a stuck attempt blocks no other program.
    const fences = [...numbers(this.cases.length), 'fence'].map((id) => `('${id}')`);
    const statements = ['DELETE FROM writes', 'DELETE FROM locks', `INSERT INTO writes VALUES ('taken'), ${fences.join()}`];
    return execute(this.rival, ...statements, `INSERT INTO locks VALUES ${rows.join()}`);
  }

  private enhancers(entry: Entry): MethodDecorator[] {
    const stuck = (at: number) => {
      const { attempts, stuck: first } = this.caseAt(at);
      return attempts.length > 0 ? NEVER : from(first.fired).pipe(tap((attempt) => (attempt.doom ??= 'an interceptor gave up on it')));
    };
    const byEntry: Partial<Record<Entry, MethodDecorator>> = {
      filter: UseFilters(new Swallow()),
      catchError: intercepting((next) => next.handle().pipe(catchError(() => of('ignored')))),
      'timeout operator': intercepting((next, at) => next.handle().pipe(takeUntil(stuck(at)))),
      'retry operator': intercepting((next) => next.handle().pipe(retry(1))),
      'new context': intercepting((next) => this.world.library.inNewContext?.(() => next.handle()) ?? next.handle()),
    };
    return byEntry[entry] === undefined ? [] : [byEntry[entry]];
  }

  private listener(entry: Entry, tag: string) {
    const handle = (at: number) => {
      const context = currentDelivery() as RocketMQContext;
      const attempt = this.newAttempt(at);
      this.deliveries.set(context, [...(this.deliveries.get(context) ?? []), attempt]);
      return this.runAttempt(at, attempt);
    };
    @Injectable()
    class Listener {
      handle(at: number) {
        return handle(at);
      }
    }
    const { topic } = this.world;
    const options = {
      id: tag,
      topic,
      selector: { tag },
      group: `${topic}-${tag}`,
      consumeFrom: 'first',
      handlerTimeoutMs: TIMEOUT_MS,
    } as const;
    const decorators = [
      ...this.enhancers(entry),
      Idempotent({ key: String, scope: tag }),
      RocketMQListener({ ...options, retry: { backoff: [1000] } }),
    ];
    const descriptor = Object.getOwnPropertyDescriptor(Listener.prototype, 'handle');
    Object.defineProperty(Listener.prototype, 'handle', Reflect.decorate(decorators, Listener.prototype, 'handle', descriptor));
    return Listener;
  }

  private newAttempt(at: number): Attempt {
    const { world, rival, service, options } = this;
    const { attempts, entry, stuck } = this.caseAt(at);
    const parts = { service, library: world.library, rival, topic: world.nextTopic, joinTransactions: options.joinTransactions };
    const followsStall = attempts.some(({ hasStalled }) => hasStalled);
    const faults = { areOn: attempts.length === 0, canWait: entry !== 'sendInTransaction', row: at, followsStall };
    const attempt = new Attempt(parts, `${at}/${attempts.length}`, faults);
    attempts.push(attempt);
    void attempt.stuck.fired.then(() => stuck.fire(attempt));
    return attempt;
  }

  private async runAttempt(at: number, attempt: Attempt): Promise<void> {
    for (const earlier of this.caseAt(at).attempts) this.running.delete(earlier);
    this.running.add(attempt);
    void attempt.stuck.fired.then(() => this.running.delete(attempt));
    try {
      await attempt.run(this.caseAt(at).steps);
    } catch (error) {
      // An attempt that has returned is still committing. A time limit that expired now would fail its caller, although it has effects.
      this.running.delete(attempt);
      throw error;
    }
  }

  private release(attempt: Attempt | undefined, hasFailed: boolean): void {
    if (attempt === undefined) return;
    if (hasFailed) attempt.doom ??= 'its caller got an error';
    this.running.delete(attempt);
    attempt.released.fire();
  }

  private async enter(entry: Entry, at: number): Promise<void> {
    const { service, world } = this;
    const index = ENTRIES.indexOf(entry);
    if (index < ENTRIES.length - 2) return void (await service.template.send(`${world.topic}:entry${index}`, at));
    const own = this.caseAt(at);
    const work = () => this.runAttempt(at, this.newAttempt(at));
    for (let tries = 0; !own.isDone && tries < 10; tries += 1) {
      const message = { destination: world.nextTopic, payload: `${at}/${own.attempts.length}/half` };
      const timeoutMs = own.attempts.length === 0 ? REAL_TIMEOUT_MS : undefined;
      const call =
        entry === 'sendInTransaction'
          ? service.database.sendInTransaction(message, work)
          : service.database.transaction(work, { timeoutMs });
      own.isDone = await call.then(
        () => true,
        () => false,
      );
      this.release(own.attempts.at(-1), !own.isDone);
    }
    own.isDone = true;
  }

  private async compare(): Promise<string[]> {
    const { world, rival, cases } = this;
    const rows = (await select<{ id: string }>(rival, 'SELECT id FROM writes')).map(({ id }) => id);
    const sent = async () => (await world.testing.published<string>(world.nextTopic)).map(({ payload }) => payload);
    const commits = await world.count(`rocketmq_transactions WHERE state = 'commit' AND id NOT LIKE 'owner-%'`);
    // The end of a transactional message travels one way.
    await eventually(async () => new Set((await sent()).filter((id) => id.endsWith('half'))).size >= commits);
    const found = [...new Set([...rows, ...(await sent())])].sort();
    const violations = cases.flatMap((one, at) => {
      const violation = judge(
        one,
        found.filter((id) => id.startsWith(`${at}/`)),
      );
      return violation === undefined ? [] : [`program ${at} (${one.entry}): ${violation}. ${JSON.stringify(one.steps)}`];
    });
    const listeners = cases.filter(
      ({ entry }, at) => ENTRIES.indexOf(entry) < ENTRIES.length - 2 && found.some((id) => id.startsWith(`${at}/`)),
    );
    const keys = await world.count('rocketmq_idempotency');
    return keys === listeners.length
      ? violations
      : [...violations, `${keys} keys are stored for ${listeners.length} messages with effects`];
  }

  /** All ten connections can be used at once, and none of them is still in a transaction. */
  private async checkPool(): Promise<string[]> {
    const { world, rival } = this;
    await this.service.app.close();
    const sessions =
      rival.adapter.dialect === 'mysql' ? 'information_schema.innodb_trx' : `pg_stat_activity WHERE state LIKE 'idle in transaction%'`;
    const open = await select(rival, `SELECT 1 FROM ${sessions}`);
    const { poolSize = 10 } = world.library.adapter;
    let count = 0;
    const meet = () => {
      count += 1;
      return eventually(() => count === poolSize);
    };
    if (open.length > 0) return [`${open.length} transactions are still open`];
    await Promise.all(numbers(poolSize).map(() => world.library.adapter.transaction(meet)));
    return [];
  }
}

const SWALLOWING: readonly Entry[] = ['filter'];

function judge({ entry, attempts }: Case, found: readonly string[]): string | undefined {
  const committed = attempts.filter(({ name }) => found.some((id) => id.startsWith(`${name}/`)));
  const [attempt] = committed;
  if (attempt === undefined) return SWALLOWING.includes(entry) && attempts.length === 1 ? undefined : 'no attempt has committed';
  if (committed.length > 1) return `several attempts have effects: ${found.join()}`;
  if (attempt.doom !== undefined) return `an attempt has effects although ${attempt.doom}: ${found.join()}`;
  const expected = [...attempt.effects, ...(entry === 'sendInTransaction' ? [`${attempt.name}/half`] : [])].sort();
  return expected.join() === found.join() ? undefined : `the code saw ${expected.join()} succeed, but the effects are ${found.join()}`;
}
