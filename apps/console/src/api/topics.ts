import type { PartialResult } from './errors.js';

export type TopicKind = 'normal' | 'retry' | 'dead-letter' | 'system';

export interface TopicRow {
  readonly topic: string;
  readonly kind: TopicKind;
}

export interface TopicOnBroker {
  readonly brokerName: string;
  readonly readQueueNums: number;
  readonly writeQueueNums: number;
  /** 2 write, 4 read, 6 both. */
  readonly perm: number;
  /** The attribute `message.type`. */
  readonly messageType?: string;
}

export interface TopicQueue {
  readonly brokerName: string;
  readonly queueId: number;
  readonly minOffset: number;
  readonly maxOffset: number;
  readonly lastStoredAt?: number;
}

export interface TopicDetail extends TopicRow, PartialResult {
  readonly brokers: readonly TopicOnBroker[];
  readonly queues: readonly TopicQueue[];
  /** The number of stored messages, which a deletion loses. */
  readonly messages: number;
  /** Messages stored per second, over the last minute. Missing when a broker does not say. */
  readonly inRate?: number;
  readonly groups: readonly string[];
}

export interface ClientRow {
  readonly clientId: string;
  readonly address: string;
  readonly language: string;
  readonly version: string;
}

/** The producers that are connected to the brokers of a topic. Brokers do not record which topics a producer sends to. */
export interface ProducerList extends PartialResult {
  readonly producers: readonly (ClientRow & { readonly group: string })[];
}
