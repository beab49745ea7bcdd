import { once } from "node:events";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { expect, test } from "vitest";
import { startProgram } from "./start.ts";

const closed = (emitter) => new Promise((resolve) => emitter.once("close", resolve));

test("a child that dies with unread input fails only its pipe, also after the writer is done", async () => {
  const stdio = ["ignore", "ignore", "ignore", "pipe"] as const;
  const child = startProgram(["sleep", "60"], { stdio, limitMs: 60_000 });
  const pipe = child.stdio[3];
  await pipeline(Readable.from(["unread"]), pipe);
  child.kill("SIGKILL");
  await closed(child);
  expect(pipe.errored).toMatchObject({ code: "ECONNRESET" });
});

test("a write to a child that has closed its input fails only that write", async () => {
  const words = ["sh", "-c", "exec <&-; echo closed; exec sleep 60"];
  const child = startProgram(words, { stdio: ["pipe", "pipe", "ignore"], limitMs: 60_000 });
  await once(child.stdout, "data");
  const error = await new Promise((resolve) => child.stdin.write("late", resolve));
  expect(error).toMatchObject({ code: "EPIPE" });
  child.kill("SIGKILL");
  await closed(child);
});

test("a child closes if it can't start or its signal aborts, and needs no listener for that", async () => {
  const stop = new AbortController();
  const options = { stdio: ["pipe", "pipe", "pipe"], signal: stop.signal } as const;
  expect(await closed(startProgram(["/no/such/program"], options))).toBeLessThan(0);
  const child = startProgram(["sleep", "60"], options);
  stop.abort();
  await closed(child);
  expect(child.signalCode).toBe("SIGKILL");
});
