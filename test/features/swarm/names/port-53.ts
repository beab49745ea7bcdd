/** Port 53 belongs to the user, and skepd listens only where the manual says. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { METRICS_PORT } from "../../../../shared/domain/nodes/default-ports.ts";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import { loadProgramImage } from "../../../lib/hosts/program-image.ts";
import type { Host } from "../../../lib/hosts.ts";
import { IS_LONG, LONG } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, type Site, WAIT_MS } from "../site.ts";
import type { Askers } from "./askers.ts";

const IMAGE = "skep-test/dnsmasq";
const ANSWER = "192.0.2.53";
const OPTIONS = [
  ...["--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--user=root"],
  `--address=/shop.test/${ANSWER}`,
];
const DNSMASQ = [IMAGE, "dnsmasq", "--no-daemon", ...OPTIONS];
const PROTOCOLS = ["udp", "tcp"];

export function port53(site: Site, askers: Askers): void {
  /** Asks from the LAN, and checks that the host's tasks still resolve the cluster's names. */
  const answersOn = async (host: Host, from = site.hosts.client): Promise<void> => {
    for (const transport of ["+notcp", "+tcp"]) {
      const dig = ["+short", "+time=1", "+tries=1", transport, `@${host.address}`, "shop.test"];
      await eventually(`${host.name} answers with ${transport}`, WAIT_MS, async () => {
        return (await from.runOk("dig", ...dig)) === ANSWER;
      });
    }
    const expected = await askers.working();
    expect(await askers.ask(host, Object.keys(expected))).toEqual(expected);
  };
  const withService = async (flags: readonly string[]): Promise<void> => {
    await site.create("dns", ...flags, ...DNSMASQ);
    try {
      for (const host of site.hosts.nodes) await answersOn(host);
    } finally {
      await site.manager.dockerOk("service", "rm", "dns");
      for (const host of site.hosts.nodes) {
        const isGone = async (): Promise<boolean> =>
          (await host.engine("ps", "--quiet", "--filter", "name=^dns\\.")) === "";
        await eventually(`${host.name} has no dnsmasq`, WAIT_MS, isGone);
      }
    }
  };

  describe("dnsmasq answers on port 53", LONG, () => {
    beforeAll(() => loadProgramImage(site.hosts.nodes, IMAGE, ["dnsmasq"]), 120_000);

    test.skipIf(ON_SWARM)("of every node, through the routing mesh", () =>
      withService(PROTOCOLS.flatMap((protocol) => ["--publish", `53:53/${protocol}`])),
    );

    test("of every node, in host mode", () => {
      const ports = PROTOCOLS.map(
        (one) => `--publish=mode=host,published=53,target=53,protocol=${one}`,
      );
      return withService(["--mode", "global", ...ports]);
    });

    test("with docker run", async () => {
      const { guarded } = site;
      const ports = PROTOCOLS.flatMap((protocol) => ["--publish", `53:53/${protocol}`]);
      await guarded.dockerOk("run", "--detach", "--name", "dns", ...ports, ...DNSMASQ);
      await answersOn(guarded).finally(() => guarded.dockerOk("rm", "--force", "dns"));
    });

    test("as a program of the host, started after or before skepd", async () => {
      const { worker } = site;
      const pidFile = join(worker.folder, "dnsmasq.pid");
      await worker.runOk("dnsmasq", ...OPTIONS, `--pid-file=${pidFile}`);
      try {
        await answersOn(worker);
        if (ON_SWARM) return;
        await worker.stop();
        await answersOn(worker);
        await worker.start();
        await askers.get(worker, await askers.working());
        await answersOn(worker);
      } finally {
        await worker.runOk("sh", "-c", `kill ${Number(readFileSync(pidFile, "utf8"))}`);
      }
    });
  });

  test.skipIf(ON_SWARM)("a node listens only on its documented ports", async () => {
    const { manager, worker } = site;
    const everywhere = ["udp 4789", `tcp ${METRICS_PORT}`];
    const expectPorts = (host: Host, ports: readonly string[]): Promise<boolean> =>
      eventually(`${host.name} listens on ${ports}`, WAIT_MS, async () => {
        const registry = readFileSync(join(host.plan.dataRoot, "registry-port"), "utf8");
        expect(await listening(host)).toEqual([...ports, `tcp ${registry}`].sort());
        return true;
      });
    await expectPorts(manager, [...everywhere, "tcp 2377", "tcp 7946"]);
    await expectPorts(worker, everywhere);
    if (!IS_LONG) return;
    await manager.dockerOk("network", "create", "-d", "overlay", "--opt", "encrypted", "sealed");
    await site.create("sealed", "--mode", "global", "--network", "sealed", WEB_IMAGE);
    await site.running("sealed", site.hosts.nodes.length);
    await expectPorts(worker, [...everywhere, "udp 7946"]);
    await manager.dockerOk("service", "rm", "sealed");
  });
}

/** Such as `tcp 2377`. */
async function listening(host: Host): Promise<readonly string[]> {
  const flags = ["--no-header", "--listening", "--numeric", "--tcp", "--udp"];
  const lines = (await host.runOk("ss", ...flags)).split("\n");
  const rows = lines.map((line) => line.trim().split(/\s+/));
  const ports = rows.map(
    ([protocol, , , , local = ""]) => `${protocol} ${local.split(":").at(-1)}`,
  );
  return [...new Set(ports)].sort();
}
