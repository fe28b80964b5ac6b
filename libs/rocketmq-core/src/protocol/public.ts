// What `rocketmq-core/protocol` promises to programs. A helper that only our own layers share belongs in index.ts.
export type { AccessOptions, AccessRule, NamedResources, RequestAction, ResourceMark } from './access-rule.js';
export {
  boolean,
  cluster,
  decodeAnswer,
  decodeFields,
  decodeRequest,
  defineCommand,
  encodeAnswer,
  encodeFields,
  encodeRequest,
  group,
  groups,
  id,
  int,
  limit,
  need,
  offset,
  optional,
  required,
  string,
  time,
  topic,
  topics,
  type Access,
  type CheckedCommand,
  type Command,
  type Field,
  type Fields,
  type HeaderOf,
  type Kind,
  type Received,
} from './command.js';
export { allCommands, commandByCode } from './commands/all.js';
export { FIRST_RETRY_LEVEL, parseDelayLevels } from './delay-levels.js';
export * from './commands/access.js';
export * from './commands/backup.js';
export * from './commands/consumers.js';
export * from './commands/messaging.js';
export * from './commands/operations.js';
export * from './commands/pop.js';
export * from './commands/replication.js';
export * from './commands/routing.js';
export * from './commands/topics.js';
export * from './commands/transactions.js';
export type { FrameHeader } from './frame-header.js';
export { defaultFrameLimits, type FrameLimits } from './frame-limits.js';
export { HeaderMemory } from './header-memory.js';
export { AnswerPrinter } from './answer-printer.js';
export { RequestPrinter } from './request-printer.js';
export { FrameSplitter } from './frame-splitter.js';
export { decodeFrame, decodeFrameIn, encodeFrame, FrameFlag, type Frame, type Serialization } from './frame.js';
export { readExtValue, ScannedExt } from './scanned-ext.js';
export { LanguageCode, languageFor, type LanguageName } from './language-codes.js';
export {
  AUTO_CREATE_QUEUES,
  AUTO_CREATE_TOPIC,
  BENCHMARK_TOPIC,
  CHECKPOINT_TOPIC,
  DLQ_PREFIX,
  dlqTopic,
  FROM_GRPC_CLIENT,
  groupProblem,
  isBrokerGroup,
  isDlqTopic,
  isPredefinedGroup,
  isRelayTopic,
  isRetryTopic,
  isSendableTopic,
  isSystemGroup,
  isSystemTopic,
  LMQ_PREFIX,
  newGroupProblem,
  OFFSET_MOVED_TOPIC,
  popRetryTopic,
  popRetryTopics,
  predefinedGroups,
  RETRY_PREFIX,
  replyTopic,
  RESETS_ALL_MEMBERS,
  retryFlagOf,
  retryTopic,
  ROUTES_RESENT_LETTERS,
  CHANGEABLE_SETTINGS,
  reasonText,
  RETRY_REASON,
  STORES_RETRY_REASONS,
  REVIVE_GROUP,
  REVIVE_TOPIC_PREFIX,
  ROCKSDB_TRANS_HALF_TOPIC,
  ROCKSDB_TRANS_OP_HALF_TOPIC,
  SCHEDULE_TOPIC,
  SELF_TEST_TOPIC,
  storedPopTopic,
  SYSTEM_TOPIC_PREFIX,
  TIMER_TOPIC,
  topicOfPopRetry,
  topicProblem,
  TRACE_TOPIC,
  TRANSACTION_GROUP,
  TRANS_CHECK_MAX_TIME_TOPIC,
  TRANS_HALF_TOPIC,
  TRANS_OP_HALF_TOPIC,
  type RetryFlag,
} from './names.js';
export { CHECK_PERMISSIONS, parsePermissionQuestions, type PermissionQuestion, printPermissionQuestions } from './permission-questions.js';
export { isInherited, isReadable, isWriteable, Permission } from './permission.js';
export { compareQueues, compareText, queuesOf, shareAveragely, shareByCircle, subscribeQueuesOf } from './queue-sharing.js';
export { RequestCode } from './request-codes.js';
export { HANDOVER_REMARK, NOT_READY_REMARK, ResponseCode } from './response-codes.js';
export { ACCESS_KEY, SECURITY_TOKEN, SIGNATURE, signatureOf } from './signature.js';
export { Signer } from './signer.js';
export { VERSION, VersionGate, versionName, versionOrdinal } from './versions.js';

// message/ and bodies/
export type { HostAddress, Message, MessageExt, MessageQueue } from './message/message.js';
export { batchItemSize, decodeBatchBody, encodeBatchBody, readBatchBody, type BatchItem, type BatchItemOf } from './message/batch.js';
export { compress, COMPRESSION_LEVEL, decompress } from './message/compression.js';
export { formatHost, formatIp, parseHost, parseIp } from './message/host.js';
export {
  birthTimeOf,
  offsetMessageId,
  parseOffsetMessageId,
  parseUniqueId,
  UniqueIdGenerator,
  type UniqueIdParts,
  type UniqueIdSource,
} from './message/message-id.js';
export {
  appendProperty,
  NAME_END,
  parseProperties,
  printProperties,
  PROPERTIES_SIZE_MAX,
  propertyOf,
  propertyItem,
  propertyProblem,
  removeProperty,
  VALUE_END,
} from './message/properties.js';
export { OP_TAG, opBody, opOffsets, opSize } from './message/op-body.js';
export {
  ackBits,
  ackedOffsets,
  decodePopHandle,
  decodePopLists,
  encodePopHandle,
  encodePopLists,
  ORDERED_REVIVE_QUEUE,
  type PopHandle,
  type PopLists,
  type PoppedQueue,
} from './message/pop-handle.js';
export { isReservedProperty, PropertyName, TRANSIENT_PREFIX } from './message/property-name.js';
export { decodeReviveRecord, type ReviveCheckpoint, type ReviveRecord } from './bodies/revive-record.js';
export { decodeRecallHandle, encodeRecallHandle, type RecallHandle } from './message/recall-handle.js';
export {
  BLANK_SIZE_MIN,
  encodeRecord,
  MAGIC_BLANK,
  MAGIC_V1,
  MAGIC_V2,
  patchPhysicalOffset,
  patchQueueOffset,
  patchStoreTimestamp,
  RECORD_HEAD_SIZE,
  RECORD_SIZE_MIN,
  RecordPosition,
  recordProblem,
  recordQueueOffset,
  recordReconsumeTimes,
  recordSize,
  recordSizeBound,
  recordStoreTimestamp,
  writeBlank,
  writeRecord,
  type RecordContent,
  type RecordOf,
  type RecordPlace,
} from './message/record.js';
export {
  decodeRecord,
  decodeRecords,
  inspectRecord,
  readRecords,
  type DecodeOptions,
  InspectedRecord,
  type InspectOptions,
  type Inspection,
} from './message/record-reading.js';
export {
  compressionType,
  isCompressed,
  SysFlag,
  transactionType,
  withCompression,
  withoutCompression,
  withTransactionType,
  type CompressionType,
  type TransactionType,
} from './message/sys-flags.js';
export { javaHashCode, javaHashOn, tagsCodeOf } from './message/tags-code.js';
export * from './bodies/access.js';
export * from './bodies/backup.js';
export * from './bodies/clients.js';
export * from './bodies/consumer-offsets.js';
export * from './bodies/controller-group.js';
export * from './bodies/data-version.js';
export * from './bodies/heartbeat.js';
export * from './bodies/lite.js';
export * from './bodies/metadata-export.js';
export * from './bodies/pop.js';
export * from './bodies/pop-table.js';
export * from './bodies/queue-locks.js';
export * from './bodies/register-broker.js';
export * from './bodies/replication.js';
export * from './bodies/routes.js';
export * from './bodies/statistics.js';
export * from './bodies/subscription-group.js';
export * from './bodies/topic-config.js';
export * from './bodies/config-files.js';
export { allBodies, configFileBodies } from './bodies/all.js';
export { type Body, type BodyOf } from './bodies/define-body.js';
export { type QueueEntries } from './bodies/body-kinds.js';
export { readJson, type JsonLimits } from './json/json-reader.js';
export { JsonObject, type JsonKey, type JsonValue } from './json/json-value.js';
export { writeJson, type JsonStyle } from './json/json-writer.js';
export { withoutProperties } from './commands/send-header.js';
export { KnownProperty, PropertyBytes, PropertyReader, propertySet, type Properties } from './message/property-bytes.js';
export { SendAnswerHeader } from './message/send-answer-header.js';
export { readUtf8, type ReadBytes } from './plain-bytes.js';
