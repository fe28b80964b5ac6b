import type { Clock, ReplyMessage, SendResult } from 'rocketmq-core/client';
import { storeHostOf } from 'rocketmq-core/internal/client';
import { asError, errorTypeOf } from '../common/errors.js';
import type { Guard } from './guard.js';
import { Messaging, serverAttributes } from './messaging-attributes.js';
import { type SendInterceptor, type SendKind, errorsIn } from './send-hooks.js';
import { extractContext, linksTo, traceProperties, TRACER, type TracingApi, type TracingSpan } from './tracing-api.js';
import { partitionOf } from './process-spans.js';
import { propertiesOf, sendAttributes } from './send-attributes.js';
import { shownError } from '../common/query-errors.js';

/**
 * Creates a span for each send and adds its context to the properties of the messages (W3C `traceparent`). A message that already has a context keeps
 * it, and the span has a link to it.
 */
export function sendSpans(api: TracingApi, clock: Pick<Clock, 'now'>, namespace: string, guard: Guard): SendInterceptor {
  return async (sending, next) => {
    const { kind, messages } = sending;
    const active = api.context.active() as never;
    const brought = messages.map((message) => linksTo(api, [extractContext(api, propertiesOf(message), guard)]));
    const settings = {
      // By the conventions a span is of kind PRODUCER when it creates the context of a message.
      kind: brought.every((links) => links.length > 0) ? api.SpanKind.CLIENT : api.SpanKind.PRODUCER,
      attributes: { ...sendAttributes(sending, clock), [Messaging.NAMESPACE]: namespace },
      links: brought.flat(),
    };
    const span = guard(() => api.trace.getTracer(TRACER).startSpan(`${kind} ${messages[0]?.topic ?? ''}`, settings, active));
    if (span === undefined) return next();
    const context = api.trace.setSpan(active, span as never) as never;
    const carrier = traceProperties(api, context, guard);
    const traced = messages.map((message, at) =>
      brought[at]?.length === 0 ? { ...message, properties: { ...propertiesOf(message), ...carrier } } : message,
    );
    try {
      const result = await api.context.with(context, () => next(traced));
      describeResult(span, kind, result);
      const failure = errorsIn(result, messages.length).find((error) => error !== undefined);
      if (failure !== undefined) recordFailure(api, span, failure);
      return result;
    } catch (error) {
      recordFailure(api, span, asError(error));
      throw error;
    } finally {
      guard(() => span.end());
    }
  };
}

function recordFailure(api: TracingApi, span: TracingSpan, failure: Error): void {
  const shown = shownError(failure);
  span.recordException(shown);
  span.setAttribute(Messaging.ERROR_TYPE, errorTypeOf(failure));
  span.setStatus({ code: api.SpanStatusCode.ERROR, message: shown.message });
}

/** Adds the attributes that the answer of the broker provides. An interceptor may have replaced the result. */
function describeResult(span: TracingSpan, kind: SendKind, result: unknown): void {
  if (Object(result) !== result) return;
  if (kind === 'send' || kind === 'transaction') {
    const { messageId, queue, offsetMessageId = '' } = result as Partial<SendResult>;
    if (messageId !== undefined) span.setAttribute(Messaging.MESSAGE_ID, messageId);
    if (queue !== undefined && queue.queueId >= 0) span.setAttribute(Messaging.PARTITION, partitionOf(queue));
    const broker = storeHostOf(offsetMessageId);
    if (broker !== undefined) span.setAttributes?.(serverAttributes(broker));
  }
  const { correlationId } = result as Partial<ReplyMessage>;
  if (kind === 'request' && correlationId !== undefined) span.setAttribute(Messaging.CONVERSATION_ID, correlationId);
}
