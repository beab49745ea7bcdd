# promtool test rules tests/problems.yml
rule_files: [../rules/skep.yml]
evaluation_interval: 1m
tests:
  # Both managers list the crash loops. Only the one that is cut off lists the lost quorum.
  - interval: 1m
    input_series:
      - series: skep_problems{instance="a",kind="crash-loop",severity="warning"}
        values: 0 2 0
      - series: skep_problems{instance="b",kind="crash-loop",severity="warning"}
        values: 0 2 0
      - series: skep_problems{instance="a",kind="quorum",severity="critical"}
        values: 0 0 0
      - series: skep_problems{instance="b",kind="quorum",severity="critical"}
        values: 0 0 1
    alert_rule_test:
      - eval_time: 0m
        alertname: SkepProblem
        exp_alerts: []
      - eval_time: 1m
        alertname: SkepProblem
        exp_alerts:
          - exp_labels: { kind: crash-loop, severity: warning }
            exp_annotations:
              summary: The cluster has 2 problem(s) of the kind crash-loop.
              description: "`skep status` shows the cause and the next step."
      - eval_time: 2m
        alertname: SkepProblem
        exp_alerts:
          - exp_labels: { kind: quorum, severity: critical }
            exp_annotations:
              summary: The cluster has 1 problem(s) of the kind quorum.
              description: "`skep status` shows the cause and the next step."
