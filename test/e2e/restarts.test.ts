/** skepd stops for an upgrade and on shutdown. */
import { mkdirSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

/** Longer than a silent node may be away. */
const AWAY_MS = 5_000;
const ENGINE_AWAY_MS = 1_500;

describe.skipIf(unavailable(...HOSTS_NEED))("skepd", { timeout: 300_000 }, () => {
  let hosts: Hosts;

  beforeAll(async () => {
    hosts = await startHosts({ count: 3, managers: 3, engine: "docker-28" });
    hosts.image();
    await hosts.init();
    const flags = ["--detach", "--no-resolve-image", "--quiet", "--replicas", "6"];
    const service = ["service", "create", "--name", "web", "--stop-signal", "SIGKILL", ...flags];
    await hosts.first.dockerOk(...service, BUSYBOX_IMAGE, "sleep", "100000");
    await runs(hosts.first, 6);
  }, 600_000);
  afterAll(() => hosts?.stop());

  const runs = (asked: Host, count: number): Promise<readonly string[]> =>
    eventually(`${count} tasks run`, 30_000, async () => {
      const tasks = await taskIds(asked);
      return tasks.length === count ? tasks : undefined;
    });
  const taskIds = async (asked: Host): Promise<readonly string[]> => {
    const format = ["--filter", "desired-state=running", "--format", "{{.ID}} {{.CurrentState}}"];
    const lines = (await asked.dockerOk("service", "ps", "web", ...format)).split("\n");
    return lines.filter((line) => line.includes(" Running")).sort();
  };
  const ids = (tasks: readonly string[]): readonly string[] =>
    tasks.map((task) => task.split(" ")[0] ?? "").sort();
  const containers = async (host: Host): Promise<string> =>
    (await host.engine("ps", "-q", "--filter", "label=com.docker.swarm.service.name=web"))
      .split("\n")
      .sort()
      .join();
  const stateOf = async (asked: Host, host: Host): Promise<string> => {
    const lines = await asked.dockerOk("node", "ls", "--format", "{{.Hostname}} {{.Status}}");
    const line = lines.split("\n").find((one) => one.startsWith(`${host.name} `));
    return line?.split(" ")[1] ?? "";
  };
  const messageOf = (asked: Host, host: Host): Promise<string> =>
    asked.dockerOk("node", "inspect", "--format", "{{.Status.Message}}", host.name);
  const other = (host: Host): Host => {
    const found = hosts.nodes.find((one) => one !== host);
    if (found === undefined) throw new Error("there is one host only");
    return found;
  };
  const stop = async (host: Host): Promise<number> => {
    const from = performance.now();
    await host.stop();
    return performance.now() - from;
  };

  test.each(["the leader", "another manager"])(
    "replaces no task when it restarts on %s",
    async (who) => {
      const leader = await hosts.leader();
      const host = who === "the leader" ? leader : other(leader);
      const asked = other(host);
      const before = await runs(asked, 6);
      const running = await containers(host);
      expect(running).not.toBe("");
      const tookMs = await stop(host);
      console.log(`stopped after ${Math.round(tookMs)} ms`);
      await eventually("another leads", 10_000, async () => (await hosts.leader()) !== host);
      const stopped = performance.now();
      const states = new Set<string>();
      await eventually("it is away for longer than a silent node may be", AWAY_MS, async () => {
        states.add(await stateOf(asked, host));
        return performance.now() - stopped > AWAY_MS;
      });
      expect([...states]).toEqual(["Disconnected"]);
      expect(await messageOf(asked, host)).toMatch(
        /^its agent restarts and its tasks run on; down if/,
      );
      await host.start();
      await eventually("it is ready", 15_000, async () => (await stateOf(asked, host)) === "Ready");
      expect(ids(await runs(asked, 6))).toEqual(ids(before));
      expect(await containers(host)).toBe(running);
    },
  );

  test(
    "has its tasks replaced at once when only its engine stops, and returns with it",
    LONG,
    async () => {
      const [asked, host] = [hosts.first, hosts.node(1)];
      const lost = (await containers(host)).split(",").length;
      const before = ids(await runs(asked, 6));
      await host.stopEngine();
      const after = await eventually("six run on the others", 15_000, async () => {
        const tasks = ids(await runs(asked, 6));
        return tasks.filter((id) => !before.includes(id)).length === lost && tasks;
      });
      expect(await stateOf(asked, host)).toBe("Down");
      expect(await messageOf(asked, host)).toBe("the machine or its container engine shuts down");
      await host.startEngine();
      await eventually("it is ready", 10_000, async () => (await stateOf(asked, host)) === "Ready");
      expect(ids(await runs(asked, 6))).toEqual(after);
      // The next tests need tasks on every node.
      await asked.dockerOk("service", "scale", "--detach", "web=4");
      await runs(asked, 4);
      await asked.dockerOk("service", "scale", "--detach", "web=6");
      await runs(asked, 6);
      expect(await containers(host)).not.toBe("");
    },
  );

  test("keeps its tasks while an engine with live-restore restarts", async () => {
    const host = hosts.first;
    mkdirSync(host.file("/etc/docker"), { recursive: true });
    writeFileSync(host.file("/etc/docker/daemon.json"), JSON.stringify({ "live-restore": true }));
    await host.runOk("sh", "-c", `kill -HUP $(cat ${host.folder}/engine/dockerd.pid)`);
    await eventually("the engine has read its settings", 5_000, async () => {
      return (await host.engine("info", "--format", "{{.LiveRestoreEnabled}}")) === "true";
    });
    const before = ids(await runs(host, 6));
    const running = await containers(host);
    await host.stopEngine();
    const stopped = performance.now();
    const states = new Set<string>();
    await eventually("skepd has missed the engine several times", AWAY_MS, async () => {
      states.add(await stateOf(host, host));
      return performance.now() - stopped > ENGINE_AWAY_MS;
    });
    expect([...states]).toEqual(["Ready"]);
    await host.startEngine();
    expect(await containers(host)).toBe(running);
    // When skepd has noticed this container's end, it has seen the others too.
    await host.engine("kill", running.split(",")[0] ?? "");
    const replaced = await eventually("the killed task is replaced", 15_000, async () => {
      const added = ids(await runs(host, 6)).filter((id) => !before.includes(id));
      return added.length > 0 && added;
    });
    expect(replaced).toHaveLength(1);
  });

  test("does not interrupt a command in a task when the leader fails", async () => {
    const leader = await hosts.leader();
    const asked = other(leader);
    const node = hosts.nodes.find((one) => one !== leader && one !== asked)?.name ?? "";
    const filters = ["--filter", "desired-state=running", "--filter", `node=${node}`];
    const names = await asked.dockerOk("service", "ps", "web", ...filters, "--format", "{{.Name}}");
    const task = names.split("\n")[0] ?? "";
    const command = asked.docker("exec", task, "sh", "-c", "echo begun; sleep 4; exit 3");
    await eventually("the command runs", 5_000, async () =>
      (await asked.dockerOk("top", task)).includes("sleep 4"),
    );
    await leader.crash();
    // A new command waits for the next leader.
    expect(await asked.dockerOk("exec", task, "echo", "next")).toBe("next");
    expect(await command).toMatchObject({ code: 3, stdout: "begun\n" });
    await leader.start();
  });

  test("has its tasks replaced at once when its machine shuts down", async () => {
    const leader = await hosts.leader();
    const host = other(leader);
    // A skepd that has just started has no session in which to say goodbye.
    await eventually("it is ready", 10_000, async () => (await stateOf(leader, host)) === "Ready");
    const jobs = "812 shutdown.target start waiting";
    await host.runOk(
      "sh",
      "-c",
      `printf '#!/bin/sh\\necho "${jobs}"\\n' > /usr/local/sbin/systemctl`,
    );
    await host.runOk("chmod", "+x", "/usr/local/sbin/systemctl");
    await stop(host);
    const states = await stateOf(leader, host);
    await eventually("six run on the others", 5_000, async () => {
      const format = [
        "--filter",
        "desired-state=running",
        "--format",
        "{{.Node}} {{.CurrentState}}",
      ];
      const lines = (await leader.dockerOk("service", "ps", "web", ...format)).split("\n");
      return (
        lines.length === 6 &&
        lines.every((line) => line.includes(" Running") && !line.startsWith(host.name))
      );
    });
    expect(states).toBe("Down");
    expect(await messageOf(leader, host)).toBe("the machine or its container engine shuts down");
  });
});
