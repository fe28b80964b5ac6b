import { resolveProducerOptions, type ProducerOptions } from '../config/producer-options.js';
import type { OutgoingMessage } from '../message-types.js';
import { checkMessage, singlePayload } from './outgoing.js';

/**
 * Returns the check for a message that a producer with these options will send later. The check throws InvalidInput. It limits the body before its
 * compression, because the message is stored in that form, and the producer of an earlier release may be the one that sends it.
 */
export function messageCheck(
  options: ProducerOptions,
): (message: OutgoingMessage, shardingKey: string | undefined, messageId: string) => void {
  const { maxMessageSize, fifoShardingKey: isFifo } = resolveProducerOptions(options);
  return (message, shardingKey, messageId) => void checkMessage(message, { maxMessageSize, isFifo, shardingKey, messageId });
}

/** Returns the check that a producer with these options makes of a body. The check throws InvalidInput, and compresses only a large body. */
export function bodyCheck(options: ProducerOptions): (body: Buffer) => void {
  const settings = resolveProducerOptions(options);
  return (body) => {
    if (body.length > 0 && body.length <= settings.maxMessageSize) return;
    singlePayload(checkMessage({ topic: 'any', body }, { maxMessageSize: settings.bodySizeMax, messageId: 'any' }), settings);
  };
}
