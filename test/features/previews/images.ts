/** Makes the images that shop/ builds on and names, from Debian's packages. */
import { type DebianImage, loadDebianImage } from "../../lib/hosts/debian-image.ts";
import type { DebianRelease } from "../../lib/hosts/engines.ts";
import type { Host } from "../../lib/hosts.ts";
import { REDIS } from "../stacks/shop-images.ts";
import { loadPostgresImage } from "../volumes/entrusted/postgres-image.ts";

/** A system of its own, because a package more in `SERVERS` would rebuild that for every test. */
export const PYTHON: DebianRelease = {
  suite: "bookworm",
  packages: ["gunicorn", "python3-celery", "python3-django", "python3-psycopg2", "python3-redis"],
  works: "python3 -c 'import celery, django, gunicorn, psycopg2, redis'",
};

const TRIPLET = `${process.arch === "arm64" ? "aarch64" : "x86_64"}-linux-gnu`;

const DJANGO: DebianImage = {
  system: PYTHON,
  programs: [
    "/usr/bin/python3",
    ...["_ssl", "_hashlib", "_ctypes", "_uuid", "_bz2", "_lzma"].map(
      (name) => `/usr/lib/python3.11/lib-dynload/${name}.cpython-311-${TRIPLET}.so`,
    ),
    `/usr/lib/python3/dist-packages/psycopg2/_psycopg.cpython-311-${TRIPLET}.so`,
  ],
  files: [
    "/usr/lib/python3",
    "/usr/lib/python3.11",
    ...["UTC", "tzdata.zi", "zone1970.tab"].map((name) => `/usr/share/zoneinfo/${name}`),
  ],
  // Thousands of small files that the shop does not use.
  without: /\/(?:django\/contrib|django\/conf\/locale\/(?!en|_)|config-3\.11)/,
  changes: ["ENV PATH=/usr/bin:/bin"],
};

/** Only those who build need the images. The other nodes fetch them from a manager. */
export async function loadImages(hosts: readonly Host[]): Promise<void> {
  await Promise.all([
    loadPostgresImage(hosts),
    loadDebianImage(hosts, "redis", REDIS),
    loadDebianImage(hosts, "django", DJANGO),
  ]);
}
