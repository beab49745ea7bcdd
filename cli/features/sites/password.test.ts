import { createHash } from "node:crypto";
import { Command } from "commander";
import { expect, test } from "vitest";
import { registerPassword } from "./password.ts";

function run(...users: string[]) {
  const printed = { stdout: "", stderr: "" };
  const http = new Command();
  registerPassword(http, {
    write: (text) => (printed.stdout += text),
    note: (text) => (printed.stderr += text),
  });
  http.parse(["password", ...users], { from: "user" });
  return printed;
}

test("prints each user's hash for the secret, and the password apart from it", () => {
  const { stdout, stderr } = run("ada", "bob@example.com", "ada");
  const told = [...stderr.matchAll(/of (\S+) is (\w{32})\n/g)];
  const sha = (password: string) => createHash("sha1").update(password).digest("base64");
  expect(told.map(([, user]) => user)).toEqual(["ada", "bob@example.com"]);
  expect(stdout).toBe(told.map(([, user, password]) => `${user}:{SHA}${sha(password)}\n`).join(""));
  expect(told[0][2]).not.toBe(told[1][2]);
});

test.each(["", "ada:x", "a b", "#ada", "ada\nbob"])("refuses the user %j", (user) => {
  expect(() => run("bob", user)).toThrow("expected a name of letters");
});
