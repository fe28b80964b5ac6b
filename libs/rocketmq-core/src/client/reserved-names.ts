// Names under which clients keep data in messages and on name servers.
import type { MessageQueue } from '../protocol/index.js';

export { DEAD_LETTER_REASON, progressGroupOf, REDRIVEN_FROM, TOOLS_GROUP } from '../protocol/index.js';

/**
 * Property of a dead letter that was consumed and failed again: the topic that the message was first sent to. RETRY_TOPIC then names the dead-letter
 * topic, and so does DLQ_ORIGIN_TOPIC, which our broker derives from it.
 */
export const DEAD_LETTER_ORIGIN = 'deadLetterOrigin';

/** Property of the dead letter of an ordered message without a sharding key: the queue that it came from. */
export const DEAD_LETTER_ORIGIN_QUEUE = 'deadLetterOriginQueue';
export const originQueueText = ({ brokerName, queueId }: MessageQueue): string => `${brokerName}:${queueId}`;

/** As Java: NamesrvUtil.NAMESPACE_ORDER_TOPIC_CONFIG. */
export const ORDER_NAMESPACE = 'ORDER_TOPIC_CONFIG';

/** The name servers store the plans in this namespace, by topic. */
export const DOUBLING_NAMESPACE = 'NEST_QUEUE_DOUBLING';

/** As Java: MixAll.CLIENT_INNER_PRODUCER_GROUP. */
export const INNER_PRODUCER_GROUP = 'CLIENT_INNER_PRODUCER';
