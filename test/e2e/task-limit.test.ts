/** The limit on tasks, with real managers that have small heaps. */
import { afterEach, describe, expect, test, vi } from "vitest";
import { SKEPD, TestCluster, type TestNode } from "../lib/cluster.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { releaseProgram, releaseUnavailable } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";

const SOON_MS = 15_000;
const FLAGS = ["--runtime", "fake"];
const CREATE = ["service", "create", "--detach", "--no-resolve-image", "--name"];

async function restart(node: TestNode, heapMib: number): Promise<void> {
  await node.crash();
  vi.stubEnv("NODE_OPTIONS", `--max-old-space-size=${heapMib}`);
  await node.start().finally(() => vi.unstubAllEnvs());
}

describe.skipIf(unavailable("docker"))("the limit on tasks", () => {
  let cluster: TestCluster | undefined;
  afterEach(() => cluster?.stop());

  test("follows from a follower's heap, is the same at every manager, and can be set", async () => {
    cluster = await TestCluster.start({ managers: 3, workers: 0, flags: FLAGS });
    const [leader, small, other] = [cluster.node(0), cluster.node(1), cluster.node(2)];
    await restart(small, 128);
    for (const node of cluster.nodes) {
      await eventually(`${node.name} knows the limit`, SOON_MS, async () =>
        /Limit: \d{4} tasks \(auto\)[\s\S]*heap on manager-2/.test(
          (await node.skep("settings", "get", "task-limit")).stderr,
        ),
      );
    }
    await other.dockerOk(...CREATE, "web", "fake/fast:1");
    const typo = ["service", "scale", "--detach", "web=1000000"];
    const refusal = /Replicas: 1000000: expected at most \d{4}, because .* heap on manager-2/;
    expect((await other.docker(...typo)).stderr).toMatch(refusal);
    expect((await other.skep("plan", "--", "docker", ...typo)).stderr).toMatch(refusal);
    const set = ["settings", "set", "task-limit"];
    expect(await other.skepOk(...set, "3")).toBe("3");
    expect((await leader.docker("service", "scale", "--detach", "web=4")).stderr).toContain(
      "expected at most 3",
    );
    expect((await other.skep(...set, "0")).code).toBe(2);
    expect(await other.skepOk(...set, "auto")).toBe("auto");
  });

  test.skipIf(releaseUnavailable("0.2.0"))(
    "a small manager takes over a million replicas that 0.2.0 had begun to create",
    { ...LONG, timeout: 600_000 },
    async () => {
      const program = await releaseProgram("0.2.0");
      cluster = await TestCluster.start({ managers: 1, workers: 0, flags: FLAGS, program });
      const node = cluster.first;
      const shows = (line: string): Promise<boolean> =>
        eventually(line, SOON_MS, async () =>
          (await node.dockerOk("service", "ls", "--format", "{{.Name}} {{.Replicas}}"))
            .split("\n")
            .includes(line),
        );
      await node.dockerOk(...CREATE, "db", "fake/fast:1");
      await shows("db 1/1");
      const nowhere = ["--constraint", "node.labels.zone==none"];
      await node.dockerOk(...CREATE, "web", "--replicas", "1000000", ...nowhere, "fake/fast:1");
      // An entry creates or explains 250 tasks, so this is about 20,000 tasks.
      await eventually("0.2.0 has created many tasks", 60_000, async () => {
        return (await node.api<{ Applied: number }>("/skep/v1/raft/status")).Applied > 160;
      });

      node.program = SKEPD;
      await restart(node, 64);
      await shows("web 0/1000000");
      const reason = /web asks for 1000000 tasks and gets no new ones beyond \d+,/;
      const info = await node.docker("info");
      expect(info.stdout + info.stderr).toMatch(reason);
      expect(await node.skepOk("why", "web")).toMatch(reason);
      await node.dockerOk("service", "update", "--force", "--update-monitor", "100ms", "db");
      await node.dockerOk("service", "scale", "--detach", "web=1");
      await eventually("web has one task", SOON_MS, async () => {
        return (await node.dockerOk("service", "ps", "-q", "web")).split("\n").length === 1;
      });
      expect(node.log()).toContain("deleting waiting tasks beyond the limit");
      expect(node.log()).not.toContain("skep-manager ended");
    },
  );
});
