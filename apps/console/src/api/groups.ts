import type { PartialResult } from './errors.js';
import type { ReportedProblem } from './repairs.js';
import type { ClientRow } from './topics.js';

export interface GroupRow {
  readonly group: string;
  readonly system: boolean;
  readonly lag: number;
  /** Set if messages are waiting, and the brokers have delivered none to the group recently. */
  readonly isStanding?: true;
  /** The topics in which the group has offsets, without its retry topics. */
  readonly topics: readonly string[];
  /** The topics that the running group no longer reads, but whose messages are kept for it. They are not part of `lag`. */
  readonly dropped?: readonly { readonly topic: string; readonly lag: number }[];
  /** The number of connected consumers. It is missing while it is not known. */
  readonly members?: number;
}

export interface GroupList extends PartialResult {
  /** When the lags were read. A large cluster is read less often. */
  readonly at: number;
  readonly groups: readonly GroupRow[];
}

export interface GroupQueue {
  readonly topic: string;
  readonly brokerName: string;
  readonly queueId: number;
  readonly brokerOffset: number;
  readonly consumerOffset: number;
  readonly lag: number;
  /** The part of the lag that consumers have received. */
  readonly inFlight: number;
  /** The store time of the last consumed message. */
  readonly lastConsumedAt?: number;
  /** The member that consumes the queue. */
  readonly clientId?: string;
  /** Whether the members share single messages of the queue, so that none owns it. */
  readonly isShared: boolean;
}

interface Subscription {
  readonly topic: string;
  /** `TAG` or `SQL92`. */
  readonly type: string;
  readonly expression: string;
}

interface GroupMember extends ClientRow {
  /** Missing when the consumer does not report them. */
  readonly subscriptions?: readonly Subscription[];
  /** How often it retries a failed message; `group` if the group's setting applies. Missing when the consumer does not report it. */
  readonly retryLimit?: number | 'group';
  /** Set if the consumer has `maxReconsumeTimes`. A number in `retryLimit` is otherwise the default of its client. */
  readonly hasOwnRetryLimit?: true;
}

export interface GroupDetail extends PartialResult {
  readonly group: string;
  /** Set for a group of the brokers or the tools. */
  readonly isSystem?: true;
  readonly lag: number;
  readonly inFlight: number;
  /** The part of the lag that is in retry topics. */
  readonly retries: number;
  readonly queues: readonly GroupQueue[];
  readonly members: readonly GroupMember[];
  /** Missing if the members report no problems. */
  readonly reported?: readonly ReportedProblem[];
  /** The subscriptions that the brokers apply. */
  readonly subscriptions: readonly Subscription[];
  /** The topics that the members subscribe to in different ways, or that only some members subscribe to. */
  readonly contradictions: readonly string[];
  /** `CLUSTERING` or `BROADCASTING`, while the group is online. */
  readonly messageModel?: string;
  /** Whether a connected member consumes in order. */
  readonly isOrderly: boolean;
  readonly settings?: { readonly consumeEnable: boolean; readonly retryMaxTimes: number };
}

export interface ResetPreview extends PartialResult {
  readonly queues: readonly { readonly brokerName: string; readonly queueId: number; readonly from: number; readonly to: number }[];
  /** Messages that the group will consume again. */
  readonly repeated: number;
  /** Messages that the group will never consume. */
  readonly skipped: number;
  /** Whether the reset is refused, because it would both repeat and skip messages and has no `direction`. */
  readonly needsDirection: boolean;
  /** The group's retries that are still delivered although the reset skips. */
  readonly waitingRetries: number | 'unknown';
  /** Set if the chosen time lies before the oldest message: retention has deleted the messages from before this later time. */
  readonly expiredBefore?: number | undefined;
}
