import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { Shells } from "./shells.ts";

const shells = new Shells({ PATH: process.env["PATH"] });
const run = (words, options = {}) => shells.run(words, { limitMs: 60_000, input: "", ...options });
const sh = (script, options) => run(["sh", "-c", script], options);

test.each([
  "it's",
  "$(id) `id` $HOME \\n %s",
  "a\nb\n\n",
  "ünï 💾",
  "-n",
  "END\n)",
  "x".repeat(100_000),
])("passes text on as it is: %#", async (text) => {
  const script = 'cat; printf %s "$1$V." >&2; exit 3';
  const options = { input: text, variables: { V: text } };
  const outcome = await run(["sh", "-c", script, "sh", text], options);
  expect(outcome).toEqual({ code: 3, stdout: `${text}\n`, stderr: `${text}${text}.` });
});

test("runs one program after another in the same shell, and keeps their inputs and variables apart", async () => {
  const first = await sh("echo $PPID", { input: "unread\n".repeat(50_000), variables: { V: "1" } });
  expect(await sh('cat; echo "$PPID$V"')).toEqual({
    code: 0,
    stdout: `\n${first.stdout}`,
    stderr: "",
  });
});

test("runs programs side by side", async () => {
  const outcomes = await Promise.all([1, 2, 3].map((code) => sh(`echo $PPID; exit ${code}`)));
  expect(outcomes.map(({ code }) => code)).toEqual([1, 2, 3]);
  expect(new Set(outcomes.map(({ stdout }) => stdout)).size).toBe(3);
});

test("tells a signal from a high exit code", async () => {
  expect(await sh("kill -9 $$")).toMatchObject({ code: -1, stderr: "ended by SIGKILL" });
  expect(await sh("exit 255")).toMatchObject({ code: 255 });
});

test("kills a program at its limit, and goes on without its output", async () => {
  const pids = [];
  const options = { limitMs: 1_000, onStart: (pid) => pids.push(pid) };
  const outcome = await sh("exec sleep 60", options);
  expect(outcome).toMatchObject({ code: -1, stderr: "no answer within 1 s" });
  expect(pids).toHaveLength(1);
  await expect.poll(() => existsSync(`/proc/${pids[0]}/cwd`)).toBe(false);
  expect(await run(["echo", "next"])).toEqual({ code: 0, stdout: "next\n", stderr: "" });
});

test("fails a program whose shell is killed, and starts another shell for the next", async () => {
  await expect(sh("kill -9 $PPID; exec sleep 60")).rejects.toThrow(
    "the shell that ran it has ended",
  );
  expect(await run(["true"])).toMatchObject({ code: 0 });
});
