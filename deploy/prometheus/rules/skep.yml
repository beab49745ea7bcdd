# docs/guides/runbook.md says what to do about each alert. Those with the severity `info` are about
# Skep's own load, which visitors need not notice: look at them, but don't send them to a person.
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

      # The managers have waited already before they list a problem. The words are no labels of the
      # alert, because they change while it lasts. It outlasts the alerts that it inhibits.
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
      # The wait covers a Prometheus that has just started. With one or two managers, a planned
      # reboot costs the leader.
      - alert: SkepNoLeader
        expr: >-
          (max(skep_raft_has_leader) < 1 or absent(skep_raft_has_leader))
          unless on () (skep:node_rebooting
            unless on () count(count by (node_id) (skep_raft_member_reachable)) > 2)
        for: 45s
        labels: { severity: critical }
        annotations:
          summary: The cluster has no leader.
          description: >-
            No manager leads. Tasks keep running, but nothing is scheduled and no change is
            accepted until more than half of the managers are reachable.

      - alert: SkepManagerUnreachable
        expr: >-
          min by (node_id, addr) (skep_raft_member_reachable) < 1
          unless on (node_id) skep:node_rebooting
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Manager {{ $labels.addr }} is unreachable."
          description: A manager was not heard from for a minute. The quorum is smaller by one.

      - alert: SkepStatesDiffer
        expr: max(skep_raft_state_differences) > 0
        labels: { severity: critical }
        annotations:
          summary: "The managers' states differ in {{ $value }} object(s)."
          description: >-
            Answers depend on the manager, and a new leader may undo changes. `skep raft status`
            lists the objects, and `skep raft repair` gives all managers one state.

      - alert: SkepNodeDown
        expr: >-
          max(swarm_manager_nodes{state="down"}) - (clamp_max(count(skep:node_rebooting), 1) or vector(0)) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} node(s) down."
          description: Their tasks have been replaced elsewhere where there is room.

      - alert: SkepServiceShort
        expr: >-
          skep:service_replicas_missing > 0 unless on () skep:node_rebooting
          unless on (service) skep:preview_service
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Service {{ $labels.service }} is short of {{ $value }} replica(s)."
          description: Too few tasks have run for five minutes; see `docker service ps`.

      # The window remembers restarts after a fix, so the alert also ends when the service recovers.
      - alert: SkepServiceCrashLoop
        expr: >-
          max by (service) (increase(skep_service_restarts_total[10m])) > 5
          unless on (service) skep_service_state{state!~"down|degraded"}
          unless on (service) skep:preview_service
          unless on () skep:node_rebooting
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "Service {{ $labels.service }} keeps restarting."
          description: '{{ $value | printf "%.0f" }} restarts within ten minutes.'

      - alert: SkepUpdateStopped
        expr: >-
          max by (service, state) (skep_service_update_state{state=~"paused|rollback_paused"}) == 1
          unless on (service) skep:preview_service
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "The update of {{ $labels.service }} is {{ $labels.state }}."
          description: "It waits for a person: skep update promote, resume or abort."

      - alert: SkepScaleAtMaximum
        expr: >-
          max by (service) (skep_scale_wished_replicas > skep_scale_max_replicas and skep_scale_pinned == 0)
          unless on (service) skep:preview_service
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The load of {{ $labels.service }} asks for {{ $value }} replicas, more than its maximum."
          description: Raise the range in skep.scale, or find the load's cause. `skep why` shows the signals.

      - alert: SkepScaleSignalDown
        expr: >-
          max by (service, signal) (skep_scale_signal_up) == 0
          unless on (service) skep:preview_service
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The signal {{ $labels.signal }} of {{ $labels.service }} fails."
          description: The service cannot scale down, and misses this signal's load. `skep why` gives the cause.

      - alert: SkepJobFailed
        expr: >-
          sum by (service, result) (increase(skep_job_runs_total{result=~"failed|lost|missed"}[1h])) > 0
          unless on (service) skep:preview_service
        labels: { severity: warning }
        annotations:
          summary: "The job {{ $labels.service }} has {{ $labels.result }} a run."
          description: The schedule continues; `skep cron history` lists the last runs.

      # Skep tries a failed backup again four times within 81 minutes.
      - alert: SkepBackupFails
        expr: max by (volume) (skep_volume_backup_failures) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The backup of {{ $labels.volume }} fails."
          description: "`skep volume ls` gives the reason."

      - alert: SkepBackupOld
        expr: >-
          max by (volume) (skep_volume_backup_age_seconds)
          and max by (volume) (skep_volume_backup_overdue_seconds) > 6 * 3600
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.volume }} has had no backup for {{ $value | humanizeDuration }}."
          description: A scheduled backup is six hours late. It fails, hangs, or the volume's home is down.

      - alert: SkepClusterBackupFails
        expr: max(skep_cluster_backup_failures) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The backup of the cluster fails.
          description: "`skep backup schedule` gives the reason."

      - alert: SkepClusterBackupOld
        expr: max(skep_cluster_backup_age_seconds) and max(skep_cluster_backup_overdue_seconds) > 6 * 3600
        labels: { severity: critical }
        annotations:
          summary: "The cluster has had no backup for {{ $value | humanizeDuration }}."
          description: A scheduled backup is six hours late. It fails or hangs.

      - alert: SkepSchedulingSlow
        expr: >-
          histogram_quantile(0.95,
            sum by (le) (rate(swarm_dispatcher_scheduling_delay_seconds_bucket[10m]))) > 9
          unless on () max_over_time(skep:node_rebooting[10m])
        for: 10m
        labels: { severity: info }
        annotations:
          summary: Tasks are slow to start.
          description: One in twenty takes more than nine seconds from creation to running.

  - name: skep-managers
    rules:
      - alert: SkepManagerDown
        expr: skep_manager_up == 0 unless on (node) skep:node_rebooting
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "The manager on {{ $labels.instance }} does not answer."
          description: The node is up, its manager process is not; skepd starts it again.

      - alert: SkepDiskSlow
        expr: >-
          histogram_quantile(0.99,
            sum by (instance, le) (rate(skep_raft_fsync_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: { severity: info }
        annotations:
          summary: "The log on {{ $labels.instance }} is slow to flush."
          description: One flush in a hundred takes longer than 100 ms; leaders may be lost.

      - alert: SkepDiskFull
        expr: skep_raft_disk_full == 1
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
        expr: skep_telemetry_connected == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot write to Redis."
          description: Usage, health and event history have a gap. Scheduling continues.

  - name: skep-sites
    rules:
      # Only the leader reports it, so the instance changes with an election.
      - record: skep:http_certificate_expiry_seconds
        expr: max by (host) (skep_http_certificate_expiry_timestamp_seconds)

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
          unless on (service) skep:preview_service
          unless on () skep:node_rebooting
        for: 45s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.service }} fail."
          description: "`skep http ls` says whether the service has ready tasks."

      - alert: SkepEdgeDown
        expr: skep_edge_up == 0 unless on (node) skep:node_rebooting
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The edge {{ $labels.instance }} does not serve the sites."
          description: "`skep http edges` says why."

      - alert: SkepSiteCertificateFails
        expr: max by (host) (skep_http_certificate_failed_attempts) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.host }} gets no new certificate."
          description: "The orders have failed for an hour; `skep http ls` says why."

      # A certificate that lives for six days is always near its end, but never five days old.
      - alert: SkepSiteCertificateEnds
        expr: >-
          (skep:http_certificate_expiry_seconds - time() < 86400)
          or (skep:http_certificate_expiry_seconds - time() < 10 * 86400
            and skep:http_certificate_expiry_seconds == skep:http_certificate_expiry_seconds offset 5d)
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.host }} ends in {{ $value | humanizeDuration }}."
          description: "`skep http ls` says why it was not renewed. Replace your own with `skep secret set`."

  - name: skep-tasks
    rules:
      - alert: SkepTargetDown
        expr: max without (node_state) (up{job="skep"}) == 0 unless on (node) skep:node_rebooting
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
        expr: skep_runtime_up == 0 unless on (node) skep:node_rebooting
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The runtime on {{ $labels.node }} does not answer."
          description: The node cannot start, stop or inspect tasks.

      - alert: SkepCertificateEnds
        expr: skep_node_certificate_expiry_seconds - time() < 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within a day."
          description: Renewal is overdue because the node could not reach the managers.

      - alert: SkepNotificationsFail
        expr: max by (receiver) (skep_notifications_failed_attempts) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Notifications don't reach the receiver {{ $labels.receiver }}."
          description: "They have failed for 15 minutes; `skep notify test {{ $labels.receiver }}` says why."

      - alert: SkepMemoryNearLimit
        expr: >-
          container_memory_working_set_bytes / (container_spec_memory_limit_bytes > 0) > 0.95
          unless on (service) skep:preview_service
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Task {{ $labels.task }} on {{ $labels.node }} is near its memory limit."
          description: It uses {{ $value | humanizePercentage }} of its limit.
