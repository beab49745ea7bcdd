/** Runs every command of `skep` once. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { receiverForTest } from "../../manager/features/notify/testing.ts";
import { findCommand } from "../../shared/node/programs/find.ts";
import { addressFlags, type CommandResult, runCommand, TestCluster } from "../lib/cluster.ts";
import { skipBecause } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const SKEP = fileURLToPath(new URL("../../cli/bin/skep.js", import.meta.url));
const TALK = ["sh", "-c", "echo out; echo err >&2; exec sleep 100000"];

describe("skep", () => {
  let cluster: TestCluster;
  let folder: string;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "skep-cli-"));
    cluster = await TestCluster.start({
      managers: 1,
      workers: 1,
      apart: true,
      flags: ["--usage-interval", "1s"],
    });
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const at = (node: number, ...args: readonly string[]): Promise<CommandResult> =>
    runCommand(process.execPath, [SKEP, "-H", cluster.node(node).host, ...args]);
  const skep = (...args: readonly string[]): Promise<CommandResult> => at(0, ...args);
  async function ok(...args: readonly string[]): Promise<string> {
    const result = await skep(...args);
    expect(result, `${args.join(" ")}: ${result.stderr}`).toMatchObject({ code: 0 });
    return result.stdout.trim();
  }

  test("reports that the node is not in a cluster", async () => {
    expect((await ok("info")).split("\n")).toContain("Swarm:     inactive");
    const refused = await skep("node", "ls");
    expect(refused).toMatchObject({ code: 4, stdout: "" });
    expect(refused.stderr).toContain("This node is not a swarm manager");
  });

  test("init, join, join-token", async () => {
    const [first, second] = [cluster.node(0), cluster.node(1)];
    const init = await ok("init", "--autolock", ...addressFlags(first));
    expect(init).toMatch(/skep join --token SWMTKN-1-\S+ 127\./);
    expect(init).toMatch(/SWMKEY-1-/);
    const before = await ok("join-token", "worker", "-q");
    const token = await ok("join-token", "worker", "--rotate", "-q");
    expect(token).toMatch(/^SWMTKN-1-/);
    expect(token).not.toBe(before);
    const join = ["join", "--token", token, ...addressFlags(second), first.controlAddr];
    expect(await at(1, ...join)).toEqual({
      stderr: "",
      code: 0,
      stdout: "This node joined a swarm as a worker.\n",
    });
    await eventually("the worker is ready", 15_000, async () =>
      /worker-1 +Ready +Active/.test(await ok("node", "ls")),
    );
    const again = await skep("init");
    expect(again.code).toBe(1);
    expect(again.stderr).toContain("already part of a swarm");
  });

  test("info, version", async () => {
    expect(await ok("info")).toMatch(/Swarm: +active[\s\S]*Nodes: +2 \(1 managers\)/);
    expect(await ok("info", "--format", "{{.Swarm.LocalNodeState}}")).toBe("active");
    expect(JSON.parse(await ok("version", "--json"))).toMatchObject({
      ApiVersion: expect.stringMatching(/^1\.\d+$/),
    });
    expect(await ok("version")).toMatch(/^skep: +\S+\nskepd: +\S+\n[\s\S]*API: +1\.24 to 1\.\d+$/);
    expect(await ok("--version")).toMatch(/^\d+\.\d+\.\d+$/);
  });

  test("node ls, inspect, update, ps, promote, demote", async () => {
    const table = (await ok("node", "ls")).split("\n");
    expect(table[0]).toMatch(/^ID +HOSTNAME +STATUS +AVAILABILITY +MANAGER STATUS/);
    expect(table[1]).toMatch(/ \* +manager-1 +Ready +Active +Leader/);
    expect(await ok("node", "ls", "--format", "{{.Hostname}} {{.Status}}")).toBe(
      "manager-1 Ready\nworker-1 Ready",
    );
    expect(JSON.parse(await ok("node", "ls", "--json"))).toHaveLength(2);
    expect(await ok("node", "ls", "-q", "--filter", "role=worker")).toMatch(/^\S{25}$/);
    await ok("node", "update", "--label-add", "zone=a", "worker-1");
    expect(await ok("node", "inspect", "worker-1", "--format", "{{json .Spec.Labels}}")).toBe(
      '{"zone":"a"}',
    );
    await ok("node", "update", "--label-rm", "zone", "worker-1");
    expect((await skep("node", "update", "--label-rm", "zone", "worker-1")).code).toBe(1);
    expect(await ok("node", "inspect", "self", "--format", "{{.Spec.Role}}")).toBe("manager");
    expect(await ok("node", "ps")).toMatch(/^ID +NAME +IMAGE/);
    expect(await ok("node", "promote", "worker-1")).toContain("promoted to a manager");
    await eventually("it is a manager", 20_000, async () =>
      /worker-1 +Ready +Active +Reachable/.test(await ok("node", "ls")),
    );
    expect(await ok("node", "demote", "worker-1")).toContain("demoted");
    await eventually(
      "it is none any more",
      20_000,
      async () => /1 managers/.test(await ok("info")) && !/Reachable/.test(await ok("node", "ls")),
    );
    const absent = await skep("node", "inspect", "nobody");
    expect(absent.code).toBe(3);
    expect(absent.stderr).toBe("skep: node nobody not found. `skep node ls` lists the nodes.\n");
  });

  test("service create waits, completes the image name like docker, and is listed", async () => {
    const created = await skep(
      ...["service", "create", "--name", "web", "--replicas", "2", "--label", "a=b"],
      ...["--update-monitor", "500ms", "--rollback-monitor", "500ms"],
      ...["--publish", "target=8080,mode=host", "host", ...TALK],
    );
    expect(created).toMatchObject({ code: 0 });
    expect(created.stdout.trim()).toMatch(/^[0-9a-z]{25}$/);
    expect(created.stderr).toContain("Service converged");
    expect(await ok("service", "ls")).toMatch(/web +replicated +2\/2 +host:latest +8080\/tcp$/);
    expect(await ok("service", "ls", "-q")).toBe(created.stdout.trim());
    expect(await ok("service", "ls", "--format", "{{.Name}}:{{.Replicas}}")).toBe("web:2/2");
    expect(JSON.parse(await ok("service", "ls", "--json"))).toMatchObject([
      { Spec: { Name: "web" } },
    ]);
    const image = "{{.Spec.TaskTemplate.ContainerSpec.Image}}";
    expect(await ok("service", "inspect", "web", "--format", image)).toBe("host:latest");
  });

  test("service ps, logs", async () => {
    const rows = (await ok("service", "ps", "web")).split("\n");
    expect(rows).toHaveLength(3);
    expect(rows[1]).toMatch(/web\.1 +host:latest +\S+ +Running +Running .+ ago +\*:\d+->8080\/tcp/);
    const logs = await eventually("both lines came", 10_000, async () => {
      const result = await skep("service", "logs", "web");
      return result.stdout.includes("out") && result.stderr.includes("err") && result;
    });
    expect(logs.stdout).toMatch(/^\S+@\S+ +\| out$/m);
    expect(await ok("service", "logs", "--raw", "--tail", "9", "web")).toBe("out\nout");
    expect((await skep("service", "logs", "nothing")).code).toBe(3);
  });

  const unread = (line: string): Promise<CommandResult> => {
    const skep = `${process.execPath} ${SKEP} -H ${cluster.node(0).host}`;
    // The reader has ended before the command starts.
    return runCommand("bash", ["-c", `exec > >(:) 2>&1; wait $!; exec ${skep} ${line}`]);
  };

  test.each(["logs -f web", "service logs -f web", "events --since 1h", "status --watch"])(
    "%s ends without a reader",
    async (line) => expect((await unread(line)).code).toBe(0),
  );

  test("a change of several steps needs no reader", async () => {
    const names = ["one", "two", "three"];
    for (const name of names)
      await ok("service", "create", "-d", "--name", name, "--replicas=0", "host", "true");
    expect((await unread(`service rm ${names.join(" ")}`)).code).toBe(0);
    expect(await ok("service", "ls", "--format", "{{.Name}}")).toBe("web");
  });

  test("service scale, update, rollback", async () => {
    expect(await ok("service", "scale", "web=3")).toBe("web scaled to 3");
    await ok("service", "update", "--env-add", "A=1", "--update-parallelism", "0", "web");
    const env = "{{json .Spec.TaskTemplate.ContainerSpec.Env}}";
    expect(await ok("service", "inspect", "web", "--format", env)).toBe('["A=1"]');
    await ok("service", "rollback", "web");
    const back = await ok("service", "inspect", "web", "--json");
    expect(JSON.parse(back)[0].Spec.TaskTemplate.ContainerSpec.Env ?? []).toEqual([]);
    expect(await ok("service", "ps", "web", "--filter", "desired-state=running", "-q")).toMatch(
      /^\S+\n\S+\n\S+$/,
    );
  });

  test("scale takes a project's names, and changes all services or none", async () => {
    const create = (name: string, ...flags: readonly string[]): Promise<string> =>
      ok(
        ...[
          "service",
          "create",
          "--name",
          `shop_${name}`,
          "--label=com.docker.stack.namespace=shop",
        ],
        ...["--update-monitor=100ms", ...flags],
      );
    const write = ["sh", "-c", "touch /rows/row; exec sleep 100000"];
    const rows = "--mount=type=volume,source=rows,target=/rows";
    await Promise.all([create("app", "host", ...TALK), create("db", rows, "host", ...write)]);
    const counts = (): Promise<string> =>
      ok("service", "ls", "--filter=name=shop", "--format={{.Replicas}}");
    const refused = await skep("scale", "-p", "shop", "--yes", "app=2", "db=2");
    expect(refused).toMatchObject({ code: 1, stdout: "" });
    expect(refused.stderr).toMatch(/shop_db: 2 replicas would write the volume rows/);
    expect((await skep("scale", "-p", "shop", "app=2", "cache=1")).code).toBe(3);
    const planned = ["scale", "-p", "shop", "--careful", "app=5", "db=1"];
    expect(await ok("plan", process.execPath, SKEP, ...planned)).toContain("shop_app");
    expect(await counts()).toBe("1/1\n1/1");
    expect(await ok("scale", "-p", "shop", "--careful", "app=2", "db=1")).toBe(
      "shop_app scaled to 2\nshop_db scaled to 1",
    );
    expect(await counts()).toBe("2/2\n1/1");
    if (!skipBecause(findCommand("script") ? undefined : "a terminal needs script")) {
      await create("twin", "-d", "--replicas=0", rows, "host", ...write);
      const typed = `CI= ${process.execPath} ${SKEP} -H ${cluster.node(0).host} scale -p shop app=1 twin=1`;
      const declined = await runCommand("script", ["-qec", typed, "/dev/null"], { input: "n\n" });
      expect(declined.stdout).toMatch(/shop_twin: .*Go on\?.*nothing was changed/s);
      expect(declined.code).toBe(1);
      expect(await ok("service", "ls", "--filter=name=shop_app", "--format={{.Replicas}}")).toBe(
        "2/2",
      );
      await ok("service", "rm", "shop_twin");
    }
    await ok("service", "rm", "shop_app", "shop_db");
  });

  test("settings", async () => {
    expect(await ok("settings", "set", "log-limit", "3x1m")).toBe("3x1m");
    expect(await ok("settings", "get", "log-limit")).toBe("3x1m");
    expect(await ok("settings", "ls")).toMatch(/^log-limit +3x1m .*^autolock +on /ms);
  });

  test("service restart", async () => {
    const running = ["service", "ps", "web", "--filter", "desired-state=running", "-q"];
    const before = new Set((await ok(...running)).split("\n"));
    expect(await ok("service", "restart", "web")).toBe("web");
    const after = (await ok(...running)).split("\n");
    expect([after.length, after.filter((id) => before.has(id))]).toEqual([before.size, []]);
  });

  test("top by service, task and node", async () => {
    const web = await eventually("usage came", 15_000, async () => {
      const [entry] = JSON.parse(await ok("top", "--json"));
      return entry?.Tasks === 3 && entry;
    });
    expect(web).toMatchObject({ Name: "web" });
    expect(await ok("top", "--no-stream")).toMatch(/^NAME +TASKS +NODE +CPU %[\s\S]*\nweb +3 /);
    const tasks = JSON.parse(await ok("top", "task", "--json"));
    expect(tasks.map((task: { Name: string }) => task.Name.split(".")[0])).toEqual(
      Array(3).fill("web"),
    );
    const nodes = await ok("top", "node", "--no-stream", "--format", "{{.Name}}");
    expect(nodes.split("\n").sort()).toEqual(["manager-1", "worker-1"]);
    expect((await skep("top", "planet")).code).toBe(2);
  });

  test("events of the past, and raft status", async () => {
    const until = String(Math.floor(Date.now() / 1000) + 1);
    const events = await ok("events", "--since", "10m", "--until", until, "-f", "type=service");
    expect(events).toMatch(/ service create \S{25} \(name=web\)/);
    const names = ["--format", "{{.Type}}/{{.Action}}"];
    expect(await ok("events", "--since", "10m", "--until", until, ...names)).toContain(
      "service/update",
    );
    const raft = await ok("raft", "status");
    expect(raft).toMatch(/This manager: +leader\nTerm: +\d+\n/);
    expect(raft).toMatch(/Log: +\S+ [KM]?i?B, \d+ to \d+\nSnapshot: /);
    expect(raft).toMatch(/manager-1 +127\.\S+:2377 +leader +yes +0/);
    const shown = await ok("raft", "status", "--json");
    expect(JSON.parse(shown)).toMatchObject({ Leads: true, DiskFull: false });
  });

  test.each(["secret", "config"])("%s create, ls, inspect, rm", async (kind) => {
    const file = join(folder, kind);
    writeFileSync(file, "content");
    expect(await ok(kind, "create", "--label", "a=b", "one", file)).toMatch(/^\S{25}$/);
    expect(await ok(kind, "ls")).toMatch(
      /^ID +NAME +CREATED +UPDATED\n\S+ +one +([Ll]ess than a|\d+) seconds? ago/,
    );
    expect(await ok(kind, "inspect", "one", "--format", "{{.Spec.Labels.a}}")).toBe("b");
    expect(await ok(kind, "rm", "one")).toBe("one");
    expect(await skep(kind, "inspect", "one")).toMatchObject({ code: 3 });
    expect(await skep(kind, "create", "two", join(folder, "absent"))).toMatchObject({ code: 2 });
  });

  test("notify add, test, ls, rm, and the message of a deploy", async () => {
    const { origin, requests, close } = await receiverForTest();
    const file = join(folder, "url");
    writeFileSync(file, `${origin}/t0ken\n`);
    expect(await ok("notify", "add", "--url-file", file, "--deploys")).toMatch(
      /^Name: +webhook\nFormat: +json\nSigning secret: whsec_\S+$/,
    );
    const TaskTemplate = { ContainerSpec: { Image: "host", Args: ["true"] } };
    const body = { Name: "told", TaskTemplate, Mode: { Replicated: { Replicas: 0 } } };
    await cluster.first.api("/services/create", { method: "POST", body });
    expect(await ok("notify", "test")).toMatch(/^webhook: delivered in \d+ ms: HTTP 200 OK$/);
    await expect
      .poll(() => requests.flatMap((one) => JSON.parse(one.body).data.deploys))
      .toMatchObject([{ service: "told", version: 1 }]);
    close();
    expect(await skep("notify", "test", "webhook")).toMatchObject({ code: 1 });
    expect(await ok("notify", "ls")).toMatch(/\nwebhook +json .* the connection was refused/);
    expect(await ok("notify", "rm", "webhook")).toBe("webhook");
    await cluster.first.api("/services/told", { method: "DELETE" });
    expect(cluster.first.log()).not.toContain("t0ken");
  });

  test("exit codes", async () => {
    expect(await skep("service", "create", "--replicas", "many", "host")).toMatchObject({
      code: 2,
      stderr: 'skep: --replicas: invalid value "many": expected a whole number of at least 0\n',
    });
    expect((await skep("nonsense")).code).toBe(2);
    expect((await skep("service", "create", "--name", "web", "host")).code).toBe(1);
    const unreachable = ["-H", "unix:///nonexistent.sock", "node", "ls"];
    const lost = await runCommand(process.execPath, [SKEP, ...unreachable]);
    expect(lost.code).toBe(4);
    expect(lost.stderr).toContain("Is it running?");
    const stuck = ["service", "create", "--name", "stuck", "--constraint", "node.labels.x==y"];
    const late = await skep(...stuck, "--timeout", "1s", "host", ...TALK);
    expect(late.code).toBe(5);
    expect(late.stderr).toContain("no suitable node");
    const [problem] = await eventually("the service is a problem", 60_000, async () => {
      const { problems } = JSON.parse((await skep("status", "--json")).stdout);
      return problems.some(({ title }) => title.startsWith("stuck")) && problems;
    });
    const status = await skep("status");
    expect(status.code).toBe(5);
    for (const text of [problem.title, problem.cause, problem.next.text]) {
      expect(status.stdout).toContain(text);
    }
    const onWorker = await at(1, "status");
    expect(onWorker.code).toBe(4);
    expect(onWorker.stderr).toContain(`on a manager (${cluster.node(0).plan.address})`);
    expect(await ok("service", "rm", "stuck")).toBe("stuck");
    expect((await skep("service", "rm", "stuck")).code).toBe(3);
    expect(await ok("service", "rm", "web")).toBe("web");
    expect((await skep("--help")).stdout).toContain("Exit codes: 0 done");
  });

  test("every immediate refusal reaches the client", async () => {
    const body = { Name: "never", TaskTemplate: {} };
    for (let i = 0; i < 300; i++) {
      const refused = cluster.node(0).api("/services/create", { method: "POST", body });
      await expect(refused).rejects.toThrow("missing runtime");
    }
  });

  test("unlock-key, unlock", async () => {
    const key = await ok("unlock-key", "-q");
    expect(key).toMatch(/^SWMKEY-1-/);
    const node = cluster.node(0);
    await node.crash();
    await node.start();
    await eventually("it is locked", 10_000, async () => /Swarm: +locked/.test(await ok("info")));
    expect(await skep("status")).toMatchObject({
      code: 4,
      stderr: expect.stringContaining("`skep unlock`"),
    });
    const wrong = await skep("unlock", "SWMKEY-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA");
    expect(wrong.code).not.toBe(0);
    await ok("unlock", key);
    await eventually("it leads again", 20_000, async () => (await skep("node", "ls")).code === 0);
  });

  test("leave, node rm", async () => {
    expect(await at(1, "leave")).toMatchObject({ code: 0, stdout: "Node left the swarm.\n" });
    await eventually("the node is down", 15_000, async () =>
      /worker-1 +Down/.test(await ok("node", "ls")),
    );
    expect(await ok("node", "rm", "worker-1")).toBe("worker-1");
    const last = await skep("leave");
    expect(last.code).toBe(1);
    expect(last.stderr).toContain("--force");
    await ok("leave", "--force");
    expect(await ok("info")).toMatch(/Swarm: +inactive/);
  });
});
