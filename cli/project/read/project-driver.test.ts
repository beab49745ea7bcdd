import { readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { previewVariables } from "../../../shared/features/previews/names.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { MISSING } from "../docker-driver.ts";
import { resolveProject } from "./project-driver.ts";

afterEach(() => void vi.unstubAllEnvs());

/** Resolves a project with a `docker` that is this script. */
function resolveWith(script: string, env = "", variables = new Map()) {
  const folder = tempFolder();
  const [calls, envFile] = [join(folder, "calls"), join(folder, "env")];
  writeFileSync(join(folder, "docker"), `#!/bin/sh\necho >> ${calls}\n${script}`, { mode: 0o755 });
  writeFileSync(envFile, env);
  vi.stubEnv("PATH", `${folder}${delimiter}${process.env["PATH"]}`);
  const notes: string[] = [];
  const context = { signal: new AbortController().signal, note: (text) => notes.push(text) };
  const options = { envFile: [envFile], values: async () => {}, variables };
  const resolved = resolveProject(context, "shop", options);
  return { resolved, notes, calls: () => readFileSync(calls, "utf8").length };
}

const withBind = (bind: object) => ({ services: { web: { volumes: [{ type: "bind", bind }] } } });

test.each([
  ["a plain project", { services: { web: {} } }, "COMPOSE_PROJECT_NAME=shop", 1],
  ["a bind as Compose 2 prints it", withBind({ create_host_path: true }), "", 1],
  ["a bind whose meaning depends on Compose's version", withBind({}), "", 2],
  ["a secret from a variable", { secrets: { key: { environment: "KEY" } } }, "", 2],
  ["an env file that names the Compose files", {}, "COMPOSE_FILE=a.yaml", 2],
])("calls Compose no more often than needed for %s", async (_, project, env, expected) => {
  const printed = JSON.stringify({ name: "shop", ...project });
  const { resolved, calls } = resolveWith(`echo '${printed}'`, env);
  await resolved;
  expect(calls()).toBe(expected);
});

test("gives a preview's variables to each call of Compose, if the stack stores none", async () => {
  vi.stubEnv("SKEP_PREVIEW", "of-the-shell");
  const printed = JSON.stringify({ name: "shop", secrets: { key: { environment: "KEY" } } });
  const { resolved, notes } = resolveWith(
    `echo "$SKEP_PREVIEW $SKEP_PREVIEW_HOST" >&2; echo '${printed}'`,
    "",
    previewVariables("pr-42", ["web-pr-42.test", "api-pr-42.test"]),
  );
  await (await resolved).compose(["build"], { env: process.env });
  expect(notes).toEqual(Array(3).fill("pr-42 web-pr-42.test\n"));
});

test("says that the plugin is missing, instead of docker's complaint about a flag", async () => {
  const { resolved, notes } = resolveWith("echo 'unknown flag' >&2; exit 125");
  await expect(resolved).rejects.toThrow(MISSING);
  expect(notes).toEqual([]);
});

test("passes on what Compose says of a broken file", async () => {
  const { resolved, notes } = resolveWith(`case "$*" in *config*) echo bad >&2; exit 1;; esac`);
  await expect(resolved).rejects.toThrow("Compose cannot read the project");
  expect(notes).toEqual(["bad\n"]);
});

test.each([
  ["a signal has ended docker", "kill -KILL $$", "Compose was killed"],
  ["a signal has ended its plugin", "exit 255", "Compose was killed"],
  ["its memory has run out", "echo 'fatal error: out of memory' >&2; exit 2", "may use 1024 MiB"],
])("names the cause when %s", async (_, script, message) => {
  const { resolved, notes, calls } = resolveWith(script);
  await expect(resolved).rejects.toThrow(message);
  expect([notes, calls()]).toEqual([[], 1]);
});

test("starts Compose with bounds on its CPU time and memory, and with all variables", async () => {
  vi.stubEnv("spring.profile", "live");
  const limits = "grep -E 'Max (cpu time|data size)' /proc/self/limits";
  const { resolved, notes } = resolveWith(
    `(${limits}; grep -ao spring.profile=live /proc/$$/environ) >&2; echo {}`,
  );
  await resolved;
  expect(notes[0]).toMatch(/^Max cpu time +\d+ .*\nMax data size +\d+ .*\nspring.profile=live/);
});
