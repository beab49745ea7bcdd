import fc from "fast-check";
import { expect, test } from "vitest";
import { skep } from "./messages.ts";

const { AgentMessage, Meta, TaskStatus } = skep.v1;

test("reads integers of every length as they were written", () => {
  const around = Array.from({ length: 53 }, (_, bits) => [2 ** bits - 1, 2 ** bits]).flat();
  for (const n of [...around, Number.MAX_SAFE_INTEGER]) {
    const meta = { versionIndex: n, createdMs: n, updatedMs: 0 - n };
    const { versionIndex, createdMs, updatedMs } = Meta.decode(Meta.encode(meta).finish());
    expect({ versionIndex, createdMs, updatedMs }).toEqual(meta);
  }
});

test("refuses an integer that goes on beyond its message", () => {
  const bytes = Meta.encode({ createdMs: 2 ** 40 }).finish();
  for (let length = 1; length < bytes.length; length++) {
    expect(() => Meta.decode(bytes.subarray(0, length))).toThrow(/out of range/);
    expect(() => Meta.decode(bytes, length)).toThrow(/out of range/);
  }
});

test.each(["binary-ascii", "binary"] as const)("reads %s texts as they were written", (unit) => {
  const text = fc.string({ unit, maxLength: 80, size: "max" });
  fc.assert(
    fc.property(text, text, (message, err) => {
      const status = TaskStatus.decode(TaskStatus.encode({ message, err }).finish());
      expect([status.message, status.err]).toEqual([message, err]);
    }),
  );
});

test("refuses a text that is no UTF-8", () => {
  const bytes = TaskStatus.encode({ message: "started" }).finish();
  bytes[bytes.length - 1] = 0xff;
  expect(() => TaskStatus.decode(bytes)).toThrow(/utf-8/);
});

test("keeps only the last field of a oneof", () => {
  const writer = AgentMessage.encode({ heartbeat: { seq: 1 } });
  const message = AgentMessage.decode(
    AgentMessage.encode({ statuses: { seq: 2 } }, writer).finish(),
  );
  expect([message.heartbeat, message.statuses?.seq]).toEqual([null, 2]);
});
