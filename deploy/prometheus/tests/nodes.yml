# promtool test rules tests/nodes.yml
rule_files: [../rules/skep.yml]
evaluation_interval: 30s
tests:
  - name: a node gives no metrics, and changes its state meanwhile
    interval: 1m
    input_series:
      - series: up{job="skep",instance="b",node="b",node_state="ready"}
        values: 1x4 0 stale
      - series: up{job="skep",instance="b",node="b",node_state="down"}
        values: _x6 0x4
      - series: up{job="app",instance="c"}
        values: 0x10
    alert_rule_test:
      - { eval_time: 5m, alertname: SkepTargetDown, exp_alerts: [] }
      - eval_time: 6m
        alertname: SkepTargetDown
        exp_alerts:
          - exp_labels: { severity: warning, job: skep, instance: b, node: b }
            exp_annotations:
              summary: Node b does not answer.
              description: Its metrics could not be scraped for a minute.

  - name: Prometheus has only one of three nodes
    interval: 1m
    input_series:
      - series: up{job="skep",instance="a"}
        values: 1x15
      - series: swarm_manager_nodes{instance="a",state="ready"}
        values: 1x1 3x13
    alert_rule_test:
      - { eval_time: 11m, alertname: SkepNodeNotScraped, exp_alerts: [] }
      - eval_time: 12m
        alertname: SkepNodeNotScraped
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Prometheus has no address for the metrics of 2 node(s).
              description: Run `skep settings set metrics-port on`, which names the nodes that are left out.

  - name: a node behind a NAT has turned its metrics off
    interval: 1m
    input_series:
      - series: up{job="skep",instance="a"}
        values: 1x15
      - series: swarm_manager_nodes{instance="a",state="ready"}
        values: 2x15
      - series: skep_nodes_without_metrics{instance="a"}
        values: 1x15
    alert_rule_test:
      - { eval_time: 15m, alertname: SkepNodeNotScraped, exp_alerts: [] }

  - name: parts of a node fail
    interval: 1m
    input_series:
      - series: skep_raft_has_leader{instance="b",node="b"}
        values: 1x10
      - series: skep_manager_up{instance="a",node="a"}
        values: 1x4 0x5
      - series: skep_runtime_up{instance="a",node="a"}
        values: 1x4 0x5
      - series: skep_raft_disk_full{instance="a",node="a"}
        values: 0x4 1x5
      - series: skep_telemetry_connected{instance="a",node="a"}
        values: 1x4 0x5
      - series: skep_raft_elections_total{instance="a",node="a"}
        values: 0x4 2+2x5
      - series: skep_event_loop_lag_max_seconds{instance="a",process="agent"}
        values: 0x4 2x5
    alert_rule_test:
      - { eval_time: 4m, alertname: SkepManagerDown, exp_alerts: [] }
      - { eval_time: 4m, alertname: SkepRuntimeDown, exp_alerts: [] }
      - { eval_time: 4m, alertname: SkepDiskFull, exp_alerts: [] }
      - { eval_time: 4m, alertname: SkepHistoryLost, exp_alerts: [] }
      - { eval_time: 4m, alertname: SkepElections, exp_alerts: [] }
      - { eval_time: 4m, alertname: SkepEventLoopBlocked, exp_alerts: [] }
      - eval_time: 7m
        alertname: SkepManagerDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, node: a }
            exp_annotations:
              summary: The manager on a does not answer.
              description: The node is up, its manager process is not; skepd starts it again.
      - eval_time: 7m
        alertname: SkepRuntimeDown
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, node: a }
            exp_annotations:
              summary: The runtime on a does not answer.
              description: The node cannot start, stop or inspect tasks.
      - eval_time: 7m
        alertname: SkepDiskFull
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, node: a }
            exp_annotations:
              summary: No room for the log on a.
              description: This manager accepts nothing until there is room on its disk.
      - eval_time: 7m
        alertname: SkepHistoryLost
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 1 manager(s) cannot write to Redis.
              description: Usage, health and event history have a gap. Scheduling continues.
      - eval_time: 7m
        alertname: SkepElections
        exp_alerts:
          - exp_labels: { severity: info }
            exp_annotations:
              summary: The leader changes often.
              description: 6 elections within 15 minutes.
      - eval_time: 7m
        alertname: SkepEventLoopBlocked
        exp_alerts:
          - exp_labels: { severity: info, instance: a, process: agent }
            exp_annotations:
              summary: The agent on a is overloaded.
              description: It was blocked for 2 seconds.

  - name: flushes and starts become slow
    interval: 1m
    input_series:
      - series: skep_raft_fsync_seconds_bucket{instance="a",le="0.05"}
        values: 0+10x10 100x20
      - series: skep_raft_fsync_seconds_bucket{instance="a",le="1"}
        values: 0+10x31
      - series: skep_raft_fsync_seconds_bucket{instance="a",le="+Inf"}
        values: 0+10x31
      - series: swarm_dispatcher_scheduling_delay_seconds_bucket{instance="a",le="5"}
        values: 0+10x10 100x20
      - series: swarm_dispatcher_scheduling_delay_seconds_bucket{instance="a",le="60"}
        values: 0+10x31
      - series: swarm_dispatcher_scheduling_delay_seconds_bucket{instance="a",le="+Inf"}
        values: 0+10x31
    alert_rule_test:
      - { eval_time: 10m, alertname: SkepDiskSlow, exp_alerts: [] }
      - eval_time: 25m
        alertname: SkepDiskSlow
        exp_alerts:
          - exp_labels: { severity: info, instance: a }
            exp_annotations:
              summary: The log on a is slow to flush.
              description: One flush in a hundred takes longer than 100 ms; leaders may be lost.
      - { eval_time: 10m, alertname: SkepSchedulingSlow, exp_alerts: [] }
      - eval_time: 25m
        alertname: SkepSchedulingSlow
        exp_alerts:
          - exp_labels: { severity: info }
            exp_annotations:
              summary: Tasks are slow to start.
              description: One in twenty takes more than nine seconds from creation to running.

  - name: a node's certificate is not renewed
    interval: 1m
    input_series:
      - series: skep_node_certificate_expiry_seconds{instance="a"}
        values: 87000x30
    alert_rule_test:
      - { eval_time: 15m, alertname: SkepCertificateEnds, exp_alerts: [] }
      - eval_time: 25m
        alertname: SkepCertificateEnds
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: The certificate of a expires within a day.
              description: Renewal is overdue because the node could not reach the managers.
