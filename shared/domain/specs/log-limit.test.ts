import { expect, test } from "vitest";
import { mergeSwarmSpec, parseSwarmSpec } from "../swarm-spec.ts";
import { DEFAULT_LOG_LIMIT, logLimitOf } from "./log-limit.ts";

const specOf = (LogLimit) => ({ TaskDefaults: { LogLimit } });

test.each([
  [{ MaxSize: "20" }, 'MaxSize: "20": expected a whole number'],
  [{ MaxSize: "0m" }, 'MaxSize: "0m": expected'],
  [{ MaxFiles: 0 }, "MaxFiles: 0: expected a number from 1 to 100"],
  [{ Size: "1m" }, '"Size": expected MaxSize, MaxFiles or Off'],
])("refuses the limit %j", (limit, message) => {
  expect(() => parseSwarmSpec(specOf(limit))).toThrow(message);
});

test("a missing or invalid field has its default", () => {
  expect(logLimitOf(undefined)).toEqual(DEFAULT_LOG_LIMIT);
  expect(logLimitOf({ MaxSize: "lots", MaxFiles: 2 })).toEqual({ maxSize: "20m", maxFiles: 2 });
  expect(logLimitOf({ MaxSize: "1m", Off: true })).toBeUndefined();
});

test("a client that does not know the limit keeps it, and an empty one is not stored", () => {
  const stored = specOf({ Off: true });
  expect(mergeSwarmSpec(stored, { TaskDefaults: {} }).TaskDefaults).toEqual(stored.TaskDefaults);
  expect(mergeSwarmSpec(stored, specOf({})).TaskDefaults).toStrictEqual({});
});
