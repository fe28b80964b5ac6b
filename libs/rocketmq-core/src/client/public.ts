export { isOperationFailed, OperationFailed, type OperationReason } from '../base/index.js';
export type {
  AclInfo,
  ClusterInfo,
  CompressionType,
  BrokerStatsData,
  ConsumeMessageDirectlyResult,
  ConsumerConnection,
  ConsumerRunningInfo,
  ConsumeStatsList,
  MessageQueue,
  OffsetWrapper,
  ProducerConnection,
  QueueTimeSpan,
  SubscriptionGroupConfig,
  TopicConfig,
  TopicOffset,
  TopicRouteData,
  UserInfo,
} from '../protocol/index.js';
export type { Clock, Logger, LogLevel, Random, Timer } from '../runtime/index.js';
export type { AclAdmin, PolicySettings } from './admin/acls.js';
export type { AdminCallLimits, AdminTarget } from './admin/admin-call.js';
export { AdminClient } from './admin/admin-client.js';
export type { BackupAdmin, BackupSource } from './admin/backups.js';
export type { BrokerFigures } from './admin/broker-figures.js';
export type { CatalogAdmin, GroupLag, GroupSummary, TopicKind, TopicSummary } from './admin/catalog.js';
export type { BrokerAddress, BrokerFailure, ClusterResult } from './admin/cluster-result.js';
export type { BrokerNode, ClusterAdmin } from './admin/cluster.js';
export type { MessageConsumption } from './admin/consumption.js';
export type { DelayedAdmin, DelayedCounts, DelayedMessage } from './admin/delayed.js';
export type {
  ConnectedClient,
  ConnectedProducer,
  GroupMember,
  GroupMembers,
  MemberAdmin,
  MemberReport,
  MemberSubscription,
  SubscriptionConflict,
} from './admin/members.js';
export type { MessagePage, ScanOptions } from './admin/message-scan.js';
export type { BrowseOptions, KeyQuery, MessageAdmin } from './admin/messages.js';
export type { ExportOptions } from './admin/metadata/broker-export.js';
export type { ImportedItem, ImportOptions } from './admin/metadata/import-run.js';
export type { MetadataKind, MetadataOptions } from './admin/metadata/metadata-reader.js';
export type { MetadataAdmin, MetadataScope } from './admin/metadata/metadata.js';
export type { QueueReset, ResetPreview } from './admin/reset-preview.js';
export type { TopicQueue } from './admin/store-reader.js';
export type { WaitingOptions } from './admin/waiting-scan.js';
export type { ClientAdmin, ConsumerChoice } from './admin/consumers.js';
export type { FigureAdmin } from './admin/figures.js';
export type { GroupAdmin, GroupProgress } from './admin/groups.js';
export type { StoredSubscription, SubscriptionAdmin } from './admin/subscriptions.js';
export type { ResetDirection, ResetOptions } from './admin/reset-plan.js';
export type { MessageTrace, TraceAdmin, TraceQuery } from './admin/message-traces.js';
export type { ResultNotice, WithNotices } from './admin/notices.js';
export type { OffsetAdmin } from './admin/offsets.js';
export type { OrderConfAdmin } from './admin/order-conf.js';
export type { ControllerGroup, ReplicaSetName, ReplicationAdmin } from './admin/replication.js';
export type { OpenTransaction, TransactionAdmin } from './admin/transactions.js';
export type { BrokerChange, BrokerChangeOptions } from './admin/procedures/brokers/carry-over.js';
export type { DrainOptions } from './admin/procedures/brokers/remaining-messages.js';
export type { BrokerRemoval, RemoveBrokerOptions } from './admin/procedures/brokers/remove-broker.js';
export type { Procedures } from './admin/procedures/procedures.js';
export type { ShrinkOptions } from './admin/procedures/shrink.js';
export type { ProcedureOptions } from './admin/procedures/waiting.js';
export type { TopicAdmin, TopicSettings } from './admin/topics.js';
export type { UserAdmin, UserSettings } from './admin/users.js';
export { ClientInstance } from './client-instance.js';
export type { BroadcastOptions, DroppedMessage } from './config/broadcast-options.js';
export type { ClientOptions } from './config/client-options.js';
export type { Credentials, CredentialsSource } from './config/credentials.js';
export type { ConsumeFromWhere, PushConsumerOptions } from './config/consumer-options.js';
export type { ListenerShare, ListenerShares, MessageAddress, RateLimit } from './config/listener-shares.js';
export type { LitePullConsumerOptions } from './config/lite-pull-options.js';
export type { MessageModel, OrderOptions } from './config/order-options.js';
export type { InvisibleTimeOption, LoadBalancing } from './config/pop-options.js';
export type { ProducerOptions } from './config/producer-options.js';
export type { SimpleConsumerOptions } from './config/simple-options.js';
export type { AddressMap } from './config/address-map.js';
export type { TlsOptions } from './config/tls-options.js';
export type { TransactionProducerOptions } from './config/transaction-options.js';
export type { QueueFigures } from './consumer/push/pulling/assignment.js';
export { LitePullConsumer, type PullCallLimits, type QueuesListener } from './consumer/lite-pull/lite-pull-consumer.js';
export type { ConsumerState } from './consumer/group-consumer.js';
export type { ReceiveProblem } from './problems/problem-table.js';
export type { NextDelivery } from './consumer/push/delivery/next-delivery.js';
export { PushConsumer, type ShareFigures } from './consumer/push/push-consumer.js';
export { SimpleConsumer, type SimpleReceiveOptions } from './consumer/simple/simple-consumer.js';
export type { DeadLetter, DeadLetterPlace, DeadLetterState, DeadLetterStatus } from './dead-letters/dead-letter.js';
export type { DeadLetterCount } from './dead-letters/dead-letter-counts.js';
export type { DeadLetterPage, DeadLetterReason, DeadLetterReasons, DeadLetters, PeekOptions } from './dead-letters/dead-letters.js';
export type { DeadLetterSelection, RedriveFate, RedriveOptions, RedriveResult } from './dead-letters/redrive-options.js';
export type { DeadLetterBrowseOptions } from './dead-letters/letter-reading.js';
export type { RedriveTarget } from './dead-letters/redriven-payload.js';
export {
  CallRefused,
  InvalidInput,
  isCallRefused,
  isInvalidInput,
  isNoPermission,
  isNoReply,
  isSendFailed,
  NoReply,
  SendFailed,
  type SendFailure,
} from './errors.js';
export type { BrokerStatus, Reachability } from './instance/reachability-table.js';
export { bySql, byTag, type MessageSelector } from './message-selector.js';
export type {
  BatchItemResult,
  BatchListener,
  BatchResult,
  ConsumeContext,
  ConsumeResult,
  ListenerResult,
  MessageListener,
  OutgoingMessage,
  PartlyConsumed,
  QueueSelector,
  ReceivedMessage,
  ReplyAddress,
  ReplyMessage,
  RequestOptions,
  RetryChoice,
  SendOptions,
  SendResult,
  SendStatus,
} from './message-types.js';
export type { MessageCriteria, StorePeriod } from './reading/message-criteria.js';
export { allocateByConfig, type AllocateStrategy } from './rebalance/allocate.js';
export type { AllocateFunction, AllocationInput } from './rebalance/allocation.js';
export { allocateByConsistentHash } from './rebalance/consistent-hash.js';
export { allocateByMachineRoom, allocateNearby, type MachineRooms } from './rebalance/machine-rooms.js';
export { movePileUp, type MovePileUpOptions, type PileUpClient, type PileUpMove } from './pile-up/move-pile-up.js';
export { Producer } from './producer/producer.js';
export { TransactionProducer } from './producer/transaction-producer.js';
export type {
  LocalTransaction,
  TransactionListener,
  TransactionSendOptions,
  TransactionSendResult,
  TransactionState,
} from './transaction-types.js';
export { createReply, expectsReply } from './producer/reply-properties.js';
export type { ConsumeEnd, MessageKind, TraceRecord } from './trace/trace-record.js';
export type { AdmissionLimits } from './producer/send-queue.js';
export type { ApplicationProblem } from './application-problems.js';
export { assertConfirmed } from './producer/confirmation.js';
export type { LastFailure } from './last-failure.js';
