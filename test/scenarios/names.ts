/** Names resolve as in Swarm, behind any firewall, and leave port 53 to others. */
import { beforeAll } from "vitest";
import { Askers } from "./names/askers.ts";
import { behindFirewalls } from "./names/firewalls.ts";
import { port53 } from "./names/port-53.ts";
import type { Site } from "./site.ts";

export function names(site: Site): void {
  const askers = new Askers(site);
  beforeAll(() => askers.start(), 120_000);
  behindFirewalls(site, askers);
  port53(site, askers);
}
