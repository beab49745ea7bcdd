import { expect, test } from "vitest";
import type { CliContext } from "../context/context.ts";
import { HEADINGS } from "./help.ts";
import { programFor } from "./program.ts";

const program = programFor({} as CliContext);

test("each command that is not hidden stands under one heading", () => {
  const visible = program.createHelp().visibleCommands(program);
  const listed = Object.values(HEADINGS).flatMap((names) => names.split(" "));
  expect(listed.sort()).toEqual(visible.map((command) => command.name()).sort());
});

test("the help opens with a dozen commands of daily use, and ends with the options", () => {
  const [, , daily, ...others] = program.helpInformation().trimEnd().split("\n\n");
  expect(daily.match(/^ {2}\w+/gm)).toHaveLength(12);
  expect(daily).toMatch(/^Every day:\n {2}up +Run a Compose file/);
  expect(others.at(-1)).toMatch(/^Options:\n/);
});

test.for(HEADINGS["Every day"].split(" "))("the help of `skep %s` ends with examples", (name) => {
  const command = programFor({} as CliContext).commands.find((one) => one.name() === name);
  let help = "";
  command.configureOutput({ writeOut: (text) => (help += text) }).outputHelp();
  const lines = help.split("\n\nExamples:\n")[1].trimEnd().split("\n");
  expect(lines.length).toBeGreaterThan(1);
  expect(lines.filter((line) => !line.startsWith(`  skep ${name} `))).toEqual([]);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

test.for([
  ["setting", "settings"],
  ["autoscal", "autoscale"],
  ["settings set log-limt", "log-limit"],
])("`skep %s` suggests %s", ([line, meant]) => {
  const typed = programFor({} as CliContext);
  typed.configureOutput().writeErr = () => {};
  expect(() => typed.parse(line.split(" "), { from: "user" })).toThrow(`Did you mean ${meant}?`);
});
