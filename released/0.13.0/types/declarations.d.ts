import type { BaseRpcContext } from '@nestjs/microservices';
import type { CanActivate } from '@nestjs/common';
import type { ClientProxy } from '@nestjs/microservices';
import type { ConfigurableModuleAsyncOptions } from '@nestjs/common';
import type { CustomTransportStrategy } from '@nestjs/microservices';
import type { DiscoveryService } from '@nestjs/core';
import type { DynamicModule } from '@nestjs/common';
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

export interface AbortSignalLike {
  readonly aborted: boolean;
  readonly reason: unknown;
  addEventListener(
    type: 'abort',
    listener: () => void,
    options?: {
      readonly once: true;
    },
  ): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}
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
  readonly mayNamePopRetry: boolean;
  readonly isOpenToConsumers: boolean;
}
export declare const Ack: Outcome;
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
export type Action = 'Pub' | 'Sub' | 'Get';
export type AddressMap = Readonly<Record<string, string>> | ((address: string) => string | null | undefined);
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
  readonly subscriptions: SubscriptionAdmin;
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
  readonly calls: Pick<BrokerCalls, 'ask' | 'pull'>;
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
  consumeDirectly(message: MessageExt, brokerName: string): Promise<ConsumeMessageDirectlyResult>;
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
export declare class AlreadyHandledError extends Error {
  readonly name = 'AlreadyHandledError';
}
export type AlwaysKeys<F extends BodyFields> = {
  [K in keyof F]: F[K] extends {
    readonly always: true;
  }
    ? K
    : never;
}[keyof F];
export type Answer = (packet: WritePacket) => void;
export interface Answer_2<C extends Command> {
  readonly code: number;
  readonly remark: string | undefined;
  readonly header: Received<C['response']>;
  readonly ext: ReadonlyMap<string, string>;
  readonly body: Buffer | undefined;
  readonly version: number;
}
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
  encode(
    content: RecordOf<Properties> & {
      readonly bodyCrc?: number | undefined;
    },
    queueOffset: number,
    storeTimestamp: number,
  ): number;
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
  readonly unaudited: readonly string[];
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
  readonly failedRequests: number;
  readonly undecided: number;
  readonly missingCount: number;
  readonly missing: readonly MissingMessage[];
}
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
export interface BatchDraft<P extends Properties = string> extends Omit<
  MessageDraft,
  keyof BatchItem | 'isCopy' | 'isPatient' | 'bodyCrc'
> {
  readonly messages: readonly BatchItem<P>[];
}
export type BatchItem<P extends Properties = string> = Pick<RecordOf<P>, 'body' | 'properties' | 'flag'>;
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
export type BatchListener = (messages: readonly ReceivedMessage[], context: ConsumeContext) => BatchResult | Promise<BatchResult>;
export interface BatchOptions {
  readonly size: number;
  readonly waitMs?: number;
}
export type BatchResult = ListenerResult | readonly ConsumeResult[] | PartlyConsumed;
export type Batched<Options> = Options & Required<Pick<TopicListenerOptions, 'batch'>>;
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
  readonly messageModel?: MessageModel;
  readonly onDropped?: (message: DroppedMessage) => void;
  readonly localOffsetStoreDir?: string;
}
export declare class Broker {
  constructor(options?: BrokerOptions);
  get address(): string;
  get gatewayHost(): never;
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
  over(remoting: Remoting): BrokerCalls;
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
  isOwnBroker(address: string): boolean;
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
    onMark?: (storeMark: string | undefined) => void,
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
  get hasOnlyPopped(): boolean;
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
export interface BrokerStatus {
  readonly address: string;
  readonly answers: boolean;
  readonly reason: string | undefined;
}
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
export interface ByteStream {
  readonly remote: HostAddress;
  readonly local: HostAddress;
  readonly isEncrypted: boolean;
  readonly pendingSize: number;
  attach(listener: StreamListener): void;
  write(buffers: readonly Buffer[], written?: () => void): void;
  pause(): void;
  resume(): void;
  end(): void;
  destroy(): void;
}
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
export interface CallLimits extends Pick<CallOptions, 'probe' | 'aliveTimeoutMs'> {
  readonly timeoutMs: number;
  readonly signal?: AbortSignalLike | undefined;
  readonly failWhenFull?: boolean;
}
export interface CallOptions {
  readonly body?: Buffer | readonly Buffer[];
  readonly ext?: ReadonlyMap<string, string>;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | AbortSignalLike;
  readonly failWhenFull?: boolean;
  readonly probe?: ((peer: Peer) => void) | undefined;
  readonly aliveTimeoutMs?: number | undefined;
}
export declare class CallRefused extends OperationFailed {
  readonly name = 'CallRefused';
  readonly [kind] = 'call-refused';
  readonly responseCode: number;
  readonly remark: string | undefined;
  readonly address: string;
  constructor(request: string, address: string, answer: Refusal);
}
export type CallerOf = (request: ReceivedMessage, send: SendReply) => RequestCaller | undefined;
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
export interface CheckOptions {
  readonly maxMessageSize: number;
  readonly messageId: string;
  readonly shardingKey?: string | undefined;
  readonly isFifo?: boolean | undefined;
  readonly isBodyChecked?: boolean | undefined;
  readonly system?: Iterable<readonly [name: string, value: string]> | undefined;
}
export interface CheckQuestion {
  readonly transactionId: string | undefined;
  readonly message: ReceivedMessage;
  readonly answer: (state: TransactionState) => void;
}
export interface CheckedCommand<Q extends Fields_2 = Fields_2, R extends Fields_2 = Fields_2> extends Command<Q, R> {
  readonly accessRule: AccessRule;
}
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
  toImportFile(
    user?: string,
    options?: {
      readonly senders?: readonly string[];
    },
  ): string;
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
export interface Command<Q extends Fields_2 = Fields_2, R extends Fields_2 = Fields_2> {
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
export interface ConfiguredListener extends ListenerConfiguration {
  readonly deadLettersOf?: Setting<string>;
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
export type ConsumeFromWhere = 'CONSUME_FROM_LAST_OFFSET' | 'CONSUME_FROM_FIRST_OFFSET' | 'CONSUME_FROM_TIMESTAMP';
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
export type ConsumeResult =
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
export interface ConsumerGroup {
  readonly group: string;
  readonly consumeFromWhere: ConsumeFromWhere;
  readonly messageModel?: MessageModel;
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
export interface ControllerGroup {
  readonly group: string;
  readonly leaderId: string;
  readonly leaderAddress: string;
  readonly peers: ReadonlyMap<string, string>;
}
export type ControllerState =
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
export interface Credentials {
  readonly accessKey: string;
  readonly secretKey: string;
  readonly securityToken?: string | undefined;
}
export type CredentialsSource = Credentials | (() => Credentials);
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
  readonly of?: Setting<string>;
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
export interface DefaultedField<T> extends BodyField<T> {
  readonly always: true;
  readonly fallback: T;
}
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
export type DeletionEnds = ReadonlyMap<string, number>;
export interface DeletionGuard {
  count(doomed: readonly DoomedTopic[], limits: AdminCallLimits): Promise<readonly PendingCount[]>;
  assertNone(subject: string, pending: Promise<readonly PendingCount[]>): Promise<void>;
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
export interface DialOptions {
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly tls: TlsClient | undefined;
  readonly tlsHost?: string;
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
export interface DoomedTopic {
  readonly address: string;
  readonly topic: string;
  readonly reader?: string;
}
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
export declare class EmbeddedRocketMQModule extends ConfigurableModuleClass {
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
  readonly broker?: Partial<BrokerConfig>;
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
  peekSignal?(): AbortSignal;
  readonly isAborted?: boolean;
  reportOutage?(message: ReceivedMessage, report: OutageReport): boolean;
  postpone?(): (() => void) | undefined;
  putBack?(message: ReceivedMessage, isSuspect: boolean): void;
  isSuspect?(message: ReceivedMessage): boolean;
  readonly callerOf?: CallerOf;
}
export interface Entry {
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly size: number;
  readonly tagsCode: number;
}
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
export interface ExportOptions extends MetadataOptions {
  readonly onWarning?: (text: string) => void;
}
export interface Extent {
  readonly physicalOffset: number;
  readonly size: number;
}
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
  readonly isDoubtful?: boolean;
}
export interface FailedOutboxPage {
  readonly messages: readonly FailedOutboxMessage[];
  readonly next: string | undefined;
}
export declare class FailedStart implements OnModuleInit {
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
  readonly [K in AlwaysKeys<F>]: ValueOf_2<F[K]>;
} & {
  readonly [K in Exclude<keyof F, AlwaysKeys<F>>]?: ValueOf_2<F[K]>;
};
export type Fields = Readonly<Record<string, unknown>>;
export type Fields_2 = Readonly<Record<string, Field<any>>>;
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
export interface FoundOffset {
  readonly offset: number;
  readonly timestamp: number;
  readonly isExact: boolean;
}
export interface Frame extends FrameHeader {
  readonly body: Buffer | undefined;
  readonly serialization: Serialization;
  readonly bundle?: Frame;
}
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
export declare class GroupAdmin {
  protected constructor();
  createOrUpdate(config: GroupSettings, target?: AdminTarget, limits?: AdminCallLimits): Promise<void>;
  delete(
    group: string,
    options?: {
      readonly cleanOffset?: boolean;
      readonly deleteTopics?: boolean;
      readonly force?: boolean | undefined;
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
      readonly popShareQueueNum?: number | undefined;
    },
  ): Promise<void>;
  progress(group: string, topic?: string, limits?: AdminCallLimits): Promise<readonly GroupProgress[]>;
  progressAt(address: string, group: string, topic: string, limits?: AdminCallLimits): Promise<readonly GroupProgress[]>;
  lag(group: string, topic?: string, limits?: AdminCallLimits): Promise<number>;
  retryLag(group: string, topic: string, limits?: AdminCallLimits): Promise<number>;
  idleCount(group: string, topic: string, address: string, limits?: AdminCallLimits): Promise<number>;
}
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
  readonly lock?: OffsetsLock | undefined;
  load(): Promise<void>;
  fetch(queue: MessageQueue, onlyCommitted?: boolean): Promise<number | undefined>;
  read(queue: MessageQueue): number | undefined;
  advance(queue: MessageQueue, offset: number): void;
  set(queue: MessageQueue, offset: number): void;
  remove(queue: MessageQueue): void;
  markOf(queue: MessageQueue): string;
  noteMark(queue: MessageQueue, mark: string | undefined): void;
  commit(queue: MessageQueue): Promise<void>;
  store(queue: MessageQueue): Promise<void>;
  storeFirst(queue: MessageQueue, offset: number): Promise<void>;
  commitAll(): Promise<void>;
  readonly acceptsPull?: ((queue: MessageQueue, pulled: PulledLog) => boolean) | undefined;
}
export interface GroupOptions {
  readonly consumeFrom?: ConsumeFrom;
  readonly loadBalancing?: Setting<LoadBalancing>;
  readonly invisibleTimeMs?: Setting<number>;
  readonly orderBy?: Setting<'queue' | 'key'>;
  readonly broadcasting?: boolean;
  readonly maxReconsumeTimes?: Setting<number>;
  readonly consumeTimeoutMs?: Setting<number>;
  readonly consumer?: ConsumerTuning;
}
export declare class GroupPeers {
  protected constructor();
  get conflict(): readonly [clientId: string, MemberSubscriptions] | undefined;
  get all(): readonly BrokerPeers[];
  get hasOnlyPopped(): boolean;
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
  readonly storeMark?: string;
}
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
export type GroupSettings = Partial<SubscriptionGroupConfig> & Pick<SubscriptionGroupConfig, 'groupName'>;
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
export type HeaderOf<F extends Fields_2> = {
  readonly [K in Exclude<keyof F, OptionalKeys<F>>]: ValueOf<F[K]>;
} & {
  readonly [K in OptionalKeys<F>]?: ValueOf<F[K]>;
};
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
export interface IdempotencyEntry {
  readonly group: string;
  readonly key: string;
  readonly alias?: string;
  readonly fingerprint?: string;
  readonly ttlMs: number;
  readonly leaseMs: number;
  readonly isolationLevel?: IsolationLevel;
  readonly reply?: IdempotentReply;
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
  readonly coalesce?: boolean;
  readonly scope?: string;
  readonly keyGroup?: string;
  readonly revision?: number;
  readonly outageTimeoutMs?: number;
  readonly ttlMs?: number;
  readonly leaseMs?: number;
  readonly replyBytesMax?: number;
  readonly ignorePayload?: boolean;
  readonly isolationLevel?: IsolationLevel;
}
export interface IdempotentReply {
  readonly produced: string | undefined;
  stored: string | undefined;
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
export interface InstrumentSettings {
  readonly description: string;
  readonly unit: string;
  readonly advice?: {
    readonly explicitBucketBoundaries: number[];
  };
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
export declare class IsolatedCalls {
  lastAttempt: Promise<unknown> | undefined;
  share<T>(call: Promise<T>): Promise<T>;
  runLast<T>(prepare: () => Promise<void>, call: () => Promise<T>): Promise<T>;
}
export type IsolationLevel = 'READ UNCOMMITTED' | 'READ COMMITTED' | 'REPEATABLE READ' | 'SERIALIZABLE';
export type IteratorOf<Method extends 'keys' | 'values' | 'entries'> = ReturnType<ReadonlyMap<string, string>[Method]>;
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
  constructor();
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
export type KeepOpen<Tx> = (transaction: Tx, write: Promise<readonly string[]>) => Promise<readonly string[]>;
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
  readonly receivedMs: number;
  handle: PopHandle;
  deadlineMs: number;
  changing: Promise<void> | undefined;
}
export declare class LeaseCalls {
  protected constructor();
  ack(lease: Lease, mayWait?: boolean): Promise<void>;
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
  readonly portSetting?: string | undefined;
}
export interface Listener extends Endpoint {
  close(): Promise<void>;
}
export type ListenerClass<Out> = new (...parts: never[]) => RocketMQTransactionListener<Out, any>;
export interface ListenerConfiguration extends GroupOptions {
  readonly topic?: Setting<string | readonly string[]>;
  readonly group?: Setting<string>;
  readonly selector?: ListenerSelector;
  readonly concurrency?: Setting<number>;
  readonly rateLimit?: Setting<RateLimit>;
  readonly batch?: BatchOptions;
  readonly codec?: Codec;
  readonly retry?: RetryPolicy;
  readonly handlerTimeoutMs?: Setting<number>;
  readonly autoStart?: Setting<boolean>;
  readonly schedule?: Setting<Schedule>;
}
export declare class ListenerConfigurationError extends Error {
  readonly name = 'ListenerConfigurationError';
}
export declare class ListenerConflictError extends Error {
  readonly name = 'ListenerConflictError';
}
export interface ListenerEndpoint {
  readonly settings: ListenerSettings;
  readonly patternKeys?: readonly string[];
  readonly patternHandler?: string | undefined;
  readonly idempotency?:
    | {
        readonly hasKeyFunction: boolean;
        readonly coalesces?: boolean;
      }
    | undefined;
  readonly groupOfUnscopedKeys?: string | undefined;
  readonly keyScope?: string | undefined;
  readonly replies?: boolean;
  readonly openCalls?: {
    stall(rule: StallRule): Stall | undefined;
  };
  readonly handlers?: readonly ListenerEndpoint[];
  readonly handlersOf?: (message: ReceivedMessage) => readonly ListenerEndpoint[];
  readonly prepare?: (all?: readonly ListenerEndpoint[]) => Promise<void>;
  readonly handleOne: (message: ReceivedMessage, call: EndpointCall, redelivery?: RedeliveryRule) => Promise<ConsumeResult>;
  readonly handle: (
    messages: readonly [ReceivedMessage, ...ReceivedMessage[]],
    call: EndpointCall,
    redelivery?: RedeliveryRule,
  ) => Promise<readonly ConsumeResult[]>;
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
export type ListenerResult = void | ConsumeResult;
export type ListenerSelector =
  | {
      readonly tag: Setting<string>;
      readonly sql?: never;
    }
  | {
      readonly sql: Setting<string>;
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
  readonly consumeFromWhere?: ConsumeFromWhere;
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
    storeMark: {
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
    storeMark: {
      kind: Kind<string>;
      optional: true;
      short: string | undefined;
    };
  }
>;
export interface LitePullSettings extends Readonly<Required<Omit<LitePullConsumerOptions, 'consumeTimestamp'>>> {
  readonly consumeTimestamp: number | undefined;
}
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
  readonly fields: Fields;
}
export type LogFormat = 'nest' | 'pino' | 'winston';
export type LogLevel = 'debug' | 'info' | 'warn' | 'error';
export type LogLevel_2 = 'debug' | 'log' | 'warn' | 'error';
export declare class LogSnapshot {
  readonly start: number;
  readonly end: number;
  neededFrom: number;
  protected constructor();
  read(from: number, sizeMax: number): Promise<Buffer>;
  release(): void;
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
  recentTopics(): Promise<string[]>;
  send(work: LoggedCall['work'], produce: (call: LoggedCall) => Promise<TransactionSendResult>): Promise<TransactionSendResult>;
  executeLocalTransaction({ topic }: OutgoingMessage, call: LoggedCall, transaction: LocalTransaction): Promise<TransactionState>;
  checkLocalTransaction(message: ReceivedMessage): Promise<TransactionState>;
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
export interface Login {
  readonly username: string;
  readonly password: string;
  readonly address: string;
}
export interface LookupOptions extends AdminCallLimits {}
export declare class LoopbackGuard implements CanActivate {
  canActivate(context: ExecutionContext): boolean;
}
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
  readonly managementAllowedHosts?: string;
  readonly isPortDefault?: boolean;
  readonly logger: Logger;
  readonly mayRead?: MayRead | undefined;
  readonly certificate?: ReturnType<typeof managementCertificate>;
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
  protected constructor();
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
export interface MemoryIdempotencyOptions {
  readonly entriesMax?: number;
  readonly clock?: Clock;
}
export declare class MemoryIdempotencyStore implements IdempotencyStore {
  constructor({ entriesMax, clock }?: MemoryIdempotencyOptions);
  get size(): number;
  run({ group, key, ttlMs, fingerprint, reply }: IdempotencyEntry, work: () => Promise<void>): Promise<IdempotencyResult>;
  fingerprintOf({ group, key, ttlMs, fingerprint }: IdempotencyEntry): Promise<string | undefined>;
}
export declare const Message: () => ParameterDecorator;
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
    { limit, group, tags, ...limits }?: ReadOptions,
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
  readonly isPatient?: boolean;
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
  readonly isBodyChecked?: boolean;
}
export type MessageListener = (message: ReceivedMessage, context: ConsumeContext) => ListenerResult | Promise<ListenerResult>;
export type MessageModel = 'CLUSTERING' | 'BROADCASTING';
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
export type MessageRequestMode = (typeof messageRequestModes)[number];
export interface MessageSelector {
  readonly type: 'TAG' | 'SQL92';
  readonly expression: string;
}
export declare const MessageSignal: () => ParameterDecorator;
export declare class MessageStore {
  constructor(options: MessageStoreOptions);
  open(): Promise<void>;
  close(): Promise<void>;
  reopen(change: LogChange): Promise<void>;
  get isReopening(): boolean;
  append(draft: MessageDraft<Properties>): Promise<AppendOutcome>;
  appendThen(draft: MessageDraft<Properties>, done: (outcome: AppendOutcome) => void): void;
  appendBatch(draft: BatchDraft<Properties>): Promise<AppendOutcome>;
  get replicaProblem(): string | undefined;
  appendMarker(tables: readonly string[], deletedTopic?: string): Promise<AppendOutcome>;
  rawAppender(listener?: TopicListener): RawAppender;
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
  offsetsBefore(physicalEnd: number, { topic, queueId, queueOffset }: Pick<GetRequest, 'topic' | 'queueId' | 'queueOffset'>): Promise<Span>;
  hasRoomFor(size: number): boolean;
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
export declare const Messages: () => ParameterDecorator;
export declare class MetadataAdmin {
  protected constructor();
  export(options?: ExportOptions & MetadataScope): Promise<MetadataExport>;
  parse(text: string): MetadataExport;
  stringify(metadata: MetadataExport): string;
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
export interface MissingMessage {
  readonly messageId: string;
  readonly keys: readonly string[];
  readonly topic: string;
  readonly tag: string | undefined;
  readonly storedAt: Date;
  readonly isResentLetter?: true;
  readonly listener: string;
}
export declare class MissingTopicsError extends Error {
  readonly topics: readonly string[];
  readonly groups: readonly string[];
  readonly name = 'MissingTopicsError';
  readonly [missingTopics] = true;
  constructor(topics: readonly string[], connection: string, groups?: readonly string[]);
}
export interface ModuleRehearsalOptions<Result = unknown>
  extends RehearsedModule, Omit<RehearsalOptions<INestApplicationContext, Result>, 'app'> {}
export interface MongoAdapter {
  readonly dialect: 'mongodb';
}
export interface MonitoredServer {
  health(): Health;
  readiness(): Health;
  controllerStatus(): ControllerState;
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
  'literal-pattern',
  'missing-idempotency-key',
  'missing-sharding-key',
  'missing-topic',
  'mixed-sharding-keys',
  'ordinary-send',
  'other-database-clients',
  'other-transports',
  'unchecked-payload',
];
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
export type NoInfer<T> = [T][T extends unknown ? 0 : never];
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
export declare class OffsetsLock {
  constructor(
    offsetsPath: string,
    parts: {
      readonly files: FileSystem;
      readonly clock: Clock;
      readonly logger: Logger;
    },
  );
  take(): Promise<void>;
  release(): void;
}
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
export type OptionalKeys<F extends Fields_2> = {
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
export type OptionsFor<Type extends TopicType, Options = MessageOptions> = unknown extends Type
  ? [options?: Options]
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
export interface OutageReport {
  readonly cause: string;
  readonly timeoutMs: number;
  readonly isBeforeWork?: boolean;
}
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
  readonly kind:
    | 'timer message'
    | 'recall'
    | 'message with a delay level'
    | 'open transaction'
    | 'message in flight'
    | 'dead letter'
    | 'abandoned transaction';
  readonly topic: string;
  readonly messageId: string;
}
export type OwedMessages = (physicalEnd: number, signal: AbortSignal) => AsyncIterable<OwedMessage>;
export interface PacketOptions {
  readonly serializer?: Serializer;
  readonly deserializer?: ProducerDeserializer;
}
export type ParsedDestination = Pick<TopicRef, 'topic'> &
  Partial<Pick<TopicRef<unknown, unknown, unknown, TopicType>, 'tag' | 'codec' | 'type'>>;
export type PartlyConsumed = {
  readonly ackIndex: number;
} & RetryChoice;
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
export interface PeekOptions extends AdminCallLimits {
  readonly from?: DeadLetterPlace;
  readonly limit?: number;
}
export interface Peer {
  readonly id: number;
  readonly address: string;
  readonly remote: HostAddress;
  readonly local: HostAddress;
  readonly isEncrypted: boolean;
  readonly closed: boolean;
  readonly isCongested?: boolean;
  onClose(listener: () => void): void;
  invoke<C extends Command>(
    command: C,
    header: HeaderOf<C['request']>,
    options: Omit<CallOptions, 'signal'> & {
      readonly signal?: AbortSignal;
    },
  ): Promise<Answer_2<C>>;
  oneway<C extends Command>(command: C, header: HeaderOf<C['request']>, options?: Pick<CallOptions, 'body' | 'ext'>): boolean;
  useBundles?(): void;
  close(reason: string): void;
}
export type PemSource = string | Uint8Array;
export type PendingCount =
  | {
      readonly kind: 'backlog';
      readonly count: number;
      readonly group: string;
      readonly topic: string;
    }
  | {
      readonly kind: 'retries' | 'delayed' | 'transactions' | 'deadLetters';
      readonly count: number;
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
export interface PolicySettings {
  readonly resource: string;
  readonly actions: readonly ('All' | 'Pub' | 'Sub' | 'Create' | 'Update' | 'Delete' | 'Get' | 'List')[];
  readonly sourceIps?: readonly string[];
  readonly decision: 'Allow' | 'Deny';
  readonly policyType?: 'Custom' | 'Default';
}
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
export interface ProcedureOptions {
  readonly settleMs?: number;
  readonly pollMs?: number;
  readonly signal?: AbortSignal;
  readonly onWait?: (what: string) => void;
}
export interface ProcedureParts {
  readonly topics: TopicAdmin;
  readonly groups: GroupAdmin;
  readonly cluster: ClusterAdmin;
  readonly clock: Clock;
}
export declare class Procedures {
  protected constructor();
  shrink(topic: string, options: ShrinkOptions): Promise<void>;
  doubleQueues(topic: string, options?: ProcedureOptions): Promise<void>;
  drain(brokerName: string, options?: DrainOptions): Promise<void>;
  addBroker(brokerName: string, options?: BrokerChangeOptions): Promise<BrokerChange>;
  removeBroker(brokerName: string, options?: RemoveBrokerOptions): Promise<BrokerRemoval>;
  forgetBroker(brokerName: string, options?: AdminCallLimits & Pick<BrokerChangeOptions, 'dryRun'>): Promise<void>;
}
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
  hasRepeatedItem: boolean;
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
  adopt(other: PropertyBytes): void;
  append(suffix: PropertyBytes): void;
}
export interface PropertyFilter {
  (propertyText: string): boolean;
  readonly inBytes?: (bytes: Buffer, from: number, to: number) => boolean;
}
export declare class PropertyReader {
  constructor();
  read(source: Buffer, from: number, to: number, isEscaped?: boolean): PropertyBytes;
  readText(text: string): PropertyBytes;
  join(first: PropertyBytes, suffix: PropertyBytes): PropertyBytes;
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
    storeMark: {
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
    storeMark: {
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
  consumeDirectly(message: MessageExt, brokerName: string): Promise<ConsumeMessageDirectlyResult>;
}
export interface PushConsumerOptions extends ListenerShare, OrderOptions, BroadcastOptions, InvisibleTimeOption {
  readonly group: string;
  readonly subscriptions: ReadonlyMap<string, string | MessageSelector>;
  readonly onMessage?: MessageListener;
  readonly onBatch?: BatchListener;
  readonly shares?: ListenerShares;
  readonly loadBalancing?: LoadBalancing;
  readonly consumeFromWhere?: ConsumeFromWhere;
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
  readonly tags?: string | undefined;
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
export declare const ROCKETMQ_TRANSPORT: unique symbol;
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
  readonly listener: TopicListener | undefined;
  readonly beforeSegment: () => Promise<void>;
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
export type ReadBytes<T> = (bytes: Buffer, from: number, to: number, isEscaped?: boolean) => T;
export interface ReadOptions extends LookupOptions {
  readonly limit?: number | undefined;
  readonly group?: string | undefined;
  readonly tags?: string | undefined;
}
export declare class ReadyGate {
  constructor(onWait: () => void);
  get isOpen(): boolean;
  whenOpen(task: Task): void;
  open(): Promise<void>;
  static alreadyOpen(): ReadyGate;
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
export type Received<F extends Fields_2> = {
  readonly [K in keyof F]?: ValueOf<F[K]>;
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
  readonly undecodable?: Error;
}
export type ReceivedOf<R> = R extends TopicRef<never, infer Out, unknown> ? Out : never;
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
export declare class Redelivery {
  protected constructor();
  handBack(failed: FailedMessage & Failure): Promise<boolean>;
  delayOf(failed: FailedMessage & Failure): Promise<number>;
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
  readonly allowAged?: boolean;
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
export interface RemoveBrokerOptions extends BrokerChangeOptions, DrainOptions {
  readonly to?: string | undefined;
}
export declare class Replica {
  constructor(options: ReplicaOptions);
  get address(): string;
  get role(): 'master' | 'slave' | 'standby';
  get gatewayHost(): Broker['gatewayHost'];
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
export type ReplyRoleOf = (reply: ReplyMessage) => 'ignored' | 'partial' | 'last';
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
  protected constructor();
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
export interface RequestCaller {
  readonly replyProperties: Readonly<Record<string, string>>;
  admit(isResponder?: boolean): Promise<'admitted' | 'expired' | 'unwanted'>;
  hasOtherGroups(): Promise<boolean | undefined>;
  abstain(): Promise<boolean>;
  release(): Promise<void>;
  replied(): void;
  watch(onLeft: () => void): () => void;
}
export declare class RequestConflictError extends Error {
  readonly name = 'RequestConflictError';
}
export type RequestEnd = 'request expired' | 'request unwanted' | 'stream abandoned';
export interface RequestOptions extends SendOptions {
  readonly timeoutMs?: number;
}
export interface RequestPlan extends CallLimits {
  readonly roleOf?: ReplyRoleOf | undefined;
  readonly topic: string;
  readonly send: (properties: Properties_2, timeoutMs: number, hints: Pick<SendHints, 'beforeRequest' | 'hasEnded'>) => Promise<unknown>;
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
  readonly registerClient: (topic: string) => Promise<void> | undefined;
  readonly unanswered?: () => void;
  readonly obstacle?: () => string | undefined;
  readonly ids: {
    next(): string;
  };
  readonly clock: Clock;
  readonly waitingMax: number;
}
export type ResetDirection = 'backward' | 'forward' | 'both';
export interface ResetOptions extends AdminCallLimits {
  readonly to?: number | 'last';
  readonly direction?: ResetDirection | undefined;
  readonly force?: boolean | undefined;
  readonly queue?: MessageQueue;
  readonly offset?: number;
  readonly brokerNames?: readonly string[] | undefined;
}
export type ResetPosition = 'first' | 'last' | Date;
export interface ResetPreview extends ClusterResult<QueueReset> {
  readonly repeated: number;
  readonly skipped: number;
  readonly needsDirection: boolean;
  readonly waitingRetries: number | 'unknown';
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
export type Response = Pick<SendResult, 'status'> & {
  readonly queue?: MessageQueue;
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
  readonly status: ConnectionStatus;
  readonly observers: Observers;
  readonly clock: Clock;
  readonly log: LimitedLog;
  readonly repeatedLog: LimitedLog;
  readonly sends: SendPath;
  constructor(name: string, options: RocketMQConnectionOptions, hasInitBegun?: () => boolean);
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
  readonly namesrvAddr?: string;
  readonly client?: Omit<ClientOptions, 'namesrvAddr'>;
  readonly waitForBrokerMs?: number;
  readonly producer?: Partial<ProducerOptions>;
  readonly transactions?: Partial<Omit<TransactionProducerOptions, 'listeners'>>;
  readonly pull?: Partial<LitePullConsumerOptions>;
  readonly defaultGroup?: string;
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
export declare class RocketMQDatabaseModule extends ConfigurableModuleClass {}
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
  readonly listeners?: Readonly<Record<string, ConfiguredListener>>;
  readonly topics?: RocketMQConnectionOptions['topics'];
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
  : Record<Key, HealthIndicatorResult[string]>;
export declare class RocketMQHealthIndicator {
  constructor(
    connection: RocketMQConnection,
    registry: RocketMQListenerRegistry,
    options?: RocketMQHealthOptions,
    environment?: HealthEnvironment,
  );
  check<Key extends string = 'rocketmq'>(key?: Key): Promise<RocketMQHealth<Key>>;
}
export declare class RocketMQHealthModule extends ConfigurableModuleClass {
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
  readonly connection?: Setting<string>;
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
  reset(name: string, to: ResetPosition, options?: Pick<ResetOptions, 'direction' | 'brokerNames'>): Promise<void>;
  audit(name: string, options: AuditOptions): Promise<AuditReport>;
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
export declare class RocketMQModule extends ConfigurableModuleClass {
  static forFeature({ connection, listeners, topics }: RocketMQFeatureOptions): DynamicModule;
}
export type RocketMQModuleOptions = RocketMQConnectionOptions;
export declare class RocketMQOutbox<Tx> {
  constructor(connection: RocketMQConnection, store: Store<Tx>, keepOpen?: KeepOpen<Tx>);
  add<In = unknown, Type extends TopicType = Undeclared>(
    transaction: Tx,
    destination: Destination<In, unknown, Type>,
    payload: PayloadOrRecord<NoInfer<In>>,
    ...options: OptionsFor<Type, OutboxOptions>
  ): Promise<string>;
  addAll<In = unknown, Type extends TopicType = Undeclared>(
    transaction: Tx,
    destination: Destination<In, unknown, Type>,
    payloads: readonly PayloadOrRecord<NoInfer<In>>[],
    ...options: OptionsFor<Type, OutboxOptions>
  ): Promise<readonly string[]>;
  listFailed({ limit, after }?: { readonly limit?: number; readonly after?: string | undefined }): Promise<FailedOutboxPage>;
  retryFailed(ids: readonly string[]): Promise<number>;
  discardFailed(ids: readonly string[]): Promise<number>;
}
export declare class RocketMQOutboxModule extends ConfigurableModuleClass {}
export interface RocketMQOutboxModuleExtras {
  connection?: string;
  isGlobal?: boolean;
}
export interface RocketMQOutboxModuleOptions {
  readonly store: OutboxStore<never>;
  readonly relay?: RelayOptions | false;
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
    payload: PayloadOrRecord<NoInfer<In>>,
    ...options: OptionsFor<Type>
  ): Promise<SendResult>;
  sendOneway<In = unknown, Type extends TopicType = Undeclared>(
    destination: Destination<In, unknown, Type>,
    payload: PayloadOrRecord<NoInfer<In>>,
    ...options: OptionsFor<Type>
  ): Promise<void>;
  sendBatch<In = unknown, Type extends TopicType = Undeclared>(
    destination: Destination<In, unknown, Type>,
    payloads: readonly PayloadOrRecord<NoInfer<In>>[],
    ...given: OptionsFor<Type>
  ): Promise<readonly BatchItemResult[]>;
  sendAndReceive<In = unknown, Reply = unknown, Type extends TopicType = Undeclared>(
    destination: Destination<In, Reply, Type>,
    payload: PayloadOrRecord<NoInfer<In>>,
    ...options: OptionsFor<Type>
  ): Promise<Reply>;
  receive<Out = unknown>(source: string | TopicRef<never, Out>, options?: ReceiveOptions): Promise<readonly PulledPayload<Out>[]>;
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
export declare class RocketMQTimers {
  set<In = unknown>(
    name: string,
    destination: Destination<In, unknown, Exclude<TopicType, 'transaction'>>,
    payload: PayloadOrRecord<NoInfer<In>>,
    options: TimerOptions,
  ): Promise<boolean>;
  cancel(name: string, options?: TimerTransactionOption): Promise<boolean>;
  get(name: string, options?: TimerTransactionOption): Promise<TimerInfo | undefined>;
  list(
    options?: TimerTransactionOption & {
      readonly prefix?: string;
      readonly limit?: number;
      readonly after?: string | undefined;
    },
  ): Promise<TimerPage>;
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
export interface RunningConsole {
  readonly url: string;
  close(): Promise<void>;
}
export interface RuntimeListener<T = unknown> extends ListenerConfiguration {
  readonly id: string;
  readonly orderly?: boolean;
  readonly deadLettersOf?: Setting<string>;
  readonly idempotent?: IdempotentOptions;
  readonly handler: (payload: T, context: RocketMQContext) => unknown;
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
  keys(): IteratorOf<'keys'>;
  values(): IteratorOf<'values'>;
  entries(): IteratorOf<'entries'>;
  [Symbol.iterator](): IteratorOf<'entries'>;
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
export interface Schedule {
  readonly cron?: string | undefined;
  readonly timeZone?: string | undefined;
  readonly everyMs?: number | undefined;
}
export interface ScheduleTick {
  readonly dueAt: string;
}
export type SchemaInput<S> = S extends StandardSchema<infer Input, unknown> ? Input : never;
export type SchemaOutput<S> = S extends StandardSchema<unknown, infer Output> ? Output : never;
export interface ScopedBroker extends BrokerAddress {
  readonly cluster: string;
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
export declare class SendFailed extends OperationFailed {
  readonly name = 'SendFailed';
  readonly [kind] = 'send-failed';
  readonly outcome: 'failed' | 'unknown';
  readonly attempts: number;
  readonly responseCode: number | undefined;
  readonly brokerName: string | undefined;
  readonly result: SendResult | undefined;
  readonly results: readonly BatchItemResult[] | undefined;
  constructor(message: string, failure: SendFailure);
  get retrySafe(): boolean;
}
export interface SendFailure {
  readonly reason: OperationReason;
  readonly outcome: 'failed' | 'unknown';
  readonly attempts: number;
  readonly responseCode?: number | undefined;
  readonly brokerName?: string | undefined;
  readonly result?: SendResult | undefined;
  readonly results?: readonly BatchItemResult[] | undefined;
  readonly cause?: unknown;
}
export type SendHeader = HeaderOf<(typeof SendMessageV2)['request']>;
export interface SendHints {
  readonly beforeRequest?: ((hasWaited: boolean) => Promise<void>) | undefined;
  readonly hasEnded?: (() => boolean) | undefined;
}
export type SendInterceptor = (sending: Sending, next: (messages?: readonly OutgoingMessage[]) => Promise<unknown>) => Promise<unknown>;
export type SendKind = 'send' | 'oneway' | 'batch' | 'request' | 'transaction';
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
  enter(size: number, limits: WaitLimits): Promise<void> | undefined;
  whenRoom(limits: WaitLimits): Promise<void>;
  close(): void;
  leave(size: number): void;
  idle(): Promise<void>;
}
export type SendReply = (reply: OutgoingMessage, options: SendOptions) => Promise<unknown>;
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
export type Setting<T extends string | number | boolean | object> = T | ((source: SettingSource) => T);
export interface SettingSource {
  readonly get: <T>(token: Type<T> | string | symbol) => T;
}
export interface SettingSources {
  readonly configured: ConfiguredListeners;
  readonly source: SettingSource;
}
export type SettingTable = Readonly<Record<string, Setting_2<any>>>;
export interface SettingTraits {
  readonly changeable?: boolean;
  readonly unit?: string;
  readonly secret?: boolean;
  readonly doubt?: (text: string) => string | undefined;
}
export interface Setting_2<T> extends SettingTraits {
  readonly fallback: T;
  readonly doc: string;
  readonly accepts: string;
  parse(text: string): T | undefined;
  print(value: T): string;
}
export type SettingsOf<T extends SettingTable> = {
  -readonly [K in keyof T]: T[K] extends Setting_2<infer V> ? V : never;
};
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
export interface ShrinkOptions extends ProcedureOptions {
  readonly queues: number;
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
  readonly consumeFromWhere: ConsumeFromWhere;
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
export interface Span {
  readonly from: number;
  readonly to: number;
}
export interface SpanSettings {
  readonly kind: number;
  readonly attributes: Record<string, AttributeValue>;
  readonly links?: {
    readonly context: never;
  }[];
}
export interface SqlIdempotencyOptions<Tx> {
  readonly adapter: DatabaseAdapter<Tx>;
  readonly table?: string;
  readonly transactionsMax?: number;
  readonly joinTransactions?: boolean;
  readonly watchdog?: boolean;
}
export declare class SqlIdempotencyStore<Tx> implements IdempotencyStore {
  constructor(options: SqlIdempotencyOptions<Tx>);
  get createTableSql(): string;
  prepare(): void;
  createTable(): Promise<void>;
  purge(): Promise<number>;
  transaction(): Tx;
  run(entry: IdempotencyEntry, work: () => Promise<void>): Promise<IdempotencyResult>;
  fingerprintOf(entry: IdempotencyEntry): Promise<string | undefined>;
}
export interface Stall {
  readonly since: Date;
  readonly waitsFor: string | undefined;
}
export interface StallRule {
  readonly afterMs: number;
  readonly isOrderly: boolean;
  readonly isFull: boolean;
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
export declare class StopSignals {
  constructor(flush: () => void, clock: Pick<Clock, 'nextTurn'>);
  observe(observer: () => void): () => void;
}
export type Store<Tx> = OutboxStore<Tx> | Pick<OutboxStore<Tx>, 'append'>;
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
  startAt(address: string, queue: MessageQueue, timestamp: number, limits: AdminCallLimits): Promise<FoundOffset>;
  rangeInPeriod(address: string, stored: TopicQueue, options: StorePeriod & AdminCallLimits): Promise<QueueRange>;
  committed(address: string, queue: MessageQueue, group: string, limits: AdminCallLimits): Promise<number>;
  progress(
    address: string,
    queue: MessageQueue,
    group: string,
    limits: AdminCallLimits,
  ): Promise<{
    readonly offset?: number | undefined;
    readonly popCursor?: number | undefined;
  }>;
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
export interface StoredSubscription {
  readonly group: string;
  readonly topic: string;
  readonly brokerName: string;
  readonly state: 'active' | 'dropped' | 'stopped' | 'broadcast';
  readonly lag: number;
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
export declare class SubscriptionAdmin {
  protected constructor();
  list({
    group,
    ...limits
  }?: AdminCallLimits & {
    readonly group?: string | undefined;
  }): Promise<ClusterResult<StoredSubscription>>;
  remove(
    group: string,
    topic: string,
    {
      target,
      ...limits
    }?: AdminCallLimits & {
      readonly target?: AdminTarget;
    },
  ): Promise<number | undefined>;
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
export interface SurveyParts {
  readonly group: string;
  readonly clientId: string;
  readonly calls: Pick<BrokerCalls, 'ask' | 'runningInfo' | 'groupSubscriptions'>;
  readonly membership: Pick<ConsumerMembership, 'knownAt' | 'renewAt' | 'sessionAt'>;
  readonly callTimeoutMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}
export interface TableGate extends TopicListener {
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
export interface TimerInfo extends Schedule {
  readonly name: string;
  readonly dueAt: Date;
  readonly messageId: string;
  readonly topic: string;
  readonly tag: string | undefined;
  readonly keys: readonly string[];
  readPayload(codec?: Codec): Promise<unknown>;
}
export interface TimerOptions extends Omit<MessageOptions, 'delayLevel' | 'selector'>, Schedule, TimerTransactionOption {
  readonly keepExisting?: boolean;
}
export interface TimerPage {
  readonly timers: readonly TimerInfo[];
  readonly next: string | undefined;
}
export interface TimerTransactionOption {
  readonly transaction?: unknown;
}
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
  delete(
    topic: string,
    target?: AdminTarget,
    {
      force,
      ...limits
    }?: AdminCallLimits & {
      readonly force?: boolean | undefined;
    },
  ): Promise<void>;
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
export type TopicKind = 'normal' | 'retry' | 'dead-letter' | 'system';
export interface TopicListener {
  beforeQueue(record: Destination_2): Promise<void> | undefined;
  beforeMarker?(tables: readonly string[], physicalOffset: number): Promise<void> | undefined;
  beforeDeletion(topic: string): Promise<void> | undefined;
  afterDeletion?(): Promise<void> | undefined;
}
export type TopicListenerOptions = Omit<RocketMQListenerOptions, 'topic' | 'selector' | 'codec'>;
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
  readonly readQueueNums?: number | undefined;
  readonly writeQueueNums?: number | undefined;
  readonly perm?: number | undefined;
  readonly order?: boolean | undefined;
  readonly attributes?: ReadonlyMap<string, string>;
}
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
  readonly topic?: Setting<string> | TopicRef<In, Out>;
  readonly tag?: Setting<string>;
  readonly codec?: Codec;
  readonly connection?: Setting<string>;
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
export interface TransactionalMessage<In = unknown> extends Omit<MessageOptions, keyof DelayOptions | 'priority' | 'messageId'> {
  readonly destination: Destination<In, unknown, 'transaction'>;
  readonly payload: PayloadOrRecord<In>;
}
export type TurnClock = Pick<Clock, 'nextTurn'>;
export interface TypeOrmDataSource<Manager extends TypeOrmManager> {
  transaction<T>(work: (manager: Manager) => Promise<T>): Promise<T>;
}
export interface TypeOrmManager {
  query(text: string, values?: unknown[]): Promise<unknown>;
}
export type Undeclared = any;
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
export interface UserReading extends AdminCallLimits {
  readonly omitPasswords?: boolean;
}
export interface UserSettings {
  readonly username: string;
  readonly password?: string;
  readonly userType?: 'Super' | 'Normal';
  readonly userStatus?: 'enable' | 'disable';
}
export type ValueOf<F> = F extends {
  readonly kind: Kind<infer T>;
}
  ? T
  : never;
export type ValueOf_2<F> = F extends {
  readonly kind: BodyKind<infer T>;
}
  ? T
  : never;
export type WaitLimits = Omit<AdmissionLimits, 'signal'> & {
  readonly signal?: AbortSignalLike | undefined;
};
export interface WaitOptions {
  readonly timeoutMs?: number;
}
export interface Waiter {
  readonly acceptance: AppendAcceptance;
  readonly waitForStore: boolean;
  readonly isPatient?: boolean | undefined;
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
export interface WholeBrokerParts {}
export interface WithNotices {
  readonly notices?: readonly ResultNotice[];
}
export type Without<Name extends keyof MessageOptions> = {
  readonly [Key in Name]?: undefined;
};
export declare class Words {
  readonly bytes: Buffer;
  readonly view: DataView;
  constructor(bytes: Buffer);
  setInt64(at: number, value: number): void;
  equals(expected: Words, from: number, to: number): boolean;
  copy(target: Words, at: number, from: number, to: number): number;
}
export declare class ZeroFiller {
  protected constructor();
  advance(end: number): void;
  conflictingWrite(start: number, end: number): Promise<void> | undefined;
  stop(): Promise<void>;
  resume(): void;
}
export declare function allocateByConfig(listed: readonly MessageQueue[]): AllocateFunction;
export declare function allocateByConsistentHash(virtualNodes?: number): AllocateFunction;
export declare function allocateByMachineRoom(rooms: Iterable<string>): AllocateFunction;
export declare function allocateNearby(inner: AllocateStrategy, rooms: MachineRooms): AllocateFunction;
export declare function assertConfirmed(response: Response): void;
export declare const brand: unique symbol;
export declare const brand_2: unique symbol;
export declare const brand_3: unique symbol;
export declare const brand_4: unique symbol;
export declare const brokerSettings: {
  readonly authenticationEnabled: Setting_2<boolean>;
  readonly authorizationEnabled: Setting_2<boolean | undefined>;
  readonly initAuthenticationUser: Setting_2<string>;
  readonly innerClientAuthenticationCredentials: Setting_2<string>;
  readonly innerClientAlternateSecretKey: Setting_2<string>;
  readonly authConfigPath: Setting_2<string>;
  readonly authenticationWhitelist: Setting_2<string>;
  readonly authorizationWhitelist: Setting_2<string>;
  readonly loginTimeout: Setting_2<number>;
  readonly loginFrameSizeMax: Setting_2<number>;
  readonly loginRequestsMax: Setting_2<number>;
  readonly 'tls.server.mode': Setting_2<'disabled' | 'enforcing' | 'permissive' | undefined>;
  readonly 'tls.config.file': Setting_2<string>;
  readonly 'tls.server.certPath': Setting_2<string>;
  readonly 'tls.server.keyPath': Setting_2<string>;
  readonly 'tls.server.keyPassword': Setting_2<string>;
  readonly 'tls.server.need.client.auth': Setting_2<'none' | 'optional' | 'require'>;
  readonly 'tls.server.authClient': Setting_2<boolean>;
  readonly 'tls.server.trustCertPath': Setting_2<string>;
  readonly useTLS: Setting_2<boolean | undefined>;
  readonly 'tls.enable': Setting_2<boolean | undefined>;
  readonly 'tls.client.certPath': Setting_2<string>;
  readonly 'tls.client.keyPath': Setting_2<string>;
  readonly 'tls.client.keyPassword': Setting_2<string>;
  readonly 'tls.client.authServer': Setting_2<boolean>;
  readonly 'tls.client.trustCertPath': Setting_2<string>;
  readonly 'tls.client.serverName': Setting_2<string>;
  readonly 'tls.ciphers': Setting_2<string>;
  readonly 'tls.protocols': Setting_2<string>;
  readonly storePathRootDir: Setting_2<string>;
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
  readonly mappedFileSizeCommitLog: Setting_2<number>;
  readonly mappedFileSizeConsumeQueue: Setting_2<number>;
  readonly messageIndexEnable: Setting_2<boolean>;
  readonly maxHashSlotNum: Setting_2<number>;
  readonly maxIndexNum: Setting_2<number>;
  readonly maxMsgsNumBatch: Setting_2<number>;
  readonly defaultQueryMaxNum: Setting_2<number>;
  readonly flushDiskType: Setting_2<'ASYNC_FLUSH' | 'SYNC_FLUSH'>;
  readonly flushCommitLogLeastPages: Setting_2<number>;
  readonly flushCommitLogThoroughInterval: Setting_2<number>;
  readonly syncFlushTimeout: Setting_2<number>;
  readonly flushConsumeQueueLeastPages: Setting_2<number>;
  readonly flushConsumeQueueThoroughInterval: Setting_2<number>;
  readonly osPageCacheBusyTimeOutMills: Setting_2<number>;
  readonly maxMessageSize: Setting_2<number>;
  readonly maxTransferBytesOnMessageInMemory: Setting_2<number>;
  readonly maxTransferCountOnMessageInMemory: Setting_2<number>;
  readonly maxTransferBytesOnMessageInDisk: Setting_2<number>;
  readonly maxTransferCountOnMessageInDisk: Setting_2<number>;
  readonly accessMessageInMemoryMaxRatio: Setting_2<number>;
  readonly maxFilterMessageSize: Setting_2<number>;
  readonly fileReservedTime: Setting_2<number>;
  readonly deleteWhen: Setting_2<string>;
  readonly cleanResourceInterval: Setting_2<number>;
  readonly deleteFileBatchMax: Setting_2<number>;
  readonly deleteCommitLogFilesInterval: Setting_2<number>;
  readonly deleteConsumeQueueFilesInterval: Setting_2<number>;
  readonly redeleteHangedFileInterval: Setting_2<number>;
  readonly diskMaxUsedSpaceRatio: Setting_2<number>;
  readonly diskSpaceCleanForciblyRatio: Setting_2<number>;
  readonly diskSpaceWarningLevelRatio: Setting_2<number>;
  readonly diskSpaceAmpleSize: Setting_2<number>;
  readonly cleanFileForciblyEnable: Setting_2<boolean>;
  readonly keepUnconsumedMessages: Setting_2<boolean>;
  readonly skipDamagedMessages: Setting_2<boolean>;
  readonly storeSuspectHoldTime: Setting_2<number>;
  readonly scrubBytesPerSecond: Setting_2<number>;
  readonly scrubInterval: Setting_2<number>;
  readonly checkCRCOnRecover: Setting_2<boolean>;
  readonly enabledAppendPropCRC: Setting_2<boolean>;
  readonly messageDelayLevel: Setting_2<string>;
  readonly readUnCommitted: Setting_2<boolean>;
  readonly haAllowedAddresses: Setting_2<string>;
  readonly haTlsEnable: Setting_2<boolean>;
  readonly haMasterAddress: Setting_2<string>;
  readonly haSendHeartbeatInterval: Setting_2<number>;
  readonly haHousekeepingInterval: Setting_2<number>;
  readonly haTransferBatchSize: Setting_2<number>;
  readonly haFlowControlEnable: Setting_2<boolean>;
  readonly maxHaTransferByteInSecond: Setting_2<number>;
  readonly haMaxGapNotInSync: Setting_2<number>;
  readonly inSyncReplicas: Setting_2<number>;
  readonly slaveTimeout: Setting_2<number>;
  readonly slaveReadEnable: Setting_2<boolean>;
  readonly enableControllerMode: Setting_2<boolean>;
  readonly controllerAddr: Setting_2<string>;
  readonly allAckInSyncStateSet: Setting_2<boolean>;
  readonly minInSyncReplicas: Setting_2<number>;
  readonly haMaxTimeSlaveNotCatchup: Setting_2<number>;
  readonly syncFromLastFile: Setting_2<boolean>;
  readonly asyncLearner: Setting_2<boolean>;
  readonly brokerElectionPriority: Setting_2<number>;
  readonly brokerHeartbeatInterval: Setting_2<number>;
  readonly controllerHeartBeatTimeoutMills: Setting_2<number>;
  readonly checkSyncStateSetPeriod: Setting_2<number>;
  readonly syncBrokerMetadataPeriod: Setting_2<number>;
  readonly syncControllerMetadataPeriod: Setting_2<number>;
  readonly brokerClusterName: Setting_2<string>;
  readonly brokerName: Setting_2<string>;
  readonly brokerId: Setting_2<number>;
  readonly brokerRole: Setting_2<'ASYNC_MASTER' | 'SLAVE' | 'SYNC_MASTER'>;
  readonly namesrvAddr: Setting_2<string>;
  readonly namesrvEndpoint: Setting_2<string>;
  readonly bindAddress: Setting_2<string>;
  readonly allowAnonymous: Setting_2<boolean>;
  readonly listenPort: Setting_2<number>;
  readonly brokerIP1: Setting_2<string>;
  readonly brokerIP2: Setting_2<string>;
  readonly haListenPort: Setting_2<number>;
  readonly regionId: Setting_2<string>;
  readonly traceOn: Setting_2<boolean>;
  readonly brokerPermission: Setting_2<number>;
  readonly autoCreateTopicEnable: Setting_2<boolean>;
  readonly defaultTopicQueueNums: Setting_2<number>;
  readonly autoCreateSubscriptionGroup: Setting_2<boolean>;
  readonly enableCreateSysGroup: Setting_2<boolean>;
  readonly clusterTopicEnable: Setting_2<boolean>;
  readonly brokerTopicEnable: Setting_2<boolean>;
  readonly traceTopicEnable: Setting_2<boolean>;
  readonly msgTraceTopicName: Setting_2<string>;
  readonly validateSystemTopicWhenUpdateTopic: Setting_2<boolean>;
  readonly enableMixedMessageType: Setting_2<boolean>;
  readonly enableSplitMetadata: Setting_2<boolean>;
  readonly splitMetadataSize: Setting_2<number>;
  readonly longPollingEnable: Setting_2<boolean>;
  readonly shortPollingTimeMills: Setting_2<number>;
  readonly pullHeldMax: Setting_2<number>;
  readonly pullBatchMaxMessageCount: Setting_2<number>;
  readonly storeReplyMessageEnable: Setting_2<boolean>;
  readonly litePullMessageEnable: Setting_2<boolean>;
  readonly rejectPullConsumerEnable: Setting_2<boolean>;
  readonly notifyConsumerIdsChangedEnable: Setting_2<boolean>;
  readonly defaultMessageRequestMode: Setting_2<'POP' | 'PULL'>;
  readonly useServerSideResetOffset: Setting_2<boolean>;
  readonly enablePropertyFilter: Setting_2<boolean>;
  readonly filterSupportRetry: Setting_2<boolean>;
  readonly filterDataCleanTimeSpan: Setting_2<number>;
  readonly maxErrorRateOfBloomFilter: Setting_2<number>;
  readonly expectConsumerNumUseFilter: Setting_2<number>;
  readonly channelExpiredTimeout: Setting_2<number>;
  readonly subscriptionExpiredTimeout: Setting_2<number>;
  readonly flushConsumerOffsetInterval: Setting_2<number>;
  readonly rebalanceLockMaxLiveTime: Setting_2<number>;
  readonly unlockQueuesOnDisconnect: Setting_2<boolean>;
  readonly rejectTransactionMessage: Setting_2<boolean>;
  readonly startAcceptSendRequestTimeStamp: Setting_2<number>;
  readonly updateBrokerConfigEnable: Setting_2<boolean>;
  readonly popInflightMessageThreshold: Setting_2<number>;
  readonly popInflightMessageTotalMax: Setting_2<number>;
  readonly popPollingSize: Setting_2<number>;
  readonly maxPopPollingSize: Setting_2<number>;
  readonly popFromRetryProbability: Setting_2<number>;
  readonly popFromRetryProbabilityForPriority: Setting_2<number>;
  readonly priorityOrderAsc: Setting_2<boolean>;
  readonly initPopOffsetByCheckMsgInMem: Setting_2<boolean>;
  readonly enableRetryTopicV2: Setting_2<boolean>;
  readonly flushDelayOffsetInterval: Setting_2<number>;
  readonly timerWheelEnable: Setting_2<boolean>;
  readonly timerPrecisionMs: Setting_2<number>;
  readonly timerMaxDelaySec: Setting_2<number>;
  readonly timerRollWindowSlot: Setting_2<number>;
  readonly timerCongestNumEachSlot: Setting_2<number>;
  readonly timerFlushIntervalMs: Setting_2<number>;
  readonly mappedFileSizeTimerLog: Setting_2<number>;
  readonly appendTopicForTimerDeleteKey: Setting_2<boolean>;
  readonly recallMessageEnable: Setting_2<boolean>;
  readonly allowRecallWhenBrokerNotWriteable: Setting_2<boolean>;
  readonly registerNameServerPeriod: Setting_2<number>;
  readonly registerBrokerTimeoutMills: Setting_2<number>;
  readonly compressedRegister: Setting_2<boolean>;
  readonly transactionTimeOut: Setting_2<number>;
  readonly transactionCheckMax: Setting_2<number>;
  readonly transactionCheckInterval: Setting_2<number>;
  readonly transactionOpMsgMaxSize: Setting_2<number>;
  readonly transactionOpBatchInterval: Setting_2<number>;
  readonly transactionMetricFlushInterval: Setting_2<number>;
  readonly sendThreadPoolQueueCapacity: Setting_2<number>;
  readonly pullThreadPoolQueueCapacity: Setting_2<number>;
  readonly litePullThreadPoolQueueCapacity: Setting_2<number>;
  readonly ackThreadPoolQueueCapacity: Setting_2<number>;
  readonly replyThreadPoolQueueCapacity: Setting_2<number>;
  readonly queryThreadPoolQueueCapacity: Setting_2<number>;
  readonly clientManagerThreadPoolQueueCapacity: Setting_2<number>;
  readonly consumerManagerThreadPoolQueueCapacity: Setting_2<number>;
  readonly heartbeatThreadPoolQueueCapacity: Setting_2<number>;
  readonly endTransactionPoolQueueCapacity: Setting_2<number>;
  readonly adminBrokerThreadPoolQueueCapacity: Setting_2<number>;
  readonly brokerFastFailureEnable: Setting_2<boolean>;
  readonly waitTimeMillsInSendQueue: Setting_2<number>;
  readonly waitTimeMillsInPullQueue: Setting_2<number>;
  readonly waitTimeMillsInLitePullQueue: Setting_2<number>;
  readonly waitTimeMillsInHeartbeatQueue: Setting_2<number>;
  readonly waitTimeMillsInTransactionQueue: Setting_2<number>;
  readonly waitTimeMillsInAckQueue: Setting_2<number>;
  readonly waitTimeMillsInAdminBrokerQueue: Setting_2<number>;
  readonly pullMessageThreadPoolNums: Setting_2<number>;
  readonly litePullMessageThreadPoolNums: Setting_2<number>;
  readonly queryMessageThreadPoolNums: Setting_2<number>;
  readonly serverChannelMaxIdleTimeSeconds: Setting_2<number>;
  readonly serverConnectionsMax: Setting_2<number>;
  readonly connectionRequestsMax: Setting_2<number>;
  readonly connectionInputSizeMax: Setting_2<number>;
  readonly serverInputSizeMax: Setting_2<number>;
  readonly connectionOutputSizeMax: Setting_2<number>;
  readonly serverOutputSizeMax: Setting_2<number>;
  readonly flushIntervalCommitLog: Setting_2<number>;
  readonly flushIntervalConsumeQueue: Setting_2<number>;
};
export declare const bySql: (expression: string) => MessageSelector;
export declare const byTag: (expression: string) => MessageSelector;
export declare function checkBackup(options: BackupOptions): Promise<BackupSummary>;
export declare function cloudEventsCodec(options: CloudEventsOptions): Codec;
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
export declare const connectionToken: (connection?: string) => symbol;
export declare const consumeEnds: readonly ['success', 'timeout', 'exception', 'null', 'failed'];
export declare const consumeTypes: readonly ['CONSUME_ACTIVELY', 'CONSUME_PASSIVELY', 'CONSUME_POP'];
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
    readonly timers?: boolean;
  },
): string[];
export declare const deadLettersToken: (connection?: string) => symbol;
export declare function defineTopics<const D extends Readonly<Record<string, TopicDefinition>>>(definitions: D): Topics<D>;
export declare function deliveryLogFields(): DeliveryLogFields | undefined;
export declare function drizzleAdapter<Tx, Sql>(
  db: DrizzleDatabase<Tx, Sql>,
  sql: (texts: TemplateStringsArray, ...values: unknown[]) => Sql,
): DatabaseAdapter<
  Tx & {
    execute(query: Sql): PromiseLike<unknown>;
  }
>;
export declare const exceptionBrand: unique symbol;
export declare function expectsReply({ properties }: Pick<ReceivedMessage, 'properties'>): boolean;
export declare const family: unique symbol;
export declare const grpcSettings: {
  readonly grpcServerPort: Setting_2<number>;
  readonly grpcNamespace: Setting_2<string>;
  readonly enableTopicMessageTypeCheck: Setting_2<boolean>;
  readonly minInvisibleTimeMillsForRecv: Setting_2<number>;
  readonly grpcClientConsumerMaxLongPollingTimeoutMillis: Setting_2<number>;
  readonly grpcClientsMax: Setting_2<number>;
};
export declare const isCallRefused: (error: unknown) => error is CallRefused;
export declare const isInvalidInput: (error: unknown) => error is InvalidInput;
export declare const isNoPermission: (error: unknown) => error is CallRefused | SendFailed;
export declare const isNoReply: (error: unknown) => error is NoReply;
export declare const isOperationFailed: (error: unknown) => error is OperationFailed;
export declare function isRocketMQContext(context: unknown): context is RocketMQContext;
export declare const isSendFailed: (error: unknown) => error is SendFailed;
export declare const jsonCodec: {
  encode: (payload: unknown) => Buffer;
  decode: (body: Buffer, message?: IncomingAbout) => unknown;
};
export declare const kind: unique symbol;
export declare const known: (readonly [
  (
    | 'CLUSTER'
    | 'CRC32'
    | 'DELAY'
    | 'KEYS'
    | 'MSG_REGION'
    | 'POP_CK'
    | 'PRIORITY'
    | 'REAL_QID'
    | 'REAL_TOPIC'
    | 'ROOT_ID'
    | 'SHARDING_KEY'
    | 'TAGS'
    | 'TIMER_DELAY_MS'
    | 'TIMER_DELAY_SEC'
    | 'TIMER_DELIVER_MS'
    | 'TIMER_DEL_UNIQKEY'
    | 'TIMER_DEQUEUE_MS'
    | 'TIMER_ENQUEUE_MS'
    | 'TIMER_OUT_MS'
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
      | 'REAL_QID'
      | 'REAL_TOPIC'
      | 'TAGS'
      | 'TIMER_DELAY_MS'
      | 'TIMER_DELAY_SEC'
      | 'TIMER_DELIVER_MS'
      | 'TIMER_DEL_UNIQKEY'
      | 'TIMER_DEQUEUE_MS'
      | 'TIMER_ENQUEUE_MS'
      | 'TIMER_OUT_MS'
      | 'TRACE_ON'
      | 'TRAN_MSG'
      | 'UNIQ_KEY'
      | 'WAIT'
      | '_SYS_MSG_PRIORITY_'
      | '__CRC32#'
      | '__SHARDINGKEY';
    readonly index: number;
  },
])[];
export declare const longAsTextCodec: {
  encode: (payload: unknown) => Buffer;
  decode: (body: Buffer, message?: IncomingAbout) => unknown;
};
export declare function managementCertificate(settings: CertificateSettings, logger: Logger): CertificateLoop | undefined;
export declare const messageKinds: readonly ['normal', 'half', 'commit', 'delayed', 'ordered'];
export declare const messageRequestModes: readonly ['PULL', 'POP'];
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
  authenticationEnabled: Setting_2<boolean>;
  authorizationEnabled: Setting_2<boolean | undefined>;
  initAuthenticationUser: Setting_2<string>;
  innerClientAuthenticationCredentials: Setting_2<string>;
  innerClientAlternateSecretKey: Setting_2<string>;
  authConfigPath: Setting_2<string>;
  authenticationWhitelist: Setting_2<string>;
  authorizationWhitelist: Setting_2<string>;
  loginTimeout: Setting_2<number>;
  loginRequestsMax: Setting_2<number>;
  'tls.server.mode': Setting_2<'disabled' | 'enforcing' | 'permissive' | undefined>;
  'tls.config.file': Setting_2<string>;
  'tls.server.certPath': Setting_2<string>;
  'tls.server.keyPath': Setting_2<string>;
  'tls.server.keyPassword': Setting_2<string>;
  'tls.server.need.client.auth': Setting_2<'none' | 'optional' | 'require'>;
  'tls.server.authClient': Setting_2<boolean>;
  'tls.server.trustCertPath': Setting_2<string>;
  useTLS: Setting_2<boolean | undefined>;
  'tls.enable': Setting_2<boolean | undefined>;
  'tls.client.certPath': Setting_2<string>;
  'tls.client.keyPath': Setting_2<string>;
  'tls.client.keyPassword': Setting_2<string>;
  'tls.client.authServer': Setting_2<boolean>;
  'tls.client.trustCertPath': Setting_2<string>;
  'tls.client.serverName': Setting_2<string>;
  'tls.ciphers': Setting_2<string>;
  'tls.protocols': Setting_2<string>;
  controllerDLegerGroup: Setting_2<string>;
  controllerDLegerPeers: Setting_2<string>;
  controllerDLegerSelfId: Setting_2<string>;
  controllerStorePath: Setting_2<string>;
  controllerRequestThreadPoolQueueCapacity: Setting_2<number>;
  scanInactiveMasterInterval: Setting_2<number>;
  listenPort: Setting_2<number>;
  bindAddress: Setting_2<string>;
  allowAnonymous: Setting_2<boolean>;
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
  clusterName: Setting_2<string>;
  kvConfigPath: Setting_2<string>;
  namesrvPeers: Setting_2<string>;
  orderMessageEnable: Setting_2<boolean>;
  returnOrderTopicConfigToBroker: Setting_2<boolean>;
  supportActingMaster: Setting_2<boolean>;
  notifyMinBrokerIdChanged: Setting_2<boolean>;
  enableAllTopicList: Setting_2<boolean>;
  enableTopicList: Setting_2<boolean>;
  deleteTopicWithBrokerRegistration: Setting_2<boolean>;
  needWaitForService: Setting_2<boolean>;
  waitSecondsForService: Setting_2<number>;
  scanNotActiveBrokerInterval: Setting_2<number>;
  clientRequestThreadPoolQueueCapacity: Setting_2<number>;
  defaultThreadPoolQueueCapacity: Setting_2<number>;
  serverChannelMaxIdleTimeSeconds: Setting_2<number>;
  enableControllerInNamesrv: Setting_2<boolean>;
};
export declare function nestjsClsAdapter<Tx>(
  adapter: DatabaseAdapter<Tx>,
  host: {
    readonly tx: NoInfer<Tx>;
    isTransactionActive(): boolean;
    withTransaction<T>(propagation: never, work: () => Promise<T>): Promise<T>;
  },
): DatabaseAdapter<Tx>;
export declare function openManagement(module: DynamicModule, options: ManagementOptions): Promise<Management>;
export declare const patternTopic: (pattern: string | number | object) => string;
export declare const payloadOf: <T>() => PayloadType<T>;
export declare function pgAdapter<Client extends PgClient>(pool: PgPool<Client>): DatabaseAdapter<Client>;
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
export declare const rawCodec: {
  encode: (payload: unknown) => Buffer;
  decode: (body: Buffer) => Buffer;
};
export declare const registryToken: (connection?: string) => symbol;
export declare function rehearse<Result>(options: ModuleRehearsalOptions<Result>): Promise<RehearsalReport<Awaited<Result>>>;
export declare function rehearse<App extends RehearsedApplication, Result>(
  options: RehearsalOptions<App, Result>,
): Promise<RehearsalReport<Awaited<Result>>>;
export declare function rehearse<App extends RehearsedApplication>(options: RehearsalOptions<App>): Promise<RehearsalReport>;
export declare function requestProperties({ correlationId, clientId }: ReplyAddress, timeoutMs: number): Properties_3;
export declare function restoreBackup(options: RestoreBackupOptions): Promise<BackupSummary>;
export declare function sequelizeAdapter<Tx>(sequelize: { getDialect(): string; transaction(): Promise<Tx> }): DatabaseAdapter<Tx>;
export declare function serveManagement(monitored: MonitoredServer, options: ManagementOptions): Promise<Management>;
export declare const serverToken: (connection?: string) => symbol;
export declare const springCodec: {
  encode: (payload: unknown) => Buffer;
  decode: (body: Buffer, message?: IncomingAbout) => unknown;
};
export declare function startConsole(given: StartOptions): Promise<RunningConsole>;
export declare const storeSettings: {
  readonly storePathRootDir: Setting_2<string>;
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
  readonly mappedFileSizeCommitLog: Setting_2<number>;
  readonly mappedFileSizeConsumeQueue: Setting_2<number>;
  readonly messageIndexEnable: Setting_2<boolean>;
  readonly maxHashSlotNum: Setting_2<number>;
  readonly maxIndexNum: Setting_2<number>;
  readonly maxMsgsNumBatch: Setting_2<number>;
  readonly defaultQueryMaxNum: Setting_2<number>;
  readonly flushDiskType: Setting_2<'ASYNC_FLUSH' | 'SYNC_FLUSH'>;
  readonly flushIntervalCommitLog: Setting_2<number>;
  readonly flushCommitLogLeastPages: Setting_2<number>;
  readonly flushCommitLogThoroughInterval: Setting_2<number>;
  readonly syncFlushTimeout: Setting_2<number>;
  readonly flushIntervalConsumeQueue: Setting_2<number>;
  readonly flushConsumeQueueLeastPages: Setting_2<number>;
  readonly flushConsumeQueueThoroughInterval: Setting_2<number>;
  readonly osPageCacheBusyTimeOutMills: Setting_2<number>;
  readonly maxMessageSize: Setting_2<number>;
  readonly maxTransferBytesOnMessageInMemory: Setting_2<number>;
  readonly maxTransferCountOnMessageInMemory: Setting_2<number>;
  readonly maxTransferBytesOnMessageInDisk: Setting_2<number>;
  readonly maxTransferCountOnMessageInDisk: Setting_2<number>;
  readonly accessMessageInMemoryMaxRatio: Setting_2<number>;
  readonly maxFilterMessageSize: Setting_2<number>;
  readonly fileReservedTime: Setting_2<number>;
  readonly deleteWhen: Setting_2<string>;
  readonly cleanResourceInterval: Setting_2<number>;
  readonly deleteFileBatchMax: Setting_2<number>;
  readonly deleteCommitLogFilesInterval: Setting_2<number>;
  readonly deleteConsumeQueueFilesInterval: Setting_2<number>;
  readonly redeleteHangedFileInterval: Setting_2<number>;
  readonly diskMaxUsedSpaceRatio: Setting_2<number>;
  readonly diskSpaceCleanForciblyRatio: Setting_2<number>;
  readonly diskSpaceWarningLevelRatio: Setting_2<number>;
  readonly diskSpaceAmpleSize: Setting_2<number>;
  readonly cleanFileForciblyEnable: Setting_2<boolean>;
  readonly keepUnconsumedMessages: Setting_2<boolean>;
  readonly skipDamagedMessages: Setting_2<boolean>;
  readonly storeSuspectHoldTime: Setting_2<number>;
  readonly scrubBytesPerSecond: Setting_2<number>;
  readonly scrubInterval: Setting_2<number>;
  readonly checkCRCOnRecover: Setting_2<boolean>;
  readonly enabledAppendPropCRC: Setting_2<boolean>;
  readonly messageDelayLevel: Setting_2<string>;
  readonly readUnCommitted: Setting_2<boolean>;
};
export declare function takeBackup(options: TakeBackupOptions): Promise<BackupSummary>;
export declare const templateToken: (connection?: string) => symbol;
export declare const tlsSettings: {
  readonly 'tls.server.mode': Setting_2<'disabled' | 'enforcing' | 'permissive' | undefined>;
  readonly 'tls.config.file': Setting_2<string>;
  readonly 'tls.server.certPath': Setting_2<string>;
  readonly 'tls.server.keyPath': Setting_2<string>;
  readonly 'tls.server.keyPassword': Setting_2<string>;
  readonly 'tls.server.need.client.auth': Setting_2<'none' | 'optional' | 'require'>;
  readonly 'tls.server.authClient': Setting_2<boolean>;
  readonly 'tls.server.trustCertPath': Setting_2<string>;
  readonly useTLS: Setting_2<boolean | undefined>;
  readonly 'tls.enable': Setting_2<boolean | undefined>;
  readonly 'tls.client.certPath': Setting_2<string>;
  readonly 'tls.client.keyPath': Setting_2<string>;
  readonly 'tls.client.keyPassword': Setting_2<string>;
  readonly 'tls.client.authServer': Setting_2<boolean>;
  readonly 'tls.client.trustCertPath': Setting_2<string>;
  readonly 'tls.client.serverName': Setting_2<string>;
  readonly 'tls.ciphers': Setting_2<string>;
  readonly 'tls.protocols': Setting_2<string>;
};
export declare const topicTypes: readonly ['normal', 'fifo', 'delay', 'transaction', 'priority'];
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
