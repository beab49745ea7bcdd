import { expect, test } from "vitest";
import { dropText, openDrop } from "./size-drop.ts";

/** The snapshots have the ids a, b, c and so on. */
const history = (sizes) =>
  sizes.map((size, at) => ({
    id: "abcdef"[at],
    takenMs: at,
    series: "s",
    ...(typeof size === "number" ? { bytes: size } : { bytes: 1000, ...size }),
  }));
const dump = (bytes: number) => ({ dumps: { "d.gz": bytes } });

test.each([
  ["half the size is no drop", [100, 50, 25], undefined],
  ["less than half is one", [100, 49], "a"],
  ["it stays open over further small snapshots", [100, 10, 10, 30], "a"],
  ["it ends when the size recovers", [100, 10, 50], undefined],
  ["an accepted size is the new measure", [100, 10, 10], undefined, "b"],
  ["a further drop is not accepted with it", [100, 10, 0], "b", "b"],
  ["a sound snapshot may follow a large old one", [100, { bytes: 10, isSound: true }], undefined],
  [
    "a volume of empty files can lose them",
    [
      { bytes: 0, files: 2 },
      { bytes: 0, files: 0 },
    ],
    "a",
  ],
  ["a volume may stay empty", [0, 0], undefined],
  ["a new volume is measured by the one before", [{ bytes: 100, series: "old" }, 0, 0], "a"],
  ["another cluster's later snapshots don't count", [9, { series: "other" }, 9], undefined],
  ["a dump can shrink in a volume that does not", [dump(100), dump(20)], "a"],
  ["a dump may get another name", [dump(100), {}], undefined],
  ["but that does not end its drop", [dump(100), dump(20), {}], "a"],
])("%s", (_, sizes, before, accepted = undefined) => {
  expect(openDrop(history(sizes), "s", accepted)?.beforeSnapshot).toBe(before);
});

test("says what has shrunk", () => {
  expect(dropText(openDrop(history([dump(2048), dump(0)]), "s"))).toBe(
    "d.gz is empty in snapshot b, but had 2.00 KiB in snapshot a",
  );
});
