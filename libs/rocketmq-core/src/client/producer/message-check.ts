import { resolveProducerOptions, type ProducerOptions } from '../config/producer-options.js';
import type { OutgoingMessage } from '../message-types.js';
import { checkAssumedSize, checkMessage, singlePayload } from './outgoing.js';

/** Returns the check for a message that a producer with these options will send later. The check throws InvalidInput. */
export function messageCheck(
  options: ProducerOptions,
): (message: OutgoingMessage, shardingKey: string | undefined, messageId: string) => void {
  const settings = resolveProducerOptions(options);
  const { bodySizeMax: maxMessageSize, fifoShardingKey: isFifo } = settings;
  return (message, shardingKey, messageId) => {
    const checked = checkMessage(message, { maxMessageSize, isFifo, shardingKey, messageId });
    if (checked.body.length > settings.maxMessageSize) checkAssumedSize(singlePayload(checked, settings).body, settings);
  };
}
