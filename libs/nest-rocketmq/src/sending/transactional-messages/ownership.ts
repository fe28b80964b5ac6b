// A broker sends a check to any member of the producer group. A service that did not send the message has no record of its transaction, and
// must not take that for a rollback. Each message therefore says who may decide it.
import { Logger } from '@nestjs/common';
import type { OutgoingMessage, ReceivedMessage } from 'rocketmq-core/client';
import { propertiesOf } from '../../telemetry/send-attributes.js';
import type { NamedTransactionListener } from './transaction-listener.js';

export const LISTENER_PROPERTY = 'NEST_TX_LISTENER';
/** The id of a row in the sender's transaction log, or the destination of its transaction listener. A stored message may lack it. */
export const OWNER_PROPERTY = 'NEST_TX_OWNER';

/** A listener with this name also decides the messages of clients in other languages, as it does without Nest. */
const DEFAULT_LISTENER = 'default';

type Listener = Pick<NamedTransactionListener, 'name' | 'topic' | 'tag'>;

/** For an `unproven` message, a service reports a commit that it has recorded, but never a rollback. */
type Ownership = 'own' | 'unproven' | 'foreign';

export const withOwner = (message: OutgoingMessage, owner: string): OutgoingMessage => ({
  ...message,
  properties: { ...propertiesOf(message), [OWNER_PROPERTY]: owner },
});

export const destinationOf = ({ topic = '*', tag = '*' }: Listener): string => `${topic}:${tag}`;

/** The producer has already compared the listener's name with the one in the message, if the message has one. */
export function ownershipOf(
  listener: Listener,
  { topic, tags, properties }: Pick<ReceivedMessage, 'topic' | 'tags' | 'properties'>,
): Ownership {
  const isDeclared = listener.topic === topic && (listener.tag === undefined || listener.tag === tags);
  const owner = properties.get(OWNER_PROPERTY);
  // A send that selects its listener by name can go to any topic. Another destination may be that of this listener before a deployment.
  if (owner !== undefined) return isDeclared || owner === destinationOf(listener) ? 'own' : 'unproven';
  const isPossible = isDeclared || listener.topic === undefined;
  if (properties.has(LISTENER_PROPERTY)) return isPossible ? 'own' : 'unproven';
  if (listener.name === DEFAULT_LISTENER) return 'own';
  return isPossible ? 'unproven' : 'foreign';
}

/** Declines the checks of other services' transactions, and reports the first one. */
export class ForeignChecks {
  private hasWarned = false;

  /** @param checker what has received the checks, for the warning */
  constructor(private readonly checker: string) {}

  decline({ messageId, topic, properties }: ReceivedMessage): 'unknown' {
    if (!this.hasWarned)
      new Logger('TransactionSender').warn(
        `the broker checked transaction ${messageId} on topic ${topic}, which ${this.checker} does not recognize as its own, so it responded with unknown. ` +
          `If another service also uses the producer group ${properties.get('PGROUP') ?? ''}, give each service its own producer.group, because such responses delay the decision and use up the broker's checks`,
      );
    this.hasWarned = true;
    return 'unknown';
  }
}
