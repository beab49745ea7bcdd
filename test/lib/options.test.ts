import { expect, test } from "vitest";
import {
  choice,
  flag,
  oneOf,
  optional,
  parseOptions,
  pattern,
  some,
  whole,
  wholes,
  words,
} from "./options.ts";

const OPTIONS = {
  rounds: whole("", 3),
  sizes: wholes("", [1, 10]),
  managers: choice("", [3, 1]),
  sides: some("", ["skep", "swarm"]),
  only: optional("", "PATTERN", pattern),
  noEtcd: flag(""),
  names: words("", "NAME", oneOf(["a", "b"])),
};

test("options have their defaults", () => {
  expect(parseOptions(OPTIONS, [])).toEqual({
    rounds: 3,
    sizes: [1, 10],
    managers: 3,
    sides: ["skep", "swarm"],
    only: undefined,
    noEtcd: false,
    names: [],
  });
});

test("options take values, of which the last counts", () => {
  const line = "b --rounds 1 --rounds=5 --sizes 2 --managers 1 --sides swarm --only ^x --no-etcd a";
  expect(parseOptions(OPTIONS, line.split(" "))).toEqual({
    rounds: 5,
    sizes: [2],
    managers: 1,
    sides: ["swarm"],
    only: /^x/,
    noEtcd: true,
    names: ["b", "a"],
  });
});

test.each([
  ["--rounds=0", '--rounds is "0", expected a whole number from 1'],
  ["--rounds=", '--rounds is "", expected a whole number from 1'],
  ["--sizes=1,x", '--sizes is "x", expected a whole number from 1'],
  ["--managers=2", '--managers is "2", expected one of 3, 1'],
  ["--only=(", '--only is "(", expected a regular expression'],
  ["c", 'NAME is "c", expected one of a, b'],
  ["--rounds", "argument missing"],
  ["--no-etcd=1", "does not take an argument"],
  ["--round=1", /^Unknown option '--round'\.\n[\s\S]*--rounds 3/],
])("%s is refused", (word, message) => {
  expect(() => parseOptions(OPTIONS, [word])).toThrow(message);
});
