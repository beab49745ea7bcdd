import { execFile } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { buildSync } from "esbuild";
import { beforeAll, expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";

/** The commands of a small `skep`. A pipe takes less than what they print. */
const PROGRAM = `
import { writeFileSync } from "node:fs";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { CliError } from "./exit.ts";
import { runAttached } from "../features/run/attach-driver.ts";
import { runDocker } from "../project/docker-driver.ts";
import { runProgram } from "../program/run-program.ts";

runProgram((context) => {
  const print = async (write, times) => {
    for (let at = 0; at < times; at++, await sleep(1)) write("line\\n".repeat(10_000));
  };
  const program = new Command();
  program.command("change <code>").action(async (code) => {
    await Promise.all([print(context.write, 20), print(context.note, 20)]);
    context.signal.throwIfAborted();
    writeFileSync("done", "");
    if (code !== "0") throw new CliError(Number(code), "failed");
  });
  program.command("build").action(() => runDocker(context, [], { shown: true }));
  program.command("follow <to>").action((to) => {
    context.endWithReader();
    return print(context[to], Infinity);
  });
  program.command("dump").action(() => print(context.write, 1));
  program.command("bad-disk").action(() => {
    context.endWithReader();
    process.stdout.destroy(Object.assign(new Error("i/o error"), { code: "EIO" }));
  });
  program.command("run <to>").action((to) => {
    const frame = Buffer.from("\\0\\0\\0\\0\\0\\0\\0\\x05line\\n").fill(Number(to), 0, 1);
    async function* lines(line) {
      for (;; await sleep(1)) yield line;
    }
    const state = { State: "ready", Reason: "" };
    const api = {
      call: async (path) => (path.endsWith("/start") ? void (state.State = "running") : sleep(1, state)),
      stream: async () => Readable.from(lines(frame)),
    };
    return runAttached({ ...context, api: () => api }, { IsProcess: true }, {});
  });
  return program;
}, process.argv.slice(2)).then((code) => (process.exitCode = code));`;

const DOCKER = "#!/bin/sh\nset -e\nseq 100000\nseq 100000 >&2\ntouch done\n";

let program: string;

beforeAll(() => {
  const resolveDir = fileURLToPath(new URL(".", import.meta.url));
  program = buildSync({
    stdin: { contents: PROGRAM, resolveDir },
    bundle: true,
    platform: "node",
    write: false,
    logLevel: "error",
    define: { "import.meta.url": JSON.stringify(import.meta.url) },
  }).outputFiles[0].text;
});

async function run(line: string, limits = "") {
  const cwd = tempFolder();
  writeFileSync(join(cwd, "skep.cjs"), program);
  writeFileSync(join(cwd, "docker"), DOCKER, { mode: 0o755 });
  const script = `${limits} PATH=$PWD:$PATH; timeout -s KILL 100 "$0" skep.cjs ${line}; echo "\${PIPESTATUS[0]}"`;
  const { stdout } = await promisify(execFile)("bash", ["-c", script, process.execPath], { cwd });
  return { shown: stdout.trim().split("\n"), isDone: existsSync(join(cwd, "done")) };
}

test.each([
  ["change 0 2>/dev/null | head -n 1", ["line", "0"]],
  ["change 0 2>&1 | head -n 1", ["line", "0"]],
  ["change 5 2>&1 | head -n 1", ["line", "5"]],
  ["change 0 2>&1 >/dev/null | head -n 1", ["line", "0"]],
  ["build 2>/dev/null | head -n 1", ["1", "0"]],
  ["build 2>&1 >/dev/null | head -n 1", ["1", "0"]],
  ["build 2>&1 | wc -l", ["200000", "0"]],
  [
    "change 0 2>&1 >/dev/full | grep -v ^line | cut -d : -f 2",
    [expect.stringContaining("cannot write to standard output"), "1"],
  ],
])("`skep %s` takes its last step", async (line, shown) => {
  expect(await run(line)).toEqual({ shown, isDone: true });
});

test.each(["follow raw | head -n 1", "follow rawNote 2>&1 | head -n 1"])(
  "`skep %s` ends with its reader",
  async (line) => {
    expect((await run(line)).shown).toEqual(["line", "0"]);
  },
);

test.each(["run 1 | head -n 1", "run 2 2>&1 | head -n 1"])(
  "`skep %s` ends with its reader, which is no success",
  async (line) => {
    expect((await run(`</dev/null ${line}`)).shown).toEqual(["line", "141"]);
  },
);

test("a file that takes only a part of the last write is no success", async () => {
  expect((await run("dump >dump.sql && wc -l <dump.sql")).shown).toEqual(["10000", "0"]);
  const { shown } = await run("dump 2>&1 >dump.sql", "ulimit -f 8;");
  expect(shown).toEqual([expect.stringContaining("cannot write to standard output"), "1"]);
});

test("a disk's I/O error is no reader that has left", async () => {
  const { shown } = await run("bad-disk 2>&1 >dump.sql");
  expect(shown).toEqual([expect.stringContaining("cannot write to standard output"), "1"]);
});
