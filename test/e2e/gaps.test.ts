/** A node that is out of touch for a while, on real engines. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 40_000;

describe.skipIf(unavailable(...HOSTS_NEED))("a node out of touch", { timeout: 300_000 }, () => {
  let hosts: Hosts;
  let manager: Host;
  let worker: Host;

  const create = (name: string, ...flags: string[]) =>
    manager.dockerOk(
      ...["service", "create", "--detach", "--no-resolve-image", "--name", name, ...flags],
      ...["--network", "net", "--stop-signal", "SIGKILL", BUSYBOX_IMAGE, "sleep", "100000"],
    );
  const lines = (text: string) => text.split("\n").filter(Boolean).sort();
  const replicas = async () =>
    lines(await manager.dockerOk("service", "ls", "--format", "{{.Name}} {{.Replicas}}")).join();
  const WHOLE = "all 3/3,once 1/1,pinned 1/1,single 1/1,web 3/3";
  const isWhole = () =>
    eventually("all replicas run", WAIT_MS, async () => (await replicas()) === WHOLE);
  const names = async (host: Host) => lines(await host.engine("ps", "--format", "{{.Names}}"));
  const containers = () => Promise.all(hosts.nodes.map(names));
  const tasks = async (service: string) => {
    const format = "{{.Node}} {{.DesiredState}} {{.Error}}";
    return lines(
      await manager.dockerOk("service", "ps", "--no-trunc", "--format", format, service),
    );
  };
  /** The gap is the input here, so its length is fixed. */
  async function gap(host: Host, ms: number, meanwhile = async () => {}): Promise<void> {
    host.cut();
    const over = new Promise((resolve) => setTimeout(resolve, ms)).then(() => host.heal());
    await Promise.all([meanwhile(), over]);
  }
  const addresses = async (service: string) => {
    const [asking = ""] = (await names(manager)).filter((name) => name.startsWith("all."));
    const { stdout } = await manager.docker(
      "exec",
      asking,
      "nslookup",
      "-type=a",
      `tasks.${service}.`,
    );
    return stdout.split("\n").filter((line) => /^Address: [\d.]+$/.test(line.trim())).length;
  };

  beforeAll(async () => {
    hosts = await startHosts({ count: 3, engine: ["docker-28", "docker-28", "podman"] });
    [manager, worker] = [hosts.first, hosts.node(1)];
    hosts.image();
    await hosts.init();
    await manager.dockerOk("network", "create", "--driver", "overlay", "net");
    await create("all", "--mode", "global");
    await create("web", "--replicas", "3");
    const here = `node.hostname==${worker.name}`;
    await create("pinned", "--constraint", here);
    await create("single", "--constraint", here);
    await create("once", "--constraint", here, "--label", "skep.failover=never");
    await isWhole();
    for (const name of ["single", "once"]) {
      await manager.dockerOk("service", "update", "--detach", "--constraint-rm", here, name);
    }
  }, 600_000);
  afterAll(() => hosts?.stop());

  test("keeps every container through a gap of 13 s, and the replacement goes", async () => {
    const before = await containers();
    await gap(worker, 13_000, async () => {
      await eventually(
        "web has a replacement",
        12_000,
        async () =>
          (await replicas()) === "all 2/2,once 0/1,pinned 0/1,single 0/1,web 3/3" &&
          (await tasks("web")).length === 4,
      );
      expect(await tasks("single")).toEqual([
        'host-2 Running "node host-2 is down; unless it returns, another task takes over after 15 s"',
      ]);
      // Of a service's last tasks none leaves its names.
      expect([await addresses("all"), await addresses("single")]).toEqual([2, 1]);
      expect(await manager.curl(`http://${manager.plan.metricsAddr}/metrics`)).toMatch(
        /skep_service_replicas_running\{.*service="single"\} 0\n/,
      );
    });
    await isWhole();
    await expect.poll(containers).toEqual(before);
  });

  test("replaces nothing when it is the only manager", LONG, async () => {
    const before = await containers();
    const known = await tasks("web");
    await gap(manager, 8_000);
    await eventually(
      "every node has a session again",
      WAIT_MS,
      async () => (await manager.docker("service", "logs", "all")).code === 0,
    );
    await isWhole();
    expect(await containers()).toEqual(before);
    expect(await tasks("web")).toEqual(known);
  });

  test("loses only what was replaced after a long gap", LONG, async () => {
    worker.cut();
    await eventually(
      "two tasks are replaced",
      WAIT_MS,
      async () =>
        [...(await tasks("single")), ...(await tasks("web"))].filter((line) =>
          line.startsWith("host-2 Shutdown"),
        ).length === 2,
    );
    const kept = (await names(worker)).filter((name) => !/^(single|web)\./.test(name));
    expect(await tasks("once")).toEqual([expect.stringContaining("docker node rm host-2")]);
    worker.heal();
    await isWhole();
    await expect.poll(() => names(worker)).toEqual(kept);
    expect(kept).toHaveLength(3);
  });

  test.each([1, 2])(
    "uses up no restart attempt by power cuts or kills, engine %i",
    LONG,
    async (index) => {
      const host = hosts.node(index);
      const name = `limited-${index}`;
      const policy = ["--restart-condition", "on-failure", "--restart-max-attempts", "1"];
      await create(
        name,
        "--constraint",
        `node.hostname==${host.name}`,
        "--restart-delay",
        "1s",
        ...policy,
      );
      let last = "";
      const next = async () => {
        last = await eventually("another task runs", WAIT_MS, async () =>
          (await names(host)).find((one) => one.startsWith(`${name}.`) && one !== last),
        );
        return last;
      };
      for (const _ of [1, 2]) await next().then(() => host.reboot());
      for (const _ of [1, 2]) await host.engine("kill", await next());
      await next();
      expect((await tasks(name)).filter((line) => line.includes("Running"))).toHaveLength(1);
    },
  );

  test("keeps the spec that worked through a power cut during a broken deploy", LONG, async () => {
    const check = ["--health-cmd", 'test "$V" = 1', "--health-interval", "1s"];
    const here = ["--constraint", `node.hostname==${worker.name}`];
    const rules = ["--health-retries", "600", "--update-order", "start-first"];
    await create("site", "--env", "V=1", ...check, ...here, ...rules);
    const states = async () => {
      const rows = await worker.engine("ps", "--filter", "name=site.", "--format", "{{.Status}}");
      return lines(rows.replace(/^.*\(|\)$/gm, "")).join();
    };
    const shows = (wanted: string) =>
      eventually(`site is ${wanted}`, WAIT_MS, async () => (await states()) === wanted);
    await shows("healthy");
    await manager.dockerOk("service", "update", "--detach", "--env-add", "V=2", "site");
    await shows("health: starting,healthy");
    await worker.reboot();
    await shows("health: starting,healthy");
    await expect.poll(replicas).toContain("site 1/1");
  });
});
