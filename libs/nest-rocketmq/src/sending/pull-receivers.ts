import type { LitePullConsumer, ReceivedMessage } from 'rocketmq-core/client';
import type { Codec } from '../topics/codec.js';
import type { RocketMQConnection } from '../connection/rocketmq.connection.js';
import { asError } from '../common/errors.js';

export interface ReceiveOptions {
  /** The consumer group. Default: `group` under `pull` of the connection. */
  readonly group?: string;
  /** How long to wait for messages, in milliseconds; 0 does not wait. Default 5000. */
  readonly timeoutMs?: number;
  /** Aborts the call. */
  readonly signal?: AbortSignal;
  /** How bodies are decoded. Default: the codec of the typed topic, otherwise that of the connection. */
  readonly codec?: Codec;
}

/** A message that `receive` returned. */
export interface PulledPayload<T = unknown> {
  /** The decoded payload; undefined when `undecodable` has an error. */
  readonly payload: T | undefined;
  /** Why the body could not be decoded. */
  readonly undecodable: Error | undefined;
  readonly message: ReceivedMessage;
}

export interface PullSource {
  readonly topic: string;
  readonly tag: string | undefined;
}

interface Receiver {
  readonly place: string;
  readonly consumer: Promise<LitePullConsumer>;
}

const textOf = ({ topic, tag = '*' }: PullSource) => `${topic}:${tag}`;

/** The pull consumers behind `receive`: one for each group, with one topic each. The client stops them when the connection closes. */
export class PullReceivers {
  private readonly byGroup = new Map<string, Receiver>();

  constructor(private readonly connection: RocketMQConnection) {}

  /** @throws Error without a group, or when the group receives from another topic; OperationFailed */
  async poll(place: PullSource, { group, timeoutMs, signal }: ReceiveOptions): Promise<readonly ReceivedMessage[]> {
    const name = group ?? this.connection.options.pull?.group;
    if (name === undefined)
      throw new Error('receive() requires a consumer group: pass it in the call, or set "pull.group" in the connection options');
    const consumer = await this.receiver(name, place);
    return consumer.poll(timeoutMs, signal === undefined ? {} : { signal });
  }

  private async receiver(group: string, place: PullSource): Promise<LitePullConsumer> {
    const known = this.byGroup.get(group);
    // All members of a group need equal subscriptions.
    if (known !== undefined && known.place !== textOf(place)) {
      throw new Error(`group ${group} is already used to receive from ${known.place}: use another group for ${textOf(place)}`);
    }
    if (known !== undefined) return known.consumer;
    const consumer = this.startConsumer(group, place);
    this.byGroup.set(group, { place: textOf(place), consumer });
    consumer.catch(() => this.byGroup.delete(group));
    return consumer;
  }

  private async startConsumer(group: string, { topic, tag }: PullSource): Promise<LitePullConsumer> {
    const client = await this.connection.start();
    const consumer = client.litePullConsumer({ ...this.connection.options.pull, group });
    await consumer.subscribe(topic, tag);
    await consumer.start();
    return consumer;
  }
}

export async function pulledPayload<T>(message: ReceivedMessage, codec: Codec): Promise<PulledPayload<T>> {
  if (message.undecodable !== undefined) return { payload: undefined, undecodable: message.undecodable, message };
  try {
    return { payload: (await codec.decode(message.body, message)) as T, undecodable: undefined, message };
  } catch (error) {
    return { payload: undefined, undecodable: asError(error), message };
  }
}
