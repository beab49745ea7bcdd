import { Command } from "commander";
import { expect, test } from "vitest";
import { registerDrill } from "./command.ts";

const EARLIER = { Run: "earlier" };

test.for([
  ["keeps the last result", EARLIER],
  ["has forgotten the last result", undefined],
])("a cancelled drill fails the waiting command if the cluster %s", async ([, Last]) => {
  const answers = [{ Run: { ID: "now", Node: "m1", Step: "" }, Last: EARLIER }, { Last }];
  const api = () => ({ call: async () => answers.shift() });
  const { signal } = new AbortController();
  const program = new Command();
  registerDrill(program, { api, note() {}, write() {}, now: () => 0, signal });
  await expect(program.parseAsync(["drill"], { from: "user" })).rejects.toThrow("was cancelled");
});

const part = (Name, Result) => ({ Name, Result, Bytes: 0, Seconds: 0, Note: "" });

test.for([
  [[part("data", "restored")], "The drill on m1 passed."],
  [[part("data", "no backup")], "The drill on m1 restored every backup, but 1 volume has none"],
  [[part("data", "no backup"), part("/srv", "no backup")], "but 2 volumes have none"],
])("a drill says that it passed only if no volume would be lost: %#", async ([Parts, verdict]) => {
  const times = { StartedAt: "1970-01-01", EndedAt: "1970-01-01", RestoreSeconds: 0 };
  const Last = { Node: "m1", Parts, Omitted: 0, Changed: [], ...times };
  const api = () => ({ call: async () => ({ Schedule: "", Last }) });
  const printed: string[] = [];
  const program = new Command();
  registerDrill(program, { api, write: (text) => printed.push(text), now: () => 0 });
  await program.parseAsync(["drill", "--last"], { from: "user" });
  expect(printed.join("")).toContain(verdict);
});
