import { expect, test } from "vitest";
import { type Logger, silentLogger } from "./logger.ts";
import { RepeatedWarning } from "./repeated-warning.ts";

function recorded(): { readonly lines: object[]; readonly logger: Logger } {
  const lines: object[] = [];
  return { lines, logger: { ...silentLogger, warn: (fields) => lines.push(fields) } };
}

test("logs a subject once a minute, with the number of repetitions", () => {
  const { lines, logger } = recorded();
  let now = 1000;
  const warning = new RepeatedWarning(logger, () => now, "refused");
  for (let i = 0; i < 100; i++) warning.warn("a", { from: "a" });
  warning.warn("b", { from: "b" });
  expect(lines).toEqual([{ from: "a" }, { from: "b" }]);
  now += 60_000;
  warning.warn("a", { from: "a" });
  expect(lines.at(-1)).toEqual({ from: "a", repeated: 99 });
});

test("limits how many different subjects are logged", () => {
  const { lines, logger } = recorded();
  const warning = new RepeatedWarning(logger, () => 0, "refused");
  for (let i = 0; i < 10_000; i++) warning.warn(`sender ${i}`, {});
  expect(lines).toHaveLength(201);
});
