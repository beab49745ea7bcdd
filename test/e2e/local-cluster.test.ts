/** The cluster of `npm start` does what it prints, for any user and without an engine or docker. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { programsOf } from "../../cli/local/take-down.ts";
import { runCommand } from "../lib/cluster.ts";
import { Quickstart } from "../lib/quickstart.ts";
import { eventually } from "../lib/wait.ts";

const SKEP = fileURLToPath(new URL("../../cli/bin/skep.js", import.meta.url));
/** The user's own cluster may use the default subnet, and quickstart.test.ts those from 130. */
const SUBNET = String(30 + (process.pid % 100));
const BOUND_MS = 15_000;

describe("the local cluster", () => {
  let home: string;
  let folder: string;
  let cluster: Quickstart;

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), "skep-local-"));
    folder = join(home, "cluster");
    const flags = ["--engine", "none", "--subnet", SUBNET, "--folder", folder];
    cluster = new Quickstart(process.execPath, [SKEP, "local", "up", ...flags]);
    await cluster.isUp();
  });
  afterAll(async () => {
    cluster?.signal("SIGKILL");
    await runCommand(process.execPath, [SKEP, "local", "down", "--folder", folder]);
    rmSync(home, { recursive: true, force: true });
  });

  /** Runs `skep` against a node, and returns the lines that it prints. */
  async function skep(node: string, ...args: readonly string[]): Promise<readonly string[]> {
    const host = `unix://${join(folder, node, "skep.sock")}`;
    const result = await runCommand(process.execPath, [SKEP, "-H", host, ...args]);
    expect(result, `skep ${args.join(" ")}: ${result.stderr}`).toMatchObject({ code: 0 });
    return result.stdout.split("\n").filter((line) => line !== "");
  }
  const leaders = async (node: string): Promise<readonly string[]> =>
    (await skep(node, "node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}"))
      .filter((line) => line.endsWith(" Leader"))
      .map((line) => line.replace(" Leader", ""));
  const tasks = (node: string): Promise<readonly string[]> =>
    skep(node, "service", "ps", "web", "--filter", "desired-state=running", "-q");
  const printedUrl = (label: string): string =>
    new RegExp(`${label} +(?:curl )?(http:\\S+)`).exec(cluster.text)?.[1] ?? "";

  test("has three managers and two workers", async () => {
    expect(await skep("manager-1", "node", "ls", "--format", "{{.Hostname}} {{.Status}}")).toEqual(
      ["manager-1", "manager-2", "manager-3", "worker-1", "worker-2"].map((one) => `${one} Ready`),
    );
  });

  test("serves the example, the web page and the metrics at the printed addresses", async () => {
    expect(cluster.urls).toHaveLength(3);
    for (const url of cluster.urls) {
      expect(await (await fetch(url)).json()).toMatchObject({ hello: "from Skep" });
    }
    expect(await (await fetch(printedUrl("The web page"))).text()).toMatch(/<!doctype html>/i);
    expect(await (await fetch(printedUrl("Metrics"))).text()).toMatch(/^skep_\w+/m);
  });

  test("scales the service through any manager", async () => {
    expect(await skep("manager-3", "service", "scale", "web=5")).toEqual(["web scaled to 5"]);
    expect(await skep("manager-2", "service", "ls", "--format", "{{.Replicas}}")).toEqual(["5/5"]);
  });

  test("elects another leader when the leader is killed, and goes on scheduling", async () => {
    const [killed = ""] = await leaders("manager-1");
    const survivor = killed === "manager-1" ? "manager-2" : "manager-1";
    const before = await tasks(survivor);
    const programs = programsOf(join(folder, killed));
    expect(programs).not.toEqual([]);
    for (const pid of programs) process.kill(pid, "SIGKILL");

    await eventually("another manager leads", BOUND_MS, async () =>
      (await leaders(survivor)).some((leader) => leader !== killed),
    );
    const job = ["--name", "later", "--constraint", "node.role==worker", "host", "sleep", "1000"];
    await skep(survivor, "service", "create", "--update-monitor", "500ms", ...job);
    const replicas = ["--filter", "name=later", "--format", "{{.Replicas}}"];
    expect(await skep(survivor, "service", "ls", ...replicas)).toEqual(["1/1"]);
    // The five replicas ran on five nodes, and only the killed node's may be replaced.
    const kept = (await tasks(survivor)).filter((id) => before.includes(id));
    expect(kept.length).toBeGreaterThanOrEqual(4);
  });

  test("leaves nothing behind after Ctrl-C", async () => {
    cluster.signal("SIGINT");
    expect(await cluster.ends()).toBe(0);
    expect(existsSync(folder)).toBe(false);
    expect(programsOf(folder)).toEqual([]);
    for (const url of cluster.urls) await expect(fetch(url)).rejects.toThrow();
  });
});
