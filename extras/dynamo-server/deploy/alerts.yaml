# Alert rules for Prometheus. Each runbook is a section of the documents that come with Dynamo.
groups:
  - name: dynamo
    rules:
      - alert: DynamoNotServing
        # Clients export dynamo_serving too, but only nodes export dynamo_live.
        # A node that is not live has either left the cluster, or fires DynamoStorageFailed.
        # The last line finds a cluster that is down while another one reports metrics.
        expr: >
          (dynamo_serving == 0 and dynamo_live == 1) or absent(dynamo_live)
          or ((count by (job) (last_over_time(dynamo_live[1d])) unless count by (job) (dynamo_live)) and on () dynamo_live)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ with $labels.node }}Node {{ . }} cannot serve requests.{{ else }}No node reports metrics.{{ end }}"
          runbook: docs/monitoring.md#dynamonotserving

      - alert: DynamoClientNotServing
        expr: dynamo_serving == 0 unless dynamo_live
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The client {{ $labels.instance }} of {{ $labels.job }} reaches no node that serves requests."
          runbook: docs/monitoring.md#dynamoclientnotserving

      - alert: DynamoMemberMissing
        expr: max by (job) (dynamo_members_missing) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Unreachable members: {{ $value }}."
          runbook: docs/monitoring.md#dynamomembermissing

      - alert: DynamoMemberFlapping
        # A single outage does not fire this, however many members it affects.
        expr: increase(dynamo_members_suspicions_total[5m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Members repeatedly stop responding to node {{ $labels.node }}."
          runbook: docs/monitoring.md#dynamomemberflapping

      - alert: DynamoHintsOld
        expr: max by (job, target) (dynamo_hints_oldest_seconds) > 3600
        labels: { severity: warning }
        annotations:
          summary: "Writes for {{ $labels.target }} have waited for {{ $value | humanizeDuration }}."
          runbook: docs/monitoring.md#dynamohintsold

      - alert: DynamoPurgingBlocked
        # The range bridges the gaps when different members are down in turn.
        expr: max by (job) (max_over_time(dynamo_tombstones_blocked[5m])) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Tombstones cannot be purged, because members do not answer."
          runbook: docs/monitoring.md#dynamopurgingblocked

      - alert: DynamoCompactionBlocked
        expr: rate(dynamo_compaction_blocked_total[30m]) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Records that are updated through node {{ $labels.node }} cannot compact their metadata."
          runbook: docs/monitoring.md#dynamocompactionblocked

      - alert: DynamoPartitionsLost
        expr: dynamo_recovery_lost_total > 0
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} has found {{ $value }} partitions whose data is lost."
          runbook: docs/monitoring.md#dynamopartitionslost

      - alert: DynamoRequestsFailing
        expr: sum by (job, node) (rate(dynamo_requests_failed_total[2m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "On node {{ $labels.node }}, {{ $value | humanize }} requests fail per second."
          runbook: docs/monitoring.md#dynamorequestsfailing

      - alert: DynamoRequestsShed
        expr: rate(dynamo_requests_shed_total[2m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} is overloaded, and refuses {{ $value | humanize }} requests per second."
          runbook: docs/monitoring.md#dynamorequestsshed

      - alert: DynamoStorageFailed
        expr: dynamo_failed == 1 or dynamo_storage_damaged == 1 or delta(dynamo_storage_io_errors[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "The storage of node {{ $labels.node }} has failed, is damaged or has I/O errors, or the node has stopped itself."
          runbook: docs/monitoring.md#dynamostoragefailed

      - alert: DynamoStorageUnwritable
        expr: dynamo_storage_unwritable == 1 unless (dynamo_failed == 1 or dynamo_storage_damaged == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The storage of node {{ $labels.node }} is full or hangs."
          runbook: docs/monitoring.md#dynamostorageunwritable

      - alert: DynamoStorageOverloaded
        # The range bridges the moments in which the write queue is shorter.
        expr: max_over_time(dynamo_storage_overloaded[2m]) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} receives writes faster than its disk completes them."
          runbook: docs/monitoring.md#dynamostorageoverloaded

      - alert: DynamoDatabasesKept
        expr: dynamo_storage_kept_bytes > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} keeps databases from before a repair."
          runbook: docs/monitoring.md#dynamodatabaseskept

      - alert: DynamoClockSkewed
        expr: dynamo_clock_skewed == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of node {{ $labels.node }} differs from the others."
          runbook: docs/monitoring.md#dynamoclockskewed

      - alert: DynamoCertificateExpiring
        # Lower the threshold if your certificates are renewed less than a week before they expire.
        expr: dynamo_certificate_remaining_seconds < 7 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate that node {{ $labels.node }} uses has {{ $value | humanizeDuration }} left."
          runbook: docs/monitoring.md#dynamocertificateexpiring

      # These two need "dynamo monitor-backups".
      - alert: DynamoBackupFailed
        expr: dynamo_backup_failed == 1
        # Kubernetes retries a job within six minutes.
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The last backup has failed."
          runbook: docs/monitoring.md#dynamobackupfailed

      - alert: DynamoBackupOverdue
        # The range makes this fire even if the monitor is down as well.
        expr: time() - max by (job) (last_over_time(dynamo_backup_timestamp_seconds[7d])) > 26 * 3600
        labels: { severity: critical }
        annotations:
          summary: "No backup has been completed for {{ $value | humanizeDuration }}."
          runbook: docs/monitoring.md#dynamobackupoverdue
