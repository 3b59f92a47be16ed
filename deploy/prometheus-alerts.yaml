# Alerts for Prometheus: name this file under rule_files in prometheus.yml.
groups:
  - name: quorate
    rules:
      - alert: QuorateNodeDown
        expr: max by (job, kind, severity) (quorate_problems{kind=~"node-down|node-silent|link-down"}) > 0
        for: 1m
        annotations: {summary: "A node is down or cut off: run quorate health"}
      - alert: QuorateUnavailable
        expr: max by (job, kind, severity) (quorate_problems{kind=~"quorum-lost|no-leader|vshards-unserved"}) > 0
        for: 1m
        annotations: {summary: "Clients cannot use some vShards: run quorate health"}
      - alert: QuorateIdentityConflict
        expr: max by (job, kind, severity) (quorate_problems{kind=~"directory-copied|directory-emptied|second-cluster|cluster-id-missing"}) > 0
        for: 1m
        annotations: {summary: "A copied or emptied directory can split the cluster: run quorate health"}
      - alert: QuorateReplicasMissing
        expr: max by (job, kind, severity) (quorate_problems{kind=~"replicas-missing|replica-stopped|replica-behind|data-damaged"}) > 0
        for: 5m
        annotations: {summary: "Groups lack replicas: run quorate health"}
      - alert: QuorateDiskHangs
        expr: max by (job, kind, severity) (quorate_problems{kind=~"disk-hangs"}) > 0
        for: 30s
        annotations: {summary: "A node's disk completes no write: run quorate health"}
      - alert: QuorateOperationStuck
        expr: max by (job, kind, severity) (quorate_problems{kind=~"restore-incomplete|move-stuck"}) > 0
        for: 5m
        annotations: {summary: "A restore or a move has not ended: run quorate health"}
      - alert: QuorateStandbyBehind
        expr: max by (job, kind, severity) (quorate_problems{kind=~"standby-lags|standby-stopped"}) > 0
        for: 5m
        annotations: {summary: "A standby does not follow its source: run quorate health"}
      - alert: QuorateHandedOver
        expr: max by (job, kind, severity) (quorate_problems{kind=~"handed-over"}) > 0
        for: 5m
        annotations: {summary: "A cluster is closed in favor of its standby: run quorate health"}
      - alert: QuorateWritesStalled
        expr: max by (job, kind, severity) (quorate_problems{kind=~"writes-stalled"}) > 0
        for: 5m
        annotations: {summary: "RocksDB does not keep up with the writes: run quorate health"}
      - alert: QuorateApplicationFails
        expr: max by (job, kind, severity) (quorate_problems{kind=~"application-failed|timers-failing|timers-late|handler-hung|group-saturated|outbox-failing|outbox-delayed|tasks-paused|index-failed|values-unfit|values-unreadable|backfill-failing"}) > 0
        for: 5m
        annotations: {summary: "The application's code keeps failing: run quorate health"}
      - alert: QuorateServiceMemory
        expr: max by (job, kind, severity) (quorate_problems{kind=~"service-memory"}) > 0
        for: 1m
        annotations: {summary: "A service approaches or exceeds its memory budget: run quorate health"}
      - alert: QuorateDiskFull
        expr: max by (job, kind, severity) (quorate_problems{kind=~"disk-full"}) > 0
        for: 1m
        annotations: {summary: "A disk is full, and writes may be refused: run quorate health"}
      - alert: QuorateBackups
        expr: max by (job, kind, severity) (quorate_problems{kind=~"archive-stopped|archive-lags|archive-hole|backup-overdue|backup-failed|backup-unverified|backups-at-risk"}) > 0
        for: 5m
        annotations: {summary: "Backups or the archive do not work: run quorate health"}
      - alert: QuorateQuotaLow
        expr: max by (job, kind, severity) (quorate_problems{kind=~"quota-low"}) > 0
        for: 5m
        annotations: {summary: "A quota of group 0 is nearly used up: run quorate health"}
      - alert: QuorateSecurity
        expr: max by (job, kind, severity) (quorate_problems{kind=~"certificate-expires|security-differs"}) > 0
        for: 5m
        annotations: {summary: "A certificate expires, or security settings differ: run quorate health"}
      - alert: QuorateBuildsDiffer
        expr: max by (job, kind, severity) (quorate_problems{kind=~"builds-differ|handlers-replayed"}) > 0
        for: 6h
        annotations: {summary: "A rolling upgrade is incomplete: run quorate health"}
      - alert: QuorateIndexNotReady
        expr: max by (job, kind, severity) (quorate_problems{kind=~"index-building|backfill-running"}) > 0
        for: 6h
        annotations: {summary: "An index or a backfill has not ended: run quorate health"}
      - alert: QuorateNodeNotScraped
        expr: up == 0 and on (job) max_over_time(quorate_ready[1d]) >= 0
        for: 1m
        annotations: {summary: "{{ $labels.instance }} does not answer Prometheus"}
      - alert: QuorateNodeVanished
        expr: max by (job, instance) (max_over_time(quorate_ready[1h])) unless on (job, instance) up
        for: 5m
        annotations: {summary: "{{ $labels.instance }} is no target of Prometheus any more"}
      - alert: QuorateNoMetrics
        expr: absent(quorate_ready)
        for: 5m
        annotations: {summary: "No node of Quorate has metrics"}
      - alert: QuorateNodeNotReady
        expr: quorate_ready == 0
        for: 1m
        annotations: {summary: "{{ $labels.instance }} should get no requests: see /health/ready"}
      - alert: QuorateNodeDegraded
        expr: quorate_degraded == 1
        for: 5m
        annotations: {summary: "{{ $labels.instance }} has a problem: see quorate health"}
      - alert: QuorateGroupsWithoutLeader
        expr: max by (job) (quorate_groups_leaderless) > 0
        for: 1m
        annotations: {summary: "{{ $value }} groups have no leader"}
      - alert: QuorateReplicasDiffer
        expr: max by (job, group, replicas) (quorate_replica_mismatch) > 0
        annotations: {summary: "Replicas of group {{ $labels.group }} differ ({{ $labels.replicas }}): run quorate check"}
      - alert: QuorateTransactionsInDoubt
        expr: sum by (job) (quorate_transaction_locks_in_doubt) > 0
        for: 1m
        annotations: {summary: "Transactions in doubt keep slots locked: run quorate transactions"}
      - alert: QuorateDiskSpace
        expr: quorate_disk_free_bytes < 10e9
        for: 5m
        annotations: {summary: "{{ $labels.instance }} has little disk space"}
      - alert: QuorateArchiveLag
        expr: quorate_archive_lag_seconds > 300
        annotations: {summary: "{{ $labels.instance }} does not archive changes: see /v1/backups"}
      - alert: QuorateCertificate
        expr: quorate_certificate_expiration_timestamp_seconds - time() < 3 * 86400
        annotations: {summary: "{{ $labels.instance }} does not renew its certificate"}
      - alert: QuorateSlowWrites
        expr: histogram_quantile(0.99, sum by (le) (rate(quorate_request_duration_seconds_bucket{type="write"}[5m]))) > 0.1
        for: 10m
        annotations: {summary: "The p99 write latency is {{ $value | humanizeDuration }}"}
      - alert: QuorateSlowDisk
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(quorate_journal_force_duration_seconds_bucket[5m]))) > 0.05
        for: 10m
        annotations: {summary: "{{ $labels.instance }} has a slow disk"}
