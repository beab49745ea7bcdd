/** Services, engines and swarms that end early leave nothing behind. */
import { mkdirSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const SERVICES = 60;
/** Catches containers at every stage. */
const LONGEST_LIFE_MS = 300;
/** Exits with 0 on SIGTERM. */
const WILLING = "trap 'exit 0' TERM; while :; do sleep 0.1; done";

describe.skipIf(unavailable(...HOSTS_NEED))("short-lived objects", { timeout: 300_000 }, () => {
  let hosts: Hosts;
  let host: Host;

  beforeAll(async () => {
    hosts = await startHosts({ count: 1, engine: "docker-28" });
    hosts.image();
    host = hosts.first;
    await hosts.init();
  }, 600_000);
  afterAll(() => hosts?.stop());

  const create = (
    name: string,
    flags: readonly string[],
    ...command: string[]
  ): Promise<string> => {
    const quiet = ["--detach", "--quiet", "--no-resolve-image", "--restart-delay", "0s"];
    return host.dockerOk(
      ...["service", "create", "--name", name, ...quiet, ...flags],
      ...[BUSYBOX_IMAGE, ...command],
    );
  };
  const containers = (): Promise<string> => host.engine("ps", "-aq");

  test(`${SERVICES} services removed early leave no container`, LONG, async () => {
    const ContainerSpec = {
      Image: BUSYBOX_IMAGE,
      Command: ["sleep", "100000"],
      StopSignal: "SIGKILL",
    };
    const lives = Array.from({ length: SERVICES }, async (_, index) => {
      const body = { Name: `short-${index}`, TaskTemplate: { ContainerSpec } };
      const { ID } = await host.api<{ ID: string }>("/services/create", { method: "POST", body });
      const removeAt = performance.now() + (index / SERVICES) * LONGEST_LIFE_MS;
      await eventually("its time is over", LONGEST_LIFE_MS, () => performance.now() >= removeAt);
      await host.api(`/services/${ID}`, { method: "DELETE" });
    });
    await Promise.all(lives);
    await eventually("no task is left", 30_000, async () => {
      return (await host.api<unknown[]>("/tasks")).length === 0;
    });
    await eventually("no container is left", 30_000, async () => (await containers()) === "");
  });

  test("on-failure restarts tasks that exited with 0 because the engine stopped", async () => {
    await create("worker", ["--restart-condition", "on-failure"], "sh", "-c", WILLING);
    const tasks = async (): Promise<readonly string[]> =>
      (await host.dockerOk("service", "ps", "worker", "--format", "{{.CurrentState}}")).split("\n");
    await eventually("it runs", 15_000, async () => (await tasks())[0]?.startsWith("Running"));
    await host.stopEngine();
    // For the next test, which so needs no restart of its own.
    const pools = { "default-address-pools": [{ base: "10.0.0.0/16", size: 24 }] };
    mkdirSync(host.file("/etc/docker"), { recursive: true });
    writeFileSync(host.file("/etc/docker/daemon.json"), JSON.stringify(pools));
    await host.startEngine();
    await eventually("another runs", 30_000, async () => {
      const [now, before] = await tasks();
      // Shutdown, if the managers replaced it while the engine was away.
      return now?.startsWith("Running") && /^(Failed|Shutdown)/.test(before ?? "");
    });
    await host.dockerOk("service", "rm", "worker");
  });

  test("overlays avoid the engine's address pool and its newest network", async () => {
    const nextSubnet = async (): Promise<string> => {
      await host.dockerOk("network", "create", "-d", "overlay", "next");
      const format = "{{(index .IPAM.Config 0).Subnet}}";
      const subnet = await host.dockerOk("network", "inspect", "--format", format, "next");
      await host.dockerOk("network", "rm", "next");
      return subnet;
    };
    // Well before the node's next periodic description.
    const isNext = (subnet: string): Promise<unknown> =>
      eventually(`${subnet} is next`, 2_000, async () => (await nextSubnet()) === subnet);
    await isNext("10.1.0.0/24");
    await host.dockerOk("network", "create", "--subnet", "10.1.0.0/24", "local");
    await isNext("10.1.1.0/24");
    await host.dockerOk("network", "rm", "local");
  });

  test("a node leaves a swarm cleanly while a service crashes", LONG, async () => {
    const subnet = ["--subnet", "10.77.0.0/24"];
    await host.dockerOk("network", "create", "-d", "overlay", ...subnet, "net");
    await create("crash", ["--network", "net", "--replicas", "5"], "false");
    await eventually("it has crashed often", 30_000, async () => {
      const states = await host.dockerOk("service", "ps", "crash", "--format", "{{.CurrentState}}");
      return states.split("\n").filter((state) => state.startsWith("Failed")).length >= 10;
    });
    await host.dockerOk("swarm", "leave", "--force");
    // It would give up if the managers kept sending tasks.
    expect(host.log()).not.toContain("gave up waiting for their removal");
    expect(await containers()).toBe("");
    const engineNetworks = await host.engine("network", "ls", "--format", "{{.Name}}");
    expect(engineNetworks.split("\n").sort()).toEqual(["bridge", "host", "none"]);

    await hosts.init();
    await host.dockerOk("network", "create", "-d", "overlay", ...subnet, "net");
    await create("web", ["--network", "net"], "sleep", "100000");
    await eventually("a task runs on the new network", 30_000, async () =>
      (await host.dockerOk("service", "ps", "web", "--format", "{{.CurrentState}}")).startsWith(
        "Running",
      ),
    );
  });
});
