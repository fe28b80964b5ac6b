import type { Codec } from './codec.js';
import type { TopicType, Undeclared } from './topic-type.js';

const brand = Symbol.for('nest-rocketmq.topic');

/** A typed topic: destination, codec, and the types of payload and reply. Created by `defineTopics`. */
export interface TopicRef<In = unknown, Out = In, Reply = unknown, Type extends TopicType = Undeclared, ReplyIn = unknown> {
  readonly topic: string;
  /** When undefined, listeners get messages of every tag, and sends have none. */
  readonly tag: string | undefined;
  readonly codec: Codec;
  /** When undefined, the topic takes every kind of message. */
  readonly type?: Type;
  /** @internal */
  readonly hasReply?: true;
  readonly [brand]: TopicTypes<In, Out, Reply, ReplyIn>;
}

/** Carries only types; no value has these members. */
interface TopicTypes<In, Out, Reply, ReplyIn> {
  /** A function type, so that a topic with a wider payload type is not assignable to one with a narrower type. */
  readonly send?: (payload: In) => void;
  readonly receive?: Out;
  readonly reply?: Reply;
  /** What a listener returns, before the requester's schema has parsed it. */
  readonly respond?: ReplyIn;
}

/** The payload type for senders. */
export type PayloadOf<R> = R extends TopicRef<infer In, unknown, unknown> ? In : never;
/** The payload type for listeners. */
export type ReceivedOf<R> = R extends TopicRef<never, infer Out, unknown> ? Out : never;
/** The reply type of requests. */
export type ReplyOf<R> = R extends TopicRef<never, unknown, infer Reply> ? Reply : never;

export const topicRef = <In, Out, Reply>(parts: Omit<TopicRef, typeof brand>): TopicRef<In, Out, Reply> => ({
  ...parts,
  [brand]: {},
});

export const isTopicRef = (value: unknown): value is TopicRef => typeof value === 'object' && value !== null && brand in value;
