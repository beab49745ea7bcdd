import { statSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { decideAccess } from "./access.ts";
import { watchAccess } from "./access-loop.ts";
import { usersOf } from "./look-driver.ts";

const OWN = { uid: 999, gid: 999, mode: 0o40700 };
const USERS = [
  { uid: 0, groups: [0] },
  { uid: 999, groups: [999, 33] },
];

test.each([
  ["another owner of a private folder", OWN, { uid: 1000 }, "no-access"],
  ["a mode without rights", OWN, { mode: 0 }, "no-access"],
  ["another owner of a readable folder", OWN, { uid: 0, gid: 0, mode: 0o755 }, "no-write"],
  ["another owner, while its group may write", OWN, { uid: 0, gid: 33, mode: 0o770 }, undefined],
  ["a wider mode", OWN, { mode: 0o777 }, undefined],
  ["an entrypoint's chown", { uid: 0, gid: 0, mode: 0o1777 }, OWN, undefined],
  ["an owner that is none of its users", { ...OWN, uid: 5 }, { uid: 6 }, undefined],
])("judges %s", (_, before, change, expected) => {
  expect(decideAccess(before, { ...before, ...change }, USERS)?.change).toBe(expected);
});

test("reads whom a process acts as", async () => {
  const { uid, gid } = statSync("/proc/self");
  const [user] = await usersOf(process.pid);
  expect([user.uid, user.groups[0]]).toEqual([uid, gid]);
});

function watch(type) {
  const clock = new HandClock();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const node = { rights: OWN, looks: 0, report: undefined };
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
    usersOf: async () => USERS,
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

test("does not touch a share", async () => {
  const { node, minute } = watch("nfs4");
  await minute();
  expect(node.looks).toBe(0);
});
