import { expect, test } from "vitest";
import { ClusterError, errorSentence, refusalOf } from "./errors.ts";
import {
  advising,
  bareCmd,
  cmd,
  joinSentences,
  reworded,
  sentenceCommands,
  sentenceText,
} from "./sentence.ts";

const linesOf = (sentence) => sentenceCommands(sentence).map(({ command }) => command);
const FORGET = advising`run ${cmd`skep volume forget ${"my data"}`}`;

test("a command's value is one word, and the command is for the cluster", () => {
  expect(sentenceText(FORGET)).toBe("run `skep volume forget 'my data'`");
  expect(sentenceCommands(FORGET)).toEqual([
    { command: "skep volume forget 'my data'", runsOn: { kind: "cluster" } },
  ]);
});

test("a value that reads like a command is no command", () => {
  expect(advising`${2} labels: ${"`skep up`"}`).toBe("2 labels: `skep up`");
});

test("a longer sentence keeps the commands of its parts", () => {
  const whole = joinSentences([advising`First ${FORGET}`, "wait", bareCmd`skep up`], ", then ");
  expect(JSON.stringify([whole])).toBe(
    "[\"First run `skep volume forget 'my data'`, then wait, then skep up\"]",
  );
  expect(linesOf(whole)).toEqual(["skep volume forget 'my data'", "skep up"]);
});

test("a changed sentence keeps the commands that are whole", () => {
  const both = advising`${FORGET} or ${cmd`skep volume ls`}`;
  expect(linesOf(reworded(both, (text) => text.slice(0, -4)))).toEqual(linesOf(FORGET));
});

test("an error keeps its commands, and those of the cause that it quotes", () => {
  const cause = new ClusterError("NOT_FOUND", FORGET);
  expect(cause.message).toBe(sentenceText(FORGET));
  const quoting = new ClusterError("INTERNAL", `b: ${cause.message}`, { cause });
  expect(linesOf(refusalOf(quoting).message)).toEqual(linesOf(FORGET));
  expect(errorSentence(new ClusterError("INTERNAL", "it failed", { cause }))).toBe("it failed");
});
