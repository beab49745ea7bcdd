import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { registerDown } from "../../features/stacks/down/command.ts";
import { fullVolumeName } from "./volume-names.ts";

let bin: string;
beforeEach(() => {
  bin = mkdtempSync(join(tmpdir(), "skep-guards-"));
  vi.stubEnv("PATH", bin);
  vi.stubEnv("COMPOSE_FILE", "compose.yaml");
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(bin, { recursive: true });
});

function docker(script) {
  writeFileSync(join(bin, "docker"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

function contextWith(answers = {}) {
  const call = vi.fn(async (path) => answers[path] ?? []);
  const api = () => ({ call, find: call });
  return { call, api, note() {}, write() {}, now: () => 0, signal: new AbortController().signal };
}

async function down(folder, ...args) {
  const volumes = { data: { name: "shop_data" }, kept: { name: "kept", external: true } };
  const print = (name) => `echo '${JSON.stringify({ name, volumes })}'`;
  docker(`case "$*" in *--project-name*) ${print("shop")};; *) ${print(folder)};; esac`);
  const path = "/skep/v1/stacks/shop/volumes";
  const context = contextWith({
    [path]: { IsDone: true, Volumes: [], Unlisted: [] },
    "/skep/v1/access/self": { Role: "admin" },
  });
  const program = new Command();
  registerDown(program, context);
  await program.parseAsync(["down", "-y", "-p", "shop", ...args], { from: "user" });
  return context.call.mock.calls.find(([one]) => one === path)[1].body;
}

test("down takes a folder's file for the stack's only if it has that name, or -f names it", async () => {
  await expect(down("blog", "-v")).rejects.toThrow("only its file can say");
  expect(await down("blog")).toMatchObject({ Declared: [], External: ["kept"] });
  expect(await down("shop", "-v")).toMatchObject({ Declared: ["shop_data"] });
  expect(await down("blog", "-v", "-f", "shop.yaml")).toMatchObject({ Declared: ["shop_data"] });
});

test.each(["data", "./data"])(
  "only released commands take %s beside a broken file",
  async (name) => {
    docker("echo bad YAML >&2; exit 1");
    await expect(fullVolumeName(contextWith(), name, true)).rejects.toThrow("bad YAML");
    expect(await fullVolumeName(contextWith(), name)).toBe(name);
  },
);
