import { writeFileSync } from "node:fs";
import { Command } from "commander";
import { expect, onTestFinished, test, vi } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { CliError } from "../base/exit.ts";
import { registerFiles } from "./file.ts";

const inStack = (stack: string) => ({ "com.docker.stack.namespace": stack });
const OF_STACK = { ID: "id1", Version: {}, Spec: { Name: "shop_users", Labels: inStack("shop") } };
const STRAY = { ID: "id2", Version: {}, Spec: { Name: "users" } };
const MOUNTS = { TaskTemplate: { ContainerSpec: { Secrets: [{ SecretName: "users" }] } } };
const site = (stack: string) => ({
  Labels: { ...inStack(stack), "skep.http.auth": "secret:users" },
});

/** Runs `set` in a cluster with these files and services. Returns its writes, or its error. */
async function set(kind: string, name: string, files, specs = []) {
  const writes = [];
  const named = (path) =>
    files.find(({ ID, Spec }) => [ID, Spec.Name].includes(path.split("/")[2]));
  const call = async (path, { body } = {}) => {
    if (body) writes.push(`${path.split("/").at(-1)} ${body.Name}`);
    if (path === "/services") return specs.map((Spec) => ({ Spec }));
    return path === `/${kind}s` ? files : { ID: "new" };
  };
  const program = new Command();
  registerFiles(program, {
    api: () => ({ find: async (path) => named(path), call }),
    write() {},
    note() {},
    signal: new AbortController().signal,
  });
  await program
    .parseAsync([kind, "set", name, import.meta.filename], { from: "user" })
    .catch((error) => writes.push(error.message));
  return writes.join();
}

test.each(["secret", "config"])("%s set refuses the short name of a stack's file", async (kind) => {
  expect(await set(kind, "users", [OF_STACK])).toBe(
    `there is no ${kind} users. Give the full name of a stack's ${kind}: shop_users. ` +
      `To create users, run \`skep ${kind} create users FILE\``,
  );
});

test.each([
  ["a name that no stack has", "sers", [], /^create sers$/],
  ["the full name", "shop_users", [], /^update shop_users$/],
  ["a namesake that nothing uses", "users", [], /^no service uses .*shop_users.*its id, id2$/],
  ["a namesake that the stack's label does not mean", "users", [site("shop")], /^no service uses/],
  ["that namesake's id", "id2", [], /^update users$/],
  ["a namesake that a service mounts", "users", [MOUNTS], /^update users$/],
  ["a namesake that another stack's label means", "users", [site("blog")], /^update users$/],
])("secret set with %s", async (_, name, specs, outcome) => {
  expect(await set("secret", name, [OF_STACK, STRAY], specs)).toMatch(outcome);
});

test("a first secret set creates the secret that another stack's label names", async () => {
  expect(await set("secret", "users", [OF_STACK], [site("blog")])).toBe("create users");
});

const LABELLED = { services: { web: { labels: { "skep.http.auth": "secret:users" } } } };

test.each([
  ["declares it as external", { secrets: { users: { external: true } } }, /^create users$/],
  ["names it in a label", { name: "blog", ...LABELLED }, /^create users$/],
  ["has a label that means its own", LABELLED, /^there is no secret/],
  [
    "is deployed under another name, and has its own for a label",
    { name: "app", ...LABELLED, secrets: { users: { name: "app_users", file: "/u" } } },
    /^there is no secret/,
  ],
  [
    "has its own",
    { secrets: { users: { name: "shop_users", file: "/u" } } },
    /^there is no secret/,
  ],
])("a first secret set in a project that %s", async (_, project, outcome) => {
  const folder = await tempFolder();
  const printed = JSON.stringify({ name: "shop", services: {}, ...project });
  // Without --no-interpolate, Compose leaves out a secret that only a label names.
  const used = JSON.stringify({ ...JSON.parse(printed), ...(project.services && { secrets: {} }) });
  const script = `case "$*" in *--no-interpolate*) echo '${printed}';; *) echo '${used}';; esac`;
  writeFileSync(`${folder}/docker`, `#!/bin/sh\n${script}`, { mode: 0o755 });
  writeFileSync(`${folder}/compose.yaml`, printed);
  vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
  vi.stubEnv("COMPOSE_FILE", `${folder}/compose.yaml`);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await set("secret", "users", [OF_STACK])).toMatch(outcome);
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
