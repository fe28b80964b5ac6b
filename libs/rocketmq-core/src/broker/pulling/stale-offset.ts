/** What a broker knows about one consumer in one queue. */
export interface OffsetFacts {
  readonly isMaster: boolean;
  /** Includes the messages that are not readable yet. */
  readonly queueEnd: number;
  /** The committed offset of the group if it is valid, else the start of the queue. */
  readonly resumeOffset: number;
  /** Whether it is a push consumer that shares the offsets of its group. Other consumers may seek. */
  readonly sharesOffsets: boolean;
  /** Whether the topic was recreated, and this connection has not pulled at an accepted offset since. */
  readonly isUnchecked: boolean;
  readonly hasMissedDeletion: boolean;
  /** The end of the queue at the start of this master; Infinity if the group may have read further elsewhere. */
  readonly inheritedEnd: number;
}

/** Why an offset must come from messages that are gone; undefined when the consumer may use it. */
export function staleReason(queueOffset: number, facts: OffsetFacts): 'beyond-end' | 'topic-recreated' | 'log-truncated' | undefined {
  const { isMaster, sharesOffsets } = facts;
  if (isMaster && queueOffset > facts.queueEnd) return 'beyond-end';
  if (queueOffset <= facts.resumeOffset) return undefined;
  if ((facts.isUnchecked && sharesOffsets) || (isMaster && facts.hasMissedDeletion)) return 'topic-recreated';
  return sharesOffsets && queueOffset > facts.inheritedEnd ? 'log-truncated' : undefined;
}
