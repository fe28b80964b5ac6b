import {
  COPIED_FORWARD,
  DLQ_PREFIX,
  isCopiedForwardTopic,
  isPopRetryOfOtherGroup,
  isPredefinedGroup,
  isRetryTopic,
  parseForwardCopy,
  PropertyName,
  propertyOf,
  progressGroupOf,
  RETRY_PREFIX,
  type SubscriptionData,
} from '../../protocol/index.js';
import type { SqlFilter } from '../../filter/index.js';
import { filterOf, type TagFilter } from './tag-filter.js';
import type { FilterTable } from './filter-table.js';

/** Selects the messages of a pull: first by the entry of the consume queue, then by the properties of the record. */
export interface MessageFilter {
  /** Undefined when every message matches. */
  readonly matches: TagFilter;
  /** Undefined: every one. */
  readonly matchesProperties: ((propertyText: string) => boolean) | undefined;
  /** For a POP: ends the read before a message that belongs to another member of the group. */
  readonly stopsAt?: ((propertyText: string) => boolean) | undefined;
}

export const tagFilter = (subscription: SubscriptionData): MessageFilter => ({
  matches: filterOf(subscription),
  matchesProperties: undefined,
});

export function sqlFilter(filter: SqlFilter): MessageFilter {
  const matchesProperties = (text: string) => filter.matches(text);
  matchesProperties.inBytes = (bytes: Buffer, from: number, to: number) => filter.matchesBytes(bytes, from, to);
  return { matches: undefined, matchesProperties };
}

/**
 * For an SQL92 subscription to a retry topic: applies the filter that the group has for the original topic of each message. Without such a filter the
 * message is delivered. As Java: ExpressionForRetryMessageFilter, used when filterSupportRetry is on.
 */
export function retryFilter(retryTopic: string, filters: Pick<FilterTable, 'find'>): MessageFilter {
  const group = retryTopic.slice(RETRY_PREFIX.length);
  const matchesProperties = (text: string) => {
    const topic = propertyOf(text, PropertyName.RETRY_TOPIC);
    const registered = topic === undefined ? undefined : filters.find(topic, group);
    return registered === undefined || registered.filter.matches(text);
  };
  return { matches: undefined, matchesProperties };
}

export const usesOriginalFilter = (topic: string, filterSupportRetry: boolean): boolean => filterSupportRetry && isRetryTopic(topic);

/** For a group that pulls its own retry topic. */
export const withoutForeignRetries = (retryTopic: string, { matches, matchesProperties }: MessageFilter): MessageFilter => ({
  matches,
  matchesProperties: (text) => !isPopRetryOfOtherGroup(retryTopic, (name) => propertyOf(text, name)) && matchesProperties?.(text) !== false,
});

/** Leaves out the copies of dead letters and abandoned transactions if an earlier record of their message reaches the group. */
export function withoutForwardCopies(
  { group, topic }: { readonly group: string; readonly topic: string },
  filter: MessageFilter,
  log: { readonly minPhysicalOffset: number },
): MessageFilter {
  // Tools read by offset, and know the states of the records.
  if (!isCopiedForwardTopic(topic) || isPredefinedGroup(group) || group === progressGroupOf(topic.slice(DLQ_PREFIX.length))) return filter;
  const isRepeat = (text: string) => {
    const copy = parseForwardCopy(propertyOf(text, COPIED_FORWARD));
    return copy !== undefined && (copy.sourceOffset >= log.minPhysicalOffset || copy.readers.includes(group));
  };
  return { ...filter, matchesProperties: (text) => !isRepeat(text) && filter.matchesProperties?.(text) !== false };
}

/** For two filters by tags, or two by SQL. */
export const eitherFilter = (a: MessageFilter, b: MessageFilter): MessageFilter => ({
  matches: either(a.matches, b.matches),
  matchesProperties: either(a.matchesProperties, b.matchesProperties),
});

const either = <T>(a?: (value: T) => boolean, b?: (value: T) => boolean) => a && b && ((value: T) => a(value) || b(value));
