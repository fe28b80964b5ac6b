// src/events.ts
import { Injectable } from '@nestjs/common';
import {
  RocketMQClient,
  RocketMQConnection,
  RocketMQListener,
  RocketMQRecord,
  type Codec,
} from 'nest-rocketmq';
import { lastValueFrom } from 'rxjs';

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
  private readonly client: RocketMQClient;

  constructor(connection: RocketMQConnection) {
    this.client = new RocketMQClient({ connection });
  }

  emit(event: string, payload?: unknown) {
    this.send(event, payload);
  }

  async emitAsync(event: string, payload?: unknown) {
    await lastValueFrom(this.send(event, payload));
  }

  private send(tag: string, payload: unknown) {
    const record = new RocketMQRecord(payload, { codec });
    return this.client.emit({ topic: 'events', tag }, record);
  }
}
