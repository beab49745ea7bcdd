import { expect, test } from "vitest";
import { disputeAdvice, recoveryAdvice } from "./advice.ts";
import { copy, HOME, recordsWith } from "./testing.ts";

const OLD = "skep volume use data host-a --copy c1";
const RESTORE = "skep volume restore data --snapshot 1a2b3c4d --home-is-off";
const at = (lastWriteMs, files = 1) => ({ size: { bytes: 1, files, lastWriteMs } });
const commandsIn = (advice) => [...(advice?.text ?? "").matchAll(/`(.+?)`/g)].map(([, one]) => one);
const ON_C = { id: "c2", nodeId: "c", role: "other" };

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
  ["no torn copy", { copies: [copy({ isTorn: true })], backupMs: 1 }, [RESTORE]],
  ["no empty copy", { copies: [copy(at(900, 0))] }, []],
  ["no copy that is being deleted", { copies: [copy({ fate: "delete" })] }, []],
  ["no copy on a node that is down", { copies: [copy({})], down: "a b" }, []],
  [
    "a node's id instead of a hostname that a shell would run",
    { copies: [copy({ hostname: "$(reboot)" })] },
    ["skep volume use data a --copy c1"],
  ],
])("the advice for a home that is down names %s", (_name, state, commands) => {
  expect(commandsIn(recoveryAdvice(recordsWith({ down: "b", ...state }), [HOME]))).toEqual(
    commands,
  );
});

test("a home that is well gets no advice, and one that has lost the volume needs no flag", () => {
  const state = { copies: [copy({})], backupMs: 1 };
  expect(recoveryAdvice(recordsWith(state), [HOME])).toBeUndefined();
  const advice = recoveryAdvice(recordsWith(state), [{ ...HOME, fault: "missing" }]);
  expect(commandsIn(advice)).toEqual([OLD, "skep volume restore data --snapshot 1a2b3c4d"]);
});

test("the advice first activates a drained node that has the copy", () => {
  const records = recordsWith({ down: "b", copies: [copy({})] });
  const nodeOf = (id) => ({ ...records.nodeOf(id), spec: { Availability: "drain" } });
  expect(commandsIn(recoveryAdvice({ ...records, nodeOf }, [HOME]))).toEqual([
    `docker node update --availability active a && ${OLD}`,
  ]);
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
  expect(withoutC).toEqual({
    text: expect.stringMatching(/^host-c has a copy .* can't offer that/),
  });
});
