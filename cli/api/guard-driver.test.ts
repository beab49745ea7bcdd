import { PassThrough } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { guard } from "./guard-driver.ts";

test("a quiet command shows the doubt that it asks about", async () => {
  const terminal = Object.assign(new PassThrough(), { isTTY: true });
  const stdin = vi.spyOn(process, "stdin", "get").mockReturnValue(terminal);
  onTestFinished(() => stdin.mockRestore());
  const shown = [];
  const context = { interactive: true, note() {}, rawNote: (text) => shown.push(text) };
  const asking = guard(context, {}, ["it is unusual"]);
  terminal.write("y\n");
  await asking;
  expect(shown).toEqual(["warning: it is unusual\n", "Go on? [y/N] "]);
});
