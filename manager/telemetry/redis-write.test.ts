import { expect, test } from "vitest";
import { decideOutcome, type RedisWrite } from "./redis-write.ts";

const reply = (message: string): Error => Object.assign(new Error(message), { name: "ReplyError" });
const TIMEOUT = new Error("Command timed out");
const TOO_LOW = reply(
  "ERR The ID specified in XADD is equal or smaller than the target stream top",
);
const write = (kind: RedisWrite["kind"], id = "5-1"): RedisWrite => ({
  kind,
  command: ["XADD", "key", "MAXLEN", "~", "9", id, "j", "{}"],
});

test.each([
  ["sample", TIMEOUT, { kind: "outage", write: write("unanswered") }],
  ["repeatable", TIMEOUT, { kind: "outage", write: write("repeatable") }],
  ["once", TIMEOUT, { kind: "outage" }],
  ["unanswered", TOO_LOW, { kind: "stored" }],
  ["repeatable", TOO_LOW, { kind: "stored" }],
  ["sample", TOO_LOW, { kind: "replaced", write: write("once", "*") }],
  ["sample", reply("OOM command not allowed"), { kind: "outage", write: write("sample") }],
  ["once", reply("READONLY You can't write"), { kind: "outage", write: write("once") }],
  ["sample", reply("WRONGTYPE Operation against a key"), { kind: "refused" }],
] as const)("a write of kind %s after %s", (kind, error, expected) => {
  expect(decideOutcome(write(kind), error)).toEqual(expected);
});
