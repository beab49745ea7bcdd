import { expect, test } from "vitest";
import { EXIT } from "./exit.ts";
import { poll } from "./poll.ts";

/** Each round takes a second, and answers with its number. */
function counting(how: object, answer = (round: number) => round, signal?: AbortSignal) {
  let now = 0;
  const ask = (round: number) => {
    now += 1_000;
    return answer(round);
  };
  return poll({ now: () => now, signal }, { everyMs: 0, ask, until: (n) => n === 5, ...how });
}

const failsBefore = (last: number) => (round: number) => {
  if (round < last) throw new Error(`round ${round}`);
  return round;
};

test.each([
  ["the one that it waits for", {}, 5],
  ["the first at the deadline", { deadline: 3_000 }, 3],
  ["the only one if the deadline has passed", { deadline: 0 }, 1],
  ["the first that does not outlast the deadline", { deadline: 0, outlasts: (n) => n < 4 }, 4],
  ["that of the last round", { maxRounds: 2 }, 2],
])("the answer is %s", async (_name, how, expected) => {
  expect(await counting(how)).toBe(expected);
});

test("every answer but the last is shown, and chooses its pause", async () => {
  const seen: string[] = [];
  const pauseAfter = (answer: number, tookMs: number) => seen.push(`${answer} took ${tookMs}`);
  await counting({ maxRounds: 3, meanwhile: (answer) => seen.push(`show ${answer}`), pauseAfter });
  expect(seen).toEqual(["show 1", "1 took 1000", "show 2", "2 took 1000"]);
});

test("only an error that may pass is tried again, and only until the deadline", async () => {
  const retries = () => true;
  expect(await counting({ retries }, failsBefore(3))).toBe(5);
  await expect(counting({}, failsBefore(3))).rejects.toThrow("round 1");
  await expect(counting({ retries: () => false }, failsBefore(3))).rejects.toThrow("round 1");
  await expect(counting({ retries, deadline: 2_000 }, failsBefore(3))).rejects.toThrow("round 2");
});

test("Ctrl-C ends a pause, with the command's message if it has one", async () => {
  const stopped = (how: object) =>
    counting({ everyMs: 600_000, ...how }, undefined, AbortSignal.abort());
  await expect(stopped({})).rejects.toMatchObject({ name: "AbortError" });
  await expect(stopped({ interrupted: "it goes on" })).rejects.toMatchObject({
    exitCode: EXIT.interrupted,
    message: "it goes on",
  });
  await expect(stopped({ pausesFirst: true, until: () => true })).rejects.toThrow("aborted");
});
