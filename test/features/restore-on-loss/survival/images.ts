/** The machines reach no registry, so these images are made of Debian's and conda-forge's programs. */
import { installConda } from "../../../lib/hosts/conda.ts";
import { loadDebianImage } from "../../../lib/hosts/debian-image.ts";
import type { DebianRelease } from "../../../lib/hosts/engines.ts";
import type { Machine } from "../../../lib/hosts/machines.ts";
import { GITEA } from "../../daily/world.ts";

export const MARIADB: DebianRelease = {
  suite: "bookworm",
  packages: ["git", "mariadb-server-core", "mariadb-client-core", "sqlite3"],
  works: "mariadbd --version",
};

const LIBRARIES = `/lib/${process.arch === "arm64" ? "aarch64" : "x86_64"}-linux-gnu`;

const START = `#!/bin/sh -e
flags='--no-defaults --user=root --datadir=/var/lib/mysql --innodb-log-file-size=16M'
if [ ! -d /var/lib/mysql/mysql ]; then
  cd /usr/share/mysql
  { printf '%s;\\n' 'CREATE DATABASE IF NOT EXISTS mysql' 'USE mysql' 'SET @auth_root_socket=NULL'
    cat *_system_tables.sql *_performance_tables.sql *_system_tables_data.sql
    printf '%s;\\n' 'CREATE DATABASE app' 'CREATE TABLE app.writes (id INT PRIMARY KEY)'
  } | /usr/sbin/mariadbd $flags --bootstrap
fi
exec /usr/sbin/mariadbd $flags --socket=/tmp/socket --skip-grant-tables --skip-name-resolve
`;

/** @param machine the others get the images from it */
export async function loadImages(machine: Machine): Promise<void> {
  const path = "ENV PATH=/bin:/usr/bin";
  await loadDebianImage([machine], "gitea", {
    system: MARIADB,
    programs: ["/usr/bin/git", "/usr/bin/sqlite3"],
    // conda-forge builds for a glibc that has these as libraries of their own.
    files: ["libdl.so.2", "libpthread.so.0", "libresolv.so.2"].map(
      (name) => `${LIBRARIES}/${name}`,
    ),
    copies: { "/bin/gitea": await installConda(GITEA) },
    changes: [path],
  });
  await loadDebianImage([machine], "mariadb", {
    system: MARIADB,
    programs: ["/usr/sbin/mariadbd", "/usr/bin/mariadb"],
    files: ["/usr/share/mysql"],
    scripts: { start: START },
    changes: [path, 'CMD ["start"]'],
  });
}
