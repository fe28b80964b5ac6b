// A request with STREAM_PROPERTY asks for Nest's form of a response: one reply for each value, and errors as Nest's filters produce them. A server that
// does not know the property sends one ordinary reply, which counts as a stream of one value.
import type { ReplyMessage } from 'rocketmq-core/client';
import { REPLY_GROUP } from 'rocketmq-core/internal/protocol';
import { AlreadyHandledError } from '../common/errors.js';
import { errorOfReply } from './reply-error.js';

/** In a request it is `true`. In a reply it identifies the delivery that has produced it, because a request may be delivered more than once. */
export const STREAM_PROPERTY = 'NEST_REPLY_STREAM';
/** The position of a reply in its stream, from 0. */
export const INDEX_PROPERTY = 'NEST_REPLY_INDEX';
/** Marks each reply that is not the last one. */
export const MORE_PROPERTY = 'NEST_REPLY_MORE';
/** Marks a reply whose value is `undefined`. Its body is only a placeholder, because a body cannot be empty. */
export const EMPTY_PROPERTY = 'NEST_REPLY_EMPTY';

type SequencedReply = Pick<ReplyMessage, 'body' | 'properties'>;

/** The name under which a group sends the replies of a stream that a redelivery can continue. */
export const partialNameOf = (group: string): string => `${group}:partial`;

/** Selects the replies of one delivery, each of them once. The replier sends a reply only when the requester has the previous one. */
export class ReplySequence {
  private stream: string | undefined;
  private responder: string | undefined;
  private nextIndex = 0;

  roleOf(reply: SequencedReply): 'ignored' | 'partial' | 'last' {
    const { properties } = reply;
    const stream = properties.get(STREAM_PROPERTY) ?? '';
    this.stream ??= stream;
    const index = Number(properties.get(INDEX_PROPERTY) ?? 0);
    if (stream !== this.stream) return this.cannotContinue(reply) ? 'last' : 'ignored';
    if (index < this.nextIndex) return 'ignored';
    this.responder = properties.get(REPLY_GROUP);
    this.nextIndex = index + 1;
    return properties.has(MORE_PROPERTY) ? 'partial' : 'last';
  }

  /** Whether a redelivery to the same group has found no stored reply. It then cannot know the id of the stream that it has to end. */
  private cannotContinue(reply: SequencedReply): boolean {
    const group = reply.properties.get(REPLY_GROUP);
    return this.responder === (group && partialNameOf(group)) && errorOfReply(reply) instanceof AlreadyHandledError;
  }
}
