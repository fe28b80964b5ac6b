/** A reason, the keys that it holds for, and the values that ask for no more than Apache's default does. */
type Row = readonly [reason: string, keys: string, likeDefault?: RegExp];

/** These promise protection or data that does not exist here. A server refuses every value but the one given, which is Apache's default. */
const refused: readonly Row[] = [
  [
    'this RocketMQ 4.x setting provides no protection here. Set authenticationEnabled=true, authorizationEnabled=true and initAuthenticationUser instead; migrateAuthFromV1Enabled=true imports the accounts from plain_acl.yml',
    'aclEnable=false',
  ],
  ['only a broker can import RocketMQ 4.x accounts', 'migrateAuthFromV1Enabled=false'],
  [
    'the DLedger log is not supported, so messages would not be replicated. Use enableControllerMode for failover',
    'enableDLegerCommitLog=false',
  ],
  ['the controller runs inside a name server, so this setting belongs in namesrv.conf', 'enableControllerInNamesrv=false'],
  [
    'RocksDB is not supported, so data stored in it would not be found',
    'storeType=default configManagerVersion=v1 timerRocksDBEnable=false transRocksDBEnable=false',
  ],
  ['the commit log uses a single folder, so messages in other folders would not be found', 'readOnlyCommitLogStorePaths='],
  ['store plug-ins are not supported, so messages that a plug-in keeps elsewhere would not be found', 'messageStorePlugIn='],
  [
    'consume queue extensions are not supported, so consumers that filter by tag would miss messages that were indexed with them',
    'enableConsumeQueueExt=false',
  ],
  ['light message queues are not supported, so their subscribers would get no messages', 'enableLmq=false enableMultiDispatch=false'],
];

/** An operator would miss the effect of these. A server warns of every value but the one given, which asks for nothing. */
const withoutEffect: readonly Row[] = [
  [
    'metrics are served at /metrics on managementPort and are not pushed to a collector',
    `
      metricsExporterType=DISABLE metricsPromExporterHost= metricsPromExporterPort=5557 metricsGrpcExporterTarget= metricsGrpcExporterHeader=
      metricsLabel= metricsInDelta=false`,
  ],
  [
    "the broker does not query Apache's address server for its name servers: set namesrvAddr or namesrvEndpoint",
    'fetchNamesrvAddrByAddressServer=false',
  ],
  ['test certificates are not generated: set tls.server.certPath and tls.server.keyPath', 'tls.test.mode.enable=false'],
  ['a host name in namesrvAddr is not expanded to multiple addresses: list every name server', 'fetchNameSrvAddrByDnsLookup=false'],
  ['a SYNC_MASTER always waits for the number of replicas set in inSyncReplicas', 'totalReplicas=1 enableAutoInSyncReplicas=false'],
  ['a slave never acts as the master: use enableControllerMode for failover', 'enableSlaveActingMaster=false enableRemoteEscape=false'],
  [
    'only in-sync replicas can be elected: use cleanBrokerMetadata to remove replicas that are permanently lost',
    'enableElectUncleanMaster=false',
  ],
  [
    'controllers are always configured with controllerDLegerPeers and always notify brokers of role changes',
    'controllerType=DLedger notifyBrokerRoleChanged=true',
  ],
  ['the commit log can be replicated only by brokers, not by external tools', 'duplicationEnable=false'],
  ['a slave never corrects consumer offsets', 'offsetCheckInSlave=false'],
  ['reads of old messages are never throttled', 'coldDataFlowControlEnable=false'],
  ['consumer groups are never disabled for lagging too far behind', 'disableConsumeIfConsumerReadSlowly=false'],
  ['connections to other servers do not use a proxy', 'socksProxyConfig={}'],
  ['the timer cannot be paused', 'timerStopEnqueue=false'],
  ['records without a property checksum are always accepted', 'forceVerifyPropCRC=false'],
  [
    'consume queues and the index are stored only in files, never in RocksDB',
    'rocksdbCQDoubleWriteEnable=false indexRocksDBEnable=false combineCQPreferCQType=default',
  ],
  ['the name server never looks up routes in another cluster', 'clusterTest=false'],
  [
    'Java classes are not loaded: only the users and policies that this server stores determine whether a request is allowed',
    `
      authenticationProvider= authenticationMetadataProvider= authenticationStrategy= authorizationProvider= authorizationMetadataProvider=
      authorizationStrategy=`,
    /^org\.apache\.rocketmq\.auth\./,
  ],
  [
    'there is no blacklist: administrators can change every setting that is marked as live (on a broker, only with updateBrokerConfigEnable=true)',
    'configBlackList=configBlackList;configStorePath',
    /^((configBlackList|brokerConfigPath|configStorePath|kvConfigPath)(;|$))+$/,
  ],
  ['queue locks are always replicated to slaves in controller mode, and never with fixed roles', 'lockInStrictMode=false'],
  [
    'a send does not trigger a commit log flush: lower flushIntervalCommitLog, or set flushDiskType=SYNC_FLUSH',
    'flushCommitLogTimed=true wakeFlushWhenPutMessage=false',
  ],
  ['a master does not recover lost commit log data from its slaves at startup', 'syncMasterFlushOffsetWhenStartup=false'],
  [
    "disk usage limits apply to the whole partition, not to each broker's share of it",
    'replicasPerDiskPartition=1 logicalDiskSpaceCleanForciblyThreshold=0.8',
  ],
  [
    'brokerIdentity and epochFileCheckpoint are read from storePathRootDir: move them there',
    'storePathBrokerIdentity= storePathEpochFile=',
  ],
  ['a host name in controllerAddr is not expanded to multiple addresses: list every controller', 'fetchControllerAddrByDnsLookup=false'],
  ['the index can be disabled only with messageIndexEnable', 'indexFileWriteEnable=true indexFileReadEnable=true'],
  ['POP retry topics are always deleted together with their original topic', 'clearRetryTopicWhenDeleteTopic=true'],
  ['POP retries share a single queue, regardless of their priority', 'useSeparateRetryQueue=false'],
  ['POP consumers always read from both the V1 and V2 retry topics', 'retrieveMessageFromPopRetryTopicV1=true'],
  ["POP notification requests always apply the consumer's filter", 'useMessageFilterForNotification=true'],
  [
    'a broker always registers with the name servers and starts delivering timer messages immediately after startup',
    'disappearTimeAfterStart=-1',
  ],
  ['a timer message whose delivery fails is always retried, never skipped', 'timerSkipUnknownError=false'],
  ['on shutdown, a server always completes its running requests and ignores shutdownWaitTimeSeconds', 'enableShutdownGracefully=false'],
];

/** Clients and operators notice no difference. */
const harmless: readonly Row[] = [
  [
    'these settings apply only to lite topics or light message queues',
    `
      combineCQUseRocksdbForLmq enableLiteEventMode enableLitePopLog enableLmqQuota enableLmqStats liteEventCheckInterval
      liteEventFullDispatchDelayTime liteEventFullDispatchDelayTimeForWildcardGroup liteLagCountMetricsEnable liteLagLatencyCollectEnable
      liteLagLatencyMetricsEnable liteLagLatencyTopK liteSubscriptionCheckInterval liteSubscriptionCheckTimeoutMills liteTtlCheckInterval
      maxLiteSubscriptionCount maxLmqConsumeQueueNum minLiteTTl liteEventCapacityCacheTtlMs`,
  ],
  [
    "these settings tune Apache's POP implementations, whereas this broker stores in-flight messages together with the consumer offsets",
    `
      appendAckAsync appendCkAsync defaultPopShareQueueNum enableNotifyAfterPopOrderLockRelease enableNotifyBeforePopCalculateLag enablePopBatchAck
      enablePopBufferMerge enablePopLog enablePopMessageThreshold enablePopMetrics enableSkipLongAwaitingAck maxMessageFilterNumForNotification
      popCkMaxBufferSize popCkOffsetMaxQueueSize popCkStayBufferTime popCkStayBufferTimeOut popConsumerFSServiceInit popConsumerKVServiceEnable
      popConsumerKVServiceInit popConsumerKVServiceLog popLongPollingForceNotifyInterval popPollingMapExpireTimeSeconds popPollingMapSize
      popResponseReturnActualRetryTopic popReviveConcurrency popReviveMaxAttemptTimes popReviveMaxReturnSizePerRead popReviveSkipIfGroupAbsent
      reviveAckWaitMs reviveInterval reviveMaxSlow reviveQueueNum reviveScanTime skipWhenCKRePutReachMaxTimes
      popOrderLockTimerTickMs popOrderLockTimerTicksPerWheel`,
  ],
  [
    'users and policies are always in memory, and each request is checked individually',
    `
      aclCacheExpiredSecond aclCacheMaxNum aclCacheRefreshSecond configName statefulAuthenticationCacheExpiredSecond statefulAuthenticationCacheMaxNum
      statefulAuthorizationCacheExpiredSecond statefulAuthorizationCacheMaxNum userCacheExpiredSecond userCacheMaxNum userCacheRefreshSecond`,
  ],
  [
    'these settings tune replication internals that are implemented differently in this server',
    `
      brokerNotActiveTimeoutMillis controllerThreadPoolNums dLegerGroup dLegerPeers dLegerSelfId electMasterMaxRetryCount enableBatchPush forwardTimeout
      inBrokerContainer jRaftControllerRPCAddr jRaftElectionTimeoutMs jRaftGroupId jRaftInitConf jRaftScanWaitTimeoutMs jRaftServerId
      jRaftSnapshotIntervalSecs jraftConfig mappedFileSize maxSlaveResendLength preferredLeaderId processReadEvent sendHeartbeatTimeoutMillis skipPreOnline
      storePathDLedgerCommitLog syncBrokerMemberGroupPeriod`,
  ],
  [
    'these settings apply only to RocksDB',
    `
      bottomMostCompressionTypeForConsumeQueueStore cleanRocksDBDirtyCQIntervalMin combineCQEnableCheckSelf combineCQLoadingCQTypes
      combineCQMaxExtraSearchCommitLogFiles enableRocksDBLog iteratorWhenUseRocksdbConsumeQueue maxRocksDBIndexQueryDays memTableFlushIntervalMs
      realTimePersistRocksDBConfig rocksdbCompressionType rocksdbFlushWalFrequency rocksdbWalFileRollingThreshold statRocksDBCQIntervalSec
      timerRecallToTimelineEnable timerRocksDBPrecisionMs timerRocksDBRollIntervalHours timerRocksDBRollMaxTps timerRocksDBRollRangeHours
      timerRocksDBStopScan timerRocksDBTimeExpiredMaxTps transactionCheckRocksdbCoreThreads transactionCheckRocksdbMaxThreads
      transactionCheckRocksdbQueueCapacity useSeparateStorePathForRocksdbCQ useSingleRocksDBForAllConfigs
      popRocksdbBlockCacheSize popRocksdbWriteBufferSize rocksdbCQSelectiveDoubleWriteEnable rocksdbMaxSizeAmplificationPercent`,
  ],
  [
    'a single thread handles all requests, without locks',
    `
      ackMessageThreadPoolNums adminBrokerThreadPoolNums asyncSendEnable batchDispatchRequestThreadPoolNums clientCallbackExecutorThreads
      clientManageThreadPoolNums clientRequestThreadPoolNums clientWorkerThreads compactionThreadNum consumerManageThreadPoolNums debugLockEnable
      defaultThreadPoolNums disableCallbackExecutor dispatchCqCacheNum dispatchCqThreads dispatchFromSenderThread enableAsyncReput
      enableBuildConsumeQueueConcurrently enableScheduleAsyncDeliver endTransactionThreadPoolNums heartbeatThreadPoolNums
      loadBalanceProcessorThreadPoolNums loadBalanceThreadPoolQueueCapacity maxAsyncPutMessageRequests processReplyMessageThreadPoolNums
      putMessageFutureThreadPoolNums putThreadPoolQueueCapacity recoverConcurrently recoverThreadPoolNums scheduleAsyncDeliverMaxPendingLimit
      scheduleAsyncDeliverMaxResendNum2Blocked sendMessageThreadPoolNums serverCallbackExecutorThreads serverSelectorThreads serverWorkerThreads
      spinLockCollisionRetreatOptimalDegree timerGetMessageThreadNum timerPutMessageThreadNum timerReputServiceCorePoolSize timerReputServiceMaxPoolSize
      timerReputServiceQueueCapacity topicQueueLockNum useABSLock useReentrantLockWhenPutMessage`,
  ],
  [
    'files are read and written directly, not memory-mapped',
    `
      accessMessageInMemoryHotRatio cgColdReadThreshold cleanSwapedMapInterval coldCtrStrategyEnable coldDataScanEnable commitCommitLogLeastPages
      commitCommitLogThoroughInterval commitIntervalCommitLog commitLogForceSwapMapInterval commitLogSwapMapInterval commitLogSwapMapReserveFileNum
      compactionCqMappedFileSize compactionMappedFileSize dataReadAheadEnable destroyMapedFileIntervalForcibly fastFailIfNoBufferInStorePool
      flushLeastPagesWhenWarmMapedFile globalColdReadThreshold logicQueueForceSwapMapInterval logicQueueSwapMapInterval logicQueueSwapMapReserveFileNum
      mappedFileSizeConsumeQueueExt mappedFileSwapEnable mapperFileSizeBatchConsumeQueue putConsumeQueueDataByFileChannel sampleCountThreshold sampleSteps
      sharedByteBufferNum timerColdDataCheckIntervalMs transferMsgByHeap transientStorePoolEnable transientStorePoolSize usePIDColdCtrStrategy
      wakeCommitWhenPutMessage warmMapedFileEnable writeWithoutMmap correctMinOffsetMadviseEnable`,
  ],
  [
    'this server uses its own socket, frame and timeout limits',
    `
      channelNotActiveInterval clientAsyncSemaphoreValue clientChannelMaxIdleTimeSeconds clientCloseSocketIfTimeout clientOnewaySemaphoreValue
      clientPooledByteBufAllocatorEnable clientSocketRcvBufSize clientSocketSndBufSize connectTimeoutMillis disableNettyWorkerGroup
      enableFastChannelEventProcess enableNetWorkFlowControl enableReconnectForGoAway maxClientEventCount maxReconnectIntervalTimeSeconds
      scanAvailableNameSrv serverAsyncSemaphoreValue serverNettyWorkerGroupEnable serverOnewaySemaphoreValue serverPooledByteBufAllocatorEnable
      serverSocketBacklog serverSocketRcvBufSize serverSocketSndBufSize shutdownWaitTimeSeconds useEpollNativeSelector writeBufferHighWaterMark
      writeBufferLowWaterMark`,
  ],
  [
    'statistics and logs have a fixed format',
    `
      accountStatsEnable accountStatsPrintZeroValues autoDeleteUnusedStats commercialBaseCount commercialSizePerMsg enableConnectionMetrics
      enableDetailStat enableLagAndDlqMetrics enableMessageStoreMetrics enableRemotingMetrics enableRequestMetrics enableScheduleMessageStats
      enableStatsMetrics enableTransactionMetrics estimateAccumulation isolateLogEnable maxStatsIdleTimeInMinutes metricGrpcExporterIntervalInMills
      metricGrpcExporterTimeOutInMills metricLoggingExporterIntervalInMills metricsExportBatchMaxDataPoints metricsOtelCardinalityLimit
      metricsExportBatchMaxConcurrent metricsExportBatchSplitEnabled metricsExportOtelMemoryMode
      printChannelGroups printChannelGroupsMinNum timerEnableCheckMetrics timerMetricSmallThreshold timerProgressLogIntervalMs useStaticSubscription`,
  ],
  [
    'these details of broker registration and name server discovery are not configurable',
    `
      cleanOfflineBrokerInterval compatibleWithOldNameSrv enableRegisterProducer enableSingleTopicRegister enableSplitRegistration
      fetchNamesrvAddrInterval forceRegister loadBalancePollNameServerInterval serverLoadBalancerEnable splitRegistrationSize
      unRegisterBrokerQueueCapacity updateNameServerAddrPeriod`,
  ],
  [
    'the server manages its own consistency checks, recovery, cleanup and file paths',
    `
      autoMessageVersionOnTopicLen bitMapLengthConsumeQueueExt broadcastOffsetExpireMaxSecond broadcastOffsetExpireSecond brokerConfigPath
      checkCommitLogOffsetOnRecover combineAssignOffsetCQType commitLogRecoverMaxNum compactionScheduleInternal configStorePath consumerFallbehindThreshold
      consumerOffsetUpdateVersionStep correctLogicMinOffsetForceInterval correctLogicMinOffsetSleepInterval delayOffsetUpdateVersionStep diskFallRecorded
      enableAcceleratedRecovery enableBroadcastOffsetStore enableCalcFilterBitMap enableCleanExpiredOffset enableCompaction
      enableLogConsumeQueueRepeatedlyBuildWhenRecover enableRunningFlagsInFlush flushConsumerOffsetHistoryInterval highSpeedMode maxBatchDeleteFilesNum
      maxChecksumRange maxConsumeQueueScan maxOffsetMapSize maxRecoveryCommitlogFiles maxTopicLength messageIndexSafe persistConsumerOffsetIncrementally
      productEnvName putMessageTimeout putMsgIndexHightWater realTimeNotifyConsumerChange recheckReputOffsetFromCq rocketmqHome searchBcqByCacheEnable
      timerEnableRetryUntilSuccess timerInterceptDelayLevel timerRecallToTimeWheelEnable timerWheelSnapshotFlush timerWheelSnapshotIntervalMs
      transWriteOriginTransHalfEnable travelCqFileNumWhenGetMessage maxCheckMessageReuseBufferSize`,
  ],
  ['these settings apply only to batch deletion', 'batchDeleteSubscriptionGroupMaxRate batchDeleteTopicMaxRate'],
  [
    'these keys come from outdated guides, and Apache RocketMQ ignores them too',
    'abortFile storeCheckpoint storePathConsumeQueue storePathIndex',
  ],
  ["these settings apply only to Apache's address server", 'rmqAddressServerDomain rmqAddressServerSubGroup'],
];

export interface ApacheSetting {
  readonly effect: 'refused' | 'missing' | 'harmless';
  readonly reason: string;
  /** The value of Apache that asks for nothing; undefined for a harmless setting. */
  readonly fallback: string | undefined;
  readonly likeDefault: RegExp | undefined;
}

const settingsOf = (effect: ApacheSetting['effect'], rows: readonly Row[]): [string, ApacheSetting][] =>
  rows.flatMap(([reason, keys, likeDefault]) =>
    keys
      .trim()
      .split(/\s+/)
      .map((text): [string, ApacheSetting] => {
        const [key = '', fallback] = text.split('=');
        return [key, { effect, reason, fallback, likeDefault }];
      }),
  );

/**
 * Settings of Apache RocketMQ 5.5.1 that the servers of this project do not have. With `brokerSettings` and `namesrvSettings` they are all keys of BrokerConfig,
 * MessageStoreConfig, NettyServerConfig, NettyClientConfig, AuthConfig, NamesrvConfig, ControllerConfig and JraftConfig.
 */
export const apacheSettings: ReadonlyMap<string, ApacheSetting> = new Map([
  ...settingsOf('refused', refused),
  ...settingsOf('missing', withoutEffect),
  ...settingsOf('harmless', harmless),
]);
