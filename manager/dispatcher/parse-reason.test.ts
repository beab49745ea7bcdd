import { expect, test } from "vitest";
import { utf8Bytes } from "../../shared/domain/api/json-bytes.ts";
import { encodeTaskStatus } from "../../shared/domain/gen/objects.ts";
import { withTaskReason } from "../../shared/domain/migration/reasons.ts";
import { taskError } from "../../shared/domain/task-reasons/words.ts";
import { parseMessage } from "./parse-message.ts";

const FAILED = { state: "failed", timestampMs: 1, message: "started" } as const;

function received(status, more = {}) {
  const wire = { ...encodeTaskStatus(status), ...more };
  return parseMessage({ statuses: { updates: [{ taskId: "t", status: wire }] } }).updates[0].status;
}

test.each([
  { kind: "exit", code: 137, cause: "out-of-memory" },
  { kind: "pulling", bytes: 1, size: 2 },
  { kind: "not-listening", port: 80, otherPorts: [81] },
  { kind: "volume-fault", volumes: ["a", "/b"], fault: "missing", hostname: "h" },
  { kind: "leftover-writer", volumes: ["a"], writer: "container x", swarmService: "db" },
])("a node's reason of the kind $kind arrives whole", (reason) => {
  const status = { ...FAILED, ...taskError(reason) };
  expect(received(status)).toEqual(status);
});

test.each([
  ["is absent", ""],
  ["is no JSON", "{"],
  ["is null", "null"],
  ["has an unknown kind", '{"kind":"later"}'],
  ["has an inherited name as its kind", '{"kind":"toString"}'],
  ["has a kind of the managers", '{"kind":"no-longer-fits"}'],
  ["lacks a field", '{"kind":"silent-path"}'],
  ["has a field of another type", '{"kind":"exit","code":"1"}'],
  ["has an endless amount", '{"kind":"start-period","ms":1e999}'],
  ["has a control character", '{"kind":"silent-path","path":"\\u001b[2J"}'],
  ["is too large", `{"kind":"silent-path","path":"${"x".repeat(2_048)}"}`],
])("the text counts if the reason %s", (_, json) => {
  const status = received({ ...FAILED, err: "No such container" }, { reasonJson: utf8Bytes(json) });
  expect(status).not.toHaveProperty("reason");
  expect(withTaskReason({ status }).status.reason).toEqual({ kind: "no-container" });
});

test("drops unknown fields, and a reason without an error", () => {
  const reason = { kind: "unpacking", task: "x" };
  expect(received({ ...FAILED, err: "e", reason }).reason).toEqual({ kind: "unpacking" });
  expect(received({ ...FAILED, reason })).toEqual(FAILED);
});
