import type { z } from 'zod';
import type { Action, BrokerSettings, Overview, Series, SessionInfo, UserList } from './cluster.js';
import type { PartialResult } from './errors.js';
import type { GroupDetail, GroupList, ResetPreview } from './groups.js';
import type { inputs } from './inputs.js';
import type {
  DeadLetterGroup,
  DeadLetterRow,
  DelayedRow,
  FailureList,
  FoundRow,
  MessageDetail,
  MessagePage,
  MessagePlace,
  MessageTrack,
  ReasonList,
  ResendJob,
  RetryRow,
  SentMessage,
  PendingList,
  TransactionRow,
  WaitingList,
} from './messages.js';
import type { OutboxPage } from './repairs.js';
import type { Story } from './story.js';
import type { ProducerList, TopicDetail, TopicRow } from './topics.js';

interface Outputs {
  'GET session': SessionInfo;
  'POST session': SessionInfo;
  'GET permissions': { readonly forbidden: readonly Action[] };
  'GET overview': Overview;
  'GET rates': Series<'inRate' | 'outRate'> & Partial<PartialResult>;
  'GET settings': BrokerSettings;
  'GET topics': PartialResult & { readonly topics: readonly TopicRow[] };
  'GET topic': TopicDetail;
  'GET topic/producers': ProducerList;
  'GET topic/pending': PendingList;
  'GET groups': GroupList;
  'GET group': GroupDetail;
  'GET group/idle-subscriptions': PartialResult & { readonly subscriptions: readonly { readonly topic: string; readonly lag: number }[] };
  'GET group/lag': Series<'lag'>;
  'GET group/pending': PendingList;
  'GET group/reset': ResetPreview;
  /** `isPending` means that the consumer is still waiting for a listener call or for the broker. */
  'POST group/unblock': { readonly isPending: boolean };
  'GET messages': MessagePage;
  'GET messages.csv': string;
  'GET messages/find': MessagePage<FoundRow> & {
    /** The number of topics beyond the limit of a search. */
    readonly skippedTopics: number;
  };
  'GET story': Story;
  'GET message': MessageDetail;
  'GET message/track': MessageTrack;
  'POST message': SentMessage;
  'GET failures': FailureList;
  'GET retries': WaitingList<RetryRow>;
  'GET dead-letter-groups': PartialResult & { readonly groups: readonly DeadLetterGroup[] };
  'GET dead-letters': MessagePage<DeadLetterRow>;
  'GET dead-letters.csv': string;
  'GET dead-letters/reasons': ReasonList;
  /** `ends` has the place after the last counted letter of each queue. */
  /** `group`, unless the group consumes in order and cannot take its letters back alone. */
  'GET resend/target': { readonly to: 'group' | 'topic' };
  'GET dead-letters/pending': PartialResult & { readonly count: number; readonly ends: Omit<MessagePlace, 'topic'>[] };
  'POST dead-letters/dismiss': { readonly changed: number };
  'POST dead-letters/restore': { readonly changed: number };
  'GET resends': { readonly jobs: readonly ResendJob[] };
  'POST resend': ResendJob;
  'DELETE resend': ResendJob;
  'GET delayed': WaitingList<DelayedRow>;
  'GET transactions': WaitingList<TransactionRow>;
  'GET outbox': OutboxPage;
  'POST outbox/retry': { readonly changed: number };
  'POST outbox/discard': { readonly changed: number };
  'GET users': UserList;
}

/**
 * A method and a path below `api/`. Every method but GET needs the header `X-RocketMQ-Console: 1`, which a page of another site cannot send.
 * Times are milliseconds since the epoch; rates are messages per second.
 */
export type Route = keyof typeof inputs;
export type Input<R extends Route> = z.input<(typeof inputs)[R]>;
/** The input after validation, with its defaults. */
export type ParsedInput<R extends Route> = z.output<(typeof inputs)[R]>;
/** A route without an output responds with 204. */
export type Output<R extends Route> = R extends keyof Outputs ? Outputs[R] : void;
