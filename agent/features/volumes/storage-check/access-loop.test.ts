import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, realpathSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { decideAccess, parseUser } from "./access.ts";
import { watchAccess } from "./access-loop.ts";
import { holdersOf } from "./look-driver.ts";

const OWN = { uid: 999, gid: 999, mode: 0o40700 };
const OPEN = { ...OWN, mode: 0o41777 };
const HOLDER = { uid: 999, groups: [999, 33], usesMount: true };

test.each([
  ["another owner of a private folder", OWN, { uid: 1000 }, {}, "no-access"],
  ["the same, if the task holds nothing there", OWN, { uid: 1 }, { usesMount: false }, "no-write"],
  ["a file's mode on a folder", OWN, { mode: 0o40644 }, {}, "no-access"],
  ["another owner of a private file", { ...OWN, mode: 0o100600 }, { uid: 1 }, {}, "no-access"],
  ["another owner of a readable folder", OWN, { uid: 0, gid: 0, mode: 0o40755 }, {}, "no-write"],
  [
    "another owner, while its group may write",
    OWN,
    { uid: 0, gid: 33, mode: 0o40770 },
    {},
    undefined,
  ],
  ["another owner of an open folder", OPEN, { uid: 1 }, { folder: OWN }, undefined],
  [
    "the same, and of the data below",
    OPEN,
    { uid: 1 },
    { folder: { ...OWN, uid: 1 } },
    "no-access",
  ],
  ["a wider mode", OWN, { mode: 0o40777 }, {}, undefined],
  ["an entrypoint's chown", { ...OPEN, uid: 0 }, OWN, {}, undefined],
  ["an owner that is none of its users", { ...OWN, uid: 5 }, { uid: 6 }, {}, undefined],
])("judges %s", (_, before, change, holder, expected) => {
  const lost = decideAccess(before, { ...before, ...change }, [{ ...HOLDER, ...holder }]);
  expect(lost?.change).toBe(expected);
});

test.each([
  [999, "0000000000000000", { uid: 999, groups: [7, 33] }],
  [0, "0000000000000000", undefined],
  [100000, "00000000a80425fb", undefined],
])("reads the user %i with the capabilities %s", (uid, capabilities, expected) => {
  const status = `Uid:\t1\t1\t1\t${uid}\nGid:\t1\t1\t1\t7\nGroups:\t33 \nCapEff:\t${capabilities}\n`;
  expect(parseUser(status)).toEqual(expected);
});

test("sees where a process works, and which files it has open", async () => {
  const [cwd, logs, unused] = [1, 2, 3].map(() => realpathSync(tempFolder()));
  const log = openSync(`${logs}/log`, "w");
  const uid = process.getuid() || 999;
  const child = spawn("sleep", ["60"], { cwd, uid, stdio: ["ignore", log, "ignore"] });
  onTestFinished(() => void child.kill());
  await once(child, "spawn");
  closeSync(log);
  const inFolder = { uid, usesMount: true, folder: { uid: process.getuid() } };
  expect(await holdersOf(child.pid, cwd)).toMatchObject([inFolder]);
  expect(await holdersOf(child.pid, logs)).toMatchObject([{ usesMount: true }]);
  expect(await holdersOf(child.pid, unused)).toMatchObject([{ usesMount: false }]);
});

function watch(type) {
  const clock = new HandClock();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const node = { rights: OWN, holder: HOLDER, looks: 0, report: undefined };
  const row = (root, point) => `9 8 8:1 ${root} ${point} rw - ${type} /dev/sda1 rw`;
  const ports = {
    clock,
    logger: silentLogger,
    observed: () => ({ pid: 7 }),
    readMountTable: async (pid) => (pid ? row("/srv/pg", "/d") : row("/", "/")),
    async rightsAt() {
      node.looks++;
      return node.rights;
    },
    holdersOf: async () => [node.holder],
    report: (report) => Object.assign(node, { report }),
  };
  void watchAccess(ports, { Type: "volume", Source: "pg", Target: "/d" }, life.signal);
  const minute = async () => {
    for (let second = 0; second < 60; second++) await clock.advance(1_000);
  };
  return { node, minute };
}

test("reports lost access until the rights are back", async () => {
  const { node, minute } = watch("ext4");
  await minute();
  node.rights = { ...OWN, uid: 4242 };
  await minute();
  expect(node.report).toEqual({ change: "no-access", owner: 999, mode: 0o700, source: "/srv/pg" });
  node.rights = OWN;
  await minute();
  expect(node.report).toBeUndefined();
});

test.each([
  ["the task has closed its last file", { holder: { ...HOLDER, usesMount: false } }],
  [
    "a repair has missed the folder that the task works in",
    { rights: OWN, holder: { ...HOLDER, folder: { ...OWN, uid: 4242 } } },
  ],
])("still reports lost access after %s", async (_, change) => {
  const { node, minute } = watch("ext4");
  await minute();
  node.rights = { ...OWN, uid: 4242 };
  await minute();
  Object.assign(node, change);
  await minute();
  expect(node.report).toMatchObject({ change: "no-access" });
});

test("does not touch a share", async () => {
  const { node, minute } = watch("nfs4");
  await minute();
  expect(node.looks).toBe(0);
});
