/** Every command line of the last release still reaches a command. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { programFor } from "../../cli/program/program.ts";
import { CONTEXT } from "../generate/skep-reference.ts";

const ROWS = ["0.4.0", "0.5.0"]
  .map((release) => new URL(`testdata/${release}-commands.txt`, import.meta.url))
  .flatMap((file) => readFileSync(file, "utf8").split("\n"))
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

test("the list has the whole release", () => {
  expect(ROWS).toHaveLength(226);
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

test.for(["volume mend web", "log-limit --never", "scale pin", "volume policy away"])(
  "the check fails for `skep %s`",
  (line) => expect(() => parse(line)).toThrow(/^error: /),
);
