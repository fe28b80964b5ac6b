import { isPromise, messageOf, young } from '../../../../base/index.js';
import { queueText } from '../../../message-queues.js';
import type { BatchResult, ConsumeContext, OutageReport, ReceivedMessage, RequestCaller, SendReply } from '../../../message-types.js';
import { attemptOf, messageIdOf, receivedMessage } from '../../../received-message.js';
import type { DeliveryParts } from './delivery.js';
import type { DeliveryRun } from './delivery-run.js';
import type { CachedMessage, DeliveryQueue } from './process-queue.js';
import { SKIPPED, type Verdict, type Verdicts, verdictsOf } from './verdicts.js';

type ListenerCallParts = Pick<DeliveryParts, 'group' | 'listener' | 'figures' | 'repeats' | 'callers' | 'logger'>;

const RETRY: Verdict = { kind: 'retry' };

/** The messages of a run as the listener gets them. It is a class for the reason that `young` explains. */
class ReadMessages {
  /** Messages that the listener has put back. */
  putBack: Set<ReceivedMessage | undefined> | undefined;

  constructor(
    readonly run: DeliveryRun,
    readonly received: readonly ReceivedMessage[],
    /** Messages that the listener does not get. Undefined when all are readable, as nearly always. */
    readonly unreadable: ReadonlySet<CachedMessage> | undefined,
  ) {}
}

/** A function of its own, so that a message that waits does not keep its call alive. */
const resumerOf = (cached: CachedMessage, processQueue: DeliveryQueue) => (): boolean => {
  const { aside } = cached;
  cached.aside = undefined;
  aside?.resume?.();
  return !cached.done && !processQueue.dropped;
};

/**
 * `signal` is made at its first use, and is an own property, so that a spread copies it. All contexts share its getter: V8 allocates a new
 * getter of an object literal in the old generation, where it would keep the messages of the run alive until a full garbage collection.
 */
class CallContext implements ConsumeContext {
  private static readonly lazySignal = {
    enumerable: true,
    configurable: true,
    get(this: CallContext) {
      this.#messages.run.isSignalTaken = true;
      return this.peekSignal();
    },
  };
  declare readonly signal: AbortSignal;
  readonly queue: ConsumeContext['queue'];
  readonly #messages: ReadMessages;
  readonly #callers: DeliveryParts['callers'];
  #caller: RequestCaller | undefined;

  constructor(
    readonly group: string,
    readonly attempt: number,
    messages: ReadMessages,
    callers: DeliveryParts['callers'],
  ) {
    this.queue = messages.run.processQueue.queue;
    this.#messages = messages;
    this.#callers = callers;
    Object.defineProperty(this, 'signal', CallContext.lazySignal);
  }

  get isAborted(): boolean {
    return this.#messages.run.aborted;
  }

  peekSignal(): AbortSignal {
    return this.#messages.run.signal;
  }

  reportOutage(message: ReceivedMessage, report: OutageReport): boolean {
    const { run } = this.#messages;
    const cached = this.#cachedOf(message);
    if (cached === undefined || run.share.pause?.report(run, cached, report) !== true) return false;
    (run.excused ??= new Set()).add(cached);
    return true;
  }

  postpone(): (() => void) | undefined {
    return this.#messages.run.share.limiter?.postpone();
  }

  putBack(message: ReceivedMessage, isSuspect: boolean): void {
    const cached = this.#cachedOf(message);
    if (cached === undefined) return;
    (this.#messages.putBack ??= new Set()).add(message);
    if (isSuspect) cached.wasInFailedBatch = true;
  }

  setAside(message: ReceivedMessage): () => boolean {
    const cached = this.#cachedOf(message);
    if (cached === undefined) return () => false;
    this.putBack(message, false);
    cached.aside = {};
    return resumerOf(cached, this.#messages.run.processQueue);
  }

  isSuspect(message: ReceivedMessage): boolean {
    return this.#cachedOf(message)?.wasInFailedBatch === true;
  }

  callerOf(request: ReceivedMessage, send: SendReply): RequestCaller | undefined {
    const cached = this.#cachedOf(request);
    return cached && (this.#caller ??= this.#callers?.of(request, cached, send));
  }

  #cachedOf(message: ReceivedMessage): CachedMessage | undefined {
    const { run, received, unreadable } = this.#messages;
    const readable = unreadable === undefined ? run.messages : run.messages.filter((cached) => !unreadable.has(cached));
    return readable[received.indexOf(message)];
  }
}

/**
 * Calls the listener with the messages of a run. Never throws or rejects: when the listener fails, and for messages that cannot be read, the verdict
 * is `retry`.
 * @param done gets the verdicts, at once unless the listener returns a promise. A callback, because promises are the dearest part of a delivery
 */
export function callListener<T>(parts: ListenerCallParts, run: DeliveryRun, done: (verdicts: Verdicts) => T): T | Promise<T> {
  const messages = read(run, parts);
  const first = messages.received[0];
  if (first === undefined) {
    run.share.pause?.ended(run, false);
    return done(run.messages.map(() => RETRY));
  }
  let result;
  try {
    result = parts.listener(messages.received, new CallContext(parts.group, attemptOf(first), messages, parts.callers));
    if (isPromise(result))
      return Promise.resolve(result).then(
        (late) => done(ended(parts, messages, late)),
        (error: unknown) => done(failed(parts, messages, error)),
      );
  } catch (error) {
    return done(failed(parts, messages, error));
  }
  return done(ended(parts, messages, result));
}

function ended(parts: ListenerCallParts, messages: ReadMessages, result: BatchResult): Verdicts {
  try {
    const { run, received, putBack } = messages;
    const given = verdictsOf(result, received.length);
    const reason = run.stopReason?.message;
    const verdicts = reason === undefined ? given : received.map((_, at): Verdict => given?.[at] ?? { kind: 'retry', reason });
    if (putBack === undefined) return concluded(parts, messages, verdicts);
    const excused = verdicts?.map((verdict, at) => (verdict !== undefined && putBack.has(received[at]) ? SKIPPED : verdict));
    return concluded(parts, messages, excused);
  } catch (error) {
    return failed(parts, messages, error);
  }
}

function failed(parts: ListenerCallParts, messages: ReadMessages, error: unknown): Verdicts {
  const { group, logger } = parts;
  const [first] = messages.received;
  logger.log('warn', 'a listener failed', {
    group,
    queue: queueText(messages.run.processQueue.queue),
    messageId: first?.messageId,
    attempt: first && attemptOf(first),
    error: messageOf(error),
  });
  return concluded(
    parts,
    messages,
    messages.received.map(() => ({ kind: 'retry', reason: messageOf(error) })),
  );
}

function concluded({ figures, repeats }: ListenerCallParts, { run, received, unreadable }: ReadMessages, verdicts: Verdicts): Verdicts {
  const consumed = verdicts?.filter((verdict) => verdict === undefined).length ?? received.length;
  const failures = verdicts?.filter((verdict) => verdict !== undefined && verdict !== SKIPPED).length ?? 0;
  figures.called(run.processQueue.queue, run.startedMs, consumed, failures);
  verdicts?.forEach((verdict, at) => {
    const message = received[at];
    if (verdict && verdict.kind !== 'skipped' && message)
      figures.noteFailure({ messageId: message.messageId, attempt: attemptOf(message), reason: verdict.reason });
  });
  repeats?.callEnded(received, verdicts);
  run.share.pause?.ended(run, consumed > 0);
  if (unreadable === undefined && run.excused === undefined) return verdicts;
  let at = 0;
  return run.messages.map((cached) => {
    const verdict = unreadable?.has(cached) === true ? RETRY : verdicts?.[at++];
    return verdict !== undefined && run.excused?.has(cached) === true ? SKIPPED : verdict;
  });
}

function read(run: DeliveryRun, { logger }: ListenerCallParts): ReadMessages {
  const { queue } = run.processQueue;
  const received: ReceivedMessage[] = young([]);
  let unreadable: Set<CachedMessage> | undefined;
  for (const cached of run.messages) {
    try {
      const message = receivedMessage(cached, queue);
      received.push(message);
      run.bodyBytes += message.body.length;
    } catch (error) {
      (unreadable ??= new Set()).add(cached);
      const messageId = messageIdOf(cached.message);
      logger.log('error', 'failed to decode a message', { messageId, queue: queueText(queue), error: messageOf(error) });
    }
  }
  run.share.runningBytes += run.bodyBytes;
  return new ReadMessages(run, received, unreadable);
}
