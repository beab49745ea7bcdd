import { expect, test } from "vitest";
import { CliError, EXIT } from "../base/exit.ts";
import { askPatiently } from "./follow-progress.ts";

const context = { now: () => Date.now(), signal: new AbortController().signal };

test("askPatiently asks without a pause, and again while the managers are away", async () => {
  let questions = 0;
  const answer = askPatiently(context, "try again", async () => {
    if (++questions === 1) throw new CliError(EXIT.unavailable, "no leader");
    return "answer";
  });
  expect(questions).toBe(1);
  expect([await answer, questions]).toEqual(["answer", 2]);
});
