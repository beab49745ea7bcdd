# Adds recovery to a point in time, with pgBackRest. See docs/guides/postgres-ha.md.

x-repository: &repository
  configs:
    - { source: pgbackrest, target: /etc/pgbackrest/pgbackrest.conf }
  # Add here the secrets that archive.conf names, such as a key for SFTP.
  secrets:
    - admin_password
    - { source: archive_conf, target: archive.conf }

x-environment: &environment
  PGBACKREST_CONFIG_INCLUDE_PATH: /run/secrets
  # Each stack writes only the archive of its own name.
  PGBACKREST_STANZA: ${COMPOSE_PROJECT_NAME}

services:
  db:
    <<: *repository
    environment:
      <<: *environment
      # The primary keeps this much WAL for a repository that fails. Then it drops the oldest.
      ARCHIVE_QUEUE_MB: ${ARCHIVE_QUEUE_MB:-4096}

  # Fails its check, and so shows in `skep status`, while the archive is stale or has a gap.
  archive:
    <<: *repository
    image: ${COMPOSE_PROJECT_NAME}-postgres
    build: .
    init: true
    restart: always
    command: [archive_check.py]
    hostname: archive1
    environment:
      <<: *environment
      RESTORE_FROM: ${RESTORE_FROM:-}
      RESTORE_TO: ${RESTORE_TO:-}
      SERVICE_ID: "{{.Service.ID}}"
    networks: [members, metrics]
    healthcheck: { test: [CMD, curl, --silent, --fail, "127.0.0.1:8010/started"], interval: 5s }
    deploy:
      update_config: { order: stop-first }
      labels:
        skep.lb.check: 8010/current
        # The task is healthy after the first backup.
        skep.start.timeout: 24h
        prometheus.scrape: "true"
        prometheus.port: "8010"
        prometheus.job: postgres-ha
        prometheus.network: ${COMPOSE_PROJECT_NAME}_metrics

configs:
  patroni: { file: ./patroni.yml }
  pgbackrest: { file: ./pgbackrest.conf }

secrets:
  archive_conf: { file: ./secrets/archive.conf }
