// Checks of the parts that many requests have. Each throws a Refusal.
import { subscriptionOf } from 'rocketmq-core/internal/broker';
import { groupProblem, isSystemGroup, isSystemTopic, topicProblem, type SubscriptionData } from 'rocketmq-core/internal/protocol';
import { Code, FilterType } from './enums.js';
import type { Decoded } from './schema.js';
import { refuse } from './status.js';

/** Messages of a send, handles of an acknowledgement, topics of a client. */
export const ENTRIES_MAX = 1024;
/** Client ids, namespaces and host names. */
export const NAME_LENGTH_MAX = 255;
const EXPRESSION_LENGTH_MAX = 65_536;

/** As in Apache, the namespace does not change the name. Answers repeat it. */
function nameOf(resource: Decoded<'Resource'> | null): string {
  if (resource === null) return '';
  if (resource.resourceNamespace.length > NAME_LENGTH_MAX)
    refuse(Code.BAD_REQUEST, `the namespace is longer than ${NAME_LENGTH_MAX} characters`);
  return resource.name;
}

export function topicOf(resource: Decoded<'Resource'> | null = null): string {
  const name = nameOf(resource);
  const problem = topicProblem(name) ?? (isSystemTopic(name) ? `${name} is a system topic` : undefined);
  return problem === undefined ? name : refuse(Code.ILLEGAL_TOPIC, problem);
}

export function groupOf(resource: Decoded<'Resource'> | null): string {
  const name = nameOf(resource);
  const problem = groupProblem(name) ?? (isSystemGroup(name) ? `${name} is a system group` : undefined);
  return problem === undefined ? name : refuse(Code.ILLEGAL_CONSUMER_GROUP, problem);
}

export function limited<T>(entries: readonly T[], what: string): readonly T[] {
  return entries.length <= ENTRIES_MAX
    ? entries
    : refuse(Code.BAD_REQUEST, `the request has ${entries.length} ${what}, but at most ${ENTRIES_MAX} are allowed`);
}

/** The broker checks SQL expressions. */
export function filterOf(topic: string, filter: Decoded<'FilterExpression'> | null): SubscriptionData {
  const expression = filter?.expression ?? '';
  if (expression.length > EXPRESSION_LENGTH_MAX)
    refuse(Code.ILLEGAL_FILTER_EXPRESSION, `the filter expression is longer than ${EXPRESSION_LENGTH_MAX} characters`);
  const subscription = subscriptionOf(topic, expression, filter?.type === FilterType.SQL ? 'SQL92' : 'TAG');
  return subscription ?? refuse(Code.ILLEGAL_FILTER_EXPRESSION, 'the filter expression contains neither a tag nor an SQL92 condition');
}
