/**
 * Marks the tests that run later than `npm test`. The marks are vitest's tags. `npm run verify` runs
 * the tests that need more than Node, and `npm run release-check` the long ones.
 */
import { findCommand } from "../../shared/node/programs/find.ts";

/** Each tag, with the reason that `npm test` gives for leaving a test out. */
export const LATER_TAGS = {
  root: "needs root",
  openssl: "needs openssl",
  flock: "needs flock",
  busybox: "needs busybox",
  "ssh-keygen": "needs ssh-keygen",
} as const;

type LaterTag = keyof typeof LATER_TAGS;

interface LaterOptions {
  readonly tags?: LaterTag | typeof LONG_TAG;
  readonly skip?: true;
}

/** Long tests run, and the others take their long form. The release check sets the variable. */
export const IS_LONG: boolean = process.env["SKEP_TEST_LONG"] === "1";

export const LONG_TAG = "long";

/** `test("…", LONG, …)` or `describe("…", LONG, …)`. Such tests run only if `IS_LONG`. */
// A `skip` in the tag's definition would not do: `test.skipIf(false)` overrides it.
export const LONG: LaterOptions = { tags: LONG_TAG, ...(!IS_LONG && { skip: true }) };

/** For a table of cases, of which CI keeps some. */
export function longIf(isLong: boolean | undefined): LaterOptions {
  return isLong === true ? LONG : {};
}

/**
 * `describe("…", needing("root"), …)`. Where the need is not met, the tests are skipped with a
 * warning. Under CI=true they run all the same, and fail.
 */
export function needing(need: LaterTag): LaterOptions {
  const isMet = need === "root" ? process.getuid?.() === 0 : findCommand(need) !== undefined;
  // `skip: false` would run the long tests among them.
  if (isMet || process.env["CI"] === "true") return { tags: need };
  console.warn(`skipped: ${LATER_TAGS[need]}`);
  return { tags: need, skip: true };
}
