import { expect, test } from "vitest";
import { inProd } from "../../test/lib/addressed.ts";
import { disputeAdvice, recoveryAdvice } from "./advice.ts";
import { dataChoice, emptyStart } from "./alternatives.ts";
import { copy, HOME, recordsWith } from "./testing.ts";

const OLD = "skep volume use data host-a --copy c1";
const RESTORE = "skep volume restore data --snapshot 1a2b3c4d --home-is-off";
const UPDATE = "skep service update --detach";
const HOLD = "--label-add skep.volume=home";
const at = (lastWriteMs, files = 1) => ({ size: { bytes: 1, files, lastWriteMs } });
const ON_C = { id: "c2", nodeId: "c", role: "other" };
const MOVE = { id: "m1", step: "copying", targetId: "c", volumes: [{ name: "data" }] };

/** Also checks that the CLI addresses each command. */
function commandsIn(advice) {
  const quoted = [...(advice?.text ?? "").matchAll(/`(.+?)`/g)].map(([, one]) => one);
  for (const one of quoted) expect(inProd(one)).toContain("--context prod");
  return quoted;
}

test.each([
  ["a copy before an older backup", { copies: [copy({})], backupMs: 300 }, [OLD, RESTORE]],
  ["a newer backup before a copy", { copies: [copy({})], backupMs: 500 }, [RESTORE, OLD]],
  [
    "a copy that was current when the backup ran",
    { copies: [copy({ holder: {}, copiedMs: 600 })], backupMs: 500 },
    [OLD, RESTORE],
  ],
  [
    "the copy that was written last",
    { copies: [copy({}), copy({ ...ON_C, ...at(401) })] },
    ["skep volume use data host-c"],
  ],
  [
    "the volume itself, on a machine that has joined again",
    { copies: [copy({}), copy({ ...ON_C, ...at(1), identity: HOME.identity })], backupMs: 500 },
    ["skep volume use data host-c", RESTORE],
  ],
  [
    "a newer backup before a clone that was there while the home ran",
    {
      copies: [copy({ ...ON_C, ...at(1), identity: HOME.identity })],
      backupMs: 500,
      downSinceMs: 600,
    },
    [RESTORE, "skep volume use data host-c"],
  ],
  ["no torn copy", { copies: [copy({ isTorn: true })], backupMs: 1 }, [RESTORE]],
  ["no empty copy", { copies: [copy(at(900, 0))] }, []],
  ["no copy that is being deleted", { copies: [copy({ fate: "delete" })] }, []],
  ["no copy on a node that is down", { copies: [copy({})], down: "a b" }, []],
  [
    "a node's id instead of a hostname that a shell would run",
    { copies: [copy({})], hostnames: { a: "$(reboot)" } },
    ["skep volume use data a --copy c1"],
  ],
  [
    "a node's id instead of a hostname that another node has too",
    { copies: [copy({})], hostnames: { b: "host-a" } },
    ["skep volume use data a --copy c1"],
  ],
  [
    "of two equal copies the one that has the volume's name",
    { copies: [copy({}), copy(ON_C)] },
    ["skep volume use data host-c"],
  ],
  [
    "first the end of a move away from that home",
    { backupMs: 1, moves: [MOVE] },
    [`skep volume move --cancel m1 && ${RESTORE}`],
  ],
  [
    "that end also before an empty start",
    { moves: [MOVE] },
    ["skep volume move --cancel m1 && skep volume forget data"],
  ],
  [
    "first the end of the constraints that exclude the copy's node, or every node",
    { copies: [copy({})], backupMs: 1, constraints: ["node.id != a", "node.id!=z"] },
    [`skep service update --detach --constraint-rm 'node.id != a' db && ${OLD}`, RESTORE],
  ],
  [
    "first the end of the constraint that pins the service to that home",
    { backupMs: 1, constraints: ["node.hostname==host-b"] },
    [`skep service update --detach --constraint-rm node.hostname==host-b db && ${RESTORE}`],
  ],
  [
    "a label that keeps a service that fails over waiting, and then its old one",
    { backupMs: 1, constraints: ["node.id==b"], waits: false, labels: { "skep.volume": "shared" } },
    [
      `${UPDATE} --constraint-rm node.id==b ${HOLD} db && ${RESTORE} && ${UPDATE} --label-add skep.volume=shared db`,
    ],
  ],
  [
    "that label also before a node takes tasks again",
    { copies: [copy({})], drained: "a", waits: false },
    [
      `${UPDATE} ${HOLD} db && skep node update --availability active host-a && ${OLD} && ${UPDATE} --label-rm skep.volume db`,
    ],
  ],
  ["nothing for a pinned service that can only start empty", { constraints: ["node.id==b"] }, []],
  [
    "no command during a restore",
    { backupMs: 1, moves: [{ ...MOVE, volumes: [{ name: "data", snapshot: {} }] }] },
    [],
  ],
])("the advice for a home that is down names %s", (_name, state, commands) => {
  const advice = recoveryAdvice(recordsWith({ down: "b", ...state }), [HOME]);
  expect(commandsIn(advice)).toEqual(commands);
  expect(advice?.alternatives.map(({ command }) => command) ?? []).toEqual(commands);
});

test("a backup and a copy of the same minute differ by their seconds, and the newest says so", () => {
  const copies = [copy({ ...at(1_000), holder: {}, copiedMs: 5_000 })];
  const records = recordsWith({ down: "b", copies, backupMs: 31_000 });
  expect(dataChoice(records, [HOME], recoveryAdvice(records, [HOME]))).toEqual({
    intro: "Continue only if host-b is off for good.",
    alternatives: [
      {
        command: RESTORE,
        text: "Restore the backup of data from 1970-01-01 00:00:31 UTC. These are the newest data within reach.",
        loses: "what was written later",
      },
      {
        command: OLD,
        text: "Use the old copy of data on host-a from 1970-01-01 00:00:05 UTC (1 B). These data are older.",
        loses: "what was written later",
      },
      {
        command: "skep volume forget data",
        text: "Start without the data of volume data.",
        loses: "all that was written to volume data",
      },
    ],
  });
});

test("only the volume itself loses nothing, and needs no caution", () => {
  const copies = [copy({ ...ON_C, ...at(1), identity: HOME.identity })];
  const records = recordsWith({ down: "b", copies, backupMs: 500 });
  const { intro, alternatives } = dataChoice(records, [HOME], recoveryAdvice(records, [HOME]));
  expect([intro, ...alternatives.map(({ loses }) => loses !== undefined)]).toEqual([
    undefined,
    false,
    true,
    true,
  ]);
});

test("no data are called the newest while the home may have newer ones", () => {
  const copies = [copy({ ...ON_C, isDisputed: true })];
  const { alternatives } = disputeAdvice(recordsWith({ copies }), ["data"]);
  expect(alternatives.map(({ text }) => text)).toEqual([
    "Use the copy of data on host-c from 1970-01-01 00:00:00 UTC (1.00 KiB).",
    "Continue with data as it is on host-b.",
    "Start without the data of volume data.",
  ]);
  expect(alternatives.filter(({ loses }) => loses === undefined)).toEqual([]);
});

test("a folder's path is one word of a command", () => {
  const { command } = emptyStart(recordsWith({}), ["db:/srv/my data"]);
  expect(command).toBe("skep volume forget '/srv/my data'");
});

test("a backup goes to the node that a faulty home's machine has become", () => {
  const records = recordsWith({ down: "b", backupMs: 1 });
  const nodeOf = (id) => {
    const node = records.nodeOf(id);
    return id === "a"
      ? node
      : {
          ...node,
          description: { ...node.description, runtime: "docker", networkHost: "n", engineId: "e" },
        };
  };
  const rejoined = { ...records, nodeOf, nodes: () => ["a", "b", "c"].map(nodeOf) };
  const home = { ...HOME, engine: "n e", fault: "it is gone" };
  expect(commandsIn(recoveryAdvice(rejoined, [home]))).toEqual([`${RESTORE} --node host-c`]);
});

test("a home that is well gets no advice, and one that has lost the volume needs no flag", () => {
  const state = { copies: [copy({})], backupMs: 1 };
  expect(recoveryAdvice(recordsWith(state), [HOME])).toBeUndefined();
  const advice = recoveryAdvice(recordsWith(state), [{ ...HOME, fault: "missing" }]);
  expect(commandsIn(advice)).toEqual([OLD, "skep volume restore data --snapshot 1a2b3c4d"]);
});

test("the advice first activates a drained node that has the copy", () => {
  const records = recordsWith({ down: "b", drained: "a", copies: [copy({})] });
  expect(commandsIn(recoveryAdvice(records, [HOME]))).toEqual([
    `skep node update --availability active host-a && ${OLD}`,
  ]);
});

const LOGS = copy({ ...ON_C, volume: "logs", name: "logs" });

test.each([
  [
    "copies on two nodes",
    { down: "b", copies: [copy({}), LOGS] },
    [OLD, "skep volume use logs host-c", "skep volume move data host-c"],
  ],
  [
    "a backup and a copy",
    { down: "b", backupMs: 1, copies: [LOGS] },
    ["skep volume use logs host-c", `${RESTORE} --node host-c`],
  ],
  ["a backup and nothing", { down: "b", backupMs: 1 }, [RESTORE, "skep volume forget logs"]],
  [
    "a copy and a home elsewhere",
    { down: "b", copies: [copy({})], others: { logs: { nodeId: "c" } } },
    [OLD, "skep volume move logs host-a"],
  ],
  [
    "a copy and a volume that comes along",
    { home: { fault: "missing" }, copies: [copy({})], others: { logs: {} } },
    [OLD],
  ],
  [
    "a backup and a drained home",
    { home: { fault: "missing" }, backupMs: 1, others: { logs: {} }, drained: "b" },
    [
      "skep node update --availability active host-b",
      "skep volume restore data --snapshot 1a2b3c4d",
    ],
  ],
])("one line unites a task's two volumes from %s", (_name, state, commands) => {
  const records = recordsWith(state);
  const advice = recoveryAdvice(records, ["data", "logs"].map(records.homeOf));
  expect(commandsIn(advice)[0]).toBe(commands.join(" && "));
  expect(advice.safeCommand).toBeUndefined();
});

test("restored managers name no snapshot, because theirs may be gone or not the last", () => {
  const records = recordsWith({ down: "b", backupMs: 300 });
  const commandsAfter = (atMs) => {
    const backupOf = () => {
      const record = records.backupOf("data");
      return { ...record, last: { ...record.last, endedMs: 301 } };
    };
    const restored = { ...records, backupOf, restored: { backupMs: 1, atMs } };
    return commandsIn(recoveryAdvice(restored, [{ ...HOME, isRestored: true }]));
  };
  expect(commandsAfter(400)).toEqual([
    "skep volume snapshots data",
    "skep volume restore data --home-is-off",
  ]);
  expect(commandsAfter(200)).toEqual([RESTORE]);
});

test("a dispute offers the copy that a container uses, and then the home's", () => {
  const copies = [copy({ isDisputed: true }), copy({ ...ON_C, isDisputed: true, isInUse: true })];
  expect(commandsIn(disputeAdvice(recordsWith({ copies }), ["data"]))).toEqual([
    "skep volume use data host-c",
    "skep volume use data host-b",
    "skep volume forget data",
  ]);
  const withoutC = disputeAdvice(recordsWith({ copies, down: "c" }), ["data"]);
  const away = expect.stringMatching(/^host-c has a copy .* can't offer that/);
  const alternatives = [OLD, "skep volume use data host-b", "skep volume forget data"].map(
    (command) => expect.objectContaining({ command }),
  );
  expect(withoutC).toEqual({ text: away, intro: away, alternatives });
});

function restoredWith(state, snapshot = "5e6f7a8b") {
  const listed = { restoredMs: 900, snapshot, takenMs: 500 };
  const records = recordsWith({ backupMs: 1, listed, ...state });
  return { ...records, restored: { backupMs: 100, atMs: 900 } };
}

test("restored managers offer the snapshot that the repository has, or none", () => {
  const state = { down: "b", copies: [copy({})] };
  expect(commandsIn(recoveryAdvice(restoredWith(state), [HOME]))).toEqual([
    "skep volume restore data --snapshot 5e6f7a8b --home-is-off",
    OLD,
  ]);
  expect(commandsIn(recoveryAdvice(restoredWith(state, ""), [HOME]))).toEqual([OLD]);
});

const FAILED = {
  last: { snapshot: "1a2b3c4d", series: "s", takenMs: 100, endedMs: 101 },
  outcome: { endedMs: 900, error: "down" },
  listed: { restoredMs: 900, snapshot: "5e6f7a8b", takenMs: 500 },
};

function snapshotAdvisedFor(record, updatedMs = 0, siblings = []) {
  const home = { ...HOME, meta: { updatedMs } };
  const backups = { backupOf: () => record, allBackups: () => [record, ...siblings] };
  const records = { ...recordsWith({ down: "b" }), ...backups, homeOf: () => home };
  return /--snapshot (\w+)/.exec(recoveryAdvice(records, [home]).text)[1];
}

test.each([
  ["the snapshot that it has left", {}, "5e6f7a8b"],
  ["that snapshot also if it is the first", { last: undefined }, "5e6f7a8b"],
  [
    "the last backup until the repository is read",
    { outcome: { endedMs: 950, error: "down" } },
    "1a2b3c4d",
  ],
  [
    "the last backup if it has left none",
    { listed: { restoredMs: 900, snapshot: "", takenMs: 0 } },
    "1a2b3c4d",
  ],
])("after a failed run, the advice names %s", (_name, fields, snapshot) => {
  expect(snapshotAdvisedFor({ ...FAILED, ...fields })).toBe(snapshot);
});

test("the advice names no snapshot of a failed run whose data a restore may have replaced", () => {
  expect(snapshotAdvisedFor(FAILED, 501)).toBe("1a2b3c4d");
});

test.each([
  ["has one too", FAILED, "5e6f7a8b"],
  ["has none", { ...FAILED, listed: { ...FAILED.listed, takenMs: 100 } }, "1a2b3c4d"],
  ["is not read yet", { ...FAILED, listed: undefined }, "1a2b3c4d"],
  ["is of another run", { outcome: { runId: "other", endedMs: 900, error: "down" } }, "5e6f7a8b"],
])("a failed run has left a snapshot, and a second volume %s", (_name, sibling, snapshot) => {
  expect(snapshotAdvisedFor(FAILED, 0, [sibling])).toBe(snapshot);
});

test("a dispute whose copy is out of reach offers a later backup before the home", () => {
  const records = restoredWith({ down: "c", copies: [copy({ ...ON_C, isDisputed: true })] });
  const advice = disputeAdvice(records, ["data"]);
  expect(commandsIn(advice)).toEqual([
    "skep volume restore data --snapshot 5e6f7a8b",
    "skep volume use data host-b",
    "skep volume forget data",
  ]);
  expect(advice.safeCommand).toBeUndefined();
});

const UNMEASURED = copy({ ...ON_C, size: undefined, meta: { createdMs: 999 } });

test.each([
  ["another copy", recoveryAdvice, { down: "b", copies: [copy({}), UNMEASURED] }],
  ["a backup", recoveryAdvice, { down: "b", backupMs: 1, copies: [UNMEASURED] }],
  ["a restored home", disputeAdvice, { copies: [{ ...UNMEASURED, isDisputed: true }] }],
])("no command chooses between an unmeasured copy and %s", (_name, advise, state) => {
  const advice = advise(recordsWith(state), [advise === disputeAdvice ? "data" : HOME]);
  const { text } = advice;
  expect(text).toMatch(/^host-c has a copy/);
  expect(advice).toEqual({ text, intro: text, alternatives: [], isPending: true });
  expect(commandsIn(advice)).toEqual(["skep volume ls"]);
});

test.each([
  ["is the only one", [UNMEASURED], "skep volume use data host-c"],
  ["can't beat one that a container uses", [UNMEASURED, copy({ isInUse: true })], OLD],
  ["is out of reach", [{ ...UNMEASURED, nodeId: "b" }, copy({})], OLD],
])("the advice does not wait for the measurement of a copy that %s", (_name, copies, command) => {
  expect(commandsIn(recoveryAdvice(recordsWith({ down: "b", copies }), [HOME]))).toEqual([command]);
});

test("a disputed copy comes before a namesake that somebody has made and written since", () => {
  const namesake = copy({ ...ON_C, ...at(950), identity: "created:940" });
  const copies = [copy({ isDisputed: true }), namesake];
  const records = restoredWith({ home: { fault: "missing", isRestored: true }, copies }, "");
  expect(commandsIn(disputeAdvice(records, ["data"]))).toEqual([OLD, "skep volume forget data"]);
  // Without a home, such a volume is never disputed, although tasks may have used it.
  const homeless = { ...records, homeOf: () => undefined };
  expect(commandsIn(disputeAdvice(homeless, ["data"]))[0]).toBe("skep volume use data host-c");
});

test("a dispute about a copy that a Swarm runs with ends in the Swarm", () => {
  const copies = [copy({ ...ON_C, isDisputed: true, swarmService: "db" })];
  expect(commandsIn(disputeAdvice(recordsWith({ copies }), ["data"]))[0]).toBe(
    "skep volume use data host-c && skep migrate back db",
  );
});

test.each([
  [600, "skep volume use data host-c"],
  [400, undefined],
])("a removed home's identity counts only after its last backup: at %i", (createdMs, safe) => {
  const copies = [copy({ ...ON_C, ...at(1), identity: HOME.identity, meta: { createdMs } })];
  const records = recordsWith({ down: "b", copies, backupMs: 500 });
  const nodeOf = (id) => (id === "b" ? undefined : records.nodeOf(id));
  expect(recoveryAdvice({ ...records, nodeOf }, [HOME]).safeCommand).toBe(safe);
});

test("advises a replica to start empty, and offers no old copy or backup", () => {
  const state = { copies: [copy({})], backupMs: 500, down: "b", isReplicated: true };
  const records = recordsWith(state);
  expect(dataChoice(records, [HOME], recoveryAdvice(records, [HOME]))).toEqual({
    intro: "Continue only if host-b is off for good.",
    alternatives: [
      {
        command: "skep volume forget data",
        text: "Start with an empty volume data, which the other replicas fill.",
      },
    ],
  });
  const itself = copy({ ...ON_C, identity: HOME.identity });
  const rejoined = recoveryAdvice(recordsWith({ ...state, copies: [itself] }), [HOME]);
  expect(rejoined.safeCommand).toBe("skep volume use data host-c");
});
