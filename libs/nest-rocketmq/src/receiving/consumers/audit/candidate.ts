// The objects of this file are instances of classes, and copy only strings and numbers from a message. They outlive a read of the database, and V8
// would answer that by allocating a literal directly in the old generation, where the garbage of a long audit doubles the peak of the heap.
import { expectsReply, type MessageQueue, type ReceivedMessage } from 'rocketmq-core/client';
import { DecodeError } from '../../../common/errors.js';
import { contentOf } from '../../idempotency/fingerprint.js';
import type { IdempotencyEntry } from '../../idempotency/idempotency-store.js';
import { isPromise } from 'rocketmq-core/internal/base';
import { causeText } from '../../../supervision/driver-errors.js';
import type { AuditedListener } from './audited-listeners.js';

/** The key that a listener has stored if it has handled a message. */
export class ExpectedKey {
  readonly group: string;
  readonly key: string;
  readonly alias: string | undefined;
  readonly content: string | undefined;
  isStored = false;

  constructor(
    readonly listener: AuditedListener,
    { group, key, alias, fingerprint }: IdempotencyEntry,
  ) {
    this.group = group;
    this.key = key;
    this.alias = alias;
    this.content = fingerprint && contentOf(fingerprint);
  }
}

/** A message without its body, so that thousands of them take little memory. */
export class Candidate {
  readonly messageId: string;
  readonly tag: string | undefined;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  readonly storeTimestamp: number;
  isRequest = false;
  expected: readonly ExpectedKey[] = [];
  /** Why a key could not be made. The error itself is not kept, because it may refer to the body. */
  failure: { readonly listener: string; readonly cause: string; readonly isUndecodable: boolean } | undefined;
  /** Separated by spaces, as the broker stores them. */
  private readonly keysText: string;

  private constructor(message: ReceivedMessage) {
    this.messageId = message.messageId;
    this.keysText = message.keys.join(' ');
    this.tag = message.tags;
    this.queue = message.queue;
    this.queueOffset = message.queueOffset;
    this.storeTimestamp = message.storeTimestamp;
  }

  static async of(message: ReceivedMessage, listeners: readonly AuditedListener[]): Promise<Candidate> {
    const candidate = new Candidate(message);
    candidate.isRequest = expectsReply(message) && listeners.every(({ answersRequests }) => answersRequests);
    for (const listener of listeners) {
      try {
        const made = listener.entryOf(message);
        const entry = isPromise(made) ? await made : made;
        if (entry !== undefined) candidate.expected = candidate.expected.concat(new ExpectedKey(listener, entry));
      } catch (error) {
        candidate.failure = { listener: listener.id, cause: causeText(error), isUndecodable: error instanceof DecodeError };
      }
    }
    return candidate;
  }

  get keys(): readonly string[] {
    return this.keysText === '' ? [] : this.keysText.split(' ');
  }

  get isExempt(): boolean {
    return this.expected.length === 0 && this.failure === undefined;
  }

  /** Whether a listener has stored the id of the message. */
  get isHandledById(): boolean {
    return this.expected.some(({ listener, isStored }) => isStored && !listener.hasKeyFunction);
  }

  get isHandled(): boolean {
    return this.expected.length > 0 && this.failure === undefined && this.expected.every(({ isStored }) => isStored);
  }
}

/** Sets `isStored` of each key. The reads run one after the other, so they need one connection. @throws the error of a store */
export async function lookUpKeys(candidates: readonly Candidate[]): Promise<void> {
  const all = candidates.flatMap(({ expected }) => expected);
  for (const listener of new Set(all.map((one) => one.listener))) {
    const keys = all.filter((one) => one.listener === listener);
    const read = (names: readonly string[]) => listener.readKeys(keys[0]?.group ?? '', names);
    const stored = await read(keys.flatMap(({ key, alias }) => (alias === undefined ? key : [key, alias])));
    for (const one of keys) one.isStored = stored.has(one.key) || (one.alias !== undefined && stored.has(one.alias));
    // As in CheckedStore, a message that has the id of another one has a key of its own.
    const reusedIds = keys.filter(({ key, content }) => content !== undefined && contentOf(stored.get(key) ?? content) !== content);
    if (reusedIds.length === 0) continue;
    const ownKeyOf = ({ key, content }: ExpectedKey) => `${content}/${key}`;
    const ownKeys = await read(reusedIds.map(ownKeyOf));
    for (const one of reusedIds) one.isStored = ownKeys.has(ownKeyOf(one));
  }
}
