import { expect, test } from "vitest";
import { describeChanges } from "./changes.ts";

test.each([
  [["Image shop:1 → shop:2", "Env", "image content"], "image shop:1 → shop:2, environment"],
  [["image content"], "image content"],
  [["StopGracePeriod", "Replicas 1 → 3"], "stop grace period, replicas 1 → 3"],
])("words the changes %j", (changed, text) => {
  expect(describeChanges(changed)).toBe(text);
});
