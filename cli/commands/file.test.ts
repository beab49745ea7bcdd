import { Command } from "commander";
import { expect, test } from "vitest";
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
