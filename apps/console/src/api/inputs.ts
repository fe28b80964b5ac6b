import { z } from 'zod';

const text = z.string().min(1).max(1024);
const NAME_EXPECTED = 'expected 1 to 255 characters, using only letters, digits, %, |, _ and -';
/** As Java: TopicValidator. */
const name = z.string().regex(/^[%|\w-]{1,255}$/, NAME_EXPECTED);
/** A POP retry topic may have a plus sign between its group and its topic. */
const topicName = z.string().regex(/^(?=.{1,255}$)(?:%RETRY%[%|\w-]+\+)?[%|\w-]+$/, NAME_EXPECTED);
/** A query string has its numbers as text. */
const integer = (min: number, max = Number.MAX_SAFE_INTEGER) =>
  z.preprocess((value: number | string) => (typeof value === 'string' && value !== '' ? Number(value) : value), z.int().min(min).max(max));
const time = integer(0);

const none = z.strictObject({});
const topic = z.strictObject({ topic: topicName });
const group = z.strictObject({ group: name });
const user = z.strictObject({ username: text });
const place = topic.extend({ brokerName: text, queueId: integer(0, 65_535), queueOffset: integer(0) });
const message = topic.extend({ offsetMessageId: z.string().regex(/^(?:[\dA-F]{32}|[\dA-F]{56})$/i, 'expected an offset message id') });

const topicSettings = topic.extend({
  /** Default: every queue that is or was writable. */
  readQueueNums: integer(1, 1024).optional(),
  writeQueueNums: integer(1, 1024),
  /** Default: 6 for a new topic, and no change for an existing one. */
  perm: z.literal([0, 2, 4, 6]).optional(),
  /** Default: all brokers for a new topic, its brokers for an existing one. */
  brokerNames: z.array(text).min(1).max(256).optional(),
});
const groupSettings = group.extend({ consumeEnable: z.boolean().optional(), retryMaxTimes: integer(0, 1000).optional() });
const reset = group.extend({
  topic: topicName,
  to: z.union([z.enum(['first', 'last']), time]),
  brokerName: text.optional(),
  /** Required if the reset would move some queues back and others forward. */
  direction: z.enum(['backward', 'forward', 'both']).optional(),
});

/** A message must meet all conditions. `text` is searched in the body; `begin` and `end` limit the store time. */
const filter = z
  .strictObject({ id: text, key: text, tag: text, text, begin: time, end: time, ignoreCase: z.union([z.boolean(), z.stringbool()]) })
  .partial();
/** `reason` is a part of the reason; `pattern` is all of it without its ids. */
const letterFilter = filter.extend({ group: name, reason: text.optional(), pattern: text.optional() });
const letterState = { state: z.enum(['pending', 'resent', 'dismissed']).optional() };
const letterSelection = letterFilter.extend({
  places: z
    .array(place.omit({ topic: true }))
    .min(1)
    .max(10_000)
    .optional(),
});
const paging = { limit: integer(1, 500).default(50), cursor: z.string().max(12_000).optional() };
/** Also deletes pending messages. */
const forced = { force: filter.shape.ignoreCase };
/** Marks as text the numbers that a spreadsheet would round or shorten. */
const csvFormat = { spreadsheet: filter.shape.ignoreCase };
const outboxSelection = topic.extend({ ids: z.array(z.guid()).min(1).max(100) });

const userSettings = user.extend({
  password: text.optional(),
  userType: z.enum(['Super', 'Normal']).optional(),
  userStatus: z.enum(['enable', 'disable']).optional(),
});
const policy = user.extend({ resource: text, policyType: z.enum(['Custom', 'Default']).default('Custom') });

/** The input of each route: the query string of GET and DELETE, the JSON body of POST and PUT. */
export const inputs = {
  'GET session': none,
  'POST session': user.extend({ password: text }),
  'DELETE session': none,
  /** Of the viewer. Without a name, an action is forbidden only if it is so for all topics or groups. */
  'GET permissions': z.strictObject({ topic: topicName, group: name }).partial(),

  'GET overview': none,
  /** Without `address`: the sum of all brokers. */
  'GET rates': z.strictObject({ address: text.optional() }),
  'GET settings': z.strictObject({ address: text }),
  'PUT setting': z.strictObject({ address: text, name: z.string().regex(/^[\w.]{1,128}$/), value: z.string().max(4096) }),

  'GET topics': none,
  'GET topic': topic,
  'GET topic/producers': topic,
  'POST topic': topicSettings.extend({ messageType: z.enum(['NORMAL', 'FIFO', 'DELAY', 'TRANSACTION']).optional() }),
  'PUT topic': topicSettings.extend({ moveKeys: z.boolean().optional() }),
  'GET topic/pending': topic,
  'DELETE topic': topic.extend(forced),

  'GET groups': none,
  'GET group': group,
  /** The topics that no member reads, and whose messages the brokers keep for the group. */
  'GET group/idle-subscriptions': group,
  'DELETE group/subscription': group.extend({ topic: topicName }),
  'GET group/lag': group,
  'POST group': groupSettings,
  'PUT group': groupSettings,
  'GET group/pending': group,
  /** Also deletes the offsets, the retries and the dead letters. */
  'DELETE group': group.extend(forced),
  'GET group/reset': reset,
  'POST group/reset': reset,
  /** Moves a message that blocks an ordered key to the dead letters. */
  'POST group/unblock': group.extend({ messageId: text, offsetMessageId: message.shape.offsetMessageId }),

  'GET messages': filter.extend({ topic: topicName, ...paging }),
  'GET messages.csv': filter.extend({ topic: topicName, ...csvFormat }),
  /** In `topic`, or else in all topics of applications and in their dead letters. */
  'GET messages/find': z.strictObject({ idOrKey: text, topic: topicName.optional() }),
  /** `handledAt` is an additional time after which to look for effects, on brokers that do not index them. */
  'GET story': z.strictObject({ idOrKey: text, handledAt: time.optional() }),
  'GET message': place,
  'GET message/track': place,
  'POST message': topic.extend({
    body: z.string().min(1),
    tag: text.optional(),
    keys: z.array(text).max(64).optional(),
    /** `queueKey` or `__SHARDINGKEY` is the sharding key, which chooses the queue. */
    properties: z.record(text, z.string()).optional(),
    delayMs: integer(1).optional(),
    /** The queue for a message without a sharding key, if it still accepts messages. */
    preferredQueue: z.strictObject({ brokerName: text, queueId: integer(0) }).optional(),
  }),

  'GET failures': none,
  /** `topic` is the one that the messages were sent to. */
  'GET retries': z.strictObject({ group: name, topic: topicName }).partial(),
  'GET dead-letter-groups': none,
  'GET dead-letters': letterFilter.extend({ ...letterState, ...paging }),
  'GET dead-letters.csv': letterFilter.extend({ ...letterState, ...csvFormat }),
  'GET dead-letters/reasons': group.extend(letterState),
  'GET dead-letters/pending': letterFilter,
  'GET resend/target': letterFilter.pick({ group: true }),
  /** With `counted`, the response of `GET dead-letters/pending` for the same filter, only those letters are dismissed. */
  'POST dead-letters/dismiss': letterSelection.extend({
    counted: z.strictObject({ count: integer(0), ends: z.array(place.omit({ topic: true })).max(10_000) }).optional(),
  }),
  'POST dead-letters/restore': letterSelection,
  'GET resends': none,
  'POST resend': letterSelection.extend({
    /** `topic` reaches every group of the original topic. */
    to: z.enum(['group', 'topic']).default('group'),
    /** Lets messages that are more than a day old go to the topic, whose other groups may handle them again. */
    allowAged: z.boolean().default(false),
    /** `progress` takes the pending dead letters, `first` also the resent ones. */
    from: z.enum(['progress', 'first']).default('progress'),
    ratePerSecond: z.number().positive().optional(),
    limit: integer(1).optional(),
    /** Only counts. */
    dryRun: z.boolean().default(false),
  }),
  /** Stops the job. */
  'DELETE resend': z.strictObject({ id: text }),

  'GET delayed': topic.partial(),
  'GET transactions': topic.partial(),
  'POST transaction/check': message.extend({ brokerName: text }),

  'GET outbox': z.strictObject({
    cursor: z
      .string()
      .regex(/^\d{1,3}(?::-?\d{1,16})?$/)
      .optional(),
  }),
  'POST outbox/retry': outboxSelection,
  'POST outbox/discard': outboxSelection,

  'GET users': none,
  'POST user': userSettings.required({ password: true }),
  'PUT user': userSettings,
  'DELETE user': user,
  'PUT policy': policy.extend({
    actions: z.array(z.enum(['All', 'Pub', 'Sub', 'Create', 'Update', 'Delete', 'Get', 'List'])).min(1),
    sourceIps: z.array(text).max(256).optional(),
    decision: z.enum(['Allow', 'Deny']),
    keepDenials: z.boolean().optional(),
  }),
  'DELETE policy': policy,
};
