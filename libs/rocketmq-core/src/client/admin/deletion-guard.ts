import type { AdminCallLimits } from './admin-call.js';

/** A topic that a deletion would destroy on one broker. Its names are those in the cluster. */
export interface DoomedTopic {
  readonly address: string;
  readonly topic: string;
  /** The group to which a retry topic belongs. */
  readonly reader?: string;
}

/** Implemented by `PendingMessages`, which is built on the classes that delete. */
export interface DeletionGuard {
  /** @throws InvalidInput if the topics contain a pending message, or if a broker refuses to tell; OperationFailed */
  assertNothingPending(subject: string, find: () => Promise<readonly DoomedTopic[]>, limits: AdminCallLimits): Promise<void>;
}
