# promtool test rules tests/notifications.yml
rule_files: [../rules/skep.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: skep_notifications_failed_attempts{receiver="slack"}
        values: 1+1x20
      - series: skep_notifications_failed_attempts{receiver="ntfy"}
        values: 3x10 0x10
    alert_rule_test:
      - eval_time: 14m
        alertname: SkepNotificationsFail
        exp_alerts: []
      - eval_time: 16m
        alertname: SkepNotificationsFail
        exp_alerts:
          - exp_labels: { severity: warning, receiver: slack }
            exp_annotations:
              summary: Notifications don't reach the receiver slack.
              description: "They have failed for 15 minutes; `skep notify test slack` says why."
