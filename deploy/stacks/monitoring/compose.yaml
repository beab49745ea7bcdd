# Prometheus and Alertmanager on every manager, and Grafana. See docs/guides/monitoring.md.
#
#   skep settings set metrics-port on
#   echo ALERT_RECEIVER=https://example.com/hook >.env
#   skep up
#
# Nothing here listens on a public address. `skep forward monitoring_grafana 3000` opens Grafana.

x-manager: &manager
  placement: { constraints: [node.role == manager] }

services:
  # Each one scrapes all nodes, keeps its own history, and sends its alerts to every Alertmanager.
  prometheus:
    image: prom/prometheus:v3.13.5 # a release with long-term support
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=15d
      - --storage.tsdb.retention.size=10GB
      - --web.listen-address=127.0.0.1:9090
      # After a reboot, the samples from before it would count as current for five minutes.
      - --query.lookback-delta=45s
    # The nodes give their metrics only to each other.
    network_mode: host
    configs:
      - { source: prometheus, target: /etc/prometheus/prometheus.yml }
      - { source: rules, target: /etc/prometheus/rules/skep.yml }
      - { source: postgres_rules, target: /etc/prometheus/rules/postgres-ha.yml }
    volumes: ["prometheus:/prometheus", "./rules:/etc/prometheus/own-rules:ro"]
    healthcheck:
      test: [CMD, wget, -qO-, "http://127.0.0.1:9090/-/healthy"]
      interval: 10s
      # If a service publishes this port, it gets the check until skepd has noticed the listener.
      start_period: 1m
    restart: always
    deploy:
      <<: *manager
      mode: global
      labels: { skep.backup: none }

  # They tell each other what they have sent. That has no password, so they have a network of their own.
  alertmanager:
    image: prom/alertmanager:v0.35.1
    entrypoint: [sh, /etc/alertmanager/start.sh]
    networks: [alerts]
    configs:
      - { source: alertmanager, target: /etc/alertmanager/base.yml }
      - { source: alertmanager_start, target: /etc/alertmanager/start.sh }
    secrets: [receiver]
    volumes: ["alertmanager:/alertmanager", { type: tmpfs, target: /tmp }]
    healthcheck:
      test: [CMD, wget, -qO-, "http://127.0.0.1:9093/-/healthy"]
      interval: 10s
    restart: always
    deploy:
      <<: *manager
      mode: global
      labels: { prometheus.scrape: "true", prometheus.port: "9093", skep.backup: none }

  grafana:
    image: grafana/grafana:13.3.2
    environment: { GF_SERVER_HTTP_ADDR: 127.0.0.1 }
    network_mode: host
    configs:
      - { source: datasource, target: /etc/grafana/provisioning/datasources/prometheus.yml }
      - { source: dashboards, target: /etc/grafana/provisioning/dashboards/skep.yml }
      - { source: dashboard, target: /etc/grafana/dashboards/skep.json }
    volumes: ["grafana:/var/lib/grafana"]
    restart: always
    deploy:
      <<: *manager
      # Its dashboards come from files. Give it a schedule if you make some by hand.
      labels: { skep.backup: none }

networks:
  alerts:

volumes:
  prometheus:
  alertmanager:
  grafana:

secrets:
  receiver: { environment: ALERT_RECEIVER }

configs:
  # This one is no file, because it has the stack's name.
  prometheus:
    content: |
      global: { scrape_interval: 10s, evaluation_interval: 10s }
      rule_files: [rules/*.yml, own-rules/*.yml, own-rules/*.yaml]
      scrape_configs:
        - job_name: skep
          http_sd_configs: &skep
            - { url: "http://127.0.0.1:9323/skep/v1/prometheus/targets", refresh_interval: 10s }
          relabel_configs:
            - { source_labels: [task], regex: "", action: keep }
            - { source_labels: [__meta_skep_node_role], target_label: role }
        # Anybody who deploys can add a target here. It must not fill the managers, or speak for Skep.
        - job_name: tasks
          http_sd_configs: *skep
          # Without this, Prometheus 3 refuses metrics that come without their Content-Type.
          fallback_scrape_protocol: PrometheusText0.0.4
          sample_limit: 10000
          body_size_limit: 10MB
          relabel_configs:
            - { source_labels: [task], regex: "", action: drop }
            - { source_labels: [job], regex: skep, action: drop }
          metric_relabel_configs:
            - { source_labels: [__name__], regex: "(skep[_:]|swarm_).*", action: drop }
      alerting:
        alertmanagers:
          - http_sd_configs: *skep
            timeout: 5s
            relabel_configs:
              - { source_labels: [service], regex: "${COMPOSE_PROJECT_NAME}_alertmanager", action: keep }
  rules: { file: ../../prometheus/rules/skep.yml }
  postgres_rules: { file: ../../prometheus/rules/postgres-ha.yml }
  alertmanager: { file: ./alertmanager.yml }
  alertmanager_start: { file: ./start-alertmanager.sh }
  datasource: { file: ../../grafana/provisioning/datasources/prometheus.yml }
  dashboards: { file: ../../grafana/provisioning/dashboards/skep.yml }
  dashboard: { file: ../../grafana/dashboards/skep.json }
