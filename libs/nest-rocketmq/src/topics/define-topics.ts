import { InvalidInput } from 'rocketmq-core/client';
import { type Codec, jsonCodec } from './codec.js';
import type { SchemaInput, SchemaOutput, StandardSchema } from './standard-schema.js';
import { topicCodec } from './topic-codec.js';
import { topicRef, type TopicRef } from './topic-ref.js';
import { topicTypes, type TopicType, type Undeclared } from './topic-type.js';

/** A payload type without a schema, which only the compiler checks. Created by `payloadOf`. */
export interface PayloadType<T> {
  readonly '~payload'?: T;
}

type Shape = PayloadType<unknown> | StandardSchema;

export interface TopicDefinition {
  /** Name of the topic. */
  readonly topic: string;
  /** The tag of sent messages, and of those that listeners get. Default: no tag, and listeners get all messages of the topic. */
  readonly tag?: string;
  /**
   * The one kind of message that the topic takes, as hosted clusters and Apache's proxy demand. A send of another kind does not compile, and the
   * topic is created with this type. Default: every send compiles.
   */
  readonly type?: TopicType;
  /**
   * The payload: `payloadOf<T>()`, or a Standard Schema (zod, valibot, arktype), which validates each message before it is sent and when it arrives.
   */
  readonly payload: Shape;
  /** The reply to a request, in the same way. Default: any. */
  readonly reply?: Shape;
  /** How bodies are encoded. Default JSON, whatever codec the connection has: both sides of a topic must agree. */
  readonly codec?: Codec;
}

type InOf<S> = S extends StandardSchema ? SchemaInput<S> : S extends PayloadType<infer T> ? T : unknown;
type OutOf<S> = S extends StandardSchema ? SchemaOutput<S> : S extends PayloadType<infer T> ? T : unknown;

/** The typed topics, under the names that `defineTopics` got. */
export type Topics<D extends Readonly<Record<string, TopicDefinition>>> = {
  readonly [K in keyof D]: TopicRef<
    InOf<D[K]['payload']>,
    OutOf<D[K]['payload']>,
    D[K] extends { reply: infer R } ? OutOf<R> : unknown,
    D[K] extends { type: infer T extends TopicType } ? T : Undeclared,
    D[K] extends { reply: infer R } ? InOf<R> : unknown
  >;
};

/** Declares the type of a payload without a validation at run time: `payloadOf<Order>()`. */
export const payloadOf = <T>(): PayloadType<T> => ({});

/**
 * Declares topics and their payload types in one place for producers and consumers. `template.send(topics.orderPlaced, order)` and
 * `@RocketMQListener(topics.orderPlaced, { group })` then do not compile with another payload.
 * @throws InvalidInput when a type is unknown, or a topic has two
 */
export function defineTopics<const D extends Readonly<Record<string, TopicDefinition>>>(definitions: D): Topics<D> {
  declaredTypes(Object.values(definitions));
  const refs = Object.entries(definitions).map(([name, definition]) => [name, refOf(definition)] as const);
  return Object.fromEntries(refs) as unknown as Topics<D>;
}

/** The type of each topic that has one. @throws InvalidInput when a type is unknown, or a topic has two */
export function declaredTypes(declarations: readonly Pick<TopicDefinition, 'topic' | 'type'>[]): ReadonlyMap<string, TopicType> {
  const types = new Map<string, TopicType>();
  for (const { topic, type } of declarations) {
    if (type === undefined) continue;
    if (!topicTypes.includes(type))
      throw new InvalidInput('type', `topic ${topic} has the unknown type ${type}: use one of ${topicTypes.join(', ')}`);
    const other = types.get(topic) ?? type;
    if (other !== type)
      throw new InvalidInput('type', `topic ${topic} is declared with the types ${other} and ${type}: use a separate topic for each type`);
    types.set(topic, type);
  }
  return types;
}

function refOf({ topic, tag, type, codec = jsonCodec, payload, reply }: TopicDefinition): TopicRef<never, unknown> {
  const where = tag === undefined ? topic : `${topic}:${tag}`;
  const checked = topicCodec(codec, { where, payload, reply });
  return topicRef({ topic, tag, codec: checked, ...(type && { type }), ...(reply && { hasReply: true }) });
}
