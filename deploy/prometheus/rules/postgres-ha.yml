# For deploy/stacks/postgres-ha. Without that stack, these rules have no series and never fire.
groups:
  - name: postgres-ha
    rules:
      # A standby that streams has a primary, which this Prometheus may be unable to reach.
      - alert: PostgresNoPrimary
        expr: >-
          max by (service) (patroni_primary{job="postgres-ha"}) == 0
          and max by (service) (patroni_postgres_streaming{job="postgres-ha"}) == 0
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
          unless on () skep:node_rebooting
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The standby {{ $labels.task }} is {{ $value | humanize1024 }}B behind."
          description: "`skep logs {{ $labels.service }}` says why."

      - alert: PostgresArchiveStale
        expr: max by (service) (postgres_archive_ok{job="postgres-ha"}) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The archive that {{ $labels.service }} checks is stale or has a gap."
          description: "Recent commits can't be restored. `skep status` says why."
