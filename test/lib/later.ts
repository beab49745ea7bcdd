/**
 * Marks the tests that `npm test` leaves to `npm run verify`. The marks are vitest's tags:
 * `npm test` runs the tests without such a tag, and verify then runs those with one.
 */
import { findCommand } from "../../agent/network/installed-driver.ts";

/** Each tag, with the reason that `npm test` gives for leaving a test out. */
export const LATER_TAGS = {
  long: "long simulation",
  root: "needs root",
  openssl: "needs openssl",
  flock: "needs flock",
} as const;

type LaterTag = keyof typeof LATER_TAGS;

interface LaterOptions {
  readonly tags: LaterTag;
  readonly skip?: boolean;
}

/** `test.each([2, 3])("…, seed %i", LONG, …)` */
export const LONG: LaterOptions = { tags: "long" };

/**
 * `describe("…", needing("root"), …)`. Where the need is not met, the tests are skipped with a
 * warning. Under CI=true they run all the same, and fail.
 */
export function needing(need: Exclude<LaterTag, "long">): LaterOptions {
  const isMet = need === "root" ? process.getuid?.() === 0 : findCommand(need) !== undefined;
  const skip = !isMet && process.env["CI"] !== "true";
  if (skip) console.warn(`skipped: ${LATER_TAGS[need]}`);
  return { tags: need, skip };
}
