# Tests of the alerts: promtool test rules prometheus-alerts.test.yaml
rule_files: [prometheus-alerts.yaml]
evaluation_interval: 1m
tests:
  - name: one of three nodes is killed
    interval: 1m
    input_series:
      - {series: 'quorate_problems{job="q", instance="n1", kind="node-down", severity="warning"}', values: 0x4 1x20}
      - {series: 'quorate_problems{job="q", instance="n2", kind="node-down", severity="warning"}', values: 0x4 1x20}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateNodeDown, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorateNodeDown
        exp_alerts:
          - exp_labels: {job: q, kind: node-down, severity: warning}
            exp_annotations: {summary: "A node is down or cut off: run quorate health"}
  - name: writes stall for a short time, then for long
    interval: 1m
    input_series:
      - {series: 'quorate_problems{job="q", instance="n1", kind="writes-stalled", severity="warning"}', values: 1x3 0x4 1x20}
    alert_rule_test:
      - {eval_time: 3m, alertname: QuorateWritesStalled, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorateWritesStalled
        exp_alerts:
          - exp_labels: {job: q, kind: writes-stalled, severity: warning}
            exp_annotations: {summary: "RocksDB does not keep up with the writes: run quorate health"}
  - name: a majority is lost
    interval: 1m
    input_series:
      - {series: 'quorate_problems{job="q", instance="n1", kind="quorum-lost", severity="critical"}', values: 0x4 1x20}
      - {series: 'quorate_problems{job="q", instance="n2", kind="quorum-lost", severity="critical"}', values: 0x4 1x20}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateUnavailable, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorateUnavailable
        exp_alerts:
          - exp_labels: {job: q, kind: quorum-lost, severity: critical}
            exp_annotations: {summary: "Clients cannot use some vShards: run quorate health"}
  - name: one replica of three is left after a recovery
    interval: 1m
    input_series:
      - {series: 'quorate_problems{job="q", instance="n1", kind="replicas-missing", severity="critical"}', values: 0x4 1x20}
      - {series: 'quorate_problems{job="q", instance="n2", kind="replicas-missing", severity="critical"}', values: 0x4 1x20}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateReplicasMissing, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorateReplicasMissing
        exp_alerts:
          - exp_labels: {job: q, kind: replicas-missing, severity: critical}
            exp_annotations: {summary: "Groups lack replicas: run quorate health"}
  - name: a node was killed during a restore
    interval: 1m
    input_series:
      - {series: 'quorate_problems{job="q", instance="n1", kind="restore-incomplete", severity="critical"}', values: 0x4 1x20}
      - {series: 'quorate_problems{job="q", instance="n2", kind="restore-incomplete", severity="critical"}', values: 0x4 1x20}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateOperationStuck, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorateOperationStuck
        exp_alerts:
          - exp_labels: {job: q, kind: restore-incomplete, severity: critical}
            exp_annotations: {summary: "A restore or a move has not ended: run quorate health"}
  - name: the archive has ended with its node
    interval: 1m
    input_series:
      - {series: 'quorate_problems{job="q", instance="n1", kind="archive-stopped", severity="critical"}', values: 0x4 1x20}
      - {series: 'quorate_problems{job="q", instance="n2", kind="archive-stopped", severity="critical"}', values: 0x4 1x20}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateBackups, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorateBackups
        exp_alerts:
          - exp_labels: {job: q, kind: archive-stopped, severity: critical}
            exp_annotations: {summary: "Backups or the archive do not work: run quorate health"}
  - name: the Redis and admin certificates end in a day
    interval: 1m
    input_series:
      - {series: 'quorate_problems{job="q", instance="n1", kind="certificate-expires", severity="critical"}', values: 0x4 1x20}
      - {series: 'quorate_problems{job="q", instance="n2", kind="certificate-expires", severity="critical"}', values: 0x4 1x20}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateSecurity, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorateSecurity
        exp_alerts:
          - exp_labels: {job: q, kind: certificate-expires, severity: critical}
            exp_annotations: {summary: "A certificate expires, or security settings differ: run quorate health"}
  - name: a node has joined without TLS
    interval: 1m
    input_series:
      - {series: 'quorate_problems{job="q", instance="n1", kind="security-differs", severity="critical"}', values: 0x4 1x20}
      - {series: 'quorate_problems{job="q", instance="n2", kind="security-differs", severity="critical"}', values: 0x4 1x20}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateSecurity, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorateSecurity
        exp_alerts:
          - exp_labels: {job: q, kind: security-differs, severity: critical}
            exp_annotations: {summary: "A certificate expires, or security settings differ: run quorate health"}
  - name: a node does not answer, and neither does a target of another job
    interval: 1m
    input_series:
      - {series: 'quorate_ready{job="q", instance="n1"}', values: 1x4 stale}
      - {series: 'up{job="q", instance="n1"}', values: 1x4 0x20}
      - {series: 'up{job="other", instance="x"}', values: 0x25}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateNodeNotScraped, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorateNodeNotScraped
        exp_alerts:
          - exp_labels: {job: q, instance: n1}
            exp_annotations: {summary: "n1 does not answer Prometheus"}
  - name: service discovery drops a node
    interval: 1m
    input_series:
      - {series: 'quorate_ready{job="q", instance="n1"}', values: 1x4 stale}
      - {series: 'up{job="q", instance="n1"}', values: 1x4 stale}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateNodeVanished, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorateNodeVanished
        exp_alerts:
          - exp_labels: {job: q, instance: n1}
            exp_annotations: {summary: "n1 is no target of Prometheus any more"}
  - name: all series vanish
    interval: 1m
    input_series:
      - {series: 'quorate_ready{job="q", instance="n1"}', values: 1x4 stale}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateNoMetrics, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorateNoMetrics
        exp_alerts:
          - exp_labels: {}
            exp_annotations: {summary: "No node of Quorate has metrics"}
