# member.sh adds the member's name, its addresses and the passwords.
scope: postgres
# That logger would write a line each second.
log: { loggers: { patroni.__main__: WARNING } }
etcd3: { hosts: "etcd1:2379,etcd2:2379,etcd3:2379" }

bootstrap:
  initdb: [data-checksums, encoding: UTF8]
  post_bootstrap: member set-up
  # Only the first start reads these. Change them later with `member ctl edit-config`.
  dcs:
    # Patroni allows no shorter ttl, and needs loop_wait + 2 * retry_timeout <= ttl.
    ttl: 20
    loop_wait: 1
    retry_timeout: 6
    # A commit waits for one of the standbys, also if there is none. Keep this on: new members
    # become healthy only with it.
    synchronous_mode: quorum
    synchronous_mode_strict: true
    # The standby that is ahead has every confirmed commit, so no lag forbids its promotion.
    maximum_lag_on_failover: 1099511627776
    # Without etcd, the primary goes on while it reaches all other members.
    failsafe_mode: true
    # The others keep the WAL for a member that is away, up to max_slot_wal_keep_size.
    member_slots_ttl: 7d
    postgresql: { use_pg_rewind: true }

watchdog: { mode: "off" }

postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data/postgres
  pgpass: /dev/shm/pgpass
  pre_promote: member may-promote
  use_unix_socket: true
  use_unix_socket_repl: true
  # A former primary that can't be rewound copies the data from the present one.
  remove_data_directory_on_rewind_failure: true
  create_replica_methods: [copy]
  copy: { command: member copy }
  authentication:
    superuser: { username: postgres }
    replication: { username: replicator }
  pg_hba:
    - local all all trust
    - local replication all trust
    - host all all all scram-sha-256
    - host replication replicator all scram-sha-256
  parameters:
    unix_socket_directories: /var/run/postgresql
    max_slot_wal_keep_size: 8GB
    # Commits on a new primary wait until a standby has connected.
    wal_retrieve_retry_interval: 500ms
    # A stopping primary waits this long for a standby that is lost, and nobody writes meanwhile.
    wal_sender_timeout: 15s
    # The session of a client that has died ends after 30 s, even while it runs a query.
    tcp_keepalives_idle: 10
    tcp_keepalives_interval: 5
    tcp_keepalives_count: 4
    client_connection_check_interval: 2s
