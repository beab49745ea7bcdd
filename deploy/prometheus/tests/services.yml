# promtool test rules tests/services.yml
rule_files: [../rules/skep.yml]
evaluation_interval: 30s
tests:
  - name: a deploy crashes and is paused
    interval: 1m
    input_series:
      - series: skep_service_restarts_total{service="web"}
        values: 0x4 2+2x5
      - series: skep_service_state{service="web",state="well"}
        values: 1x4 stale _x3 1x2
      - series: skep_service_update_state{service="web",state="paused"}
        values: _x5 1x5
    alert_rule_test:
      - { eval_time: 5m, alertname: SkepServiceCrashLoop, exp_alerts: [] }
      - { eval_time: 9m, alertname: SkepServiceCrashLoop, exp_alerts: [] }
      - eval_time: 7m30s
        alertname: SkepServiceCrashLoop
        exp_alerts:
          - exp_labels: { severity: warning, service: web }
            exp_annotations:
              summary: Service web keeps restarting.
              description: 6 restarts within ten minutes.
      - { eval_time: 5m, alertname: SkepUpdateStopped, exp_alerts: [] }
      - eval_time: 6m
        alertname: SkepUpdateStopped
        exp_alerts:
          - exp_labels: { severity: warning, service: web, state: paused }
            exp_annotations:
              summary: The update of web is paused.
              description: "It waits for a person: skep update promote, resume or abort."

  - name: a preview crashes, its deploy is paused, its signal and its job fail
    interval: 1m
    input_series:
      - series: skep_service_preview{service="web"}
        values: 1x10
      - series: skep_service_restarts_total{service="web"}
        values: 0x4 2+2x5
      - series: skep_service_update_state{service="web",state="paused"}
        values: _x5 1x5
      - series: skep_scale_signal_up{service="web",signal="redis"}
        values: 0x15
      - series: skep_job_runs_total{service="web",result="failed"}
        values: 0x4 1x5
    alert_rule_test:
      - { eval_time: 12m, alertname: SkepScaleSignalDown, exp_alerts: [] }
      - { eval_time: 7m30s, alertname: SkepJobFailed, exp_alerts: [] }
      - { eval_time: 7m30s, alertname: SkepServiceCrashLoop, exp_alerts: [] }
      - { eval_time: 7m30s, alertname: SkepUpdateStopped, exp_alerts: [] }

  - name: a task nears its memory limit, and another has none
    interval: 1m
    input_series:
      - series: container_memory_working_set_bytes{task="web.1",node="a"}
        values: 50x4 98x10
      - series: container_spec_memory_limit_bytes{task="web.1",node="a"}
        values: 100x15
      - series: container_memory_working_set_bytes{task="db.1",node="a"}
        values: 500x15
      - series: container_spec_memory_limit_bytes{task="db.1",node="a"}
        values: 0x15
    alert_rule_test:
      - { eval_time: 9m, alertname: SkepMemoryNearLimit, exp_alerts: [] }
      - eval_time: 11m
        alertname: SkepMemoryNearLimit
        exp_alerts:
          - exp_labels: { severity: warning, task: web.1, node: a }
            exp_annotations:
              summary: Task web.1 on a is near its memory limit.
              description: It uses 98% of its limit.

  - name: a migration has ended, and a web server has crashed
    interval: 1m
    input_series:
      - { series: 'skep_service_replicas_desired{service="migrate"}', values: 1x10 }
      - { series: 'skep_service_replicas_running{service="migrate"}', values: 0x10 }
      - { series: 'skep_service_ok{service="migrate"}', values: 1x10 }
      - { series: 'skep_service_replicas_desired{service="web"}', values: 1x10 }
      - { series: 'skep_service_replicas_running{service="web"}', values: 0x10 }
      - { series: 'skep_service_ok{service="web"}', values: 0x10 }
    alert_rule_test:
      - eval_time: 9m
        alertname: SkepServiceShort
        exp_alerts:
          - exp_labels: { severity: warning, service: web }
            exp_annotations:
              summary: Service web is short of 1 replica(s).
              description: Too few tasks have run for five minutes; see `docker service ps`.
