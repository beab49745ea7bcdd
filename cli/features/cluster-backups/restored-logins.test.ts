import { Command } from "commander";
import { expect, test } from "vitest";
import { LOGINS_PATH } from "../../../shared/features/access/api.ts";
import { runCommand } from "../../../test/lib/cluster.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { registerBackup } from "./backup.ts";

const login = (Name, Role, expiresMs) => ({
  Name,
  Role,
  ExpiresAt: new Date(expiresMs).toISOString(),
});

/** Returns the warnings of `skep backup restore`. */
async function restore(listLogins) {
  const folder = tempFolder();
  await runCommand("tar", ["-xzf", "test/compat/testdata/0.3.0.tar.gz", "-C", folder]);
  const notes = [];
  const api = {
    call: async (path, { body } = {}) =>
      path === "/swarm/unlockkey" ? { UnlockKey: "" } : body.toArray().then(() => "n1"),
    find: (path) => (path === LOGINS_PATH ? listLogins() : undefined),
  };
  const context = {
    api: () => api,
    now: () => 1_000,
    write: () => {},
    note: (text) => notes.push(text),
  };
  const program = new Command();
  registerBackup(program, context);
  await program.parseAsync(["backup", "restore", `${folder}/backup`], { from: "user" });
  return notes.join("");
}

test("a restore names the logins that are valid again, and the next step", async () => {
  const logins = [
    login("jane", "deploy", 2_000),
    login("old", "read", 500),
    login("root", "admin", 2_000),
  ];
  expect(await restore(async () => logins)).toMatch(
    /^warning: .*removed since: jane \(deploy\), root \(admin\)\. .*`skep access rm`/,
  );
});

test("a restore names the command for the logins that wait", async () => {
  const logins = [{ ...login("jane", "deploy", 2_000), Waits: true }];
  expect(await restore(async () => logins)).toMatch(/logins wait .*jane.*`skep access confirm`/);
});

test("a restore without logins, or at a skepd without their route, warns of none", async () => {
  expect(await restore(async () => [])).toBe("");
  expect(await restore(async () => undefined)).toBe("");
});

test("a restore succeeds and warns if the logins can't be listed", async () => {
  const failing = () => Promise.reject(new Error("no leader"));
  expect(await restore(failing)).toMatch(/no leader.*`skep access ls`/);
});
