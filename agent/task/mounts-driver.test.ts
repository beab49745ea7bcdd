import { describe, expect, test } from "vitest";
import { sleep } from "../../shared/node/sleep.ts";
import { untilAborted } from "../../shared/node/until-aborted.ts";
import { bench, change, nodeId, specOf, task } from "./testing.ts";

describe("a mount that does not answer", () => {
  const Mounts = [{ Type: "bind", Source: "/mnt/{{.Service.Name}}", Target: "/data" }];

  function withMount() {
    const made = bench();
    const mount = { isDead: true, answer: () => {} };
    const answered = new Promise((resolve) => {
      mount.answer = () => resolve("folder");
    });
    made.runtime.folderIdentity = async (_path, signal) =>
      mount.isDead ? untilAborted(answered, signal) : "folder";
    return { ...made, mount };
  }

  test("is named by its tasks, which start when it answers", async () => {
    const { clock, last, worker, mount, runtime } = withMount();
    (await worker()).worker.apply(change([task("t1")], { specs: [specOf({ Mounts })] }));
    await clock.advance(4_000);
    expect(last.get("t1")?.state).toBe("preparing");
    expect(last.get("t1")?.reason).toEqual({ kind: "silent-path", path: "/mnt/web" });
    expect(await runtime.list(nodeId)).toEqual([]);
    mount.answer();
    await clock.advance(4_000);
    expect(last.get("t1")).toMatchObject({ state: "running" });
    expect(last.get("t1")?.err).toBeUndefined();
  });

  test("keeps a prepared task from its start, but not from its end", async () => {
    const { clock, last, worker, mount, runtime } = withMount();
    const node = (await worker()).worker;
    mount.isDead = false;
    node.apply(change([task("t1", "ready")], { specs: [specOf({ Mounts })] }));
    await clock.advance(4_000);
    mount.isDead = true;
    node.apply(change([task("t1")]));
    await clock.advance(4_000);
    expect(last.get("t1")?.reason).toEqual({ kind: "silent-path", path: "/mnt/web" });
    node.apply(change([task("t1", "shutdown")]));
    await clock.advance(1_000);
    expect(last.get("t1")?.state).toBe("shutdown");
    expect(await runtime.list(nodeId)).toMatchObject([{ state: "created" }]);
  });

  test("is named when it dies during the engine's start", async () => {
    const { clock, last, worker, mount, runtime } = withMount();
    mount.isDead = false;
    runtime.start = () => {
      mount.isDead = true;
      return new Promise(() => {});
    };
    (await worker()).worker.apply(change([task("t1")], { specs: [specOf({ Mounts })] }));
    await clock.advance(25_000);
    expect(last.get("t1")?.reason).toEqual({ kind: "silent-path", path: "/mnt/web" });
  });

  test("is no longer suspected once a slow start has ended", async () => {
    const { clock, last, worker, mount, runtime } = withMount();
    mount.isDead = false;
    const start = runtime.start.bind(runtime);
    runtime.start = async (id, signal) => {
      await sleep(clock, 20_000);
      return { ...(await start(id, signal)), health: "starting" };
    };
    runtime.watch = () => ({ close() {} });
    (await worker()).worker.apply(change([task("t1")], { specs: [specOf({ Mounts })] }));
    await clock.advance(18_000);
    expect(last.get("t1")?.err).toContain("waits for the engine to start");
    await clock.advance(4_000);
    expect([last.get("t1")?.state, last.get("t1")?.err]).toEqual(["starting", undefined]);
  });

  test("holds back no writer of another volume when a removed task can't stop", async () => {
    const { clock, last, worker, runtime } = bench();
    const node = (await worker()).worker;
    const volume = (Source) => specOf({ Mounts: [{ Type: "volume", Source, Target: "/data" }] });
    const writer = (id, name) => ({
      ...task(id),
      volumes: [{ name, identity: "", oneWriter: true }],
    });
    node.apply(change([task("t1")], { specs: [volume("old")] }));
    await clock.advance(4_000);
    runtime.stop = () => new Promise(() => {});
    node.apply(change([], { removedTasks: ["t1"] }));
    node.apply(change([writer("t2", "new"), writer("t3", "old")]));
    await clock.advance(4_000);
    expect(last.get("t2")?.state).toBe("running");
    expect(last.get("t3")?.err).toContain("waits for the end of task t1");
  });
});
