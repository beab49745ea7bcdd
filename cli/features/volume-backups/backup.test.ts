import { Command } from "commander";
import { expect, test } from "vitest";
import { registerBackup } from "./backup.ts";

test("a backup that was under way before the command does not count as its own", async () => {
  const starts = [
    { Run: "earlier", WasUnderWay: true },
    { Run: "later", WasUnderWay: false },
  ];
  const call = async (_path, { method, query }) =>
    method === "POST" ? starts.shift() : { State: "done", Snapshot: query.run };
  const printed: string[] = [];
  const program = new Command();
  registerBackup(program, {
    api: () => ({ call }),
    write: (text) => printed.push(text),
    note: () => {},
    now: () => 0,
    signal: new AbortController().signal,
  });
  await program.parseAsync(["backup", "data"], { from: "user" });
  expect(printed).toEqual([expect.stringContaining("as snapshot later.")]);
});
