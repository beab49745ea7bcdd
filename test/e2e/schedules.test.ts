/** Scheduled jobs through the stock docker CLI, a stack file and `skep cron`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestCluster, type TestNode } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const EVERY_TWO_SECONDS = ["--label", "skep.cron=*/2 * * * * *"];
const AT_NEW_YEAR = ["--label", "skep.cron=0 0 1 1 *", "--label", "skep.cron.timezone=Asia/Tokyo"];
const PERIOD_MS = 2_000;

interface Run {
  readonly DueAt?: string;
  readonly StartedAt?: string;
  readonly Result: string;
}

describe.skipIf(unavailable("docker"))("scheduled jobs", () => {
  let cluster: TestCluster;
  let node: TestNode;

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 3, workers: 0 });
    node = cluster.node(2);
  });
  afterAll(() => cluster?.stop());

  const create = (name: string, labels: readonly string[], ...command: readonly string[]) =>
    node.dockerOk(
      ...["service", "create", "--quiet", "--mode", "replicated-job", "--name", name],
      ...["--restart-condition", "none", ...labels, "host", ...command],
    );
  const historyOf = async (name: string): Promise<readonly Run[]> =>
    JSON.parse(await node.skepOk("cron", "history", "--json", name));

  test("docker does not wait for the first run, and shows when it is", async () => {
    await create("yearly", AT_NEW_YEAR, "true");
    expect(await node.dockerOk("service", "inspect", "--pretty", "yearly")).toMatch(
      /next run at \d{4}-01-01 00:00 Asia\/Tokyo/,
    );
    const format = "{{.Name}} {{.Replicas}}";
    expect(await node.dockerOk("service", "ls", "--format", format)).toBe(
      "yearly 0/1 (0/1 completed)",
    );
    await node.dockerOk("service", "update", "--env-add", "A=1", "yearly");
    expect(await historyOf("yearly")).toEqual([]);
    const refused = await node.docker("service", "create", ...EVERY_TWO_SECONDS, "host", "true");
    expect(refused.stderr).toContain('Labels["skep.cron"]: replicated: expected a service of');
  });

  test("a stack file has them too", async () => {
    const file = join(cluster.folder, "stack.json");
    const labels = { "skep.cron": "@yearly" };
    const backup = { image: "host", command: "true", deploy: { mode: "replicated-job", labels } };
    writeFileSync(file, JSON.stringify({ version: "3.8", services: { backup } }));
    await node.dockerOk("stack", "deploy", "--detach=false", "-c", file, "shop");
    expect(await node.skepOk("cron", "ls")).toMatch(/shop_backup +@yearly +\d{4}-.+, in /);
  });

  test("a typed schedule is stored clean, and each CLI prints its next runs", async () => {
    const flags = ["--quiet", "--mode", "replicated-job", "--name", "typed"];
    const label = ["--label", "Skep.cron=CRON_TZ=Asia/Tokyo 0 0 1 January * # new year"];
    const created = await node.docker("service", "create", ...flags, ...label, "host", "true");
    expect(created.stdout).toMatch(/^\w+\n$/);
    expect(created.stderr).toMatch(/next runs: \w+ \d{4}-01-01 00:00, .* \(Asia\/Tokyo\)/);
    const updated = await node.skep(
      "service",
      "update",
      "--label-add",
      "skep.cron=yearly",
      "typed",
    );
    expect(updated.stderr).toMatch(/^next runs: /);
    expect(await node.skepOk("cron", "ls")).toContain("@yearly Asia/Tokyo");
  });

  test("run by hand, with the exit code of the job", async () => {
    await create("fails", AT_NEW_YEAR, "false");
    await node.skepOk("cron", "run", "yearly");
    expect(await node.skep("cron", "run", "fails")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("failed"),
    });
    expect(await historyOf("fails")).toMatchObject([{ Result: "failed" }]);
  });

  test("run once a tick while the leader is killed", async () => {
    await create("often", EVERY_TWO_SECONDS, "true");
    const runsTwice = (sinceMs: number): Promise<unknown> =>
      eventually("it runs", 20_000, async () => {
        const runs = await historyOf("often");
        return runs.filter(({ StartedAt = "" }) => Date.parse(StartedAt) > sinceMs).length > 1;
      });
    await runsTwice(0);
    const leader = await eventually("there is a leader", 10_000, async () => {
      const format = "{{.Hostname}} {{.ManagerStatus}}";
      const lines = (await node.dockerOk("node", "ls", "--format", format)).split("\n");
      return lines.find((line) => line.endsWith("Leader"))?.split(" ")[0];
    });
    if (leader === node.name) node = cluster.node(1);
    await cluster.named(leader).crash();
    await runsTwice(Date.now());
    await node.skepOk("cron", "pause", "often");
    expect(await node.skepOk("cron", "ls")).toMatch(/often .+ paused +\w+, /);
    const due = (await historyOf("often")).map(({ DueAt = "" }) => Date.parse(DueAt));
    // The newest run is the first.
    const gaps = due.slice(1).map((at, i) => (due[i] ?? 0) - at);
    expect(new Set(gaps)).toEqual(new Set([PERIOD_MS]));
    const tasks = await node.dockerOk("service", "ps", "-q", "often");
    expect(tasks.split("\n").length).toBeLessThanOrEqual(5);
  });
});
