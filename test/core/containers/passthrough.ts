/** The docker CLI's other commands work through a swarm node's skepd. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type CommandResult, runCommand } from "../../lib/cluster.ts";
import { type ContainerCluster, containerOf } from "../../lib/container-cluster.ts";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";

const FAST = ["--stop-signal", "SIGKILL", "--restart-delay", "100ms"];
const TICK = "i=0; while :; do echo line $i; i=$((i+1)); sleep 0.1; done";

export function passthrough(use: () => ContainerCluster): void {
  const folder = mkdtempSync(join(tmpdir(), "skep-pass-"));
  let world: ContainerCluster;

  beforeAll(async () => {
    world = use();
    const run = ["run", "--detach", "--name", "ticker", "--stop-signal", "KILL"];
    await world.docker(...run, BUSYBOX_IMAGE, "sh", "-c", TICK);
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const cli = (...args: readonly string[]): Promise<CommandResult> => world.manager.docker(...args);
  const onTerminal = (command: string): Promise<CommandResult> =>
    runCommand("script", ["-qec", `docker -H ${world.manager.host} ${command}`, "/dev/null"]);
  /** SIGKILL, since attach forwards other signals to the container. */
  const bounded = (seconds: number, ...args: readonly string[]): Promise<CommandResult> =>
    runCommand("timeout", [
      "-s",
      "KILL",
      String(seconds),
      "docker",
      "-H",
      world.manager.host,
      ...args,
    ]);

  test("run -it has a terminal, run -i reads all input, exit codes arrive", async () => {
    const result = await onTerminal(`run --rm -it ${BUSYBOX_IMAGE} sh -c 'tty; exit 7'`);
    expect(result.stdout).toContain("/dev/pts/0");
    expect(result.code).toBe(7);
    const input = "x".repeat(300_000);
    const args = ["-H", world.manager.host, "run", "--rm", "-i", BUSYBOX_IMAGE, "wc", "-c"];
    expect((await runCommand("docker", args, { input })).stdout.trim()).toBe("300000");
  });

  test.each(["networks/create", "networks/bridge/connect", "volumes/create"])(
    "%s refuses invalid JSON in the engine's words",
    async (route) => {
      const post = ["--unix-socket", world.manager.plan.socket, "--json", "{invalid"];
      const { stdout } = await runCommand("curl", [...post, `http://docker/${route}`]);
      expect(stdout).toContain("invalid character 'i' looking for beginning of object key string");
    },
  );

  test("exec, top, cp and logs work on a service's container", async () => {
    await world.create("app", FAST, ["sh", "-c", TICK]);
    const id = containerOf((await world.running("app", 1))[0]);
    expect((await cli("exec", id, "sh", "-c", "echo in; exit 5")).code).toBe(5);
    expect((await onTerminal(`exec -it ${id} sh -c 'tty; exit 3'`)).code).toBe(3);
    const file = join(folder, "file");
    writeFileSync(file, "copied\n");
    await world.docker("cp", file, `${id}:/tmp/file`);
    await world.docker("cp", `${id}:/tmp/file`, `${file}.back`);
    expect(readFileSync(`${file}.back`, "utf8")).toBe("copied\n");
    expect(await world.docker("top", id)).toContain("while :; do");
    await world.remove("app");
  });

  test("logs -f, attach and events stream as things happen", async () => {
    // A busy machine may take a second to connect.
    const since = `${Math.floor(Date.now() / 1000)}`;
    const [logs, attached, events] = await Promise.all([
      bounded(4, "logs", "--follow", "--tail", "1", "ticker"),
      bounded(4, "attach", "--no-stdin", "ticker"),
      bounded(4, "events", "--since", since, "--format", "{{.Type}} {{.Action}}"),
      cli("run", "--rm", BUSYBOX_IMAGE, "true"),
      cli("config", "create", `of-the-swarm-${since}`, "/etc/hostname"),
    ]);
    expect(logs.stdout.split("\n").length).toBeGreaterThan(5);
    expect(attached.stdout).toMatch(/^line \d+\nline \d+\n/m);
    expect(events.stdout).toMatch(/^container start$/m);
    expect(events.stdout).toMatch(/^config create$/m);
    const stats = await world.docker("stats", "--no-stream", "--format", "{{.Name}}", "ticker");
    expect(stats).toBe("ticker");
  });

  test.each([
    ["the classic builder", "0"],
    ["BuildKit", "1"],
  ])("builds with %s, and runs the image", async (title, buildKit) => {
    const file = `FROM ${BUSYBOX_IMAGE}\nRUN echo ${title} >/built\n`;
    writeFileSync(join(folder, "Dockerfile"), file);
    const build = ["docker", "-H", world.manager.host, "build", "--quiet", "--network", "none"];
    const words = [`DOCKER_BUILDKIT=${buildKit}`, ...build, "--tag", "local/built", folder];
    expect((await runCommand("env", words)).stdout).toMatch(/^sha256:/);
    expect(await world.docker("run", "--rm", "local/built", "cat", "/built")).toBe(title);
  });

  test("compose starts containers that find each other, and removes them", async () => {
    const file = join(folder, "compose.yml");
    const service = `{ image: "${BUSYBOX_IMAGE}", command: sleep 1000000, stop_signal: SIGKILL }`;
    writeFileSync(file, `name: composed\nservices:\n  db: ${service}\n  app: ${service}\n`);
    const compose = ["compose", "-f", file];
    await world.docker(...compose, "up", "--detach");
    expect(await world.docker(...compose, "exec", "-T", "app", "nslookup", "db")).toContain("Name");
    await world.docker(...compose, "down");
    expect(await world.docker("ps", "-a", "--format", "{{.Names}}")).not.toContain("composed");
  });

  test("manages the machine's images, volumes and networks", async () => {
    const archive = join(folder, "image.tar");
    await world.docker("save", "--output", archive, "local/built");
    expect(await world.docker("load", "--input", archive)).toContain("local/built:latest");
    await world.docker("volume", "create", "mine");
    await world.docker("network", "create", "ours");
    expect(await world.docker("volume", "ls", "--quiet")).toContain("mine");
    expect((await world.docker("network", "ls", "--format", "{{.Name}}")).split("\n")).toEqual(
      expect.arrayContaining(["bridge", "host", "none", "ours"]),
    );
    await world.docker("network", "rm", "ours");
    await world.docker("volume", "rm", "mine");
  });

  test("announces its own API version, and shows itself beside the engine", async () => {
    const format = "{{.Server.APIVersion}} {{range .Server.Components}}{{.Name}} {{end}}";
    const [version = "", ...components] = (await world.docker("version", "-f", format)).split(" ");
    expect(components).toEqual(expect.arrayContaining(["Skep", "Engine"]));
    expect(version).toBe("1.55");
    const info = await world.docker("info", "-f", "{{.Swarm.LocalNodeState}} {{.Swarm.Nodes}}");
    expect(info).toBe("active 2");
  });

  test("a worker forwards engine commands, but refuses swarm commands in Swarm's words", async () => {
    const worker = world.cluster.named("worker-1");
    expect(await worker.dockerOk("ps", "--format", "{{.Names}}")).toBe("ticker");
    expect((await worker.docker("service", "ls")).stderr).toContain(
      "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state.",
    );
  });
}
