# For a new deployment, use monitoring/compose.yaml: it sends alerts, survives the loss of a machine,
# and opens no port. This file is for the docker CLI and a trusted network.
#
# Prometheus and Grafana on a manager, with the configuration, rules and dashboard of this folder's
# neighbours:
#
#   docker stack deploy -c deploy/stacks/monitoring.yml monitoring
#
# Prometheus answers at http://MANAGER:9090, Grafana at http://MANAGER:3000. Both are on the host's
# network, where they reach skepd's metrics on 127.0.0.1:9323; the other nodes are scraped at the
# addresses that they advertise (skep settings set metrics-port on).
#
# Configs are immutable: after a change to a file, remove the stack and deploy it again.
version: "3.8"

services:
  prometheus:
    image: prom/prometheus:v2.53.0
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]
    networks: [host]
    configs:
      - source: prometheus
        target: /etc/prometheus/prometheus.yml
      - source: rules
        target: /etc/prometheus/rules/skep.yml
    volumes:
      - prometheus:/prometheus
    deploy:
      placement:
        constraints: ["node.role == manager"]

  grafana:
    image: grafana/grafana:11.1.0
    networks: [host]
    configs:
      - source: datasource
        target: /etc/grafana/provisioning/datasources/prometheus.yml
      - source: dashboards
        target: /etc/grafana/provisioning/dashboards/skep.yml
      - source: dashboard
        target: /etc/grafana/dashboards/skep.json
    volumes:
      - grafana:/var/lib/grafana
    deploy:
      placement:
        constraints: ["node.role == manager"]

networks:
  host:
    name: host
    external: true

configs:
  prometheus:
    file: ../prometheus/prometheus.yml
  rules:
    file: ../prometheus/rules/skep.yml
  datasource:
    file: ../grafana/provisioning/datasources/prometheus.yml
  dashboards:
    file: ../grafana/provisioning/dashboards/skep.yml
  dashboard:
    file: ../grafana/dashboards/skep.json

volumes:
  prometheus:
  grafana:
