/** Tasks that mount /var/run/docker.sock. */
import { beforeAll } from "vitest";
import { loadProgramImage } from "../../lib/hosts/program-image.ts";
import type { Site } from "../swarm/site.ts";
import { CLIENT_IMAGE } from "./sockets/client.ts";
import { fullApi } from "./sockets/full-api.ts";
import { programs } from "./sockets/programs.ts";
import { readApi } from "./sockets/read-api.ts";

export function sockets(site: Site): void {
  beforeAll(
    () =>
      loadProgramImage(
        [site.manager, site.guarded],
        CLIENT_IMAGE,
        ["docker"],
        ['CMD ["sleep","1d"]'],
      ),
    120_000,
  );
  fullApi(site);
  readApi(site);
  programs(site);
}
