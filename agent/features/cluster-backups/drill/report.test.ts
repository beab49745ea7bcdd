import { expect, test } from "vitest";
import { MAX_REPORT_BYTES } from "../../../../shared/domain/topic.ts";
import { DRILLS } from "../../../../shared/features/cluster-backups/drills-topic.ts";
import { reportOf, volumeResult } from "./report.ts";

const part = (name: string, result = "restored", note = "") => ({
  name,
  result,
  note,
  takenMs: 1,
  bytes: 1,
  restoreMs: 2,
});

test("a report of many volumes fits, and keeps the state and the failures", () => {
  const many = Array.from({ length: 2000 }, (_, at) => part(`volume-${at}`));
  const report = reportOf([part(""), ...many, part("last", "failed", "ü".repeat(5000))]);
  expect(Buffer.byteLength(JSON.stringify(report))).toBeLessThan(MAX_REPORT_BYTES);
  expect(DRILLS.parseReport(report, "")).toMatchObject({ state: "failed", restoreMs: 4004 });
  expect(report.parts.slice(0, 2).map(({ name }) => name)).toEqual(["", "last"]);
  expect(report.parts.length + report.omitted).toBe(2002);
});

test("a volume without a backup fails no drill", () => {
  expect(reportOf([part(""), part("cache", "no backup")]).state).toBe("done");
});

test.each([
  ["has the volume", { repositories: [{ access: { password: "new" } }] }, "done"],
  ["has its old secrets", { repositories: [{ access: { password: "old" } }] }, "failed"],
  ["lacks the volume", undefined, "failed"],
])("a drill when the backup of the state %s", (_, saved, state) => {
  const data = { ...part("data"), ...volumeResult(saved, { password: "new" }, [""]) };
  const message = state === "done" ? "" : expect.stringMatching(/data.*`skep backup now`/);
  expect(reportOf([part(""), data])).toMatchObject({ state, message });
});
