import { expect, test } from "vitest";
import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import { MoveProgress } from "./move-progress.ts";

const MIB = 1 << 20;

/** Returns the lines for one report a second. */
function linesOf(Step: MoveReport["Step"], Pass: number, mibs: readonly number[]): string[] {
  const progress = new MoveProgress();
  const move = { ID: "m", Volumes: ["data"], Services: ["db"], From: "a", To: "b", CreatedAt: "" };
  const state = { Cause: "command", Step, Pass, Bytes: 1_000 * MIB, CanCancel: true } as const;
  return mibs.map((done, at) =>
    progress.lineOf({ ...move, ...state, BytesDone: done * MIB }, at * 1_000),
  );
}

test("tells bytes, rate and time left", () => {
  expect(linesOf("copying", 1, [0, 100])).toEqual([
    "copying: 0 B of 1000 MiB",
    "copying: 100 MiB of 1000 MiB, 100 MiB/s, 9 seconds left",
  ]);
});

test("leaves the files that a later pass skips out of the rate", () => {
  expect(linesOf("finishing", 2, [0, 500, 600])).toEqual([
    "copying the rest",
    "copying the rest: 500 MiB of 1000 MiB",
    "copying the rest: 600 MiB of 1000 MiB, 100 MiB/s, 4 seconds left",
  ]);
});
