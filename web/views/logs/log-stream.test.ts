import { expect, test } from "vitest";
import { encodeLine, encodeWarning } from "../../../shared/node/docker-frames.ts";
import { type LogBatch, LogParser, shownLine } from "./log-stream.ts";

const AT = Date.parse("2026-12-24T03:12:00.123Z");
const details = (task: string): string =>
  `tag=a%20b,com.docker.swarm.node.id=n1,com.docker.swarm.service.id=s1,com.docker.swarm.task.id=${task}`;

function line(stream: "stdout" | "stderr", text: string, multiplexed = true): Uint8Array {
  const output = {
    stream,
    timestampMs: AT,
    timestampNanos: 250_000,
    data: new TextEncoder().encode(text),
  };
  return encodeLine(output, { multiplexed, timestamps: true }, details("t1"));
}

/** Pushes the bytes in chunks of that size. */
function parse(bytes: Uint8Array, size: number): LogBatch {
  const parser = new LogParser();
  const lines = [];
  const warnings = [];
  for (let at = 0; at < bytes.length; at += size) {
    const batch = parser.push(bytes.subarray(at, at + size));
    lines.push(...batch.lines);
    warnings.push(...batch.warnings);
  }
  return { lines, warnings };
}

const expected = [
  { atMs: AT + 0.25, task: "t1", isError: false, text: "größer ☃" },
  { atMs: AT + 0.25, task: "t1", isError: true, text: "ERROR: no", level: "error" },
  { atMs: AT + 0.25, task: "t1", isError: false, text: "" },
];

test.each([1, 2, 7, 8, 9, 100, 10_000])("reads frames that come in chunks of %i bytes", (size) => {
  const bytes = Buffer.concat([
    line("stdout", "größer ☃\n"),
    line("stderr", "\u001b[31mERROR: no\u001b[0m"),
    line("stdout", "\n"),
    encodeWarning("node n2 is not available", { multiplexed: true, timestamps: true }),
  ]);
  expect(parse(bytes, size)).toEqual({ lines: expected, warnings: ["node n2 is not available"] });
});

test.each([1, 64, 10_000])("reads a terminal's plain lines in chunks of %i bytes", (size) => {
  const format = { multiplexed: false, timestamps: true };
  const bytes = Buffer.concat([
    line("stdout", "größer ☃\r\n", false),
    encodeWarning("node n2 is not available", format),
  ]);
  expect(parse(bytes, size)).toEqual({
    lines: [expected[0]],
    warnings: ["node n2 is not available"],
  });
});

test.each([
  ["\u001b[1mdone\u001b(B\u001b[m\r\n", "done", undefined],
  ["\u001b]0;title\u0007\u001b7a\u001b8", "a", undefined],
  ["\r10%\r50%\r\u001b[K100%\r\n", "100%", "10%\n50%\n100%"],
])("shows %j as a terminal does", (written, text, whole) => {
  const shown = shownLine("2026-12-24T03:12:00Z", "t1", false, written);
  expect([shown.text, shown.whole]).toEqual([text, whole]);
});
