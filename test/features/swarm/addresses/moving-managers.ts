/** Managers whose addresses change. Swarm follows no device. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Host } from "../../../lib/hosts.ts";
import { LONG } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, type Site, WAIT_MS } from "../site.ts";
import {
  containers,
  formAnew,
  isReadyAt,
  lease,
  restoreSite,
  servedBy,
  shows,
  spare,
  startWeb,
} from "./steps.ts";

export function movingManagers(site: Site): void {
  describe.skipIf(ON_SWARM)("a manager", LONG, () => {
    let before: readonly string[];
    const allServe = async (): Promise<void> => {
      for (const via of site.hosts.nodes) await servedBy(site, via, site.hosts.nodes);
      expect(await containers(site)).toEqual(before);
    };
    const managesAt = async (host: Host, address: string): Promise<void> => {
      const format = "{{.ManagerStatus.Reachability}} {{.ManagerStatus.Addr}}";
      for (const asked of site.hosts.nodes) {
        await shows(asked, host, format, new RegExp(`^reachable ${address}:2377$`));
      }
      await isReadyAt(host, host, address);
      expect(await host.dockerOk("swarm", "join-token", "worker")).toContain(`${address}:2377`);
    };

    beforeAll(async () => {
      await formAnew(site, () => ["--advertise-addr", "eth0", "--listen-addr", "eth0"]);
      await startWeb(site);
      before = await containers(site);
    });
    afterAll(() => restoreSite(site));

    test("that is the only one waits for its workers, which are told where it is", async () => {
      const { manager, worker, guarded } = site;
      const moved = `${spare(51)}:2377`;
      await lease(manager, spare(51));
      await isReadyAt(manager, manager, spare(51));
      const state = "{{.Status.State}} {{.Status.Message}}";
      await shows(manager, worker, state, new RegExp(`^disconnected .*skep reconnect ${moved}`));
      await shows(manager, manager, "{{.ManagerStatus.Addr}}", new RegExp(moved));
      expect(await manager.dockerOk("swarm", "join-token", "worker")).toContain(moved);
      const refused = await worker.skep("reconnect", guarded.address);
      expect(refused.stderr).toContain("expected a manager of this node's swarm");
      for (const host of [worker, guarded]) {
        await host.skepOk("reconnect", moved);
        await isReadyAt(manager, host, host.address);
      }
      await allServe();
    });

    test("that is the only one waits for its workers while its own address is gone", async () => {
      const { manager, worker } = site;
      await manager.skepOk("reconnect", "--advertise-addr", spare(51));
      await lease(manager, spare(61));
      const state = "{{.Status.State}} {{.Status.Message}}";
      await shows(manager, manager, state, /^ready .* is gone/);
      await shows(manager, worker, state, /^disconnected the only manager has lost its address/);
      await lease(manager, spare(51));
      await isReadyAt(manager, worker, worker.address);
      await allServe();
      await manager.skepOk("reconnect", "--advertise-addr", "eth0");
    });

    test("that is one of three follows its device, as a follower and as the leader", async () => {
      const { manager, worker, guarded } = site;
      await manager.dockerOk("node", "promote", worker.name, guarded.name);
      await managesAt(guarded, guarded.address);
      await managesAt(worker, worker.address);
      await lease(worker, spare(52));
      await managesAt(worker, spare(52));
      await allServe();
      const leader = await site.hosts.leader();
      await lease(leader, spare(60));
      await managesAt(leader, spare(60));
      await allServe();
      await eventually("the other managers remember the address", WAIT_MS, async () => {
        const known = await guarded.dockerOk("info", "--format", "{{.Swarm.RemoteManagers}}");
        return known.includes(spare(60));
      });
    });

    test("moves together with the leader", async () => {
      const leader = await site.hosts.leader();
      const [follower = leader] = site.hosts.nodes.filter((host) => host !== leader);
      await Promise.all([lease(leader, spare(71)), lease(follower, spare(72))]);
      await managesAt(leader, spare(71));
      await managesAt(follower, spare(72));
      await allServe();
    });
  });
}
