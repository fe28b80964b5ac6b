import { Logger } from '@nestjs/common';
import { createReply, isInvalidInput, type OutgoingMessage, type ReceivedMessage, type SendOptions } from 'rocketmq-core/client';
import { dlqTopic, REPLY_GROUP } from 'rocketmq-core/internal/protocol';
import { tap } from 'rxjs';
import { warnUnlessSilenced } from '../../common/heuristic-warnings.js';
import { RpcException } from '../../compat/microservices.js';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { asError } from '../../common/errors.js';
import { causeProperties } from '../../listener/cause.js';
import type { Caller } from '../../listener/listener-endpoint.js';
import type { ListenerSettings } from '../../listener/listener-options.js';
import { isOutcome } from '../../listener/outcome.js';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';
import { PRODUCER_GROUP } from '../../rocketmq.options.js';
import { isForeignEnvelope } from '../../topics/foreign-envelope.js';
import { encodedWithNulls } from '../../topics/json-writing.js';
import type { Codec, Encoded } from '../../topics/codec.js';
import { AwaitedResponse } from './awaited-response.js';
import { ERROR_PROPERTY, replyErrorOf, replyErrorOfCall, unsentReplyError } from '../../sending/reply-error.js';
import { MORE_PROPERTY, partialNameOf, STREAM_PROPERTY } from '../../sending/reply-stream.js';
import { StreamedResponse, type EncodedReply, type ReplyChannel, type Response, type Settled } from './streamed-response.js';
import { logStack } from '../../common/log-text.js';

type Properties = Readonly<Record<string, string>>;

/** A caller rejects further deliveries to a group that has replied. Until a stream that can be continued has ended, it therefore has another name. */
function responderOf(caller: Caller | undefined, { callState }: RocketMQContext, reply: Properties): Properties | undefined {
  const group = caller?.replyProperties[REPLY_GROUP];
  const mayContinue = group !== undefined && MORE_PROPERTY in reply && callState.response?.recorder?.hasKey === true;
  return mayContinue ? { [REPLY_GROUP]: partialNameOf(group) } : caller?.replyProperties;
}

/**
 * Answers requests with what their handlers return or throw. A reply that cannot be delivered is only logged: the requester may be gone, and the
 * request is consumed in any case.
 */
export class Replier {
  private readonly logger = new Logger(Replier.name);
  private readonly followsCallers: boolean;
  private checkBody: ((body: Buffer) => void) | undefined;
  private hasWarnedAboutStream = false;
  private hasWarnedAboutEnvelope = false;
  private hasWarnedAboutEvent = false;

  constructor(
    private readonly connection: RocketMQConnection,
    private readonly codec: Codec,
    { topics }: Pick<ListenerSettings, 'topics'>,
    private readonly patternHandler: string | undefined,
  ) {
    // A dead-letter listener is meant to see requests whose callers left long ago.
    this.followsCallers = !topics.some((topic) => topic.startsWith(dlqTopic('')));
  }

  /** Encodes a reply at once. Rejects if it cannot be sent. */
  async encoded(request: ReceivedMessage, value: unknown): Promise<Encoded> {
    const { receivedCheck, options } = this.connection;
    const codec = this.codec.reply ?? this.codec;
    const about = { topic: request.topic, tag: request.tags, keys: request.keys };
    const encoded = await encodedWithNulls(value, (one) => receivedCheck.encode(codec, one, { codec, about }));
    this.checkBody ??= this.connection.unwrap().bodyCheck({ ...options.producer, group: PRODUCER_GROUP });
    this.checkBody(Buffer.isBuffer(encoded) ? encoded : encoded.body);
    return encoded;
  }

  /** Begins the response to a request, in the form that its sender has asked for. */
  begin(context: RocketMQContext, isEventHandler = false): Response {
    const request = context.getMessage();
    const { call } = context.callState;
    const caller = call?.callerOf?.(request, (check, options) => this.produce(check, options));
    const reported =
      (send: EncodedReply): EncodedReply =>
      async (properties) => {
        const failure = await send({ ...properties, ...responderOf(caller, context, properties) });
        awaited?.sent(failure === undefined);
        if (failure === undefined && ERROR_PROPERTY in properties) context.callState.hasSentError = true;
        return failure;
      };
    const channel: ReplyChannel = {
      encode: (value) => reported(this.encode(request, value)),
      sendJson: (json, properties) => reported((all) => this.send(request, JSON.stringify(json), all))(properties),
    };
    const plain = request.properties.has(STREAM_PROPERTY) ? new StreamedResponse(context, channel) : this.singleResponse(context, channel);
    const response = isEventHandler && caller ? this.eventResponse(plain, caller, context) : plain;
    const awaited: AwaitedResponse | undefined =
      this.followsCallers && call && caller ? new AwaitedResponse(response, caller, call) : undefined;
    return awaited ?? response;
  }

  /**
   * An event handler replies, as it does over Nest's TCP transport. However, the first reply wins, so it withholds an empty reply or an error while
   * another group can give the real one. If no group has a value, the last one to finish replies.
   */
  private eventResponse(response: Response, caller: Caller, context: RocketMQContext): Response {
    return {
      get isStreaming() {
        return response.isStreaming === true;
      },
      observe: (stream) => response.observe(stream),
      reset: () => response.reset(),
      end: async (settled) => {
        const hasValue = settled.value !== undefined && !isOutcome(settled.value);
        if (!hasValue && (await caller.hasOtherGroups()) === true && response.isStreaming !== true) {
          // The next attempt may still return a value.
          if (settled.outcome.kind === 'retry' || !(await caller.abstain())) return;
        }
        await response.end(settled);
        if (hasValue && !this.hasWarnedAboutEvent && (await caller.hasOtherGroups()) === true) this.warnAboutEvent(context);
      },
    };
  }

  private warnAboutEvent(context: RocketMQContext): void {
    if (this.hasWarnedAboutEvent) return;
    this.hasWarnedAboutEvent = true;
    const text =
      'an event handler returned a value for a request that another group also receives, and the caller uses the first reply: ' +
      'return nothing if the handler only observes requests, or use @MessagePattern if the caller needs its value';
    warnUnlessSilenced(this.connection.options, 'event-reply', context.getListener(), text);
  }

  private singleResponse(context: RocketMQContext, channel: ReplyChannel): Response {
    let valueCount = 0;
    return {
      observe: (stream) => stream.pipe(tap(() => (valueCount += 1))),
      reset: () => void (valueCount = 0),
      end: async (settled) => {
        if (valueCount > 1 && context.callState.caught === undefined) this.warnAboutStream(context);
        await this.replyOnce(context, settled, channel);
      },
    };
  }

  /** Sends nothing for a request that will be delivered again. */
  private async replyOnce(context: RocketMQContext, { outcome, error, value }: Settled, channel: ReplyChannel): Promise<void> {
    if (outcome.kind === 'retry') return;
    const sendError = (body: unknown) => channel.sendJson(body, { [ERROR_PROPERTY]: 'true' });
    if (error !== undefined) await sendError(replyErrorOfCall(context.callState, error));
    else if (outcome.kind === 'reject') await sendError(replyErrorOf(new RpcException(outcome.reason ?? 'rejected')));
    else {
      const failure = await channel.encode(isOutcome(value) ? null : value)({});
      if (failure?.isInvalid === true) await sendError(unsentReplyError(context.callState));
    }
  }

  private warnAboutStream(context: RocketMQContext): void {
    if (this.hasWarnedAboutStream) return;
    this.hasWarnedAboutStream = true;
    this.logger.warn(
      `${context.getListener()} returned a stream of several values, but the requester receives only the last one: ` +
        'to receive all of them, send the request through a RocketMQClient',
    );
  }

  /** Only a handler with one of Nest's decorators can have been written for another transport. */
  private warnAboutEnvelope(value: unknown): void {
    if (this.patternHandler === undefined || this.hasWarnedAboutEnvelope || !isForeignEnvelope(value)) return;
    this.hasWarnedAboutEnvelope = true;
    warnUnlessSilenced(
      this.connection.options,
      'foreign-reply',
      Replier.name,
      `${this.patternHandler} returned what looks like a record of another transport, but the requester receives the whole object: return only the value`,
    );
  }

  private encode(request: ReceivedMessage, value: unknown): EncodedReply {
    this.warnAboutEnvelope(value);
    const encoding = this.encoded(request, value ?? null);
    // The reply may be sent much later, or never.
    encoding.catch(() => undefined);
    return async (more) => {
      try {
        const encoded = await encoding;
        const { body, properties } = Buffer.isBuffer(encoded) ? { body: encoded, properties: {} } : encoded;
        return await this.send(request, body, { ...properties, ...more });
      } catch (error) {
        this.logger.error(
          `failed to encode the reply to request ${request.messageId} on topic ${request.topic}`,
          logStack(asError(error).stack ?? ''),
        );
        return { error: asError(error), isInvalid: true };
      }
    };
  }

  private async produce(reply: OutgoingMessage, options?: SendOptions): Promise<void> {
    await (await this.connection.producer()).send(reply, options);
  }

  private async send(request: ReceivedMessage, body: Buffer | string, properties: Properties): ReturnType<ReplyChannel['sendJson']> {
    try {
      await this.produce(createReply(request, body, { properties: { ...properties, ...causeProperties(request) } }));
      return undefined;
    } catch (thrown) {
      const error = asError(thrown);
      this.logger.warn(`failed to deliver the reply to request ${request.messageId} on topic ${request.topic}: ${error.message}`);
      return { error, isInvalid: isInvalidInput(error) };
    }
  }
}
