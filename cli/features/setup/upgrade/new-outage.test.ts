import { expect, test } from "vitest";
import { newOutage, unwellnessOf } from "./health.ts";

const outage = (id: string, startedMs: number) => ({
  kind: "failing-site",
  severity: "critical",
  title: `${id} fails`,
  startedMs,
  services: [{ id, isDown: true }],
  nodes: [{ id: "n1" }],
});
const FIRST = { atMs: 100, problems: [outage("old", 10)] };

test.each([
  ["was listed before the command", outage("old", 200), undefined],
  ["began before the command, and was confirmed later", outage("shop", 90), undefined],
  ["began after the command", outage("shop", 110), "shop fails"],
])("a site's outage that %s", (_what, problem, reason) => {
  expect(newOutage(FIRST, { atMs: 300, problems: [problem] })).toBe(reason);
});

test("a failing application does not make its node unwell", () => {
  const node = { ID: "n1", Status: { State: "ready" } };
  expect(unwellnessOf({ ...FIRST, http: { Edges: [] } }, node)).toBeUndefined();
});
