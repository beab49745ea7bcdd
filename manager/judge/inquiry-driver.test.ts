import { expect, test } from "vitest";
import { withAnswers } from "./inquiry-driver.ts";

const NEVER = new Promise(() => {});

/** `write` gets a function that asks by kind and key. The nodes answer as `answers` says. */
async function inquire(
  answers,
  write,
  { timeoutMs = 60_000, signal = new AbortController().signal } = {},
) {
  const asked = [];
  const run = async (inquiry, requireAnswers) => {
    const result = write((kind, key) => {
      const ask = async () => asked.push(key) && answers[key];
      return inquiry.answer({ kind, key, ask, silence: "silent" });
    }, inquiry);
    requireAnswers(true);
    return result;
  };
  return { result: await withAnswers(signal, run, timeoutMs), asked };
}

test("asks each question once, also one that follows from an answer", async () => {
  const write = (ask) => [ask("look", "a"), ask("look", "a") === "data" && ask("look", "b")];
  expect(await inquire({ a: "data", b: "none" }, write)).toEqual({
    result: ["data", "none"],
    asked: ["a", "b"],
  });
});

test("discards the error of a run that lacked an answer", async () => {
  const write = (ask) => (ask("look", "a") === "none" ? "stored" : expect.unreachable());
  expect((await inquire({ a: "none" }, write)).result).toBe("stored");
});

test("does not wait for a question that an answer has made needless", async () => {
  const write = (ask) => ask("look", "a") === "none" || ask("pull", "image");
  expect(await inquire({ a: "none", image: NEVER }, write)).toEqual({
    result: true,
    asked: ["a", "image"],
  });
});

test("after the deadline, a node counts as silent, and the others' answers stay", async () => {
  const write = (ask) => [ask("look", "a"), ask("look", "b"), ask("pull", "c")];
  const { result, asked } = await inquire({ a: NEVER, b: "data", c: NEVER }, write, {
    timeoutMs: 20,
  });
  expect([result, asked]).toEqual([
    ["silent", "data", "silent"],
    ["a", "b", "c"],
  ]);
});

test("stores nothing that depends on a question which there was no time to ask", async () => {
  let runs = 0;
  const write = (ask) => [ask("look", "a"), runs++ > 0 && ask("look", "b")];
  await expect(inquire({ a: NEVER }, write, { timeoutMs: 20 })).rejects.toThrow(
    "nothing was changed",
  );
});

test("a request that ends while it waits says that nothing was changed", async () => {
  const signal = AbortSignal.timeout(20);
  await expect(inquire({ a: NEVER }, (ask) => ask("look", "a"), { signal })).rejects.toThrow(
    "nothing was changed",
  );
});

test("ends although each run has a new question", async () => {
  let runs = 0;
  expect((await inquire({}, (ask) => ask("look", `${runs++}`))).result).toBe("silent");
});
