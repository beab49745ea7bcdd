import { expect, test } from "vitest";
import { parseLives } from "./history.ts";
import { judge } from "./judge.ts";

/** Its first output comes a second after its spawn. */
const up = (content, spawned, ended, code = 0, more = {}) => ({
  name: content,
  stack: "shop",
  what: "up",
  contents: [content],
  manager: "host-1",
  spawned,
  begunBy: spawned + 1,
  ended,
  code,
  output: "",
  ...more,
});
const web = (content, first, last, stack = "shop") => ({
  stack,
  service: "web",
  content,
  first,
  last,
  isDone: false,
});
const migrate = (content, first, last, more = {}) => ({
  ...web(content, first, last),
  service: "migrate",
  isDone: true,
  ...more,
});
/** A content migrates for two seconds, and then serves. */
const ran = (content, from, to) => [migrate(content, from, from + 2), web(content, from + 3, to)];
const election = (killed, began = 2) => ({ killed, began, ended: began + 5 });

const rulesOf = (events) =>
  judge({
    commands: events.filter((one) => "code" in one),
    lives: events.filter((one) => "service" in one),
    elections: events.filter((one) => "killed" in one),
  }).map(({ rule }) => rule);

test.each([
  ["deploys in a row", [up("a", 0, 10), up("b", 20, 30), ...ran("a", 2, 25), ...ran("b", 22, 99)]],
  ["an unchanged deploy", [up("a", 0, 10), up("a", 20, 21), ...ran("a", 2, 99)]],
  ["a slow build that is refused", [up("a", 0, 40, 1), up("b", 5, 15), ...ran("b", 7, 99)]],
  ["a command that a killed one replaced", [up("a", 0, 9, 5), up("b", 5, 8, "killed")]],
  ["sick content that fails", [up("a-sick", 0, 20, 5), ...ran("a-sick", 2, 15)]],
  ["a command whose manager is killed", [up("a", 0, 4, 1), election("host-1")]],
  ["a command that finds no leader", [up("a", 0, 4, 4), election("host-2")]],
  [
    "either order of commands that begin together",
    [up("a", 0, 40), up("b", 0.5, 15), ...ran("b", 7, 30), ...ran("a", 30, 99)],
  ],
  [
    "a rollback that does not migrate again",
    [
      ...[up("a", 0, 10), up("b", 20, 30), up("a", 40, 50, 0, { contents: ["a", "b"] })],
      ...[...ran("a", 2, 25), ...ran("b", 22, 42), web("a", 43, 99)],
    ],
  ],
  [
    "migrations of two stacks at once",
    [
      ...[up("a", 0, 1, "killed"), up("b", 0, 1, "killed", { stack: "blog" })],
      ...[migrate("a", 2, 9), migrate("b", 3, 8, { stack: "blog" })],
    ],
  ],
])("accepts %s", (_what, events) => {
  expect(rulesOf(events)).toEqual([]);
});

test.each([
  [
    "a success while the old image runs",
    "false-success",
    [up("a", 0, 10), up("b", 20, 30), ...ran("a", 2, 99)],
  ],
  [
    "a success of sick content that a later deploy has replaced",
    "false-success",
    [up("a-sick", 0, 20), up("b", 5, 20), ...ran("a-sick", 2, 9), ...ran("b", 7, 99)],
  ],
  ["a success before its server starts", "false-success", [up("a", 0, 4.5), ...ran("a", 2, 99)]],
  [
    "a success after its server's end",
    "false-success",
    [up("a", 0, 10), up("a", 20, 30), ...ran("a", 2, 15)],
  ],
  ["a success without its migration", "false-success", [up("a", 0, 10), web("a", 2, 99)]],
  [
    "a slow build that wins",
    "overwritten",
    [up("a", 0, 40), up("b", 5, 15), ...ran("b", 7, 30), migrate("a", 3, 5), web("a", 30, 99)],
  ],
  [
    "a killed client's deploy that arrives late",
    "overwritten",
    [up("a", 0, 3, "killed"), up("b", 5, 15), ...ran("b", 7, 99), migrate("a", 30, 32)],
  ],
  [
    "the other stack's image",
    "foreign-content",
    [up("a", 0, 3, "killed"), up("b", 0, 3, "killed", { stack: "blog" }), web("b", 5, 99)],
  ],
  [
    "two migrations at once",
    "overlapping-migrations",
    [up("a", 0, 1, "killed"), up("b", 2, 3, "killed"), migrate("a", 2, 9), migrate("b", 8, 12)],
  ],
  [
    "a migration that the next deploy stops",
    "killed-migration",
    [up("a", 0, 9, 5), up("b", 5, 20), migrate("a", 2, 7, { isDone: false }), ...ran("b", 8, 99)],
  ],
  [
    "a killed client that blocks a later one",
    "needless-failure",
    [up("a", 0, 3, "killed"), up("b", 5, 99, 5)],
  ],
  [
    "a refusal for another stack's deploy",
    "needless-failure",
    [up("a", 0, 9, 1), up("b", 5, 8, "killed", { stack: "blog" })],
  ],
  [
    "a failure before the next command",
    "needless-failure",
    [up("a", 0, 4, 1), up("b", 5, 8, "killed")],
  ],
  ["a refusal of sick content", "needless-failure", [up("a-sick", 0, 4, 1)]],
  ["a usage error beside a rival", "needless-failure", [up("a", 0, 9, 2), up("b", 5, 8, "killed")]],
  [
    "a wait that another manager's death ends",
    "needless-failure",
    [up("a", 0, 4, 5), election("host-2")],
  ],
  [
    "a failure long after an election",
    "needless-failure",
    [up("a", 20, 24, 4), election("host-1")],
  ],
])("finds %s", (_what, rule, events) => {
  expect(rulesOf(events)).toEqual([rule]);
});

test("joins the lines of each container, and leaves out an unfinished line", () => {
  const lines = [
    "1.5 x shop migrate a runs",
    "2 y shop web b runs",
    "3 x shop migrate a done",
    "4 y sh",
  ];
  expect(parseLives(lines.join("\n"))).toEqual([migrate("a", 1.5, 3), web("b", 2, 2)]);
  expect(() => parseLives("1.5 x shop web runs\n")).toThrow("expected six words");
});
