import { expect, test } from "vitest";
import { changedLines, changesText } from "./stack-words.ts";

test("sums a version up without the stack's name and the values", () => {
  const Changes = ["shop_web: Image a:1 → a:2, Env", "new service shop_db", "other", "x", "y"];
  expect(changesText("shop", { Changes })).toBe(
    "web: image, environment; new service db; other; 2 more",
  );
});

test.each([
  [{ From: "a\nb", To: "b\nc" }, [["a"], ["c"]]],
  [
    { From: "a\nb", To: "b\na" },
    [
      ["a", "b"],
      ["b", "a"],
    ],
  ],
  [{ To: "" }, [[], [""]]],
  [{}, [[], []]],
])("finds the changed lines of %j", (change, expected) => {
  expect(changedLines(change)).toEqual(expected);
});
