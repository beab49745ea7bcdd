import { Command } from "commander";
import { expect, test } from "vitest";
import { registerRestore } from "./restore.ts";

const ANSWERS = {
  "/nodes": [{ Spec: { Role: "manager" }, ManagerStatus: {}, Status: { State: "ready" } }],
  "/services": [{ Spec: { Name: "shop_db", Labels: { "com.docker.stack.namespace": "shop" } } }],
  "/skep/v1/access/self": {},
  "/skep/v1/volumes": [
    { Name: "mounted", NodeID: "", Services: ["db"] },
    { Name: "homed", NodeID: "n", Services: [] },
  ],
  "/skep/v1/volumes/snapshots": {
    Snapshots: [{ ID: "a".repeat(64), Time: new Date(0).toISOString(), Bytes: 1, Series: "s" }],
  },
  "/skep/v1/volumes/restore": { To: "n" },
};

/** Resolves with what the command wrote to standard error. */
async function run(...args: string[]): Promise<string> {
  const notes: string[] = [];
  const call = async (path) => ANSWERS[path];
  const program = new Command();
  registerRestore(program, {
    api: () => ({ call, find: call }),
    write: () => {},
    note: (text) => notes.push(text),
    now: () => 0,
  });
  await program.parseAsync(args, { from: "user" });
  return notes.join("");
}

test("refuses to fill a stack from itself", async () => {
  await expect(run("restore", "--stack", "shop", "--from", "shop")).rejects.toThrow(
    /shop is also the target.* leave out --from/,
  );
});

test("refuses a target that has neither a home nor a service", async () => {
  const fill = (name: string) => run("restore", "-d", name, "--from", "shop_data");
  await expect(fill("mountd")).rejects.toThrow("volume mountd has no home");
  for (const name of ["mounted", "homed"]) expect(await fill(name)).not.toContain("warning");
  expect(await run("restore", "-d", "on_a_new_cluster")).not.toContain("warning");
});

test.each([
  ["2926-03-02 04:00", "a time before now"],
  ...[
    "202603020400",
    "20260302",
    "02.03.2026 04:00",
    "3/2/2026",
    "2026-02-31",
    "2026-03-02 25:00",
    "",
  ].map((text) => [text, "a time like"]),
])("refuses --at '%s'", async (text, expected) => {
  for (const command of [
    ["restore", "-d", "homed"],
    ["extract", "homed", "file"],
  ]) {
    await expect(run(...command, "--at", text)).rejects.toThrow(
      `--at: invalid value "${text}": expected ${expected}`,
    );
  }
});
