# promtool test rules tests/problems.yml
rule_files: [../rules/skep.yml]
evaluation_interval: 15s
tests:
  - name: the words change while the alert lasts, and only the leader's list counts
    interval: 15s
    input_series:
      - series: swarm_manager_leader{instance="a"}
        values: 1x20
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

  - name: without a leader, any manager's list counts
    interval: 15s
    input_series:
      - series: swarm_manager_leader{instance="a"}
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
