import { expect, test } from "vitest";
import { holdOf, isBuildTag, isHold, isOwnBuild, markOf } from "./own-builds.ts";

const [ID, OTHER] = [`sha256:${"a".repeat(64)}`, `sha256:${"b".repeat(64)}`];
const NAME = "registry.example:5000/team/shop:7";
const MARK = markOf(NAME, ID);

test.each([
  ["a build whose name has moved on", [MARK], true],
  ["a build that still has the deploy's name", [NAME, MARK], true],
  ["a build in Podman", ["localhost/shop:7", `localhost/${markOf("shop:7", ID)}`], true],
  ["a killed client's first build", [NAME, holdOf(NAME, undefined, "1f")], true],
  ["a killed client's later build", [NAME, holdOf(NAME, OTHER, "1f")], true],
  ["a user's build that a deploy has built again", [NAME, holdOf(NAME, ID, "1f")], false],
  ["a build that a user has tagged", [MARK, "keep:me"], false],
  ["a user's image", [NAME], false],
  ["an image without a tag", [], false],
])("%s", (_what, tags, isOwn) => {
  expect(isOwnBuild(ID, tags)).toBe(isOwn);
});

test("tells holds from marks and from other tags", () => {
  const tags = [holdOf(NAME, ID, "1f"), MARK, "skep-build:latest"];
  expect(tags.map(isHold)).toEqual([true, false, false]);
  expect(tags.map(isBuildTag)).toEqual([true, true, false]);
});

test("makes a valid tag of a long name", () => {
  const hold = holdOf(`${"a.".repeat(120)}example/shop:7`, ID, "0123456789abcdef");
  expect(hold).toMatch(/^skep-build:\w[\w.-]{0,127}$/);
});
