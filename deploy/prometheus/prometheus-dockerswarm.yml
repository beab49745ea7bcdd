# Like prometheus.yml, but with Prometheus' Docker Swarm discovery in all three roles, as set up
# for Docker Swarm. It is written for a Prometheus that runs as a task, on any node, of a service
# with the label skep.api=read: skepd answers such a task at /var/run/docker.sock.
#
# Outside a task, use prometheus.yml: only tasks can look up the names that this file scrapes.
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
      - source_labels: [__meta_dockerswarm_task_desired_state, __meta_dockerswarm_task_state]
        regex: running;running
        action: keep
      - source_labels: [__meta_dockerswarm_service_label_prometheus_scrape]
        regex: "true"
        action: keep
      # A task is called SERVICE.SLOT, or SERVICE.NODE in a global service.
      - source_labels: [__meta_dockerswarm_service_name, __meta_dockerswarm_task_slot]
        separator: .
        target_label: task
      - source_labels:
          - __meta_dockerswarm_task_slot
          - __meta_dockerswarm_service_name
          - __meta_dockerswarm_node_id
        regex: 0;(.+);(.+)
        target_label: task
        replacement: $1.$2
      # The discovery lists a task for each network and published port. A host-mode port is listed
      # with the node's address too, and that one is scraped, unless the service names a network.
      - source_labels:
          - __meta_dockerswarm_service_label_prometheus_network
          - __meta_dockerswarm_task_port_publish_mode
          - __meta_dockerswarm_network_id
        regex: ;host;.+|.+;host;
        action: drop
      # All others become one target: the task's name, which resolves on whichever network it shares
      # with Prometheus.
      - source_labels:
          - __meta_dockerswarm_network_id
          - task
          - __meta_dockerswarm_task_id
          - __meta_dockerswarm_service_label_prometheus_port
        regex: .+;(.+);(.+);(\d+)
        target_label: __address__
        replacement: $1.$2:$3
      - source_labels: [__meta_dockerswarm_service_label_prometheus_scheme]
        regex: (.+)
        target_label: __scheme__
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

  # Services by their virtual address: at prometheus.port, or else at each published port. Any
  # task may answer, so use this for probes, not for metrics of single tasks.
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
      - source_labels:
          - __meta_dockerswarm_service_name
          - __meta_dockerswarm_service_label_prometheus_port
        regex: (.+);(\d+)
        target_label: __address__
        replacement: $1:$2
      - source_labels: [__meta_dockerswarm_service_label_prometheus_path]
        regex: (.+)
        target_label: __metrics_path__
