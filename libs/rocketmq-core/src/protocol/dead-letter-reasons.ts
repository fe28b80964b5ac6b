/** Property of a dead letter: why its consumer gave it up. */
export const DEAD_LETTER_REASON = 'deadLetterReason';

/** The reasons of dead letters whose consumer gave none. */
export const DefaultReason = {
  FAILED: 'the consumer rejected the message or used up its retries, and gave no reason',
  UNACKNOWLEDGED: 'the invisible time of its last attempt ran out without an acknowledgement',
} as const;
