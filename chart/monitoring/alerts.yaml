# Alert rules for Prometheus: docs/metrics.md. The servers of one cluster are one job, with "rocketmq" in its name.
groups:
  - name: rocketmq-brokers
    rules:
      - alert: RocketMQServerDown
        expr: up{job=~".*rocketmq.*"} == 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: Prometheus cannot read the metrics of {{ $labels.instance }}.
          action: Read the end of the server's log and start it. If it runs, check the login and the certificate of the scrape.
      - alert: RocketMQClusterDown
        expr: max by (job) (up{job=~".*rocketmq.*"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No server of {{ $labels.job }} answers.
          action: Start all replicas at once, because a single one does not become ready.
      # Pods that are pending or deleted are no targets, so they have no `up` at all.
      - alert: RocketMQClusterMissing
        expr: >-
          (max by (job) (max_over_time(up{job=~".*rocketmq.*"}[1d])) unless on (job) up{job=~".*rocketmq.*"})
          or on () absent(up{job=~".*rocketmq.*"})
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: Prometheus finds no server of {{ or $labels.job "RocketMQ" }}.
          action: Check that the pods exist and are scheduled, and that the scrape selects them. For a removed cluster, silence this for a day.
      - alert: RocketMQDiskFilling
        expr: rocketmq_storage_commit_log_disk_ratio > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full.
          action: Enlarge the volume or lower fileReservedTime. By default the broker refuses messages above 90 %.
      - alert: RocketMQStoreNotWritable
        expr: rocketmq_storage_writable == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The disk of {{ $labels.instance }} takes no messages.
          action: Make room on the disk, or replace it if the broker's log reports write errors.
      - alert: RocketMQStoreSuspect
        expr: max_over_time(rocketmq_storage_suspect[5m]) > 0
        labels: { severity: critical }
        annotations:
          summary: The store of {{ $labels.instance }} is damaged, or its disk fails or hangs.
          action: Read the reason in its log or at /readyz, and check the disk. A set with failover replaces the damaged files by itself.
      - alert: RocketMQCertificateExpiring
        expr: rocketmq_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} has less than 14 days left.
          action: Renew it. The broker reads changed files without a restart.
      - alert: RocketMQDelayedMessagesLate
        expr: rocketmq_timer_dequeue_latency_milliseconds > 60000 unless on (job, instance) rocketmq_replication_role{role="slave"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node_id }} delivers delayed messages more than a minute late.'
          action: Check that the broker accepts sends and has processor time left, and spread the delivery times of large batches.

  - name: rocketmq-sets
    rules:
      - alert: RocketMQNoMaster
        # Only the leader counts: a controller that is cut off keeps its last state.
        expr: max by (job, broker_set) (rocketmq_controller_master_id and on (job, instance) rocketmq_controller_role == 3) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The set {{ $labels.broker_set }} has no master and takes no sends.
          action: Start the replicas that `rocketmq getSyncStateSet -a <controllerAddr> -b {{ $labels.broker_set }}` lists as in sync.
      - alert: RocketMQNoSlaveInSync
        expr: max by (job, node_id) (rocketmq_replication_in_sync_slaves) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No slave keeps up with the master of {{ $labels.node_id }}, which refuses sends unless it is asynchronous.
          action: Start the slaves. If they run, their logs say why they do not follow.
      - alert: RocketMQSetDegraded
        expr: max by (job, broker_set) (rocketmq_controller_in_sync_broker_num and on (job, instance) rocketmq_controller_role == 3) < 3
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The set {{ $labels.broker_set }} has fewer than three replicas in sync, so the next failure stops it.
          action: Find the missing replica with `rocketmq getSyncStateSet -a <controllerAddr> -b {{ $labels.broker_set }}`, and start or replace it. Restart no other meanwhile.
      - alert: RocketMQControllerWithoutLeader
        expr: rocketmq_controller_role == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The controller {{ $labels.peer_id }} has no leader and cannot take part in a fail-over.
          action: Start the other controllers, and check that they reach each other at the addresses in controllerDLegerPeers.
      - alert: RocketMQFrequentElections
        # The three rolling restarts that change the secret may cause nine.
        expr: max by (job, broker_set) (changes(rocketmq_controller_master_epoch[1h])) > 9
        labels: { severity: warning }
        annotations:
          summary: The set {{ $labels.broker_set }} has changed its master {{ $value }} times within an hour.
          action: Look for crashes, throttled processors and packet loss. On slow machines raise controllerHeartBeatTimeoutMills.
      - alert: RocketMQSlaveDisconnected
        expr: rocketmq_replication_master_connected == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The slave {{ $labels.instance }} does not copy its master.
          action: Read the reason in its log, and check haAllowedAddresses and the certificates at the master.
      - alert: RocketMQTablesNotCopied
        expr: rocketmq_replication_table_copy_failing == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The slave {{ $labels.instance }} lacks topics, groups, users or offsets of its master, or has other settings.
          action: Read the reason in its log. Give all replicas the same settings and innerClientAuthenticationCredentials.
      - alert: RocketMQClockWrong
        expr: rocketmq_replication_clock_skew_seconds != 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.instance }} differs from those of its set by {{ $value }} s.
          action: Correct the time synchronisation of that machine. Meanwhile its broker uses the time of the set.
      - alert: RocketMQLogMovedAside
        expr: rocketmq_replication_aside_folders > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has moved a damaged log aside, or messages that its master does not have.'
          action: Read the reason in its log, save what you need from commitlog/aside-*, and delete the folder.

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
          summary: A message of {{ $labels.topic }} has waited more than five minutes for {{ $labels.consumer_group }}.
          action: Open the group in the console. Start its consumers, raise their concurrency, or delete the group if it is obsolete.
      - alert: RocketMQDeadLetters
        # The counter appears with the first dead letter, which `increase` does not see.
        expr: |
          count by (job, consumer_group) (
            increase(rocketmq_send_to_dlq_messages_total{is_system="false"}[10m]) > 0
            or (rocketmq_send_to_dlq_messages_total{is_system="false"} unless last_over_time(rocketmq_send_to_dlq_messages_total[5m] offset 10m))
          )
        labels: { severity: warning }
        annotations:
          summary: The group {{ $labels.consumer_group }} has new dead letters.
          action: Read their reasons in the console, mend the cause, and resend them.

  - name: rocketmq-nest
    rules:
      - alert: RocketMQListenerFailing
        expr: |
          sum by (job, group, listener) (rate(rocketmq_listener_messages_total{fate!="consumed"}[5m]))
            / sum by (job, group, listener) (rate(rocketmq_listener_messages_total[5m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.listener }} fails on {{ $value | humanizePercentage }} of its messages.'
          action: Read the errors in the application's log. If a service that it needs is down, pause the listener to save its retries.
      - alert: RocketMQSendsFailing
        expr: |
          sum by (job, topic) (rate(rocketmq_sent_messages_total{result!="sent"}[5m]))
            / sum by (job, topic) (rate(rocketmq_sent_messages_total[5m])) > 0.01
        for: 6m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the sends of {{ $labels.job }} to {{ $labels.topic }} fail.'
          action: Look at the alerts of the brokers first, then at the errors in the application's log and at its permissions.
