# PostgreSQL on three machines, of which any one may fail. See docs/guides/postgres-ha.md.
# Applications on the network `default` connect to STACK_db:5432, as the user `app`, to the database `app`.

x-image: &image
  image: ${COMPOSE_PROJECT_NAME}-postgres
  build: .
  init: true
  restart: always

x-member: &member
  <<: *image
  # A member ends after five minutes without a sign of life. A restart cures no stalled disk.
  healthcheck: { test: [CMD, member, health], interval: 5s, timeout: 10s, retries: 60 }

services:
  db:
    <<: *member
    command: [member, db]
    hostname: "db{{.Task.Slot}}"
    networks: [default, members, metrics]
    secrets: [admin_password, app_password, replication_password]
    configs:
      - { source: patroni, target: /etc/patroni.yml }
    volumes: ["db:/data"]
    shm_size: 256m
    # Keepalives pause while an answer is unacknowledged. This gives up on such a client after 25 s.
    # PostgreSQL's tcp_user_timeout would also cut off a client that only reads slowly.
    sysctls: { net.ipv4.tcp_retries2: 6 }
    # Lets a primary whose disk hangs end its clients' connections. The member is not root, so it gains
    # only the system call pidfd_getfd, for its own processes.
    cap_add: [SYS_PTRACE]
    pre_stop:
      - command: [member, hand-over]
    stop_grace_period: 2m
    deploy:
      replicas: 3
      placement: { max_replicas_per_node: 1 }
      labels:
        skep.lb.check: 8008/primary
        skep.lb.check.standby: 8008/quorum?lag=64MB
        skep.lb.serve: one
        # Connections to a lost primary end before Patroni has elected the next one.
        skep.failover: 10s
        skep.volume.replicated: "on"
        skep.backup: none
        # A new member copies the whole database before it is healthy.
        skep.start.timeout: 24h
        prometheus.scrape: "true"
        prometheus.port: "8010"
        prometheus.job: postgres-ha
        prometheus.network: ${COMPOSE_PROJECT_NAME}_metrics

  # Patroni elects the primary here. etcd has no password, so no other container may be on its network.
  etcd:
    <<: *member
    command: [member, etcd]
    hostname: "etcd{{.Task.Slot}}"
    # A new etcd needs a new id. Otherwise a running Patroni takes it for a stale one, for ever.
    environment: { ETCD_INITIAL_CLUSTER_TOKEN: "{{.Service.ID}}" }
    networks: [members]
    volumes: ["etcd:/data"]
    deploy:
      replicas: 3
      placement: { max_replicas_per_node: 1 }
      labels:
        # Patroni uses all three by their host names. With this check, they stop in turns.
        skep.lb.check: 2379/v2/stats/leader
        skep.lb.check.standby: 2381/readyz
        skep.lb.serve: one
        skep.volume.replicated: "on"
        skep.backup: none
        skep.start.timeout: 24h

  # Only this service's volume is backed up. It holds the last dump.
  backup:
    <<: *image
    command: [sleep, infinity]
    networks: [members]
    secrets: [admin_password]
    volumes: ["dump:/data"]
    deploy:
      labels:
        skep.backup: "0 3 * * *"
        skep.backup.command: dump save /data/dump
        skep.backup.repository: backup_url
        skep.backup.password: backup_password
        # Each backup writes a new dump, so backups go on when this volume's node is lost.
        skep.volume: anywhere
        skep.backup.dump-only: "on"

networks:
  default: { attachable: true }
  members: { internal: true }
  # For Prometheus. etcd is not on this network.
  metrics: { attachable: true }

volumes:
  db: { name: "${COMPOSE_PROJECT_NAME}_db{{.Task.Slot}}" }
  etcd: { name: "${COMPOSE_PROJECT_NAME}_etcd{{.Task.Slot}}" }
  dump:

configs:
  patroni:
    # Only compose.archive.yaml can restore, and it replaces this path. Without that file, a deploy
    # that asks for a restore is refused before any change, because no such path exists.
    file: ./${RESTORE_FROM:+RESTORE_FROM needs COMPOSE_FILE=compose.yaml:compose.archive.yaml/}patroni.yml

secrets:
  admin_password: { file: ./secrets/admin_password }
  app_password: { file: ./secrets/app_password }
  replication_password: { file: ./secrets/replication_password }
  backup_url: { file: ./secrets/backup_url }
  backup_password: { file: ./secrets/backup_password }
