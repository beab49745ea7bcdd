/** When the leader starts a drill, and what it stores of it. */
import { expect, test } from "vitest";
import { planDrill } from "../../../manager/features/cluster-backups/drill/plan-drill.ts";
import { drillFindings } from "../../../manager/features/cluster-backups/drill/problems.ts";
import { RECORD_ID } from "../../../manager/features/cluster-backups/record.ts";
import { clusterForTest } from "../../../manager/gateway/testing/gateway.ts";
import { State } from "../../../manager/store/state.ts";
import { utf8Bytes } from "../../../shared/domain/api/json-bytes.ts";
import { META, node } from "../../lib/objects.ts";

const HOUR_MS = 3_600_000;
const RUN = { id: "r1", nodeId: "m", startedMs: HOUR_MS };

function plan(
  record: object,
  { now = 2 * HOUR_MS, report = undefined, role = "manager", restored = undefined } = {},
) {
  const state = new State();
  state.put("cluster", { ...clusterForTest(), ...(restored && { restored }) });
  const plain = node("m");
  state.put("node", { ...plain, role, spec: { ...plain.spec, Role: role } });
  for (const Name of ["url", "password"])
    state.put("secret", { id: Name, meta: META, spec: { Name }, data: utf8Bytes("/mnt/b") });
  state.put("clusterBackup", {
    id: RECORD_ID,
    secrets: { repository: "url", password: "password" },
  });
  const drill = { id: RECORD_ID, schedule: "0 * * * *", timezone: "UTC", sinceMs: 1, place: {} };
  state.put("backupDrill", { ...drill, ...record });
  const step = planDrill(state, { now, leadingSince: 0, newId: "r2", reportOf: () => report });
  if (step.kind === "write") state.put("backupDrill", step.after);
  return { ...step, problems: drillFindings({ tx: state }).map(({ cause }) => cause) };
}

test("a drill starts on a manager when it is due, and once for the times that it has missed", () => {
  expect(plan({}, { now: 2 })).toMatchObject({ kind: "wait", until: HOUR_MS });
  expect(plan({}, { now: 9 * HOUR_MS }).after.run).toMatchObject({ id: "r2", nodeId: "m" });
  expect(plan({ last: { endedMs: 9 * HOUR_MS } }, { now: 9 * HOUR_MS }).until).toBe(10 * HOUR_MS);
  expect(plan({ run: RUN }).order.access.location).toBe("/mnt/b/_cluster");
});

test("a failed drill is a problem until one passes", () => {
  const failed = plan({ run: RUN }, { report: { state: "failed", message: "it is damaged" } });
  expect(failed.problems).toEqual(["It is damaged."]);
  expect(plan({ ...failed.after, run: RUN }, { report: { state: "done" } }).problems).toEqual([]);
});

test("a worker never has the order, which opens every secret", () => {
  expect(plan({}, { role: "worker" }).after.last.error).toContain("needs a manager");
  expect(plan({ run: RUN }, { role: "worker" }).after.last.error).toContain("no manager any more");
});

test("a restored cluster drops the drill that its backup had under way", () => {
  const { after, problems } = plan(
    { run: RUN },
    { role: "worker", restored: { atMs: HOUR_MS + 1 } },
  );
  expect([after.run, problems]).toEqual([undefined, []]);
});
