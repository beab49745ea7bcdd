/** Names behind host firewalls, and what the doctor finds out. */
import { expect, test } from "vitest";
import { BUSYBOX_IMAGE, WEB_IMAGE } from "../../../lib/engine.ts";
import { closeFirewall, FIREWALLS, openFirewall } from "../../../lib/hosts/firewall.ts";
import type { Host } from "../../../lib/hosts.ts";
import { LONG } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { FIREWALL, ON_SWARM, type Site, WAIT_MS } from "../site.ts";
import { type Askers, NETWORK, virtualAddress } from "./askers.ts";

export function behindFirewalls(site: Site, askers: Askers): void {
  const expectNames = async (): Promise<void> => {
    const expected = await askers.working();
    expect(await askers.ask(site.guarded, Object.keys(expected))).toEqual(expected);
    const run = ["run", "--rm", "--network", NETWORK, BUSYBOX_IMAGE];
    const first = await site.guarded.dockerOk(...run, "nslookup", "-type=a", "-retry=1", "asker");
    expect(first, "a new container's first query").toContain(await virtualAddress(site, "asker"));
    if (!ON_SWARM) expect(await site.guarded.skepOk("network", "doctor")).not.toMatch(/warning/);
  };

  test("names resolve behind the firewall", async () => {
    await askers.get(site.guarded, await askers.working());
    await expectNames();
  });

  test("names resolve when any firewall is switched on or reloaded", LONG, async () => {
    const { guarded } = site;
    await openFirewall(guarded, FIREWALL);
    try {
      for (const firewall of FIREWALLS) {
        await closeFirewall(guarded, firewall);
        if (firewall === "ufw") await guarded.runOk("ufw", "reload");
        try {
          await expectNames();
        } finally {
          await openFirewall(guarded, firewall);
        }
      }
    } finally {
      await closeFirewall(guarded, FIREWALL);
    }
  });

  test.skipIf(ON_SWARM)("names come back when their rules or link are removed", LONG, async () => {
    const { worker } = site;
    const link = "ip -o link | grep -o 'skn[0-9]*' | xargs -n 1 ip link del";
    for (const damage of ["nft delete table netdev skep_names", link]) {
      await worker.runOk("sh", "-c", damage);
      await askers.get(worker, await askers.working());
    }
  });

  test.skipIf(ON_SWARM)("the doctor fails if containers can't resolve", async () => {
    const said = await doctorBehind(site.worker, "prerouting", "udp dport 53 drop");
    expect(said).toContain(`network ${NETWORK}: a container here does not resolve asker over UDP`);
  });

  test.skipIf(ON_SWARM)("the doctor finds a closed port and a closed way", LONG, async () => {
    await site.create("open", "--publish=8053:8080", "--mode=global", WEB_IMAGE);
    await site.running("open", site.hosts.nodes.length);
    const closed = await doctorBehind(site.worker, "input", "udp dport 4789 reject");
    expect(closed).toContain("network ingress: no answer through VXLAN: 4789/udp");
    expect(closed).toContain(`network ${NETWORK}: no answer through VXLAN: 4789/udp`);
    expect(await doctorBehind(site.worker, "forward", "reject")).toContain("drops forwarded");
    await site.manager.dockerOk("service", "rm", "open");
  });
}

/** Returns the doctor's findings while a table of its own has that rule. The doctor must fail. */
async function doctorBehind(host: Host, hook: string, rule: string): Promise<string> {
  await eventually("all is well", WAIT_MS, () => host.skepOk("network", "doctor"));
  const chain = `chain c { type filter hook ${hook} priority 0; ${rule}; }`;
  await host.runOk("sh", "-c", `echo 'table inet closed { ${chain}; }' | nft -f -`);
  try {
    const { code, stdout } = await host.skep("network", "doctor", "--json");
    expect(code, stdout).toBe(1);
    return stdout;
  } finally {
    await host.runOk("nft", "delete", "table", "inet", "closed");
  }
}
