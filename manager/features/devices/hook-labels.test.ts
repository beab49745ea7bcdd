import { expect, test } from "vitest";
import { fromLabelsOf, withFromLabels } from "./from-labels.ts";
import { POST_START_LABEL } from "./hook-labels.ts";

test("hooks become part of the container's spec", () => {
  const Labels = { "skep.post-start": '[{"cmd":["a"],"User":"root"}]', "skep.pre-stop": "[]" };
  expect(fromLabelsOf(withFromLabels({ Labels }))).toEqual({
    PostStart: [{ Cmd: ["a"], User: "root" }],
  });
});

test.each([
  "sync",
  "null",
  "{}",
  "[null]",
  "[{}]",
  '[{"Cmd":"sync"}]',
  '[{"Cmd":["a"],"Tty":true}]',
])("%s is no list of hooks", (text) => {
  expect(POST_START_LABEL.parse(text)).toBeUndefined();
});
