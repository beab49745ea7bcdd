import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { Secret, Task } from "../../shared/domain/objects.ts";
import { taskError } from "../../shared/domain/task-reasons/words.ts";
import type { DesiredState } from "../../shared/domain/task-state.ts";
import type { SecretId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { bench, change, nodeId, specOf, task } from "./testing.ts";

describe("TaskWorker", () => {
  test("brings an assigned task to RUNNING through every state", async () => {
    const { clock, worker: start, log } = bench();
    const { worker } = await start();
    worker.apply(change([task("t1")], { complete: true, specs: [specOf({})] }));
    await clock.advance(10_000);
    expect(log).toEqual(
      ["accepted", "preparing", "ready", "starting", "running"].map((state) => `t1 ${state}`),
    );
  });

  test("a task is amid starts unless it is the first or the last of its service to run", async () => {
    const { clock, worker: start } = bench();
    const { worker } = await start();
    const amid: string[] = [];
    worker.onStatus((id, { state }) => {
      if (state === "running" && worker.isAmidStarts(id)) amid.push(id);
    });
    worker.apply(change([], { complete: true, specs: [specOf({ profile: "start=1s" })] }));
    const other = { ...task("other"), serviceId: "s2" as ServiceId };
    for (const one of [task("first"), task("second"), other, task("third"), task("last")]) {
      worker.apply(change([one]));
      await clock.advance(100);
    }
    await clock.advance(10_000);
    expect(amid).toEqual(["second", "third"]);
  });

  test("stops a task on request, and removes its container with the task", async () => {
    const { clock, runtime, worker: start, log } = bench();
    const { worker } = await start();
    worker.apply(change([task("t1")], { complete: true, specs: [specOf({})] }));
    await clock.advance(10_000);
    worker.apply(change([task("t1", "shutdown")]));
    await clock.advance(20_000);
    expect(log.at(-1)).toBe("t1 shutdown");
    expect(await runtime.list(nodeId)).toMatchObject([{ state: "exited" }]);
    worker.apply(change([], { removedTasks: ["t1" as TaskId], removedSpecs: ["s@1"] }));
    await clock.advance(1_000);
    expect(await runtime.list(nodeId)).toEqual([]);
  });

  test("cancels a slow pull when its task is shut down", async () => {
    const { clock, worker: start, log } = bench();
    const { worker } = await start();
    worker.apply(change([task("t1")], { complete: true, specs: [specOf({ profile: "pull=1h" })] }));
    await clock.advance(5_000);
    worker.apply(change([task("t1", "shutdown")]));
    await clock.advance(100);
    expect(log.at(-1)).toBe("t1 shutdown");
  });

  test("slow pulls do not hold up other tasks", async () => {
    const { clock, worker: start, last } = bench();
    const { worker } = await start();
    const slow = Array.from({ length: 30 }, (_, i) => task(`slow${i}`));
    worker.apply(change(slow, { complete: true, specs: [specOf({ profile: "pull=1h" })] }));
    const quick = { task: task("quick"), specRevision: "s@2" };
    const spec = { ...specOf({}), id: "s@2" };
    worker.apply({ ...change([], { specs: [spec] }), tasks: [quick] });
    await clock.advance(15_000);
    expect(last.get("quick")?.state).toBe("running");
  });

  test.each([
    ["exit=0", "complete", undefined],
    ["exit=3", "failed", "task: non-zero exit (3)"],
  ])("a container with %s ends as %s", async (profile, state, err) => {
    const { clock, worker: start, last, log } = bench();
    const { worker } = await start();
    worker.apply(change([task("t1")], { complete: true, specs: [specOf({ profile })] }));
    await clock.advance(10_000);
    expect(last.get("t1")).toMatchObject({ state, ...(err && { err }) });
    expect(log).toContain("t1 running");
  });

  test("a health check that never passes fails the task and stops its container", async () => {
    const { clock, runtime, worker: start, last, log } = bench();
    const { worker } = await start();
    const Healthcheck = { Test: ["CMD", "x"], Interval: 1e9, Retries: 2 };
    const spec = specOf({ profile: "unhealthy", Healthcheck });
    worker.apply(change([task("t1")], { complete: true, specs: [spec] }));
    await clock.advance(60_000);
    expect(last.get("t1")).toMatchObject({
      state: "failed",
      message: "starting",
      err: "task: non-zero exit (143): dockerexec: unhealthy container",
    });
    expect(log).not.toContain("t1 running");
    expect(await runtime.list(nodeId)).toMatchObject([{ state: "exited" }]);
  });

  test("rejects a task with an invalid template, and names the field", async () => {
    const { clock, worker: start, last } = bench();
    const { worker } = await start();
    const spec = specOf({ Hostname: "{{.Nope}}" });
    worker.apply(change([task("t1")], { complete: true, specs: [spec] }));
    await clock.advance(1_000);
    expect(last.get("t1")).toMatchObject({ state: "rejected", message: "preparing" });
    expect(last.get("t1")?.err).toContain("ContainerSpec.Hostname");
  });

  test("a complete assignment removes tasks that it does not contain", async () => {
    const { clock, runtime, worker: start } = bench();
    const { worker } = await start();
    worker.apply(change([task("t1"), task("t2")], { complete: true, specs: [specOf({})] }));
    await clock.advance(10_000);
    worker.apply(change([task("t2")], { complete: true, specs: [specOf({})] }));
    await clock.advance(20_000);
    expect(await runtime.list(nodeId)).toMatchObject([{ taskId: "t2", state: "running" }]);
  });
});

test("a leaving node removes all its containers, orphans included", async () => {
  const { clock, runtime, worker: start } = bench();
  const first = await start();
  first.worker.apply(change([task("old"), task("t1")], { complete: true, specs: [specOf({})] }));
  await clock.advance(10_000);
  await first.kill();
  const { worker } = await start(tempFolder());
  const left: unknown[] = [];
  worker
    .removeAll(new AbortController().signal)
    .then(async () => left.push(await runtime.list(nodeId)))
    .catch((error: unknown) => left.push(error));
  // The managers may replace the stopped tasks on this node.
  worker.apply(change([task("t3")], { specs: [specOf({})] }));
  await clock.advance(30_000);
  expect(left).toEqual([[]]);
});

test("a task starts only when the last container with its GPU has ended", async () => {
  const { clock, worker: start, last } = bench();
  const { worker } = await start();
  const withCard = (id: string, card: number, desired?: DesiredState): Task => ({
    ...task(id, desired),
    assignedGeneric: [{ kind: "gpu", value: `v.com/gpu=${card}`, count: 1 }],
  });
  worker.apply(
    change([withCard("old", 0)], { complete: true, specs: [specOf({ profile: "hang" })] }),
  );
  await clock.advance(1_000);
  worker.apply(change([withCard("old", 0, "shutdown"), withCard("same", 0), withCard("other", 1)]));
  await clock.advance(5_000);
  expect(last.get("other")?.state).toBe("running");
  expect(last.get("same")).toMatchObject({
    state: "starting",
    err: "waits for the end of task old, which may still use its device",
  });
  await clock.advance(6_000);
  expect([last.get("old")?.state, last.get("same")?.state]).toEqual(["shutdown", "running"]);
  expect(last.get("same")?.err).toBeUndefined();
});

describe("after a restart", () => {
  test("tasks keep running without managers, and their containers stay untouched", async () => {
    const { clock, runtime, worker: start, log, last } = bench();
    const dir = tempFolder();
    const first = await start(dir);
    first.worker.apply(change([task("t1")], { complete: true, specs: [specOf({})] }));
    await clock.advance(10_000);
    const [before] = await runtime.list(nodeId);
    await first.kill();
    log.length = 0;
    const second = await start(dir);
    await clock.advance(1_000);
    expect(await runtime.list(nodeId)).toEqual([before]);
    expect([...second.worker.statuses()]).toMatchObject([["t1", { state: "running" }]]);
    expect(log).toEqual([]);
    runtime.exit("t1" as TaskId, 7);
    await clock.advance(1_000);
    expect(last.get("t1")).toMatchObject({ state: "failed", err: "task: non-zero exit (7)" });
  });

  test("a container that exited during the restart is reported, not restarted", async () => {
    const { clock, runtime, worker: start, last } = bench();
    const dir = tempFolder();
    const first = await start(dir);
    first.worker.apply(change([task("t1")], { complete: true, specs: [specOf({})] }));
    await clock.advance(10_000);
    await first.kill();
    runtime.exit("t1" as TaskId, 1);
    await start(dir);
    await clock.advance(1_000);
    expect(last.get("t1")).toMatchObject({ state: "failed", message: "started" });
    expect(await runtime.list(nodeId)).toMatchObject([{ state: "exited" }]);
  });

  test("unassigned containers stay until a manager sends assignments", async () => {
    const { clock, runtime, worker: start } = bench();
    const first = await start();
    first.worker.apply(change([task("t1"), task("t2")], { complete: true, specs: [specOf({})] }));
    await clock.advance(10_000);
    await first.kill();
    const second = await start(tempFolder());
    await clock.advance(60_000);
    expect(await runtime.list(nodeId)).toHaveLength(2);
    second.worker.apply(change([task("t2")], { complete: true, specs: [specOf({})] }));
    await clock.advance(20_000);
    expect(await runtime.list(nodeId)).toMatchObject([{ taskId: "t2", state: "running" }]);
  });

  test("rejects a new task, but keeps a running one, when the engine stays away", async () => {
    const { clock, runtime, last, worker: start } = bench();
    const { worker } = await start();
    worker.apply(change([task("t1")], { complete: true, specs: [specOf({})] }));
    await clock.advance(10_000);
    runtime.inspect = () => Promise.reject(new Error("connection refused"));
    worker.apply(change([task("t2")]));
    await clock.advance(5_000);
    expect(last.get("t2")).toBeUndefined();
    await clock.advance(15_000);
    expect(last.get("t2")).toMatchObject({ state: "rejected", err: "connection refused" });
    expect(last.get("t1")?.state).toBe("running");
  });

  test("secrets and registry credentials are never written to disk", async () => {
    const { clock, worker: start } = bench();
    const dir = tempFolder();
    const { worker, kill } = await start(dir);
    const secret: Secret = {
      id: "x1" as SecretId,
      meta: { versionIndex: 1, createdMs: 0, updatedMs: 0 },
      spec: { Name: "pw" },
      data: new TextEncoder().encode("hunter2"),
    };
    const spec = specOf({ Secrets: [{ SecretID: "x1", SecretName: "pw", File: { Name: "pw" } }] });
    const registryAuth = new TextEncoder().encode("token");
    const specs = [{ ...spec, registryAuth }];
    worker.apply(change([task("t1")], { complete: true, specs, secrets: [secret] }));
    await clock.advance(10_000);
    await kill();
    const text = await readFile(join(dir, "tasks.jsonl"), "utf8");
    expect(text).toContain('"state":"running"');
    expect(text).not.toContain(JSON.stringify([...secret.data]).slice(1, 12));
    expect(text).not.toContain("registryAuth");
  });
});

describe("a task with skep.start.timeout", () => {
  const id = "t1" as TaskId;

  /** The task's check has been failing for most of 30 s. */
  async function slow(Labels: Record<string, string> = { "skep.start.timeout": "1m" }) {
    const b = bench();
    const dir = tempFolder();
    const { worker, kill } = await b.worker(dir);
    const Healthcheck = { Test: ["CMD", "x"], Interval: 3_600e9 };
    const { id: revision, spec } = specOf({ Healthcheck });
    const specs = [{ id: revision, spec: { ...spec, Labels } }];
    worker.apply(change([task(id)], { complete: true, specs }));
    await b.clock.advance(5_000);
    b.runtime.setHealth(id, "unhealthy");
    await b.clock.advance(25_000);
    return { ...b, dir, kill };
  }

  test("keeps starting while its check fails, and ends for a failure after its first success", async () => {
    const { clock, runtime, last } = await slow();
    expect(last.get(id)).toMatchObject({
      state: "starting",
      ...taskError({ kind: "not-healthy-yet" }),
    });
    runtime.setHealth(id, "healthy");
    await clock.advance(1_000);
    expect(last.get(id)?.state).toBe("running");
    expect(last.get(id)?.err).toBeUndefined();
    runtime.setHealth(id, "unhealthy");
    await clock.advance(15_000);
    expect(last.get(id)?.state).toBe("failed");
  });

  test.each([3_600_000, -3_600_000])(
    "keeps its time when the clock jumps by %d ms",
    async (byMs) => {
      const { clock, runtime, last } = await slow();
      const now = clock.now.bind(clock);
      clock.now = () => now() + byMs;
      runtime.setHealth(id, "starting");
      runtime.setHealth(id, "unhealthy");
      await clock.advance(25_000);
      expect(last.get(id)?.state).toBe("starting");
      await clock.advance(25_000);
      expect(last.get(id)?.state).toBe("failed");
    },
  );

  test("ends when the time since its start has passed, also with a new agent", async () => {
    const { clock, last, dir, kill, worker: start } = await slow();
    await kill();
    await start(dir);
    await clock.advance(25_000);
    expect(last.get(id)?.state).toBe("starting");
    await clock.advance(25_000);
    expect(last.get(id)).toMatchObject({
      state: "failed",
      err: expect.stringContaining("unhealthy container"),
    });
  });

  test("ends at once without the label", async () => {
    expect((await slow({})).last.get(id)?.state).toBe("failed");
  });
});
