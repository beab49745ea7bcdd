import { expect, onTestFinished, test, vi } from "vitest";
import { chooseSnapshot, doubtOf, parseAt, requireSnapshotUntil } from "./choose-snapshot.ts";

const snapshot = (digit: string, Series: string, Bytes = 1024) => ({
  ID: digit.repeat(64),
  Time: new Date(0).toISOString(),
  Bytes,
  Series,
  IsOfPresentData: false,
});
const choose = (Snapshots: ReturnType<typeof snapshot>[], wanted?: string) =>
  chooseSnapshot("data", { Query: "", Snapshots }, wanted, 7_200_000).ID[0];

test("takes the newest snapshot of the only series", () => {
  expect(choose([snapshot("a", "one"), snapshot("b", "one")])).toBe("b");
});

test("does not take the backup of a new, empty volume unasked", () => {
  const snapshots = [snapshot("a", "old"), snapshot("b", "old"), snapshot("c", "new", 0)];
  expect(() => choose(snapshots)).toThrow(
    /choose one:\n {2}--snapshot bbbbbbbb {3}2 hours ago, 1.00 KiB\n {2}--snapshot cccccccc {3}2 hours ago, 0 B$/,
  );
  expect(choose(snapshots, "latest")).toBe("c");
});

test("asks which snapshot is meant while the newest is in a drop", () => {
  const [Before, small] = [snapshot("a", "one"), snapshot("c", "one", 20)];
  const Drops = [{ ID: small.ID, Before, Message: "it has 20 B" }];
  const list = { Query: "", Snapshots: [Before, snapshot("b", "one", 20), small], Drops };
  expect(() => chooseSnapshot("data", list, undefined, 0)).toThrow(
    /shrunk: it has 20 B; choose one:\n {2}--snapshot aaaaaaaa .*\n {2}--snapshot cccccccc .*20 B$/,
  );
  expect(chooseSnapshot("data", list, "latest", 0)).toBe(small);
  expect(chooseSnapshot("data", { ...list, Snapshots: [small] }, "cccc", 0)).toBe(small);
});

test("refuses an id that matches no snapshot, or several", () => {
  expect(() => choose([], "abcd")).toThrow("data has no snapshot abcd");
  expect(() => choose([snapshot("a", "one"), snapshot("b", "one")], "abcd")).toThrow("several");
});

test("says so if there is no snapshot as of a time", () => {
  expect(() => requireSnapshotUntil("data", { Snapshots: [] }, 9)).toThrow(
    "data has no snapshot from",
  );
  expect(() =>
    requireSnapshotUntil("data", { Snapshots: [snapshot("a", "one")] }, 9),
  ).not.toThrow();
});

const NOW = Date.parse("2026-03-10T00:00Z");

test.each([
  ["2d", "2026-03-08T00:00Z"],
  ["2026-03-02", "2026-03-01T23:00Z"],
  ["2026-03-02 04:00", "2026-03-02T03:00Z"],
  ["2026-03-02 04:00 UTC", "2026-03-02T04:00Z"],
  ["2026-03-02T04:00-0500", "2026-03-02T09:00Z"],
  ["2026-03-02T04:00:05Z", "2026-03-02T04:00:05.999Z"],
  ["2026-03-02T04:00:05.120Z", "2026-03-02T04:00:05.120Z"],
  ["1772424000", "2026-03-02T04:00Z"],
])("in Berlin, --at %s means %s", (text, time) => {
  vi.stubEnv("TZ", "Europe/Berlin");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(parseAt(text, "--at", NOW)).toBe(Date.parse(time));
});

test.each([
  ["still", true, undefined],
  ["dump", false, true],
  ["live", true, false],
  [undefined, true, true],
  [undefined, false, undefined],
])(
  "a snapshot taken as %s, with labels that rely on a dump: %s, is risky: %s",
  (How, ReliesOnDump, isRisky) => {
    expect(doubtOf("data", { ...snapshot("a", "one"), How }, { ReliesOnDump })?.isRisky).toBe(
      isRisky,
    );
  },
);
