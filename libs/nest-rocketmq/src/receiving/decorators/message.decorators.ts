import type { PipeTransform } from '@nestjs/common';
import { Ctx } from '../../compat/microservices.js';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';

// `@Ctx` accepts pipes, although its type does not. Built on `@Ctx` instead of createParamDecorator, these decorators work on controllers and on
// providers alike.
const ctxWith = Ctx as (...pipes: PipeTransform[]) => ParameterDecorator;

function fromContext(pick: (context: RocketMQContext) => unknown): ParameterDecorator {
  return ctxWith({ transform: (context: RocketMQContext) => pick(context) });
}

/** Injects the ReceivedMessage. In a batch listener, this is the first message of the batch. */
export const Message = (): ParameterDecorator => fromContext((context) => context.getMessage());

/** Injects all messages of a batch as a ReceivedMessage[]. Without `batch`, the array contains one message. */
export const Messages = (): ParameterDecorator => fromContext((context) => context.getMessages());

/** Injects the value of a message property, or undefined if it is not set. Without a name, it injects an object with all properties. */
export const MessageProperties = (name?: string): ParameterDecorator =>
  fromContext((context) =>
    name === undefined ? Object.fromEntries(context.getMessage().properties) : context.getMessage().properties.get(name),
  );

/** Injects the business keys of the message as an array of strings. */
export const MessageKeys = (): ParameterDecorator => fromContext((context) => context.getKeys());

/** Injects the message body as a Buffer, which has been decompressed but not decoded. */
export const MessageBody = (): ParameterDecorator => fromContext((context) => context.getMessage().body);

/** Injects the message id that the producer assigned. It stays the same when the message is redelivered. */
export const MessageId = (): ParameterDecorator => fromContext((context) => context.getMessage().messageId);

/** Injects the topic that the message was sent to. */
export const MessageTopic = (): ParameterDecorator => fromContext((context) => context.getTopic());

/** Injects the tag of the message, or undefined if it has none. */
export const MessageTag = (): ParameterDecorator => fromContext((context) => context.getTag());

/** Injects the number of this delivery attempt, starting at 1. */
export const MessageAttempt = (): ParameterDecorator => fromContext((context) => context.getAttempt());

/**
 * Injects the AbortSignal of the call. It fires after `handlerTimeoutMs`, when the queue is reassigned to another consumer, and at the
 * shutdown deadline.
 */
export const MessageSignal = (): ParameterDecorator => fromContext((context) => context.getSignal());
