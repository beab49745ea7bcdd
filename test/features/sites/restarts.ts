/** Routes and certificates outlast skepd, HAProxy and the machine. */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Host } from "../../lib/hosts.ts";
import { IS_LONG, LONG } from "../../lib/later.ts";
import { eventually } from "../../lib/wait.ts";
import { BYSTANDER, on, proxiesOf, WAIT_MS, type World } from "./world.ts";

const SITE = "steady.example.com";

export function restarts(use: () => World): void {
  beforeAll(async () => {
    await use().create("steady", `${SITE}:8080`, ...on(use().worker));
    await use().served(SITE);
  });
  afterAll(() => use().removeServices());

  const serialAt = async (edge: Host): Promise<string | undefined> =>
    (await use().served(SITE, [edge]))[0]?.certificate?.serial;

  test("a restart of skepd fails no request, and its proxy takes new routes", async () => {
    const world = use();
    const proxies = await Promise.all(world.edges.map(proxiesOf));
    await world.expectNoFailure([...world.posts(SITE), ...world.webSockets()], async () => {
      await world.edge.stop();
      await world.edge.start();
      if (IS_LONG) {
        await world.manager.crash();
        await world.manager.start();
      }
      const routes = `skep.http=${SITE}:8080,later.example.com:8080`;
      await eventually("the update is taken", WAIT_MS, () =>
        world.update("steady", "--label-add", routes),
      );
      await world.served("later.example.com");
    });
    expect(await Promise.all(world.edges.map(proxiesOf))).toEqual(proxies);
  });

  test("a killed HAProxy returns with its routes and certificates", async () => {
    for (const edge of use().edges) {
      const serial = await serialAt(edge);
      const killed = await proxiesOf(edge);
      await edge.runOk("kill", "-KILL", ...killed);
      expect(await serialAt(edge)).toBe(serial);
      await use().served(BYSTANDER, [edge]);
      expect((await proxiesOf(edge)).length).toBe(killed.length);
    }
  });

  test("an edge that reboots without a quorum serves again", LONG, async () => {
    const world = use();
    const serial = await serialAt(world.edge);
    await world.manager.crash();
    try {
      await world.edge.reboot();
      expect(await serialAt(world.edge)).toBe(serial);
      // The manager's proxy has no skepd, and still serves.
      await world.echo(SITE, world.manager);
    } finally {
      await world.manager.start();
    }
    await eventually("all nodes are ready", WAIT_MS, async () => {
      return (
        (await world.docker("node", "ls", "--format", "{{.Status}}")) === "Ready\nReady\nReady"
      );
    });
  });
}
