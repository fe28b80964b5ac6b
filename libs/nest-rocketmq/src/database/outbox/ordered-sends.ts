import { SendFailed, type SendOptions } from 'rocketmq-core/client';
import { isPromise } from 'rocketmq-core/internal/base';
import { detached, sleep, SystemClock, within } from 'rocketmq-core/internal/runtime';
import { DatabaseUnavailableError, isOutage } from '../../supervision/driver-errors.js';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import type { Patience, SendOrder, SendRoute } from '../../connection/send-route.js';
import { sendsAtOnce } from '../../connection/send-scope.js';
import type { Destinations } from './destinations.js';
import type { JoinedSends } from './joined-sends.js';
import type { OrderedTopics } from './ordered-topics.js';
import type { OutboxMessage } from './outbox-store.js';

/** PostgreSQL locks up to this many keys one by one. */
const CALLS_PER_TRANSACTION = 64;
const SEND_TIMEOUT_MS = 3000;
const FIRST_LOOK_MS = 5;
const LAST_LOOK_MS = 160;
const RETRY_MS = 500;
/** As many as may wait for a broker. */
const PATIENT_CALLS_MAX = 20_000;

interface Parts {
  readonly destinations: Destinations;
  readonly topics: OrderedTopics;
  readonly sends: JoinedSends;
  /** @throws InvalidInput for a message that would make `insert` fail */
  readonly assertStorable?: ((message: OutboxMessage) => void) | undefined;
  /** Stores the messages in a transaction of their own. */
  readonly insert: (messages: readonly OutboxMessage[]) => Promise<unknown>;
  /** Whether the transaction of the calling code keeps the relay from running. */
  readonly isBlocked: () => boolean;
  /** The position of the last message with the key that waits at or before the given position. */
  readonly lastWaiting: (key: string, upTo: number) => Promise<number | undefined>;
}

interface Call {
  readonly messages: readonly OutboxMessage[];
  /** Whether the call may still wait for the end of an outage, because nobody would see its failure. */
  readonly isPatient: () => boolean;
  readonly settle: (written: Promise<unknown>) => void;
}

/** Keeps the sends outside transactions behind the messages with their sharding key that wait in the outbox. */
export class OrderedSends implements SendOrder<RocketMQConnection> {
  private readonly clock = new SystemClock();
  private readonly reached = new WeakMap<RocketMQConnection, boolean>();
  private readonly running = new Set<Promise<unknown>>();
  private readonly queue: Call[] = [];
  private writing: Promise<void> | undefined;
  private isStopping = false;
  private hasStopped = false;

  constructor(private readonly parts: Parts) {}

  routeOf(sender: RocketMQConnection, topic: string, patience: Patience | undefined): SendRoute<RocketMQConnection> | undefined {
    const isOrdered = this.isOrdered(sender, topic);
    if (isOrdered === false) return undefined;
    return {
      join: (_, joined, alone) => {
        const store = () => joined(this.parts.sends.storeOf(undefined, (messages) => this.enqueue(messages, patience)));
        const sent = isPromise(isOrdered) ? Promise.resolve(isOrdered).then((is) => (is ? store() : alone())) : store();
        this.running.add(sent);
        return sender.track(sent).finally(() => this.running.delete(sent));
      },
    };
  }

  turnOf(sender: RocketMQConnection, topic: string, key: string, options: SendOptions): Promise<void> | undefined {
    const isOrdered = !this.parts.isBlocked() && this.isOrdered(sender, topic);
    if (isOrdered === false) return undefined;
    const { signal, timeoutMs = sender.options.producer?.sendMsgTimeoutMs ?? SEND_TIMEOUT_MS } = options;
    const ended = new AbortController();
    const wait = async () => {
      if (await isOrdered) await detached(() => this.drained(key, ended.signal));
    };
    return within(wait(), { clock: this.clock, timeoutMs, signal, TimeoutError: DatabaseUnavailableError })
      .catch((cause: unknown) => {
        const text =
          `the message was not sent, because earlier ones with its sharding key may still wait in the outbox for ${topic}. ` +
          'Raise timeoutMs, or send it in database.outside() if it may overtake them';
        throw new SendFailed(text, { reason: signal?.aborted === true ? 'aborted' : 'timeout', outcome: 'failed', attempts: 0, cause });
      })
      .finally(() => ended.abort());
  }

  /** Resolves when the running sends are in the outbox, where the relay finds them before it stops. */
  async stop(): Promise<void> {
    this.isStopping = true;
    while (this.running.size > 0) await Promise.allSettled(this.running);
    this.hasStopped = true;
    await this.parts.topics.stop();
  }

  private isOrdered(sender: RocketMQConnection, topic: string): boolean | Promise<boolean> {
    if (!this.reached.has(sender)) this.reached.set(sender, this.parts.destinations.reaches(sender));
    return !this.hasStopped && this.reached.get(sender) === true && !sendsAtOnce() && this.parts.topics.has(topic);
  }

  /** Messages that are added later do not prolong the wait. */
  private async drained(key: string, signal: AbortSignal): Promise<void> {
    await Promise.allSettled(this.running);
    let last = await this.parts.lastWaiting(key, Number.MAX_SAFE_INTEGER);
    for (let delayMs = FIRST_LOOK_MS; last !== undefined; delayMs = Math.min(2 * delayMs, LAST_LOOK_MS)) {
      await sleep(this.clock, delayMs, signal);
      last = await this.parts.lastWaiting(key, last);
    }
  }

  /** One transaction runs at a time. That keeps the order of the calls, and lets concurrent ones share a commit and a connection. */
  private async enqueue(messages: readonly OutboxMessage[], patience: Patience | undefined): Promise<void> {
    for (const message of messages) this.parts.assertStorable?.(message);
    const endMs = this.clock.monotonic() + (patience?.waitMs ?? 0);
    const isPatient = () => patience?.isObserved() === false && !this.isStopping && this.clock.monotonic() < endMs;
    await new Promise((settle) => {
      this.queue.push({ messages, isPatient, settle });
      this.writing ??= detached(() => this.write());
    });
  }

  private async write(): Promise<void> {
    while (this.queue.length > 0) {
      const calls = this.queue.splice(0, CALLS_PER_TRANSACTION);
      const written = this.parts.insert(calls.flatMap(({ messages }) => messages));
      const error = await written.then(
        () => undefined,
        (thrown: unknown) => thrown,
      );
      // A transaction that has lost its connection may have committed, so it is not repeated.
      if (!(error instanceof DatabaseUnavailableError)) for (const { settle } of calls.splice(0)) settle(written);
      if (error === undefined || !isOutage(error)) continue;
      // Otherwise, each further group would wait for the database in its turn.
      for (const call of [...calls, ...this.queue.splice(0)])
        if (call.isPatient() && this.queue.length < PATIENT_CALLS_MAX) this.queue.push(call);
        else call.settle(written);
      if (this.queue.length > 0) await sleep(this.clock, RETRY_MS);
    }
    this.writing = undefined;
  }
}
