import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { programFor } from "../program/program.ts";
import { buildContextOf } from "./secret-file-driver.ts";

function folderWith(files: Record<string, string>): string {
  const folder = tempFolder();
  mkdirSync(join(folder, "sub"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

test.for([
  ["beside a Dockerfile", { Dockerfile: "" }, "a.key", true],
  ["below a Compose file that builds", { "compose.yaml": "  build: ." }, "sub/a.key", true],
  ["below a Compose file that builds nothing", { "compose.yaml": "  image: a" }, "a.key", false],
  ["above a Dockerfile", { "sub/Dockerfile": "" }, "a.key", false],
  ["that is ignored by name", { Dockerfile: "", ".dockerignore": "a.key\r\n" }, "a.key", false],
  [
    "that is ignored everywhere",
    { Dockerfile: "", ".dockerignore": "**/*.key" },
    "sub/a.key",
    false,
  ],
  ["that is ignored at the top", { Dockerfile: "", ".dockerignore": "*.key" }, "sub/a.key", true],
  ["that is taken back in", { Dockerfile: "", ".dockerignore": "*.key\n!a*" }, "a.key", true],
])("a build and a file %s", ([, files, file, isTaken]) => {
  const folder = folderWith(files);
  expect(buildContextOf(join(folder, file))).toBe(isTaken ? folder : undefined);
});

test("an unreadable .dockerignore leaves nothing out, and is no error", () => {
  const folder = folderWith({ Dockerfile: "" });
  mkdirSync(join(folder, ".dockerignore"));
  expect(buildContextOf(join(folder, "a.key"))).toBe(folder);
});

test.for([
  "access create jane --role read --output",
  "access update jane --new-key --output",
  "backup create",
])("`skep %s` refuses a build context before it writes or changes anything", async (line) => {
  const folder = folderWith({ Dockerfile: "" });
  const file = join(folder, "secret");
  const api = () => {
    throw new Error("no cluster");
  };
  const program = programFor({ api });
  const run = program.parseAsync([...line.split(" "), file], { from: "user" });
  await expect(run).rejects.toThrow(`a build in ${folder} could copy it`);
  expect(existsSync(file)).toBe(false);
});
