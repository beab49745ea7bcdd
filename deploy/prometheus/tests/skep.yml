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
