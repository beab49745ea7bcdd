import { expect, test } from "vitest";
import { despiteRaces } from "./mirror-driver.ts";

test.each([
  ["succeeds at its third try", 2, new AbortController().signal, "listed"],
  ["gives up after three tries", 3, new AbortController().signal, "crash 3"],
  ["is not repeated after its backup has ended", 1, AbortSignal.abort(), "crash 1"],
])("a live walk %s", async (_name, crashes, signal, outcome) => {
  let tries = 0;
  const walk = async () => {
    if (++tries <= crashes) throw new Error(`crash ${tries}`);
    return "listed";
  };
  expect(await despiteRaces(walk, signal).catch(({ message }) => message)).toBe(outcome);
});
