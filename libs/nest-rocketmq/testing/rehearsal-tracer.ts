import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { RocketMQContext } from '../src/index.js';
import { MongoBackend, OUTBOX_PLACEHOLDER, override, type FaultInjector } from '../src/instrumentation.js';
import type { Action, Call } from './rehearsal-call.js';
import { LateWork } from './rehearsal-late-work.js';
import { traceClient } from './traced-clients.js';
import { traceMongo } from './traced-mongodb.js';
import type { ClientTracer, TracedClient, TracedStatement } from './traced-statement.js';

/** `delivery` is the module's code around a listener's `method`, and `driver` is the code below a traced statement. */
type Place = { readonly layer: 'delivery' | 'method'; readonly call: Call } | { readonly layer: 'scenario' | 'driver' };

const START: Action = { kind: 'start', text: '', tables: [] };
const HTTP_REQUEST = 'http.server.request.start';
const OWN_NAME = /\brocketmq_(idempotency|outbox|transactions)(_locks|_sent)?\b|@rocketmq_/;
const done = () => Promise.resolve();

/** Assigns each statement and each send of an application to the call that has made it. */
export class Tracer {
  readonly lateWork = new LateWork(() => (this.current?.layer === 'method' ? this.current.call : undefined));
  private scenario: Call | undefined;
  private readonly place = new AsyncLocalStorage<Place>();
  private readonly clients: TracedClient[] = [];
  private readonly restores: (() => void)[] = [];
  private readonly ownTables = new Set<string>();
  private hasEnded = false;

  /** Names a table of the module that does not have its default name. */
  addOwnTable(name: string): void {
    const table = name.slice(name.indexOf('.') + 1).toLowerCase();
    this.ownTables.add(table).add(`${table}_locks`).add(`${table}_sent`);
  }

  /** @param otherClient the name of a client that no adapter uses @returns whether its statements can be traced */
  addClient(pool: object, otherClient?: string): boolean {
    const tracer: ClientTracer = {
      isNested: () => this.isNested,
      statement: async (statement, send) =>
        this.isNested ? send() : this.statement(statement, otherClient, () => this.within({ layer: 'driver' }, send)),
      beginWait: () => this.current?.call.beginWait() ?? (() => undefined),
      replace: (target, name, wrap) => {
        const original = target[name];
        override(target, name, wrap(original));
        this.restores.push(() => override(target, name, original));
      },
    };
    const client = pool instanceof MongoBackend ? traceMongo(pool, tracer) : traceClient(pool, tracer);
    if (client !== undefined) this.clients.push(client);
    return client !== undefined;
  }

  async countLockWaits(): Promise<number> {
    const counts = await Promise.all(this.clients.flatMap(({ countLockWaits }) => countLockWaits?.().catch(() => 0) ?? []));
    return Math.max(0, ...counts);
  }

  /** The HTTP requests that arrive meanwhile belong to the scenario too, whereas the application's background jobs do not. */
  async inScenario(call: Call, act: () => unknown): Promise<void> {
    const enter = () => this.place.enterWith({ layer: 'scenario' });
    this.scenario = call;
    subscribe(HTTP_REQUEST, enter);
    try {
      await this.within({ layer: 'scenario' }, async () => await act());
    } finally {
      unsubscribe(HTTP_REQUEST, enter);
      this.scenario = undefined;
    }
  }

  inCall<T>(call: Call, work: () => T): T {
    return this.within({ layer: 'delivery', call }, work);
  }

  async aroundMethod(context: RocketMQContext, method: () => Promise<unknown>): Promise<unknown> {
    const { callState } = context;
    const call = this.current?.call;
    if (call === undefined) return method();
    if (callState.transaction !== undefined) call.transaction = callState.transaction.keepsWrites === true ? 'stand-in' : 'real';
    await call.perform(START, done);
    call.hasThrown = true;
    const value = await this.within({ layer: 'method', call }, method);
    call.hasThrown = callState.hasFailed;
    await call.perform({ kind: 'end', text: call.transaction === 'real' ? 'COMMIT' : '', tables: [] }, done);
    return value;
  }

  readonly aroundSend: FaultInjector['aroundSend'] = ({ kind, topic, route }, send) => {
    const call = this.current?.call ?? this.currentScenario;
    if (call === undefined || route === 'relay') return send();
    const isDirect = route === 'direct' && kind !== 'transaction' && kind !== 'request';
    const sent = call.perform({ kind: 'send', text: `${kind === 'request' ? kind : 'send'} to ${topic}`, tables: [], isDirect }, send);
    // The writes of a local transaction belong to the message, although they come after the start of its send.
    return kind === 'transaction' ? sent.finally(() => call.record({ kind: 'enqueue', text: '', tables: [] })) : sent;
  };

  readonly beginRequest: FaultInjector['beginRequest'] = () => this.current?.call.beginRequest();

  end(): void {
    this.hasEnded = true;
    for (const restore of this.restores.splice(0).reverse()) restore();
    this.place.disable();
  }

  /** A call may continue after the end of its run. It must not enable the storage again, which would slow down every later promise. */
  private within<T>(place: Place, work: () => T): T {
    return this.hasEnded ? work() : this.place.run(place, work);
  }

  private get isNested(): boolean {
    return this.hasEnded || this.place.getStore()?.layer === 'driver';
  }

  private get current() {
    const place = this.place.getStore();
    return !this.hasEnded && place !== undefined && 'call' in place ? place : undefined;
  }

  private get currentScenario(): Call | undefined {
    return this.place.getStore()?.layer === 'scenario' ? this.scenario : undefined;
  }

  private statement<T>(statement: TracedStatement, otherClient: string | undefined, send: () => PromiseLike<T>): PromiseLike<T> {
    const { current, currentScenario: scenario } = this;
    const kind = this.kindOf(statement);
    if (current === undefined) {
      // The relay commits too, but never in a session in which the application has written.
      const isStep = kind === 'commit' ? scenario?.steps.some(({ session }) => session === statement.session) : kind !== 'read';
      return scenario && kind && isStep ? scenario.perform({ ...statement, kind, otherClient }, send) : send();
    }
    const { layer, call } = current;
    // Inside the transaction of an idempotent listener, the application's own COMMIT makes nothing visible.
    const isStep = layer === 'method' && (kind !== 'commit' || (call.transaction !== 'real' && call.has('write')));
    return kind && isStep ? call.perform({ ...statement, kind, otherClient }, send) : call.follow(send);
  }

  private kindOf({ kind, text, tables }: TracedStatement): Action['kind'] | undefined {
    if (text.startsWith(OUTBOX_PLACEHOLDER)) return 'enqueue';
    if (kind === 'other') return undefined;
    if (!OWN_NAME.test(text) && !tables.some((table) => this.ownTables.has(table))) return kind;
    return /\bINSERT\b/i.test(text) && !tables.some((table) => /_(locks|sent)$/.test(table)) ? 'enqueue' : undefined;
  }
}
