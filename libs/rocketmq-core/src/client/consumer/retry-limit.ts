/** Failures after which a message is given up, unless the consumer or its group on the broker has another limit. */
export const RECONSUME_TIMES = 16;
