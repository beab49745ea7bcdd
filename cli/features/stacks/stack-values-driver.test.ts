import { expect, test } from "vitest";
import { CliError, EXIT, RefusalError } from "../../base/exit.ts";
import { withStackValues } from "./stack-values-driver.ts";

const OF_COMPOSE = new CliError(EXIT.failed, "Compose cannot read the project");
const DENIED = new RefusalError(EXIT.failed, '"shop" is no stack of ci');

test.each([
  ["the leader's refusal of the stack", 0, DENIED, DENIED],
  ["Compose's error if the leader admits the stack", 0, undefined, OF_COMPOSE],
  ["Compose's error without a leader", 0, new RefusalError(EXIT.unavailable, "down"), OF_COMPOSE],
  ["Compose's error if the file had the stack's variables", 7, DENIED, OF_COMPOSE],
])("a file that can't be read gives %s", async (_, Revision, refusal, expected) => {
  const call = async (path) => {
    if (path.endsWith("/values")) return { Revision, Variables: [] };
    if (refusal) throw refusal;
    return { Warnings: [], Refusals: [] };
  };
  const reading = withStackValues({ api: () => ({ call }) }, new Map(), async (values) => {
    await values("shop");
    throw OF_COMPOSE;
  });
  await expect(reading).rejects.toBe(expected);
});
