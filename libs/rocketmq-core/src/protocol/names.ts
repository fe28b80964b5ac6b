import { withoutPasswords } from '../base/index.js';

export const AUTO_CREATE_TOPIC = 'TBW102';
/** How many queues a producer asks for when its send creates a topic. As Java: DefaultMQProducer.defaultTopicQueueNums. */
export const AUTO_CREATE_QUEUES = 4;
export const SCHEDULE_TOPIC = 'SCHEDULE_TOPIC_XXXX';
export const BENCHMARK_TOPIC = 'BenchmarkTest';
export const TRACE_TOPIC = 'RMQ_SYS_TRACE_TOPIC';
export const TRANS_HALF_TOPIC = 'RMQ_SYS_TRANS_HALF_TOPIC';
export const TRANS_OP_HALF_TOPIC = 'RMQ_SYS_TRANS_OP_HALF_TOPIC';
export const ROCKSDB_TRANS_HALF_TOPIC = 'RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC';
export const ROCKSDB_TRANS_OP_HALF_TOPIC = 'RMQ_SYS_ROCKSDB_TRANS_OP_HALF_TOPIC';
export const TRANS_CHECK_MAX_TIME_TOPIC = 'TRANS_CHECK_MAX_TIME_TOPIC';
export const SELF_TEST_TOPIC = 'SELF_TEST_TOPIC';
export const OFFSET_MOVED_TOPIC = 'OFFSET_MOVED_EVENT';
const CHECKPOINT_TOPIC = 'CHECKPOINT_TOPIC';
export const SYSTEM_TOPIC_PREFIX = 'rmq_sys_';
export const TIMER_TOPIC = `${SYSTEM_TOPIC_PREFIX}wheel_timer`;

export const RETRY_PREFIX = '%RETRY%';
export const DLQ_PREFIX = '%DLQ%';
/** Prefix of light queues, which are stored beside the queues of their parent topic. */
export const LMQ_PREFIX = '%LMQ%';

const notSendableTopics: ReadonlySet<string> = new Set([
  SCHEDULE_TOPIC,
  TRANS_HALF_TOPIC,
  TRANS_OP_HALF_TOPIC,
  ROCKSDB_TRANS_HALF_TOPIC,
  ROCKSDB_TRANS_OP_HALF_TOPIC,
  TRANS_CHECK_MAX_TIME_TOPIC,
  SELF_TEST_TOPIC,
  OFFSET_MOVED_TOPIC,
]);

const systemTopics: ReadonlySet<string> = new Set([
  ...notSendableTopics,
  AUTO_CREATE_TOPIC,
  BENCHMARK_TOPIC,
  TRACE_TOPIC,
  CHECKPOINT_TOPIC,
]);

const relayTopics: ReadonlySet<string> = new Set([SCHEDULE_TOPIC, TIMER_TOPIC, TRANS_HALF_TOPIC, TRANS_CHECK_MAX_TIME_TOPIC]);

/** The group under which a broker keeps how far it has checked its half messages. As Java: MixAll.CID_SYS_RMQ_TRANS. */
export const TRANSACTION_GROUP = 'CID_RMQ_SYS_TRANS';

/** The group under which a broker keeps how far it has read Apache's records of popped messages. As Java: PopAckConstants.REVIVE_GROUP. */
export const REVIVE_GROUP = 'CID_RMQ_SYS_REVIVE_GROUP';

/** The topic of those records has the name of the cluster after this. */
export const REVIVE_TOPIC_PREFIX = `${SYSTEM_TOPIC_PREFIX}REVIVE_LOG_`;

/** Whether the offsets of the group are the progress of the broker itself, which no consumer commits. */
export const isBrokerGroup = (group: string): boolean => group === TRANSACTION_GROUP || group === REVIVE_GROUP;

/** Begins the topic and the group of a method with `@Scheduled`. Nothing waits for their ticks once the method has been removed. */
export const SCHEDULED_PREFIX = 'nest-scheduled-';

/** Whether a topic or a group belongs to such a method. It may have a namespace, or be the retry topic. */
export const isScheduledName = (name: string): boolean => name.startsWith(SCHEDULED_PREFIX, name.lastIndexOf('%') + 1);

/** A group that every broker knows, for tools. As Java: MixAll.TOOLS_CONSUMER_GROUP. */
export const TOOLS_GROUP = 'TOOLS_CONSUMER';

/** Groups that exist without being created. As Java: MixAll.isPredefinedGroup and the defaults of SubscriptionGroupManager. */
export const predefinedGroups: ReadonlySet<string> = new Set([
  TOOLS_GROUP,
  'FILTERSRV_CONSUMER',
  'SELF_TEST_C_GROUP',
  'CID_ONS-HTTP-PROXY',
  'CID_ONSAPI_PULL',
  'CID_ONSAPI_PERMISSION',
  'CID_ONSAPI_OWNER',
  TRANSACTION_GROUP,
]);
const SYSTEM_GROUP_PREFIX = 'CID_RMQ_SYS_';

export const retryTopic = (group: string): string => RETRY_PREFIX + group;
/** The topic for replies to the requests of a cluster. As Java: MixAll.getReplyTopic. */
export const replyTopic = (cluster: string): string => `${cluster}_REPLY_TOPIC`;
export const dlqTopic = (group: string): string => DLQ_PREFIX + group;
export const isRetryTopic = (topic: string): boolean => topic.startsWith(RETRY_PREFIX);
export const isDlqTopic = (topic: string): boolean => topic.startsWith(DLQ_PREFIX);
/** Whether every broker has this topic. Each broker also has topics for its name, its cluster and the replies of the cluster. */
export const isSystemTopic = (topic: string): boolean => systemTopics.has(topic) || topic.startsWith(SYSTEM_TOPIC_PREFIX);
/** Whether clients may send to the topic. */
export const isSendableTopic = (topic: string): boolean => !notSendableTopics.has(topic);
/** Whether messages wait in this topic, for their time or their transaction, on the way to the queue that their properties name. */
export const isRelayTopic = (topic: string): boolean => relayTopics.has(topic);
export const isPredefinedGroup = (group: string): boolean => predefinedGroups.has(group);
export const isSystemGroup = (group: string): boolean => group.startsWith(SYSTEM_GROUP_PREFIX);

/** Where a popped message is stored: 0 in its topic, 1 in `%RETRY%<group>_<topic>`, 2 in `%RETRY%<group>+<topic>`. */
export type RetryFlag = 0 | 1 | 2;

/** The topic of the messages that a group has popped from `topic` and not acknowledged in time. As Java: KeyBuilder.buildPopRetryTopic. */
export const popRetryTopic = (group: string, topic: string, version: 1 | 2): string =>
  `${RETRY_PREFIX}${group}${version === 1 ? '_' : '+'}${topic}`;
/** The names of both versions. A group may have messages under either. */
export const popRetryTopics = (group: string, topic: string): string[] => [popRetryTopic(group, topic, 1), popRetryTopic(group, topic, 2)];

export const storedPopTopic = (group: string, topic: string, flag: RetryFlag): string =>
  flag === 0 ? topic : popRetryTopic(group, topic, flag);

export function retryFlagOf(storedTopic: string): RetryFlag {
  if (!isRetryTopic(storedTopic)) return 0;
  return storedTopic.includes('+') ? 2 : 1;
}

/**
 * The reverse of `popRetryTopic`. A name of version 1 does not show where the group ends, so the caller names the group.
 * @returns undefined when `storedTopic` is not a POP retry topic of the group
 */
export function topicOfPopRetry(group: string, storedTopic: string): string | undefined {
  const prefix = popRetryTopic(group, '', storedTopic.includes('+') ? 2 : 1);
  return storedTopic.length > prefix.length && storedTopic.startsWith(prefix) ? storedTopic.slice(prefix.length) : undefined;
}

const TOPIC_LENGTH_MAX = 127;
const RETRY_TOPIC_LENGTH_MAX = 255;
/** Longest name of a new group, which leaves room for the prefix of its retry topic. Apache releases before 5.4 allow longer names. */
const NEW_GROUP_LENGTH_MAX = 120;
const GROUP_LENGTH_MAX = 255;
/** Clients append it to a group for the states of its dead letters, so it does not count towards the length of a new name. */
export const REDRIVE_SUFFIX = '_redrive';
/** The group under which the states of the dead letters of a group are stored. */
export const progressGroupOf = (group: string): string => group + REDRIVE_SUFFIX;

const NAME = /^[%|a-zA-Z0-9_-]+$/;
const POP_RETRY_TOPIC_V2 = /^%RETRY%[%|\w-]+\+[%|\w-]+$/;

function nameProblem(what: string, name: string, lengthMax: number): string | undefined {
  if (name.trim() === '') return `the ${what} is blank`;
  // The message appears in answers and logs, so it shows a long name shortened and escapes control characters.
  if (name.length > lengthMax)
    return `the ${what} ${JSON.stringify(name.slice(0, 32))}... is ${name.length} characters long, but the limit is ${lengthMax}`;
  if (!NAME.test(name)) return `the ${what} ${JSON.stringify(name)} contains characters other than ASCII letters, digits, _, -, % and |`;
  return undefined;
}

/** @returns why the name cannot be a topic, or undefined */
export function topicProblem(topic: string): string | undefined {
  if (topic.length <= TOPIC_LENGTH_MAX && NAME.test(topic)) return undefined;
  if (topic.length <= RETRY_TOPIC_LENGTH_MAX && POP_RETRY_TOPIC_V2.test(topic)) return undefined;
  return nameProblem('topic', topic, isRetryTopic(topic) || isDlqTopic(topic) ? RETRY_TOPIC_LENGTH_MAX : TOPIC_LENGTH_MAX);
}

/** @returns why no existing group can have the name, or undefined */
export const groupProblem = (group: string): string | undefined => nameProblem('group', group, GROUP_LENGTH_MAX);

/** @returns why a new group cannot have the name, or undefined */
export const newGroupProblem = (group: string): string | undefined =>
  nameProblem('group', group, NEW_GROUP_LENGTH_MAX + (group.endsWith(REDRIVE_SUFFIX) ? REDRIVE_SUFFIX.length : 0));

/** An extra field in the answer to GET_CONSUMER_CONNECTION_LIST, which Apache does not send: a reset reaches all members of this broadcasting group. */
export const RESETS_ALL_MEMBERS = 'resetsAllMembers';

/**
 * An extra field in the answer to GET_TOPIC_STATS_INFO for a dead-letter topic, which Apache does not send: the broker passes a dead letter that is
 * sent to `%RETRY%<group>` on to the POP retry topic, when the group reads only that.
 */
export const ROUTES_RESENT_LETTERS = 'routesResentLetters';

/**
 * Says that a group which consumes in order can take its dead letters back through its retry topic. A broker adds this field to the same answer,
 * and a member of such a group adds this property to its running info.
 */
export const ORDERS_RESENT_LETTERS = 'ordersResentLetters';

/**
 * An extra field of QUERY_TOPIC_CONSUME_BY_WHO, which Apache ignores. If the request has it, so does the answer: the topics that the broker
 * would delete together with this one, separated by commas.
 */
export const DELETED_WITH = 'deletedWith';

/**
 * An extra field of GET_TOPIC_STATS_INFO, which Apache ignores. If the request has it and the topic has ever been deleted, the answer has only
 * this field, with the physical offset of the last deletion.
 */
export const DELETED_BEFORE = 'deletedBefore';

/** An extra field of a heartbeat, a POP or the end of a transaction, which Apache ignores: the gRPC gateway sends it in the name of a client. */
export const FROM_GRPC_CLIENT = 'fromGrpcClient';

/** Property of a retry: why its last delivery failed. */
export const RETRY_REASON = 'retryReason';

/** An extension in the answer to a heartbeat: the broker stores the field `reason` of CONSUMER_SEND_MSG_BACK as `RETRY_REASON`. */
export const STORES_RETRY_REASONS = 'storesRetryReasons';

const REASON_LENGTH_MAX = 256;

/**
 * The reason of a failure as the value of a property: short, and without the control characters that separate properties. Passwords are hidden first,
 * because a URL that is cut off would no longer be recognized.
 */
export const reasonText = (reason: string): string =>
  withoutPasswords(reason)
    .slice(0, REASON_LENGTH_MAX)
    .replace(/[\p{Cc}\p{Cs}]+/gu, ' ') || 'none';

/** An extension in the answer to GET_BROKER_CONFIG: the settings that UPDATE_BROKER_CONFIG accepts, separated by commas. */
export const CHANGEABLE_SETTINGS = 'changeableSettings';
