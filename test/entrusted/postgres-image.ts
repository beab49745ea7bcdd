/** Makes the image `pg` from Debian's PostgreSQL, with only the files that it needs. */
import { chownSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../lib/cluster.ts";
import { layOutBusybox } from "../lib/engine.ts";
import { debianRoot } from "../lib/hosts/debian.ts";
import { POSTGRES } from "../lib/hosts/engines.ts";
import { outputOf } from "../lib/hosts/lan.ts";
import type { Hosts } from "../lib/hosts.ts";

const HOME = "/usr/lib/postgresql/15";
const PROGRAMS = [
  "bin/postgres",
  "bin/initdb",
  "bin/psql",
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

const CHANGES = [
  `ENV PATH=${HOME}/bin:/bin PGDATA=${DATA} PGUSER=postgres`,
  `USER ${USER}`,
  "STOPSIGNAL SIGINT",
  'CMD ["serve"]',
];

export async function loadPostgresImage(hosts: Hosts): Promise<void> {
  const debian = await debianRoot(POSTGRES);
  const root = layOutBusybox(join(hosts.folder, "image"), hosts.first.file("/bin/busybox"));
  const programs = PROGRAMS.map((program) => `${HOME}/${program}`);
  const linked = await mustRun("chroot", debian, "ldd", ...programs);
  const libraries = [...linked.matchAll(/(\/\S+) \(0x/g)].map(([, path = ""]) => path);
  // Links are resolved in that root, where they may be absolute.
  for (const path of new Set([...programs, ...libraries, ...FOLDERS])) {
    const real = await mustRun("chroot", debian, "realpath", path);
    cpSync(join(debian, real), join(root, path), { recursive: true });
  }
  writeFileSync(join(root, "bin/serve"), SERVE, { mode: 0o755 });
  writeFileSync(join(root, "bin/write-rows"), WRITE_ROWS, { mode: 0o755 });
  mkdirSync(join(root, DATA), { recursive: true });
  chownSync(join(root, DATA), USER, USER);
  const archive = join(hosts.folder, "image", "pg.tar");
  await mustRun("tar", "-C", root, "-cf", archive, ".");
  const flags = CHANGES.flatMap((change) => ["--change", change]);
  await Promise.all(hosts.nodes.map((host) => host.engine("import", ...flags, archive, "pg")));
}

async function mustRun(command: string, ...args: readonly string[]): Promise<string> {
  return outputOf("this machine", [command, ...args], await runCommand(command, args));
}
