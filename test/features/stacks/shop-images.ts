/** Makes the images that shop/compose.yaml names, from Debian's packages. */

import { type DebianImage, loadDebianImage } from "../../lib/hosts/debian-image.ts";
import type { Host } from "../../lib/hosts.ts";
import { loadPostgresImage } from "../volumes/entrusted/postgres-image.ts";

const PATH = "ENV PATH=/usr/sbin:/usr/bin:/bin";
/** As in the common images of nginx and PHP, this signal lets open requests end. */
const GRACEFUL = "STOPSIGNAL SIGQUIT";

export const NGINX: DebianImage = {
  programs: ["/usr/sbin/nginx"],
  folders: { "/var/lib/nginx": 0, "/var/log/nginx": 0 },
  changes: [PATH, GRACEFUL, 'CMD ["nginx"]'],
};

export const REDIS: DebianImage = {
  programs: ["/usr/bin/redis-server", "/usr/bin/redis-cli"],
  changes: [PATH, 'CMD ["redis-server", "--protected-mode", "no", "--save", ""]'],
};

export const PHP: DebianImage = {
  programs: [
    "/usr/bin/php8.2",
    "/usr/sbin/php-fpm8.2",
    ...["pgsql", "igbinary", "redis"].map((name) => `/usr/lib/php/20220829/${name}.so`),
  ],
  files: ["/usr/share/zoneinfo/UTC"],
  changes: [PATH, GRACEFUL],
};

const postgres = new WeakMap<Host, Promise<void>>();

/** A second import would be a newer image, and the next deploy would replace the database. */
export function ensurePostgresImage(host: Host): Promise<void> {
  const loaded = postgres.get(host) ?? loadPostgresImage([host]);
  postgres.set(host, loaded);
  return loaded;
}

/** The other hosts fetch the images from this one. */
export async function loadShopImages(host: Host): Promise<void> {
  await Promise.all([
    ensurePostgresImage(host),
    loadDebianImage([host], "nginx", NGINX),
    loadDebianImage([host], "redis", REDIS),
    loadDebianImage([host], "php", PHP),
  ]);
}
