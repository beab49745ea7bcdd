/** The command lines of the last release's manual still reach a command, and removed ones fail. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { programFor } from "../../cli/program/program.ts";
import { CONTEXT } from "../generate/skep-reference.ts";

const ROWS = readFileSync(new URL("testdata/command-lines.txt", import.meta.url), "utf8")
  .split("\n")
  .filter((line) => /^[^#]/.test(line))
  .map((line) => line.split("|").map((part) => part.trim()));

/** The parser returns the names of the command that a line reaches, and runs nothing. */
function newParser(): (line: string) => readonly string[] {
  const program = programFor(CONTEXT);
  let names: readonly string[] = [];
  program.configureOutput().writeErr = () => {};
  program.hook("preAction", (_program, command) => {
    names = [command.name(), ...command.aliases()];
    command.action(() => {});
  });
  return (line) => {
    names = [];
    program.parse(["-H", "unix:///none", ...line.split(" ").filter(Boolean)], { from: "user" });
    return names;
  };
}

const parse = newParser();

test("the list is read whole", () => {
  expect(ROWS).toHaveLength(214);
});

test.for(ROWS)("skep %s takes its operands and flags", ([command, operands, flags]) => {
  const [least, ...others] = operands.split(",");
  const lines = [
    ...[least, ...others].map((words) => `${command} ${words}`),
    ...flags.split(",").map((flag) => `${command} ${flag} ${least}`),
  ];
  const name = command.replace(/ -.*/, "").split(" ").at(-1);
  for (const line of lines) {
    // A program remembers these two flags, to refuse them together.
    const isRemembered = /--(no-)?build\b/.test(line);
    expect((isRemembered ? newParser() : parse)(line), line).toContain(name);
  }
});

test.for([
  "-H web",
  "--host web",
  "-c web",
  "--context web",
  "--tls",
  "--tlsverify",
  "--tlscacert web --tlscert web --tlskey web",
])("skep takes the global flag %s", (flag) => {
  expect(parse(`${flag} info`)).toEqual(["info"]);
});

test.for(["volume mend web", "service ls --never", "autoscale pin", "up --pull=sometimes"])(
  "the check fails for `skep %s`",
  (line) => expect(() => parse(line)).toThrow(/^error: /),
);

test.for([
  ["scale ls", '"ls": expected SERVICE=REPLICAS'],
  ["scale pin web=3", '"pin": expected SERVICE=REPLICAS'],
  ["scale unpin web", '"unpin": expected SERVICE=REPLICAS'],
  ["cluster-name shop", "unknown command 'cluster-name'"],
  ["task-limit 1000", "unknown command 'task-limit'"],
  ["log-limit --off", "unknown command 'log-limit'"],
  ["volume policy anywhere", "unknown command 'policy'"],
  ["network encryption on", "unknown command 'encryption'"],
  ["network ingress open", "unknown command 'ingress'"],
  ["http access-log on", "unknown command 'access-log'"],
])("`skep %s` is gone, and sends no request", async ([line, refusal]) => {
  const program = programFor({ ...CONTEXT, api: () => expect.unreachable("a request") });
  program.configureOutput().writeErr = () => {};
  const words = ["-H", "unix:///none", ...line.split(" ")];
  await expect(program.parseAsync(words, { from: "user" })).rejects.toThrow(refusal);
});
