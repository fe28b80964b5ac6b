import type { ConsumeMessageDirectlyResult, ConsumerRunningInfo, ForwardStep, MessageExt, MessageQueue } from '../../protocol/index.js';
import type { ApplicationProblem, UnblockResult } from '../application-problems.js';
import type { ConsumerGroup } from '../instance/group-table.js';

export type ConsumerState = 'created' | 'starting' | 'running' | 'paused' | 'stopped';

/** Identifies one stored copy of a message. The messages of a batch can share their physical offset. */
export interface StoredCopy {
  readonly brokerName: string;
  readonly physicalOffset: number;
  readonly messageId: string;
}

/** What administrators may request from a consumer, through a broker. */
export interface AdministeredConsumer {
  /** Continues from other offsets in those of the queues that it has. */
  resetOffsets(offsets: readonly (readonly [MessageQueue, number])[]): void;
  /** The offsets of its queues of a topic. */
  offsetsOf(topic: string): readonly (readonly [MessageQueue, number])[];
  runningInfo(): ConsumerRunningInfo;
  /** @internal */
  reportedProblems?(): Promise<readonly ApplicationProblem[]>;
  /** @internal */
  readonly reportedProperties?: ReadonlyMap<string, string>;
  /** @internal */
  unblock?(copy: StoredCopy): Promise<UnblockResult>;
  /** @internal */
  consumeForwarded?(message: MessageExt, brokerName: string, step: ForwardStep, pollingId: string): Promise<ConsumeMessageDirectlyResult>;
  consumeDirectly(message: MessageExt, brokerName: string): Promise<ConsumeMessageDirectlyResult>;
}

/** A consumer of any kind, as its client uses it. */
export interface GroupConsumer extends AdministeredConsumer {
  readonly group: string;
  /** The subscriptions that heartbeats report. */
  readonly subscribed: ConsumerGroup['subscribed'];
  /** Members or queues of the group have changed. */
  rebalance(): void;
  shutdown(deadlineMs?: number): Promise<void>;
}
