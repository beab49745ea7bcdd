# promtool test rules tests/skep.yml
rule_files: [../rules/skep.yml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - series: skep_raft_has_leader{instance="a"}
        values: 1x8 0x8
      - series: skep_raft_has_leader{instance="b"}
        values: 0x4 0x12
    alert_rule_test:
      - eval_time: 2m
        alertname: SkepNoLeader
        exp_alerts: []
      - eval_time: 3m15s
        alertname: SkepNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The cluster has no leader.
              description: >-
                No manager leads. Tasks keep running, but nothing is scheduled and no change is
                accepted until more than half of the managers are reachable.
  # Prometheus reaches one follower, which then goes away.
  - interval: 15s
    input_series:
      - series: swarm_manager_leader{instance="a"}
        values: 0x20 stale
      - series: skep_raft_has_leader{instance="a"}
        values: 1x20 stale
    alert_rule_test:
      - eval_time: 4m
        alertname: SkepNoLeader
        exp_alerts: []
      - eval_time: 6m15s
        alertname: SkepNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The cluster has no leader.
              description: >-
                No manager leads. Tasks keep running, but nothing is scheduled and no change is
                accepted until more than half of the managers are reachable.
  - interval: 1m
    input_series:
      - series: skep_service_replicas_desired{service="web",instance="a"}
        values: 3x20
      - series: skep_service_replicas_desired{service="web",instance="b"}
        values: 3x20
      - series: skep_service_replicas_running{service="web",instance="a"}
        values: 3x5 1x15
      - series: skep_service_replicas_running{service="web",instance="b"}
        values: 3x5 1x15
    alert_rule_test:
      - eval_time: 9m
        alertname: SkepServiceShort
        exp_alerts: []
      - eval_time: 13m
        alertname: SkepServiceShort
        exp_alerts:
          - exp_labels: { severity: warning, service: web }
            exp_annotations:
              summary: Service web is short of 2 replica(s).
              description: Too few tasks have run for five minutes; see `docker service ps`.
  - interval: 1m
    input_series:
      - series: skep_job_runs_total{service="backup",result="failed",instance="a"}
        values: 0x10 1x20
      - series: skep_job_runs_total{service="backup",result="complete",instance="a"}
        values: 0x10 1x20
    alert_rule_test:
      - eval_time: 9m
        alertname: SkepJobFailed
        exp_alerts: []
      - eval_time: 20m
        alertname: SkepJobFailed
        exp_alerts:
          - exp_labels: { severity: warning, service: backup, result: failed }
            exp_annotations:
              summary: The job backup has failed a run.
              description: The schedule continues; `skep cron history` lists the last runs.
  - interval: 1m
    input_series:
      - series: skep_cluster_backup_failures{instance="a"}
        values: 0 1x19
      - series: skep_cluster_backup_age_seconds{instance="a"}
        values: 86400x20
      - series: skep_cluster_backup_overdue_seconds{instance="a"}
        values: 21000+60x20
    alert_rule_test:
      - eval_time: 5m
        alertname: SkepClusterBackupOld
        exp_alerts: []
      - eval_time: 15m
        alertname: SkepClusterBackupOld
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The cluster has had no backup for 1d 0h 0m 0s.
              description: A scheduled backup is six hours late. It fails or hangs.
      - eval_time: 15m
        alertname: SkepClusterBackupFails
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The backup of the cluster fails.
              description: "`skep backup schedule` gives the reason."
  - interval: 1m
    input_series:
      - series: skep_volume_backup_failures{volume="shop_data",instance="a"}
        values: 0 1 2x18
      - series: skep_volume_backup_failures{volume="shop_data",instance="b"}
        values: 0 1 2x18
      # The first retry succeeded.
      - series: skep_volume_backup_failures{volume="notes",instance="a"}
        values: 0 1 1 0x17
    alert_rule_test:
      - eval_time: 5m
        alertname: SkepBackupFails
        exp_alerts: []
      - eval_time: 15m
        alertname: SkepBackupFails
        exp_alerts:
          - exp_labels: { severity: warning, volume: shop_data }
            exp_annotations:
              summary: The backup of shop_data fails.
              description: "`skep volume ls` gives the reason."
  - interval: 1m
    input_series:
      - series: skep_raft_state_differences{instance="a"}
        values: 0x4 3x5 0x5
      # Restarted, and not compared yet.
      - series: skep_raft_state_differences{instance="b"}
        values: 0x16
    alert_rule_test:
      - eval_time: 4m
        alertname: SkepStatesDiffer
        exp_alerts: []
      - eval_time: 6m
        alertname: SkepStatesDiffer
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The managers' states differ in 3 object(s).
              description: >-
                Answers depend on the manager, and a new leader may undo changes. `skep raft status`
                lists the objects, and `skep raft repair` gives all managers one state.
      - eval_time: 12m
        alertname: SkepStatesDiffer
        exp_alerts: []
  - interval: 1m
    input_series:
      - series: skep_scale_wished_replicas{service="web",instance="a"}
        values: 20x10 26x30
      - series: skep_scale_max_replicas{service="web",instance="a"}
        values: 20x41
      - series: skep_scale_pinned{service="web",instance="a"}
        values: 0x30 1x10
      - series: skep_scale_signal_up{service="web",signal="redis",instance="a"}
        values: 1x10 0x30
    alert_rule_test:
      - eval_time: 20m
        alertname: SkepScaleAtMaximum
        exp_alerts: []
      - eval_time: 28m
        alertname: SkepScaleAtMaximum
        exp_alerts:
          - exp_labels: { severity: warning, service: web }
            exp_annotations:
              summary: The load of web asks for 26 replicas, more than its maximum.
              description: Raise the range in skep.scale, or find the load's cause. `skep why` shows the signals.
      - eval_time: 35m
        alertname: SkepScaleAtMaximum
        exp_alerts: []
      - eval_time: 15m
        alertname: SkepScaleSignalDown
        exp_alerts: []
      - eval_time: 25m
        alertname: SkepScaleSignalDown
        exp_alerts:
          - exp_labels: { severity: warning, service: web, signal: redis }
            exp_annotations:
              summary: The signal redis of web fails.
              description: The service cannot scale down, and misses this signal's load. `skep why` gives the cause.
