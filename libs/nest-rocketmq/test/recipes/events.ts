// src/events.ts
import { Injectable } from '@nestjs/common';
import {
  OrderlyListener,
  RocketMQClient,
  RocketMQConnection,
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
  const names = [events].flat();
  const wildcard = names.find((name) => name !== '*' && name.includes('*'));
  if (wildcard) throw new Error(`list the events of ${wildcard} by name`);
  return (target: object, method: string, descriptor: PropertyDescriptor) => {
    // A method has one listener, to which further decorators add their events.
    const first = Reflect.getOwnMetadata('events', target, method) as
      | { group: string; tags: string[] }
      | undefined;
    if (first !== undefined) {
      if (first.group !== group) throw new Error(`${method} has two groups`);
      first.tags.push(...names);
      return;
    }
    const tags = [...names];
    Reflect.defineMetadata('events', { group, tags }, target, method);
    const tag = () => (tags.includes('*') ? '*' : tags.join(' || '));
    const options = { topic: 'events', selector: { tag }, group, codec };
    OrderlyListener(options)(target, method, descriptor);
  };
}

interface EmitOptions {
  /** Events keep their order only if they have the same key. */
  key?: string;
}

@Injectable()
export class EventEmitter2 {
  private readonly client: RocketMQClient;

  constructor(connection: RocketMQConnection) {
    this.client = new RocketMQClient({ connection });
  }

  emit(event: string, payload?: unknown, options?: EmitOptions) {
    this.send(event, payload, options?.key);
  }

  async emitAsync(event: string, payload?: unknown, options?: EmitOptions) {
    await lastValueFrom(this.send(event, payload, options?.key));
  }

  private send(tag: string, payload: unknown, shardingKey = 'events') {
    const record = new RocketMQRecord(payload, { codec, shardingKey });
    return this.client.emit({ topic: 'events', tag }, record);
  }
}
