import { PassThrough } from "node:stream";
import type { Command } from "commander";
import { expect, onTestFinished, test, vi } from "vitest";
import { programFor } from "../program/program.ts";
import { guard, guarded } from "./guard-driver.ts";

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

test("a terminal in CI is refused, and is not told to add --yes", async () => {
  onTerminal("true");
  await expect(guard({ interactive: true }, {}, ["it is unusual"])).rejects.toThrow(
    /^nothing was changed, because of what would follow:\n {2}it is unusual$/,
  );
});

test("careful refuses in a terminal instead of asking, and --yes overrules the setting", async () => {
  onTerminal("");
  const api = () => ({ call: async () => ({ Careful: true }) });
  const context = { interactive: true, note: vi.fn(), api };
  const run = (options) => guard(context, options, ["it is unusual"]);
  await expect(run({ careful: false })).rejects.toThrow("careful is on, so Skep does not ask");
  await expect(run({ careful: true })).rejects.toThrow("Without --careful, Skep asks");
  await run({ careful: false, yes: true });
  expect(context.note.mock.calls).toEqual([["warning: it is unusual\n"]]);
});

test.each([
  [{}, "refuse"],
  [{ careful: true, yes: true }, "refuse"],
  [{ yes: true }, "accept"],
])("a script with %o tells the leader to %s", async (options, answer) => {
  expect(await guarded({}, options, async (query) => query)).toEqual({ guard: answer });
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
