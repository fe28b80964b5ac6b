import { isRetryTopic, need, RETRY_PREFIX, topicOfPopRetry, type AccessRule, type RequestAction } from '../protocol/index.js';
import type { Need } from './access-control.js';

type Header = Readonly<Record<string, unknown>>;

/** What a client needs for a topic. A retry topic counts as its group. As Java: DefaultAuthorizationContextBuilder. */
export function needOfTopic(topic: string, actions: readonly RequestAction[]): Need {
  if (!isRetryTopic(topic)) return { type: 'Topic', name: topic, actions };
  // In a POP retry topic of version 2 the group ends at the plus sign.
  const [group = ''] = topic.slice(RETRY_PREFIX.length).split('+');
  return needOfOwner(group, actions);
}

/** The need on the group that owns a topic. Its consumers also send to that topic. */
export function needOfOwner(group: string, actions: Need['actions']): Need {
  return { type: 'Group', name: group, actions: actions.map((action) => (action === 'Pub' ? 'Sub' : action)) };
}

/**
 * @param cluster needed by a request that names nothing else
 * @throws RequestRejected when a name is missing without which the request means nothing
 * @throws ProtocolViolation when the body with the names cannot be read
 */
export function needsOf(rule: AccessRule, header: Header, body: Buffer | undefined, cluster: string): Need[] {
  const { actions, inBody } = rule;
  if (inBody !== undefined) {
    const { topics = [], groups = [] } = inBody(body);
    return [...topics.map((topic) => needOfTopic(topic, actions)), ...groups.map((name): Need => ({ type: 'Group', name, actions }))];
  }
  const needs = needsInHeader(rule, header);
  return needs.length > 0 || rule.mayNameNone ? needs : [{ type: 'Cluster', name: cluster, actions }];
}

function needsInHeader({ actions, fields, mayNamePopRetry }: AccessRule, header: Header): Need[] {
  const topicOf = (name: string) => (mayNamePopRetry ? (topicOfPopRetry(String(header.consumerGroup), name) ?? name) : name);
  const needs: Need[] = [];
  for (const { name, mark, optional } of fields) {
    const value = (optional ? header[name] : need(header, name)) as string | undefined;
    if (value === undefined || (optional && value === '')) continue;
    for (const one of mark.separator === undefined ? [value] : value.split(mark.separator)) {
      needs.push(mark.type === 'Topic' ? needOfTopic(topicOf(one), actions) : { type: mark.type, name: one, actions });
    }
  }
  return needs;
}
