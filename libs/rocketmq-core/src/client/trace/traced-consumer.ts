import type { PushConsumerSettings } from '../config/consumer-options.js';
import type { BatchListener } from '../message-types.js';
import type { TraceSource } from '../tracer.js';
import type { MessageTracer } from './message-tracer.js';

/** The same settings with a listener whose calls are traced. */
export function tracedConsumer(settings: PushConsumerSettings, trace: TraceSource<MessageTracer>): PushConsumerSettings {
  if (trace === undefined) return settings;
  const listener: BatchListener = (messages, context) => {
    const tracer = trace();
    return tracer === undefined ? settings.listener(messages, context) : tracer.consume(settings.listener, messages, context);
  };
  return { ...settings, listener };
}
