/** Makes the image `pg` from Debian's PostgreSQL, with only the files that it needs. */
import {
  type DebianImage,
  loadDebianImage,
  type WithEngine,
} from "../../../lib/hosts/debian-image.ts";

const HOME = "/usr/lib/postgresql/15";
const PROGRAMS = [
  "bin/postgres",
  "bin/initdb",
  "bin/psql",
  "bin/pg_isready",
  "lib/plpgsql.so",
  "lib/dict_snowball.so",
];
const FOLDERS = ["/usr/share/postgresql/15", "/usr/share/zoneinfo/UTC"];
const DATA = "/var/lib/postgresql/data";
/** `user` in the busybox tree. */
const USER = 1000;

/** Like common images, it makes a new database in an empty folder. */
const SERVE = `#!/bin/sh
set -e
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  initdb --username=postgres --auth=trust --no-locale --no-sync
  echo 'host all all all trust' >>"$PGDATA/pg_hba.conf"
  echo 'create table written (id text primary key)' | postgres --single postgres
fi
exec postgres -c listen_addresses='*' -c unix_socket_directories=/tmp -c shared_buffers=16MB
`;

/** Prints a row's id only after the server has committed it. */
const WRITE_ROWS = `#!/bin/sh
trap exit TERM
n=0
while :; do
  n=$((n + 1))
  id=$(hostname)-$n
  timeout 3 psql -h db -qc "insert into written values ('$id')" && echo "acknowledged $id"
  sleep 0.5
done
`;

export const CHANGES = [
  `ENV PATH=${HOME}/bin:/bin PGDATA=${DATA} PGUSER=postgres`,
  `USER ${USER}`,
  "STOPSIGNAL SIGINT",
  'CMD ["serve"]',
];

/** @param more further programs, scripts and folders, and instructions in place of `CHANGES` */
export function loadPostgresImage(
  hosts: readonly WithEngine[],
  more: Pick<DebianImage, "programs"> & Partial<DebianImage> = { programs: [] },
): Promise<void> {
  return loadDebianImage(hosts, "pg", {
    programs: [...PROGRAMS.map((program) => `${HOME}/${program}`), ...more.programs],
    files: FOLDERS,
    scripts: { serve: SERVE, "write-rows": WRITE_ROWS, ...more.scripts },
    folders: { [DATA]: USER, ...more.folders },
    changes: more.changes ?? CHANGES,
  });
}
