import type { SqlFilterTable } from '../../filter/index.js';
import { PropertyName, propertyOf, type SubscriptionData } from '../../protocol/index.js';
import type { ConsumerTable } from '../clients/consumer-table.js';
import type { MessageFilter } from '../filtering/message-filter.js';
import { isTagExpression } from '../filtering/tag-filter.js';
import type { Admitted } from './pop-admission.js';

export interface MemberFilterOptions {
  readonly consumers: Pick<ConsumerTable, 'find'>;
  readonly expressions: Pick<SqlFilterTable, 'compile'>;
}

export const membersDiffer = (group: string, { consumers }: MemberFilterOptions): boolean => (consumers.find(group)?.parties.size ?? 0) > 1;

/**
 * The members of a group share one cursor for each queue. While their subscriptions differ, a POP therefore skips only the messages that no member
 * selects, and stops at one that only other members select. They take it from there, which keeps the order of the queue.
 */
export function memberFilter({ group: { groupName }, subscription, filter }: Admitted, options: MemberFilterOptions): MessageFilter {
  if (!membersDiffer(groupName, options)) return filter;
  const all = options.consumers.find(groupName)?.parties.all.flatMap(({ data }) => data) ?? [];
  const others = all
    .filter(({ topic, subString }) => topic === subscription.topic && subString !== subscription.subString)
    .map((data) => testOf(data, options));
  if (others.length === 0) return filter;
  const isOwn = testOf(subscription, options);
  const isOthers = (text: string) => others.some((selects) => selects(text));
  return {
    matches: undefined,
    matchesProperties: (text) => isOwn(text) || isOthers(text),
    stopsAt: (text) => !isOwn(text) && isOthers(text),
  };
}

function testOf({ expressionType, subString, tagsSet }: SubscriptionData, { expressions }: MemberFilterOptions): (text: string) => boolean {
  if (isTagExpression(expressionType)) return (text) => tagsSet.length === 0 || tagsSet.includes(propertyOf(text, PropertyName.TAGS) ?? '');
  const compilation = expressions.compile(subString);
  return (text) => compilation.kind === 'compiled' && compilation.filter.matches(text);
}
