/** `skep plan`, `diff` and `why` with the real docker CLI. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ApiNode } from "../../shared/domain/api/api-types.ts";
import type { PlannedService, PlanReport } from "../../shared/domain/api/plan-report.ts";
import { TestCluster, type TestNode } from "../lib/cluster.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

/** Docker creates the services in any order: a global one changes no ranking of nodes. */
const stack = (tag: string, replicas: number): string => `
services:
  web:
    image: host
    command: ["sleep", "100000"]
    environment: { TAG: "${tag}" }
    deploy: { replicas: ${replicas} }
  every:
    image: host
    command: ["sleep", "100000"]
    configs: [settings]
    deploy: { mode: global }
configs:
  settings: { file: ./settings }
`;

describe.skipIf(unavailable("docker"))("plans", () => {
  let cluster: TestCluster;
  let folder: string;
  let file: string;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "skep-plans-"));
    file = join(folder, "shop.yml");
    writeFileSync(join(folder, "settings"), "colour = blue\n");
    writeFileSync(file, stack("1", 5));
    cluster = await TestCluster.start({ managers: 3, workers: 0 });
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const deploy = (): readonly string[] => [
    ...["docker", "stack", "deploy", "--resolve-image", "never", "-c", file, "shop"],
  ];
  const contents = (node: TestNode): Promise<readonly unknown[]> =>
    Promise.all(
      ["/services", "/tasks", "/configs", "/networks"].map((path) => node.api<unknown>(path)),
    );
  const placements = async (node: TestNode): Promise<readonly string[]> => {
    const format = "{{.Name}} {{.Node}}";
    const flags = ["--filter", "desired-state=running", "--format", format];
    return (await node.dockerOk("service", "ps", ...flags, "shop_web")).split("\n").sort();
  };

  test("a plan changes nothing, and the tasks then land where it said", async () => {
    const node = cluster.node(1);
    const before = await contents(node);
    const report = JSON.parse(await node.skepOk("plan", "--json", "--", ...deploy())) as PlanReport;
    expect(await contents(node)).toEqual(before);
    const web = report.Objects.find(({ Name }) => Name === "shop_web") as PlannedService;
    const planned = web.Tasks.map(({ Name, To }) => `${Name} ${To}`);
    expect(planned).toHaveLength(5);
    await node.dockerOk(...deploy().slice(1));
    await eventually("all tasks have a node", 15_000, async () => {
      const real = await placements(node);
      return real.length === 5 && real.every((line) => / \S/.test(line));
    });
    expect(await placements(node)).toEqual([...planned].sort());
    const again = await node.skep("plan", "--exit-code", ...deploy());
    expect(again).toMatchObject({ code: 0, stdout: "Nothing would change.\n" });
  });

  test("a diff shows fields, and --exit-code tells CI", async () => {
    writeFileSync(file, stack("2", 4));
    const flags = ["--resolve-image", "never", "-c", file, "shop"];
    const diff = await cluster.first.skep("diff", "--exit-code", ...flags);
    expect(diff.stdout.split("\n")).toEqual([
      "~ service shop_web",
      "    Replicas  5 → 4",
      "    Env.TAG   [hidden] → [hidden]",
      "",
    ]);
    expect(diff.code).toBe(2);
    expect(await cluster.first.skepOk("diff", "--show-values", ...flags)).toContain("1 → 2");
  });

  test("no wrong command line looks like a change", async () => {
    const codeOf = async (...args) => (await cluster.first.skep(...args)).code;
    expect(await codeOf("diff", "--exit-code", "--build", "--no-build")).toBe(1);
    expect(await codeOf("diff", "--exit-code", "--biuld")).toBe(1);
    expect(await codeOf("--biuld", "diff", "--exit-code")).toBe(1);
    expect(await codeOf("-H", "nowhere", "plan", "--exit-code", "true")).toBe(1);
    expect(await codeOf("up", "--biuld", "diff")).toBe(2);
  });

  test("a client that waits ends, and says what would not fit", async () => {
    const create = ["docker", "service", "create", "--name", "huge", "--reserve-cpu", "900"];
    const huge = await cluster.first.skep("plan", ...create, "host", "sleep", "9");
    expect(huge.stdout).toContain("! huge.1 would not run: no suitable node (insufficient");
    expect(huge.stderr).toContain("not all tasks would run: huge");
    expect(huge.code).toBe(1);
  });

  test("refuses what is not the swarm's", async () => {
    const volume = await cluster.first.skep("plan", "docker", "volume", "create", "data");
    expect(volume.stderr).toContain("POST /volumes/create: a plan takes only changes of services");
    expect(volume.code).toBe(1);
  });

  test("why names every node's reason", async () => {
    const text = await cluster.node(2).skepOk("why", "shop_web.1");
    for (const { name } of cluster.nodes) expect(text).toContain(name);
  });

  test("trace shows a task's hops, the same from every manager", async () => {
    const [text, other] = await Promise.all(
      [cluster.first, cluster.node(2)].map((node) => node.skepOk("trace", "shop_web.1")),
    );
    expect(text).toMatch(/^shop_web\.1\.\w+ on \S+: running after [1-9]/);
    expect(text).toMatch(/^start +[1-9].*\nreport +\d/m);
    expect(other).toBe(text);
    expect(await cluster.first.skep("trace", "shop_web.99")).toMatchObject({ code: 3 });
  });

  test("status --without says from every manager what a node's loss costs", LONG, async () => {
    const nodes = await cluster.first.api<ApiNode[]>("/nodes");
    const [id, name] = [nodes[0]?.ID ?? "", nodes[0]?.Description?.Hostname ?? ""];
    await cluster.first.skepOk(
      ...["service", "create", "--name", "pinned"],
      ...["--constraint", `node.id==${id}`, "host", "sleep", "100000"],
    );
    for (const node of cluster.nodes) {
      const text = await node.skepOk("status", "--without", name);
      expect(text).toContain(`The cluster can't lose ${name}.\n  Managers: 2 of 3 would be left`);
      expect(text).toContain("Down:     pinned would run 0 of 1 replica: no suitable node");
      expect(text).toMatch(/Replaced: shop_web on .*, at once/);
      expect(await node.skepOk("status")).toContain(`can't lose ${name} (needed by pinned)`);
    }
    const report = JSON.parse(await cluster.first.skepOk("status", "--without", id, "--json"));
    expect(report).toMatchObject({ nodeId: id, isIndispensable: true });
    expect(await cluster.first.skep("status", "--without", "nobody")).toMatchObject({ code: 3 });
    await cluster.first.skepOk("service", "rm", "pinned");
  });

  test("a plan outlives the leader", async () => {
    const leader = await cluster.leader();
    const other = cluster.nodes.find((node) => node !== leader) as TestNode;
    const { ID } = await other.api<{ ID: string }>("/skep/v1/plans", { method: "POST" });
    await leader.crash();
    const plan = `/skep/v1/plans/${ID}`;
    const { Version, Spec } = await other.api<{ Version: { Index: number }; Spec: object }>(
      `${plan}/docker/services/shop_web`,
    );
    const body = { ...Spec, Mode: { Replicated: { Replicas: 6 } } };
    const query = { version: Version.Index };
    await other.api(`${plan}/docker/services/shop_web/update`, { method: "POST", query, body });
    const report = await other.api<PlanReport>(plan);
    expect(report.Objects).toMatchObject([{ Name: "shop_web", Started: 1, Waiting: [] }]);
    await other.api(plan, { method: "DELETE" });
    await expect(other.api(plan)).rejects.toThrow(`plan ${ID} not found`);
  });
});
