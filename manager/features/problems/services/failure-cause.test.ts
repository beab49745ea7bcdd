import { expect, test } from "vitest";
import { taskError } from "../../../../shared/domain/task-reasons/words.ts";
import { causeOf } from "./failure-cause.ts";

test.each([
  [undefined, "during its start"],
  [200, "right after its start"],
  [35_000, "after about 35 s"],
])("a task that was up for %s ms exits %s", (upMs, when) => {
  const failure = { state: "failed", ...taskError({ kind: "exit", code: 1 }), exitCode: 1, upMs };
  expect(causeOf({ name: "web" }, failure).cause).toBe(`Its process exits with code 1 ${when}.`);
});
