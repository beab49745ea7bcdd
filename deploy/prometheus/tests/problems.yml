# promtool test rules tests/problems.yml
rule_files: [../rules/skep.yml]
evaluation_interval: 15s
tests:
  - name: the words change while the alert lasts, and only the leader's list counts
    interval: 15s
    input_series:
      - series: swarm_manager_leader{instance="a"}
        values: 1x20
      - series: skep_node_rebooting{instance="a",hostname="a"}
        values: 0x20
      - series: skep_problems{instance="a",kind="lost-node",severity="critical"}
        values: 0 1x8 0x10
      - series: skep_problem_info{instance="a",id="p1",kind="lost-node",severity="critical",expected="false",summary="db is down",outlook="Wait."}
        values: _ 1x3 stale
      - series: skep_problem_info{instance="a",id="p1",kind="lost-node",severity="critical",expected="false",summary="web is down",outlook="Act."}
        values: _x5 1x3 stale
      - series: skep_problem_info{instance="b",id="old",kind="update",severity="warning",expected="false",summary="old",outlook="Act."}
        values: 1x20
    alert_rule_test:
      - { eval_time: 0s, alertname: SkepProblem, exp_alerts: [] }
      - eval_time: 15s
        alertname: SkepProblem
        exp_alerts:
          - exp_labels: { id: p1, kind: lost-node, severity: critical }
            exp_annotations:
              summary: db is down.
              description: "Wait. `skep status` shows the cause and the next step."
      - eval_time: 75s
        alertname: SkepProblem
        exp_alerts: &later
          - exp_labels: { id: p1, kind: lost-node, severity: critical }
            exp_annotations:
              summary: web is down.
              description: "Act. `skep status` shows the cause and the next step."
      - { eval_time: 135s, alertname: SkepProblem, exp_alerts: *later }
      - { eval_time: 150s, alertname: SkepProblem, exp_alerts: [] }

  - name: under a leader of 0.5.0, or without one, any manager's list counts
    interval: 15s
    input_series:
      - series: swarm_manager_leader{instance="old"}
        values: 1x4
      - series: skep_node_rebooting{instance="a",hostname="a"}
        values: 0x4
      - series: skep_problem_info{instance="a",id="q",kind="quorum",severity="critical",expected="false",summary="The cluster has lost its quorum"}
        values: 1x4
    alert_rule_test:
      - eval_time: 30s
        alertname: SkepProblem
        exp_alerts:
          - exp_labels: { id: q, kind: quorum, severity: critical }
            exp_annotations:
              summary: The cluster has lost its quorum.
              description: "`skep status` shows the cause and the next step."

  - name: managers before 0.6.0 only count their problems
    interval: 15s
    input_series:
      - series: skep_problems{instance="a",kind="crash-loop",severity="warning"}
        values: 2x4
      - series: skep_problems{instance="b",kind="crash-loop",severity="warning"}
        values: 2x4
    alert_rule_test:
      - eval_time: 30s
        alertname: SkepProblem
        exp_alerts:
          - exp_labels: { kind: crash-loop, severity: warning }
            exp_annotations:
              summary: The cluster has 2 problem(s) of the kind crash-loop.
              description: "`skep status` shows the cause and the next step."
