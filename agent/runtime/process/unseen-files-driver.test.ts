import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Launch } from "./launch.ts";
import { errorOf, mountFlag } from "./unseen-files.ts";
import { failureHint } from "./unseen-files-driver.ts";

const folder = mkdtempSync(join(tmpdir(), "skep-unseen-"));
const [app, tools, data] = [join(folder, "app"), join(folder, "tools"), join(folder, "data")];
for (const path of [app, tools, data]) mkdirSync(path);
const FILES = {
  [`${app}/server.js`]: "",
  [`${app}/run`]: "#!/bin/sh\n",
  [`${app}/binary`]: "",
  [`${app}/python-script`]: `#!${tools}/python\n`,
  [`${tools}/python`]: "",
  [`${data}/key`]: "",
  [`${folder}/beside-data`]: "",
};
for (const [path, text] of Object.entries(FILES)) writeFileSync(path, text, { mode: 0o755 });
writeFileSync(`${app}/private`, "#!/bin/sh\n", { mode: 0o700 });
symlinkSync(`${app}/server.js`, `${tools}/link`);
afterAll(() => rmSync(folder, { recursive: true }));

interface Given {
  readonly dir?: string;
  readonly mounted?: string;
  readonly sees?: string;
  readonly exitCode?: number;
}

async function errorAfter(argv: readonly string[], given: Given = {}): Promise<string> {
  const { dir = "/", mounted, sees = "/opt", exitCode = 1 } = given;
  const program = argv[0]?.startsWith("/") ? argv[0] : "";
  const root = {
    folders: ["/usr", "/etc", sees],
    links: ["/bin"],
    files: program ? [program] : [],
  };
  const mounts = mounted === undefined ? [] : [{ target: mounted }];
  const user = { uid: 41_000, gid: 41_000, groups: [] };
  const launch = { argv, dir, root, mounts, user } as unknown as Launch;
  const hint = await failureHint(launch, program, [data]);
  const exit = { exitCode, error: "", oomKilled: false, finishedMs: 0 };
  return errorOf({ ...launch, ...(hint && { failureHint: hint }) }, exit);
}

const server = `${app}/server.js`;

test.each<[string, readonly string[], Given, string, string]>([
  ["an argument", ["node", server], {}, server, app],
  ["a shell's script", ["sh", "-c", `cd /tmp && exec "${server}" 2>/dev/null`], {}, server, app],
  ["an option", ["java", `--config=${server}`], {}, server, app],
  ["a relative path", ["node", server.slice(1)], {}, server, app],
  ["the working folder", ["node", "server.js"], { dir: app }, app, app],
  ["a link's target", ["node", `${tools}/link`], { sees: tools }, `${tools}/link`, app],
  ["an interpreter", [`${app}/python-script`], {}, `${tools}/python`, tools],
  ["a script's folder", [`${app}/run`], {}, app, app],
  ["a binary's libraries", [`${app}/binary`], { exitCode: 127 }, app, app],
  [
    "a file beside the node's data",
    ["cat", `${folder}/beside-data`],
    {},
    `${folder}/beside-data`,
    `${folder}/beside-data`,
  ],
])("names the mount for %s", async (_name, argv, given, path, mount) => {
  expect(await errorAfter(argv, given)).toBe(
    `the task does not see the machine's ${path}: add --mount type=bind,source=${mount},target=${mount},readonly`,
  );
});

test.each<[string, readonly string[], Given]>([
  ["a success", ["node", server], { exitCode: 0 }],
  ["a signal", ["node", server], { exitCode: 137 }],
  ["a mounted file", ["node", server], { mounted: app }],
  ["a mounted script", [`${app}/run`], { mounted: `${app}/` }],
  ["a binary's own failure", [`${app}/binary`], { exitCode: 3 }],
  ["the host's programs", ["sh", "-c", "/bin/ls / /etc/passwd /proc/self/exe > /dev/null"], {}],
  ["a path that the host lacks too", ["cat", `${app}/absent`], {}],
  ["the node's own files", ["cat", `${data}/key`, folder], {}],
])("names no mount for %s", async (_name, argv, given) => {
  expect(await errorAfter(argv, given)).toBe("");
});

test("says so if only root may run the command", async () => {
  expect(await errorAfter([`${app}/private`], { exitCode: 126 })).toBe(
    `the task's user may not run ${app}/private: change its mode, or add --user`,
  );
});

test("quotes a mount's path for the shell and for the docker CLI", () => {
  expect(mountFlag("/a b,c")).toBe(`--mount 'type=bind,"source=/a b,c","target=/a b,c",readonly'`);
});
