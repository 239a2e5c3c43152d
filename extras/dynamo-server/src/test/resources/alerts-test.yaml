# For promtool test rules. Each alert fires in time, not earlier, and not for a healthy node b.
rule_files: [../../../deploy/alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - { series: 'dynamo_serving{node="a"}', values: 1 0x5 }
      - { series: 'dynamo_serving{node="b"}', values: 1x6 }
      - { series: 'dynamo_live{node="a"}', values: 1x6 }
      - { series: 'dynamo_live{node="b"}', values: 1x6 }
    promql_expr_test:
      - { expr: &firing 'count by (alertname, node, target) (ALERTS{alertstate="firing"})', eval_time: 2m }
      - { expr: *firing, eval_time: 3m, exp_samples: [{ labels: '{alertname="DynamoNotServing", node="a"}', value: 1 }] }
      - { expr: *firing, eval_time: 20m, exp_samples: [{ labels: '{alertname="DynamoNotServing"}', value: 1 }] }

  # A node that has left, and still runs, passes.
  - interval: 1m
    input_series:
      - { series: 'dynamo_serving{node="a"}', values: 1 0x9 }
      - { series: 'dynamo_live{node="a"}', values: 1 0x9 }
      - { series: 'dynamo_failed{node="a"}', values: 0x10 }
    promql_expr_test:
      - { expr: *firing, eval_time: 9m }

  # A restart of three minutes passes.
  - interval: 1m
    input_series:
      - &serving { series: 'dynamo_live{node="b"}', values: 1x90 }
      - { series: 'dynamo_members_missing{node="a"}', values: 1 1 1 0 1x9 }
      - { series: 'dynamo_members_missing{node="b"}', values: 1 1 1 0 1x9 }
    promql_expr_test:
      - { expr: *firing, eval_time: 8m }
      - { expr: *firing, eval_time: 9m, exp_samples: [{ labels: '{alertname="DynamoMemberMissing"}', value: 1 }] }

  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_hints_oldest_seconds{node="a", target="c"}', values: 0+60x70 }
      - { series: 'dynamo_hints_oldest_seconds{node="a", target="b"}', values: 0x70 }
    promql_expr_test:
      - { expr: *firing, eval_time: 60m }
      - { expr: *firing, eval_time: 61m, exp_samples: [{ labels: '{alertname="DynamoHintsOld", target="c"}', value: 1 }] }

  # Node a suspects a member every three minutes. Node b suspects nine at once, and restarts later.
  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_members_suspicions_total{node="a"}', values: 0 1x2 2x2 3x2 4x2 5x2 6x9 }
      - { series: 'dynamo_members_suspicions_total{node="b"}', values: 0 9x9 0x14 }
    promql_expr_test:
      - { expr: *firing, eval_time: 15m }
      - { expr: *firing, eval_time: 16m, exp_samples: [{ labels: '{alertname="DynamoMemberFlapping", node="a"}', value: 1 }] }
      - { expr: *firing, eval_time: 22m }

  # Requests fail in two stores in turn on node a, and in one burst on node b.
  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_requests_failed_total{node="a", store="carts"}', values: 0+5x3 15x8 }
      - { series: 'dynamo_requests_failed_total{node="a", store="notes"}', values: 0x3 5+5x3 20x4 }
      - { series: 'dynamo_requests_failed_total{node="b", store="notes"}', values: 0 900x11 }
    promql_expr_test:
      - { expr: *firing, eval_time: 5m }
      - { expr: *firing, eval_time: 6m, exp_samples: [{ labels: '{alertname="DynamoRequestsFailing", node="a"}', value: 1 }] }
      - { expr: *firing, eval_time: 10m }

  # Two members are down in turn, with a gap between them.
  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_tombstones_blocked{node="a", target="c"}', values: 12x25 0x44 }
      - { series: 'dynamo_tombstones_blocked{node="a", target="b"}', values: 0x28 12x41 }
    promql_expr_test:
      - { expr: *firing, eval_time: 59m }
      - { expr: *firing, eval_time: 60m, exp_samples: [{ labels: '{alertname="DynamoPurgingBlocked"}', value: 1 }] }

  # A node finds a loss just after its start, so the first sample has it already.
  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_recovery_lost_total{node="a"}', values: _ 7x9 }
      - { series: 'dynamo_recovery_lost_total{node="b"}', values: 0x9 }
    promql_expr_test:
      - { expr: *firing, eval_time: 0m }
      - { expr: *firing, eval_time: 1m, exp_samples: [{ labels: '{alertname="DynamoPartitionsLost", node="a"}', value: 1 }] }

  # A restart passes.
  - interval: 1m
    input_series:
      - { series: 'dynamo_compaction_blocked_total{node="a"}', values: 0+1x70 }
      - { series: 'dynamo_compaction_blocked_total{node="b"}', values: 0 50x70 }
      - *serving
    promql_expr_test:
      - { expr: *firing, eval_time: 60m }
      - { expr: *firing, eval_time: 61m, exp_samples: [{ labels: '{alertname="DynamoCompactionBlocked", node="a"}', value: 1 }] }

  # One burst passes.
  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_requests_shed_total{node="a"}', values: 0+60x9 }
      - { series: 'dynamo_requests_shed_total{node="b"}', values: 0 500x9 }
    promql_expr_test:
      - { expr: *firing, eval_time: 5m }
      - { expr: *firing, eval_time: 6m, exp_samples: [{ labels: '{alertname="DynamoRequestsShed", node="a"}', value: 1 }] }

  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_failed{node="a"}', values: 0 1 0 }
      - { series: 'dynamo_storage_damaged{node="c"}', values: 0 0 1 }
    promql_expr_test:
      - { expr: *firing, eval_time: 0m }
      - { expr: *firing, eval_time: 1m, exp_samples: [{ labels: '{alertname="DynamoStorageFailed", node="a"}', value: 1 }] }
      - { expr: *firing, eval_time: 2m, exp_samples: [{ labels: '{alertname="DynamoStorageFailed", node="c"}', value: 1 }] }

  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_storage_io_errors{node="a"}', values: 0 0 3x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 1m }
      - { expr: *firing, eval_time: 2m, exp_samples: [{ labels: '{alertname="DynamoStorageFailed", node="a"}', value: 1 }] }
      - { expr: *firing, eval_time: 18m }

  # An attempt that is retried passes.
  - interval: 1m
    input_series:
      - *serving
      - { series: dynamo_backup_failed, values: 1x6 0 1x12 }
    promql_expr_test:
      - { expr: *firing, eval_time: 17m }
      - { expr: *firing, eval_time: 18m, exp_samples: [{ labels: '{alertname="DynamoBackupFailed"}', value: 1 }] }

  # The backup is 25 hours old at the start. Its monitor disappears, and a new one later reports a new backup.
  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_backup_timestamp_seconds{instance="old"}', values: -90000x5 }
      - { series: 'dynamo_backup_timestamp_seconds{instance="new"}', values: _x70 4200 }
    promql_expr_test:
      - { expr: *firing, eval_time: 60m }
      - { expr: *firing, eval_time: 61m, exp_samples: [{ labels: '{alertname="DynamoBackupOverdue"}', value: 1 }] }
      - { expr: *firing, eval_time: 71m }

  # Client applications stop. Prometheus has labelled one of them with its Kubernetes node.
  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_serving{node="b"}', values: 1x90 }
      - { series: 'dynamo_serving{job="shop"}', values: 1x3 0 stale }
      - { series: 'dynamo_serving{job="game", node="worker-1"}', values: 1x3 stale }
    promql_expr_test:
      - { expr: *firing, eval_time: 20m }

  # A client cannot reach a healthy cluster.
  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_serving{job="shop"}', values: 1 0x9 }
    promql_expr_test:
      - { expr: *firing, eval_time: 2m }
      - { expr: *firing, eval_time: 3m, exp_samples: [{ labels: '{alertname="DynamoClientNotServing"}', value: 1 }] }

  # A client in the job of the nodes does not hide that they have stopped reporting.
  - interval: 1m
    input_series:
      - { series: 'dynamo_live{job="shop", node="a"}', values: 1x3 stale }
      - { series: 'dynamo_serving{job="shop"}', values: 1x9 }
    promql_expr_test:
      - { expr: *firing, eval_time: 7m, exp_samples: [{ labels: '{alertname="DynamoNotServing"}', value: 1 }] }

  # One of two clusters disappears.
  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_live{job="second"}', values: 1x3 stale }
    promql_expr_test:
      - { expr: *firing, eval_time: 5m }
      - { expr: *firing, eval_time: 7m, exp_samples: [{ labels: '{alertname="DynamoNotServing"}', value: 1 }] }

  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_storage_unwritable{node="a"}', values: 1x2 0x60 }
      - { series: 'dynamo_clock_skewed{node="a"}', values: 1x6 0x60 }
      - { series: 'dynamo_storage_kept_bytes{node="a"}', values: 1000x70 }
    promql_expr_test:
      - { expr: *firing, eval_time: 0m }
      - { expr: *firing, eval_time: 1m, exp_samples: [{ labels: '{alertname="DynamoStorageUnwritable", node="a"}', value: 1 }] }
      - { expr: *firing, eval_time: 4m }
      - { expr: *firing, eval_time: 5m, exp_samples: [{ labels: '{alertname="DynamoClockSkewed", node="a"}', value: 1 }] }
      - { expr: *firing, eval_time: 59m }
      - { expr: *firing, eval_time: 60m, exp_samples: [{ labels: '{alertname="DynamoDatabasesKept", node="a"}', value: 1 }] }

  # A single burst passes.
  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_storage_overloaded{node="a"}', values: 1 0 1 0 1 0 1 }
      - { series: 'dynamo_storage_overloaded{node="b"}', values: 1 1 0x5 }
    promql_expr_test:
      - { expr: *firing, eval_time: 4m }
      - { expr: *firing, eval_time: 5m, exp_samples: [{ labels: '{alertname="DynamoStorageOverloaded", node="a"}', value: 1 }] }

  # Node a has a week left after one minute, and is then renewed. Node b does not use TLS.
  - interval: 1m
    input_series:
      - *serving
      - { series: 'dynamo_certificate_remaining_seconds{node="a"}', values: 604860-60x2 31536000 }
      - { series: 'dynamo_certificate_remaining_seconds{node="b"}', values: NaN NaN NaN NaN }
    promql_expr_test:
      - { expr: *firing, eval_time: 1m }
      - { expr: *firing, eval_time: 2m, exp_samples: [{ labels: '{alertname="DynamoCertificateExpiring", node="a"}', value: 1 }] }
      - { expr: *firing, eval_time: 3m }
