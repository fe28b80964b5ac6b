import type { PartialResult } from './errors.js';
import type { Consumption, MessageRow } from './messages.js';

/** Unlike in a message's track, `retrying` means that no attempt has succeeded yet. */
export interface StoryGroup extends Consumption {
  /** The last error, even if a later attempt has succeeded. For a waiting message, this is what holds up a listener of the group. */
  readonly reason?: string;
}

export interface StoryMessage extends Pick<
  MessageRow,
  'place' | 'topic' | 'messageId' | 'tag' | 'keys' | 'storedAt' | 'preview' | 'isBinary'
> {
  /** The number of messages above this one in its branch. */
  readonly depth: number;
  /** Why the message is not in its topic. If it is `gone`, only a retry or a dead letter was found. */
  readonly absence?: 'delayed' | 'recalled' | 'discarded' | 'gone';
  /** Missing for a message with a delay level. */
  readonly dueAt?: number;
  /** The id of a cause that has expired or could not be read. */
  readonly missingCause?: string;
  /** Whether the message only led to the requested ones, so that its other effects are left out. */
  readonly isAncestor: boolean;
  /** Missing if the groups could not be read. */
  readonly groups?: readonly StoryGroup[];
}

/** The messages with an id or key, together with their causes and all their effects. */
export interface Story extends PartialResult {
  /** Each message is followed by its effects, oldest first. */
  readonly messages: readonly StoryMessage[];
  /** Whether the search has reached its limit of messages, lookups or time. */
  readonly truncated: boolean;
  /** The topics that were read only in part from a time on. An effect in them can be missing unless it shares a key with the story. */
  readonly unsearched: readonly { readonly topic: string; readonly from: number }[];
}
