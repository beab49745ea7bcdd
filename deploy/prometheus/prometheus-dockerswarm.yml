# Like prometheus.yml, but with Prometheus' Docker Swarm discovery in all three roles, as set up
# for Docker Swarm. It is written for a Prometheus that runs as a task, on any node, of a service
# with the label skep.api=read: skepd answers such a task at /var/run/docker.sock.
#
# Outside a task that path is the engine, which is in no swarm. Run Prometheus on a manager then,
# and change each `host` to unix:///run/skep/skep.sock.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - rules/*.yml

scrape_configs:
  # Every node's own metrics.
  - job_name: skep
    dockerswarm_sd_configs:
      - host: unix:///var/run/docker.sock
        role: nodes
        port: 9323
    relabel_configs:
      - source_labels: [__meta_dockerswarm_node_hostname]
        target_label: node
      - source_labels: [__meta_dockerswarm_node_role]
        target_label: role

  # Tasks of services that ask for it. Prometheus must share an overlay network with them.
  - job_name: tasks
    dockerswarm_sd_configs:
      - host: unix:///var/run/docker.sock
        role: tasks
    relabel_configs:
      - source_labels: [__meta_dockerswarm_task_desired_state]
        regex: running
        action: keep
      - source_labels: [__meta_dockerswarm_service_label_prometheus_scrape]
        regex: "true"
        action: keep
      # Keep one address per task: on the named network, or on its only network.
      - source_labels: [__meta_dockerswarm_network_ingress]
        regex: "true"
        action: drop
      # A port published in host mode is an address already; on a network the label gives the port.
      - source_labels:
          - __meta_dockerswarm_task_port_publish_mode
          - __address__
          - __meta_dockerswarm_service_label_prometheus_port
        regex: ;(.+):\d+;(\d+)
        target_label: __address__
        replacement: $1:$2
      - source_labels: [__meta_dockerswarm_service_label_prometheus_path]
        regex: (.+)
        target_label: __metrics_path__
      - source_labels: [__meta_dockerswarm_service_label_prometheus_job]
        regex: (.+)
        target_label: job
      - source_labels: [__meta_dockerswarm_service_name]
        target_label: service
      - source_labels: [__meta_dockerswarm_node_hostname]
        target_label: node
      - source_labels: [__meta_dockerswarm_service_name, __meta_dockerswarm_task_slot]
        separator: .
        target_label: task

  # Services by their virtual address: one target per published or exposed port. Any task may
  # answer, so use this for probes, not for metrics of single tasks.
  - job_name: services
    dockerswarm_sd_configs:
      - host: unix:///var/run/docker.sock
        role: services
    relabel_configs:
      - source_labels: [__meta_dockerswarm_service_label_prometheus_probe]
        regex: "true"
        action: keep
      - source_labels: [__meta_dockerswarm_service_name]
        target_label: service
