import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { MountWatch } from "./watch-loop.ts";

const table = "1 0 8:1 / / rw - ext4 /dev/sda1 rw";

function watch(mount: object = { Type: "bind", Source: "/srv/pg" }, volumeNames = {}) {
  const clock = new HandClock();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const node = { root: "/srv/pg", looks: 0, changes: [], kind: async () => "missing" };
  const ports = {
    clock,
    logger: silentLogger,
    volumes: {
      find: async () => ({ identity: "external", options: { o: "addr=a", device: ":/x" } }),
    },
    observed: () => ({ pid: 7, volumeNames }),
    readMountTable: async (pid) => (pid ? `9 8 8:1 ${node.root} /d rw - ext4 /dev/sda1 rw` : table),
    async lookAtSource(realPath) {
      node.looks++;
      return { kind: await node.kind(), realPath, table };
    },
    isStillWritten: async () => node.isWritten,
    remember: async () => {},
    report: (row) => row?.change !== node.changes.at(-1) && node.changes.push(row?.change),
  };
  void new MountWatch(ports, { ...mount, Target: "/d/" }, life.signal).run();
  const minute = async () => {
    for (let second = 0; second < 60; second++) await clock.advance(1_000);
  };
  return { node, minute };
}

test("touches no path until it has moved, and reports that until it is back", async () => {
  const { node, minute } = watch();
  await minute();
  expect(node.looks).toBe(0);
  for (node.root of ["/srv/new", "/srv/pg"]) await minute();
  expect(node.changes).toEqual(["moved", undefined]);
});

test("does not report a file that is missing for a moment", async () => {
  const { node, minute } = watch();
  node.root = "/srv/pg//deleted";
  node.kind = async () => (node.looks === 1 ? "missing" : "file");
  await minute();
  expect([node.looks > 1, node.changes]).toEqual([true, []]);
});

test.each([
  [false, ["deleted"]],
  [true, []],
])(
  "reports a replaced file once it is written, unless read-only: %s",
  async (ReadOnly, changes) => {
    const { node, minute } = watch({ Type: "bind", Source: "/srv/pg", ReadOnly });
    Object.assign(node, { root: "/srv/pg//deleted", kind: async () => "file", isWritten: true });
    await minute();
    expect(node.changes).toEqual(changes);
  },
);

test("looks only once at a path that hangs", async () => {
  const { node, minute } = watch();
  node.root = "/behind/a/link";
  node.kind = () => new Promise(() => {});
  await minute();
  expect([node.looks, node.changes]).toEqual([1, []]);
});

test.each([
  ["addr=b", ["options"]],
  ["soft,addr=a", []],
])("compares the server of a running task's volume with %s", async (o, changes) => {
  const VolumeOptions = { DriverConfig: { Options: { o, device: ":/x/" } } };
  const { node, minute } = watch({ Type: "volume", Source: "v", VolumeOptions }, { "/d": "v" });
  await minute();
  expect(node.changes).toEqual(changes);
});
