import { expect, test } from "vitest";
import { NOT_TRIED } from "../../../shared/features/cluster-backups/local-backups-topic.ts";
import { newNode } from "../../ca/issuance.ts";
import { State } from "../../store/state.ts";
import { localBackupFindings } from "./problems.ts";

const reporting = (error) => ({
  read: () => ({ reportsOf: () => new Map(error === undefined ? [] : [["error", { error }]]) }),
});

test.each([
  ["keep failing", "only 3 MiB are free", true, [expect.stringContaining("only 3 MiB are free")]],
  ["have failed once", "only 3 MiB are free", false, []],
  ["work", undefined, true, []],
])("the problems of local backups that %s", (_, error, hasLasted, causes) => {
  const tx = new State();
  tx.put("node", newNode("n", "manager", "active", { addr: "" }));
  const scene = { tx, now: 0, views: reporting(error), hasLasted: () => hasLasted };
  expect(localBackupFindings(scene).map(({ cause }) => cause)).toEqual(causes);
});

test.each([
  [true, 1],
  [false, 0],
])("a restarted manager that has not tried keeps a problem that is open (%s)", (isOpen, count) => {
  const tx = new State();
  tx.put("node", newNode("n", "manager", "active", { addr: "" }));
  const hasLasted = (_kind, _key, graceMs) => isOpen || graceMs < 3_600_000;
  const scene = { tx, now: 0, views: reporting(NOT_TRIED), hasLasted };
  expect(localBackupFindings(scene)).toHaveLength(count);
});
