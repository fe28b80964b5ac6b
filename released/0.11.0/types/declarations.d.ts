import type { BaseRpcContext } from '@nestjs/microservices';
import type { CanActivate } from '@nestjs/common';
import type { ClientProxy } from '@nestjs/microservices';
import type { ConfigurableModuleAsyncOptions } from '@nestjs/common';
import type { CustomTransportStrategy } from '@nestjs/microservices';
import type { DiscoveryService } from '@nestjs/core';
import type { DynamicModule } from '@nestjs/common';
import type { EventEmitter } from 'node:events';
import type { ExecutionContext } from '@nestjs/common';
import type { FactoryProvider } from '@nestjs/common';
import type { HealthIndicatorResult } from '@nestjs/terminus';
import type { HttpAdapterHost } from '@nestjs/core';
import type { INestApplicationContext } from '@nestjs/common';
import type { IncomingMessage } from 'node:http';
import type { MessageHandler } from '@nestjs/microservices';
import type { ModuleMetadata } from '@nestjs/common';
import type { ModulesContainer } from '@nestjs/core';
import type { NestModule } from '@nestjs/common';
import type { Observable } from 'rxjs';
import type { OnApplicationBootstrap } from '@nestjs/common';
import type { OnApplicationShutdown } from '@nestjs/common';
import type { OnModuleDestroy } from '@nestjs/common';
import type { OnModuleInit } from '@nestjs/common';
import type { PacketId } from '@nestjs/microservices';
import type { PeerCertificate } from 'node:tls';
import type { ProducerDeserializer } from '@nestjs/microservices';
import type { ReadPacket } from '@nestjs/microservices';
import type { ReplaySubject } from 'rxjs';
import type { RpcException } from '@nestjs/microservices';
import type { SecureContextOptions } from 'node:tls';
import type { SecureVersion } from 'node:tls';
import type { Serializer } from '@nestjs/microservices';
import type { Server } from '@nestjs/microservices';
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Transport } from '@nestjs/microservices';
import type { Type } from '@nestjs/common';
import type { WritePacket } from '@nestjs/microservices';

export declare const ACCESS_KEY = 'AccessKey';
export declare const AUTO_CREATE_QUEUES = 4;
export declare const AUTO_CREATE_TOPIC = 'TBW102';
export type Access = 'pub' | 'sub' | 'admin' | 'any';
export interface AccessOptions {
  readonly actions: RequestAction | readonly RequestAction[];
  readonly inBody?: (body: Buffer | undefined) => NamedResources;
  readonly mayNameNone?: true;
  readonly mayNamePopRetry?: true;
  readonly isOpenToConsumers?: true;
}
export interface AccessRule {
  readonly actions: readonly RequestAction[];
  readonly fields: readonly ResourceField[];
  readonly inBody: AccessOptions['inBody'];
  readonly mayNameNone: boolean;
  readonly mayNamePopRetry?: boolean;
  readonly isOpenToConsumers?: boolean;
}
export declare const Ack: Outcome;
export declare const AckLiteMessage: CheckedCommand<{}, {}>;
export declare const AckMessage: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly extraInfo: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly offset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly liteTopic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare class AclAdmin {
  protected constructor();
  put(
    username: string,
    policies: readonly PolicySettings[],
    target?: AdminTarget,
    options?: AdminCallLimits & {
      readonly keepDenials?: boolean | undefined;
    },
  ): Promise<void>;
  delete(
    username: string,
    options?: AdminCallLimits &
      Partial<Pick<PolicySettings, 'resource' | 'policyType'>> & {
        readonly target?: AdminTarget;
      },
  ): Promise<void>;
  get(username: string, address: string, limits?: AdminCallLimits): Promise<AclInfo | undefined>;
  list(
    address: string,
    options?: AdminCallLimits & {
      readonly subject?: string;
      readonly resource?: string;
    },
  ): Promise<readonly AclInfo[]>;
}
export declare const AclInfo: Body<
  Fielded<{
    readonly policies: BodyField<
      readonly Fielded<{
        readonly entries: BodyField<
          readonly Fielded<{
            readonly actions: BodyField<readonly string[]>;
            readonly decision: BodyField<string>;
            readonly resource: BodyField<string>;
            readonly sourceIps: BodyField<readonly string[]>;
          }>[]
        >;
        readonly policyType: BodyField<string>;
      }>[]
    >;
    readonly subject: BodyField<string>;
  }>
>;
export type AclInfo = BodyOf<typeof AclInfo>;
export declare const AclList: Body<
  readonly Fielded<{
    readonly policies: BodyField<
      readonly Fielded<{
        readonly entries: BodyField<
          readonly Fielded<{
            readonly actions: BodyField<readonly string[]>;
            readonly decision: BodyField<string>;
            readonly resource: BodyField<string>;
            readonly sourceIps: BodyField<readonly string[]>;
          }>[]
        >;
        readonly policyType: BodyField<string>;
      }>[]
    >;
    readonly subject: BodyField<string>;
  }>[]
>;
export type Action = 'Pub' | 'Sub' | 'Get';
export interface AdapterOptions<Tx> extends Omit<SqlIdempotencyOptions<Tx>, 'transactions'> {
  readonly adapter: DatabaseAdapter<Tx>;
  readonly watchdog?: boolean;
}
export declare const AddBroker: CheckedCommand<
  {
    readonly configPath: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const AddWritePermOfBroker: CheckedCommand<
  {
    readonly brokerName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {
    readonly addTopicCount: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  }
>;
export type AddedFields = readonly (readonly [name: string, value: string])[];
export type AddressMap = Readonly<Record<string, string>> | ((address: string) => string | null | undefined);
export declare const AdjustConsumerThreadPool: CheckedCommand<{}, {}>;
export declare class AdminCall {
  protected constructor();
  get clock(): Clock;
  get namespace(): Namespace | undefined;
  get nameServerAddresses(): readonly string[];
  nameInCluster(name: string): string;
  broker<C extends Command>(
    address: string,
    command: C,
    header: HeaderOf<C['request']>,
    limits?: AdminCallLimits & Pick<CallOptions, 'body' | 'ext'>,
  ): Promise<Answer_2<C>>;
  read(
    address: string,
    place: Omit<QueuePlace, 'group'> & {
      readonly group?: string | undefined;
    },
    limits: AdminCallLimits,
  ): Promise<QueuePage>;
  nameServer<C extends Command>(command: C, header: HeaderOf<C['request']>, limits?: AdminCallLimits): Promise<Answer_2<C>>;
  nameServerSuccess<C extends Command>(command: C, header: HeaderOf<C['request']>, limits?: AdminCallLimits): Promise<Answer_2<C>>;
  clusterInfo(limits?: AdminCallLimits): Promise<ClusterInfo>;
  brokers(limits: AdminCallLimits, topic?: string): Promise<readonly ScopedBroker[]>;
  assertBrokers(limits: AdminCallLimits): Promise<void>;
  readerOf(brokerName: string, limits: AdminCallLimits): Promise<string>;
  masters(target: AdminTarget, limits?: AdminCallLimits): Promise<readonly string[]>;
}
export interface AdminCallLimits {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}
export declare class AdminClient {
  readonly topics: TopicAdmin;
  readonly groups: GroupAdmin;
  readonly offsets: OffsetAdmin;
  readonly orderConf: OrderConfAdmin;
  readonly cluster: ClusterAdmin;
  readonly replication: ReplicationAdmin;
  readonly clients: ClientAdmin;
  readonly figures: FigureAdmin;
  readonly catalog: CatalogAdmin;
  readonly messages: MessageAdmin;
  readonly members: MemberAdmin;
  readonly delayed: DelayedAdmin;
  readonly transactions: TransactionAdmin;
  readonly users: UserAdmin;
  readonly acls: AclAdmin;
  readonly backups: BackupAdmin;
  readonly metadata: MetadataAdmin;
  readonly traces: TraceAdmin;
  readonly procedures: Procedures;
  protected constructor();
}
export interface AdminParts {
  readonly calls: Pick<BrokerCalls, 'ask'> | Pick<BrokerCalls, 'ask' | 'pull'>;
  readonly nameServers: Pick<NameServers, 'invoke' | 'addresses'> & {};
  readonly clock: Clock;
  readonly namespace?: Namespace | undefined;
  readonly traceTopic?: string | undefined;
}
export type AdminTarget =
  | {
      readonly address: string;
    }
  | {
      readonly brokerName: string;
    }
  | {
      readonly cluster: string;
    }
  | 'all';
export interface AdministeredConsumer {
  resetOffsets(offsets: readonly (readonly [MessageQueue, number])[]): void;
  offsetsOf(topic: string): readonly (readonly [MessageQueue, number])[];
  runningInfo(): ConsumerRunningInfo;
  consumeDirectly(message: MessageExt, brokerName: string, step?: ForwardStep, isPolled?: boolean): Promise<ConsumeMessageDirectlyResult>;
}
export interface AdmissionLimits {
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}
export type AllocateFunction = (input: AllocationInput) => readonly MessageQueue[];
export type AllocateStrategy = 'AVG' | 'AVG_BY_CIRCLE' | 'CONSISTENT_HASH' | AllocateFunction;
export interface AllocationInput {
  readonly group: string;
  readonly clientId: string;
  readonly queues: readonly MessageQueue[];
  readonly clientIds: readonly string[];
  readonly nameInCluster?: (topic: string) => string;
}
export type AlwaysKeys<F extends BodyFields> = {
  [K in keyof F]: F[K] extends {
    readonly always: true;
  }
    ? K
    : never;
}[keyof F];
export type Answer = (packet: WritePacket) => void;
export declare class AnswerPrinter {
  readonly bytes: Buffer<ArrayBuffer>;
  frame: Buffer<ArrayBuffer>;
  constructor(language: string);
  print<C extends Command>(command: C, answer: PlainAnswer<C> | BareAnswer): number;
}
export interface Answer_2<C extends Command> {
  readonly code: number;
  readonly remark: string | undefined;
  readonly header: Received<C['response']>;
  readonly ext: ReadonlyMap<string, string>;
  readonly body: Buffer | undefined;
  readonly version: number;
}
export type AnyListener<T, A> = ListenerWithoutCheck<T, A> | RocketMQTransactionListener<T, A>;
export type AppendAcceptance = {
  readonly kind: 'ok' | 'flush-disk-timeout' | 'flush-slave-timeout' | 'slave-not-available';
} & Placement;
export declare class AppendBatch {
  pieces: Piece[];
  requests: DispatchRequest[];
  waiters: Waiter[];
  allAwaitSync: boolean;
  start: number;
  end: number;
  constructor(segmentSize: number, appendPropertyCrc: boolean);
  get isEmpty(): boolean;
  get size(): number;
  reset(end: number): void;
  await(waiter: Waiter): void;
  bytesOf(piece: Piece): Buffer;
  pageBytesOf(piece: Piece): Buffer;
  sizeOf(content: RecordOf<Properties>): number;
  roomFor(content: RecordOf<Properties>): number;
  place(size: number): void;
  encode(content: RecordOf<Properties>, queueOffset: number, storeTimestamp: number): number;
}
export type AppendOutcome = AppendAcceptance | AppendRefusal;
export type AppendRefusal =
  | {
      readonly kind: 'message-illegal';
      readonly reason: string;
    }
  | {
      readonly kind: 'timer-refused';
      readonly reason: string;
    }
  | {
      readonly kind: 'not-writable';
      readonly reason: string;
    }
  | {
      readonly kind: 'sync-failed';
      readonly reason: string;
    };
export type Application = Pick<INestApplicationContext, 'get'>;
export interface ApplicationProblem {
  readonly kind: string;
  readonly text: string;
  readonly group?: string;
  readonly messageId?: string;
  readonly key?: string;
  readonly reason?: string;
  readonly brokerName?: string;
  readonly offsetMessageId?: string;
}
export interface ArrivalListener {
  arrived(message: {
    readonly topic: string;
    readonly queueId: number;
    readonly queueOffset: number;
    readonly tagsCode: number;
    readonly properties: string;
  }): void;
}
export interface ArrivedMessage {
  readonly body: Buffer;
  readonly tags: string | undefined;
  readonly keys: readonly string[];
  readonly properties: ReadonlyMap<string, string>;
  readonly flag: number;
  readonly bornTimestamp: number;
  readonly bornHost: string;
  readonly storeTimestamp: number;
  readonly storeHost: string;
}
export type AsyncOptions<Defaults = unknown> = ConfigurableModuleAsyncOptions<RocketMQModuleOptions & Defaults> & RocketMQModuleExtras;
export type AttributeValue = string | number | string[];
export type AuditLimit = 'retention' | 'key-lifetime' | 'group-start';
export interface AuditOptions {
  readonly since: Date;
  readonly until?: Date;
  readonly limit?: number;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: { readonly checked: number }) => void;
}
export interface AuditReport {
  readonly group: string;
  readonly listeners: readonly string[];
  readonly since: Date;
  readonly until: Date;
  readonly limitedBy: AuditLimit | undefined;
  readonly complete: boolean;
  readonly failures: readonly string[];
  readonly checked: number;
  readonly handled: number;
  readonly waiting: number;
  readonly retrying: number;
  readonly dead: number;
  readonly exempt: number;
  readonly undecided: number;
  readonly missingCount: number;
  readonly missing: readonly MissingMessage[];
}
export declare const AuthCreateAcl: CheckedCommand<
  {
    readonly subject: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const AuthCreateUser: CheckedCommand<
  {
    readonly username: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const AuthDeleteAcl: CheckedCommand<
  {
    readonly subject: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly policyType: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly resource: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const AuthDeleteUser: CheckedCommand<
  {
    readonly username: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const AuthGetAcl: CheckedCommand<
  {
    readonly subject: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const AuthGetUser: CheckedCommand<
  {
    readonly username: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const AuthListAcl: CheckedCommand<
  {
    readonly subjectFilter: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly resourceFilter: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const AuthListUser: CheckedCommand<
  {
    readonly filter: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly sealed: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const AuthMetadata: Body<
  Fielded<{
    readonly users: BodyField<
      readonly Fielded<{
        readonly password: BodyField<string>;
        readonly userStatus: BodyField<string>;
        readonly userType: BodyField<string>;
        readonly username: BodyField<string>;
      }>[]
    >;
    readonly acls: BodyField<
      readonly Fielded<{
        readonly policies: BodyField<
          readonly Fielded<{
            readonly entries: BodyField<
              readonly Fielded<{
                readonly actions: BodyField<readonly string[]>;
                readonly decision: BodyField<string>;
                readonly resource: BodyField<string>;
                readonly sourceIps: BodyField<readonly string[]>;
              }>[]
            >;
            readonly policyType: BodyField<string>;
          }>[]
        >;
        readonly subject: BodyField<string>;
      }>[]
    >;
  }>
>;
export declare const AuthUpdateAcl: CheckedCommand<
  {
    readonly subject: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const AuthUpdateUser: CheckedCommand<
  {
    readonly username: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const BENCHMARK_TOPIC = 'BenchmarkTest';
export declare const BLANK_SIZE_MIN = 8;
export declare class BackgroundLimit {
  constructor(runningMax: number);
  queue(): BackgroundQueue;
  get isFree(): boolean;
  acquire(): boolean;
  release(): void;
}
export declare class BackgroundQueue {
  protected constructor();
  get isFree(): boolean;
  get hasWaiting(): boolean;
  run<T>(work: () => Promise<T>): Promise<T>;
  startNext(): void;
}
export declare class BackupAdmin {
  protected constructor();
  source(address: string): BackupSource;
}
export declare const BackupManifest: Body<
  Fielded<{
    readonly format: DefaultedField<number>;
    readonly backupId: DefaultedField<string>;
    readonly takenAtMs: DefaultedField<number>;
    readonly fromSlave: DefaultedField<boolean>;
    readonly usersLeftOut: DefaultedField<boolean>;
    readonly logStart: DefaultedField<number>;
    readonly logEnd: DefaultedField<number>;
    readonly tables: DefaultedField<ReadonlyMap<string, number>>;
    readonly settings: DefaultedField<ReadonlyMap<string, string>>;
  }>
>;
export type BackupManifest = BodyOf<typeof BackupManifest>;
export interface BackupOptions {
  readonly folder: string;
  readonly onProgress?: (progress: BackupProgress) => void;
  readonly signal?: AbortSignal;
  readonly files?: FileSystem;
}
export interface BackupProgress {
  readonly step: 'copy' | 'check' | 'build';
  readonly doneBytes: number;
  readonly totalBytes: number;
}
export declare class BackupSource {
  protected constructor();
  begin({
    allowStale,
    ...limits
  }?: AdminCallLimits & {
    readonly allowStale?: boolean;
  }): Promise<BackupManifest>;
  read(
    place: {
      readonly backupId: string;
      readonly table?: string;
      readonly position: number;
    },
    limits?: AdminCallLimits,
  ): Promise<Buffer>;
  end(backupId: string): Promise<void>;
}
export interface BackupSummary {
  readonly brokerName: string;
  readonly takenAt: Date;
  readonly logBytes: number;
  readonly records: number;
  readonly topics: number;
  readonly groups: number;
  readonly offsets: number;
  readonly users: number;
  readonly settings: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
}
export type BareAnswer = Omit<PlainAnswer<Command>, 'header' | 'ext'> & {
  readonly header?: undefined;
  readonly ext?: undefined;
};
export type BatchAck = BodyOf<typeof BatchAck_2>;
export declare const BatchAckMessage: CheckedCommand<{}, {}>;
export declare const BatchAckMessageRequestBody: Body<
  Fielded<{
    readonly acks: DefaultedField<
      readonly Fielded<{
        readonly b: DefaultedField<Buffer<ArrayBufferLike>>;
        readonly c: DefaultedField<string>;
        readonly it: DefaultedField<number>;
        readonly pt: DefaultedField<number>;
        readonly q: DefaultedField<number>;
        readonly r: DefaultedField<string>;
        readonly rq: DefaultedField<number>;
        readonly so: DefaultedField<number>;
        readonly t: DefaultedField<string>;
      }>[]
    >;
    readonly brokerName: BodyField<string>;
  }>
>;
export type BatchAckMessageRequestBody = BodyOf<typeof BatchAckMessageRequestBody>;
export declare const BatchAck_2: Body<
  Fielded<{
    readonly b: DefaultedField<Buffer<ArrayBufferLike>>;
    readonly c: DefaultedField<string>;
    readonly it: DefaultedField<number>;
    readonly pt: DefaultedField<number>;
    readonly q: DefaultedField<number>;
    readonly r: DefaultedField<string>;
    readonly rq: DefaultedField<number>;
    readonly so: DefaultedField<number>;
    readonly t: DefaultedField<string>;
  }>
>;
export interface BatchDraft<P extends Properties = string> extends Omit<MessageDraft, keyof BatchItem_2 | 'isCopy'> {
  readonly messages: readonly BatchItem_2<P>[];
}
export type BatchItem = BatchItemOf<string>;
export interface BatchItemOf<P> {
  readonly flag: number;
  readonly body: Buffer;
  readonly properties: P;
}
export type BatchItemResult =
  | {
      readonly sent: true;
      readonly result: SendResult;
    }
  | {
      readonly sent: false;
      readonly messageId: string;
      readonly error: Error;
    };
export type BatchItem_2<P extends Properties = string> = Pick<RecordOf<P>, 'body' | 'properties' | 'flag'>;
export interface BatchLease extends Omit<OutboxLease, 'release'> {
  due(limit: number, scope?: OutboxScope): Promise<readonly OutboxMessage[]>;
  hold?(id: string, forMs: number, error?: string): Promise<void>;
  firstHeldAt?(scope: OutboxScope): Promise<number>;
}
export type BatchListener = (messages: readonly ReceivedMessage[], context: ConsumeContext) => BatchResult | Promise<BatchResult>;
export interface BatchOptions {
  readonly size: number;
  readonly waitMs?: number;
}
export type BatchResult = ListenerResult | readonly ConsumeResult_2[] | PartlyConsumed;
export interface BatchStore {
  onAppend: (() => void) | undefined;
  onCommit?: (() => void) | undefined;
  withLease<T>(work: (lease: BatchLease | RowsLease) => Promise<T>): Promise<T | undefined>;
}
export type Batched<Options> = Options & Required<Pick<TopicListenerOptions, 'batch'>>;
export declare const BeginBackup: CheckedCommand<
  {
    readonly allowStale: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export interface Body<T> {
  readonly name: string;
  readonly kind: BodyKind<T>;
  readonly encode: (value: T, style?: JsonStyle) => Buffer;
  readonly pieces: (value: T, style?: JsonStyle) => Iterable<Buffer>;
  readonly decode: (source: Buffer | string | undefined, limits?: Partial<JsonLimits>) => T;
}
export interface BodyField<T> {
  readonly kind: BodyKind<T>;
  readonly always: boolean;
  readonly fallback: T | undefined;
  readonly alias?: string;
}
export type BodyFields = Readonly<Record<string, BodyField<any>>>;
export interface BodyKind<T> {
  readonly type: string;
  readonly item?: BodyKind<unknown>;
  readonly names?: readonly string[];
  read(json: JsonValue, field: string): T | undefined;
  write(value: T, out: JsonWriter): void;
  steps?(value: T, out: JsonWriter): Iterable<void>;
}
export type BodyOf<B> = B extends {
  readonly kind: BodyKind<infer T>;
}
  ? T
  : never;
export type Boundary = 'LOWER' | 'UPPER';
export declare abstract class BrandedError extends Error {
  abstract readonly [family]: ErrorFamily;
}
export interface BroadcastOptions {
  readonly messageModel?: MessageModel_2;
  readonly onDropped?: (message: DroppedMessage) => void;
  readonly localOffsetStoreDir?: string;
}
export declare class Broker {
  constructor(options?: BrokerOptions);
  get address(): string;
  health(): BrokerHealth;
  follow(masterAddress: string | undefined): void;
  readiness(): BrokerHealth;
  mayRead(login: Login): boolean;
  onFailure(listener: (reason: string) => void): void;
  metrics(): Promise<Metric[]>;
  start(): Promise<void>;
  stop(deadlineMs: number): Promise<void>;
}
export interface BrokerAddress {
  readonly brokerName: string;
  readonly address: string;
}
export interface BrokerAddress_2 {
  readonly brokerName: string;
  readonly brokerId: number;
  readonly address: string;
}
export declare class BrokerCalls {
  protected constructor();
  ask<C extends Command>(address: string, command: C, header: HeaderOf<C['request']>, options: CallOptions): Promise<Answer_2<C>>;
  send(address: string, header: SendHeader, body: Buffer, limits: CallLimits): Promise<SendAnswer>;
  sendReply(address: string, header: SendHeader, body: Buffer, limits: CallLimits): Promise<SendAnswer>;
  sendOneway(address: string, header: SendHeader, body: Buffer, limits: CallLimits): Promise<void>;
  sendReplyOneway(address: string, header: SendHeader, body: Buffer, limits: CallLimits): Promise<void>;
  recall(address: string, header: HeaderOf<(typeof RecallMessage)['request']>, limits: CallLimits): Promise<string>;
  endTransaction(address: string, header: HeaderOf<(typeof EndTransaction)['request']>, limits?: CallLimits): Promise<unknown>;
  pull(address: string, header: PullHeader, limits: CallLimits, ext?: CallOptions['ext']): Promise<PullAnswer>;
  litePull(address: string, header: LitePullHeader, limits: CallLimits): Promise<PullAnswer>;
  pop(address: string, header: HeaderOf<(typeof PopMessage)['request']>, limits: CallLimits): Promise<PopAnswer>;
  minOffset(address: string, queue: MessageQueue, limits: CallLimits): Promise<number>;
  sendBack(address: string, header: HeaderOf<(typeof ConsumerSendMsgBack)['request']>, limits: CallLimits): Promise<void>;
  heartbeat(address: string, data: HeartbeatData, limits: CallLimits): Promise<number>;
  ignoresReasons(address: string): boolean;
  checkClientConfig(address: string, check: ClientCheck, limits: CallLimits): Promise<void>;
  unregister(address: string, header: HeaderOf<(typeof UnregisterClient)['request']>, limits: CallLimits): Promise<void>;
  consumerIds(address: string, group: string, limits: CallLimits): Promise<readonly string[]>;
  runningInfo(address: string, group: string, clientId: string, limits: CallLimits): Promise<ConsumerRunningInfo>;
  groupSubscriptions(address: string, group: string, limits: CallLimits): Promise<readonly SubscriptionData[]>;
  consumerOffset(
    address: string,
    {
      onlyCommitted,
      ...of
    }: GroupQueue & {
      readonly onlyCommitted?: boolean;
    },
    limits: CallLimits,
  ): Promise<number | undefined>;
  commitOffset(
    address: string,
    {
      ifAbsent,
      ...of
    }: GroupQueue & {
      readonly ifAbsent?: boolean;
    },
    commitOffset: number,
    limits: CallLimits,
  ): Promise<void>;
  commitOffsetOneway(address: string, of: GroupQueue, commitOffset: number): Promise<void>;
  maxOffset(address: string, queue: MessageQueue, limits: CallLimits): Promise<number>;
  searchOffset(address: string, queue: MessageQueue, timestamp: number, limits: CallLimits): Promise<number>;
  lockQueues(
    address: string,
    locks: QueueLocks_2,
    limits: CallLimits,
    heldBy?: (clientId: string) => void,
  ): Promise<readonly MessageQueue[]>;
  unlockQueues(address: string, locks: QueueLocks_2, limits: CallLimits): Promise<void>;
}
export interface BrokerChange {
  readonly items: readonly ImportedItem[];
  readonly orderedTopics: readonly {
    readonly topic: string;
    readonly reason: string;
  }[];
}
export interface BrokerChangeOptions extends AdminCallLimits, Pick<ImportOptions, 'dryRun' | 'progress'> {
  readonly moveKeys?: boolean | undefined;
  readonly ordered?: readonly string[] | undefined;
}
export type BrokerConfig = SettingsOf<typeof brokerSettings>;
export declare const BrokerData: Body<
  Fielded<{
    readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
    readonly brokerName: DefaultedField<string>;
    readonly cluster: DefaultedField<string>;
    readonly enableActingMaster: DefaultedField<boolean>;
    readonly zoneName: BodyField<string>;
  }>
>;
export type BrokerData = BodyOf<typeof BrokerData>;
export interface BrokerFailure extends BrokerAddress {
  readonly error: Error;
}
export declare class BrokerFaults {
  constructor(clock: { after(delayMs: number, callback: () => void): unknown });
  dropAcks(count?: number): void;
  slow(delayMs: number): void;
  clear(): void;
  written(): Promise<void>;
  readonly intercept: Intercept;
}
export interface BrokerFigures {
  readonly version: string;
  readonly bootTimestamp: number;
  readonly putPerSecond: number;
  readonly getPerSecond: number;
  readonly putTotal: number;
  readonly getTotal: number;
  readonly putBytesTotal: number;
  readonly putToday: number;
  readonly getToday: number;
  readonly diskUsedRatio: number | undefined;
  readonly diskTotalBytes: number | undefined;
  readonly diskFreeBytes: number | undefined;
  readonly commitLogBytes: number;
  readonly dispatchBehindBytes: number;
  readonly earliestMessageAt: number | undefined;
  readonly refusal?: string;
  readonly all: ReadonlyMap<string, string>;
}
export type BrokerHealth =
  | {
      readonly status: 'up';
      readonly replication?: ReplicationStatus;
    }
  | {
      readonly status: 'down';
      readonly reason: string;
    };
export declare const BrokerHeartbeat: CheckedCommand<
  {
    readonly clusterName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerAddr: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly epoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly maxOffset: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly confirmOffset: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly heartbeatTimeoutMills: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly electionPriority: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly claimsSet: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly loneSetEpoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly minOffset: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly startsLate: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare class BrokerHost implements MonitoredServer {
  constructor(broker: Broker | Replica, givesReasons?: boolean, namesrv?: NameServer | undefined, logger?: Logger);
  get address(): string;
  get grpcEndpoint(): string | undefined;
  health(): Health;
  mayRead(login: Parameters<Broker['mayRead']>[0]): boolean;
  readiness(): Health;
  controllerStatus(): ControllerStatus | undefined;
  metrics(): Promise<Metric[] | undefined>;
  start(): Promise<void>;
  openGateway(config: Partial<GrpcSettings>, logger: Logger): Promise<void>;
  stop(deadlineMs: number): Promise<void>;
  onFailure(listener: (reason: string) => void): void;
}
export declare const BrokerMemberGroup: Body<
  Fielded<{
    readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
    readonly brokerName: DefaultedField<string>;
    readonly cluster: DefaultedField<string>;
  }>
>;
export type BrokerMemberGroup = BodyOf<typeof BrokerMemberGroup>;
export declare const BrokerMetadata: Body<
  Fielded<{
    readonly brokerName: DefaultedField<string>;
    readonly topics: DefaultedField<
      readonly Fielded<{
        attributes: DefaultedField<ReadonlyMap<string, string>>;
        order: DefaultedField<boolean>;
        perm: DefaultedField<number>;
        readQueueNums: DefaultedField<number>;
        topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
        topicName: DefaultedField<string>;
        topicSysFlag: DefaultedField<number>;
        writeQueueNums: DefaultedField<number>;
      }>[]
    >;
    readonly groups: DefaultedField<
      readonly Fielded<{
        readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
        readonly brokerId: DefaultedField<number>;
        readonly consumeBroadcastEnable: DefaultedField<boolean>;
        readonly consumeEnable: DefaultedField<boolean>;
        readonly consumeFromMinEnable: DefaultedField<boolean>;
        readonly consumeMessageOrderly: DefaultedField<boolean>;
        readonly consumeTimeoutMinute: DefaultedField<number>;
        readonly groupName: DefaultedField<string>;
        readonly groupRetryPolicy: DefaultedField<
          Fielded<{
            readonly customizedRetryPolicy: BodyField<
              Fielded<{
                readonly next: DefaultedField<readonly number[]>;
              }>
            >;
            readonly exponentialRetryPolicy: BodyField<
              Fielded<{
                readonly initial: DefaultedField<number>;
                readonly max: DefaultedField<number>;
                readonly multiplier: DefaultedField<number>;
              }>
            >;
            readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
          }>
        >;
        readonly groupSysFlag: DefaultedField<number>;
        readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
        readonly retryMaxTimes: DefaultedField<number>;
        readonly retryQueueNums: DefaultedField<number>;
        readonly subscriptionDataSet: BodyField<
          readonly Fielded<{
            readonly expression: DefaultedField<string>;
            readonly expressionType: DefaultedField<string>;
            readonly topic: DefaultedField<string>;
            readonly version: DefaultedField<number>;
          }>[]
        >;
        readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
      }>[]
    >;
    readonly forbiddenReads: DefaultedField<
      readonly Fielded<{
        group: DefaultedField<string>;
        topic: DefaultedField<string>;
      }>[]
    >;
    readonly consumeModes: DefaultedField<
      readonly Fielded<{
        readonly consumerGroup: DefaultedField<string>;
        readonly mode: DefaultedField<'POP' | 'PULL'>;
        readonly popShareQueueNum: DefaultedField<number>;
        readonly topic: DefaultedField<string>;
      }>[]
    >;
    readonly offsets: DefaultedField<
      readonly Fielded<{
        readonly group: DefaultedField<string>;
        readonly topic: DefaultedField<string>;
        readonly queueId: DefaultedField<number>;
        readonly offset: DefaultedField<number>;
        readonly lastMessageId: BodyField<string>;
      }>[]
    >;
    readonly users: DefaultedField<
      readonly Fielded<{
        readonly password: BodyField<string>;
        readonly userStatus: BodyField<string>;
        readonly userType: BodyField<string>;
        readonly username: BodyField<string>;
      }>[]
    >;
    readonly acls: DefaultedField<
      readonly Fielded<{
        readonly policies: BodyField<
          readonly Fielded<{
            readonly entries: BodyField<
              readonly Fielded<{
                readonly actions: BodyField<readonly string[]>;
                readonly decision: BodyField<string>;
                readonly resource: BodyField<string>;
                readonly sourceIps: BodyField<readonly string[]>;
              }>[]
            >;
            readonly policyType: BodyField<string>;
          }>[]
        >;
        readonly subject: BodyField<string>;
      }>[]
    >;
  }>
>;
export type BrokerMetadata = BodyOf<typeof BrokerMetadata>;
export declare const BrokerNameList: Body<readonly string[]>;
export interface BrokerNode extends BrokerAddress {
  readonly cluster: string;
  readonly brokerId: number;
  readonly role: 'master' | 'slave';
}
export interface BrokerOptions {
  readonly config?: Partial<BrokerConfig>;
  readonly clock?: Clock;
  readonly files?: FileSystem;
  readonly logger?: Logger;
  readonly random?: Random;
  readonly network?: Network;
  readonly assignment?: RoleAssignment;
  readonly newUsers?: () => Promise<readonly NewUser[]>;
  readonly timerWheelSlots?: number;
  readonly intercept?: (route: BrokerRoute) => BrokerRoute;
}
export declare class BrokerPeers implements GroupView {
  differing: ReadonlyMap<string, MemberSubscriptions>;
  isAheadOfBroker: boolean;
  readonly survey: MemberSurvey;
  listing: Listing | undefined;
  protected constructor();
  get own(): MemberSubscriptions;
  get isKnown(): boolean;
  get isListed(): boolean;
  get isSurveyed(): boolean;
  get isStopped(): boolean;
  get isListingRecent(): boolean;
  get sighted(): MemberSubscriptions[];
  get pulledTopics(): readonly string[];
  get mayHaveLocks(): boolean;
  whenKnown(signal?: AbortSignal): Promise<void> | undefined;
  whenListed(): Promise<void> | undefined;
  refresh(): void;
  stop(): void;
  merge(sighted: readonly MemberSubscriptions[], areAllSurveyed: boolean): boolean;
  filterFor(subscription: Subscription): Subscription;
  isSuperseded(topic: string, clientId?: string): boolean;
}
export interface BrokerPeersParts extends SurveyParts {
  readonly own: () => MemberSubscriptions;
  readonly surveyed: () => void;
  readonly table: Pick<RouteTable, 'readAddress'>;
}
export interface BrokerRemoval extends BrokerChange {
  readonly to: string;
  readonly movedDeadLetters: number;
  readonly remaining: readonly string[];
}
export declare const BrokerReplicasInfo: Body<
  Fielded<{
    readonly replicasInfoTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly inSyncReplicas: DefaultedField<
            readonly Fielded<{
              readonly alive: BodyField<boolean>;
              readonly brokerAddress: DefaultedField<string>;
              readonly brokerId: DefaultedField<number>;
              readonly brokerName: DefaultedField<string>;
            }>[]
          >;
          readonly masterAddress: BodyField<string>;
          readonly masterBrokerId: BodyField<number>;
          readonly masterEpoch: DefaultedField<number>;
          readonly notInSyncReplicas: DefaultedField<
            readonly Fielded<{
              readonly alive: BodyField<boolean>;
              readonly brokerAddress: DefaultedField<string>;
              readonly brokerId: DefaultedField<number>;
              readonly brokerName: DefaultedField<string>;
            }>[]
          >;
          readonly syncStateSetEpoch: DefaultedField<number>;
        }>
      >
    >;
  }>
>;
export type BrokerReplicasInfo = BodyOf<typeof BrokerReplicasInfo>;
export interface BrokerRoute extends Route {
  readonly unsupported?: string;
  readonly partial?: string;
}
export declare const BrokerStatsData: Body<
  Fielded<{
    readonly statsDay: BodyField<
      Fielded<{
        readonly avgpt: DefaultedField<number>;
        readonly sum: DefaultedField<number>;
        readonly tps: DefaultedField<number>;
      }>
    >;
    readonly statsHour: BodyField<
      Fielded<{
        readonly avgpt: DefaultedField<number>;
        readonly sum: DefaultedField<number>;
        readonly tps: DefaultedField<number>;
      }>
    >;
    readonly statsMinute: BodyField<
      Fielded<{
        readonly avgpt: DefaultedField<number>;
        readonly sum: DefaultedField<number>;
        readonly tps: DefaultedField<number>;
      }>
    >;
  }>
>;
export type BrokerStatsData = BodyOf<typeof BrokerStatsData>;
export type BrokerStatsItem = BodyOf<typeof BrokerStatsItem_2>;
export declare const BrokerStatsItem_2: Body<
  Fielded<{
    readonly avgpt: DefaultedField<number>;
    readonly sum: DefaultedField<number>;
    readonly tps: DefaultedField<number>;
  }>
>;
export interface BrokerStatus {
  readonly address: string;
  readonly answers: boolean;
  readonly reason: string | undefined;
}
export declare const BrokerSyncInfo: Body<
  Fielded<{
    readonly masterAddress: BodyField<string>;
    readonly masterFlushOffset: DefaultedField<number>;
    readonly masterHaAddress: BodyField<string>;
  }>
>;
export type BrokerSyncInfo = BodyOf<typeof BrokerSyncInfo>;
export interface BrokerTools {
  readonly call: AdminCall;
  readonly store: StoreReader;
  readonly topics: TopicAdmin;
  readonly groups: GroupAdmin;
  readonly cluster: ClusterAdmin;
  readonly delayedCount: DelayedCount;
  readonly letters: LetterAccess;
  readonly admin: {
    readonly members: MemberAdmin;
    readonly metadata: MetadataAdmin;
    readonly orderConf: OrderConfAdmin;
  };
}
export interface BrowseOptions extends ScanOptions, MessageCriteria {
  readonly queue?: Omit<MessageQueue, 'topic'> | undefined;
}
export interface Builder {
  readonly name: string;
  add(request: DispatchRequest): void;
  commit?(): void;
}
export interface ByteRange {
  readonly from: number;
  readonly to: number;
}
export interface ByteStream {
  readonly remote: HostAddress;
  readonly local: HostAddress;
  readonly isEncrypted?: boolean;
  readonly pendingSize: number;
  attach(listener: StreamListener): void;
  write(buffers: readonly Buffer[], written?: () => void): void;
  pause(): void;
  resume(): void;
  end(): void;
  destroy(): void;
}
export declare const CHANGEABLE_SETTINGS = 'changeableSettings';
export declare const CHECKPOINT_TOPIC = 'CHECKPOINT_TOPIC';
export declare const CHECK_PERMISSIONS = 'checkPermissions';
export declare const COMPRESSION_LEVEL = 5;
export declare class CacheAccount {
  protected constructor();
  reserve(): boolean;
  answered(outcome: PullOutcome): void;
  close(): void;
}
export declare class CacheBudget {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly accounts: Set<CacheAccount>;
  readonly contended: Set<string>;
  constructor(clock: Pick<Clock, 'monotonic'>, sizeMib?: number);
  bytesMax(othersBytes: number): number;
  open(cache: CacheUsage, queue: MessageQueue): CacheAccount;
}
export interface CacheUsage {
  readonly count: number;
  readonly bytes: number;
  readonly span: number;
  readonly replayCount?: number;
}
export interface CallLimits {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  readonly failWhenFull?: boolean;
}
export interface CallOptions {
  readonly body?: Buffer | readonly Buffer[];
  readonly ext?: ReadonlyMap<string, string>;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
  readonly failWhenFull?: boolean;
}
export declare class CallRefused extends OperationFailed {
  readonly name = 'CallRefused';
  readonly [kind] = 'call-refused';
  readonly responseCode: number;
  readonly remark: string | undefined;
  readonly address: string;
  constructor(request: string, address: string, answer: Refusal);
}
export declare class CatalogAdmin {
  protected constructor();
  topics(limits?: AdminCallLimits): Promise<ClusterResult<TopicSummary>>;
  groups(limits?: AdminCallLimits): Promise<ClusterResult<GroupSummary>>;
  lags(limits?: AdminCallLimits): Promise<ClusterResult<GroupLag>>;
  queues(topic: string, limits?: AdminCallLimits): Promise<ClusterResult<TopicQueue>>;
  progress(
    group: string,
    {
      topic,
      withLeases,
      ...limits
    }?: AdminCallLimits & {
      readonly topic?: string;
      readonly withLeases?: boolean;
    },
  ): Promise<ClusterResult<GroupProgress> & Pick<GroupLag, 'perSecond'>>;
}
export declare class CertificateLoop {
  constructor(options: CertificateLoopOptions);
  get context(): SecureContextOptions;
  start(server: { setSecureContext(context: SecureContextOptions): void }): void;
  stop(): Promise<void>;
}
export interface CertificateLoopOptions {
  readonly material: TlsMaterial;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
}
export type CertificateSettings = TlsSettings &
  Record<'managementCertPath' | 'managementKeyPath' | 'managementKeyPassword', string> & {
    readonly managementHttps: boolean;
  };
export declare const ChangeMessageInvisibletime: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly extraInfo: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly offset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly invisibleTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly liteTopic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly suspend: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly renewal: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly popTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly invisibleTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly reviveQid: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  }
>;
export declare const CheckClientConfig: CheckedCommand<{}, {}>;
export declare const CheckClientRequestBody: Body<
  Fielded<{
    readonly clientId: DefaultedField<string>;
    readonly group: DefaultedField<string>;
    readonly namespace: BodyField<string>;
    readonly subscriptionData: BodyField<
      Fielded<{
        readonly classFilterMode: DefaultedField<boolean>;
        readonly codeSet: DefaultedField<readonly number[]>;
        readonly expressionType: DefaultedField<string>;
        readonly subString: DefaultedField<string>;
        readonly subVersion: DefaultedField<number>;
        readonly tagsSet: DefaultedField<readonly string[]>;
        readonly topic: DefaultedField<string>;
      }>
    >;
  }>
>;
export type CheckClientRequestBody = BodyOf<typeof CheckClientRequestBody>;
export interface CheckOptions {
  readonly maxMessageSize: number;
  readonly messageId: string;
  readonly shardingKey?: string | undefined;
  readonly isFifo?: boolean | undefined;
  readonly system?: Iterable<readonly [name: string, value: string]> | undefined;
}
export interface CheckQuestion {
  readonly transactionId: string | undefined;
  readonly message: ReceivedMessage;
  readonly answer: (state: TransactionState) => void;
}
export declare const CheckRocksdbCqWriteProgress: CheckedCommand<
  {
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly checkStoreTime: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const CheckRocksdbCqWriteResult: Body<
  Fielded<{
    readonly checkResult: BodyField<string>;
    readonly checkStatus: DefaultedField<number>;
  }>
>;
export type CheckRocksdbCqWriteResult = BodyOf<typeof CheckRocksdbCqWriteResult>;
export declare const CheckTransactionState: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly tranStateTableOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly commitLogOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly msgId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly transactionId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly offsetMsgId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export interface CheckedCommand<Q extends Fields = Fields, R extends Fields = Fields> extends Command<Q, R> {
  readonly accessRule: AccessRule;
}
export declare const CleanBrokerData: CheckedCommand<
  {
    readonly clusterName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerControllerIdsToClean: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly isCleanLivingBroker: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly invokeTime: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const CleanExpiredConsumequeue: CheckedCommand<{}, {}>;
export declare const CleanUnusedTopic: CheckedCommand<{}, {}>;
export declare class ClientAdmin {
  protected constructor();
  runningInfo({ group, clientId }: ConsumerChoice, limits?: AdminCallLimits): Promise<ConsumerRunningInfo>;
  offsets(
    group: string,
    topic: string,
    options?: {
      readonly clientId?: string;
    } & AdminCallLimits,
  ): Promise<ReadonlyMap<string, readonly (readonly [MessageQueue, number])[]>>;
  consumeDirectly(
    { group, clientId }: ConsumerChoice,
    messageId: string,
    options?: {
      readonly topic?: string;
      readonly address?: string;
    } & AdminCallLimits,
  ): Promise<ConsumeMessageDirectlyResult>;
  producerConnections(group: string, address: string, limits?: AdminCallLimits): Promise<ProducerConnection>;
  producers(address: string, limits?: AdminCallLimits): Promise<ProducerTableInfo['data']>;
}
export interface ClientCheck {
  readonly clientId: string;
  readonly group: string;
  readonly subscription: SubscriptionData;
}
export interface ClientHook {
  before?(call: OutgoingCall): void;
  addedFields?(command: Command, header: Readonly<Record<string, unknown>>, body: readonly Buffer[]): [string, string][] | undefined;
  after?(call: OutgoingCall, code: number | undefined, durationMs: number): void;
}
export declare class ClientInstance {
  constructor(options: ClientOptions);
  get clientId(): string;
  get namesrvAddresses(): readonly string[];
  get reachability(): Reachability;
  onReachability(listener: (reachability: Reachability) => void): () => void;
  get unreachableBrokers(): readonly BrokerStatus[];
  onBrokerStatus(listener: (status: BrokerStatus) => void): () => void;
  start(): Promise<void>;
  checkAccess(): Promise<void>;
  producer(options: ProducerOptions): Producer;
  transactionProducer(options: TransactionProducerOptions): TransactionProducer;
  pushConsumer(options: PushConsumerOptions): PushConsumer;
  litePullConsumer(options: LitePullConsumerOptions): LitePullConsumer;
  simpleConsumer(options: SimpleConsumerOptions): SimpleConsumer;
  admin(): AdminClient;
  deadLetters(): DeadLetters;
  shutdown(deadlineMs?: number): Promise<void>;
}
export interface ClientOptions {
  readonly namesrvAddr?: string;
  readonly namesrvAddresses?: readonly string[];
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly namesrvEndpoint?: string;
  readonly addressMap?: AddressMap | undefined;
  readonly credentials?: CredentialsSource | undefined;
  readonly namespace?: string | undefined;
  readonly namespaceV2?: string | undefined;
  readonly enableMsgTrace?: boolean;
  readonly customizedTraceTopic?: string | undefined;
  readonly instanceName?: string;
  readonly unitName?: string;
  readonly clientIP?: string;
  readonly pollNameServerIntervalMs?: number;
  readonly heartbeatBrokerIntervalMs?: number;
  readonly mqClientApiTimeoutMs?: number;
  readonly defaults?: '0.6' | undefined;
  readonly vipChannelEnabled?: boolean;
  readonly tls?: boolean | TlsOptions | undefined;
  readonly files?: FileSystem;
  readonly clock?: Clock;
  readonly logger?: Logger;
  readonly random?: Random;
}
export interface Clock {
  now(): number;
  monotonic(): number;
  after(delayMs: number, callback: () => void, kind?: 'timeout'): Timer;
  nextTurn(callback: () => void): void;
  readonly timeline?: Timeline | undefined;
}
export type Clock_2 = NonNullable<NonNullable<RocketMQConnectionOptions['client']>['clock']>;
export declare const CloneGroupOffset: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly srcGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly destGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly offline: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export interface CloneOptions extends AdminCallLimits, Pick<ResetOptions, 'brokerNames'> {
  readonly topic?: string;
}
export interface CloudEvent<T = unknown> {
  readonly specversion: '1.0';
  readonly id: string;
  readonly source: string;
  readonly type: string;
  readonly subject?: string;
  readonly time?: string;
  readonly datacontenttype?: string;
  readonly dataschema?: string;
  readonly data: T;
  readonly [extension: string]: unknown;
}
export interface CloudEventsOptions {
  readonly source: string;
  readonly type?: string | ((about: OutgoingAbout) => string);
  readonly mode?: 'binary' | 'structured';
  readonly payload?: 'data' | 'event';
}
export declare class ClusterAdmin {
  protected constructor();
  info(limits?: AdminCallLimits): Promise<ClusterInfo>;
  brokers(limits?: AdminCallLimits): Promise<readonly BrokerNode[]>;
  status(limits?: AdminCallLimits): Promise<ClusterResult<BrokerNode & BrokerFigures>>;
  figures(address: string, limits?: AdminCallLimits): Promise<BrokerFigures>;
  masterOf(brokerName: string, limits?: AdminCallLimits): Promise<string>;
  runtimeInfo(address: string, limits?: AdminCallLimits): Promise<ReadonlyMap<string, string>>;
  brokerConfig(address: string, limits?: AdminCallLimits): Promise<string>;
  settings(address: string, limits?: AdminCallLimits): Promise<ReadonlyMap<string, string>>;
  changeableSettings(address: string, limits?: AdminCallLimits): Promise<readonly string[] | undefined>;
  nameServerSettings(address: string, limits?: AdminCallLimits): Promise<ReadonlyMap<string, string>>;
  updateBrokerConfig(address: string, settings: Readonly<Record<string, string>>, limits?: AdminCallLimits): Promise<void>;
  wipeWritePermission(brokerName: string, limits?: AdminCallLimits): Promise<number>;
  addWritePermission(brokerName: string, limits?: AdminCallLimits): Promise<void>;
  kv(namespace: string, key: string, limits?: AdminCallLimits): Promise<string | undefined>;
  putKv(
    entry: {
      readonly namespace: string;
      readonly key: string;
      readonly value: string;
    },
    limits?: AdminCallLimits,
  ): Promise<void>;
  deleteKv(
    entry: {
      readonly namespace: string;
      readonly key: string;
    },
    limits?: AdminCallLimits,
  ): Promise<void>;
}
export declare const ClusterInfo: Body<
  Fielded<{
    readonly brokerAddrTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
          readonly brokerName: DefaultedField<string>;
          readonly cluster: DefaultedField<string>;
          readonly enableActingMaster: DefaultedField<boolean>;
          readonly zoneName: BodyField<string>;
        }>
      >
    >;
    readonly clusterAddrTable: DefaultedField<ReadonlyMap<string, readonly string[]>>;
  }>
>;
export type ClusterInfo = BodyOf<typeof ClusterInfo>;
export interface ClusterPlan extends PlanContent {
  toTable(): string;
  toImportFile(user?: string): string;
}
export interface ClusterResult<T> extends WithNotices {
  readonly items: readonly T[];
  readonly failures: readonly BrokerFailure[];
}
export interface Codec {
  encode(payload: unknown, about: OutgoingAbout): Encoded | Promise<Encoded>;
  decode(body: Buffer, message: IncomingAbout): unknown;
  readonly reply?: Codec;
}
export interface Command<Q extends Fields = Fields, R extends Fields = Fields> {
  readonly code: number;
  readonly name: string;
  readonly access: Access;
  readonly accessRule?: AccessRule;
  readonly naming: Naming;
  readonly needsKnownLanguage?: boolean | undefined;
  readonly misreadsError?: ((client: Pick<FrameHeader, 'language' | 'version'>, responseCode: number) => boolean) | undefined;
  readonly request: Q;
  readonly response: R;
  readonly readRequest: ((ext: ScannedExt) => Received<Q> | undefined) | undefined;
  readonly requestRows: FieldRows;
  readonly responseRows: FieldRows;
}
export type CommandLine =
  | {
      readonly kind: 'run';
      readonly file: string | undefined;
      readonly print: boolean;
      readonly flags: ReadonlyMap<string, string>;
    }
  | {
      readonly kind: 'answered' | 'refused';
    };
export interface CommandRow<Q extends Fields, R extends Fields> {
  code: number;
  name: string;
  naming?: Naming;
  needsKnownLanguage?: boolean;
  misreadsError?: Command['misreadsError'];
  request: Q;
  response: R;
  readRequest?: (ext: ScannedExt) => Received<NoInfer<Q>> | undefined;
}
export declare class CommitLog {
  readonly segments: SegmentList;
  readonly filler: ZeroFiller;
  written: number;
  flushed: number;
  openOffset: number;
  onMove: (() => void) | undefined;
  protected constructor();
  get minOffset(): number;
  get memoryStart(): number;
  startAt(end: number): void;
  write(batch: Pick<AppendBatch, 'pieces' | 'bytesOf' | 'pageBytesOf' | 'end'>): void;
  get hasFailedWrite(): boolean;
  tryWrite(): string | undefined;
  eraseFailedWrite(): boolean;
  get needsPreparing(): boolean;
  prepareAhead(): void;
  flush(): Promise<void>;
  flushUnused(): Promise<void>;
  durableStart(): Promise<number>;
  readSync(from: number, to: number, bytes?: Buffer): Buffer;
  read(from: number, to: number): Promise<Buffer>;
  hasRoomFor(physicalOffset: number, size: number, end?: number): boolean;
  recordAt(physicalOffset: number, end?: number): InspectedRecord | undefined;
  storeTimeAt(physicalOffset: number): number;
  close(): Promise<void>;
}
export interface CommitLogOptions {
  readonly files: FileSystem;
  readonly logger: Logger;
  readonly health: StoreHealth;
  readonly folder: string;
  readonly segmentSize: number;
  readonly zerosAhead?: boolean;
}
export interface Common {
  readonly timestamp: number;
  readonly group: string;
  readonly messageId: string;
}
export type CompressionType = 'zlib' | 'lz4' | 'zstd';
export declare const ConfigurableModuleClass: import('@nestjs/common').ConfigurableModuleCls<
  RocketMQMetricsOptions<never>,
  'register',
  'create',
  RocketMQMetricsModuleExtras
>;
export declare const ConfigurableModuleClass_2: import('@nestjs/common').ConfigurableModuleCls<
  RocketMQHealthOptions,
  'register',
  'create',
  RocketMQHealthModuleExtras
>;
export declare const ConfigurableModuleClass_3: import('@nestjs/common').ConfigurableModuleCls<
  EmbeddedRocketMQOptions,
  'forRoot',
  'create',
  {}
>;
export declare const ConfigurableModuleClass_4: import('@nestjs/common').ConfigurableModuleCls<
  RocketMQOutboxModuleOptions,
  'forRoot',
  'create',
  RocketMQOutboxModuleExtras
>;
export declare const ConfigurableModuleClass_5: import('@nestjs/common').ConfigurableModuleCls<
  ModuleOptions,
  'forRoot',
  'create',
  RocketMQOutboxModuleExtras
>;
export declare const ConfigurableModuleClass_6: import('@nestjs/common').ConfigurableModuleCls<
  RocketMQConnectionOptions,
  'forRoot',
  'create',
  RocketMQModuleExtras
>;
export interface ConfiguredListener extends ListenerConfiguration {
  readonly deadLettersOf?: Setting_2<string>;
}
export declare class ConfiguredListeners {
  constructor(first?: false | Readonly<Record<string, ConfiguredListener>>);
  get areRequired(): boolean;
  add(more: Readonly<Record<string, ConfiguredListener>>): void;
  get(key: string): ConfiguredListener | undefined;
}
export declare class ConfirmGate {
  protected constructor();
  startAt(end: number, unconfirmed: readonly DispatchRequest[]): void;
  get confirmOffset(): number;
  confirm(replicatedOffset: number, refusal?: string): void;
  drain(reason: string): void;
  close(reason: string): void;
  get problem(): string | undefined;
  admit(draft: Pick<MessageDraft, 'waitForStore' | 'isCopy'>, done: Done): Done | undefined;
  dispatch(requests: readonly DispatchRequest[], end: number): void;
  commit(): void;
  release(end: number): void;
  lastHeld(topic: string, queueId: number): DispatchRequest | undefined;
  firstHeld(topic: string, queueId: number): DispatchRequest | undefined;
}
export interface ConfirmGateOptions extends StoreReplication {
  readonly clock: Clock;
  readonly reput: ReputLoop;
  readonly durableOffset: () => number;
  readonly showsUnconfirmed: boolean;
}
export interface ConnectedClient {
  readonly clientId: string;
  readonly address: string;
  readonly language: string | undefined;
  readonly version: string;
}
export interface ConnectedProducer extends ConnectedClient {
  readonly group: string;
  readonly lastSentAt: number | undefined;
}
export declare const Connection: Body<
  Fielded<{
    readonly clientAddr: DefaultedField<string>;
    readonly clientId: DefaultedField<string>;
    readonly language: BodyField<
      'CPP' | 'DELPHI' | 'DOTNET' | 'ERLANG' | 'GO' | 'HTTP' | 'JAVA' | 'NODE_JS' | 'OMS' | 'OTHER' | 'PHP' | 'PYTHON' | 'RUBY' | 'RUST'
    >;
    readonly version: DefaultedField<number>;
  }>
>;
export type Connection = BodyOf<typeof Connection>;
export type ConnectionPhase = 'created' | 'connecting' | 'connected' | 'draining' | 'stopped' | 'crashed';
export type ConnectionState = ConnectionPhase | 'disconnected' | 'reconnecting' | 'rebalancing';
export declare class ConnectionStatus {
  unstarted: () => readonly string[];
  get state(): ConnectionState;
  get hasStarted(): boolean;
  get error(): Error | undefined;
  get changes(): Observable<ConnectionState>;
  become(phase: ConnectionPhase, error?: unknown): void;
  trouble(error: unknown): void;
  reaches(reachability: Reachability, reason?: () => string | undefined): void;
  moves(group: string, moving: boolean): void;
}
export interface ConsoleHandler {
  handle(request: IncomingMessage, response: ServerResponse, mount?: Mount): Promise<void>;
  start(): void;
  close(): Promise<void>;
}
export interface ConsoleMountOptions {
  readonly path?: string;
  readonly guard?: Guard | readonly Guard[];
  readonly metadata?: Readonly<Record<string | symbol, unknown>>;
  readonly imports?: ModuleMetadata['imports'];
}
export interface ConsoleOptions {
  readonly connection: ClientOptions;
  readonly readOnly?: boolean;
  readonly allowedHosts?: readonly string[];
  readonly webRoot?: string;
  readonly logger?: Logger;
  readonly clock?: Clock;
}
export declare const ConsumeByWho: Body<
  Fielded<{
    readonly consumedGroup: DefaultedField<readonly string[]>;
    readonly notConsumedGroup: DefaultedField<readonly string[]>;
    readonly offset: DefaultedField<number>;
    readonly queueId: DefaultedField<number>;
    readonly topic: BodyField<string>;
  }>
>;
export type ConsumeByWho = BodyOf<typeof ConsumeByWho>;
export interface ConsumeContext {
  readonly group: string;
  readonly queue: MessageQueue;
  readonly attempt: number;
  readonly signal: AbortSignal;
}
export type ConsumeEnd = (typeof consumeEnds)[number];
export interface ConsumeEndTrace extends Common, Pick<Labelled, 'keys'> {
  readonly type: 'SubAfter';
  readonly requestId: string;
  readonly durationMs: number;
  readonly success: boolean;
  readonly end: ConsumeEnd;
}
export type ConsumeFrom =
  | 'first'
  | 'last'
  | {
      readonly timestamp: Date;
    };
export type ConsumeFromWhere = (typeof consumeFromWheres)[number];
export type ConsumeFromWhere_2 = 'CONSUME_FROM_LAST_OFFSET' | 'CONSUME_FROM_FIRST_OFFSET' | 'CONSUME_FROM_TIMESTAMP';
export declare const ConsumeMessageDirectly: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly clientId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly msgId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly topicSysFlag: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly groupSysFlag: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const ConsumeMessageDirectlyResult: Body<
  Fielded<{
    readonly autoCommit: DefaultedField<boolean>;
    readonly consumeResult: BodyField<'CR_COMMIT' | 'CR_LATER' | 'CR_RETURN_NULL' | 'CR_ROLLBACK' | 'CR_SUCCESS' | 'CR_THROW_EXCEPTION'>;
    readonly order: DefaultedField<boolean>;
    readonly remark: BodyField<string>;
    readonly spentTimeMills: DefaultedField<number>;
  }>
>;
export type ConsumeMessageDirectlyResult = BodyOf<typeof ConsumeMessageDirectlyResult>;
export declare class ConsumeQueue {
  readonly topic: string;
  readonly queueId: number;
  readonly segments: SegmentList;
  minOffset: number;
  maxOffset: number;
  nextOffset: number;
  physicalEnd: number;
  openOffset: number;
  isDropped: boolean;
  physicalMin: number;
  dirtyBytes: number;
  protected constructor();
  add(entry: Entry): void;
  endsAt(physicalOffset: number): boolean;
  get hiddenCount(): number;
  commit(): void;
  makeVisible(): void;
  get hasUnwritten(): boolean;
  drain(): void;
  drop(): void;
  get isDirty(): boolean;
  takeDirty(): Segment[];
  putBackDirty(segments: readonly Segment[], bytes: number): void;
  readSync(queueOffset: number, count: number): Buffer;
  read(queueOffset: number, count: number): Promise<Buffer>;
  at(queueOffset: number):
    | {
        readonly physicalOffset: number;
        readonly size: number;
      }
    | undefined;
  entries(queueOffset: number, count: number): QueueEntry[];
  cutAt(queueOffset: number): void;
  get isTorn(): boolean;
  eraseBehind(): void;
  recover(trustedPhysicalOffset: number): void;
  holds(queueOffset: number, physicalOffset: number): boolean;
  opened(): void;
  followMin(physicalMin: number, background: Pick<BackgroundQueue, 'run'>): Promise<void> | undefined;
  correctMin(physicalMin: number): void;
  takeExpired(): Segment | undefined;
  firstFrom(physicalOffset: number): number;
}
export type ConsumeQueueData = BodyOf<typeof ConsumeQueueData_2>;
export declare const ConsumeQueueData_2: Body<
  Fielded<{
    readonly bitMap: BodyField<string>;
    readonly eval: DefaultedField<boolean>;
    readonly extendDataJson: BodyField<string>;
    readonly msg: BodyField<string>;
    readonly physicOffset: DefaultedField<number>;
    readonly physicSize: DefaultedField<number>;
    readonly tagsCode: DefaultedField<bigint>;
  }>
>;
export type ConsumeResult = (typeof consumeResults)[number];
export type ConsumeResult_2 =
  | undefined
  | ({
      readonly retry: boolean;
      readonly reason?: string;
    } & RetryChoice)
  | {
      readonly deadLetter: true;
      readonly reason?: string;
    };
export interface ConsumeStartTrace extends Common, Pick<Labelled, 'keys'> {
  readonly type: 'SubBefore';
  readonly regionId: string;
  readonly requestId: string;
  readonly reconsumeTimes: number;
}
export declare const ConsumeStats: Body<
  Fielded<{
    readonly consumeTps: DefaultedField<number>;
    readonly offsetTable: DefaultedField<
      QueueEntries<
        Fielded<{
          readonly brokerOffset: DefaultedField<number>;
          readonly consumerOffset: DefaultedField<number>;
          readonly doneCount: BodyField<number>;
          readonly lastTimestamp: DefaultedField<number>;
          readonly leaseCount: BodyField<number>;
          readonly leases: BodyField<
            readonly Fielded<{
              readonly queueOffset: DefaultedField<number>;
              readonly untilMs: DefaultedField<number>;
            }>[]
          >;
          readonly pullOffset: DefaultedField<number>;
        }>
      >
    >;
  }>
>;
export type ConsumeStats = BodyOf<typeof ConsumeStats>;
export declare const ConsumeStatsList: Body<
  Fielded<{
    readonly brokerAddr: BodyField<string>;
    readonly consumeStatsList: DefaultedField<
      readonly ReadonlyMap<
        string,
        readonly Fielded<{
          readonly consumeTps: DefaultedField<number>;
          readonly offsetTable: DefaultedField<
            QueueEntries<
              Fielded<{
                readonly brokerOffset: DefaultedField<number>;
                readonly consumerOffset: DefaultedField<number>;
                readonly doneCount: BodyField<number>;
                readonly lastTimestamp: DefaultedField<number>;
                readonly leaseCount: BodyField<number>;
                readonly leases: BodyField<
                  readonly Fielded<{
                    readonly queueOffset: DefaultedField<number>;
                    readonly untilMs: DefaultedField<number>;
                  }>[]
                >;
                readonly pullOffset: DefaultedField<number>;
              }>
            >
          >;
        }>[]
      >[]
    >;
    readonly totalDiff: DefaultedField<number>;
    readonly totalInflightDiff: DefaultedField<number>;
  }>
>;
export type ConsumeStatsList = BodyOf<typeof ConsumeStatsList>;
export type ConsumeStatus = BodyOf<typeof ConsumeStatus_2>;
export declare const ConsumeStatus_2: Body<
  Fielded<{
    readonly consumeFailedMsgs: DefaultedField<number>;
    readonly consumeFailedTPS: DefaultedField<number>;
    readonly consumeOKTPS: DefaultedField<number>;
    readonly consumeRT: DefaultedField<number>;
    readonly pullRT: DefaultedField<number>;
    readonly pullTPS: DefaultedField<number>;
  }>
>;
export type ConsumeType = (typeof consumeTypes)[number];
export interface ConsumerChoice {
  readonly group: string;
  readonly clientId: string;
}
export declare const ConsumerConnection: Body<
  Fielded<{
    readonly connectionSet: DefaultedField<
      readonly Fielded<{
        readonly clientAddr: DefaultedField<string>;
        readonly clientId: DefaultedField<string>;
        readonly language: BodyField<
          'CPP' | 'DELPHI' | 'DOTNET' | 'ERLANG' | 'GO' | 'HTTP' | 'JAVA' | 'NODE_JS' | 'OMS' | 'OTHER' | 'PHP' | 'PYTHON' | 'RUBY' | 'RUST'
        >;
        readonly version: DefaultedField<number>;
      }>[]
    >;
    readonly consumeFromWhere: BodyField<
      | 'CONSUME_FROM_FIRST_OFFSET'
      | 'CONSUME_FROM_LAST_OFFSET'
      | 'CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST'
      | 'CONSUME_FROM_MAX_OFFSET'
      | 'CONSUME_FROM_MIN_OFFSET'
      | 'CONSUME_FROM_TIMESTAMP'
    >;
    readonly consumeType: BodyField<'CONSUME_ACTIVELY' | 'CONSUME_PASSIVELY' | 'CONSUME_POP'>;
    readonly messageModel: BodyField<'BROADCASTING' | 'CLUSTERING' | 'LITE_SELECTIVE'>;
    readonly subscriptionTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly classFilterMode: DefaultedField<boolean>;
          readonly codeSet: DefaultedField<readonly number[]>;
          readonly expressionType: DefaultedField<string>;
          readonly subString: DefaultedField<string>;
          readonly subVersion: DefaultedField<number>;
          readonly tagsSet: DefaultedField<readonly string[]>;
          readonly topic: DefaultedField<string>;
        }>
      >
    >;
  }>
>;
export type ConsumerConnection = BodyOf<typeof ConsumerConnection>;
export declare const ConsumerData: Body<
  Fielded<{
    readonly consumeFromWhere: BodyField<
      | 'CONSUME_FROM_FIRST_OFFSET'
      | 'CONSUME_FROM_LAST_OFFSET'
      | 'CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST'
      | 'CONSUME_FROM_MAX_OFFSET'
      | 'CONSUME_FROM_MIN_OFFSET'
      | 'CONSUME_FROM_TIMESTAMP'
    >;
    readonly consumeType: BodyField<'CONSUME_ACTIVELY' | 'CONSUME_PASSIVELY' | 'CONSUME_POP'>;
    readonly groupName: DefaultedField<string>;
    readonly messageModel: BodyField<'BROADCASTING' | 'CLUSTERING' | 'LITE_SELECTIVE'>;
    readonly subscriptionDataSet: DefaultedField<
      readonly Fielded<{
        readonly classFilterMode: DefaultedField<boolean>;
        readonly codeSet: DefaultedField<readonly number[]>;
        readonly expressionType: DefaultedField<string>;
        readonly subString: DefaultedField<string>;
        readonly subVersion: DefaultedField<number>;
        readonly tagsSet: DefaultedField<readonly string[]>;
        readonly topic: DefaultedField<string>;
      }>[]
    >;
    readonly unitMode: DefaultedField<boolean>;
  }>
>;
export type ConsumerData = BodyOf<typeof ConsumerData>;
export type ConsumerFilterData = BodyOf<typeof ConsumerFilterData_2>;
export declare const ConsumerFilterData_2: Body<
  Fielded<{
    readonly bloomFilterData: BodyField<
      Fielded<{
        readonly bitNum: DefaultedField<number>;
        readonly bitPos: BodyField<readonly number[]>;
      }>
    >;
    readonly bornTime: DefaultedField<number>;
    readonly clientVersion: DefaultedField<number>;
    readonly consumerGroup: DefaultedField<string>;
    readonly dead: DefaultedField<boolean>;
    readonly deadTime: DefaultedField<number>;
    readonly expression: BodyField<string>;
    readonly expressionType: BodyField<string>;
    readonly topic: DefaultedField<string>;
  }>
>;
export declare const ConsumerFilterTable: Body<
  Fielded<{
    readonly filterDataByTopic: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly groupFilterData: DefaultedField<
            ReadonlyMap<
              string,
              Fielded<{
                readonly bloomFilterData: BodyField<
                  Fielded<{
                    readonly bitNum: DefaultedField<number>;
                    readonly bitPos: BodyField<readonly number[]>;
                  }>
                >;
                readonly bornTime: DefaultedField<number>;
                readonly clientVersion: DefaultedField<number>;
                readonly consumerGroup: DefaultedField<string>;
                readonly dead: DefaultedField<boolean>;
                readonly deadTime: DefaultedField<number>;
                readonly expression: BodyField<string>;
                readonly expressionType: BodyField<string>;
                readonly topic: DefaultedField<string>;
              }>
            >
          >;
          readonly topic: DefaultedField<string>;
        }>
      >
    >;
  }>
>;
export type ConsumerFilterTable = BodyOf<typeof ConsumerFilterTable>;
export interface ConsumerGroup {
  readonly group: string;
  readonly consumeFromWhere: ConsumeFromWhere_2;
  readonly messageModel?: MessageModel_2;
  readonly consumeType?: ConsumeType;
  readonly subscribed: readonly {
    readonly topic: string;
    readonly type: 'TAG' | 'SQL92';
    readonly expression: string;
    readonly tags: ReadonlySet<string>;
    readonly tagCodes: readonly number[];
    readonly version: number;
  }[];
}
export interface ConsumerMembership extends Membership {
  announce(): Promise<void>;
  knownAt(address: string): Promise<void>;
  sessionAt(address: string): number | undefined;
  renewAt(address: string): Promise<boolean>;
  hasLostBroker(): boolean;
}
export declare const ConsumerOffsetSerializeWrapper: Body<
  Fielded<{
    readonly dataVersion: BodyField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly offsetTable: DefaultedField<ReadonlyMap<string, ReadonlyMap<number, number>>>;
    readonly pendingResetTable: BodyField<ReadonlyMap<string, ReadonlyMap<number, number>>>;
    readonly popTable: BodyField<Buffer<ArrayBufferLike>>;
  }>
>;
export type ConsumerOffsetSerializeWrapper = BodyOf<typeof ConsumerOffsetSerializeWrapper>;
export declare class ConsumerOrchestrator {
  constructor(connection: RocketMQConnection);
  get groups(): readonly GroupRunner[];
  get endpoints(): readonly ListenerEndpoint[];
  get excluded(): readonly ListenerEndpoint[];
  add(endpoints: readonly ListenerEndpoint[]): Promise<void>;
  register(endpoint: ListenerEndpoint): Promise<void>;
  unregister(endpoint: ListenerEndpoint): Promise<void>;
  start(): Promise<void>;
  drain(): Promise<void>;
  runExclusively<T>(task: () => T | Promise<T>): Promise<T>;
}
export declare const ConsumerRunningInfo: Body<
  Fielded<{
    readonly jstack: BodyField<string>;
    readonly mqPopTable: DefaultedField<
      QueueEntries<
        Fielded<{
          readonly droped: DefaultedField<boolean>;
          readonly lastPopTimestamp: DefaultedField<number>;
          readonly waitAckCount: DefaultedField<number>;
        }>
      >
    >;
    readonly mqTable: DefaultedField<
      QueueEntries<
        Fielded<{
          readonly cachedMsgCount: DefaultedField<number>;
          readonly cachedMsgMaxOffset: DefaultedField<number>;
          readonly cachedMsgMinOffset: DefaultedField<number>;
          readonly cachedMsgSizeInMiB: DefaultedField<number>;
          readonly commitOffset: DefaultedField<number>;
          readonly droped: DefaultedField<boolean>;
          readonly lastConsumeTimestamp: DefaultedField<number>;
          readonly lastLockTimestamp: DefaultedField<number>;
          readonly lastPullTimestamp: DefaultedField<number>;
          readonly locked: DefaultedField<boolean>;
          readonly transactionMsgCount: DefaultedField<number>;
          readonly transactionMsgMaxOffset: DefaultedField<number>;
          readonly transactionMsgMinOffset: DefaultedField<number>;
          readonly tryUnlockTimes: DefaultedField<number>;
        }>
      >
    >;
    readonly properties: DefaultedField<ReadonlyMap<string, string>>;
    readonly statusTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly consumeFailedMsgs: DefaultedField<number>;
          readonly consumeFailedTPS: DefaultedField<number>;
          readonly consumeOKTPS: DefaultedField<number>;
          readonly consumeRT: DefaultedField<number>;
          readonly pullRT: DefaultedField<number>;
          readonly pullTPS: DefaultedField<number>;
        }>
      >
    >;
    readonly subscriptionSet: DefaultedField<
      readonly Fielded<{
        readonly classFilterMode: DefaultedField<boolean>;
        readonly codeSet: DefaultedField<readonly number[]>;
        readonly expressionType: DefaultedField<string>;
        readonly subString: DefaultedField<string>;
        readonly subVersion: DefaultedField<number>;
        readonly tagsSet: DefaultedField<readonly string[]>;
        readonly topic: DefaultedField<string>;
      }>[]
    >;
    readonly userConsumerInfo: DefaultedField<ReadonlyMap<string, string>>;
  }>
>;
export type ConsumerRunningInfo = BodyOf<typeof ConsumerRunningInfo>;
export declare const ConsumerSendMsgBack: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly offset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly delayLevel: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly originMsgId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly originTopic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly reason: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly unitMode: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly maxReconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export type ConsumerState = 'created' | 'starting' | 'running' | 'paused' | 'stopped';
export type ConsumerTuning = Pick<
  PushConsumerOptions,
  | 'allocateMessageQueueStrategy'
  | 'consumeConcurrentlyMaxSpan'
  | 'followQueueDoubling'
  | 'localOffsetStoreDir'
  | 'lockIntervalMs'
  | 'lockMaxLiveTimeMs'
  | 'maxTimeConsumeContinuouslyMs'
  | 'messageDelayLevel'
  | 'onDropped'
  | 'persistConsumerOffsetIntervalMs'
  | 'pullBatchSize'
  | 'pullBatchSizeInBytes'
  | 'pullIntervalMs'
  | 'pullThresholdForQueue'
  | 'pullThresholdForTopic'
  | 'pullThresholdSizeForQueue'
  | 'pullThresholdSizeForTopic'
  | 'rebalanceIntervalMs'
  | 'suspendCurrentQueueTimeMs'
>;
export interface ContextParts {
  readonly messages: readonly [ReceivedMessage, ...ReceivedMessage[]];
  readonly group: string;
  readonly listener: string;
  readonly connection: string;
  readonly pattern?: string | undefined;
  readonly signal: () => AbortSignal;
}
export declare const ControllerAlterSyncStateSet: CheckedCommand<
  {
    readonly brokerName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly masterBrokerId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly masterEpoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly invokeTime: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly newSyncStateSetEpoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const ControllerApplyBrokerId: CheckedCommand<
  {
    readonly clusterName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly appliedBrokerId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly registerCheckCode: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly clusterName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const ControllerElectMaster: CheckedCommand<
  {
    readonly clusterName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly designateElect: {
      kind: Kind<boolean>;
      optional: false;
      short: string | undefined;
    };
    readonly invokeTime: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly incompleteId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly epoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly maxOffset: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly minOffset: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly startsLate: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly takeover: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly masterBrokerId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly masterAddress: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly masterEpoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly syncStateSetEpoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const ControllerGetMetadataInfo: CheckedCommand<
  {},
  {
    readonly group: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly controllerLeaderId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly controllerLeaderAddress: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly isLeader: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly peers: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const ControllerGetNextBrokerId: CheckedCommand<
  {
    readonly clusterName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly clusterName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nextBrokerId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const ControllerGetReplicaInfo: CheckedCommand<
  {
    readonly brokerName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly masterBrokerId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly masterAddress: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly masterEpoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const ControllerGetSyncStateData: CheckedCommand<{}, {}>;
export interface ControllerGroup {
  readonly group: string;
  readonly leaderId: string;
  readonly leaderAddress: string;
  readonly peers: ReadonlyMap<string, string>;
}
export declare const ControllerMessage: Body<
  Fielded<{
    readonly kind: BodyField<'append' | 'appended' | 'pre-vote' | 'pre-voted' | 'recover' | 'state' | 'vote' | 'voted'>;
    readonly from: DefaultedField<string>;
    readonly to: DefaultedField<string>;
    readonly term: DefaultedField<number>;
    readonly version: DefaultedField<
      Fielded<{
        readonly term: DefaultedField<number>;
        readonly index: DefaultedField<number>;
      }>
    >;
    readonly value: BodyField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly cluster: DefaultedField<string>;
          readonly replicas: DefaultedField<
            ReadonlyMap<
              number,
              Fielded<{
                readonly address: DefaultedField<string>;
                readonly checkCode: DefaultedField<string>;
              }>
            >
          >;
          readonly nextBrokerId: DefaultedField<number>;
          readonly masterId: BodyField<number>;
          readonly masterEpoch: DefaultedField<number>;
          readonly syncStateSet: DefaultedField<readonly number[]>;
          readonly syncStateSetEpoch: DefaultedField<number>;
          readonly confirmOffset: BodyField<number>;
          readonly eligible: BodyField<readonly number[]>;
          readonly loneEnd: BodyField<number>;
        }>
      >
    >;
    readonly nonce: BodyField<number>;
  }>
>;
export declare const ControllerRegisterBroker: CheckedCommand<
  {
    readonly clusterName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerAddress: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly invokeTime: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly clusterName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly masterBrokerId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly masterAddress: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly masterEpoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly syncStateSetEpoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const ControllerState: Body<
  Fielded<{
    readonly membership: DefaultedField<string>;
    readonly term: DefaultedField<number>;
    readonly vote: BodyField<string>;
    readonly version: DefaultedField<
      Fielded<{
        readonly term: DefaultedField<number>;
        readonly index: DefaultedField<number>;
      }>
    >;
    readonly value: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly cluster: DefaultedField<string>;
          readonly replicas: DefaultedField<
            ReadonlyMap<
              number,
              Fielded<{
                readonly address: DefaultedField<string>;
                readonly checkCode: DefaultedField<string>;
              }>
            >
          >;
          readonly nextBrokerId: DefaultedField<number>;
          readonly masterId: BodyField<number>;
          readonly masterEpoch: DefaultedField<number>;
          readonly syncStateSet: DefaultedField<readonly number[]>;
          readonly syncStateSetEpoch: DefaultedField<number>;
          readonly confirmOffset: BodyField<number>;
          readonly eligible: BodyField<readonly number[]>;
          readonly loneEnd: BodyField<number>;
        }>
      >
    >;
  }>
>;
export type ControllerState_2 =
  | {
      readonly role: string;
      readonly problem: string | undefined;
    }
  | undefined;
export interface ControllerStatus {
  readonly id: string;
  readonly role: 'leader' | 'follower' | 'candidate';
  readonly leaderId: string | undefined;
  readonly term: number;
  readonly problem: string | undefined;
  readonly elections: number;
  readonly sets: readonly ReplicaSetStatus[];
}
export interface CopyMark {
  readonly queueOffset: number;
  readonly physicalOffset: number;
}
export type CrashPolicy = 'nothing' | 'everything' | 'prefix' | 'torn' | 'scattered' | 'extended';
export declare const CreateTopicListRequestBody: Body<
  Fielded<{
    readonly topicConfigList: DefaultedField<
      readonly Fielded<{
        attributes: DefaultedField<ReadonlyMap<string, string>>;
        order: DefaultedField<boolean>;
        perm: DefaultedField<number>;
        readQueueNums: DefaultedField<number>;
        topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
        topicName: DefaultedField<string>;
        topicSysFlag: DefaultedField<number>;
        writeQueueNums: DefaultedField<number>;
      }>[]
    >;
  }>
>;
export type CreateTopicListRequestBody = BodyOf<typeof CreateTopicListRequestBody>;
export interface Credentials {
  readonly accessKey: string;
  readonly secretKey: string;
  readonly securityToken?: string | undefined;
}
export type CredentialsSource = Credentials | (() => Credentials);
export declare const DLQ_PREFIX = '%DLQ%';
export type DataOperation =
  | {
      readonly kind: 'write';
      readonly inode: Inode;
      readonly position: number;
      readonly bytes: Buffer;
    }
  | {
      readonly kind: 'truncate';
      readonly inode: Inode;
      readonly length: number;
    };
export declare const DataVersion: Body<
  Fielded<{
    readonly counter: DefaultedField<number>;
    readonly stateVersion: DefaultedField<number>;
    readonly timestamp: DefaultedField<number>;
  }>
>;
export type DataVersion = BodyOf<typeof DataVersion>;
export interface DatabaseAdapter<Tx> {
  readonly dialect: DatabaseDialect;
  transaction<T>(work: (transaction: Tx) => Promise<T>, options?: DatabaseTransactionOptions): Promise<T>;
  query(transaction: Tx, text: string, values: unknown[]): PromiseLike<unknown>;
  current?(): Tx | undefined;
  readonly schema?: string | undefined;
  readonly poolSize?: number | undefined;
  readonly pool?: object | undefined;
}
export type DatabaseDialect = 'postgres' | 'mysql';
export interface DatabaseTables {
  readonly idempotency?: string | undefined;
  readonly outbox?: string | undefined;
  readonly transactions?: string | undefined;
}
export interface DatabaseTransactionOptions {
  readonly isolationLevel?: IsolationLevel | undefined;
  readonly timeoutMs?: number | undefined;
}
export declare class DatabaseUnavailableError extends Error {
  readonly name = 'DatabaseUnavailableError';
}
export interface DeadLetter extends DeadLetterStatus {
  readonly group: string;
  readonly message: ReceivedMessage;
  readonly place: DeadLetterPlace;
  readonly originTopic: string | undefined;
  readonly reason: string | undefined;
  readonly redrivenFrom: string | undefined;
}
export interface DeadLetterBrowseOptions extends BrowseOptions, Pick<DeadLetterSelection, 'select'> {
  readonly state?: DeadLetterState | undefined;
}
export interface DeadLetterCount {
  readonly group: string;
  readonly topic: string;
  readonly messages: number;
  readonly pending: number;
  readonly lastAt: number | undefined;
}
export interface DeadLetterDismissOptions<T = unknown> extends Omit<DeadLetterSelection, 'select'> {
  readonly select?: (letter: RocketMQDeadLetter<T>) => boolean | Promise<boolean>;
  readonly codec?: Codec;
  readonly signal?: AbortSignal;
}
export interface DeadLetterListOptions {
  readonly groups?: 'own' | 'all' | readonly string[];
  readonly signal?: AbortSignal;
}
export declare function DeadLetterListener<In, Out, Reply>(
  topic: TopicRef<In, Out, Reply>,
  options: Batched<Omit<DeadLetterListenerOptions, 'codec'>>,
): TopicMethodDecorator<Out[], unknown>;
export declare function DeadLetterListener<In, Out, Reply>(
  topic: TopicRef<In, Out, Reply>,
  options: Omit<DeadLetterListenerOptions, 'codec'>,
): TopicMethodDecorator<Out, unknown>;
export declare function DeadLetterListener(options: DeadLetterListenerOptions | string): MethodDecorator;
export interface DeadLetterListenerOptions extends Omit<RocketMQListenerOptions, 'topic' | 'selector'> {
  readonly of?: Setting_2<string>;
}
export interface DeadLetterPage {
  readonly letters: readonly DeadLetter[];
  readonly next: DeadLetterPlace | undefined;
}
export interface DeadLetterParts {
  readonly admin: AdminClient;
  readonly call: AdminCall;
  readonly store: StoreReader;
  readonly calls: Pick<BrokerCalls, 'lockQueues' | 'unlockQueues'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly refresh: (topic: string) => Promise<unknown>;
  readonly reader: QueueReader;
  readonly sender: Sender;
  readonly clientId: string;
  readonly clock: Clock;
  readonly callTimeoutMs: number;
  readonly sendTimeoutMs: number;
  readonly namespace: Namespace | undefined;
}
export interface DeadLetterPeekOptions extends PeekOptions {
  readonly codec?: Codec;
}
export interface DeadLetterPlace {
  readonly brokerName: string;
  readonly queueId: number;
  readonly queueOffset: number;
}
export interface DeadLetterReason extends Pick<DeadLetter, 'reason' | 'originTopic'> {
  readonly count: number;
  readonly lastAt: number;
}
export interface DeadLetterReasons extends ClusterResult<DeadLetterReason> {
  readonly scanned: number;
  readonly isComplete: boolean;
}
export interface DeadLetterRedriveOptions<T = unknown> extends Omit<RedriveOptions, 'select' | 'onEach'> {
  readonly select?: (letter: RocketMQDeadLetter<T>) => boolean | Promise<boolean>;
  readonly onEach?: (letter: RocketMQDeadLetter<T>, fate: RedriveFate) => void | Promise<void>;
  readonly codec?: Codec;
}
export interface DeadLetterSelection extends MessageCriteria {
  readonly places?: readonly DeadLetterPlace[] | undefined;
  readonly brokerNames?: readonly string[] | undefined;
  readonly select?: (letter: DeadLetter) => boolean | Promise<boolean>;
}
export type DeadLetterState = 'pending' | 'resent' | 'dismissed';
export interface DeadLetterStatus {
  readonly state?: DeadLetterState | undefined;
  readonly stateAt?: number | undefined;
}
export declare class DeadLetters {
  protected constructor();
  list(groups?: readonly string[], limits?: AdminCallLimits): Promise<readonly DeadLetterCount[] & WithNotices>;
  counts({
    groups,
    ...limits
  }?: AdminCallLimits & {
    readonly groups?: readonly string[] | undefined;
  }): Promise<ClusterResult<DeadLetterCount>>;
  browse(group: string, options?: DeadLetterBrowseOptions): Promise<MessagePage<DeadLetter>>;
  at(group: string, { brokerName, queueId, queueOffset }: DeadLetterPlace, limits?: AdminCallLimits): Promise<DeadLetter | undefined>;
  reasons(group: string, { scanMax, ...limits }?: Omit<ScanOptions, 'limit' | 'cursor'>): Promise<DeadLetterReasons>;
  peek(group: string, { from, limit, ...limits }?: PeekOptions): Promise<DeadLetterPage>;
  redrive(group: string, options?: RedriveOptions): Promise<RedriveResult>;
  dismiss(group: string, selection?: DeadLetterSelection & AdminCallLimits): Promise<number>;
  restore(group: string, selection?: DeadLetterSelection & AdminCallLimits): Promise<number>;
}
export interface DecisionLog {
  readonly isInTransaction: boolean;
  execute(transaction: Logged, work: () => Promise<void>, signal?: AbortSignal): Promise<LoggedResult>;
  settle(transaction: Logged, ageMs: number): Promise<TransactionState>;
  recentTopics(): Promise<string[]>;
}
export declare class DecodeError extends Error {
  readonly name = 'DecodeError';
}
export interface DecodeOptions {
  readonly decompressMax?: number;
  readonly checkCrc?: boolean;
}
export interface DefaultedField<T> extends BodyField<T> {
  readonly always: true;
  readonly fallback: T;
}
export declare const DelayOffsetSerializeWrapper: Body<
  Fielded<{
    readonly commitLogEnd: BodyField<number>;
    readonly dataVersion: BodyField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly offsetTable: DefaultedField<ReadonlyMap<number, number>>;
  }>
>;
export type DelayOffsetSerializeWrapper = BodyOf<typeof DelayOffsetSerializeWrapper>;
export interface DelayOptions {
  readonly delayLevel?: number;
  readonly delayMs?: number;
  readonly deliverAt?: Date | number;
}
export declare class DelayedAdmin {
  protected constructor();
  counts(limits?: AdminCallLimits): Promise<ClusterResult<DelayedCounts>>;
  list(options?: WaitingOptions): Promise<MessagePage<DelayedMessage>>;
  retries(options?: ScanOptions): Promise<MessagePage<DelayedMessage>>;
}
export declare class DelayedCount {
  constructor(delayed: DelayedAdmin, clock: Clock);
  at(
    address: string,
    {
      queueEnd,
      ...options
    }: DelayedFilter &
      AdminCallLimits & {
        queueEnd?: number | undefined;
      },
  ): Promise<number>;
}
export interface DelayedCounts {
  readonly brokerName: string;
  readonly levels: readonly {
    readonly level: number;
    readonly delayMs: number;
    readonly waiting: number;
  }[];
  readonly timers:
    | readonly {
        readonly topic: string;
        readonly waiting: number;
      }[]
    | undefined;
}
export interface DelayedFilter {
  readonly withLevels: boolean;
  readonly matches?: (message: ReceivedMessage) => boolean;
}
export interface DelayedMessage {
  readonly message: ReceivedMessage;
  readonly topic: string;
  readonly dueAt: number;
  readonly level: number | undefined;
}
export declare const DeleteExpiredCommitlog: CheckedCommand<{}, {}>;
export declare const DeleteKvConfig: CheckedCommand<
  {
    readonly namespace: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly key: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const DeleteSubscriptionGroupList: CheckedCommand<{}, {}>;
export declare const DeleteSubscriptiongroup: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly groupName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly cleanOffset: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly removeOffset: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const DeleteTopicInBroker: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const DeleteTopicInBrokerList: CheckedCommand<{}, {}>;
export declare const DeleteTopicInNamesrv: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly clusterName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export type DeletionEnds = ReadonlyMap<string, number>;
export type Deliver = (bytes: Buffer, from: number, to: number) => void;
export interface Delivered {
  readonly key: string;
  readonly queueOffsets: readonly number[];
}
export type DeliveryEnd =
  | 'returned'
  | 'returned Ack'
  | 'returned Retry'
  | 'returned Reject'
  | 'threw RetryException'
  | 'threw RejectException'
  | 'decode failed'
  | 'validation failed'
  | 'guard denied'
  | 'timed out'
  | 'threw'
  | 'no listener';
export interface DeliveryLogFields {
  readonly topic: string;
  readonly messageId: string;
  readonly keys: readonly string[];
  readonly tag: string | undefined;
  readonly group: string;
  readonly listener: string;
  readonly attempt: number;
}
export interface DeliveryObserver {
  around?<T>(context: RocketMQContext, run: () => Promise<T>): Promise<T>;
  ended?(report: DeliveryReport): void;
  duplicateSkipped?(report: DuplicateReport): void;
}
export interface DeliveryReport {
  readonly context: RocketMQContext;
  readonly index: number;
  readonly end: DeliveryEnd;
  readonly requestEnd?: RequestEnd | undefined;
  readonly fate: Fate;
  readonly isFateAssumed?: true | undefined;
  readonly error: Error | undefined;
  readonly durationMs: number;
}
export type Destination<In = unknown, Reply = unknown, Type extends TopicType = Undeclared> = string | TopicRef<In, unknown, Reply, Type>;
export type Destination_2 = Pick<DispatchRequest, 'topic' | 'queueId' | 'physicalOffset'>;
export interface DevOptions {
  readonly host: string;
  readonly advertisedHost?: string | undefined;
  readonly allowAnonymous?: boolean | undefined;
  readonly namesrvPort: number;
  readonly brokerPort: number;
  readonly grpcPort?: number | undefined;
  readonly managementPort?: number | undefined;
  readonly hosted?: number | undefined;
  readonly dataDir: string | undefined;
  readonly json?: boolean | undefined;
  readonly verbose?: boolean | undefined;
  readonly startConsole: (
    namesrvAddr: string,
    logger: Logger,
  ) => Promise<{
    readonly url: string;
    close(): Promise<void>;
  }>;
}
export interface DialOptions {
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly tls: TlsClient | undefined;
  readonly tlsHost?: string;
}
export interface DiskOperation {
  readonly index: number;
  readonly kind: 'create' | 'write' | 'truncate' | 'sync' | 'rename' | 'remove' | 'make-folder' | 'remove-folder' | 'sync-folder';
  readonly path: string;
}
export interface DiskUse {
  readonly commitLog: number;
  readonly consumeQueue: number;
}
export interface DispatchRequest {
  readonly topic: string;
  readonly queueId: number;
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly size: number;
  readonly tagsCode: number;
  readonly storeTimestamp: number;
  readonly sysFlag: number;
  readonly propertyBytes: PropertyBytes;
  readonly properties: string;
}
export type Done = (outcome: AppendOutcome) => void;
export interface DoublingPlan {
  readonly from: number;
  readonly barriers: ReadonlyMap<string, number> | undefined;
}
export interface DrainOptions extends ProcedureOptions {
  readonly leaveOut?: readonly string[];
  readonly leaveTimers?: boolean;
  readonly leaveTransactions?: boolean;
  readonly leaveDeadLetters?: boolean;
  readonly leaveUnread?: boolean;
}
export interface DrizzleDatabase<Tx, Sql> {
  readonly $client?: unknown;
  transaction<T>(
    work: (
      transaction: Tx & {
        execute(query: Sql): PromiseLike<unknown>;
      },
    ) => Promise<T>,
  ): Promise<T>;
}
export interface DrizzleSql<Sql> {
  (texts: TemplateStringsArray, ...values: unknown[]): Sql;
  param(value: unknown): unknown;
}
export interface DroppedMessage {
  readonly messageId: string;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  readonly properties: ReadonlyMap<string, string>;
  readonly body: Buffer | undefined;
}
export interface DuplicateReport {
  readonly context: RocketMQContext;
  readonly differs: boolean;
}
export declare const ElectMasterResponseBody: Body<
  Fielded<{
    readonly brokerMemberGroup: BodyField<
      Fielded<{
        readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
        readonly brokerName: DefaultedField<string>;
        readonly cluster: DefaultedField<string>;
      }>
    >;
    readonly syncStateSet: DefaultedField<readonly number[]>;
  }>
>;
export type ElectMasterResponseBody = BodyOf<typeof ElectMasterResponseBody>;
export declare class EmbeddedRocketMQ implements OnApplicationShutdown {
  private constructor();
  static start(options: EmbeddedRocketMQOptions): Promise<EmbeddedRocketMQ>;
  get namesrvAddr(): string;
  get adminAddr(): string;
  get brokerAddr(): string;
  get grpcEndpoint(): string | undefined;
  health(): ReturnType<Broker['health']>;
  stopMaster(): Promise<void>;
  waitForMaster(timeoutMs?: number): Promise<void>;
  restartReplicas(): Promise<void>;
  onApplicationShutdown(): Promise<void>;
}
export declare class EmbeddedRocketMQModule extends ConfigurableModuleClass_3 {
  static forRoot(options?: EmbeddedRocketMQOptions): DynamicModule;
}
export interface EmbeddedRocketMQOptions {
  readonly dataDir?: string;
  readonly namesrvPort?: number;
  readonly brokerPort?: number;
  readonly grpc?: boolean | Partial<GrpcSettings>;
  readonly replicas?: number;
  readonly hosted?: boolean;
  readonly namesrv?: Partial<NamesrvConfig>;
  readonly broker?: Partial<SingleBrokerConfig>;
  readonly clock?: BrokerOptions['clock'];
  readonly intercept?: BrokerOptions['intercept'];
  readonly onFailure?: (reason: string) => void;
  readonly stopTimeoutMs?: number;
}
export interface EmbeddedServers {
  readonly namesrvAddr: string;
  health():
    | {
        readonly status: 'up';
      }
    | {
        readonly status: 'down';
        readonly reason: string;
      };
}
export type Encoded =
  | Buffer
  | {
      readonly body: Buffer;
      readonly properties: Readonly<Record<string, string>>;
    };
export declare const EndBackup: CheckedCommand<
  {
    readonly backupId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const EndTransaction: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly producerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly tranStateTableOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly commitLogOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly commitOrRollback: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly fromTransactionCheck: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly msgId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly transactionId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}
export interface EndpointCall {
  readonly signal: AbortSignal;
}
export interface Entry {
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly size: number;
  readonly tagsCode: number;
}
export declare const EpochEntry: Body<
  Fielded<{
    readonly endOffset: DefaultedField<number>;
    readonly epoch: DefaultedField<number>;
    readonly startOffset: DefaultedField<number>;
  }>
>;
export type EpochEntry = BodyOf<typeof EpochEntry>;
export declare const EpochEntryCache: Body<
  Fielded<{
    readonly brokerId: DefaultedField<number>;
    readonly brokerName: BodyField<string>;
    readonly clusterName: BodyField<string>;
    readonly epochList: DefaultedField<
      readonly Fielded<{
        readonly endOffset: DefaultedField<number>;
        readonly epoch: DefaultedField<number>;
        readonly startOffset: DefaultedField<number>;
      }>[]
    >;
    readonly maxOffset: DefaultedField<number>;
  }>
>;
export type EpochEntryCache = BodyOf<typeof EpochEntryCache>;
export type ErrorClass = (abstract new (...args: never[]) => unknown) | string;
export type ErrorFamily = 'rejected' | 'protocol' | 'corruption' | 'operation';
export declare const ExchangeBrokerHaInfo: CheckedCommand<
  {
    readonly masterHaAddress: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly masterFlushOffset: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly masterAddress: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly masterHaAddress: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly masterFlushOffset: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly masterAddress: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export interface ExportOptions extends MetadataOptions {
  readonly onWarning?: (text: string) => void;
}
export declare const ExportRocksdbConfigToJson: CheckedCommand<
  {
    readonly configType: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const ExportedOffset: Body<
  Fielded<{
    readonly group: DefaultedField<string>;
    readonly topic: DefaultedField<string>;
    readonly queueId: DefaultedField<number>;
    readonly offset: DefaultedField<number>;
    readonly lastMessageId: BodyField<string>;
  }>
>;
export type ExportedOffset = BodyOf<typeof ExportedOffset>;
export interface Extent {
  readonly physicalOffset: number;
  readonly size: number;
}
export declare const FIRST_RETRY_LEVEL = 3;
export declare const FROM_GRPC_CLIENT = 'fromGrpcClient';
export interface FailedDelivery {
  readonly error: Error;
  readonly end: DeliveryEnd;
  readonly message: ReceivedMessage;
  readonly attempt: number;
}
export interface FailedMessage {
  readonly message: MessageExt;
  readonly queue: MessageQueue;
  readonly localFailures: number;
  readonly reason?: string | undefined;
  readonly maxReconsumeTimes?: number;
  readonly avoidsResend?: boolean;
}
export interface FailedOutboxMessage {
  readonly id: string;
  readonly topic: string;
  readonly shardingKey: string | undefined;
  readonly attributes: OutboxAttributes;
  readonly error: string;
  readonly failedAt: Date;
}
export interface FailedOutboxPage {
  readonly messages: readonly FailedOutboxMessage[];
  readonly next: string | undefined;
}
export declare class FailedStart implements OnModuleInit {
  beforeHooks: () => void;
  constructor(modules: ModulesContainer);
  add(cleanup: () => Promise<void>): void;
  cleanUp(): Promise<void>;
  onModuleInit(): void;
}
export declare class FailoverLoop {
  protected constructor();
  start(): void;
  stop(): Promise<void>;
  isFailingOver(brokerName: string): boolean;
  lost(address: string): void;
  handsOver(brokerName: string): void;
  suspect(brokerName: string, isUnreachable?: boolean): void;
  awaitsMaster(brokerName: string): Promise<boolean>;
}
export interface FailoverLoopParts {
  readonly table: RouteTable;
  readonly fetchRoute: (topic: string) => Promise<TopicRouteData | undefined>;
  readonly switchNameServer: () => void;
  readonly disconnect: (address: string) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}
export type Failure =
  | Retry_2
  | {
      readonly kind: 'dead-letter';
      readonly reason?: string | undefined;
    };
export declare class FakeClock implements Clock {
  constructor(startMs?: number);
  now(): number;
  monotonic(): number;
  after(delayMs: number, callback: () => void): Timer;
  nextTurn(callback: () => void): void;
  get timerCount(): number;
  jump(byMs: number): void;
  skip(ms: number): void;
  advance(ms: number): Promise<void>;
  until<T>(work: Promise<T>): Promise<T>;
  settle(): Promise<void>;
}
export type Fate = 'consumed' | 'retry' | 'dead letter';
export interface Field<T> {
  readonly kind: Kind<T>;
  readonly optional: boolean;
  readonly short?: string;
}
export interface FieldRow {
  readonly name: string;
  readonly wireName: string;
  readonly openingBytes: Buffer;
  readonly field: Field<any>;
}
export type FieldRows = readonly FieldRow[];
export type Fielded<F extends BodyFields> = {
  readonly [K in AlwaysKeys<F>]: ValueOf<F[K]>;
} & {
  readonly [K in Exclude<keyof F, AlwaysKeys<F>>]?: ValueOf<F[K]>;
};
export type Fields = Readonly<Record<string, Field<any>>>;
export type Fields_2 = Readonly<Record<string, unknown>>;
export declare class FigureAdmin {
  protected constructor();
  timeSpan(group: string, topic: string, limits?: AdminCallLimits): Promise<readonly QueueTimeSpan[]>;
  consumeStats(
    address: string,
    options?: {
      readonly orderedOnly?: boolean;
    } & AdminCallLimits,
  ): Promise<ConsumeStatsList>;
  stats(
    address: string,
    {
      name,
      key,
    }: {
      readonly name: string;
      readonly key: string;
    },
    limits?: AdminCallLimits,
  ): Promise<BrokerStatsData | undefined>;
}
export declare class FileContent {
  size: number;
  get allocated(): number;
  wholePages(): readonly Buffer[];
  clone(): FileContent;
  read(position: number, length: number): Buffer;
  readInto(target: Uint8Array, position: number): number;
  write(bytes: Buffer, position: number): void;
  truncate(length: number): void;
}
export interface FileHandle {
  readonly path: string;
  writeSync(bytes: Uint8Array, position: number): void;
  write(bytes: Uint8Array, position: number): Promise<void>;
  readSync(target: Uint8Array, targetOffset: number, length: number, position: number): number;
  read(target: Uint8Array, targetOffset: number, length: number, position: number): Promise<number>;
  datasync(): Promise<void>;
  datasyncSync(): void;
  sizeSync(): number;
  truncateSync(length: number): void;
  tryLock(): Promise<boolean>;
  closeSync(): void;
}
export interface FileStatus {
  readonly size: number;
  readonly allocated: number;
  readonly modifiedMs: number;
  readonly isDirectory: boolean;
  readonly permissions?: number;
}
export interface FileSystem {
  folderOf(path: string): string;
  openSync(path: string, mode: 'read' | 'write' | 'create', permissions?: number): FileHandle;
  existsSync(path: string): boolean;
  statSync(path: string): FileStatus | undefined;
  listSync(folder: string): string[];
  makeFolderSync(folder: string): void;
  readFileSync(path: string): Buffer | undefined;
  renameSync(from: string, to: string): void;
  removeSync(path: string): void;
  remove(path: string): Promise<void>;
  removeFolderSync(folder: string): void;
  syncFolderSync(folder: string): void;
  syncFolder(folder: string): Promise<void>;
  spaceSync(folder: string): {
    readonly total: number;
    readonly free: number;
  };
}
export type FindKeyMoves = (changes: readonly QueueChange[], limits: AdminCallLimits) => Promise<readonly KeyMove[]>;
export declare class FirstQueues {
  note(topic: string, queues: readonly MessageQueue[], atMs: number): void;
  noteMissed(queue: MessageQueue): void;
  endOf(queue: MessageQueue): number | 'end';
  forget(topic: string): void;
  appearedAfter(queue: MessageQueue): number | undefined;
}
export type ForwardStep = 'deliver' | 'cancel';
export interface Frame extends FrameHeader {
  readonly body: Buffer | undefined;
  readonly serialization: Serialization;
}
export declare const FrameFlag: {
  readonly RESPONSE: 1;
  readonly ONEWAY: 2;
};
export interface FrameHeader {
  readonly code: number;
  readonly language: string | undefined;
  readonly version: number;
  readonly opaque: number;
  readonly flag: number;
  readonly remark: string | undefined;
  readonly ext: ReadonlyMap<string, string> | undefined;
}
export interface FrameLimits {
  readonly frameSizeMax: number;
  readonly headerSizeMax: number;
  readonly extFieldsMax: number;
}
export declare class FrameSplitter {
  limits: FrameLimits;
  constructor(limits?: FrameLimits, eagerSizeMax?: number);
  get bufferedSize(): number;
  push(chunk: Buffer, deliver: (frame: Buffer) => void): void;
  split(chunk: Buffer, deliver: Deliver): void;
}
export interface FrequentEntry extends LogEntry {
  readonly kind: string;
}
export declare class Gateway {
  private constructor();
  static open(options: GatewayOptions): Promise<Gateway | undefined>;
  get endpoint(): string;
  stop(deadlineMs: number): Promise<void>;
}
export interface GatewayOptions {
  readonly broker: {
    readonly gatewayHost: never;
  };
  readonly config?: Partial<GrpcSettings>;
  readonly clock?: Clock;
}
export interface Gauge {
  set(labels: Labels, value: number): void;
  reset(): void;
}
export type GaugeCallback = (result: { observe(value: number, attributes: MeteredAttributes): void }) => Promise<void>;
export declare const GetAllConsumerOffset: CheckedCommand<{}, {}>;
export declare const GetAllDelayOffset: CheckedCommand<{}, {}>;
export declare const GetAllMessageRequestMode: CheckedCommand<{}, {}>;
export declare const GetAllProducerInfo: CheckedCommand<{}, {}>;
export declare const GetAllSubscriptiongroupConfig: CheckedCommand<
  {
    readonly changesOnly: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly groupSeq: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly dataVersion: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly maxGroupNum: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly changesOnly: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly totalGroupNum: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const GetAllTopicConfig: CheckedCommand<
  {
    readonly changesOnly: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topicSeq: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly dataVersion: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly maxTopicNum: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly changesOnly: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly totalTopicNum: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const GetAllTopicListFromNameserver: CheckedCommand<{}, {}>;
export declare const GetBrokerClusterInfo: CheckedCommand<{}, {}>;
export declare const GetBrokerConfig: CheckedCommand<
  {},
  {
    readonly version: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  }
>;
export declare const GetBrokerConsumeStats: CheckedCommand<
  {
    readonly isOrder: {
      kind: Kind<boolean>;
      optional: false;
      short: string | undefined;
    };
    readonly sumByTopic: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetBrokerEpochCache: CheckedCommand<{}, {}>;
export declare const GetBrokerHaStatus: CheckedCommand<{}, {}>;
export declare const GetBrokerLiteInfo: CheckedCommand<{}, {}>;
export declare const GetBrokerLiteInfoResponseBody: Body<
  Fielded<{
    readonly cqTableSize: DefaultedField<number>;
    readonly currentLmqNum: DefaultedField<number>;
    readonly eventMapSize: DefaultedField<number>;
    readonly groupMeta: BodyField<ReadonlyMap<string, readonly string[]>>;
    readonly liteSubscriptionCount: DefaultedField<number>;
    readonly maxLmqNum: DefaultedField<number>;
    readonly offsetTableSize: DefaultedField<number>;
    readonly orderInfoCount: DefaultedField<number>;
    readonly storeType: BodyField<string>;
    readonly topicMeta: BodyField<ReadonlyMap<string, number>>;
  }>
>;
export type GetBrokerLiteInfoResponseBody = BodyOf<typeof GetBrokerLiteInfoResponseBody>;
export declare const GetBrokerMemberGroup: CheckedCommand<
  {
    readonly clusterName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetBrokerMemberGroupResponseBody: Body<
  Fielded<{
    readonly brokerMemberGroup: BodyField<
      Fielded<{
        readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
        readonly brokerName: DefaultedField<string>;
        readonly cluster: DefaultedField<string>;
      }>
    >;
  }>
>;
export type GetBrokerMemberGroupResponseBody = BodyOf<typeof GetBrokerMemberGroupResponseBody>;
export declare const GetBrokerRuntimeInfo: CheckedCommand<{}, {}>;
export declare const GetClientConfig: CheckedCommand<{}, {}>;
export declare const GetColdDataFlowCtrInfo: CheckedCommand<{}, {}>;
export declare const GetConsumeStats: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly topicList: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly withLeases: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetConsumerConnectionList: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetConsumerListByGroup: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetConsumerListByGroupResponseBody: Body<
  Fielded<{
    readonly consumerIdList: DefaultedField<readonly string[]>;
  }>
>;
export type GetConsumerListByGroupResponseBody = BodyOf<typeof GetConsumerListByGroupResponseBody>;
export declare const GetConsumerRunningInfo: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly clientId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly jstackEnable: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetConsumerStatusBody: Body<
  Fielded<{
    readonly consumerTable: DefaultedField<ReadonlyMap<string, QueueEntries<number>>>;
    readonly messageQueueTable: DefaultedField<QueueEntries<number>>;
  }>
>;
export type GetConsumerStatusBody = BodyOf<typeof GetConsumerStatusBody>;
export declare const GetConsumerStatusFromClient: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    clientAddr: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetControllerConfig: CheckedCommand<{}, {}>;
export declare const GetEarliestMsgStoretime: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  },
  {
    readonly timestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly fileReservedTime: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const GetHasUnitSubTopicList: CheckedCommand<{}, {}>;
export declare const GetHasUnitSubUnunitTopicList: CheckedCommand<{}, {}>;
export declare const GetKvConfig: CheckedCommand<
  {
    readonly namespace: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly key: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {
    readonly value: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const GetKvlistByNamespace: CheckedCommand<
  {
    readonly namespace: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly listsNamespaces: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetLiteClientInfo: CheckedCommand<
  {
    readonly parentTopic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly group: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly clientId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly maxCount: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetLiteClientInfoResponseBody: Body<
  Fielded<{
    readonly clientId: BodyField<string>;
    readonly group: BodyField<string>;
    readonly lastAccessTime: DefaultedField<number>;
    readonly lastConsumeTime: DefaultedField<number>;
    readonly liteTopicCount: DefaultedField<number>;
    readonly liteTopicSet: BodyField<readonly string[]>;
    readonly parentTopic: BodyField<string>;
  }>
>;
export type GetLiteClientInfoResponseBody = BodyOf<typeof GetLiteClientInfoResponseBody>;
export declare const GetLiteGroupInfo: CheckedCommand<
  {
    readonly group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly liteTopic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly topK: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetLiteGroupInfoResponseBody: Body<
  Fielded<{
    readonly earliestUnconsumedTimestamp: DefaultedField<number>;
    readonly group: BodyField<string>;
    readonly lagCountTopK: BodyField<
      readonly Fielded<{
        readonly earliestUnconsumedTimestamp: DefaultedField<number>;
        readonly lagCount: DefaultedField<number>;
        readonly liteTopic: BodyField<string>;
      }>[]
    >;
    readonly lagTimestampTopK: BodyField<
      readonly Fielded<{
        readonly earliestUnconsumedTimestamp: DefaultedField<number>;
        readonly lagCount: DefaultedField<number>;
        readonly liteTopic: BodyField<string>;
      }>[]
    >;
    readonly liteTopic: BodyField<string>;
    readonly liteTopicOffsetWrapper: BodyField<
      Fielded<{
        readonly brokerOffset: DefaultedField<number>;
        readonly consumerOffset: DefaultedField<number>;
        readonly doneCount: BodyField<number>;
        readonly lastTimestamp: DefaultedField<number>;
        readonly leaseCount: BodyField<number>;
        readonly leases: BodyField<
          readonly Fielded<{
            readonly queueOffset: DefaultedField<number>;
            readonly untilMs: DefaultedField<number>;
          }>[]
        >;
        readonly pullOffset: DefaultedField<number>;
      }>
    >;
    readonly parentTopic: BodyField<string>;
    readonly totalLagCount: DefaultedField<number>;
  }>
>;
export type GetLiteGroupInfoResponseBody = BodyOf<typeof GetLiteGroupInfoResponseBody>;
export declare const GetLiteTopicInfo: CheckedCommand<
  {
    readonly parentTopic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly liteTopic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetLiteTopicInfoResponseBody: Body<
  Fielded<{
    readonly liteTopic: BodyField<string>;
    readonly parentTopic: BodyField<string>;
    readonly shardingToBroker: DefaultedField<boolean>;
    readonly subscriber: BodyField<
      readonly Fielded<{
        readonly clientId: DefaultedField<string>;
        readonly group: DefaultedField<string>;
      }>[]
    >;
    readonly topicOffset: BodyField<
      Fielded<{
        readonly lastUpdateTimestamp: DefaultedField<number>;
        readonly maxOffset: DefaultedField<number>;
        readonly minOffset: DefaultedField<number>;
      }>
    >;
  }>
>;
export type GetLiteTopicInfoResponseBody = BodyOf<typeof GetLiteTopicInfoResponseBody>;
export declare const GetMaxOffset: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly committed: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly offset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  }
>;
export declare const GetMinOffset: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  },
  {
    readonly offset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  }
>;
export declare const GetNamesrvConfig: CheckedCommand<{}, {}>;
export interface GetOutcome {
  readonly status: GetStatus;
  readonly nextBeginOffset: number;
  readonly minOffset: number;
  readonly maxOffset: number;
  readonly records: readonly Buffer[];
  readonly messageCount: number;
  readonly sizeTotal: number;
  readonly release?: () => void;
}
export declare const GetParentTopicInfo: CheckedCommand<
  {
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetParentTopicInfoResponseBody: Body<
  Fielded<{
    readonly groups: BodyField<readonly string[]>;
    readonly liteTopicCount: DefaultedField<number>;
    readonly lmqNum: DefaultedField<number>;
    readonly topic: BodyField<string>;
    readonly ttl: DefaultedField<number>;
  }>
>;
export type GetParentTopicInfoResponseBody = BodyOf<typeof GetParentTopicInfoResponseBody>;
export declare const GetProducerConnectionList: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly producerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export interface GetRequest {
  readonly topic: string;
  readonly queueId: number;
  readonly queueOffset: number;
  readonly maxMessages: number;
  readonly maxBytes?: number;
  readonly matches?: (tagsCode: bigint) => boolean;
  readonly matchesProperties?: PropertyFilter;
  readonly isInternal?: boolean;
}
export declare const GetRouteinfoByTopic: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly acceptStandardJsonOnly: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export type GetStatus =
  | 'found'
  | 'no-matched-message'
  | 'message-was-removing'
  | 'no-matched-logic-queue'
  | 'no-message-in-queue'
  | 'offset-found-null'
  | 'offset-overflow-one'
  | 'offset-overflow-badly'
  | 'offset-too-small';
export declare const GetSubscriptiongroupConfig: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetSystemTopicListFromBroker: CheckedCommand<{}, {}>;
export declare const GetSystemTopicListFromNs: CheckedCommand<{}, {}>;
export declare const GetTimerCheckPoint: CheckedCommand<{}, {}>;
export declare const GetTimerMetrics: CheckedCommand<{}, {}>;
export declare const GetTopicConfig: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetTopicConfigList: CheckedCommand<{}, {}>;
export declare const GetTopicNameList: CheckedCommand<{}, {}>;
export declare const GetTopicStatsInfo: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly withClosedQueues: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetTopicsByCluster: CheckedCommand<
  {
    readonly cluster: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const GetUnitTopicList: CheckedCommand<{}, {}>;
export declare class GroupAdmin {
  protected constructor();
  createOrUpdate(
    config: Partial<SubscriptionGroupConfig> & Pick<SubscriptionGroupConfig, 'groupName'>,
    target?: AdminTarget,
    limits?: AdminCallLimits,
  ): Promise<void>;
  delete(
    group: string,
    options?: {
      readonly cleanOffset?: boolean;
      readonly deleteTopics?: boolean;
      readonly target?: AdminTarget;
    } & AdminCallLimits,
  ): Promise<void>;
  config(
    group: string,
    address: string,
    {
      mayCreate,
      ...limits
    }?: AdminCallLimits & {
      readonly mayCreate?: boolean;
    },
  ): Promise<SubscriptionGroupConfig | undefined>;
  configs(address: string, limits?: AdminCallLimits): Promise<ReadonlyMap<string, SubscriptionGroupConfig>>;
  connections(group: string, address: string, limits?: AdminCallLimits): Promise<ConsumerConnection | undefined>;
  mayRead(group: string, topic: string, address: string, limits?: AdminCallLimits): Promise<boolean>;
  setMayRead(
    group: string,
    topic: string,
    readable: boolean,
    {
      target,
      ...limits
    }?: AdminCallLimits & {
      readonly target?: AdminTarget;
    },
  ): Promise<void>;
  consumeMode(group: string, topic: string, address: string, limits?: AdminCallLimits): Promise<MessageRequestMode | undefined>;
  setConsumeMode(
    group: string,
    topic: string,
    mode: MessageRequestMode,
    {
      target,
      popShareQueueNum,
      ...limits
    }?: AdminCallLimits & {
      readonly target?: AdminTarget;
      readonly popShareQueueNum?: number;
    },
  ): Promise<void>;
  progress(group: string, topic?: string, limits?: AdminCallLimits): Promise<readonly GroupProgress[]>;
  progressAt(address: string, group: string, topic: string, limits?: AdminCallLimits): Promise<readonly GroupProgress[]>;
  lag(group: string, topic?: string, limits?: AdminCallLimits): Promise<number>;
  retryLag(group: string, topic: string, limits?: AdminCallLimits): Promise<number>;
  idleCount(group: string, topic: string, address: string, limits?: AdminCallLimits): Promise<number>;
}
export declare const GroupChanges: Body<
  Fielded<{
    readonly changed: DefaultedField<readonly string[]>;
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly forbiddenTable: DefaultedField<ReadonlyMap<string, ReadonlyMap<string, number>>>;
    readonly subscriptionGroupTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
          readonly brokerId: DefaultedField<number>;
          readonly consumeBroadcastEnable: DefaultedField<boolean>;
          readonly consumeEnable: DefaultedField<boolean>;
          readonly consumeFromMinEnable: DefaultedField<boolean>;
          readonly consumeMessageOrderly: DefaultedField<boolean>;
          readonly consumeTimeoutMinute: DefaultedField<number>;
          readonly groupName: DefaultedField<string>;
          readonly groupRetryPolicy: DefaultedField<
            Fielded<{
              readonly customizedRetryPolicy: BodyField<
                Fielded<{
                  readonly next: DefaultedField<readonly number[]>;
                }>
              >;
              readonly exponentialRetryPolicy: BodyField<
                Fielded<{
                  readonly initial: DefaultedField<number>;
                  readonly max: DefaultedField<number>;
                  readonly multiplier: DefaultedField<number>;
                }>
              >;
              readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
            }>
          >;
          readonly groupSysFlag: DefaultedField<number>;
          readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
          readonly retryMaxTimes: DefaultedField<number>;
          readonly retryQueueNums: DefaultedField<number>;
          readonly subscriptionDataSet: BodyField<
            readonly Fielded<{
              readonly expression: DefaultedField<string>;
              readonly expressionType: DefaultedField<string>;
              readonly topic: DefaultedField<string>;
              readonly version: DefaultedField<number>;
            }>[]
          >;
          readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
        }>
      >
    >;
  }>
>;
export type GroupChanges = BodyOf<typeof GroupChanges>;
export interface GroupConfigs {
  config(
    group: string,
    address: string,
    options: {
      readonly mayCreate: true;
    },
  ): Promise<RetrySettings | undefined>;
}
export interface GroupConsumer extends AdministeredConsumer {
  readonly group: string;
  readonly subscribed: ConsumerGroup['subscribed'];
  rebalance(): void;
  shutdown(deadlineMs?: number): Promise<void>;
}
export declare const GroupForbidden: Body<
  Fielded<{
    readonly group: DefaultedField<string>;
    readonly readable: BodyField<boolean>;
    readonly topic: DefaultedField<string>;
  }>
>;
export type GroupForbidden = BodyOf<typeof GroupForbidden>;
export interface GroupLag {
  readonly group: string;
  readonly lag: number;
  readonly perSecond: number;
  readonly topics: readonly {
    readonly topic: string;
    readonly lag: number;
  }[];
}
export declare class GroupLimits {
  constructor(group: string, groups: () => GroupConfigs, clock: Clock);
  at(address: string): Promise<number>;
  recent(address: string | undefined): number | undefined;
  expire(): boolean;
  hasRetries(address: string): Promise<boolean>;
}
export declare const GroupList: Body<
  Fielded<{
    readonly groupList: DefaultedField<readonly string[]>;
  }>
>;
export type GroupList = BodyOf<typeof GroupList>;
export interface GroupMember extends ConnectedClient {
  readonly report: MemberReport | undefined;
  readonly isUnresponsive?: true;
}
export interface GroupMembers
  extends ClusterResult<GroupMember>, Pick<ConsumerConnection, 'consumeType' | 'messageModel' | 'consumeFromWhere'> {
  readonly subscriptions: readonly MemberSubscription[];
  readonly conflicts: readonly SubscriptionConflict[];
}
export interface GroupOffsets {
  wasConsumedBefore?(topic: string): boolean;
  load(): Promise<void>;
  fetch(queue: MessageQueue, onlyCommitted?: boolean): Promise<number | undefined>;
  read(queue: MessageQueue): number | undefined;
  advance(queue: MessageQueue, offset: number): void;
  set(queue: MessageQueue, offset: number): void;
  remove(queue: MessageQueue): void;
  commit(queue: MessageQueue): Promise<void>;
  store(queue: MessageQueue): Promise<void>;
  storeFirst(queue: MessageQueue, offset: number): Promise<void>;
  commitAll(): Promise<void>;
  readonly acceptsPull?: ((queue: MessageQueue, pulled: PulledLog) => boolean) | undefined;
}
export interface GroupOptions {
  readonly consumeFrom?: ConsumeFrom;
  readonly loadBalancing?: Setting_2<LoadBalancing>;
  readonly invisibleTimeMs?: Setting_2<number>;
  readonly orderBy?: Setting_2<'queue' | 'key'>;
  readonly broadcasting?: boolean;
  readonly maxReconsumeTimes?: Setting_2<number>;
  readonly consumeTimeoutMs?: Setting_2<number>;
  readonly consumer?: ConsumerTuning;
}
export declare class GroupPeers {
  protected constructor();
  get conflict(): readonly [clientId: string, MemberSubscriptions] | undefined;
  get all(): readonly BrokerPeers[];
  start(): void;
  refresh(): void;
  stop(): void;
  at(brokerName: string): BrokerPeers;
  isPulled(topic: string): boolean;
  hasLocksAt(brokerName: string): Promise<boolean>;
  subscribersOf(topic: string, clientIds: readonly string[]): readonly string[];
  widestOf(topic: string, clientIds: readonly string[]): readonly string[];
}
export interface GroupPeersParts extends Omit<BrokerPeersParts, 'own' | 'surveyed'> {
  readonly changed: () => void;
  readonly shared: () => readonly Subscription[];
  readonly table: Pick<RouteTable, 'readAddress' | 'subscribeQueues'>;
}
export interface GroupProgress {
  readonly queue: MessageQueue;
  readonly offsets: OffsetWrapper;
}
export interface GroupQueue {
  readonly group: string;
  readonly queue: MessageQueue;
}
export declare const GroupRetryPolicy: Body<
  Fielded<{
    readonly customizedRetryPolicy: BodyField<
      Fielded<{
        readonly next: DefaultedField<readonly number[]>;
      }>
    >;
    readonly exponentialRetryPolicy: BodyField<
      Fielded<{
        readonly initial: DefaultedField<number>;
        readonly max: DefaultedField<number>;
        readonly multiplier: DefaultedField<number>;
      }>
    >;
    readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
  }>
>;
export type GroupRetryPolicy = BodyOf<typeof GroupRetryPolicy>;
export type GroupRetryPolicyType = (typeof groupRetryPolicyTypes)[number];
export declare class GroupRunner {
  readonly group: string;
  constructor(group: string, connection: RocketMQConnection, endpoints: readonly ListenerEndpoint[]);
  get endpoints(): readonly ListenerEndpoint[];
  get state(): GroupState;
  callsOf(endpoint: ListenerEndpoint): {
    readonly running: number;
    readonly concurrency: number | undefined;
  };
  outageOf(endpoint: ListenerEndpoint): ListenerOutage | undefined;
  get conflictingMember(): string | undefined;
  get failingMessages(): readonly ApplicationProblem[];
  problemOf(endpoint: ListenerEndpoint): ListenerProblem | undefined;
  ownLag(topic: string): Promise<number>;
  get topics(): readonly string[];
  get sharesMessages(): boolean;
  get startsAutomatically(): boolean;
  join(endpoints: readonly ListenerEndpoint[]): void;
  leave(endpoint: ListenerEndpoint): void;
  start(turn?: StartTurn): Promise<void>;
  restart(): Promise<void>;
  startAgain(): Promise<void>;
  stop(): Promise<void>;
  beginDrain(): void;
  drain(): Promise<void>;
  pause(): void;
  resume(): void;
  setConcurrency(concurrency: number, endpoints: readonly ListenerEndpoint[]): void;
  rateLimitOf(endpoint: ListenerEndpoint): RateLimit | undefined;
  setRateLimit(rateLimit: RateLimit | undefined, endpoints: readonly ListenerEndpoint[]): void;
}
export type GroupState = 'waiting' | 'running' | 'paused' | 'drained';
export interface GroupSummary {
  readonly group: string;
  readonly isSystem: boolean;
  readonly brokers: readonly {
    readonly brokerName: string;
    readonly config: SubscriptionGroupConfig;
  }[];
}
export interface GroupView {
  readonly own: MemberSubscriptions;
  readonly differing: ReadonlyMap<string, MemberSubscriptions>;
  readonly isKnown: boolean;
}
export type GrpcSettings = SettingsOf<typeof grpcSettings>;
export type Guard = CanActivate | Type<CanActivate>;
export declare const HANDOVER_REMARK = 'the master is handing over to another replica';
export declare const HARuntimeInfo: Body<
  Fielded<{
    readonly haClientRuntimeInfo: DefaultedField<
      Fielded<{
        readonly lastReadTimestamp: DefaultedField<number>;
        readonly lastWriteTimestamp: DefaultedField<number>;
        readonly masterAddr: BodyField<string>;
        readonly masterFlushOffset: DefaultedField<number>;
        readonly maxOffset: DefaultedField<number>;
        readonly transferredByteInSecond: DefaultedField<number>;
      }>
    >;
    readonly haConnectionInfo: DefaultedField<
      readonly Fielded<{
        readonly addr: BodyField<string>;
        readonly diff: DefaultedField<number>;
        readonly inSync: DefaultedField<boolean>;
        readonly slaveAckOffset: DefaultedField<number>;
        readonly transferFromWhere: DefaultedField<number>;
        readonly transferredByteInSecond: DefaultedField<number>;
      }>[]
    >;
    readonly inSyncSlaveNums: DefaultedField<number>;
    readonly master: DefaultedField<boolean>;
    readonly masterCommitLogMaxOffset: DefaultedField<number>;
  }>
>;
export type HARuntimeInfo = BodyOf<typeof HARuntimeInfo>;
export declare class HandleCache {
  constructor(files: FileSystem, capacity: number, mode?: 'read' | 'write');
  get(path: string): FileHandle;
  create(path: string): FileHandle;
  close(path: string): void;
  closeAll(): void;
}
export type Handler<C extends Command> = (request: Request<C>) => Reply<C> | Promise<Reply<C>> | LaterReply<C>;
export interface HandlerOptions extends ConsoleOptions {
  readonly guarded?: boolean;
}
export declare class HandlerTimeoutError extends Error {
  readonly name = 'HandlerTimeoutError';
  constructor(name: string, timeoutMs: number);
}
export declare class HeaderMemory {
  readonly texts: HeaderTexts;
  readonly stencils: HeaderStencils;
  readonly marks: Marks;
}
export type HeaderOf<F extends Fields> = {
  readonly [K in Exclude<keyof F, OptionalKeys<F>>]: ValueOf_2<F[K]>;
} & {
  readonly [K in OptionalKeys<F>]?: ValueOf_2<F[K]>;
};
export declare class HeaderStencils {
  find(bytes: Buffer, from: number, to: number, texts: HeaderTexts): FrameHeader | undefined;
  wordsOf(bytes: Buffer): Words;
  endChunk(): void;
  learn(header: Buffer, read: ReadHeader, texts: HeaderTexts): void;
}
export declare class HeaderTexts {
  plain(bytes: Buffer, from: number, to: number): string;
  escaped(bytes: Buffer, from: number, to: number): string;
}
export interface Health {
  readonly status: 'up' | 'ok' | 'ready' | 'starting' | 'stopping' | 'down' | 'off';
}
export interface HealthEnvironment {
  readonly showsDegraded?: () => boolean;
  readonly throwsWhenDown?: () => boolean;
  readonly embedded?: EmbeddedServers | undefined;
}
export declare const HeartBeat: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly IS_SUPPORT_HEART_BEAT_V2: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly IS_SUB_CHANGE: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const HeartbeatData: Body<
  Fielded<{
    readonly clientID: DefaultedField<string>;
    readonly consumerDataSet: DefaultedField<
      readonly Fielded<{
        readonly consumeFromWhere: BodyField<
          | 'CONSUME_FROM_FIRST_OFFSET'
          | 'CONSUME_FROM_LAST_OFFSET'
          | 'CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST'
          | 'CONSUME_FROM_MAX_OFFSET'
          | 'CONSUME_FROM_MIN_OFFSET'
          | 'CONSUME_FROM_TIMESTAMP'
        >;
        readonly consumeType: BodyField<'CONSUME_ACTIVELY' | 'CONSUME_PASSIVELY' | 'CONSUME_POP'>;
        readonly groupName: DefaultedField<string>;
        readonly messageModel: BodyField<'BROADCASTING' | 'CLUSTERING' | 'LITE_SELECTIVE'>;
        readonly subscriptionDataSet: DefaultedField<
          readonly Fielded<{
            readonly classFilterMode: DefaultedField<boolean>;
            readonly codeSet: DefaultedField<readonly number[]>;
            readonly expressionType: DefaultedField<string>;
            readonly subString: DefaultedField<string>;
            readonly subVersion: DefaultedField<number>;
            readonly tagsSet: DefaultedField<readonly string[]>;
            readonly topic: DefaultedField<string>;
          }>[]
        >;
        readonly unitMode: DefaultedField<boolean>;
      }>[]
    >;
    readonly heartbeatFingerprint: DefaultedField<number>;
    readonly producerDataSet: DefaultedField<
      readonly Fielded<{
        readonly groupName: DefaultedField<string>;
      }>[]
    >;
    readonly withoutSub: DefaultedField<boolean>;
  }>
>;
export type HeartbeatData = BodyOf<typeof HeartbeatData>;
export interface HostAddress {
  readonly ip: Buffer;
  readonly port: number;
}
export declare class HttpEndpoint {
  readonly origin: string;
  readonly replies: [status: number, body: string][];
  readonly asked: string[];
  private constructor();
  static listen(): Promise<HttpEndpoint>;
  close(): Promise<void>;
}
export interface IdempotencyEntry {
  readonly group: string;
  readonly key: string;
  readonly alias?: string;
  readonly fingerprint?: string;
  readonly ttlMs: number;
  readonly leaseMs: number;
  readonly isolationLevel?: IsolationLevel;
}
export type IdempotencyResult = 'ran' | 'done' | 'in progress' | LeasedElsewhere;
export interface IdempotencyStore {
  prepare?(): void | Promise<void>;
  run(entry: IdempotencyEntry, work: () => Promise<void>): Promise<IdempotencyResult>;
  fingerprintOf?(entry: IdempotencyEntry): Promise<string | undefined>;
}
export declare function Idempotent(options?: IdempotentOptions): MethodDecorator;
export interface IdempotentOptions {
  readonly transaction?: boolean;
  readonly store?: IdempotencyStore | Type<IdempotencyStore> | string | symbol;
  readonly key?: (payload: never, context: RocketMQContext) => string | number | null | undefined;
  readonly scope?: string;
  readonly keyGroup?: string;
  readonly revision?: number;
  readonly outageTimeoutMs?: number;
  readonly ttlMs?: number;
  readonly leaseMs?: number;
  readonly isolationLevel?: IsolationLevel;
}
export interface Identity {
  readonly language: LanguageName;
  readonly serialization: Serialization;
}
export interface ImportOptions extends MetadataOptions {
  readonly overwrite?: boolean | undefined;
  readonly forceOffsets?: boolean | undefined;
  readonly moveKeys?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
}
export interface ImportedItem {
  readonly brokerName: string;
  readonly table: string;
  readonly name: string;
  readonly outcome: 'created' | 'changed' | 'unchanged' | 'kept' | 'adjusted' | 'failed';
  readonly reason?: string;
}
export type InOf<S> = S extends StandardSchema ? SchemaInput<S> : S extends PayloadType<infer T> ? T : unknown;
export interface IncomingAbout {
  readonly topic: string;
  readonly tags: string | undefined;
  readonly properties: ReadonlyMap<string, string>;
}
export type IndexQuery = HeaderOf<(typeof QueryMessage)['request']>;
export type IndexType = 'unique' | 'key' | 'tag' | 'root';
export interface Indexed {
  readonly records: readonly MessageExt[];
  readonly notices: readonly ResultNotice[];
  readonly completeSince: number;
}
export declare class InheritedLocks {
  readonly locks: QueueLocks;
  learn(masterEpoch: number, hasMaster: boolean): void;
  isOver(masterEpoch: number): boolean;
  assured(masterEpoch: number, nowMs: number): void;
  led(masterEpoch: number): void;
  doubt(): void;
  areCompleteFor(masterEpoch: number, nowMs: number): boolean;
}
export declare const InjectRocketMQConnection: (connection?: string) => ParameterDecorator & PropertyDecorator;
export declare const InjectRocketMQDeadLetters: (connection?: string) => ParameterDecorator & PropertyDecorator;
export declare const InjectRocketMQRegistry: (connection?: string) => ParameterDecorator & PropertyDecorator;
export declare const InjectRocketMQServer: (connection?: string) => ParameterDecorator & PropertyDecorator;
export declare const InjectRocketMQTemplate: (connection?: string) => ParameterDecorator & PropertyDecorator;
export interface Inode {
  current: FileContent;
  durable: FileContent;
  lockedBy: object | undefined;
  modifiedMs: number;
}
export interface InspectOptions {
  readonly physicalOffset?: number;
  readonly checkCrc?: boolean;
  readonly sizeMax?: number;
}
export declare class InspectedRecord implements MessageExt {
  readonly position: number;
  readonly size: number;
  readonly kind = 'record';
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly sysFlag: number;
  constructor(buffer: Buffer, position: number, size: number, parts: RecordParts);
  get storeSize(): number;
  get queueId(): number;
  get flag(): number;
  get bornTimestamp(): number;
  get bodyCrc(): number;
  get bornHost(): HostAddress;
  get storeTimestamp(): number;
  get storeHost(): HostAddress;
  get reconsumeTimes(): number;
  get preparedTransactionOffset(): number;
  get body(): Buffer;
  get bodySize(): number;
  get topic(): string;
  get propertiesText(): string;
  scanProperties(reader: PropertyReader): PropertyBytes;
  get properties(): ReadonlyMap<string, string>;
  copyProperties(): Map<string, string>;
  property(name: string): string | undefined;
  get tags(): string | undefined;
  get keys(): string | undefined;
  get uniqueKey(): string | undefined;
  get bytes(): Buffer;
  origin(): {
    readonly bornHost: string;
    readonly storeHost: string;
    readonly offsetMessageId: string;
  };
  shareTextsWith(other: InspectedRecord): void;
}
export type Inspection =
  | InspectedRecord
  | {
      readonly kind: 'blank';
      readonly size: number;
    }
  | {
      readonly kind: 'end';
    }
  | {
      readonly kind: 'partial';
      readonly size: number;
    }
  | {
      readonly kind: 'damaged';
      readonly reason: string;
    };
export interface InstrumentSettings {
  readonly description: string;
  readonly unit: string;
  readonly advice?: {
    readonly explicitBucketBoundaries: number[];
  };
}
export interface IntTraits extends SettingTraits {
  readonly min?: number;
  readonly max?: number;
  readonly correct?: (value: number) => number;
}
export type Intercept = NonNullable<EmbeddedRocketMQOptions['intercept']>;
export declare class InvalidInput extends OperationFailed {
  readonly field: string;
  readonly name = 'InvalidInput';
  readonly [kind] = 'invalid-input';
  constructor(field: string, message: string);
}
export interface InvisibleTimeOption {
  readonly invisibleTimeMs?: number;
}
export declare const InvokeBrokerToGetConsumerStatus: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    clientAddr: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const InvokeBrokerToResetOffset: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    offset: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    timestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    isForce: {
      kind: Kind<boolean>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare class IsolatedCalls {
  lastAttempt: Promise<unknown> | undefined;
  share<T>(call: Promise<T>): Promise<T>;
  runLast<T>(prepare: () => Promise<void>, call: () => Promise<T>): Promise<T>;
}
export type IsolationLevel = 'READ UNCOMMITTED' | 'READ COMMITTED' | 'REPEATABLE READ' | 'SERIALIZABLE';
export declare class JoinRefusedError extends Error {
  readonly name = 'JoinRefusedError';
}
export type JsonKey = string | number | bigint | JsonObject;
export interface JsonLimits {
  readonly sizeMax: number;
  readonly depthMax: number;
  readonly keysMax: number;
}
export declare class JsonObject {
  readonly entries: ReadonlyMap<JsonKey, JsonValue>;
  constructor(entries?: ReadonlyMap<JsonKey, JsonValue>);
  get(name: string): JsonValue | undefined;
}
export interface JsonStyle {
  readonly pretty?: boolean;
  readonly quotedKeys?: boolean;
}
export type JsonValue = null | boolean | number | bigint | string | readonly JsonValue[] | JsonObject;
export declare class JsonWriter {
  constructor(style?: JsonStyle);
  open(bracket: '{' | '['): void;
  close(bracket: '}' | ']'): void;
  inline(write: () => void): void;
  next(): void;
  name(text: string): void;
  numberKey(key: number | bigint): void;
  colon(): void;
  string(value: string): void;
  integer(value: number | bigint): void;
  double(value: number): void;
  word(value: boolean | null): void;
  get length(): number;
  take(): Buffer;
  finish(): string;
}
export declare const KVConfigSerializeWrapper: Body<
  Fielded<{
    readonly configTable: DefaultedField<ReadonlyMap<string, ReadonlyMap<string, string>>>;
  }>
>;
export type KVConfigSerializeWrapper = BodyOf<typeof KVConfigSerializeWrapper>;
export declare const KVTable: Body<
  Fielded<{
    readonly table: DefaultedField<ReadonlyMap<string, string>>;
  }>
>;
export type KVTable = BodyOf<typeof KVTable>;
export interface KeyMove {
  readonly topic: string;
  readonly warning: string;
  readonly breaksOrder: boolean;
}
export interface KeyQuery extends LookupOptions, StorePeriod {
  readonly limit?: number | undefined;
}
export interface KeyQueryResult {
  readonly records: readonly Buffer[];
  readonly isTruncated: boolean;
  readonly indexLastUpdateTimestamp: number;
  readonly indexLastUpdatePhysicalOffset: number;
  readonly completeSince?: number | undefined;
}
export interface KeyQuery_2 {
  readonly topic: string;
  readonly key: string;
  readonly type: IndexType;
  readonly maxNum: number;
  readonly beginMs: number;
  readonly endMs: number;
  readonly isVisible?: ((record: Buffer) => boolean) | undefined;
}
export interface Keys {
  readonly accessKey: string;
  readonly secretKey: string;
  readonly securityToken?: string | undefined;
}
export interface Kind<T> {
  parse(text: string, field: string): T;
  print(value: T): string;
  readonly scan?: (bytes: Buffer, from: number, to: number) => T | undefined;
  write(target: Buffer, at: number, value: T): number;
  readonly resource?: ResourceMark;
}
export interface KnownProperty {
  readonly name: string;
  readonly index: number;
}
export declare const KnownProperty: Readonly<Record<(typeof known)[number][0], KnownProperty>>;
export declare const LMQ_PREFIX = '%LMQ%';
export declare const LOST_LINES_METRIC: {
  readonly name: 'rocketmq_log_lost_lines_total';
  readonly help: 'Log lines that could not be written.';
};
export interface Labelled {
  readonly tags: string | undefined;
  readonly keys: string | undefined;
}
export type Labels = Record<string, string>;
export declare class Lane {
  readonly name: string;
  readonly capacity: number;
  constructor(
    name: string,
    capacity: number,
    options: {
      readonly rules: LaneRules;
      readonly monotonic: () => number;
      readonly onWaiting: () => void;
    },
  );
  get size(): number;
  get waitingCount(): number;
  get rejects(): boolean;
  figures(): LaneFigures;
  enter(): boolean;
  wait(request: WaitingRequest): boolean;
  leave(): void;
  resume(): void;
  expire(waitMaxMs: number, remark: (waitedMs: number, left: number) => string): void;
}
export interface LaneFigures {
  readonly name: string;
  readonly capacity: number;
  readonly size: number;
  readonly headWaitMs: number;
}
export interface LaneRules {
  readonly runningMax?: number;
  readonly isOpen?: () => boolean;
  readonly rejects?: () => boolean;
}
export declare class Lanes {
  constructor(capacities?: Readonly<Record<string, number>>, options?: LanesOptions);
  get(name: string): Lane;
  figures(): LaneFigures[];
}
export interface LanesOptions {
  readonly rules?: Readonly<Record<string, LaneRules>>;
  readonly monotonic?: () => number;
  readonly onWaiting?: () => void;
}
export declare const LanguageCode: {
  readonly JAVA: 0;
  readonly CPP: 1;
  readonly DOTNET: 2;
  readonly PYTHON: 3;
  readonly DELPHI: 4;
  readonly ERLANG: 5;
  readonly RUBY: 6;
  readonly OTHER: 7;
  readonly HTTP: 8;
  readonly GO: 9;
  readonly PHP: 10;
  readonly OMS: 11;
  readonly RUST: 12;
  readonly NODE_JS: 13;
};
export type LanguageName = keyof typeof LanguageCode;
export interface LastFailure {
  readonly failedAt: number;
  readonly messageId: string;
  readonly attempt: number;
  readonly reason?: string;
}
export declare class LaterReply<C extends Command> implements PromiseLike<Reply<C>> {
  settle(reply: Reply<C>): void;
  fail(error: unknown): void;
  whenSettled(listener: ReplyListener<C>): void;
  then<A = Reply<C>, B = never>(
    settled?: ((reply: Reply<C>) => A | PromiseLike<A>) | null,
    failed?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B>;
}
export interface Lease {
  readonly message: MessageExt;
  readonly queue: MessageQueue;
  readonly earlierCount: number;
  readonly outlivesDeadline: boolean;
  handle: PopHandle;
  deadlineMs: number;
  changing: Promise<void> | undefined;
}
export declare class LeaseCalls {
  protected constructor();
  ack(lease: Lease): Promise<void>;
  change(lease: Lease, invisibleTimeMs: number, isUncounted?: boolean): Promise<void>;
  renew(lease: Lease, invisibleTimeMs: number): Promise<void>;
  release(lease: Lease, hasFailed?: boolean): void;
  settled(): Promise<void>;
}
export interface LeaseCallsParts {
  readonly group: string;
  readonly calls: Pick<BrokerCalls, 'ask'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly routes: Pick<RouteFinder, 'refresh'>;
  readonly namespace: Namespace | undefined;
  readonly callTimeoutMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}
export interface LeasedElsewhere {
  readonly leaseLeftMs: number;
}
export interface LetterAccess {
  pendingIn(
    reader: Pick<BrokerTools, 'call' | 'store'>,
    letters: QueueRange,
    limits: AdminCallLimits,
  ): Promise<readonly Pick<QueueRange, 'from' | 'to'>[]>;
  dismiss(
    group: string,
    selection: {
      places: {
        brokerName: string;
        queueId: number;
        queueOffset: number;
      }[];
    },
  ): Promise<number>;
}
export interface Likeness {
  readonly pattern: ScannedExt;
  readonly changed: number;
}
export declare class LimitedLog {
  constructor(clock: Pick<Clock, 'after' | 'monotonic'>, intervalMs: number, entriesMax: number, format?: LogFormat | undefined);
  write(entry: FrequentEntry): void;
  close(): void;
}
export interface LinkParts {
  readonly config: BrokerConfig;
  readonly store: MessageStore;
  readonly clock: Clock;
  readonly files: FileSystem;
  readonly logger: Logger;
  readonly network: Network;
}
export interface ListenOptions {
  readonly onStream: (stream: ByteStream) => void;
  readonly onError: (error: Error) => void;
  readonly clock: Clock;
  readonly tls: TlsServer | undefined;
}
export interface Listener extends Endpoint {
  close(): Promise<void>;
}
export type ListenerClass<Out> = new (...parts: never[]) => AnyListener<Out, any>;
export interface ListenerConfiguration extends GroupOptions {
  readonly topic?: Setting_2<string | readonly string[]>;
  readonly group?: Setting_2<string>;
  readonly selector?: ListenerSelector;
  readonly concurrency?: Setting_2<number>;
  readonly rateLimit?: Setting_2<RateLimit>;
  readonly batch?: BatchOptions;
  readonly codec?: Codec;
  readonly retry?: RetryPolicy;
  readonly handlerTimeoutMs?: Setting_2<number>;
  readonly autoStart?: Setting_2<boolean>;
}
export declare class ListenerConfigurationError extends Error {
  readonly name = 'ListenerConfigurationError';
}
export declare class ListenerConflictError extends Error {
  readonly name = 'ListenerConflictError';
}
export interface ListenerEndpoint {
  readonly settings: ListenerSettings;
  readonly patternHandler?: string | undefined;
  readonly hasUnscopedKeys?: boolean;
  readonly prepare?: (all?: readonly ListenerEndpoint[]) => Promise<void>;
  readonly handleOne: (message: ReceivedMessage, call: EndpointCall, redelivery?: RedeliveryRule) => Promise<ConsumeResult_2>;
  readonly handle: (
    messages: readonly [ReceivedMessage, ...ReceivedMessage[]],
    call: EndpointCall,
    redelivery?: RedeliveryRule,
  ) => Promise<readonly ConsumeResult_2[]>;
}
export interface ListenerInfo {
  readonly id: string;
  readonly name: string;
  readonly connection: string;
  readonly group: string;
  readonly topics: readonly string[];
  readonly selector:
    | {
        readonly tag: string;
      }
    | {
        readonly sql: string;
      };
  readonly orderly: boolean;
  readonly state: GroupState | 'excluded';
  readonly concurrency: number | undefined;
  readonly rateLimit?: RateLimit | undefined;
  readonly running: number;
  readonly sharedWith: readonly string[];
  readonly conflictingMember?: string | undefined;
  readonly problem?: ListenerProblem | undefined;
  readonly outage?: ListenerOutage | undefined;
}
export interface ListenerOutage {
  readonly cause: string;
  readonly since: Date;
}
export interface ListenerProblem {
  readonly cause: string;
  readonly remedy: string;
}
export type ListenerResult = void | ConsumeResult_2;
export type ListenerSelector =
  | {
      readonly tag: Setting_2<string>;
      readonly sql?: never;
    }
  | {
      readonly sql: Setting_2<string>;
      readonly tag?: never;
    };
export interface ListenerSettings extends Resolved<Omit<ListenerConfiguration, 'topic' | 'group' | 'selector'>> {
  readonly id: string;
  readonly name: string;
  readonly topics: readonly string[];
  readonly group: string;
  readonly selector:
    | {
        readonly tag: string;
      }
    | {
        readonly sql: string;
      };
  readonly orderly: boolean;
  readonly origin?: {
    readonly group: string;
    readonly topic: string;
  };
  readonly topicType?: TopicType | undefined;
}
export interface ListenerShare {
  readonly concurrency?: number;
  readonly rateLimit?: RateLimit | undefined;
  readonly hungAfterMs?: number;
  readonly consumeMessageBatchMaxSize?: number;
  readonly consumeMessageBatchWaitMs?: number;
}
export interface ListenerShares {
  readonly all: readonly ListenerShare[];
  readonly of: (message: MessageAddress) => number;
}
export interface ListenerWithoutCheck<T, A> extends LoggedTransactionListener<T, A> {
  checkLocalTransaction?: never;
}
export interface Listing {
  readonly session: number;
  readonly members: ReadonlyMap<string, MemberSubscriptions | undefined>;
  readonly pulledTopics: readonly string[];
  readonly hasOrderedMember?: boolean;
  readonly gap?: Error | undefined;
}
export declare class LitePullConsumer implements AsyncIterable<ReceivedMessage>, GroupConsumer {
  readonly startedAt: number;
  protected constructor();
  get group(): string;
  get state(): ConsumerState;
  get subscribed(): readonly Subscription[];
  get problems(): readonly ReceiveProblem[];
  get assignment(): readonly MessageQueue[];
  start(): Promise<void>;
  shutdown(deadlineMs?: number): Promise<void>;
  subscribe(topic: string, selector?: string | MessageSelector): Promise<void>;
  unsubscribe(topic: string): Promise<void>;
  assign(queues: readonly MessageQueue[]): Promise<void>;
  filterAssigned(topic: string, selector: string | MessageSelector): void;
  poll(
    timeoutMs?: number,
    {
      signal,
    }?: {
      readonly signal?: AbortSignal;
    },
  ): Promise<readonly ReceivedMessage[]>;
  messages({ signal }?: { readonly signal?: AbortSignal }): AsyncIterableIterator<ReceivedMessage>;
  [Symbol.asyncIterator](): AsyncIterableIterator<ReceivedMessage>;
  commit(what?: readonly MessageQueue[] | ReadonlyMap<MessageQueue, number>): Promise<void>;
  committed(queue: MessageQueue): Promise<number | undefined>;
  position(queue: MessageQueue): number | undefined;
  seek(queue: MessageQueue, offset: number, limits?: PullCallLimits): Promise<void>;
  seekToBegin(queue: MessageQueue, limits?: PullCallLimits): Promise<void>;
  seekToEnd(queue: MessageQueue, limits?: PullCallLimits): Promise<void>;
  pause(queues: readonly MessageQueue[]): void;
  resume(queues: readonly MessageQueue[]): void;
  fetchMessageQueues(topic: string): Promise<readonly MessageQueue[]>;
  offsetForTimestamp(queue: MessageQueue, timestamp: number, limits?: PullCallLimits): Promise<number>;
  onQueuesChanged(topic: string, listener: QueuesListener): () => void;
  rebalance(): void;
  resetOffsets(offsets: readonly (readonly [MessageQueue, number])[]): void;
  offsetsOf(topic: string): readonly (readonly [MessageQueue, number])[];
  runningInfo(): ConsumerRunningInfo;
  consumeDirectly(): never;
}
export interface LitePullConsumerOptions extends Pick<BroadcastOptions, 'messageModel' | 'localOffsetStoreDir'> {
  readonly group: string;
  readonly consumeFromWhere?: ConsumeFromWhere_2;
  readonly consumeTimestamp?: number;
  readonly allocateMessageQueueStrategy?: AllocateStrategy;
  readonly pullBatchSize?: number;
  readonly pullThresholdForAll?: number;
  readonly pullThresholdForQueue?: number;
  readonly pullThresholdSizeForQueue?: number;
  readonly consumeMaxSpan?: number;
  readonly autoCommit?: boolean;
  readonly autoCommitIntervalMs?: number;
  readonly pollTimeoutMs?: number;
  readonly brokerSuspendMaxTimeMs?: number;
  readonly consumerTimeoutMsWhenSuspend?: number;
  readonly rebalanceIntervalMs?: number;
  readonly pullTimeDelayMsWhenException?: number;
}
export interface LitePullConsumerParts {
  readonly settings: LitePullSettings;
  readonly clientId: string;
  readonly calls: BrokerCalls;
  readonly table: RouteTable;
  readonly routes: RouteFinder;
  readonly offsets: GroupOffsets;
  readonly membership: ConsumerMembership;
  readonly callTimeoutMs: number;
  readonly nameServers: () => readonly string[];
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly trace?: TraceSource;
}
export type LitePullHeader = HeaderOf<(typeof LitePullMessage)['request']>;
export declare const LitePullMessage: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    maxMsgNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    sysFlag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    commitOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    suspendTimeoutMillis: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    subscription: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    subVersion: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    expressionType: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    maxMsgBytes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    requestSource: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    proxyFrowardClientId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    liteTopic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    suggestWhichBrokerId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    nextBeginOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    minOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    maxOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    offsetDelta: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    topicSysFlag: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    groupSysFlag: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    forbiddenType: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    deletedBefore: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    interrupted: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    retryOffsets: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export interface LitePullSettings extends Readonly<Required<Omit<LitePullConsumerOptions, 'consumeTimestamp'>>> {
  readonly consumeTimestamp: number | undefined;
}
export type LiteSubscription = BodyOf<typeof LiteSubscriptionDTO>;
export declare const LiteSubscriptionCtl: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const LiteSubscriptionCtlRequestBody: Body<
  Fielded<{
    readonly subscriptionSet: DefaultedField<
      readonly Fielded<{
        readonly action: BodyField<'COMPLETE_ADD' | 'COMPLETE_REMOVE' | 'PARTIAL_ADD' | 'PARTIAL_REMOVE'>;
        readonly clientId: DefaultedField<string>;
        readonly group: DefaultedField<string>;
        readonly liteTopicSet: BodyField<readonly string[]>;
        readonly offsetOption: BodyField<
          Fielded<{
            readonly type: BodyField<'OFFSET' | 'POLICY' | 'TAIL_N' | 'TIMESTAMP'>;
            readonly value: DefaultedField<number>;
          }>
        >;
        readonly topic: DefaultedField<string>;
        readonly version: DefaultedField<number>;
      }>[]
    >;
  }>
>;
export type LiteSubscriptionCtlRequestBody = BodyOf<typeof LiteSubscriptionCtlRequestBody>;
export declare const LiteSubscriptionDTO: Body<
  Fielded<{
    readonly action: BodyField<'COMPLETE_ADD' | 'COMPLETE_REMOVE' | 'PARTIAL_ADD' | 'PARTIAL_REMOVE'>;
    readonly clientId: DefaultedField<string>;
    readonly group: DefaultedField<string>;
    readonly liteTopicSet: BodyField<readonly string[]>;
    readonly offsetOption: BodyField<
      Fielded<{
        readonly type: BodyField<'OFFSET' | 'POLICY' | 'TAIL_N' | 'TIMESTAMP'>;
        readonly value: DefaultedField<number>;
      }>
    >;
    readonly topic: DefaultedField<string>;
    readonly version: DefaultedField<number>;
  }>
>;
export declare const LmqConsumerOffset: Body<
  Fielded<{
    readonly dataVersion: BodyField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly lmqOffsetTable: DefaultedField<ReadonlyMap<string, number>>;
  }>
>;
export type LmqConsumerOffset = BodyOf<typeof LmqConsumerOffset>;
export type LoadBalancing = 'queue' | 'message';
export interface LocalTransaction {
  readonly transactionId: string;
}
export type LocalWork<T = unknown> = (message: TransactionMessage<T>) => unknown;
export interface Lock {
  readonly queue: MessageQueue;
  readonly clientId: string;
  readonly renewedAtMs: number;
  isCopied: boolean;
  peerId?: number;
}
export declare const LockBatchMq: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const LockBatchRequestBody: Body<
  Fielded<{
    clientId: DefaultedField<string>;
    consumerGroup: DefaultedField<string>;
    masterEpoch: BodyField<number>;
    mqSet: DefaultedField<readonly MessageQueue[]>;
    onlyThisBroker: DefaultedField<boolean>;
  }>
>;
export type LockBatchRequestBody = BodyOf<typeof LockBatchRequestBody>;
export declare const LockBatchResponseBody: Body<
  Fielded<{
    readonly holder: BodyField<string>;
    readonly lockOKMQSet: DefaultedField<readonly MessageQueue[]>;
  }>
>;
export type LockBatchResponseBody = BodyOf<typeof LockBatchResponseBody>;
export interface LockCopies {
  readonly waitMs: number;
  locked(owner: LockOwner, queues: readonly MessageQueue[]): Promise<MessageQueue[]>;
  unlocked(owner: LockOwner, queues: readonly MessageQueue[]): void;
}
export interface LockOwner {
  readonly group: string;
  readonly clientId: string;
}
export type LogChange =
  | {
      readonly kind: 'cut';
      readonly end: number;
      readonly asideName?: string;
    }
  | {
      readonly kind: 'restart';
      readonly start: number;
      readonly asideName?: string;
    };
export interface LogEntry {
  readonly context: string;
  readonly level: LogLevel_2;
  readonly text: string;
  readonly fields: Fields_2;
}
export type LogFormat = 'nest' | 'pino' | 'winston';
export type LogLevel = 'debug' | 'info' | 'warn' | 'error';
export type LogLevel_2 = 'debug' | 'log' | 'warn' | 'error';
export type LogLine = Readonly<Record<string, unknown>> & {
  readonly level: string;
  readonly msg: string;
};
export interface LogSettings {
  readonly logLevel: string;
  readonly logFormat: string;
}
export declare class LogSnapshot {
  readonly start: number;
  readonly end: number;
  neededFrom: number;
  protected constructor();
  read(from: number, sizeMax: number): Promise<Buffer>;
  release(): void;
}
export interface LogStream {
  write(text: string, done?: (error?: Error | null) => void): unknown;
  readonly writableLength?: number;
}
export interface Logged {
  readonly id: string;
  readonly topic: string;
}
export interface LoggedCall {
  readonly work: (transaction: LocalTransaction) => unknown;
  readonly signal: AbortSignal | undefined;
  result?: LoggedResult;
}
export interface LoggedResult {
  readonly state: TransactionState;
  readonly failure?: {
    readonly error: unknown;
  };
}
export declare class LoggedSends implements TransactionListener<LoggedCall> {
  constructor(connection: RocketMQConnection, log: DecisionLog);
  get hasGroup(): boolean;
  assertGroup(): void;
  recentTopics(): Promise<string[]>;
  send(work: LoggedCall['work'], produce: (call: LoggedCall) => Promise<TransactionSendResult>): Promise<TransactionSendResult>;
  executeLocalTransaction({ topic }: OutgoingMessage, call: LoggedCall, transaction: LocalTransaction): Promise<TransactionState>;
  checkLocalTransaction(message: ReceivedMessage): Promise<TransactionState>;
}
export interface LoggedTransactionListener<T = unknown, A = unknown> {
  executeLocalTransaction(message: TransactionMessage<T>, arg: A): unknown;
}
export interface Logger {
  log(level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>): void;
  readonly lostLines?:
    | {
        readonly count: number;
        add(count: number): void;
      }
    | undefined;
}
export declare const LogicQueueMappingItem: Body<
  Fielded<{
    readonly bname: BodyField<string>;
    readonly endOffset: DefaultedField<number>;
    readonly gen: DefaultedField<number>;
    readonly logicOffset: DefaultedField<number>;
    readonly queueId: DefaultedField<number>;
    readonly startOffset: DefaultedField<number>;
    readonly timeOfEnd: DefaultedField<number>;
    readonly timeOfStart: DefaultedField<number>;
  }>
>;
export type LogicQueueMappingItem = BodyOf<typeof LogicQueueMappingItem>;
export interface Login {
  readonly username: string;
  readonly password: string;
  readonly address: string;
}
export interface LookupOptions extends AdminCallLimits {}
export declare class Loop {
  constructor(options: LoopOptions);
  start(): void;
  kick(): void;
  stop(): Promise<void>;
}
export interface LoopOptions {
  readonly name: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly periodMs: number;
  readonly initialDelayMs?: number;
  readonly run: () => void | Promise<void>;
  readonly nextWork?: () => NextWork;
}
export declare class LoopbackGuard implements CanActivate {
  canActivate(context: ExecutionContext): boolean;
}
export declare const MAGIC_BLANK: number;
export declare const MAGIC_V1: number;
export declare const MAGIC_V2: number;
export declare const MASTER_ID = 0;
export interface MachineRooms {
  brokerRoom(queue: MessageQueue): string;
  consumerRoom(clientId: string): string;
}
export interface Management {
  readonly url: string;
  close(): Promise<void>;
}
export interface ManagementOptions {
  readonly managementAddress: string;
  readonly managementPort: number;
  readonly isPortDefault?: boolean;
  readonly logger: Logger;
  readonly mayRead?: MayRead | undefined;
  readonly certificate?: ReturnType<typeof managementCertificate>;
}
export interface ManagementSettings {
  readonly managementAddress: string;
  readonly managementPort: number;
  readonly allowAnonymous: boolean;
  readonly authenticationEnabled?: boolean;
}
export declare class Marks {
  constructor(numbers?: number[], end?: number);
  copy(): Marks;
  clear(): void;
  get count(): number;
  get lastEnd(): number;
  add(nameFrom: number, nameTo: number, valueFrom: number, valueEnd: number): void;
  setValueEnd(mark: number, valueEnd: number): void;
  moveAfter(position: number, distance: number): void;
  indexOf(mark: number): number;
  next(mark: number): number;
  first(): number;
  nameFrom(mark: number): number;
  nameTo(mark: number): number;
  valueFrom(mark: number): number;
  valueEnd(mark: number): number;
  has(bytes: Buffer, base: number, nameFrom: number, nameTo: number): boolean;
}
export interface MasterChange {
  readonly brokerName: string;
  readonly before: string | undefined;
  readonly after: string | undefined;
}
export interface MasterLink {
  readonly lockCopies?: LockCopies;
  readonly isCutOff?: boolean;
  readonly awaitsFirstSlave?: boolean;
  start(port: number): Promise<{
    readonly port: number;
  }>;
  drain?(): Promise<void>;
  sendEagerly?(): void;
  stop(): Promise<void>;
  runtimeInfo(): HARuntimeInfo;
}
export interface MasterLinkParts extends LinkParts {
  readonly client: RemotingClient;
  readonly nameServers: NameServers | undefined;
  readonly locks: QueueLockTable;
  readonly retryRegistration: () => void;
}
export type MayRead = (login: { readonly username: string; readonly password: string; readonly address: string }) => boolean;
export interface Measured {
  readonly connection: RocketMQConnection;
  readonly registry: RocketMQListenerRegistry;
}
export declare class MemberAdmin {
  protected constructor();
  ofGroup(
    group: string,
    {
      reports,
      ...limits
    }?: AdminCallLimits & {
      readonly reports?: boolean;
    },
  ): Promise<GroupMembers>;
  producersOf(topic: string, limits?: AdminCallLimits): Promise<ClusterResult<ConnectedProducer>>;
}
export interface MemberReport {
  readonly subscriptions: readonly MemberSubscription[];
  readonly queues: readonly MessageQueue[];
  readonly poppedTopics?: readonly string[];
  readonly failedTopics?: readonly string[];
  readonly lastFailure?: LastFailure;
  readonly problems?: readonly ApplicationProblem[];
  readonly retryLimit?: number | 'group';
  readonly isOrderly: boolean;
}
export interface MemberSubscription {
  readonly topic: string;
  readonly type: string;
  readonly expression: string;
}
export declare class MemberSubscriptions {
  readonly text: string;
  constructor(subscriptions: readonly SubscriptionData[]);
  get topics(): string[];
  has(topic: string): boolean;
  selects(message: MessageExt): boolean;
  covers(other: MemberSubscriptions, topic: string): boolean;
  widen({ topic, tags, version }: Subscription): Subscription;
}
export declare class MemberSurvey {
  isBrokerAware: boolean;
  newestAtProxy: MemberSubscriptions | undefined;
  protected constructor();
  run(
    address: string,
    hints: {
      readonly isNotified: boolean;
      readonly differ: boolean;
    },
  ): Promise<Listing>;
}
export interface Membership {
  join(): Promise<void>;
  leave(): Promise<void>;
}
export declare class MemoryFileSystem implements FileSystem {
  fault: ((operation: DiskOperation) => string | undefined) | undefined;
  openFault: ((path: string) => string | undefined) | undefined;
  readFault: ((path: string) => string | undefined) | undefined;
  latency: () => Promise<void>;
  space: {
    total: number;
    free: number;
  };
  constructor(system?: string);
  folderOf(path: string): string;
  get operationCount(): number;
  halt(): void;
  get isHalted(): boolean;
  holdSyncs(): () => void;
  crash(policy: CrashPolicy, random: Random): MemoryFileSystem;
  picture(policy: CrashPolicy, random: Random): MemoryFileSystem;
  restart(): MemoryFileSystem;
  digest(isWanted?: (path: string) => boolean): string;
  openSync(given: string, mode: 'read' | 'write' | 'create'): FileHandle;
  existsSync(given: string): boolean;
  statSync(given: string): FileStatus | undefined;
  listSync(given: string): string[];
  makeFolderSync(given: string): void;
  readFileSync(given: string): Buffer | undefined;
  renameSync(source: string, target: string): void;
  removeSync(given: string): void;
  remove(path: string): Promise<void>;
  removeFolderSync(given: string): void;
  syncFolderSync(given: string): void;
  syncFolder(folder: string): Promise<void>;
  spaceSync(): {
    total: number;
    free: number;
  };
  note(kind: DiskOperation['kind'], path: string): void;
  alive(): void;
  change(operation: DataOperation): void;
  write(path: string, inode: Inode, bytes: Uint8Array, position: number): void;
  sync(path: string, inode: Inode): Promise<void>;
  syncSync(path: string, inode: Inode): void;
}
export interface MemoryIdempotencyOptions {
  readonly entriesMax?: number;
  readonly clock?: Clock;
}
export declare class MemoryIdempotencyStore implements IdempotencyStore {
  constructor({ entriesMax, clock }?: MemoryIdempotencyOptions);
  get size(): number;
  run({ group, key, ttlMs, fingerprint }: IdempotencyEntry, work: () => Promise<void>): Promise<IdempotencyResult>;
  fingerprintOf({ group, key, ttlMs, fingerprint }: IdempotencyEntry): Promise<string | undefined>;
}
export declare class MemoryStream implements ByteStream {
  readonly local: HostAddress;
  readonly remote: HostAddress;
  readonly isEncrypted = false;
  peer: MemoryStream;
  constructor(clock: Clock, local: HostAddress, remote: HostAddress);
  get pendingSize(): number;
  get isPaused(): boolean;
  get isClosed(): boolean;
  attach(listener: StreamListener): void;
  write(buffers: readonly Buffer[], written?: () => void): void;
  pause(): void;
  resume(): void;
  end(): void;
  destroy(): void;
  clog(): void;
  unclog(): void;
}
export interface Message {
  readonly topic: string;
  readonly body: Buffer;
  readonly flag?: number;
  readonly properties: ReadonlyMap<string, string>;
}
export type MessageAddress = Pick<ReceivedMessage, 'topic' | 'tags' | 'queue'>;
export declare class MessageAdmin {
  protected constructor();
  browse(topic: string, options?: BrowseOptions): Promise<MessagePage<ReceivedMessage>>;
  byKey(topic: string, key: string, options?: KeyQuery): Promise<ClusterResult<ReceivedMessage>>;
  byRoot(
    topic: string,
    rootId: string,
    limits?: LookupOptions,
  ): Promise<
    ClusterResult<ReceivedMessage> & {
      readonly completeSince: number;
    }
  >;
  byId(
    id: string,
    {
      topic,
      ...limits
    }?: LookupOptions & {
      readonly topic?: string | undefined;
    },
  ): Promise<ClusterResult<ReceivedMessage>>;
  find(
    idOrKey: string,
    topics: readonly string[],
    {
      limit,
      withDelayed,
      ...limits
    }?: LookupOptions &
      Pick<KeyQuery, 'limit'> & {
        readonly withDelayed?: boolean;
      },
  ): Promise<ClusterResult<ReceivedMessage>>;
  at(queue: MessageQueue, queueOffset: number, limits?: AdminCallLimits): Promise<ReceivedMessage | undefined>;
  read(
    queue: MessageQueue,
    queueOffset: number,
    {
      limit,
      group,
      ...limits
    }?: LookupOptions & {
      readonly limit?: number | undefined;
      readonly group?: string | undefined;
    },
  ): Promise<{
    readonly messages: readonly ReceivedMessage[];
    readonly nextOffset: number;
  }>;
  consumption(message: ReceivedMessage, limits?: AdminCallLimits): Promise<readonly MessageConsumption[] & WithNotices>;
}
export declare const MessageAttempt: () => ParameterDecorator;
export declare const MessageBody: () => ParameterDecorator;
export interface MessageConsumption {
  readonly group: string;
  readonly state: 'pending' | 'consumed' | 'filtered' | 'retried' | 'dead-letter' | 'broadcast';
  readonly isOnline: boolean;
  readonly consumeType: ConsumerConnection['consumeType'];
  readonly retries: number;
  readonly trackType: 'CONSUMED' | 'CONSUMED_BUT_FILTERED' | 'NOT_CONSUME_YET' | 'CONSUME_BROADCASTING' | 'PULL' | 'NOT_ONLINE' | 'UNKNOWN';
}
export interface MessageCriteria extends StorePeriod {
  readonly tag?: string;
  readonly key?: string;
  readonly text?: string;
  readonly ignoreCase?: boolean;
}
export interface MessageDraft<P extends Properties = string> extends RecordOf<P> {
  readonly waitForStore: boolean;
  readonly isCopy?: boolean;
}
export interface MessageExt {
  readonly topic: string;
  readonly queueId: number;
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly storeSize: number;
  readonly flag: number;
  readonly sysFlag: number;
  readonly bornTimestamp: number;
  readonly bornHost: HostAddress;
  readonly storeTimestamp: number;
  readonly storeHost: HostAddress;
  readonly bodyCrc: number;
  readonly reconsumeTimes: number;
  readonly preparedTransactionOffset: number;
  readonly body: Buffer;
  readonly bodySize: number;
  readonly properties: ReadonlyMap<string, string>;
}
export declare const MessageId: () => ParameterDecorator;
export declare const MessageKeys: () => ParameterDecorator;
export type MessageKind = (typeof messageKinds)[number];
export interface MessageKind_2 {
  readonly messageId?: string;
  readonly properties?: CheckOptions['system'];
  readonly sysFlag?: number;
}
export type MessageListener = (message: ReceivedMessage, context: ConsumeContext) => ListenerResult | Promise<ListenerResult>;
export type MessageModel = (typeof messageModels)[number];
export type MessageModel_2 = 'CLUSTERING' | 'BROADCASTING';
export interface MessageOptions extends DelayOptions {
  readonly keys?: string | readonly string[];
  readonly tag?: string;
  readonly properties?: Readonly<Record<string, string>>;
  readonly flag?: number;
  readonly waitStoreMsgOK?: boolean;
  readonly shardingKey?: string;
  readonly selector?: SendOptions['selector'];
  readonly priority?: number;
  readonly messageId?: string;
  readonly cause?: unknown;
  readonly part?: string | number;
  readonly codec?: Codec;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}
export interface MessagePage<T> extends ClusterResult<T> {
  readonly cursor: string | undefined;
  readonly scanned: number;
  readonly ended: 'all' | 'limit' | 'scan-limit';
}
export declare const MessageProperties: (name?: string) => ParameterDecorator;
export interface MessageQueue {
  readonly topic: string;
  readonly brokerName: string;
  readonly queueId: number;
}
export type MessageQueueAssignment = BodyOf<typeof MessageQueueAssignment_2>;
export declare const MessageQueueAssignment_2: Body<
  Fielded<{
    readonly attachments: BodyField<ReadonlyMap<string, string>>;
    readonly messageQueue: BodyField<MessageQueue>;
    readonly mode: DefaultedField<'POP' | 'PULL'>;
  }>
>;
export type MessageRequestMode = (typeof messageRequestModes)[number];
export declare const MessageRequestModeSerializeWrapper: Body<
  Fielded<{
    readonly messageRequestModeMap: DefaultedField<
      ReadonlyMap<
        string,
        ReadonlyMap<
          string,
          Fielded<{
            readonly consumerGroup: DefaultedField<string>;
            readonly mode: DefaultedField<'POP' | 'PULL'>;
            readonly popShareQueueNum: DefaultedField<number>;
            readonly topic: DefaultedField<string>;
          }>
        >
      >
    >;
  }>
>;
export type MessageRequestModeSerializeWrapper = BodyOf<typeof MessageRequestModeSerializeWrapper>;
export interface MessageSelector {
  readonly type: 'TAG' | 'SQL92';
  readonly expression: string;
}
export declare const MessageSignal: () => ParameterDecorator;
export declare class MessageStore {
  protected constructor();
  open(): Promise<void>;
  close(): Promise<void>;
  reopen(change: LogChange): Promise<void>;
  get isReopening(): boolean;
  append(draft: MessageDraft): Promise<AppendOutcome>;
  appendThen(draft: MessageDraft<Properties>, done: (outcome: AppendOutcome) => void): void;
  appendBatch(draft: BatchDraft<Properties>): Promise<AppendOutcome>;
  get replicaProblem(): string | undefined;
  appendMarker(tables: readonly string[], deletedTopic?: string): Promise<AppendOutcome>;
  rawAppender(listener?: TopicListener_2): RawAppender;
  mayStartQueue(start: QueueStart): boolean;
  startQueues(starts: readonly QueueStart[], logStart: number): Promise<void>;
  get writeProblem(): string | undefined;
  get role(): StoreRole | undefined;
  confirm(replicatedOffset: number, refusal?: string): void;
  refuseAppends(reason: string): void;
  resign(reason: string): void;
  get confirmOffset(): number;
  get durableOffset(): number;
  get segmentSize(): number;
  watchLog(listener: (() => void) | undefined): void;
  readLog(from: number, to: number): Buffer | Promise<Buffer>;
  flush(): Promise<void>;
  get writeBlockedSinceMs(): number | undefined;
  get(request: GetRequest): GetOutcome | Promise<GetOutcome>;
  get minPhysicalOffset(): number;
  get maxPhysicalOffset(): number;
  minQueueOffset(topic: string, queueId: number): number;
  maxQueueOffset(topic: string, queueId: number): number;
  nextQueueOffset(topic: string, queueId: number): number;
  queueOffsetByTime(topic: string, queueId: number, timestampMs: number, boundary: Boundary): Promise<number>;
  storeTimeAt(topic: string, queueId: number, queueOffset: number): Promise<number>;
  earliestStoreTime(topic: string, queueId: number): Promise<number>;
  logStartTime(): Promise<number>;
  entriesOf(
    topic: string,
    queueId: number,
    range: {
      readonly from: number;
      readonly countMax: number;
    },
  ): Promise<readonly QueueEntry[]>;
  findRecord(physicalOffset: number): Promise<Buffer | undefined>;
  findRecords(places: readonly Extent[]): Promise<readonly (Buffer | undefined)[]>;
  recordAt(physicalOffset: number): Buffer | undefined;
  queryByKey(query: KeyQuery_2): Promise<KeyQueryResult>;
  topics(): Iterable<string>;
  queueIdsOf(topic: string): number[];
  deleteTopics(topics: readonly string[], before?: number): Promise<void>;
  deletedBefore(topic: string): number | undefined;
  deletionText(): string;
  snapshotLog(): LogSnapshot;
  expireNow(): void;
  stopRetention(): Promise<void>;
  cleanExpiredQueues(): void;
  get status(): StoreStatus;
  onFailure(listener: (reason: string) => void): void;
  figures(): StoreFigures;
}
export interface MessageStoreOptions {
  readonly config: StoreConfig;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly arrivals?: ArrivalListener;
  readonly owed?: OwedMessages;
  readonly replication?: StoreReplication | undefined;
  readonly onWriteUnblocked?: () => void;
  readonly memoryTotal?: number;
}
export declare const MessageTag: () => ParameterDecorator;
export declare const MessageTopic: () => ParameterDecorator;
export type MessageTrace = TraceRecord & {
  readonly clientHost: string;
};
export declare const Message_2: () => ParameterDecorator;
export declare const Messages: () => ParameterDecorator;
export declare class MetadataAdmin {
  protected constructor();
  export(options?: ExportOptions & MetadataScope): Promise<MetadataExport>;
  parse(text: string): MetadataExport;
  import(metadata: MetadataExport, given?: ImportOptions & MetadataScope): Promise<readonly ImportedItem[]>;
}
export declare const MetadataExport: Body<
  Fielded<{
    readonly format: DefaultedField<number>;
    readonly brokers: DefaultedField<
      readonly Fielded<{
        readonly brokerName: DefaultedField<string>;
        readonly topics: DefaultedField<
          readonly Fielded<{
            attributes: DefaultedField<ReadonlyMap<string, string>>;
            order: DefaultedField<boolean>;
            perm: DefaultedField<number>;
            readQueueNums: DefaultedField<number>;
            topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
            topicName: DefaultedField<string>;
            topicSysFlag: DefaultedField<number>;
            writeQueueNums: DefaultedField<number>;
          }>[]
        >;
        readonly groups: DefaultedField<
          readonly Fielded<{
            readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
            readonly brokerId: DefaultedField<number>;
            readonly consumeBroadcastEnable: DefaultedField<boolean>;
            readonly consumeEnable: DefaultedField<boolean>;
            readonly consumeFromMinEnable: DefaultedField<boolean>;
            readonly consumeMessageOrderly: DefaultedField<boolean>;
            readonly consumeTimeoutMinute: DefaultedField<number>;
            readonly groupName: DefaultedField<string>;
            readonly groupRetryPolicy: DefaultedField<
              Fielded<{
                readonly customizedRetryPolicy: BodyField<
                  Fielded<{
                    readonly next: DefaultedField<readonly number[]>;
                  }>
                >;
                readonly exponentialRetryPolicy: BodyField<
                  Fielded<{
                    readonly initial: DefaultedField<number>;
                    readonly max: DefaultedField<number>;
                    readonly multiplier: DefaultedField<number>;
                  }>
                >;
                readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
              }>
            >;
            readonly groupSysFlag: DefaultedField<number>;
            readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
            readonly retryMaxTimes: DefaultedField<number>;
            readonly retryQueueNums: DefaultedField<number>;
            readonly subscriptionDataSet: BodyField<
              readonly Fielded<{
                readonly expression: DefaultedField<string>;
                readonly expressionType: DefaultedField<string>;
                readonly topic: DefaultedField<string>;
                readonly version: DefaultedField<number>;
              }>[]
            >;
            readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
          }>[]
        >;
        readonly forbiddenReads: DefaultedField<
          readonly Fielded<{
            group: DefaultedField<string>;
            topic: DefaultedField<string>;
          }>[]
        >;
        readonly consumeModes: DefaultedField<
          readonly Fielded<{
            readonly consumerGroup: DefaultedField<string>;
            readonly mode: DefaultedField<'POP' | 'PULL'>;
            readonly popShareQueueNum: DefaultedField<number>;
            readonly topic: DefaultedField<string>;
          }>[]
        >;
        readonly offsets: DefaultedField<
          readonly Fielded<{
            readonly group: DefaultedField<string>;
            readonly topic: DefaultedField<string>;
            readonly queueId: DefaultedField<number>;
            readonly offset: DefaultedField<number>;
            readonly lastMessageId: BodyField<string>;
          }>[]
        >;
        readonly users: DefaultedField<
          readonly Fielded<{
            readonly password: BodyField<string>;
            readonly userStatus: BodyField<string>;
            readonly userType: BodyField<string>;
            readonly username: BodyField<string>;
          }>[]
        >;
        readonly acls: DefaultedField<
          readonly Fielded<{
            readonly policies: BodyField<
              readonly Fielded<{
                readonly entries: BodyField<
                  readonly Fielded<{
                    readonly actions: BodyField<readonly string[]>;
                    readonly decision: BodyField<string>;
                    readonly resource: BodyField<string>;
                    readonly sourceIps: BodyField<readonly string[]>;
                  }>[]
                >;
                readonly policyType: BodyField<string>;
              }>[]
            >;
            readonly subject: BodyField<string>;
          }>[]
        >;
      }>[]
    >;
    readonly orderConf: DefaultedField<ReadonlyMap<string, string>>;
  }>
>;
export type MetadataExport = BodyOf<typeof MetadataExport>;
export type MetadataKind = (typeof metadataKinds)[number];
export interface MetadataOptions extends AdminCallLimits {
  readonly only?: readonly MetadataKind[] | undefined;
  readonly progress?: (unit: string, total: number) => () => void;
}
export interface MetadataScope {
  readonly cluster?: string | undefined;
  readonly brokerName?: string | undefined;
}
export type MeteredAttributes = Record<string, string>;
export interface Metric {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge';
  readonly samples: readonly MetricSample[];
}
export interface MetricCounter {
  add(value: number, attributes: MeteredAttributes): void;
}
export interface MetricGauge {
  addCallback(callback: GaugeCallback): void;
  removeCallback(callback: GaugeCallback): void;
}
export interface MetricHistogram {
  record(value: number, attributes: MeteredAttributes): void;
}
export interface MetricRegistry {
  removeSingleMetric(name: string): void;
}
export interface MetricSample {
  readonly labels: ReadonlyMap<string, string>;
  readonly value: number;
}
export interface Metric_2<Registry> {
  readonly name: string;
  readonly help: string;
  readonly labelNames: string[];
  readonly registers?: Registry[];
}
export interface Metric_3 {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge';
  readonly samples: readonly {
    readonly labels: ReadonlyMap<string, string>;
    readonly value: number;
  }[];
}
export interface MetricsApi {
  readonly metrics: {
    getMeter(name: string): MetricsMeter;
  };
  readonly lag?: boolean;
}
export interface MetricsMeter {
  createCounter(name: string, settings: InstrumentSettings): MetricCounter;
  createHistogram(name: string, settings: InstrumentSettings): MetricHistogram;
  createObservableGauge(name: string, settings: InstrumentSettings): MetricGauge;
}
export interface MigratedUser {
  readonly username: string;
  readonly password: string;
  readonly userType: 'Super' | 'Normal';
  readonly policies: readonly {
    readonly policyType: 'Custom' | 'Default';
    readonly entries: readonly PolicyEntry[];
  }[];
}
export interface MissingMessage {
  readonly messageId: string;
  readonly keys: readonly string[];
  readonly topic: string;
  readonly tag: string | undefined;
  readonly storedAt: Date;
  readonly listener: string;
}
export declare class MissingTopicsError extends Error {
  readonly topics: readonly string[];
  readonly groups: readonly string[];
  readonly name = 'MissingTopicsError';
  readonly [missingTopics] = true;
  constructor(topics: readonly string[], connection: string, groups?: readonly string[]);
}
export type ModuleOptions = RocketMQDatabaseOptions<DatabaseAdapter<unknown> | MongoAdapter>;
export interface ModuleRehearsalOptions<Result = unknown>
  extends RehearsedModule, Omit<RehearsalOptions<INestApplicationContext, Result>, 'app'> {}
export interface MongoAdapter {
  readonly dialect: 'mongodb';
}
export interface MonitoredServer {
  health(): Health;
  readiness(): Health;
  controllerStatus(): ControllerState_2;
  metrics(): Promise<readonly Metric[] | undefined>;
}
export interface Mount {
  readonly basePath?: string;
  readonly body?: unknown;
}
export interface MovePileUpOptions {
  readonly group: string;
  readonly from: string;
  readonly to: string;
  readonly keyOf?: (message: ReceivedMessage) => string | undefined;
  readonly consumer?: Partial<Omit<PushConsumerOptions, 'group' | 'subscriptions' | 'onMessage' | 'onBatch' | 'orderly'>>;
}
export declare const NAMES: readonly [
  'doubtful-duplicate',
  'event-reply',
  'foreign-reply',
  'json-payload',
  'large-integers',
  'literal-pattern',
  'missing-idempotency-key',
  'missing-sharding-key',
  'missing-topic',
  'mixed-ordering',
  'mixed-sharding-keys',
  'ordinary-send',
  'other-database-clients',
  'other-transports',
  'unchecked-payload',
];
export declare const NAME_END = '\u0001';
export declare const NOT_READY_REMARK = 'name server not ready';
export declare class NameServer {
  constructor(options: NameServerOptions);
  get address(): string;
  get controllerAddress(): string;
  get port(): number;
  start(): Promise<void>;
  stop(deadlineMs: number): Promise<void>;
  mayRead(login: Login): boolean;
  figures(): NameServerFigures;
  controllerStatus(): ControllerStatus | undefined;
}
export interface NameServerFigures {
  readonly connections: number;
  readonly brokers: number;
  readonly topics: number;
}
export interface NameServerOptions {
  readonly config?: Partial<NamesrvConfig>;
  readonly clock?: Clock;
  readonly files?: FileSystem;
  readonly logger?: Logger;
  readonly random?: Random;
  readonly network?: Network;
}
export type NameServerSource =
  | {
      readonly kind: 'fixed';
      readonly addresses: readonly string[];
    }
  | {
      readonly kind: 'endpoint';
      readonly url: string;
    };
export declare class NameServers {
  protected constructor();
  get addresses(): readonly string[];
  rotate(): void;
  start(): Promise<void>;
  startAnyway(): Promise<void>;
  stop(): Promise<void>;
  invoke<C extends Command>(command: C, header: HeaderOf<C['request']>, options: CallOptions): Promise<Answer_2<C>>;
}
export interface NameServersOptions {
  readonly source: NameServerSource;
  readonly client: Pick<RemotingClient, 'invoke'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
}
export interface NamedResources {
  readonly topics?: readonly string[];
  readonly groups?: readonly string[];
}
export interface NamedTransactionListener {
  readonly name: string;
  readonly className: string;
  readonly topic: string | undefined;
  readonly tag: string | undefined;
  readonly codec: Codec | undefined;
  readonly instance: RocketMQTransactionListener;
}
export declare class Namespace {
  readonly name: string;
  constructor(name: string, sharedTopic?: string | undefined);
  has(name: string): boolean;
  add(name: string): string;
  remove(name: string): string;
  removeAll(name: string): string;
  removeIn(text: string): string;
  noteCluster(cluster: string): void;
  mayBeReplyTopic(name: string): boolean;
}
export type NamesrvConfig = SettingsOf<typeof namesrvSettings>;
export type Naming = 'long' | 'short';
export interface Network {
  listen(endpoint: Endpoint, options: ListenOptions): Promise<Listener>;
  dial(endpoint: Endpoint, options: DialOptions): Promise<ByteStream>;
}
export interface NewUser {
  readonly username: string;
  readonly password: string;
  readonly userType?: string;
  readonly policies?: NonNullable<AclInfo['policies']>;
}
export type NextDelivery =
  | {
      readonly kind: 'retry';
      readonly afterMs: number;
      readonly isAssumed?: true;
    }
  | {
      readonly kind: 'dead letter';
    }
  | {
      readonly kind: 'dropped';
    };
export type NextWork = number | 'busy';
export type NoInfer_2<T> = [T][T extends unknown ? 0 : never];
export declare class NoReply extends OperationFailed {
  readonly name = 'NoReply';
  readonly [kind] = 'no-reply';
  readonly outcome = 'unknown';
  readonly retrySafe = false;
  readonly correlationId: string;
  constructor(
    message: string,
    failure: {
      readonly reason: 'timeout' | 'aborted' | 'closed';
      readonly correlationId: string;
      readonly cause?: unknown;
    },
  );
}
export interface NodeRedisClient {
  readonly isOpen: boolean;
  eval(
    script: string,
    options: {
      keys: string[];
      arguments: string[];
    },
  ): Promise<unknown>;
}
export declare const Notification: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly pollTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly bornTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly order: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly attemptId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly expType: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly exp: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly isLiteConsumer: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly clientId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly hasMsg: {
      kind: Kind<boolean>;
      optional: false;
      short: string | undefined;
    };
    readonly pollingFull: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const NotifyBrokerRoleChanged: CheckedCommand<
  {
    readonly masterAddress: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly masterEpoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly syncStateSetEpoch: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly masterBrokerId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const NotifyConsumerIdsChanged: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const NotifyMinBrokerIdChange: CheckedCommand<
  {
    readonly minBrokerId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly brokerName: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly minBrokerAddr: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly offlineBrokerAddr: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly haBrokerAddr: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const NotifyUnsubscribeLite: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly liteTopic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly clientId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const OFFSET_MOVED_TOPIC = 'OFFSET_MOVED_EVENT';
export declare const OP_TAG = 'd';
export declare const ORDERED_REVIVE_QUEUE = 999;
export interface Observations {
  isDown(address: string): boolean;
  isFailingOver(brokerName: string): boolean;
}
export interface Observer extends DeliveryObserver, SendObserver {}
export declare class Observers {
  add(observer: Observer): () => void;
  get areNone(): boolean;
  around<T>(context: RocketMQContext, run: () => Promise<T>): Promise<T>;
  ended(report: DeliveryReport): void;
  sent(report: SendReport): void;
}
export interface OfTopic extends Common {
  readonly regionId: string;
  readonly topic: string;
}
export declare class OffsetAdmin {
  protected constructor();
  reset(group: string, topic: string, options?: ResetOptions): Promise<readonly (readonly [MessageQueue, number])[]>;
  previewReset(group: string, topic: string, options?: ResetOptions): Promise<ResetPreview>;
  clone(source: string, destination: string, options?: CloneOptions): Promise<void>;
  correction(
    group: string,
    topic: string,
    options: {
      readonly address: string;
      readonly leaveOut?: readonly string[];
    } & AdminCallLimits,
  ): Promise<ReadonlyMap<number, number>>;
  consumerOffset(group: string, queue: MessageQueue, limits?: AdminCallLimits): Promise<number | undefined>;
  commit(group: string, queue: MessageQueue, commitOffset: number, limits?: AdminCallLimits): Promise<void>;
  min(queue: MessageQueue, limits?: AdminCallLimits): Promise<number>;
  max(queue: MessageQueue, limits?: AdminCallLimits): Promise<number>;
  search(
    queue: MessageQueue,
    timestamp: number,
    options?: {
      readonly boundary?: 'LOWER' | 'UPPER';
    } & AdminCallLimits,
  ): Promise<number>;
  earliestStoreTime(queue: MessageQueue, limits?: AdminCallLimits): Promise<number | undefined>;
}
export declare const OffsetMovedEvent: Body<
  Fielded<{
    readonly consumerGroup: DefaultedField<string>;
    readonly messageQueue: BodyField<MessageQueue>;
    readonly offsetNew: DefaultedField<number>;
    readonly offsetRequest: DefaultedField<number>;
  }>
>;
export type OffsetMovedEvent = BodyOf<typeof OffsetMovedEvent>;
export declare const OffsetSerializeWrapper: Body<
  Fielded<{
    readonly offsetTable: DefaultedField<QueueEntries<number>>;
    readonly physicalOffsetTable: BodyField<ReadonlyMap<string, number>>;
  }>
>;
export type OffsetSerializeWrapper = BodyOf<typeof OffsetSerializeWrapper>;
export declare const OffsetWrapper: Body<
  Fielded<{
    readonly brokerOffset: DefaultedField<number>;
    readonly consumerOffset: DefaultedField<number>;
    readonly doneCount: BodyField<number>;
    readonly lastTimestamp: DefaultedField<number>;
    readonly leaseCount: BodyField<number>;
    readonly leases: BodyField<
      readonly Fielded<{
        readonly queueOffset: DefaultedField<number>;
        readonly untilMs: DefaultedField<number>;
      }>[]
    >;
    readonly pullOffset: DefaultedField<number>;
  }>
>;
export type OffsetWrapper = BodyOf<typeof OffsetWrapper>;
export interface OpenTransaction {
  readonly message: ReceivedMessage;
  readonly topic: string;
  readonly producerGroup: string;
  readonly transactionId: string;
  readonly checks: number;
}
export declare class OperationFailed extends BrandedError {
  readonly reason: OperationReason;
  readonly name: string;
  readonly [family] = 'operation';
  constructor(
    reason: OperationReason,
    message: string,
    options?: {
      cause?: unknown;
      retriable?: boolean;
      sent?: boolean;
    },
  );
  readonly retriable: boolean;
  readonly sent: boolean;
}
export type OperationReason = 'timeout' | 'connection' | 'io' | 'closed' | 'aborted' | 'overload' | 'unavailable' | 'refused';
export type OptionalKeys<F extends Fields> = {
  [K in keyof F]: F[K]['optional'] extends true ? K : never;
}[keyof F];
export type OptionalSetting =
  | 'onDropped'
  | 'pullThresholdForTopic'
  | 'pullThresholdSizeForTopic'
  | 'consumeTimestamp'
  | 'maxReconsumeTimes';
export interface OptionsByType<Options> {
  normal: [options?: Options & Without<keyof DelayOptions | 'priority'>];
  fifo: [
    options: Options & {
      readonly shardingKey: string;
    } & Without<keyof DelayOptions | 'priority' | 'selector'>,
  ];
  delay: [options: Options & SomeDelay & Without<'priority'>];
  priority: [
    options: Options & {
      readonly priority: number;
    } & Without<keyof DelayOptions | 'shardingKey' | 'selector'>,
  ];
  transaction: [aTransactionTopicNeedsSendInTransaction: never];
}
export type OptionsFor<Type extends TopicType, Options = MessageOptions> = 0 extends 1 & Type
  ? [options?: Options]
  : unknown extends Type
    ? UncheckedOptions<Type, Options>
    : OptionsByType<Options>[Type];
export declare class OrderConfAdmin {
  protected constructor();
  get(topic: string, limits?: AdminCallLimits): Promise<ReadonlyMap<string, number> | undefined>;
  set(topic: string, queuesByBroker: ReadonlyMap<string, number>, limits?: AdminCallLimits): Promise<void>;
  delete(topic: string, limits?: AdminCallLimits): Promise<void>;
}
export interface OrderOptions {
  readonly orderly?: boolean;
  readonly orderBy?: 'queue' | 'key';
  readonly suspendCurrentQueueTimeMs?: number;
  readonly maxTimeConsumeContinuouslyMs?: number;
  readonly lockIntervalMs?: number;
  readonly lockMaxLiveTimeMs?: number;
  readonly rebalanceIntervalMs?: number;
}
export declare function OrderlyListener<In, Out, Reply>(
  topic: TopicRef<In, Out, Reply>,
  options: Batched<Omit<TopicListenerOptions, 'broadcasting'>>,
): TopicMethodDecorator<Out[], unknown>;
export declare function OrderlyListener<In, Out, Reply, ReplyIn = unknown>(
  topic: TopicRef<In, Out, Reply, Undeclared, ReplyIn>,
  options: Omit<TopicListenerOptions, 'broadcasting'>,
): TopicMethodDecorator<Out, Returned<Reply, ReplyIn>>;
export declare function OrderlyListener(options: Omit<RocketMQListenerOptions, 'broadcasting'> | string): MethodDecorator;
export type OutOf<S> = S extends StandardSchema ? SchemaOutput<S> : S extends PayloadType<infer T> ? T : unknown;
export interface OutboxAttributes {
  readonly tags?: string;
  readonly keys?: readonly string[];
  readonly properties?: Readonly<Record<string, string>>;
  readonly messageId?: string;
  readonly repeatableId?: string;
  readonly flag?: number;
  readonly priority?: number;
  readonly delayTimeLevel?: number;
  readonly deliverAt?: number;
  readonly shardingKey?: string;
  readonly destinations?: readonly string[];
}
export interface OutboxFailure {
  readonly id: string;
  readonly error: string;
  readonly retryInMs: number | undefined;
}
export interface OutboxLease {
  readonly lost: boolean;
  due(limit: number): Promise<readonly OutboxMessage[]>;
  sent(ids: readonly string[]): Promise<void>;
  failed(failure: OutboxFailure): Promise<void>;
  release(): Promise<void>;
}
export interface OutboxMessage {
  readonly id: string;
  readonly topic: string;
  readonly body: Buffer;
  readonly orderingKey: string | undefined;
  readonly attributes: OutboxAttributes;
}
export type OutboxOptions = Pick<
  MessageOptions,
  'keys' | 'tag' | 'properties' | 'flag' | 'shardingKey' | 'codec' | 'delayLevel' | 'delayMs' | 'deliverAt' | 'priority' | 'cause' | 'part'
>;
export declare class OutboxRelay {
  constructor(
    parts: Omit<RelayParts, 'store'> & {
      readonly store: RelayParts['store'] | BatchStore;
    },
  );
  get active(): boolean;
  start(): void;
  stop(): Promise<void>;
}
export interface OutboxScope {
  readonly destinations: readonly string[] | undefined;
  readonly orderedNamespace?: string | undefined;
  readonly nowMs: number;
}
export interface OutboxStore<Tx> {
  append(transaction: Tx, messages: readonly OutboxMessage[]): Promise<void>;
  lease(onWake: () => void): Promise<OutboxLease | undefined>;
}
export type Outcome =
  | {
      readonly [brand_4]: true;
      readonly kind: 'ack';
    }
  | ({
      readonly [brand_4]: true;
      readonly kind: 'retry';
    } & RetryOptions)
  | {
      readonly [brand_4]: true;
      readonly kind: 'reject';
      readonly reason?: string;
    };
export interface OutcomeException {
  readonly outcome: Outcome;
}
export interface OutcomeRow {
  readonly fate: Fate;
  readonly policyAsked: boolean;
  readonly logged: 'no' | 'warn' | 'error';
  readonly means: string;
}
export interface OutgoingAbout {
  readonly topic: string;
  readonly tag: string | undefined;
  readonly keys: readonly string[];
}
export interface OutgoingCall {
  readonly command: Command;
  readonly address: string;
  readonly ext: Map<string, string>;
  readonly body: readonly Buffer[];
}
export interface OutgoingMessage {
  readonly topic: string;
  readonly body: Uint8Array | string;
  readonly tags?: string | undefined;
  readonly keys?: string | readonly string[] | undefined;
  readonly properties?: Readonly<Record<string, string>> | ReadonlyMap<string, string> | undefined;
  readonly flag?: number | undefined;
  readonly waitStoreMsgOK?: boolean | undefined;
  readonly delayTimeLevel?: number | undefined;
  readonly delaySec?: number | undefined;
  readonly delayMs?: number | undefined;
  readonly deliverAt?: Date | number | undefined;
  readonly priority?: number | undefined;
  readonly replyTo?: ReplyAddress | undefined;
}
export interface OwedMessage {
  readonly kind: 'timer message' | 'recall' | 'message with a delay level' | 'open transaction' | 'message in flight';
  readonly topic: string;
  readonly messageId: string;
}
export type OwedMessages = (physicalEnd: number, signal: AbortSignal) => AsyncIterable<OwedMessage>;
export declare const PROPERTIES_SIZE_MAX = 32767;
export interface PacketOptions {
  readonly serializer?: Serializer;
  readonly deserializer?: ProducerDeserializer;
  readonly nestSemantics?: boolean;
}
export type ParsedDestination = Pick<TopicRef, 'topic'> &
  Partial<Pick<TopicRef<unknown, unknown, unknown, TopicType>, 'tag' | 'codec' | 'type'>>;
export type PartlyConsumed = {
  readonly ackIndex: number;
} & RetryChoice;
export interface Patience {
  readonly timeoutMs?: number;
  readonly pauseMs?: number;
}
export interface Payload {
  readonly topic: string;
  readonly flag: number;
  readonly sysFlag: number;
  readonly properties: string;
  readonly body: Buffer;
  readonly batch: boolean;
  readonly reply?: boolean;
  readonly needsTimer?: boolean;
  readonly shardingKey?: string | undefined;
  readonly bornTimestamp?: number;
  readonly reconsumeTimes: number;
  readonly maxReconsumeTimes?: number | undefined;
}
export declare class PayloadInvalidError extends Error {
  readonly issues: readonly {
    readonly message: string;
    readonly path: string;
  }[];
  readonly name = 'PayloadInvalidError';
  constructor(
    where: string,
    issues: readonly {
      readonly message: string;
      readonly path: string;
    }[],
    advice?: string,
  );
}
export type PayloadOf<R> = R extends TopicRef<infer In, unknown, unknown> ? In : never;
export type PayloadOrRecord<T> = T | RocketMQRecord<T>;
export interface PayloadType<T> {
  readonly '~payload'?: T;
}
export declare const PeekMessage: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly maxMsgNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {
    popTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    invisibleTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    reviveQid: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    restNum: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    startOffsetInfo: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    msgOffsetInfo: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    orderCountInfo: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export interface PeekOptions extends AdminCallLimits {
  readonly from?: DeadLetterPlace;
  readonly limit?: number;
}
export interface Peer {
  readonly id: number;
  readonly address: string;
  readonly remote: HostAddress;
  readonly local: HostAddress;
  readonly isEncrypted?: boolean;
  readonly closed: boolean;
  readonly isCongested?: boolean;
  onClose(listener: () => void): void;
  invoke<C extends Command>(command: C, header: HeaderOf<C['request']>, options: CallOptions): Promise<Answer_2<C>>;
  oneway<C extends Command>(command: C, header: HeaderOf<C['request']>, options?: Pick<CallOptions, 'body' | 'ext'>): boolean;
  close(reason: string): void;
}
export type PemSource = string | Uint8Array;
export declare const Permission: {
  readonly PRIORITY: 8;
  readonly READ: 4;
  readonly WRITE: 2;
  readonly READ_WRITE: 6;
  readonly INHERIT: 1;
};
export interface PermissionQuestion {
  readonly code: number;
  readonly type: 'Cluster' | 'Topic' | 'Group';
  readonly name?: string | undefined;
}
export interface PgClient {
  query(
    text: string,
    values?: unknown[],
  ): Promise<{
    readonly rows: readonly unknown[];
  }>;
  on(event: 'error', listener: (error: Error) => void): unknown;
  removeListener(event: 'error', listener: (error: Error) => void): unknown;
}
export interface PgPool<Client extends PgClient> {
  connect(): Promise<
    Client & {
      release(error?: Error | boolean): void;
    }
  >;
}
export interface PgPoolClient extends PgQueries {
  readonly processID?: number | null;
  on(event: 'notification' | 'error' | 'end', listener: () => void): unknown;
  removeListener(event: 'error' | 'end', listener: () => void): unknown;
  release(destroy?: boolean): void;
}
export interface PgPool_2 extends PgQueries {
  connect(): Promise<PgPoolClient>;
}
export interface PgQueries {
  query(
    text: string,
    values?: unknown[],
  ): Promise<{
    rows: unknown[];
  }>;
}
export interface Piece {
  readonly physicalOffset: number;
  readonly from: number;
  to: number;
}
export interface PileUpClient {
  pushConsumer(options: PushConsumerOptions): PushConsumer;
  producer(options: { readonly group: string; readonly autoCreateTopic?: boolean }): Producer;
}
export interface PileUpMove {
  readonly moved: number;
  stop(): Promise<void>;
}
export interface Placement {
  readonly physicalOffset: number;
  readonly queueOffset: number;
  readonly storeTimestamp: number;
  readonly size: number;
  readonly physicalOffsets: readonly number[] | undefined;
}
export interface PlainAnswer<C extends Command> {
  readonly code: number;
  readonly opaque: number;
  readonly header: HeaderOf<C['response']>;
  readonly ext: ReadonlyMap<string, string> | undefined;
  readonly remark?: string | undefined;
  readonly bodySize?: number;
}
export interface PlainRequest<C extends Command> {
  readonly header: HeaderOf<C['request']>;
  readonly opaque: number;
  readonly flag: number;
  readonly bodySize: number;
  readonly added?: (() => AddedFields | undefined) | undefined;
}
export interface PlanContent {
  readonly topics: readonly {
    readonly topic: string;
    readonly type: string | undefined;
    readonly queues: number;
  }[];
  readonly groups: readonly {
    readonly group: string;
    readonly orderly: boolean;
  }[];
  readonly permissions: readonly {
    readonly resource: string;
    readonly actions: readonly Action[];
  }[];
}
export interface PolicyEntry {
  readonly resource: string;
  readonly actions: readonly string[];
  readonly decision: 'Allow' | 'Deny';
}
export interface PolicySettings {
  readonly resource: string;
  readonly actions: readonly ('All' | 'Pub' | 'Sub' | 'Create' | 'Update' | 'Delete' | 'Get' | 'List')[];
  readonly sourceIps?: readonly string[];
  readonly decision: 'Allow' | 'Deny';
  readonly policyType?: 'Custom' | 'Default';
}
export declare const PollingInfo: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  },
  {
    readonly pollingNum: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  }
>;
export type PopAnswer = Answer_2<typeof PopMessage>;
export interface PopHandle {
  readonly startOffset: number;
  readonly popTime: number;
  readonly invisibleTime: number;
  readonly reviveQid: number;
  readonly retryFlag: RetryFlag;
  readonly brokerName: string;
  readonly queueId: number;
  readonly queueOffset: number;
}
export interface PopLists {
  readonly startOffsetInfo?: string | undefined;
  readonly msgOffsetInfo?: string | undefined;
  readonly orderCountInfo?: string | undefined;
}
export declare const PopLiteMessage: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly clientId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly maxMsgNum: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly invisibleTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly pollTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly bornTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly attemptId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly popTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly invisibleTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly reviveQid: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly startOffsetInfo: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly msgOffsetInfo: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly orderCountInfo: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const PopMessage: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly maxMsgNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly invisibleTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly pollTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly bornTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly initMode: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly expType: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly exp: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly order: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly attemptId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly maxReconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly holder: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    popTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    invisibleTime: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    reviveQid: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    restNum: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    startOffsetInfo: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    msgOffsetInfo: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    orderCountInfo: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    limitedBy: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    keepsExpired: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export type PopProcessQueueInfo = BodyOf<typeof PopProcessQueueInfo_2>;
export declare const PopProcessQueueInfo_2: Body<
  Fielded<{
    readonly droped: DefaultedField<boolean>;
    readonly lastPopTimestamp: DefaultedField<number>;
    readonly waitAckCount: DefaultedField<number>;
  }>
>;
export declare const PopRollback: CheckedCommand<{}, {}>;
export interface PopSourceParts extends Omit<LeaseCallsParts, 'group'> {
  readonly settings: Omit<SimpleConsumerSettings, 'subscriptions'>;
  readonly leaseCalls: Pick<LeaseCalls, 'ack' | 'release'>;
  readonly peers: Pick<GroupPeers, 'at'>;
  readonly firstQueues: FirstQueues;
  readonly calls: BrokerCalls;
  readonly table: RouteTable;
  readonly random: Random;
  readonly holder?: 'push';
}
export interface PopTableContent {
  readonly logEnd: number;
  readonly entries: readonly PopTableEntry[];
}
export interface PopTableEntry extends SavedRow {
  readonly topic: string;
  readonly group: string;
  readonly queueId: number;
}
export interface PoppedQueue {
  readonly retryFlag: RetryFlag;
  readonly queueId: number;
  readonly startOffset: number;
  readonly queueOffsets: readonly number[];
  readonly counts?: readonly number[] | undefined;
}
export interface PostgresOutboxOptions {
  readonly pool: PgPool_2;
  readonly table?: string;
}
export declare class PostgresOutboxStore implements OutboxStore<PgQueries> {
  constructor({ pool, table }: PostgresOutboxOptions);
  get schema(): string;
  createTable(): Promise<void>;
  append(transaction: PgQueries, messages: readonly OutboxMessage[]): Promise<void>;
  lease(onWake: () => void): Promise<OutboxLease | undefined>;
}
export interface ProcedureOptions {
  readonly settleMs?: number;
  readonly pollMs?: number;
  readonly signal?: AbortSignal;
  readonly onWait?: (what: string) => void;
}
export interface ProcedureParts {
  readonly topics: TopicAdmin;
  readonly groups: GroupAdmin;
  readonly offsets: OffsetAdmin;
  readonly cluster: ClusterAdmin;
  readonly figures: FigureAdmin;
  readonly clock: Clock;
}
export declare class Procedures {
  constructor(parts: ProcedureParts);
  shrink(topic: string, options: ShrinkOptions): Promise<void>;
  doubleQueues(topic: string, options?: ProcedureOptions): Promise<void>;
  drain(brokerName: string, options?: DrainOptions): Promise<void>;
  addBroker(brokerName: string, options?: BrokerChangeOptions): Promise<BrokerChange>;
  removeBroker(brokerName: string, options?: RemoveBrokerOptions): Promise<BrokerRemoval>;
  forgetBroker(brokerName: string, options?: AdminCallLimits & Pick<BrokerChangeOptions, 'dryRun'>): Promise<void>;
}
export interface ProcessDoor {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: NodeJS.WritableStream;
  readonly stderr: NodeJS.WritableStream;
  readonly signals: SignalSource;
}
export type ProcessQueueInfo = BodyOf<typeof ProcessQueueInfo_2>;
export declare const ProcessQueueInfo_2: Body<
  Fielded<{
    readonly cachedMsgCount: DefaultedField<number>;
    readonly cachedMsgMaxOffset: DefaultedField<number>;
    readonly cachedMsgMinOffset: DefaultedField<number>;
    readonly cachedMsgSizeInMiB: DefaultedField<number>;
    readonly commitOffset: DefaultedField<number>;
    readonly droped: DefaultedField<boolean>;
    readonly lastConsumeTimestamp: DefaultedField<number>;
    readonly lastLockTimestamp: DefaultedField<number>;
    readonly lastPullTimestamp: DefaultedField<number>;
    readonly locked: DefaultedField<boolean>;
    readonly transactionMsgCount: DefaultedField<number>;
    readonly transactionMsgMaxOffset: DefaultedField<number>;
    readonly transactionMsgMinOffset: DefaultedField<number>;
    readonly tryUnlockTimes: DefaultedField<number>;
  }>
>;
export declare class Producer {
  protected constructor();
  get group(): string;
  get inFlight(): number;
  get inFlightBytes(): number;
  get writable(): boolean;
  get waitingRequests(): number;
  whenWritable(limits?: AdmissionLimits): Promise<void>;
  start(): Promise<void>;
  shutdown(deadlineMs?: number): Promise<void>;
  send(
    message: OutgoingMessage,
    options?: SendOptions & {
      readonly messageId?: string;
    },
  ): Promise<SendResult>;
  protected sendAs(message: OutgoingMessage, options: SendOptions, kind?: MessageKind_2): Promise<SendResult>;
  recall(topic: string, recallHandle: string, options?: Pick<SendOptions, 'timeoutMs' | 'signal'>): Promise<string>;
  sendOneway(message: OutgoingMessage, options?: SendOptions): Promise<void>;
  request(message: OutgoingMessage, options?: RequestOptions): Promise<ReplyMessage>;
  reply(request: Pick<ReceivedMessage, 'properties'>, body: OutgoingMessage['body'], options?: SendOptions): Promise<SendResult>;
  sendBatch(messages: readonly OutgoingMessage[], options?: SendOptions): Promise<readonly BatchItemResult[]>;
  checkedBatch(messages: readonly OutgoingMessage[], options?: SendOptions): () => Promise<readonly BatchItemResult[]>;
}
export declare const ProducerConnection: Body<
  Fielded<{
    readonly connectionSet: DefaultedField<
      readonly Fielded<{
        readonly clientAddr: DefaultedField<string>;
        readonly clientId: DefaultedField<string>;
        readonly language: BodyField<
          'CPP' | 'DELPHI' | 'DOTNET' | 'ERLANG' | 'GO' | 'HTTP' | 'JAVA' | 'NODE_JS' | 'OMS' | 'OTHER' | 'PHP' | 'PYTHON' | 'RUBY' | 'RUST'
        >;
        readonly version: DefaultedField<number>;
      }>[]
    >;
  }>
>;
export type ProducerConnection = BodyOf<typeof ProducerConnection>;
export declare const ProducerData: Body<
  Fielded<{
    readonly groupName: DefaultedField<string>;
  }>
>;
export type ProducerData = BodyOf<typeof ProducerData>;
export type ProducerInfo = BodyOf<typeof ProducerInfo_2>;
export declare const ProducerInfo_2: Body<
  Fielded<{
    readonly clientId: DefaultedField<string>;
    readonly language: BodyField<
      'CPP' | 'DELPHI' | 'DOTNET' | 'ERLANG' | 'GO' | 'HTTP' | 'JAVA' | 'NODE_JS' | 'OMS' | 'OTHER' | 'PHP' | 'PYTHON' | 'RUBY' | 'RUST'
    >;
    readonly lastUpdateTimestamp: DefaultedField<number>;
    readonly remoteIP: DefaultedField<string>;
    readonly version: DefaultedField<number>;
  }>
>;
export interface ProducerOptions {
  readonly group: string;
  readonly sendMsgTimeoutMs?: number;
  readonly waitForBrokerMs?: number;
  readonly sendMsgMaxTimeoutPerRequestMs?: number;
  readonly retryTimesWhenSendFailed?: number;
  readonly retryResponseCodes?: readonly number[];
  readonly retryAnotherBrokerWhenNotStoreOK?: boolean;
  readonly compressMsgBodyOverHowmuch?: number;
  readonly compressType?: CompressionType;
  readonly compressLevel?: number;
  readonly maxMessageSize?: number;
  readonly autoCreateTopic?: boolean;
  readonly createTopicKey?: string;
  readonly defaultTopicQueueNums?: number;
  readonly fifoShardingKey?: boolean;
  readonly sendLatencyFaultEnable?: boolean;
  readonly autoBatch?: boolean;
  readonly inFlightMax?: number;
  readonly inFlightBytesMax?: number;
  readonly waitingRequestsMax?: number;
}
export interface ProducerParts {
  readonly settings: ProducerSettings;
  readonly sender: Sender;
  readonly sendQueue: SendQueue;
  readonly requester: Requester;
  readonly membership: Membership;
  readonly recaller: Pick<Recaller, 'recall'>;
  readonly ids: {
    next(): string;
  };
  readonly clock: Clock;
}
export interface ProducerSettings extends Readonly<
  Required<Omit<ProducerOptions, 'sendMsgMaxTimeoutPerRequestMs' | 'retryResponseCodes' | 'isBuiltIn'>>
> {
  readonly sendMsgMaxTimeoutPerRequestMs: number | undefined;
  readonly retryResponseCodes: ReadonlySet<number>;
}
export declare const ProducerTableInfo: Body<
  Fielded<{
    readonly data: DefaultedField<
      ReadonlyMap<
        string,
        readonly Fielded<{
          readonly clientId: DefaultedField<string>;
          readonly language: BodyField<
            | 'CPP'
            | 'DELPHI'
            | 'DOTNET'
            | 'ERLANG'
            | 'GO'
            | 'HTTP'
            | 'JAVA'
            | 'NODE_JS'
            | 'OMS'
            | 'OTHER'
            | 'PHP'
            | 'PYTHON'
            | 'RUBY'
            | 'RUST'
          >;
          readonly lastUpdateTimestamp: DefaultedField<number>;
          readonly remoteIP: DefaultedField<string>;
          readonly version: DefaultedField<number>;
        }>[]
      >
    >;
  }>
>;
export type ProducerTableInfo = BodyOf<typeof ProducerTableInfo>;
export interface Program<T extends SettingTable> {
  readonly name: string;
  readonly table: T;
  readonly readCommandLine: (door: ProcessDoor) => CommandLine;
  readonly readFile: (path: string) => string | Uint8Array;
  readonly problem: (settings: SettingsOf<T>) => string | undefined;
  readonly openLogger: (settings: SettingsOf<T>, door: ProcessDoor) => Promise<Logger>;
  readonly build: (settings: SettingsOf<T>, logger: Logger, isGiven: (key: keyof T & string) => boolean) => Service | Promise<Service>;
  readonly stopTimeoutMs: number;
  readonly clock?: Clock;
}
export interface PrometheusClient<Registry> {
  readonly register: MetricRegistry;
  readonly Counter: new (metric: Metric_2<Registry>) => {
    inc(labels: Labels, value?: number): void;
  };
  readonly Histogram: new (
    metric: Metric_2<Registry> & {
      readonly buckets: number[];
    },
  ) => {
    observe(labels: Labels, value: number): void;
  };
  readonly Gauge: new (
    metric: Metric_2<Registry> & {
      readonly collect: () => Promise<void>;
    },
  ) => Gauge;
}
export type Properties = string | PropertyBytes;
export type Properties_2 = ReturnType<typeof requestProperties>;
export type Properties_3 = readonly (readonly [name: string, value: string])[];
export declare class PropertyBytes {
  readonly memory: Words;
  readonly start: number;
  end: number;
  scannedEnd: number;
  hasInvalidItem: boolean;
  hasZero: boolean;
  protected constructor();
  static of(text: string): PropertyBytes;
  get size(): number;
  get isOpen(): boolean;
  get text(): string;
  get scannedText(): string;
  has({ index }: KnownProperty): boolean;
  hasAny(set: number): boolean;
  get(property: KnownProperty): string | undefined;
  isTrue(property: KnownProperty): boolean;
  startOf({ index }: KnownProperty): number;
  endOf({ index }: KnownProperty): number;
  hashOn(hash: number, from: number, to: number): number;
  copyTo(target: Words, at: number): number;
  scan(source: Words, from: number, to: number, isEscaped: boolean): boolean;
  append(suffix: PropertyBytes): void;
}
export interface PropertyFilter {
  (propertyText: string): boolean;
  readonly inBytes?: (bytes: Buffer, from: number, to: number) => boolean;
}
export declare const PropertyName: {
  readonly KEYS: 'KEYS';
  readonly TAGS: 'TAGS';
  readonly WAIT: 'WAIT';
  readonly DELAY: 'DELAY';
  readonly BUYER_ID: 'BUYER_ID';
  readonly INSTANCE_ID: 'INSTANCE_ID';
  readonly SHARDING_KEY: '__SHARDINGKEY';
  readonly LITE_TOPIC: '__LITE_TOPIC';
  readonly PRIORITY: '_SYS_MSG_PRIORITY_';
  readonly EXTEND_UNIQ_INFO: 'EXTEND_UNIQ_INFO';
  readonly MQ2_FLAG: 'MQ2_FLAG';
  readonly REDIRECT: 'REDIRECT';
  readonly FORWARD_QUEUE_ID: 'PROPERTY_FORWARD_QUEUE_ID';
  readonly DUP_INFO: 'DUP_INFO';
  readonly UNIQ_KEY: 'UNIQ_KEY';
  readonly MSG_REGION: 'MSG_REGION';
  readonly TRACE_ON: 'TRACE_ON';
  readonly CLUSTER: 'CLUSTER';
  readonly BORN_HOST: '__BORNHOST';
  readonly BORN_TIMESTAMP: 'BORN_TIMESTAMP';
  readonly MIN_OFFSET: 'MIN_OFFSET';
  readonly MAX_OFFSET: 'MAX_OFFSET';
  readonly RETRY_TOPIC: 'RETRY_TOPIC';
  readonly ORIGIN_GROUP: 'ORIGIN_GROUP';
  readonly ORIGIN_MESSAGE_ID: 'ORIGIN_MESSAGE_ID';
  readonly RECONSUME_TIME: 'RECONSUME_TIME';
  readonly MAX_RECONSUME_TIMES: 'MAX_RECONSUME_TIMES';
  readonly CONSUME_START_TIME: 'CONSUME_START_TIME';
  readonly DLQ_ORIGIN_TOPIC: 'DLQ_ORIGIN_TOPIC';
  readonly DLQ_ORIGIN_MESSAGE_ID: 'DLQ_ORIGIN_MESSAGE_ID';
  readonly TRAN_MSG: 'TRAN_MSG';
  readonly PGROUP: 'PGROUP';
  readonly TRAN_PREPARED_QUEUE_OFFSET: 'TRAN_PREPARED_QUEUE_OFFSET';
  readonly TRANSACTION_ID: '__transactionId__';
  readonly TRANSACTION_CHECK_TIMES: 'TRANSACTION_CHECK_TIMES';
  readonly CHECK_IMMUNITY_TIME_IN_SECONDS: 'CHECK_IMMUNITY_TIME_IN_SECONDS';
  readonly TRANS_OFFSET: 'TRANS_OFFSET';
  readonly REAL_TOPIC: 'REAL_TOPIC';
  readonly REAL_QID: 'REAL_QID';
  readonly TIMER_DELAY_SEC: 'TIMER_DELAY_SEC';
  readonly TIMER_DELAY_MS: 'TIMER_DELAY_MS';
  readonly TIMER_DELIVER_MS: 'TIMER_DELIVER_MS';
  readonly TIMER_OUT_MS: 'TIMER_OUT_MS';
  readonly TIMER_ENQUEUE_MS: 'TIMER_ENQUEUE_MS';
  readonly TIMER_DEQUEUE_MS: 'TIMER_DEQUEUE_MS';
  readonly TIMER_ROLL_TIMES: 'TIMER_ROLL_TIMES';
  readonly TIMER_ROLL_LABEL: 'TIMER_ROLL_LABEL';
  readonly TIMER_DEL_UNIQKEY: 'TIMER_DEL_UNIQKEY';
  readonly TIMER_DELAY_LEVEL: 'TIMER_DELAY_LEVEL';
  readonly CORRELATION_ID: 'CORRELATION_ID';
  readonly REPLY_TO_CLIENT: 'REPLY_TO_CLIENT';
  readonly TTL: 'TTL';
  readonly ARRIVE_TIME: 'ARRIVE_TIME';
  readonly PUSH_REPLY_TIME: 'PUSH_REPLY_TIME';
  readonly MSG_TYPE: 'MSG_TYPE';
  readonly POP_CK: 'POP_CK';
  readonly POP_CK_OFFSET: 'POP_CK_OFFSET';
  readonly FIRST_POP_TIME: '1ST_POP_TIME';
  readonly INNER_NUM: 'INNER_NUM';
  readonly INNER_BASE: 'INNER_BASE';
  readonly INNER_MULTI_DISPATCH: 'INNER_MULTI_DISPATCH';
  readonly INNER_MULTI_QUEUE_OFFSET: 'INNER_MULTI_QUEUE_OFFSET';
  readonly TRACE_CONTEXT: 'TRACE_CONTEXT';
  readonly CRC32: '__CRC32#';
  readonly TRANSFER_FLAG: 'TRANSFER_FLAG';
  readonly CORRECTION_FLAG: 'CORRECTION_FLAG';
  readonly TRANSIENT_TOPIC_SYS_FLAG: '__RMQ.TRANSIENT.TOPIC_SYS_FLAG';
  readonly TRANSIENT_GROUP_SYS_FLAG: '__RMQ.TRANSIENT.GROUP_SYS_FLAG';
};
export declare class PropertyReader {
  constructor(suffix?: PropertyBytes | undefined, slabSize?: number);
  read(source: Buffer, from: number, to: number, isEscaped?: boolean): PropertyBytes;
  readText(text: string): PropertyBytes;
}
export interface PublishedMessage<T = unknown> {
  readonly messageId: string;
  readonly topic: string;
  readonly tag: string | undefined;
  readonly keys: readonly string[];
  readonly properties: ReadonlyMap<string, string>;
  readonly body: Buffer;
  readonly payload: T;
  readonly queueId: number;
  readonly queueOffset: number;
}
export type PullAnswer = Answer_2<typeof PullMessage> & {
  readonly namespace?: Namespace;
};
export interface PullCallLimits {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}
export type PullHeader = HeaderOf<(typeof PullMessage)['request']>;
export declare const PullMessage: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    maxMsgNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    sysFlag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    commitOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    suspendTimeoutMillis: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    subscription: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    subVersion: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    expressionType: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    maxMsgBytes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    requestSource: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    proxyFrowardClientId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    liteTopic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    suggestWhichBrokerId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    nextBeginOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    minOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    maxOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    offsetDelta: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    topicSysFlag: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    groupSysFlag: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    forbiddenType: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    deletedBefore: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    interrupted: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    retryOffsets: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export type PullOutcome =
  | {
      readonly kind: 'found';
      readonly messages: readonly MessageExt[];
      readonly bounds: QueueBounds;
      readonly nextOffset: number;
      readonly nextBrokerId: number;
    }
  | {
      readonly kind: 'nothing';
      readonly nextOffset: number;
      readonly nextBrokerId: number;
    }
  | {
      readonly kind: 'moved';
      readonly nextOffset: number;
    }
  | {
      readonly kind: 'refused';
      readonly code: number;
      readonly remark: string | undefined;
    };
export interface PulledLog {
  readonly deletedBefore: number;
  readonly physicalOffset: number;
  readonly isFromStart: boolean;
}
export interface PulledPayload<T = unknown> {
  readonly payload: T | undefined;
  readonly undecodable: Error | undefined;
  readonly message: ReceivedMessage;
}
export declare class PushConsumer implements GroupConsumer {
  readonly startedAt: number;
  protected constructor();
  get group(): string;
  get state(): ConsumerState;
  get runningListeners(): number;
  get concurrency(): number;
  share(number: number): ShareFigures;
  nextDelivery(attempt: number, request: RetryChoice, groupLimit?: number): NextDelivery;
  get subscribed(): readonly Subscription[];
  get conflictingMember(): string | undefined;
  get problems(): readonly ReceiveProblem[];
  figures(): readonly QueueFigures[];
  lag(topic: string): Promise<number>;
  start(): Promise<void>;
  pause(): void;
  resume(): void;
  setConcurrency(concurrency: number, shareNumber?: number): void;
  setRateLimit(rateLimit: RateLimit | undefined, shareNumber?: number): void;
  rebalance(): void;
  onRebalance(listener: (moving: boolean) => void): () => void;
  shutdown(deadlineMs?: number): Promise<void>;
  resetOffsets(offsets: readonly (readonly [MessageQueue, number])[]): void;
  offsetsOf(topic: string): [MessageQueue, number][];
  runningInfo(): ConsumerRunningInfo;
  consumeDirectly(message: MessageExt, brokerName: string, step?: ForwardStep, isPolled?: boolean): Promise<ConsumeMessageDirectlyResult>;
}
export interface PushConsumerOptions extends ListenerShare, OrderOptions, BroadcastOptions, InvisibleTimeOption {
  readonly group: string;
  readonly subscriptions: ReadonlyMap<string, string | MessageSelector>;
  readonly onMessage?: MessageListener;
  readonly onBatch?: BatchListener;
  readonly shares?: ListenerShares;
  readonly loadBalancing?: LoadBalancing;
  readonly consumeFromWhere?: ConsumeFromWhere_2;
  readonly consumeTimestamp?: number;
  readonly allocateMessageQueueStrategy?: AllocateStrategy;
  readonly pullBatchSize?: number;
  readonly pullBatchSizeInBytes?: number;
  readonly pullIntervalMs?: number;
  readonly pullThresholdForQueue?: number;
  readonly pullThresholdSizeForQueue?: number;
  readonly pullThresholdForTopic?: number;
  readonly pullThresholdSizeForTopic?: number;
  readonly consumeConcurrentlyMaxSpan?: number;
  readonly maxReconsumeTimes?: number;
  readonly messageDelayLevel?: string;
  readonly consumeTimeoutMs?: number;
  readonly followQueueDoubling?: boolean;
  readonly persistConsumerOffsetIntervalMs?: number;
}
export interface PushConsumerParts extends SharedParts {
  readonly settings: PushConsumerSettings;
  readonly clientId: string;
  readonly localOffsets: () => GroupOffsets;
  readonly calls: BrokerCalls;
  readonly table: RouteTable;
  readonly routes: RouteFinder;
  readonly reachability: ReachabilityTable;
  readonly membership: ConsumerMembership;
  readonly redelivery: Redelivery;
  readonly namespace: Namespace | undefined;
  readonly callTimeoutMs: number;
  readonly nameServers: () => readonly string[];
  readonly doublingPlan: (topic: string) => Promise<DoublingPlan | undefined>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}
export interface PushConsumerSettings extends Readonly<
  Required<Omit<PushConsumerOptions, keyof ListenerShare | 'onMessage' | 'onBatch' | 'messageDelayLevel' | 'shares' | OptionalSetting>>
> {
  readonly listener: BatchListener;
  readonly shares: readonly ShareSettings[];
  readonly shareOf: ListenerShares['of'] | undefined;
  readonly pullThresholdForTopic: number | undefined;
  readonly pullThresholdSizeForTopic: number | undefined;
  readonly consumeTimestamp: number | undefined;
  readonly maxReconsumeTimes: number | undefined;
  readonly onDropped: PushConsumerOptions['onDropped'] | undefined;
  readonly levelsMs: readonly number[];
}
export declare const PushReplyMessageToClient: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly producerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly defaultTopic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly defaultTopicQueueNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly sysFlag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly bornTimestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly flag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly properties: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly reconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly unitMode: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bornHost: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly storeHost: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly storeTimestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const PutKvConfig: CheckedCommand<
  {
    readonly namespace: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly key: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly value: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const QueryAssignment: CheckedCommand<{}, {}>;
export declare const QueryAssignmentRequestBody: Body<
  Fielded<{
    readonly clientId: DefaultedField<string>;
    readonly consumerGroup: DefaultedField<string>;
    readonly messageModel: BodyField<'BROADCASTING' | 'CLUSTERING' | 'LITE_SELECTIVE'>;
    readonly strategyName: BodyField<string>;
    readonly topic: DefaultedField<string>;
  }>
>;
export type QueryAssignmentRequestBody = BodyOf<typeof QueryAssignmentRequestBody>;
export declare const QueryAssignmentResponseBody: Body<
  Fielded<{
    readonly messageQueueAssignments: DefaultedField<
      readonly Fielded<{
        readonly attachments: BodyField<ReadonlyMap<string, string>>;
        readonly messageQueue: BodyField<MessageQueue>;
        readonly mode: DefaultedField<'POP' | 'PULL'>;
      }>[]
    >;
  }>
>;
export type QueryAssignmentResponseBody = BodyOf<typeof QueryAssignmentResponseBody>;
export declare const QueryBrokerOffset: CheckedCommand<{}, {}>;
export declare const QueryConsumeQueue: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly index: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly count: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const QueryConsumeQueueResponseBody: Body<
  Fielded<{
    readonly filterData: BodyField<string>;
    readonly maxQueueIndex: DefaultedField<number>;
    readonly minQueueIndex: DefaultedField<number>;
    readonly queueData: BodyField<
      readonly Fielded<{
        readonly bitMap: BodyField<string>;
        readonly eval: DefaultedField<boolean>;
        readonly extendDataJson: BodyField<string>;
        readonly msg: BodyField<string>;
        readonly physicOffset: DefaultedField<number>;
        readonly physicSize: DefaultedField<number>;
        readonly tagsCode: DefaultedField<bigint>;
      }>[]
    >;
    readonly subscriptionData: BodyField<
      Fielded<{
        readonly classFilterMode: DefaultedField<boolean>;
        readonly codeSet: DefaultedField<readonly number[]>;
        readonly expressionType: DefaultedField<string>;
        readonly subString: DefaultedField<string>;
        readonly subVersion: DefaultedField<number>;
        readonly tagsSet: DefaultedField<readonly string[]>;
        readonly topic: DefaultedField<string>;
      }>
    >;
  }>
>;
export type QueryConsumeQueueResponseBody = BodyOf<typeof QueryConsumeQueueResponseBody>;
export declare const QueryConsumeTimeSpan: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const QueryConsumeTimeSpanBody: Body<
  Fielded<{
    readonly consumeTimeSpanSet: DefaultedField<
      readonly Fielded<{
        readonly consumeTimeStamp: DefaultedField<number>;
        readonly consumeTimeStampStr: BodyField<string>;
        readonly delayTime: DefaultedField<number>;
        readonly maxTimeStamp: DefaultedField<number>;
        readonly maxTimeStampStr: BodyField<string>;
        readonly messageQueue: BodyField<MessageQueue>;
        readonly minTimeStamp: DefaultedField<number>;
        readonly minTimeStampStr: BodyField<string>;
      }>[]
    >;
  }>
>;
export type QueryConsumeTimeSpanBody = BodyOf<typeof QueryConsumeTimeSpanBody>;
export declare const QueryConsumerOffset: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly setZeroIfNotFound: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly offset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly doneCount: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const QueryCorrectionOffset: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly filterGroups: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly compareGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const QueryCorrectionOffsetBody: Body<
  Fielded<{
    readonly correctionOffsets: DefaultedField<ReadonlyMap<number, number>>;
  }>
>;
export type QueryCorrectionOffsetBody = BodyOf<typeof QueryCorrectionOffsetBody>;
export declare const QueryDataVersion: CheckedCommand<
  {
    readonly brokerName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerAddr: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly clusterName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  },
  {
    readonly changed: {
      kind: Kind<boolean>;
      optional: false;
      short: string | undefined;
    };
  }
>;
export declare const QueryMessage: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly key: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly maxNum: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly beginTimestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly endTimestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly indexType: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly lastKey: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly _UNIQUE_KEY_QUERY: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly indexLastUpdateTimestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly indexLastUpdatePhyoffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  }
>;
export declare const QuerySubscriptionByConsumer: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const QuerySubscriptionResponseBody: Body<
  Fielded<{
    readonly group: DefaultedField<string>;
    readonly subscriptionData: BodyField<
      Fielded<{
        readonly classFilterMode: DefaultedField<boolean>;
        readonly codeSet: DefaultedField<readonly number[]>;
        readonly expressionType: DefaultedField<string>;
        readonly subString: DefaultedField<string>;
        readonly subVersion: DefaultedField<number>;
        readonly tagsSet: DefaultedField<readonly string[]>;
        readonly topic: DefaultedField<string>;
      }>
    >;
    readonly topic: DefaultedField<string>;
  }>
>;
export type QuerySubscriptionResponseBody = BodyOf<typeof QuerySubscriptionResponseBody>;
export declare const QueryTopicConsumeByWho: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const QueryTopicsByConsumer: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export interface QueueBounds {
  readonly minOffset: number;
  readonly maxOffset: number;
  readonly interrupted?: boolean | undefined;
}
export interface QueueChange {
  readonly topic: string;
  readonly brokers?: ReadonlyMap<
    string,
    {
      readonly perm?: number | undefined;
      readonly writeQueueNums?: number | undefined;
    }
  >;
  readonly fixed?: ReadonlyMap<string, number> | undefined;
}
export declare const QueueData: Body<
  Fielded<{
    readonly brokerName: DefaultedField<string>;
    readonly perm: DefaultedField<number>;
    readonly readQueueNums: DefaultedField<number>;
    readonly topicSysFlag: DefaultedField<number>;
    readonly writeQueueNums: DefaultedField<number>;
  }>
>;
export type QueueData = BodyOf<typeof QueueData>;
export type QueueEntries<T> = readonly (readonly [MessageQueue, T])[];
export interface QueueEntry {
  readonly physicalOffset: number;
  readonly size: number;
  readonly tagsCode: bigint;
}
export interface QueueFigures {
  readonly queue: MessageQueue;
  readonly heldCount: number;
  readonly heldBytes: number;
  readonly heldFrom: number | undefined;
  readonly heldTo: number | undefined;
  readonly commitOffset: number | undefined;
}
export declare class QueueLockTable {
  constructor(
    settings?: {
      rebalanceLockMaxLiveTime: number;
    },
    groups?: QueueLocks,
  );
  lock(owner: LockOwner, queues: readonly MessageQueue[], nowMs: number): MessageQueue[];
  adopt({ group, clientId }: LockOwner, queues: readonly MessageQueue[], nowMs: number): void;
  isCopied(owner: LockOwner, queue: MessageQueue): boolean;
  markCopied(owner: LockOwner, queues: readonly MessageQueue[]): void;
  rivalOf({ group, clientId }: LockOwner, queues: readonly MessageQueue[]): string | undefined;
  releaseOnClose(owner: LockOwner, queues: readonly MessageQueue[], peer: Peer): void;
  holders(nowMs: number): Generator<readonly [LockOwner, MessageQueue[]]>;
  unlock(owner: LockOwner, queues: readonly MessageQueue[]): void;
  hasLocks(group: string, nowMs: number): boolean;
  dropExpired(nowMs: number): void;
  get size(): number;
}
export type QueueLocks = Map<string, Map<string, Lock>>;
export interface QueueLocks_2 {
  readonly group: string;
  readonly clientId: string;
  readonly queues: readonly MessageQueue[];
}
export interface QueuePage {
  readonly messages: readonly MessageExt[];
  readonly nextOffset: number;
}
export interface QueuePlace {
  readonly group: string;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  readonly countMax: number;
}
export interface QueueRange {
  readonly address: string;
  readonly queue: MessageQueue;
  readonly from: number;
  readonly to: number;
}
export declare class QueueReader {
  protected constructor();
  read(place: QueuePlace, signal?: AbortSignal): Promise<QueuePage>;
}
export interface QueueReaderParts {
  readonly calls: Pick<BrokerCalls, 'pull'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly routes: Pick<RouteFinder, 'refresh'>;
  readonly timeoutMs: number;
}
export interface QueueReset {
  readonly queue: MessageQueue;
  readonly current: number;
  readonly target: number;
  readonly minOffset: number;
  readonly maxOffset: number;
}
export type QueueSelector<A = unknown> = (queues: readonly MessageQueue[], message: OutgoingMessage, arg: A) => MessageQueue;
export interface QueueStart {
  readonly topic: string;
  readonly queueId: number;
  readonly queueOffset: number;
}
export declare class QueueTable {
  readonly folder: string;
  readonly handles: HandleCache;
  constructor(options: QueueTableOptions);
  get areWhole(): boolean;
  listTopicFolders(): readonly string[];
  adoptFolder(topicFolder: string): {
    topic: string;
    queueId: number;
  }[];
  folderProblem(topic: string): string | undefined;
  loadQueue(topic: string, queueId: number, afterCrash: boolean): void;
  recoverQueue(queue: ConsumeQueue, trustedPhysicalOffset: number): void;
  dropBroken(): void;
  find(topic: string, queueId: number): ConsumeQueue | undefined;
  getOrCreate(topic: string, queueId: number): ConsumeQueue;
  topics(): Iterable<string>;
  queueIdsOf(topic: string): number[];
  queues(): Iterable<ConsumeQueue>;
  where(isWanted: (queue: ConsumeQueue) => boolean): ConsumeQueue[];
  has(topic: string): boolean;
  remove(topic: string, queueId: number, physicalOffset: number): string | undefined;
  startAfterExpired({ topic, queueId, queueOffset }: { topic: string; queueId: number; queueOffset: number }): void;
  forget(queue: ConsumeQueue): void;
  physicalEnd(): number;
  entriesBefore(physicalOffset: number): number;
  close(): void;
}
export interface QueueTableOptions {
  readonly files: FileSystem;
  readonly logger: Logger;
  readonly folder: string;
  readonly fileSize: number;
}
export type QueueTimeSpan = BodyOf<typeof QueueTimeSpan_2>;
export declare const QueueTimeSpan_2: Body<
  Fielded<{
    readonly consumeTimeStamp: DefaultedField<number>;
    readonly consumeTimeStampStr: BodyField<string>;
    readonly delayTime: DefaultedField<number>;
    readonly maxTimeStamp: DefaultedField<number>;
    readonly maxTimeStampStr: BodyField<string>;
    readonly messageQueue: BodyField<MessageQueue>;
    readonly minTimeStamp: DefaultedField<number>;
    readonly minTimeStampStr: BodyField<string>;
  }>
>;
export type QueuesListener = (topic: string, queues: readonly MessageQueue[]) => void;
export declare const READ_FORBIDDEN: number;
export declare const RECORD_HEAD_SIZE: number;
export declare const RECORD_SIZE_MIN: number;
export declare const RESETS_ALL_MEMBERS = 'resetsAllMembers';
export declare const RETRY_PREFIX = '%RETRY%';
export declare const RETRY_REASON = 'retryReason';
export declare const REVIVE_GROUP = 'CID_RMQ_SYS_REVIVE_GROUP';
export declare const REVIVE_TOPIC_PREFIX = 'rmq_sys_REVIVE_LOG_';
export declare const ROCKETMQ_TRANSPORT: unique symbol;
export declare const ROCKSDB_TRANS_HALF_TOPIC = 'RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC';
export declare const ROCKSDB_TRANS_OP_HALF_TOPIC = 'RMQ_SYS_ROCKSDB_TRANS_OP_HALF_TOPIC';
export declare const ROUTES_RESENT_LETTERS = 'routesResentLetters';
export interface Random {
  below(bound: number): number;
  bytes(size: number): Buffer;
}
export interface RateLimit {
  readonly messages: number;
  readonly perMs: number;
  readonly scope?: 'process' | 'group' | undefined;
}
export declare class RawAppender {
  protected constructor();
  append(chunk: Buffer): Promise<void>;
  flush(): Promise<void>;
}
export interface RawAppenderOptions {
  readonly log: CommitLog;
  readonly queues: QueueTable;
  readonly deletions: TopicDeletions;
  readonly gate: ConfirmGate;
  readonly health: StoreHealth;
  readonly delays: readonly number[];
  readonly listener: TopicListener_2 | undefined;
}
export type Reachability = 'connected' | 'reconnecting' | 'disconnected';
export declare class ReachabilityTable {
  constructor(clock: Pick<Clock, 'monotonic'>);
  get state(): Reachability;
  get unreachable(): readonly BrokerStatus[];
  onChange(listener: (reachability: Reachability) => void): () => void;
  onBroker(listener: (status: BrokerStatus) => void): () => void;
  isDown(address: string): boolean;
  answered(address: string): void;
  lost(address: string, reason: string): void;
  failed(address: string, reason: string): void;
  areGone(addresses: readonly string[]): boolean;
  forgotten(address: string): void;
  close(): void;
}
export declare const ReadBackup: CheckedCommand<
  {
    readonly backupId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly table: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly position: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export type ReadBytes<T> = (bytes: Buffer, from: number, to: number, isEscaped?: boolean) => T;
export interface ReadHeader {
  readonly header: FrameHeader;
  readonly marks: Marks | undefined;
  readonly opaqueFrom: number;
  readonly opaqueTo: number;
}
export declare class ReadyGate {
  get isOpen(): boolean;
  whenOpen(task: Task): void;
  open(): Promise<void>;
  static alreadyOpen(): ReadyGate;
}
export interface RecallHandle {
  readonly topic: string;
  readonly brokerName: string;
  readonly time: string;
  readonly messageId: string;
}
export declare const RecallMessage: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly producerGroup: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly recallHandle: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {
    readonly msgId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  }
>;
export interface RecallTrace extends OfTopic {
  readonly type: 'Recall';
  readonly success: boolean;
}
export declare class Recaller {
  protected constructor();
  recall(topic: string, recallHandle: string, limits: CallLimits): Promise<string>;
}
export interface RecallerParts {
  readonly group: string;
  readonly calls: Pick<BrokerCalls, 'recall'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly routes: Pick<RouteFinder, 'refresh'>;
  readonly namespace?: Namespace | undefined;
  readonly trace?: TraceSource;
}
export interface ReceiveOptions {
  readonly group?: string;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  readonly codec?: Codec;
}
export interface ReceiveProblem {
  readonly topic: string;
  readonly cause: string;
  readonly remedy: string;
}
export type Received<F extends Fields> = {
  readonly [K in keyof F]?: ValueOf_2<F[K]>;
};
export interface ReceivedMessage extends ArrivedMessage {
  readonly messageId: string;
  readonly offsetMessageId: string;
  readonly topic: string;
  readonly sysFlag: number;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly storeSize: number;
  readonly reconsumeTimes: number;
  readonly transactionId: string | undefined;
}
export type ReceivedOf<R> = R extends TopicRef<never, infer Out, unknown> ? Out : never;
export type RecordContent = RecordOf<string>;
export interface RecordOf<P extends Properties> {
  readonly topic: string;
  readonly queueId: number;
  readonly flag: number;
  readonly sysFlag: number;
  readonly bornTimestamp: number;
  readonly bornHost: HostAddress;
  readonly storeHost: HostAddress;
  readonly reconsumeTimes: number;
  readonly preparedTransactionOffset: number;
  readonly body: Buffer;
  readonly properties: P;
}
export interface RecordParts {
  readonly storeTimestampAt: number;
  readonly bodyAt: number;
  readonly bodySize: number;
  readonly topicAt: number;
  readonly propertiesAt: number;
}
export interface RecordPlace {
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly storeTimestamp: number;
  readonly appendPropertyCrc?: boolean;
}
export declare const RecordPosition: {
  readonly size: 0;
  readonly magic: 4;
  readonly bodyCrc: 8;
  readonly queueId: 12;
  readonly flag: 16;
  readonly queueOffset: 20;
  readonly physicalOffset: 28;
  readonly sysFlag: 36;
  readonly bornTimestamp: 40;
  readonly bornHost: 48;
};
export declare class Redelivery {
  protected constructor();
  handBack(failed: FailedMessage & Failure): Promise<boolean>;
  giveUp(failed: FailedMessage): Promise<boolean>;
  isUnconfirmed(failed: FailedMessage): boolean;
  recentGroupLimit(queues: readonly MessageQueue[]): number | undefined;
  limitOf(failed: FailedMessage): Promise<number>;
}
export interface RedeliveryParts {
  readonly group: string;
  readonly maxReconsumeTimes: number | undefined;
  readonly levelsMs: readonly number[];
  readonly calls: Pick<BrokerCalls, 'sendBack' | 'ignoresReasons'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly versions: Pick<ReadonlyMap<string, number>, 'get'>;
  readonly groupLimits: Pick<GroupLimits, 'at' | 'recent' | 'expire' | 'hasRetries'>;
  readonly sender: Pick<Sender, 'send'>;
  readonly logger: Logger;
}
export type RedeliveryRule = (attempt: number, request: RetryOptions) => NextDelivery;
export interface RedisClient {
  set(key: string, value: string, px: 'PX', ttlMs: number, nx: 'NX'): Promise<string | null>;
  eval(script: string, keyCount: number, ...keysAndArguments: (string | number)[]): Promise<unknown>;
}
export interface RedisIdempotencyOptions<Client = RedisClient> {
  readonly client: Client;
  readonly prefix?: string;
}
export declare class RedisIdempotencyStore implements IdempotencyStore {
  constructor({ client, prefix }: RedisIdempotencyOptions<RedisClient | NodeRedisClient>);
  run(entry: IdempotencyEntry, work: () => Promise<void>): Promise<IdempotencyResult>;
  fingerprintOf({ group, key, ttlMs, fingerprint }: IdempotencyEntry): Promise<string | undefined>;
}
export type RedriveFate = 'redriven' | 'left' | 'unroutable';
export interface RedriveOptions extends DeadLetterSelection {
  readonly to?: RedriveTarget;
  readonly limit?: number;
  readonly ratePerSecond?: number;
  readonly dryRun?: boolean;
  readonly from?: 'pending' | 'progress' | 'first';
  readonly progressGroup?: string;
  readonly onEach?: (letter: DeadLetter, fate: RedriveFate) => void | Promise<void>;
  readonly signal?: AbortSignal;
}
export interface RedriveResult {
  readonly seen: number;
  readonly redriven: number;
  readonly left: number;
  readonly unroutable: number;
  readonly aged?: number;
  readonly ended: 'all' | 'limit' | 'aborted' | 'failed';
  readonly error?: Error;
}
export type RedriveTarget = 'group' | 'topic';
export interface Refusal {
  readonly code: number;
  readonly remark: string | undefined;
}
export declare const RegisterBroker: CheckedCommand<
  {
    readonly brokerName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerAddr: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly clusterName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly haServerAddr: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly heartbeatTimeoutMillis: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly enableActingMaster: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly compressed: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bodyCrc32: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly haServerAddr: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly masterAddr: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const RegisterBrokerBody: Body<
  Fielded<{
    readonly filterServerList: DefaultedField<readonly string[]>;
    readonly topicConfigSerializeWrapper: DefaultedField<
      Fielded<{
        readonly dataVersion: DefaultedField<
          Fielded<{
            readonly counter: DefaultedField<number>;
            readonly stateVersion: DefaultedField<number>;
            readonly timestamp: DefaultedField<number>;
          }>
        >;
        readonly mappingDataVersion: DefaultedField<
          Fielded<{
            readonly counter: DefaultedField<number>;
            readonly stateVersion: DefaultedField<number>;
            readonly timestamp: DefaultedField<number>;
          }>
        >;
        readonly topicConfigTable: DefaultedField<
          ReadonlyMap<
            string,
            Fielded<{
              attributes: DefaultedField<ReadonlyMap<string, string>>;
              order: DefaultedField<boolean>;
              perm: DefaultedField<number>;
              readQueueNums: DefaultedField<number>;
              topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
              topicName: DefaultedField<string>;
              topicSysFlag: DefaultedField<number>;
              writeQueueNums: DefaultedField<number>;
            }>
          >
        >;
        readonly topicQueueMappingDetailMap: DefaultedField<
          ReadonlyMap<
            string,
            Fielded<{
              readonly bname: BodyField<string>;
              readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
              readonly dirty: DefaultedField<boolean>;
              readonly epoch: DefaultedField<number>;
              readonly scope: DefaultedField<string>;
              readonly topic: BodyField<string>;
              readonly totalQueues: DefaultedField<number>;
              readonly hostedQueues: DefaultedField<
                ReadonlyMap<
                  number,
                  readonly Fielded<{
                    readonly bname: BodyField<string>;
                    readonly endOffset: DefaultedField<number>;
                    readonly gen: DefaultedField<number>;
                    readonly logicOffset: DefaultedField<number>;
                    readonly queueId: DefaultedField<number>;
                    readonly startOffset: DefaultedField<number>;
                    readonly timeOfEnd: DefaultedField<number>;
                    readonly timeOfStart: DefaultedField<number>;
                  }>[]
                >
              >;
            }>
          >
        >;
        readonly topicQueueMappingInfoMap: DefaultedField<
          ReadonlyMap<
            string,
            Fielded<{
              bname: BodyField<string>;
              currIdMap: DefaultedField<ReadonlyMap<number, number>>;
              dirty: DefaultedField<boolean>;
              epoch: DefaultedField<number>;
              scope: DefaultedField<string>;
              topic: BodyField<string>;
              totalQueues: DefaultedField<number>;
            }>
          >
        >;
      }>
    >;
  }>
>;
export type RegisterBrokerBody = BodyOf<typeof RegisterBrokerBody>;
export declare const RegisterFilterServer: CheckedCommand<{}, {}>;
export declare const RegisterMessageFilterClass: CheckedCommand<{}, {}>;
export declare const RegisterTopicInNamesrv: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export type RehearsalFault =
  | 'redelivered'
  | 'fails-before-send'
  | 'fails-after-send'
  | 'fails-at-end'
  | 'concurrent'
  | 'interleaved'
  | 'overtaken';
export interface RehearsalOptions<App extends RehearsedApplication, Result = unknown> extends Scenario<App, Result> {
  readonly runsMax?: number;
  readonly seed?: number;
  readonly only?: string;
  readonly skip?: (run: { readonly listener: string; readonly fault: RehearsalFault; readonly name: string }) => boolean;
  readonly failingListeners?: readonly string[];
  readonly compareWithoutTransaction?: boolean;
  readonly log?: (text: string) => void;
}
export interface RehearsalReport<Result = unknown> {
  readonly result: Result;
  readonly runs: readonly string[];
  readonly leftOut: readonly {
    readonly run: string;
    readonly reason: string;
  }[];
  readonly uncalledListeners?: readonly string[];
}
export interface RehearsalTools {
  readonly testing: RocketMQTesting;
  readonly settle: () => Promise<void>;
}
export type RehearsedApplication = Pick<INestApplicationContext, 'get' | 'close'>;
export interface RehearsedModule {
  readonly module: Type | DynamicModule;
  readonly reset?: (app: Pick<INestApplicationContext, 'get' | 'resolve'>) => unknown;
}
export declare const Reject: (reason?: string) => Outcome;
export declare class RejectException extends RpcException implements OutcomeException {
  readonly [exceptionBrand] = true;
  readonly outcome: Outcome;
  constructor(
    message: string,
    {
      cause,
    }?: {
      readonly cause?: unknown;
    },
  );
  getError(): this;
}
export interface RelayOptions {
  readonly pollIntervalMs?: number;
  readonly batchSize?: number;
  readonly backoffMs?: number;
  readonly backoffMaxMs?: number;
  readonly namesrvAliases?: string;
}
export interface RelayParts {
  readonly store: Pick<OutboxStore<never>, 'lease'>;
  readonly send: (message: OutgoingMessage, shardingKey: string | undefined, messageId?: string) => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly options?: RelayOptions;
}
export type Remoting = Pick<RemotingClient, 'invoke' | 'oneway'>;
export declare class RemotingClient {
  protected constructor();
  onClose(listener: (address: string, reason: string) => void): void;
  onReplace(listener: (address: string) => void): void;
  isConnected(address: string): boolean;
  invoke<C extends Command>(address: string, command: C, header: HeaderOf<C['request']>, options: CallOptions): Promise<Answer_2<C>>;
  oneway<C extends Command>(
    address: string,
    command: C,
    header: HeaderOf<C['request']>,
    options?: Partial<Omit<CallOptions, 'failWhenFull'>>,
  ): Promise<void>;
  disconnect(address: string, reason: string): void;
  close(deadlineMs: number): Promise<void>;
}
export interface RemotingClientOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly routes?: readonly Route[];
  readonly lanes?: Lanes;
  readonly limits?: Partial<RemotingLimits>;
  readonly hooks?: readonly ClientHook[];
  readonly serverHooks?: readonly ServerHook[];
  readonly identity?: Partial<Identity>;
  readonly tls?: TlsClient | undefined;
  readonly network?: Network | undefined;
  readonly mapAddress?: ((address: string) => string | undefined) | undefined;
  readonly adviceFor?: (address: string) => string | undefined;
}
export interface RemotingLimits extends FrameLimits {
  readonly connectionsMax: number;
  readonly inputBytesMax: number;
  readonly inputBytesTotalMax: number;
  readonly requestsMax: number;
  readonly outputBytesMax: number;
  readonly outputBytesTotalMax: number;
  readonly outputPauseSize: number;
  readonly fairShareSize: number;
  readonly idleMs: number;
  readonly frameTimeoutMs: number;
  readonly connectTimeoutMs: number;
}
export declare const RemoveBroker: CheckedCommand<
  {
    readonly brokerName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerClusterName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export interface RemoveBrokerOptions extends BrokerChangeOptions, DrainOptions {
  readonly to?: string | undefined;
}
export declare const RemoveColdDataFlowCtrConfig: CheckedCommand<{}, {}>;
export declare class Replica {
  constructor(options: ReplicaOptions);
  get address(): string;
  get role(): 'master' | 'slave' | 'standby';
  health(): BrokerHealth;
  readiness(): BrokerHealth;
  mayRead(login: Login): boolean;
  onFailure(listener: (reason: string) => void): void;
  metrics(): Promise<Metric[]>;
  start(): Promise<void>;
  stop(
    deadlineMs: number,
    options?: {
      readonly handsOver?: boolean;
    },
  ): Promise<void>;
}
export interface ReplicaOptions extends Omit<BrokerOptions, 'assignment'> {
  readonly bootId?: string;
}
export type ReplicaSet = BodyOf<typeof ReplicaSet_2>;
export interface ReplicaSetName {
  readonly clusterName: string;
  readonly brokerName: string;
}
export interface ReplicaSetStatus {
  readonly cluster: string;
  readonly brokerName: string;
  readonly masterId: number | undefined;
  readonly masterEpoch: number;
  readonly inSync: readonly number[];
  readonly alive: readonly number[];
}
export declare const ReplicaSet_2: Body<
  Fielded<{
    readonly cluster: DefaultedField<string>;
    readonly replicas: DefaultedField<
      ReadonlyMap<
        number,
        Fielded<{
          readonly address: DefaultedField<string>;
          readonly checkCode: DefaultedField<string>;
        }>
      >
    >;
    readonly nextBrokerId: DefaultedField<number>;
    readonly masterId: BodyField<number>;
    readonly masterEpoch: DefaultedField<number>;
    readonly syncStateSet: DefaultedField<readonly number[]>;
    readonly syncStateSetEpoch: DefaultedField<number>;
    readonly confirmOffset: BodyField<number>;
    readonly eligible: BodyField<readonly number[]>;
    readonly loneEnd: BodyField<number>;
  }>
>;
export declare class ReplicationAdmin {
  protected constructor();
  haStatus(address: string, limits?: AdminCallLimits): Promise<HARuntimeInfo>;
  epochs(address: string, limits?: AdminCallLimits): Promise<EpochEntryCache>;
  controllers(controllerAddr: string, limits?: AdminCallLimits): Promise<ControllerGroup>;
  syncStateSets(
    controllerAddr: string,
    brokerNames: readonly string[],
    limits?: AdminCallLimits,
  ): Promise<BrokerReplicasInfo['replicasInfoTable']>;
  electMaster(
    controllerAddr: string,
    replica: ReplicaSetName & {
      readonly brokerId: number;
    },
    limits?: AdminCallLimits,
  ): Promise<{
    readonly masterAddress: string;
    readonly masterEpoch: number;
  }>;
  removeReplicas(
    controllerAddr: string,
    {
      brokerIds,
      force,
      ...set
    }: ReplicaSetName & {
      readonly brokerIds: readonly number[] | 'all';
      readonly force?: boolean;
    },
    limits?: AdminCallLimits,
  ): Promise<void>;
}
export interface ReplicationStatus {
  readonly role: 'master' | 'slave';
  readonly brokerId: number;
  readonly maxOffset: number;
  readonly confirmOffset: number;
  readonly lagBytes: number;
  readonly slaves?: readonly {
    readonly address: string;
    readonly lagBytes: number;
    readonly isInSync: boolean;
  }[];
  readonly master?: {
    readonly address: string | undefined;
    readonly isConnected: boolean;
    readonly problem: string | undefined;
  };
}
export interface Reply<C extends Command = Command> {
  readonly code: number;
  readonly remark?: string;
  readonly header?: HeaderOf<C['response']>;
  readonly ext?: ReadonlyMap<string, string>;
  readonly body?: Buffer | readonly Buffer[];
  readonly release?: () => void;
}
export interface ReplyAddress {
  readonly correlationId: string;
  readonly clientId: string;
  readonly ttl?: string | undefined;
}
export interface ReplyError {
  readonly status: 'error';
  readonly message: string;
  readonly code?: string | number;
  readonly data?: unknown;
}
export interface ReplyListener<C extends Command> {
  settled(reply: Reply<C>): void;
  failed(error: unknown): void;
}
export interface ReplyMessage extends ArrivedMessage {
  readonly correlationId: string;
  readonly messageId: string | undefined;
  readonly topic: string;
}
export type ReplyOf<R> = R extends TopicRef<never, unknown, infer Reply> ? Reply : never;
export declare class ReplyTable {
  get size(): number;
  expect(correlationId: string, answered: (reply: ReplyMessage) => void): () => void;
  settle(reply: ReplyMessage): boolean;
  confirms({ correlationId, properties }: Pick<ReplyMessage, 'correlationId' | 'properties'>): boolean;
}
export declare class ReputLoop {
  dispatchedOffset: number;
  last:
    | {
        readonly physicalOffset: number;
        readonly storeTimestamp: number;
      }
    | undefined;
  addedOffset: number;
  constructor(options: ReputOptions);
  startAt(physicalOffset: number, last: ReputLoop['last']): void;
  stop(): Promise<void>;
  get isRefused(): boolean;
  congestionOf(
    queue:
      | {
          readonly hiddenCount: number;
        }
      | undefined,
  ): string | undefined;
  dispatch(requests: readonly DispatchRequest[], end: number): void;
  commit(): void;
}
export interface ReputOptions {
  readonly builders: readonly Builder[];
  readonly arrivals: ArrivalListener | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}
export interface Request<C extends Command> {
  readonly header: Received<C['request']>;
  readonly ext: ReadonlyMap<string, string>;
  readonly body: Buffer | undefined;
  readonly peer: Peer;
  readonly frame: Frame;
  user?: string | undefined;
  subject?: Readonly<Record<string, unknown>> | 'unchanged' | undefined;
  hold(): void;
}
export type RequestAction = 'Pub' | 'Sub' | 'Create' | 'Update' | 'Delete' | 'Get' | 'List';
export declare const RequestCode: {
  readonly SEND_MESSAGE: 10;
  readonly PULL_MESSAGE: 11;
  readonly QUERY_MESSAGE: 12;
  readonly QUERY_BROKER_OFFSET: 13;
  readonly QUERY_CONSUMER_OFFSET: 14;
  readonly UPDATE_CONSUMER_OFFSET: 15;
  readonly UPDATE_AND_CREATE_TOPIC: 17;
  readonly UPDATE_AND_CREATE_TOPIC_LIST: 18;
  readonly GET_ALL_TOPIC_CONFIG: 21;
  readonly GET_TOPIC_CONFIG_LIST: 22;
  readonly GET_TOPIC_NAME_LIST: 23;
  readonly UPDATE_BROKER_CONFIG: 25;
  readonly GET_BROKER_CONFIG: 26;
  readonly TRIGGER_DELETE_FILES: 27;
  readonly GET_BROKER_RUNTIME_INFO: 28;
  readonly SEARCH_OFFSET_BY_TIMESTAMP: 29;
  readonly GET_MAX_OFFSET: 30;
  readonly GET_MIN_OFFSET: 31;
  readonly GET_EARLIEST_MSG_STORETIME: 32;
  readonly VIEW_MESSAGE_BY_ID: 33;
  readonly HEART_BEAT: 34;
  readonly UNREGISTER_CLIENT: 35;
  readonly CONSUMER_SEND_MSG_BACK: 36;
  readonly END_TRANSACTION: 37;
  readonly GET_CONSUMER_LIST_BY_GROUP: 38;
  readonly CHECK_TRANSACTION_STATE: 39;
  readonly NOTIFY_CONSUMER_IDS_CHANGED: 40;
  readonly LOCK_BATCH_MQ: 41;
  readonly UNLOCK_BATCH_MQ: 42;
  readonly GET_ALL_CONSUMER_OFFSET: 43;
  readonly GET_ALL_DELAY_OFFSET: 45;
  readonly CHECK_CLIENT_CONFIG: 46;
  readonly GET_CLIENT_CONFIG: 47;
  readonly GET_TIMER_CHECK_POINT: 60;
  readonly GET_TIMER_METRICS: 61;
  readonly PUT_KV_CONFIG: 100;
  readonly GET_KV_CONFIG: 101;
  readonly DELETE_KV_CONFIG: 102;
  readonly REGISTER_BROKER: 103;
  readonly UNREGISTER_BROKER: 104;
  readonly GET_ROUTEINFO_BY_TOPIC: 105;
  readonly GET_BROKER_CLUSTER_INFO: 106;
  readonly UPDATE_AND_CREATE_SUBSCRIPTIONGROUP: 200;
  readonly GET_ALL_SUBSCRIPTIONGROUP_CONFIG: 201;
  readonly GET_TOPIC_STATS_INFO: 202;
  readonly GET_CONSUMER_CONNECTION_LIST: 203;
  readonly GET_PRODUCER_CONNECTION_LIST: 204;
  readonly WIPE_WRITE_PERM_OF_BROKER: 205;
  readonly GET_ALL_TOPIC_LIST_FROM_NAMESERVER: 206;
  readonly DELETE_SUBSCRIPTIONGROUP: 207;
  readonly GET_CONSUME_STATS: 208;
  readonly SUSPEND_CONSUMER: 209;
  readonly RESUME_CONSUMER: 210;
  readonly RESET_CONSUMER_OFFSET_IN_CONSUMER: 211;
  readonly RESET_CONSUMER_OFFSET_IN_BROKER: 212;
  readonly ADJUST_CONSUMER_THREAD_POOL: 213;
  readonly WHO_CONSUME_THE_MESSAGE: 214;
  readonly DELETE_TOPIC_IN_BROKER: 215;
  readonly DELETE_TOPIC_IN_NAMESRV: 216;
  readonly REGISTER_TOPIC_IN_NAMESRV: 217;
  readonly GET_KVLIST_BY_NAMESPACE: 219;
  readonly RESET_CONSUMER_CLIENT_OFFSET: 220;
  readonly GET_CONSUMER_STATUS_FROM_CLIENT: 221;
  readonly INVOKE_BROKER_TO_RESET_OFFSET: 222;
  readonly INVOKE_BROKER_TO_GET_CONSUMER_STATUS: 223;
  readonly GET_TOPICS_BY_CLUSTER: 224;
  readonly UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST: 225;
  readonly QUERY_TOPIC_CONSUME_BY_WHO: 300;
  readonly REGISTER_FILTER_SERVER: 301;
  readonly REGISTER_MESSAGE_FILTER_CLASS: 302;
  readonly QUERY_CONSUME_TIME_SPAN: 303;
  readonly GET_SYSTEM_TOPIC_LIST_FROM_NS: 304;
  readonly GET_SYSTEM_TOPIC_LIST_FROM_BROKER: 305;
  readonly CLEAN_EXPIRED_CONSUMEQUEUE: 306;
  readonly GET_CONSUMER_RUNNING_INFO: 307;
  readonly QUERY_CORRECTION_OFFSET: 308;
  readonly CONSUME_MESSAGE_DIRECTLY: 309;
  readonly SEND_MESSAGE_V2: 310;
  readonly GET_UNIT_TOPIC_LIST: 311;
  readonly GET_HAS_UNIT_SUB_TOPIC_LIST: 312;
  readonly GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST: 313;
  readonly CLONE_GROUP_OFFSET: 314;
  readonly VIEW_BROKER_STATS_DATA: 315;
  readonly CLEAN_UNUSED_TOPIC: 316;
  readonly GET_BROKER_CONSUME_STATS: 317;
  readonly UPDATE_NAMESRV_CONFIG: 318;
  readonly GET_NAMESRV_CONFIG: 319;
  readonly SEND_BATCH_MESSAGE: 320;
  readonly QUERY_CONSUME_QUEUE: 321;
  readonly QUERY_DATA_VERSION: 322;
  readonly RESUME_CHECK_HALF_MESSAGE: 323;
  readonly SEND_REPLY_MESSAGE: 324;
  readonly SEND_REPLY_MESSAGE_V2: 325;
  readonly PUSH_REPLY_MESSAGE_TO_CLIENT: 326;
  readonly ADD_WRITE_PERM_OF_BROKER: 327;
  readonly GET_ALL_PRODUCER_INFO: 328;
  readonly DELETE_EXPIRED_COMMITLOG: 329;
  readonly QUERY_TOPICS_BY_CONSUMER: 343;
  readonly QUERY_SUBSCRIPTION_BY_CONSUMER: 345;
  readonly GET_TOPIC_CONFIG: 351;
  readonly GET_SUBSCRIPTIONGROUP_CONFIG: 352;
  readonly UPDATE_AND_GET_GROUP_FORBIDDEN: 353;
  readonly CHECK_ROCKSDB_CQ_WRITE_PROGRESS: 354;
  readonly EXPORT_ROCKSDB_CONFIG_TO_JSON: 355;
  readonly LITE_PULL_MESSAGE: 361;
  readonly RECALL_MESSAGE: 370;
  readonly QUERY_ASSIGNMENT: 400;
  readonly SET_MESSAGE_REQUEST_MODE: 401;
  readonly GET_ALL_MESSAGE_REQUEST_MODE: 402;
  readonly UPDATE_AND_CREATE_STATIC_TOPIC: 513;
  readonly GET_BROKER_MEMBER_GROUP: 901;
  readonly ADD_BROKER: 902;
  readonly REMOVE_BROKER: 903;
  readonly BROKER_HEARTBEAT: 904;
  readonly NOTIFY_MIN_BROKER_ID_CHANGE: 905;
  readonly EXCHANGE_BROKER_HA_INFO: 906;
  readonly GET_BROKER_HA_STATUS: 907;
  readonly RESET_MASTER_FLUSH_OFFSET: 908;
  readonly CONTROLLER_ALTER_SYNC_STATE_SET: 1001;
  readonly CONTROLLER_ELECT_MASTER: 1002;
  readonly CONTROLLER_REGISTER_BROKER: 1003;
  readonly CONTROLLER_GET_REPLICA_INFO: 1004;
  readonly CONTROLLER_GET_METADATA_INFO: 1005;
  readonly CONTROLLER_GET_SYNC_STATE_DATA: 1006;
  readonly GET_BROKER_EPOCH_CACHE: 1007;
  readonly NOTIFY_BROKER_ROLE_CHANGED: 1008;
  readonly UPDATE_CONTROLLER_CONFIG: 1009;
  readonly GET_CONTROLLER_CONFIG: 1010;
  readonly CLEAN_BROKER_DATA: 1011;
  readonly CONTROLLER_GET_NEXT_BROKER_ID: 1012;
  readonly CONTROLLER_APPLY_BROKER_ID: 1013;
  readonly BROKER_CLOSE_CHANNEL_REQUEST: 1014;
  readonly CHECK_NOT_ACTIVE_BROKER_REQUEST: 1015;
  readonly GET_BROKER_LIVE_INFO_REQUEST: 1016;
  readonly GET_SYNC_STATE_DATA_REQUEST: 1017;
  readonly RAFT_BROKER_HEART_BEAT_EVENT_REQUEST: 1018;
  readonly UPDATE_COLD_DATA_FLOW_CTR_CONFIG: 2001;
  readonly REMOVE_COLD_DATA_FLOW_CTR_CONFIG: 2002;
  readonly GET_COLD_DATA_FLOW_CTR_INFO: 2003;
  readonly SET_COMMITLOG_READ_MODE: 2004;
  readonly AUTH_CREATE_USER: 3001;
  readonly AUTH_UPDATE_USER: 3002;
  readonly AUTH_DELETE_USER: 3003;
  readonly AUTH_GET_USER: 3004;
  readonly AUTH_LIST_USER: 3005;
  readonly AUTH_CREATE_ACL: 3006;
  readonly AUTH_UPDATE_ACL: 3007;
  readonly AUTH_DELETE_ACL: 3008;
  readonly AUTH_GET_ACL: 3009;
  readonly AUTH_LIST_ACL: 3010;
  readonly SWITCH_TIMER_ENGINE: 5001;
  readonly DELETE_TOPIC_IN_BROKER_LIST: 5002;
  readonly DELETE_SUBSCRIPTION_GROUP_LIST: 5003;
  readonly BEGIN_BACKUP: 21101;
  readonly READ_BACKUP: 21102;
  readonly END_BACKUP: 21103;
  readonly TRACK_CALL: 21120;
  readonly POP_MESSAGE: 200050;
  readonly ACK_MESSAGE: 200051;
  readonly PEEK_MESSAGE: 200052;
  readonly CHANGE_MESSAGE_INVISIBLETIME: 200053;
  readonly NOTIFICATION: 200054;
  readonly POLLING_INFO: 200055;
  readonly POP_ROLLBACK: 200056;
  readonly POP_LITE_MESSAGE: 200070;
  readonly LITE_SUBSCRIPTION_CTL: 200071;
  readonly ACK_LITE_MESSAGE: 200072;
  readonly NOTIFY_UNSUBSCRIBE_LITE: 200073;
  readonly GET_BROKER_LITE_INFO: 200074;
  readonly GET_PARENT_TOPIC_INFO: 200075;
  readonly GET_LITE_TOPIC_INFO: 200076;
  readonly GET_LITE_CLIENT_INFO: 200077;
  readonly GET_LITE_GROUP_INFO: 200078;
  readonly TRIGGER_LITE_DISPATCH: 200079;
  readonly BATCH_ACK_MESSAGE: 200151;
};
export type RequestEnd = 'request expired' | 'request unwanted' | 'stream abandoned';
export interface RequestOptions extends SendOptions {
  readonly timeoutMs?: number;
}
export interface RequestPlan extends CallLimits {
  readonly roleOf?: RequestOptions['roleOf'];
  readonly topic: string;
  readonly send: (properties: Properties_2, timeoutMs: number, beforeRequest?: SendHints['beforeRequest']) => Promise<unknown>;
}
export declare class RequestPrinter {
  readonly bytes: Buffer<ArrayBuffer>;
  constructor(language: string);
  print<C extends Command>(command: C, { header, opaque, flag, bodySize, added }: PlainRequest<C>): number;
}
export declare class Requester {
  protected constructor();
  get size(): number;
  request(plan: RequestPlan): Promise<ReplyMessage>;
  idle(): Promise<void>;
  close(reason: Error): void;
}
export interface RequesterParts {
  readonly clientId: string;
  readonly replies: ReplyTable;
  readonly registerClient: (topic: string) => Promise<void>;
  readonly unanswered?: () => void;
  readonly obstacle?: () => string | undefined;
  readonly ids: {
    next(): string;
  };
  readonly clock: Clock;
  readonly waitingMax: number;
}
export declare const ResetConsumerClientOffset: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    offset: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    timestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    isForce: {
      kind: Kind<boolean>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const ResetConsumerOffsetInBroker: CheckedCommand<{}, {}>;
export declare const ResetConsumerOffsetInConsumer: CheckedCommand<{}, {}>;
export declare const ResetMasterFlushOffset: CheckedCommand<
  {
    readonly masterFlushOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const ResetOffsetBody: Body<
  Fielded<{
    readonly offsetTable: DefaultedField<QueueEntries<number>>;
  }>
>;
export type ResetOffsetBody = BodyOf<typeof ResetOffsetBody>;
export declare const ResetOffsetBodyForC: Body<
  Fielded<{
    readonly offsetTable: DefaultedField<
      readonly Fielded<{
        readonly brokerName: DefaultedField<string>;
        readonly offset: DefaultedField<number>;
        readonly queueId: DefaultedField<number>;
        readonly topic: DefaultedField<string>;
      }>[]
    >;
  }>
>;
export type ResetOffsetBodyForC = BodyOf<typeof ResetOffsetBodyForC>;
export interface ResetOptions extends AdminCallLimits {
  readonly to?: number | 'last';
  readonly force?: boolean;
  readonly queue?: MessageQueue;
  readonly offset?: number;
  readonly brokerNames?: readonly string[] | undefined;
}
export type ResetPosition = 'first' | 'last' | Date;
export interface ResetPreview extends ClusterResult<QueueReset> {
  readonly repeated: number;
  readonly skipped: number;
  readonly expiredBefore?: number;
}
export type Resolved<Options> = {
  readonly [Key in keyof Options]: Exclude<Options[Key], (source: SettingSource) => unknown>;
};
export interface ResourceField {
  readonly name: string;
  readonly mark: ResourceMark;
  readonly optional: boolean;
}
export interface ResourceMark {
  readonly type: 'Topic' | 'Group' | 'Cluster';
  readonly separator?: string;
}
export declare const ResponseCode: {
  readonly SUCCESS: 0;
  readonly SYSTEM_ERROR: 1;
  readonly SYSTEM_BUSY: 2;
  readonly REQUEST_CODE_NOT_SUPPORTED: 3;
  readonly TRANSACTION_FAILED: 4;
  readonly FLUSH_DISK_TIMEOUT: 10;
  readonly SLAVE_NOT_AVAILABLE: 11;
  readonly FLUSH_SLAVE_TIMEOUT: 12;
  readonly MESSAGE_ILLEGAL: 13;
  readonly SERVICE_NOT_AVAILABLE: 14;
  readonly VERSION_NOT_SUPPORTED: 15;
  readonly NO_PERMISSION: 16;
  readonly TOPIC_NOT_EXIST: 17;
  readonly TOPIC_EXIST_ALREADY: 18;
  readonly PULL_NOT_FOUND: 19;
  readonly PULL_RETRY_IMMEDIATELY: 20;
  readonly PULL_OFFSET_MOVED: 21;
  readonly QUERY_NOT_FOUND: 22;
  readonly SUBSCRIPTION_PARSE_FAILED: 23;
  readonly SUBSCRIPTION_NOT_EXIST: 24;
  readonly SUBSCRIPTION_NOT_LATEST: 25;
  readonly SUBSCRIPTION_GROUP_NOT_EXIST: 26;
  readonly FILTER_DATA_NOT_EXIST: 27;
  readonly FILTER_DATA_NOT_LATEST: 28;
  readonly INVALID_PARAMETER: 29;
  readonly TRANSACTION_SHOULD_COMMIT: 200;
  readonly TRANSACTION_SHOULD_ROLLBACK: 201;
  readonly TRANSACTION_STATE_UNKNOW: 202;
  readonly TRANSACTION_STATE_GROUP_WRONG: 203;
  readonly NO_BUYER_ID: 204;
  readonly NOT_IN_CURRENT_UNIT: 205;
  readonly CONSUMER_NOT_ONLINE: 206;
  readonly CONSUME_MSG_TIMEOUT: 207;
  readonly NO_MESSAGE: 208;
  readonly POLLING_FULL: 209;
  readonly POLLING_TIMEOUT: 210;
  readonly BROKER_NOT_EXIST: 211;
  readonly BROKER_DISPATCH_NOT_COMPLETE: 212;
  readonly BROADCAST_CONSUMPTION: 213;
  readonly FLOW_CONTROL: 215;
  readonly NOT_LEADER_FOR_QUEUE: 501;
  readonly ILLEGAL_OPERATION: 604;
  readonly GO_AWAY: 1500;
  readonly CONTROLLER_FENCED_MASTER_EPOCH: 2000;
  readonly CONTROLLER_FENCED_SYNC_STATE_SET_EPOCH: 2001;
  readonly CONTROLLER_INVALID_MASTER: 2002;
  readonly CONTROLLER_INVALID_REPLICAS: 2003;
  readonly CONTROLLER_MASTER_NOT_AVAILABLE: 2004;
  readonly CONTROLLER_INVALID_REQUEST: 2005;
  readonly CONTROLLER_BROKER_NOT_ALIVE: 2006;
  readonly CONTROLLER_NOT_LEADER: 2007;
  readonly CONTROLLER_BROKER_METADATA_NOT_EXIST: 2008;
  readonly CONTROLLER_INVALID_CLEAN_BROKER_METADATA: 2009;
  readonly CONTROLLER_BROKER_NEED_TO_BE_REGISTERED: 2010;
  readonly CONTROLLER_MASTER_STILL_EXIST: 2011;
  readonly CONTROLLER_ELECT_MASTER_FAILED: 2012;
  readonly CONTROLLER_ALTER_SYNC_STATE_SET_FAILED: 2013;
  readonly CONTROLLER_BROKER_ID_INVALID: 2014;
  readonly CONTROLLER_JRAFT_INTERNAL_ERROR: 2015;
  readonly CONTROLLER_BROKER_LIVE_INFO_NOT_EXISTS: 2016;
  readonly LMQ_QUOTA_EXCEEDED: 2017;
  readonly LITE_SUBSCRIPTION_QUOTA_EXCEEDED: 2018;
  readonly USER_NOT_EXIST: 3001;
  readonly POLICY_NOT_EXIST: 3002;
  readonly RPC_UNKNOWN: -1000;
  readonly RPC_ADDR_IS_NULL: -1002;
  readonly RPC_SEND_TO_CHANNEL_FAILED: -1004;
  readonly RPC_TIME_OUT: -1006;
};
export interface RestoreBackupOptions extends BackupOptions {
  readonly storePathRootDir: string;
}
export type Result<Reply> = Reply | Outcome;
export interface ResultNotice {
  readonly kind: 'denied' | 'truncated' | 'assumed' | 'stopped';
  readonly source: string;
  readonly message: string;
}
export declare const ResumeCheckHalfMessage: CheckedCommand<
  {
    readonly topic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly msgId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const ResumeConsumer: CheckedCommand<{}, {}>;
export declare const Retry: (options?: RetryOptions) => Outcome;
export interface RetryChoice {
  readonly delayLevel?: number;
  readonly delayMs?: number;
}
export declare class RetryException extends RpcException implements OutcomeException {
  readonly [exceptionBrand] = true;
  readonly outcome: Outcome;
  constructor(
    message: string,
    {
      cause,
      ...options
    }?: RetryOptions & {
      readonly cause?: unknown;
    },
  );
  getError(): this;
}
export type RetryFlag = 0 | 1 | 2;
export interface RetryOptions {
  readonly delayMs?: number;
  readonly delayLevel?: number;
}
export interface RetryPolicy {
  readonly pauseOn?: readonly ErrorClass[] | ((failed: FailedDelivery) => boolean);
  readonly pauseTimeoutMs?: number;
  readonly decide?: (failed: FailedDelivery) => Outcome | undefined;
  readonly ackOn?: readonly ErrorClass[];
  readonly rejectOn?: readonly ErrorClass[];
  readonly retryOn?: readonly ErrorClass[];
  readonly backoff?: readonly number[] | ((failed: FailedDelivery) => number | undefined);
}
export interface RetrySettings {
  readonly retryMaxTimes: number;
  readonly retryQueueNums?: number;
}
export interface Retry_2 extends RetryChoice {
  readonly kind: 'retry';
  readonly reason?: string | undefined;
}
export type Returned<Reply, ReplyIn> = unknown extends ReplyIn ? Reply : ReplyIn;
export interface ReviveCheckpoint extends Delivered {
  readonly kind: 'checkpoint';
  readonly group: string;
  readonly topic: string;
  readonly queueId: number;
  readonly popTime: number;
  readonly untilMs: number;
  readonly isSuspended: boolean;
}
export type ReviveRecord =
  | ReviveCheckpoint
  | (Delivered & {
      readonly kind: 'ack';
    });
export declare class RocketMQClient extends ClientProxy {
  protected _status$: ReplaySubject<string>;
  constructor(options: RocketMQClientOptions);
  get status(): Observable<RocketMQClientStatus>;
  connect(): Promise<ClientInstance>;
  close(): Promise<void>;
  on<E extends keyof RocketMQClientEvents>(event: E, listener: RocketMQClientEvents[E]): void;
  unwrap<T = ClientInstance>(): T;
  send<TResult = any, TInput = any>(pattern: any, data: TInput): Observable<TResult>;
  emit<TResult = any, TInput = any>(pattern: any, data: TInput): Observable<TResult>;
  protected publish(packet: ReadPacket & Partial<PacketId>, callback: Answer): () => void;
  protected dispatchEvent<T = SendResult>(packet: ReadPacket): Promise<T>;
}
export interface RocketMQClientEvents extends Record<string, (...args: never[]) => void> {
  connected: () => void;
  disconnected: (error?: Error) => void;
  reconnecting: () => void;
}
export type RocketMQClientOptions = PacketOptions &
  (
    | RocketMQConnectionOptions
    | {
        readonly connection: RocketMQConnection;
      }
  );
export type RocketMQClientStatus = 'connecting' | 'connected' | 'disconnected' | 'reconnecting';
export declare class RocketMQConnection {
  readonly name: string;
  readonly options: RocketMQConnectionOptions;
  readonly codec: Codec;
  readonly roundedNumbers: RoundedNumbers;
  readonly status: ConnectionStatus;
  readonly observers: Observers;
  readonly clock: Clock;
  readonly log: LimitedLog;
  readonly repeatedLog: LimitedLog;
  readonly sends: SendPath;
  constructor(name: string, options: RocketMQConnectionOptions);
  start(): Promise<ClientInstance>;
  get startedProducer(): Producer | undefined;
  producer(): Promise<Producer>;
  probe(): Promise<void>;
  beginEnd(): void;
  get drainTimeoutMs(): number;
  unwrap(): ClientInstance;
  close(): Promise<void>;
}
export interface RocketMQConnectionOptions extends WarningOptions {
  readonly defaults?: '0.6';
  readonly namesrvAddr?: string;
  readonly client?: Omit<ClientOptions, 'namesrvAddr'>;
  readonly waitForBrokerMs?: number;
  readonly producer?: Partial<ProducerOptions>;
  readonly transactions?: Partial<Omit<TransactionProducerOptions, 'listeners'>>;
  readonly pull?: Partial<LitePullConsumerOptions>;
  readonly defaultGroup?: string;
  readonly nestSemantics?: boolean;
  readonly codec?: Codec;
  readonly tracing?: TracingApi;
  readonly metrics?: MetricsApi;
  readonly observers?: readonly Observer[];
  readonly logFormat?: 'nest' | 'pino' | 'winston';
  readonly deliveryScope?: boolean;
  readonly sendInterceptors?: readonly SendInterceptor[];
  readonly retry?: RetryPolicy;
  readonly startup?: StartupMode;
  readonly startupTimeoutMs?: number;
  readonly listeners?: false | Readonly<Record<string, ConfiguredListener>>;
  readonly role?: (listener: ListenerSettings) => boolean;
  readonly autoStart?: boolean;
  readonly ensureTopics?: TopicProvisioning;
  readonly topics?: readonly (
    | string
    | (TopicSettings & {
        readonly type?: TopicType;
      })
  )[];
  readonly drainTimeoutMs?: number;
}
export interface RocketMQConsoleAsyncOptions extends ConsoleMountOptions, Pick<FactoryProvider<ConsoleOptions>, 'useFactory' | 'inject'> {}
export declare class RocketMQConsoleModule implements NestModule, OnApplicationBootstrap, OnModuleDestroy {
  constructor(handler: ConsoleHandler, controller: Type, host: HttpAdapterHost);
  static forRoot({ path, guard, metadata, imports, ...options }: RocketMQConsoleOptions): DynamicModule;
  static forRootAsync({ path, guard, metadata, imports, inject, useFactory }: RocketMQConsoleAsyncOptions): DynamicModule;
  configure(): void;
  onApplicationBootstrap(): void;
  onModuleDestroy(): Promise<void>;
}
export interface RocketMQConsoleOptions extends ConsoleMountOptions, ConsoleOptions {}
export declare class RocketMQContext extends BaseRpcContext<[ReceivedMessage, string]> {
  readonly [brand_3] = true;
  constructor(parts: ContextParts);
  get failure():
    | {
        readonly error: unknown;
      }
    | undefined;
  set failure(
    failure:
      | {
          readonly error: unknown;
        }
      | undefined,
  );
  get caught():
    | {
        readonly error: unknown;
      }
    | undefined;
  set caught(
    caught:
      | {
          readonly error: unknown;
        }
      | undefined,
  );
  get outcome(): Outcome | readonly unknown[] | undefined;
  set outcome(outcome: Outcome | readonly unknown[] | undefined);
  get entered(): boolean;
  set entered(entered: boolean);
  get redelivery(): RedeliveryRule | undefined;
  set redelivery(redelivery: RedeliveryRule | undefined);
  getMessage(): ReceivedMessage;
  getMessages(): readonly ReceivedMessage[];
  getGroup(): string;
  getListener(): string;
  getConnection(): string;
  getTopic(): string;
  getTag(): string | undefined;
  getKeys(): readonly string[];
  getSignal(): AbortSignal;
  getPattern(): string;
  getMetadata(): Record<string, string>;
  getAttempt(): number;
}
export declare abstract class RocketMQDatabase<Tx = unknown> {
  abstract current(): Tx;
  abstract transaction<T>(work: (transaction: Tx) => PromiseLike<T>, options?: DatabaseTransactionOptions): Promise<T>;
  outside<T>(work: () => PromiseLike<T>): Promise<T>;
  afterCommit(work: () => unknown): Promise<void>;
  afterCompletion(work: (isCommitted: boolean) => unknown): Promise<void>;
  abstract sendInTransaction<T, In = unknown>(
    message: TransactionalMessage<In>,
    work: (transaction: Tx, message: TransactionMessage<In>) => PromiseLike<T>,
  ): Promise<T>;
}
export declare class RocketMQDatabaseModule extends ConfigurableModuleClass_5 {}
export interface RocketMQDatabaseOptions<Adapter = DatabaseAdapter<unknown>> {
  readonly adapter: Adapter;
  readonly joinTransactions?: boolean;
  readonly isolationLevel?: IsolationLevel;
  readonly transactionTimeoutMs?: number;
  readonly createTables?: boolean;
  readonly tables?: DatabaseTables;
  readonly relay?: RelayOptions | false;
  readonly keepSentMs?: number;
  readonly transactionsMax?: number;
  readonly connectionTimeoutMs?: number;
  readonly transactionLogTtlMs?: number;
  readonly watchdog?: boolean;
}
export interface RocketMQDeadLetter<T = unknown> extends DeadLetterStatus {
  readonly group: string;
  readonly place: DeadLetterPlace;
  readonly messageId: string;
  readonly topic: string | undefined;
  readonly tag: string | undefined;
  readonly keys: readonly string[];
  readonly properties: ReadonlyMap<string, string>;
  readonly body: Buffer;
  readonly payload: T | undefined;
  readonly undecodable: Error | undefined;
  readonly failures: number;
  readonly reason: string | undefined;
  readonly bornAt: Date;
  readonly diedAt: Date;
  readonly redrivenFrom: string | undefined;
  readonly message: ReceivedMessage;
}
export declare class RocketMQDeadLetters {
  protected constructor();
  list({ groups, signal }?: DeadLetterListOptions): Promise<readonly DeadLetterCount[]>;
  peek<T = unknown>(
    group: string,
    { codec, ...options }?: DeadLetterPeekOptions,
  ): Promise<{
    readonly letters: readonly RocketMQDeadLetter<T>[];
    readonly next: DeadLetterPlace | undefined;
  }>;
  redrive<T = unknown>(group: string, { codec, select, onEach, ...options }?: DeadLetterRedriveOptions<T>): Promise<RedriveResult>;
  dismiss<T = unknown>(group: string, options?: DeadLetterDismissOptions<T>): Promise<number>;
  restore<T = unknown>(group: string, options?: DeadLetterDismissOptions<T>): Promise<number>;
}
export interface RocketMQEvents extends Record<string, (...args: never[]) => void> {
  connecting: () => void;
  connected: () => void;
  disconnected: () => void;
  reconnecting: () => void;
  rebalancing: () => void;
  draining: () => void;
  stopped: () => void;
  crashed: (error: Error) => void;
}
export interface RocketMQFeatureOptions {
  readonly connection?: string;
  readonly listeners: Readonly<Record<string, ConfiguredListener>>;
}
export declare class RocketMQHandlersModule {
  static forRoot({ strategy }: RocketMQHandlersModuleOptions): DynamicModule;
}
export interface RocketMQHandlersModuleOptions {
  readonly strategy: RocketMQServer;
}
export type RocketMQHealth<Key extends string = string> = [unknown] extends [HealthIndicatorResult]
  ? Record<
      Key,
      {
        status: 'up' | 'degraded' | 'down';
      } & Record<string, any>
    >
  : HealthIndicatorResult<Key>;
export declare class RocketMQHealthIndicator {
  constructor(
    connection: RocketMQConnection,
    registry: RocketMQListenerRegistry,
    options?: RocketMQHealthOptions,
    environment?: HealthEnvironment,
  );
  check<Key extends string = 'rocketmq'>(key?: Key): Promise<RocketMQHealth<Key>>;
}
export declare class RocketMQHealthModule extends ConfigurableModuleClass_2 {
  static register(options?: RocketMQHealthModuleOptions): DynamicModule;
}
export interface RocketMQHealthModuleExtras {
  connection?: string;
}
export type RocketMQHealthModuleOptions = RocketMQHealthOptions & RocketMQHealthModuleExtras;
export interface RocketMQHealthOptions {
  readonly lagMax?: number;
  readonly outboxAgeMaxMs?: number;
  readonly timeoutMs?: number;
}
export declare function RocketMQListener<In, Out, Reply>(
  topic: TopicRef<In, Out, Reply>,
  options: Batched<TopicListenerOptions>,
): TopicMethodDecorator<Out[], unknown>;
export declare function RocketMQListener<In, Out, Reply, ReplyIn = unknown>(
  topic: TopicRef<In, Out, Reply, Undeclared, ReplyIn>,
  options: TopicListenerOptions,
): TopicMethodDecorator<Out, Returned<Reply, ReplyIn>>;
export declare function RocketMQListener(options: RocketMQListenerOptions | string): MethodDecorator;
export interface RocketMQListenerOptions extends ListenerConfiguration {
  readonly listener?: string;
  readonly id?: string;
  readonly connection?: Setting_2<string>;
  readonly globalEnhancers?: boolean | readonly ('guards' | 'interceptors' | 'pipes' | 'filters')[];
}
export declare class RocketMQListenerRegistry {
  protected constructor();
  list(): readonly ListenerInfo[];
  get(name: string): ListenerInfo | undefined;
  register<T = unknown>(listener: RuntimeListener<T>): Promise<ListenerInfo>;
  unregister(id: string): Promise<void>;
  start(name: string): Promise<void>;
  stop(name: string): Promise<void>;
  pause(name: string): Promise<void>;
  resume(name: string): Promise<void>;
  setConcurrency(name: string, concurrency: number): Promise<void>;
  setRateLimit(name: string, rateLimit: RateLimit | undefined): Promise<void>;
  lag(name: string): Promise<number>;
  reset(
    name: string,
    to: ResetPosition,
    options?: {
      readonly brokerNames?: readonly string[];
    },
  ): Promise<void>;
  audit(name: string, options: AuditOptions): Promise<AuditReport>;
}
export declare class RocketMQMetrics<Registry> {
  constructor({ prometheus, register, lag, buckets }: RocketMQMetricsOptions<Registry>, measured: readonly Measured[]);
  start(): void;
  stop(): void;
}
export declare class RocketMQMetricsModule extends ConfigurableModuleClass {
  static register<Registry>(options: RocketMQMetricsModuleOptions<Registry>): DynamicModule;
  static registerAsync<Registry>(options: RocketMQMetricsModuleAsyncOptions<Registry>): DynamicModule;
}
export type RocketMQMetricsModuleAsyncOptions<Registry> = ConfigurableModuleAsyncOptions<RocketMQMetricsOptions<Registry>> &
  RocketMQMetricsModuleExtras;
export interface RocketMQMetricsModuleExtras {
  connections?: readonly string[];
}
export type RocketMQMetricsModuleOptions<Registry> = RocketMQMetricsOptions<Registry> & RocketMQMetricsModuleExtras;
export interface RocketMQMetricsOptions<Registry> {
  readonly prometheus: PrometheusClient<Registry>;
  readonly register?: Registry;
  readonly lag?: boolean;
  readonly buckets?: readonly number[];
}
export declare class RocketMQModule extends ConfigurableModuleClass_6 {
  static forRoot(options: RootOptions<WithDefaults>): DynamicModule;
  static forRoot(options: RootOptions<WithoutDefaults>): DynamicModule;
  static forRoot(options: RootOptions): DynamicModule;
  static forRootAsync(options: AsyncOptions<WithDefaults>): DynamicModule;
  static forRootAsync(options: AsyncOptions<WithoutDefaults>): DynamicModule;
  static forRootAsync(options: AsyncOptions): DynamicModule;
  static forFeature({ connection, listeners }: RocketMQFeatureOptions): DynamicModule;
}
export interface RocketMQModuleExtras {
  connection?: string;
  isGlobal?: boolean;
}
export type RocketMQModuleOptions = RocketMQConnectionOptions;
export declare class RocketMQOutbox<Tx> {
  constructor(
    connection: RocketMQConnection,
    store: OutboxStore<Tx> | Pick<OutboxStore<Tx>, 'append'>,
    keepOpen?: (_transaction: Tx, write: Promise<readonly string[]>) => Promise<readonly string[]>,
  );
  add<In = unknown, Type extends TopicType = Undeclared>(
    transaction: Tx,
    destination: Destination<In, unknown, Type>,
    payload: PayloadOrRecord<NoInfer_2<In>>,
    ...options: OptionsFor<Type, OutboxOptions>
  ): Promise<string>;
  addAll<In = unknown, Type extends TopicType = Undeclared>(
    transaction: Tx,
    destination: Destination<In, unknown, Type>,
    payloads: readonly PayloadOrRecord<NoInfer_2<In>>[],
    ...options: OptionsFor<Type, OutboxOptions>
  ): Promise<readonly string[]>;
  listFailed({ limit, after }?: { readonly limit?: number; readonly after?: string | undefined }): Promise<FailedOutboxPage>;
  retryFailed(ids: readonly string[]): Promise<number>;
  discardFailed(ids: readonly string[]): Promise<number>;
}
export declare class RocketMQOutboxModule extends ConfigurableModuleClass_4 {}
export interface RocketMQOutboxModuleExtras {
  connection?: string;
  isGlobal?: boolean;
}
export interface RocketMQOutboxModuleOptions {
  readonly store: OutboxStore<never>;
  readonly relay?: RelayOptions | false;
}
export interface RocketMQPatternExtras extends Omit<RocketMQListenerOptions, 'topic' | 'selector' | 'listener' | 'globalEnhancers'> {
  readonly orderly?: boolean;
}
export declare class RocketMQRecord<T = unknown> {
  readonly payload: T;
  readonly options: MessageOptions;
  readonly [brand_2] = true;
  constructor(payload: T, options: MessageOptions);
}
export declare class RocketMQRecordBuilder<T> {
  constructor(payload: T);
  setPayload(payload: T): this;
  setTag(tag: string): this;
  setKeys(...keys: string[]): this;
  setProperty(name: string, value: string): this;
  setProperties(properties: Readonly<Record<string, string>>): this;
  setShardingKey(shardingKey: string): this;
  setDelayLevel(delayLevel: number): this;
  setDelayMs(delayMs: number): this;
  setDeliverAt(deliverAt: Date | number): this;
  setOptions(options: MessageOptions): this;
  build(): RocketMQRecord<T>;
}
export declare class RocketMQServer extends Server implements CustomTransportStrategy {
  transportId: symbol;
  readonly propagatesEventHandlerErrors = true;
  protected _status$: ReplaySubject<any>;
  protected constructor();
  static standalone(options: RocketMQConnectionOptions): RocketMQServer;
  get status(): Observable<RocketMQStatus>;
  get isConnected(): boolean;
  get isListening(): boolean;
  setTransportId(transportId: Transport | symbol): void;
  adoptHandlers(discovery: DiscoveryService): void;
  addHandler(pattern: unknown, handler: MessageHandler, isEventHandler?: boolean, extras?: Record<string, unknown>): void;
  listen(callback: (error?: unknown) => void): void;
  close(): Promise<void>;
  on(event: 'crashed', listener: (error: Error) => void): void;
  on<E extends keyof RocketMQEvents>(event: E, listener: RocketMQEvents[E]): void;
  unwrap<T = ClientInstance>(): T;
}
export type RocketMQStatus = Exclude<ConnectionState, 'created'>;
export declare class RocketMQTemplate {
  constructor(connection: RocketMQConnection);
  send<In = unknown, Type extends TopicType = Undeclared>(
    destination: Destination<In, unknown, Type>,
    payload: PayloadOrRecord<NoInfer_2<In>>,
    ...options: OptionsFor<Type>
  ): Promise<SendResult>;
  sendOrderly<In = unknown>(
    destination: Destination<In, unknown, 'normal' | 'fifo'>,
    payload: PayloadOrRecord<NoInfer_2<In>>,
    shardingKey: string,
    options?: MessageOptions,
  ): Promise<SendResult>;
  sendOneway<In = unknown, Type extends TopicType = Undeclared>(
    destination: Destination<In, unknown, Type>,
    payload: PayloadOrRecord<NoInfer_2<In>>,
    ...options: OptionsFor<Type>
  ): Promise<void>;
  sendBatch<In = unknown, Type extends TopicType = Undeclared>(
    destination: Destination<In, unknown, Type>,
    payloads: readonly PayloadOrRecord<NoInfer_2<In>>[],
    ...given: OptionsFor<Type>
  ): Promise<readonly BatchItemResult[]>;
  sendAndReceive<In = unknown, Reply = unknown, Type extends TopicType = Undeclared>(
    destination: Destination<In, Reply, Type>,
    payload: PayloadOrRecord<NoInfer_2<In>>,
    ...options: OptionsFor<Type>
  ): Promise<Reply>;
  receive<Out = unknown>(source: string | TopicRef<never, Out>, options?: ReceiveOptions): Promise<readonly PulledPayload<Out>[]>;
  convertAndSend<In = unknown, Type extends TopicType = Undeclared>(
    destination: Destination<In, unknown, Type>,
    payload: PayloadOrRecord<NoInfer_2<In>>,
    ...options: OptionsFor<Type>
  ): Promise<void>;
  recall(
    destination: string | ParsedDestination,
    recallHandle: string,
    { timeoutMs, signal }?: Pick<MessageOptions, 'timeoutMs' | 'signal'>,
  ): Promise<string>;
  sendInTransaction<In = unknown>(
    message: TransactionalMessage<In>,
    arg?: unknown,
    options?: TransactionOptions,
  ): Promise<TransactionSendResult>;
  transaction<In = unknown>(
    message: TransactionalMessage<In>,
    work: LocalWork<In>,
    options?: TransactionOptions,
  ): Promise<TransactionSendResult>;
}
export declare class RocketMQTesting implements OnApplicationShutdown {
  readonly faults: BrokerFaults;
  private constructor();
  static start({ broker, replicas, hosted, topics, credentials }?: RocketMQTestingOptions): Promise<RocketMQTesting>;
  get namesrvAddr(): string;
  get connectionOptions(): RocketMQConnectionOptions;
  provision(app: Pick<INestApplicationContext, 'get'>): Promise<void>;
  createTopic(topic: string, queues?: number): Promise<void>;
  published<Out = unknown>(topic: Topic<Out>): Promise<readonly PublishedMessage<Out>[]>;
  waitFor<Out = unknown>(
    topic: Topic<Out>,
    predicate?: (message: PublishedMessage<Out>) => boolean,
    { timeoutMs }?: WaitOptions,
  ): Promise<PublishedMessage<Out>>;
  drain({ timeoutMs }?: WaitOptions): Promise<void>;
  advance(ms: number): Promise<void>;
  now(): number;
  rebalance(group: string, { timeoutMs }?: WaitOptions): Promise<void>;
  stopMaster(): Promise<void>;
  waitForMaster({ timeoutMs }?: WaitOptions): Promise<void>;
  restartReplicas(): Promise<void>;
  stop(): Promise<void>;
  onApplicationShutdown(): Promise<void>;
}
export declare class RocketMQTestingModule {
  constructor(testing?: RocketMQTesting);
  static override(options?: RocketMQTestingOverrideOptions): DynamicModule;
  static forRoot({ connection, standInDatabase, ...options }?: RocketMQTestingModuleOptions): DynamicModule;
  static forRootAsync({ connection, standInDatabase, imports, inject, useFactory }: RocketMQTestingModuleAsyncOptions): DynamicModule;
}
export interface RocketMQTestingModuleAsyncOptions
  extends
    Pick<ModuleMetadata, 'imports'>,
    Pick<RocketMQTestingModuleOptions, 'connection' | 'standInDatabase'>,
    Partial<Pick<FactoryProvider, 'inject'>> {
  readonly useFactory: (
    ...parts: never[]
  ) =>
    | Omit<RocketMQTestingModuleOptions, 'connection' | 'standInDatabase'>
    | Promise<Omit<RocketMQTestingModuleOptions, 'connection' | 'standInDatabase'>>;
}
export interface RocketMQTestingModuleOptions extends RocketMQTestingOptions {
  readonly options?: RocketMQConnectionOptions;
  readonly connection?: string;
  readonly standInDatabase?:
    | boolean
    | {
        readonly transaction: unknown;
      };
  readonly testing?: RocketMQTesting;
}
export interface RocketMQTestingOptions {
  readonly broker?: EmbeddedRocketMQOptions['broker'];
  readonly replicas?: number;
  readonly hosted?: boolean;
  readonly topics?: readonly string[];
  readonly credentials?: NonNullable<RocketMQConnectionOptions['client']>['credentials'];
}
export interface RocketMQTestingOverrideOptions extends RocketMQTestingOptions, Pick<RocketMQTestingModuleOptions, 'testing'> {
  readonly options?: RocketMQConnectionOptions;
  readonly connections?: Readonly<Record<string, RocketMQTesting>>;
}
export interface RocketMQTransactionListener<T = unknown, A = unknown> {
  executeLocalTransaction(message: TransactionMessage<T>, arg: A): TransactionState | Promise<TransactionState>;
  checkLocalTransaction(message: TransactionMessage<T>): TransactionState | Promise<TransactionState>;
}
export interface RoleAssignment {
  readonly masterEpoch: number;
  readonly masterAddress?: string | undefined;
  readonly isStandby?: boolean;
  readonly isColdStart?: boolean;
  readonly bootTimestamp?: number;
  readonly boundPort?: number | undefined;
  readonly inherited?: InheritedLocks;
  masterLink(parts: MasterLinkParts): MasterLink;
  slaveLink(parts: LinkParts, tableGate: TableGate): SlaveLink;
  epochs(): EpochEntryCache;
  roleChanged(header: Received<(typeof NotifyBrokerRoleChanged)['request']>, body: Buffer | undefined): void;
}
export type RootOptions<Defaults = unknown> = RocketMQModuleOptions & Defaults & RocketMQModuleExtras;
export declare class RoundedNumbers {
  constructor(options?: WarningOptions);
  check(
    payload: unknown,
    {
      topic,
    }: {
      readonly topic: string;
    },
  ): unknown;
}
export interface Route {
  readonly command: Command;
  readonly handler: Handler<Command>;
  readonly lane: string;
}
export declare class RouteFinder {
  protected constructor();
  get missing(): readonly string[];
  get consumed(): readonly string[];
  onChange(listener: (topic: string) => void): () => void;
  watch(topics: readonly string[]): () => void;
  refresh(topic: string): Promise<boolean>;
  findNewBrokers(topic: string): Promise<void>;
  refreshAll(): Promise<void>;
  publishQueues(topic: string, defaults: TopicDefaults | undefined): Promise<readonly MessageQueue[]>;
  createsTopics(): Promise<boolean>;
}
export declare class RouteTable {
  constructor(seen?: Observations);
  get brokerNames(): string[];
  get topics(): string[];
  has(topic: string): boolean;
  isAssumed(topic: string): boolean;
  set(topic: string, route: TopicRouteData, assumed?: boolean): boolean;
  setAddresses(broker: BrokerData): void;
  onMasterChange(listener: (change: MasterChange) => void): () => void;
  isReplicated(brokerName: string): boolean;
  hasLiveMaster(brokerName: string): boolean;
  topicsAt(brokerName: string): string[];
  remove(topic: string): void;
  publishQueues(topic: string): readonly MessageQueue[];
  subscribeQueues(topic: string): readonly MessageQueue[];
  masterAddress(brokerName: string): string | undefined;
  readAddress(brokerName: string, brokerId: number): BrokerAddress_2 | undefined;
  brokersOf(topic: string): readonly string[];
  brokerNamesOf(topic: string): readonly string[];
  clustersOf(topic: string): readonly string[];
  get allBrokers(): readonly BrokerAddress_2[];
}
export interface RowsLease extends Pick<BatchLease, 'lost' | 'firstHeldAt'> {
  readonly onIdle?: undefined;
}
export interface RunningConsole {
  readonly url: string;
  close(): Promise<void>;
}
export interface RuntimeListener<T = unknown> extends ListenerConfiguration {
  readonly id: string;
  readonly orderly?: boolean;
  readonly deadLettersOf?: Setting_2<string>;
  readonly idempotent?: IdempotentOptions;
  readonly handler: (payload: T, context: RocketMQContext) => unknown;
}
export declare const SCHEDULE_TOPIC = 'SCHEDULE_TOPIC_XXXX';
export declare const SECURITY_TOKEN = 'SecurityToken';
export declare const SELF_TEST_TOPIC = 'SELF_TEST_TOPIC';
export declare const SIGNATURE = 'Signature';
export declare const STORES_RETRY_REASONS = 'storesRetryReasons';
export declare const SYSTEM_TOPIC_PREFIX = 'rmq_sys_';
export interface SavedLease {
  readonly queueOffset: number;
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly count: number;
  readonly isOrdered: boolean;
  readonly isSuspended: boolean;
  readonly isApacheClient?: boolean | undefined;
  readonly isAcknowledged?: boolean | undefined;
}
export interface SavedRow {
  readonly cursor: number;
  readonly leases: readonly SavedLease[];
  readonly attemptId?: string | undefined;
  readonly copies?: readonly CopyMark[] | undefined;
}
export interface ScanOptions extends AdminCallLimits {
  readonly limit?: number | undefined;
  readonly scanMax?: number | undefined;
  readonly cursor?: string | undefined;
}
export declare class ScannedExt implements ReadonlyMap<string, string> {
  protected constructor();
  get size(): number;
  find(name: string): number;
  textAt(mark: number): string;
  writeValue(target: Buffer, at: number, mark: number): number;
  readValue<T>(mark: number, read: ReadBytes<T>): T;
  get hasMarks(): boolean;
  firstMark(): number;
  nextMark(mark: number): number;
  letterAt(mark: number): number;
  marksByName(): Map<string, number>;
  get pattern(): ScannedExt | undefined;
  differs(mark: number): boolean;
  remembered<T>(read: (ext: ScannedExt) => T, key?: unknown): T;
  bytesAt<T>(mark: number, read: (bytes: Buffer, from: number, to: number) => T | undefined): T | undefined;
  detach(): void;
  get(name: string): string | undefined;
  has(name: string): boolean;
  keys(): MapIterator<string>;
  values(): MapIterator<string>;
  entries(): MapIterator<[string, string]>;
  [Symbol.iterator](): MapIterator<[string, string]>;
  forEach(each: (value: string, name: string, map: ReadonlyMap<string, string>) => void): void;
  isNamed(mark: number, name: string): boolean;
}
export interface ScannedExtParts {
  readonly bytes: Buffer;
  readonly base: number;
  readonly marks: Marks;
  readonly texts: HeaderTexts;
  readonly likeness?: Likeness;
}
export interface Scenario<App extends RehearsedApplication, Result = unknown> {
  readonly app: (testing: RocketMQTesting) => Promise<App>;
  readonly act: (app: App, tools: RehearsalTools) => unknown;
  readonly observe: (app: App, tools: RehearsalTools) => Result;
  readonly broker?: RocketMQTestingOptions;
  readonly timeoutMs?: number;
}
export type SchemaInput<S> = S extends StandardSchema<infer Input, unknown> ? Input : never;
export type SchemaOutput<S> = S extends StandardSchema<unknown, infer Output> ? Output : never;
export interface ScopedBroker extends BrokerAddress {
  readonly cluster: string;
}
export declare class ScriptedPeer {
  readonly closed: Promise<void>;
  readonly left: Promise<void>;
  constructor(socket: Socket);
  static connect(port: number, host?: string): Promise<ScriptedPeer>;
  static clingTo(port: number, host?: string): Promise<ScriptedPeer>;
  send(...parts: readonly Uint8Array[]): Promise<void>;
  receive(): Promise<Frame>;
  get waiting(): number;
  stopReading(): void;
  resumeReading(): void;
  close(): void;
  reset(): void;
}
export declare class ScriptedProcess {
  readonly signals: EventEmitter<[never]>;
  readonly lines: LogLine[];
  stdout: string;
  stderr: string;
  door(argv: readonly string[], env?: Readonly<Record<string, string>>): ProcessDoor;
  line(message: string): Promise<LogLine>;
  printed(text: string): Promise<void>;
}
export declare class ScriptedServer {
  readonly port: number;
  count: number;
  private constructor();
  get address(): string;
  static listen(port?: number): Promise<ScriptedServer>;
  accept(): Promise<ScriptedPeer>;
  close(): Promise<void>;
}
export declare const SearchOffsetByTimestamp: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly timestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly boundaryType: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly liteTopic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly offset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  }
>;
export declare class SeededRandom implements Random {
  readonly seed: number;
  constructor(seed: number);
  below(bound: number): number;
  bytes(size: number): Buffer;
}
export interface Segment {
  readonly path: string;
  readonly baseOffset: number;
}
export declare class SegmentList {
  readonly folder: string;
  readonly segmentSize: number;
  protected constructor();
  get segments(): readonly Segment[];
  get first(): Segment | undefined;
  get last(): Segment | undefined;
  get capacityEnd(): number;
  load(afterCrash: boolean): void;
  get startOnDisk(): number;
  find(offset: number): Segment | undefined;
  placeOf(offset: number): {
    readonly file: string;
    readonly offset: number;
  };
  handleOf(segment: Segment): FileHandle;
  create(offset?: number): Segment;
  writeSync(bytes: Buffer, offset: number): void;
  preload(length: number, offsets: readonly number[]): void;
  unload(): void;
  peek(length: number, from: number): Buffer | undefined;
  readSync(target: Buffer, length: number, offset: number): number;
  read(target: Buffer, length: number, offset: number): Promise<number>;
  cutAt(end: number): void;
  eraseBehind(end: number): boolean;
  isUsedBehind(end: number): boolean;
  syncSync(): void;
  removeAll(): void;
  takeFirst(): Segment | undefined;
  syncFolderSync(): void;
  syncFolder(): Promise<void>;
  get needsFolderSync(): boolean;
  close(): void;
}
export interface SegmentListOptions {
  readonly files: FileSystem;
  readonly handles: HandleCache;
  readonly folder: string;
  readonly segmentSize: number;
  readonly sizeSetting?: string;
}
export type Send<T> = (messages: readonly OutgoingMessage[]) => Promise<T>;
export type SendAnswer = Answer_2<typeof SendMessageV2>;
export declare class SendAnswerHeader extends WrittenHeader {
  readonly recallHandle: string | undefined;
  readonly queueId: number;
  readonly queueOffset: number;
  constructor(
    placement: {
      readonly queueOffset: number;
      readonly physicalOffset: number;
      readonly physicalOffsets?: readonly number[] | undefined;
    },
    sent: {
      readonly queueId: number;
      readonly storeHost: HostAddress;
      readonly properties: PropertyBytes;
    },
    recallHandle: string | undefined,
  );
  get msgId(): string;
  get transactionId(): string | undefined;
  write(name: string, target: Buffer, at: number): number | undefined;
}
export declare const SendBatchMessage: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    producerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopicQueueNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    sysFlag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    bornTimestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    flag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    properties: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    reconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    unitMode: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    maxReconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    batch: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    msgId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    transactionId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    batchUniqId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    recallHandle: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    MSG_REGION: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    TRACE_ON: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare class SendFailed extends OperationFailed {
  readonly name = 'SendFailed';
  readonly [kind] = 'send-failed';
  readonly outcome: 'failed' | 'unknown';
  readonly attempts: number;
  readonly responseCode: number | undefined;
  readonly brokerName: string | undefined;
  constructor(message: string, failure: SendFailure);
  get retrySafe(): boolean;
}
export interface SendFailure {
  readonly reason: OperationReason;
  readonly outcome: 'failed' | 'unknown';
  readonly attempts: number;
  readonly responseCode?: number | undefined;
  readonly brokerName?: string | undefined;
  readonly cause?: unknown;
}
export type SendHeader = HeaderOf<(typeof SendMessageV2)['request']>;
export interface SendHints {}
export type SendInterceptor = (sending: Sending, next: (messages?: readonly OutgoingMessage[]) => Promise<unknown>) => Promise<unknown>;
export type SendKind = 'send' | 'oneway' | 'batch' | 'request' | 'transaction';
export declare const SendMessage: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    producerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopicQueueNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    sysFlag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    bornTimestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    flag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    properties: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    reconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    unitMode: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    maxReconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    batch: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    msgId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    transactionId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    batchUniqId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    recallHandle: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    MSG_REGION: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    TRACE_ON: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const SendMessageV2: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    producerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopicQueueNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    sysFlag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    bornTimestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    flag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    properties: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    reconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    unitMode: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    maxReconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    batch: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    msgId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    transactionId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    batchUniqId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    recallHandle: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    MSG_REGION: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    TRACE_ON: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export interface SendObserver {
  sent?(report: SendReport): void;
}
export interface SendOptions {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  readonly queue?: MessageQueue;
  readonly selector?: QueueSelector;
  readonly arg?: unknown;
  readonly shardingKey?: string;
}
export declare class SendPath {
  protected constructor();
  run<T>(sending: Sending, send: Send<T>): Promise<T>;
}
export interface SendPathParts {
  readonly connection: string;
  readonly interceptors: readonly SendInterceptor[];
  readonly observers: Observers;
  readonly clock: Clock;
}
export declare class SendQueue {
  constructor(options: { readonly clock: Clock; readonly countMax: number; readonly bytesMax: number });
  get inFlight(): number;
  get inFlightBytes(): number;
  get hasRoom(): boolean;
  enter(size: number, limits: AdmissionLimits): Promise<void> | undefined;
  whenRoom(limits: AdmissionLimits): Promise<void>;
  close(): void;
  leave(size: number): void;
  idle(): Promise<void>;
}
export declare const SendReplyMessage: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    producerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopicQueueNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    sysFlag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    bornTimestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    flag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    properties: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    reconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    unitMode: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    maxReconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    batch: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    msgId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    transactionId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    batchUniqId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    recallHandle: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    MSG_REGION: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    TRACE_ON: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare const SendReplyMessageV2: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    producerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopicQueueNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    sysFlag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    bornTimestamp: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    flag: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    properties: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    reconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    unitMode: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    maxReconsumeTimes: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    batch: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    msgId: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    queueOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    transactionId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    batchUniqId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    recallHandle: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    MSG_REGION: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    TRACE_ON: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export interface SendReport {
  readonly connection: string;
  readonly kind: SendKind;
  readonly topic: string;
  readonly errors: readonly (Error | undefined)[];
  readonly durationMs: number;
}
export interface SendResult {
  readonly status: SendStatus;
  readonly messageId: string;
  readonly offsetMessageId: string;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  readonly transactionId?: string | undefined;
  readonly regionId: string;
  readonly recallHandle?: string | undefined;
}
export type SendStatus = 'SEND_OK' | 'FLUSH_DISK_TIMEOUT' | 'FLUSH_SLAVE_TIMEOUT' | 'SLAVE_NOT_AVAILABLE';
export interface SendTrace extends OfTopic, Labelled {
  readonly type: 'Pub';
  readonly storeHost: string;
  readonly bodyLength: number;
  readonly durationMs: number;
  readonly kind: MessageKind;
  readonly offsetMessageId: string;
  readonly success: boolean;
}
export interface SendTracer {
  sent(trace: SentTrace): void;
}
export declare class Sender {
  protected constructor();
  send(payload: Payload, target: Target, limits: CallLimits & SendHints): Promise<Stored>;
  sendOneway(payload: Payload, target: Target, limits: CallLimits & SendHints): Promise<void>;
}
export interface SenderParts {
  readonly settings: ProducerSettings;
  readonly table: Pick<RouteTable, 'masterAddress' | 'publishQueues'>;
  readonly routes: Pick<RouteFinder, 'publishQueues'> & Partial<Pick<RouteFinder, 'refresh'>>;
  readonly calls: Pick<BrokerCalls, 'send' | 'sendOneway' | 'sendReply' | 'sendReplyOneway'>;
  readonly failover: Pick<FailoverLoop, 'suspect' | 'handsOver' | 'awaitsMaster'>;
  readonly brokerVersion: (address: string) => Promise<number | undefined>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly trace?: (() => SendTracer | undefined) | undefined;
}
export interface Sending {
  readonly kind: SendKind;
  readonly messages: readonly OutgoingMessage[];
  readonly shardingKey?: string | undefined;
}
export interface SentTrace {
  readonly group: string;
  readonly payload: Payload;
  readonly stored: Stored;
  readonly storeHost: string;
  readonly durationMs: number;
}
export type Serialization = 'JSON' | 'ROCKETMQ';
export interface ServerHook {
  before?(request: Request<Command>, route: Route): void;
  after?(request: Request<Command>, reply: Reply, durationMs: number): void;
}
export interface ServerParts {
  readonly connection: RocketMQConnection;
  readonly orchestrator: ConsumerOrchestrator;
  readonly gate: ReadyGate;
  readonly sources: SettingSources;
  readonly discovery?: DiscoveryService;
}
export interface Service {
  start(stopping?: AbortSignal): Promise<void>;
  stop(deadlineMs: number): Promise<void>;
  onFailure(listener: (reason: string) => void): void;
}
export declare const SetCommitlogReadMode: CheckedCommand<
  {
    readonly READ_AHEAD_MODE: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const SetMessageRequestMode: CheckedCommand<{}, {}>;
export declare const SetMessageRequestModeRequestBody: Body<
  Fielded<{
    readonly consumerGroup: DefaultedField<string>;
    readonly mode: DefaultedField<'POP' | 'PULL'>;
    readonly popShareQueueNum: DefaultedField<number>;
    readonly topic: DefaultedField<string>;
  }>
>;
export type SetMessageRequestModeRequestBody = BodyOf<typeof SetMessageRequestModeRequestBody>;
export interface Setting<T> extends SettingTraits {
  readonly fallback: T;
  readonly doc: string;
  readonly accepts: string;
  parse(text: string): T | undefined;
  print(value: T): string;
}
export interface SettingSource {
  readonly get: <T>(token: Type<T> | string | symbol) => T;
}
export interface SettingSources {
  readonly configured: ConfiguredListeners;
  readonly source: SettingSource;
}
export type SettingTable = Readonly<Record<string, Setting<any>>>;
export interface SettingTraits {
  readonly changeable?: boolean;
  readonly unit?: string;
  readonly secret?: boolean;
  readonly doubt?: (text: string) => string | undefined;
}
export type Setting_2<T extends string | number | boolean | object> = T | ((source: SettingSource) => T);
export type SettingsOf<T extends SettingTable> = {
  -readonly [K in keyof T]: T[K] extends Setting<infer V> ? V : never;
};
export interface SettingsReview {
  readonly refusals: readonly string[];
  readonly warnings: readonly SettingsWarning[];
}
export interface SettingsWarning {
  readonly message: string;
  readonly keys: readonly string[];
}
export type Shape = PayloadType<unknown> | StandardSchema;
export interface ShareFigures {
  readonly concurrency: number;
  readonly running: number;
}
export interface ShareSettings {
  readonly concurrency: number;
  readonly batchSizeMax: number;
  readonly batchWaitMs: number;
  readonly rateLimit?: RateLimit | undefined;
  readonly hungAfterMs?: number | undefined;
  readonly topics?: readonly string[] | undefined;
}
export interface SharedParts {
  readonly isolatedCalls: IsolatedCalls;
  readonly stopSignals: StopSignals;
  readonly cacheAccounts: Set<CacheAccount>;
}
export interface Sharing {
  readonly clientId: string;
  readonly queues: readonly MessageQueue[];
  readonly clientIds: readonly string[];
}
export interface ShrinkOptions extends ProcedureOptions {
  readonly queues: number;
}
export interface SignalSource {
  on(signal: StopSignal, listener: () => void): unknown;
  off(signal: StopSignal, listener: () => void): unknown;
}
export declare class Signer {
  isSmall(body: readonly Buffer[]): boolean;
  verify(ext: ReadonlyMap<string, string>, body: readonly Buffer[], secretKey: string): boolean;
  sign(ext: ReadonlyMap<string, string>, body: readonly Buffer[], secretKey: string): string;
  signHeader(command: Command, header: Readonly<Record<string, unknown>>, body: readonly Buffer[], keys: Keys): string | undefined;
}
export declare class SimpleConsumer implements GroupConsumer {
  readonly startedAt: number;
  protected constructor();
  get group(): string;
  get state(): ConsumerState;
  get subscribed(): readonly Subscription[];
  get problems(): readonly ReceiveProblem[];
  start(): Promise<void>;
  receive({ maxMessages, timeoutMs, signal }?: SimpleReceiveOptions): Promise<readonly ReceivedMessage[]>;
  ack(message: ReceivedMessage): Promise<void>;
  changeInvisibleTime(message: ReceivedMessage, invisibleTimeMs: number): Promise<void>;
  shutdown(deadlineMs?: number): Promise<void>;
  rebalance(): void;
  resetOffsets(): void;
  offsetsOf(): [MessageQueue, number][];
  runningInfo(): ConsumerRunningInfo;
  consumeDirectly(): never;
}
export interface SimpleConsumerOptions
  extends InvisibleTimeOption, Pick<PushConsumerOptions, 'group' | 'subscriptions' | 'consumeFromWhere' | 'consumeTimestamp'> {
  readonly orderly?: boolean;
  readonly maxReconsumeTimes?: number;
}
export interface SimpleConsumerParts extends Omit<PopSourceParts, 'firstQueues' | 'leaseCalls' | 'peers'> {
  readonly settings: SimpleConsumerSettings;
  readonly clientId: string;
  readonly routes: RouteFinder;
  readonly membership: ConsumerMembership;
  readonly redelivery: Pick<Redelivery, 'giveUp' | 'limitOf'>;
  readonly nameServers: () => readonly string[];
  readonly trace: TraceSource;
}
export interface SimpleConsumerSettings extends Pick<PushConsumerOptions, 'group' | 'subscriptions'> {
  readonly consumeFromWhere: ConsumeFromWhere_2;
  readonly consumeTimestamp: number | undefined;
  readonly invisibleTimeMs: number;
  readonly orderly: boolean;
  readonly maxReconsumeTimes: number | undefined;
}
export interface SimpleReceiveOptions {
  readonly maxMessages?: number;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}
export type SingleBrokerConfig = SettingsOf<typeof singleBrokerSettings>;
export interface SlaveLink {
  readonly status: {
    readonly isConnected: boolean;
    readonly masterOffset: number;
    readonly problem: string | undefined;
  };
  follow(haAddress: string | undefined): void;
  stop(): Promise<void>;
  runtimeInfo(): HARuntimeInfo;
}
export type SomeDelay = {
  [Key in keyof DelayOptions]-?: Required<Pick<DelayOptions, Key>>;
}[keyof DelayOptions];
export interface SpanSettings {
  readonly kind: number;
  readonly attributes: Record<string, AttributeValue>;
  readonly links?: {
    readonly context: never;
  }[];
}
export interface SqlIdempotencyOptions<Tx> {
  readonly transactions: SqlTransactions<Tx>;
  readonly table?: string;
  readonly transactionsMax?: number;
  readonly joinTransactions?: boolean;
}
export declare class SqlIdempotencyStore<Tx> implements IdempotencyStore {
  constructor(options: AdapterOptions<Tx> | SqlIdempotencyOptions<Tx>);
  get createTableSql(): string;
  prepare(): void;
  createTable(): Promise<void>;
  purge(): Promise<number>;
  transaction(): Tx;
  run(entry: IdempotencyEntry, work: () => Promise<void>): Promise<IdempotencyResult>;
  fingerprintOf(entry: IdempotencyEntry): Promise<string | undefined>;
}
export interface SqlStatement {
  readonly texts: readonly string[];
  readonly values: readonly (string | number)[];
}
export interface SqlTransactions<Tx> {
  runInTransaction<T>(work: (transaction: Tx) => Promise<T>, options?: DatabaseTransactionOptions): Promise<T>;
  execute(transaction: Tx, statement: SqlStatement): Promise<unknown>;
}
export type StandardResult<Output> =
  | {
      readonly value: Output;
      readonly issues?: undefined;
    }
  | {
      readonly issues: readonly {
        readonly message: string;
        readonly path?:
          | readonly (
              | PropertyKey
              | {
                  readonly key: PropertyKey;
                }
            )[]
          | undefined;
      }[];
    };
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => StandardResult<Output> | Promise<StandardResult<Output>>;
    readonly types?:
      | {
          readonly input: Input;
          readonly output: Output;
        }
      | undefined;
  };
}
export interface StartOptions extends ConsoleOptions {
  readonly host?: string;
  readonly port?: number;
  readonly allowAnonymous?: boolean;
}
export type StartTurn = (step: 'prepared' | 'joined') => Promise<boolean>;
export type StartupMode = 'fail' | 'retry' | 'background';
export type StopSignal = 'SIGTERM' | 'SIGINT';
export declare class StopSignals {
  constructor(flush: () => void, clock: Pick<Clock, 'nextTurn'>);
  observe(observer: () => void): () => void;
}
export type StoreConfig = SettingsOf<typeof storeSettings>;
export declare class StoreConfigurationError extends Error {
  readonly name = 'StoreConfigurationError';
}
export interface StoreFigures {
  readonly minPhysicalOffset: number;
  readonly maxPhysicalOffset: number;
  readonly flushedPhysicalOffset: number;
  readonly dispatchBehindBytes: number;
  readonly putTimes: number;
  readonly putSize: number;
  readonly putFailedTimes: number;
  readonly putTimeMaxMs: number;
  readonly putDistribution: readonly (readonly [name: string, count: number])[];
  readonly putLatencies: readonly number[];
  readonly getFoundTimes: number;
  readonly getMissTimes: number;
  readonly getMessageCount: number;
  readonly getTimeMaxMs: number;
  readonly diskRatio: DiskUse;
}
export declare class StoreHealth {
  constructor(logger: Logger);
  get status(): StoreStatus;
  get isRunning(): boolean;
  get isWritable(): boolean;
  get acceptsCopies(): boolean;
  get reason(): string;
  started(): void;
  closed(): void;
  diskFull(reason: string, hasReserve?: boolean): void;
  diskHasRoom(): void;
  fail(reason: string): void;
  syncFailed(error: unknown): void;
  onFailure(listener: (reason: string) => void): void;
}
export interface StorePeriod {
  readonly begin?: number | undefined;
  readonly end?: number | undefined;
}
export declare class StoreReader {
  protected constructor();
  brokersOf(topic: string, limits: AdminCallLimits): Promise<readonly BrokerAddress[]>;
  queues(address: string, topic: string, limits: AdminCallLimits): Promise<readonly TopicQueue[]>;
  ranges(address: string, topic: string, limits: AdminCallLimits): Promise<readonly QueueRange[]>;
  offsetAt(address: string, queue: MessageQueue, timestamp: number, limits: AdminCallLimits): Promise<number>;
  rangeInPeriod(address: string, stored: TopicQueue, options: StorePeriod & AdminCallLimits): Promise<QueueRange>;
  committed(address: string, queue: MessageQueue, group: string, limits: AdminCallLimits): Promise<number>;
  position(address: string, queue: MessageQueue, group: string, limits: AdminCallLimits): Promise<number | undefined>;
  read(range: QueueRange, limits: AdminCallLimits): AsyncIterable<MessageExt>;
  pages({ address, queue, from, to }: QueueRange, limits: AdminCallLimits): AsyncIterable<readonly MessageExt[]>;
  withKey(address: string, query: IndexQuery, limits: AdminCallLimits): Promise<Indexed>;
  withId(address: string, topic: string, id: string, limits: AdminCallLimits): Promise<readonly MessageExt[]>;
  copies(address: string, topic: string, id: string, limits: AdminCallLimits): Promise<Indexed>;
  withRoot(address: string, topic: string, id: string, limits: AdminCallLimits): Promise<Indexed>;
}
export interface StoreReplication {
  readonly role: StoreRole;
  readonly config: {
    readonly slaveTimeout: number;
  };
}
export type StoreRole = 'sync-master' | 'slave' | 'elected-master' | 'elected-slave';
export type StoreStatus =
  | {
      readonly kind: 'new';
    }
  | {
      readonly kind: 'running';
    }
  | {
      readonly kind: 'failed';
      readonly reason: string;
    }
  | {
      readonly kind: 'closed';
    };
export interface Stored {
  readonly status: SendStatus;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  readonly msgId: string;
  readonly transactionId: string | undefined;
  readonly recallHandle?: string | undefined;
  readonly regionId: string;
}
export interface StreamListener {
  data(chunk: Buffer): void;
  drained(): void;
  closed(reason: string): void;
}
export interface Subscription {
  readonly topic: string;
  readonly type: MessageSelector['type'];
  readonly expression: string;
  readonly tags: ReadonlySet<string>;
  readonly tagCodes: readonly number[];
  readonly version: number;
}
export interface SubscriptionConflict {
  readonly topic: string;
  readonly variants: readonly {
    readonly expression: string | undefined;
    readonly clientIds: readonly string[];
  }[];
}
export declare const SubscriptionData: Body<
  Fielded<{
    readonly classFilterMode: DefaultedField<boolean>;
    readonly codeSet: DefaultedField<readonly number[]>;
    readonly expressionType: DefaultedField<string>;
    readonly subString: DefaultedField<string>;
    readonly subVersion: DefaultedField<number>;
    readonly tagsSet: DefaultedField<readonly string[]>;
    readonly topic: DefaultedField<string>;
  }>
>;
export type SubscriptionData = BodyOf<typeof SubscriptionData>;
export declare const SubscriptionGroupConfig: Body<
  Fielded<{
    readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
    readonly brokerId: DefaultedField<number>;
    readonly consumeBroadcastEnable: DefaultedField<boolean>;
    readonly consumeEnable: DefaultedField<boolean>;
    readonly consumeFromMinEnable: DefaultedField<boolean>;
    readonly consumeMessageOrderly: DefaultedField<boolean>;
    readonly consumeTimeoutMinute: DefaultedField<number>;
    readonly groupName: DefaultedField<string>;
    readonly groupRetryPolicy: DefaultedField<
      Fielded<{
        readonly customizedRetryPolicy: BodyField<
          Fielded<{
            readonly next: DefaultedField<readonly number[]>;
          }>
        >;
        readonly exponentialRetryPolicy: BodyField<
          Fielded<{
            readonly initial: DefaultedField<number>;
            readonly max: DefaultedField<number>;
            readonly multiplier: DefaultedField<number>;
          }>
        >;
        readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
      }>
    >;
    readonly groupSysFlag: DefaultedField<number>;
    readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
    readonly retryMaxTimes: DefaultedField<number>;
    readonly retryQueueNums: DefaultedField<number>;
    readonly subscriptionDataSet: BodyField<
      readonly Fielded<{
        readonly expression: DefaultedField<string>;
        readonly expressionType: DefaultedField<string>;
        readonly topic: DefaultedField<string>;
        readonly version: DefaultedField<number>;
      }>[]
    >;
    readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
  }>
>;
export type SubscriptionGroupConfig = BodyOf<typeof SubscriptionGroupConfig>;
export declare const SubscriptionGroupList: Body<
  Fielded<{
    readonly groupConfigList: DefaultedField<
      readonly Fielded<{
        readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
        readonly brokerId: DefaultedField<number>;
        readonly consumeBroadcastEnable: DefaultedField<boolean>;
        readonly consumeEnable: DefaultedField<boolean>;
        readonly consumeFromMinEnable: DefaultedField<boolean>;
        readonly consumeMessageOrderly: DefaultedField<boolean>;
        readonly consumeTimeoutMinute: DefaultedField<number>;
        readonly groupName: DefaultedField<string>;
        readonly groupRetryPolicy: DefaultedField<
          Fielded<{
            readonly customizedRetryPolicy: BodyField<
              Fielded<{
                readonly next: DefaultedField<readonly number[]>;
              }>
            >;
            readonly exponentialRetryPolicy: BodyField<
              Fielded<{
                readonly initial: DefaultedField<number>;
                readonly max: DefaultedField<number>;
                readonly multiplier: DefaultedField<number>;
              }>
            >;
            readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
          }>
        >;
        readonly groupSysFlag: DefaultedField<number>;
        readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
        readonly retryMaxTimes: DefaultedField<number>;
        readonly retryQueueNums: DefaultedField<number>;
        readonly subscriptionDataSet: BodyField<
          readonly Fielded<{
            readonly expression: DefaultedField<string>;
            readonly expressionType: DefaultedField<string>;
            readonly topic: DefaultedField<string>;
            readonly version: DefaultedField<number>;
          }>[]
        >;
        readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
      }>[]
    >;
  }>
>;
export type SubscriptionGroupList = BodyOf<typeof SubscriptionGroupList>;
export declare const SubscriptionGroupWrapper: Body<
  Fielded<{
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly forbiddenTable: DefaultedField<ReadonlyMap<string, ReadonlyMap<string, number>>>;
    readonly subscriptionGroupTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
          readonly brokerId: DefaultedField<number>;
          readonly consumeBroadcastEnable: DefaultedField<boolean>;
          readonly consumeEnable: DefaultedField<boolean>;
          readonly consumeFromMinEnable: DefaultedField<boolean>;
          readonly consumeMessageOrderly: DefaultedField<boolean>;
          readonly consumeTimeoutMinute: DefaultedField<number>;
          readonly groupName: DefaultedField<string>;
          readonly groupRetryPolicy: DefaultedField<
            Fielded<{
              readonly customizedRetryPolicy: BodyField<
                Fielded<{
                  readonly next: DefaultedField<readonly number[]>;
                }>
              >;
              readonly exponentialRetryPolicy: BodyField<
                Fielded<{
                  readonly initial: DefaultedField<number>;
                  readonly max: DefaultedField<number>;
                  readonly multiplier: DefaultedField<number>;
                }>
              >;
              readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
            }>
          >;
          readonly groupSysFlag: DefaultedField<number>;
          readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
          readonly retryMaxTimes: DefaultedField<number>;
          readonly retryQueueNums: DefaultedField<number>;
          readonly subscriptionDataSet: BodyField<
            readonly Fielded<{
              readonly expression: DefaultedField<string>;
              readonly expressionType: DefaultedField<string>;
              readonly topic: DefaultedField<string>;
              readonly version: DefaultedField<number>;
            }>[]
          >;
          readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
        }>
      >
    >;
  }>
>;
export type SubscriptionGroupWrapper = BodyOf<typeof SubscriptionGroupWrapper>;
export interface SurveyParts {
  readonly group: string;
  readonly clientId: string;
  readonly calls: Pick<BrokerCalls, 'ask' | 'runningInfo' | 'groupSubscriptions'>;
  readonly membership: Pick<ConsumerMembership, 'knownAt' | 'renewAt' | 'sessionAt'>;
  readonly callTimeoutMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}
export declare const SuspendConsumer: CheckedCommand<{}, {}>;
export declare const SwitchTimerEngine: CheckedCommand<
  {
    readonly E_T: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const SyncStateSet: Body<
  Fielded<{
    readonly syncStateSet: DefaultedField<readonly number[]>;
    readonly syncStateSetEpoch: DefaultedField<number>;
  }>
>;
export type SyncStateSet = BodyOf<typeof SyncStateSet>;
export declare const SysFlag: {
  readonly COMPRESSED: 1;
  readonly MULTI_TAGS: 2;
  readonly TRANSACTION_PREPARED: 4;
  readonly TRANSACTION_COMMIT: 8;
  readonly TRANSACTION_ROLLBACK: 12;
  readonly BORN_HOST_V6: 16;
  readonly STORE_HOST_V6: 32;
  readonly NEED_UNWRAP: 64;
  readonly INNER_BATCH: 128;
  readonly COMPRESSION_LZ4: number;
  readonly COMPRESSION_ZSTD: number;
  readonly COMPRESSION_ZLIB: number;
};
export declare class SystemClock implements Clock {
  now(): number;
  monotonic(): number;
  after(delayMs: number, callback: () => void, kind?: 'timeout'): Timer;
  nextTurn(callback: () => void): void;
}
export declare const TIMER_TOPIC = 'rmq_sys_wheel_timer';
export declare const TRACE_TOPIC = 'RMQ_SYS_TRACE_TOPIC';
export declare const TRANSACTION_GROUP = 'CID_RMQ_SYS_TRANS';
export declare const TRANSIENT_PREFIX = '__RMQ.TRANSIENT.';
export declare const TRANS_CHECK_MAX_TIME_TOPIC = 'TRANS_CHECK_MAX_TIME_TOPIC';
export declare const TRANS_HALF_TOPIC = 'RMQ_SYS_TRANS_HALF_TOPIC';
export declare const TRANS_OP_HALF_TOPIC = 'RMQ_SYS_TRANS_OP_HALF_TOPIC';
export interface TableGate extends TopicListener_2 {
  copied(): Promise<void>;
  queueEndsCopied(): Promise<void>;
  aligned(): Promise<void>;
  readonly problem: string | undefined;
}
export interface TakeBackupOptions extends BackupOptions {
  readonly source: {
    begin(options: { allowStale?: boolean; signal?: AbortSignal }): Promise<BackupManifest>;
    read(
      place: {
        backupId: string;
        table?: string;
        position: number;
      },
      limits: {
        signal?: AbortSignal;
      },
    ): Promise<Buffer>;
    end(backupId: string): Promise<void>;
  };
  readonly secretKey?: string | undefined;
  readonly allowStale?: boolean;
}
export type Target = 'any' | ((queues: readonly MessageQueue[]) => MessageQueue | undefined);
export type Task = () => Promise<void>;
export type Terminal = Pick<ProcessDoor, 'stdout' | 'stderr' | 'signals'>;
export interface Timeline {
  readonly events: Clock;
  readonly upkeep: Clock;
  readonly isSkipping: boolean;
  pause(delayMs: number, callback: () => void): Timer;
  watch(nextWork: () => NextWork): Timer;
  noteActivity(): void;
}
export interface Timer {
  cancel(): void;
}
export declare const TimerMetricsSerializeWrapper: Body<
  Fielded<{
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly timingCount: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly count: DefaultedField<number>;
          readonly timeStamp: DefaultedField<number>;
        }>
      >
    >;
  }>
>;
export type TimerMetricsSerializeWrapper = BodyOf<typeof TimerMetricsSerializeWrapper>;
export type Timer_2 = ReturnType<Clock_2['after']>;
export declare class TlsClient {
  constructor(options: TlsClientOptions, files: FileSystem, names?: Readonly<Record<'ca' | 'servername', string>>);
  secure(socket: Socket, host: string): Promise<TLSSocket>;
}
export interface TlsClientOptions extends TlsMaterial {
  readonly servername?: string | undefined;
  readonly rejectUnauthorized?: boolean | undefined;
  readonly checkServerIdentity?: ((host: string, certificate: PeerCertificate) => Error | undefined) | undefined;
}
export interface TlsMaterial {
  readonly ca?: PemSource | readonly PemSource[] | undefined;
  readonly cert?: PemSource | undefined;
  readonly key?: PemSource | undefined;
  readonly passphrase?: string | undefined;
  readonly ciphers?: string | undefined;
  readonly minVersion?: SecureVersion | undefined;
  readonly maxVersion?: SecureVersion | undefined;
}
export interface TlsOptions extends TlsClientOptions {
  readonly configFile?: string | undefined;
}
export declare class TlsServer {
  constructor(options: TlsServerOptions);
  start(): void;
  stop(): Promise<void>;
  greet(socket: Socket, serve: (socket: Socket, first?: Buffer) => void): void;
}
export interface TlsServerOptions {
  readonly settings: TlsSettings;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly makeCertificate?: () => Promise<SecureContextOptions>;
}
export type TlsSettings = SettingsOf<typeof tlsSettings>;
export type Topic<Out> = string | TopicRef<never, Out>;
export declare class TopicAdmin {
  protected constructor();
  createOrUpdate(settings: TopicSettings, target?: AdminTarget, limits?: AdminCallLimits): Promise<void>;
  put(config: TopicConfig, address: string, limits?: AdminCallLimits): Promise<void>;
  delete(topic: string, target?: AdminTarget, limits?: AdminCallLimits): Promise<void>;
  list(limits?: AdminCallLimits): Promise<readonly string[] & WithNotices>;
  route(topic: string, limits?: AdminCallLimits): Promise<TopicRouteData | undefined>;
  routes(topic: string, limits?: AdminCallLimits): Promise<ReadonlyMap<string, TopicRouteData | undefined>>;
  config(topic: string, address: string, limits?: AdminCallLimits): Promise<TopicConfig | undefined>;
  configs(address: string, limits?: AdminCallLimits): Promise<ReadonlyMap<string, TopicConfig>>;
  stats(topic: string, limits?: AdminCallLimits): Promise<readonly (readonly [MessageQueue, TopicOffset])[]>;
  queuesAt(topic: string, address: string, limits?: AdminCallLimits): Promise<readonly MessageQueue[]>;
  groups(topic: string, limits?: AdminCallLimits): Promise<readonly string[]>;
  groupsAt(topic: string, address: string, limits?: AdminCallLimits): Promise<readonly string[]>;
  brokersOf(topic: string, limits?: AdminCallLimits): Promise<readonly string[]>;
}
export declare const TopicChanges: Body<
  Fielded<{
    readonly changed: DefaultedField<readonly string[]>;
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly topicConfigTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          attributes: DefaultedField<ReadonlyMap<string, string>>;
          order: DefaultedField<boolean>;
          perm: DefaultedField<number>;
          readQueueNums: DefaultedField<number>;
          topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
          topicName: DefaultedField<string>;
          topicSysFlag: DefaultedField<number>;
          writeQueueNums: DefaultedField<number>;
        }>
      >
    >;
  }>
>;
export type TopicChanges = BodyOf<typeof TopicChanges>;
export declare const TopicConfig: Body<
  Fielded<{
    attributes: DefaultedField<ReadonlyMap<string, string>>;
    order: DefaultedField<boolean>;
    perm: DefaultedField<number>;
    readQueueNums: DefaultedField<number>;
    topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
    topicName: DefaultedField<string>;
    topicSysFlag: DefaultedField<number>;
    writeQueueNums: DefaultedField<number>;
  }>
>;
export type TopicConfig = BodyOf<typeof TopicConfig>;
export declare const TopicConfigAndMappingSerializeWrapper: Body<
  Fielded<{
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly mappingDataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly topicConfigTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          attributes: DefaultedField<ReadonlyMap<string, string>>;
          order: DefaultedField<boolean>;
          perm: DefaultedField<number>;
          readQueueNums: DefaultedField<number>;
          topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
          topicName: DefaultedField<string>;
          topicSysFlag: DefaultedField<number>;
          writeQueueNums: DefaultedField<number>;
        }>
      >
    >;
    readonly topicQueueMappingDetailMap: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly bname: BodyField<string>;
          readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
          readonly dirty: DefaultedField<boolean>;
          readonly epoch: DefaultedField<number>;
          readonly scope: DefaultedField<string>;
          readonly topic: BodyField<string>;
          readonly totalQueues: DefaultedField<number>;
          readonly hostedQueues: DefaultedField<
            ReadonlyMap<
              number,
              readonly Fielded<{
                readonly bname: BodyField<string>;
                readonly endOffset: DefaultedField<number>;
                readonly gen: DefaultedField<number>;
                readonly logicOffset: DefaultedField<number>;
                readonly queueId: DefaultedField<number>;
                readonly startOffset: DefaultedField<number>;
                readonly timeOfEnd: DefaultedField<number>;
                readonly timeOfStart: DefaultedField<number>;
              }>[]
            >
          >;
        }>
      >
    >;
    readonly topicQueueMappingInfoMap: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          bname: BodyField<string>;
          currIdMap: DefaultedField<ReadonlyMap<number, number>>;
          dirty: DefaultedField<boolean>;
          epoch: DefaultedField<number>;
          scope: DefaultedField<string>;
          topic: BodyField<string>;
          totalQueues: DefaultedField<number>;
        }>
      >
    >;
  }>
>;
export type TopicConfigAndMappingSerializeWrapper = BodyOf<typeof TopicConfigAndMappingSerializeWrapper>;
export declare const TopicConfigAndQueueMapping: Body<
  Fielded<{
    readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
    readonly order: DefaultedField<boolean>;
    readonly perm: DefaultedField<number>;
    readonly readQueueNums: DefaultedField<number>;
    readonly topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
    readonly topicName: DefaultedField<string>;
    readonly topicSysFlag: DefaultedField<number>;
    readonly writeQueueNums: DefaultedField<number>;
    readonly mappingDetail: BodyField<
      Fielded<{
        readonly bname: BodyField<string>;
        readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
        readonly dirty: DefaultedField<boolean>;
        readonly epoch: DefaultedField<number>;
        readonly scope: DefaultedField<string>;
        readonly topic: BodyField<string>;
        readonly totalQueues: DefaultedField<number>;
        readonly hostedQueues: DefaultedField<
          ReadonlyMap<
            number,
            readonly Fielded<{
              readonly bname: BodyField<string>;
              readonly endOffset: DefaultedField<number>;
              readonly gen: DefaultedField<number>;
              readonly logicOffset: DefaultedField<number>;
              readonly queueId: DefaultedField<number>;
              readonly startOffset: DefaultedField<number>;
              readonly timeOfEnd: DefaultedField<number>;
              readonly timeOfStart: DefaultedField<number>;
            }>[]
          >
        >;
      }>
    >;
  }>
>;
export type TopicConfigAndQueueMapping = BodyOf<typeof TopicConfigAndQueueMapping>;
export declare const TopicConfigSerializeWrapper: Body<
  Fielded<{
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly topicConfigTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          attributes: DefaultedField<ReadonlyMap<string, string>>;
          order: DefaultedField<boolean>;
          perm: DefaultedField<number>;
          readQueueNums: DefaultedField<number>;
          topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
          topicName: DefaultedField<string>;
          topicSysFlag: DefaultedField<number>;
          writeQueueNums: DefaultedField<number>;
        }>
      >
    >;
  }>
>;
export type TopicConfigSerializeWrapper = BodyOf<typeof TopicConfigSerializeWrapper>;
export interface TopicDefaults {
  readonly createTopicKey: string;
  readonly defaultTopicQueueNums: number;
}
export interface TopicDefinition {
  readonly topic: string;
  readonly tag?: string;
  readonly type?: TopicType;
  readonly payload: Shape;
  readonly reply?: Shape;
  readonly codec?: Codec;
}
export declare class TopicDeletions {
  ends: DeletionEnds;
  isRemoving: boolean;
  protected constructor();
  load(): void;
  has(message: { readonly topic: string; readonly physicalOffset: number }): boolean;
  delete(topics: readonly string[], before?: number): Promise<void>;
  complete(): Promise<void>;
  settle(logEnd: number): Promise<void>;
  drained(): Promise<void>;
}
export interface TopicDeletionsOptions {
  readonly files: FileSystem;
  readonly clock: TurnClock;
  readonly root: string;
  readonly log: {
    readonly minOffset: number;
    durableStart(): Promise<number>;
    flush(): Promise<void>;
  };
  readonly queues: QueueTable;
  readonly addedOffset: () => number;
}
export type TopicFilterType = (typeof topicFilterTypes)[number];
export type TopicKind = 'normal' | 'retry' | 'dead-letter' | 'system';
export declare const TopicList: Body<
  Fielded<{
    readonly brokerAddr: BodyField<string>;
    readonly topicList: DefaultedField<readonly string[]>;
  }>
>;
export type TopicList = BodyOf<typeof TopicList>;
export declare function TopicListener<In, Out, Reply>(
  topic: TopicRef<In, Out, Reply>,
  options: Batched<TopicListenerOptions>,
): TopicMethodDecorator<Out[], unknown>;
export declare function TopicListener<In, Out, Reply, ReplyIn = unknown>(
  topic: TopicRef<In, Out, Reply, Undeclared, ReplyIn>,
  options: TopicListenerOptions,
): TopicMethodDecorator<Out, Returned<Reply, ReplyIn>>;
export type TopicListenerOptions = Omit<RocketMQListenerOptions, 'topic' | 'selector' | 'codec'>;
export interface TopicListener_2 {
  beforeQueue(record: Destination_2): Promise<void> | undefined;
  beforeMarker?(tables: readonly string[], physicalOffset: number): Promise<void> | undefined;
  beforeDeletion(topic: string): Promise<void> | undefined;
  afterDeletion?(): Promise<void> | undefined;
}
export type TopicMethod<Payload, Reply> = (
  payload: Payload,
  ...more: never[]
) => Result<Reply> | Promise<Result<Reply>> | Observable<Result<Reply>>;
export type TopicMethodDecorator<Payload, Reply> = <M extends TopicMethod<Payload, Reply>>(
  target: object,
  key: string | symbol,
  descriptor: TypedPropertyDescriptor<M>,
) => void;
export declare const TopicOffset: Body<
  Fielded<{
    readonly lastUpdateTimestamp: DefaultedField<number>;
    readonly maxOffset: DefaultedField<number>;
    readonly minOffset: DefaultedField<number>;
  }>
>;
export type TopicOffset = BodyOf<typeof TopicOffset>;
export type TopicProvisioning = 'create' | 'check' | 'off';
export interface TopicQueue extends TopicOffset {
  readonly queue: MessageQueue;
}
export declare const TopicQueueMappingDetail: Body<
  Fielded<{
    readonly bname: BodyField<string>;
    readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
    readonly dirty: DefaultedField<boolean>;
    readonly epoch: DefaultedField<number>;
    readonly scope: DefaultedField<string>;
    readonly topic: BodyField<string>;
    readonly totalQueues: DefaultedField<number>;
    readonly hostedQueues: DefaultedField<
      ReadonlyMap<
        number,
        readonly Fielded<{
          readonly bname: BodyField<string>;
          readonly endOffset: DefaultedField<number>;
          readonly gen: DefaultedField<number>;
          readonly logicOffset: DefaultedField<number>;
          readonly queueId: DefaultedField<number>;
          readonly startOffset: DefaultedField<number>;
          readonly timeOfEnd: DefaultedField<number>;
          readonly timeOfStart: DefaultedField<number>;
        }>[]
      >
    >;
  }>
>;
export type TopicQueueMappingDetail = BodyOf<typeof TopicQueueMappingDetail>;
export declare const TopicQueueMappingInfo: Body<
  Fielded<{
    bname: BodyField<string>;
    currIdMap: DefaultedField<ReadonlyMap<number, number>>;
    dirty: DefaultedField<boolean>;
    epoch: DefaultedField<number>;
    scope: DefaultedField<string>;
    topic: BodyField<string>;
    totalQueues: DefaultedField<number>;
  }>
>;
export type TopicQueueMappingInfo = BodyOf<typeof TopicQueueMappingInfo>;
export declare const TopicQueueMappingSerializeWrapper: Body<
  Fielded<{
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly topicQueueMappingInfoMap: BodyField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly bname: BodyField<string>;
          readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
          readonly dirty: DefaultedField<boolean>;
          readonly epoch: DefaultedField<number>;
          readonly scope: DefaultedField<string>;
          readonly topic: BodyField<string>;
          readonly totalQueues: DefaultedField<number>;
          readonly hostedQueues: DefaultedField<
            ReadonlyMap<
              number,
              readonly Fielded<{
                readonly bname: BodyField<string>;
                readonly endOffset: DefaultedField<number>;
                readonly gen: DefaultedField<number>;
                readonly logicOffset: DefaultedField<number>;
                readonly queueId: DefaultedField<number>;
                readonly startOffset: DefaultedField<number>;
                readonly timeOfEnd: DefaultedField<number>;
                readonly timeOfStart: DefaultedField<number>;
              }>[]
            >
          >;
        }>
      >
    >;
  }>
>;
export type TopicQueueMappingSerializeWrapper = BodyOf<typeof TopicQueueMappingSerializeWrapper>;
export interface TopicRef<In = unknown, Out = In, Reply = unknown, Type extends TopicType = Undeclared, ReplyIn = unknown> {
  readonly topic: string;
  readonly tag: string | undefined;
  readonly codec: Codec;
  readonly type?: Type;
  readonly [brand]: TopicTypes<In, Out, Reply, ReplyIn>;
}
export declare const TopicRouteData: Body<
  Fielded<{
    readonly brokerDatas: DefaultedField<
      readonly Fielded<{
        readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
        readonly brokerName: DefaultedField<string>;
        readonly cluster: DefaultedField<string>;
        readonly enableActingMaster: DefaultedField<boolean>;
        readonly zoneName: BodyField<string>;
      }>[]
    >;
    readonly filterServerTable: DefaultedField<ReadonlyMap<string, readonly string[]>>;
    readonly orderTopicConf: BodyField<string>;
    readonly queueDatas: DefaultedField<
      readonly Fielded<{
        readonly brokerName: DefaultedField<string>;
        readonly perm: DefaultedField<number>;
        readonly readQueueNums: DefaultedField<number>;
        readonly topicSysFlag: DefaultedField<number>;
        readonly writeQueueNums: DefaultedField<number>;
      }>[]
    >;
    readonly topicQueueMappingByBroker: BodyField<
      ReadonlyMap<
        string,
        Fielded<{
          bname: BodyField<string>;
          currIdMap: DefaultedField<ReadonlyMap<number, number>>;
          dirty: DefaultedField<boolean>;
          epoch: DefaultedField<number>;
          scope: DefaultedField<string>;
          topic: BodyField<string>;
          totalQueues: DefaultedField<number>;
        }>
      >
    >;
  }>
>;
export type TopicRouteData = BodyOf<typeof TopicRouteData>;
export interface TopicSettings {
  readonly topic: string;
  readonly readQueueNums?: number;
  readonly writeQueueNums?: number;
  readonly perm?: number;
  readonly order?: boolean;
  readonly attributes?: ReadonlyMap<string, string>;
}
export declare const TopicStatsTable: Body<
  Fielded<{
    readonly offsetTable: DefaultedField<
      QueueEntries<
        Fielded<{
          readonly lastUpdateTimestamp: DefaultedField<number>;
          readonly maxOffset: DefaultedField<number>;
          readonly minOffset: DefaultedField<number>;
        }>
      >
    >;
    readonly topicPutTps: DefaultedField<number>;
  }>
>;
export type TopicStatsTable = BodyOf<typeof TopicStatsTable>;
export interface TopicSummary {
  readonly topic: string;
  readonly kind: TopicKind;
  readonly readQueues: number;
  readonly writeQueues: number;
  readonly brokers: readonly {
    readonly brokerName: string;
    readonly config: TopicConfig;
  }[];
}
export declare const TopicSysFlag: {
  readonly UNIT: 1;
  readonly UNIT_SUB: 2;
};
export type TopicType = (typeof topicTypes)[number];
export interface TopicTypes<In, Out, Reply, ReplyIn> {
  readonly send?: (payload: In) => void;
  readonly receive?: Out;
  readonly reply?: Reply;
  readonly respond?: ReplyIn;
}
export type Topics<D extends Readonly<Record<string, TopicDefinition>>> = {
  readonly [K in keyof D]: TopicRef<
    InOf<D[K]['payload']>,
    OutOf<D[K]['payload']>,
    D[K] extends {
      reply: infer R;
    }
      ? OutOf<R>
      : unknown,
    D[K] extends {
      type: infer T extends TopicType;
    }
      ? T
      : Undeclared,
    D[K] extends {
      reply: infer R;
    }
      ? InOf<R>
      : unknown
  >;
};
export declare class TraceAdmin {
  protected constructor();
  ofMessage(messageId: string, options?: TraceQuery): Promise<readonly MessageTrace[] & WithNotices>;
}
export interface TraceQuery extends AdminCallLimits {
  readonly traceTopic?: string;
  readonly begin?: number;
  readonly end?: number;
  readonly maxNum?: number;
}
export type TraceRecord = SendTrace | ConsumeStartTrace | ConsumeEndTrace | TransactionTrace | RecallTrace;
export type TraceSource<T extends Tracer = Tracer> = (() => T | undefined) | undefined;
export interface Tracer {
  polled(group: string, messages: readonly ReceivedMessage[]): void;
  recalled(recall: Promise<string>, about: Pick<RecallTrace, 'group' | 'topic' | 'messageId'>): Promise<string>;
  transactionEnded(about: Omit<TransactionTrace, 'type' | 'timestamp' | 'regionId' | 'kind'>): void;
}
export interface TracingApi {
  readonly trace: {
    getTracer(name: string): {
      startSpan(name: string, settings: SpanSettings, context: never): TracingSpan;
    };
    setSpan(context: never, span: never): unknown;
    getSpanContext(context: never): unknown;
  };
  readonly context: {
    active(): unknown;
    with<T>(context: never, run: () => T): T;
  };
  readonly propagation: {
    inject(context: never, carrier: Record<string, string>): void;
    extract(context: never, carrier: unknown): unknown;
  };
  readonly ROOT_CONTEXT: unknown;
  readonly SpanKind: {
    readonly PRODUCER: number;
    readonly CONSUMER: number;
    readonly CLIENT: number;
  };
  readonly SpanStatusCode: {
    readonly ERROR: number;
  };
}
export interface TracingSpan {
  setStatus(status: { readonly code: number; readonly message?: string }): unknown;
  setAttribute(name: string, value: string): unknown;
  setAttributes?(attributes: Record<string, AttributeValue>): unknown;
  recordException(error: Error): void;
  end(): void;
}
export declare const TrackCall: CheckedCommand<
  {
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly messages: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly step: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly crashesMax: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly mayWait: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly outcome: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {
    readonly crashCount: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly needsIsolation: {
      kind: Kind<boolean>;
      optional: false;
      short: string | undefined;
    };
    readonly isBusy: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly limits: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly quietMs: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly lingerMs: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    readonly isConvicted: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly hasDeadLetter: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly isSearchOver: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export declare class TransactionAdmin {
  protected constructor();
  open(options?: WaitingOptions): Promise<MessagePage<OpenTransaction>>;
  givenUp(
    options?: WaitingOptions & {
      readonly pendingOnly?: boolean;
    },
  ): Promise<MessagePage<OpenTransaction>>;
  resumeCheck(
    topic: string,
    offsetMessageId: string,
    {
      address,
      ...limits
    }?: AdminCallLimits & {
      readonly address?: string;
    },
  ): Promise<void>;
}
export interface TransactionCall {
  readonly payload: unknown;
  readonly arg: unknown;
  readonly work?: LocalWork | undefined;
}
export declare class TransactionEndedError extends Error {
  readonly name = 'TransactionEndedError';
}
export declare class TransactionFailedError extends Error {
  readonly transactionState: 'rollback' | 'unknown';
  readonly name = 'TransactionFailedError';
  constructor(
    transactionState: 'rollback' | 'unknown',
    message: string,
    options?: {
      readonly cause?: unknown;
    },
  );
}
export interface TransactionListener<A = unknown> {
  executeLocalTransaction(message: OutgoingMessage, arg: A, transaction: LocalTransaction): TransactionState | Promise<TransactionState>;
  checkLocalTransaction(message: ReceivedMessage): TransactionState | Promise<TransactionState>;
}
export interface TransactionListenerOptions<In = unknown, Out = In> {
  readonly name?: string;
  readonly topic?: Setting_2<string> | TopicRef<In, Out>;
  readonly tag?: Setting_2<string>;
  readonly codec?: Codec;
  readonly connection?: Setting_2<string>;
}
export declare const TransactionListener_2: <In, Out>(
  options?: TransactionListenerOptions<In, Out>,
) => (target: ListenerClass<Out>) => void;
export interface TransactionMessage<T = unknown> {
  readonly transactionId: string;
  readonly topic: string;
  readonly tag: string | undefined;
  readonly keys: readonly string[];
  readonly properties: ReadonlyMap<string, string>;
  readonly payload: T;
}
export declare const TransactionMetricsSerializeWrapper: Body<
  Fielded<{
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly transactionCount: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly count: DefaultedField<number>;
          readonly timeStamp: DefaultedField<number>;
        }>
      >
    >;
  }>
>;
export type TransactionMetricsSerializeWrapper = BodyOf<typeof TransactionMetricsSerializeWrapper>;
export interface TransactionOptions {
  readonly listener?: string;
}
export declare class TransactionProducer extends Producer {
  protected constructor();
  get pendingChecks(): number;
  start(): Promise<void>;
  shutdown(deadlineMs?: number): Promise<void>;
  sendInTransaction<A = undefined>(message: OutgoingMessage, arg: A, options?: TransactionSendOptions): Promise<TransactionSendResult>;
  answersFor(listener: string | undefined): boolean;
  takeCheck(question: CheckQuestion): boolean;
}
export interface TransactionProducerOptions extends ProducerOptions {
  readonly listeners: Readonly<Record<string, TransactionListener<any>>>;
  readonly checkConcurrencyMax?: number;
  readonly checkRequestHoldMax?: number;
  readonly topics?: readonly string[];
}
export interface TransactionProducerParts extends ProducerParts {
  readonly transactions: TransactionSettings;
  readonly calls: Pick<BrokerCalls, 'endTransaction'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly routes: Pick<RouteFinder, 'watch' | 'refresh'>;
  readonly logger: Logger;
  readonly trace?: TraceSource;
}
export interface TransactionSendOptions extends Pick<SendOptions, 'timeoutMs' | 'signal' | 'queue' | 'selector' | 'shardingKey'> {
  readonly listener?: string;
}
export interface TransactionSendResult extends SendResult {
  readonly transactionId: string;
  readonly transactionState: TransactionState;
  readonly localError?: unknown;
}
export declare class TransactionSender implements OnModuleInit, OnApplicationBootstrap {
  constructor(connection: RocketMQConnection, findListeners: () => readonly NamedTransactionListener[]);
  onModuleInit(): void;
  onApplicationBootstrap(): Promise<void>;
  listenerFor(name: string | undefined, topic: string, tag: string | undefined): NamedTransactionListener;
  listenerNameFor(name: string | undefined, { topic, tags }: OutgoingMessage, isFunction: boolean): string;
  send(message: OutgoingMessage, call: TransactionCall, options: TransactionSendOptions): Promise<TransactionSendResult>;
}
export interface TransactionSettings {
  readonly producer: ProducerSettings;
  readonly listeners: ReadonlyMap<string, TransactionListener>;
  readonly checkConcurrencyMax: number;
  readonly checkRequestHoldMax: number;
  readonly topics: readonly string[];
}
export type TransactionState = 'commit' | 'rollback' | 'unknown';
export interface TransactionTrace extends OfTopic, Labelled {
  readonly type: 'EndTransaction';
  readonly storeHost: string;
  readonly kind: MessageKind;
  readonly transactionId: string | undefined;
  readonly state: 'commit' | 'rollback' | 'unknown';
  readonly fromCheck: boolean;
}
export type TransactionType = 'none' | 'prepared' | 'commit' | 'rollback';
export interface TransactionalMessage<In = unknown> extends Omit<MessageOptions, keyof DelayOptions | 'priority' | 'messageId'> {
  readonly destination: Destination<In, unknown, 'transaction'>;
  readonly payload: PayloadOrRecord<In>;
}
export declare const TriggerDeleteFiles: CheckedCommand<{}, {}>;
export declare const TriggerLiteDispatch: CheckedCommand<
  {
    readonly group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly clientId: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export type TurnClock = Pick<Clock, 'nextTurn'>;
export interface TypeOrmDataSource<Manager extends TypeOrmManager> {
  transaction<T>(work: (manager: Manager) => Promise<T>): Promise<T>;
}
export interface TypeOrmManager {
  query(text: string, values?: unknown[]): Promise<unknown>;
}
export type UncheckedOptions<Type, Options> = [options?: Options | (Type extends TopicType ? undefined : NonNullable<unknown> | null)];
export type Undeclared = any;
export declare class UniqueIdGenerator {
  constructor(source: UniqueIdSource, nowMs: () => number);
  next(): string;
}
export interface UniqueIdParts extends UniqueIdSource {
  readonly sinceMonthStartMs: number;
  readonly counter: number;
}
export interface UniqueIdSource {
  readonly ip: Buffer;
  readonly pid: number;
  readonly salt: number;
}
export declare const UnlockBatchMq: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const UnlockBatchRequestBody: Body<
  Fielded<{
    clientId: DefaultedField<string>;
    consumerGroup: DefaultedField<string>;
    masterEpoch: BodyField<number>;
    mqSet: DefaultedField<readonly MessageQueue[]>;
    onlyThisBroker: DefaultedField<boolean>;
  }>
>;
export type UnlockBatchRequestBody = BodyOf<typeof UnlockBatchRequestBody>;
export declare const UnregisterBroker: CheckedCommand<
  {
    readonly brokerName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerAddr: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly clusterName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly brokerId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const UnregisterClient: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly clientID: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly producerGroup: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly mayReturn: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const UpdateAndCreateStaticTopic: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readQueueNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    writeQueueNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    perm: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    topicFilterType: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    topicSysFlag: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    order: {
      kind: Kind<boolean>;
      optional: false;
      short: string | undefined;
    };
    attributes: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    force: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const UpdateAndCreateSubscriptiongroup: CheckedCommand<{}, {}>;
export declare const UpdateAndCreateSubscriptiongroupList: CheckedCommand<{}, {}>;
export declare const UpdateAndCreateTopic: CheckedCommand<
  {
    ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    defaultTopic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readQueueNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    writeQueueNums: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    perm: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    topicFilterType: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    topicSysFlag: {
      kind: Kind<number>;
      optional: true;
      short: string | undefined;
    };
    order: {
      kind: Kind<boolean>;
      optional: false;
      short: string | undefined;
    };
    attributes: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    force: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const UpdateAndCreateTopicList: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const UpdateAndGetGroupForbidden: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly group: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly readable: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const UpdateBrokerConfig: CheckedCommand<{}, {}>;
export declare const UpdateColdDataFlowCtrConfig: CheckedCommand<{}, {}>;
export declare const UpdateConsumerOffset: CheckedCommand<
  {
    readonly ns: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly nsd: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly bname: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly oway: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly lo: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
    readonly consumerGroup: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly topic: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly queueId: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly commitOffset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
    readonly ifAbsent: {
      kind: Kind<boolean>;
      optional: true;
      short: string | undefined;
    };
  },
  {}
>;
export declare const UpdateControllerConfig: CheckedCommand<{}, {}>;
export declare const UpdateNamesrvConfig: CheckedCommand<{}, {}>;
export declare class UserAdmin {
  protected constructor();
  create(user: UserSettings, target?: AdminTarget, limits?: AdminCallLimits): Promise<void>;
  update(user: UserSettings, target?: AdminTarget, limits?: AdminCallLimits): Promise<void>;
  delete(username: string, target?: AdminTarget, limits?: AdminCallLimits): Promise<void>;
  get(username: string, address: string, limits?: UserReading): Promise<UserInfo | undefined>;
  checkLogin(address: string, limits?: AdminCallLimits): Promise<boolean>;
  checkPermissions(
    address: string,
    questions: readonly PermissionQuestion[],
    limits?: AdminCallLimits,
  ): Promise<readonly boolean[] | undefined>;
  list(
    address: string,
    {
      filter,
      ...limits
    }?: UserReading & {
      readonly filter?: string;
    },
  ): Promise<readonly UserInfo[]>;
}
export declare const UserInfo: Body<
  Fielded<{
    readonly password: BodyField<string>;
    readonly userStatus: BodyField<string>;
    readonly userType: BodyField<string>;
    readonly username: BodyField<string>;
  }>
>;
export type UserInfo = BodyOf<typeof UserInfo>;
export declare const UserList: Body<
  readonly Fielded<{
    readonly password: BodyField<string>;
    readonly userStatus: BodyField<string>;
    readonly userType: BodyField<string>;
    readonly username: BodyField<string>;
  }>[]
>;
export interface UserReading extends AdminCallLimits {
  readonly omitPasswords?: boolean;
}
export interface UserSettings {
  readonly username: string;
  readonly password?: string;
  readonly userType?: 'Super' | 'Normal';
  readonly userStatus?: 'enable' | 'disable';
}
export declare const VALUE_END = '\u0002';
export declare const VERSION = 479;
export type ValueOf<F> = F extends {
  readonly kind: BodyKind<infer T>;
}
  ? T
  : never;
export type ValueOf_2<F> = F extends {
  readonly kind: Kind<infer T>;
}
  ? T
  : never;
export declare const VersionGate: {
  readonly REGISTER_BODY: 37;
  readonly MAX_RECONSUME_TIMES: 121;
  readonly UNKNOWN_LANGUAGES: 232;
  readonly SQL92: 232;
  readonly OPTIONAL_RECONSUME_LIMIT: 399;
  readonly SIGNS_UNIQUE_KEY_QUERY: 400;
  readonly STANDARD_ROUTE: 401;
  readonly MAPPING_IN_REGISTRATION: 413;
  readonly TIMERS: 413;
  readonly SEARCH_BOUNDARY: 413;
  readonly OFFSET_QUERY_ERRORS: 413;
  readonly POP_CONSUMERS: 439;
  readonly GO_AWAY: 475;
};
export declare const ViewBrokerStatsData: CheckedCommand<
  {
    readonly statsName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
    readonly statsKey: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare const ViewMessageById: CheckedCommand<
  {
    readonly topic: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
    readonly offset: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  },
  {}
>;
export declare class VirtualClock implements Clock_2 {
  now(): number;
  monotonic(): number;
  after(delayMs: number, callback: () => void, kind?: 'timeout'): Timer_2;
  nextTurn(callback: () => void): void;
  end(): void;
  advance(ms: number, settled?: () => Promise<void>): Promise<void>;
}
export interface WaitOptions {
  readonly timeoutMs?: number;
}
export interface Waiter {
  readonly acceptance: AppendAcceptance;
  readonly waitForStore: boolean;
  readonly done: (outcome: AppendOutcome) => void;
}
export interface WaitingOptions extends ScanOptions {
  readonly topic?: string | undefined;
}
export interface WaitingRequest {
  start(): void;
  refuse(remark: string): void;
}
export interface WarningOptions {
  readonly silencedWarnings?: readonly (typeof NAMES)[number][];
}
export declare const WhoConsumeTheMessage: CheckedCommand<{}, {}>;
export interface WholeBrokerParts {}
export declare const WipeWritePermOfBroker: CheckedCommand<
  {
    readonly brokerName: {
      kind: Kind<string>;
      optional: false;
      short: string | undefined;
    };
  },
  {
    readonly wipeTopicCount: {
      kind: Kind<number>;
      optional: false;
      short: string | undefined;
    };
  }
>;
export type WithDefaults = Required<Pick<RocketMQModuleOptions, 'defaults'>>;
export interface WithNotices {
  readonly notices?: readonly ResultNotice[];
}
export type Without<Name extends keyof MessageOptions> = {
  readonly [Key in Name]?: undefined;
};
export type WithoutDefaults = {
  readonly defaults?: undefined;
};
export declare class Words {
  readonly bytes: Buffer;
  readonly view: DataView;
  constructor(bytes: Buffer);
  setInt64(at: number, value: number): void;
  equals(expected: Words, from: number, to: number): boolean;
  copy(target: Words, at: number, from: number, to: number): number;
}
export declare abstract class WrittenHeader {
  abstract write(name: string, target: Buffer, at: number): number | undefined;
}
export declare class ZeroFiller {
  protected constructor();
  advance(end: number): void;
  conflictingWrite(start: number, end: number): Promise<void> | undefined;
  stop(): Promise<void>;
  resume(): void;
}
export declare function ackBits(startOffset: number, queueOffsets: readonly number[]): Buffer;
export declare function ackedOffsets({ so, b }: { readonly so: number; readonly b: Buffer }): number[];
export declare function acrossBrokers<B extends BrokerAddress, T>(
  brokers: readonly B[],
  ask: (broker: B) => Promise<readonly T[]>,
): Promise<ClusterResult<T>>;
export declare const allBodies: readonly Body<any>[];
export declare const allCommands: readonly Command[];
export declare function allocateByConfig(listed: readonly MessageQueue[]): AllocateFunction;
export declare function allocateByConsistentHash(virtualNodes?: number): AllocateFunction;
export declare function allocateByMachineRoom(rooms: Iterable<string>): AllocateFunction;
export declare function allocateNearby(inner: AllocateStrategy, rooms: MachineRooms): AllocateFunction;
export declare function appendProperty(text: string, name: string, value: string): string;
export declare function assertConfirmed({
  status,
  queue,
}: Pick<SendResult, 'status'> & {
  readonly queue?: MessageQueue;
}): void;
export declare function attemptOf(message: Pick<ReceivedMessage, 'reconsumeTimes'> & Partial<Pick<ReceivedMessage, 'queue'>>): number;
export declare function backlogOf({ brokerOffset, consumerOffset, pullOffset, doneCount }: OffsetWrapper): {
  lag: number;
  inFlight: number;
};
export declare function batchItemSize(item: BatchItem): number;
export declare function birthTimeOf(id: UniqueIdParts, nowMs: number): number;
export declare function bool(fallback: boolean, doc: string, traits?: SettingTraits): Setting<boolean>;
export declare const boolean: Kind<boolean>;
export declare const brand: unique symbol;
export declare const brand_2: unique symbol;
export declare const brand_3: unique symbol;
export declare const brand_4: unique symbol;
export declare const brokerSettings: {
  readonly authenticationEnabled: Setting<boolean>;
  readonly authorizationEnabled: Setting<boolean>;
  readonly initAuthenticationUser: Setting<string>;
  readonly innerClientAuthenticationCredentials: Setting<string>;
  readonly innerClientAlternateSecretKey: Setting<string>;
  readonly authConfigPath: Setting<string>;
  readonly authenticationWhitelist: Setting<string>;
  readonly authorizationWhitelist: Setting<string>;
  readonly loginTimeout: Setting<number>;
  readonly loginFrameSizeMax: Setting<number>;
  readonly loginRequestsMax: Setting<number>;
  readonly 'tls.server.mode': Setting<'disabled' | 'enforcing' | 'permissive'>;
  readonly 'tls.config.file': Setting<string>;
  readonly 'tls.server.certPath': Setting<string>;
  readonly 'tls.server.keyPath': Setting<string>;
  readonly 'tls.server.keyPassword': Setting<string>;
  readonly 'tls.server.need.client.auth': Setting<'none' | 'optional' | 'require'>;
  readonly 'tls.server.authClient': Setting<boolean>;
  readonly 'tls.server.trustCertPath': Setting<string>;
  readonly useTLS: Setting<boolean | undefined>;
  readonly 'tls.enable': Setting<boolean | undefined>;
  readonly 'tls.client.certPath': Setting<string>;
  readonly 'tls.client.keyPath': Setting<string>;
  readonly 'tls.client.keyPassword': Setting<string>;
  readonly 'tls.client.authServer': Setting<boolean>;
  readonly 'tls.client.trustCertPath': Setting<string>;
  readonly 'tls.client.serverName': Setting<string>;
  readonly 'tls.ciphers': Setting<string>;
  readonly 'tls.protocols': Setting<string>;
  readonly storePathRootDir: Setting<string>;
  readonly storePathCommitLog: {
    readonly changeable?: boolean;
    readonly unit?: string;
    readonly secret?: boolean;
    readonly doubt?: (text: string) => string | undefined;
    readonly fallback: string;
    readonly fallbackWithin?: ((memory: number) => string) | undefined;
    readonly doc: string;
    readonly print: (value: string) => string;
    readonly accepts: 'one folder without a comma, because the log cannot be spread over several,';
    readonly parse: (path: string) => string | undefined;
  };
  readonly mappedFileSizeCommitLog: Setting<number>;
  readonly mappedFileSizeConsumeQueue: Setting<number>;
  readonly messageIndexEnable: Setting<boolean>;
  readonly maxHashSlotNum: Setting<number>;
  readonly maxIndexNum: Setting<number>;
  readonly maxMsgsNumBatch: Setting<number>;
  readonly defaultQueryMaxNum: Setting<number>;
  readonly flushDiskType: Setting<'ASYNC_FLUSH' | 'SYNC_FLUSH'>;
  readonly flushCommitLogLeastPages: Setting<number>;
  readonly flushCommitLogThoroughInterval: Setting<number>;
  readonly syncFlushTimeout: Setting<number>;
  readonly flushConsumeQueueLeastPages: Setting<number>;
  readonly flushConsumeQueueThoroughInterval: Setting<number>;
  readonly osPageCacheBusyTimeOutMills: Setting<number>;
  readonly maxMessageSize: Setting<number>;
  readonly maxTransferBytesOnMessageInMemory: Setting<number>;
  readonly maxTransferCountOnMessageInMemory: Setting<number>;
  readonly maxTransferBytesOnMessageInDisk: Setting<number>;
  readonly maxTransferCountOnMessageInDisk: Setting<number>;
  readonly accessMessageInMemoryMaxRatio: Setting<number>;
  readonly maxFilterMessageSize: Setting<number>;
  readonly fileReservedTime: Setting<number>;
  readonly deleteWhen: Setting<string>;
  readonly cleanResourceInterval: Setting<number>;
  readonly deleteFileBatchMax: Setting<number>;
  readonly deleteCommitLogFilesInterval: Setting<number>;
  readonly deleteConsumeQueueFilesInterval: Setting<number>;
  readonly redeleteHangedFileInterval: Setting<number>;
  readonly diskMaxUsedSpaceRatio: Setting<number>;
  readonly diskSpaceCleanForciblyRatio: Setting<number>;
  readonly diskSpaceWarningLevelRatio: Setting<number>;
  readonly diskSpaceAmpleSize: Setting<number>;
  readonly cleanFileForciblyEnable: Setting<boolean>;
  readonly skipDamagedMessages: Setting<boolean>;
  readonly storeSuspectHoldTime: Setting<number>;
  readonly scrubBytesPerSecond: Setting<number>;
  readonly scrubInterval: Setting<number>;
  readonly checkCRCOnRecover: Setting<boolean>;
  readonly enabledAppendPropCRC: Setting<boolean>;
  readonly messageDelayLevel: Setting<string>;
  readonly readUnCommitted: Setting<boolean>;
  readonly haAllowedAddresses: Setting<string>;
  readonly haTlsEnable: Setting<boolean>;
  readonly haMasterAddress: Setting<string>;
  readonly haSendHeartbeatInterval: Setting<number>;
  readonly haHousekeepingInterval: Setting<number>;
  readonly haTransferBatchSize: Setting<number>;
  readonly haFlowControlEnable: Setting<boolean>;
  readonly maxHaTransferByteInSecond: Setting<number>;
  readonly haMaxGapNotInSync: Setting<number>;
  readonly inSyncReplicas: Setting<number>;
  readonly slaveTimeout: Setting<number>;
  readonly slaveReadEnable: Setting<boolean>;
  readonly enableControllerMode: Setting<boolean>;
  readonly controllerAddr: Setting<string>;
  readonly allAckInSyncStateSet: Setting<boolean>;
  readonly minInSyncReplicas: Setting<number>;
  readonly haMaxTimeSlaveNotCatchup: Setting<number>;
  readonly syncFromLastFile: Setting<boolean>;
  readonly asyncLearner: Setting<boolean>;
  readonly brokerElectionPriority: Setting<number>;
  readonly brokerHeartbeatInterval: Setting<number>;
  readonly controllerHeartBeatTimeoutMills: Setting<number>;
  readonly checkSyncStateSetPeriod: Setting<number>;
  readonly syncBrokerMetadataPeriod: Setting<number>;
  readonly syncControllerMetadataPeriod: Setting<number>;
  readonly brokerClusterName: Setting<string>;
  readonly brokerName: Setting<string>;
  readonly brokerId: Setting<number>;
  readonly brokerRole: Setting<'ASYNC_MASTER' | 'SLAVE' | 'SYNC_MASTER'>;
  readonly namesrvAddr: Setting<string>;
  readonly namesrvEndpoint: Setting<string>;
  readonly bindAddress: Setting<string>;
  readonly allowAnonymous: Setting<boolean>;
  readonly listenPort: Setting<number>;
  readonly brokerIP1: Setting<string>;
  readonly brokerIP2: Setting<string>;
  readonly haListenPort: Setting<number>;
  readonly regionId: Setting<string>;
  readonly traceOn: Setting<boolean>;
  readonly brokerPermission: Setting<number>;
  readonly autoCreateTopicEnable: Setting<boolean>;
  readonly defaultTopicQueueNums: Setting<number>;
  readonly autoCreateSubscriptionGroup: Setting<boolean>;
  readonly enableCreateSysGroup: Setting<boolean>;
  readonly clusterTopicEnable: Setting<boolean>;
  readonly brokerTopicEnable: Setting<boolean>;
  readonly traceTopicEnable: Setting<boolean>;
  readonly msgTraceTopicName: Setting<string>;
  readonly validateSystemTopicWhenUpdateTopic: Setting<boolean>;
  readonly enableMixedMessageType: Setting<boolean>;
  readonly enableSplitMetadata: Setting<boolean>;
  readonly splitMetadataSize: Setting<number>;
  readonly longPollingEnable: Setting<boolean>;
  readonly shortPollingTimeMills: Setting<number>;
  readonly pullHeldMax: Setting<number>;
  readonly pullBatchMaxMessageCount: Setting<number>;
  readonly storeReplyMessageEnable: Setting<boolean>;
  readonly litePullMessageEnable: Setting<boolean>;
  readonly rejectPullConsumerEnable: Setting<boolean>;
  readonly notifyConsumerIdsChangedEnable: Setting<boolean>;
  readonly defaultMessageRequestMode: Setting<'POP' | 'PULL'>;
  readonly useServerSideResetOffset: Setting<boolean>;
  readonly enablePropertyFilter: Setting<boolean>;
  readonly filterSupportRetry: Setting<boolean>;
  readonly filterDataCleanTimeSpan: Setting<number>;
  readonly maxErrorRateOfBloomFilter: Setting<number>;
  readonly expectConsumerNumUseFilter: Setting<number>;
  readonly channelExpiredTimeout: Setting<number>;
  readonly subscriptionExpiredTimeout: Setting<number>;
  readonly flushConsumerOffsetInterval: Setting<number>;
  readonly rebalanceLockMaxLiveTime: Setting<number>;
  readonly unlockQueuesOnDisconnect: Setting<boolean>;
  readonly rejectTransactionMessage: Setting<boolean>;
  readonly startAcceptSendRequestTimeStamp: Setting<number>;
  readonly updateBrokerConfigEnable: Setting<boolean>;
  readonly popInflightMessageThreshold: Setting<number>;
  readonly popInflightMessageTotalMax: Setting<number>;
  readonly popPollingSize: Setting<number>;
  readonly maxPopPollingSize: Setting<number>;
  readonly popFromRetryProbability: Setting<number>;
  readonly popFromRetryProbabilityForPriority: Setting<number>;
  readonly priorityOrderAsc: Setting<boolean>;
  readonly initPopOffsetByCheckMsgInMem: Setting<boolean>;
  readonly enableRetryTopicV2: Setting<boolean>;
  readonly flushDelayOffsetInterval: Setting<number>;
  readonly timerWheelEnable: Setting<boolean>;
  readonly timerPrecisionMs: Setting<number>;
  readonly timerMaxDelaySec: Setting<number>;
  readonly timerRollWindowSlot: Setting<number>;
  readonly timerCongestNumEachSlot: Setting<number>;
  readonly timerFlushIntervalMs: Setting<number>;
  readonly mappedFileSizeTimerLog: Setting<number>;
  readonly appendTopicForTimerDeleteKey: Setting<boolean>;
  readonly recallMessageEnable: Setting<boolean>;
  readonly allowRecallWhenBrokerNotWriteable: Setting<boolean>;
  readonly registerNameServerPeriod: Setting<number>;
  readonly registerBrokerTimeoutMills: Setting<number>;
  readonly compressedRegister: Setting<boolean>;
  readonly transactionTimeOut: Setting<number>;
  readonly transactionCheckMax: Setting<number>;
  readonly transactionCheckInterval: Setting<number>;
  readonly transactionOpMsgMaxSize: Setting<number>;
  readonly transactionOpBatchInterval: Setting<number>;
  readonly transactionMetricFlushInterval: Setting<number>;
  readonly sendThreadPoolQueueCapacity: Setting<number>;
  readonly pullThreadPoolQueueCapacity: Setting<number>;
  readonly litePullThreadPoolQueueCapacity: Setting<number>;
  readonly ackThreadPoolQueueCapacity: Setting<number>;
  readonly replyThreadPoolQueueCapacity: Setting<number>;
  readonly queryThreadPoolQueueCapacity: Setting<number>;
  readonly clientManagerThreadPoolQueueCapacity: Setting<number>;
  readonly consumerManagerThreadPoolQueueCapacity: Setting<number>;
  readonly heartbeatThreadPoolQueueCapacity: Setting<number>;
  readonly endTransactionPoolQueueCapacity: Setting<number>;
  readonly adminBrokerThreadPoolQueueCapacity: Setting<number>;
  readonly brokerFastFailureEnable: Setting<boolean>;
  readonly waitTimeMillsInSendQueue: Setting<number>;
  readonly waitTimeMillsInPullQueue: Setting<number>;
  readonly waitTimeMillsInLitePullQueue: Setting<number>;
  readonly waitTimeMillsInHeartbeatQueue: Setting<number>;
  readonly waitTimeMillsInTransactionQueue: Setting<number>;
  readonly waitTimeMillsInAckQueue: Setting<number>;
  readonly waitTimeMillsInAdminBrokerQueue: Setting<number>;
  readonly pullMessageThreadPoolNums: Setting<number>;
  readonly litePullMessageThreadPoolNums: Setting<number>;
  readonly queryMessageThreadPoolNums: Setting<number>;
  readonly serverChannelMaxIdleTimeSeconds: Setting<number>;
  readonly serverConnectionsMax: Setting<number>;
  readonly connectionRequestsMax: Setting<number>;
  readonly connectionInputSizeMax: Setting<number>;
  readonly serverInputSizeMax: Setting<number>;
  readonly connectionOutputSizeMax: Setting<number>;
  readonly serverOutputSizeMax: Setting<number>;
  readonly flushIntervalCommitLog: Setting<number>;
  readonly flushIntervalConsumeQueue: Setting<number>;
};
export declare const bySql: (expression: string) => MessageSelector;
export declare const byTag: (expression: string) => MessageSelector;
export declare function checkBackup(options: BackupOptions): Promise<BackupSummary>;
export declare function choiceOption<C extends string>(field: string, value: C | undefined, choices: readonly [C, ...C[]]): C;
export declare function cloudEventsCodec(options: CloudEventsOptions): Codec;
export declare const cluster: Kind<string>;
export declare function clusterPlan(
  app: Application,
  {
    connection,
    cluster,
  }?: {
    readonly connection?: string;
    readonly cluster?: string;
  },
): ClusterPlan;
export declare const commandByCode: (code: number) => Command | undefined;
export declare function compareDataVersions(one: DataVersion, other: DataVersion): number;
export declare function compareQueues(a: MessageQueue, b: MessageQueue): number;
export declare const compareText: (a: string, b: string) => number;
export declare function compress(body: Buffer, type: CompressionType, level?: number): Buffer;
export declare function compressionType(sysFlag: number): CompressionType | undefined;
export declare const configFileBodies: readonly Body<any>[];
export declare const connectionToken: (connection?: string) => symbol;
export declare const consumeEnds: readonly ['success', 'timeout', 'exception', 'null', 'failed'];
export declare const consumeFromWheres: readonly [
  'CONSUME_FROM_LAST_OFFSET',
  'CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST',
  'CONSUME_FROM_MIN_OFFSET',
  'CONSUME_FROM_MAX_OFFSET',
  'CONSUME_FROM_FIRST_OFFSET',
  'CONSUME_FROM_TIMESTAMP',
];
export declare const consumeResults: readonly [
  'CR_SUCCESS',
  'CR_LATER',
  'CR_ROLLBACK',
  'CR_COMMIT',
  'CR_THROW_EXCEPTION',
  'CR_RETURN_NULL',
];
export declare const consumeTypes: readonly ['CONSUME_ACTIVELY', 'CONSUME_PASSIVELY', 'CONSUME_POP'];
export declare function controllerMetrics({ id, role, term, elections, sets }: ControllerStatus): Metric_3[];
export declare function controllerReadiness(
  status:
    | {
        readonly role: string;
        readonly problem: string | undefined;
      }
    | undefined,
): {
  status: string;
  role: string;
};
export declare const crashPolicies: readonly CrashPolicy[];
export declare function createBroker(options?: ReplicaOptions): Broker | Replica;
export declare function createConsole(options: HandlerOptions): ConsoleHandler;
export declare function createReply(
  { properties }: Pick<ReceivedMessage, 'properties'>,
  body: OutgoingMessage['body'],
  more?: Pick<OutgoingMessage, 'tags' | 'keys' | 'properties' | 'flag'>,
): OutgoingMessage;
export declare function currentDelivery(): RocketMQContext | undefined;
export declare function databaseSchema(
  dialect: DatabaseDialect,
  tables?: DatabaseTables,
  options?: {
    readonly keepSent?: boolean;
  },
): string[];
export declare function deadLetterOf(group: string, message: ReceivedMessage): DeadLetter;
export declare const deadLettersToken: (connection?: string) => symbol;
export declare const decodeAclInfo: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly policies: BodyField<
    readonly Fielded<{
      readonly entries: BodyField<
        readonly Fielded<{
          readonly actions: BodyField<readonly string[]>;
          readonly decision: BodyField<string>;
          readonly resource: BodyField<string>;
          readonly sourceIps: BodyField<readonly string[]>;
        }>[]
      >;
      readonly policyType: BodyField<string>;
    }>[]
  >;
  readonly subject: BodyField<string>;
}>;
export declare const decodeAclList: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => readonly Fielded<{
  readonly policies: BodyField<
    readonly Fielded<{
      readonly entries: BodyField<
        readonly Fielded<{
          readonly actions: BodyField<readonly string[]>;
          readonly decision: BodyField<string>;
          readonly resource: BodyField<string>;
          readonly sourceIps: BodyField<readonly string[]>;
        }>[]
      >;
      readonly policyType: BodyField<string>;
    }>[]
  >;
  readonly subject: BodyField<string>;
}>[];
export declare function decodeAnswer<C extends Command>(command: C, ext: ReadonlyMap<string, string> | undefined): Received<C['response']>;
export declare const decodeBatchAckMessageRequestBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly acks: DefaultedField<
    readonly Fielded<{
      readonly b: DefaultedField<Buffer<ArrayBufferLike>>;
      readonly c: DefaultedField<string>;
      readonly it: DefaultedField<number>;
      readonly pt: DefaultedField<number>;
      readonly q: DefaultedField<number>;
      readonly r: DefaultedField<string>;
      readonly rq: DefaultedField<number>;
      readonly so: DefaultedField<number>;
      readonly t: DefaultedField<string>;
    }>[]
  >;
  readonly brokerName: BodyField<string>;
}>;
export declare function decodeBatchBody(body: Buffer, itemsMax?: number): BatchItem[];
export declare const decodeBrokerNameList: (source: Buffer | string | undefined, limits?: Partial<JsonLimits>) => readonly string[];
export declare const decodeBrokerReplicasInfo: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly replicasInfoTable: DefaultedField<
    ReadonlyMap<
      string,
      Fielded<{
        readonly inSyncReplicas: DefaultedField<
          readonly Fielded<{
            readonly alive: BodyField<boolean>;
            readonly brokerAddress: DefaultedField<string>;
            readonly brokerId: DefaultedField<number>;
            readonly brokerName: DefaultedField<string>;
          }>[]
        >;
        readonly masterAddress: BodyField<string>;
        readonly masterBrokerId: BodyField<number>;
        readonly masterEpoch: DefaultedField<number>;
        readonly notInSyncReplicas: DefaultedField<
          readonly Fielded<{
            readonly alive: BodyField<boolean>;
            readonly brokerAddress: DefaultedField<string>;
            readonly brokerId: DefaultedField<number>;
            readonly brokerName: DefaultedField<string>;
          }>[]
        >;
        readonly syncStateSetEpoch: DefaultedField<number>;
      }>
    >
  >;
}>;
export declare const decodeBrokerStatsData: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly statsDay: BodyField<
    Fielded<{
      readonly avgpt: DefaultedField<number>;
      readonly sum: DefaultedField<number>;
      readonly tps: DefaultedField<number>;
    }>
  >;
  readonly statsHour: BodyField<
    Fielded<{
      readonly avgpt: DefaultedField<number>;
      readonly sum: DefaultedField<number>;
      readonly tps: DefaultedField<number>;
    }>
  >;
  readonly statsMinute: BodyField<
    Fielded<{
      readonly avgpt: DefaultedField<number>;
      readonly sum: DefaultedField<number>;
      readonly tps: DefaultedField<number>;
    }>
  >;
}>;
export declare const decodeCheckClientRequestBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly clientId: DefaultedField<string>;
  readonly group: DefaultedField<string>;
  readonly namespace: BodyField<string>;
  readonly subscriptionData: BodyField<
    Fielded<{
      readonly classFilterMode: DefaultedField<boolean>;
      readonly codeSet: DefaultedField<readonly number[]>;
      readonly expressionType: DefaultedField<string>;
      readonly subString: DefaultedField<string>;
      readonly subVersion: DefaultedField<number>;
      readonly tagsSet: DefaultedField<readonly string[]>;
      readonly topic: DefaultedField<string>;
    }>
  >;
}>;
export declare const decodeCheckRocksdbCqWriteResult: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly checkResult: BodyField<string>;
  readonly checkStatus: DefaultedField<number>;
}>;
export declare const decodeClusterInfo: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly brokerAddrTable: DefaultedField<
    ReadonlyMap<
      string,
      Fielded<{
        readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
        readonly brokerName: DefaultedField<string>;
        readonly cluster: DefaultedField<string>;
        readonly enableActingMaster: DefaultedField<boolean>;
        readonly zoneName: BodyField<string>;
      }>
    >
  >;
  readonly clusterAddrTable: DefaultedField<ReadonlyMap<string, readonly string[]>>;
}>;
export declare const decodeConsumeMessageDirectlyResult: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly autoCommit: DefaultedField<boolean>;
  readonly consumeResult: BodyField<'CR_COMMIT' | 'CR_LATER' | 'CR_RETURN_NULL' | 'CR_ROLLBACK' | 'CR_SUCCESS' | 'CR_THROW_EXCEPTION'>;
  readonly order: DefaultedField<boolean>;
  readonly remark: BodyField<string>;
  readonly spentTimeMills: DefaultedField<number>;
}>;
export declare const decodeConsumeStats: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly consumeTps: DefaultedField<number>;
  readonly offsetTable: DefaultedField<
    QueueEntries<
      Fielded<{
        readonly brokerOffset: DefaultedField<number>;
        readonly consumerOffset: DefaultedField<number>;
        readonly doneCount: BodyField<number>;
        readonly lastTimestamp: DefaultedField<number>;
        readonly leaseCount: BodyField<number>;
        readonly leases: BodyField<
          readonly Fielded<{
            readonly queueOffset: DefaultedField<number>;
            readonly untilMs: DefaultedField<number>;
          }>[]
        >;
        readonly pullOffset: DefaultedField<number>;
      }>
    >
  >;
}>;
export declare const decodeConsumeStatsList: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly brokerAddr: BodyField<string>;
  readonly consumeStatsList: DefaultedField<
    readonly ReadonlyMap<
      string,
      readonly Fielded<{
        readonly consumeTps: DefaultedField<number>;
        readonly offsetTable: DefaultedField<
          QueueEntries<
            Fielded<{
              readonly brokerOffset: DefaultedField<number>;
              readonly consumerOffset: DefaultedField<number>;
              readonly doneCount: BodyField<number>;
              readonly lastTimestamp: DefaultedField<number>;
              readonly leaseCount: BodyField<number>;
              readonly leases: BodyField<
                readonly Fielded<{
                  readonly queueOffset: DefaultedField<number>;
                  readonly untilMs: DefaultedField<number>;
                }>[]
              >;
              readonly pullOffset: DefaultedField<number>;
            }>
          >
        >;
      }>[]
    >[]
  >;
  readonly totalDiff: DefaultedField<number>;
  readonly totalInflightDiff: DefaultedField<number>;
}>;
export declare const decodeConsumerConnection: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly connectionSet: DefaultedField<
    readonly Fielded<{
      readonly clientAddr: DefaultedField<string>;
      readonly clientId: DefaultedField<string>;
      readonly language: BodyField<
        'CPP' | 'DELPHI' | 'DOTNET' | 'ERLANG' | 'GO' | 'HTTP' | 'JAVA' | 'NODE_JS' | 'OMS' | 'OTHER' | 'PHP' | 'PYTHON' | 'RUBY' | 'RUST'
      >;
      readonly version: DefaultedField<number>;
    }>[]
  >;
  readonly consumeFromWhere: BodyField<
    | 'CONSUME_FROM_FIRST_OFFSET'
    | 'CONSUME_FROM_LAST_OFFSET'
    | 'CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST'
    | 'CONSUME_FROM_MAX_OFFSET'
    | 'CONSUME_FROM_MIN_OFFSET'
    | 'CONSUME_FROM_TIMESTAMP'
  >;
  readonly consumeType: BodyField<'CONSUME_ACTIVELY' | 'CONSUME_PASSIVELY' | 'CONSUME_POP'>;
  readonly messageModel: BodyField<'BROADCASTING' | 'CLUSTERING' | 'LITE_SELECTIVE'>;
  readonly subscriptionTable: DefaultedField<
    ReadonlyMap<
      string,
      Fielded<{
        readonly classFilterMode: DefaultedField<boolean>;
        readonly codeSet: DefaultedField<readonly number[]>;
        readonly expressionType: DefaultedField<string>;
        readonly subString: DefaultedField<string>;
        readonly subVersion: DefaultedField<number>;
        readonly tagsSet: DefaultedField<readonly string[]>;
        readonly topic: DefaultedField<string>;
      }>
    >
  >;
}>;
export declare const decodeConsumerOffsetSerializeWrapper: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly dataVersion: BodyField<
    Fielded<{
      readonly counter: DefaultedField<number>;
      readonly stateVersion: DefaultedField<number>;
      readonly timestamp: DefaultedField<number>;
    }>
  >;
  readonly offsetTable: DefaultedField<ReadonlyMap<string, ReadonlyMap<number, number>>>;
  readonly pendingResetTable: BodyField<ReadonlyMap<string, ReadonlyMap<number, number>>>;
  readonly popTable: BodyField<Buffer<ArrayBufferLike>>;
}>;
export declare const decodeConsumerRunningInfo: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly jstack: BodyField<string>;
  readonly mqPopTable: DefaultedField<
    QueueEntries<
      Fielded<{
        readonly droped: DefaultedField<boolean>;
        readonly lastPopTimestamp: DefaultedField<number>;
        readonly waitAckCount: DefaultedField<number>;
      }>
    >
  >;
  readonly mqTable: DefaultedField<
    QueueEntries<
      Fielded<{
        readonly cachedMsgCount: DefaultedField<number>;
        readonly cachedMsgMaxOffset: DefaultedField<number>;
        readonly cachedMsgMinOffset: DefaultedField<number>;
        readonly cachedMsgSizeInMiB: DefaultedField<number>;
        readonly commitOffset: DefaultedField<number>;
        readonly droped: DefaultedField<boolean>;
        readonly lastConsumeTimestamp: DefaultedField<number>;
        readonly lastLockTimestamp: DefaultedField<number>;
        readonly lastPullTimestamp: DefaultedField<number>;
        readonly locked: DefaultedField<boolean>;
        readonly transactionMsgCount: DefaultedField<number>;
        readonly transactionMsgMaxOffset: DefaultedField<number>;
        readonly transactionMsgMinOffset: DefaultedField<number>;
        readonly tryUnlockTimes: DefaultedField<number>;
      }>
    >
  >;
  readonly properties: DefaultedField<ReadonlyMap<string, string>>;
  readonly statusTable: DefaultedField<
    ReadonlyMap<
      string,
      Fielded<{
        readonly consumeFailedMsgs: DefaultedField<number>;
        readonly consumeFailedTPS: DefaultedField<number>;
        readonly consumeOKTPS: DefaultedField<number>;
        readonly consumeRT: DefaultedField<number>;
        readonly pullRT: DefaultedField<number>;
        readonly pullTPS: DefaultedField<number>;
      }>
    >
  >;
  readonly subscriptionSet: DefaultedField<
    readonly Fielded<{
      readonly classFilterMode: DefaultedField<boolean>;
      readonly codeSet: DefaultedField<readonly number[]>;
      readonly expressionType: DefaultedField<string>;
      readonly subString: DefaultedField<string>;
      readonly subVersion: DefaultedField<number>;
      readonly tagsSet: DefaultedField<readonly string[]>;
      readonly topic: DefaultedField<string>;
    }>[]
  >;
  readonly userConsumerInfo: DefaultedField<ReadonlyMap<string, string>>;
}>;
export declare const decodeCreateTopicListRequestBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly topicConfigList: DefaultedField<
    readonly Fielded<{
      attributes: DefaultedField<ReadonlyMap<string, string>>;
      order: DefaultedField<boolean>;
      perm: DefaultedField<number>;
      readQueueNums: DefaultedField<number>;
      topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
      topicName: DefaultedField<string>;
      topicSysFlag: DefaultedField<number>;
      writeQueueNums: DefaultedField<number>;
    }>[]
  >;
}>;
export declare const decodeDataVersion: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly counter: DefaultedField<number>;
  readonly stateVersion: DefaultedField<number>;
  readonly timestamp: DefaultedField<number>;
}>;
export declare const decodeElectMasterResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly brokerMemberGroup: BodyField<
    Fielded<{
      readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
      readonly brokerName: DefaultedField<string>;
      readonly cluster: DefaultedField<string>;
    }>
  >;
  readonly syncStateSet: DefaultedField<readonly number[]>;
}>;
export declare const decodeEpochEntryCache: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly brokerId: DefaultedField<number>;
  readonly brokerName: BodyField<string>;
  readonly clusterName: BodyField<string>;
  readonly epochList: DefaultedField<
    readonly Fielded<{
      readonly endOffset: DefaultedField<number>;
      readonly epoch: DefaultedField<number>;
      readonly startOffset: DefaultedField<number>;
    }>[]
  >;
  readonly maxOffset: DefaultedField<number>;
}>;
export declare function decodeFields<F extends Fields>(
  fields: F,
  ext: ReadonlyMap<string, string> | undefined,
  naming?: Naming,
): Received<F>;
export declare function decodeFrame(bytes: Buffer, limits?: FrameLimits, memory?: HeaderMemory): Frame;
export declare function decodeFrameIn(bytes: Buffer, frame: ByteRange, limits: FrameLimits, memory?: HeaderMemory): Frame;
export declare const decodeGetBrokerLiteInfoResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly cqTableSize: DefaultedField<number>;
  readonly currentLmqNum: DefaultedField<number>;
  readonly eventMapSize: DefaultedField<number>;
  readonly groupMeta: BodyField<ReadonlyMap<string, readonly string[]>>;
  readonly liteSubscriptionCount: DefaultedField<number>;
  readonly maxLmqNum: DefaultedField<number>;
  readonly offsetTableSize: DefaultedField<number>;
  readonly orderInfoCount: DefaultedField<number>;
  readonly storeType: BodyField<string>;
  readonly topicMeta: BodyField<ReadonlyMap<string, number>>;
}>;
export declare const decodeGetBrokerMemberGroupResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly brokerMemberGroup: BodyField<
    Fielded<{
      readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
      readonly brokerName: DefaultedField<string>;
      readonly cluster: DefaultedField<string>;
    }>
  >;
}>;
export declare const decodeGetConsumerListByGroupResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly consumerIdList: DefaultedField<readonly string[]>;
}>;
export declare const decodeGetConsumerStatusBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly consumerTable: DefaultedField<ReadonlyMap<string, QueueEntries<number>>>;
  readonly messageQueueTable: DefaultedField<QueueEntries<number>>;
}>;
export declare const decodeGetLiteClientInfoResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly clientId: BodyField<string>;
  readonly group: BodyField<string>;
  readonly lastAccessTime: DefaultedField<number>;
  readonly lastConsumeTime: DefaultedField<number>;
  readonly liteTopicCount: DefaultedField<number>;
  readonly liteTopicSet: BodyField<readonly string[]>;
  readonly parentTopic: BodyField<string>;
}>;
export declare const decodeGetLiteGroupInfoResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly earliestUnconsumedTimestamp: DefaultedField<number>;
  readonly group: BodyField<string>;
  readonly lagCountTopK: BodyField<
    readonly Fielded<{
      readonly earliestUnconsumedTimestamp: DefaultedField<number>;
      readonly lagCount: DefaultedField<number>;
      readonly liteTopic: BodyField<string>;
    }>[]
  >;
  readonly lagTimestampTopK: BodyField<
    readonly Fielded<{
      readonly earliestUnconsumedTimestamp: DefaultedField<number>;
      readonly lagCount: DefaultedField<number>;
      readonly liteTopic: BodyField<string>;
    }>[]
  >;
  readonly liteTopic: BodyField<string>;
  readonly liteTopicOffsetWrapper: BodyField<
    Fielded<{
      readonly brokerOffset: DefaultedField<number>;
      readonly consumerOffset: DefaultedField<number>;
      readonly doneCount: BodyField<number>;
      readonly lastTimestamp: DefaultedField<number>;
      readonly leaseCount: BodyField<number>;
      readonly leases: BodyField<
        readonly Fielded<{
          readonly queueOffset: DefaultedField<number>;
          readonly untilMs: DefaultedField<number>;
        }>[]
      >;
      readonly pullOffset: DefaultedField<number>;
    }>
  >;
  readonly parentTopic: BodyField<string>;
  readonly totalLagCount: DefaultedField<number>;
}>;
export declare const decodeGetLiteTopicInfoResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly liteTopic: BodyField<string>;
  readonly parentTopic: BodyField<string>;
  readonly shardingToBroker: DefaultedField<boolean>;
  readonly subscriber: BodyField<
    readonly Fielded<{
      readonly clientId: DefaultedField<string>;
      readonly group: DefaultedField<string>;
    }>[]
  >;
  readonly topicOffset: BodyField<
    Fielded<{
      readonly lastUpdateTimestamp: DefaultedField<number>;
      readonly maxOffset: DefaultedField<number>;
      readonly minOffset: DefaultedField<number>;
    }>
  >;
}>;
export declare const decodeGetParentTopicInfoResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly groups: BodyField<readonly string[]>;
  readonly liteTopicCount: DefaultedField<number>;
  readonly lmqNum: DefaultedField<number>;
  readonly topic: BodyField<string>;
  readonly ttl: DefaultedField<number>;
}>;
export declare const decodeGroupForbidden: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly group: DefaultedField<string>;
  readonly readable: BodyField<boolean>;
  readonly topic: DefaultedField<string>;
}>;
export declare const decodeGroupList: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly groupList: DefaultedField<readonly string[]>;
}>;
export declare const decodeHARuntimeInfo: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly haClientRuntimeInfo: DefaultedField<
    Fielded<{
      readonly lastReadTimestamp: DefaultedField<number>;
      readonly lastWriteTimestamp: DefaultedField<number>;
      readonly masterAddr: BodyField<string>;
      readonly masterFlushOffset: DefaultedField<number>;
      readonly maxOffset: DefaultedField<number>;
      readonly transferredByteInSecond: DefaultedField<number>;
    }>
  >;
  readonly haConnectionInfo: DefaultedField<
    readonly Fielded<{
      readonly addr: BodyField<string>;
      readonly diff: DefaultedField<number>;
      readonly inSync: DefaultedField<boolean>;
      readonly slaveAckOffset: DefaultedField<number>;
      readonly transferFromWhere: DefaultedField<number>;
      readonly transferredByteInSecond: DefaultedField<number>;
    }>[]
  >;
  readonly inSyncSlaveNums: DefaultedField<number>;
  readonly master: DefaultedField<boolean>;
  readonly masterCommitLogMaxOffset: DefaultedField<number>;
}>;
export declare const decodeHeartbeatData: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly clientID: DefaultedField<string>;
  readonly consumerDataSet: DefaultedField<
    readonly Fielded<{
      readonly consumeFromWhere: BodyField<
        | 'CONSUME_FROM_FIRST_OFFSET'
        | 'CONSUME_FROM_LAST_OFFSET'
        | 'CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST'
        | 'CONSUME_FROM_MAX_OFFSET'
        | 'CONSUME_FROM_MIN_OFFSET'
        | 'CONSUME_FROM_TIMESTAMP'
      >;
      readonly consumeType: BodyField<'CONSUME_ACTIVELY' | 'CONSUME_PASSIVELY' | 'CONSUME_POP'>;
      readonly groupName: DefaultedField<string>;
      readonly messageModel: BodyField<'BROADCASTING' | 'CLUSTERING' | 'LITE_SELECTIVE'>;
      readonly subscriptionDataSet: DefaultedField<
        readonly Fielded<{
          readonly classFilterMode: DefaultedField<boolean>;
          readonly codeSet: DefaultedField<readonly number[]>;
          readonly expressionType: DefaultedField<string>;
          readonly subString: DefaultedField<string>;
          readonly subVersion: DefaultedField<number>;
          readonly tagsSet: DefaultedField<readonly string[]>;
          readonly topic: DefaultedField<string>;
        }>[]
      >;
      readonly unitMode: DefaultedField<boolean>;
    }>[]
  >;
  readonly heartbeatFingerprint: DefaultedField<number>;
  readonly producerDataSet: DefaultedField<
    readonly Fielded<{
      readonly groupName: DefaultedField<string>;
    }>[]
  >;
  readonly withoutSub: DefaultedField<boolean>;
}>;
export declare const decodeKVTable: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly table: DefaultedField<ReadonlyMap<string, string>>;
}>;
export declare const decodeLiteSubscriptionCtlRequestBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly subscriptionSet: DefaultedField<
    readonly Fielded<{
      readonly action: BodyField<'COMPLETE_ADD' | 'COMPLETE_REMOVE' | 'PARTIAL_ADD' | 'PARTIAL_REMOVE'>;
      readonly clientId: DefaultedField<string>;
      readonly group: DefaultedField<string>;
      readonly liteTopicSet: BodyField<readonly string[]>;
      readonly offsetOption: BodyField<
        Fielded<{
          readonly type: BodyField<'OFFSET' | 'POLICY' | 'TAIL_N' | 'TIMESTAMP'>;
          readonly value: DefaultedField<number>;
        }>
      >;
      readonly topic: DefaultedField<string>;
      readonly version: DefaultedField<number>;
    }>[]
  >;
}>;
export declare const decodeLockBatchRequestBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  clientId: DefaultedField<string>;
  consumerGroup: DefaultedField<string>;
  masterEpoch: BodyField<number>;
  mqSet: DefaultedField<readonly MessageQueue[]>;
  onlyThisBroker: DefaultedField<boolean>;
}>;
export declare const decodeLockBatchResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly holder: BodyField<string>;
  readonly lockOKMQSet: DefaultedField<readonly MessageQueue[]>;
}>;
export declare const decodeMessageRequestModeSerializeWrapper: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly messageRequestModeMap: DefaultedField<
    ReadonlyMap<
      string,
      ReadonlyMap<
        string,
        Fielded<{
          readonly consumerGroup: DefaultedField<string>;
          readonly mode: DefaultedField<'POP' | 'PULL'>;
          readonly popShareQueueNum: DefaultedField<number>;
          readonly topic: DefaultedField<string>;
        }>
      >
    >
  >;
}>;
export declare const decodeOffsetMovedEvent: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly consumerGroup: DefaultedField<string>;
  readonly messageQueue: BodyField<MessageQueue>;
  readonly offsetNew: DefaultedField<number>;
  readonly offsetRequest: DefaultedField<number>;
}>;
export declare function decodePopHandle(text: string): PopHandle | undefined;
export declare function decodePopLists(lists: PopLists): PoppedQueue[];
export declare function decodePopTable(bytes: Buffer): PopTableContent | undefined;
export declare const decodeProducerConnection: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly connectionSet: DefaultedField<
    readonly Fielded<{
      readonly clientAddr: DefaultedField<string>;
      readonly clientId: DefaultedField<string>;
      readonly language: BodyField<
        'CPP' | 'DELPHI' | 'DOTNET' | 'ERLANG' | 'GO' | 'HTTP' | 'JAVA' | 'NODE_JS' | 'OMS' | 'OTHER' | 'PHP' | 'PYTHON' | 'RUBY' | 'RUST'
      >;
      readonly version: DefaultedField<number>;
    }>[]
  >;
}>;
export declare const decodeProducerTableInfo: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly data: DefaultedField<
    ReadonlyMap<
      string,
      readonly Fielded<{
        readonly clientId: DefaultedField<string>;
        readonly language: BodyField<
          'CPP' | 'DELPHI' | 'DOTNET' | 'ERLANG' | 'GO' | 'HTTP' | 'JAVA' | 'NODE_JS' | 'OMS' | 'OTHER' | 'PHP' | 'PYTHON' | 'RUBY' | 'RUST'
        >;
        readonly lastUpdateTimestamp: DefaultedField<number>;
        readonly remoteIP: DefaultedField<string>;
        readonly version: DefaultedField<number>;
      }>[]
    >
  >;
}>;
export declare const decodeQueryAssignmentRequestBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly clientId: DefaultedField<string>;
  readonly consumerGroup: DefaultedField<string>;
  readonly messageModel: BodyField<'BROADCASTING' | 'CLUSTERING' | 'LITE_SELECTIVE'>;
  readonly strategyName: BodyField<string>;
  readonly topic: DefaultedField<string>;
}>;
export declare const decodeQueryAssignmentResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly messageQueueAssignments: DefaultedField<
    readonly Fielded<{
      readonly attachments: BodyField<ReadonlyMap<string, string>>;
      readonly messageQueue: BodyField<MessageQueue>;
      readonly mode: DefaultedField<'POP' | 'PULL'>;
    }>[]
  >;
}>;
export declare const decodeQueryConsumeQueueResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly filterData: BodyField<string>;
  readonly maxQueueIndex: DefaultedField<number>;
  readonly minQueueIndex: DefaultedField<number>;
  readonly queueData: BodyField<
    readonly Fielded<{
      readonly bitMap: BodyField<string>;
      readonly eval: DefaultedField<boolean>;
      readonly extendDataJson: BodyField<string>;
      readonly msg: BodyField<string>;
      readonly physicOffset: DefaultedField<number>;
      readonly physicSize: DefaultedField<number>;
      readonly tagsCode: DefaultedField<bigint>;
    }>[]
  >;
  readonly subscriptionData: BodyField<
    Fielded<{
      readonly classFilterMode: DefaultedField<boolean>;
      readonly codeSet: DefaultedField<readonly number[]>;
      readonly expressionType: DefaultedField<string>;
      readonly subString: DefaultedField<string>;
      readonly subVersion: DefaultedField<number>;
      readonly tagsSet: DefaultedField<readonly string[]>;
      readonly topic: DefaultedField<string>;
    }>
  >;
}>;
export declare const decodeQueryConsumeTimeSpanBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly consumeTimeSpanSet: DefaultedField<
    readonly Fielded<{
      readonly consumeTimeStamp: DefaultedField<number>;
      readonly consumeTimeStampStr: BodyField<string>;
      readonly delayTime: DefaultedField<number>;
      readonly maxTimeStamp: DefaultedField<number>;
      readonly maxTimeStampStr: BodyField<string>;
      readonly messageQueue: BodyField<MessageQueue>;
      readonly minTimeStamp: DefaultedField<number>;
      readonly minTimeStampStr: BodyField<string>;
    }>[]
  >;
}>;
export declare const decodeQueryCorrectionOffsetBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly correctionOffsets: DefaultedField<ReadonlyMap<number, number>>;
}>;
export declare const decodeQuerySubscriptionResponseBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly group: DefaultedField<string>;
  readonly subscriptionData: BodyField<
    Fielded<{
      readonly classFilterMode: DefaultedField<boolean>;
      readonly codeSet: DefaultedField<readonly number[]>;
      readonly expressionType: DefaultedField<string>;
      readonly subString: DefaultedField<string>;
      readonly subVersion: DefaultedField<number>;
      readonly tagsSet: DefaultedField<readonly string[]>;
      readonly topic: DefaultedField<string>;
    }>
  >;
  readonly topic: DefaultedField<string>;
}>;
export declare function decodeRecallHandle(text: string): RecallHandle | undefined;
export declare function decodeRecord(buffer: Buffer, position?: number, options?: DecodeOptions): MessageExt;
export declare function decodeRecords(buffer: Buffer, options?: DecodeOptions): MessageExt[];
export declare function decodeRegisterBrokerBody(
  source: Buffer | undefined,
  traits?: {
    compressed?: boolean;
    version?: number;
    inflatedSizeMax?: number;
  },
): RegisterBrokerBody;
export declare function decodeRequest<C extends Command>(command: C, ext: ReadonlyMap<string, string> | undefined): Received<C['request']>;
export declare const decodeResetOffsetBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly offsetTable: DefaultedField<QueueEntries<number>>;
}>;
export declare const decodeResetOffsetBodyForC: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly offsetTable: DefaultedField<
    readonly Fielded<{
      readonly brokerName: DefaultedField<string>;
      readonly offset: DefaultedField<number>;
      readonly queueId: DefaultedField<number>;
      readonly topic: DefaultedField<string>;
    }>[]
  >;
}>;
export declare function decodeReviveRecord(tag: string | undefined, body: Buffer): ReviveRecord | undefined;
export declare const decodeSetMessageRequestModeRequestBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly consumerGroup: DefaultedField<string>;
  readonly mode: DefaultedField<'POP' | 'PULL'>;
  readonly popShareQueueNum: DefaultedField<number>;
  readonly topic: DefaultedField<string>;
}>;
export declare const decodeSubscriptionGroupConfig: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
  readonly brokerId: DefaultedField<number>;
  readonly consumeBroadcastEnable: DefaultedField<boolean>;
  readonly consumeEnable: DefaultedField<boolean>;
  readonly consumeFromMinEnable: DefaultedField<boolean>;
  readonly consumeMessageOrderly: DefaultedField<boolean>;
  readonly consumeTimeoutMinute: DefaultedField<number>;
  readonly groupName: DefaultedField<string>;
  readonly groupRetryPolicy: DefaultedField<
    Fielded<{
      readonly customizedRetryPolicy: BodyField<
        Fielded<{
          readonly next: DefaultedField<readonly number[]>;
        }>
      >;
      readonly exponentialRetryPolicy: BodyField<
        Fielded<{
          readonly initial: DefaultedField<number>;
          readonly max: DefaultedField<number>;
          readonly multiplier: DefaultedField<number>;
        }>
      >;
      readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
    }>
  >;
  readonly groupSysFlag: DefaultedField<number>;
  readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
  readonly retryMaxTimes: DefaultedField<number>;
  readonly retryQueueNums: DefaultedField<number>;
  readonly subscriptionDataSet: BodyField<
    readonly Fielded<{
      readonly expression: DefaultedField<string>;
      readonly expressionType: DefaultedField<string>;
      readonly topic: DefaultedField<string>;
      readonly version: DefaultedField<number>;
    }>[]
  >;
  readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
}>;
export declare const decodeSubscriptionGroupList: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly groupConfigList: DefaultedField<
    readonly Fielded<{
      readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
      readonly brokerId: DefaultedField<number>;
      readonly consumeBroadcastEnable: DefaultedField<boolean>;
      readonly consumeEnable: DefaultedField<boolean>;
      readonly consumeFromMinEnable: DefaultedField<boolean>;
      readonly consumeMessageOrderly: DefaultedField<boolean>;
      readonly consumeTimeoutMinute: DefaultedField<number>;
      readonly groupName: DefaultedField<string>;
      readonly groupRetryPolicy: DefaultedField<
        Fielded<{
          readonly customizedRetryPolicy: BodyField<
            Fielded<{
              readonly next: DefaultedField<readonly number[]>;
            }>
          >;
          readonly exponentialRetryPolicy: BodyField<
            Fielded<{
              readonly initial: DefaultedField<number>;
              readonly max: DefaultedField<number>;
              readonly multiplier: DefaultedField<number>;
            }>
          >;
          readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
        }>
      >;
      readonly groupSysFlag: DefaultedField<number>;
      readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
      readonly retryMaxTimes: DefaultedField<number>;
      readonly retryQueueNums: DefaultedField<number>;
      readonly subscriptionDataSet: BodyField<
        readonly Fielded<{
          readonly expression: DefaultedField<string>;
          readonly expressionType: DefaultedField<string>;
          readonly topic: DefaultedField<string>;
          readonly version: DefaultedField<number>;
        }>[]
      >;
      readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
    }>[]
  >;
}>;
export declare const decodeSubscriptionGroupWrapper: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly dataVersion: DefaultedField<
    Fielded<{
      readonly counter: DefaultedField<number>;
      readonly stateVersion: DefaultedField<number>;
      readonly timestamp: DefaultedField<number>;
    }>
  >;
  readonly forbiddenTable: DefaultedField<ReadonlyMap<string, ReadonlyMap<string, number>>>;
  readonly subscriptionGroupTable: DefaultedField<
    ReadonlyMap<
      string,
      Fielded<{
        readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
        readonly brokerId: DefaultedField<number>;
        readonly consumeBroadcastEnable: DefaultedField<boolean>;
        readonly consumeEnable: DefaultedField<boolean>;
        readonly consumeFromMinEnable: DefaultedField<boolean>;
        readonly consumeMessageOrderly: DefaultedField<boolean>;
        readonly consumeTimeoutMinute: DefaultedField<number>;
        readonly groupName: DefaultedField<string>;
        readonly groupRetryPolicy: DefaultedField<
          Fielded<{
            readonly customizedRetryPolicy: BodyField<
              Fielded<{
                readonly next: DefaultedField<readonly number[]>;
              }>
            >;
            readonly exponentialRetryPolicy: BodyField<
              Fielded<{
                readonly initial: DefaultedField<number>;
                readonly max: DefaultedField<number>;
                readonly multiplier: DefaultedField<number>;
              }>
            >;
            readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
          }>
        >;
        readonly groupSysFlag: DefaultedField<number>;
        readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
        readonly retryMaxTimes: DefaultedField<number>;
        readonly retryQueueNums: DefaultedField<number>;
        readonly subscriptionDataSet: BodyField<
          readonly Fielded<{
            readonly expression: DefaultedField<string>;
            readonly expressionType: DefaultedField<string>;
            readonly topic: DefaultedField<string>;
            readonly version: DefaultedField<number>;
          }>[]
        >;
        readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
      }>
    >
  >;
}>;
export declare const decodeSyncStateSet: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly syncStateSet: DefaultedField<readonly number[]>;
  readonly syncStateSetEpoch: DefaultedField<number>;
}>;
export declare function decodeText(bytes: Uint8Array): string;
export declare const decodeTopicConfig: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  attributes: DefaultedField<ReadonlyMap<string, string>>;
  order: DefaultedField<boolean>;
  perm: DefaultedField<number>;
  readQueueNums: DefaultedField<number>;
  topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
  topicName: DefaultedField<string>;
  topicSysFlag: DefaultedField<number>;
  writeQueueNums: DefaultedField<number>;
}>;
export declare const decodeTopicConfigAndMappingSerializeWrapper: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly dataVersion: DefaultedField<
    Fielded<{
      readonly counter: DefaultedField<number>;
      readonly stateVersion: DefaultedField<number>;
      readonly timestamp: DefaultedField<number>;
    }>
  >;
  readonly mappingDataVersion: DefaultedField<
    Fielded<{
      readonly counter: DefaultedField<number>;
      readonly stateVersion: DefaultedField<number>;
      readonly timestamp: DefaultedField<number>;
    }>
  >;
  readonly topicConfigTable: DefaultedField<
    ReadonlyMap<
      string,
      Fielded<{
        attributes: DefaultedField<ReadonlyMap<string, string>>;
        order: DefaultedField<boolean>;
        perm: DefaultedField<number>;
        readQueueNums: DefaultedField<number>;
        topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
        topicName: DefaultedField<string>;
        topicSysFlag: DefaultedField<number>;
        writeQueueNums: DefaultedField<number>;
      }>
    >
  >;
  readonly topicQueueMappingDetailMap: DefaultedField<
    ReadonlyMap<
      string,
      Fielded<{
        readonly bname: BodyField<string>;
        readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
        readonly dirty: DefaultedField<boolean>;
        readonly epoch: DefaultedField<number>;
        readonly scope: DefaultedField<string>;
        readonly topic: BodyField<string>;
        readonly totalQueues: DefaultedField<number>;
        readonly hostedQueues: DefaultedField<
          ReadonlyMap<
            number,
            readonly Fielded<{
              readonly bname: BodyField<string>;
              readonly endOffset: DefaultedField<number>;
              readonly gen: DefaultedField<number>;
              readonly logicOffset: DefaultedField<number>;
              readonly queueId: DefaultedField<number>;
              readonly startOffset: DefaultedField<number>;
              readonly timeOfEnd: DefaultedField<number>;
              readonly timeOfStart: DefaultedField<number>;
            }>[]
          >
        >;
      }>
    >
  >;
  readonly topicQueueMappingInfoMap: DefaultedField<
    ReadonlyMap<
      string,
      Fielded<{
        bname: BodyField<string>;
        currIdMap: DefaultedField<ReadonlyMap<number, number>>;
        dirty: DefaultedField<boolean>;
        epoch: DefaultedField<number>;
        scope: DefaultedField<string>;
        topic: BodyField<string>;
        totalQueues: DefaultedField<number>;
      }>
    >
  >;
}>;
export declare const decodeTopicConfigAndQueueMapping: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
  readonly order: DefaultedField<boolean>;
  readonly perm: DefaultedField<number>;
  readonly readQueueNums: DefaultedField<number>;
  readonly topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
  readonly topicName: DefaultedField<string>;
  readonly topicSysFlag: DefaultedField<number>;
  readonly writeQueueNums: DefaultedField<number>;
  readonly mappingDetail: BodyField<
    Fielded<{
      readonly bname: BodyField<string>;
      readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
      readonly dirty: DefaultedField<boolean>;
      readonly epoch: DefaultedField<number>;
      readonly scope: DefaultedField<string>;
      readonly topic: BodyField<string>;
      readonly totalQueues: DefaultedField<number>;
      readonly hostedQueues: DefaultedField<
        ReadonlyMap<
          number,
          readonly Fielded<{
            readonly bname: BodyField<string>;
            readonly endOffset: DefaultedField<number>;
            readonly gen: DefaultedField<number>;
            readonly logicOffset: DefaultedField<number>;
            readonly queueId: DefaultedField<number>;
            readonly startOffset: DefaultedField<number>;
            readonly timeOfEnd: DefaultedField<number>;
            readonly timeOfStart: DefaultedField<number>;
          }>[]
        >
      >;
    }>
  >;
}>;
export declare const decodeTopicConfigSerializeWrapper: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly dataVersion: DefaultedField<
    Fielded<{
      readonly counter: DefaultedField<number>;
      readonly stateVersion: DefaultedField<number>;
      readonly timestamp: DefaultedField<number>;
    }>
  >;
  readonly topicConfigTable: DefaultedField<
    ReadonlyMap<
      string,
      Fielded<{
        attributes: DefaultedField<ReadonlyMap<string, string>>;
        order: DefaultedField<boolean>;
        perm: DefaultedField<number>;
        readQueueNums: DefaultedField<number>;
        topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
        topicName: DefaultedField<string>;
        topicSysFlag: DefaultedField<number>;
        writeQueueNums: DefaultedField<number>;
      }>
    >
  >;
}>;
export declare const decodeTopicList: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly brokerAddr: BodyField<string>;
  readonly topicList: DefaultedField<readonly string[]>;
}>;
export declare const decodeTopicQueueMappingDetail: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly bname: BodyField<string>;
  readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
  readonly dirty: DefaultedField<boolean>;
  readonly epoch: DefaultedField<number>;
  readonly scope: DefaultedField<string>;
  readonly topic: BodyField<string>;
  readonly totalQueues: DefaultedField<number>;
  readonly hostedQueues: DefaultedField<
    ReadonlyMap<
      number,
      readonly Fielded<{
        readonly bname: BodyField<string>;
        readonly endOffset: DefaultedField<number>;
        readonly gen: DefaultedField<number>;
        readonly logicOffset: DefaultedField<number>;
        readonly queueId: DefaultedField<number>;
        readonly startOffset: DefaultedField<number>;
        readonly timeOfEnd: DefaultedField<number>;
        readonly timeOfStart: DefaultedField<number>;
      }>[]
    >
  >;
}>;
export declare const decodeTopicQueueMappingSerializeWrapper: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly dataVersion: DefaultedField<
    Fielded<{
      readonly counter: DefaultedField<number>;
      readonly stateVersion: DefaultedField<number>;
      readonly timestamp: DefaultedField<number>;
    }>
  >;
  readonly topicQueueMappingInfoMap: BodyField<
    ReadonlyMap<
      string,
      Fielded<{
        readonly bname: BodyField<string>;
        readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
        readonly dirty: DefaultedField<boolean>;
        readonly epoch: DefaultedField<number>;
        readonly scope: DefaultedField<string>;
        readonly topic: BodyField<string>;
        readonly totalQueues: DefaultedField<number>;
        readonly hostedQueues: DefaultedField<
          ReadonlyMap<
            number,
            readonly Fielded<{
              readonly bname: BodyField<string>;
              readonly endOffset: DefaultedField<number>;
              readonly gen: DefaultedField<number>;
              readonly logicOffset: DefaultedField<number>;
              readonly queueId: DefaultedField<number>;
              readonly startOffset: DefaultedField<number>;
              readonly timeOfEnd: DefaultedField<number>;
              readonly timeOfStart: DefaultedField<number>;
            }>[]
          >
        >;
      }>
    >
  >;
}>;
export declare const decodeTopicRouteData: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly brokerDatas: DefaultedField<
    readonly Fielded<{
      readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
      readonly brokerName: DefaultedField<string>;
      readonly cluster: DefaultedField<string>;
      readonly enableActingMaster: DefaultedField<boolean>;
      readonly zoneName: BodyField<string>;
    }>[]
  >;
  readonly filterServerTable: DefaultedField<ReadonlyMap<string, readonly string[]>>;
  readonly orderTopicConf: BodyField<string>;
  readonly queueDatas: DefaultedField<
    readonly Fielded<{
      readonly brokerName: DefaultedField<string>;
      readonly perm: DefaultedField<number>;
      readonly readQueueNums: DefaultedField<number>;
      readonly topicSysFlag: DefaultedField<number>;
      readonly writeQueueNums: DefaultedField<number>;
    }>[]
  >;
  readonly topicQueueMappingByBroker: BodyField<
    ReadonlyMap<
      string,
      Fielded<{
        bname: BodyField<string>;
        currIdMap: DefaultedField<ReadonlyMap<number, number>>;
        dirty: DefaultedField<boolean>;
        epoch: DefaultedField<number>;
        scope: DefaultedField<string>;
        topic: BodyField<string>;
        totalQueues: DefaultedField<number>;
      }>
    >
  >;
}>;
export declare const decodeTopicStatsTable: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly offsetTable: DefaultedField<
    QueueEntries<
      Fielded<{
        readonly lastUpdateTimestamp: DefaultedField<number>;
        readonly maxOffset: DefaultedField<number>;
        readonly minOffset: DefaultedField<number>;
      }>
    >
  >;
  readonly topicPutTps: DefaultedField<number>;
}>;
export declare const decodeUnlockBatchRequestBody: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  clientId: DefaultedField<string>;
  consumerGroup: DefaultedField<string>;
  masterEpoch: BodyField<number>;
  mqSet: DefaultedField<readonly MessageQueue[]>;
  onlyThisBroker: DefaultedField<boolean>;
}>;
export declare const decodeUserInfo: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => Fielded<{
  readonly password: BodyField<string>;
  readonly userStatus: BodyField<string>;
  readonly userType: BodyField<string>;
  readonly username: BodyField<string>;
}>;
export declare const decodeUserList: (
  source: Buffer | string | undefined,
  limits?: Partial<JsonLimits>,
) => readonly Fielded<{
  readonly password: BodyField<string>;
  readonly userStatus: BodyField<string>;
  readonly userType: BodyField<string>;
  readonly username: BodyField<string>;
}>[];
export declare function decompress(bytes: Buffer, type: CompressionType, sizeMax: number): Buffer;
export declare const defaultFrameLimits: FrameLimits;
export declare function defineCommand<const Q extends Fields, const R extends Fields>(
  row: CommandRow<Q, R> & {
    access: Access;
  },
): Command<Q, R>;
export declare function defineCommand<const Q extends Fields, const R extends Fields>(
  row: CommandRow<Q, R> & AccessOptions,
): CheckedCommand<Q, R>;
export declare function defineTopics<const D extends Readonly<Record<string, TopicDefinition>>>(definitions: D): Topics<D>;
export declare function deliveryLogFields(): DeliveryLogFields | undefined;
export declare function detached<T>(task: () => T): T;
export declare const dlqTopic: (group: string) => string;
export declare function drizzleAdapter<Tx, Sql>(
  db: DrizzleDatabase<Tx, Sql>,
  sql: (texts: TemplateStringsArray, ...values: unknown[]) => Sql,
): DatabaseAdapter<
  Tx & {
    execute(query: Sql): PromiseLike<unknown>;
  }
>;
export declare function drizzleQueries<Sql>(
  transaction: {
    execute(query: Sql): PromiseLike<unknown>;
  },
  sql: DrizzleSql<Sql>,
): PgQueries;
export declare function drizzleTransactions<Tx, Sql>(
  db: DrizzleDatabase<Tx, Sql>,
  sql: (texts: TemplateStringsArray, ...values: unknown[]) => Sql,
): SqlTransactions<
  Tx & {
    execute(query: Sql): PromiseLike<unknown>;
  }
>;
export declare function duration(field: string, value: number | undefined, fallback: number, min?: number): number;
export declare const encodeAclInfo: (
  value: Fielded<{
    readonly policies: BodyField<
      readonly Fielded<{
        readonly entries: BodyField<
          readonly Fielded<{
            readonly actions: BodyField<readonly string[]>;
            readonly decision: BodyField<string>;
            readonly resource: BodyField<string>;
            readonly sourceIps: BodyField<readonly string[]>;
          }>[]
        >;
        readonly policyType: BodyField<string>;
      }>[]
    >;
    readonly subject: BodyField<string>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeAclList: (
  value: readonly Fielded<{
    readonly policies: BodyField<
      readonly Fielded<{
        readonly entries: BodyField<
          readonly Fielded<{
            readonly actions: BodyField<readonly string[]>;
            readonly decision: BodyField<string>;
            readonly resource: BodyField<string>;
            readonly sourceIps: BodyField<readonly string[]>;
          }>[]
        >;
        readonly policyType: BodyField<string>;
      }>[]
    >;
    readonly subject: BodyField<string>;
  }>[],
  style?: JsonStyle,
) => Buffer;
export declare function encodeAnswer<C extends Command>(command: C, header: HeaderOf<C['response']>): Map<string, string>;
export declare const encodeBatchAckMessageRequestBody: (
  value: Fielded<{
    readonly acks: DefaultedField<
      readonly Fielded<{
        readonly b: DefaultedField<Buffer<ArrayBufferLike>>;
        readonly c: DefaultedField<string>;
        readonly it: DefaultedField<number>;
        readonly pt: DefaultedField<number>;
        readonly q: DefaultedField<number>;
        readonly r: DefaultedField<string>;
        readonly rq: DefaultedField<number>;
        readonly so: DefaultedField<number>;
        readonly t: DefaultedField<string>;
      }>[]
    >;
    readonly brokerName: BodyField<string>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare function encodeBatchBody(items: readonly BatchItem[]): Buffer;
export declare const encodeBrokerNameList: (value: readonly string[], style?: JsonStyle) => Buffer;
export declare const encodeBrokerReplicasInfo: (
  value: Fielded<{
    readonly replicasInfoTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly inSyncReplicas: DefaultedField<
            readonly Fielded<{
              readonly alive: BodyField<boolean>;
              readonly brokerAddress: DefaultedField<string>;
              readonly brokerId: DefaultedField<number>;
              readonly brokerName: DefaultedField<string>;
            }>[]
          >;
          readonly masterAddress: BodyField<string>;
          readonly masterBrokerId: BodyField<number>;
          readonly masterEpoch: DefaultedField<number>;
          readonly notInSyncReplicas: DefaultedField<
            readonly Fielded<{
              readonly alive: BodyField<boolean>;
              readonly brokerAddress: DefaultedField<string>;
              readonly brokerId: DefaultedField<number>;
              readonly brokerName: DefaultedField<string>;
            }>[]
          >;
          readonly syncStateSetEpoch: DefaultedField<number>;
        }>
      >
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeBrokerStatsData: (
  value: Fielded<{
    readonly statsDay: BodyField<
      Fielded<{
        readonly avgpt: DefaultedField<number>;
        readonly sum: DefaultedField<number>;
        readonly tps: DefaultedField<number>;
      }>
    >;
    readonly statsHour: BodyField<
      Fielded<{
        readonly avgpt: DefaultedField<number>;
        readonly sum: DefaultedField<number>;
        readonly tps: DefaultedField<number>;
      }>
    >;
    readonly statsMinute: BodyField<
      Fielded<{
        readonly avgpt: DefaultedField<number>;
        readonly sum: DefaultedField<number>;
        readonly tps: DefaultedField<number>;
      }>
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeCheckClientRequestBody: (
  value: Fielded<{
    readonly clientId: DefaultedField<string>;
    readonly group: DefaultedField<string>;
    readonly namespace: BodyField<string>;
    readonly subscriptionData: BodyField<
      Fielded<{
        readonly classFilterMode: DefaultedField<boolean>;
        readonly codeSet: DefaultedField<readonly number[]>;
        readonly expressionType: DefaultedField<string>;
        readonly subString: DefaultedField<string>;
        readonly subVersion: DefaultedField<number>;
        readonly tagsSet: DefaultedField<readonly string[]>;
        readonly topic: DefaultedField<string>;
      }>
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeCheckRocksdbCqWriteResult: (
  value: Fielded<{
    readonly checkResult: BodyField<string>;
    readonly checkStatus: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeClusterInfo: (
  value: Fielded<{
    readonly brokerAddrTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
          readonly brokerName: DefaultedField<string>;
          readonly cluster: DefaultedField<string>;
          readonly enableActingMaster: DefaultedField<boolean>;
          readonly zoneName: BodyField<string>;
        }>
      >
    >;
    readonly clusterAddrTable: DefaultedField<ReadonlyMap<string, readonly string[]>>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare function encodeCompressedRegisterBrokerBody(body: RegisterBrokerBody): Buffer;
export declare const encodeConsumeMessageDirectlyResult: (
  value: Fielded<{
    readonly autoCommit: DefaultedField<boolean>;
    readonly consumeResult: BodyField<'CR_COMMIT' | 'CR_LATER' | 'CR_RETURN_NULL' | 'CR_ROLLBACK' | 'CR_SUCCESS' | 'CR_THROW_EXCEPTION'>;
    readonly order: DefaultedField<boolean>;
    readonly remark: BodyField<string>;
    readonly spentTimeMills: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeConsumeStats: (
  value: Fielded<{
    readonly consumeTps: DefaultedField<number>;
    readonly offsetTable: DefaultedField<
      QueueEntries<
        Fielded<{
          readonly brokerOffset: DefaultedField<number>;
          readonly consumerOffset: DefaultedField<number>;
          readonly doneCount: BodyField<number>;
          readonly lastTimestamp: DefaultedField<number>;
          readonly leaseCount: BodyField<number>;
          readonly leases: BodyField<
            readonly Fielded<{
              readonly queueOffset: DefaultedField<number>;
              readonly untilMs: DefaultedField<number>;
            }>[]
          >;
          readonly pullOffset: DefaultedField<number>;
        }>
      >
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeConsumeStatsList: (
  value: Fielded<{
    readonly brokerAddr: BodyField<string>;
    readonly consumeStatsList: DefaultedField<
      readonly ReadonlyMap<
        string,
        readonly Fielded<{
          readonly consumeTps: DefaultedField<number>;
          readonly offsetTable: DefaultedField<
            QueueEntries<
              Fielded<{
                readonly brokerOffset: DefaultedField<number>;
                readonly consumerOffset: DefaultedField<number>;
                readonly doneCount: BodyField<number>;
                readonly lastTimestamp: DefaultedField<number>;
                readonly leaseCount: BodyField<number>;
                readonly leases: BodyField<
                  readonly Fielded<{
                    readonly queueOffset: DefaultedField<number>;
                    readonly untilMs: DefaultedField<number>;
                  }>[]
                >;
                readonly pullOffset: DefaultedField<number>;
              }>
            >
          >;
        }>[]
      >[]
    >;
    readonly totalDiff: DefaultedField<number>;
    readonly totalInflightDiff: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeConsumerConnection: (
  value: Fielded<{
    readonly connectionSet: DefaultedField<
      readonly Fielded<{
        readonly clientAddr: DefaultedField<string>;
        readonly clientId: DefaultedField<string>;
        readonly language: BodyField<
          'CPP' | 'DELPHI' | 'DOTNET' | 'ERLANG' | 'GO' | 'HTTP' | 'JAVA' | 'NODE_JS' | 'OMS' | 'OTHER' | 'PHP' | 'PYTHON' | 'RUBY' | 'RUST'
        >;
        readonly version: DefaultedField<number>;
      }>[]
    >;
    readonly consumeFromWhere: BodyField<
      | 'CONSUME_FROM_FIRST_OFFSET'
      | 'CONSUME_FROM_LAST_OFFSET'
      | 'CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST'
      | 'CONSUME_FROM_MAX_OFFSET'
      | 'CONSUME_FROM_MIN_OFFSET'
      | 'CONSUME_FROM_TIMESTAMP'
    >;
    readonly consumeType: BodyField<'CONSUME_ACTIVELY' | 'CONSUME_PASSIVELY' | 'CONSUME_POP'>;
    readonly messageModel: BodyField<'BROADCASTING' | 'CLUSTERING' | 'LITE_SELECTIVE'>;
    readonly subscriptionTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly classFilterMode: DefaultedField<boolean>;
          readonly codeSet: DefaultedField<readonly number[]>;
          readonly expressionType: DefaultedField<string>;
          readonly subString: DefaultedField<string>;
          readonly subVersion: DefaultedField<number>;
          readonly tagsSet: DefaultedField<readonly string[]>;
          readonly topic: DefaultedField<string>;
        }>
      >
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeConsumerOffsetSerializeWrapper: (
  value: Fielded<{
    readonly dataVersion: BodyField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly offsetTable: DefaultedField<ReadonlyMap<string, ReadonlyMap<number, number>>>;
    readonly pendingResetTable: BodyField<ReadonlyMap<string, ReadonlyMap<number, number>>>;
    readonly popTable: BodyField<Buffer<ArrayBufferLike>>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeConsumerRunningInfo: (
  value: Fielded<{
    readonly jstack: BodyField<string>;
    readonly mqPopTable: DefaultedField<
      QueueEntries<
        Fielded<{
          readonly droped: DefaultedField<boolean>;
          readonly lastPopTimestamp: DefaultedField<number>;
          readonly waitAckCount: DefaultedField<number>;
        }>
      >
    >;
    readonly mqTable: DefaultedField<
      QueueEntries<
        Fielded<{
          readonly cachedMsgCount: DefaultedField<number>;
          readonly cachedMsgMaxOffset: DefaultedField<number>;
          readonly cachedMsgMinOffset: DefaultedField<number>;
          readonly cachedMsgSizeInMiB: DefaultedField<number>;
          readonly commitOffset: DefaultedField<number>;
          readonly droped: DefaultedField<boolean>;
          readonly lastConsumeTimestamp: DefaultedField<number>;
          readonly lastLockTimestamp: DefaultedField<number>;
          readonly lastPullTimestamp: DefaultedField<number>;
          readonly locked: DefaultedField<boolean>;
          readonly transactionMsgCount: DefaultedField<number>;
          readonly transactionMsgMaxOffset: DefaultedField<number>;
          readonly transactionMsgMinOffset: DefaultedField<number>;
          readonly tryUnlockTimes: DefaultedField<number>;
        }>
      >
    >;
    readonly properties: DefaultedField<ReadonlyMap<string, string>>;
    readonly statusTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly consumeFailedMsgs: DefaultedField<number>;
          readonly consumeFailedTPS: DefaultedField<number>;
          readonly consumeOKTPS: DefaultedField<number>;
          readonly consumeRT: DefaultedField<number>;
          readonly pullRT: DefaultedField<number>;
          readonly pullTPS: DefaultedField<number>;
        }>
      >
    >;
    readonly subscriptionSet: DefaultedField<
      readonly Fielded<{
        readonly classFilterMode: DefaultedField<boolean>;
        readonly codeSet: DefaultedField<readonly number[]>;
        readonly expressionType: DefaultedField<string>;
        readonly subString: DefaultedField<string>;
        readonly subVersion: DefaultedField<number>;
        readonly tagsSet: DefaultedField<readonly string[]>;
        readonly topic: DefaultedField<string>;
      }>[]
    >;
    readonly userConsumerInfo: DefaultedField<ReadonlyMap<string, string>>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeCreateTopicListRequestBody: (
  value: Fielded<{
    readonly topicConfigList: DefaultedField<
      readonly Fielded<{
        attributes: DefaultedField<ReadonlyMap<string, string>>;
        order: DefaultedField<boolean>;
        perm: DefaultedField<number>;
        readQueueNums: DefaultedField<number>;
        topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
        topicName: DefaultedField<string>;
        topicSysFlag: DefaultedField<number>;
        writeQueueNums: DefaultedField<number>;
      }>[]
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeDataVersion: (
  value: Fielded<{
    readonly counter: DefaultedField<number>;
    readonly stateVersion: DefaultedField<number>;
    readonly timestamp: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeElectMasterResponseBody: (
  value: Fielded<{
    readonly brokerMemberGroup: BodyField<
      Fielded<{
        readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
        readonly brokerName: DefaultedField<string>;
        readonly cluster: DefaultedField<string>;
      }>
    >;
    readonly syncStateSet: DefaultedField<readonly number[]>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeEpochEntryCache: (
  value: Fielded<{
    readonly brokerId: DefaultedField<number>;
    readonly brokerName: BodyField<string>;
    readonly clusterName: BodyField<string>;
    readonly epochList: DefaultedField<
      readonly Fielded<{
        readonly endOffset: DefaultedField<number>;
        readonly epoch: DefaultedField<number>;
        readonly startOffset: DefaultedField<number>;
      }>[]
    >;
    readonly maxOffset: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare function encodeFields<F extends Fields>(fields: F, header: HeaderOf<F>, naming?: Naming): Map<string, string>;
export declare function encodeFrame(frame: Frame, bodyParts?: readonly Buffer[]): Buffer[];
export declare const encodeGetBrokerLiteInfoResponseBody: (
  value: Fielded<{
    readonly cqTableSize: DefaultedField<number>;
    readonly currentLmqNum: DefaultedField<number>;
    readonly eventMapSize: DefaultedField<number>;
    readonly groupMeta: BodyField<ReadonlyMap<string, readonly string[]>>;
    readonly liteSubscriptionCount: DefaultedField<number>;
    readonly maxLmqNum: DefaultedField<number>;
    readonly offsetTableSize: DefaultedField<number>;
    readonly orderInfoCount: DefaultedField<number>;
    readonly storeType: BodyField<string>;
    readonly topicMeta: BodyField<ReadonlyMap<string, number>>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeGetBrokerMemberGroupResponseBody: (
  value: Fielded<{
    readonly brokerMemberGroup: BodyField<
      Fielded<{
        readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
        readonly brokerName: DefaultedField<string>;
        readonly cluster: DefaultedField<string>;
      }>
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeGetConsumerListByGroupResponseBody: (
  value: Fielded<{
    readonly consumerIdList: DefaultedField<readonly string[]>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeGetConsumerStatusBody: (
  value: Fielded<{
    readonly consumerTable: DefaultedField<ReadonlyMap<string, QueueEntries<number>>>;
    readonly messageQueueTable: DefaultedField<QueueEntries<number>>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeGetLiteClientInfoResponseBody: (
  value: Fielded<{
    readonly clientId: BodyField<string>;
    readonly group: BodyField<string>;
    readonly lastAccessTime: DefaultedField<number>;
    readonly lastConsumeTime: DefaultedField<number>;
    readonly liteTopicCount: DefaultedField<number>;
    readonly liteTopicSet: BodyField<readonly string[]>;
    readonly parentTopic: BodyField<string>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeGetLiteGroupInfoResponseBody: (
  value: Fielded<{
    readonly earliestUnconsumedTimestamp: DefaultedField<number>;
    readonly group: BodyField<string>;
    readonly lagCountTopK: BodyField<
      readonly Fielded<{
        readonly earliestUnconsumedTimestamp: DefaultedField<number>;
        readonly lagCount: DefaultedField<number>;
        readonly liteTopic: BodyField<string>;
      }>[]
    >;
    readonly lagTimestampTopK: BodyField<
      readonly Fielded<{
        readonly earliestUnconsumedTimestamp: DefaultedField<number>;
        readonly lagCount: DefaultedField<number>;
        readonly liteTopic: BodyField<string>;
      }>[]
    >;
    readonly liteTopic: BodyField<string>;
    readonly liteTopicOffsetWrapper: BodyField<
      Fielded<{
        readonly brokerOffset: DefaultedField<number>;
        readonly consumerOffset: DefaultedField<number>;
        readonly doneCount: BodyField<number>;
        readonly lastTimestamp: DefaultedField<number>;
        readonly leaseCount: BodyField<number>;
        readonly leases: BodyField<
          readonly Fielded<{
            readonly queueOffset: DefaultedField<number>;
            readonly untilMs: DefaultedField<number>;
          }>[]
        >;
        readonly pullOffset: DefaultedField<number>;
      }>
    >;
    readonly parentTopic: BodyField<string>;
    readonly totalLagCount: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeGetLiteTopicInfoResponseBody: (
  value: Fielded<{
    readonly liteTopic: BodyField<string>;
    readonly parentTopic: BodyField<string>;
    readonly shardingToBroker: DefaultedField<boolean>;
    readonly subscriber: BodyField<
      readonly Fielded<{
        readonly clientId: DefaultedField<string>;
        readonly group: DefaultedField<string>;
      }>[]
    >;
    readonly topicOffset: BodyField<
      Fielded<{
        readonly lastUpdateTimestamp: DefaultedField<number>;
        readonly maxOffset: DefaultedField<number>;
        readonly minOffset: DefaultedField<number>;
      }>
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeGetParentTopicInfoResponseBody: (
  value: Fielded<{
    readonly groups: BodyField<readonly string[]>;
    readonly liteTopicCount: DefaultedField<number>;
    readonly lmqNum: DefaultedField<number>;
    readonly topic: BodyField<string>;
    readonly ttl: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeGroupForbidden: (
  value: Fielded<{
    readonly group: DefaultedField<string>;
    readonly readable: BodyField<boolean>;
    readonly topic: DefaultedField<string>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeGroupList: (
  value: Fielded<{
    readonly groupList: DefaultedField<readonly string[]>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeHARuntimeInfo: (
  value: Fielded<{
    readonly haClientRuntimeInfo: DefaultedField<
      Fielded<{
        readonly lastReadTimestamp: DefaultedField<number>;
        readonly lastWriteTimestamp: DefaultedField<number>;
        readonly masterAddr: BodyField<string>;
        readonly masterFlushOffset: DefaultedField<number>;
        readonly maxOffset: DefaultedField<number>;
        readonly transferredByteInSecond: DefaultedField<number>;
      }>
    >;
    readonly haConnectionInfo: DefaultedField<
      readonly Fielded<{
        readonly addr: BodyField<string>;
        readonly diff: DefaultedField<number>;
        readonly inSync: DefaultedField<boolean>;
        readonly slaveAckOffset: DefaultedField<number>;
        readonly transferFromWhere: DefaultedField<number>;
        readonly transferredByteInSecond: DefaultedField<number>;
      }>[]
    >;
    readonly inSyncSlaveNums: DefaultedField<number>;
    readonly master: DefaultedField<boolean>;
    readonly masterCommitLogMaxOffset: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeHeartbeatData: (
  value: Fielded<{
    readonly clientID: DefaultedField<string>;
    readonly consumerDataSet: DefaultedField<
      readonly Fielded<{
        readonly consumeFromWhere: BodyField<
          | 'CONSUME_FROM_FIRST_OFFSET'
          | 'CONSUME_FROM_LAST_OFFSET'
          | 'CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST'
          | 'CONSUME_FROM_MAX_OFFSET'
          | 'CONSUME_FROM_MIN_OFFSET'
          | 'CONSUME_FROM_TIMESTAMP'
        >;
        readonly consumeType: BodyField<'CONSUME_ACTIVELY' | 'CONSUME_PASSIVELY' | 'CONSUME_POP'>;
        readonly groupName: DefaultedField<string>;
        readonly messageModel: BodyField<'BROADCASTING' | 'CLUSTERING' | 'LITE_SELECTIVE'>;
        readonly subscriptionDataSet: DefaultedField<
          readonly Fielded<{
            readonly classFilterMode: DefaultedField<boolean>;
            readonly codeSet: DefaultedField<readonly number[]>;
            readonly expressionType: DefaultedField<string>;
            readonly subString: DefaultedField<string>;
            readonly subVersion: DefaultedField<number>;
            readonly tagsSet: DefaultedField<readonly string[]>;
            readonly topic: DefaultedField<string>;
          }>[]
        >;
        readonly unitMode: DefaultedField<boolean>;
      }>[]
    >;
    readonly heartbeatFingerprint: DefaultedField<number>;
    readonly producerDataSet: DefaultedField<
      readonly Fielded<{
        readonly groupName: DefaultedField<string>;
      }>[]
    >;
    readonly withoutSub: DefaultedField<boolean>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeKVTable: (
  value: Fielded<{
    readonly table: DefaultedField<ReadonlyMap<string, string>>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeLiteSubscriptionCtlRequestBody: (
  value: Fielded<{
    readonly subscriptionSet: DefaultedField<
      readonly Fielded<{
        readonly action: BodyField<'COMPLETE_ADD' | 'COMPLETE_REMOVE' | 'PARTIAL_ADD' | 'PARTIAL_REMOVE'>;
        readonly clientId: DefaultedField<string>;
        readonly group: DefaultedField<string>;
        readonly liteTopicSet: BodyField<readonly string[]>;
        readonly offsetOption: BodyField<
          Fielded<{
            readonly type: BodyField<'OFFSET' | 'POLICY' | 'TAIL_N' | 'TIMESTAMP'>;
            readonly value: DefaultedField<number>;
          }>
        >;
        readonly topic: DefaultedField<string>;
        readonly version: DefaultedField<number>;
      }>[]
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeLockBatchRequestBody: (
  value: Fielded<{
    clientId: DefaultedField<string>;
    consumerGroup: DefaultedField<string>;
    masterEpoch: BodyField<number>;
    mqSet: DefaultedField<readonly MessageQueue[]>;
    onlyThisBroker: DefaultedField<boolean>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeLockBatchResponseBody: (
  value: Fielded<{
    readonly holder: BodyField<string>;
    readonly lockOKMQSet: DefaultedField<readonly MessageQueue[]>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeMessageRequestModeSerializeWrapper: (
  value: Fielded<{
    readonly messageRequestModeMap: DefaultedField<
      ReadonlyMap<
        string,
        ReadonlyMap<
          string,
          Fielded<{
            readonly consumerGroup: DefaultedField<string>;
            readonly mode: DefaultedField<'POP' | 'PULL'>;
            readonly popShareQueueNum: DefaultedField<number>;
            readonly topic: DefaultedField<string>;
          }>
        >
      >
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeOffsetMovedEvent: (
  value: Fielded<{
    readonly consumerGroup: DefaultedField<string>;
    readonly messageQueue: BodyField<MessageQueue>;
    readonly offsetNew: DefaultedField<number>;
    readonly offsetRequest: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodePopHandle: (handle: PopHandle) => string;
export declare function encodePopLists(queues: readonly PoppedQueue[]): PopLists;
export declare function encodePopTable({ logEnd, entries }: PopTableContent): Buffer;
export declare const encodeProducerConnection: (
  value: Fielded<{
    readonly connectionSet: DefaultedField<
      readonly Fielded<{
        readonly clientAddr: DefaultedField<string>;
        readonly clientId: DefaultedField<string>;
        readonly language: BodyField<
          'CPP' | 'DELPHI' | 'DOTNET' | 'ERLANG' | 'GO' | 'HTTP' | 'JAVA' | 'NODE_JS' | 'OMS' | 'OTHER' | 'PHP' | 'PYTHON' | 'RUBY' | 'RUST'
        >;
        readonly version: DefaultedField<number>;
      }>[]
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeProducerTableInfo: (
  value: Fielded<{
    readonly data: DefaultedField<
      ReadonlyMap<
        string,
        readonly Fielded<{
          readonly clientId: DefaultedField<string>;
          readonly language: BodyField<
            | 'CPP'
            | 'DELPHI'
            | 'DOTNET'
            | 'ERLANG'
            | 'GO'
            | 'HTTP'
            | 'JAVA'
            | 'NODE_JS'
            | 'OMS'
            | 'OTHER'
            | 'PHP'
            | 'PYTHON'
            | 'RUBY'
            | 'RUST'
          >;
          readonly lastUpdateTimestamp: DefaultedField<number>;
          readonly remoteIP: DefaultedField<string>;
          readonly version: DefaultedField<number>;
        }>[]
      >
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeQueryAssignmentRequestBody: (
  value: Fielded<{
    readonly clientId: DefaultedField<string>;
    readonly consumerGroup: DefaultedField<string>;
    readonly messageModel: BodyField<'BROADCASTING' | 'CLUSTERING' | 'LITE_SELECTIVE'>;
    readonly strategyName: BodyField<string>;
    readonly topic: DefaultedField<string>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeQueryAssignmentResponseBody: (
  value: Fielded<{
    readonly messageQueueAssignments: DefaultedField<
      readonly Fielded<{
        readonly attachments: BodyField<ReadonlyMap<string, string>>;
        readonly messageQueue: BodyField<MessageQueue>;
        readonly mode: DefaultedField<'POP' | 'PULL'>;
      }>[]
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeQueryConsumeQueueResponseBody: (
  value: Fielded<{
    readonly filterData: BodyField<string>;
    readonly maxQueueIndex: DefaultedField<number>;
    readonly minQueueIndex: DefaultedField<number>;
    readonly queueData: BodyField<
      readonly Fielded<{
        readonly bitMap: BodyField<string>;
        readonly eval: DefaultedField<boolean>;
        readonly extendDataJson: BodyField<string>;
        readonly msg: BodyField<string>;
        readonly physicOffset: DefaultedField<number>;
        readonly physicSize: DefaultedField<number>;
        readonly tagsCode: DefaultedField<bigint>;
      }>[]
    >;
    readonly subscriptionData: BodyField<
      Fielded<{
        readonly classFilterMode: DefaultedField<boolean>;
        readonly codeSet: DefaultedField<readonly number[]>;
        readonly expressionType: DefaultedField<string>;
        readonly subString: DefaultedField<string>;
        readonly subVersion: DefaultedField<number>;
        readonly tagsSet: DefaultedField<readonly string[]>;
        readonly topic: DefaultedField<string>;
      }>
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeQueryConsumeTimeSpanBody: (
  value: Fielded<{
    readonly consumeTimeSpanSet: DefaultedField<
      readonly Fielded<{
        readonly consumeTimeStamp: DefaultedField<number>;
        readonly consumeTimeStampStr: BodyField<string>;
        readonly delayTime: DefaultedField<number>;
        readonly maxTimeStamp: DefaultedField<number>;
        readonly maxTimeStampStr: BodyField<string>;
        readonly messageQueue: BodyField<MessageQueue>;
        readonly minTimeStamp: DefaultedField<number>;
        readonly minTimeStampStr: BodyField<string>;
      }>[]
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeQueryCorrectionOffsetBody: (
  value: Fielded<{
    readonly correctionOffsets: DefaultedField<ReadonlyMap<number, number>>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeQuerySubscriptionResponseBody: (
  value: Fielded<{
    readonly group: DefaultedField<string>;
    readonly subscriptionData: BodyField<
      Fielded<{
        readonly classFilterMode: DefaultedField<boolean>;
        readonly codeSet: DefaultedField<readonly number[]>;
        readonly expressionType: DefaultedField<string>;
        readonly subString: DefaultedField<string>;
        readonly subVersion: DefaultedField<number>;
        readonly tagsSet: DefaultedField<readonly string[]>;
        readonly topic: DefaultedField<string>;
      }>
    >;
    readonly topic: DefaultedField<string>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare function encodeRecallHandle({ topic, brokerName, time, messageId }: RecallHandle): string;
export declare function encodeRecord(target: Buffer, at: number, content: RecordOf<Properties>, place: RecordPlace): number;
export declare const encodeRegisterBrokerBody: (
  value: Fielded<{
    readonly filterServerList: DefaultedField<readonly string[]>;
    readonly topicConfigSerializeWrapper: DefaultedField<
      Fielded<{
        readonly dataVersion: DefaultedField<
          Fielded<{
            readonly counter: DefaultedField<number>;
            readonly stateVersion: DefaultedField<number>;
            readonly timestamp: DefaultedField<number>;
          }>
        >;
        readonly mappingDataVersion: DefaultedField<
          Fielded<{
            readonly counter: DefaultedField<number>;
            readonly stateVersion: DefaultedField<number>;
            readonly timestamp: DefaultedField<number>;
          }>
        >;
        readonly topicConfigTable: DefaultedField<
          ReadonlyMap<
            string,
            Fielded<{
              attributes: DefaultedField<ReadonlyMap<string, string>>;
              order: DefaultedField<boolean>;
              perm: DefaultedField<number>;
              readQueueNums: DefaultedField<number>;
              topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
              topicName: DefaultedField<string>;
              topicSysFlag: DefaultedField<number>;
              writeQueueNums: DefaultedField<number>;
            }>
          >
        >;
        readonly topicQueueMappingDetailMap: DefaultedField<
          ReadonlyMap<
            string,
            Fielded<{
              readonly bname: BodyField<string>;
              readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
              readonly dirty: DefaultedField<boolean>;
              readonly epoch: DefaultedField<number>;
              readonly scope: DefaultedField<string>;
              readonly topic: BodyField<string>;
              readonly totalQueues: DefaultedField<number>;
              readonly hostedQueues: DefaultedField<
                ReadonlyMap<
                  number,
                  readonly Fielded<{
                    readonly bname: BodyField<string>;
                    readonly endOffset: DefaultedField<number>;
                    readonly gen: DefaultedField<number>;
                    readonly logicOffset: DefaultedField<number>;
                    readonly queueId: DefaultedField<number>;
                    readonly startOffset: DefaultedField<number>;
                    readonly timeOfEnd: DefaultedField<number>;
                    readonly timeOfStart: DefaultedField<number>;
                  }>[]
                >
              >;
            }>
          >
        >;
        readonly topicQueueMappingInfoMap: DefaultedField<
          ReadonlyMap<
            string,
            Fielded<{
              bname: BodyField<string>;
              currIdMap: DefaultedField<ReadonlyMap<number, number>>;
              dirty: DefaultedField<boolean>;
              epoch: DefaultedField<number>;
              scope: DefaultedField<string>;
              topic: BodyField<string>;
              totalQueues: DefaultedField<number>;
            }>
          >
        >;
      }>
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare function encodeRequest<C extends Command>(command: C, header: HeaderOf<C['request']>): Map<string, string>;
export declare const encodeResetOffsetBody: (
  value: Fielded<{
    readonly offsetTable: DefaultedField<QueueEntries<number>>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeResetOffsetBodyForC: (
  value: Fielded<{
    readonly offsetTable: DefaultedField<
      readonly Fielded<{
        readonly brokerName: DefaultedField<string>;
        readonly offset: DefaultedField<number>;
        readonly queueId: DefaultedField<number>;
        readonly topic: DefaultedField<string>;
      }>[]
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeSetMessageRequestModeRequestBody: (
  value: Fielded<{
    readonly consumerGroup: DefaultedField<string>;
    readonly mode: DefaultedField<'POP' | 'PULL'>;
    readonly popShareQueueNum: DefaultedField<number>;
    readonly topic: DefaultedField<string>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeSubscriptionGroupConfig: (
  value: Fielded<{
    readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
    readonly brokerId: DefaultedField<number>;
    readonly consumeBroadcastEnable: DefaultedField<boolean>;
    readonly consumeEnable: DefaultedField<boolean>;
    readonly consumeFromMinEnable: DefaultedField<boolean>;
    readonly consumeMessageOrderly: DefaultedField<boolean>;
    readonly consumeTimeoutMinute: DefaultedField<number>;
    readonly groupName: DefaultedField<string>;
    readonly groupRetryPolicy: DefaultedField<
      Fielded<{
        readonly customizedRetryPolicy: BodyField<
          Fielded<{
            readonly next: DefaultedField<readonly number[]>;
          }>
        >;
        readonly exponentialRetryPolicy: BodyField<
          Fielded<{
            readonly initial: DefaultedField<number>;
            readonly max: DefaultedField<number>;
            readonly multiplier: DefaultedField<number>;
          }>
        >;
        readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
      }>
    >;
    readonly groupSysFlag: DefaultedField<number>;
    readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
    readonly retryMaxTimes: DefaultedField<number>;
    readonly retryQueueNums: DefaultedField<number>;
    readonly subscriptionDataSet: BodyField<
      readonly Fielded<{
        readonly expression: DefaultedField<string>;
        readonly expressionType: DefaultedField<string>;
        readonly topic: DefaultedField<string>;
        readonly version: DefaultedField<number>;
      }>[]
    >;
    readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeSubscriptionGroupList: (
  value: Fielded<{
    readonly groupConfigList: DefaultedField<
      readonly Fielded<{
        readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
        readonly brokerId: DefaultedField<number>;
        readonly consumeBroadcastEnable: DefaultedField<boolean>;
        readonly consumeEnable: DefaultedField<boolean>;
        readonly consumeFromMinEnable: DefaultedField<boolean>;
        readonly consumeMessageOrderly: DefaultedField<boolean>;
        readonly consumeTimeoutMinute: DefaultedField<number>;
        readonly groupName: DefaultedField<string>;
        readonly groupRetryPolicy: DefaultedField<
          Fielded<{
            readonly customizedRetryPolicy: BodyField<
              Fielded<{
                readonly next: DefaultedField<readonly number[]>;
              }>
            >;
            readonly exponentialRetryPolicy: BodyField<
              Fielded<{
                readonly initial: DefaultedField<number>;
                readonly max: DefaultedField<number>;
                readonly multiplier: DefaultedField<number>;
              }>
            >;
            readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
          }>
        >;
        readonly groupSysFlag: DefaultedField<number>;
        readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
        readonly retryMaxTimes: DefaultedField<number>;
        readonly retryQueueNums: DefaultedField<number>;
        readonly subscriptionDataSet: BodyField<
          readonly Fielded<{
            readonly expression: DefaultedField<string>;
            readonly expressionType: DefaultedField<string>;
            readonly topic: DefaultedField<string>;
            readonly version: DefaultedField<number>;
          }>[]
        >;
        readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
      }>[]
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeSubscriptionGroupWrapper: (
  value: Fielded<{
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly forbiddenTable: DefaultedField<ReadonlyMap<string, ReadonlyMap<string, number>>>;
    readonly subscriptionGroupTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
          readonly brokerId: DefaultedField<number>;
          readonly consumeBroadcastEnable: DefaultedField<boolean>;
          readonly consumeEnable: DefaultedField<boolean>;
          readonly consumeFromMinEnable: DefaultedField<boolean>;
          readonly consumeMessageOrderly: DefaultedField<boolean>;
          readonly consumeTimeoutMinute: DefaultedField<number>;
          readonly groupName: DefaultedField<string>;
          readonly groupRetryPolicy: DefaultedField<
            Fielded<{
              readonly customizedRetryPolicy: BodyField<
                Fielded<{
                  readonly next: DefaultedField<readonly number[]>;
                }>
              >;
              readonly exponentialRetryPolicy: BodyField<
                Fielded<{
                  readonly initial: DefaultedField<number>;
                  readonly max: DefaultedField<number>;
                  readonly multiplier: DefaultedField<number>;
                }>
              >;
              readonly type: DefaultedField<'CUSTOMIZED' | 'EXPONENTIAL'>;
            }>
          >;
          readonly groupSysFlag: DefaultedField<number>;
          readonly notifyConsumerIdsChangedEnable: DefaultedField<boolean>;
          readonly retryMaxTimes: DefaultedField<number>;
          readonly retryQueueNums: DefaultedField<number>;
          readonly subscriptionDataSet: BodyField<
            readonly Fielded<{
              readonly expression: DefaultedField<string>;
              readonly expressionType: DefaultedField<string>;
              readonly topic: DefaultedField<string>;
              readonly version: DefaultedField<number>;
            }>[]
          >;
          readonly whichBrokerWhenConsumeSlowly: DefaultedField<number>;
        }>
      >
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeSyncStateSet: (
  value: Fielded<{
    readonly syncStateSet: DefaultedField<readonly number[]>;
    readonly syncStateSetEpoch: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeTopicConfig: (
  value: Fielded<{
    attributes: DefaultedField<ReadonlyMap<string, string>>;
    order: DefaultedField<boolean>;
    perm: DefaultedField<number>;
    readQueueNums: DefaultedField<number>;
    topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
    topicName: DefaultedField<string>;
    topicSysFlag: DefaultedField<number>;
    writeQueueNums: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeTopicConfigAndMappingSerializeWrapper: (
  value: Fielded<{
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly mappingDataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly topicConfigTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          attributes: DefaultedField<ReadonlyMap<string, string>>;
          order: DefaultedField<boolean>;
          perm: DefaultedField<number>;
          readQueueNums: DefaultedField<number>;
          topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
          topicName: DefaultedField<string>;
          topicSysFlag: DefaultedField<number>;
          writeQueueNums: DefaultedField<number>;
        }>
      >
    >;
    readonly topicQueueMappingDetailMap: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly bname: BodyField<string>;
          readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
          readonly dirty: DefaultedField<boolean>;
          readonly epoch: DefaultedField<number>;
          readonly scope: DefaultedField<string>;
          readonly topic: BodyField<string>;
          readonly totalQueues: DefaultedField<number>;
          readonly hostedQueues: DefaultedField<
            ReadonlyMap<
              number,
              readonly Fielded<{
                readonly bname: BodyField<string>;
                readonly endOffset: DefaultedField<number>;
                readonly gen: DefaultedField<number>;
                readonly logicOffset: DefaultedField<number>;
                readonly queueId: DefaultedField<number>;
                readonly startOffset: DefaultedField<number>;
                readonly timeOfEnd: DefaultedField<number>;
                readonly timeOfStart: DefaultedField<number>;
              }>[]
            >
          >;
        }>
      >
    >;
    readonly topicQueueMappingInfoMap: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          bname: BodyField<string>;
          currIdMap: DefaultedField<ReadonlyMap<number, number>>;
          dirty: DefaultedField<boolean>;
          epoch: DefaultedField<number>;
          scope: DefaultedField<string>;
          topic: BodyField<string>;
          totalQueues: DefaultedField<number>;
        }>
      >
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeTopicConfigAndQueueMapping: (
  value: Fielded<{
    readonly attributes: DefaultedField<ReadonlyMap<string, string>>;
    readonly order: DefaultedField<boolean>;
    readonly perm: DefaultedField<number>;
    readonly readQueueNums: DefaultedField<number>;
    readonly topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
    readonly topicName: DefaultedField<string>;
    readonly topicSysFlag: DefaultedField<number>;
    readonly writeQueueNums: DefaultedField<number>;
    readonly mappingDetail: BodyField<
      Fielded<{
        readonly bname: BodyField<string>;
        readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
        readonly dirty: DefaultedField<boolean>;
        readonly epoch: DefaultedField<number>;
        readonly scope: DefaultedField<string>;
        readonly topic: BodyField<string>;
        readonly totalQueues: DefaultedField<number>;
        readonly hostedQueues: DefaultedField<
          ReadonlyMap<
            number,
            readonly Fielded<{
              readonly bname: BodyField<string>;
              readonly endOffset: DefaultedField<number>;
              readonly gen: DefaultedField<number>;
              readonly logicOffset: DefaultedField<number>;
              readonly queueId: DefaultedField<number>;
              readonly startOffset: DefaultedField<number>;
              readonly timeOfEnd: DefaultedField<number>;
              readonly timeOfStart: DefaultedField<number>;
            }>[]
          >
        >;
      }>
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeTopicConfigSerializeWrapper: (
  value: Fielded<{
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly topicConfigTable: DefaultedField<
      ReadonlyMap<
        string,
        Fielded<{
          attributes: DefaultedField<ReadonlyMap<string, string>>;
          order: DefaultedField<boolean>;
          perm: DefaultedField<number>;
          readQueueNums: DefaultedField<number>;
          topicFilterType: DefaultedField<'MULTI_TAG' | 'SINGLE_TAG'>;
          topicName: DefaultedField<string>;
          topicSysFlag: DefaultedField<number>;
          writeQueueNums: DefaultedField<number>;
        }>
      >
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeTopicList: (
  value: Fielded<{
    readonly brokerAddr: BodyField<string>;
    readonly topicList: DefaultedField<readonly string[]>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeTopicQueueMappingDetail: (
  value: Fielded<{
    readonly bname: BodyField<string>;
    readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
    readonly dirty: DefaultedField<boolean>;
    readonly epoch: DefaultedField<number>;
    readonly scope: DefaultedField<string>;
    readonly topic: BodyField<string>;
    readonly totalQueues: DefaultedField<number>;
    readonly hostedQueues: DefaultedField<
      ReadonlyMap<
        number,
        readonly Fielded<{
          readonly bname: BodyField<string>;
          readonly endOffset: DefaultedField<number>;
          readonly gen: DefaultedField<number>;
          readonly logicOffset: DefaultedField<number>;
          readonly queueId: DefaultedField<number>;
          readonly startOffset: DefaultedField<number>;
          readonly timeOfEnd: DefaultedField<number>;
          readonly timeOfStart: DefaultedField<number>;
        }>[]
      >
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeTopicQueueMappingSerializeWrapper: (
  value: Fielded<{
    readonly dataVersion: DefaultedField<
      Fielded<{
        readonly counter: DefaultedField<number>;
        readonly stateVersion: DefaultedField<number>;
        readonly timestamp: DefaultedField<number>;
      }>
    >;
    readonly topicQueueMappingInfoMap: BodyField<
      ReadonlyMap<
        string,
        Fielded<{
          readonly bname: BodyField<string>;
          readonly currIdMap: DefaultedField<ReadonlyMap<number, number>>;
          readonly dirty: DefaultedField<boolean>;
          readonly epoch: DefaultedField<number>;
          readonly scope: DefaultedField<string>;
          readonly topic: BodyField<string>;
          readonly totalQueues: DefaultedField<number>;
          readonly hostedQueues: DefaultedField<
            ReadonlyMap<
              number,
              readonly Fielded<{
                readonly bname: BodyField<string>;
                readonly endOffset: DefaultedField<number>;
                readonly gen: DefaultedField<number>;
                readonly logicOffset: DefaultedField<number>;
                readonly queueId: DefaultedField<number>;
                readonly startOffset: DefaultedField<number>;
                readonly timeOfEnd: DefaultedField<number>;
                readonly timeOfStart: DefaultedField<number>;
              }>[]
            >
          >;
        }>
      >
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeTopicRouteData: (
  value: Fielded<{
    readonly brokerDatas: DefaultedField<
      readonly Fielded<{
        readonly brokerAddrs: DefaultedField<ReadonlyMap<number, string>>;
        readonly brokerName: DefaultedField<string>;
        readonly cluster: DefaultedField<string>;
        readonly enableActingMaster: DefaultedField<boolean>;
        readonly zoneName: BodyField<string>;
      }>[]
    >;
    readonly filterServerTable: DefaultedField<ReadonlyMap<string, readonly string[]>>;
    readonly orderTopicConf: BodyField<string>;
    readonly queueDatas: DefaultedField<
      readonly Fielded<{
        readonly brokerName: DefaultedField<string>;
        readonly perm: DefaultedField<number>;
        readonly readQueueNums: DefaultedField<number>;
        readonly topicSysFlag: DefaultedField<number>;
        readonly writeQueueNums: DefaultedField<number>;
      }>[]
    >;
    readonly topicQueueMappingByBroker: BodyField<
      ReadonlyMap<
        string,
        Fielded<{
          bname: BodyField<string>;
          currIdMap: DefaultedField<ReadonlyMap<number, number>>;
          dirty: DefaultedField<boolean>;
          epoch: DefaultedField<number>;
          scope: DefaultedField<string>;
          topic: BodyField<string>;
          totalQueues: DefaultedField<number>;
        }>
      >
    >;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeTopicStatsTable: (
  value: Fielded<{
    readonly offsetTable: DefaultedField<
      QueueEntries<
        Fielded<{
          readonly lastUpdateTimestamp: DefaultedField<number>;
          readonly maxOffset: DefaultedField<number>;
          readonly minOffset: DefaultedField<number>;
        }>
      >
    >;
    readonly topicPutTps: DefaultedField<number>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeUnlockBatchRequestBody: (
  value: Fielded<{
    clientId: DefaultedField<string>;
    consumerGroup: DefaultedField<string>;
    masterEpoch: BodyField<number>;
    mqSet: DefaultedField<readonly MessageQueue[]>;
    onlyThisBroker: DefaultedField<boolean>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeUserInfo: (
  value: Fielded<{
    readonly password: BodyField<string>;
    readonly userStatus: BodyField<string>;
    readonly userType: BodyField<string>;
    readonly username: BodyField<string>;
  }>,
  style?: JsonStyle,
) => Buffer;
export declare const encodeUserList: (
  value: readonly Fielded<{
    readonly password: BodyField<string>;
    readonly userStatus: BodyField<string>;
    readonly userType: BodyField<string>;
    readonly username: BodyField<string>;
  }>[],
  style?: JsonStyle,
) => Buffer;
export declare function eventually(holds: () => boolean | Promise<boolean>): Promise<void>;
export declare function eventually<T>(
  what: string,
  ask: () => Promise<T>,
  isExpected: (answer: T) => boolean,
  patience?: Patience,
): Promise<T>;
export declare const exceptionBrand: unique symbol;
export declare function expectsReply({ properties }: Pick<ReceivedMessage, 'properties'>): boolean;
export declare const family: unique symbol;
export declare const floorOf: ({ cursor, leases }: SavedRow) => number;
export declare function formatHost(host: HostAddress): string;
export declare function formatIp(ip: Buffer): string;
export declare function freeListenPort(): Promise<number>;
export declare const group: Kind<string>;
export declare const groupProblem: (group: string) => string | undefined;
export declare const groupRetryPolicyTypes: readonly ['EXPONENTIAL', 'CUSTOMIZED'];
export declare const groups: (separator: string) => Kind<string>;
export declare const grpcSettings: {
  readonly grpcServerPort: Setting<number>;
  readonly enableTopicMessageTypeCheck: Setting<boolean>;
  readonly minInvisibleTimeMillsForRecv: Setting<number>;
  readonly grpcClientConsumerMaxLongPollingTimeoutMillis: Setting<number>;
  readonly grpcClientsMax: Setting<number>;
};
export declare function heartbeatFingerprint(heartbeat: HeartbeatData): number;
export declare const id: Kind<number>;
export declare const initialDataVersion: DataVersion;
export declare function inspectRecord(buffer: Buffer, position: number, options?: InspectOptions): Inspection;
export declare const int: Kind<number>;
export declare function int_2(fallback: number, doc: string, traits?: IntTraits): Setting<number>;
export declare const isBrokerGroup: (group: string) => boolean;
export declare const isCallRefused: (error: unknown) => error is CallRefused;
export declare function isCompressed(sysFlag: number): boolean;
export declare const isDlqTopic: (topic: string) => boolean;
export declare const isInherited: (perm: number) => boolean;
export declare const isInvalidInput: (error: unknown) => error is InvalidInput;
export declare function isLoopback(address: string): boolean;
export declare const isNoPermission: (error: unknown) => error is CallRefused | SendFailed;
export declare const isNoReply: (error: unknown) => error is NoReply;
export declare const isOperationFailed: (error: unknown) => error is OperationFailed;
export declare function isOutcome(value: unknown): value is Outcome;
export declare const isPredefinedGroup: (group: string) => boolean;
export declare const isReadable: (perm: number) => boolean;
export declare const isRelayTopic: (topic: string) => boolean;
export declare function isReservedProperty(name: string): boolean;
export declare const isRetryTopic: (topic: string) => boolean;
export declare function isRocketMQContext(context: unknown): context is RocketMQContext;
export declare const isSendFailed: (error: unknown) => error is SendFailed;
export declare const isSendableTopic: (topic: string) => boolean;
export declare const isSystemGroup: (group: string) => boolean;
export declare const isSystemTopic: (topic: string) => boolean;
export declare const isWriteable: (perm: number) => boolean;
export declare function javaHashCode(text: string): number;
export declare function javaHashOn(hash: number, text: string, start: number, end: number): number;
export declare const jsonCodec: {
  encode: (payload: unknown) => Buffer;
  decode: (body: Buffer, message?: IncomingAbout) => unknown;
};
export declare const kind: unique symbol;
export declare const known: (readonly [
  (
    | 'CLUSTER'
    | 'DELAY'
    | 'KEYS'
    | 'MSG_REGION'
    | 'POP_CK'
    | 'PRIORITY'
    | 'ROOT_ID'
    | 'SHARDING_KEY'
    | 'TAGS'
    | 'TIMER_DELAY_MS'
    | 'TIMER_DELAY_SEC'
    | 'TIMER_DELIVER_MS'
    | 'TIMER_DEL_UNIQKEY'
    | 'TRACE_ON'
    | 'TRAN_MSG'
    | 'UNIQ_KEY'
    | 'WAIT'
  ),
  {
    readonly name:
      | 'CLUSTER'
      | 'DELAY'
      | 'KEYS'
      | 'MSG_REGION'
      | 'NEST_ROOT_ID'
      | 'POP_CK'
      | 'TAGS'
      | 'TIMER_DELAY_MS'
      | 'TIMER_DELAY_SEC'
      | 'TIMER_DELIVER_MS'
      | 'TIMER_DEL_UNIQKEY'
      | 'TRACE_ON'
      | 'TRAN_MSG'
      | 'UNIQ_KEY'
      | 'WAIT'
      | '_SYS_MSG_PRIORITY_'
      | '__SHARDINGKEY';
    readonly index: number;
  },
])[];
export declare function languageFor(version: number, name: LanguageName): LanguageName;
export declare const limit: Kind<number>;
export declare const liteSubscriptionActions: readonly ['PARTIAL_ADD', 'PARTIAL_REMOVE', 'COMPLETE_ADD', 'COMPLETE_REMOVE'];
export declare const longAsTextCodec: {
  encode: (payload: unknown) => Buffer;
  decode: (body: Buffer, message?: IncomingAbout) => unknown;
};
export declare const managementAsks: ({ managementAddress, authenticationEnabled }: ManagementSettings) => boolean;
export declare function managementCertificate(settings: CertificateSettings, logger: Logger): CertificateLoop | undefined;
export declare function managementProblem({
  managementAddress,
  managementPort,
  allowAnonymous,
  authenticationEnabled,
}: ManagementSettings): string | undefined;
export declare function managementSettings(port: number): {
  readonly managementAddress: Setting<string>;
  readonly managementPort: Setting<number>;
  readonly managementHttps: Setting<boolean>;
  readonly managementCertPath: Setting<string>;
  readonly managementKeyPath: Setting<string>;
  readonly managementKeyPassword: Setting<string>;
  readonly logLevel: Setting<'debug' | 'error' | 'info' | 'warn'>;
  readonly logFormat: Setting<'json' | 'pretty'>;
};
export declare const messageKinds: readonly ['normal', 'half', 'commit', 'delayed', 'ordered'];
export declare const messageModels: readonly ['BROADCASTING', 'CLUSTERING', 'LITE_SELECTIVE'];
export declare const messageRequestModes: readonly ['PULL', 'POP'];
export declare function messageTest(criteria: MessageCriteria): (message: ReceivedMessage) => boolean;
export declare const metadataKinds: readonly ['topics', 'groups', 'offsets', 'users'];
export declare function mikroOrmAdapter(orm: { readonly em: object; readonly config: object }): Promise<DatabaseAdapter<object>>;
export declare const missingTopics: unique symbol;
export declare function mongodbAdapter(
  client: {
    db(name?: string): unknown;
    connect(): Promise<unknown>;
  },
  options?: {
    readonly database?: string;
  },
): MongoAdapter;
export declare function mongooseAdapter(connection: { getClient(): unknown; asPromise(): Promise<unknown> }): MongoAdapter;
export declare function movePileUp(client: PileUpClient, options: MovePileUpOptions): Promise<PileUpMove>;
export declare function mysql2Adapter<
  Connection extends {
    query(text: string, values?: never): Promise<unknown[]>;
    release(): void;
    destroy(): void;
  },
>(pool: { getConnection(): Promise<Connection> }): DatabaseAdapter<Connection>;
export declare const namesrvSettings: {
  authenticationEnabled: Setting<boolean>;
  authorizationEnabled: Setting<boolean>;
  initAuthenticationUser: Setting<string>;
  innerClientAuthenticationCredentials: Setting<string>;
  innerClientAlternateSecretKey: Setting<string>;
  authConfigPath: Setting<string>;
  authenticationWhitelist: Setting<string>;
  authorizationWhitelist: Setting<string>;
  loginTimeout: Setting<number>;
  loginRequestsMax: Setting<number>;
  'tls.server.mode': Setting<'disabled' | 'enforcing' | 'permissive'>;
  'tls.config.file': Setting<string>;
  'tls.server.certPath': Setting<string>;
  'tls.server.keyPath': Setting<string>;
  'tls.server.keyPassword': Setting<string>;
  'tls.server.need.client.auth': Setting<'none' | 'optional' | 'require'>;
  'tls.server.authClient': Setting<boolean>;
  'tls.server.trustCertPath': Setting<string>;
  useTLS: Setting<boolean | undefined>;
  'tls.enable': Setting<boolean | undefined>;
  'tls.client.certPath': Setting<string>;
  'tls.client.keyPath': Setting<string>;
  'tls.client.keyPassword': Setting<string>;
  'tls.client.authServer': Setting<boolean>;
  'tls.client.trustCertPath': Setting<string>;
  'tls.client.serverName': Setting<string>;
  'tls.ciphers': Setting<string>;
  'tls.protocols': Setting<string>;
  controllerDLegerGroup: Setting<string>;
  controllerDLegerPeers: Setting<string>;
  controllerDLegerSelfId: Setting<string>;
  controllerStorePath: Setting<string>;
  controllerRequestThreadPoolQueueCapacity: Setting<number>;
  scanInactiveMasterInterval: Setting<number>;
  listenPort: Setting<number>;
  bindAddress: Setting<string>;
  allowAnonymous: Setting<boolean>;
  loginFrameSizeMax: {
    changeable?: boolean;
    unit?: string;
    secret?: boolean;
    doubt?: (text: string) => string | undefined;
    fallbackWithin?: ((memory: number) => number) | undefined;
    accepts: string;
    parse(text: string): number | undefined;
    print(value: number): string;
    fallback: number;
    doc: string;
  };
  clusterName: Setting<string>;
  kvConfigPath: Setting<string>;
  namesrvPeers: Setting<string>;
  orderMessageEnable: Setting<boolean>;
  returnOrderTopicConfigToBroker: Setting<boolean>;
  supportActingMaster: Setting<boolean>;
  notifyMinBrokerIdChanged: Setting<boolean>;
  enableAllTopicList: Setting<boolean>;
  enableTopicList: Setting<boolean>;
  deleteTopicWithBrokerRegistration: Setting<boolean>;
  needWaitForService: Setting<boolean>;
  waitSecondsForService: Setting<number>;
  scanNotActiveBrokerInterval: Setting<number>;
  clientRequestThreadPoolQueueCapacity: Setting<number>;
  defaultThreadPoolQueueCapacity: Setting<number>;
  serverChannelMaxIdleTimeSeconds: Setting<number>;
  enableControllerInNamesrv: Setting<boolean>;
};
export declare function nearestName(name: string, known: readonly string[], distanceMax?: number): string | undefined;
export declare function need<H extends object, K extends keyof H & string>(header: H, name: K): Exclude<H[K], undefined>;
export declare function nestjsClsAdapter<Tx>(
  adapter: DatabaseAdapter<Tx>,
  host: {
    readonly tx: NoInfer<Tx>;
    isTransactionActive(): boolean;
    withTransaction<T>(propagation: never, work: () => Promise<T>): Promise<T>;
  },
): DatabaseAdapter<Tx>;
export declare const newGroupProblem: (group: string) => string | undefined;
export declare function nextDataVersion(version: DataVersion, nowMs: number, stateVersion?: number): DataVersion;
export declare const offset: Kind<number>;
export declare function offsetMessageId(host: HostAddress, physicalOffset: number): string;
export declare const offsetOptionTypes: readonly ['POLICY', 'OFFSET', 'TAIL_N', 'TIMESTAMP'];
export declare function oneLine(text: string): string;
export declare function opBody(queueOffsets: readonly number[]): Buffer;
export declare function opOffsets({ body, properties }: Pick<MessageExt, 'body' | 'properties'>): number[];
export declare const opSize: (queueOffset: number) => number;
export declare function openGateway(options: GatewayOptions, logger: Logger): Promise<Gateway | undefined>;
export declare function openLogger({ logLevel, logFormat }: LogSettings, { stdout }: Pick<ProcessDoor, 'stdout'>): Promise<Logger>;
export declare function openManagement(module: DynamicModule, options: ManagementOptions): Promise<Management>;
export declare const optional: <T>(
  kind: Kind<T>,
  short?: string,
) => {
  kind: Kind<T>;
  optional: true;
  short: string | undefined;
};
export declare const outcomeTable: Readonly<Record<DeliveryEnd, OutcomeRow>>;
export declare function parseDelayLevels(text: string): readonly number[];
export declare function parseHost(text: string): HostAddress | undefined;
export declare function parseIp(text: string): Buffer | undefined;
export declare function parseOffsetMessageId(id: string):
  | {
      readonly host: HostAddress;
      readonly physicalOffset: number;
    }
  | undefined;
export declare function parsePermissionQuestions(text: string): PermissionQuestion[];
export declare function parseProperties(text: string): Map<string, string>;
export declare function parseSwitch<T>(value: T): T | boolean;
export declare function parseUniqueId(id: string): UniqueIdParts | undefined;
export declare function patchPhysicalOffset(record: Buffer, at: number, physicalOffset: number): void;
export declare function patchQueueOffset(record: Buffer, at: number, queueOffset: number): void;
export declare function patchStoreTimestamp(record: Buffer, at: number, storeTimestamp: number): void;
export declare const patternTopic: (pattern: string | number | object) => string;
export declare const payloadOf: <T>() => PayloadType<T>;
export declare function pgAdapter<Client extends PgClient>(pool: PgPool<Client>): DatabaseAdapter<Client>;
export declare function pgTransactions<Client extends PgClient>(pool: PgPool<Client>): SqlTransactions<Client>;
export declare const popRetryTopic: (group: string, topic: string, version: 1 | 2) => string;
export declare const popRetryTopics: (group: string, topic: string) => string[];
export declare const predefinedGroups: ReadonlySet<string>;
export declare const printPermissionQuestions: (questions: readonly PermissionQuestion[]) => string;
export declare function printProperties(properties: ReadonlyMap<string, string>): string;
export declare function prisma8Adapter<Tx>(
  db: {
    transaction(work: (transaction: Tx) => Promise<unknown>): Promise<unknown>;
    runtime(): unknown;
  },
  pool: PgPool<PgClient>,
): DatabaseAdapter<Tx>;
export declare function prismaAdapter<
  Tx extends {
    $queryRawUnsafe(text: string, ...values: unknown[]): PromiseLike<unknown>;
  },
>(
  client: {
    $transaction<T>(
      work: (transaction: Tx) => Promise<T>,
      limits: {
        maxWait: number;
        timeout: number;
      },
    ): Promise<T>;
  },
  {
    dialect,
    poolSize,
  }: {
    readonly dialect: DatabaseDialect;
    readonly poolSize?: number;
  },
): DatabaseAdapter<Tx>;
export declare function programLogger(stream: LogStream, open: (output: { write(line: string): void }) => Logger): Logger;
export declare const progressGroupOf: (group: string) => string;
export declare const propertyItem: (name: string, value: string) => string;
export declare function propertyOf(text: string, name: string): string | undefined;
export declare function propertyProblem(name: string, value: string): string | undefined;
export declare const propertySet: (...properties: KnownProperty[]) => number;
export declare function queuesOf(topic: string, brokerName: string, count: number): MessageQueue[];
export declare const rawCodec: {
  encode: (payload: unknown) => Buffer;
  decode: (body: Buffer) => Buffer;
};
export declare function readBatchBody<P>(body: Buffer, itemsMax: number, readProperties: ReadBytes<P>): BatchItemOf<P>[];
export declare function readCommandLine(
  table: SettingTable,
  { argv, stdout, stderr }: ProcessDoor,
  manifest: URL,
  title?: {
    readonly name: string;
    readonly description: string;
  },
): CommandLine;
export declare function readExtValue<T>(ext: ReadonlyMap<string, string>, name: string, read: ReadBytes<T>): T;
export declare function readJson(source: string | Buffer, limits?: Partial<JsonLimits>): JsonValue;
export declare function readPlainAclFiles(home: string, logger: Logger): readonly MigratedUser[];
export declare function readRecords(buffer: Buffer): InspectedRecord[];
export declare function readUtf8<T>(text: string, read: ReadBytes<T>): T;
export declare const reasonText: (reason: string) => string;
export declare function recordProblem(
  content: RecordOf<Properties>,
  limits: {
    bodySizeMax: number;
    appendPropertyCrc?: boolean;
  },
): string | undefined;
export declare const recordQueueOffset: (record: Buffer, at: number) => number;
export declare function recordReconsumeTimes(record: Buffer, at: number): number;
export declare function recordSize(content: RecordOf<Properties>, appendPropertyCrc?: boolean): number;
export declare function recordSizeBound(content: RecordOf<Properties>, appendPropertyCrc?: boolean): number;
export declare function recordStoreTimestamp(head: Buffer, at?: number): number;
export declare const registryToken: (connection?: string) => symbol;
export declare function rehearse<Result>(options: ModuleRehearsalOptions<Result>): Promise<RehearsalReport<Awaited<Result>>>;
export declare function rehearse<App extends RehearsedApplication, Result>(
  options: RehearsalOptions<App, Result>,
): Promise<RehearsalReport<Awaited<Result>>>;
export declare function rehearse<App extends RehearsedApplication>(options: RehearsalOptions<App>): Promise<RehearsalReport>;
export declare function removeProperty(text: string, name: string): string;
export declare const replyTopic: (cluster: string) => string;
export declare function requestProperties({ correlationId, clientId }: ReplyAddress, timeoutMs: number): Properties_3;
export declare const required: <T>(
  kind: Kind<T>,
  short?: string,
) => {
  kind: Kind<T>;
  optional: false;
  short: string | undefined;
};
export declare function restoreBackup(options: RestoreBackupOptions): Promise<BackupSummary>;
export declare function retryFlagOf(storedTopic: string): RetryFlag;
export declare const retryTopic: (group: string) => string;
export declare function reviewConfig(table: SettingTable, config: object): SettingsReview;
export declare function runDev(options: DevOptions, { stdout, stderr, signals }: Terminal): Promise<void>;
export declare function runMain(run: (door: ProcessDoor) => Promise<number>): Promise<number>;
export declare function runProgram<T extends SettingTable>(program: Program<T>, door: ProcessDoor): Promise<number>;
export declare function sameDataVersion(one: DataVersion, other: DataVersion): boolean;
export declare function sequelizeAdapter<Tx>(sequelize: { getDialect(): string; transaction(): Promise<Tx> }): DatabaseAdapter<Tx>;
export declare function serveManagement(monitored: MonitoredServer, options: ManagementOptions): Promise<Management>;
export declare const serverToken: (connection?: string) => symbol;
export declare function settingsOfFile<T extends SettingTable>(
  source: Pick<Program<T>, 'table' | 'readFile'>,
  file: string,
  logger: Logger,
  variables?: {
    readonly env: ProcessDoor['env'];
    readonly prefix: string;
  },
): SettingsOf<T>;
export declare const shardingKeyOf: (properties: Pick<ReadonlyMap<string, string>, 'get'>) => string | undefined;
export declare function shareAveragely({ clientId, queues, clientIds }: Sharing): readonly MessageQueue[];
export declare function shareByCircle({ clientId, queues, clientIds }: Sharing): readonly MessageQueue[];
export declare function signatureOf(ext: ReadonlyMap<string, string>, body: readonly Buffer[], secretKey: string): string;
export declare const singleBrokerSettings: {
  authenticationEnabled: Setting<boolean>;
  authorizationEnabled: Setting<boolean>;
  initAuthenticationUser: Setting<string>;
  innerClientAuthenticationCredentials: Setting<string>;
  innerClientAlternateSecretKey: Setting<string>;
  authConfigPath: Setting<string>;
  authenticationWhitelist: Setting<string>;
  authorizationWhitelist: Setting<string>;
  loginTimeout: Setting<number>;
  loginFrameSizeMax: Setting<number>;
  loginRequestsMax: Setting<number>;
  'tls.server.mode': Setting<'disabled' | 'enforcing' | 'permissive'>;
  'tls.config.file': Setting<string>;
  'tls.server.certPath': Setting<string>;
  'tls.server.keyPath': Setting<string>;
  'tls.server.keyPassword': Setting<string>;
  'tls.server.need.client.auth': Setting<'none' | 'optional' | 'require'>;
  'tls.server.authClient': Setting<boolean>;
  'tls.server.trustCertPath': Setting<string>;
  useTLS: Setting<boolean | undefined>;
  'tls.enable': Setting<boolean | undefined>;
  'tls.client.certPath': Setting<string>;
  'tls.client.keyPath': Setting<string>;
  'tls.client.keyPassword': Setting<string>;
  'tls.client.authServer': Setting<boolean>;
  'tls.client.trustCertPath': Setting<string>;
  'tls.client.serverName': Setting<string>;
  'tls.ciphers': Setting<string>;
  'tls.protocols': Setting<string>;
  storePathRootDir: Setting<string>;
  storePathCommitLog: {
    readonly changeable?: boolean;
    readonly unit?: string;
    readonly secret?: boolean;
    readonly doubt?: (text: string) => string | undefined;
    readonly fallback: string;
    readonly fallbackWithin?: ((memory: number) => string) | undefined;
    readonly doc: string;
    readonly print: (value: string) => string;
    readonly accepts: 'one folder without a comma, because the log cannot be spread over several,';
    readonly parse: (path: string) => string | undefined;
  };
  mappedFileSizeCommitLog: Setting<number>;
  mappedFileSizeConsumeQueue: Setting<number>;
  messageIndexEnable: Setting<boolean>;
  maxHashSlotNum: Setting<number>;
  maxIndexNum: Setting<number>;
  maxMsgsNumBatch: Setting<number>;
  defaultQueryMaxNum: Setting<number>;
  flushDiskType: Setting<'ASYNC_FLUSH' | 'SYNC_FLUSH'>;
  flushCommitLogLeastPages: Setting<number>;
  flushCommitLogThoroughInterval: Setting<number>;
  syncFlushTimeout: Setting<number>;
  flushConsumeQueueLeastPages: Setting<number>;
  flushConsumeQueueThoroughInterval: Setting<number>;
  osPageCacheBusyTimeOutMills: Setting<number>;
  maxMessageSize: Setting<number>;
  maxTransferBytesOnMessageInMemory: Setting<number>;
  maxTransferCountOnMessageInMemory: Setting<number>;
  maxTransferBytesOnMessageInDisk: Setting<number>;
  maxTransferCountOnMessageInDisk: Setting<number>;
  accessMessageInMemoryMaxRatio: Setting<number>;
  maxFilterMessageSize: Setting<number>;
  fileReservedTime: Setting<number>;
  deleteWhen: Setting<string>;
  cleanResourceInterval: Setting<number>;
  deleteFileBatchMax: Setting<number>;
  deleteCommitLogFilesInterval: Setting<number>;
  deleteConsumeQueueFilesInterval: Setting<number>;
  redeleteHangedFileInterval: Setting<number>;
  diskMaxUsedSpaceRatio: Setting<number>;
  diskSpaceCleanForciblyRatio: Setting<number>;
  diskSpaceWarningLevelRatio: Setting<number>;
  diskSpaceAmpleSize: Setting<number>;
  cleanFileForciblyEnable: Setting<boolean>;
  skipDamagedMessages: Setting<boolean>;
  storeSuspectHoldTime: Setting<number>;
  scrubBytesPerSecond: Setting<number>;
  scrubInterval: Setting<number>;
  checkCRCOnRecover: Setting<boolean>;
  enabledAppendPropCRC: Setting<boolean>;
  messageDelayLevel: Setting<string>;
  readUnCommitted: Setting<boolean>;
  haAllowedAddresses: Setting<string>;
  haTlsEnable: Setting<boolean>;
  haMasterAddress: Setting<string>;
  haSendHeartbeatInterval: Setting<number>;
  haHousekeepingInterval: Setting<number>;
  haTransferBatchSize: Setting<number>;
  haFlowControlEnable: Setting<boolean>;
  maxHaTransferByteInSecond: Setting<number>;
  haMaxGapNotInSync: Setting<number>;
  inSyncReplicas: Setting<number>;
  slaveTimeout: Setting<number>;
  slaveReadEnable: Setting<boolean>;
  enableControllerMode: Setting<boolean>;
  controllerAddr: Setting<string>;
  allAckInSyncStateSet: Setting<boolean>;
  minInSyncReplicas: Setting<number>;
  haMaxTimeSlaveNotCatchup: Setting<number>;
  syncFromLastFile: Setting<boolean>;
  asyncLearner: Setting<boolean>;
  brokerElectionPriority: Setting<number>;
  brokerHeartbeatInterval: Setting<number>;
  controllerHeartBeatTimeoutMills: Setting<number>;
  checkSyncStateSetPeriod: Setting<number>;
  syncBrokerMetadataPeriod: Setting<number>;
  syncControllerMetadataPeriod: Setting<number>;
  brokerClusterName: Setting<string>;
  brokerName: Setting<string>;
  brokerId: Setting<number>;
  namesrvAddr: Setting<string>;
  namesrvEndpoint: Setting<string>;
  bindAddress: Setting<string>;
  allowAnonymous: Setting<boolean>;
  listenPort: Setting<number>;
  brokerIP1: Setting<string>;
  brokerIP2: Setting<string>;
  haListenPort: Setting<number>;
  regionId: Setting<string>;
  traceOn: Setting<boolean>;
  brokerPermission: Setting<number>;
  autoCreateTopicEnable: Setting<boolean>;
  defaultTopicQueueNums: Setting<number>;
  autoCreateSubscriptionGroup: Setting<boolean>;
  enableCreateSysGroup: Setting<boolean>;
  clusterTopicEnable: Setting<boolean>;
  brokerTopicEnable: Setting<boolean>;
  traceTopicEnable: Setting<boolean>;
  msgTraceTopicName: Setting<string>;
  validateSystemTopicWhenUpdateTopic: Setting<boolean>;
  enableMixedMessageType: Setting<boolean>;
  enableSplitMetadata: Setting<boolean>;
  splitMetadataSize: Setting<number>;
  longPollingEnable: Setting<boolean>;
  shortPollingTimeMills: Setting<number>;
  pullHeldMax: Setting<number>;
  pullBatchMaxMessageCount: Setting<number>;
  storeReplyMessageEnable: Setting<boolean>;
  litePullMessageEnable: Setting<boolean>;
  rejectPullConsumerEnable: Setting<boolean>;
  notifyConsumerIdsChangedEnable: Setting<boolean>;
  defaultMessageRequestMode: Setting<'POP' | 'PULL'>;
  useServerSideResetOffset: Setting<boolean>;
  enablePropertyFilter: Setting<boolean>;
  filterSupportRetry: Setting<boolean>;
  filterDataCleanTimeSpan: Setting<number>;
  maxErrorRateOfBloomFilter: Setting<number>;
  expectConsumerNumUseFilter: Setting<number>;
  channelExpiredTimeout: Setting<number>;
  subscriptionExpiredTimeout: Setting<number>;
  flushConsumerOffsetInterval: Setting<number>;
  rebalanceLockMaxLiveTime: Setting<number>;
  unlockQueuesOnDisconnect: Setting<boolean>;
  rejectTransactionMessage: Setting<boolean>;
  startAcceptSendRequestTimeStamp: Setting<number>;
  updateBrokerConfigEnable: Setting<boolean>;
  popInflightMessageThreshold: Setting<number>;
  popInflightMessageTotalMax: Setting<number>;
  popPollingSize: Setting<number>;
  maxPopPollingSize: Setting<number>;
  popFromRetryProbability: Setting<number>;
  popFromRetryProbabilityForPriority: Setting<number>;
  priorityOrderAsc: Setting<boolean>;
  initPopOffsetByCheckMsgInMem: Setting<boolean>;
  enableRetryTopicV2: Setting<boolean>;
  flushDelayOffsetInterval: Setting<number>;
  timerWheelEnable: Setting<boolean>;
  timerPrecisionMs: Setting<number>;
  timerMaxDelaySec: Setting<number>;
  timerRollWindowSlot: Setting<number>;
  timerCongestNumEachSlot: Setting<number>;
  timerFlushIntervalMs: Setting<number>;
  mappedFileSizeTimerLog: Setting<number>;
  appendTopicForTimerDeleteKey: Setting<boolean>;
  recallMessageEnable: Setting<boolean>;
  allowRecallWhenBrokerNotWriteable: Setting<boolean>;
  registerNameServerPeriod: Setting<number>;
  registerBrokerTimeoutMills: Setting<number>;
  compressedRegister: Setting<boolean>;
  transactionTimeOut: Setting<number>;
  transactionCheckMax: Setting<number>;
  transactionCheckInterval: Setting<number>;
  transactionOpMsgMaxSize: Setting<number>;
  transactionOpBatchInterval: Setting<number>;
  transactionMetricFlushInterval: Setting<number>;
  sendThreadPoolQueueCapacity: Setting<number>;
  pullThreadPoolQueueCapacity: Setting<number>;
  litePullThreadPoolQueueCapacity: Setting<number>;
  ackThreadPoolQueueCapacity: Setting<number>;
  replyThreadPoolQueueCapacity: Setting<number>;
  queryThreadPoolQueueCapacity: Setting<number>;
  clientManagerThreadPoolQueueCapacity: Setting<number>;
  consumerManagerThreadPoolQueueCapacity: Setting<number>;
  heartbeatThreadPoolQueueCapacity: Setting<number>;
  endTransactionPoolQueueCapacity: Setting<number>;
  adminBrokerThreadPoolQueueCapacity: Setting<number>;
  brokerFastFailureEnable: Setting<boolean>;
  waitTimeMillsInSendQueue: Setting<number>;
  waitTimeMillsInPullQueue: Setting<number>;
  waitTimeMillsInLitePullQueue: Setting<number>;
  waitTimeMillsInHeartbeatQueue: Setting<number>;
  waitTimeMillsInTransactionQueue: Setting<number>;
  waitTimeMillsInAckQueue: Setting<number>;
  waitTimeMillsInAdminBrokerQueue: Setting<number>;
  pullMessageThreadPoolNums: Setting<number>;
  litePullMessageThreadPoolNums: Setting<number>;
  queryMessageThreadPoolNums: Setting<number>;
  serverChannelMaxIdleTimeSeconds: Setting<number>;
  serverConnectionsMax: Setting<number>;
  connectionRequestsMax: Setting<number>;
  connectionInputSizeMax: Setting<number>;
  serverInputSizeMax: Setting<number>;
  connectionOutputSizeMax: Setting<number>;
  serverOutputSizeMax: Setting<number>;
  flushIntervalCommitLog: Setting<number>;
  flushIntervalConsumeQueue: Setting<number>;
  brokerRole: {
    changeable?: boolean;
    unit?: string;
    secret?: boolean;
    doubt?: (text: string) => string | undefined;
    fallback: 'ASYNC_MASTER';
    fallbackWithin?: ((memory: number) => 'ASYNC_MASTER') | undefined;
    doc: string;
    parse(text: string): 'ASYNC_MASTER' | undefined;
    print(value: 'ASYNC_MASTER'): string;
    accepts: string;
  };
};
export declare function sleep(clock: Clock, delayMs: number, signal?: AbortSignal, kind?: 'timeout'): Promise<void>;
export declare const springCodec: {
  encode: (payload: unknown) => Buffer;
  decode: (body: Buffer, message?: IncomingAbout) => unknown;
};
export declare function startConsole({ host, port, allowAnonymous, requiresLogin, ...options }: StartOptions): Promise<RunningConsole>;
export declare function storeHostOf(offsetId: string): string | undefined;
export declare const storeSettings: {
  readonly storePathRootDir: Setting<string>;
  readonly storePathCommitLog: {
    readonly changeable?: boolean;
    readonly unit?: string;
    readonly secret?: boolean;
    readonly doubt?: (text: string) => string | undefined;
    readonly fallback: string;
    readonly fallbackWithin?: ((memory: number) => string) | undefined;
    readonly doc: string;
    readonly print: (value: string) => string;
    readonly accepts: 'one folder without a comma, because the log cannot be spread over several,';
    readonly parse: (path: string) => string | undefined;
  };
  readonly mappedFileSizeCommitLog: Setting<number>;
  readonly mappedFileSizeConsumeQueue: Setting<number>;
  readonly messageIndexEnable: Setting<boolean>;
  readonly maxHashSlotNum: Setting<number>;
  readonly maxIndexNum: Setting<number>;
  readonly maxMsgsNumBatch: Setting<number>;
  readonly defaultQueryMaxNum: Setting<number>;
  readonly flushDiskType: Setting<'ASYNC_FLUSH' | 'SYNC_FLUSH'>;
  readonly flushIntervalCommitLog: Setting<number>;
  readonly flushCommitLogLeastPages: Setting<number>;
  readonly flushCommitLogThoroughInterval: Setting<number>;
  readonly syncFlushTimeout: Setting<number>;
  readonly flushIntervalConsumeQueue: Setting<number>;
  readonly flushConsumeQueueLeastPages: Setting<number>;
  readonly flushConsumeQueueThoroughInterval: Setting<number>;
  readonly osPageCacheBusyTimeOutMills: Setting<number>;
  readonly maxMessageSize: Setting<number>;
  readonly maxTransferBytesOnMessageInMemory: Setting<number>;
  readonly maxTransferCountOnMessageInMemory: Setting<number>;
  readonly maxTransferBytesOnMessageInDisk: Setting<number>;
  readonly maxTransferCountOnMessageInDisk: Setting<number>;
  readonly accessMessageInMemoryMaxRatio: Setting<number>;
  readonly maxFilterMessageSize: Setting<number>;
  readonly fileReservedTime: Setting<number>;
  readonly deleteWhen: Setting<string>;
  readonly cleanResourceInterval: Setting<number>;
  readonly deleteFileBatchMax: Setting<number>;
  readonly deleteCommitLogFilesInterval: Setting<number>;
  readonly deleteConsumeQueueFilesInterval: Setting<number>;
  readonly redeleteHangedFileInterval: Setting<number>;
  readonly diskMaxUsedSpaceRatio: Setting<number>;
  readonly diskSpaceCleanForciblyRatio: Setting<number>;
  readonly diskSpaceWarningLevelRatio: Setting<number>;
  readonly diskSpaceAmpleSize: Setting<number>;
  readonly cleanFileForciblyEnable: Setting<boolean>;
  readonly skipDamagedMessages: Setting<boolean>;
  readonly storeSuspectHoldTime: Setting<number>;
  readonly scrubBytesPerSecond: Setting<number>;
  readonly scrubInterval: Setting<number>;
  readonly checkCRCOnRecover: Setting<boolean>;
  readonly enabledAppendPropCRC: Setting<boolean>;
  readonly messageDelayLevel: Setting<string>;
  readonly readUnCommitted: Setting<boolean>;
};
export declare const storedPopTopic: (group: string, topic: string, flag: RetryFlag) => string;
export declare function streamPair(clock: Clock): [MemoryStream, MemoryStream];
export declare const string: Kind<string>;
export declare function subscribeQueuesOf(topic: string, route: TopicRouteData): MessageQueue[];
export declare function switchOption(field: string, value: boolean | undefined, fallback: boolean): boolean;
export declare function tagsCodeOf(tags: string | undefined): bigint;
export declare function takeBackup(options: TakeBackupOptions): Promise<BackupSummary>;
export declare const templateToken: (connection?: string) => symbol;
export declare function text(fallback: string, doc: string, traits?: SettingTraits): Setting<string>;
export declare const time: Kind<number>;
export declare const tlsInEffect: (settings: TlsSettings) => TlsSettings;
export declare const tlsSettings: {
  readonly 'tls.server.mode': Setting<'disabled' | 'enforcing' | 'permissive'>;
  readonly 'tls.config.file': Setting<string>;
  readonly 'tls.server.certPath': Setting<string>;
  readonly 'tls.server.keyPath': Setting<string>;
  readonly 'tls.server.keyPassword': Setting<string>;
  readonly 'tls.server.need.client.auth': Setting<'none' | 'optional' | 'require'>;
  readonly 'tls.server.authClient': Setting<boolean>;
  readonly 'tls.server.trustCertPath': Setting<string>;
  readonly useTLS: Setting<boolean | undefined>;
  readonly 'tls.enable': Setting<boolean | undefined>;
  readonly 'tls.client.certPath': Setting<string>;
  readonly 'tls.client.keyPath': Setting<string>;
  readonly 'tls.client.keyPassword': Setting<string>;
  readonly 'tls.client.authServer': Setting<boolean>;
  readonly 'tls.client.trustCertPath': Setting<string>;
  readonly 'tls.client.serverName': Setting<string>;
  readonly 'tls.ciphers': Setting<string>;
  readonly 'tls.protocols': Setting<string>;
};
export declare const topic: Kind<string>;
export declare const topicFilterTypes: readonly ['SINGLE_TAG', 'MULTI_TAG'];
export declare function topicKind(
  topic: string,
  brokers?: readonly {
    readonly cluster: string;
    readonly brokerName: string;
  }[],
): TopicKind;
export declare function topicOfPopRetry(group: string, storedTopic: string): string | undefined;
export declare function topicProblem(topic: string): string | undefined;
export declare const topicTypes: readonly ['normal', 'fifo', 'delay', 'transaction', 'priority'];
export declare const topics: (separator: string) => Kind<string>;
export declare function transactionType(sysFlag: number): TransactionType;
export declare function typeOrmAdapter<Manager extends TypeOrmManager>(dataSource: TypeOrmDataSource<Manager>): DatabaseAdapter<Manager>;
export declare function typeOrmTransactionalAdapter<
  Manager extends TypeOrmManager & {
    readonly queryRunner?:
      | {
          isTransactionActive: boolean;
        }
      | undefined;
  },
>(
  dataSource: TypeOrmDataSource<NoInfer<Manager>> & {
    readonly manager: Manager;
  },
  runInTransaction: <T>(work: () => Promise<T>, options: never) => Promise<T>,
  connectionName?: string,
): DatabaseAdapter<Manager>;
export declare function typeOrmTransactions<Manager extends TypeOrmManager>(
  dataSource: TypeOrmDataSource<Manager>,
): SqlTransactions<Manager>;
export declare const versionName: (ordinal: number) => string;
export declare const versionOrdinal: (name: string) => number | undefined;
export declare function withCompression(sysFlag: number, type: CompressionType): number;
export declare function withGrpcEndpoint(logger: Logger, endpoint: () => string | undefined): Logger;
export declare function withTransactionType(sysFlag: number, type: TransactionType): number;
export declare function withoutCompression(sysFlag: number): number;
export declare const withoutFlagValue: (error: string) => string;
export declare const withoutPasswords: (text: string) => string;
export declare function withoutProperties<C extends Command>(send: C): C;
export declare function writeBlank(target: Buffer, at: number, size: number): void;
export declare function writeJson(value: JsonValue, style?: JsonStyle): string;
export declare function writeRecord(target: Words, at: number, content: RecordOf<Properties>, place: RecordPlace): number;
