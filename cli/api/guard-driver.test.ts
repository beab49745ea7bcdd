import { PassThrough } from "node:stream";
import type { Command } from "commander";
import { expect, onTestFinished, test, vi } from "vitest";
import { programFor } from "../program/program.ts";
import { guard } from "./guard-driver.ts";

function onTerminal(CI: string) {
  const terminal = Object.assign(new PassThrough(), { isTTY: true });
  const stdin = vi.spyOn(process, "stdin", "get").mockReturnValue(terminal);
  vi.stubEnv("CI", CI);
  onTestFinished(() => {
    stdin.mockRestore();
    vi.unstubAllEnvs();
  });
  return terminal;
}

test.each(["", "0", "false"])("a quiet command shows what it asks about (CI=%s)", async (CI) => {
  const terminal = onTerminal(CI);
  const shown = [];
  const context = { interactive: true, note() {}, rawNote: (text) => shown.push(text) };
  const asking = guard(context, {}, ["it is unusual"]);
  terminal.write("y\n");
  await asking;
  expect(shown).toEqual(["warning: it is unusual\n", "Go on? [y/N] "]);
});

test("a terminal in CI gets a warning and no question", async () => {
  onTerminal("true");
  const note = vi.fn();
  await guard({ interactive: true, note }, {}, ["it is unusual"]);
  expect(note.mock.calls).toEqual([["warning: it is unusual\n"]]);
});

test("the setting careful refuses only where --yes can go ahead, and says so", async () => {
  const context = { note: vi.fn(), api: () => ({ call: async () => ({ Careful: true }) }) };
  const run = (options) => guard(context, options, ["it is unusual"]);
  await expect(run({ careful: false })).rejects.toThrow("careful is on. To go ahead, add --yes");
  await expect(run({ careful: true })).rejects.toThrow("--yes instead of --careful");
  await run({ careful: false, yes: true });
  await run({});
  expect(context.note).toHaveBeenCalledTimes(2);
});

test("every command with --careful has -y and --yes, and follows the setting", () => {
  const below = (command: Command) => [command, ...command.commands.flatMap(below)];
  const flagsOf = ({ options }: Command) => options.map(({ flags }) => flags);
  const all = below(programFor({})).filter((one) => flagsOf(one).includes("--careful"));
  expect(all.length).toBeGreaterThan(13);
  for (const command of all) {
    expect(flagsOf(command)).toContain("-y, --yes");
    expect(command.opts().careful).toBe(false);
  }
});
