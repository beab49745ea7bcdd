import { expect, test } from "vitest";
import { inOrder, sh } from "./command-line.ts";

const restore = (names, ids, isDown) =>
  sh`skep volume restore ${names} --snapshot ${ids} --home-is-off${isDown}`;

test.each([
  [restore(["a"], [], false), "skep volume restore a"],
  [
    restore(["a", "b"], ["1", "2"], true),
    "skep volume restore a b --snapshot 1 --snapshot 2 --home-is-off",
  ],
  [
    restore(["/srv/my data"], ["$(id)"], false),
    "skep volume restore '/srv/my data' --snapshot '$(id)'",
  ],
  [sh`skep volume move --cancel ${"it's"}`, "skep volume move --cancel 'it'\\''s'"],
  [
    sh`skep service update --limit-memory ${64}M ${""}`,
    "skep service update --limit-memory 64M ''",
  ],
  [inOrder([sh`skep top`, sh`skep ps`]), "skep top && skep ps"],
])("builds %s", (built, expected) => {
  expect(built).toBe(expected);
});
