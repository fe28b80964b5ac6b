import { InvalidInput } from 'rocketmq-core/client';
import type { NoInfer } from 'rocketmq-core/internal/base';
import { eager } from '../../common/eager.js';
import { StoreConfigurationError } from '../../common/errors.js';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import type { StoreMessages } from '../../connection/send-route.js';
import { scopeOfSend } from '../../connection/send-scope.js';
import type { Schedule } from '../../listener/listener-options.js';
import { messageIdOf, newOutboxId } from '../../listener/message-ids.js';
import type { Destination } from '../../sending/destination.js';
import type { MessageOptions } from '../../sending/message-options.js';
import { draftOf, encodedDraft } from '../../sending/outgoing.js';
import type { PayloadOrRecord } from '../../sending/rocketmq.template.js';
import { reportedIfUnawaited } from '../../sending/unawaited.js';
import type { Codec } from '../../topics/codec.js';
import type { TopicType } from '../../topics/topic-type.js';
import type { TimerAccess } from '../outbox/joined-sends.js';
import type { OutboxMessage } from '../outbox/outbox-store.js';
import { asTimerCall } from '../unit-of-work/transaction-watch.js';
import { dueMessageOf, withTickKey } from './firing.js';
import { timerOf, timerRowOf, type TimerRow, type TimerRows } from './timer-store.js';
import type { TimerParts } from './timer-parts.js';
import { planOf, timesAfter } from './timer-plan.js';

/** The name and the namespace together fit into an index of every database. */
const NAME_BYTES_MAX = 500;
const PAGE_MAX = 1000;

const UNCERTAIN =
  'a timer cannot join this transaction by itself, because the module cannot tell whether the calling code belongs to it, or because the transaction ' +
  'has a stream, the savepoint of other code, or another RocketMQDatabaseModule. Pass it in the option `transaction`, or make the call in database.outside()';

export interface TimerTransactionOption {
  /** The transaction object of your library, for a transaction that you have begun by hand. Await the call directly. Default: the current transaction. */
  readonly transaction?: unknown;
}

/** When a timer fires, and the options of its message. It needs `delayMs`, `deliverAt`, `cron` or `everyMs`. */
export interface TimerOptions extends Omit<MessageOptions, 'delayLevel' | 'selector'>, Schedule, TimerTransactionOption {
  /** Whether a timer that already has this name stays as it is. Default false, which replaces it. */
  readonly keepExisting?: boolean;
}

/** A timer that is waiting. */
export interface TimerInfo extends Schedule {
  readonly name: string;
  /** The time at which it fires next. */
  readonly dueAt: Date;
  /** The id of the message that it sends next. */
  readonly messageId: string;
  readonly topic: string;
  readonly tag: string | undefined;
  readonly keys: readonly string[];
  /** Decodes the payload. @param codec Default: the codec of the connection */
  readPayload(codec?: Codec): Promise<unknown>;
}

export interface TimerPage {
  readonly timers: readonly TimerInfo[];
  /** Pass it as `after` to get the next page. Undefined on the last page. */
  readonly next: string | undefined;
}

/**
 * Runs the statements of one call, after those of the earlier calls with its name.
 * @param shortcut replaces the work outside a transaction, unless it returns undefined
 */
type Run = <T>(work: (rows: TimerRows) => Promise<T>, shortcut?: () => Promise<T> | undefined) => Promise<T>;
type Change<T> = (run: Run, access: TimerAccess | undefined) => Promise<T>;

/** @throws InvalidInput */
function checkedName(field: string, name: unknown, isRequired = true): string {
  const isValid = typeof name === 'string' && (name !== '' || !isRequired) && !/[\0\p{Surrogate}]/u.test(name);
  if (isValid && Buffer.byteLength(name) <= NAME_BYTES_MAX) return name;
  throw new InvalidInput(
    field,
    `the ${field} of a timer must be a string of 1 to ${NAME_BYTES_MAX} bytes in UTF-8, without the NUL character`,
  );
}

/**
 * Sends messages at a later time, from a table in the database of RocketMQDatabaseModule. Each timer has a name, by which it can be replaced or
 * cancelled. A change joins the current transaction as a send does.
 */
export class RocketMQTimers {
  /** The last call for each name, by transaction. Calls keep their order even if they are not awaited. */
  private readonly lastCalls = new WeakMap<object, Map<string, Promise<unknown>>>();
  private readonly setCounts = new WeakMap<object, Map<string, number>>();

  /** @internal */
  constructor(
    private readonly connection: RocketMQConnection,
    /** @internal */
    readonly parts: TimerParts,
  ) {}

  /**
   * Sets a timer, or replaces the one with this name.
   * @param destination `topic`, `topic:tag` or a typed topic
   * @returns false if `keepExisting` has kept another timer
   * @throws InvalidInput; StoreConfigurationError if the table is missing; the errors of the database
   */
  set<In = unknown>(
    name: string,
    destination: Destination<In, unknown, Exclude<TopicType, 'transaction'>>,
    payload: PayloadOrRecord<NoInfer<In>>,
    options: TimerOptions,
  ): Promise<boolean> {
    const { connection, parts } = this;
    return this.change(name, options, destination, () => {
      const plan = planOf(draftOf(destination, payload, options), connection.clock.now());
      const key = this.keyOf(name);
      const encoded = encodedDraft(plan.draft, connection);
      const isKept = options.keepExisting === true;
      const rowOf = (given: OutboxMessage, old?: TimerRow) => {
        const message = plan.calendar === undefined ? { ...given, id: newOutboxId(plan.dueAt) } : withTickKey(given, key, connection);
        return timerRowOf({ name: key, message, ...timesAfter(old && timerOf(old), plan) });
      };
      const write = async (run: Run, message: OutboxMessage): Promise<TimerRow | undefined> => {
        if (isKept || plan.calendar !== undefined)
          return run(async (rows) => {
            const old = await rows.lock(key);
            const row = old !== undefined && isKept ? undefined : rowOf(message, old);
            if (row !== undefined) await rows.put([row]);
            return row;
          });
        const row = rowOf(message);
        await run(
          (rows) => rows.put([row]),
          () => parts.store.putAlone?.(row),
        );
        return row;
      };
      return async (run, access) => {
        let stored: TimerRow | undefined;
        const draft = { ...encoded, options: { ...encoded.options, part: encoded.options.part ?? this.partOf(name, access) } };
        await parts.sends.withRow(draft, access?.transaction, async (message) => {
          stored = await write(run, message);
        });
        const storedAt = stored?.dueAt ?? undefined;
        const expect = (isCommitted = true) => {
          if (isCommitted) parts.due.expect(storedAt ?? Infinity, key);
        };
        if (access === undefined) expect();
        else access.transaction.onClose(expect);
        return storedAt !== undefined;
      };
    });
  }

  /**
   * Cancels a timer.
   * @returns true if the timer was waiting. Once the transaction has committed, its message is never sent. False if it has fired or never existed
   * @throws the same errors as `set`
   */
  cancel(name: string, options: TimerTransactionOption = {}): Promise<boolean> {
    const remove = async (rows: TimerRows) => {
      const old = await rows.lock(this.keyOf(name));
      await rows.delete([this.keyOf(name)]);
      return old !== undefined;
    };
    return this.change(name, options, name, () => (run) => run(remove));
  }

  /** @returns undefined if the timer has fired or never existed */
  async get(name: string, options: TimerTransactionOption = {}): Promise<TimerInfo | undefined> {
    const key = this.keyOf(checkedName('name', name));
    const row = await this.route(name, options, (run) => run((rows) => rows.get(key)));
    return row && this.infoOf(row);
  }

  /**
   * Lists the waiting timers in the order of their names.
   * @param options `limit` is the page size (1 to 1000, default 100), and `after` is the `next` value of the previous page
   */
  async list(
    options: TimerTransactionOption & { readonly prefix?: string; readonly limit?: number; readonly after?: string | undefined } = {},
  ): Promise<TimerPage> {
    const { prefix = '', after = '', limit = 100 } = options;
    if (!Number.isInteger(limit) || limit < 1 || limit > PAGE_MAX)
      throw new InvalidInput('limit', `limit is ${limit}, but must be a whole number from 1 to ${PAGE_MAX}`);
    const range = { prefix: this.keyOf(checkedName('prefix', prefix, false)), after: this.keyOf(checkedName('after', after, false)) };
    const found = await this.route('', options, (run) => run((rows) => rows.list({ ...range, limit: limit + 1 })));
    const timers = found.slice(0, limit).map((row) => this.infoOf(row));
    return { timers, next: found.length > limit ? timers.at(-1)?.name : undefined };
  }

  /** Tells the message of a timer from the others of an idempotent listener, including earlier ones with the same name. */
  private partOf(name: string, access: TimerAccess | undefined): string {
    if (access === undefined) return name;
    const counts = this.setCounts.get(access.transaction) ?? new Map<string, number>();
    const count = (counts.get(name) ?? 0) + 1;
    this.setCounts.set(access.transaction, counts.set(name, count));
    return `${count} ${name}`;
  }

  private keyOf(name: string): string {
    return `${this.parts.scope}@${name}`;
  }

  /** @param prepare runs at once. Its error is reported like any other, and so fails the transaction of a call that is not awaited */
  private change<T>(name: string, options: TimerTransactionOption | undefined, subject: unknown, prepare: () => Change<T>): Promise<T> {
    const prepared = eager(() => {
      checkedName('name', name);
      return prepare();
    });
    const change: Change<T> = async (run, access) => prepared()(run, access);
    const changed = this.route(name, options ?? {}, change);
    return (options?.transaction ?? undefined) === undefined && asTimerCall(scopeOfSend) !== undefined
      ? changed
      : reportedIfUnawaited(changed, this.connection, subject);
  }

  /** Finds the transaction of a call. */
  private route<T>(name: string, { transaction: client }: TimerTransactionOption, call: Change<T>): Promise<T> {
    const { store, sends } = this.parts;
    const alone = () => this.connection.track(this.inOrder(this, name, (work, shortcut) => shortcut?.() ?? store.transact(work), call));
    if ((client ?? undefined) !== undefined)
      return this.inOrder(Object(client) as object, name, async (work) => work(store.rowsIn({ client })), call);
    const joined = async (messages: StoreMessages) => {
      const access = sends.timerAccessOf(messages);
      if (access === undefined) throw new InvalidInput('transaction', UNCERTAIN);
      const run: Run = async (work) => {
        access.transaction.assertOpen();
        return work(store.rowsIn(access.place));
      };
      return this.inOrder(access.transaction, name, run, (ordered) => call(ordered, access));
    };
    return asTimerCall(() => scopeOfSend()?.join(this.connection, joined, alone) ?? alone());
  }

  private async inOrder<T>(transaction: object, name: string, run: Run, call: Change<T>): Promise<T> {
    const { obstacle } = this.parts.store;
    if (obstacle !== undefined) throw new StoreConfigurationError(`${obstacle}. Then restart the application`);
    const calls = this.lastCalls.get(transaction) ?? new Map<string, Promise<unknown>>();
    const earlier = calls.get(name);
    const result = call((...steps) => earlier?.then(() => run(...steps)) ?? run(...steps), undefined);
    const last: Promise<unknown> = Promise.allSettled([earlier, result]).then(() => {
      if (calls.get(name) === last) calls.delete(name);
    });
    this.lastCalls.set(transaction, calls.set(name, last));
    return result;
  }

  private infoOf(row: TimerRow): TimerInfo {
    const timer = timerOf(row);
    const { calendar } = timer;
    const { id, topic, body, attributes } = dueMessageOf(timer);
    const { tags, keys = [], properties = {}, messageId = messageIdOf(attributes.repeatableId ?? id) ?? id } = attributes;
    const about = { topic, tags, properties: new Map(Object.entries(properties)) };
    return {
      name: timer.name.slice(this.keyOf('').length),
      dueAt: new Date(Number(timer.dueAt)),
      ...(calendar !== undefined && ('cron' in calendar ? calendar : { everyMs: calendar.everyMs })),
      messageId,
      topic,
      tag: tags,
      keys,
      readPayload: async (codec = this.connection.codec) => await codec.decode(body, about),
    };
  }
}
