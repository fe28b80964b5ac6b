import { isPromise, messageOf } from '../../base/index.js';
import { decodeBatchBody, propertyOf, ResponseCode, PropertyName, SysFlag, TRACE_TOPIC } from '../../protocol/index.js';
import { Cooldown, Loop, within, type Clock, type Logger } from '../../runtime/index.js';
import { verdictsOf } from '../consumer/push/delivery/verdicts.js';
import { isSendFailed } from '../errors.js';
import type { BatchListener, BatchResult, ConsumeContext, ReceivedMessage } from '../message-types.js';
import { checkMessage, type Payload, singlePayload } from '../producer/outgoing.js';
import type { Sender, SentTrace } from '../producer/sender.js';
import type { Tracer } from '../tracer.js';
import {
  type ConsumeEnd,
  type MessageKind,
  printTrace,
  type RecallTrace,
  type TraceRecord,
  type TransactionTrace,
} from './trace-record.js';

export interface MessageTracerParts {
  /** Default: RMQ_SYS_TRACE_TOPIC. */
  readonly topic?: string | undefined;
  readonly sender: Pick<Sender, 'send'>;
  readonly ids: { next(): string };
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Records that wait to be written. Further ones are dropped. As Java: AsyncTraceDispatcher.traceContextQueue. */
const WAITING_MAX = 2048;
/** Records are written when there are so many, or after the period. Java writes 10 at once. */
const BATCH = 100;
const PERIOD_MS = 5000;
const SIZE_MAX = 128_000;
/** A message with keys of this length gets no further record. */
const KEYS_LENGTH = 8000;
/** Further keys are left out, because the properties of a message have a limit of 32767 bytes. */
const KEYS_LENGTH_MAX = 10_000;
const SEND_TIMEOUT_MS = 5000;
const WARNING_MS = 60_000;
const DEFAULT_REGION = 'DefaultRegion';

/**
 * Writes what happens to messages to the trace topic, in the background: a trace never delays a message, and a trace that cannot be written is lost.
 * Loaded only by clients with `enableMsgTrace`. As Java: AsyncTraceDispatcher with its hooks.
 */
export class MessageTracer implements Tracer {
  private waiting: TraceRecord[] = [];
  private lost = 0;
  private ended: Promise<void> | undefined;
  private readonly topic: string;
  private readonly loop: Loop;
  private readonly warnings: Cooldown;

  constructor(private readonly parts: MessageTracerParts) {
    const { topic = TRACE_TOPIC, clock, logger } = parts;
    this.topic = topic;
    this.warnings = new Cooldown(clock, WARNING_MS);
    this.loop = new Loop({ name: 'message tracing', clock, logger, periodMs: PERIOD_MS, run: () => this.write() });
    this.loop.start();
  }

  sent({ group, payload, stored, storeHost, durationMs }: SentTrace): void {
    const { topic } = payload;
    if (topic === this.topic) return;
    const offsetIds = stored.msgId.split(',');
    const items = payload.batch ? decodeBatchBody(payload.body) : [payload];
    for (const [at, { properties, body }] of items.entries()) {
      this.add({
        type: 'Pub',
        timestamp: this.parts.clock.now() - Math.round(durationMs),
        regionId: stored.regionId,
        group,
        topic,
        messageId: propertyOf(properties, PropertyName.UNIQ_KEY) ?? '',
        tags: propertyOf(properties, PropertyName.TAGS),
        keys: propertyOf(properties, PropertyName.KEYS),
        storeHost,
        bodyLength: body.length,
        durationMs: Math.round(durationMs),
        kind: kindOf(payload),
        offsetMessageId: offsetIds[at] ?? '',
        success: stored.status === 'SEND_OK',
      });
    }
  }

  /** Calls the listener, and records the start and the end of the call for each message. */
  consume(listener: BatchListener, messages: readonly ReceivedMessage[], context: ConsumeContext): ReturnType<BatchListener> {
    const end = this.begin(context.group, messages);
    const failed = (error: unknown) => {
      end(() => 'exception');
      throw error;
    };
    const ended = (result: BatchResult) => {
      end(endsOf(result, messages.length));
      return result;
    };
    try {
      const result = listener(messages, context);
      return isPromise(result) ? Promise.resolve(result).then(ended, failed) : ended(result);
    } catch (error) {
      return failed(error);
    }
  }

  polled(group: string, messages: readonly ReceivedMessage[]): void {
    this.begin(group, messages)(() => 'success');
  }

  async recalled(recall: Promise<string>, about: Pick<RecallTrace, 'group' | 'topic' | 'messageId'>): Promise<string> {
    const record = { ...about, type: 'Recall', timestamp: this.parts.clock.now(), regionId: DEFAULT_REGION } as const;
    try {
      const messageId = await recall;
      this.add({ ...record, success: true });
      return messageId;
    } catch (error) {
      this.add({ ...record, success: false });
      throw error;
    }
  }

  transactionEnded(about: Omit<TransactionTrace, 'type' | 'timestamp' | 'regionId' | 'kind'>): void {
    this.add({ ...about, type: 'EndTransaction', timestamp: this.parts.clock.now(), regionId: DEFAULT_REGION, kind: 'commit' });
  }

  /** Writes the waiting records, but takes no longer than `deadlineMs`. Further calls return the same promise. */
  stop(deadlineMs: number): Promise<void> {
    this.ended ??= this.end(deadlineMs);
    return this.ended;
  }

  private async end(deadlineMs: number): Promise<void> {
    const written = this.loop.stop().then(() => this.write());
    const limits = { clock: this.parts.clock, timeoutMs: Math.max(Math.ceil(deadlineMs), 1), what: 'writing the message trace' };
    await within(written, limits).catch((error: unknown) => this.lose(this.waiting.splice(0).length, error));
  }

  private begin(group: string, messages: readonly ReceivedMessage[]): (endOf: (at: number) => ConsumeEnd) => void {
    const { ids, clock } = this.parts;
    const traced = messages.map(({ properties }) => properties.get(PropertyName.TRACE_ON) !== 'false');
    const [requestId, timestamp] = [ids.next(), clock.now()];
    for (const [at, { messageId, keys, properties, reconsumeTimes }] of messages.entries()) {
      if (traced[at] !== true) continue;
      const regionId = properties.get(PropertyName.MSG_REGION) ?? DEFAULT_REGION;
      this.add({ type: 'SubBefore', timestamp, regionId, group, requestId, messageId, reconsumeTimes, keys: keys.join(' ') });
    }
    return (endOf) => {
      const durationMs = Math.round((clock.now() - timestamp) / messages.length);
      for (const [at, { messageId, keys }] of messages.entries()) {
        if (traced[at] !== true) continue;
        const end = endOf(at);
        const success = end === 'success';
        this.add({ type: 'SubAfter', requestId, messageId, durationMs, success, keys: keys.join(' '), end, timestamp, group });
      }
    };
  }

  private add(record: TraceRecord): void {
    if (this.waiting.length >= WAITING_MAX) {
      this.lost += 1;
      return;
    }
    this.waiting.push(record);
    if (this.waiting.length === BATCH) this.loop.kick();
  }

  private async write(): Promise<void> {
    while (this.waiting.length > 0) {
      const batch = this.nextBatch();
      try {
        await this.parts.sender.send(batch.payload, 'any', { timeoutMs: SEND_TIMEOUT_MS });
        if (this.lost > 0) this.lose(0, 'too many traces were waiting to be sent');
      } catch (error) {
        this.lose(batch.count, error);
      }
    }
  }

  /** A message with as many records as fit. Its keys are the ids and keys of their messages, so that an index query finds it. */
  private nextBatch(): { readonly payload: Payload; readonly count: number } {
    const keys = new Set<string>();
    let [body, keysLength, count] = ['', 0, 0];
    for (const record of this.waiting) {
      if (count >= BATCH || body.length >= SIZE_MAX || keysLength >= KEYS_LENGTH) break;
      body += printTrace(record);
      count += 1;
      for (const key of [record.messageId, ...(('keys' in record && record.keys) || '').split(' ')]) {
        if (key === '' || keys.has(key) || keysLength + key.length > KEYS_LENGTH_MAX) continue;
        keys.add(key);
        keysLength += key.length + 1;
      }
    }
    this.waiting = this.waiting.slice(count);
    const message = checkMessage(
      { topic: this.topic, body, keys: [...keys] },
      { maxMessageSize: 4 * SIZE_MAX, messageId: this.parts.ids.next() },
    );
    return { payload: singlePayload(message, { compressMsgBodyOverHowmuch: Infinity, compressType: 'zlib', compressLevel: 5 }), count };
  }

  private lose(count: number, error: unknown): void {
    this.lost += count;
    if (this.lost === 0 || !this.warnings.tryStart()) return;
    const lacksTopic = isSendFailed(error) && (error.reason === 'unavailable' || error.responseCode === ResponseCode.TOPIC_NOT_EXIST);
    const remedy = lacksTopic && this.topic === TRACE_TOPIC ? '. A broker has this topic only with traceTopicEnable=true' : '';
    this.parts.logger.log('warn', 'message traces were lost', { topic: this.topic, records: this.lost, error: messageOf(error) + remedy });
    this.lost = 0;
  }
}

function kindOf({ sysFlag, needsTimer, properties }: Payload): MessageKind {
  if ((sysFlag & SysFlag.TRANSACTION_PREPARED) !== 0) return 'half';
  return needsTimer === true || propertyOf(properties, PropertyName.DELAY) !== undefined ? 'delayed' : 'normal';
}

function endsOf(result: BatchResult, count: number): (at: number) => ConsumeEnd {
  try {
    const verdicts = verdictsOf(result, count);
    return (at) => (verdicts?.[at] === undefined ? 'success' : 'failed');
  } catch {
    // The consumer reports the wrong result itself.
    return () => 'failed';
  }
}
