import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { createConnection, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, afterEach, beforeEach, describe, expect, test } from "vitest";
import { TaskFiles } from "../../../agent/runtime/files-driver.ts";
import type { StartedRecord } from "../../../agent/runtime/process/launch.ts";
import { ProcessRuntime } from "../../../agent/runtime/process/process-driver.ts";
import { startTicks } from "../../../agent/runtime/process/task-folder-driver.ts";
import { ownId } from "../../../agent/runtime/process/task-user.ts";
import type { Observed, RunnableTask, RuntimeEvent } from "../../../agent/runtime/runtime.ts";
import type { Task } from "../../../shared/domain/objects.ts";
import type { ContainerSpec, TaskSpec } from "../../../shared/domain/spec.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { lacksRoot } from "../../lib/machine.ts";
import { shellSpec } from "./shell.ts";
import {
  never,
  newNodeId,
  type RuntimeHarness,
  run,
  runnable,
  runtimeConformance,
  until,
} from "./suite.ts";

/** Compiled, since the shim runs without the tests' loader. */
const SHIM = fileURLToPath(
  new URL("../../../dist/agent/runtime/process/shim/main.js", import.meta.url),
);

describe("ProcessRuntime", () => {
  const folder = mkdtempSync(join(tmpdir(), "skep-process-"));
  afterAll(() => {
    spawnSync("umount", [join(folder, "run", "files")]);
    rmSync(folder, { recursive: true, force: true });
  });

  const openRuntime = (): ProcessRuntime =>
    new ProcessRuntime({
      dataRoot: folder,
      files: new TaskFiles(join(folder, "run")),
      clock: systemClock,
      logger: silentLogger,
      shim: SHIM,
    });

  runtimeConformance(async (): Promise<RuntimeHarness> => {
    let runtime = openRuntime();
    return {
      get runtime() {
        return runtime;
      },
      async reopen() {
        runtime.close();
        runtime = openRuntime();
        return runtime;
      },
      specOf: (workload) => shellSpec("host", workload),
      missingImage: shellSpec("nginx:alpine", { kind: "idle" }),
      tick: () => new Promise((resolve) => void systemClock.after(50, () => resolve())),
      close: async () => runtime.close(),
    };
  });

  describe("on this host", () => {
    let runtime: ProcessRuntime;
    const nodeId = newNodeId();
    const tick = () => new Promise<void>((done) => void systemClock.after(50, done));
    beforeEach(() => {
      runtime = openRuntime();
    });
    afterEach(async () => {
      for (const { taskId } of await runtime.list(nodeId)) await runtime.remove(taskId, never);
      runtime.close();
    });

    const hostTask = (
      script: string,
      container: ContainerSpec = {},
      template: TaskSpec = {},
      more: Partial<Task> = {},
    ): RunnableTask => {
      const spec = { Image: "host", Command: ["sh", "-c"], Args: [script], ...container };
      return runnable({ TaskTemplate: { ContainerSpec: spec, ...template } }, nodeId, more);
    };
    const untilEnded = (id: TaskId): Promise<Observed> =>
      until({ tick }, "it has exited", async () => {
        const now = await runtime.inspect(id);
        return now?.state === "exited" && now;
      });
    const textOf = async (id: TaskId): Promise<string> => {
      const request = {
        stdout: true,
        stderr: true,
        follow: false,
        tail: -1,
        sinceMs: 0,
        untilMs: 0,
      };
      let text = "";
      for await (const { data } of runtime.logs(id, request, never)) {
        text += Buffer.from(data).toString();
      }
      return text;
    };
    const outputOf = async (task: RunnableTask): Promise<string> => {
      await run(runtime, task);
      const { exitCode, error } = await untilEnded(task.task.id);
      expect([exitCode, error]).toEqual([0, ""]);
      return textOf(task.task.id);
    };

    /** Imitates an agent that dies before the answer. */
    const startAndDie = (taskId: TaskId): Promise<void> =>
      new Promise((resolve, reject) => {
        const socket = createConnection(join(folder, "process", "shim.sock"));
        socket.on("error", reject).on("close", () => resolve());
        // Unread data would keep the socket open.
        socket.resume();
        const request = {
          op: "start",
          taskId,
          id: 1,
          ports: [],
          env: { PATH: process.env["PATH"] },
        };
        socket.end(`${JSON.stringify(request)}\n`);
      });
    const pids = (marker: string): string => spawnSync("pgrep", ["-f", marker]).stdout.toString();

    test("runs tasks below a data root too long for a socket path", async () => {
      // Node.js cuts longer socket paths to 107 bytes, here the tasks' folder.
      const dataRoot = `${folder}/`.padEnd(107 - "/process".length, "x");
      const files = new TaskFiles(join(folder, "run"));
      const far = new ProcessRuntime({
        ...{ dataRoot, files, clock: systemClock, logger: silentLogger, shim: SHIM },
      });
      const task = hostTask("sleep 1000");
      try {
        await run(far, task);
        expect((await far.inspect(task.task.id))?.state).toBe("running");
      } finally {
        await far.remove(task.task.id, never);
        far.close();
      }
    });

    test("a restarted agent learns of a task that its predecessor was starting", async () => {
      // Starts the shim.
      await run(runtime, hostTask("sleep 1000"));
      const changed = new Set<string>();
      runtime.watch((event) => event.kind === "changed" && changed.add(event.taskId));
      const task = hostTask("sleep 1001");
      await runtime.prepare(task, never);
      await startAndDie(task.task.id);
      await until({ tick }, "it is reported", async () => changed.has(task.task.id));
      expect(await runtime.inspect(task.task.id)).toMatchObject({ state: "running" });
    });

    test("removing a task cleans up a start that a crashed agent left", async () => {
      await run(runtime, hostTask("sleep 1000"));
      for (let i = 0; i < 5; i++) {
        const task = hostTask(`sleep 1002.${process.pid}${i} & wait`);
        await runtime.prepare(task, never);
        await startAndDie(task.task.id);
        await runtime.remove(task.task.id, never);
        expect(await runtime.inspect(task.task.id)).toBeUndefined();
      }
      await until({ tick }, "all are gone", async () => pids(`sleep 1002.${process.pid}`) === "");
    });

    test("tasks end and count as failed when the shim dies", async () => {
      const task = hostTask("sleep 1000 & wait");
      const { pid } = await run(runtime, task);
      const state = join(folder, "process", task.task.id, "state.json");
      const { shim } = JSON.parse(readFileSync(state, "utf8")) as StartedRecord;
      if (shim === undefined) throw new Error("state.json names no shim");
      const events: RuntimeEvent[] = [];
      const watching = runtime.watch((event) => events.push(event));
      process.kill(shim.pid, "SIGKILL");
      await until({ tick }, "it asks for a resync", () => events.length > 0);
      expect(await runtime.inspect(task.task.id)).toMatchObject({
        state: "exited",
        exitCode: 137,
        error: expect.stringMatching(/shim/),
      });
      await until({ tick }, "the process is gone", () => startTicks(pid) === null);
      watching.close();
      expect(await outputOf(hostTask("echo again"))).toBe("again\n");
    });

    test("a task's background processes end with it", async () => {
      const mark = `8${Date.now() % 1e6}`;
      await outputOf(hostTask(`sleep ${mark} & echo done`));
      const left = spawnSync("pgrep", ["-fx", `sleep ${mark}`], { encoding: "utf8" });
      expect(left.stdout).toBe("");
    });

    test("a program can open /dev/stdout and /dev/stderr", async () => {
      const text = await outputOf(hostTask("echo one > /dev/stdout; echo two > /dev/stderr"));
      expect(text.split("\n").toSorted()).toEqual(["", "one", "two"]);
    });

    test("the log is bounded and keeps its end", async () => {
      const script = "i=0; while [ $i -lt 3000 ]; do echo line $i; i=$((i+1)); done";
      const task = hostTask(script, {}, { LogDriver: { Options: { "max-size": "8k" } } });
      await run(runtime, task);
      await untilEnded(task.task.id);
      const own = join(folder, "process", task.task.id);
      for (const name of ["log", "log.1"])
        expect(statSync(join(own, name)).size).toBeLessThan(80e3);
      expect((await textOf(task.task.id)).trimEnd().split("\n").at(-1)).toBe("line 2999");
    });

    test("chooses a free port and reports it, and refuses a taken port", async () => {
      const port = { name: "", protocol: "tcp", targetPort: 80, publishMode: "host" } as const;
      const dynamic = hostTask(
        "echo $PORT $SKEP_PORT_80; sleep 0.3",
        {},
        {},
        {
          endpointPorts: [{ ...port, publishedPort: 0 }],
        },
      );
      const { ports } = await run(runtime, dynamic);
      const chosen = ports[0]?.publishedPort ?? 0;
      expect(chosen).toBeGreaterThan(0);
      await untilEnded(dynamic.task.id);
      expect(await textOf(dynamic.task.id)).toBe(`${chosen} ${chosen}\n`);
      const taken = createServer();
      await new Promise<void>((done) => taken.listen(chosen, done));
      const fixed = hostTask(
        "true",
        {},
        {},
        { endpointPorts: [{ ...port, publishedPort: chosen }] },
      );
      await runtime.prepare(fixed, never);
      const started = runtime.start(fixed.task.id, never);
      await expect(started).rejects.toThrow(`host port ${chosen}/tcp is not free`);
      await new Promise((done) => taken.close(done));
    });

    describe.skipIf(lacksRoot())("as root", () => {
      test("applies the spec's user, groups, folder, names, limits and mounts", async () => {
        const script = [
          "id -u; id -G; pwd; hostname; echo $COLOR; ulimit -n; stat -f -c %T /mnt",
          "grep NoNewPrivs /proc/self/status; cat /proc/self/oom_score_adj",
          "ls /proc | grep -c '^[0-9]*$' | { read n; [ $n -lt 10 ] && echo alone; }",
        ].join("; ");
        const spec: ContainerSpec = {
          User: "nobody",
          Groups: ["1234"],
          Dir: "/tmp",
          Hostname: "named",
          Env: ["COLOR=blue"],
          Ulimits: [{ Name: "nofile", Soft: 321, Hard: 640 }],
          Mounts: [{ Type: "tmpfs", Target: "/mnt", TmpfsOptions: { SizeBytes: 2 ** 20 } }],
          Privileges: { NoNewPrivileges: true },
          OomScoreAdj: 100,
        };
        const lines = (await outputOf(hostTask(script, spec))).trim().split("\n");
        const nobody = spawnSync("id", ["-u", "nobody"], { encoding: "utf8" }).stdout.trim();
        const group = spawnSync("id", ["-g", "nobody"], { encoding: "utf8" }).stdout.trim();
        expect(lines).toEqual([
          nobody,
          `${group} 1234`,
          "/tmp",
          "named",
          "blue",
          "321",
          "tmpfs",
          "NoNewPrivs:\t1",
          "100",
          "alone",
        ]);
      });

      test("mounts secrets under /run/secrets, readable by the task alone", async () => {
        const script = "stat -c '%u %a' /run/secrets/token; id -u; cat /run/secrets/token";
        const data = Buffer.from("hush\n");
        const secret = { id: "s", target: "token", uid: 0, gid: 0, mode: 0o400, data };
        const task = { ...hostTask(script), secrets: [secret] };
        const uid = ownId(task.task.id, readFileSync("/proc/self/uid_map", "utf8"));
        expect(await outputOf(task)).toBe(`${uid} 400\n${uid}\nhush\n`);
        expect(existsSync("/run/secrets/token")).toBe(false);
      });

      test("a volume keeps its owner across tasks, a bind mount the host's", async () => {
        const Mounts = [{ Type: "volume", Source: "db", Target: "/db" }] as const;
        const append = hostTask("id -u >> /db/users; cat /db/users", { Mounts });
        const first = await outputOf(append);
        const second = await outputOf(hostTask("id -u >> /db/users; cat /db/users", { Mounts }));
        expect(second).toBe(first + first);
        const other = hostTask("touch /db/x", { User: "nobody", Mounts });
        await run(runtime, other);
        expect(await untilEnded(other.task.id)).toMatchObject({ exitCode: 1 });
      });

      test("a read-only task can write only to its mounts", async () => {
        const Mounts = [{ Type: "tmpfs", Target: "/mnt" }] as const;
        const script =
          "for at in / /tmp /run /mnt; do touch $at/x 2>/dev/null && echo $at; done; :";
        expect(await outputOf(hostTask(script, { Mounts, ReadOnly: true }))).toBe("/mnt\n");
        expect(await outputOf(hostTask(script, { Mounts }))).toBe("/\n/tmp\n/run\n/mnt\n");
      });

      test("a health check runs with the task's user, file system and cgroup", async () => {
        // The rename keeps the task from reading half of a later check's file.
        const probe = "(id -u; cat /proc/self/cgroup) > /part; mv /part /probed; ls /root";
        const Healthcheck = { Test: ["CMD-SHELL", probe], Interval: 1e8, Retries: 1 };
        const script =
          "until [ -s /probed ]; do sleep 0.1; done; cat /probed; id -u; cat /proc/self/cgroup";
        const lines = (await outputOf(hostTask(script, { Healthcheck }))).trim().split("\n");
        expect(lines.slice(0, lines.length / 2)).toEqual(lines.slice(lines.length / 2));
      });

      test("the agent listens on ports below 1024 for a task without root", async () => {
        const port = { name: "", protocol: "tcp", targetPort: 80, publishMode: "host" } as const;
        const serve = `require("http").createServer((_, to) => to.end("hi")).listen(process.env.PORT)`;
        const endpointPorts = [{ ...port, publishedPort: 997 }];
        const Command = [process.execPath, "-e", serve];
        const task = hostTask("", { Command, Args: [] }, {}, { endpointPorts });
        expect((await run(runtime, task)).ports).toMatchObject([{ publishedPort: 997 }]);
        const answer = async (): Promise<string> => {
          const signal = AbortSignal.timeout(5_000);
          return fetch("http://127.0.0.1:997/", { signal }).then(
            (response) => response.text(),
            () => "",
          );
        };
        await until({ tick }, "it answers", async () => (await answer()) === "hi");
        runtime.close();
        expect(await answer()).toBe("");
        runtime = openRuntime();
        await runtime.list(nodeId);
        await until({ tick }, "it answers again", async () => (await answer()) === "hi");
      });

      test("reports a task that the kernel killed for lack of memory", async () => {
        const limits = { Resources: { Limits: { MemoryBytes: 16 * 2 ** 20 } } };
        const task = hostTask("x=aaaaaaaa; while :; do x=$x$x; done", {}, limits);
        await run(runtime, task);
        expect(await untilEnded(task.task.id)).toMatchObject({ exitCode: 137, oomKilled: true });
      });

      test("rejects a task with an impossible mount or an unknown user", async () => {
        const absent = { Type: "bind", Source: "/no/such", Target: "/mnt" } as const;
        const mount = runtime.prepare(hostTask("true", { Mounts: [absent] }), never);
        await expect(mount).rejects.toThrow(/bind source path does not exist: \/no\/such/);
        const user = runtime.prepare(hostTask("true", { User: "no-such-user" }), never);
        await expect(user).rejects.toThrow(/ContainerSpec.User: "no-such-user"/);
      });
    });
  });
});
