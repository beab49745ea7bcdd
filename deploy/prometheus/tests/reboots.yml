# promtool test rules tests/reboots.yml
rule_files: [../rules/skep.yml]
evaluation_interval: 15s
tests:
  - name: the planned reboot of b, with all of its gaps, raises no alert
    interval: 1m
    input_series:
      - series: skep_node_rebooting{instance="a",node_id="b",hostname="b"}
        values: 0x2 1x9 0x20
      - series: skep_problem_info{instance="a",id="r",kind="reboot",severity="critical",expected="true"}
        values: _x3 1x9 stale
      - series: skep_problems{instance="a",kind="reboot",severity="critical"}
        values: 0x2 1x9 0x20
      - series: skep_raft_has_leader{instance="a"}
        values: 1x3 0x7 1x20
      - series: skep_raft_member_reachable{instance="a",node_id="a"}
        values: 1x32
      - series: skep_raft_member_reachable{instance="a",node_id="b"}
        values: 1x3 0x7 1x20
      - series: skep_raft_elections_total{instance="a"}
        values: 0x3 5x28
      - series: swarm_manager_nodes{instance="a",state="down"}
        values: 0x3 1x7 0x20
      - series: up{job="skep",instance="b",node="b"}
        values: 1x3 0x7 1x20
      - series: skep_edge_up{instance="b",node="b"}
        values: 1x3 0x7 1x20
      - series: skep_runtime_up{instance="b",node="b"}
        values: 1x3 0x7 1x20
      - series: skep_manager_up{instance="b",node="b"}
        values: 1x3 0x7 1x20
      - series: skep_service_replicas_desired{service="db"}
        values: 1x32
      - series: skep_service_replicas_running{service="db"}
        values: 1x3 0x7 1x20
      - series: skep_service_restarts_total{service="web"}
        values: 0x3 10x28
      - series: skep_http_requests_total{service="web",code="5xx"}
        values: 0x3 50+50x7 400x20
      - series: skep_http_requests_total{service="web",code="2xx"}
        values: 0+50x3 150x7 200+50x20
    promql_expr_test:
      - {
          expr: 'count(max_over_time(ALERTS{alertstate="firing"}[30m]))',
          eval_time: 30m,
          exp_samples: [],
        }

  - name: the only manager reboots, and is not scraped meanwhile
    interval: 1m
    input_series:
      - series: skep_node_rebooting{instance="a",node_id="a",hostname="a"}
        values: 0x2 1 stale _x5 1 0x21
      - series: skep_raft_has_leader{instance="a"}
        values: 1x3 stale _x5 1x22
      - series: up{job="skep",instance="a",node="a"}
        values: 1x3 0x5 1x22
    promql_expr_test:
      - {
          expr: 'count(max_over_time(ALERTS{alertstate="firing"}[30m]))',
          eval_time: 30m,
          exp_samples: [],
        }

  - name: another node is lost meanwhile, which costs the leader
    interval: 1m
    input_series:
      - series: skep_node_rebooting{instance="a",node_id="b",hostname="b"}
        values: 1x9
      - series: skep_raft_has_leader{instance="a"}
        values: 1x3 0x5
      - series: skep_raft_member_reachable{instance="a",node_id="a"}
        values: 1x9
      - series: skep_raft_member_reachable{instance="a",node_id="b"}
        values: 0x9
      - series: skep_raft_member_reachable{instance="a",node_id="c"}
        values: 1x3 0x5
      - series: up{job="skep",instance="b",node="b"}
        values: 0x9
      - series: up{job="skep",instance="c",node="c"}
        values: 1x3 0x5
    alert_rule_test:
      - eval_time: 6m
        alertname: SkepTargetDown
        exp_alerts:
          - exp_labels: { severity: warning, job: skep, instance: c, node: c }
            exp_annotations:
              summary: Node c does not answer.
              description: Its metrics could not be scraped for a minute.
      - eval_time: 6m
        alertname: SkepNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The cluster has no leader.
              description: No manager leads. Tasks keep running, but nothing is scheduled and no change is accepted until more than half of the managers are reachable.
