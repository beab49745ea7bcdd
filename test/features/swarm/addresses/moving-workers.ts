/** Workers whose addresses change or go away. Swarm follows no device. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { addressFlags } from "../../../lib/cluster.ts";
import type { Host } from "../../../lib/hosts.ts";
import { IS_LONG, LONG } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, on, type Site, WAIT_MS } from "../site.ts";
import {
  containers,
  createServer,
  isReadyAt,
  lease,
  removeWeb,
  servedBy,
  shows,
  spare,
  startWeb,
} from "./steps.ts";

export function movingWorkers(site: Site): void {
  describe.skipIf(ON_SWARM)("a worker", () => {
    let before: readonly string[];
    const allServe = async (): Promise<void> => {
      await servedBy(site, site.manager, site.hosts.nodes);
      await servedBy(site, site.worker, site.hosts.nodes);
      expect(await containers(site)).toEqual(before);
    };
    const info = (host: Host, format: string): Promise<string> =>
      host.dockerOk("info", "--format", format);

    beforeAll(async () => {
      await startWeb(site, ...(IS_LONG ? ["--opt", "encrypted"] : []));
      before = await containers(site);
    });
    afterAll(async () => {
      for (const host of [site.worker, site.guarded]) {
        await lease(host, host.address);
        await host.skepOk("reconnect", ...addressFlags(host));
        await isReadyAt(site.manager, host, host.address);
      }
      await removeWeb(site);
    });

    test(
      "whose own address is gone says so, and leaves the balance until it is back",
      LONG,
      async () => {
        const { manager, worker, guarded } = site;
        await createServer(site, "only", ...on(worker), "--network", "moving");
        await site.running("only", 1);
        const only = await site.container(worker, "only");
        await lease(worker, spare(52));
        await shows(manager, worker, "{{.Status.State}} {{.Status.Message}}", /^ready .* is gone/);
        await servedBy(site, manager, [manager, guarded]);
        const web = await site.container(manager, "web");
        const names = await site.exec(manager, web, "nslookup -type=a tasks.web. | grep -c ^Name");
        expect(names.stdout).toBe("2\n");

        const step = "skep reconnect --advertise-addr";
        expect(await manager.skepOk("node", "ls")).toMatch(/host-2 +Ready \(no address\)/);
        expect(await info(worker, "{{.Warnings}}")).toContain(step);
        expect((await worker.skep("network", "doctor")).stdout).toContain(step);
        expect(worker.log()).toContain(step);

        // A service's only task stays, for the containers beside it.
        const beside = await site.container(worker, "web");
        expect((await site.exec(worker, beside, "wget -qO- http://only:8080/")).stdout).toBe(
          "host-2\n",
        );
        expect((await site.exec(manager, web, "wget -qO- http://only:8080/")).stderr).toContain(
          "refused",
        );
        await createServer(site, "later", ...on(worker), "--network", "moving");
        await createServer(site, "plain", ...on(worker));
        await site.running("plain", 1);
        const why = await manager.dockerOk("service", "ps", "--no-trunc", "later");
        expect(why).toContain("no address for the cluster's networks on 1 node");

        await lease(worker, worker.address);
        await isReadyAt(manager, worker, worker.address);
        await site.running("later", 1);
        await allServe();
        expect(await site.container(worker, "only")).toBe(only);
        expect(await info(worker, "{{.Warnings}}")).not.toContain(step);
      },
    );

    test("follows its device, and keeps its containers", async () => {
      const { manager, worker } = site;
      await worker.skepOk("reconnect", "--advertise-addr", "eth0:2377");
      await lease(worker, spare(52));
      await isReadyAt(manager, worker, spare(52));
      await allServe();
      expect(await info(worker, "{{.Swarm.NodeAddr}}")).toBe(spare(52));
    });

    test("waits out a link-local address, and keeps one of several", LONG, async () => {
      const { manager, worker } = site;
      await lease(worker);
      await worker.runOk("ip", "address", "add", "169.254.7.7/16", "dev", "eth0");
      await eventually("the worker misses its address", WAIT_MS, async () =>
        (await info(worker, "{{.Warnings}}")).includes("Give eth0 an address"),
      );
      expect(await info(worker, "{{.Swarm.NodeAddr}}")).toBe(spare(52));
      await lease(worker, spare(42), spare(52));
      await isReadyAt(manager, worker, spare(42));
      await allServe();
      expect(await info(worker, "{{.Swarm.NodeAddr}}")).toBe(spare(52));
    });

    test("swaps addresses with another one", LONG, async () => {
      const { manager, worker, guarded } = site;
      await lease(worker, worker.address);
      await guarded.skepOk("reconnect", "--advertise-addr", "eth0");
      await isReadyAt(manager, worker, worker.address);
      await Promise.all([lease(worker, guarded.address), lease(guarded, worker.address)]);
      await isReadyAt(manager, worker, guarded.address);
      await isReadyAt(manager, guarded, worker.address);
      await allServe();
      await Promise.all([lease(worker, worker.address), lease(guarded, guarded.address)]);
    });

    test("follows a change while skepd is stopped", LONG, async () => {
      const { manager, worker } = site;
      await isReadyAt(manager, worker, worker.address);
      await worker.stop();
      await lease(worker, spare(62));
      await worker.start();
      await isReadyAt(manager, worker, spare(62));
      await allServe();
    });

    test("keeps an address that its router has", LONG, async () => {
      const { manager, worker } = site;
      await worker.skepOk("reconnect", "--advertise-addr", spare(200));
      await worker.stop();
      await worker.start();
      await isReadyAt(manager, worker, spare(62));
      const peers = await manager.dockerOk("network", "inspect", "-f", "{{.Peers}}", "moving");
      expect(peers).toContain(spare(200));
      await worker.skepOk("reconnect", "--data-path-addr", "eth0");
      await allServe();
    });

    test("follows its data path's device across a reboot", LONG, async () => {
      const { manager, worker, guarded } = site;
      worker.powerOff();
      // Meanwhile another node gets the address.
      await lease(guarded, spare(62));
      await isReadyAt(manager, guarded, spare(62));
      await servedBy(site, manager, [manager, guarded]);
      await worker.powerOn();
      await isReadyAt(manager, worker, worker.address);
      await createServer(site, "back", ...on(worker), "--network", "moving");
      await site.running("back", 1);
      const web = await site.container(manager, "web");
      await eventually("the worker's task answers", WAIT_MS, async () => {
        const { stdout } = await site.exec(manager, web, "timeout 2 wget -qO- http://back:8080/");
        return stdout === "host-2\n";
      });
    });
  });
}
