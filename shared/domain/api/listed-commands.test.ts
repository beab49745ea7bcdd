import { expect, test } from "vitest";
import { advising, cmd, sentenceCommands } from "../../util/sentence.ts";
import { commandsIn, listCommands, withCommands } from "./listed-commands.ts";

const FORGET = advising`the label is skep up; run ${cmd`skep volume forget ${"/srv/größe"}`}`;
const ANSWER = { Name: "a", Size: null, Warnings: [FORGET, FORGET] };
const RECEIVED = JSON.parse(JSON.stringify(ANSWER));
const linesOf = (commands) => commands.map(({ command }) => command);
const SEARCHED = ["skep up", "skep volume forget", "skep up", "skep volume forget"];

test("the list fits into a header, and has each command once", () => {
  const list = listCommands(ANSWER);
  expect(list).toMatch(/^[ -~]+$/);
  expect(commandsIn(RECEIVED, list)).toEqual(sentenceCommands(FORGET));
});

test("a received document is passed on with the same texts and the same list", () => {
  const passed = withCommands(RECEIVED, listCommands(ANSWER));
  expect(JSON.stringify(passed)).toBe(JSON.stringify(ANSWER));
  expect(listCommands(passed)).toBe(listCommands(ANSWER));
});

test("a document with an empty list is not searched", () => {
  expect(commandsIn(RECEIVED, listCommands(RECEIVED))).toEqual([]);
});

test.each([undefined, "", "[", "{}", ["[]"]])("a document with the list %j is searched", (list) => {
  expect(linesOf(commandsIn(RECEIVED, list))).toEqual(SEARCHED);
});

test("a user's spec is not searched", () => {
  const task = { Spec: { Args: ["skep up"] }, Labels: { a: "skep up" }, Err: "see skep status" };
  expect(linesOf(commandsIn([task], undefined))).toEqual(["skep status"]);
});

test("more commands than a header takes are found all the same", () => {
  const many = Array.from({ length: 500 }, (_, at) => cmd`skep why ${`web${at}`}`);
  expect(listCommands(many)).toBe("");
  expect(commandsIn(JSON.parse(JSON.stringify(many)), "")).toHaveLength(500);
});

test.each([
  null,
  { command: 7, runsOn: { kind: "cluster" } },
  { command: "", runsOn: { kind: "cluster" } },
  { command: "rm -r /", runsOn: { kind: "cluster" } },
  { command: "skep up", runsOn: { kind: "system", node: { name: "b" } } },
])("ignores the listed command %j", (sent) => {
  expect(commandsIn(RECEIVED, JSON.stringify([sent]))).toEqual([]);
});
