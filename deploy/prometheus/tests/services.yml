# promtool test rules tests/services.yml
rule_files: [../rules/skep.yml]
evaluation_interval: 30s
tests:
  - name: the signal of a preview fails
    interval: 1m
    input_series:
      - series: skep_service_preview{service="web"}
        values: 1x10
      - series: skep_scale_signal_up{service="web",signal="redis"}
        values: 0x15
    alert_rule_test:
      - { eval_time: 12m, alertname: SkepScaleSignalDown, exp_alerts: [] }

  - name: a task nears its memory limit, and another has none
    interval: 1m
    input_series:
      - series: container_memory_working_set_bytes{service="web",task="web.1",node="a"}
        values: 50x4 98x10
      - series: container_spec_memory_limit_bytes{service="web",task="web.1",node="a"}
        values: 100x15
      - series: container_memory_working_set_bytes{service="db",task="db.1",node="a"}
        values: 500x15
      - series: container_spec_memory_limit_bytes{service="db",task="db.1",node="a"}
        values: 0x15
    alert_rule_test:
      - { eval_time: 9m, alertname: SkepMemoryNearLimit, exp_alerts: [] }
      - eval_time: 11m
        alertname: SkepMemoryNearLimit
        exp_alerts:
          - exp_labels: { severity: warning, service: web }
            exp_annotations:
              summary: A task of web is near its memory limit.
              description: It uses 98% of its limit.
