import { InvalidInput, type SendOptions } from 'rocketmq-core/client';
import type { Codec } from '../topics/codec.js';

/** Delays the delivery of a message. Use at most one of these options. Default: no delay. */
export interface DelayOptions {
  /** A level of the broker's `messageDelayLevel` setting, starting at 1. Level 0 means no delay. */
  readonly delayLevel?: number;
  /** Delay in milliseconds. The broker rounds it up to its `timerPrecisionMs` (1000). */
  readonly delayMs?: number;
  /** The earliest delivery time, as a Date or in milliseconds since the epoch. */
  readonly deliverAt?: Date | number;
}

/** What a message carries besides its payload, and how it is sent. */
export interface MessageOptions extends DelayOptions {
  /** Business keys, by which operators can find the message. A key must not contain spaces. */
  readonly keys?: string | readonly string[];
  /** The tag of the message. A tag in the destination takes precedence. */
  readonly tag?: string;
  /** Custom properties. The client rejects names that RocketMQ reserves. */
  readonly properties?: Readonly<Record<string, string>>;
  /** A 32-bit signed integer for the application's own use. Default 0. */
  readonly flag?: number;
  /** Whether the broker waits for its configured flush and replication before it responds. Default true. */
  readonly waitStoreMsgOK?: boolean;
  /** Messages with the same sharding key go to one queue and keep their order. */
  readonly shardingKey?: string;
  /** A function that selects the queue, as an alternative to `shardingKey`. */
  readonly selector?: SendOptions['selector'];
  /**
   * The priority, from 0 (the lowest) to one less than the number of queues in the topic. If the topic has the type `priority`, listeners
   * with `loadBalancing: 'message'` receive higher priorities first. It cannot be combined with a delay, a `shardingKey`, a `selector` or a
   * transaction.
   */
  readonly priority?: number;
  /**
   * Replaces the generated id, so that consumers can recognize a message that the application sends again. Pass a UUID, or 32 to 56
   * upper-case hexadecimal digits. A UUID is converted to its hexadecimal digits in upper case. One-way messages, requests and
   * transactional messages do not support this option.
   */
  readonly messageId?: string;
  /**
   * In a batch listener, the received payload or message that has caused this one. Pass `null` for a message that belongs to the whole
   * batch. Other listeners do not need this option.
   */
  readonly cause?: unknown;
  /**
   * In an idempotent listener, tells this message from the others that have the same cause, topic and tag. The value must be the same in a
   * replay, so do not pass an id that the call has generated. Default: the messages are identified by their order.
   */
  readonly part?: string | number;
  /** How the payload is encoded. Default: the codec of the typed topic, otherwise that of the connection. */
  readonly codec?: Codec;
  /** The time limit for the whole call in milliseconds, including its retries and the wait for a reply. Default 3000, and 30000 for `ClientProxy.send`. */
  readonly timeoutMs?: number;
  /** Aborts the call. */
  readonly signal?: AbortSignal;
}

/** Whether a message has a place in the order of its sharding key. A caller without types may pass `null` for a missing key. */
export const hasOrder = (options: MessageOptions): boolean => (options.shardingKey ?? undefined) !== undefined && !isDelayed(options);

export const sendOptionsOf = ({ timeoutMs, signal, shardingKey, selector }: MessageOptions): SendOptions => ({
  timeoutMs,
  signal,
  shardingKey,
  selector,
});

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** The options of a plain send, the only kind whose id the caller may choose. */
export function plainSendOptionsOf(options: MessageOptions): SendOptions & { readonly messageId?: string } {
  const { messageId } = options;
  if (messageId === undefined) return sendOptionsOf(options);
  return { ...sendOptionsOf(options), messageId: UUID.test(messageId) ? messageId.replaceAll('-', '').toUpperCase() : messageId };
}

/** @throws InvalidInput */
export function assertGeneratedId({ messageId }: MessageOptions, kind: string): void {
  if (messageId !== undefined) throw new InvalidInput('messageId', `${kind} cannot have a messageId: use keys to identify it`);
}

/** The options that only the client's producer has, each with its remedy. */
const PRODUCER_OPTIONS = {
  delaySec: 'use delayMs, in milliseconds',
  delayTimeLevel: 'use delayLevel',
  tags: 'use tag',
  queue: 'use shardingKey or selector',
  arg: 'let the selector read the value from its closure',
};

/** The compiler does not notice these names if the options come from a variable. @throws InvalidInput */
export function assertNoProducerOption(options: MessageOptions): void {
  const given = options as Readonly<Record<string, unknown>>;
  // Every send runs this line, and fixed names are faster to read than computed ones.
  if ((given.delaySec ?? given.delayTimeLevel ?? given.tags ?? given.queue ?? given.arg) === undefined) return;
  for (const [name, remedy] of Object.entries(PRODUCER_OPTIONS))
    if ((given[name] ?? undefined) !== undefined)
      throw new InvalidInput(name, `only the client's producer has the option ${name}: ${remedy}`);
}

export const isDelayed = ({ delayLevel = 0, delayMs, deliverAt }: DelayOptions): boolean =>
  delayLevel !== 0 || delayMs !== undefined || deliverAt !== undefined;
