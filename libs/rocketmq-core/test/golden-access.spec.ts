import { allCommands, commandByCode, type Command } from '../src/protocol/index.js';
import { goldenRows } from './golden-set.js';

interface AccessRow {
  readonly code: number;
  /** The header class. */
  readonly name: string;
  readonly resource: string;
  readonly actions: readonly string[];
  readonly fields: readonly { readonly name: string; readonly type: string; readonly separator: string }[];
}

const annotated = goldenRows<AccessRow>('5.5.0', 'access.json').filter(({ name }) => !name.endsWith('ResponseHeader'));

const textOf = (actions: readonly string[], resources: readonly string[]) =>
  `${actions.join(' or ')}: ${resources.length === 0 ? 'the cluster' : [...resources].sort().join(', ')}`;

/** `Sub: Group consumerGroup, Topic topic`. */
function ours({ accessRule }: Command): string {
  if (accessRule === undefined) return 'nothing';
  const { actions, fields, inBody } = accessRule;
  const named = fields.map(({ name, mark }) => `${mark.type} ${name}${mark.separator === undefined ? '' : ` by ${mark.separator}`}`);
  return textOf(actions, inBody === undefined ? named : ['names in the body']);
}

function apache({ actions, fields }: AccessRow, { naming, request }: Command): string {
  const longNameOf = (name: string) => (naming === 'short' && Object.entries(request).find(([, { short }]) => short === name)?.[0]) || name;
  return textOf(
    actions,
    fields.map(({ name, type, separator }) => `${type} ${longNameOf(name)}${separator === '' ? '' : ` by ${separator}`}`),
  );
}

const IN_CODE = 'as Java: DefaultAuthorizationContextBuilder, which replaces the annotation of this request';
const READER = 'who may consume a topic learns the same from each pull; Apache allows it since 5.5.1 for the largest offset and the search';
const NO_NAME = 'the annotation names no resource, so that Apache lets every user through';

/** By request: what is checked here instead of the annotation, and why. */
const differences: Readonly<Record<string, readonly [rule: string, reason: string]>> = {
  CONSUMER_SEND_MSG_BACK: ['Sub: Group group', `${IN_CODE}. The handler checks the topic of the stored message, whatever originTopic says`],
  GET_ALL_SUBSCRIPTIONGROUP_CONFIG: ['Get or List: the cluster', NO_NAME],
  GET_ALL_TOPIC_CONFIG: ['Get or List: the cluster', NO_NAME],
  GET_CONSUMER_LIST_BY_GROUP: ['Sub or Get: Group consumerGroup', IN_CODE],
  GET_EARLIEST_MSG_STORETIME: ['Sub or Get: Topic topic', READER],
  GET_MAX_OFFSET: ['Sub or Get: Topic topic', READER],
  GET_MIN_OFFSET: ['Sub or Get: Topic topic', READER],
  GET_ROUTEINFO_BY_TOPIC: ['Pub or Sub or Get: Topic topic', IN_CODE],
  GET_TOPICS_BY_CLUSTER: ['Get or List: Cluster cluster', NO_NAME],
  HEART_BEAT: ['Sub: names in the body', IN_CODE],
  LOCK_BATCH_MQ: ['Sub: names in the body', IN_CODE],
  POLLING_INFO: ['Sub or Get: Group consumerGroup, Topic topic', READER],
  PUSH_REPLY_MESSAGE_TO_CLIENT: ['Sub: Topic topic', 'a broker sends it to a client, and a producer group is no resource'],
  QUERY_CONSUMER_OFFSET: ['Sub or Get: Group consumerGroup, Topic topic', IN_CODE],
  SEARCH_OFFSET_BY_TIMESTAMP: ['Sub or Get: Topic topic', READER],
  UNLOCK_BATCH_MQ: ['Sub: names in the body', IN_CODE],
  UNREGISTER_CLIENT: ['Sub: Group consumerGroup', IN_CODE],
  UPDATE_AND_CREATE_TOPIC_LIST: ['Create: names in the body', NO_NAME],
  UPDATE_CONSUMER_OFFSET: ['Sub or Update: Group consumerGroup, Topic topic', IN_CODE],
  VIEW_MESSAGE_BY_ID: ['Sub or Get: Topic topic', `${READER}. The handler checks the topic of the stored message`],
};

/** Apache lets every user send these, because their header has no annotation. All others without one need the cluster here. */
const onlyHere: Readonly<Record<string, string>> = {
  BATCH_ACK_MESSAGE: 'Sub: names in the body',
  CHECK_CLIENT_CONFIG: 'Sub: names in the body',
  GET_CONSUMER_STATUS_FROM_CLIENT: 'Get: Group group, Topic topic',
  GET_LITE_CLIENT_INFO: 'Get: Group group, Topic parentTopic',
  GET_LITE_GROUP_INFO: 'Get: Group group',
  GET_LITE_TOPIC_INFO: 'Get: Topic parentTopic',
  GET_PARENT_TOPIC_INFO: 'Get: Topic topic',
  LITE_PULL_MESSAGE: 'Sub: Group consumerGroup, Topic topic',
  LITE_SUBSCRIPTION_CTL: 'Sub: names in the body',
  POP_LITE_MESSAGE: 'Sub: Group consumerGroup, Topic topic',
  QUERY_ASSIGNMENT: 'Sub: names in the body',
  RESET_CONSUMER_CLIENT_OFFSET: 'Update: Group group, Topic topic',
  LIST_SUBSCRIPTIONS: 'Get: Group consumerGroup',
  REMOVE_SUBSCRIPTION: 'Update: Group consumerGroup, Topic topic',
  TRACK_CALL: 'Sub: Group consumerGroup, Topic topic',
  SEND_BATCH_MESSAGE: 'Pub: Topic topic',
  SEND_REPLY_MESSAGE: 'Pub: Topic topic',
  SEND_REPLY_MESSAGE_V2: 'Pub: Topic topic',
  SET_MESSAGE_REQUEST_MODE: 'Update: names in the body',
  TRIGGER_LITE_DISPATCH: 'Update: Group group',
  UPDATE_AND_CREATE_STATIC_TOPIC: 'Create: Topic topic',
  UPDATE_AND_CREATE_SUBSCRIPTIONGROUP: 'Create: names in the body',
  UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST: 'Create: names in the body',
};

describe('the access rule of a command', () => {
  it('is the annotation of its header class in Java, or a difference with a reason', () => {
    const differing = annotated.flatMap((row) => {
      const command = commandByCode(row.code);
      if (command === undefined) return [[row.name, 'no command']];
      return ours(command) === apache(row, command) ? [] : [[command.name, ours(command)]];
    });
    expect(Object.fromEntries(differing)).toEqual(Object.fromEntries(Object.entries(differences).map(([name, [rule]]) => [name, rule])));
  });

  it('exists where Java has no annotation', () => {
    const codes = new Set(annotated.map(({ code }) => code));
    const rules = allCommands.filter(({ code }) => !codes.has(code)).map((command) => [command.name, ours(command)] as const);
    expect(Object.fromEntries(rules.filter(([, rule]) => !rule.endsWith(': the cluster')))).toEqual(onlyHere);
  });
});
