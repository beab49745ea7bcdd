# promtool test rules tests/sites.yml
rule_files: [../rules/skep.yml]
evaluation_interval: 5m
tests:
  # Both edges count. The service api fails one request in a hundred, and idle gets none.
  - interval: 1m
    input_series:
      - series: skep_http_requests_total{service="web",code="2xx",instance="a"}
        values: 0+90x30
      - series: skep_http_requests_total{service="web",code="5xx",instance="b"}
        values: 0x10 10+10x19
      - series: skep_http_requests_total{service="api",code="2xx",instance="a"}
        values: 0+99x30
      - series: skep_http_requests_total{service="api",code="5xx",instance="a"}
        values: 0+1x30
      - series: skep_http_requests_total{service="idle",code="5xx",instance="a"}
        values: 7x30
      - series: skep_edge_up{instance="a"}
        values: 1x30
      - series: skep_edge_up{instance="b"}
        values: 1x10 0x20
    alert_rule_test:
      - eval_time: 10m
        alertname: SkepSiteErrors
        exp_alerts: []
      - eval_time: 25m
        alertname: SkepSiteErrors
        exp_alerts:
          - exp_labels: { severity: critical, service: web }
            exp_annotations:
              summary: 10% of the requests to web fail.
              description: "`skep http ls` says whether the service has ready tasks."
      - eval_time: 25m
        alertname: SkepEdgeDown
        exp_alerts:
          - exp_labels: { severity: critical, instance: b }
            exp_annotations:
              summary: The edge b does not serve the sites.
              description: "`skep http edges` says why."
