// The ids travel as properties. An additional key would change what consumers in other languages read, and how a topic is compacted.
import type { ReceivedMessage } from 'rocketmq-core/client';
import type { RocketMQContext } from './rocketmq.context.js';

export const CAUSE_ID = 'NEST_CAUSE_ID';
export const ROOT_ID = 'NEST_ROOT_ID';
/** Marks a message that an idempotent listener sends back to the topic of its cause, so that any process can tell it from a duplicate. */
export const CAUSE_KEY = 'NEST_CAUSE_KEY';

/** Returns the properties that link a new message to its cause, and to the first message in the chain. */
export const causeProperties = ({ messageId, properties }: ReceivedMessage): Record<string, string> => ({
  [CAUSE_ID]: messageId,
  [ROOT_ID]: properties.get(ROOT_ID) ?? messageId,
});

/**
 * Finds the message of a delivery that a send belongs to.
 * @param named the `cause` option of the send
 * @param sent the payload of the send, which identifies the cause if the listener forwards an object that it has received
 * @returns undefined if the send does not identify exactly one message of a batch
 */
export function causeIn(context: RocketMQContext, named: unknown, sent: unknown): ReceivedMessage | undefined {
  const messages = context.getMessages();
  if (messages.length === 1) return messages[0];
  const wanted = named ?? (Object(sent) === sent ? sent : undefined);
  if (wanted === undefined) return undefined;
  const { payloads = [] } = context.callState;
  const at = payloads.indexOf(wanted);
  if (at === -1) return messages.find((message) => message === wanted);
  return payloads.includes(wanted, at + 1) ? undefined : messages[at];
}
