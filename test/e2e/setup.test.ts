/** `skep setup` makes a cluster of machines behind ssh. See test/features/setup/README.md. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  expectBundledRuntime,
  expectNoChangeBy,
  nodesOf,
  SUDO,
  setupCommand,
  startServers,
  YES,
} from "../features/setup/operator.ts";
import type { Machines } from "../lib/hosts/machines.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";

describe.skipIf(unavailable(...HOSTS_NEED))("on a private network", { timeout: 900_000 }, () => {
  let servers: Machines;

  beforeAll(async () => {
    servers = await startServers({
      privateNetwork: true,
      machines: [
        { name: "a", system: "prepared", user: "admin" },
        { name: "b", system: "prepared" },
      ],
    });
    const { laptop } = servers;
    await laptop.runOk("docker", "context", "create", "mine", "--docker", "host=unix:///run/mine");
    await laptop.runOk("docker", "context", "use", "mine");
  }, 900_000);
  afterAll(() => servers?.stop());

  test("skep setup forms a cluster that skep and docker reach", async () => {
    const { laptop, machines } = servers;
    const shown = await laptop.terminal(setupCommand(machines), SUDO, YES).succeeds();
    expect(shown).toContain("private network");
    expect(shown).toContain("The cluster is ready: 2 nodes, 1 manager.");
    expect(await nodesOf(laptop)).toEqual(["a ready manager 10.0.0.1", "b ready worker 10.0.0.2"]);
    expect(await laptop.runOk("docker", "context", "show")).toBe("mine");
    expect(await laptop.runOk("skep", "node", "ls")).toMatch(/ a +Ready/i);
    for (const machine of machines) await expectBundledRuntime(machine);
  });

  test("a second run changes nothing", async () => {
    await expectNoChangeBy(servers, setupCommand(servers.machines));
  });

  test("a change names its cluster, and no network takes the machines' subnet", LONG, async () => {
    const { laptop } = servers;
    const changed = await laptop.run("skep", "node", "update", "--label-add", "disk=ssd", "b");
    expect(changed).toMatchObject({ code: 0, stderr: expect.stringContaining("admin@a") });
    const subnet = "network inspect --format '{{(index .IPAM.Config 0).Subnet}}' ingress";
    expect(await laptop.runOk("sh", "-c", `docker --context skep ${subnet}`)).toMatch(/^10\.[1-9]/);
  });
});
