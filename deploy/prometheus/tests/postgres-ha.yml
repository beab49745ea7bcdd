# promtool test rules tests/postgres-ha.yml
rule_files: [../rules/postgres-ha.yml]
evaluation_interval: 15s
tests:
  # pg_db has a failover of 45 s, and later loses its primary. The primary of far_db is not scraped.
  - interval: 15s
    input_series:
      - series: patroni_primary{job="postgres-ha",service="pg_db",task="pg_db.1"}
        values: 1x3 0x2 1x12 0x10
      - series: patroni_postgres_streaming{job="postgres-ha",service="pg_db",task="pg_db.2"}
        values: 1x3 0x2 1x12 0x10
      - series: patroni_primary{job="postgres-ha",service="far_db",task="far_db.2"}
        values: 0x30
      - series: patroni_postgres_streaming{job="postgres-ha",service="far_db",task="far_db.2"}
        values: 1x30
    alert_rule_test:
      - eval_time: 90s
        alertname: PostgresNoPrimary
        exp_alerts: []
      - eval_time: 6m
        alertname: PostgresNoPrimary
        exp_alerts:
          - exp_labels: { severity: critical, service: pg_db }
            exp_annotations:
              summary: pg_db has no primary.
              description: "It takes no writes. `skep exec pg_db member ctl list` shows the members."
  # The primary writes 128 MiB a minute. The second standby is stuck, and a node reboots in the end.
  - interval: 1m
    input_series:
      - series: patroni_xlog_location{job="postgres-ha",service="pg_db",task="pg_db.1"}
        values: 0+134217728x12
      - series: patroni_xlog_replayed_location{job="postgres-ha",service="pg_db",task="pg_db.1"}
        values: 0x12
      - series: patroni_replica{job="postgres-ha",service="pg_db",task="pg_db.1"}
        values: 0x12
      - series: patroni_xlog_replayed_location{job="postgres-ha",service="pg_db",task="pg_db.2"}
        values: 0 0+134217728x11
      - series: patroni_replica{job="postgres-ha",service="pg_db",task="pg_db.2"}
        values: 1x12
      - series: patroni_xlog_replayed_location{job="postgres-ha",service="pg_db",task="pg_db.3"}
        values: 0x12
      - series: patroni_replica{job="postgres-ha",service="pg_db",task="pg_db.3"}
        values: 1x12
      - series: skep:node_rebooting{node="c"}
        values: _x11 1 1
    alert_rule_test:
      - eval_time: 9m
        alertname: PostgresStandbyLags
        exp_alerts:
          - exp_labels: { severity: warning, service: pg_db, task: pg_db.3 }
            exp_annotations:
              summary: The standby pg_db.3 is 1GiB behind.
              description: "`skep logs pg_db` says why."
      - eval_time: 12m
        alertname: PostgresStandbyLags
        exp_alerts: []
  - interval: 1m
    input_series:
      - series: postgres_archive_ok{job="postgres-ha",service="pg_archive"}
        values: 1 0 1 0x5
    alert_rule_test:
      - eval_time: 4m
        alertname: PostgresArchiveStale
        exp_alerts: []
      - eval_time: 6m
        alertname: PostgresArchiveStale
        exp_alerts:
          - exp_labels: { severity: critical, service: pg_archive }
            exp_annotations:
              summary: The archive that pg_archive checks is stale or has a gap.
              description: "Recent commits can't be restored. `skep status` says why."
  # The first stall ends with a switch. The second one stays.
  - interval: 15s
    input_series:
      - series: postgres_disk_stalled{job="postgres-ha",service="pg_db",task="pg_db.2"}
        values: 0 1 1 0x8 1x10
    alert_rule_test:
      - eval_time: 90s
        alertname: PostgresDiskStalled
        exp_alerts: []
      - eval_time: 5m
        alertname: PostgresDiskStalled
        exp_alerts:
          - exp_labels: { severity: critical, service: pg_db, task: pg_db.2 }
            exp_annotations:
              summary: The disk of pg_db.2 takes no writes.
              description: "It hangs, fails or is full. `skep logs pg_db` says which."
  # No task is healthy, so none is scraped. off_db was stopped, and shop_db is another program.
  - interval: 1m
    input_series:
      - { series: 'up{job="postgres-ha",service="pg_db"}', values: 1 stale }
      - { series: 'up{job="postgres-ha",service="pg_archive"}', values: 1 stale }
      - { series: 'up{job="postgres-ha",service="off_db"}', values: 1 stale }
      - { series: 'skep_service_replicas_desired{service="pg_db"}', values: 3x20 }
      - { series: 'skep_service_replicas_running{service="pg_db"}', values: 3 0x19 }
      - { series: 'skep_service_replicas_desired{service="pg_archive"}', values: 1x20 }
      - { series: 'skep_service_replicas_running{service="pg_archive"}', values: 1 0x19 }
      - { series: 'skep_service_replicas_desired{service="off_db"}', values: 3 0x19 }
      - { series: 'skep_service_replicas_running{service="off_db"}', values: 3 0x19 }
      - { series: 'skep_service_replicas_desired{service="shop_db"}', values: 1x20 }
      - { series: 'skep_service_replicas_running{service="shop_db"}', values: 0x20 }
    alert_rule_test:
      - eval_time: 5m
        alertname: PostgresArchiveStale
        exp_alerts: []
      - eval_time: 20m
        alertname: PostgresNoPrimary
        exp_alerts:
          - exp_labels: { severity: critical, service: pg_db }
            exp_annotations:
              summary: pg_db has no primary.
              description: "It takes no writes. `skep exec pg_db member ctl list` shows the members."
      - eval_time: 20m
        alertname: PostgresArchiveStale
        exp_alerts:
          - exp_labels: { severity: critical, service: pg_archive }
            exp_annotations:
              summary: The archive that pg_archive checks is stale or has a gap.
              description: "Recent commits can't be restored. `skep status` says why."
