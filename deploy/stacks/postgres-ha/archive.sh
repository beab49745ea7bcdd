#!/bin/bash
# Writes the WAL and backups to pgBackRest's repository, and restores them. The commands are at the end.
set -euo pipefail

DATA=/data/postgres
SEGMENT_MB=16
FAILURES=/dev/shm/upload-failures # the times of those since the last upload
HISTORIES=/data/unarchived-histories
export PGBACKREST_PG1_PATH=$DATA

ask_service() { curl --silent --fail --max-time 300 "archive1:8010/$1"; }
is_standby() { [ -e $DATA/standby.signal ]; }
is_stopping() { grep --quiet ^stopping $DATA/postmaster.pid; }

# One failure says little, and must not cost the long queue of an import.
repository_fails() { [ -s $FAILURES ] && (($(tail -n 1 $FAILURES) - $(head -n 1 $FAILURES) >= 60)); }

# True if the WAL that waits has taken half of the disk's free space, or has reached the limit for a
# repository that fails.
has_no_room() {
  local waiting_mb free_mb
  waiting_mb=$(($(find $DATA/pg_wal/archive_status -name '*.ready' | wc -l) * SEGMENT_MB))
  free_mb=$(df --block-size=1M --output=avail $DATA/pg_wal | tail -n 1)
  ((waiting_mb > free_mb)) || { repository_fails && ((waiting_mb > ARCHIVE_QUEUE_MB)); }
}

# The primary archives in the order of the names, but takes the files of timelines first.
primary_has_archived() {
  [ "$(PGCONNECT_TIMEOUT=2 timeout 5 member psql -Atc "SELECT last_archived_wal >= '$1' COLLATE \"C\"
    AND last_archived_wal NOT LIKE '%.history' FROM pg_stat_archiver" 2>/dev/null)" = t ]
}

# A repository that hangs must not keep PostgreSQL from stopping, or the queue from being limited.
upload() {
  local uploader code=0
  pgbackrest archive-push "$1" &
  uploader=$!
  (
    until is_stopping || ((SECONDS > 60)); do sleep 1; done
    sleep 3
    kill $uploader
    # pgBackRest 2.55 can hang in its handler of that signal.
    sleep 2
    kill -KILL $uploader
  ) &
  wait $uploader || code=1
  kill $! 2>/dev/null || true
  if ((code == 0)); then rm -f $FAILURES; else echo "$EPOCHSECONDS" >>$FAILURES; fi
  return $code
}

upload_histories() {
  local mark
  for mark in "$HISTORIES"/*.history; do
    if [ -e "$1/${mark##*/}" ]; then upload "$1/${mark##*/}"; fi
    rm -f "$mark"
  done
}

# PostgreSQL's archive_command. A standby keeps each file until the primary has archived it, so that
# a failover leaves no gap.
push() {
  local name=${1##*/}
  # Patroni also calls this before it rewinds a former primary, whose successor has the same files.
  [ -e $DATA/postmaster.pid ] || return 1
  # PostgreSQL offers a timeline's history before any other file, and never deletes it. It goes up
  # with the next file, so it is not dropped, and does not keep the queue from being limited.
  if [[ $name = *.history ]]; then
    mkdir -p $HISTORIES
    touch "$HISTORIES/$name"
    return
  fi
  # A former primary's failures say nothing about the repository now.
  if is_standby; then rm -f $FAILURES; fi
  if has_no_room; then
    echo "too much WAL waits for the archive: dropping $name, which leaves a gap" >&2
    return
  fi
  while is_standby; do
    if primary_has_archived "$name"; then return; fi
    if is_stopping || ((SECONDS > 20)); then return 1; fi
    sleep 1
  done
  upload_histories "${1%/*}"
  upload "$1"
}

# pgBackRest 2.55 gives up when the server asks it to slow down.
patiently() {
  local seconds
  for seconds in 2 10; do
    if "$@"; then return; fi
    sleep $seconds
  done
  "$@"
}

do_due_work() {
  if [ "$1" = expire ]; then
    echo "removing old backups"
    pgbackrest expire
  else
    echo "starting a backup ($1)"
    patiently pgbackrest stanza-create && pgbackrest backup --type="$1" && echo "the backup is complete"
  fi
}

back_up_when_due() {
  local type
  while sleep 3; do
    if is_standby || ! pg_isready --quiet || ! type=$(ask_service due) || [ -z "$type" ]; then continue; fi
    if do_due_work "$type"; then ask_service succeeded || true; else ask_service failed || true; fi
    # The service needs time to find the backup, or to report that it has failed.
    sleep 150
  done
}

# PostgreSQL's restore_command. It takes exit codes up to 125 for the end of the archive, and would
# end the recovery early when the repository fails.
fetch() {
  local code
  for _ in 1 2 3 4 5; do
    code=0
    pgbackrest --stanza="$1" --pg1-path="$PWD" archive-get "$2" "$3" || code=$?
    if ((code <= 1)); then return $code; fi
    sleep 5
  done
  return 255
}

restore_files() {
  rm -rf "$1"
  pgbackrest --pg1-path="$1" restore "${@:2}"
}

# Recovers beside the data folder, with a server that takes no connections and archives nothing.
# A restore that is interrupted leaves the member empty, and begins again.
restore() {
  local source=$1 target=$2 folder=/data/restoring goal=()
  [[ $target = latest* ]] || goal=(--type=time --target="$target" --target-action=promote)
  echo "restoring the archive of $source to $target"
  patiently restore_files $folder --stanza="$source" "${goal[@]}" \
    --recovery-option="restore_command=archive fetch $source %f %p"
  postgres -D $folder -c listen_addresses= -c archive_mode=off -c synchronous_standby_names= \
    -c hot_standby=off -c hba_file=$folder/pg_hba.conf -c ident_file=$folder/pg_ident.conf &
  until [ ! -e $folder/recovery.signal ] && pg_isready --quiet; do
    kill -0 $! 2>/dev/null ||
      { echo "the recovery has failed. If it ended before its target, use an earlier RESTORE_TO, or latest" >&2 && return 1; }
    sleep 1
  done
  # The passwords may have changed since that time.
  psql --quiet --set ON_ERROR_STOP=1 <<'SQL'
ALTER SYSTEM RESET restore_command;
ALTER SYSTEM RESET recovery_target_time;
ALTER SYSTEM RESET recovery_target_action;
SET log_min_error_statement = panic;
SET log_statement = none;
\set password `cat /run/secrets/admin_password`
ALTER ROLE postgres PASSWORD :'password';
\set password `cat /run/secrets/replication_password`
ALTER ROLE replicator PASSWORD :'password';
\set password `cat /run/secrets/app_password`
SELECT format('ALTER ROLE app PASSWORD %L', :'password') FROM pg_roles WHERE rolname = 'app' \gexec
SQL
  kill -INT $! && wait $!
  printf %s "$source $target" >$folder/restored
  sync $folder/restored $folder && mv --no-target-directory $folder $DATA && sync /data
}

restore_if_asked() {
  local line
  echo "asking the service archive whether to restore"
  until line=$(ask_service restore); do sleep 2; done
  [ -z "$line" ] || restore "${line%% *}" "${line#* }"
}

[ -n "${PGBACKREST_STANZA-}" ] || { echo "this task has no archive: see compose.archive.yaml" >&2 && exit 1; }
case ${1-}:$# in
  info:1 | info:2) exec repository.py "${2-$PGBACKREST_STANZA}" ;;
  push:2) push "$2" ;;
  fetch:4) fetch "${@:2}" ;;
  back-up-when-due:1) back_up_when_due ;;
  restore-if-asked:1) restore_if_asked ;;
  *) echo "usage: archive info [STACK]" >&2 && exit 2 ;;
esac
