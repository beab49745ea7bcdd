# For deploy/stacks/postgres-ha. Without that stack, these rules have no series and never fire.
# They stay silent while SkepProblem tells of their service (skep.yml).
groups:
  - name: postgres-ha
    rules:
      # A task is scraped only while it is healthy. So Skep's own counts say that a service has none,
      # and its earlier series say that it belongs to this stack.
      - record: postgres:service_without_tasks
        expr: >-
          max by (service) (skep_service_replicas_running) == 0
          and max by (service) (skep_service_replicas_desired) > 0
          and on (service) present_over_time(up{job="postgres-ha"}[7d])
          unless on (service) skep_service_state{state="stopped"} == 1

      # A standby that streams has a primary, which this Prometheus may be unable to reach.
      - alert: PostgresNoPrimary
        expr: >-
          (max by (service) (patroni_primary{job="postgres-ha"}) == 0
          and max by (service) (patroni_postgres_streaming{job="postgres-ha"}) == 0
          or max by (service) (postgres:service_without_tasks{service=~".*_db"}))
          unless on (service) skep:problem_services
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.service }} has no primary."
          description: "It takes no writes. `skep exec {{ $labels.service }} member ctl list` shows the members."

      # The primary's position is a minute old, so that the time between two scrapes is no lag.
      - alert: PostgresStandbyLags
        expr: >-
          (max by (service) (patroni_xlog_location{job="postgres-ha"} offset 1m)
          - on (service) group_right ()
          (max by (service, task) (patroni_xlog_replayed_location{job="postgres-ha"})
          and max by (service, task) (patroni_replica{job="postgres-ha"}) == 1)) > 64 * 1024 * 1024
          unless on () skep:node_rebooting unless on (service) skep:problem_services
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The standby {{ $labels.task }} is {{ $value | humanize1024 }}B behind."
          description: "`skep logs {{ $labels.service }}` says why."

      - alert: PostgresDiskStalled
        expr: >-
          max by (service, task) (postgres_disk_stalled{job="postgres-ha"}) == 1
          unless on (service) skep:problem_services
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.task }} takes no writes."
          description: "It hangs, fails or is full. `skep logs {{ $labels.service }}` says which."

      # A new task needs a minute or two for its first result.
      - alert: PostgresArchiveStale
        expr: >-
          (max by (service) (postgres_archive_ok{job="postgres-ha"}) == 0
          or max by (service) (postgres:service_without_tasks{service=~".*_archive"}
          and postgres:service_without_tasks offset 3m))
          unless on (service) skep:problem_services
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The archive that {{ $labels.service }} checks is stale or has a gap."
          description: "Recent commits can't be restored. `skep status` says why."
