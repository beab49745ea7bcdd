import * as fc from "fast-check";
import { expect, test } from "vitest";
import { mergeLogs } from "./merge.ts";

const batches = fc.array(fc.array(fc.nat(30), { maxLength: 4 }), { maxLength: 5 });

async function merged(logs: number[][][], isSorted: boolean) {
  const all = [];
  const timed = logs.map((log, task) => {
    const times = isSorted ? log.flat().sort((a, b) => a - b) : log.flat();
    const lines = times.map((time, at) => ({ time: `${time}`.padStart(2, "0"), task, at }));
    all.push(...lines);
    async function* read() {
      for (const { length } of log) yield lines.splice(0, length);
    }
    return { from: isSorted ? (lines[0]?.time ?? "") : "", batches: read() };
  });
  const lines = [];
  for await (const batch of mergeLogs(timed)) lines.push(...batch);
  return { all, lines };
}

test("orders all lines by time, and keeps the order of each log", () =>
  fc.assert(
    fc.property(fc.array(batches, { maxLength: 4 }), async (logs) => {
      const { all, lines } = await merged(logs, true);
      expect(lines.map(({ time }) => time)).toEqual(all.map(({ time }) => time).sort());
      expect(lines.toSorted((a, b) => a.task - b.task)).toEqual(all);
    }),
  ));

test("yields each line once, also if a clock was set back", () =>
  fc.assert(
    fc.property(fc.array(batches, { maxLength: 4 }), async (logs) => {
      const { all, lines } = await merged(logs, false);
      expect(lines.toSorted((a, b) => a.task - b.task || a.at - b.at)).toEqual(all);
    }),
  ));
