import type { PushConsumerOptions } from '../config/consumer-options.js';
import type { PushConsumer } from '../consumer/push/push-consumer.js';
import { InvalidInput } from '../errors.js';
import type { ReceivedMessage } from '../message-types.js';
import type { Producer } from '../producer/producer.js';
import { movedMessage, orderKey } from './moved-message.js';

export interface MovePileUpOptions {
  /** The group that is behind. It must have no other consumer online. */
  readonly group: string;
  /** The topic whose messages are moved. */
  readonly from: string;
  /** The topic that receives the messages. It must exist, with more queues. */
  readonly to: string;
  /**
   * Messages with the same key keep their order. Default: the sharding key, or the first business key. Messages without a key are spread over all
   * queues.
   */
  readonly keyOf?: (message: ReceivedMessage) => string | undefined;
  /** Further settings of the consumer, for example `followQueueDoubling`. */
  readonly consumer?: Partial<Omit<PushConsumerOptions, 'group' | 'subscriptions' | 'onMessage' | 'onBatch' | 'orderly'>>;
}

/** The part of `ClientInstance` that the move uses. */
export interface PileUpClient {
  pushConsumer(options: PushConsumerOptions): PushConsumer;
  producer(options: { readonly group: string; readonly autoCreateTopic?: boolean }): Producer;
}

/** With this limit a failed message blocks its queue for ever and never becomes a dead letter. */
const FOR_EVER = 0x7fffffff;

/** All topics of a group share its retry topic. `from` may include the namespace, which the topic of a message never does. */
const isOfOtherTopic = ({ topic, queue }: ReceivedMessage, from: string): boolean =>
  queue.topic !== from && topic !== from && !from.endsWith(`%${topic}`);

/** A running move. */
export interface PileUpMove {
  /** Messages that were moved until now. */
  readonly moved: number;
  /** Completes the messages in progress and ends the move. */
  stop(): Promise<void>;
}

/**
 * Moves the messages that a group has not consumed to a topic with more queues, so that more consumers can share them. Stop the consumers of the
 * group first: the move consumes in their place. It reads each queue in order and sends each message before it takes the next one of that queue, so
 * the order of every key is kept. The offset moves only after a copy is confirmed. When the answer to a send is lost, the message may be moved twice;
 * both copies have the same `movedFrom` property.
 * @throws InvalidInput; OperationFailed when no name server answers
 */
export async function movePileUp(client: PileUpClient, options: MovePileUpOptions): Promise<PileUpMove> {
  const { group, from, to, keyOf = orderKey } = options;
  if (from === to) throw new InvalidInput('to', 'the source and target topics must be different');
  const sending = { group: `${group}_move`, autoCreateTopic: false, isBuiltIn: true };
  const producer = client.producer(sending);
  let moved = 0;
  /** The ids of the copies that are not confirmed yet, by the place of their original. */
  const copyIds = new Map<string, string>();
  const consumer = client.pushConsumer({
    consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
    ...options.consumer,
    group,
    subscriptions: new Map([[from, '*']]),
    orderly: true,
    maxReconsumeTimes: FOR_EVER,
    onMessage: async (message, { signal }) => {
      if (isOfOtherTopic(message, from))
        throw new Error(`a retry from ${message.topic} is not moved, so it and the later retries wait for the consumers of ${group}`);
      const key = keyOf(message);
      // The messages of an inner batch share their offset id.
      const place = `${message.offsetMessageId} ${message.queueOffset}`;
      const messageId = copyIds.get(place) ?? producer.newMessageId();
      copyIds.set(place, messageId);
      await producer.send(movedMessage(message, to), { signal, messageId, shardingKey: key, needsConfirmation: true });
      copyIds.delete(place);
      moved += 1;
    },
  });
  await producer.start();
  try {
    await consumer.start();
  } catch (error) {
    await producer.shutdown();
    throw error;
  }
  return {
    get moved() {
      return moved;
    },
    stop: async () => {
      await consumer.shutdown();
      await producer.shutdown();
    },
  };
}
