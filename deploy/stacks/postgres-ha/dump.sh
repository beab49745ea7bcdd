#!/bin/bash
# Saves all roles and databases into a folder, or loads them from it.
set -euo pipefail

PGPASSWORD=$(</run/secrets/admin_password)
export PGPASSWORD PGHOST=db PGUSER=postgres PGDATABASE=postgres PGCONNECT_TIMEOUT=10

file_of() { echo "$1/db-${2//\//%2F}.dump"; }

# The earlier dump stays until the new one is whole.
save() {
  rm -rf "$1.new" && mkdir "$1.new"
  pg_dumpall --roles-only --file "$1.new/roles.sql"
  psql -At0c 'SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate' |
    while IFS= read -rd '' name; do
      PGDATABASE=$name pg_dump --format custom --file "$(file_of "$1.new" "$name")"
    done
  rm -rf "$1" && mv "$1.new" "$1"
}

# A database can't be replaced while it has sessions. Those of dead clients end within a minute.
await_no_sessions() {
  local name clients said
  while :; do
    clients=$(psql -At0c "SELECT DISTINCT datname FROM pg_stat_activity
      WHERE backend_type = 'client backend' AND datname <> 'postgres'" |
      while IFS= read -rd '' name; do
        if [ -e "$(file_of "$1" "$name")" ]; then printf ' %s' "$name"; fi
      done)
    [ -n "$clients" ] || return 0
    if ((SECONDS > 60)); then
      echo "nothing was loaded, because these databases are being accessed by other users:$clients" >&2
      return 1
    fi
    [ -n "${said-}" ] || echo "waiting up to a minute for the sessions to end in:$clients"
    said=yes
    sleep 1
  done
}

# Roles that exist stay, and those of the stack keep the passwords of today's secrets.
load() {
  [ -e "$1/roles.sql" ] || { echo "$1 has no dump: restore this task's volume first" >&2 && exit 1; }
  await_no_sessions "$1"
  # shellcheck disable=SC2016 # $do$ is SQL
  sed -E -e 's/^CREATE ROLE .*/DO $do$BEGIN & EXCEPTION WHEN duplicate_object THEN END$do$;/' \
    -e "/^ALTER ROLE (postgres|replicator|app) WITH /s/ PASSWORD '[^']*'//" "$1/roles.sql" |
    psql --quiet --set ON_ERROR_STOP=1 --single-transaction --file -
  for file in "$1"/db-*.dump; do
    echo "loading $file"
    # Patroni is connected to the database `postgres`, so that one can't be dropped.
    [ "$file" = "$1/db-postgres.dump" ] && how=--single-transaction || how=--create
    pg_restore "$how" --clean --if-exists --exit-on-error --dbname postgres "$file"
  done
  vacuumdb --all --analyze-only --quiet
}

case ${1-}:$# in
  save:2 | load:2) "$1" "${2%/}" ;;
  *) echo "usage: dump save FOLDER | load FOLDER" >&2 && exit 2 ;;
esac
