#!/bin/bash
# Creates a database with a user of the same name, imports a dump into it, or exports it.
set -euo pipefail

fail() { echo "$1" >&2 && exit 1; }
admin() { member psql --quiet --no-align --tuples-only --set ON_ERROR_STOP=1 --set user="$NAME" "$@"; }

# The password comes from the standard input, so that no command line has it.
create() {
  local locale=${1-} order='' taken
  [ -z "$locale" ] || order="TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE :'locale'"
  if [ -t 0 ]; then read -rsp "Password for $NAME: " PASSWORD && echo; else PASSWORD=$(tr -d '\r'); fi
  [[ -n $PASSWORD && $PASSWORD != *$'\n'* ]] ||
    fail "expected the password as one line of input: skep exec -i SERVICE database create $NAME < FILE"
  taken=$(admin <<<"SELECT 'database' FROM pg_database WHERE datname = :'user'
    UNION ALL SELECT 'user' FROM pg_roles WHERE rolname = :'user' LIMIT 1")
  [ -z "$taken" ] || fail "the $taken $NAME exists already; nothing was changed"
  PASSWORD=$PASSWORD admin <<'SQL'
SET log_min_error_statement = panic;
SET log_statement = none;
\getenv password PASSWORD
CREATE ROLE :"user" LOGIN PASSWORD :'password';
SQL
  admin --set locale="$locale" <<SQL || { admin <<<'DROP ROLE :"user"' && exit 1; }
CREATE DATABASE :"user" OWNER :"user" $order;
REVOKE ALL ON DATABASE :"user" FROM PUBLIC;
SQL
  echo "Created the database $NAME and the user $NAME."
}

# Turns any single file of pg_dump into SQL.
to_sql() {
  gzip --decompress --stdout --force | {
    local start
    # The dot keeps the shell from dropping newlines at the end.
    start=$(head --bytes 5 | tr -d '\0' && echo .) && start=${start%.}
    case $start in
      PGDMP | toc.d) { printf %s "$start" && cat; } | pg_restore --no-owner --no-acl --no-tablespaces --file - ;;
      *) printf %s "$start" && cat ;;
    esac
  }
}

count_tables() {
  admin --dbname "$NAME" --command "SELECT count(*) FROM pg_stat_user_tables"
}

# One transaction loads everything, and commits only after the dump's last line.
import() {
  local found tables
  [ ! -t 0 ] || fail "expected the dump as input: skep exec -i SERVICE database import $NAME < FILE"
  found=$(admin <<<"SELECT 1 FROM pg_database WHERE datname = :'user' AND pg_get_userbyid(datdba) = :'user'")
  [ -n "$found" ] || fail "there is no database $NAME with a user of that name: run database create $NAME first"
  tables=$(count_tables)
  [ "$tables" = 0 ] || fail "the database $NAME has $tables table(s) already; expected an empty one"
  { echo 'BEGIN; SET ROLE :"user";' && to_sql | awk -f "$(command -v import.awk)" && echo 'COMMIT;'; } |
    admin --dbname "$NAME" --output /dev/null || fail "nothing was imported"
  admin --dbname "$NAME" --command ANALYZE
  echo "Imported $(count_tables) table(s) into the database $NAME."
}

# Prints SQL that older servers can load too.
export_sql() {
  PGPASSWORD=$(</run/secrets/admin_password) pg_dump --host db --no-owner --no-acl "$NAME" |
    sed '1,20{/^SET transaction_timeout = 0;$/d}'
}

case ${1-}:$# in
  create:2 | create:3 | import:2 | export:2) NAME=$2 ;;
  *) echo "usage: database create NAME [LOCALE] < PASSWORD_FILE | import NAME < DUMP | export NAME" >&2 && exit 2 ;;
esac
[[ $NAME =~ ^[A-Za-z0-9_][A-Za-z0-9_-]{0,62}$ ]] ||
  fail "the name is \"$NAME\"; expected up to 63 letters, digits, underscores and hyphens"
case $1 in
  create) create "${@:3}" ;;
  import) import ;;
  export) export_sql ;;
esac
