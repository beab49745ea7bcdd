/** The Docker sockets of tasks on every runtime, while daemons and leaders come and go. */
import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { bind, SOCKET } from "../features/api-sockets/sockets/client.ts";
import { ON_SWARM, on } from "../features/swarm/site.ts";
import { BUSYBOX_IMAGE, buildTestImages } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

/** A wait must fail before its test does, because only its error says what was missing. */
const WAIT_MS = 30_000;
const ENGINES = ["docker-28", "podman", "docker-20", "none"] as const;
const READ = ["--label", "skep.api=read"];

const isLeftOut = ON_SWARM || unavailable(...HOSTS_NEED);

describe.skipIf(isLeftOut)("task sockets", { ...LONG, timeout: 240_000 }, () => {
  let hosts: Hosts;

  beforeAll(async () => {
    hosts = await startHosts({ count: 4, managers: 3, engine: ENGINES });
    await hosts.first.runOk("mkdir", "-p", "/etc/docker");
    writeFileSync(hosts.first.file("/etc/docker/daemon.json"), '{"live-restore": true}');
    await hosts.first.stopEngine();
    await hosts.first.startEngine();
    await hosts.node(1).runOk("rm", SOCKET); // Podman has no such file
    for (const host of hosts.nodes.slice(0, 3)) buildTestImages(host.engineAddress);
    await hosts.init();
  }, 600_000);
  afterAll(() => hosts?.stop());

  async function create(name: string, host: Host, ...flags: readonly string[]): Promise<void> {
    const image = host === hosts.node(3) ? "host" : BUSYBOX_IMAGE;
    const quick = ["--detach", "--no-resolve-image", "--stop-signal", "SIGKILL", "--read-only"];
    const all = ["--name", name, ...quick, ...on(host), ...flags];
    await hosts.first.dockerOk("service", "create", ...all, image, "sleep", "100000");
  }

  /** Returns the path of the socket as the service's running task sees it. */
  function socketOf(service: string): Promise<string> {
    return eventually(`${service} runs`, WAIT_MS, async () => {
      const filters = JSON.stringify({ service: [service] });
      const tasks = await hosts.first.api<
        { Status: { State: string; ContainerStatus?: { PID: number } } }[]
      >("/tasks", { query: { filters } });
      const running = tasks.find(({ Status }) => Status.State === "running");
      if (running === undefined) throw new Error(JSON.stringify(tasks.map((one) => one.Status)));
      let pid = String(running.Status.ContainerStatus?.PID);
      // A process task's id is that of `unshare`, whose child starts the command.
      // Before that, the child has short-lived children that mount the task's files.
      if (service.endsWith("-3")) {
        const init = await hosts.node(3).runOk("pgrep", "-P", pid);
        pid = await hosts.node(3).runOk("pgrep", "-P", init, "-x", "sleep");
      }
      return `/proc/${pid}/root${SOCKET}`;
    });
  }

  function get(host: Host, socket: string, path: string): Promise<string> {
    return host.runOk(
      "curl",
      "-sS",
      "--fail-with-body",
      "--unix-socket",
      socket,
      `http://api${path}`,
    );
  }

  function answers(host: Host, socket: string, path: string): Promise<boolean> {
    return eventually(`${host.name} answers ${path}`, WAIT_MS, async () =>
      (await get(host, socket, path)).includes("NodeID"),
    );
  }

  test.each(ENGINES.map((engine, at) => [engine, at] as const))(
    "on %s both kinds of socket outlast skepd",
    async (_engine, at) => {
      const host = hosts.node(at);
      const flags = ["--label", "skep.api=full", ...bind(SOCKET, `${SOCKET},readonly`)];
      await create(`full-${at}`, host, ...flags);
      await create(`read-${at}`, host, ...READ);
      const [full, read] = [await socketOf(`full-${at}`), await socketOf(`read-${at}`)];
      for (const end of [undefined, "stop", "crash"] as const) {
        if (end !== undefined) {
          await host[end]();
          await host.start();
        }
        await answers(host, full, "/info");
        await answers(host, read, "/tasks");
        expect(await get(host, full, "/info")).toContain('"LocalNodeState":"active"');
        await expect(get(host, read, "/secrets")).rejects.toThrow("403");
      }
    },
  );

  test("skep.api=engine finds Podman's socket under Docker's path", async () => {
    await create("own", hosts.node(1), "--label", "skep.api=engine", ...bind(SOCKET));
    expect(await get(hosts.node(1), await socketOf("own"), "/version")).not.toContain("Skep");
  });

  test("a socket outlasts an engine with live-restore, and then skepd", async () => {
    const { first } = hosts;
    const socket = await socketOf("full-0");
    await first.stopEngine();
    await first.startEngine();
    await first.crash();
    await first.start();
    await answers(first, socket, "/tasks");
    expect(await get(first, socket, "/containers/json")).toContain("full-0.1");
  });

  test("a task that one skepd prepared and the next one started outlasts that too", async () => {
    const { first } = hosts;
    await create("late", first, "--restart-delay", "15s", ...bind(SOCKET));
    await socketOf("late");
    await first.dockerOk("kill", "late.1");
    const created = ["ps", "-aq", "--filter", "status=created", "--filter", "name=late"];
    await eventually(
      "the next task is ready",
      WAIT_MS,
      async () => (await first.engine(...created)) !== "",
    );
    await first.crash();
    await first.start();
    const socket = await socketOf("late");
    await answers(first, socket, "/tasks");
    await first.crash();
    await first.start();
    await answers(first, socket, "/tasks");
  });

  test("a worker's task reads on, whichever manager is cut off", async () => {
    const worker = hosts.node(3);
    const socket = await socketOf("read-3");
    for (const manager of hosts.nodes.slice(0, 3)) {
      manager.cut();
      expect(await get(worker, socket, "/nodes")).toContain(manager.name);
      manager.heal();
      await eventually(`${manager.name} is back`, WAIT_MS, () => manager.dockerOk("node", "ls"));
    }
  });

  test("a slow reader gets the whole of a long answer", async () => {
    const labels = ["a", "b", "c"].flatMap((key) => ["--label", `${key}=${"x".repeat(100_000)}`]);
    const worker = hosts.node(3);
    for (let at = 0; at < 8; at++) await create(`big-${at}`, worker, "--replicas", "0", ...labels);
    const curl = `curl -sS --fail --limit-rate 1M --unix-socket ${await socketOf("read-3")}`;
    const names = await worker.runOk("sh", "-c", `${curl} http://api/services | grep -o big-.`);
    expect(names.split("\n")).toHaveLength(8);
  });
});
