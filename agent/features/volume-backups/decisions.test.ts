import { expect, test } from "vitest";
import { MAX_REPORT_BYTES } from "../../../shared/domain/topic.ts";
import { judgeSnapshot, listReport, mayWrite, repositoryFault } from "./decisions.ts";

const snapshot = (takenMs: number, more = {}) => ({
  id: `${takenMs}`,
  takenMs,
  series: "s",
  bytes: 100,
  ...more,
});

test("a repository that has held backups must still have one of them", () => {
  const volume = { name: "data", heldSeries: "s" };
  expect(repositoryFault({ name: "data" }, undefined)).toBeUndefined();
  expect(repositoryFault(volume, [snapshot(1)])).toBeUndefined();
  expect(repositoryFault(volume, undefined)).toMatch(/is gone.*--new-repository data/);
  expect(repositoryFault(volume, [snapshot(1, { series: "other" })])).toContain("none of them");
});

test.each([
  ["a snapshot like the last", [snapshot(1)], snapshot(2), true, undefined],
  ["a drop", [snapshot(1)], snapshot(2, { bytes: 1 }), false, undefined],
  ["a clock that was set back", [snapshot(3)], snapshot(2), false, "from the future"],
  ["an empty first snapshot", [], snapshot(2, { bytes: 0, files: 0 }), true, "data is empty"],
])("decides about old snapshots after %s", (_, history, made, appliesRule, warning) => {
  expect(judgeSnapshot({ name: "data" }, history, made)).toMatchObject({
    appliesRule,
    warning: warning && expect.stringContaining(warning),
  });
});

test.each([
  ["/srv/data", false, true],
  ["/srv/data/pg", false, true],
  ["/srv/data", true, false],
  ["/srv/other", false, false],
])("a volume that binds %s (read-only: %s) writes the folder: %s", (device, ReadOnly, writes) => {
  const VolumeOptions = { DriverConfig: { Options: { type: "none", o: "bind", device } } };
  const Mounts = [{ Type: "volume", Source: "other", Target: "/v", ReadOnly, VolumeOptions }];
  const spec = { TaskTemplate: { ContainerSpec: { Mounts } } };
  const task = { serviceId: "s", slot: 1 };
  expect(mayWrite(spec, task, ["data", "db:/srv/data"])).toBe(writes);
  expect(mayWrite(spec, task, ["other"])).toBe(!ReadOnly);
});

test("a list has 180 snapshots, and fewer only if the report would be too long", () => {
  const [id, series] = ["a".repeat(64), "s".repeat(25)];
  const all = Array.from({ length: 200 }, (_, at) =>
    snapshot(1.8e12 + at, { id, series, bytes: 1e13, how: "still" }),
  );
  expect(listReport(all, []).snapshots).toEqual(all.slice(20));
  const drop = { snapshot: id, beforeSnapshot: id, dump: "語".repeat(200) };
  const report = listReport(all, Array(4).fill(drop));
  expect(Buffer.byteLength(JSON.stringify(report))).toBeLessThanOrEqual(MAX_REPORT_BYTES);
  expect(report.snapshots.at(-1)).toEqual(all.at(-1));
  expect(report.message).toContain(`${200 - report.snapshots.length} older`);
});
