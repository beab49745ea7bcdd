# promtool test rules tests/site-errors.yml
rule_files: [../rules/skep.yml]
evaluation_interval: 15s
tests:
  - name: a site answers 503 from 5m for 150 s
    interval: 15s
    input_series:
      - series: skep_http_requests_total{service="web",code="2xx"}
        values: 0+15x20 300x9 315+15x40
      - series: skep_http_requests_total{service="web",code="5xx"}
        values: 0x20 15+15x9 150x40
    alert_rule_test:
      - { eval_time: 5m, alertname: SkepSiteErrors, exp_alerts: [] }
      - eval_time: 7m15s
        alertname: SkepSiteErrors
        exp_alerts:
          - exp_labels: { severity: critical, service: web }
            exp_annotations:
              summary: 100% of the requests to web fail.
              description: "`skep http ls` says whether the service has ready tasks."
      - eval_time: 7m30s
        alertname: SkepSiteErrors
        exp_alerts:
          - exp_labels: { severity: critical, service: web }
            exp_annotations:
              summary: 100% of the requests to web fail.
              description: "`skep http ls` says whether the service has ready tasks."
      - { eval_time: 7m45s, alertname: SkepSiteErrors, exp_alerts: [] }
      - { eval_time: 9m, alertname: SkepSiteErrors, exp_alerts: [] }
      - { eval_time: 11m, alertname: SkepSiteErrors, exp_alerts: [] }
      - { eval_time: 13m, alertname: SkepSiteErrors, exp_alerts: [] }

  - name: a site that has recovered stays silent when its visitors leave
    interval: 15s
    input_series:
      - series: skep_http_requests_total{service="web",code="2xx"}
        values: 0x28 15 30x30
      - series: skep_http_requests_total{service="web",code="5xx"}
        values: 0x20 15+15x7 120x31
    alert_rule_test:
      - { eval_time: 7m30s, alertname: SkepSiteErrors, exp_alerts: [] }
      - { eval_time: 9m, alertname: SkepSiteErrors, exp_alerts: [] }
      - { eval_time: 11m, alertname: SkepSiteErrors, exp_alerts: [] }

  - name: a gap of 30 s, and a single error, wake nobody
    interval: 15s
    input_series:
      - series: skep_http_requests_total{service="web",code="2xx"}
        values: 0+15x20 300 300 315+15x40
      - series: skep_http_requests_total{service="web",code="5xx"}
        values: 0x20 15 30x41
      - series: skep_http_requests_total{service="rare",code="2xx"}
        values: 0x60
      - series: skep_http_requests_total{service="rare",code="5xx"}
        values: 0x20 1x40
    alert_rule_test:
      - { eval_time: 5m30s, alertname: SkepSiteErrors, exp_alerts: [] }
      - { eval_time: 6m, alertname: SkepSiteErrors, exp_alerts: [] }
      - { eval_time: 6m15s, alertname: SkepSiteErrors, exp_alerts: [] }
      - { eval_time: 6m30s, alertname: SkepSiteErrors, exp_alerts: [] }
      - { eval_time: 8m, alertname: SkepSiteErrors, exp_alerts: [] }

  - name: a site with one request a minute fails them all
    interval: 15s
    input_series:
      - series: skep_http_requests_total{service="web",code="2xx"}
        values: 9x40
      - series: skep_http_requests_total{service="web",code="5xx"}
        values: 0x3 1x3 2x3 3x3 4x3 5x3 6x3 7x3 8x3 9x3
    alert_rule_test:
      - { eval_time: 2m, alertname: SkepSiteErrors, exp_alerts: [] }
      - eval_time: 6m
        alertname: SkepSiteErrors
        exp_alerts:
          - exp_labels: { severity: critical, service: web }
            exp_annotations:
              summary: 100% of the requests to web fail.
              description: "`skep http ls` says whether the service has ready tasks."
