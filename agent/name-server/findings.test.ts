import { expect, test } from "vitest";
import { nameServerFindings } from "./findings.ts";

const RUNNING = { running: true, failing: "" };

test.each([
  ["has ended", "", "the name server does not run"],
  [
    "cannot start",
    "unshare: Operation not permitted",
    "the name server does not run: unshare: Operation not permitted",
  ],
])("reports a name server that %s", (_name, failing, message) => {
  expect(nameServerFindings({ running: false, failing }, true)).toEqual([
    { level: "problem", subject: "names", message },
  ]);
});

test("mentions a running server only if no container has asked it", () => {
  expect(nameServerFindings(RUNNING, false)).toMatchObject([{ level: "ok", subject: "names" }]);
  expect(nameServerFindings(RUNNING, true)).toEqual([]);
});

test("says nothing of a server that another agent runs", () => {
  expect(nameServerFindings(undefined, false)).toEqual([]);
});
