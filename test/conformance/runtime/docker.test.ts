import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { EngineClient } from "../../../agent/engine/client-driver.ts";
import { DockerRuntime } from "../../../agent/runtime/docker/docker-driver.ts";
import { TaskFiles } from "../../../agent/runtime/files-driver.ts";
import {
  type RunnableTask,
  type RuntimeEvent,
  TaskRejected,
} from "../../../agent/runtime/runtime.ts";
import type { ContainerSpec, TaskSpec } from "../../../shared/domain/spec.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { dockerodeAt, lacksDockerode } from "../../lib/dockerode.ts";
import {
  BUSYBOX_IMAGE,
  buildTestImages,
  type Engine,
  startEngine,
  WEB_IMAGE,
} from "../../lib/engine.ts";
import { unavailable } from "../../lib/machine.ts";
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

const SUBNET = "172.30.7.0/24";

describe.skipIf(unavailable("dockerd", "docker", "busybox", "ip"))("DockerRuntime", () => {
  let engine: Engine;
  const runFolder = mkdtempSync(join(tmpdir(), "skep-run-"));
  beforeAll(async () => {
    engine = await startEngine();
    buildTestImages(engine.address);
  });
  afterAll(async () => {
    await engine?.stop();
    spawnSync("umount", [join(runFolder, "files")]);
    rmSync(runFolder, { recursive: true, force: true });
  });

  const openRuntime = (address = engine.address): DockerRuntime =>
    new DockerRuntime({
      engine: address,
      files: new TaskFiles(runFolder),
      clock: systemClock,
      logger: silentLogger,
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
      specOf: (workload) => shellSpec(BUSYBOX_IMAGE, workload),
      missingImage: shellSpec("127.0.0.1:1/no-such:image", { kind: "idle" }),
      tick: () => new Promise((resolve) => void systemClock.after(50, () => resolve())),
      close: async () => runtime.close(),
    };
  });

  describe("on a real engine", () => {
    let runtime: DockerRuntime;
    const nodeId = newNodeId();
    const harness = { tick: () => new Promise<void>((done) => void systemClock.after(50, done)) };
    beforeAll(() => {
      runtime = openRuntime();
    });
    afterEach(async () => {
      for (const { taskId } of await runtime.list(nodeId, never)) {
        await runtime.remove(taskId, never);
      }
    });
    afterAll(() => runtime.close());

    const containerTask = (container: ContainerSpec, template: TaskSpec = {}): RunnableTask => {
      const spec = { Image: BUSYBOX_IMAGE, ...container };
      return runnable({ TaskTemplate: { ContainerSpec: spec, ...template } }, nodeId);
    };
    const outputOf = async (task: RunnableTask): Promise<{ code: number; text: string }> => {
      await run(runtime, task);
      const { id } = task.task;
      const observed = await until(harness, "it has exited", async () => {
        const now = await runtime.inspect(id, never);
        return now?.state === "exited" && now;
      });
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
      return { code: observed.exitCode, text };
    };

    test.each([false, true])(
      "counts a long line once in a log's tail; follow: %s",
      async (follow) => {
        const long = "head -c 100000 /dev/zero | tr '\\0' x; echo";
        const task = containerTask({ Command: ["sh", "-c"], Args: [`seq 3; ${long}; echo last`] });
        await outputOf(task);
        const lengths = async (tail: number) => {
          const request = { stdout: true, stderr: true, follow, tail, sinceMs: 0, untilMs: 0 };
          const lines = await Array.fromAsync(runtime.logs(task.task.id, request, never));
          return lines.map(({ data }) => data.length);
        };
        expect(await lengths(1)).toEqual([5]);
        expect(await lengths(2)).toEqual([100_001, 5]);
        expect(await lengths(3)).toEqual([2, 100_001, 5]);
        expect(await lengths(6)).toEqual([2, 2, 2, 100_001, 5]);
      },
    );

    test("after a list, finds a container whose creation was never answered", async () => {
      const path = join(runFolder, "lossy.sock");
      const lossy = createServer((near) => {
        const far = connect(engine.address.replace("unix://", ""));
        let isCreating = false;
        near.on("data", (request) => {
          isCreating ||= request.includes("/containers/create");
          far.write(request);
        });
        far.on("data", (answer) => (isCreating ? near.destroy() : near.write(answer)));
        near.on("close", () => far.destroy());
      }).listen(path);
      const unlucky = openRuntime(`unix://${path}`);
      onTestFinished(() => {
        unlucky.close();
        lossy.close();
      });
      await unlucky.list(nodeId, never);
      const task = containerTask({ Command: ["true"] });
      await expect(unlucky.prepare(task, never)).rejects.toThrow();
      expect((await unlucky.inspect(task.task.id, never))?.state).toBe("created");
    });

    test("creates the container as its spec says", async () => {
      const script = [
        "id -u; id -G; pwd; hostname; echo $COLOR; ulimit -n; cat /proc/sys/net/core/somaxconn",
        "touch /x 2>/dev/null || echo read-only; grep -c /scratch /proc/mounts",
        "grep db /etc/hosts; cat /proc/self/oom_score_adj; grep NoNewPrivs /proc/self/status",
      ].join(";");
      const task = containerTask({
        Command: ["sh", "-c"],
        Args: [script],
        User: "user",
        Groups: ["2000"],
        Dir: "/tmp",
        Hostname: "named",
        Env: ["COLOR=blue"],
        Ulimits: [{ Name: "nofile", Soft: 321, Hard: 640 }],
        Sysctls: { "net.core.somaxconn": "99" },
        ReadOnly: true,
        Init: true,
        Mounts: [{ Type: "tmpfs", Target: "/scratch", TmpfsOptions: { SizeBytes: 2 ** 20 } }],
        Hosts: ["10.1.2.3 db database"],
        OomScoreAdj: 100,
        Privileges: { NoNewPrivileges: true, Seccomp: { Mode: "unconfined" } },
        CapabilityDrop: ["CAP_CHOWN"],
      });
      const { text } = await outputOf(task);
      expect(text.trim().split("\n")).toEqual([
        "1000",
        "1000 2000",
        "/tmp",
        "named",
        "blue",
        "321",
        "99",
        "read-only",
        "1",
        "10.1.2.3\tdb",
        "100",
        "NoNewPrivs:\t1",
      ]);
    });

    test("sets Swarm's names and labels, so the docker CLI finds them", async () => {
      const task = containerTask({ Args: ["true"], Labels: { mine: "yes" } });
      const { containerId } = await runtime.prepare(task, never);
      const format = "{{.Name}} {{json .Config.Labels}} {{.HostConfig.RestartPolicy.Name}}";
      const [name, labels, policy] = engine
        .docker("inspect", "--format", format, containerId)
        .split(" ");
      const { id, serviceId } = task.task;
      expect([name, policy]).toEqual([`/conformance.1.${id}`, "no"]);
      expect(JSON.parse(labels ?? "")).toMatchObject({
        mine: "yes",
        "com.docker.swarm.task": "",
        "com.docker.swarm.task.id": id,
        "com.docker.swarm.task.name": `conformance.1.${id}`,
        "com.docker.swarm.node.id": nodeId,
        "com.docker.swarm.service.id": serviceId,
        "com.docker.swarm.service.name": "conformance",
      });
    });

    test("leaves no container when a task is cancelled during creation", async () => {
      for (const delayMs of [0, 2, 5, 10, 20, 40, 80]) {
        const task = containerTask({ Args: ["true"] });
        const abort = new AbortController();
        const prepared = runtime.prepare(task, abort.signal);
        setTimeout(() => abort.abort(new Error("not wanted")), delayMs);
        await prepared.catch(() => {});
        await runtime.remove(task.task.id, never);
      }
      expect(
        engine.docker("ps", "-aq", "--filter", `label=com.docker.swarm.node.id=${nodeId}`),
      ).toBe("");
    });

    test.skipIf(lacksDockerode())(
      "the engine client returns the same data as dockerode",
      async () => {
        await runtime.prepare(containerTask({ Args: ["true"] }), never);
        const oracle = dockerodeAt(engine.address.slice("unix://".length));
        const client = new EngineClient(engine.address);
        const query = { all: true };
        const ours = await client.call<unknown>("GET", "/containers/json", { query }, never);
        expect(ours).toEqual(await oracle.listContainers(query));
        client.close();
      },
    );

    test("mounts secrets and configs in memory and removes them with the task", async () => {
      const script = "stat -c '%u %g %a' /run/secrets/token; cat /run/secrets/token /app.conf";
      const base = containerTask({ Command: ["sh", "-c"], Args: [script] });
      const file = { id: "f", uid: 1000, gid: 2000, mode: 0o440 };
      const task: RunnableTask = {
        ...base,
        secrets: [{ ...file, target: "token", data: Buffer.from("hush\n") }],
        configs: [{ ...file, target: "/app.conf", data: Buffer.from("a=1\n") }],
      };
      expect((await outputOf(task)).text).toBe("1000 2000 440\nhush\na=1\n");
      const folder = join(runFolder, "files");
      expect((await statfs(folder)).type).toBe(0x01021994);
      expect(readdirSync(folder)).toEqual([base.task.id]);
      await runtime.remove(base.task.id, never);
      expect(readdirSync(folder)).toEqual([]);
    });

    test("creates a node-local network with its first task, removes it with the last", async () => {
      const id = `local-${"0".repeat(19)}`;
      const config = { Name: "parts", ConfigOnly: true, IPAM: { Config: [{ Subnet: SUBNET }] } };
      const client = new EngineClient(engine.address);
      await client.call("POST", "/networks/create", { body: config }, never);
      const spec = {
        Name: "own",
        Driver: "bridge",
        Scope: "swarm",
        ConfigFrom: { Network: "parts" },
      };
      const taskOn = (Args: readonly string[]): RunnableTask => ({
        ...containerTask({ Command: ["sh", "-c"], Args }, { Networks: [{ Target: id }] }),
        nodeLocalNetworks: [{ id, spec }],
      });
      const networks = async (): Promise<readonly string[]> =>
        (await client.call<readonly { Name: string }[]>("GET", "/networks", {}, never))
          .map(({ Name }) => Name)
          .filter((name) => name.startsWith("own"));
      const idle = taskOn(["sleep 1000"]);
      await run(runtime, idle);
      const second = taskOn(["ip -o -4 addr show eth0"]);
      expect((await outputOf(second)).text).toContain(SUBNET.replace("0/24", ""));
      await runtime.remove(second.task.id, never);
      expect(await networks()).toEqual([`own.${id}`]);
      await runtime.remove(idle.task.id, never);
      expect(await networks()).toEqual([]);
      const unknown = { ...spec, ConfigFrom: { Network: "missing" } };
      const refused = { ...taskOn([]), nodeLocalNetworks: [{ id, spec: unknown }] };
      const prepared = runtime.prepare(refused, never);
      await expect(prepared).rejects.toThrow(/network own: .*"missing"/);
      client.close();
    });

    test("reports a task that the kernel killed for lack of memory", async () => {
      const hungry = "x=aaaaaaaa; while :; do x=$x$x; done";
      const limits = { Limits: { MemoryBytes: 16 * 2 ** 20 } };
      const task = containerTask({ Command: ["sh", "-c"], Args: [hungry] }, { Resources: limits });
      await run(runtime, task);
      const ended = await until(harness, "it is killed", async () => {
        const now = await runtime.inspect(task.task.id, never);
        return now?.state === "exited" && now;
      });
      expect(ended).toMatchObject({ exitCode: 137, oomKilled: true });
    });

    test("reports the engine's error when a command does not exist", async () => {
      const task = containerTask({ Command: ["no-such-program"] });
      await runtime.prepare(task, never);
      const started = runtime.start(task.task.id, never);
      await expect(started).rejects.toThrow(/no-such-program.*not found/s);
      await expect(started).rejects.toBeInstanceOf(TaskRejected);
    });

    test("rejects a task whose mount is impossible", async () => {
      const task = containerTask({
        Mounts: [{ Type: "bind", Source: "/no/such/folder", Target: "/data" }],
      });
      const prepared = runtime.prepare(task, never);
      await expect(prepared).rejects.toThrow(/bind source path does not exist/);
      await expect(prepared).rejects.toBeInstanceOf(TaskRejected);
    });

    test("binds fixed and engine-chosen host ports, and fails on a taken port", async () => {
      const port = { name: "", protocol: "tcp", targetPort: 8080, publishMode: "host" } as const;
      const webTask = (publishedPort: number): RunnableTask =>
        runnable({ TaskTemplate: { ContainerSpec: { Image: WEB_IMAGE } } }, nodeId, {
          endpointPorts: [{ ...port, publishedPort }],
        });
      const { ports } = await run(runtime, webTask(0));
      const chosen = ports[0]?.publishedPort ?? 0;
      const body = await until(harness, "the server answers", async () => {
        const response = await fetch(`http://127.0.0.1:${chosen}/`).catch(() => undefined);
        return response?.text();
      });
      expect(body).toBe("skep\n");
      const second = webTask(chosen);
      await runtime.prepare(second, never);
      await expect(runtime.start(second.task.id, never)).rejects.toThrow(/port/i);
    });

    test("tells a task's own exit with 0 from a stop by the engine", async () => {
      const willing = containerTask({
        Command: ["sh", "-c"],
        Args: ["trap 'exit 0' TERM; while :; do sleep 0.1; done"],
      });
      const done = runnable(shellSpec(BUSYBOX_IMAGE, { kind: "exits", code: 0 }), nodeId);
      const watching = runtime.watch(() => {});
      await run(runtime, willing);
      await run(runtime, done);
      await until(harness, "the task's own exit", async () => {
        const seen = await runtime.inspect(done.task.id, never);
        return seen?.state === "exited" && seen.engineEndedSince === false;
      });
      await engine.restart();
      await until(harness, "the engine's", async () => {
        const seen = await runtime.inspect(willing.task.id, never);
        return seen?.exitCode === 0 && seen.engineEndedSince === true;
      });
      watching.close();
    });

    test("watchers resync after the engine restarts", async () => {
      const events: RuntimeEvent[] = [];
      const watching = runtime.watch((event) => events.push(event));
      const idle = runnable(shellSpec(BUSYBOX_IMAGE, { kind: "idle" }), nodeId);
      await run(runtime, idle);
      await until(harness, "the events are open", () => events.length > 0);
      events.length = 0;
      await engine.restart();
      await until(harness, "it asks for a resync", () =>
        events.some(({ kind }) => kind === "resync"),
      );
      expect((await runtime.inspect(idle.task.id, never))?.state).toBe("exited");
      watching.close();
    });
  });
});
