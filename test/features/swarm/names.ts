/** Names resolve as in Swarm, behind any firewall, and leave port 53 to others. */
import { afterAll, beforeAll } from "vitest";
import { eventually } from "../../lib/wait.ts";
import { Askers, NETWORK } from "./names/askers.ts";
import { beforeHealthy } from "./names/before-healthy.ts";
import { behindFirewalls } from "./names/firewalls.ts";
import { port53 } from "./names/port-53.ts";
import { tableOfNames } from "./names/table.ts";
import { type Site, WAIT_MS } from "./site.ts";

const NETWORKS = [NETWORK, "sealed", "kv_default", "vip_default", "dnsrr_default"];

export function names(site: Site): void {
  const askers = new Askers(site);
  beforeAll(() => askers.start(), 120_000);
  afterAll(async () => {
    await site.removeServices();
    const remove = ["network", "rm", "--force", ...NETWORKS];
    await eventually("the networks are removed", WAIT_MS, async () => {
      await site.manager.dockerOk(...remove);
      return true;
    });
  }, 120_000);
  tableOfNames(site, askers);
  beforeHealthy(site);
  behindFirewalls(site, askers);
  port53(site, askers);
}
