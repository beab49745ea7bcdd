import { expect, test } from "vitest";
import { shellWord } from "../../shared/util/plain-text.ts";
import { gistOf, namesOf } from "./wording.ts";

test.each([
  ["listen tcp 0.0.0.0:8080: bind: in use", "listen tcp 10.1.2.3:81: bind: in use"],
  ["listen tcp6 [::]:8080: in use", "listen tcp6 [fe80::1]:81: in use"],
  ["port 8080/tcp is taken", "port 9/tcp is taken"],
  [
    `endpoint web.1.${"a".repeat(25)} (${"0f".repeat(32)})`,
    `endpoint db.2.${"z".repeat(25)} (${"1e".repeat(32)})`,
  ],
  ["insufficient resources on 1 node", "insufficient resources on 12 nodes"],
])("%s has the gist of %s", (one, other) => {
  expect(gistOf(one)).toBe(gistOf(other));
});

test("the errors of two images have two gists", () => {
  expect(gistOf("No such image: shop:4")).not.toBe(gistOf("No such image: shop:5"));
});

test.each([
  ["shop_web", "shop_web"],
  ["a b", "'a b'"],
  ["$(reboot)", "'$(reboot)'"],
  ["it's\n", "'it'\\''s '"],
  ["", "''"],
])("%j is the shell's word %s", (text, word) => {
  expect(shellWord(text)).toBe(word);
});

test.each([
  ["a", "a"],
  ["ba", "a and b"],
  ["cab", "a, b and c"],
  ["dcba", "a, b and 2 more"],
])("the names %s read %s", (names, text) => {
  expect(namesOf([...names])).toBe(text);
});
