#!/bin/bash
# Starts and checks a member of PostgreSQL or etcd. The commands are at the end.
set -euo pipefail

NAME=$HOSTNAME # like db2
PROGRAM=${NAME%%[0-9]*}
JOINED=/dev/shm/joined # lasts as long as the container runs
UNCOMPARED=/dev/shm/uncompared
EMPTY_PORT=8009
KEYS=/service/postgres
CONTROL=/data/postgres/global/pg_control

passes() { curl --silent --fail --max-time 5 --output /dev/null "$1"; }
ask_etcd() { etcdctl --endpoints etcd1:2379,etcd2:2379,etcd3:2379 --command-timeout 3s "$@"; }
api() { echo "http://$(</dev/shm/address):8008"; }

secret() {
  grep . "/run/secrets/$1" || { echo "the secret $1 is empty; expected a password" >&2 && false; }
}

# For a member without data. Succeeds when the command "$@" finds a cluster to join, and fails when
# all three members are empty. A silent member may have the data, so silence never founds a cluster.
finds_cluster() {
  # The others see by this port that this member is empty.
  ({
    python3 -m http.server --directory "$(mktemp -d)" $EMPTY_PORT &>/dev/null &
    until [ -e $JOINED ]; do sleep 1; done
    kill $!
  } &)
  echo "$NAME is empty: it waits for its cluster, or for the other two to be empty as well"
  until "$@" &>/dev/null; do
    passes "${PROGRAM}1:$EMPTY_PORT" && passes "${PROGRAM}2:$EMPTY_PORT" &&
      passes "${PROGRAM}3:$EMPTY_PORT" && return 1
    sleep 1
  done
}

# An empty member has forgotten its votes, so it must come back under a new id.
replace_in_etcd() {
  local id
  id=$(ask_etcd member list | awk -F ', ' -v url="$1" '$4 == url { print $1 }') &&
    { [ -z "$id" ] || ask_etcd member remove "$id"; } &&
    ask_etcd member add "$NAME" --peer-urls "$1"
}

check_owner() {
  local owner
  owner=$(stat --format %u:%g /data)
  [ -w /data ] || [ "${owner%:*}" = "$UID" ] || {
    echo "the volume belongs to $owner, but this image runs as $UID. Set POSTGRES_UID and POSTGRES_GID in the Dockerfile" >&2
    false
  }
}

run_etcd() {
  local state=new peer=http://$NAME:2380
  if [ ! -d /data/etcd/member/wal ] && finds_cluster ask_etcd get any-key; then
    until replace_in_etcd "$peer"; do sleep 1; done
    state=existing
  fi
  # Only the API v2 has a path at which the leader alone answers, for the traffic check.
  exec etcd --name "$NAME" --data-dir /data/etcd --log-level warn --enable-v2 \
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$NAME:2379" \
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "$peer" \
    --listen-metrics-urls http://0.0.0.0:2381 \
    --initial-cluster etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380 \
    --initial-cluster-state $state --auto-compaction-retention 1h --snapshot-count 10000
}

# Prints this member's address on the network `members`, which is the only one that has etcd.
own_address() {
  python3 -c 'from socket import *
s = socket(AF_INET, SOCK_DGRAM); s.connect(("etcd", 2379)); print(s.getsockname()[0])' 2>/dev/null
}

# Patroni keeps a name's address for ten minutes, and each task has a new one. So it gets no names.
# shellcheck disable=SC2034 # set -a exports the variables
configure_patroni() {
  local address
  address=$(</dev/shm/address)
  set -a
  PATRONI_NAME=$NAME
  PATRONI_POSTGRESQL_CONNECT_ADDRESS=$address:5432
  PATRONI_RESTAPI_LISTEN=$address:8008
  PATRONI_RESTAPI_CONNECT_ADDRESS=$address:8008
  PATRONI_RESTAPI_USERNAME=postgres
  PATRONI_RESTAPI_PASSWORD=$(secret admin_password)
  PATRONI_SUPERUSER_PASSWORD=$PATRONI_RESTAPI_PASSWORD
  PATRONI_REPLICATION_PASSWORD=$(secret replication_password)
  set +a
}

has_key() { [ -n "$(ask_etcd get --keys-only "$KEYS/$1")" ]; }

# An earlier member may have had this address. Patroni would ask that one for its vote, and get its own.
claim_address() {
  local key value
  for key in members/db{1,2,3} failsafe; do
    value=$(ask_etcd get --print-value-only "$KEYS/$key") || return
    [[ $value != *"$(api)/"* ]] || ask_etcd del "$KEYS/$key" || return
  done
}

has_archive() { [ -n "${PGBACKREST_STANZA-}" ]; }

# A copy gets that file last. After a power cut, it may be empty or hold only zeros.
has_data() { [ -e $CONTROL ] && ! cmp --silent --bytes "$(stat --format %s $CONTROL)" $CONTROL /dev/zero; }

# Patroni's way to make a standby. The copy gets its name only when all of it is on the disk.
copy_from() {
  rm -rf /data/copying
  pg_basebackup --pgdata /data/copying --wal-method stream --checkpoint fast --dbname "$1"
  mv --no-target-directory /data/copying /data/postgres
}

fill_empty_member() {
  # Patroni would wait for ever with a copy that broke off.
  if [ -e /data/postgres ]; then rm -rf /data/unfinished && mv /data/postgres /data/unfinished; fi
  # With an archive, db1 begins alone, because it may have to restore.
  if finds_cluster has_key initialize || { has_archive && [ "$NAME" != db1 ]; }; then
    # Otherwise this member would create a database if etcd is emptied before it has its copy.
    echo "bootstrap: null" >/dev/shm/patroni/2.yml
    return
  fi
  if has_archive; then archive restore-if-asked; fi
  has_data || echo "creating a new database"
}

run_db() {
  until own_address >/dev/shm/address; do echo "waiting for the name etcd" && sleep 1; done
  configure_patroni
  secret app_password >/dev/null
  until claim_address &>/dev/null; do echo "waiting for etcd" && sleep 1; done
  mkdir -p /dev/shm/patroni && cp /etc/patroni.yml /dev/shm/patroni/1.yml
  # Patroni reads these files in the order of their names, so patroni.yml can overrule this one.
  if has_archive; then cat >/dev/shm/patroni/0.yml; fi <<'YAML'
postgresql:
  parameters:
    archive_mode: always
    archive_command: "archive push %p # pgbackrest wants to find its name here"
    archive_timeout: 45s
YAML
  has_data || fill_empty_member
  # This holds for an empty member too, which may copy the data of one that is behind.
  has_key sync || touch $UNCOMPARED
  exec supervisor.py /dev/shm/patroni
}

# A slot that has passed max_slot_wal_keep_size never keeps WAL again, even for a new copy of its
# member. Patroni creates a slot again once it is gone. A standby that is cut off takes its slot
# again within milliseconds, so the attempts follow each other closely.
drop_invalid_slots() {
  psql --quiet --output /dev/null <<'SQL'
DO $$ BEGIN
  FOR attempt IN 1..1000 LOOP
    BEGIN
      PERFORM pg_terminate_backend(active_pid), pg_drop_replication_slot(slot_name) FROM pg_replication_slots
      WHERE slot_name ~ '^db[0-9]+$' AND invalidation_reason IS NOT NULL;
      RETURN;
    EXCEPTION WHEN object_in_use THEN
      IF attempt = 1000 THEN RAISE; END IF;
      PERFORM pg_sleep(0.002);
    END;
  END LOOP;
END $$
SQL
}

upkeep() {
  if has_archive; then archive back-up-when-due & fi
  while sleep 10; do
    if [ -e $JOINED ] && pg_isready --quiet; then drop_invalid_slots || true; fi
  done
}

# An emptied etcd has forgotten who has all commits, and Patroni would promote the first member that
# starts. So only an election counts that begins when each member answers or is empty.
may_promote() {
  if [ ! -e $UNCOMPARED ] || has_key sync; then return; fi
  for member in db1 db2 db3; do
    pg_isready --quiet --host $member || passes $member:$EMPTY_PORT ||
      { echo "etcd has lost its data, and $member may have the newest commits: waiting for it" && return 1; }
  done
  rm $UNCOMPARED
  return 1
}

# A failing health check ends a task that was healthy. So a member must be able to take over to
# become healthy, and after that it must only be alive.
check_health() {
  local ready=http://127.0.0.1:2381/readyz alive=http://127.0.0.1:2381/livez
  [ "$PROGRAM" = etcd ] || ready="$(api)/read-only-quorum?lag=64MB" alive=$(api)/liveness
  if [ -e $JOINED ]; then passes "$alive"; return; fi
  # A member that may_promote stops looks like a primary for a moment. It also leaves a list of
  # candidates, which lacks the members that start later.
  if [ -e $UNCOMPARED ] && ! has_key sync; then ask_etcd del $KEYS/failsafe >/dev/null; return 1; fi
  passes "$ready" && touch $JOINED && rm -f $UNCOMPARED
}

set_up() {
  # Patroni 4.0 sets nothing here until it has a standby, and commits would not wait for one.
  echo "synchronous_standby_names = 'ANY 1 (*)'" >>/data/postgres/postgresql.base.conf
  psql --quiet --set ON_ERROR_STOP=1 "$1" <<'SQL'
SELECT pg_reload_conf();
\set password `cat /run/secrets/app_password`
CREATE ROLE app LOGIN PASSWORD :'password';
CREATE DATABASE app OWNER app;
SQL
}

case ${1-} in
  db) check_owner; run_db ;;
  etcd) check_owner; run_etcd ;;
  copy) copy_from "$(printf '%s\n' "$@" | sed -n 's/^--connstring=//p')" ;;
  upkeep) upkeep ;;
  health) check_health ;;
  may-promote) may_promote ;;
  set-up) set_up "$2" ;;
  # Nobody writes during the checkpoint of a stopping primary. This one leaves it little to do.
  hand-over) if passes "$(api)/primary"; then psql --command CHECKPOINT; fi ;;
  psql) PGPASSWORD=$(secret admin_password) exec psql --host db "${@:2}" ;;
  ctl) configure_patroni && exec patronictl --config-file /etc/patroni.yml "${@:2}" ;;
  *) echo "usage: member db | etcd | copy | upkeep | health | may-promote | set-up URL | hand-over | psql | ctl COMMAND" >&2 && exit 2 ;;
esac
