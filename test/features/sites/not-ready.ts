/** Where a task or an edge can't serve, no client gets a 502, and the operator learns why. */
import { spawn } from "node:child_process";
import { afterEach, expect, test } from "vitest";
import { LONG } from "../../lib/later.ts";
import { SITE_HEALTH } from "../../lib/site/image.ts";
import { eventually } from "../../lib/wait.ts";
import { BYSTANDER, on, WAIT_MS, type World } from "./world.ts";

const SPREAD = ["--replicas=2", "--replicas-max-per-node=1", "--constraint=node.role==worker"];

export function notReady(use: () => World): void {
  afterEach(() => use().removeServices());

  /** Waits until both tasks of a service with `SPREAD` have answered through each edge. */
  async function bothAnswer(world: World, host: string): Promise<void> {
    await world.served(host);
    for (const edge of world.edges) {
      const tasks = new Set<string>();
      await eventually("both tasks answer", WAIT_MS, async () => {
        return tasks.add((await world.echo(host, edge)).task).size === 2;
      });
    }
  }

  test("a task that does not listen gets no request: the site shows a 503 page", async () => {
    const world = use();
    await world.create("deaf", "deaf.example.com:8081");
    const [{ body = "" } = {}] = await world.served("deaf.example.com", world.edges, 503);
    expect(body).not.toMatch(/haproxy/i);
    await world.listed(/deaf\.example\.com.*8081/);
    await world.update("deaf", "--label-add", "skep.http=deaf.example.com:8080");
    await world.served("deaf.example.com");
  });

  test("an unhealthy task's replacement fails no request", LONG, async () => {
    const world = use();
    await world.create("sick", "sick.example.com:8080", ...SPREAD, ...SITE_HEALTH);
    await bothAnswer(world, "sick.example.com");
    const before = JSON.stringify((await world.runningTasks("sick")).map(({ ID }) => ID));
    await world.expectNoFailure(world.posts("sick.example.com"), async () => {
      await world.echo("sick.example.com/?healthy=no");
      await eventually("the task is replaced", 2 * WAIT_MS, async () => {
        const ids = (await world.runningTasks("sick")).map(({ ID }) => ID);
        return ids.length === 2 && JSON.stringify(ids) !== before;
      });
    });
  });

  test("a server that closes idle connections fails no request", LONG, async () => {
    const world = use();
    await world.create("terse", "terse.example.com:8080", "--env", "KEEP_ALIVE_MS=1");
    await world.served("terse.example.com");
    // Node.js closes a second after that time, so the pauses end around the close.
    const loads = world.edges.flatMap((edge) =>
      Array.from({ length: 20 }, (_, i) => ({
        ...world.visit("terse.example.com", edge),
        kind: "kept" as const,
        pauseMs: 990 + i,
      })),
    );
    await world.expectNoFailure(loads, async () => {
      for (let i = 0; i < 15; i++) await world.echo(`${BYSTANDER}/?wait=1000`);
    });
  });

  test("the requests for a dead node's task go to the other task", LONG, async () => {
    const world = use();
    await world.create("half", "half.example.com:8080", ...SPREAD);
    await bothAnswer(world, "half.example.com");
    // A request on a connection to the node would be lost with it. So the load starts afterwards,
    // and after the edges have closed their idle connections.
    for (const edge of world.edges) {
      await eventually(`${edge.name} has no connection to a task`, WAIT_MS, async () => {
        return (await edge.runOk("ss", "-Htn", "state", "established", "dport = :8080")) === "";
      });
    }
    world.worker.powerOff();
    try {
      const { byTask, slowestMs } = await world.expectNoFailure(
        world.posts("half.example.com"),
        () =>
          eventually("the node is down", 2 * WAIT_MS, async () => {
            return (await world.docker("node", "ls", "--format", "{{.Status}}")).includes("Down");
          }),
      );
      console.log(`a dead node: the slowest answer took ${slowestMs} ms`);
      expect(Object.keys(byTask)).toEqual([expect.stringContaining(world.edge.name)]);
    } finally {
      await world.worker.powerOn();
    }
    await bothAnswer(world, "half.example.com");
  });

  test("a taken port 443 is named, and the edge serves when it is free", async () => {
    const world = use();
    const { worker } = world;
    const [command = "", ...words] = [...worker.enter, "busybox", "httpd", "-f", "-p", "443"];
    const other = spawn(command, words, { stdio: "ignore" });
    try {
      await eventually("the port is taken", WAIT_MS, async () => {
        return (await worker.runOk("ss", "-Hltn", "sport = 443")) !== "";
      });
      await world.docker("node", "update", "--label-add", "skep.edge=on", worker.name);
      await world.listed(/host-3.*443/);
      const { stdout, stderr } = await world.tryCreate("late", "late.test:8080", ...on(worker));
      expect(stdout + stderr).toMatch(/host-3.*443/);
      const doctor = await worker.skep("network", "doctor");
      expect(doctor.stdout).toMatch(/edge.*\b443\b.*Free the port/);
      other.kill("SIGKILL");
      await world.served(BYSTANDER, [worker]);
    } finally {
      other.kill("SIGKILL");
      await world.docker("node", "update", "--label-rm", "skep.edge", worker.name);
    }
  });
}
