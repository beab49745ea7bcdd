/** Services start in order, and running tasks spread to nodes that come back. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestCluster } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const CREATE = ["service", "create", "--quiet", "--detach", "--no-resolve-image"];

describe.skipIf(unavailable("docker"))("order and balance", () => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 3, workers: 0 });
  });
  afterAll(() => cluster?.stop());

  /** Lines of `docker service ps` for tasks that should run. */
  const tasks = async (service: string, format: string): Promise<readonly string[]> => {
    const wanted = ["--filter", "desired-state=running", "--no-trunc", "--format", format];
    const leader = await cluster.leader();
    return (await leader.dockerOk("service", "ps", service, ...wanted)).split("\n").sort();
  };
  const spread = async (): Promise<readonly number[]> => {
    const lines = await tasks("web", "{{.Node}} {{.CurrentState}}");
    const running = lines.filter((line) => line.includes(" Running "));
    return cluster.nodes.map(({ name }) => running.filter((line) => line.startsWith(name)).length);
  };

  test("a rebalance goes on when the leader dies, and a second one moves nothing", async () => {
    const away = cluster.node(2);
    const leader = await cluster.leader();
    expect(leader).not.toBe(away);
    await leader.dockerOk("node", "update", "--availability", "drain", away.name);
    const flags = ["--name", "web", "--replicas", "12", "--stop-grace-period", "1s"];
    await leader.dockerOk(...CREATE, ...flags, "host", "sleep", "100000");
    await eventually("twelve run", 20_000, async () => (await spread()).join() === "6,6,0");
    await leader.dockerOk("node", "update", "--availability", "active", away.name);
    const planned = await leader.skepOk("rebalance", "--dry-run", "web");
    expect(planned.split("\n").filter((line) => line.endsWith(away.name))).toHaveLength(4);
    expect(await spread()).toEqual([6, 6, 0]);

    await leader.skepOk("rebalance", "--detach", "web");
    for (const pid of leader.childPids("manager/main")) process.kill(pid, "SIGKILL");
    await eventually("four run on each node", 20_000, async () => {
      const counts = await spread();
      expect(counts.reduce((sum, count) => sum + count)).toBeGreaterThanOrEqual(12);
      return counts.join() === "4,4,4";
    });
    const moved = await tasks("web", "{{.Name}} {{.Node}}");
    const printed = planned.split("\n").map((line) => line.replace(/ +\S+ +/, " "));
    expect(moved.filter((line) => line.endsWith(away.name))).toEqual(printed.slice(1).sort());
    await eventually("nothing is left to move", 10_000, async () => {
      const said = await (await cluster.leader()).skepOk("rebalance", "web");
      return said === "Nothing to move.";
    });
  });

  test("a service starts after another one, and says what it waits for", async () => {
    const leader = await cluster.leader();
    const stack = ["--label", "com.docker.stack.namespace=shop"];
    const after = ["--label", "skep.after=db:started"];
    await leader.dockerOk(
      ...CREATE,
      ...stack,
      ...after,
      "--name",
      "shop_web",
      "host",
      "sleep",
      "9",
    );
    await eventually("it waits", 10_000, async () => {
      const [reason] = await tasks("shop_web", "{{.CurrentState}} {{.Error}}");
      return /^Pending .*waits for shop_db: started/.test(reason ?? "");
    });
    const circle = ["--label", "skep.after=web:started", "--name", "shop_db"];
    const refused = await leader.docker(...CREATE, ...stack, ...circle, "host", "sleep", "9");
    expect(refused.stderr).toContain("shop_db → shop_web → shop_db");
    await leader.dockerOk(...CREATE, ...stack, "--name", "shop_db", "host", "sleep", "100000");
    await eventually("it runs", 10_000, async () => {
      const [state] = await tasks("shop_web", "{{.CurrentState}}");
      return state?.startsWith("Running");
    });
  });
});
