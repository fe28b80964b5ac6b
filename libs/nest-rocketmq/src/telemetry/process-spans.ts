import type { MessageQueue, ReceivedMessage } from 'rocketmq-core/client';
import { PropertyName, shardingKeyOf } from 'rocketmq-core/internal/protocol';
import { failureOf, isLastOfCall, type DeliveryObserver, type DeliveryReport } from './delivery-observer.js';
import type { Guard } from './guard.js';
import { Messaging, operationAttributes, serverAttributes } from './messaging-attributes.js';
import type { RocketMQContext } from '../listener/rocketmq.context.js';
import { extractContext, linksTo, TRACER, type SpanSettings, type TracingApi, type TracingSpan } from './tracing-api.js';
import { shownError } from '../common/query-errors.js';

interface CallSpan {
  readonly span: TracingSpan;
  hasFailed: boolean;
}

/**
 * Creates a span for each listener call, by the messaging conventions of OpenTelemetry. It has a link to the span that sent each message. The sender
 * of a single message is also the parent. The context that was active when the consumer started is ignored.
 */
export class ProcessSpans implements DeliveryObserver {
  private readonly spans = new WeakMap<RocketMQContext, CallSpan>();

  constructor(
    private readonly api: TracingApi,
    private readonly namespace: string,
    private readonly guard: Guard,
  ) {}

  around<T>(context: RocketMQContext, run: () => Promise<T>): Promise<T> {
    const { api } = this;
    // Each access to `properties` builds a new map.
    const properties = context.getMessages().map((message) => Object.fromEntries(message.properties));
    const senders = properties.map((one) => extractContext(api, one, this.guard));
    // A batch has several senders, so none of them is the parent.
    const parent = (senders.length === 1 ? senders[0] : api.ROOT_CONTEXT) as never;
    const settings = {
      kind: api.SpanKind.CONSUMER,
      attributes: { ...attributesOf(context, properties[0]?.[PropertyName.CORRELATION_ID]), [Messaging.NAMESPACE]: this.namespace },
      links: linksTo(api, senders),
    };
    const span = this.guard(() => api.trace.getTracer(TRACER).startSpan(`process ${context.getTopic()}`, settings, parent));
    if (span === undefined) return api.context.with(parent, run);
    this.spans.set(context, { span, hasFailed: false });
    return api.context.with(api.trace.setSpan(parent, span as never) as never, run);
  }

  ended(report: DeliveryReport): void {
    const call = this.spans.get(report.context);
    if (call === undefined) return;
    const { span } = call;
    const { end } = report;
    const error = report.error && shownError(report.error);
    if (error !== undefined) span.recordException(error);
    const failure = failureOf(report);
    if (failure !== undefined && !call.hasFailed) {
      call.hasFailed = true;
      span.setAttribute(Messaging.ERROR_TYPE, failure);
      span.setStatus({ code: this.api.SpanStatusCode.ERROR, message: error?.message ?? end });
    }
    if (isLastOfCall(report)) span.end();
  }

  endedWithoutReport(context: RocketMQContext): void {
    this.spans.get(context)?.span.end();
  }
}

function attributesOf(context: RocketMQContext, conversation: string | undefined): SpanSettings['attributes'] {
  const messages = context.getMessages();
  const call = {
    ...operationAttributes('process', 'process', context.getTopic()),
    [Messaging.GROUP]: context.getGroup(),
  };
  if (messages.length > 1) return { ...call, [Messaging.MESSAGE_COUNT]: messages.length };
  return {
    ...call,
    ...messageAttributes(context.getMessage()),
    ...(conversation !== undefined && { [Messaging.CONVERSATION_ID]: conversation }),
  };
}

function messageAttributes({ messageId, tags, keys, queue, storeHost, properties }: ReceivedMessage): SpanSettings['attributes'] {
  const shardingKey = shardingKeyOf(properties);
  return {
    [Messaging.MESSAGE_ID]: messageId,
    [Messaging.PARTITION]: partitionOf(queue),
    ...serverAttributes(storeHost),
    ...(shardingKey !== undefined && { [Messaging.MESSAGE_GROUP]: shardingKey }),
    ...(tags !== undefined && { [Messaging.TAG]: tags }),
    ...(keys.length > 0 && { [Messaging.KEYS]: [...keys] }),
  };
}

/** Queue ids are unique only within a broker. */
export const partitionOf = ({ brokerName, queueId }: MessageQueue): string => `${brokerName}:${queueId}`;
