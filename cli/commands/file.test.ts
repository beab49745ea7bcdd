import { Command } from "commander";
import { expect, test } from "vitest";
import { CliError } from "../base/exit.ts";
import { registerFiles } from "./file.ts";

const OF_STACK = { Name: "shop_db_password", Labels: { "com.docker.stack.namespace": "shop" } };

test.each([
  ["db_password", /^warning: .*new secret db_password.* is called shop_db_password\n$/],
  ["password", /^$/],
])("secret set %s creates it, and warns if a stack's file has that name", async (name, warning) => {
  const [calls, notes] = [[], []];
  const call = async (path) => {
    calls.push(path);
    return path === "/secrets" ? [{ Spec: OF_STACK }] : { ID: "new" };
  };
  const api = () => ({ find: async () => undefined, call });
  const program = new Command();
  registerFiles(program, { api, write: () => {}, note: (text) => notes.push(text) });
  await program.parseAsync(["secret", "set", name, import.meta.filename], { from: "user" });
  expect(calls).toContain("/secrets/create");
  expect(notes.join("")).toMatch(warning);
});

function secretCommand(find) {
  const calls = [];
  const call = async (path) => {
    calls.push(path);
    return path === "/secrets" ? [] : { ID: "new" };
  };
  const program = new Command();
  registerFiles(program, { api: () => ({ find, call }), write: () => {}, note: () => {} });
  return { calls, run: (...args) => program.parseAsync(["secret", ...args], { from: "user" }) };
}

test.each([
  ["another secret's id", async () => ({ ID: "db7x", Version: {}, Spec: { Name: "token" } })],
  ["several ids", () => Promise.reject(new CliError(1, "", { kind: "ambiguous" }))],
])("secret set creates a secret whose name begins %s", async (_, find) => {
  const { calls, run } = secretCommand(find);
  await run("set", "db", import.meta.filename);
  expect(calls).toContain("/secrets/create");
});

test("secret create stops reading an endless file, and names the limit", async () => {
  const { calls, run } = secretCommand();
  await expect(run("create", "key", "/dev/zero")).rejects.toThrow("less than 512000 bytes");
  expect(calls).toEqual([]);
});
