import { PropertyName } from 'rocketmq-core/internal/protocol';

const ROCKETMQ_NAMES: ReadonlySet<string> = new Set(Object.values(PropertyName));

/** Properties that our clients and brokers add, and those that describe the encoding of the body (CloudEvents and rocketmq-spring). */
const OTHER_NAMES =
  /^(__|NEST_|CE_|(contentType|queueKey|retryReason|deadLetterReason|deadLetterOrigin|deadLetterOriginQueue|redrivenFrom|movedFrom|movedLetter)$)/;

/**
 * The properties of a message as an object that can be passed on to another send. Those that belong to this one message can be read by their names, but
 * are not enumerable: a send would refuse them, or they would give the new message the order, the identity or the encoding of this one.
 */
export function metadataOf(properties: ReadonlyMap<string, string>): Record<string, string> {
  const metadata = Object.fromEntries(properties);
  for (const name of properties.keys())
    if (ROCKETMQ_NAMES.has(name) || OTHER_NAMES.test(name)) Object.defineProperty(metadata, name, { enumerable: false });
  return metadata;
}
