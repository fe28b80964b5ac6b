/** Property of a dead letter: why its consumer gave it up. */
export const DEAD_LETTER_REASON = 'deadLetterReason';

/** Begins the reason of a request whose caller has been told of its rejection. Nobody waits for such a letter, so retention does not keep it. */
export const ANSWERED_REASON = '(answered) ';

/** Property of a resent message: the position of the dead letter. Copies that were made twice can be recognised by it. */
export const REDRIVEN_FROM = 'redrivenFrom';

/** The reasons of dead letters whose consumer gave none. */
export const DefaultReason = {
  FAILED: 'the consumer rejected the message or used up its retries, and gave no reason',
  UNACKNOWLEDGED: 'the invisible time of its last attempt ran out without an acknowledgement',
  DISK_FULL: 'the disk of the broker was nearly full, and the group had not consumed the message within the retention time',
} as const;
