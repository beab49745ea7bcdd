/** Old copies and restores, with the managers' own duties and a model of the nodes' disks. */
import { afterEach, describe, expect, test } from "vitest";
import { newMeta } from "../../../manager/store/new-meta.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { SNAPSHOT_WRITES } from "../../lib/model-disk.ts";
import { MoveCluster } from "../../lib/move-cluster.ts";
import { mounting } from "../../lib/volume-cluster.ts";

const DAY_MS = 86_400_000;

let cluster: MoveCluster;

async function start(spec: ServiceSpec = {}): Promise<void> {
  cluster = await MoveCluster.withServices({ db: mounting(["data"], spec) });
}

afterEach(() => expect(cluster.wrong).toEqual([]));

describe("the old copy", () => {
  const pass = async (days: number): Promise<number> => {
    await cluster.clock.advance(days * DAY_MS);
    await cluster.run(3);
    return cluster.disk("a").oldCopies.size;
  };

  test("stays for a week after a task has run, and while the new home is down", async () => {
    await start();
    await cluster.scale("db", 0);
    await cluster.move("data", "b");
    await cluster.runTo("keeping");
    expect(await pass(0)).toBe(1);
    expect(await pass(30)).toBe(1);
    await cluster.scale("db", 1);
    await cluster.run(4);
    expect(await pass(6.9)).toBe(1);
    await cluster.setState("b", "down");
    expect(await pass(1)).toBe(1);
    await cluster.setState("b", "ready");
    expect([await pass(0), cluster.moves()]).toEqual([0, []]);
  });

  test("is the first advice of `volume ls`, for all volumes of a task whose home is down", async () => {
    await start();
    await cluster.update("db", mounting(["data", "logs"]));
    await cluster.run(6);
    const commands = () => cluster.list().map(({ Advice }) => Advice?.match(/`.*?`/g));
    const forget = "`skep volume forget data logs`";
    await cluster.setState("a", "down");
    expect(commands()).toEqual([[forget], [forget]]);
    await cluster.setState("a", "ready");
    await cluster.move("data", "b");
    await cluster.runTo("keeping");
    await cluster.run(4);
    expect(commands()).toEqual([undefined, undefined]);
    await cluster.setState("b", "down");
    const both = [expect.stringContaining("`skep volume use data logs host-a --copy "), forget];
    expect(commands()).toEqual([both, both]);
  });

  test("goes earlier on request", async () => {
    await start();
    await expect(cluster.ask("discard-old-copies", "data")).rejects.toThrow("has no old copy");
    await cluster.move("data", "b");
    await cluster.runTo("keeping");
    await cluster.ask("discard-old-copies", "data");
    expect(await pass(0)).toBe(0);
  });

  test("delays a move back only until it is set aside", async () => {
    await start();
    cluster.disk("a").hanging.add("set-aside");
    await cluster.move("data", "b");
    await cluster.runTo("keeping");
    await cluster.move("data", "a");
    await cluster.run();
    expect(await cluster.ask("show-volume-moves", "data")).toMatchObject({
      Step: "probing",
      Waits:
        "waits until host-a has put away its outdated copy of volume data. First remove the containers on host-a that use it, if any do",
    });
    cluster.disk("a").hanging.clear();
    await cluster.runTo("keeping");
    await cluster.run(2);
    expect(cluster.nodeOf("db")).toBe("a");
  });

  test("is named when a move back lacks the room that it takes", async () => {
    await start();
    await cluster.move("data", "b");
    await cluster.runTo("keeping");
    Object.assign(cluster.disk("a"), { freeBytes: 10 });
    await cluster.move("data", "a");
    await cluster.runTo("failed");
    expect(cluster.moves().at(-1)?.error).toContain("`skep volume discard data` deletes");
  });
});

describe("a restore", () => {
  const finish = async (): Promise<void> => {
    await cluster.runTo("starting");
    cluster.acknowledged.set("data", SNAPSHOT_WRITES);
    await cluster.runTo("keeping");
    await cluster.run(2);
  };

  test.each([
    [undefined, "a"],
    ["b", "b"],
  ])("to %s keeps the present data as an old copy", async (target, home) => {
    await start();
    await cluster.restore("data", target);
    await finish();
    expect([cluster.nodeOf("db"), cluster.disk("a").oldCopies.size]).toEqual([home, 1]);
    expect(cluster.list()[0]?.OldCopies).toMatchObject([
      { Node: "host-a", Name: expect.any(String) },
    ]);
  });

  test("replaces a dead home, whose task stops and whose copy is set aside when it returns", async () => {
    await start({ Labels: { "skep.failover": "never" } });
    await cluster.setState("a", "down");
    await cluster.run(30);
    const { targetId } = await cluster.restore("data");
    await finish();
    expect(cluster.nodesOf("db")).toEqual(["a", targetId]);
    expect(cluster.list()[0]?.OldCopies).toEqual([{ Node: "host-a", IsUnique: true }]);
    await cluster.setState("a", "ready");
    await cluster.run();
    // The container ran for the moment that its agent needed to hear of its end.
    cluster.wrong.length = 0;
    cluster.acknowledged.set("data", cluster.disk(targetId).contentOf("data") ?? 0);
    expect([cluster.nodeOf("db"), cluster.homes()["data"]]).toEqual([targetId, targetId]);
    expect([cluster.disk("a").contentOf("data"), cluster.disk("a").oldCopies.size]).toEqual([
      undefined,
      1,
    ]);
  });

  test("brings the volumes of a removed home to one node", async () => {
    await start();
    await cluster.add("worker", mounting(["data", "queue"]));
    await cluster.setState("a", "down");
    await cluster.removeNode("a");
    cluster.machine("a").endAll(1);
    await cluster.restore("queue", "c");
    cluster.acknowledged.set("queue", SNAPSHOT_WRITES);
    await cluster.runTo("keeping");
    await cluster.restore("data");
    await finish();
    expect([cluster.nodeOf("db"), cluster.nodeOf("worker")]).toEqual(["c", "c"]);
  });

  test("of a volume without a home keeps a deploy from starting on an empty one", async () => {
    cluster = await MoveCluster.start();
    cluster.disk("b").hanging.add("fill");
    await cluster.restore("data", "b");
    await cluster.add("db", mounting(["data"]));
    expect(cluster.reasonOf("db")).toBe("waits while volume data is being restored on host-b");
    cluster.disk("b").hanging.clear();
    await finish();
    expect(cluster.nodeOf("db")).toBe("b");
  });

  test("waits for a backup, and then names its own snapshot as the last one", async () => {
    await start();
    const last = { snapshot: "of bad data", series: "s", takenMs: 9, endedMs: 9, bytes: 1 };
    const record = { id: "data", meta: newMeta(), schedule: "manual", sinceMs: 0, last };
    await cluster.store.update((tx) => {
      tx.update("volumeHome", { ...tx.get("volumeHome", "data"), series: "s" });
      tx.create("volumeBackup", { ...record, run: { id: "r", nodeId: "a", startedMs: 0 } });
    });
    const { id } = await cluster.restore("data");
    await cluster.run(10);
    expect(await cluster.ask("show-volume-moves", id)).toMatchObject({
      Step: "probing",
      Waits: expect.stringContaining("`skep volume backup --cancel data`"),
    });
    await cluster.store.update((tx) =>
      tx.update("volumeBackup", { ...record, meta: tx.get("volumeBackup", "data").meta }),
    );
    await finish();
    expect(cluster.list()[0]?.Backup.Last).toMatchObject({ Snapshot: "1a2b3c4d", Bytes: 500 });
  });

  test("that ends the old task of a hopeless update leaves the advice to roll back", async () => {
    await start();
    await cluster.update("db", { TaskTemplate: { Placement: { Constraints: ["node.id==typo"] } } });
    await cluster.run(2);
    await cluster.restore("data");
    await cluster.runTo("starting");
    await cluster.run(10);
    expect(/`(.+?)`/.exec(cluster.reasonOf("db"))?.[1]).toBe("skep service rollback db");
  });

  test("that fails stops nothing", async () => {
    await start();
    const tasks = cluster.tasks("db");
    cluster.disk("a").failing.set("fill", "wrong password");
    await cluster.restore("data");
    await cluster.expectUndone("host-a: wrong password");
    expect(cluster.tasks("db")).toEqual(tasks);
  });
});
