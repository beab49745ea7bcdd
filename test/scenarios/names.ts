/** Names resolve as in Swarm, behind any firewall, and leave port 53 to others. */
import { beforeAll } from "vitest";
import { Askers } from "./names/askers.ts";
import { beforeHealthy } from "./names/before-healthy.ts";
import { behindFirewalls } from "./names/firewalls.ts";
import { port53 } from "./names/port-53.ts";
import { tableOfNames } from "./names/table.ts";
import type { Site } from "./site.ts";

export function names(site: Site): void {
  const askers = new Askers(site);
  beforeAll(() => askers.start(), 120_000);
  tableOfNames(site, askers);
  beforeHealthy(site);
  behindFirewalls(site, askers);
  port53(site, askers);
}
