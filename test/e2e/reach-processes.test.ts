/** The docker CLI on any manager reaches tasks that run as processes on other nodes. */
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runCommand, TestCluster, type TestNode } from "../lib/cluster.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

describe.skipIf(unavailable("docker"))("a process task on another node", () => {
  let cluster: TestCluster;
  /** A manager that runs no task. */
  let manager: TestNode;
  let folder: string;

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 2, workers: 1 });
    manager = cluster.named("manager-2");
    folder = mkdtempSync(join(tmpdir(), "skep-reach-"));
    const create = ["service", "create", "--name", "web", "--update-monitor", "100ms"];
    const command = ["sh", "-c", "echo started; while :; do sleep 0.2; done"];
    const flags = ["--constraint", "node.role==worker", "--env", "WHO=web"];
    await cluster.first.dockerOk(...create, ...flags, "host", ...command);
  });
  afterAll(async () => {
    rmSync(folder, { recursive: true, force: true });
    await cluster?.stop();
  });

  test("runs commands with input, output, environment and exit code", async () => {
    const run = (...args: readonly string[]) => manager.docker("exec", ...args);
    expect((await run("web.1", "sh", "-c", 'echo "$WHO"; echo err >&2; exit 7')).code).toBe(7);
    const { stdout, stderr } = await run(
      "-e",
      "X=1",
      "web.1",
      "sh",
      "-c",
      "echo $WHO$X; echo e >&2",
    );
    expect([stdout, stderr]).toEqual(["web1\n", "e\n"]);
    const input = ["-H", manager.host, "exec", "-i", "web.1", "tr", "a-z", "A-Z"];
    const upper = await runCommand("docker", input, { input: "abc" });
    expect(upper.stdout).toBe("ABC");
  });

  test("gives a command a terminal of the client's size", async () => {
    const exec = `docker -H ${manager.host} exec -it web.1 sh -c 'sleep 1; stty size; exit 5'`;
    const shell = `stty rows 33 cols 99; ${exec}`;
    const { code, stdout } = await runCommand("script", ["-qec", shell, "/dev/null"]);
    expect(code).toBe(5);
    expect(stdout).toContain("33 99\r\n");
  });

  test("runs commands through `skep exec` as well, by service or task id", async () => {
    const command = ["sh", "-c", "echo $WHO; exit 3"];
    expect(await manager.skep("exec", "web", "--", ...command)).toMatchObject({
      code: 3,
      stdout: "web\n",
    });
    const id = await manager.dockerOk("service", "ps", "-q", "web");
    const { stdout } = await manager.skep("exec", "--json", id, ...command);
    expect(JSON.parse(stdout)).toMatchObject({ ExitCode: 3, Stdout: "web\n", Stderr: "" });
  });

  test("shows its log, its processes and its state", async () => {
    expect((await manager.docker("logs", "web.1")).stdout).toBe("started\n");
    expect(await manager.dockerOk("top", "web.1")).toContain("while :; do sleep");
    expect(await manager.dockerOk("inspect", "-f", "{{.State.Status}}", "web.1")).toBe("running");
    const stats = ["stats", "--no-stream", "--format", "{{.Name}} {{.PIDs}}", "web.1"];
    expect(await manager.dockerOk(...stats)).toMatch(/^web\.1\.\w+ \d+$/);
  });

  test("appears by name in `skep ps`, `skep logs` and the shell's completion", async () => {
    expect((await manager.skep("ps", "--format", "{{.Name}}")).stdout).toBe("web.1\n");
    expect((await manager.skep("logs", "web")).stdout).toMatch(/^web\.1@\S+ \| started\n$/);
    expect((await manager.skep("__complete", "--", "logs", "w")).stdout).toBe("web\n");
    expect(await manager.skep("logs", "shop")).toMatchObject({ code: 3 });
  });

  test("takes and gives files", async () => {
    writeFileSync(join(folder, "in"), "content");
    await manager.dockerOk("cp", join(folder, "in"), "web.1:/tmp/there");
    await manager.dockerOk("cp", "web.1:/tmp/there", join(folder, "out"));
    expect(readFileSync(join(folder, "out"), "utf8")).toBe("content");
  });

  /** Starts a download, lets `cut` run while it waits for its reader, and returns how it ended. */
  async function download(args: readonly string[], cut: () => Promise<unknown>) {
    const docker = spawn("docker", ["-H", manager.host, ...args]);
    const [exit, stderr] = [once(docker, "close"), text(docker.stderr)];
    await once(docker.stdout, "readable");
    await cut();
    docker.stdout.resume();
    return { code: (await exit)[0], stderr: await stderr };
  }

  test("passes megabytes both ways unchanged", async () => {
    const input = randomBytes(6 << 20).toString("hex");
    const args = ["-H", manager.host, "exec", "-i", "web.1", "tee", "/tmp/large"];
    expect((await runCommand("docker", args, { input })).stdout === input).toBe(true);
  });

  test("a command whose stream is cut fails, although its node still answers", LONG, async () => {
    const restartManager = async (): Promise<void> => {
      process.kill(manager.childPids("manager/main.js")[0], "SIGKILL");
      await eventually("the manager is back", 60_000, async () => {
        return (await manager.docker("top", "web.1")).code === 0;
      });
    };
    const { code, stderr } = await download(["exec", "web.1", "cat", "/dev/zero"], restartManager);
    expect(stderr).toContain("the command's input or output may be incomplete");
    expect(code).toBe(1);
  });

  test("ends at `docker kill`, and is replaced", async () => {
    const before = await manager.dockerOk("inspect", "-f", "{{.Name}}", "web.1");
    await manager.dockerOk("kill", "web.1");
    await eventually("another task runs", 20_000, async () => {
      const { code, stdout } = await manager.docker("inspect", "-f", "{{.Name}}", "web.1");
      return code === 0 && stdout.trim() !== before;
    });
  });

  test("the removal of its node makes a running `docker cp` fail", async () => {
    const write = ["exec", "web.1", "truncate", "--size=200M", "/tmp/sparse"];
    await eventually(
      "the task runs",
      20_000,
      async () => (await manager.docker(...write)).code === 0,
    );
    const remove = () => manager.dockerOk("node", "rm", "--force", "worker-1");
    expect((await download(["cp", "web.1:/tmp/sparse", "-"], remove)).code).toBe(1);
  });
});
