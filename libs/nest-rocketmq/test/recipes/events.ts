// src/events.ts
import { Injectable, Logger } from '@nestjs/common';
import { RocketMQListener, RocketMQTemplate, type Codec } from 'nest-rocketmq';

// Plain JSON would turn dates into strings.
function markDate(this: Record<string, unknown>, key: string, value: unknown) {
  return this[key] instanceof Date ? { $date: value } : value;
}

const codec: Codec = {
  encode: (payload) => Buffer.from(JSON.stringify(payload ?? null, markDate)),
  decode: (body): unknown =>
    JSON.parse(body.toString(), (_, value: { $date?: string } | null) =>
      value?.$date ? new Date(value.$date) : value,
    ),
};

export function OnEvent(events: string | string[], group: string) {
  const tag = [events].flat().join(' || ');
  if (tag !== '*' && tag.includes('*'))
    throw new Error(`list the events of ${tag} by name`);
  return RocketMQListener({
    topic: 'events',
    selector: { tag },
    group,
    codec,
  });
}

@Injectable()
export class EventEmitter2 {
  constructor(private readonly template: RocketMQTemplate) {}

  async emitAsync(event: string, payload?: unknown) {
    await this.template.send('events', payload, { tag: event, codec });
  }

  // Callers do not await this method, so it must not reject.
  emit(event: string, payload?: unknown) {
    this.emitAsync(event, payload).catch((error: unknown) =>
      Logger.error(`${event} may be lost: ${String(error)}`, 'Events'),
    );
  }
}
