import { createHash } from "node:crypto";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import type { Cluster, Node, Secret, Task } from "../../shared/domain/objects.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { backupChunks } from "../../shared/node/backup-file.ts";
import { renderFamilies } from "../../shared/node/metrics/render.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId, SecretId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { HandClock, settle } from "../../test/lib/hand-clock.ts";
import { META, node, revision, service, task } from "../../test/lib/objects.ts";
import { readImage } from "../store/image.ts";
import type { State } from "../store/state.ts";
import type { WriteTx } from "../store/types.ts";
import { homeAt } from "../volumes/home.ts";
import { comparisonFamilies } from "./comparison-metrics.ts";
import { PERIOD_MS, SOON_MS } from "./consistency-loop.ts";
import type { RepairResult, StateReport } from "./messages.ts";
import { TestGroup, type TestManager } from "./testing.ts";

const ALL = ["m1", "m2", "m3"];
const NIGHTLY = "nightly" as ServiceId;
const CLUSTER = {
  id: "c1",
  meta: META,
  spec: {},
  rootCa: { certPem: "", keyPem: "", certDigest: "", joinTokenWorker: "", joinTokenManager: "" },
  defaultAddressPool: [],
  unlockKey: new Uint8Array(),
  removedNodes: [],
  networkKeys: [],
} as unknown as Cluster;

let life: AbortController;
let clock: HandClock;
let group: TestGroup;
let m1: TestManager;
let m2: TestManager;
let m3: TestManager;

function manager(id: string, skepVersion: string = SKEP_VERSION): Node {
  const made = node(id, { engineLabels: { a: "1", b: "2" } });
  const description = made.description && { ...made.description, skepVersion };
  return { ...made, role: "manager", spec: { Role: "manager" }, description } as Node;
}

function secret(id: string, more: Partial<Secret> = {}): Secret {
  const data = new TextEncoder().encode("hunter2");
  return { id: id as SecretId, meta: META, spec: { Name: "pw" }, data, ...more };
}

beforeEach(async () => {
  life = new AbortController();
  clock = new HandClock();
  group = new TestGroup(clock, life.signal);
  [m1, m2, m3] = group.managers;
  await write((tx) => {
    tx.create("cluster", CLUSTER);
    for (const id of ALL) tx.create("node", manager(id));
    tx.create("secret", secret("s1", { replacedBy: "s2" }));
    tx.create("secret", secret("s2", { version: 2 }));
    const schedule = { decidedMs: 1, paused: false, runs: [] };
    tx.create("service", { ...service(NIGHTLY), schedule });
    tx.create("specRevision", revision(service(NIGHTLY)));
    for (const id of ["t1", "t2"]) tx.create("task", task(id, NIGHTLY));
  });
});
afterEach(() => life.abort());

function leader(): TestManager | undefined {
  return group.managers.find((one) => one.leadership() !== undefined);
}

async function write(change: (tx: WriteTx) => void): Promise<void> {
  await (leader() ?? m1).store.update(change);
}

function changeTask(id: string, change: Partial<Task>): Promise<void> {
  return write((tx) => tx.update("task", { ...(tx.get("task", id as TaskId) as Task), ...change }));
}

/** As a manager does that does not know these fields. */
function dropFields(state: State): void {
  for (const { replacedBy: _, version: __, ...rest } of [...state.all("secret")]) {
    state.put("secret", rest);
  }
  for (const { schedule: _, ...rest } of [...state.all("service")]) state.put("service", rest);
}

async function check(at: TestManager = m1): Promise<StateReport> {
  return (await at.consistency.check(life.signal)).report;
}

function repair(from: string, backedUp: string[] = ALL): Promise<RepairResult> {
  return m1.consistency.repair(from, { dryRun: false, backedUp }, life.signal);
}

/** Independent of the hashes under test. */
function snapshots(): readonly string[] {
  return group.managers.map((one) => {
    one.catchUp();
    const hash = createHash("sha1");
    for (const chunk of one.store.image().chunks()) hash.update(chunk);
    return hash.digest("hex");
  });
}

/** Hashing pauses for real turns of the event loop. */
async function pass(ms: number): Promise<void> {
  for (let left = ms; left > 0; left -= 1_000) {
    await clock.advance(Math.min(left, 1_000));
    for (let turn = 0; turn < 20; turn++) await settle();
  }
}

function unreachable(): never {
  throw new ClusterError("UNAVAILABLE", "connection refused");
}

describe("a comparison", () => {
  test("finds equal states equal, and writes nothing to the log", async () => {
    const entries = group.log.length;
    expect(await check(m2)).toEqual({
      index: entries,
      compared: ALL,
      skipped: [],
      differenceCount: 0,
      differences: [],
    });
    expect(group.log).toHaveLength(entries);
  });

  test("treats written, decoded and restored objects alike, in any order of a map", async () => {
    const container = { containerId: "c", pid: 1, exitCode: 0 };
    const status = { state: "running", timestampMs: 5, message: "", err: "", container } as const;
    await changeTask("t1", { status: { ...status, ports: [], withdrawn: false } });
    await changeTask("t2", { nodeId: "m1" as NodeId, milestonesMs: [0, 1] });
    await m3.alter((state) => {
      const { description, ...rest } = state.get("node", m1.nodeId) as Required<Node>;
      const engineLabels = { b: "2", a: "1" };
      state.put("node", { ...rest, description: { ...description, engineLabels } });
    });
    expect(await check()).toMatchObject({ compared: ALL, differenceCount: 0 });
  });

  test("uses one index while writes go on and the managers are at different ones", async () => {
    let count = 0;
    m2.lags = true;
    const busy = async (): Promise<void> => {
      const id = `t${++count}x`;
      await write((tx) => tx.create("task", task(id, NIGHTLY)));
      await changeTask("t1", { nodeId: id as NodeId });
      if (count > 1) await write((tx) => tx.remove("task", `t${count - 1}x`));
    };
    m3.onQuestion = busy;
    const report = await check();
    expect(report).toMatchObject({ compared: ALL, differenceCount: 0 });
    expect(report.index).toBeGreaterThan(2);
    expect(report.index).toBeLessThan(group.log.length);
  });

  test("names the objects and fields that differ to every manager, without contents", async () => {
    await m3.alter((state) => {
      dropFields(state);
      state.remove("task", "t2");
    });
    await m2.alter((state) => {
      const { meta } = state.get("secret", "s2" as SecretId) as Secret;
      state.put("secret", secret("s2", { meta, version: 2, data: Uint8Array.of(1) }));
    });
    const report = await check();
    const held = (nodeIds: string[], ...lacks: string[]): object => ({
      nodeIds,
      missing: false,
      versionIndex: 2,
      lacks,
    });
    const most = held(["m1", "m2"]);
    expect(report.differenceCount).toBe(4);
    expect(report.differences).toEqual([
      {
        kind: "secret",
        id: "s1",
        name: "pw",
        fields: ["replacedBy"],
        variants: [most, held(["m3"], "replacedBy")],
      },
      {
        kind: "secret",
        id: "s2",
        name: "pw",
        fields: ["data", "version"],
        variants: [held(["m1"]), held(["m2"]), held(["m3"], "version")],
      },
      {
        kind: "service",
        id: NIGHTLY,
        name: NIGHTLY,
        fields: ["schedule"],
        variants: [most, held(["m3"], "schedule")],
      },
      {
        kind: "task",
        id: "t2",
        name: "nightly.1",
        fields: [],
        variants: [most, { nodeIds: ["m3"], missing: true, versionIndex: 0, lacks: [] }],
      },
    ]);
    for (const { consistency, errors } of group.managers) {
      expect(errors).toMatchObject([{ count: 4 }]);
      expect(await renderFamilies(comparisonFamilies(consistency.last))).toContain(
        "\nskep_raft_state_differences 4\n",
      );
    }
  });

  test("counts all differences, and lists tasks last", async () => {
    await m2.alter((state) => {
      for (let n = 0; n < 5_000; n++) state.put("task", task(`${n}`, NIGHTLY));
      state.put(
        "volumeHome",
        homeAt("a/b", m1.nodeId, () => undefined, undefined),
      );
    });
    const { differenceCount, differences } = await check();
    expect(differenceCount).toBe(5_001);
    expect(differences).toHaveLength(100);
    expect(differences[0]).toMatchObject({ kind: "volumeHome", id: "a/b" });
  });

  test("does not ask a manager of an older level, and compares the others", async () => {
    await write((tx) => {
      const { meta } = tx.get("node", m1.nodeId) as Node;
      tx.update("node", { ...manager("m1", "0.7.0"), meta });
    });
    await m1.alter(dropFields);
    m1.onQuestion = unreachable;
    expect(await check(m2)).toMatchObject({
      compared: ["m2", "m3"],
      skipped: [
        {
          nodeId: "m1",
          reason: `it runs Skep 0.7.0, of feature level 7 instead of ${FEATURE_LEVEL}`,
        },
      ],
      differenceCount: 0,
    });
  });

  test("skips a manager that fails, and one that stays silent", async () => {
    m2.onQuestion = () => Promise.reject(new ClusterError("UNAVAILABLE", "it stops"));
    m3.onQuestion = () => new Promise(() => {});
    const checked = check();
    await pass(5_000);
    expect((await checked).skipped).toEqual([
      { nodeId: "m2", reason: "it stops" },
      { nodeId: "m3", reason: "no answer within 5 s" },
    ]);
  });

  test("gives no verdict if a snapshot replaces a held state", async () => {
    m3.onQuestion = (question) => (question.hash ? m3.alter(() => {}) : undefined);
    await expect(check()).rejects.toThrow("host-m3 cannot be compared: it is catching up");
    expect(m1.consistency.last).toBeUndefined();
  });
});

describe("the timer", () => {
  test("compares soon after a start, then once a period for all managers", async () => {
    let holds = 0;
    for (const one of group.managers) {
      one.onQuestion = ({ hold }) => {
        if (hold) holds++;
      };
    }
    await pass(2 * SOON_MS);
    expect(m3.consistency.last?.report.compared).toEqual(ALL);
    holds = 0;
    await pass(1.5 * PERIOD_MS);
    expect(holds).toBe(2);
  });

  test("sees a snapshot that differs in no version, despite the cached hashes", async () => {
    await check();
    await m2.alter(dropFields);
    await pass(2 * SOON_MS);
    expect(m1.consistency.last?.report.differenceCount).toBe(3);
  });

  test("sees changes and removals in ranges whose hashes are cached", async () => {
    await m2.alter(dropFields);
    await check();
    await write((tx) => {
      tx.remove("secret", "s1");
      tx.update("secret", tx.get("secret", "s2" as SecretId) as Secret);
    });
    await pass(1.5 * PERIOD_MS);
    expect(m1.consistency.last?.report.differences).toMatchObject([{ kind: "service" }]);
  });

  test("asks a manager again soon after it was left out", async () => {
    m3.onQuestion = unreachable;
    await check();
    m3.onQuestion = () => {};
    await pass(3 * SOON_MS);
    expect(m1.consistency.last?.report.compared).toEqual(ALL);
  });
});

describe("a repair", () => {
  const scheduleAt = ({ store }: TestManager): unknown =>
    store.view((tx) => tx.get("service", NIGHTLY)?.schedule);

  test("gives the majority and its leader the state of one follower", async () => {
    for (const wrong of [m1, m2]) {
      await wrong.alter((state) => {
        dropFields(state);
        state.remove("task", "t1");
        state.put("task", task("t2", NIGHTLY, { slot: 9 }));
        state.put("task", task("extra", NIGHTLY));
      });
    }
    const contents = (): unknown =>
      m3.store.view((tx) =>
        [...tx.all("task"), ...tx.all("secret"), ...tx.all("service")].map((one) => ({
          ...one,
          meta: { ...one.meta, versionIndex: 0 },
        })),
      );
    const before = contents();
    clock.freeze(1_000);
    const { repaired, report } = await repair("host-m3");
    expect([repaired, report.differenceCount]).toEqual([6, 0]);
    expect(new Set(snapshots()).size).toBe(1);
    expect(contents()).toEqual(before);
    expect(leader()).toBe(m3);
  });

  test("keeps writes that arrive meanwhile", async () => {
    await m2.alter((state) => {
      dropFields(state);
      state.put("task", task("t1", NIGHTLY, { slot: 9 }));
    });
    m1.onQuestion = async ({ handOverTo }) => {
      if (!handOverTo) return;
      await changeTask("t1", { desiredState: "shutdown" });
      await write((tx) => tx.remove("secret", "s1"));
    };
    await repair("m3");
    expect(new Set(snapshots()).size).toBe(1);
    m2.store.view((tx) => {
      expect(tx.get("task", "t1" as TaskId)).toMatchObject({ slot: 1, desiredState: "shutdown" });
      expect(tx.get("secret", "s1" as SecretId)).toBeUndefined();
    });
  });

  test("writes 12 MiB in several entries, and goes on after losing the lead", async () => {
    await m3.alter((state) => {
      const data = new Uint8Array(1 << 20);
      for (let n = 0; n < 12; n++) state.put("secret", secret(`big${n}`, { data }));
      state.put("task", task("needs-them", NIGHTLY));
    });
    let entries = 0;
    group.onCommit = ({ data }) => {
      if (data.length > 0 && ++entries === 5) void m3.transferLeadership(m1.raftId);
    };
    await expect(repair("m3")).rejects.toThrow(/stopped after \d of 13 objects.*: run it again/);
    expect(m1.store.view((tx) => tx.get("task", "needs-them" as TaskId))).toBeUndefined();
    expect((await repair("m3")).repaired).toBe(8);
    expect(new Set(snapshots()).size).toBe(1);
    expect(m1.store.view((tx) => tx.count("secret"))).toBe(14);
  });

  test("leaves no service with a version below that of its revision", async () => {
    const { id } = revision(service(NIGHTLY));
    await m2.alter((state) => void state.remove("specRevision", id));
    await repair("m1");
    m2.store.view((tx) => {
      expect(tx.get("specRevision", id)?.meta.versionIndex).toBe(tx.index);
      expect(tx.get("service", NIGHTLY)?.meta.versionIndex).toBe(tx.index);
    });
  });

  test("does nothing to equal states", async () => {
    const entries = group.log.length;
    expect((await repair("m2")).repaired).toBe(0);
    expect(group.log).toHaveLength(entries);
  });

  test.each<[string, () => Promise<unknown>, string]>([
    ["an unknown manager", () => repair("m9"), '"m9" is not a manager: expected one of host-m1, '],
    ["an ambiguous id", () => repair("m"), '"m" is ambiguous'],
    ["a missing backup", () => repair("m3", ["m1", "m3"]), "the state of host-m2 has no backup"],
    [
      "an unreachable manager",
      () => {
        m2.onQuestion = unreachable;
        return repair("m3");
      },
      "nothing was repaired: the state of host-m2 cannot be compared: connection refused",
    ],
    [
      "a state that lacks one of the managers",
      async () => {
        await m3.alter((state) => void state.remove("node", "m2"));
        return repair("m3");
      },
      "m2 is no manager in the state of host-m3",
    ],
  ])("refuses %s", async (_name, attempt, why) => {
    await m3.alter(dropFields);
    const entries = group.log.length;
    await expect(attempt()).rejects.toThrow(why);
    expect(group.log).toHaveLength(entries);
    expect(leader()).toBe(m1);
  });

  test("refuses once a snapshot has replaced the chosen state", async () => {
    await m2.alter(dropFields);
    m1.onQuestion = ({ handOverTo }) => (handOverTo ? m3.alter(dropFields) : undefined);
    await expect(repair("m3")).rejects.toThrow("fell behind, and got the leader's state");
    expect(scheduleAt(m1)).toBeDefined();
  });

  test("can back up another manager's own state first", async () => {
    await m2.alter((state) => {
      dropFields(state);
      state.put("secret", secret("big", { data: new Uint8Array(3 << 20) }));
    });
    const state = await readImage(backupChunks(await m1.consistency.backupOf("m2", life.signal)));
    expect(state.count("secret")).toBe(3);
    expect(state.get("service", NIGHTLY)).not.toHaveProperty("schedule");
  });
});
