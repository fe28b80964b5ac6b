export { messageTypeOf } from 'rocketmq-core/internal/broker';

/** The property in which OpenTelemetry, and so the Nest transport, passes a trace on. The SDKs have the field `trace_context` for it. */
export const TRACEPARENT = 'traceparent';
