# docs/guides/runbook.md says what to do about each alert. Those with the severity `info` are about
# Skep's own load, which visitors need not notice: look at them, but don't send them to a person.
#
# One trouble sends one alert. SkepProblem tells of all that `skep status` lists. Each other alert
# is about something that is no problem there, or works without a leader. It waits until the
# leader has had time to list a problem, and stays silent if one covers its node or its service.
groups:
  - name: skep-cluster
    rules:
      # The nodes whose gaps are planned: those that `skep node reboot` has, or had in the last two
      # minutes. While the only manager reboots, its last word counts for ten minutes.
      - record: skep:node_rebooting
        expr: >-
          max by (node, node_id) (label_replace(
            max_over_time(skep_node_rebooting[2m]) == 1
            or last_over_time(skep_node_rebooting[10m]) == 1 unless on () skep_node_rebooting,
            "node", "$1", "hostname", "(.*)"))

      # Previews raise no alert. The alerts' windows remember a service for ten minutes after its removal.
      - record: skep:preview_service
        expr: max by (service) (last_over_time(skep_service_preview[10m]))

      # Counts are equal on every manager; max is right while one of them lags or restarts.
      # A service that has ended as it should, such as a migration, lacks nothing.
      - record: skep:service_replicas_missing
        expr: >-
          max by (service) (skep_service_replicas_desired)
          - max by (service) (skep_service_replicas_running)
          unless on (service) min by (service) (skep_service_ok) == 1

      # The leader's list counts where Prometheus reaches it: a manager that returns has an old one.
      - record: skep:problems
        expr: >-
          max by (id, kind, severity, summary, outlook) (
            skep_problem_info{expected="false"} and on (instance) swarm_manager_leader == 1
            or (skep_problem_info{expected="false"} unless on () swarm_manager_leader == 1))

      - record: skep:problem_words
        expr: skep:problems or on (id) last_over_time(skep:problems[25s])

      - record: skep:problem_subjects
        expr: >-
          max by (id, kind, service, hostname) (skep_problem_subject)
          * on (id) group_left (severity) topk by (id) (1, max by (id, severity) (skep:problem_words))

      - record: skep:problem_nodes
        expr: >-
          max by (node, kind) (label_replace(skep:problem_subjects{hostname!=""}, "node", "$1", "hostname", "(.*)"))

      # The services whose tasks or requests fail by a listed problem. A failed backup, or an update
      # that has left the service running, explains no errors.
      - record: skep:problem_services
        expr: >-
          max by (service) (
            skep:problem_subjects{service!="", kind=~"lost-node|engine|failing-disk|network|crash-loop|rejected-tasks|waiting-tasks|waiting-volume|missing-replicas|frozen-tasks|failing-check|failing-site|unreachable-site"}
            or skep:problem_subjects{service!="", kind="update", severity="critical"})

      # The managers have waited already before they list a problem. The words are no labels of the
      # alert, because they change while it lasts. The window bridges a change of leader.
      - alert: SkepProblem
        expr: max by (id, kind, severity) (max_over_time(skep:problems[25s]))
        annotations:
          summary: >-
            {{ with printf "skep:problem_words{id=%q,summary!=''}" $labels.id | query -}}
            {{ first . | label "summary" }}.
            {{- else }}The cluster has a problem of the kind {{ $labels.kind }}.{{ end }}
          description: >-
            {{ with printf "skep:problem_words{id=%q,outlook!=''}" $labels.id | query -}}
            {{ first . | label "outlook" }} {{ end }}`skep status` shows the cause and the next step.

      # Followers report the leader too, so this holds where Prometheus reaches only one manager.
      - record: skep:no_leader
        expr: max(skep_raft_has_leader) < 1 or absent(skep_raft_has_leader)

      # A manager that answers lists this as a problem itself. The wait covers a Prometheus that has
      # just started. With one or two managers, a planned reboot costs the leader.
      - alert: SkepNoLeader
        expr: >-
          skep:no_leader unless on () skep:problem_words{kind="quorum", severity="critical"}
          unless on () (skep:node_rebooting
            unless on () count(count by (node_id) (skep_raft_member_reachable)) > 2)
        for: 45s
        labels: { severity: critical }
        annotations:
          summary: The cluster has no leader.
          description: >-
            No manager leads. Tasks keep running, but nothing is scheduled and no change is
            accepted until more than half of the managers are reachable.

      - alert: SkepScaleAtMaximum
        expr: >-
          max by (service) (skep_scale_wished_replicas > skep_scale_max_replicas and skep_scale_pinned == 0)
          unless on (service) skep:preview_service
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The load of {{ $labels.service }} asks for {{ $value }} replicas, more than its maximum."
          description: Raise the range in skep.scale, or find the load's cause. `skep why` shows the signals.

      # A problem of the service, of the signal's server or of an edge explains a signal that fails.
      - alert: SkepScaleSignalDown
        expr: >-
          max by (service, signal) (skep_scale_signal_up) == 0
          unless on (service) (skep:preview_service or skep:problem_services)
          unless on (service, signal) (skep_scale_signal_server
            and on (server) label_replace(skep:problem_services, "server", "$1", "service", "(.*)"))
          unless on (signal) label_replace(skep:problem_words{kind="edge"}, "signal", "requests", "", "")
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The signal {{ $labels.signal }} of {{ $labels.service }} fails."
          description: The service cannot scale down, and misses this signal's load. `skep why` gives the cause.

      # A long window remembers slow samples, so a short one with good samples ends the alert.
      - alert: SkepSchedulingSlow
        expr: >-
          histogram_quantile(0.95,
            sum by (le) (rate(swarm_dispatcher_scheduling_delay_seconds_bucket[10m]))) > 9
          unless histogram_quantile(0.95,
            sum by (le) (rate(swarm_dispatcher_scheduling_delay_seconds_bucket[2m]))) <= 9
          unless on () max_over_time(skep:node_rebooting[10m])
        for: 10m
        labels: { severity: info }
        annotations:
          summary: Tasks are slow to start.
          description: One in twenty takes more than nine seconds from creation to running.

  - name: skep-managers
    rules:
      - alert: SkepManagerDown
        expr: >-
          skep_manager_up == 0 unless on (node) skep:node_rebooting unless on () skep:no_leader
          unless on (node) skep:problem_nodes{kind=~"quorum|lost-node|failing-disk|stalled-writes"}
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The manager on {{ $labels.instance }} does not answer."
          description: The node is up, its manager process is not; skepd starts it again.

      - alert: SkepDiskSlow
        expr: >-
          histogram_quantile(0.99,
            sum by (instance, le) (rate(skep_raft_fsync_seconds_bucket[5m]))) > 0.1
          unless histogram_quantile(0.99,
            sum by (instance, le) (rate(skep_raft_fsync_seconds_bucket[2m]))) <= 0.1
        for: 5m
        labels: { severity: info }
        annotations:
          summary: "The log on {{ $labels.instance }} is slow to flush."
          description: One flush in a hundred takes longer than 100 ms; leaders may be lost.

      - alert: SkepDiskFull
        expr: >-
          skep_raft_disk_full == 1
          unless on (node) skep:problem_nodes{kind=~"disk|failing-disk|stalled-writes"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No room for the log on {{ $labels.instance }}."
          description: This manager accepts nothing until there is room on its disk.

      - alert: SkepElections
        expr: >-
          sum(increase(skep_raft_elections_total[15m])) > 3
          and sum(increase(skep_raft_elections_total[3m])) > 0
          unless on () max_over_time(skep:node_rebooting[15m])
        labels: { severity: info }
        annotations:
          summary: The leader changes often.
          description: '{{ $value | printf "%.0f" }} elections within 15 minutes.'

      - alert: SkepEventLoopBlocked
        expr: skep_event_loop_lag_max_seconds > 1
        for: 1m
        labels: { severity: info }
        annotations:
          summary: "The {{ $labels.process }} on {{ $labels.instance }} is overloaded."
          description: It was blocked for {{ $value }} seconds.

      - alert: SkepHistoryLost
        expr: count(skep_telemetry_connected == 0)
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} manager(s) cannot write to Redis."
          description: Usage, health and event history have a gap. Scheduling continues.

  - name: skep-sites
    rules:
      # Five minutes stand in for a site without a request in the last one. `>= 0` drops 0 / 0.
      - record: skep:http_error_ratio
        expr: >-
          sum by (service) (rate(skep_http_requests_total{code="5xx"}[1m]))
          / sum by (service) (rate(skep_http_requests_total[1m])) >= 0
          or sum by (service) (rate(skep_http_requests_total{code="5xx"}[5m]))
          / sum by (service) (rate(skep_http_requests_total[5m])) >= 0

      # A window remembers errors after their end, so the alert also ends if all requests of the last
      # scrape that had any have succeeded. A site may fail while its database waits for a reboot.
      - alert: SkepSiteErrors
        expr: >-
          skep:http_error_ratio > 0.05
          and sum by (service) (increase(skep_http_requests_total{code="5xx"}[5m])) >= 3
          unless last_over_time((sum by (service) (irate(skep_http_requests_total{code="5xx"}[5m]))
            and sum by (service) (irate(skep_http_requests_total[5m])) > 0)[5m:5s]) == 0
          unless on (service) (skep:preview_service or skep:problem_services)
          unless on () skep:node_rebooting
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.service }} fail."
          description: "`skep http ls` says whether the service has ready tasks."

      # The median, because an application may hold some requests on purpose, as for long polling.
      - alert: SkepSiteSlow
        expr: >-
          histogram_quantile(0.5, sum by (service, le) (rate(skep_http_response_seconds_bucket[2m]))) > 2.5
          and sum by (service) (increase(skep_http_response_seconds_count[2m])) >= 3
          unless on (service) skep:http_error_ratio > 0.05
          unless on (service) (skep:preview_service or skep:problem_services)
          unless on () skep:node_rebooting
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Half of the responses of {{ $labels.service }} take {{ $value | humanizeDuration }} or longer."
          description: "`skep top` shows whether its tasks, or those that it calls, lack CPU or memory."

      - alert: SkepEdgeDown
        expr: >-
          skep_edge_up == 0 unless on (node) skep:node_rebooting
          unless on (node) skep:problem_nodes{kind=~"edge|lost-node"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The edge {{ $labels.instance }} does not serve the sites."
          description: "`skep http edges` says why."

  - name: skep-tasks
    rules:
      # Without a leader, the alert about that stands for the silent managers.
      - alert: SkepTargetDown
        expr: >-
          max without (node_state) (up{job="skep"}) == 0 unless on (node) skep:node_rebooting
          unless on (node) skep:problem_nodes{kind=~"lost-node|quorum"}
          unless on (node) (present_over_time(skep_manager_up[1d]) and on () skep:no_leader)
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} does not answer."
          description: Its metrics could not be scraped for a minute.

      - alert: SkepNodeNotScraped
        expr: >-
          max(sum by (instance) (swarm_manager_nodes)) - (max(skep_nodes_without_metrics) or vector(0))
          - count(count by (instance) (up{job="skep"})) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus has no address for the metrics of {{ $value }} node(s)."
          description: "Run `skep settings set metrics-port on`, which names the nodes that are left out."

      - alert: SkepRuntimeDown
        expr: >-
          skep_runtime_up == 0 unless on (node) skep:node_rebooting
          unless on (node) skep:problem_nodes{kind=~"engine|lost-node|failing-disk"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The runtime on {{ $labels.node }} does not answer."
          description: The node cannot start, stop or inspect tasks.

      - alert: SkepCertificateEnds
        expr: >-
          skep_node_certificate_expiry_seconds - time() < 86400
          unless on (node) skep:problem_nodes{kind=~"certificate|lost-node"}
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within a day."
          description: Renewal is overdue because the node could not reach the managers.

      # The scheduler may fill a node up to a margin of 5%, or at most 512 MiB. Below three quarters
      # of that the leader lists a problem, so this fires only for a node that it does not hear.
      - alert: SkepNodeMemoryLow
        expr: >-
          max by (node) (skep_node_memory_bytes / skep_node_memory_total_bytes
            and skep_node_memory_total_bytes - skep_node_memory_bytes
              < 0.75 * clamp_max(skep_node_memory_total_bytes / 20, 512 * 2 ^ 20))
          unless on (node) skep:problem_nodes{kind="memory"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} uses {{ $value | humanizePercentage }} of its memory."
          description: "The kernel may soon kill a task. `skep top` shows the largest ones."

      - alert: SkepMemoryNearLimit
        expr: >-
          max by (service) (container_memory_working_set_bytes / (container_spec_memory_limit_bytes > 0)) > 0.95
          unless on (service) skep:preview_service
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A task of {{ $labels.service }} is near its memory limit."
          description: It uses {{ $value | humanizePercentage }} of its limit.
