import type { ApplicationProblem } from 'rocketmq-core/client';

export const OUTBOX_DOUBTFUL = 'outbox-doubtful';
export const KEYS_RETAINED = 'keys-retained';

const ADVISORY_KINDS: readonly string[] = [OUTBOX_DOUBTFUL, KEYS_RETAINED];

/**
 * Whether the problem only waits for a decision, while the application works. The console lists such a problem, but the health check stays `up`. The
 * metric of problems omits it, because the shipped alerts fire for every kind that they do not know.
 */
export const isAdvisory = ({ kind }: ApplicationProblem): boolean => ADVISORY_KINDS.includes(kind);
