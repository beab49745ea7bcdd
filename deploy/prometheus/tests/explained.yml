# promtool test rules tests/explained.yml
rule_files: [../../stacks/monitoring/explained.yml]
evaluation_interval: 10s
tests:
  - name: a problem explains its services, and a lost node itself
    interval: 10s
    input_series:
      - series: skep_problem_subject{node="a",id="p1",kind="lost-node",node_id="n2",hostname="b"}
        values: 1x3
      - series: skep_problem_subject{node="a",id="p1",kind="lost-node",service="db"}
        values: 1x3
      - series: skep_problem_subject{node="a",id="p2",kind="crash-loop",node_id="n3",hostname="c"}
        values: 1x3
      - series: skep_problem_subject{node="a",id="p3",kind="failed-backup",service="files"}
        values: 1x3
    alert_rule_test:
      - eval_time: 60s
        alertname: SkepExplained
        exp_alerts:
          - exp_labels: { service: db }
          - exp_labels: { node: b, node_id: n2 }
      - { eval_time: 70s, alertname: SkepExplained, exp_alerts: [] }
