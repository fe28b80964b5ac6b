import { randomUUID } from 'node:crypto';
import { PropertyName } from 'rocketmq-core/internal/protocol';
import { from, isObservable, tap, type Observable } from 'rxjs';
import { asError, errorText } from '../../common/errors.js';
import type { ReplyRecorder, RequestDigest } from '../../listener/call-state.js';
import type { RehearsedRequest } from '../../listener/fault-injector.js';
import { Ack, isOutcome } from '../../listener/outcome.js';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';
import type { Encoded } from '../../topics/codec.js';
import { alreadyHandledException, conflictException } from '../../sending/reply-error.js';
import { STREAM_PROPERTY } from '../../sending/reply-stream.js';
import { isSameRequest } from '../idempotency/request-digest.js';
import { parseStoredText, payloadsOf, storedTextOf, storedValueOf, type StoredReply } from './stored-reply.js';
import { PENDING_MAX, type Response, type Settled } from './streamed-response.js';

interface RepeatableParts {
  readonly context: RocketMQContext;
  readonly bytesMax: number;
  /** Rejects if the value cannot be sent. */
  readonly encode: (value: unknown) => Promise<Encoded>;
  /** Sends the request into Nest's pipeline. Undefined for a method that is called directly, which has no guards. */
  readonly enterPipeline: (() => Promise<unknown>) | undefined;
  readonly warn: (text: string) => void;
  readonly rehearsed: RehearsedRequest | undefined;
}

/** Sends nothing. A rehearsal uses it for a call whose process crashes before the reply. */
export const LOST_RESPONSE: Response = { observe: (stream) => stream, reset: () => undefined, end: () => Promise.resolve() };

/** A redelivery adds one value to end the stream, and all of them wait to be sent at once. */
const VALUES_MAX = PENDING_MAX - 1;

/** The values of one call. An encoding that has failed is `undefined`. */
class Recording {
  readonly values: Promise<StoredReply['values'][number] | undefined>[] = [];
  /** For each value that the caller will get, why it cannot be sent. */
  readonly failures: Promise<Error | undefined>[] = [];
  last: unknown;
  isVoid = false;
  bytes = 0;
  hasTooMany = false;
}

/** The response of an idempotent listener. It records the reply of a call for the store, and gives a stored one to a duplicate. */
export class RepeatableResponse implements Response, ReplyRecorder {
  streamId: string = randomUUID();
  hasKey = false;
  digest: RequestDigest | undefined;
  private recording = new Recording();
  private repeated: StoredReply | 'none' | undefined;

  constructor(
    private readonly response: Response,
    private readonly parts: RepeatableParts,
  ) {}

  get recorder(): ReplyRecorder {
    return this;
  }

  get isAbandoned(): boolean {
    return this.response.isAbandoned === true;
  }

  get isStreaming(): boolean {
    return this.response.isStreaming === true;
  }

  returned(result: unknown): void {
    this.response.returned?.(result);
  }

  observe(stream: Observable<unknown>): Observable<unknown> {
    return this.response.observe(stream).pipe(tap((value) => isObservable(value) || isOutcome(value) || this.record(value)));
  }

  reset(): void {
    this.recording = new Recording();
    this.response.reset();
  }

  async finish(result: unknown): Promise<void> {
    const { recording } = this;
    recording.isVoid = result === undefined || isOutcome(result);
    if (!recording.isVoid && !Object.is(result, recording.last)) this.record(result);
    if (recording.failures.length === 0 || (recording.isVoid && !this.isStreamed)) return;
    const cause = (await Promise.all(recording.failures)).find(Boolean);
    if (cause !== undefined)
      throw new Error(`the transaction was rolled back, because the reply cannot be sent: ${errorText(cause)}`, { cause });
  }

  async text(): Promise<string | undefined> {
    return this.parts.bytesMax === 0 ? undefined : storedTextOf(await this.recordedReply(), this.digest);
  }

  private async recordedReply(): Promise<StoredReply | undefined> {
    const { recording } = this;
    const { bytesMax, warn } = this.parts;
    const values = await Promise.all(recording.values);
    if (recording.hasTooMany || recording.bytes > bytesMax) {
      const excess = recording.bytes > bytesMax ? `is larger than replyBytesMax (${bytesMax})` : `has more than ${VALUES_MAX} values`;
      warn(
        `a reply was not stored, because it ${excess}. A duplicate of its request fails with AlreadyHandledError. ` +
          'Return less, or set replyBytesMax in @Idempotent. With 0, no reply is stored, and this warning is not logged',
      );
      return undefined;
    }
    // The replier reports a value that cannot be encoded.
    if (!values.every((value) => value !== undefined)) return undefined;
    this.parts.rehearsed?.noteReply(JSON.stringify(values));
    return { request: this.requestId, stream: this.streamId, values, isVoid: recording.isVoid };
  }

  async repeat(text: string | undefined): Promise<unknown> {
    const { context, enterPipeline, bytesMax, rehearsed } = this.parts;
    const { reply: stored, digest } = parseStoredText(text);
    const isConflict = this.differsFrom(digest);
    // Anybody can send a known key, so another message must pass the guards before it learns the reply.
    if ((isConflict || (stored !== undefined && !this.isRedelivery(stored))) && enterPipeline !== undefined) {
      const check = { hasPassed: false };
      context.callState.guardCheck = check;
      const refusal = await enterPipeline();
      if (!check.hasPassed) return refusal;
    }
    if (isConflict) throw conflictException();
    if (bytesMax > 0) rehearsed?.noteReply(stored && JSON.stringify(stored.values));
    this.repeated = stored ?? 'none';
    return Ack;
  }

  async end(settled: Settled): Promise<void> {
    const { repeated } = this;
    if (repeated === undefined || settled.outcome.kind !== 'ack' || settled.error !== undefined) return this.response.end(settled);
    this.response.reset();
    if (repeated === 'none') return this.response.end({ outcome: Ack, error: alreadyHandledException() });
    const ending = await this.emit(repeated).then(
      (value) => ({ value }),
      (error: unknown) => ({ error: asError(error) }),
    );
    return this.response.end({ outcome: Ack, ...ending });
  }

  /** @returns the result of the repeated call */
  private async emit(stored: StoredReply): Promise<unknown> {
    const payloads = payloadsOf(stored);
    if (!this.isStreamed) return stored.isVoid ? undefined : payloads.at(-1);
    // The caller of a crashed process may have some of the values, and drops those that it gets again. If it has them all, it still needs an end.
    this.streamId = stored.stream;
    if (this.isRedelivery(stored) && payloads.at(-1) !== undefined) payloads.push(undefined);
    await this.response.observe(from(payloads)).forEach(() => undefined);
    return payloads.at(-1);
  }

  private differsFrom(stored: RequestDigest | undefined): boolean {
    return stored !== undefined && this.digest !== undefined && !isSameRequest(stored, this.digest);
  }

  private get isStreamed(): boolean {
    return this.parts.context.getMessage().properties.has(STREAM_PROPERTY);
  }

  private isRedelivery({ request }: StoredReply): boolean {
    return request === this.requestId;
  }

  /** Java's producer keeps the id of a message object that is sent again, but gives each request a new correlation id. */
  private get requestId(): string {
    const { messageId, properties } = this.parts.context.getMessage();
    return `${messageId} ${properties.get(PropertyName.CORRELATION_ID) ?? ''}`;
  }

  /** Encodes the value at once, because the handler may change it. */
  private record(value: unknown): void {
    const { recording } = this;
    const { bytesMax, encode, context } = this.parts;
    recording.last = value;
    recording.hasTooMany ||= recording.values.length === VALUES_MAX;
    const isStored = bytesMax > 0 && !recording.hasTooMany && recording.bytes <= bytesMax;
    const canRollBack = context.callState.transaction !== undefined;
    if (!isStored && !canRollBack) return;
    const encoding = value === undefined ? Promise.resolve(undefined) : encode(value);
    if (canRollBack) recording.failures[this.isStreamed ? recording.failures.length : 0] = encoding.then(() => undefined, asError);
    const store = (encoded: Encoded | undefined) => {
      if (encoded === undefined) return null;
      const stored = storedValueOf(encoded);
      recording.bytes += stored.bytes;
      return stored.value;
    };
    if (isStored) recording.values.push(encoding.then(store, () => undefined));
  }
}
