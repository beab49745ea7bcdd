import { getEventListeners, once } from "node:events";
import { existsSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { BRIEF, outputOf, runProgram, runProgramSync } from "./run.ts";
import { startProgram } from "./start.ts";

const sh = (script) => ["sh", "-c", script];
const IGNORES_TERM = sh("trap '' TERM; echo ready; exec sleep 600");

test("gives a program its input, folder and environment, and returns all of its outcome", async () => {
  const options = { ...BRIEF, input: "in", cwd: "/", env: { ...process.env, WORD: "é" } };
  const outcome = await runProgram(sh('cat; pwd; echo "$WORD" >&2; exit 3'), options);
  expect(outcome).toEqual({ code: 3, stdout: "in/\n", stderr: "é\n" });
});

test("returns a long output whole, from a program that does not read its input", async () => {
  const options = { ...BRIEF, input: "x".repeat(1_000_000) };
  expect(await outputOf(["head", "-c", "3000000", "/dev/zero"], options)).toHaveLength(3_000_000);
});

test("names the command and its complaint if it fails", async () => {
  await expect(outputOf(sh("echo no >&2; exit 1"), BRIEF)).rejects.toThrow(
    "Command failed: sh -c echo no >&2; exit 1\nno\n",
  );
});

test("rejects with the system's error if the program is missing", async () => {
  await expect(runProgram(["skep-missing"], BRIEF)).rejects.toMatchObject({ code: "ENOENT" });
  expect(runProgramSync(["skep-missing"], BRIEF)).toMatchObject({ code: -1, stdout: "" });
});

test.each([runProgram, runProgramSync])(
  "a limit ends a child that ignores SIGTERM",
  async (run) => {
    const outcome = await run(IGNORES_TERM, { limitMs: 200 });
    expect(outcome).toMatchObject({ code: -1, stderr: "no answer within 0.2 s" });
  },
);

test("a limit holds although a grandchild keeps the pipes open", async () => {
  const { code, stdout } = await runProgram(sh("sleep 60 & echo $!; wait"), { limitMs: 300 });
  onTestFinished(() => void (stdout !== "" && process.kill(Number(stdout))));
  expect(code).toBe(-1);
});

test("a signal ends the child, and its reason is the error", async () => {
  const end = new AbortController();
  const pids = [];
  const options = { signal: end.signal, onStart: (pid) => pids.push(pid) };
  const run = runProgram(IGNORES_TERM, options);
  end.abort(new Error("enough"));
  await expect(run).rejects.toThrow("enough");
  expect(existsSync(`/proc/${pids[0]}`)).toBe(false);
  await expect(runProgram(["true"], options)).rejects.toThrow("enough");
  expect(pids).toHaveLength(1);
});

test("leaves no listener on a signal that lasts", async () => {
  const { signal } = new AbortController();
  await runProgram(["true"], { signal });
  expect(getEventListeners(signal, "abort")).toEqual([]);
});

test("a signal kills a started child that ignores SIGTERM", async () => {
  const end = new AbortController();
  const stdio = ["ignore", "pipe", "ignore"];
  const child = startProgram(IGNORES_TERM, { stdio, signal: end.signal }).on("error", () => {});
  await once(child.stdout, "data");
  end.abort();
  await new Promise((resolve) => child.once("exit", resolve));
  expect(child.signalCode).toBe("SIGKILL");
});

test("lets the kernel kill bulk work first, and its children too", async () => {
  const script = 'cat /proc/self/oom_score_adj; pwd; echo "$1"';
  const options = { ...BRIEF, runsAs: "bulk", cwd: "/usr" };
  expect(await outputOf([...sh(script), "sh", "a $b"], options)).toBe("1000\n/usr\na $b\n");
});

test("runs no ranked program outside of its folder", async () => {
  const outcome = await runProgram(["pwd"], { ...BRIEF, runsAs: "task", cwd: "/no/such" });
  expect(outcome).toMatchObject({ stdout: "", stderr: expect.stringContaining("/no/such") });
  expect(outcome.code).not.toBe(0);
});
