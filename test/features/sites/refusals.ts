/** Bad input is refused and changes no route, and keys stay on the edges. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import type { Host } from "../../lib/hosts.ts";
import { LONG } from "../../lib/later.ts";
import { eventually } from "../../lib/wait.ts";
import { BYSTANDER, on, proxiesOf, WAIT_MS, type World } from "./world.ts";

const BAD_LABELS = [
  "a.example.com:8080;show info",
  "a.example.com:8080\nb.example.com:8080",
  "a.example.com:8080/a b",
  "a..example.com:8080",
  "a.example.com:65536",
  "a.example.com:http",
  "",
];

export function refusals(use: () => World): void {
  afterEach(() => use().removeServices());

  test("a bad label is refused with its name, and the routes stay", async () => {
    const world = use();
    await world.expectNoFailure([...world.posts(BYSTANDER), ...world.webSockets()], async () => {
      for (const value of BAD_LABELS) {
        const update = ["service", "update", "--detach", "--label-add", `skep.http=${value}`];
        const { code, stderr } = await world.manager.docker(...update, "chat");
        expect(code, value).not.toBe(0);
        expect(stderr, value).toContain("skep.http");
      }
    });
  });

  test("another service's host is refused with that service's name", async () => {
    const world = use();
    const claims = [
      [`${BYSTANDER}:8080`],
      [`${BYSTANDER.toUpperCase()}.:80/`],
      ["thief.example.com:8080", "--label", `skep.http.redirect=${BYSTANDER}`],
    ];
    for (const [routes = "", ...flags] of claims) {
      const { code, stderr } = await world.tryCreate("thief", routes, ...flags);
      expect(code, routes).not.toBe(0);
      expect(stderr, routes).toMatch(/chat\.example\.com.*\bchat\b/);
    }
  });

  test("a worker that runs a site's task has no key and no proxy", async () => {
    const world = use();
    await world.create("plain", "plain.example.com:8080", ...on(world.worker));
    await world.served("plain.example.com");
    expect(await proxiesOf(world.worker)).toEqual([]);
    // Each node has the key of its own certificate, so the edge is the measure.
    const [edge, worker] = await Promise.all([keysOn(world.edge), keysOn(world.worker)]);
    expect(edge.length).toBeGreaterThan(worker.length);
    expect(worker.length).toBe(1);
    const modes = await world.edge.runOk("stat", "--format", "%U %a", ...edge);
    expect(new Set(modes.split("\n"))).toEqual(new Set(["root 600"]));
  });

  test("a node that loses its label keeps no key and no proxy", LONG, async () => {
    const world = use();
    const { worker } = world;
    const before = await keysOn(worker);
    await world.docker("node", "update", "--label-add", "skep.edge=on", worker.name);
    await world.served(BYSTANDER, [worker]);
    await world.docker("node", "update", "--label-rm", "skep.edge", worker.name);
    await eventually("the proxy and the keys are gone", WAIT_MS, async () => {
      expect([await proxiesOf(worker), await keysOn(worker)]).toEqual([[], before]);
      return true;
    });
  });

  test("a secret that is no certificate is refused", LONG, async () => {
    const world = use();
    const file = join(world.hosts.folder, "password");
    writeFileSync(file, "hunter2\n");
    await world.docker("secret", "create", "password", file);
    const label = ["--label", "skep.http.tls=secret:password"];
    const { code, stderr } = await world.tryCreate("own", "own.example.com:8080", ...label);
    expect(code).not.toBe(0);
    expect(stderr).toContain("skep.http.tls");
    expect(stderr).not.toContain("hunter2");
  });
}

/** Returns skepd's files with a private key. */
export async function keysOn(host: Host): Promise<readonly string[]> {
  const { dataRoot, execRoot, logFile } = host.plan;
  const { stdout } = await host.run("grep", "-rlF", "PRIVATE KEY", dataRoot, execRoot, logFile);
  return stdout.split("\n").filter((line) => line !== "");
}
