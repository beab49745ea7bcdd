import { expect, test } from "vitest";
import { withAnswers } from "./inquiry-driver.ts";

const NEVER = new Promise(() => {});

/** `write` gets a function that asks by kind and key. The nodes answer as `answers` says. */
async function inquire(
  answers,
  write,
  { hasChanges = true, timeoutMs = 60_000, signal = new AbortController().signal } = {},
) {
  const asked = [];
  const run = async (inquiry, requireAnswers) => {
    const result = write((kind, key) => {
      const ask = async () => asked.push(key) && answers[key];
      return inquiry.answer({ kind, key, ask, silence: "silent" });
    }, inquiry);
    requireAnswers(hasChanges);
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

test("a refusal after the deadline takes a node for silent, and has the others' answers", async () => {
  const write = (ask) => [ask("look", "a"), ask("look", "b"), ask("pull", "c")];
  const { result, asked } = await inquire({ a: NEVER, b: "data", c: NEVER }, write, {
    hasChanges: false,
    timeoutMs: 20,
  });
  expect([result, asked]).toEqual([
    ["silent", "data", "silent"],
    ["a", "b", "c"],
  ]);
});

test("stores nothing that depends on a question which the deadline has cut off", async () => {
  const late = inquire({ a: NEVER }, (ask) => ask("look", "a"), { timeoutMs: 20 });
  await expect(late).rejects.toThrow("nothing was changed");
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
