import type * as enums from './enums.js';

/** Number, type and rule. An `optional` scalar tells 0 or an empty text from a missing value; a `map` has texts as keys. */
export type Field = readonly [id: number, type: string, rule?: 'optional' | 'repeated' | 'map'];

/**
 * The messages of apache.rocketmq.v2 that the gateway reads or writes. A test compares them with the published definitions. All members of a `oneof`
 * are messages there, which look like plain fields on the wire.
 */
export const schema = {
  Resource: { resourceNamespace: [1, 'string'], name: [2, 'string'] },
  Address: { host: [1, 'string'], port: [2, 'int32'] },
  Endpoints: { scheme: [1, 'AddressScheme'], addresses: [2, 'Address', 'repeated'] },
  QueryRouteRequest: { topic: [1, 'Resource'], endpoints: [2, 'Endpoints'] },
  Status: { code: [1, 'Code'], message: [2, 'string'] },
  Broker: { name: [1, 'string'], id: [2, 'int32'], endpoints: [3, 'Endpoints'] },
  MessageQueue: {
    topic: [1, 'Resource'],
    id: [2, 'int32'],
    permission: [3, 'Permission'],
    broker: [4, 'Broker'],
    acceptMessageTypes: [5, 'MessageType', 'repeated'],
  },
  QueryRouteResponse: { status: [1, 'Status'], messageQueues: [2, 'MessageQueue', 'repeated'] },
  QueryAssignmentRequest: { topic: [1, 'Resource'], group: [2, 'Resource'], endpoints: [3, 'Endpoints'] },
  Assignment: { messageQueue: [1, 'MessageQueue'] },
  QueryAssignmentResponse: { status: [1, 'Status'], assignments: [2, 'Assignment', 'repeated'] },
  HeartbeatRequest: { group: [1, 'Resource'], clientType: [2, 'ClientType'] },
  HeartbeatResponse: { status: [1, 'Status'] },
  NotifyClientTerminationRequest: { group: [1, 'Resource'] },
  NotifyClientTerminationResponse: { status: [1, 'Status'] },
  Digest: { type: [1, 'DigestType'], checksum: [2, 'string'] },
  Timestamp: { seconds: [1, 'int64'], nanos: [2, 'int32'] },
  Duration: { seconds: [1, 'int64'], nanos: [2, 'int32'] },
  DeadLetterQueue: { topic: [1, 'string'], messageId: [2, 'string'] },
  SystemProperties: {
    tag: [1, 'string', 'optional'],
    keys: [2, 'string', 'repeated'],
    messageId: [3, 'string'],
    bodyDigest: [4, 'Digest'],
    bodyEncoding: [5, 'Encoding'],
    messageType: [6, 'MessageType'],
    bornTimestamp: [7, 'Timestamp'],
    bornHost: [8, 'string'],
    storeTimestamp: [9, 'Timestamp'],
    storeHost: [10, 'string'],
    deliveryTimestamp: [11, 'Timestamp'],
    receiptHandle: [12, 'string', 'optional'],
    queueId: [13, 'int32'],
    queueOffset: [14, 'int64', 'optional'],
    invisibleDuration: [15, 'Duration'],
    deliveryAttempt: [16, 'int32', 'optional'],
    messageGroup: [17, 'string', 'optional'],
    traceContext: [18, 'string', 'optional'],
    orphanedTransactionRecoveryDuration: [19, 'Duration'],
    deadLetterQueue: [20, 'DeadLetterQueue'],
    liteTopic: [21, 'string', 'optional'],
    priority: [22, 'int32', 'optional'],
  },
  Message: { topic: [1, 'Resource'], userProperties: [2, 'string', 'map'], systemProperties: [3, 'SystemProperties'], body: [4, 'bytes'] },
  SendMessageRequest: { messages: [1, 'Message', 'repeated'] },
  SendResultEntry: {
    status: [1, 'Status'],
    messageId: [2, 'string'],
    transactionId: [3, 'string'],
    offset: [4, 'int64'],
    recallHandle: [5, 'string'],
  },
  SendMessageResponse: { status: [1, 'Status'], entries: [2, 'SendResultEntry', 'repeated'] },
  EndTransactionRequest: {
    topic: [1, 'Resource'],
    messageId: [2, 'string'],
    transactionId: [3, 'string'],
    resolution: [4, 'TransactionResolution'],
    source: [5, 'TransactionSource'],
    traceContext: [6, 'string'],
  },
  EndTransactionResponse: { status: [1, 'Status'] },
  RecallMessageRequest: { topic: [1, 'Resource'], recallHandle: [2, 'string'] },
  RecallMessageResponse: { status: [1, 'Status'], messageId: [2, 'string'] },
  FilterExpression: { type: [1, 'FilterType'], expression: [2, 'string'] },
  ReceiveMessageRequest: {
    group: [1, 'Resource'],
    messageQueue: [2, 'MessageQueue'],
    filterExpression: [3, 'FilterExpression'],
    batchSize: [4, 'int32'],
    invisibleDuration: [5, 'Duration'],
    autoRenew: [6, 'bool'],
    longPollingTimeout: [7, 'Duration'],
    attemptId: [8, 'string', 'optional'],
  },
  ReceiveMessageResponse: { status: [1, 'Status'], message: [2, 'Message'], deliveryTimestamp: [3, 'Timestamp'] },
  AckMessageEntry: { messageId: [1, 'string'], receiptHandle: [2, 'string'] },
  AckMessageRequest: { group: [1, 'Resource'], topic: [2, 'Resource'], entries: [3, 'AckMessageEntry', 'repeated'] },
  AckMessageResultEntry: { messageId: [1, 'string'], receiptHandle: [2, 'string'], status: [3, 'Status'] },
  AckMessageResponse: { status: [1, 'Status'], entries: [2, 'AckMessageResultEntry', 'repeated'] },
  ChangeInvisibleDurationRequest: {
    group: [1, 'Resource'],
    topic: [2, 'Resource'],
    receiptHandle: [3, 'string'],
    invisibleDuration: [4, 'Duration'],
    messageId: [5, 'string'],
    suspend: [7, 'bool', 'optional'],
  },
  ChangeInvisibleDurationResponse: { status: [1, 'Status'], receiptHandle: [2, 'string'] },
  ForwardMessageToDeadLetterQueueRequest: {
    group: [1, 'Resource'],
    topic: [2, 'Resource'],
    receiptHandle: [3, 'string'],
    messageId: [4, 'string'],
    deliveryAttempt: [5, 'int32'],
    maxDeliveryAttempts: [6, 'int32'],
  },
  ForwardMessageToDeadLetterQueueResponse: { status: [1, 'Status'] },
  ExponentialBackoff: { initial: [1, 'Duration'], max: [2, 'Duration'], multiplier: [3, 'float'] },
  CustomizedBackoff: { next: [1, 'Duration', 'repeated'] },
  RetryPolicy: { maxAttempts: [1, 'int32'], exponentialBackoff: [2, 'ExponentialBackoff'], customizedBackoff: [3, 'CustomizedBackoff'] },
  Publishing: { topics: [1, 'Resource', 'repeated'], maxBodySize: [2, 'int32'], validateMessageType: [3, 'bool'] },
  SubscriptionEntry: { topic: [1, 'Resource'], expression: [2, 'FilterExpression'] },
  Subscription: {
    group: [1, 'Resource'],
    subscriptions: [2, 'SubscriptionEntry', 'repeated'],
    fifo: [3, 'bool', 'optional'],
    receiveBatchSize: [4, 'int32', 'optional'],
    longPollingTimeout: [5, 'Duration'],
  },
  UA: { language: [1, 'Language'], version: [2, 'string'], platform: [3, 'string'], hostname: [4, 'string'] },
  Metric: { on: [1, 'bool'], endpoints: [2, 'Endpoints'] },
  Settings: {
    clientType: [1, 'ClientType', 'optional'],
    accessPoint: [2, 'Endpoints'],
    backoffPolicy: [3, 'RetryPolicy'],
    requestTimeout: [4, 'Duration'],
    publishing: [5, 'Publishing'],
    subscription: [6, 'Subscription'],
    userAgent: [7, 'UA'],
    metric: [8, 'Metric'],
  },
  ThreadStackTrace: { nonce: [1, 'string'], threadStackTrace: [2, 'string', 'optional'] },
  VerifyMessageResult: { nonce: [1, 'string'] },
  RecoverOrphanedTransactionCommand: { message: [1, 'Message'], transactionId: [2, 'string'] },
  PrintThreadStackTraceCommand: { nonce: [1, 'string'] },
  VerifyMessageCommand: { nonce: [1, 'string'], message: [2, 'Message'] },
  TelemetryCommand: {
    status: [1, 'Status'],
    settings: [2, 'Settings'],
    threadStackTrace: [3, 'ThreadStackTrace'],
    verifyMessageResult: [4, 'VerifyMessageResult'],
    recoverOrphanedTransactionCommand: [5, 'RecoverOrphanedTransactionCommand'],
    printThreadStackTraceCommand: [6, 'PrintThreadStackTraceCommand'],
    verifyMessageCommand: [7, 'VerifyMessageCommand'],
  },
  // Of grpc.health.v1.
  HealthCheckRequest: { service: [1, 'string'] },
  HealthCheckResponse: { status: [1, 'int32'] },
} as const satisfies Record<string, Record<string, Field>>;

type Schema = typeof schema;
export type MessageName = keyof Schema;

type Scalars = Record<keyof typeof enums | 'int32' | 'float', number> & {
  string: string;
  bool: boolean;
  bytes: Buffer;
  /** protobufjs decodes it as a `Long`. */
  int64: number | { toNumber(): number };
};

type DecodedValue<T> = T extends MessageName ? Decoded<T> : Scalars[T & keyof Scalars];
type EncodableValue<T> = T extends MessageName ? Encodable<T> : Scalars[T & keyof Scalars];
type TypeOf<F> = F extends Field ? F[1] : never;
type Ruled<F, V> = F extends { 2: 'repeated' } ? readonly V[] : F extends { 2: 'map' } ? Readonly<Record<string, V>> : V;
type Missing<F> = F extends { 2: 'optional' } | readonly [number, MessageName] ? null : never;

/** A received message. Missing messages and optional scalars are null; other missing fields have their zero value. */
export type Decoded<N extends MessageName> = {
  readonly [K in keyof Schema[N]]: Ruled<Schema[N][K], DecodedValue<TypeOf<Schema[N][K]>>> | Missing<Schema[N][K]>;
};

/** A message to send. */
export type Encodable<N extends MessageName> = {
  readonly [K in keyof Schema[N]]?: Ruled<Schema[N][K], EncodableValue<TypeOf<Schema[N][K]>>> | null | undefined;
};
