# Alert rules for Prometheus; see docs/operations/metrics.md. Scrape the servers of each cluster as one job whose name contains "rocketmq".
groups:
  - name: rocketmq-brokers
    rules:
      - alert: RocketMQServerDown
        expr: up{job=~".*rocketmq.*"} == 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}.
          action: Check the last lines of the server's log, and restart the server. If it is running, check the credentials and the certificate that Prometheus uses to scrape it.
          runbook_url: docs/alerts.md#a-server-is-down
      - alert: RocketMQClusterDown
        expr: max by (job) (up{job=~".*rocketmq.*"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: None of the servers in the job {{ $labels.job }} is responding.
          action: Start all replicas at the same time, because a replica cannot become ready on its own.
          runbook_url: docs/alerts.md#a-server-is-down
      # Pending and deleted pods are not scrape targets, so they have no `up` series at all.
      - alert: RocketMQClusterMissing
        expr: >-
          (max by (job) (max_over_time(up{job=~".*rocketmq.*"}[1d])) unless on (job) up{job=~".*rocketmq.*"})
          or on () absent(up{job=~".*rocketmq.*"})
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: Prometheus has no scrape targets for {{ or $labels.job "RocketMQ" }}.
          action: Check that the pods exist and are scheduled, and that the scrape configuration selects them. If you have removed the cluster, silence this alert for a day.
          runbook_url: docs/alerts.md#a-server-is-down
      - alert: RocketMQChildProcessDown
        expr: rocketmq_child_process_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The process {{ $labels.process }} of {{ $labels.instance }} is hanging or unhealthy.
          action: Look for the cause in the broker's log, and restart the broker.
          runbook_url: docs/alerts.md#a-child-process-hangs
      - alert: RocketMQDiskFilling
        expr: rocketmq_storage_commit_log_disk_ratio > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full.
          action: Enlarge the volume, or lower fileReservedTime in the broker's settings and restart it. By default, the broker rejects new messages when the disk is more than 90 % full.
          runbook_url: docs/alerts.md#the-disk-is-filling-up
      - alert: RocketMQStoreNotWritable
        expr: rocketmq_storage_writable == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The broker {{ $labels.instance }} cannot write new messages to its disk.
          action: Free up disk space, or replace the disk if the broker's log reports write errors.
          runbook_url: docs/alerts.md#the-disk-is-filling-up
      - alert: RocketMQStoreSuspect
        expr: max_over_time(rocketmq_storage_suspect[5m]) > 0
        labels: { severity: critical }
        annotations:
          summary: The store of {{ $labels.instance }} is damaged, or its disk is failing or hanging.
          action: Look for the cause in the broker's log or at /readyz, and check the disk. A replica set with failover replaces the damaged files automatically.
          runbook_url: docs/alerts.md#a-store-is-damaged
      - alert: RocketMQCertificateExpiring
        expr: rocketmq_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} expires in less than 14 days.
          action: Renew the certificate. The broker reloads the certificate files without a restart.
          runbook_url: docs/alerts.md#a-certificate-is-expiring
      - alert: RocketMQDelayedMessagesLate
        expr: rocketmq_timer_dequeue_latency_milliseconds > 60000 unless on (job, instance) rocketmq_replication_role{role="slave"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node_id }} is delivering delayed messages more than a minute late.'
          action: Check that the broker is accepting sends and has spare CPU capacity. Avoid scheduling large numbers of messages for the same time.
          runbook_url: docs/alerts.md#delayed-messages-are-late

  - name: rocketmq-sets
    rules:
      - alert: RocketMQNoMaster
        # Uses only the leader's metrics, because an isolated controller keeps reporting its last known state.
        expr: max by (job, broker_set) (rocketmq_controller_master_id and on (job, instance) rocketmq_controller_role == 3) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The replica set {{ $labels.broker_set }} has no master and cannot accept messages.
          action: Start the replicas that `rocketmq getSyncStateSet -a <controllerAddr> -b {{ $labels.broker_set }}` lists as in sync.
          runbook_url: docs/alerts.md#a-replica-set-lacks-members
      - alert: RocketMQNoSlaveInSync
        expr: max by (job, node_id) (rocketmq_replication_in_sync_slaves) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The master of {{ $labels.node_id }} has no in-sync slave. It rejects sends unless it replicates asynchronously.
          action: Start the slaves. If they are already running, check their logs to find out why they are not replicating.
          runbook_url: docs/alerts.md#a-replica-set-lacks-members
      - alert: RocketMQSetDegraded
        expr: max by (job, broker_set) (rocketmq_controller_in_sync_broker_num and on (job, instance) rocketmq_controller_role == 3) < 3
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The replica set {{ $labels.broker_set }} has fewer than three in-sync replicas, so one more failure will make it unavailable.
          action: Find the missing replica with `rocketmq getSyncStateSet -a <controllerAddr> -b {{ $labels.broker_set }}`, and start or replace it. Do not restart any other replica in the meantime.
          runbook_url: docs/alerts.md#a-replica-set-lacks-members
      - alert: RocketMQControllerWithoutLeader
        expr: rocketmq_controller_role == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The controller {{ $labels.peer_id }} has no leader and cannot take part in a failover.
          action: Start the other controllers, and check that they can reach each other at the addresses in controllerDLegerPeers.
          runbook_url: docs/alerts.md#a-replica-set-lacks-members
      - alert: RocketMQFrequentElections
        # Changing the cluster secret takes three rolling restarts, which can cause nine elections.
        expr: max by (job, broker_set) (changes(rocketmq_controller_master_epoch[1h])) > 9
        labels: { severity: warning }
        annotations:
          summary: The master of the replica set {{ $labels.broker_set }} has changed {{ $value }} times in the last hour.
          action: Look for crashes, CPU throttling and packet loss. On slow machines, raise controllerHeartBeatTimeoutMills.
          runbook_url: docs/alerts.md#replication-is-unreliable
      - alert: RocketMQSlaveDisconnected
        expr: rocketmq_replication_master_connected == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The slave {{ $labels.instance }} is not replicating from its master.
          action: Look for the cause in the slave's log, and check haAllowedAddresses and the certificates on the master.
          runbook_url: docs/alerts.md#replication-is-unreliable
      - alert: RocketMQTablesNotCopied
        expr: rocketmq_replication_table_copy_failing == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The slave {{ $labels.instance }} is failing to copy topics, groups, users or offsets from its master, or its settings differ from the master's.
          action: Look for the cause in the slave's log. Give all replicas the same settings and innerClientAuthenticationCredentials.
          runbook_url: docs/alerts.md#replication-is-unreliable
      - alert: RocketMQClockWrong
        expr: rocketmq_replication_clock_skew_seconds != 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.instance }} differs from the rest of its replica set by {{ $value }} s.
          action: Fix the time synchronisation on that machine. Until then, the broker uses the time that the majority of the replicas agree on.
          runbook_url: docs/alerts.md#a-clock-is-wrong
      - alert: RocketMQLogMovedAside
        expr: rocketmq_replication_aside_folders > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has set aside a damaged commit log, or messages that are missing on its master.'
          action: Look for the cause in the broker's log. Save anything that you need from commitlog/aside-*, and then delete that folder.
          runbook_url: docs/alerts.md#a-store-is-damaged

  - name: rocketmq-consumers
    rules:
      - alert: RocketMQGroupBehind
        # A group `<name>_redrive` has no consumers: its offset records which dead letters were resent, so it must not be deleted.
        expr: |
          max by (job, consumer_group, topic) (
            rocketmq_consumer_lag_latency_milliseconds{is_system="false"}
            unless rocketmq_consumer_lag_latency_milliseconds{topic=~"%DLQ%.+", consumer_group=~".+_redrive"}
          ) > 300000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The group {{ $labels.consumer_group }} is more than five minutes behind on the topic {{ $labels.topic }}.
          action: Open the group in the console. Start its consumers, raise their concurrency, or delete the group if it is obsolete.
          runbook_url: docs/alerts.md#a-group-is-behind
      - alert: RocketMQTopicNoLongerRead
        # Brokers report no age for a topic that a running group does not read. That may be intended, so the alert ends after six hours.
        expr: |
          max by (job, consumer_group, topic) (
            rocketmq_consumer_lag_messages{is_system="false"} > 0
            unless rocketmq_consumer_lag_latency_milliseconds
            and last_over_time(rocketmq_consumer_lag_latency_milliseconds[6h:5m])
          )
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The group {{ $labels.consumer_group }} is running, but has stopped reading the topic {{ $labels.topic }}.
          action: Start the consumer of this topic again. If it was removed on purpose, remove the subscription with "rocketmq group unsubscribe".
          runbook_url: docs/alerts.md#a-group-has-stopped-reading-a-topic
      - alert: RocketMQDeadLetters
        # The series is created by the first dead letter, so `increase` alone would miss that one.
        expr: |
          count by (job, consumer_group) (
            increase(rocketmq_send_to_dlq_messages_total{is_system="false"}[10m]) > 0
            or (rocketmq_send_to_dlq_messages_total{is_system="false"} unless last_over_time(rocketmq_send_to_dlq_messages_total[5m] offset 10m))
          )
        labels: { severity: warning }
        annotations:
          summary: The group {{ $labels.consumer_group }} has new dead letters.
          action: Check the failure reasons in the console, fix the cause, and resend the dead letters.
          runbook_url: docs/alerts.md#a-group-has-dead-letters
      - alert: RocketMQBacklogKept
        expr: max by (job, topic, consumer_group) (rocketmq_kept_backlog_messages) > 0
        labels: { severity: warning }
        annotations:
          summary: Expired files are kept, because the group {{ $labels.consumer_group }} has not consumed their messages of the topic {{ $labels.topic }}.
          action: Start the group's consumers before the disk is nearly full, or remove the subscription with "rocketmq group unsubscribe".
          runbook_url: docs/alerts.md#a-backlog-keeps-expired-files
      - alert: RocketMQBacklogDeleted
        # The first loss creates the series.
        expr: |
          count by (job, topic, consumer_group) (
            delta(rocketmq_expired_backlog_messages[10m]) > 0
            or (rocketmq_expired_backlog_messages > 0 unless last_over_time(rocketmq_expired_backlog_messages[5m] offset 10m))
          )
        labels: { severity: critical }
        annotations:
          summary: Messages of the topic {{ $labels.topic }} were deleted while they were still waiting for the group {{ $labels.consumer_group }} or for an operator.
          action: Enlarge the volume, and follow the remedy that "rocketmq problems" names.
          runbook_url: docs/alerts.md#a-backlog-keeps-expired-files
      - alert: RocketMQPendingMessagesLarge
        expr: max by (job, topic) (rocketmq_large_pending_bytes) > 0
        labels: { severity: warning }
        annotations:
          summary: The pending messages of the topic {{ $labels.topic }} take much of the disk, and the oldest ones will be deleted if they keep growing.
          action: Resend or dismiss the dead letters, resume the checks of abandoned transactions, or enlarge the volume.
          runbook_url: docs/alerts.md#pending-messages-take-much-of-the-disk
      - alert: RocketMQTransactionUndecided
        # The broker counts only those that have been undecided for ten minutes.
        expr: sum by (job, topic, producer_group) (rocketmq_undecided_transactions) > 0
        labels: { severity: warning }
        annotations:
          summary: Transactions of the producer group {{ $labels.producer_group }} on the topic {{ $labels.topic }} have been undecided for ten minutes.
          action: Start a producer of this group, or look in its log for the reason why its transaction check fails.
          runbook_url: docs/alerts.md#a-transaction-is-undecided
      - alert: RocketMQTransactionAbandoned
        # As with dead letters, the first one creates the series.
        expr: |
          count by (job, topic) (
            increase(rocketmq_abandoned_transactions_total[10m]) > 0
            or (rocketmq_abandoned_transactions_total > 0 unless last_over_time(rocketmq_abandoned_transactions_total[5m] offset 10m))
          )
        labels: { severity: warning }
        annotations:
          summary: A transaction on the topic {{ $labels.topic }} was abandoned, so its message will not be delivered.
          action: Repair the producer's transaction check, and then choose Check again on the console's Waiting page.
          runbook_url: docs/alerts.md#a-transaction-was-abandoned

  - name: rocketmq-nest
    rules:
      - alert: RocketMQListenerFailing
        expr: |
          sum by (job, group, listener) (rate(rocketmq_listener_messages_total{fate!="consumed"}[5m]))
            / sum by (job, group, listener) (rate(rocketmq_listener_messages_total[5m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.listener }} is failing on {{ $value | humanizePercentage }} of its messages.'
          action: Check the errors in the application's log. If the listener depends on a service that is down, pause the listener so that messages do not use up their retries.
          runbook_url: docs/alerts.md#messages-are-failing
      - alert: RocketMQSendsFailing
        expr: |
          sum by (job, topic) (rate(rocketmq_sent_messages_total{result!="sent"}[5m]))
            / sum by (job, topic) (rate(rocketmq_sent_messages_total[5m])) > 0.01
        for: 6m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the sends from {{ $labels.job }} to {{ $labels.topic }} are failing.'
          action: Check for broker alerts first. Then check the errors in the application's log, and the application's permissions.
          runbook_url: docs/alerts.md#sends-are-failing
      - alert: RocketMQListenerPaused
        # These rules look back one minute and ignore the instance, so that an alert continues when its problem moves to another process.
        expr: max by (job, group) (max_over_time(rocketmq_application_problems{kind="paused"}[1m])) > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: An outage has paused a listener in the group {{ $labels.group }}.
          action: Read the error on the console's overview, and restore the service that it names. The listener then resumes automatically.
          runbook_url: docs/alerts.md#a-listener-is-paused
      - alert: RocketMQListenerStalled
        expr: max by (job, group) (max_over_time(rocketmq_application_problems{kind="stalled"}[1m])) > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: A listener in the group {{ $labels.group }} has messages, but its calls do not finish.
          action: Read what it is waiting for on the console's overview, and release that lock or restore that service.
          runbook_url: docs/alerts.md#a-listener-is-stalled
      - alert: RocketMQKeyBlocked
        expr: max by (job, group) (max_over_time(rocketmq_application_problems{kind="blocked"}[1m])) > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: A failing message is blocking later messages in the ordered group {{ $labels.group }}.
          action: Open the group in the console. Fix the cause, or move the message to the dead letters.
          runbook_url: docs/alerts.md#a-key-is-blocked
      - alert: RocketMQMessageKeepsFailing
        expr: max by (job, group) (max_over_time(rocketmq_application_problems{kind="retrying"}[1m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A message keeps failing in the group {{ $labels.group }}.
          action: Read the error on the console's overview, and fix the cause before the message uses up its retries.
          runbook_url: docs/alerts.md#messages-are-failing
      - alert: RocketMQDatabaseUnavailable
        expr: max by (job) (max_over_time(rocketmq_application_problems{kind="database"}[1m])) > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: The application {{ $labels.job }} cannot reach its database, or has exhausted its connection pool.
          action: Read the cause on the console's overview or in the health check. Restore the database, or lower the concurrency of the listeners that are named there.
          runbook_url: docs/alerts.md#the-database-is-unavailable
      - alert: RocketMQSubscriptionsDiffer
        # Subscriptions also differ during a deployment that changes listeners. Raise this time if yours take more than ten minutes.
        expr: max by (job, group) (max_over_time(rocketmq_application_problems{kind="subscriptions"}[1m])) > 0
        for: 12m
        labels: { severity: warning }
        annotations:
          summary: The members of the group {{ $labels.group }} have different subscriptions.
          action: Compare the members on the group's page in the console, and complete or roll back the deployment.
          runbook_url: docs/alerts.md#subscriptions-differ
      - alert: RocketMQOutboxRejected
        expr: max by (job, connection) (rocketmq_outbox_failed_messages) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The outbox of {{ $labels.job }} contains messages that were permanently rejected.
          action: Open the console that is mounted in the application. Fix the cause and retry the messages, or discard them.
          runbook_url: docs/alerts.md#the-outbox-has-rejected-messages
      - alert: RocketMQOutboxNotRelayed
        expr: max by (job, connection) (rocketmq_outbox_age_seconds > 60 or rocketmq_outbox_stranded_messages > 0)
        for: 4m
        labels: { severity: critical }
        annotations:
          summary: Messages have been waiting in the outbox of {{ $labels.job }} for several minutes.
          action: Check that a process runs the relay, and look for failed sends in its log.
          runbook_url: docs/alerts.md#the-outbox-is-not-relayed
      - alert: RocketMQApplicationProblem
        # Covers every kind that has no rule of its own. It outlasts a rolling restart of the brokers.
        expr: max by (job, kind, group) (max_over_time(rocketmq_application_problems{kind!~"paused|stalled|blocked|retrying|database|subscriptions|outbox-(failed|waiting|retrying|stranded)"}[1m])) > 0
        for: 12m
        labels: { severity: warning }
        annotations:
          summary: The application {{ $labels.job }} reports a problem of the kind {{ $labels.kind }}.
          action: Read the problem and its remedy on the console's overview or in the health check.
          runbook_url: docs/alerts.md#an-application-has-another-problem
