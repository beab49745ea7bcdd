import { expect, test } from "vitest";
import { decideHiding } from "./hidden-files.ts";
import { decideRenewal } from "./renewal.ts";

test.each([
  ["A: data and a new image", { content: "data", hasNewImage: true }, "compare"],
  ["B: data and the same image", { content: "data", startsFirst: true }, "keep"],
  ["B: data and the label", { content: "data", hasNewImage: true, isKeptByLabel: true }, "keep"],
  ["C: a backup and a new image", { needsVolume: true, hasNewImage: true }, "rename"],
  ["D: a backup and the same image", { needsVolume: true }, "keep"],
  ["E: only the image's files", { isKeptByLabel: true }, "drop"],
  ["F: nothing, and start-first", { content: "nothing", startsFirst: true }, "drop"],
  ["G: nothing, after a removal", { content: "nothing", isLeftOver: true }, "drop"],
  ["H: nothing", { content: "nothing", hasNewImage: true }, "keep"],
])("the renewal of a volume, %s", (_, facts, verdict) => {
  expect(decideRenewal({ content: "image-files", ...facts })).toBe(verdict);
});

const [ONE, TWO] = [{ digest: "1" }, { digest: "2" }];

test.each([
  ["A: the new image has none", "none", ONE, "no"],
  ["A: there is no such image", "unknown", ONE, "no"],
  ["B: a database's image is being pulled", "late", "none", "no"],
  ["C: an application's image is being pulled", "late", ONE, "maybe"],
  ["D: the same", ONE, { ...ONE }, "no"],
  ["E: others", TWO, ONE, "yes"],
  ["E: the first", ONE, "none", "yes"],
  ["E: the earlier image is gone", ONE, "unknown", "yes"],
])("hidden files, %s", (_, next, earlier, verdict) => {
  expect(decideHiding(next, earlier)).toBe(verdict);
});
