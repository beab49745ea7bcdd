import { expect, test } from "vitest";
import { inProd } from "../../test/lib/addressed.ts";
import { describeOutcome, type Evidence } from "./report.ts";
import { crashed, play, service, task } from "./testing.ts";

const ONCE = {
  Mode: { ReplicatedJob: {} },
  TaskTemplate: { RestartPolicy: { Condition: "none" } },
};
const SERVICES = [
  service("migrate", [crashed("m")], ONCE),
  service("app", [
    task("old", "running", { isUpToDate: false }),
    task("new", "pending", { Err: "waits for shop_migrate: completed" }),
  ]),
];

function report(evidence: Partial<Evidence>, action = "update", services = SERVICES): string {
  const ending = { ...play(() => services, action), stack: "shop", timeoutMs: 120_000 };
  return describeOutcome(ending, new Map([[services[0].ID, { remarks: [], ...evidence }]]));
}

test.each([
  ["update", "stack rollback shop"],
  ["create", "stack rm shop"],
])("gives the next steps after a failed %s as commands", (action, last) => {
  const text = inProd(report({}, action));
  expect(text).toContain("skep --context prod why shop_migrate");
  expect(text).toContain(`skep --context prod ${last}`);
});

test("names the cause, the log, what waits, what serves and the way back", () => {
  expect(report({ log: "applying 007\nno column x\n" })).toBe(
    `shop did not come up.

shop_migrate: exited with code 3, and is not restarted
  The log of shop_migrate.1 on host-1:
  | applying 007
  | no column x

shop_app waits for shop_migrate: completed

These serve:
  shop_app: 1 task of the version before

To see more: skep why shop_migrate
To go back:  skep stack rollback shop`,
  );
});

test("says that a rule will question the way back", () => {
  const rollback = [
    { Rule: "earlier-variable", Verdict: "asks", Harm: "KEY gets an earlier value" },
  ];
  const ending = { ...play(() => SERVICES, "update"), stack: "shop", rollback };
  expect(describeOutcome(ending, new Map()).split("\n").slice(-2)).toEqual([
    "To go back:  skep stack rollback shop",
    "The command asks first: KEY gets an earlier value. In a script, add `--accept earlier-variable`.",
  ]);
});

test("offers no rollback for a first deploy", () => {
  expect(report({}, "create")).not.toContain("rollback");
});

test("shows the health check's output at the timeout", () => {
  const text = report({ health: "refused\n" }, "update", [service("db", [task("t", "starting")])]);
  expect(text).toContain("shop is not up after 120 s.");
  expect(text).toContain("The health check's last output:\n  | refused\n");
});

test.each([
  ["10m", "It had 10m to become healthy (skep.start.timeout, the default of `skep up`)."],
  ["25s", "It had 25s to become healthy (skep.start.timeout, set as a label or by a deploy's"],
])("names the limit of %s that has stopped a slow task", (limit, expected) => {
  const Err = "task: non-zero exit (143): dockerexec: unhealthy container";
  const slow = crashed("t", { Err, Message: "starting" });
  const spec = { TaskTemplate: ONCE.TaskTemplate, Labels: { "skep.start.timeout": limit } };
  expect(report({}, "update", [service("db", [slow], spec)])).toContain(expected);
});

test("lets no control character of a log through", () => {
  const log = "\u001b[31mred\u001b[0m\r\n10%\r99%\n\u001b]0;title\u0007\u009b2J\b\u202e\0x\n";
  const text = report({ log, remarks: ["\u001bc"] });
  expect(text).toContain("  | red\n  | 99%\n");
  expect(text.replaceAll("\n", "")).not.toMatch(/[\p{Cc}\u202e]/u);
});
