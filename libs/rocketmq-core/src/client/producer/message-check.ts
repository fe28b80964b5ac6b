import { resolveProducerOptions, type ProducerOptions } from '../config/producer-options.js';
import type { OutgoingMessage } from '../message-types.js';
import { checkAssumedSize, checkMessage, singlePayload } from './outgoing.js';

/**
 * Returns the check for a message that a producer with these options will send later. The check throws InvalidInput. It limits the body before its
 * compression, because the message is stored in that form, and the producer of an earlier release may be the one that sends it. Its last argument is
 * the limit of the brokers, if that is known, which applies after the compression.
 */
export function messageCheck(
  options: ProducerOptions,
): (message: OutgoingMessage, shardingKey: string | undefined, messageId: string, brokerSizeMax?: number) => void {
  const settings = resolveProducerOptions(options);
  const { maxMessageSize, fifoShardingKey: isFifo } = settings;
  return (message, shardingKey, messageId, brokerSizeMax) => {
    const checked = checkMessage(message, { maxMessageSize, isFifo, shardingKey, messageId });
    if (brokerSizeMax !== undefined) checkAssumedSize(singlePayload(checked, settings).body, { maxMessageSize: brokerSizeMax });
  };
}

/** Returns the check that a producer with these options makes of a body. The check throws InvalidInput, and compresses only a large body. */
export function bodyCheck(options: ProducerOptions): (body: Buffer) => void {
  const settings = resolveProducerOptions(options);
  return (body) => {
    if (body.length > 0 && body.length <= settings.maxMessageSize) return;
    singlePayload(checkMessage({ topic: 'any', body }, { maxMessageSize: settings.bodySizeMax, messageId: 'any' }), settings);
  };
}
