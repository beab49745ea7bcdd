/** Makes the images that shop/ names. They treat passwords and data as the official ones do. */
import { loadDebianImage } from "../../lib/hosts/debian-image.ts";
import type { Machine } from "../../lib/hosts/machines.ts";
import { PHP, REDIS } from "../stacks/shop-images.ts";
import { loadPostgresImage } from "../volumes/entrusted/postgres-image.ts";

/** Reads the password only into an empty folder, and asks only other machines for it. */
const SERVE = `#!/bin/sh
set -e
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  initdb --username=postgres --pwfile="$POSTGRES_PASSWORD_FILE" --auth=trust --no-locale --no-sync
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
fi
exec postgres -c listen_addresses='*' -c shared_buffers=16MB
`;

/** The official image is built without Redis's protected mode. */
const REDIS_SERVER = `#!/bin/sh
exec /usr/bin/redis-server --protected-mode no "$@"
`;

/** @param machine runs the builds. The others get the images from it. */
export async function loadImages(machine: Machine): Promise<void> {
  await Promise.all([
    loadDebianImage([machine], "php", PHP),
    loadDebianImage([machine], "redis:7", {
      programs: REDIS.programs,
      scripts: { "redis-server": REDIS_SERVER },
      folders: { "/data": 0 },
      changes: ["ENV PATH=/bin:/usr/bin", "VOLUME /data", "WORKDIR /data", 'CMD ["redis-server"]'],
    }),
    loadPostgresImage([machine], {
      programs: [],
      scripts: { serve: SERVE },
      folders: { "/var/run/postgresql": 1000 },
    }),
  ]);
  await machine.engine("tag", "pg", "postgres:17");
}
