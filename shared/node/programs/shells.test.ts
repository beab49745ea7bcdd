import { existsSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { needing } from "../../../test/lib/later.ts";
import { lacksProgram } from "../../../test/lib/machine.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { findCommand } from "./find.ts";
import { Shells } from "./shells.ts";

describe("with sh as the shell", () => shellTests("sh"));
describe.skipIf(lacksProgram("bash"))("with bash as the shell", () => shellTests("bash"));
describe("with busybox as the shell", needing("busybox"), () => shellTests("busybox"));

function shellTests(program: string): void {
  const start = () => {
    const link = join(tempFolder(), "sh");
    symlinkSync(findCommand(program), link);
    const shells = new Shells({ PATH: process.env["PATH"] }, link);
    const run = (words, options) => shells.run(words, { limitMs: 60_000, input: "", ...options });
    return { run, sh: (script, options) => run(["/bin/sh", "-c", script], options) };
  };

  test.each([
    "it's",
    "$(id) `id` $HOME \\n %s",
    "a\nb\n\n",
    "ünï 💾",
    "-n",
    "\n); }",
    "x".repeat(100_000),
  ])("passes text on as it is: %#", async (text) => {
    const script = 'cat; printf %s "$1$V." >&2; exit 3';
    const options = { input: text, variables: { V: text } };
    const outcome = await start().run(["/bin/sh", "-c", script, "sh", text], options);
    expect(outcome).toEqual({ code: 3, stdout: text, stderr: `${text}${text}.` });
  });

  test.each([10, 100_000])("puts an input of %i bytes into no file", async (length) => {
    const outcome = await start().sh("readlink /proc/self/fd/0", { input: "x".repeat(length) });
    expect(outcome.stdout).toMatch(/^(pipe|socket):/);
  });

  test.each([10, 100_000])("tells the pid, and a missing program, with %i bytes", async (bytes) => {
    const { run, sh } = start();
    const pids = [];
    const options = { input: "x".repeat(bytes), onStart: (pid) => pids.push(`${pid}\n`) };
    expect(pids).toEqual([(await sh("echo $$", options)).stdout]);
    expect(await run(["skep-missing"], options)).toMatchObject({ code: 127 });
  });

  test("runs one program after another in the same shell, and keeps their inputs and variables apart", async () => {
    const { sh } = start();
    const shellPid = (await sh("echo $PPID")).stdout;
    await sh("true", { input: "unread\n".repeat(2_000), variables: { V: "1" } });
    expect(await sh('cat; echo "$PPID$V"')).toEqual({ code: 0, stdout: shellPid, stderr: "" });
  });

  test("runs programs side by side", async () => {
    const { sh } = start();
    const outcomes = await Promise.all([1, 2, 3].map((code) => sh(`echo $PPID; exit ${code}`)));
    expect(outcomes.map(({ code }) => code)).toEqual([1, 2, 3]);
    expect(new Set(outcomes.map(({ stdout }) => stdout)).size).toBe(3);
  });

  test.each(["", "a key"])("tells a signal from a high exit code: input '%s'", async (input) => {
    const { sh } = start();
    const killed = await sh("kill -9 $$", { input });
    expect(killed).toMatchObject({ code: -1, stderr: "ended by SIGKILL" });
    expect(await sh("exit 255", { input })).toMatchObject({ code: 255 });
  });

  test("kills a program at its limit, and goes on without its output", async () => {
    const { run, sh } = start();
    const pids = [];
    const options = { limitMs: 1_000, input: "x", onStart: (pid) => pids.push(pid) };
    const outcome = await sh("exec sleep 60", options);
    expect(outcome).toMatchObject({ code: -1, stderr: "no answer within 1 s" });
    expect(pids).toHaveLength(1);
    await expect.poll(() => existsSync(`/proc/${pids[0]}/cwd`)).toBe(false);
    expect(await run(["echo", "next"])).toEqual({ code: 0, stdout: "next\n", stderr: "" });
  });

  test("fails a program whose shell is killed, and starts another shell for the next", async () => {
    const { run, sh } = start();
    await expect(sh("kill -9 $PPID; exec sleep 60")).rejects.toThrow(
      "the shell that ran it has ended",
    );
    expect(await run(["true"])).toMatchObject({ code: 0 });
  });
}
