/** A worker with a volume and old managers return on real hosts. */
import { expect, onTestFinished, test } from "vitest";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import { startHosts } from "../../lib/hosts.ts";
import { LONG } from "../../lib/later.ts";
import { Stage } from "../volumes/sequences/stage.ts";
import { expectStopped } from "./old-managers.ts";
import {
  allIsWell,
  allReady,
  errorOf,
  joinAsTold,
  problemOf,
  setDate,
  swarmOf,
  write,
  written,
} from "./steps.ts";

export function hostTests(): void {
  test("a worker returns with its volume, and its container is untouched", LONG, async () => {
    const stage = await Stage.start();
    onTestFinished(async ({ task }) => {
      if (task.result?.state === "fail") console.log(await stage.describe());
      stage.hosts.stop();
    });
    const { manager, hosts } = stage;
    const [home, other] = [stage.host(2), stage.host(3)];
    const where = ["--constraint", `node.hostname==${home.name}`];
    const mount = ["--mount", "type=volume,source=rows,target=/data"];
    await manager.dockerOk(
      "service",
      "create",
      "--quiet",
      "--no-resolve-image",
      "--name",
      "db",
      ...where,
      ...mount,
      BUSYBOX_IMAGE,
      "sleep",
      "100000",
    );
    await stage.exec("db", "echo row > /data/rows");
    const { id } = await stage.container("db", home);
    const { NodeID } = await swarmOf(home);

    await Promise.all(hosts.nodes.map((host) => host.stop()));
    for (const host of hosts.nodes) setDate(host, 110);
    await Promise.all(hosts.nodes.map((host) => host.start()));
    expect(await errorOf(home)).toContain("`skep join-token worker`");
    await problemOf(manager, /The certificate of host-\d expired/);
    const printed = await manager.dockerOk("swarm", "join-token", "worker");
    const [, command = ""] = /^ +docker (swarm join .*)$/m.exec(printed) ?? [];
    for (const host of [home, other]) await host.dockerOk(...command.split(" "));

    await stage.ready();
    await allIsWell(manager);
    expect((await swarmOf(home)).NodeID).toBe(NodeID);
    expect((await stage.container("db", home)).id).toBe(id);
    expect(await stage.exec("db", "cat /data/rows")).toBe("row");
    expect(await manager.skepOk("volume", "ls")).toMatch(/rows .*host-2/);
  });

  test("managers that were cut off stop for a new cluster, and join it", LONG, async () => {
    const hosts = await startHosts({ count: 3, managers: 3 });
    onTestFinished(({ task }) => {
      if (task.result?.state === "fail") console.log(hosts.words());
      hosts.stop();
    });
    await hosts.init();
    const [first, ...old] = hosts.nodes;
    await write(first, "before");
    for (const host of hosts.nodes) host.cut();
    // Old managers that still knew a leader would take the new cluster for a rehearsal.
    for (const host of old) await problemOf(host, /has lost its quorum/);
    await first.dockerOk("swarm", "init", "--force-new-cluster", "--advertise-addr", first.address);
    await write(first, "later");
    for (const host of hosts.nodes) host.heal();

    for (const host of old) await expectStopped(host, first.address);
    for (const host of old) await joinAsTold(host, first);
    await allReady(first, hosts.nodes);
    expect(await written(first)).toEqual(["before", "later"]);
  });
}
