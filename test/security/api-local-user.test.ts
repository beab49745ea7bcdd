/** Another local user plants files at predictable paths to mislead root's `skep local`. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  chownSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { bootId, startTicks } from "../../agent/runtime/process/task-folder-driver.ts";
import { type CommandResult, runCommand, TestCluster } from "../lib/cluster.ts";
import { lacksRoot } from "../lib/machine.ts";

const SKEP = fileURLToPath(new URL("../../cli/bin/skep.js", import.meta.url));
const STRANGER = 65_534;
/** curl's exit status. */
const CANNOT_CONNECT = 7;

describe.skipIf(lacksRoot())("another user of this machine", () => {
  let cluster: TestCluster;
  let shared: string;
  let bystander: ChildProcess;

  beforeAll(async () => {
    const mask = process.umask(0);
    cluster = await TestCluster.start({ managers: 1, workers: 0 });
    process.umask(mask);
    chmodSync(cluster.folder, 0o711);
    await cluster.first.dockerOk(
      "service",
      "create",
      "-d",
      "--name",
      "web",
      "host",
      "sleep",
      "600",
    );
    shared = mkdtempSync(join(tmpdir(), "skep-shared-"));
    chmodSync(shared, 0o1777);
    bystander = spawn("sleep", ["600"]);
    await once(bystander, "spawn");
    prepare(join(shared, "skep-local-0"));
  });
  afterAll(async () => {
    bystander?.kill("SIGKILL");
    await cluster?.stop();
    rmSync(shared, { recursive: true, force: true });
  });

  /** Imitates the files of `skep local up`. */
  function prepare(folder: string): void {
    const pid = bystander.pid ?? 0;
    const identity = { pid, startTicks: startTicks(pid), bootId: bootId() };
    const task = join(folder, "manager-1/data/process/task");
    mkdirSync(task, { recursive: true });
    writeFileSync(join(folder, "cluster.json"), JSON.stringify({ owner: identity, engine: null }));
    writeFileSync(join(task, "launch.json"), "{}");
    writeFileSync(join(task, "state.json"), JSON.stringify(identity));
    symlinkSync(cluster.first.plan.socket, join(folder, "manager-1/skep.sock"));
    for (const path of [folder, join(folder, "cluster.json")]) chownSync(path, STRANGER, STRANGER);
  }

  const skepLocal = (...args: readonly string[]): Promise<CommandResult> =>
    runCommand("env", [`TMPDIR=${shared}`, process.execPath, SKEP, "local", ...args]);

  test.each([["down"], ["up", "--engine", "none", "--bare"]])(
    "cannot influence root's `skep local %s`",
    async (...args) => {
      const { code, stderr } = await skepLocal(...args);
      expect(stderr).toContain("skep-local-0 belongs to user 65534, not to 0: remove it");
      expect(code).not.toBe(0);
      expect(startTicks(bystander.pid ?? 0)).not.toBeNull();
      expect(await cluster.first.dockerOk("service", "ls", "-q")).not.toBe("");
    },
  );

  test("cannot connect to any of skepd's sockets, even in folders writable by default", () => {
    const { dataRoot, execRoot, socket } = cluster.first.plan;
    const found = [dataRoot, execRoot]
      .flatMap((folder) =>
        readdirSync(folder, { recursive: true }).map((name) => join(folder, String(name))),
      )
      .filter((path) => lstatSync(path, { throwIfNoEntry: false })?.isSocket() === true);
    const connects = (path: string, uid: number): boolean =>
      spawnSync("curl", ["-s", "-m", "1", "--unix-socket", path, "http://x/"], { uid, gid: uid })
        .status !== CANNOT_CONNECT;
    const sockets = [socket, ...found];
    expect(sockets.some((path) => connects(path, 0))).toBe(true);
    expect(sockets.filter((path) => connects(path, STRANGER))).toEqual([]);
  });
});
